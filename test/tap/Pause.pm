# Holds a worker at a request to the scripted store (StorePeer.pm), and lets it go on.
package Pause;
use strict;
use warnings;
use Exporter 'import';
use HTTP::Tiny;
use PostgreSQL::Test::Utils;
use StorePeer qw(store_script store_requests);
use Time::HiRes qw(sleep);

our @EXPORT_OK = qw(pause_at await_request resume kill_worker);

# The next request whose "METHOD target" matches gets its answer only with resume().
sub pause_at
{
	my ($pattern) = @_;
	store_requests();
	return store_script("on 2 $pattern|^GET./resume gather");
}

sub await_request
{
	my ($pattern) = @_;
	my $end = time + $PostgreSQL::Test::Utils::timeout_default;

	until (grep { /$pattern/ } store_requests())
	{
		die "no request matches $pattern\n" if time > $end;
		sleep 0.02;
	}
	return;
}

sub resume
{
	my ($url) = @_;
	return HTTP::Tiny->new(proxy => undef, http_proxy => undef)->get("$url/resume");
}

# kill -9 of the worker that is at the table. Returns when the server has recovered, with its workers off.
sub kill_worker
{
	my ($node, $table) = @_;
	my $pid = $node->safe_psql('postgres',
		"SELECT DISTINCT pid FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE relation = '$table'::regclass AND mode = 'RowShareLock' AND backend_type ~ '^bifang'");
	my $logged = -s $node->logfile;

	die "workers at $table: $pid\n" unless $pid =~ /^\d+\z/x;
	$node->safe_psql('postgres', 'ALTER SYSTEM SET bifang.worker = off');
	kill 'KILL', $pid;
	$node->reload;
	$node->wait_for_log(qr/ready[ ]to[ ]accept[ ]connections/x, $logged);
	store_script('clear');
	return;
}

1;
