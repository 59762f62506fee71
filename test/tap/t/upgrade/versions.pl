# A library serves its own version of the extension and the one before. It refuses others, and leaves heap tables alone.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('newer', fsync => 'off');
my $reader = $node->background_psql('postgres', on_error_stop => 0);

$node->safe_psql('postgres', qq{INSERT INTO t (i) VALUES (1); CREATE FOREIGN TABLE files () SERVER lake OPTIONS (format 'parquet', location '$ENV{BIFANG_TEST_DATA}/parquet/alpha.parquet')});

sub set_version
{
	my ($version) = @_;

	return $node->safe_psql('postgres', qq{UPDATE pg_extension SET extversion = '$version' WHERE extname = 'bifang_fdw'; ALTER TABLE bifang.tail SET (fillfactor = 99)});
}

my $minor = $node->safe_psql('postgres', q{SELECT split_part(extversion, '.', 2) FROM pg_extension WHERE extname = 'bifang_fdw'});
my %refusals = ('0.' . ($minor + 1) => qr/is\ newer\ than\ its\ library.*HINT:\ \ Install\ release/sx,
	'0.' . ($minor - 2) => qr/is\ too\ old\ for\ its\ library.*HINT:\ \ Run\ ALTER\ EXTENSION\ bifang_fdw\ UPDATE/sx);
for my $version (sort keys %refusals)
{
	set_version('0.' . ($minor - 1));
	is($reader->query('SELECT i FROM t'), 1, 'a session reads with the version before');
	set_version($version);
	is($reader->query('SELECT i FROM t'), q{}, "and gets no rows with $version");
	like((outcome($node, $_))[2], $refusals{$version}, "$version: $_ is refused")
		for 'TABLE t', 'TABLE files', 'INSERT INTO t (i) VALUES (2)', q{SELECT bifang.flush('t')}, 'SELECT bifang.remove_garbage()', 'CREATE TABLE u (i int) USING bifang';
	is(join(q{}, outcome($node, 'CREATE TABLE h (i int); ALTER TABLE h ADD j int; INSERT INTO h VALUES (1); VACUUM ANALYZE h; ALTER TABLE h RENAME TO g; DROP TABLE g')), '0',
		"$version: heap tables are not affected");
	$reader->quit;
	$reader = $node->background_psql('postgres', on_error_stop => 0);
}
$reader->quit;
done_testing();
