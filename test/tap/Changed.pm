# Decides which differences between a release's results and today's are allowed. test/upgrade/VERSION.changed lists them in paragraphs,
# each below a comment with its reason. From 0.5 on, a new error is allowed only below "# Replaces a wrong result: <which result>".
package Changed;

use strict;
use warnings;
use Exporter 'import';
use PostgreSQL::Test::Utils;
use version;

our @EXPORT_OK = qw(missing results_in is_error new_error unlisted);

my $new_error = 'a new ERROR';
my $sqlstate = qr/(?:\d[0-9A-Z]|XX|HV)[0-9A-Z]{3}/x;

# The elements of the first list that the second lacks, or has less often.
sub missing
{
	my ($old, $new) = @_;
	my %count;

	$count{$_}++ for @{$new};
	return grep { --$count{$_} < 0 } @{$old};
}

# The lines of psql's output without the wording of messages, the padding of columns, and what a plan says of an answer that is the same.
sub results_in
{
	my ($text) = @_;

	return grep { !/\A(?:NOTICE|WARNING|DETAIL|HINT|CONTEXT|QUERY|LINE\ \d+):|\A[-+ ^]*\z|\A[(]\d+\ rows?[)]\z/x }
		map { s/\AERROR:.*/ERROR/rx =~ s/\b($sqlstate):?\ [^|]*[a-z]{2}[^|]*/$1 /grx =~ s/\Asame;.*/same/rx =~ s/\s+/ /grx =~ s/\A\ |\ \z//grx }
		split /\n/x, $text =~ s/;?psql:[^:\n]*:\d+:\ /\n/grx;
}

# Whether a line of psql's output is an error, or the SQLSTATE and message of an error that a test has caught.
sub is_error
{
	my ($line) = @_;

	return scalar $line =~ /\bERROR:|(?:\A|[|])\ *$sqlstate:?\ [^|]*[a-z]{2}/x;
}

# The entry of the list for a new error in a test.
sub new_error
{
	my ($test) = @_;

	return "$test: $new_error";
}

sub allowed_by
{
	my ($version, $paragraph) = @_;
	my $allows_errors = version->parse("v$version") < version->parse('v0.5') || $paragraph =~ /^[#]\ Replaces\ a\ wrong\ result:\ \S/mx;

	return if $paragraph !~ /\A[#]\ \S/x;
	return grep { !/\A[#]/x && ($allows_errors || !/\Q$new_error\E\z/x) } split /\n/x, $paragraph;
}

# The differences that the release's list does not allow.
sub unlisted
{
	my ($version, @differences) = @_;
	my @paragraphs = split /\n{2,}/x, slurp_file("$ENV{BIFANG_RELEASES}/upgrade/$version.changed");

	return missing(\@differences, [ map { allowed_by($version, $_) } @paragraphs ]);
}

1;
