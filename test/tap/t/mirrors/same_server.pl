# Sources on the same server, where a new slot waits for the mirrors' own transactions, and DDL for their snapshots.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors await_following);
use Peer;

my $node = new_lake('same_server', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', 'bifang.worker' => 'on',
	'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);

allow_mirrors($node);
$node->restart;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub await { my ($sql) = @_; return $node->poll_query_until('postgres', $sql); }

sql('CREATE DATABASE app');
$node->safe_psql('app', q{CREATE TABLE big (id int PRIMARY KEY, pad text); INSERT INTO big SELECT g, repeat('x', 900) FROM generate_series(1, 20000) g});
sql(qq{CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $node->host ]}', port '@{[ $node->port ]}', dbname 'app');
	CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user '@{[ sql('SELECT current_user') ]}'); SELECT bifang.mirror_schema('public', 'copy', 'lake', 'app')});
await_following($node, $node);

# A constraint keeps the copier at its last row, until the follower waits for a new slot.
my $gate = open_session($node);

sql(q{CREATE FUNCTION public.gate(id int) RETURNS boolean LANGUAGE sql SET lock_timeout = 0 AS $$SELECT id < 20000 OR (SELECT true FROM pg_advisory_xact_lock_shared(1))$$;
	ALTER FOREIGN TABLE copy.big ADD CHECK (public.gate(id))});
said($gate, 'SELECT pg_advisory_lock(1)');
$node->safe_psql('app', 'VACUUM FULL big');
await(q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = 1 AND classid = 0});
$node->psql('app', 'SELECT pg_terminate_backend(active_pid, 1000), pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
ok(await(q{SELECT count(*) > 0 FROM pg_stat_activity WHERE backend_type = 'walsender' AND wait_event = 'transactionid'}), 'a new slot waits for the copier');
$gate->quit;
$node->safe_psql('app', 'DELETE FROM big WHERE id > 10');
is(await_following($node, $node) . sql('SELECT count(*) FROM copy.big'), 10, 'the copier gives way to a new slot');

my $writer = open_session($node);

sql('CREATE SCHEMA shop; CREATE TABLE shop.busy (id int); CREATE TABLE shop.other (id int)');
said($writer, 'BEGIN; INSERT INTO shop.busy VALUES (1)');
sql(q{SELECT bifang.mirror_schema('shop', 'local_copy', 'lake')});
await(q{SELECT count(*) > 0 FROM pg_stat_activity WHERE backend_type = 'bifang mirror' AND wait_event = 'transactionid'});
is(scalar $node->psql('postgres', q{SET lock_timeout = '10s'; CREATE INDEX CONCURRENTLY ON shop.other (id)}), 0, 'a new slot that waits for a writer holds up no index');
$writer->quit;
await_following($node, $node);

# Each schema takes a slot of max_worker_processes.
my $n = 0;
my $warned = q{};

$node->psql('postgres', "CREATE SCHEMA s@{[ ++$n ]}; SELECT bifang.mirror_schema('s$n', 'of_s$n', 'lake')", stderr => \$warned) while $warned eq q{} && $n < 20;
like(sql("SELECT state, error FROM bifang.mirrors WHERE target_schema = 'of_s$n'::regnamespace"), qr/^stopped.*max_worker_processes/x, 'mirrors without a worker show as stopped');
sql("DROP SCHEMA of_s$_") for 1 .. $n - 1;
sql(q{DROP SCHEMA copy CASCADE});
is(await_following($node, $node), q{}, 'and follow when a worker is free');
done_testing();
