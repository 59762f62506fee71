# The list of known differences, whose header explains its rules, and the verdict on each difference.
package Known;

use strict;
use warnings;
use Exporter 'import';
use File::Basename qw(dirname);
use Script qw(read_file);

our @EXPORT_OK = qw(is_skipped is_refusal is_known_notice is_description judge sum_up);

my (%patterns, %ids, %tally, %failed);

for my $paragraph (split /\n\n+/, read_file(dirname(__FILE__) . '/known.txt'))
{
	$paragraph =~ /^#/ or die "known.txt: a paragraph does not begin with its reason:\n$paragraph\n";
	for (grep { !/^#/ } split /\n/, $paragraph)
	{
		my ($rule, $rest) = split q{ }, $_, 2;

		if ($rule =~ /^(?:refusal|notice|description)$/) { push @{ $patterns{$rule} }, qr/$rest/si }
		elsif ($rule =~ /^(?:skip|error|accepted|rows|order|notices|steps)$/)
		{
			my ($file, @hashes) = split q{ }, $rest;
			$ids{"$rule $_"} = 1 for @hashes ? map { "$file:$_" } @hashes : $file;
		}
		else { die "known.txt: no such rule: $_\n" }
	}
}

sub matches
{
	my ($rule, $text) = @_;
	return scalar grep { $text =~ $_ } @{ $patterns{$rule} };
}

sub is_skipped { $ids{"skip $_[0]"} }
sub is_refusal { matches('refusal', $_[0]) }
sub is_known_notice { matches('notice', $_[0]) }
sub is_description { matches('description', $_[0]) }

# Counts one statement or permutation. The kinds `equal`, `refused` and `described` need no entry of their own, and
# the others fail without one.
sub judge
{
	my ($kind, $id, @details) = @_;
	my ($file, $hash) = split /:/, $id;

	if ($kind =~ /^(?:equal|refused|described)$/) { $tally{$kind}++; return }
	if ($ids{"$kind $id"}) { $tally{listed}++; return }
	$tally{unknown}++;
	$failed{$file} = 1;
	print "FAILED $kind $file $hash\n", map { '    ' . substr(s/\s+/ /gr, 0, 400) . "\n" } @details;
}

# Prints the sums, where each of the files is one test, and returns the exit code.
sub sum_up
{
	my @files = @_;

	print join(', ', map { "$tally{$_} $_" } sort keys %tally), "\n";
	printf "%d passed, %d failed, 0 skipped\n", @files - keys %failed, scalar keys %failed;
	return %failed ? 1 : 0;
}

1;
