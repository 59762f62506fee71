# A server whose clock a test sets forward (clock.c), with a background worker and one open session.
package Clock;

use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);

my $worker = q{pg_stat_activity WHERE backend_type = 'bifang worker'};

# Restarts the node under the clock. Without a compiler the test is skipped.
sub new
{
	my ($class, $node) = @_;
	my $cc = (grep { -x } map { "$_/cc" } split /:/x, $ENV{PATH})[0] or plan skip_all => 'needs a C compiler';
	my $dir = PostgreSQL::Test::Utils::tempdir();
	my $self = bless { node => $node, file => "$dir/ahead", ahead => 0, in => q{}, out => q{} }, $class;

	system_or_bail($cc, '-shared', '-fPIC', '-o', "$dir/clock.so", "$ENV{TESTDIR}/clock.c");
	append_to_file($self->{file}, pack('q', 0));
	$node->stop;
	{
		local @ENV{qw(LD_PRELOAD CLOCK_FILE)} = ("$dir/clock.so", $self->{file});
		$node->start;
	}
	$self->{timeout} = IPC::Run::timeout($PostgreSQL::Test::Utils::timeout_default);
	$self->{psql} = IPC::Run::start([ 'psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-d', $node->connstr('postgres') ],
		\$self->{in}, \$self->{out}, $self->{timeout});
	return $self;
}

sub sql
{
	my ($self, $sql) = @_;

	@{$self}{qw(in out)} = ("$sql;\n\\echo done\n", q{});
	$self->{timeout}->start;
	$self->{psql}->pump until $self->{out} =~ /done\n\z/x;
	return $self->{out} =~ s/\n?done\n\z//rx;
}

sub start_worker
{
	my ($self) = @_;

	$self->sql('SELECT bifang.start_worker()');
	$self->{node}->poll_query_until('postgres', "SELECT count(*) = 1 FROM $worker") or die "no worker\n";
	$self->{pid} = $self->sql("SELECT pid FROM $worker");
	return;
}

# Returns when the worker has done all that is due after so many seconds.
sub pass_time
{
	my ($self, $seconds) = @_;
	my $then = $self->sql("SELECT now() + interval '$seconds s'");
	my $end = time + $PostgreSQL::Test::Utils::timeout_default;

	open my $clock, '+<', $self->{file} or die "$self->{file}: $!\n";
	syswrite $clock, pack('q', $self->{ahead} += $seconds);
	close $clock or die "$self->{file}: $!\n";
	kill 'USR1', $self->{pid};
	while ($self->sql("SELECT state_change >= '$then' AND wait_event_type = 'Extension' FROM $worker") ne 't')
	{
		die "the worker does not come to rest\n" if time > $end;
		sleep 0.003;
	}
	return;
}

# CPU seconds that the worker has used.
sub worker_seconds
{
	my ($self) = @_;

	return (split q{ }, slurp_file("/proc/$self->{pid}/schedstat"))[0] / 1e9;
}

sub finish
{
	my ($self) = @_;

	$self->{psql}->finish;
	$self->{node}->stop;
	return;
}

1;
