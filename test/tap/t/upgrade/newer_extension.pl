# A library refuses an extension that is newer than itself, and leaves other tables alone.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('newer', fsync => 'off');
my $reader = $node->background_psql('postgres', on_error_stop => 0);

$node->safe_psql('postgres', qq{INSERT INTO t (i) VALUES (1); CREATE FOREIGN TABLE files () SERVER lake OPTIONS (format 'parquet', location '$ENV{BIFANG_TEST_DATA}/parquet/alpha.parquet')});
is($reader->query('SELECT i FROM t'), 1, 'a session reads before the update');
$node->safe_psql('postgres', q{UPDATE pg_extension SET extversion = '0.10' WHERE extname = 'bifang_fdw'; ALTER TABLE bifang.tail SET (fillfactor = 99)});

is($reader->query('SELECT i FROM t'), q{}, 'and gets no rows after it');
for my $sql ('TABLE t', 'TABLE files', 'INSERT INTO t (i) VALUES (2)', q{SELECT bifang.flush('t')}, 'SELECT bifang.remove_garbage()', 'CREATE TABLE u (i int) USING bifang')
{
	like((outcome($node, $sql))[2], qr/is\ newer\ than\ its\ library.*HINT:\ \ Install\ release\ 0[.]10/sx, "$sql is refused");
}
is(join(q{}, outcome($node, 'CREATE TABLE h (i int); ALTER TABLE h ADD j int; INSERT INTO h VALUES (1); VACUUM ANALYZE h; ALTER TABLE h RENAME TO g; DROP TABLE g')), '0',
	'heap tables are not affected');
$reader->quit;
done_testing();
