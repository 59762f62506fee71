# The worker keeps statistics current, leaves small tables alone, and gives way to DDL also while a store is silent.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script);

my $url = start_store();
my $node = new_lake('analyze', fsync => 'off', client_min_messages => 'error', 'bifang.worker_naptime' => '1s', 'bifang.enable_store_cache' => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($query, $what) = @_; return ok($node->poll_query_until('postgres', $query), $what) || diag(sql('TABLE bifang.work')); }

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE far (v int) SERVER s3;
	INSERT INTO far SELECT generate_series(1, 2000); INSERT INTO t (i) SELECT g % 7 FROM generate_series(1, 2000) g; INSERT INTO p (i) VALUES (1);
	SELECT bifang.flush('far'), bifang.flush('t'), bifang.flush('p')});
store_script('on 1000 GET.*parquet hang');
start_worker($node);
becomes(q{SELECT count(*) = 1 FROM pg_locks WHERE relation = 'far'::regclass AND mode = 'ShareUpdateExclusiveLock'}, 'ANALYZE waits for a store');
sql(q{SET lock_timeout = '1min'; ALTER FOREIGN TABLE far OPTIONS (ADD worker 'off')});
my $distinct = q{FROM pg_stats WHERE tablename = 't' AND attname = 'i'};
becomes("SELECT n_distinct = 7 $distinct", 'a table is analyzed');
sql(q{UPDATE t SET i = 0 WHERE i > 3; SELECT bifang.flush('t')});
becomes("SELECT n_distinct = 4 $distinct", 'and again after updates');
is(sql('SELECT count(*) FROM bifang.jobs WHERE error IS NOT NULL'), 0, 'giving way to DDL was no failure');
is(sql(q{SELECT reltuples FROM pg_class WHERE relname = 'p'}), -1, 'a small table is left alone');
done_testing();
