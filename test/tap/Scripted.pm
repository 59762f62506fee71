# A scripted peer on loopback, in a process of its own. A test steers it through files: modes that last, and faults that
# strike once, each at the first request that matches its pattern.
package Scripted;
use strict;
use warnings;
use IO::Socket::INET;
use POSIX ();
use PostgreSQL::Test::Utils;

# `serve` gets the peer and a connection.
sub start
{
	my ($class, $serve) = @_;
	my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20, Timeout => 1) or die "listen: $!";
	my $self = bless { dir => PostgreSQL::Test::Utils::tempdir(), port => $listener->sockport }, $class;
	my $parent = $$;

	$self->put($_) for qw(modes faults log);
	if (fork == 0)
	{
		local $SIG{PIPE} = 'IGNORE';
		while (getppid == $parent)
		{
			my $client = $listener->accept or next;

			eval { $serve->($self, $client); 1 } or print STDERR "peer: $@";
		}
		POSIX::_exit(0);
	}
	return $self;
}

sub put
{
	my ($self, $name, @lines) = @_;
	open(my $file, '>', "$self->{dir}/$name.new") or die "$name: $!";
	print $file map { "$_\n" } @lines;
	close $file;
	rename "$self->{dir}/$name.new", "$self->{dir}/$name" or die "$name: $!";
	return;
}

sub lines
{
	my ($self, $name) = @_;
	return split /\n/, slurp_file("$self->{dir}/$name");
}

# For the test. A fault is "pattern => action".
sub modes { return $_[0]->put('modes', @_[ 1 .. $#_ ]); }
sub faults { return $_[0]->put('faults', @_[ 1 .. $#_ ]); }

# The requests since the last call.
sub requests
{
	my ($self) = @_;
	my @all = $self->lines('log');
	my @new = @all[ ($self->{seen} // 0) .. $#all ];

	$self->{seen} = @all;
	return @new;
}

sub await_faults
{
	my ($self) = @_;
	for (1 .. 100 * $PostgreSQL::Test::Utils::timeout_default)
	{
		return if !$self->lines('faults');
		select undef, undef, undef, 0.01;    ## no critic (ProhibitSleepViaSelect)
	}
	die 'a fault does not strike';
}

# For the peer.
sub has
{
	my ($self, $mode) = @_;
	return scalar grep { $_ eq $mode } $self->lines('modes');
}

# Logs the request, and returns the action of its fault, or ''.
sub arrives
{
	my ($self, $request) = @_;
	my @faults = $self->lines('faults');

	append_to_file("$self->{dir}/log", "$request\n");
	for my $i (0 .. $#faults)
	{
		my ($pattern, $action) = split / => /, $faults[$i];

		next if $request !~ /$pattern/;
		splice @faults, $i, 1;
		$self->put('faults', @faults);
		return $action;
	}
	return '';
}

1;
