# The scheduler and its pool: many databases with one slot, a silent store beside local tables, and idle tables.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_script store_requests);

# Three slots are those of the launcher, the lease keeper and its visitor.
my $node = new_lake('pool', fsync => 'off', 'bifang.worker' => 'on', max_worker_processes => 4,
	max_logical_replication_workers => 0, 'bifang.worker_naptime' => 1, 'bifang.worker_freshness' => 1, 'bifang.worker_launch_interval' => '1h');
my $url = start_store();
my $workers = q{pg_stat_activity WHERE backend_type = 'bifang worker'};

sub sql { my ($text, $database) = @_; return $node->safe_psql($database // 'postgres', $text) }

sub becomes
{
	my ($query, $what, $database) = @_;

	ok($node->poll_query_until($database // 'postgres', $query), $what) or BAIL_OUT(sql('TABLE bifang.work; TABLE bifang.activity'));
	return;
}

sub published
{
	my ($table, $rows) = @_;
	return "SELECT coalesce(sum(rows), 0) = $rows FROM bifang.job WHERE table_name = '$table' AND kind = 'optimize'";
}

# ---- one slot ----

my @databases = map { "d$_" } 1 .. 4;
sql("CREATE DATABASE $_") for @databases;
sql('CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (i int) SERVER lake; INSERT INTO t VALUES (1)', $_) for @databases;
becomes(published('t', 1), "$_ is maintained through the one free slot", $_) for @databases;
becomes("SELECT count(*) = 0 FROM $workers", 'the idle worker gives up its slot');
# The postmaster frees the slot a little later, and a worker may come for another look.
sql(q{CREATE TABLE heap AS SELECT generate_series(1, 1000) i;
	CREATE FUNCTION parallel_plan() RETURNS SETOF text LANGUAGE plpgsql SET parallel_setup_cost = 0 SET parallel_tuple_cost = 0
		SET min_parallel_table_scan_size = 0 AS $$ BEGIN RETURN QUERY EXPLAIN ANALYZE SELECT count(*) FROM heap; END $$});
becomes(q{SELECT bool_or(line ~ 'Workers Launched: 1') FROM parallel_plan() line}, '... which a parallel query gets');
becomes(q{SELECT count(*) = 5 FROM bifang.activity WHERE server = 'lake' AND tables > 0}, 'bifang.activity has all databases');
sql("DROP DATABASE $_") for @databases;

# ---- what makes the scheduler look ----

sql(q{BEGIN; INSERT INTO t (i) VALUES (1); PREPARE TRANSACTION 'late'; INSERT INTO p (i) VALUES (1)});
becomes(published('p', 1), 'a commit makes the scheduler look at its table');
sql(q{COMMIT PREPARED 'late'});
for my $rows (2 .. 4)
{
	sql('INSERT INTO p (i) VALUES (2)');
	$node->poll_query_until('postgres', published('p', $rows)) or BAIL_OUT('no flush');
}
is(sql(published('t', 1)), 't', 'COMMIT PREPARED is noticed before three later commits have been flushed');

# ---- idle tables ----

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/wh', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');}
	. join q{}, map { "CREATE FOREIGN TABLE s$_ (i int) SERVER s3; INSERT INTO s$_ VALUES (1);" } 1 .. 6);
becomes(published("s$_", 1), "s$_ is flushed") for 1 .. 6;
sql(q{ALTER FOREIGN TABLE s6 OPTIONS (ADD freshness '3600'); INSERT INTO p (i) VALUES (5)});
becomes(published('p', 5), 'time passes');
becomes("SELECT count(*) = 0 FROM $workers", '... until all is done');
my $metadata = sql(q{SELECT metadata_location FROM bifang.tables WHERE table_name = 't'}) =~ s{^file://}{}r;
sql(q{ALTER FOREIGN TABLE t OPTIONS (ADD freshness '3600'); INSERT INTO p (i) VALUES (6)});
becomes(published('p', 6), 'the new option is seen');
becomes("SELECT count(*) = 0 FROM $workers", '... by a worker that leaves');
sql('INSERT INTO s6 VALUES (2); INSERT INTO t (i) VALUES (2)');
rename $metadata, "$metadata.away" or die "$metadata: $!\n";
store_requests();
becomes(q{SELECT count(unpublished_age) = 2 FROM bifang.activity WHERE database = 'postgres'}, 'new rows are counted without reading any metadata');
rename "$metadata.away", $metadata or die "$metadata: $!\n";
is(scalar(store_requests()), 0, '... and neither they nor idle tables cost a request');

# ---- a silent store ----

sql(join q{}, 'BEGIN;', (map { "INSERT INTO s$_ VALUES (2);" } 1 .. 5), 'COMMIT');
store_script('on 1000 . hang');
sql(join q{}, map { "ALTER FOREIGN TABLE s$_ OPTIONS (ADD roll_age '1');" } 1 .. 5);
becomes("SELECT count(*) = 1 FROM $workers AND query LIKE '%public.s_' AND state = 'active' AND query_start < now() - interval '1 s'", 'the only worker waits for the store');
sql('INSERT INTO p (i) VALUES (7)');
becomes(published('p', 7), 'its job is interrupted for a local table');
is(sql('SELECT count(*) FROM bifang.jobs WHERE error IS NOT NULL'), 0, '... which is no failure');
becomes(q{SELECT outage_since IS NOT NULL FROM bifang.activity WHERE server = 's3'}, 'the outage shows');

$node->append_conf('postgresql.conf', 'max_worker_processes = 8');
$node->restart;
becomes("SELECT count(*) = 3 FROM $workers AND state = 'active' AND query_start < now() - interval '1 s'", 'of four workers, a silent store gets three');
my $log_size = -s $node->logfile;
sql('INSERT INTO p (i) VALUES (8)');
becomes(published('p', 8), 'the fourth flushes the local table');
unlike(slurp_file($node->logfile, $log_size), qr/gave way/, '... and nothing is interrupted');
store_script('clear');
sql("SELECT pg_terminate_backend(pid) FROM $workers");
becomes(q{SELECT sum(unpublished_rows) = 0 AND count(alert) = 0 FROM bifang.lag WHERE table_name ~ '^s[1-5]'}, 'all goes on when the store answers');
is(sql('SELECT count(*) FROM s1'), 2, '... with each row once');

# ---- a wrong secret; the flush has failed for so long that it pauses for an hour ----

sql(q{ALTER SYSTEM SET bifang.worker = off});
$node->restart;
sql(q{INSERT INTO s1 VALUES (3); ALTER USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (SET s3_secret_access_key 'wrong');
	UPDATE bifang.work SET failures = 20, error = 'refused' WHERE table_id = (SELECT table_id FROM bifang.tables WHERE table_name = 's1')});
sql(q{ALTER SYSTEM RESET bifang.worker});
$node->reload;
becomes(q{SELECT failing ~ '^look: .*403' FROM bifang.lag WHERE table_name = 's2'}, 'a table that the scheduler cannot read is failing');
sql(q{ALTER USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (SET s3_secret_access_key 'secret')});
becomes(published('s1', 3), 'the right secret ends the pause');
becomes(q{SELECT failing IS NULL FROM bifang.lag WHERE table_name = 's2'}, '... and the failure');

$node->stop;
unlike(slurp_file($node->logfile), qr/TRAP|PANIC/, 'nothing broke');
done_testing();
