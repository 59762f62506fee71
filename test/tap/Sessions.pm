# The memory of sessions that see a table's flushes: one that writes and flushes it, and two that read it after each flush.
package Sessions;

use strict;
use warnings;
use Exporter 'import';
use PostgreSQL::Test::Utils;
use Clock;

our @EXPORT = qw(open_sessions flush_and_read private_kb cached_kb);

my %statements = (
	writer => q{INSERT INTO grown VALUES (%1$d %% 50, %1$d) ON CONFLICT (i) DO UPDATE SET v = excluded.v; SELECT FROM bifang.flush('grown')},
	reader => 'SELECT sum(v), %d FROM grown WHERE v > 0',
	'look-ups' => 'SELECT v FROM grown WHERE i = (%d + 40) %% 50');
my $clock;

sub run
{
	my ($session, $sql) = @_;
	no warnings 'once';    ## no critic (ProhibitNoWarnings)
	local *PostgreSQL::Test::BackgroundPsql::note = sub { };
	return $session->query_safe($sql);
}

sub open_sessions
{
	my ($node) = @_;

	$clock = Clock->new($node);
	$clock->sql('CREATE TABLE grown (i int PRIMARY KEY, v int) USING bifang');
	my %sessions = map { $_ => $node->background_psql('postgres') } keys %statements;
	$_->set_query_timer_restart() for values %sessions;
	return \%sessions;
}

# Every 20th flush is followed by a compaction. Only files that are a few seconds old get into the cache of footers.
sub flush_and_read
{
	my ($sessions, $first, $last) = @_;

	for my $n ($first .. $last)
	{
		run($sessions->{writer}, sprintf $statements{writer}, $n);
		$clock->set_forward(3);
		run($sessions->{$_}, sprintf $statements{$_}, $n) for 'reader', 'look-ups';
		run($sessions->{writer}, q{SELECT FROM bifang.optimize('grown')}) if $n % 20 == 0;
	}
	return;
}

sub private_kb
{
	my ($session) = @_;

	return (slurp_file('/proc/' . run($session, 'SELECT pg_backend_pid()') . '/status') =~ /RssAnon:\s*(\d+)/x)[0];
}

# Of the caches whose names end so.
sub cached_kb
{
	my ($session, $name) = @_;

	return run($session, "SELECT coalesce(sum(total_bytes), 0)::bigint / 1024 FROM pg_backend_memory_contexts WHERE name LIKE 'bifang cache of %$name'");
}

1;
