# A mirror that meets a lock or an open transaction harms neither the application nor other tables.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $node = new_lake('mirror_locks', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', synchronous_commit => 'local',
	synchronous_standby_names => 'absent', 'bifang.worker_naptime' => 1);

allow_mirrors($node);
$node->restart;

my ($session, $app) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }
sub wait_for { my ($query) = @_; return $node->poll_query_until('postgres', $query) || die "never: $query\n"; }
sub equal { my ($name) = @_; return sql(difference_query($name, "${name}_m")) =~ /^\d+\|0\|0$/; }
sub somebody_waits { return wait_for('SELECT count(*) > 0 FROM pg_locks WHERE NOT granted'); }

sql('CREATE TABLE s (id int PRIMARY KEY); CREATE TABLE other (id serial PRIMARY KEY); INSERT INTO s VALUES (1)');
sql(q{CREATE TABLE u (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE u1 PARTITION OF u DEFAULT; INSERT INTO u VALUES (1)});
sql("SELECT bifang.create_mirror('$_', '${_}_m', 'lake')") for qw(other u);

# ---- by hand

said($app, 'BEGIN; INSERT INTO s VALUES (2)');
my $script = start_script($node, q{SELECT bifang.create_mirror('s', 's_m', 'lake')});
somebody_waits();
is(said($app, 'LOCK s NOWAIT; COMMIT'), q{}, 'create_mirror waits for a writer without a lock on the source');
finish_script($script);

said($app, 'ALTER TABLE s ADD a int; BEGIN; SELECT FROM s_m');
$script = start_script($node, q{SELECT bifang.ingest('s_m')});
somebody_waits();
is(sql('BEGIN; LOCK s NOWAIT; ALTER TABLE s ADD b int; COMMIT'), q{}, 'and so does an ingest for a query of the mirror');
said($app, 'COMMIT');
finish_script($script);
sql(q{SELECT bifang.ingest('s_m')});
ok(equal('s'), 'both changes follow afterwards');

sql('ALTER TABLE s ALTER a TYPE text USING id');
said($app, q{BEGIN; SELECT bifang.ingest('s_m')});
is(said($app, 'SELECT count(a) FROM s_m') . sql('BEGIN; LOCK s NOWAIT; COMMIT'), 2, 'a new copy lets go of its source before its transaction ends');
said($app, 'COMMIT');

said($app, 'BEGIN; SELECT FROM u_m');
is(sql(q{ALTER TABLE u ADD extra int; INSERT INTO s VALUES (4); SELECT bifang.ingest('s_m'); DELETE FROM s WHERE id = 4; ALTER TABLE u DROP extra}), 1, 'an ingest waits for no query of another mirror');
said($app, 'COMMIT');

# The transaction is in the WAL, but no snapshot sees it.
my $unseen = start_script($node, 'SET synchronous_commit = on; INSERT INTO s VALUES (3)');
my $standby_awaited = q{FROM pg_stat_activity WHERE wait_event = 'SyncRep'};
wait_for("SELECT count(*) = 1 $standby_awaited");
sql(q{SELECT bifang.ingest('s_m'); ALTER FOREIGN TABLE s_m DROP b; ALTER FOREIGN TABLE s_m ADD b int});
$script = start_script($node, q{SELECT 'copy', bifang.ingest('s_m')});
wait_for(q{SELECT EXISTS (SELECT FROM pg_stat_activity WHERE query LIKE 'SELECT ''copy%' AND wait_event_type IN ('Extension', 'Lock')) OR (SELECT count(*) FROM s_m) < 3});
sql("SELECT pg_cancel_backend(pid) $standby_awaited");
finish_script($_) for $unseen, $script;
ok(equal('s'), 'a copy has a commit that waited for its standby');

sql(q{CREATE TABLE v (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE v1 PARTITION OF v FOR VALUES IN (1); CREATE TABLE v2 PARTITION OF v DEFAULT; INSERT INTO v VALUES (1)});
sql(q{SELECT bifang.create_mirror('v', 'v_m', 'lake')});
$unseen = start_script($node, 'SET synchronous_commit = on; BEGIN; DROP TABLE v1; INSERT INTO v VALUES (1); COMMIT');
wait_for("SELECT count(*) = 1 $standby_awaited");
$script = start_script($node, q{SELECT 'moved', bifang.ingest('v_m'); SELECT nextval('other_id_seq')});
wait_for(q{SELECT EXISTS (SELECT FROM pg_stat_activity WHERE query LIKE 'SELECT ''moved%' AND wait_event_type = 'Extension') OR is_called FROM other_id_seq});
sql("SELECT pg_cancel_backend(pid) $standby_awaited");
finish_script($_) for $unseen, $script;
is(sql(q{SELECT FROM bifang.ingest('v_m'); TABLE v_m; DROP FOREIGN TABLE v_m}), 1, 'such a commit can move the rows of a dropped partition into the default one');

# A lock delays the copy of w, which gets a bad value meanwhile. So the mirror holds its changes beyond the transaction of the copy.
sql('CREATE SCHEMA held; CREATE TABLE held.w (id int PRIMARY KEY, day date)');
sql($_) for q{SELECT bifang.mirror_schema('held', 'held_m', 'lake')}, q{SELECT bifang.ingest_schema('held_m')}, 'TRUNCATE held.w';
said($app, 'BEGIN; LOCK held.w');
sql('SELECT pg_advisory_lock(1)');
$script = start_script($node, q{BEGIN; SELECT txid_current(); SELECT pg_advisory_lock(1); SELECT 'own', bifang.ingest_schema('held_m'); INSERT INTO held.w VALUES (2); COMMIT});
somebody_waits();
sql($_) for 'SELECT txid_current()', 'SELECT pg_advisory_unlock(1)';
wait_for(q{SELECT EXISTS (SELECT FROM pg_stat_activity WHERE query LIKE 'SELECT ''own%' AND wait_event_type = 'Extension')});
said($app, q{INSERT INTO held.w VALUES (1, 'infinity'); COMMIT});
finish_script($script);
sql($_) for 'DELETE FROM held.w WHERE id = 1', q{SELECT bifang.ingest_schema('held_m')};
is(sql('SELECT id FROM held_m.w'), 2, 'a mirror gets what the transaction of its copy has written afterwards');

sql('DROP SCHEMA held_m CASCADE');

# A new slot waits twice for writers. Its catalog lacks a table that is created during the first wait, unless the server has mended that.
my $late = open_session($node);
for my $call (q{SELECT FROM bifang.mirror_schema('held', 'held_m', 'lake'); SELECT FROM bifang.ingest_schema('held_m')}, q{SELECT bifang.create_mirror('held.w', 'held_m.w', 'lake')})
{
	sql('CREATE SCHEMA held_m');
	said($app, 'BEGIN; SELECT txid_current()');
	$script = start_script($node, $call);
	somebody_waits();
	my $second = said($late, 'BEGIN; SELECT txid_current()');
	sql('CREATE TABLE missed (i int)');
	said($app, 'COMMIT');
	wait_for("SELECT count(*) > 0 FROM pg_locks WHERE NOT granted AND transactionid = '$second'");
	said($app, 'BEGIN; INSERT INTO missed VALUES (1)');
	said($late, 'COMMIT');
	finish_script($script);
	said($app, 'INSERT INTO held.w SELECT max(id) + 1 FROM held.w; COMMIT; DROP TABLE missed');
	is(sql(q{SELECT FROM bifang.ingest('held_m.w'); TABLE held_m.w ORDER BY 1}), sql('TABLE held.w ORDER BY 1'), 'a slot that cannot decode a change is replaced');
	sql('DROP SCHEMA held_m CASCADE');
}
$late->quit;

# ---- the worker

# Returns when the worker has been at every mirror since, or dies if it does not get to the other one.
sub rounds
{
	for (1 .. 2)
	{
		my $id = sql('INSERT INTO other DEFAULT VALUES RETURNING id');

		wait_for("SELECT count(*) = 1 FROM other_m WHERE id = $id");
	}
	return;
}

sub caught_up
{
	my ($name) = @_;

	return wait_for("SELECT (SELECT min(x::text) FROM $name x) = (SELECT min(x::text) FROM ${name}_m x)");
}

sub failures { return sql('SELECT count(*) FROM bifang.jobs WHERE error IS NOT NULL'); }

said($app, q{ALTER TABLE s ADD st text DEFAULT 'new'; BEGIN; UPDATE s SET st = 'old'});
start_worker($node);
rounds();
is(said($app, 'ALTER TABLE s ALTER st SET NOT NULL; COMMIT') . failures(), 0, 'a backfill delays no other mirror, and is no victim of a deadlock');
caught_up('s');

said($app, 'BEGIN; SELECT FROM u_m');
sql('ALTER TABLE u ADD a int');
rounds();
is(sql('ALTER TABLE u ADD b int; SELECT count(*) FROM u; SELECT count(*) FROM u_m') . failures(), "1\n10", 'a report on a mirror delays only its ingest');
said($app, 'COMMIT');
caught_up('u');

for my $case ([ 'LOCK u1', 'a locked partition' ], [ 'REINDEX INDEX s_pkey', 'a locked index' ], [ 'DELETE FROM u_m', 'a writer of the mirror' ])
{
	said($app, "BEGIN; $case->[0]");
	sql('UPDATE u SET a = 1') if $case->[0] =~ /u_m/;
	rounds();
	is(failures(), 0, "$case->[1] delays no other mirror");
	said($app, 'ROLLBACK');
}
caught_up('u');
ok(equal('s') && equal('u'), 'the mirrors have caught up');

sql('ALTER TABLE s ALTER a TYPE int USING id');
wait_for(q{SELECT atttypid = 'int'::regtype FROM pg_attribute WHERE attrelid = 's_m'::regclass AND attname = 'a'});
rounds();
unlike(slurp_file($node->logfile), qr/temporary\ file\ leak/x, 'the worker flushes a new copy, and leaves no file open');

$_->quit for $session, $app;
done_testing();
