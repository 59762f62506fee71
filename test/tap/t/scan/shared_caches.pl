# What one session leaves in the shared caches serves the next, and changes neither an answer nor an error.
use strict;
use warnings;
use File::Find;
use Lake;
use PostgreSQL::Test::Utils;
use Test::More;

$SIG{XFSZ} = 'IGNORE';    # for the server, whose shared memory gets a limit below
my $node = new_lake('caches', fsync => 'off');

sub sql { return $node->safe_psql('postgres', $_[0]) }

sub found
{
	my ($counter, $query, $before) = @_;
	return sql(($before // '') . "EXPLAIN (ANALYZE, TIMING OFF) $query") =~ /Shared Caches:.*$counter=(\d+)/ ? $1 : 0;
}

sub settle { find(sub { utime 1e9, 1e9, $_ if /\.(parquet|bfo)$/ }, $node->data_dir . '/base') }

# Twice: the second time with what the first has left.
sub agree
{
	my ($what, @conditions) = @_;
	my $queries = join '', map { "SELECT count(*), sum(i), max(s) FROM % WHERE $_;\n" } @conditions, @conditions;
	my $expected = sql($queries =~ s/%/twin/gr);

	is(sql('SET bifang.thread_rows_min = 0;' . $queries =~ s/%/t/gr), $expected, "$what, on threads");
	is(sql($queries =~ s/%/t/gr), $expected, $what);
}

# Values in no order, so that no bounds help.
sql(q{INSERT INTO twin SELECT g * 7919 % 40009, g * 104 % 40009, g * 31 % 40009, md5(g::text) FROM generate_series(1, 40000) g;
	INSERT INTO t TABLE twin});
my @conditions = ('w = 20000', 'w = 20001', 'i = 20000', 'w <> 20000', 'w IN (20000, 777)', 'w = 20000 AND i = 20000',
	'w = 20000 OR i = 20000', "s = md5('5')", "s = md5('39000')", 'n = 20000');
my $rare = 'SELECT s FROM t WHERE w = 12345 AND i > 0';

sql("BEGIN; INSERT INTO t SELECT -1, i, n, s FROM twin LIMIT 999; SELECT sum(w) FROM t; ROLLBACK");
sql("INSERT INTO $_ SELECT -2, i, n, s FROM twin LIMIT 999") for qw(t twin);
agree('rows that were rolled back', 'w = -1', 'w = -2');

for my $step ("bifang.roll('t'), bifang.commit('t'), bifang.offload('t')", "bifang.optimize('t')")
{
	sql("SELECT $step");
	settle();
	my $tier = $step =~ /optimize/ ? 'Parquet' : 'offload';
	is(found('rows skipped', $rare), 0, "$tier: nothing is known at first");
	cmp_ok(found('rows skipped', 'SELECT n FROM t WHERE i > 0 AND w = 12345'), '>', 30000, "$tier: the next session skips most");
	is(found('rows skipped', $rare, 'SET bifang.predicate_cache = 0;'), 0, "$tier: unless told not to");
	agree("$tier: conditions that are alike are told apart", @conditions);
	sql('BEGIN; DELETE FROM t WHERE w + 0 = 30000; SELECT * FROM t WHERE w = 30000; ROLLBACK');
	agree("$tier: a deleted row is no miss", 'w = 30000');
	my $top = 'SELECT w FROM % WHERE i > 0 ORDER BY w LIMIT 1; SELECT w FROM % WHERE i > 0 ORDER BY w DESC LIMIT 50';
	is(sql($top =~ s/%/t/gr), sql($top =~ s/%/twin/gr), "$tier: nor is one that was not among the best");
}
cmp_ok(found('pages', 'SELECT max(s) FROM t'), '>', 0, 'pages of earlier sessions are found');

# A file is damaged in place and gets its old time back.
my $path;
find(sub { $path = $File::Find::name if /\.parquet$/ }, $node->data_dir . '/base');
sql("CREATE FOREIGN TABLE f (w int, i int) SERVER lake OPTIONS (format 'parquet', location '$path')");
my $query = 'SELECT count(*) FROM f WHERE w = 4321';
is(sql("$query; SELECT count(*) > 0 FROM f WHERE i = 4321"), "1\nt", 'each is the first column of its scan');
my $bytes = slurp_file($path);

sub overwrite
{
	open(my $file, '+<:raw', $path) or die "$path: $!";
	print $file $_[0];
	close $file;
	settle();
}
# The checksum is the fourth number in the header of the first page.
overwrite($bytes =~ s/^PAR1(?:\x15[\x80-\xff]*[\0-\x7f]){3}\x15\K(.)/$1 ^ "\2"/ser);
sql("BEGIN; ALTER FOREIGN TABLE f OPTIONS (verify_checksums 'false'); $query; ROLLBACK");
like(($node->psql('postgres', $query))[2], qr/checksum/, "damage is seen, time $_") for 1, 2;
overwrite($bytes);

$node->append_conf('postgresql.conf', "bifang.shared_page_cache = 300kB\nbifang.predicate_cache = 1kB");
crash($node);
is(found('rows skipped', $rare), 0, 'a crash empties them');
sql(join '', map { "SELECT FROM t WHERE w = $_;" } 20100 .. 20350);
agree('caches that are too small', @conditions);

SKIP:
{
	skip 'needs prlimit', 2 unless grep { -x "$_/prlimit" } split /:/, $ENV{PATH};
	skip 'shared memory is no file here', 2 if sql('SHOW dynamic_shared_memory_type') eq 'sysv';
	$node->restart;
	my ($postmaster) = slurp_file($node->data_dir . '/postmaster.pid') =~ /(\d+)/;
	system_or_bail('prlimit', "--pid=$postmaster", '--fsize=' . (64 << 20));
	is_deeply([ $node->psql('postgres', "SET bifang.predicate_cache = '1GB'; $query") ], [ 0, 1, '' ], 'no memory, no error');
	like(slurp_file($node->logfile), qr/continuing without bifang.predicate_cache/, 'the log tells');
}

done_testing();
