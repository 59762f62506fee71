# A streaming standby inherits the lease of a silent owner. A clone, its standby and a rehearsal never do.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);
use Lake;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $spare = PostgreSQL::Test::Utils::tempdir();
my $owner = new_lake('owner', init => [ allows_streaming => 1 ], options => "warehouse '$warehouse'", fsync => 'off',
	'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.lease_timeout' => 2);

sub sql { my ($node, $text) = @_; return $node->safe_psql('postgres', $text) }
sub error_of { my ($node, $text) = @_; return ($node->psql('postgres', $text))[2] }
sub is_flushed_in_copy { my ($node) = @_; return sql($node, q{SELECT bool_or(metadata_location LIKE '%/_copies/%') FROM bifang.iceberg_tables}) }
sub problem { my ($node) = @_; return sql($node, q{SELECT problem FROM bifang.lag WHERE table_name = 't'}) }

sub comes_to
{
	my ($node, $state) = @_;
	return $node->poll_query_until('postgres', "SELECT count(*) > 0 FROM bifang.leases WHERE state = '$state'");
}

sub write_rows
{
	my ($node, $from) = @_;
	return sql($node, join('', map { "INSERT INTO $_ (i) SELECT generate_series($from, $from + 9); DELETE FROM $_ WHERE i = $from - 5;" } qw(t twin)) . "SELECT bifang.flush('t')");
}

sub is_whole
{
	my ($node, $name) = @_;
	my $rows = 'SELECT count(*), sum(i) FROM';
	return is(sql($node, "$rows t"), sql($node, "$rows twin"), $name);
}

# A server that must not take a living owner's lease looks less often than that owner, however busy the machine is.
sub copy_of
{
	my ($node, $name, %how) = @_;
	my $copy = PostgreSQL::Test::Cluster->new($name);

	$node->backup($name);
	$copy->init_from_backup($node, $name, has_streaming => $how{streams} // 0);
	$copy->append_conf('postgresql.conf', 'bifang.lease_timeout = ' . ($how{timeout} // 2));
	$copy->start if !$how{stopped};
	return $copy if !$how{streams};
	sql($node, 'SELECT txid_current()');
	$node->wait_for_catchup($copy);
	return $copy;
}

# Stops or continues all processes of a server.
sub signal_server
{
	my ($node, $signal) = @_;
	my ($postmaster) = slurp_file($node->data_dir . '/postmaster.pid') =~ /(\d+)/x;

	kill $signal, $postmaster;
	kill $signal, split ' ', (run_command([ 'pgrep', '-P', $postmaster ]))[0];
	return;
}

ok(comes_to($owner, 'held'), 'the first server holds the lease');
write_rows($owner, 0);
for (1 .. 20 * $PostgreSQL::Test::Utils::timeout_default)
{
	last if () = glob "$warehouse/_leases/*/beat-0";
	sleep 0.05;
}
my ($lease) = glob "$warehouse/_leases/*";

my $clone = copy_of($owner, 'clone', timeout => 20);
ok(comes_to($clone, 'copy'), 'a base backup is a copy');
like(problem($clone), qr/is[ ]a[ ]copy/x, '... with an alert');
like(error_of($clone, 'SELECT bifang.adopt()'), qr/ERROR:.*still[ ]running/x, '... and cannot adopt the tables of a living owner');
sql($clone, "ALTER SERVER lake OPTIONS (SET warehouse '$spare')");
like(error_of($clone, 'SELECT bifang.adopt()'), qr/ERROR:.*still[ ]running/x, '... also if it has another warehouse');
sql($clone, "ALTER SERVER lake OPTIONS (SET warehouse '$warehouse')");
write_rows($clone, 1000);
my $clones_standby = copy_of($clone, 'clones_standby', streams => 1);
$clone->stop;

my $rehearsal = copy_of($owner, 'rehearsal', streams => 1, timeout => 16);
is(sql($rehearsal, 'SELECT state FROM bifang.leases'), 'standby', 'a standby holds nothing');
$rehearsal->promote;
ok(comes_to($rehearsal, 'copy'), 'a standby that is promoted beside a living owner becomes a copy');

my $heir = copy_of($owner, 'heir', streams => 1);
write_rows($owner, 10);
$owner->wait_for_catchup($heir);
my $backup = copy_of($owner, 'backup', stopped => 1);
sql($owner, 'ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf()');
$owner->poll_query_until('postgres', q{SELECT bool_and(worker = 'not running') FROM bifang.lag}) or die "the worker goes on\n";
signal_server($owner, 'STOP');
END { signal_server($owner, 'CONT') if $owner && -e $owner->data_dir . '/postmaster.pid'; }
$backup->start;
ok(comes_to($backup, 'copy'), 'a backup that starts while the owner is silent is a copy');
$backup->stop;
$clones_standby->promote;
ok($clones_standby->poll_query_until('postgres', q{SELECT max(term) > 0 FROM bifang.lease}), q{a clone's standby inherits the clone's own lease});
is_deeply([ glob "$lease/term-*" ], [], q{... but no copy takes the silent owner's});
write_rows($clones_standby, 1010);
is_whole($clones_standby, '... and it has its rows');
$_->stop for $clones_standby, $rehearsal;

$heir->restart;
rename $lease, "$lease.away" or die "$lease: $!\n";
mkdir $lease, 0;
$heir->promote;
ok($heir->poll_query_until('postgres', q{SELECT state = 'waiting' AND error IS NOT NULL FROM bifang.leases}), 'nothing is inherited during an outage');
sql($heir, 'CREATE TABLE early USING bifang AS SELECT 1 AS i');
rename "$lease.away", $lease or die "$lease: $!\n";
ok($heir->poll_query_until('postgres', q{SELECT bool_and(state = 'held') FROM bifang.leases}), 'the standby inherits, although it was restarted meanwhile');
write_rows($heir, 20);
sql($heir, q{ALTER TABLE t ADD note text; SELECT bifang.flush('early')});
is(is_flushed_in_copy($heir) . problem($heir), 'f', q{it writes in the tables' own directories, without an alert});
is(sql($heir, 'SELECT bifang.adopt()'), 0, 'a callback that still adopts has nothing to do');

signal_server($owner, 'CONT');
sql($owner, 'SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 3);
$heir->restart;
is_whole($heir, q{the former owner wakes up, and deletes none of its successor's files});
sql($owner, 'ALTER SYSTEM RESET bifang.worker; SELECT pg_reload_conf()');
ok(comes_to($owner, 'lost'), 'its worker finds that it has lost the lease');
like(problem($owner), qr/has[ ]taken[ ]the[ ]lease/x, '... and has an alert');
write_rows($owner, 30);
is(is_flushed_in_copy($owner), 't', '... and flushes as a copy');

is(sql($owner, 'SELECT bifang.adopt(force => true) > 0'), 't', 'a takeover can be undone by force');
is(is_flushed_in_copy($owner) . problem($owner), 'f', '... which brings the table back into its directory');
ok(comes_to($heir, 'lost'), '... and deposes the successor');
$heir->stop;
write_rows($owner, 40);
sql($owner, 'SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 3);
is_whole($owner, 'the table is whole');

# With a hard link to PG_VERSION, a copy is the same node, as is a snapshot of the disk.
sub make_twin
{
	my $data = shift->data_dir;

	unlink "$data/PG_VERSION";
	link $owner->data_dir . '/PG_VERSION', "$data/PG_VERSION" or die "link: $!\n";
	return;
}

sub is_contested { return shift->poll_query_until('postgres', q{SELECT alert = 'stopped' AND problem LIKE '%copy of this server''s disk%' FROM bifang.lag WHERE table_name = 't'}) }
sub beats { return join '', map { slurp_file($_) } glob "$lease/beat-*" }

for my $name (qw(recovered_twin twin))
{
	my $twin = copy_of($owner, $name, stopped => 1, timeout => 16);

	make_twin($twin);
	$twin->append_conf('postgresql.conf', q{restore_command = 'false'});
	$twin->set_recovery_mode if $twin->name ne 'twin';
	$twin->start;
	ok($twin->poll_query_until('postgres', q{SELECT bool_and(state = 'copy') FROM bifang.leases}), $twin->name . ': the clone of a whole disk gives way');
	$twin->stop;
	is(sql($owner, 'SELECT DISTINCT state FROM bifang.leases'), 'held', '... to its original');
	ok(is_contested($owner), '... which has an alert');
	is(sql($owner, 'SELECT bifang.adopt() > 0') . problem($owner), 't', '... until it adopts');
}

# Nobody can tell the clone of a stopped server's disk from a restart.
sql($owner, q{CREATE TABLE managed USING bifang AS SELECT 1 AS i; SELECT bifang.flush('managed')});
$owner->stop;
$owner->backup_fs_cold('cold');
my $early = PostgreSQL::Test::Cluster->new('early_twin');
$early->init_from_backup($owner, 'cold');
make_twin($early);
my $beats = beats();
$early->start;
sleep 0.05 while beats() eq $beats;
$owner->start;
ok(comes_to($owner, 'copy'), 'a clone of the disk that starts first keeps the lease');
ok(is_contested($early), '... but has an alert');
my @files = glob "$warehouse/public/managed/{data,metadata}/*";
sql($early, 'SET bifang.garbage_grace = 0; DROP TABLE managed;' . 'SELECT bifang.remove_garbage();' x 3);
sql($early, 'UPDATE bifang.lease SET error = NULL; SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 3);
$early->stop;
$owner->restart;
is(scalar(grep { -e } @files), @files || 'some', q{... and deletes none of the original's files});
is_whole($owner, '... which has its rows');
sql($owner, 'SELECT bifang.adopt()');
write_rows($owner, 45);
is(is_flushed_in_copy($owner) . problem($owner), 'f', 'the original ends the contest with bifang.adopt()');
sql($owner, q{SELECT bifang.optimize('t'); SELECT bifang.expire('t', '0s')});
like(sql($owner, 'SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage() > 0;' x 3), qr/t/x, '... and deletes files again');

my $restored = copy_of($owner, 'restored');
$owner->stop;
like(error_of($restored, 'SELECT bifang.adopt()'), qr/\A[^\n]*NOTICE:[^\n]*lapse\z/x, 'a restored backup adopts once the lease has lapsed');
write_rows($restored, 50);
is(is_flushed_in_copy($restored) . problem($restored), 'f', '... and owns the table');
is_whole($restored, '... with its rows');

rename $warehouse, "$spare/moved" or die "$warehouse: $!\n";
symlink "$spare/moved", $warehouse or die "$warehouse: $!\n";
sql($restored, "ALTER SERVER lake OPTIONS (SET warehouse '$spare/moved'); CREATE TABLE later (i int) USING bifang");
write_rows($restored, 60);
is(is_flushed_in_copy($restored) . sql($restored, 'SELECT count(DISTINCT warehouse) FROM bifang.leases'), 'f1', 'a warehouse that is moved keeps its lease');

sql($restored, qq{CREATE SERVER trial FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$spare/trial');
	CREATE TABLE tried (i int) USING bifang WITH (server = 'trial'); DROP TABLE tried});
$restored->stop;
rename "$spare/trial", "$spare/retired" or die "$spare: $!\n";
$restored->start;
ok($restored->poll_query_until('postgres', 'SELECT count(DISTINCT warehouse) = 1 FROM bifang.leases'), 'the lease of a warehouse that is gone is forgotten');
done_testing();
