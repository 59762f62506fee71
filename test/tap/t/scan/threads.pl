# Threads change no answer, no order of rows and no error, and however a query ends they are gone, with their files.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

rows_in_files();
my $node = new_lake('threads', jit => 'off', parallel_setup_cost => '1e12', 'bifang.thread_rows_min' => 0);
sub sql { return $node->safe_psql('postgres', "SET client_min_messages = warning; $_[0]"); }

my $rows = q{INSERT INTO t SELECT g %% 7, g, nullif(hashint4(g) %% 9000, 5) / 8.0, CASE WHEN g %% 9 > 0 THEN 'ö' || g %% (g / 30 + 1) END,
	to_timestamp(g) FROM generate_series(%d, %d) g;};
sql(q{SELECT bifang.set_property('t', 'write.parquet.row-group-size-bytes', '65536');}
	. sprintf($rows, 1, 120000) . q{SELECT bifang.commit('t'); SELECT bifang.optimize('t');}
	. sprintf($rows, 120001, 150000) . q{SELECT bifang.roll('t'); SELECT bifang.offload('t');}
	. sprintf($rows, 150001, 180000) . q{DELETE FROM t WHERE i % 1000 = 1; ANALYZE t;
	CREATE FUNCTION threads() RETURNS bigint LANGUAGE sql AS $$SELECT count(*) - 1 FROM pg_ls_dir('/proc/self/task')$$;
	-- The kernel lists a thread a little longer than it takes to join it.
	CREATE FUNCTION left_over() RETURNS bigint LANGUAGE plpgsql AS $$
	BEGIN
		FOR attempt IN 1 .. 500 LOOP
			EXIT WHEN threads() = 0;
			PERFORM pg_sleep(0.01);
		END LOOP;
		RETURN threads() + (SELECT count(*) FROM pg_backend_memory_contexts WHERE name ~ '^bifang (scan|unit|threads)');
	END$$});

my %queries = (
	'all rows, in order' => [ q{SELECT md5(string_agg(t::text, '')) FROM t}, qr/Threads: 1/ ],
	'few rows' => [ 'SELECT * FROM t WHERE n = 1', qr/Threads: 1/ ],
	'sums of floats' => [ 'SELECT sum(1 / i::float8) FROM t', qr/Vector Aggregate.*Threads/s ],
	'keys that the server computes' => [ q{SELECT date_trunc('decade', ts), count(*) FROM t GROUP BY 1 ORDER BY 1}, qr/Threads/ ],
	'few groups' => [ q{SELECT w, count(s), sum(n), min(ts) FROM t WHERE s LIKE '%1%' GROUP BY 1 ORDER BY 1}, qr/Vector Aggregate.*Threads/s ],
	'many groups' => [ 'SELECT i % 50000, sum(n) FROM t GROUP BY 1 ORDER BY 2, 1 LIMIT 50', qr/Vector Aggregate.*Threads/s ],
	'batches beyond 64 bits' => [ 'SELECT sum(n * i * i * 300) FROM t', qr/one by one=.*Threads/s ],
	'the best rows' => [ 'SELECT * FROM t ORDER BY n DESC NULLS LAST, i LIMIT 20', qr/Vector Sort.*Threads/s ],
	'the best rows of many row groups' => [ q{SELECT md5(string_agg(i::text, '')) FROM (SELECT i FROM t ORDER BY w, n, i LIMIT 500) x}, qr/Vector Sort.*Threads/s ],
	'how many different ones' => [ 'SELECT (SELECT count(DISTINCT n) FROM t), (SELECT count(DISTINCT s) FROM t)', qr/Vector Aggregate.*Threads/s ],
	'different numbers' => [ 'SELECT count(*), sum(k) FROM (SELECT DISTINCT nullif(i / 9, 5000) AS k FROM t) x', qr/Vector Aggregate.*Threads/s ]);
for my $name (sort keys %queries)
{
	my ($query, $plan) = @{ $queries{$name} };
	my $alone = sql("SET bifang.threads = off; $query");

	is(sql("SET work_mem = '$_'; $query"), $alone, "$name, with $_") for qw(4MB 64kB);
	like(sql("EXPLAIN ANALYZE $query"), $plan, "$name: threads were there");
}
unlike(sql("SET $_; EXPLAIN ANALYZE SELECT sum(n) FROM t"), qr/threads/i, "none with $_")
	for 'bifang.threads = off', 'max_parallel_workers_per_gather = 0', 'bifang.thread_rows_min = 200000';

sql(q{CREATE FOREIGN TABLE plain (i int) SERVER lake OPTIONS (format 'parquet', location '} . $node->data_dir . q{/plain.parquet')});
find(sub { link $_, $node->data_dir . '/plain.parquet' if /\.parquet$/ }, $node->data_dir . '/base');
is(join('', map { 0 + (sql("ANALYZE plain; SET bifang.thread_rows_min = 100000; EXPLAIN ANALYZE SELECT sum(i) FROM plain WHERE i > $_") =~ /Threads/) } 5, 119000),
	'10', 'none for a small part of a file');

# Spark does not call its bounds exact, so its rows have to be read.
my ($of_spark) = glob "$ENV{BIFANG_TEST_DATA}/lake/mor2/data/g=0/00000-903-*.parquet";
sql(qq{CREATE FOREIGN TABLE inexact (i bigint OPTIONS (column_name 'id')) SERVER lake OPTIONS (format 'parquet', location '$of_spark')});
is(join('', map { 0 + (sql("SET bifang.thread_rows_min = 1000; EXPLAIN ANALYZE SELECT count(*), min(i) FROM $_") =~ /Threads/) } qw(inexact plain)),
	'10', 'for min and max only where footers do not tell them');

# Two columns with large dictionaries in one row group.
sql(q{CREATE FOREIGN TABLE wide (a text, b text) SERVER lake OPTIONS (verify_checksums 'false');
	INSERT INTO wide SELECT repeat(md5((g % 3000)::text), 2), repeat(md5((-g % 3001)::text), 2) FROM generate_series(1, 30000) g;
	SELECT bifang.commit('wide'); SELECT bifang.optimize('wide')});
my $small = 'SET bifang.thread_rows_min = 30000; SET bifang.page_cache = off;';
my $both = q{SELECT md5(string_agg(a || b, '')) FROM wide};
is(sql("$small $both"), sql("SET bifang.threads = off; $both"), 'pages that are decompressed side by side');
like(sql("$small EXPLAIN ANALYZE $both"), qr/side by side=2/, '... were so');
unlike(sql("$small SET $_; EXPLAIN ANALYZE $both"), qr/side by side/, "... but not with $_")
	for 'bifang.threads = off', 'max_parallel_workers_per_gather = 0', 'bifang.thread_rows_min = 30001';

sub cursor { return "DECLARE $_[0] CURSOR FOR SELECT * FROM t; MOVE 9000 $_[0];"; }
is(sql('BEGIN;' . join('', map { cursor("c$_") } 1 .. 6) . 'SELECT threads(); SELECT count(w) FROM t'), "3\n179820",
	'a session has no more than it may, and goes on without');
is(sql('BEGIN;' . cursor('c') . q{SELECT pg_read_file('/proc/self/task/' || id || '/status') ~ 'SigBlk:\s+f{7}.*feff\n'
	FROM pg_ls_dir('/proc/self/task') id WHERE id::int <> pg_backend_pid()}), 't', 'they get no signals');

is(sql("SET max_parallel_workers = 1; $queries{$_}[0]"), sql($queries{$_}[0]), "$_, with one thread") for 'few groups', 'the best rows';
my $holder = $node->background_psql('postgres');
my $three_cursors = 'BEGIN; SET LOCAL max_parallel_workers = 3;' . join('', map { cursor("c$_") } 1 .. 3) . 'SELECT threads()';
is(sql('SET max_parallel_workers = 0; BEGIN;' . cursor('c') . 'SELECT threads()'), 0, 'none with max_parallel_workers = 0');
$holder->query_safe('BEGIN;' . cursor('c') . cursor('d'));
is(sql($three_cursors), 1, 'all sessions together have no more than max_parallel_workers');
sql('SELECT pg_terminate_backend(' . $holder->query_safe('SELECT pg_backend_pid()') . ', 180000)');
$holder->{run}->kill_kill;
is(sql($three_cursors), 3, 'a session that ends gives its share back');

my %endings = (
	'a limit' => [ 'SELECT * FROM t OFFSET 9000 LIMIT 1', qr/^$/ ],
	'an error above the scan' => [ 'SELECT s, 1 / (i - 9000) FROM t', qr/division by zero/ ],
	'an error in an aggregate' => [ 'SELECT sum(1 / (i - 9000)) FROM t', qr/division by zero/ ],
	'an error that is caught' => [ q{DO 'BEGIN PERFORM s, 1 / (i - 9000) FROM t; EXCEPTION WHEN OTHERS THEN END'}, qr/^$/ ],
	'a cancel' => [ 'SELECT CASE i WHEN 9000 THEN pg_cancel_backend(pg_backend_pid()) END, s FROM t', qr/canceling statement/ ],
	'a rollback' => [ 'BEGIN; SAVEPOINT s;' . cursor('c') . 'ROLLBACK TO s;' . cursor('c') . 'ROLLBACK', qr/^$/ ],
	'a cursor that starts over' => [ 'BEGIN;' . cursor('c') . 'MOVE ABSOLUTE 0 c; MOVE 1 c; COMMIT', qr/^$|only scan forward/ ]);
for my $name (sort keys %endings)
{
	my ($script, $error) = @{ $endings{$name} };
	my $look = q{; SELECT 'left', left_over(), count(*) FROM pg_ls_dir('/proc/self/fd');};
	my (undef, $out, $err) = outcome($node, "$script$look" x 4, on_error_stop => 0);
	my @left = $out =~ /^left\|(.*)$/mg;

	like($err, $error, "$name ends the query");
	ok(@left == 4 && $left[1] eq $left[3] && $left[3] =~ /^0\|/, "$name leaves nothing") or diag "@left";
}
like((outcome($node, 'SELECT CASE i WHEN 9000 THEN pg_terminate_backend(pg_backend_pid()) END, s FROM t'))[2],
	qr/terminating connection/, 'a backend is terminated');

# A damaged page in the middle of the file: an error for those who come that far, and for nobody else.
sub damage
{
	my ($table, $where, $bytes) = @_;
	my $file = sql("SELECT file FROM bifang.files('$table') WHERE file ~ 'parquet\$' LIMIT 1") =~ s/^file://r;

	open my $fh, '+<', $file or die "$file: $!";
	seek $fh, (-s $file) * $where, 0;
	print $fh "\xff" x $bytes;
	close $fh;
}
damage('t', 0.5, 30000);
damage('wide', 0.55, 3000);
like(sql("$small SET bifang.enable_dictionary_pruning = off; EXPLAIN ANALYZE SELECT b FROM wide WHERE a = '8'"), qr/side by side=2/,
	'a damaged page that is decompressed in vain is no error');
for my $query ('SELECT count(t) FROM t', 'SELECT sum(w + i + n), count(s), count(ts) FROM t', "$small $both")
{
	my $alone = (outcome($node, "SET bifang.threads = off; $query"))[2];

	like($alone, qr/ERROR.*parquet/, 'damage is an error');
	is((outcome($node, $query))[2], $alone, 'the same one on a thread');
}
is(sql('SELECT count(x) FROM (SELECT t, pg_sleep((i = 8000)::int * 0.2) FROM t LIMIT 9000) x'), 9000, 'not for who stops before it');
unlike(slurp_file($node->logfile), qr/terminated by signal|TRAP/, 'nothing has crashed');
done_testing();
