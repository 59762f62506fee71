# With log_storage 'wal' and a warehouse that they share, every copy of a cluster has exactly the rows that were acknowledged
# at its place in WAL: a base backup, a standby, one that is promoted, recovery to any moment. All are made under load.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Load;

my $seed = $ENV{BIFANG_SEED} || 20240229;
srand($seed);
note "seed $seed";

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $primary = new_lake('primary', init => [ allows_streaming => 1, extra => ['--wal-segsize=1'] ], options => "warehouse '$warehouse'",
	wal_keep_size => '1GB', shared_buffers => '16MB', fsync => 'off', hot_standby_feedback => 'on', 'bifang.ledger_size_max' => '64kB');
my $now = 'SELECT pg_current_wal_insert_lsn()';

sub copy
{
	my ($name, @how) = @_;
	my $node = PostgreSQL::Test::Cluster->new($name);

	$node->init_from_backup($primary, 'base', @how);
	return $node;
}

my $load = start_load($primary);
await_load($primary, 1);
my $backup_begin = $primary->safe_psql('postgres', $now);
$primary->backup('base');
my $backup_end = $primary->safe_psql('postgres', $now);

# A standby ----------------------------------------------------------------------------------------------------------

my $standby = copy('standby', has_streaming => 1);
$standby->start;
$primary->safe_psql('postgres', "ALTER SYSTEM SET synchronous_standby_names = '*'; SELECT pg_reload_conf()");
$primary->poll_query_until('postgres', "SELECT sync_state = 'sync' FROM pg_stat_replication") or die 'not synchronous';
for my $round (1 .. 4)
{
	await_load($primary, 1);
	is(differences($standby), '0 lost, 0 invented; 0 lost, 0 invented', "the standby under load, $round");
}
is($standby->safe_psql('postgres', "SELECT * FROM bifang.check('t')"), '', 'check finds nothing there');

# Failover -----------------------------------------------------------------------------------------------------------

$primary->wait_for_catchup($standby, 'replay', my $end = $primary->lsn('flush'));
$primary->stop('immediate');
my $journal = finish_load($load);
note scalar(@$journal) . ' transactions';
ok(!-e $primary->data_dir . '/bifang', 'no row was ever in a file of the data directory');
$standby->promote;
is(against_journal($standby, $journal), '0|0|0', 'promoted, it has all that was acknowledged');
$standby->safe_psql('postgres', 'INSERT INTO t VALUES (0, 0); INSERT INTO twin VALUES (0, 0)');
like((outcome($standby, "SELECT bifang.commit('t')"))[2], qr/gets a directory of its own.*bifang\.adopt/s,
	'it takes rows at once, and without a lease commits them as a copy');

# The backup itself, and moments behind it ---------------------------------------------------------------------------

my $restored = copy('restored');
$restored->start;
is(against_journal($restored, $journal, $backup_begin, $backup_end), '0|0|0', 'the base backup');
$restored->stop('immediate');

my ($from, $to) = map { hex((split m{/})[1]) } $backup_end, $end;
my @moments = map { sprintf '0/%X', $_ } sort { $a <=> $b } map { $from + int(rand($to - $from - 20000)) } 1 .. 20;
my $past = copy('past');
$past->append_conf('postgresql.conf', "restore_command = 'cp " . $primary->data_dir . "/pg_wal/%f %p'\nrecovery_target_inclusive = off");
$past->set_recovery_mode;
for my $moment (@moments)
{
	$past->append_conf('postgresql.conf', "recovery_target_lsn = '$moment'");
	$past->start;
	$past->poll_query_until('postgres', "SELECT pg_get_wal_replay_pause_state() = 'paused'") or die "$moment is not reached";
	is(against_journal($past, $journal, $moment), '0|0|0', "recovered to $moment");
	$past->stop;
}

# Life goes on, in one after the other: the second finds files of a future that is not its own ----------------------

$past->append_conf('postgresql.conf', 'recovery_target_action = promote');
$past->start;
$past->poll_query_until('postgres', 'SELECT NOT pg_is_in_recovery()') or die 'not promoted';
for my $node ($standby, $past)
{
	$node->safe_psql('postgres', 'SELECT bifang.adopt()');
	$load = start_load($node);
	await_load($node, 2);
	is(against_journal($node, stop_load($node, $load)), '0|0|0', $node->name . ' has taken over');
	is(troubles($node), '', 'and check finds nothing');
	$node->stop;
}
done_testing();
