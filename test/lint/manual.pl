#!/usr/bin/perl
# Checks the links of all Markdown files, and the shape of the manual: README.md lists every page,
# no page is too long, an evaluator's questions are answered,
# and every code block names its language, so that no SQL example escapes test/tap/t/manual/examples.pl.
use strict;
use warnings;
use File::Basename qw(dirname);
use FindBin;
use lib $FindBin::Bin;
use Source;
chdir "$FindBin::Bin/../.." or die "$FindBin::Bin: $!\n";

my $readme_bytes_max = 10_000;
my $page_bytes_max = 25_000;

# What an evaluator searches for, by the page that has the answer.
my %search_words = (
	'README.md' => [ 'production', 'report a bug' ],
	'docs/evaluating.md' => [ 'pg_lake', 'pg_duckdb', 'TimescaleDB', 'stay in the heap', 'memory', 'disk', 'largest', 'PgBouncer', 'Patroni', 'Kubernetes' ],
	'docs/other-engines.md' => [ 'Snowflake', 'Athena', 'BigQuery' ],
	'docs/converting.md' => ['convert an existing table'],
	'docs/maintenance.md' => [ 'erase', 'GDPR' ],
	'docs/backup-and-recovery.md' => ['uninstall']);
my $fenced = qr/^ *```(\w*)\n.*?^ *```$/ms;

# The text without code blocks, with its line numbers unchanged.
sub prose
{
	my ($file) = @_;

	return source($file) =~ s/($fenced)/"\n" x ($1 =~ tr{\n}{})/ger;
}

sub line_at
{
	my ($text, $position) = @_;

	return 1 + (substr($text, 0, $position) =~ tr/\n//);
}

# Anchors as GitHub derives them from headings.
sub has_heading
{
	my ($file, $anchor) = @_;

	return scalar grep { (lc($_) =~ s/[^\w -]//gr =~ tr/ /-/r) eq $anchor } prose($file) =~ /^#+ (.*)$/mg;
}

sub link_fault
{
	my ($file, $link) = @_;

	return $link =~ m{^https://[\w.-]+(/\S*)?$} ? '' : "$link is no https address" if $link =~ /^\w+:/;
	my ($path, $anchor) = split /#/, $link, 2;
	my $target = $path eq '' ? $file : dirname($file) . "/$path";

	1 while $target =~ s{^\./|\w[^/]*/\.\./}{};
	return "there is no $target" if !-e $target;
	return defined $anchor && !has_heading($target, $anchor) ? "$target has no heading #$anchor" : '';
}

for my $file (glob('*.md'), files(qr/\.md$/, qw(docs src test)))
{
	my $text = prose($file);

	while ($text =~ /\]\(([^)\s]+)\)/g)
	{
		my ($link, $line) = ($1, line_at($text, pos $text));
		my $fault = link_fault($file, $link);

		complain($file, $line, $fault) if $fault;
	}
}

for my $page ('README.md', glob 'docs/{,reference/}*.md')
{
	my $text = source($page);
	my $bytes_max = $page eq 'README.md' ? $readme_bytes_max : $page_bytes_max;

	complain($page, 0, (-s $page) . " bytes, more than $bytes_max") if -s $page > $bytes_max && $page ne 'docs/reference/options.md';
	complain($page, 0, 'README.md does not list this page') if $page ne 'README.md' && source('README.md') !~ /^\| .*\(\Q$page\E\)/m;
	while ($text =~ /$fenced/g)
	{
		complain($page, line_at($text, $-[0]), 'a code block needs a language') if $1 eq '';
	}
}

for my $page (sort keys %search_words)
{
	my $text = -e $page ? prose($page) : '';

	complain($page, 0, "a search for \"$_\" does not find this page") for grep { $text !~ /\b\Q$_\E\b/i } @{ $search_words{$page} };
}
finish();
