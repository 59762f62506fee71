# A connection to a test server, by PostgreSQL's simple query protocol. Unlike psql's output, its results keep the rows,
# notices and errors of each statement apart, and tell the state of the transaction.
package Session;

use strict;
use warnings;
use IO::Socket::UNIX;

# $socket is the path of the server's socket. The database is `regression`, and the settings are those of pg_regress.
sub new
{
	my ($class, $socket) = @_;
	my $self = bless { path => $socket, variables => {} }, $class;

	$self->reconnect;
	return $self;
}

sub reconnect
{
	my ($self) = @_;
	my $startup = pack 'N(Z*)*', 3 << 16, user => 'postgres', database => 'regression', datestyle => 'Postgres, MDY',
	  timezone => 'America/Los_Angeles', intervalstyle => 'postgres_verbose', q{};

	$self->disconnect;
	$self->{socket} = IO::Socket::UNIX->new(Peer => $self->{path}) or die "$self->{path}: $!";
	syswrite $self->{socket}, pack('N', 4 + length $startup) . $startup;
	$self->result;
}

# Waits for the backend's end, so that its temporary tables and its locks are gone.
sub disconnect
{
	my ($self) = @_;

	return if !$self->{socket};
	$self->put('X', q{});
	1 while read $self->{socket}, my $rest, 1024;
	delete $self->{socket};
}

sub put { print { $_[0]{socket} } $_[1], pack('N', 4 + length $_[2]), $_[2] }

sub get
{
	my ($self) = @_;

	read($self->{socket}, my $head, 5) == 5 or die "the server closed the connection\n";
	my ($type, $length) = unpack 'aN', $head;
	read $self->{socket}, my $body, $length - 4;
	return ($type, $body);
}

sub values_of
{
	my ($body) = @_;
	my ($at, @values) = (2);

	while ($at < length $body)
	{
		my $length = unpack 'l>', substr $body, $at, 4;
		push @values, $length < 0 ? undef : substr $body, $at + 4, $length;
		$at += 4 + ($length < 0 ? 0 : $length);
	}
	return \@values;
}

# "message (SQLSTATE)"
sub message_of
{
	my %field = unpack '(aZ*)*', substr $_[0], 0, -1;
	return "$field{M} ($field{C})";
}

sub result
{
	my ($self, $data) = @_;
	my %result = map { $_ => [] } qw(rows notices counts columns);

	while (1)
	{
		my ($type, $body) = $self->get;

		if ($type eq 'D') { push @{ $result{rows} }, values_of($body) }
		elsif ($type eq 'd') { push @{ $result{rows} }, [ $body =~ s/\n\z//r ] }
		elsif ($type eq 'T') { $result{columns} = [ unpack 'n/(Z*x18)', $body ] }
		elsif ($type eq 'C') { push @{ $result{counts} }, $body =~ / (\d+)\0/ }
		elsif ($type eq 'N') { push @{ $result{notices} }, message_of($body) }
		elsif ($type eq 'E') { $result{error} = message_of($body) }
		elsif ($type eq 'G') { $self->put('d', $data // q{}); $self->put('c', q{}); undef $data }
		elsif ($type eq 'Z') { $self->{state} = $body; last }
	}
	return \%result;
}

# Returns `rows`, `columns`, `counts` (of the command tags), `notices` and perhaps `error`. $data is for COPY FROM STDIN.
sub run
{
	my ($self, $sql, $data) = @_;

	$self->put('Q', "$sql\0");
	return $self->result($data);
}

sub rows
{
	my ($self, $sql) = @_;
	my $result = $self->run($sql);

	die "$sql: $result->{error}\n" if $result->{error};
	return @{ $result->{rows} };
}

sub is_idle { $_[0]{state} eq 'I' }
sub has_failed { $_[0]{state} eq 'E' }

# Aborts the open transaction block, if there is one.
sub fail { $_[0]->run('SELECT 1 / 0') if $_[0]{state} eq 'T' }

1;
