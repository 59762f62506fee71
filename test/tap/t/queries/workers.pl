# Each operator gives the heap twin's rows when many threads share its work, with enough memory and with too little. So do loads
# and compaction. WORKERS chooses the number of threads; see test/lib.sh.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $workers = $ENV{WORKERS} // 5;
my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('workers', fsync => 'off', log_statement => 'none', jit => 'off', parallel_setup_cost => '1e12',
	client_min_messages => 'warning', options => "warehouse '$warehouse'", 'bifang.cores' => $workers, 'bifang.thread_rows_min' => 2000,
	'bifang.aggregate_cache' => 0, max_parallel_workers_per_gather => $workers - 1, max_parallel_workers => 2 * $workers);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

sql(<<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 23, 0) AS k, nullif(r % 30011, 7) AS wide, r::bigint * 1000003 AS sparse,
	'word ' || r % 5003 AS word, (r % 1009 / 4.0)::numeric(9,2) AS price, nullif(r % 997, 1) / 8::float8 AS f
FROM generate_series(1, 60000) g, abs(hashint4(g)) r;
CREATE FOREIGN TABLE l.t (id int, k int, wide int, sparse bigint, word text, price numeric(9,2), f float8) SERVER lake;
INSERT INTO l.t SELECT * FROM h.t WHERE id <= 40000;
SELECT bifang.flush('l.t');
INSERT INTO l.t SELECT * FROM h.t WHERE id BETWEEN 40001 AND 59000;
SELECT bifang.flush('l.t');
INSERT INTO l.t SELECT * FROM h.t WHERE id > 59000;
ANALYZE;
CREATE FUNCTION rows_of(schema text, query text) RETURNS SETOF text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	r record;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	FOR r IN EXECUTE query LOOP
		RETURN NEXT r::text;
	END LOOP;
END $$;
CREATE FUNCTION in_order(schema text, query text) RETURNS text RETURN (SELECT md5(string_agg(r, ',')) FROM rows_of(schema, query) r);
CREATE FUNCTION in_any_order(schema text, query text) RETURNS text RETURN (SELECT count(*) || ' ' || sum(hashtext(r)) FROM rows_of(schema, query) r);
SQL

my @in_any_order = (
	'SELECT k, count(*), sum(price), min(word), max(f) FROM t GROUP BY 1',
	'SELECT sparse, word, count(*), avg(price) FROM t GROUP BY 1, 2',
	'SELECT k, count(DISTINCT wide), percentile_disc(0.5) WITHIN GROUP (ORDER BY price) FROM t GROUP BY 1',
	'SELECT k, word, sum(id) FROM t GROUP BY ROLLUP (1, 2)',
	'SELECT a.k, count(*), sum(b.price) FROM t a JOIN t b ON a.id = b.wide GROUP BY 1',
	'SELECT a.k, count(*), sum(b.id) FROM t a JOIN t b ON a.wide = b.wide GROUP BY 1',
	'SELECT a.k, count(b.id), sum(b.id) FROM t a FULL JOIN t b ON a.sparse = b.sparse + 1000003 * (b.id % 2) GROUP BY 1',
	'SELECT a.k, count(*) FROM t a JOIN t b ON a.word = b.word AND a.k = b.k GROUP BY 1',
	'SELECT count(*) FROM t a WHERE NOT EXISTS (SELECT FROM t b WHERE b.wide = a.id AND b.price > a.price)',
	'SELECT k, sum(n), sum(s) FROM (SELECT k, row_number() OVER w AS n, sum(price) OVER w AS s FROM t WINDOW w AS (PARTITION BY word ORDER BY id)) x GROUP BY 1',
	'SELECT q, count(*), sum(id) FROM (SELECT id, ntile(7) OVER (ORDER BY price, id) AS q FROM t) x GROUP BY 1',
	'SELECT DISTINCT ON (wide) wide, id FROM t ORDER BY wide, price DESC, id',
);
my @in_order = (
	'SELECT id, word FROM t ORDER BY word COLLATE "C" DESC, id',
	'SELECT k FROM t ORDER BY k NULLS FIRST',
	'SELECT id, price FROM t ORDER BY price DESC, sparse, id LIMIT 500 OFFSET 70',
);

for my $test ((map { ['in_any_order', $_] } @in_any_order), (map { ['in_order', $_] } @in_order))
{
	my ($digest, $query) = @$test;
	my $expected = sql("SELECT $digest('h', \$q\$$query\$q\$)");

	is(sql("SET work_mem = '$_'; SELECT $digest('l', \$q\$$query\$q\$)"), $expected, "with $_: $query") for '16MB', '64kB';
}

my $keyless = 'SELECT a.id, (SELECT count(*) FROM t b WHERE b.id <= 300 AND b.wide < a.wide) + 0 FROM t a WHERE a.id <= 40';
is(sql("SET bifang.thread_rows_min = 0; SELECT DISTINCT in_any_order('l', \$q\$$keyless\$q\$) FROM generate_series(1, 60)"),
	sql("SELECT in_any_order('h', \$q\$$keyless\$q\$)"), 'a join without keys finds its rows in each of 60 runs');
like(sql(q{SET work_mem = '64kB'; EXPLAIN ANALYZE SELECT sparse, repeat(word, 9), count(*) FROM l.t GROUP BY 1, 2}), qr/Spilled/x,
	'with little memory, threads write files');

my ($threads) = sql('EXPLAIN (ANALYZE, VERBOSE) SELECT a.word, count(*) FROM l.t a JOIN l.t b USING (wide) GROUP BY 1') =~ /Threads: \s (\d+)/x;
cmp_ok($threads, '>=', 2, 'threads have done the work');

sql(<<'SQL');
CREATE FOREIGN TABLE l.copy (id int, k int, wide int, sparse bigint, word text, price numeric(9,2), f float8) SERVER lake
	OPTIONS (partition_by 'bucket(4, id)');
SELECT bifang.set_sort_order('l.copy', 'word');
SET bifang.direct_load_rows = 1000;
INSERT INTO l.copy SELECT * FROM l.t WHERE id % 2 = 0;
INSERT INTO l.copy SELECT * FROM l.t WHERE id % 2 = 1;
SELECT bifang.flush('l.copy');
SQL
my $all = sql(q{SELECT in_any_order('h', 'TABLE t')});
is(sql(q{SELECT in_any_order('l', 'TABLE copy')}), $all, 'a load has all rows');
sql(q{SELECT bifang.optimize('l.copy', rewrite => 'all')});
is(sql(q{SELECT in_any_order('l', 'TABLE copy')}), $all, 'compaction keeps them');
like(sql('BEGIN; EXPLAIN (ANALYZE, VERBOSE) INSERT INTO l.copy SELECT * FROM l.t; ROLLBACK'), qr/Foreign \s Scan .* Threads: \s [1-9]/sx,
	'the scan below an INSERT has threads');

sql(<<'SQL');
CREATE TYPE pair AS (k int, words text[]);
CREATE TABLE h.nested AS SELECT id, CASE WHEN id % 9 > 0 THEN (ARRAY[wide, k, id])[:id % 4] END AS list, ROW(k, ARRAY[word, NULL])::pair AS pair, price + 0 AS price FROM h.t;
SET bifang.direct_load_rows = 1000;
CREATE FOREIGN TABLE l.nested (id int, list int[], pair pair, price numeric) SERVER lake;
INSERT INTO l.nested TABLE h.nested;
SELECT bifang.flush('l.nested');
DELETE FROM l.nested WHERE id % 7 = 0;
DELETE FROM h.nested WHERE id % 7 = 0;
SELECT bifang.flush('l.nested');
SELECT bifang.optimize('l.nested', rewrite => 'all');
CREATE VIEW h.copy AS TABLE h.t;
SQL

# The session compacts again and again, until it is stopped at a moment when it has threads.
for my $case ([qw(pg_cancel_backend copy)], [qw(pg_terminate_backend copy)], [qw(pg_cancel_backend nested)], [qw(pg_terminate_backend nested)])
{
	my ($stop, $table) = @$case;
	my $run = start_script($node, q{SET application_name = compacts;
		DO $$BEGIN LOOP BEGIN PERFORM bifang.optimize('l.copy', rewrite => 'all'); RAISE division_by_zero; EXCEPTION WHEN division_by_zero THEN END; END LOOP; END$$;
		SELECT count(*) FROM l.copy} =~ s/'l.copy'/'l.$table'/rx);

	$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE application_name = 'compacts'});
	sql(qq{SET statement_timeout = '${PostgreSQL::Test::Utils::timeout_default}s'; DO \$\$DECLARE p int = pid FROM pg_stat_activity WHERE application_name = 'compacts';
		BEGIN LOOP EXIT WHEN count(*) > 1 FROM pg_ls_dir('/proc/' || p || '/task'); END LOOP; PERFORM $stop(p); END\$\$});
	like(join(q{}, finish_script($run)), $stop =~ /cancel/x ? qr/\A60000 .* canceling/sx : qr/terminating \s connection \s due \s to \s admin/x, "$stop stops a compaction of $table on threads");
	$node->poll_query_until('postgres', q{SELECT count(*) = 0 FROM pg_stat_activity WHERE application_name = 'compacts'});
	is(sql("SELECT in_any_order('l', 'TABLE $table') = in_any_order('h', 'TABLE $table')"), 't', 'and the table has its rows');
}
unlike(slurp_file($node->logfile), qr/terminated \s by \s signal/x, 'no process has crashed');

done_testing();
