# Mirrors under the worker: pgbench with kill -9, slots that a crash leaves or the server invalidates, and copies of the database.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);

my @tables = map { "pgbench_$_" } qw(accounts tellers branches history);
my $node = new_lake('mirror_crashes', fsync => 'off', jit => 'off', log_statement => 'none', 'bifang.worker' => 'on',
	'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1, 'bifang.worker_freshness' => 2);

allow_mirrors($node);
$node->restart;
sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub await { my ($sql) = @_; return $node->poll_query_until('postgres', $sql); }
sub slots { return sql('SELECT count(*) FROM pg_replication_slots'); }

sub start_pgbench
{
	my $output;

	return IPC::Run::start([ qw(pgbench -n -c 2 -R 200 -T 600), $node->connstr('postgres') ], '&>', \$output);
}

sub await_mirrors
{
	my $lsn = sql('SELECT pg_current_wal_lsn()');

	return await("SELECT bool_and(applied_lsn >= '$lsn') FROM bifang.mirrors");
}

# ---- pgbench

system_or_bail(qw(pgbench -i -q), $node->connstr('postgres'));
sql('DELETE FROM pgbench_accounts WHERE aid % 10 <> 0');
my $pgbench = start_pgbench();
sql("SELECT bifang.create_mirror('$_', '${_}_m', 'lake')") for @tables;
for my $round (1 .. $ENV{BIFANG_ROUNDS} // 3)
{
	await_mirrors() or die "the worker does not ingest\n";
	await(q{SELECT count(*) > 0 FROM bifang.work WHERE kind = 'ingest' AND started_at > now() - interval '0.2 s'});
	crash($node);
	$pgbench->kill_kill;
	$pgbench = start_pgbench();
}
await_mirrors();
$pgbench->kill_kill;
await(q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'pgbench'});
ok(await_mirrors(), 'the worker catches up');
like(sql(difference_query($_, "${_}_m")), qr/^[1-9]\d*\|0\|0$/, "$_ equals its mirror after the crashes") for @tables;
is(sql(q{SELECT count(*) FROM bifang.mirrors, bifang.check(foreign_table) WHERE severity = 'error'}), 0, 'the mirrors are sound');
is(sql(q{SELECT string_agg(error, '; ') FROM bifang.jobs}), q{}, 'no job has failed');
unlike(slurp_file($node->logfile), qr/starting logical decoding/, 'runs are not logged');
sql("DROP FOREIGN TABLE ${_}_m") for @tables[ 0, 1, 3 ];

# ---- crashes around the commit of a new mirror

my $session = $node->background_psql('postgres', on_error_stop => 0);
$session->query(q{BEGIN; SELECT bifang.create_mirror('pgbench_tellers', 'never', 'lake')});
is(slots(), 2, 'a mirror before its commit has a slot');
crash($node);
$session->{run}->kill_kill;
is(slots(), 1, 'which a crash removes');
sql(q{SELECT pg_create_logical_replication_slot(name, 'bifang_fdw') FROM unnest('{bifang_mirror_0,somebody_elses}'::name[]) name});
ok(await(q{SELECT count(*) = 0 FROM pg_replication_slots WHERE slot_name = 'bifang_mirror_0'}), 'the worker drops a slot that no mirror has');
is(slots(), 2, 'and no other');
sql(q{SELECT pg_drop_replication_slot('somebody_elses')});

# ---- a restored dump

my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';
sql('ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf(); CREATE DATABASE restored');
await(q{SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type = 'bifang worker'});
system_or_bail(qw(pg_dump -Fc -f), $dump, $node->connstr('postgres'));
system_or_bail(qw(pg_restore -d), $node->connstr('restored'), $dump);
my $error;
$node->psql('restored', q{SELECT bifang.ingest('pgbench_branches_m')}, stderr => \$error);
like($error, qr/is\ lost.*another\ database/sx, 'a restored mirror gets a slot of its own');
is($node->safe_psql('restored', q{UPDATE pgbench_branches SET bbalance = 7;
	SELECT bifang.ingest('pgbench_branches_m'); SELECT bbalance FROM pgbench_branches_m}), "1\n7", 'and goes on');
sql('DROP DATABASE restored');
is(slots() . sql(q{SELECT bifang.ingest('pgbench_branches_m')}), '10', 'the original keeps its slot');

# ---- an invalidated slot

sql('ALTER SYSTEM SET max_slot_wal_keep_size = 0; SELECT pg_reload_conf()');
sql('UPDATE pgbench_branches SET bbalance = 8; SELECT pg_switch_wal(); CHECKPOINT') until sql('SELECT slot_status FROM bifang.mirrors') eq 'lost';
sql('ALTER SYSTEM RESET max_slot_wal_keep_size; SELECT pg_reload_conf()');
like((outcome($node, q{SELECT bifang.ingest('pgbench_branches_m')}))[2], qr/has\ invalidated\ the\ slot/x, 'an invalidated slot is reported');
is(sql(q{SELECT bbalance FROM pgbench_branches_m}) . slots(), '81', 'and replaced');

done_testing();
