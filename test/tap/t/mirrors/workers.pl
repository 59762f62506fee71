# The mirrors of a schema under their workers: one moment, large copies, crashes, copies of the cluster, publications, rights and failovers.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query await_following cut_connections);
use Peer;

my %settings = (fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my ($kind, $lake, $source, $arguments);

sub sql { my ($sql) = @_; return $lake->safe_psql('postgres', $sql); }
sub app { my ($sql) = @_; return $source->safe_psql('postgres', "SET ROLE app; SET search_path = shop; SET lock_timeout = '30s'; $sql"); }
sub await { my ($sql) = @_; return $lake->poll_query_until('postgres', $sql); }
sub await_state { my ($name, $state) = @_; return await("SELECT state = '$state' FROM bifang.mirrors WHERE source_name = 'shop.$name'"); }

sub all_follow
{
	my ($title) = @_;

	return is(await_following($lake, $source) . sql(contents_query('copy')), app(contents_query('shop')), "$kind: $title");
}

sub pgbench
{
	my (@options) = @_;

	return IPC::Run::start([ 'pgbench', @options, $source->connstr('postgres') . q{ user=app options='-c search_path=shop'} ], '&>', '/dev/null');
}

sub one_moment
{
	my $sums = q{SELECT a, a = t AND t = b AND b = h FROM (SELECT sum(abalance) FROM copy.pgbench_accounts) a (a), (SELECT sum(tbalance) FROM copy.pgbench_tellers) t (t),
		(SELECT sum(bbalance) FROM copy.pgbench_branches) b (b), (SELECT coalesce(sum(delta), 0) FROM copy.pgbench_history) h (h)};
	my %seen;

	pgbench('-i')->finish;
	my $pgbench = pgbench(qw(-n -c 2 -R 300 -T 600));

	sql("SELECT bifang.mirror_schema($arguments)");
	await(q{SELECT count(*) = 4 FROM bifang.mirrors WHERE state = 'following'});
	for my $disturb (sub { cut_connections($source) }, sub { crash($lake) }, sub { crash($source) }, sub { sql(q{SELECT bifang.flush('copy.pgbench_accounts')}) })
	{
		my $before = keys %seen;

		$disturb->();
		$pgbench->kill_kill;
		$pgbench = pgbench(qw(-n -c 2 -R 300 -T 600));
		$seen{ sql($sums) } = 1 while keys %seen < $before + 3;
	}
	is(join(q{ }, grep { !/t$/x } keys %seen), q{}, "$kind: the sums agree in every query");
	is(sql(q{SELECT count(*) FROM bifang.mirrors, bifang.verify_mirror(foreign_table)}), 0, "$kind: no differences under writes");
	$pgbench->kill_kill;
	$source->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'pgbench'});
	return all_follow('after crashes and cut connections');
}

sub single_mirrors
{
	my $sums = 'SELECT t, t = b FROM (SELECT sum(tbalance) FROM tellers) t (t), (SELECT sum(bbalance) FROM branches) b (b)';
	my $pgbench = pgbench(qw(-n -c 2 -R 300 -T 600));
	my (%seen, %errors);

	sql("SELECT bifang.create_mirror('shop.pgbench_$_', '$_', 'lake')") for qw(tellers branches);
	for (my $end = time + $PostgreSQL::Test::Utils::timeout_default; keys %seen < 4 && time < $end;)
	{
		my ($status, $rows, $error) = $lake->psql('postgres', $sums);

		$status == 0 ? $seen{$rows}++ : $errors{$error}++;
	}
	$pgbench->kill_kill;
	is(join(q{ }, map { s/.*\|//rx } keys %seen), 't t t t', 'the worker moves busy single mirrors to the same moments');
	is(join(q{ }, keys %errors), q{}, 'and their join is never refused');
	$source->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'pgbench'});
	return sql('DROP FOREIGN TABLE tellers, branches');
}

sub large_copies
{
	my $reader = open_session($lake);

	app(q{CREATE TABLE large (id int PRIMARY KEY, at int, pad text); INSERT INTO large SELECT g, g, repeat('x', 200) FROM generate_series(1, 100000) g});
	my $before = $lake->lsn('insert');

	all_follow('a large table joins');
	cmp_ok(sql("SELECT pg_current_wal_insert_lsn() - '$before'"), '<', 2_000_000, 'without WAL for its rows') if $kind eq 'remote';
	sql('CREATE VIEW of_large AS SELECT id, at FROM copy.large');
	said($reader, 'BEGIN; SELECT FROM of_large LIMIT 1');
	app(q{ALTER TABLE large ALTER at TYPE text USING 'n' || at});
	await_state('large', 'copying');
	app(q{UPDATE large SET at = 'changed' WHERE id = 1; ALTER TABLE large ADD later int; INSERT INTO pgbench_history (delta) VALUES (-77777)});
	ok(await('SELECT count(*) = 1 FROM copy.pgbench_history WHERE delta = -77777'), "$kind: the others go on beside a copy");
	is(sql('SELECT sum(at) FROM of_large'), '5000050000', "$kind: whose queries see the last good state");
	$reader->quit;
	crash($lake);
	all_follow('a copy starts again after a crash');
	return is(sql('SELECT at FROM of_large WHERE id = 1'), 'changed', "$kind: under its views");
}

sub idle_slot
{
	$source->safe_psql('postgres', 'CREATE TABLE elsewhere AS SELECT generate_series(1, 10000)');
	my $lsn = $source->lsn('insert');

	return ok($source->poll_query_until('postgres', "SELECT confirmed_flush_lsn >= '$lsn' FROM pg_replication_slots"), "$kind: the slot of idle tables moves");
}

sub copy_of_cluster
{
	my $slots = 'SELECT confirmed_flush_lsn FROM pg_replication_slots';
	my $twin = PostgreSQL::Test::Cluster->new('twin');

	$lake->stop;
	$lake->backup_fs_cold('cold');
	$twin->init_from_backup($lake, 'cold');
	$source->poll_query_until('postgres', 'SELECT NOT active FROM pg_replication_slots');
	my $before = app($slots);

	app('INSERT INTO pgbench_history (delta) VALUES (0)');
	$twin->start;
	ok($twin->poll_query_until('postgres', q{SELECT bool_and(error ~ 'belong to another database') FROM bifang.mirrors}), 'a copy of the cluster stops');
	$twin->safe_psql('postgres', "SELECT bifang.adopt(); SELECT bifang.mirror_schema($arguments)");
	is(await_following($twin, $source) . $twin->safe_psql('postgres', contents_query('copy')), app(contents_query('shop')), 'until it gets its own slot');
	$twin->safe_psql('postgres', 'DROP SCHEMA copy CASCADE');
	$twin->stop;
	is(app($slots), $before, 'and never touches that of the original');
	$lake->start;
	return all_follow('which goes on');
}

sub given_publication
{
	my $rows = q{SELECT * FROM given.secret; SELECT source_name FROM bifang.mirrors WHERE target_schema = 'given'::regnamespace};

	$source->safe_psql('postgres', q{CREATE ROLE reader LOGIN REPLICATION; CREATE SCHEMA theirs; CREATE TABLE theirs.secret (id int PRIMARY KEY, v int); CREATE TABLE theirs.other (id int);
		INSERT INTO theirs.secret VALUES (1, 1); GRANT USAGE ON SCHEMA theirs TO reader; GRANT SELECT ON theirs.secret TO reader; CREATE PUBLICATION "it's" FOR TABLE theirs.secret});
	sql(q{CREATE ROLE analyst; GRANT CREATE ON DATABASE postgres TO analyst; GRANT USAGE ON FOREIGN SERVER lake, app TO analyst; GRANT EXECUTE ON FUNCTION bifang.mirror_schema TO analyst;
		CREATE USER MAPPING FOR analyst SERVER app OPTIONS (user 'reader')});
	my $call = q{SET ROLE analyst; SELECT bifang.mirror_schema('theirs', 'given', 'lake', 'app', 'it''s')};

	like((outcome($lake, $call))[2], qr/password/x, 'a role needs a password');
	sql(q{ALTER USER MAPPING FOR analyst SERVER app OPTIONS (password_required 'false');} . $call);
	await_following($lake, $source);
	$source->safe_psql('postgres', 'UPDATE theirs.secret SET v = 2');
	is(await_following($lake, $source) . sql($rows), "1|2\ntheirs.secret", 'a given publication needs only SELECT');
	$source->safe_psql('postgres', q{GRANT SELECT ON theirs.other TO reader; ALTER PUBLICATION "it's" ADD TABLE theirs.other});
	await_following($lake, $source);
	my $writer = open_session($source);

	said($writer, 'ALTER TABLE theirs.other ADD x int DEFAULT 1; BEGIN; INSERT INTO theirs.other VALUES (1)');
	$source->safe_psql('postgres', 'UPDATE theirs.secret SET v = 3');
	ok(await('SELECT v = 3 FROM given.secret'), 'a copy that waits for a writer delays no other mirror');
	$writer->quit;
	$source->safe_psql('postgres', q{ALTER PUBLICATION "it's" SET (publish = 'insert')});
	ok(await(q{SELECT error ~ 'leaves out' FROM bifang.mirrors WHERE source_name = 'theirs.secret'}), 'a publication without updates stops it');
	sql(q{SET ROLE analyst; SELECT bifang.drop_mirror_schema('given')});
	return is(app(q{SELECT count(*) FROM pg_publication; SELECT relreplident FROM pg_class WHERE relname = 'secret'}), "2\nd", 'and is left as it was');
}

# At any moment a transaction runs that has more time ahead than a job waits for other locks.
sub busy_slot
{
	my $script = PostgreSQL::Test::Utils::tempdir() . '/slow.sql';

	append_to_file($script, "SELECT pg_current_xact_id(), pg_sleep(0.4)\n");
	sql('CREATE TABLE lone (id int PRIMARY KEY)');
	sql(q{SELECT bifang.create_mirror('lone', 'of_lone', 'lake')});
	my $pgbench = pgbench(qw(-n -c 16 -R 30 -T 600 -f), $script);

	await(q{SELECT count(*) > 3 FROM pg_stat_activity WHERE wait_event = 'PgSleep'});
	await(q{SELECT count(pg_drop_replication_slot(slot_name)) = 1 FROM bifang.mirror JOIN pg_replication_slots USING (slot_name) WHERE NOT active});
	sql('INSERT INTO lone VALUES (1)');
	ok(await('SELECT count(*) = 1 FROM of_lone'), 'a single mirror gets a new slot beside overlapping transactions');
	return $pgbench->kill_kill;
}

sub failover
{
	my $has_slots = $source->safe_psql('postgres', 'SHOW server_version_num') >= 170_000;
	my $standby = PostgreSQL::Test::Cluster->new('standby', install_path => $source->install_path);
	my $logged = -s $lake->logfile;

	$source->backup('base');
	$standby->init_from_backup($source, 'base', has_streaming => 1);
	app(q{SELECT pg_create_physical_replication_slot('standby')});
	$standby->append_conf('postgresql.conf', "primary_slot_name = standby\nhot_standby_feedback = on\nprimary_conninfo = '@{[ $source->connstr ]} dbname=postgres'");
	$standby->start;
	while ($has_slots && $standby->safe_psql('postgres', 'SELECT pg_sync_replication_slots(); SELECT count(*) FROM pg_replication_slots WHERE NOT temporary') !~ /1/x)
	{
		app('INSERT INTO pgbench_history (delta) VALUES (0); RESET ROLE; CHECKPOINT');
		await_following($lake, $source);
	}
	$source->stop;
	$standby->promote;
	$source = $standby;
	sql("ALTER SERVER app OPTIONS (SET port '@{[ $standby->port ]}')");
	app('UPDATE pgbench_branches SET bbalance = 1');
	all_follow('a failover of the source');
	return is(slurp_file($lake->logfile, $logged) =~ /is\ lost/x ? 0 : 1, $has_slots ? 1 : 0, 'needs no copy if the server has failover slots');
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("workers_$kind", %settings, 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, %settings);
	$_->() for \&one_moment, \&large_copies, \&idle_slot, $kind eq 'remote' ? (\&copy_of_cluster, \&given_publication, \&failover) : (\&busy_slot, \&single_mirrors);
	$lake->stop;
}
done_testing();
