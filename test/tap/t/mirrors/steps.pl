# Large copies in steps: writes and migrations between the steps, CREATE INDEX CONCURRENTLY, crashes and cut connections.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query await_following cut_connections);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my ($kind, $lake, $source, $arguments, $gate);
my $WAITS = q{EXISTS (SELECT FROM pg_locks WHERE relation = 'bifang.mirror_copy'::regclass AND NOT granted)};

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET ROLE app; SET search_path = shop; $sql"); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql) || die "never: $sql\n"; }
sub progress { return sql('SELECT staging::oid, page FROM bifang.mirror_copy'); }
sub stagings { return sql(q{SELECT count(*) + (SELECT count(*) FROM bifang.mirror_copy) FROM bifang.tables t WHERE t::text ~ 'bifang_copy'}); }

# Each step ends by storing its progress. This lock stops it there, with its snapshot open.
sub close_gate
{
	$gate = open_session($lake);
	return said($gate, 'BEGIN; LOCK bifang.mirror_copy IN SHARE MODE');
}

sub steps
{
	my ($n) = @_;

	for (1 .. $n)
	{
		await("SELECT $WAITS");
		said($gate, 'COMMIT; BEGIN; LOCK bifang.mirror_copy IN SHARE MODE');
	}
	return await("SELECT $WAITS");
}

sub finishes
{
	my ($name, $title) = @_;

	$gate->quit;
	return is(await_following($lake, $source) . sql(contents_query('copy', $name)) . q{ } . stagings(), app(contents_query('shop', $name)) . ' 0', "$kind: $title");
}

# The table has 20 MB, and about a dozen steps. Every twentieth row has a value in the TOAST table.
sub create
{
	my ($name, $key) = @_;

	close_gate();
	return app(qq{BEGIN; CREATE TABLE $name (id int $key, v int, pad text, doc text); ALTER TABLE $name ALTER doc SET STORAGE EXTERNAL;
		INSERT INTO $name SELECT g, 0, repeat('x', 800), CASE g % 20 WHEN 0 THEN repeat(md5(g::text), 100) END FROM generate_series(1, 20000) g; COMMIT});
}

# The deletes make room at the start, so that updated rows move from pages that are not read yet into those that are.
sub writes
{
	my ($n) = @_;

	return app(qq{DELETE FROM big WHERE id BETWEEN $n * 200 AND $n * 200 + 150; VACUUM big; UPDATE big SET v = v + 1 WHERE id % 260 = $n * 20;
		UPDATE big SET id = -id WHERE id IN (19000 + $n * 20, 1000 + $n * 20); UPDATE big SET id = 1000 + $n * 20 WHERE id = 18000 + $n * 20;
		INSERT INTO big (id, v) VALUES ($n * 200, 7), (30000 + $n, 7)});
}

sub first_copy
{
	create('big', 'PRIMARY KEY');
	steps(2);
	is(sql(q{SELECT to_regclass('copy.big'), state FROM bifang.mirrors}), '|copying', "$kind: a mirror has no name before it is complete");
	my $index = IPC::Run::start([ 'psql', '-X', '-c', 'CREATE INDEX CONCURRENTLY ON shop.big (v)', $source->connstr('postgres') ], '&>', \my $told);

	$source->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_progress_create_index WHERE phase ~ 'waiting'});
	steps(2);
	$index->finish;
	is($told . sql('SELECT state FROM bifang.mirrors'), "CREATE INDEX\ncopying", "$kind: CREATE INDEX CONCURRENTLY ends before the copy");
	for my $n (1 .. 3)
	{
		writes($n);
		steps(1);
	}
	app('ALTER TABLE big ADD five int DEFAULT 5; UPDATE big SET five = 6 WHERE id IN (20, 19980)');
	my $staging = progress() =~ s/\|.*//rx;

	finishes('big', 'writes and a new column between the steps');
	return is(sql(q{SELECT 'copy.big'::regclass::oid, (SELECT count(*) FROM pg_options_to_table(ftoptions) WHERE option_name = 'worker') FROM pg_foreign_table WHERE ftrelid = 'copy.big'::regclass}),
		"$staging|0", "$kind: need no second copy");
}

sub failures
{
	my $sum = sql('SELECT sum(v) FROM copy.big');

	sql('ALTER DEFAULT PRIVILEGES IN SCHEMA copy GRANT SELECT ON TABLES TO PUBLIC');
	close_gate();
	app('ALTER TABLE big ALTER v TYPE bigint USING v + 1');
	steps(3);
	my $before = progress();

	is(sql(q{SELECT has_table_privilege('public', staging, 'SELECT') FROM bifang.mirror_copy}), 'f', "$kind: default privileges do not show the rows of a copy");
	writes(4);
	sql('ALTER SYSTEM SET bifang.worker = off');
	crash($lake);
	$gate->{run}->kill_kill;
	close_gate();
	sql('ALTER SYSTEM RESET bifang.worker; SELECT pg_reload_conf()');
	await("SELECT $WAITS");
	is(progress() . q{ } . sql('SELECT sum(v) FROM copy.big'), "$before $sum", "$kind: a copy goes on after a crash, and queries see the last good state");
	writes(5);
	cut_connections($source);
	steps(3);
	my ($was, $is) = map { [ split /\|/x ] } $before, progress();

	ok($was->[0] == $is->[0] && $was->[1] < $is->[1], "$kind: and after cut connections");
	writes(6);
	return finishes('big', 'with unchanged TOAST values');
}

# A step lacks a row because of a commit that is not on disk yet, and the source comes back with that row.
sub lost_commit
{
	close_gate();
	app('VACUUM FULL big');
	steps(2);
	my $writer = app(q{RESET ROLE; SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'});

	kill 'STOP', $writer;
	app(qq{SET synchronous_commit = off; DELETE FROM big WHERE ctid = (SELECT min(ctid) FROM big WHERE ctid >= '(@{[ (progress() =~ s/.*\|//rx) + 300 ]},1)')});
	said($gate, 'COMMIT');
	await(q{SELECT page > 1000 OR EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'bifang mirror copy' AND now() - xact_start > '1 s') FROM bifang.mirror_copy});
	crash($source);
	return finishes('big', 'a commit that the source loses in a crash');
}

sub restarts
{
	close_gate();
	app('VACUUM FULL big');
	steps(2);
	app('UPDATE big SET v = 9 WHERE id = 40; VACUUM FULL big');
	finishes('big', 'a rewrite between the steps');
	close_gate();
	app('VACUUM FULL big');
	steps(2);
	app('DROP TABLE big');
	$gate->quit;
	await(q{SELECT state = 'dropped' FROM bifang.mirrors WHERE source_name = 'shop.big'});
	return ok(await('SELECT count(*) = 0 FROM bifang.mirror_copy') && stagings() == 0, "$kind: a dropped source leaves no staging table");
}

sub without_key
{
	create('log', q{});
	app('ALTER TABLE log REPLICA IDENTITY FULL');
	steps(3);
	app('INSERT INTO log SELECT * FROM log WHERE id IN (1, 20000)');
	my $staging = progress() =~ s/\|.*//rx;

	finishes('log', 'a table without a key');
	is(sql(q{SELECT 'copy.log'::regclass::oid}), $staging, "$kind: takes inserts between the steps");
	close_gate();
	app('VACUUM FULL log');
	steps(3);
	app('DELETE FROM log WHERE ctid IN (SELECT min(ctid) FROM log WHERE id IN (1, 20000) GROUP BY id)');
	return finishes('log', 'and is copied in one step after a DELETE');
}

sub renamed_label
{
	create('moody', 'PRIMARY KEY');
	$gate->quit;
	app(q{CREATE TYPE mood AS ENUM ('calm'); ALTER TABLE moody ADD m mood DEFAULT 'calm'});
	await(q{SELECT count(*) = 1 FROM pg_attribute WHERE attrelid = to_regclass('copy.moody') AND attname = 'm'});
	await_following($lake, $source);
	close_gate();
	app('VACUUM FULL moody');
	steps(1);
	sql(q{CREATE VIEW public.label AS SELECT 'calm'::copy.mood::text AS name});
	app(q{ALTER TYPE mood RENAME VALUE 'calm' TO 'still'});
	await(q{SELECT name = 'still' FROM public.label});
	is(sql(q{SELECT count(*) FROM copy.moody WHERE m = 'still'}), 20000, "$kind: a mirror that is being copied gets a renamed label in its rows");
	finishes('moody', 'and its copy begins again');
	app('DROP TABLE moody');
	await_following($lake, $source);
	return sql('DROP FOREIGN TABLE copy.moody');
}

# A query keeps the copier from giving the column its new type, after it has replaced the rows.
sub labels_beside_copier
{
	my $swap = q{BEGIN; ALTER TYPE shop.side RENAME VALUE 'l' TO 'x'; ALTER TYPE shop.side RENAME VALUE 'r' TO 'l'; ALTER TYPE shop.side RENAME VALUE 'x' TO 'r'; COMMIT};
	my $copier = q{FROM pg_stat_activity WHERE backend_type = 'bifang mirror copy'};
	my $session = open_session($lake);

	create('sided', 'PRIMARY KEY');
	app(q{CREATE TYPE side AS ENUM ('l', 'r'); ALTER TABLE sided ADD s side DEFAULT 'l'; CREATE TABLE small AS SELECT s FROM sided LIMIT 1});
	said($gate, 'COMMIT');
	await(q{SELECT to_regclass('copy.small') IS NOT NULL});
	await_following($lake, $source);
	sql(q{CREATE VIEW public.lefts AS SELECT (SELECT count(*) FROM copy.sided WHERE s = 'l') AS sided, (SELECT count(*) FROM copy.small WHERE s = 'l') AS small});
	said($gate, 'BEGIN; SELECT FROM copy.sided LIMIT 1');
	app('ALTER TABLE sided ALTER v TYPE bigint');
	await(qq{SELECT count(*) > 0 FROM pg_locks WHERE NOT granted AND mode = 'AccessExclusiveLock' AND pid IN (SELECT pid $copier)});
	app($swap);
	await(q{SELECT bool_or(error ~ 'renamed label') OR enum_first(NULL::copy.side)::text = 'r' FROM bifang.mirrors});
	is(sql('TABLE public.lefts'), '20000|1', "$kind: views keep their rows if labels are renamed during the last write of a copy");
	said($gate, 'COMMIT');
	is(await_following($lake, $source) . sql('TABLE public.lefts'), '20000|1', "$kind: and afterwards");

	# The next copier starts late, and meanwhile a session keeps the follower from its rounds.
	await("SELECT count(*) = 0 $copier");
	said($session, $_) for 'ALTER SYSTEM SET post_auth_delay = 1', 'SELECT pg_reload_conf()', 'VACUUM FULL shop.sided';
	said($session, 'SELECT pg_sleep(0.05)') while said($session, q{SELECT failures = 0 FROM bifang.schema_mirror_table WHERE source_name = 'sided'}) eq 't';
	said($gate, q{BEGIN; SELECT bifang.ingest('copy.small')});
	said($session, $_) for $swap, 'ALTER SYSTEM RESET post_auth_delay', 'SELECT pg_reload_conf()';
	await(q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted});
	is(sql('TABLE public.lefts'), '20000|1', "$kind: and if the copier is the first to see the new labels");
	$session->quit;
	finishes('sided', 'whose copy begins again');
	app('DROP TABLE sided, small');
	await_following($lake, $source);
	return sql('DROP FOREIGN TABLE copy.sided, copy.small CASCADE');
}

sub excluded
{
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{hidden.doc IF EXISTS, gone.doc IF EXISTS, later.doc IF EXISTS}')");
	create('hidden', 'PRIMARY KEY');
	steps(2);
	app('ALTER TABLE hidden RENAME doc TO other; ALTER TABLE hidden RENAME v TO w; ALTER TABLE hidden ADD more text');
	$gate->quit;
	is(await_following($lake, $source) . sql(contents_query('copy', 'hidden')) =~ s/\|\d.*//rx, 'hidden|id,pad,w', "$kind: an excluded column stays out when a first copy begins again");
	like(sql(q{SELECT warnings FROM bifang.lag WHERE foreign_table = 'copy.hidden'::regclass}), qr/"more"[ ]stays[ ]out/x, "$kind: and a warning names the column that was added meanwhile");
	create('gone', 'PRIMARY KEY');
	steps(2);
	app('BEGIN; CREATE TABLE later (LIKE gone INCLUDING ALL); INSERT INTO later TABLE gone; COMMIT');
	await(q{SELECT seen::text ~ '-doc' FROM bifang.schema_mirror_table WHERE source_name = 'later'});
	app('BEGIN; CREATE TABLE next (LIKE later INCLUDING ALL); INSERT INTO next TABLE later; ALTER TABLE next RENAME doc TO other; DROP TABLE later; ALTER TABLE next RENAME TO later; COMMIT');
	app('ALTER TABLE gone RENAME doc TO other');
	await(q{SELECT seen::text ~ '-other' FROM bifang.schema_mirror_table WHERE source_name = 'gone'});
	steps(1);
	app('ALTER TABLE gone DROP other');
	$gate->quit;
	await_following($lake, $source);
	app('ALTER TABLE gone ADD other text');
	is(await_following($lake, $source) . sql(contents_query('copy', 'gone')) =~ s/\|\d.*//rx, 'gone|id,pad,v', "$kind: and so does one that takes its place");
	is(sql(contents_query('copy', 'later')) =~ s/\|\d.*//rx, 'later|id,pad,v', "$kind: and one that is renamed while its table waits for its first copy");
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{hidden.doc IF EXISTS, gone.doc IF EXISTS, later.doc IF EXISTS, moved.doc IF EXISTS}')");
	create('moving', 'PRIMARY KEY');
	steps(1);
	app('ALTER TABLE moving RENAME TO moved');
	await(q{SELECT count(*) = 1 FROM bifang.mirrors WHERE source_name = 'shop.moved'});
	app('ALTER TABLE moved RENAME doc TO other');
	$gate->quit;
	is(await_following($lake, $source) . sql(contents_query('copy', 'moved')) =~ s/\|\d.*//rx, 'moved|id,pad,v', "$kind: and one whose table gets a pattern's name during a copy");
	return;
}

sub restored
{
	my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';
	my $tables = q{SELECT count(*) FROM pg_class WHERE relname ~ 'bifang_copy'};

	close_gate();
	app('VACUUM FULL log');
	steps(2);
	system_or_bail(qw(pg_dump -Fc -f), $dump, $lake->connstr('postgres'));
	finishes('log', 'a dump during a copy');
	sql('CREATE DATABASE restored');
	system_or_bail(qw(pg_restore -d), $lake->connstr('restored'), $dump);
	is($lake->safe_psql('restored', $tables), 1, 'has the staging table');
	$lake->safe_psql('restored', "SELECT bifang.adopt(); SELECT bifang.mirror_schema($arguments); SELECT bifang.ingest_schema('copy')");
	is($lake->safe_psql('restored', "$tables; " . contents_query('copy', 'log')), "0\n" . app(contents_query('shop', 'log')), 'until the restored mirrors begin again');
	return $lake->safe_psql('restored', q{SELECT bifang.drop_mirror_schema('copy')});
}

sub leaving
{
	close_gate();
	app('VACUUM FULL log');
	steps(2);
	my $script = start_script($lake, q{SELECT bifang.drop_mirror_schema('copy')});

	await(q{SELECT count(*) > 0 FROM pg_stat_activity WHERE query ~ '^SELECT bifang.drop_mirror' AND wait_event_type = 'Lock'});
	$gate->quit;
	finish_script($script);
	return is(stagings(), 0, "$kind: drop_mirror_schema leaves none either");
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("steps_$kind", %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1,
		'bifang.copy_step_size' => '375kB');
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, %settings);
	sql("SELECT bifang.mirror_schema($arguments)");
	await_following($lake, $source);
	$_->() for \&first_copy, \&failures, $kind eq 'remote' ? \&lost_commit : (), \&restarts, $kind eq 'local' ? (\&renamed_label, \&labels_beside_copier) : (), \&excluded, \&without_key, $kind eq 'remote' ? \&restored : (), \&leaving;
	$_->stop for $lake, $source == $lake ? () : $source;
}
done_testing();
