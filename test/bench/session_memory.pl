# The memory of sessions after many flushes: make bench-session-memory. No reader may have 10 MB more at the end than after 100 flushes.
use strict;
use warnings;
use Test::More;
use Lake;
use Sessions;

my $flushes = $ENV{FLUSHES} // 5000;
my $sessions = open_sessions(new_lake('session_memory', fsync => 'off', log_statement => 'none'));
my ($done, %first) = (0);

for my $n (grep { $_ <= $flushes } 100, 1000, $flushes)
{
	flush_and_read($sessions, $done + 1, $n);
	$done = $n;
	for my $name (sort keys %{$sessions})
	{
		my $kb = private_kb($sessions->{$name});

		$first{$name} //= $kb;
		note(sprintf '%5d flushes, %-8s %5.1f MB private, %5.1f MB in caches', $n, $name, $kb / 1024, cached_kb($sessions->{$name}, q{}) / 1024);
		cmp_ok($kb - $first{$name}, '<=', 10 * 1024, "$name: at most 10 MB more") if $n == $flushes && $name ne 'writer';
	}
}
$_->quit for values %{$sessions};
done_testing();
