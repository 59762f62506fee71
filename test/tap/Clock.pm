# A server whose clock a test sets forward (clock.c), with a background worker and one open session.
package Clock;

use strict;
use warnings;
use IPC::Run;
use Lake ();
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);

my $launcher = q{pg_stat_activity WHERE backend_type = 'bifang launcher'};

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

	Lake::start_worker($self->{node});
	$self->{node}->poll_query_until('postgres', "SELECT count(*) = 1 FROM $launcher") or die "no worker\n";
	$self->{pid} = $self->sql("SELECT pid FROM $launcher");
	$self->pass_time(0);
	return;
}

sub set_forward
{
	my ($self, $seconds) = @_;

	open my $clock, '+<', $self->{file} or die "$self->{file}: $!\n";
	syswrite $clock, pack('q', $self->{ahead} += $seconds);
	close $clock or die "$self->{file}: $!\n";
	return;
}

# Returns when the worker has done all that is due after so many seconds.
sub pass_time
{
	my ($self, $seconds) = @_;
	my $then = $self->sql("SELECT now() + interval '$seconds s'");
	my $end = time + $PostgreSQL::Test::Utils::timeout_default;

	$self->set_forward($seconds);
	kill 'USR1', $self->{pid};
	while ($self->sql("SELECT query_start >= '$then' AND state = 'idle' FROM $launcher") ne 't')
	{
		die "the worker does not come to rest\n" if time > $end;
		sleep 0.003;
	}
	return;
}

# Seconds that jobs have taken, up to the scheduler's last nap.
sub worker_seconds
{
	my ($self) = @_;

	return $self->sql('SELECT coalesce(sum(busy_seconds), 0) FROM bifang.activity');
}

sub finish
{
	my ($self) = @_;

	$self->{psql}->finish;
	$self->{node}->stop;
	return;
}

1;
