#!/usr/bin/perl
# test/CASES.md has every case, and the tests that it names are there, with the words that it quotes.
use strict;
use warnings;
use FindBin;

chdir "$FindBin::Bin/../.." or die;

sub text { local (@ARGV, $/) = grep { -f } @_; return @ARGV ? join '', <> : '' }

my %place = (regress => 'sql/%s.sql', isolation => 'test/isolation/specs/%s.spec', tap => 'test/tap/t/%s.pl', interop => 'test/interop/%s.py',
	fuzz => 'test/fuzz/fuzz_%s.c');
my $units = text(glob 'test/unit/test_*.c');
my %cases = text('test/CASES.md') =~ /^\| T(\d+) \|.*\|(.*)\|$/mg;
my @wrong;

for my $n (1 .. 72)
{
	my $where = $cases{$n} // '';

	push @wrong, "T$n has neither a test nor a reason" unless $where =~ m{`\w+ [\w/]+`|Cannot occur};
	while ($where =~ m{`(\w+) ([\w/]+)`(?: "([^"]*)")?}g)
	{
		my ($kind, $name, $words) = ($1, $2, $3 // "\n");

		push @wrong, "T$n: there is no $&"
			if $kind eq 'unit' ? index($units, "TEST($name)") < 0 : !$place{$kind} || index(text(sprintf $place{$kind}, $name), $words) < 0;
	}
}
print "test/CASES.md: $_\n" for @wrong;
exit(@wrong ? 1 : 0);
