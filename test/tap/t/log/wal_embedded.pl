# Files of the embedded warehouse are not in WAL. A base backup under load is exact all the same, for nothing comes to name a
# file that it may lack; a standby says what it misses, and is exact once it has that.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Load;

my $primary = new_lake('primary', init => [ allows_streaming => 1, extra => ['--wal-segsize=1'] ], wal_keep_size => '1GB',
	shared_buffers => '16MB', fsync => 'off');
my $files = $primary->data_dir . '/bifang';
my $now = 'SELECT pg_current_wal_insert_lsn()';
my $load = start_load($primary);

await_load($primary, 1);
my $begin = $primary->safe_psql('postgres', $now);
$primary->backup('base');
my $end = $primary->safe_psql('postgres', $now);
await_load($primary, 1);
my $journal = stop_load($primary, $load);

# A backup that does not get on.
my $slow = IPC::Run::start([ 'pg_basebackup', '-d', $primary->connstr, '-D', $primary->backup_dir . '/slow', qw(-c fast -X none -r 32k) ], '2>', '/dev/null');
$primary->poll_query_until('postgres', "SELECT EXISTS (SELECT FROM pg_stat_replication WHERE state = 'backup')") or die 'no backup';
$primary->safe_psql('postgres', join(' ', map { "INSERT INTO $_ VALUES (0, 0);" } qw(t twin p ptwin)) . " SELECT bifang.roll('p')");
# A role that sees nothing of the backup in pg_stat_replication waits too.
$primary->safe_psql('postgres', 'CREATE ROLE plain; GRANT USAGE ON FOREIGN SERVER lake TO plain; GRANT CREATE ON SCHEMA public TO plain');
my @work = ("SELECT bifang.commit('t')", "SELECT bifang.offload('p')", 'SET ROLE plain; CREATE FOREIGN TABLE u (i int) SERVER lake');
my @runs = map { start_script($primary, "$_;\n\\warn done") } @work;
for my $run (@runs)
{
	select undef, undef, undef, 0.02 until slurp_file("$run->{name}.err") =~ /backup|done/;
}
is($primary->safe_psql('postgres', "SELECT to_regclass('u')"), '', 'rows come during a backup, new files wait');
$slow->kill_kill;
like((finish_script($runs[$_]))[1], qr/\A(?!.*ERROR).*waiting for a base backup to finish.*done/s, "$work[$_] says so, and goes on afterwards") for 0 .. $#work;

my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($primary, 'base', has_streaming => 1);
$standby->start;
$primary->wait_for_catchup($standby);
$primary->stop;
# As if it were on another machine.
rename $files, "$files.away" or die "$files: $!";

my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($primary, 'base');
$restored->start;
is(against_journal($restored, $journal, $begin, $end), '0|0|0', 'the base backup is exact by itself');
is(troubles($restored), '', 'check finds nothing');
$restored->stop;

like((outcome($standby, 'SELECT count(*) FROM t'))[2], qr/metadata file is missing.*HINT:  Files are not in WAL/s, 'the standby lacks files, and says why');
system_or_bail('cp', '-a', "$files.away/.", $standby->data_dir . '/bifang');
is(against_journal($standby, $journal), '0|0|0', 'with a later copy of them it is exact');
$standby->promote;
$standby->safe_psql('postgres', "SELECT bifang.roll('t'), bifang.commit('t'), bifang.offload('t'), bifang.optimize('t')");
is(against_journal($standby, $journal) . troubles($standby), '0|0|0', 'and goes on when it is promoted');
$standby->stop;
done_testing();
