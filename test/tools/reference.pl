#!/usr/bin/perl
# Fills the generated tables of the manual.
#   test/tools/reference.pl ROWS_DIR OUT_DIR PAGE...
# ROWS_DIR has a file for each kind of table, with lines of "key<TAB>Markdown". In a page, a table stands between
# <!-- KIND: pattern ... --> and <!-- /KIND -->. Each row goes into the first table that has a pattern for its key.
use strict;
use warnings;
use List::Util qw(uniq);

my %layouts = (
	options => \&option_tables,
	defaults => \&name_list,
	imports => \&name_list,
	settings => sub { table([ 'Setting', 'Default', 'Set by', 'Description' ], @_) },
	functions => sub { table([ 'Function', 'Returns', 'Description' ], @_) },
	relations => sub { table([ 'Table or view', 'Description' ], @_) },
	columns => sub { my ($view, @columns) = @_; "$view->[1]\n\n" . table([ 'Columns', 'Description' ], @columns) });
my ($rows_dir, $out_dir, @pages) = @ARGV;

sub slurp
{
	my ($path) = @_;

	open(my $in, '<', $path) or die "$path: $!\n";
	my $text = do { local $/ = undef; <$in> };
	close $in;
	return $text;
}

my %unplaced = map { $_ => [ map { [ split /\t/, $_, 2 ] } split /\n/, slurp("$rows_dir/$_") ] } keys %layouts;

sub table
{
	my ($head, @rows) = @_;

	return '| ' . join(' | ', @$head) . " |\n" . '|---' x @$head . "|\n" . join '', map { "$_->[1]\n" =~ s/\|  (?=\|)/| /gr } @rows;
}

sub name_list
{
	my (@rows) = @_;

	return join(', ', map { $_->[1] } @rows) . ".\n";
}

sub formats_of
{
	my ($row) = @_;

	return (split m{/}, $row->[0])[1];
}

# One table for each set of formats.
sub option_tables
{
	my (@rows) = @_;
	my @tables;

	for my $formats (uniq map { formats_of($_) } @rows)
	{
		my $caption = $formats eq '' ? '' : 'For ' . join(', ', map { "`$_`" } split /,/, $formats) . ":\n\n";

		push @tables, $caption . table([qw(Option Values Default Description)], grep { formats_of($_) eq $formats } @rows);
	}
	return join "\n", @tables;
}

sub block
{
	my ($kind, $patterns) = @_;
	my $layout = $layouts{$kind} or die "there are no tables of the kind $kind\n";
	my @rows;

	for my $pattern (split ' ', $patterns)
	{
		my $regex = quotemeta($pattern) =~ s/\\\*/.*/gr;

		push @rows, grep { $_->[0] =~ /^$regex$/ } @{ $unplaced{$kind} };
		$unplaced{$kind} = [ grep { $_->[0] !~ /^$regex$/ } @{ $unplaced{$kind} } ];
	}
	return "<!-- $kind: $patterns -->\n" . $layout->(@rows) . "<!-- /$kind -->";
}

for my $page (@pages)
{
	my $text = slurp($page) =~ s{<!-- (\w+): ([^\n]*) -->\n.*?<!-- /\1 -->}{block($1, $2)}gser;

	open(my $out, '>', "$out_dir/" . $page =~ tr{/}{_}r) or die "$out_dir: $!\n";
	print {$out} $text;
	close $out or die "$out_dir: $!\n";
}

my @homeless;
for my $kind (sort keys %unplaced)
{
	push @homeless, uniq map { "$_->[0] belongs to no topic: add it to a line <!-- $kind: ... --> in one of @pages\n" } @{ $unplaced{$kind} };
}
print @homeless;
exit(@homeless ? 1 : 0);
