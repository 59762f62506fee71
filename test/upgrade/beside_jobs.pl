# The update from 0.5 goes through although a job takes the locks of the extension's tables in another order. It begins the lease at once.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Peer qw(open_session said);
use Release qw(needs_versions old_node switch_to);

needs_versions('0.5');

my $node = old_node('beside_jobs', '0.5');
my $warehouse = PostgreSQL::Test::Utils::tempdir();
$node->safe_psql('postgres', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$warehouse');
	CREATE FOREIGN TABLE t (id int) SERVER lake});
$node->append_conf('postgresql.conf', 'bifang.worker = on');
switch_to($node, 'today');

my ($job, $update) = map { open_session($node) } 1, 2;
said($job, 'BEGIN; LOCK bifang.ledger IN ROW EXCLUSIVE MODE');
$update->query_until(qr/begun/x, "\\echo begun\nBEGIN; ALTER EXTENSION bifang_fdw UPDATE;\n");
$node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_locks WHERE relation = 'bifang.ledger'::regclass AND mode = 'ShareRowExclusiveLock'}) or die "the update does not wait\n";
like(said($job, 'SELECT FROM bifang.mirror; ROLLBACK'), qr/deadlock/x, 'the job gives way');
is(said($update, 'SELECT state FROM bifang.leases; COMMIT'), 'held', 'and the update succeeds, with a lease for a standby to inherit');
$_->quit for $job, $update;
$node->stop;
done_testing();
