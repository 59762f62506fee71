# What else happens on a server while workers follow it: pg_repack, long rounds, synchronous standbys and values that stop a mirror.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query await_following);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my ($lake, $source, $arguments);

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET search_path = shop; $sql"); }
sub await { my ($node, $sql) = @_; return $node->poll_query_until('postgres', $sql); }
sub all_follow { my ($title) = @_; return is(await_following($lake, $source) . sql(contents_query('copy')), app(contents_query('shop')), $title); }

sub start
{
	my ($kind, %of_source) = @_;

	$lake = new_lake("followers_$kind", %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, %settings, %of_source);
	app('SET ROLE app; CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t SELECT g, 0 FROM generate_series(1, 100) g');
	sql("SELECT bifang.mirror_schema($arguments)");
	return await_following($lake, $source);
}

# The file that the table gets in `swap` is another table's when a decoder starts. An open transaction keeps that decoder going.
sub changes_after
{
	my ($swap, $title) = @_;
	my $batch = open_session($source);

	said($batch, q{BEGIN; INSERT INTO noise SELECT repeat('x', 500) FROM generate_series(1, 2000)});
	sql(q{SELECT bifang.ingest_schema('copy')});
	await($source, 'SELECT active FROM pg_replication_slots');
	$swap->();
	await_following($lake, $source);
	app('UPDATE t SET v = v + 1 WHERE id < 10; INSERT INTO t SELECT max(id) + 1 FROM t');
	all_follow($title);
	return $batch->quit;
}

sub swapped_files
{
	app('CREATE TABLE public.noise (p text); CREATE TABLE public.twin_of_t (LIKE t INCLUDING ALL); INSERT INTO public.twin_of_t TABLE t');
	app('CREATE TABLE public.wide (id int PRIMARY KEY)');
	changes_after(sub {
		app(q{ALTER TABLE public.wide ADD doc text, ALTER doc SET STORAGE EXTERNAL; BEGIN; SAVEPOINT s;
			INSERT INTO public.wide VALUES (1, repeat('x', 9000)) ON CONFLICT DO NOTHING; DELETE FROM t WHERE id = 50; COMMIT});
	}, 'changes after another table has got a TOAST table');
	unlike(slurp_file($lake->logfile), qr/could not open toast relation/, 'fail no round');
	return changes_after(sub {
		app(q{UPDATE pg_class c SET relfilenode = o.relfilenode FROM pg_class o, (VALUES ('t', 'public.twin_of_t'), ('t_pkey', 'public.twin_of_t_pkey')) p (a, b)
			WHERE (c.oid, o.oid) IN ((a::regclass, b::regclass), (b::regclass, a::regclass))});
	}, 'changes in a file that the table has taken over');
}

# The index stops another table's row between its speculative insertion and its confirmation.
sub switched_filter
{
	my ($gate, $writer) = map { open_session($source) } 1, 2;

	app(q{CREATE FUNCTION public.stop(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN PERFORM pg_advisory_xact_lock_shared(2); RETURN i; END$$;
		CREATE INDEX ON public.wide (public.stop(id))});
	sql('ALTER SYSTEM SET bifang.enable_wal_filter = off');
	$lake->reload;
	changes_after(sub {
		said($gate, 'SELECT pg_advisory_lock(2)');
		$writer->query_until(qr/begun/, qq{\\echo begun\nBEGIN; INSERT INTO wide VALUES (2, repeat('x', 9000)) ON CONFLICT (id) DO NOTHING; DELETE FROM shop.t WHERE id = 51; COMMIT;\n});
		await($source, q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = 2 AND classid = 0});
		await_following($lake, $source);
		sql('ALTER SYSTEM RESET bifang.enable_wal_filter');
		$lake->reload;
		await_following($lake, $source);
		$_->quit for $gate, $writer;
	}, 'changes after the filter was switched on in the middle of a row');
	return unlike(slurp_file($lake->logfile), qr/could not open toast relation/, 'fail no round either');
}

# pg_repack waits for older transactions only before its copy, so the batch begins while it builds an index.
sub repacked
{
	SKIP:
	{
		skip 'SKIPPED: pg_repack is not installed', 1 if app(q{SELECT count(*) FROM pg_available_extensions WHERE name = 'pg_repack'}) == 0;
		app(q{CREATE EXTENSION pg_repack SCHEMA public;
			CREATE FUNCTION public.gate(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN i; END$$; CREATE INDEX ON t (public.gate(id))});
		my $gate = open_session($source);

		said($gate, 'SELECT pg_advisory_lock(1)');
		my $repack = IPC::Run::start([ 'pg_repack', '--no-kill-backend', '-t', 'shop.t', '-h', $source->host, '-p', $source->port, '-d', 'postgres' ], '&>', \my $told);

		await($source, q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = 1});
		changes_after(sub { $gate->quit; $repack->finish or fail($told); }, 'changes after pg_repack');
	}
	return;
}

sub stopped_single
{
	my $state = q{FROM bifang.mirrors WHERE foreign_table = 'single'::regclass};

	sql('CREATE TABLE prices (id int PRIMARY KEY, n numeric(5,2))');
	sql(q{SELECT bifang.create_mirror('prices', 'single', 'lake')});
	sql(q{INSERT INTO prices VALUES (1, 'NaN')});
	await($lake, q{SELECT alert = 'stopped' AND failing ~ 'NaN' FROM bifang.lag WHERE table_name = 'single'});
	ok(await($lake, "SELECT state = 'stopped' AND error ~ 'NaN' $state"), 'a single mirror that is stopped says so');
	sql(q{UPDATE prices SET n = 1});
	sql(q{SELECT bifang.ingest('single')});
	return ok(await($lake, "SELECT state = 'following' AND error IS NULL $state"), 'until it follows again');
}

# The source ends the stream while a constraint of the mirror keeps the round waiting.
sub long_round
{
	my $gate = open_session($lake);
	my $waits = q{SELECT count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND NOT granted AND objid = 1 AND classid = 0};

	sql(q{CREATE SEQUENCE rounds; CREATE FUNCTION public.gate(v int) RETURNS boolean LANGUAGE sql SET lock_timeout = 0 SET deadlock_timeout = '1h'
			AS $$SELECT v <> 77 OR (SELECT nextval('public.rounds') > 0 FROM pg_advisory_xact_lock_shared(1))$$; ALTER FOREIGN TABLE copy.t ADD CHECK (public.gate(v))});
	said($gate, 'SELECT pg_advisory_lock(1)');
	app('SET ROLE app; BEGIN; UPDATE t SET v = 77 WHERE id = 1; CREATE TABLE fresh (id int PRIMARY KEY); COMMIT');
	await($lake, $waits);
	await($source, 'SELECT count(*) = 0 FROM pg_stat_replication');
	$gate->quit;
	all_follow('a migration whose round outlasts wal_sender_timeout');
	return is(sql('SELECT last_value FROM rounds'), 1, 'is applied once');
}

# The decoder outlives each round, and so must the buffers of a large WAL record that follows a commit.
sub large_records
{
	my $batch = open_session($source);

	said($batch, q{BEGIN; INSERT INTO noise SELECT repeat('x', 500) FROM generate_series(1, 2000)});
	for my $kilobytes (200, 400, 800)
	{
		app("UPDATE t SET v = v + 1; SELECT pg_logical_emit_message(false, 'noise', repeat('x', $kilobytes * 1024)); UPDATE t SET v = v + 1");
		await($lake, 'SELECT sum(v) = ' . app('SELECT sum(v) FROM t') . ' FROM copy.t') or die "the follower stopped at a record of $kilobytes kB\n";
	}
	unlike(slurp_file($lake->logfile), qr/terminated by signal|could not find block/, 'a follower survives large WAL records');
	return $batch->quit;
}

sub synchronous_standbys
{
	app('ALTER SYSTEM SET wal_sender_timeout = 0');
	app(q{ALTER SYSTEM SET synchronous_standby_names = 'bifang_fdw'});
	$source->reload;
	app('SET synchronous_commit = local; UPDATE t SET v = 78');
	await($lake, 'SELECT bool_and(v = 78) FROM copy.t');
	is(app('SELECT sync_state FROM pg_stat_replication'), 'async', 'a mirror is no synchronous standby, even if the setting matches it');
	app(q{ALTER SYSTEM SET synchronous_standby_names = '*'});
	$source->reload;
	ok(await($lake, q{SELECT bool_and(error ~ 'synchronous_standby_names') FROM bifang.mirrors}), 'a * that is set later stops the mirrors');
	app(q{SET synchronous_commit = local; CREATE TABLE public.pad AS SELECT repeat('x', 500) FROM generate_series(1, 4000)});
	ok(await($lake, q{SELECT mirror_lag_bytes > 2e6 AND mirror_wal_bytes > 2e6 FROM bifang.lag WHERE foreign_table = 'copy.t'::regclass}), 'stopped mirrors show how much WAL they keep');
	app('ALTER SYSTEM RESET synchronous_standby_names');
	$source->reload;
	return all_follow('and go on without it');
}

# The follower in a copy of the database fails, and its fifth pause is longer than DROP DATABASE waits.
sub dropped_copy
{
	my $from = -s $lake->logfile;

	$lake->safe_psql('template1', 'CREATE DATABASE trial TEMPLATE postgres');
	$lake->safe_psql('trial', 'SELECT FROM bifang.lag');
	$lake->wait_for_log(qr/(?:ERROR:[^\n]*belong[ ]to[ ]another[ ]database.*?){5}/sx, $from);
	return is((outcome($lake, 'DROP DATABASE trial'))[2], q{}, 'a follower that fails does not hold up DROP DATABASE');
}

start('local');
$_->() for \&dropped_copy, \&swapped_files, \&switched_filter, \&repacked, \&large_records, \&stopped_single;
$lake->stop;
start('remote', wal_sender_timeout => '3s');
$_->() for \&long_round, \&synchronous_standbys;
done_testing();
