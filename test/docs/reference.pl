#!/usr/bin/perl
# Fills the generated tables of the manual.
#   test/docs/reference.pl ROWS_DIR OUT_DIR PAGE...
# ROWS_DIR has a file for each kind of table, with lines of "name<TAB>Markdown row". In a page, a table stands between
# <!-- KIND: pattern ... --> and <!-- /KIND -->. Each row goes into the first table that has a pattern for its name.
use strict;
use warnings;
use File::Basename qw(basename);

my %heads = (
	options => [ 'Option', 'Set on', 'Values', 'Default', 'Needs', 'Description' ],
	settings => [ 'Setting', 'Type', 'Default', 'Set by', 'Description' ],
	functions => [ 'Function', 'Description' ],
	relations => [ 'View or table', 'Description' ]);
my ($rows_dir, $out_dir, @pages) = @ARGV;

sub slurp
{
	my ($path) = @_;

	open(my $in, '<', $path) or die "$path: $!\n";
	my $text = do { local $/ = undef; <$in> };
	close $in;
	return $text;
}

my %unplaced = map { $_ => [ map { [ split /\t/, $_, 2 ] } split /\n/, slurp("$rows_dir/$_") ] } keys %heads;

sub table
{
	my ($kind, $patterns) = @_;
	my $head = $heads{$kind} or die "there are no tables of the kind $kind\n";
	my $text = '| ' . join(' | ', @$head) . " |\n" . '|---' x @$head . "|\n";

	for my $pattern (split ' ', $patterns)
	{
		my $regex = quotemeta($pattern) =~ s/\\\*/.*/gr;

		$text .= "$_->[1]\n" for grep { $_->[0] =~ /^$regex$/ } @{ $unplaced{$kind} };
		$unplaced{$kind} = [ grep { $_->[0] !~ /^$regex$/ } @{ $unplaced{$kind} } ];
	}
	return "<!-- $kind: $patterns -->\n$text<!-- /$kind -->";
}

for my $page (@pages)
{
	my $text = slurp($page) =~ s{<!-- (\w+): ([^\n]*) -->\n.*?<!-- /\1 -->}{table($1, $2)}gser;

	open(my $out, '>', "$out_dir/" . basename($page)) or die "$out_dir: $!\n";
	print {$out} $text;
	close $out or die "$out_dir: $!\n";
}

my @homeless;
for my $kind (sort keys %unplaced)
{
	push @homeless, map { "$_->[0] belongs to no topic: add it to a line <!-- $kind: ... --> in docs/reference.md\n" } @{ $unplaced{$kind} };
}
print @homeless;
exit(@homeless ? 1 : 0);
