# Scans of a topic of a real broker, in turns with a loop around librdkafka's consumer; `make bench-kafka` runs it.
# ROWS records of 100 bytes are in 4 partitions. The consumer is measured as the library comes, and with a queue so long that it
# never pauses; like the scan it checks checksums. On a busy machine only the CPU time of the two processes says something.
use strict;
use warnings;
use List::Util qw(min sum);
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes 'time';
use Brokers;
use Lake;
use Peer;

my $rows = $ENV{ROWS} || 10_000_000;
make_brokers(1);
my $broker = address('PLAIN');
start_peer($broker);
eventually('the topic is made', sub { eval { peer('create a 4 1'); 1 } });
peer("produce a $_ " . $rows / 4 . ' x 99') for 0 .. 3;
my $session = open_session(new_lake('bench', jit => 'off', max_parallel_workers_per_gather => 0));
said($session, "CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$broker'); IMPORT FOREIGN SCHEMA x FROM SERVER k INTO public");

my %runs = (
	'consumer' => sub { peer('consume a 4 check.crcs true') },
	'consumer, long queue' => sub { peer('consume a 4 check.crcs true queued.min.messages 10000000 queued.max.messages.kbytes 2000000') },
	'scan' => sub { said($session, 'SELECT count(value), count(value) * 100 FROM a') },
	'scan and a function' => sub { said($session, 'SELECT count(*), sum(length(value)) FROM a') });
my @pids = (peer('pid'), said($session, 'SELECT pg_backend_pid()'));
sub cpu { return sum(map { (split ' ', slurp_file("/proc/$_/stat") =~ s/.*\)//r)[ 11, 12 ] } @pids) / POSIX::sysconf(POSIX::_SC_CLK_TCK); }

my %seconds;
for (1 .. $ENV{RUNS} || 3)
{
	for my $name (sort keys %runs)
	{
		my ($began, $cpu) = (time, cpu());

		is($runs{$name}->(), "$rows|" . $rows * 100, $name);
		push @{ $seconds{elapsed}{$name} }, time - $began;
		push @{ $seconds{CPU}{$name} }, cpu() - $cpu;
	}
}
for my $clock (sort keys %seconds)
{
	my %best = map { $_ => min(@{ $seconds{$clock}{$_} }) } keys %runs;

	diag(sprintf '%-7s %-20s %5.2f M rows/s; the scan has %.2f x of it; seconds: %s', $clock, $_, $rows / $best{$_} / 1e6, $best{$_} / $best{scan},
		join ' ', map { sprintf '%.2f', $_ } @{ $seconds{$clock}{$_} }) for sort keys %runs;
}
$session->quit;
done_testing();
