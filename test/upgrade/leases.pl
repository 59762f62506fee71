# Leases between the last release and today's library: neither takes one from a living server of the other, and a failover passes it on.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(versions is_last old_node install);

plan skip_all => 'needs the last release: make test-upgrade' if !is_last((versions())[-1]);

my $version = (versions())[-1];
my $dir = PostgreSQL::Test::Utils::tempdir();

sub comes_to
{
	my ($node, $state) = @_;

	$node->poll_query_until('postgres', q{SELECT state <> 'waiting' FROM bifang.leases});
	return $node->safe_psql('postgres', 'SELECT state FROM bifang.leases') eq $state;
}

# A server that must not take the lease looks less often than its owner, however busy the machine is.
sub standby_of
{
	my ($node, $name, $library, $timeout) = @_;
	my $standby = PostgreSQL::Test::Cluster->new($name);

	$node->backup($name);
	$standby->init_from_backup($node, $name, has_streaming => 1);
	$standby->append_conf('postgresql.conf', "bifang.lease_timeout = $timeout");
	install($library);
	$standby->start;
	$node->safe_psql('postgres', 'SELECT txid_current()');
	$node->wait_for_catchup($standby);
	sleep 1;
	return $standby;
}

sub keeps_lease
{
	my ($owner, $library) = @_;
	my $rehearsal = standby_of($owner, "rehearsal_of_${\ $owner->name }", $library, 12);

	$rehearsal->promote;
	ok(comes_to($rehearsal, 'copy') && comes_to($owner, 'held'), "a standby with the library $library takes no lease from a living owner with the other");
	return $rehearsal->stop;
}

my $old = old_node('old', $version);
$old->append_conf('postgresql.conf', "wal_level = replica\nmax_wal_senders = 4\nbifang.worker = on\nbifang.lease_timeout = 2\n");
$old->restart;
$old->safe_psql('postgres', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake');
	CREATE TABLE t USING bifang AS SELECT 1 AS i");
comes_to($old, 'held');
keeps_lease($old, 'today');

my $new = standby_of($old, 'new', 'today', 2);
$old->stop;
$new->promote;
ok(comes_to($new, 'held'), "today's library inherits a lease of $version");
keeps_lease($new, $version);
$new->stop;
done_testing();
