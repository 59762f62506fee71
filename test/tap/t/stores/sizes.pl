# pg_tables and the size functions need no store: in a new session, on a standby, and after a restore.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use Test::More;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $buckets = lakes_in_store();
my $node = new_lake('one', fsync => 'off', wal_level => 'replica', max_wal_senders => 2, 'bifang.store_cache' => 0);
my $ask = q{SELECT pg_total_relation_size(format('%I.%I', schemaname, tablename)) FROM pg_tables WHERE tablename = 'sized'};

sub sql { return $node->safe_psql('postgres', $_[0]); }

sql(q{CREATE TABLE sized USING bifang AS SELECT md5(i::text) FROM generate_series(1, 3000) i; SELECT bifang.flush('sized')});
my $bytes = sql(q{SELECT sum(bytes) FROM bifang.table_size('sized')});

$node->backup('b');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'b', has_streaming => 1);
$standby->start;

rename $buckets, "$buckets.away" or die "rename: $!";
isnt((outcome($node, 'TABLE sized'))[2], '', 'the store is away');
is(sql($ask), $bytes, 'a new session knows the size');
is($standby->safe_psql('postgres', $ask), $bytes, 'and so does a standby');
$standby->stop;
rename "$buckets.away", $buckets or die "rename: $!";

sql('CREATE DATABASE restored');
$node->safe_psql('restored', (PostgreSQL::Test::Utils::run_command([ 'pg_dump', $node->connstr('postgres') ]))[0]);
cmp_ok($node->safe_psql('restored', $ask), '>', 0, 'a restored table is listed, and does not seem empty');
sql('DROP DATABASE restored');

sql('DELETE FROM bifang.recorded_size');
$node->append_conf('postgresql.conf', 'bifang.worker = on');
$node->restart;
ok($node->poll_query_until('postgres', $ask, $bytes), 'the worker records a missing size');

done_testing();
