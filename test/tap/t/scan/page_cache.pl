# The page cache fills by itself, keeps to its limits, and nothing that happens to its file changes an answer.
use strict;
use warnings;
use File::Find;
use Lake;
use Peer qw(open_session said);
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);

my $node = new_lake('pages', init => [ allows_streaming => 1, extra => ['--encoding=UTF8'] ], fsync => 'off', 'bifang.aggregate_cache' => 0, 'bifang.predicate_cache' => 0);
my $file = $node->data_dir . '/pgsql_tmp.bifang_page_cache';
my $query = 'SELECT sum(w), sum(i), max(s), sum(cardinality(a)), sum(length(s)) FROM wide';

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub megabytes { return int((stat $file)[12] / 2048); }

sub overwrite
{
	my ($path, $at, $bytes) = @_;

	open my $out, '+<:raw', $path or die "$path: $!\n";
	seek $out, $at, 0;
	print {$out} $bytes;
	close $out or die "$path: $!\n";
	return;
}

# Does the query find pages in the cache, and does it decompress any?
sub pages
{
	my ($sql, $before) = @_;
	my $plan = sql(($before // q{}) . "EXPLAIN (ANALYZE) $sql");

	return join q{ }, $plan =~ /Shared.Caches:.*pages=/x ? 'cached' : (), $plan =~ /pages.decompressed/x ? 'decompressed' : ();
}

sql(q{CREATE TABLE wide USING bifang AS SELECT g % 1000 w, g::bigint * g i, repeat(md5(g::text), 2) s, ARRAY[g, g % 7] a FROM generate_series(1, 100000) g;
	SELECT bifang.flush('wide'); CREATE ROLE reader});
find(sub { utime 1e9, 1e9, $_ if /[.]parquet$/x }, $node->data_dir . '/base');
my $answer = sql("SET bifang.page_cache = off; $query");

sql('ANALYZE wide');
is(pages("$query UNION ALL $query") . megabytes(), 'decompressed0', 'the first statement writes nothing, though it reads the table twice');
is(pages($query), 'decompressed', 'the second fills the cache');
is(pages($query), 'cached', 'and the third decompresses nothing');
is(sql("$query; SET bifang.thread_rows_min = 0; $query"), "$answer\n$answer", 'the answer is the same, also on threads');
is(pages($query, 'SET ROLE reader; SET bifang.page_cache = off; RESET ROLE;'), 'decompressed', 'any role can do without it');

# What the cache knows of a page's texts spares a query their check, and the counting of their characters.
my $folder = PostgreSQL::Test::Utils::tempdir();
sql(qq{CREATE TABLE heap AS SELECT g, CASE WHEN g > 50000 THEN chr(233) ELSE '' END || md5(g::text) s FROM generate_series(1, 70000) g;
	COPY heap TO '$folder/texts.parquet' (FORMAT parquet);
	COPY (SELECT md5(g::text) || CASE WHEN g = 3000 THEN 'WRONG' ELSE '' END s FROM generate_series(1, 40000) g) TO '$folder/bytes.parquet' (FORMAT parquet, compression 'uncompressed');
	CREATE FOREIGN TABLE texts (g int, s text) SERVER lake OPTIONS (format 'parquet', location '$folder/texts.parquet');
	CREATE FOREIGN TABLE short (s varchar(32)) SERVER lake OPTIONS (format 'parquet', location '$folder/texts.parquet');
	CREATE FOREIGN TABLE bytes (s text) SERVER lake OPTIONS (format 'parquet', location '$folder/bytes.parquet', verify_checksums 'false')});
overwrite("$folder/bytes.parquet", index(slurp_file("$folder/bytes.parquet"), 'WRONG'), "\xc3");
utime 1e9, 1e9, glob "$folder/*";
my $texts = q{SELECT sum(length(s)), max(right(left(s, 3), 1) COLLATE "C"), count(*) FILTER (WHERE s LIKE '_a%'), sum(strpos(s, 'f')) FROM texts WHERE g % 3 > 0;} x 3;
is(sql($texts), sql($texts =~ s/texts/heap/gr), 'characters are counted alike');
for my $case ([ short => 'too.long' ], [ bytes => 'not.valid.UTF-8' ])
{
	my $errors = ($node->psql('postgres', "SELECT max(s) FROM $case->[0];" x 4, on_error_stop => 0))[2];
	is(scalar(() = $errors =~ /ERROR:.*$case->[1]/gx), 4, "each run finds what is wrong with the table $case->[0]");
}

$node->backup('copy');
ok(-e $file && !-e $node->backup_dir . '/copy/pgsql_tmp.bifang_page_cache', 'a backup leaves it out');

overwrite($file, $_ * 5000, 'damage') for 0 .. 1200;
is(sql("$query;" x 2) . pages($query), "$answer\n${answer}cached", 'a file that was overwritten is filled again');
truncate $file, 5000;
is(sql("$query;" x 3) . pages($query), "$answer\n$answer\n${answer}cached", 'and so is one that was cut');

# A cursor stands in a page while the cache is emptied.
my $session = open_session($node);
said($session, 'BEGIN; DECLARE c NO SCROLL CURSOR FOR SELECT s FROM wide; MOVE 3 FROM c');
$node->append_conf('postgresql.conf', 'bifang.shared_page_cache = 0');
$node->reload;
my $is_empty = "SELECT pg_read_binary_file('$file', 0, 64) = decode(repeat('00', 64), 'hex')";
sleep 0.05 while pages($query, 'SET bifang.shared_page_cache = 1;') =~ /cached/x;
is(said($session, 'MOVE 5000 FROM c; FETCH c'), sql(q{SELECT repeat(md5('5004'), 2)}), 'a cursor keeps its pages when the cache is switched off');
said($session, 'COMMIT');
$node->reload;
ok($node->poll_query_until('postgres', $is_empty), 'and then the room is given back');

$node->append_conf('postgresql.conf', 'bifang.shared_page_cache = 3MB');
crash($node);
is(sql("$query;" x 3), join("\n", ($answer) x 3), 'after a crash, a small cache gives the same answers');
is(pages($query) . megabytes(), 'cached decompressed3', 'and keeps a part');
$node->append_conf('postgresql.conf', 'bifang.shared_page_cache = 512kB');
$node->reload;
ok($node->poll_query_until('postgres', $is_empty), 'a lower limit holds too');
$node->stop;
ok(!-e $file, 'a shutdown removes the file');

$node->append_conf('postgresql.conf', 'bifang.shared_page_cache = -1');
$node->start;
is(sql("$query;" x 2) . pages($query), "$answer\n${answer}cached", 'a new start fills it again');
open my $deleted, '<', $file or die "$file: $!\n";
unlink $file;
is(sql($query) . pages($query), "${answer}decompressed", 'a deleted file is not used');
is(int((stat $deleted)[12] / 2048), 0, 'and gives its room back');
close $deleted or die "$file: $!\n";

done_testing();
