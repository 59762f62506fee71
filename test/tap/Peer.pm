# Somebody else at a Kafka cluster (kafka_peer.c), and a session that lives through errors.
package Peer;
use strict;
use warnings;
use Exporter 'import';
use IPC::Open2;
use PostgreSQL::Test::Utils;
use Test::More;

our @EXPORT = qw(start_peer peer peer_aside open_session said $THREADS);

my ($from, $to, $program);

# At those brokers, or with a mock cluster of its own. Says where they are.
sub start_peer
{
	my $cc = (grep { -x } map { "$_/cc" } split /:/, $ENV{PATH})[0];
	$program = PostgreSQL::Test::Utils::tempdir() . '/kafka_peer';

	plan skip_all => 'needs a C compiler' unless $cc;
	system($cc, '-O1', '-o', $program, "$ENV{TESTDIR}/kafka_peer.c", '-lrdkafka') == 0 or die 'kafka_peer.c does not compile';
	open2($from, $to, $program, @_);
	return scalar(<$from>) =~ s/\n//r;
}

# The answer to the last of some commands.
sub peer
{
	my $answer;

	for my $command (@_)
	{
		print $to "$command\n";
		$answer = <$from> // die "$command: the peer is gone";
		die "$command: $answer" if $answer =~ /^failed/;
	}
	return $answer =~ s/\n//r;
}

# Gives one command to a second peer at those brokers. Returns a function that waits for its answer.
sub peer_aside
{
	my ($brokers, $command) = @_;
	my $pid = open2(my $answers, my $commands, $program, $brokers);

	print {$commands} "$command\n";
	close $commands;
	return sub { my @lines = <$answers>; waitpid $pid, 0; return $lines[1] =~ s/\n//r; };
}

sub open_session
{
	my $session = $_[0]->background_psql('postgres', on_error_stop => 0);

	$session->set_query_timer_restart();
	$session->query('\set VERBOSITY verbose');
	return $session;
}

# What the statements give; of errors the first lines behind it, like "08006: text".
sub said
{
	my ($session, $sql) = @_;
	no warnings 'once';
	local *PostgreSQL::Test::BackgroundPsql::note = sub { };
	my $out = $session->query($sql);
	my @errors = $session->{stderr} =~ /ERROR:  (.*)/g;

	$session->{stderr} = '';
	return join("\n", grep { $_ ne '' } $out, @errors);
}

# Functions for a backend to count its threads, now and once those that end have.
our $THREADS = q{
	CREATE FUNCTION threads() RETURNS bigint LANGUAGE sql AS $$SELECT count(*) - 1 FROM pg_ls_dir('/proc/self/task')$$;
	CREATE FUNCTION threads_left() RETURNS bigint LANGUAGE plpgsql AS $$
	BEGIN
		FOR attempt IN 1 .. 3000 LOOP
			EXIT WHEN threads() = 0;
			PERFORM pg_sleep(0.01);
		END LOOP;
		RETURN threads();
	END$$;};

1;
