# Primary keys through prepared transactions, a crash, a dump and a failover.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('primary_key', init => [ allows_streaming => 1 ], options => "warehouse '$dir'", fsync => 'off');
my $rows = q{SELECT string_agg(id || v, ' ' ORDER BY id) FROM k};
my $sought = q{SELECT string_agg(id || v, ' ' ORDER BY id) FROM k WHERE id IN (1, 2, 3, 4, 5)};

sub sql { return $node->safe_psql('postgres', $_[0]); }

sql(q{CREATE FOREIGN TABLE k (id int, v text) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update');
	INSERT INTO k VALUES (1, 'a'), (2, 'a'); SELECT bifang.flush('k'); INSERT INTO k VALUES (3, 'a')});

# Another engine's upserts have deleted earlier rows of keys 1, 3 and 4 by equality, and that of key 2 by position.
system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/lake/mixed_deletes", "$dir/mixed");
is(sql(qq{SELECT FROM bifang.register_table('lake', 'x', 'mixed', '$dir/mixed'); IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public;
	SELECT FROM bifang.set_primary_key('mixed', 'i');
	INSERT INTO mixed SELECT g, 'new', '2026-01-01' FROM generate_series(1, 5) g ON CONFLICT DO NOTHING;
	SELECT string_agg(i || s, ' ' ORDER BY i) FROM mixed WHERE i IN (1, 2, 3, 4, 5)}), '1ant 2new 3new 4dog 5eel',
	'equality deletes free their keys');

# Each fetch looks one key up, and meets its ledger for the first time. The cursor's snapshot still decides.
sql(q{CREATE FOREIGN TABLE c (id int, v text) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update');}
	. join q{}, map { "SELECT bifang.roll('c'); INSERT INTO c VALUES ($_, 'old');" } 1 .. 6);
my $reader = $node->background_psql('postgres');
$reader->query_safe(q{BEGIN; DECLARE rows CURSOR FOR SELECT (SELECT v FROM c WHERE id = k) FROM unnest('{1,6,2,3,4,5,7}'::int[]) k; FETCH rows});
for my $step (q{INSERT INTO c VALUES (6, 'new'), (7, 'new')}, q{DELETE FROM c WHERE id = 2; SELECT bifang.roll('c'), bifang.offload('c')},
	q{INSERT INTO c VALUES (3, 'new'); SELECT bifang.flush('c')},
	q{SELECT bifang.optimize('c', rewrite => 'all'); SELECT bifang.expire('c', '0'); SELECT bifang.expire('c', '0'); SELECT bifang.remove_garbage()})
{
	sql($step);
	is($reader->query_safe('FETCH rows'), 'old', "a cursor's look-up after: $step");
}
is($reader->query_safe(q{INSERT INTO c VALUES (5, 'own'), (7, 'own'); FETCH 2 FROM rows; SELECT v FROM c WHERE id = 5}), "old\n\nown",
	'... and after upserts of its own transaction');
is($reader->query_safe(q{ROLLBACK; SELECT v FROM c WHERE id = 5}), 'old', 'a look-up after their rollback');
sql(q{ALTER FOREIGN TABLE c ADD w int; INSERT INTO c VALUES (1, 'wide', 1)});
is($reader->query_safe(q{SELECT * FROM c WHERE id IN (1, 7) ORDER BY id}), "1|wide|1\n7|new|", '... and after a new column');
$reader->quit;
sql(q{DROP FOREIGN TABLE c});

$node->backup('b');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'b', has_streaming => 1);
$standby->start;

sql(q{BEGIN; INSERT INTO k VALUES (1, 'b'), (3, 'b'), (4, 'b'); PREPARE TRANSACTION 'x'});
my $lost = $node->background_psql('postgres');
$lost->query_safe(q{BEGIN; INSERT INTO k VALUES (2, 'lost'), (5, 'lost')});
crash($node);
$lost->{run}->kill_kill;
is(sql("$rows; $sought"), "1a 2a 3a\n1a 2a 3a", 'a crash leaves the committed rows');
sql(q{INSERT INTO k VALUES (2, 'c'), (5, 'c')});
like((outcome($node, "SET lock_timeout = 50; INSERT INTO k VALUES ($_, 'c')"))[2], qr/lock timeout/, "a prepared transaction holds key $_")
	for 1, 3, 4;

$node->wait_for_catchup($standby);
is($standby->safe_psql('postgres', $sought), '1a 2c 3a 5c', 'a standby looks keys up');
like($standby->safe_psql('postgres', "EXPLAIN (ANALYZE) $sought"), qr/Primary Key Look-ups: 5/, '... in the index');

# The copy shares the files of the table, and has no index.
sql('CREATE DATABASE copy');
sql(q{ROLLBACK PREPARED 'x'; BEGIN; INSERT INTO k VALUES (1, 'b'), (4, 'b'); PREPARE TRANSACTION 'y'});
$node->command_ok([ 'pg_dump', '-f', "$dir/dump", $node->connstr('postgres') ], 'dump');
$node->command_ok([ 'psql', '-X', '-q', '-v', 'ON_ERROR_STOP=1', '-f', "$dir/dump", $node->connstr('copy') ], 'restore');
is($node->safe_psql('copy', "$sought; INSERT INTO k VALUES (1, 'd'), (2, 'd'), (3, 'd'); $rows; $sought"),
	"1a 2c 3a 5c\n1d 2d 3d 5c\n1d 2d 3d 5c", 'a restored table keeps its key');

$node->wait_for_catchup($standby);
$node->stop('immediate');
$standby->promote;
my $waiter = start_script($standby, q{INSERT INTO k VALUES (4, 'e'), (2, 'e'), (3, 'e');});
ok($standby->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'}),
	'after a failover, an upsert waits for the prepared transaction');
$standby->safe_psql('postgres', q{COMMIT PREPARED 'y'});
is(join('', finish_script($waiter)), '', '... and goes on when that commits');
is($standby->safe_psql('postgres', "$rows; $sought"), "1b 2e 3e 4e 5c\n1b 2e 3e 4e 5c", '... by replacing its row');

done_testing();
