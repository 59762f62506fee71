# A session's caches follow the present size of its tables, and not the number of flushes that it has seen.
use strict;
use warnings;
use Test::More;
use Lake;
use Sessions;

my $sessions = open_sessions(new_lake('session_memory', fsync => 'off', log_statement => 'none'));
my @caches = qw(manifests footers);

sub sizes { my ($name) = @_; return { map { $_ => cached_kb($sessions->{$name}, $_) } @caches }; }

flush_and_read($sessions, 1, 79);
my %before = map { $_ => sizes($_) } keys %{$sessions};
cmp_ok($before{'look-ups'}{$_}, '>', 40, "pg_backend_memory_contexts shows the cache of $_") for @caches;
flush_and_read($sessions, 80, 199);
for my $name (sort keys %{$sessions})
{
	my $after = sizes($name);

	note(qq{$name: $_ $before{$name}{$_} kB, then $after->{$_} kB}) for @caches;
	cmp_ok($after->{$_}, '<=', $before{$name}{$_} * 1.2, "$name: 120 more flushes add no $_") for @caches;
}
$_->quit for values %{$sessions};
done_testing();
