#!/usr/bin/perl
# Runs PostgreSQL's isolation tests on lake tables and on a heap twin, and compares the output of each permutation.
#   isolation.pl ISOLATIONTESTER SUITE LAKE_SOCKET HEAP_SOCKET [SPEC ...]        run.sh prepares the servers
# TRACE=1 prints the time of each spec.
use strict;
use warnings;
use FindBin;
use IPC::Run qw(run);
use List::Util qw(first);
use lib $FindBin::Bin;
use Known qw(is_skipped is_refusal is_known_notice judge sum_up);
use Script qw(read_file split_script short_hash);
use Session;

# One spec has 1,500 permutations, and each of them creates its tables.
my $PERMUTATIONS_MAX = 100;
my $NOTICE = qr/^\w+: (?:NOTICE|WARNING):  /;
my ($tester, $suite, $lake, $heap, @specs) = @ARGV;

STDOUT->autoflush(1);

sub permutation_id
{
	my ($name, $steps) = @_;
	return "$name:" . short_hash(join q{ }, $steps =~ s/\([^)]*\)//gr =~ /\w+/g);
}

# The setup blocks without the statements that the lake refuses. Returns nothing if it refuses a table, or if the rest needs them.
sub accepted_setup
{
	my ($setup) = @_;
	my $session = Session->new($lake);
	my ($refusals, $errors, @blocks) = (0, 0);

	$session->run('BEGIN');
	for my $block ($setup =~ /^setup\s*\{(.*?)\}/mgs)
	{
		my @accepted;

		for my $sql (map { $_->{text} } split_script($block, 'setup'))
		{
			$session->run('SAVEPOINT setup');
			my $error = $sql =~ /^(?:begin|commit|vacuum)\b/i ? undef : $session->run($sql)->{error};
			$session->run('ROLLBACK TO setup') if $error;
			if ($error && is_refusal($error))
			{
				$refusals++;
				$errors++ if $sql =~ /^create\s+table\b/i;
				next;
			}
			$errors++ if $error;
			push @accepted, $sql;
		}
		push @blocks, 'setup {' . join(";\n", @accepted ? @accepted : 'DO $$BEGIN END$$') . "}\n";
	}
	$session->disconnect;
	return if $refusals && $errors;
	return $refusals ? join q{}, @blocks : $setup;
}

# The spec for both sides; nothing if the lake refuses its tables.
sub read_spec
{
	my ($name) = @_;
	my ($head, @permutations) = split /^permutation\b/m, read_file("$suite/specs/$name.spec") =~ s/^\s*#.*//mgr;
	my ($setup, $rest) = $head =~ /\A(.*?)(^(?:teardown|session)\b.*)/ms;
	my $stride = 1 + int(@permutations / $PERMUTATIONS_MAX);

	$setup = accepted_setup($setup) // return;
	@permutations = @permutations[ grep { $_ % $stride == 0 } 0 .. $#permutations ];
	return join 'permutation', $setup . $rest, grep { !is_skipped(permutation_id($name, s/#.*//gr)) } @permutations;
}

# Returns the output of each permutation. A setup that fails ends the spec, and leaves its objects behind.
sub run_spec
{
	my ($socket, $spec) = @_;
	my ($host, $port) = $socket =~ m{^(.*)/\.s\.PGSQL\.(\d+)$};
	my $session = Session->new($socket);

	run [ $tester, "host=$host port=$port user=postgres dbname=regression" ], '<', \$spec, '>&', \my $output;
	$session->rows("ROLLBACK PREPARED '$_->[0]'") for $session->rows('SELECT gid FROM pg_prepared_xacts');
	$session->rows('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
	$session->disconnect;
	my (undef, @permutations) = split /^starting permutation: /m, $output;
	return @permutations ? @permutations : die "FAILED no permutation ran: $output\n";
}

# The lines to compare: rows are sorted, and of an error only the message without its names is left.
sub lines_of
{
	my ($output) = @_;

	$output =~ s{^([-+]+\n)(.*?)(?=^\(\d+ rows?\)$)}{$1 . join q{}, sort split /^/, $2}mgse;
	$output =~ s/(duplicate key value violates).*/$1/g;
	return map { /ERROR: / ? s/"[^"]*"/""/gr : $_ }
	  grep { /\S/ && !/^(?:DETAIL|HINT|CONTEXT): / && !(/$NOTICE(.*)/ && is_known_notice($1)) } split /\n/, $output;
}

# The details of the first difference. If the lake's output was cut, the heap's may go on.
sub first_difference
{
	my ($ours, $theirs, $is_cut) = @_;
	my $at = first { ($ours->[$_] // q{}) ne ($theirs->[$_] // q{}) } 0 .. ($is_cut ? $#$ours : @$ours);

	return if !defined $at;
	my $step = first { defined && /^step / } reverse @$ours[ 0 .. $at ];
	return ($step // 'setup', 'lake: ' . ($ours->[$at] // 'the end'), 'heap: ' . ($theirs->[$at] // 'the end'));
}

# After a refusal the two sides have different data, so only the steps before it are compared.
sub compare
{
	my ($name, $ours, $theirs) = @_;
	my ($steps) = $ours =~ /(.*)/;
	my @steps = split /^(?=step )/m, $ours;
	my $refused = first { $steps[$_] =~ /^ERROR:  (.*)/m && is_refusal($1) } 0 .. $#steps;
	my @lines = map { [ lines_of($_) ] } (defined $refused ? join q{}, @steps[ 0 .. $refused - 1 ] : $ours), $theirs;
	my @results = map { [ grep { !/$NOTICE/ } @$_ ] } @lines;

	for ([ steps => @results ], [ notices => @lines ])
	{
		my ($kind, @sides) = @$_;
		my @details = first_difference(@sides, defined $refused) or next;

		return judge($kind, permutation_id($name, $steps), "permutation $steps", @details);
	}
	return judge(defined $refused ? 'refused' : 'equal', $name);
}

@specs = read_file("$suite/isolation_schedule") =~ /^test: (.*)/mg if !@specs;
@specs = grep { !is_skipped("$_.spec") } @specs;
for my $name (@specs)
{
	my $began = time;
	my $spec = read_spec($name) // do { judge('refused', $name); next };
	my @ours = run_spec($lake, $spec);
	my @theirs = run_spec($heap, $spec);

	compare($name, $ours[$_], $theirs[$_] // q{}) for 0 .. $#ours;
	judge('steps', "$name:all", scalar(@ours) . ' permutations ran on the lake, and ' . @theirs . ' on the heap') if @ours != @theirs;
	printf "# %s took %d s\n", $name, time - $began if $ENV{TRACE};
}
exit sum_up(@specs);
