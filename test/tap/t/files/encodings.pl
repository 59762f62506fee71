# A text file is in the encoding of its byte order mark, or else in that of the option.
use strict;
use warnings;
use Encode qw(encode);
use PostgreSQL::Test::Utils;
use Test::More;
use FlatFiles qw(flat_files said rows create read_as has);

my ($node) = flat_files('encodings');
my $columns = 'name text, n int';

sub text_of { my ($name) = @_; return "name,n\n$name,1\n"; }
sub row_of { my ($name) = @_; return encode('UTF-8', "$name|1"); }

# The option, Perl's name, and a word. The first three are valid UTF-8 by chance.
for my $case ([ 'WIN1251', 'cp1251', "\x{434}\x{456}\x{457}" ], [ 'WIN1250', 'cp1250', "T\x{11a}\x{17d}BA" ], [ 'GBK', 'gbk', "\x{5973}" ], [ 'windows-1252', 'cp1252', "\x{20ac}\x{e9}" ],
	[ 'SJIS', 'cp932', "\x{8868}\\\x{2460}" ], [ 'BIG5', 'cp950', "\x{8a31}" ], [ 'UHC', 'cp949', "\x{d55c}" ], [ 'EUC_JP', 'euc-jp', "\x{6771}" ], [ 'KOI8R', 'koi8-r', "\x{44f}" ],
	[ 'LATIN9', 'iso-8859-15', "\x{20ac}" ], [ 'ISO_8859_5', 'iso-8859-5', "\x{44f}" ], [ 'cp850', 'cp850', "\x{e9}" ], [ 'macintosh', 'MacRoman', "\x{e9}" ],
	[ 'UTF16', 'UTF-16LE', "\x{1f642}" ], [ 'utf-16be', 'UTF-16BE', "\x{1f642}" ], [ 'UTF32', 'UTF-32LE', "\x{1f642}" ])
{
	my ($option, $encoding, $name) = @{$case};

	is(read_as(encode($encoding, text_of($name)), $columns, "encoding '$option'"), row_of($name), "encoding '$option'");
}
is(said(qq{ALTER TABLE f OPTIONS (SET encoding '$_')}), q{}, "PostgreSQL's name $_ is known")
  for qw(EUC_CN EUC_KR KOI8U WIN866 WIN874 GB18030), (map { "LATIN$_" } 1 .. 10), (map { "WIN125$_" } 0 .. 8), map { "ISO_8859_$_" } 5 .. 8;
has(said(qq{ALTER TABLE f OPTIONS (SET encoding '$_')}), [ 'ERROR', 'iconv -l' ], "'$_' is no encoding") for 'klingon', 'CP1252//IGNORE', 'SQL_ASCII', q{};
is(read_as(text_of("\\\x88\x61\xe0\x5c\\"), $columns, "encoding '$_'"), row_of("\\\x{ac00}\x{5978}\\"), "'$_' keeps its backslashes") for qw(JOHAB cp1361);

# Release 0.6 took any name that begins with UTF-16.
said(q{UPDATE pg_foreign_table SET ftoptions = array_replace(ftoptions, 'encoding=cp1361', 'encoding=UTF-16-LE')});
has(rows(), [ 'ERROR', 'UTF-16-LE', 'HINT', '"encoding"' ], 'a stored name that iconv lacks is an error');
is(said(q{ALTER FOREIGN TABLE f OPTIONS (ADD invalid_text 'replace')}), q{}, '... that leaves the table alterable');
my $dump = (run_command([ 'pg_dump', '--clean', '--if-exists', '--table=f', $node->connstr('postgres') ]))[0];
is(($node->psql('postgres', $dump))[2], q{}, '... and its dump whole');
is(read_as("name\nVi\xea\xf2t\n", 'name text', q{encoding 'WIN1258'}), encode('UTF-8', "Vi\x{1ec7}t"), 'a letter and its accent become one character');

for my $encoding (qw(UTF-8 UTF-16LE UTF-16BE UTF-32LE UTF-32BE))
{
	is(read_as(encode($encoding, "\x{feff}" . text_of("Zo\x{eb}")), $columns, @{$_}), row_of("Zo\x{eb}"), "the mark of $encoding decides, with (@{$_})") for [], [q{encoding 'WIN1251'}];
}
has(read_as(encode($_, text_of('Ann')), $columns), [ 'ERROR', qq{"encoding" to '$_'} ], "$_ without a mark names its option") for qw(UTF-16LE UTF-16BE);
has(read_as(encode('UTF-16BE', text_of('Ann')), $columns, q{encoding 'UTF16'}), [ 'ERROR', q{'UTF-16BE'} ], '... also beside the other order of bytes');

create(encode('cp932', "name,n\n" . "\x{8868}\x{6771}a,1\n" x 300_000), $columns, q{encoding 'SJIS'});
is(said('SELECT name, count(*) FROM f GROUP BY 1'), encode('UTF-8', "\x{8868}\x{6771}a|300000"), 'characters can lie across two reads');
is(read_as("name\nab", 'name text', q{encoding 'WIN1258'}), 'ab', 'a last letter does not wait for its accent');
for my $case ([ 'WIN1252', "name\na\x81b\n", "a\x{fffd}b" ], [ 'SJIS', "name\na\x95", "a\x{fffd}" ], [ 'UTF16', encode('UTF-16LE', "name\n") . "\x00\xd8b\x00", "\x{fffd}b" ])
{
	my ($option, $bytes, $replaced) = @{$case};

	has(read_as($bytes, 'name text', "encoding '$option'"), [ 'ERROR', 'line 2', 'no character', '"encoding"' ], "bytes that are no $option are an error");
	is(rows(q{ALTER TABLE f OPTIONS (invalid_text 'replace');}), encode('UTF-8', $replaced), '... or are replaced');
}
done_testing();
