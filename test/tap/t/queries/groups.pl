# Partitioned groups, percentiles, floats, the first rows of each group, filtered build sides and correlated aggregates give what
# heap twins give: with much and with little memory, on threads, with NULLs, and with batches that go one by one.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('groups', fsync => 'off', log_statement => 'none', jit => 'off', parallel_setup_cost => '1e12',
	'bifang.thread_rows_min' => 2000);

$node->safe_psql('postgres', "CREATE DATABASE utf8 TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'");
sub sql { my ($sql) = @_; return $node->safe_psql('utf8', "SET client_min_messages = warning; SET client_encoding = UTF8; $sql"); }

# The last rows of t are live, and they keep the order of the twin's.
sql(<<'SQL');
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 23, 0) AS k, nullif(r % 21001, 7)::bigint * 1000003000007 % 9000000000000000000 AS wide,
	(ARRAY['a', 'B', 'ä', 'Z', NULL])[r % 5 + 1] || r % 9001 || repeat('x', (g = 99)::int * 20000) AS name,
	(ARRAY['b', 'A', 'é', 'a', NULL])[r / 7 % 5 + 1] AS few, CASE WHEN r % 19 > 0 THEN (r % 100003 - 30000) / 7.0::float8 END AS f,
	CASE g WHEN 5 THEN real 'NaN' WHEN 6 THEN '-Infinity' WHEN 7 THEN 'Infinity' ELSE r % 3 END::real AS odd,
	(r % 5000 / 4.0)::numeric(12,2) AS price, CASE WHEN g = 17000 THEN 9e18::bigint ELSE g % 97 END AS big
FROM generate_series(1, 36000) g, abs(hashint4(g)) r;
CREATE TABLE h.large AS SELECT nullif(g % 50000, 3) AS id, g % 23 AS k, g % 7 AS n FROM generate_series(1, 110000) g;
CREATE TABLE h.small AS SELECT nullif(g, 4) AS k, 'label ' || g % 3 AS label FROM generate_series(1, 30) g;
CREATE TABLE h.column AS SELECT hashint4(g) / 3.0::float8 AS f, g % 3 AS n FROM generate_series(1, 90000) g;
CREATE TABLE h.bursts AS SELECT hashint4(g) / 3.0::float8 AS f, g / 8 % 12000 * 1000003::bigint AS n FROM generate_series(1, 200000) g;
CREATE TABLE h.close AS SELECT k, (CASE WHEN k <= 40 THEN 0.1 ELSE 0.01 END)::numeric(9,2) AS x
FROM generate_series(1, 3000) k, generate_series(0, k % 40);
SELECT bifang.copy_query('lake', 'l.t', 'SELECT * FROM h.t WHERE id <= 34000');
SELECT FROM unnest('{large,small,column,bursts,close}'::text[]) t, bifang.copy_table('lake', 'l.' || t, ('h.' || t)::regclass);
SELECT bifang.flush('l.t'), bifang.flush('l.large'), bifang.flush('l.column');
INSERT INTO l.t SELECT * FROM h.t WHERE id > 34000;
CREATE TYPE size AS ENUM ('small', 'large');
CREATE TABLE padded AS SELECT k, label::char(9), (label || repeat(' ', k % 2))::bpchar AS ragged, (enum_range(NULL::size))[k % 3] AS size FROM h.small;
CREATE TABLE guarded AS TABLE h.small;
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY odd_ones ON guarded USING (k % 2 = 1);
CREATE VIEW h.v AS SELECT id, k, price FROM h.t WHERE id > 9; CREATE VIEW l.v AS SELECT id, k, price FROM l.t WHERE id > 9;
CREATE ROLE analyst; GRANT USAGE ON SCHEMA h, l TO analyst; GRANT SELECT ON ALL TABLES IN SCHEMA h, l, public TO analyst;
CREATE INDEX ON h.t (k); CREATE INDEX ON h.large (id);
ANALYZE;
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' '' || sum(hashtext(q::text)) FROM q', query) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN SQLERRM;
END $$;
CREATE FUNCTION plan(query text) RETURNS text LANGUAGE plpgsql SET search_path = l, public AS $$
DECLARE
	result text;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, VERBOSE, TIMING off, FORMAT yaml) ' || query INTO result;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN SQLERRM;
END $$;
SQL

my $little = q{SET work_mem = '64kB'; SET cpu_operator_cost = 0.02;};
my $much = q{SET work_mem = '64MB';};
# Each thread adds to the budget, so many of them may need no file.
my $spilled = $ENV{WORKERS} ? 'Vector' : 'Spilled: [1-9]';
# No node of the executor stands above a scan.
my $whole = '^(?!.*Node Type: "(Aggregate|Sort|WindowAgg|Unique|Hash Join|Merge Join|Nested Loop)").*Vector';

# The queries give the twins' answers, and their plans match the pattern.
sub agree
{
	my ($name, $settings, $pattern, @queries) = @_;
	my $all = join ', ', map { "\$q\$$_\$q\$" } @queries;

	is(sql(<<"SQL"), q{}, $name);
SET ROLE analyst; SET work_mem = '64MB';
CREATE TEMP TABLE twin AS SELECT query, answer('h', query) FROM unnest(ARRAY[$all]) query;
$settings
SELECT 'differs: ' || query FROM twin WHERE answer('l', query) IS DISTINCT FROM answer;
SELECT query || plan FROM twin, plan(query) WHERE plan !~ '$pattern';
SQL
	return;
}

my @many = (
	'SELECT wide, count(*), sum(wide), min(price), count(f), sum(price) FILTER (WHERE k > 3) FROM t GROUP BY 1',
	'SELECT name, k, avg(price) FROM t GROUP BY 1, 2',
	'SELECT name, count(DISTINCT wide), max(k) FROM t GROUP BY 1',
	'SELECT count(DISTINCT name) FROM t',
	'SELECT wide, sum(f), avg(f), stddev(f), var_pop(odd), sum(odd), max(f) FROM t GROUP BY 1');
agree('many groups in files', $little, $spilled, @many);
my $wide = 'SELECT id, n, k, sum(n), sum(k), max(id), sum(id), min(n) FROM large GROUP BY 1, 2, 3 HAVING sum(n) = 6 AND sum(k) < 3';
agree('partitions in memory', $much, '^(?!.*Spilled).*Rows partitioned: [1-9]', $wide);
agree('partitions of partitions', $little, $spilled, $wide);
agree('the best groups', $_, $whole,
	'SELECT name, count(DISTINCT k) n FROM t GROUP BY 1 ORDER BY n DESC FETCH FIRST 5 ROWS WITH TIES',
	'SELECT wide, sum(f) s FROM t GROUP BY 1 HAVING count(f) > 1 ORDER BY s NULLS FIRST, wide LIMIT 9',
	'SELECT wide FROM t GROUP BY 1 HAVING percentile_disc(0.5) WITHIN GROUP (ORDER BY price) > 1200') for $little, $much;
agree('the best groups by quotients and by texts', $much, $whole,
	'SELECT name, avg(price) a FROM t GROUP BY 1 ORDER BY a DESC, name LIMIT 7',
	'SELECT wide, avg(k) a FROM t GROUP BY 1 ORDER BY a NULLS FIRST FETCH FIRST 2000 ROWS WITH TIES',
	'SELECT wide, avg(f) a FROM t GROUP BY 1 ORDER BY a, wide LIMIT 7',
	'SELECT wide FROM t GROUP BY 1 ORDER BY 100.0 * sum(price) / count(*) / 3 DESC, wide LIMIT 30',
	'SELECT wide FROM t GROUP BY 1 HAVING avg(k) >= 11.5 AND avg(price) * 3 <= 900.75',
	q{SELECT 'a prefix' || name COLLATE "C" n FROM t GROUP BY 1 HAVING count(*) > 0 ORDER BY count(*), n DESC LIMIT 3},
	'SELECT name COLLATE "C" n, count(*) FROM t GROUP BY 1 ORDER BY n DESC LIMIT 3');
agree('a limit hides no error', $much, 'division by zero', 'SELECT wide FROM t GROUP BY 1 ORDER BY sum(price) / count(k) LIMIT 3');

# Does the setting make the query spill at most this share of the bytes?
sub spills_less
{
	my ($setting, $share, $query) = @_;
	my ($on, $off) = map { sql("$little SET bifang.threads = off; SET bifang.$setting = $_; SELECT plan(\$q\$$query\$q\$)") =~ /Spilled:\ (\d+)/x ? $1 : 0 } qw(on off);

	return cmp_ok($on, '<', $off * $share, "$setting: $query");
}

my @limited = (
	'SELECT id, count(*), sum(k) FROM large GROUP BY 1 ORDER BY 1 NULLS FIRST LIMIT 5 OFFSET 2000',
	'SELECT wide, k, sum(f), count(DISTINCT few) FROM t GROUP BY 1, 2 ORDER BY 1 DESC, 2 LIMIT 40',
	'SELECT wide, count(DISTINCT k) FROM t GROUP BY 1 ORDER BY 1 LIMIT (SELECT max(k) FROM small)',
	'SELECT k, id, count(*) FROM large GROUP BY 1, 2 ORDER BY 1 DESC FETCH FIRST 3 ROWS WITH TIES',
	'SELECT name COLLATE "C", max(id) FROM t GROUP BY 1 ORDER BY 1 DESC NULLS LAST LIMIT 7',
	'SELECT name, max(id) FROM t GROUP BY 1 ORDER BY 1 LIMIT 7',
	'SELECT price, count(*) FROM t GROUP BY 1 ORDER BY 1 DESC LIMIT 7',
	'SELECT f, count(*) FROM t GROUP BY 1 ORDER BY 1 LIMIT 7',
	'SELECT DISTINCT wide, few FROM t ORDER BY 1, 2 LIMIT 7',
	'SELECT id, count(*) FROM large GROUP BY 1 HAVING count(*) = 2 ORDER BY 1 LIMIT 7',
	'SELECT id, k, count(*) FROM large GROUP BY ROLLUP (1, 2) ORDER BY 1, 2 LIMIT 7',
	'SELECT id, count(*) c FROM large GROUP BY 1 ORDER BY c, 1 LIMIT 7',
	'SELECT n, count(*) c FROM bursts GROUP BY 1 ORDER BY c, n DESC LIMIT 7',
	'SELECT id, count(*) c FROM large GROUP BY 1 ORDER BY -id LIMIT 7',
	# A group that has lost rows would divide by zero.
	'SELECT id, 10 / (count(*) - 1) q FROM large GROUP BY 1 ORDER BY 1, q LIMIT 3',
	'SELECT g.* FROM (VALUES (2), (3000), (5)) v(n), LATERAL (SELECT id, count(*) FROM large GROUP BY 1 ORDER BY 1 LIMIT v.n) g',
	# Any groups will do, but each must be whole.
	'SELECT count(*), min(c), max(c) FROM (SELECT id, count(*) c FROM large WHERE id >= 10001 GROUP BY 1 LIMIT 50 OFFSET 1500) g',
	'SELECT count(*), min(c), max(c) FROM (SELECT count(*) c FROM large WHERE id >= 10001 GROUP BY id / 2, (id % 2)::text LIMIT 3) g WHERE c = 2');
agree('a limit reaches the groups', "$_ SET bifang.cores = 3;", 'Vector', @limited) for $little, "$much SET enable_sort = off;", "$much SET enable_hashagg = off;";
spills_less('top_n', 0.1, $_) for $limited[1], 'SELECT wide, name, count(*) FROM t GROUP BY 1, 2 LIMIT 10';

my @rewritten = (
	q{SELECT id - 1, id, 'a'::text, id::text || k, k, coalesce(id, 7), count(*) FROM large GROUP BY 1, 2, 3, 4, 5, 6},
	'SELECT k / 2, k / 2 + 1, (k / 2 + 1) * 2, k % 2, upper(few), few, count(DISTINCT id), string_agg(DISTINCT few, few) FROM t GROUP BY 1, 2, 3, 4, 5, 6',
	'SELECT 1 + 0, 2 + 0, count(*) FROM t WHERE k * 2 = 1 GROUP BY 1, 2',
	'SELECT k, k + 1, count(*) FROM t GROUP BY CUBE (1, 2)',
	'SELECT count(*) FROM (SELECT FROM (SELECT (1 - id % 2 * 2) * 0::float8 z, round(1.0, id % 3) n FROM t) u GROUP BY z, z::text, n, n::text) g',
	'SELECT id, id + 2147450000, count(*) c FROM t GROUP BY 1, 2 ORDER BY c, id LIMIT 1',
	'SELECT count(*) FROM (SELECT FROM t GROUP BY k, 10 / (k - 5)) g',
	'SELECT few, sum(k + 1), sum(2 + k), sum(k - 3), sum(k + 4), sum(k + 4) + 1, sum(5 - k), sum(k + 2::bigint), avg(k + 2), sum(DISTINCT k + 2) FROM t GROUP BY 1',
	'SELECT k, grouping(k), sum(wide + 1), sum(wide + 2), sum(wide + 3), sum(k + 1), sum(k + 2), sum(k + 3) FROM t GROUP BY ROLLUP (1) HAVING sum(id + 2) > 0',
	'SELECT sum(k + 1) FILTER (WHERE id > 9), sum(k + 2) FILTER (WHERE id > 9), sum(k + 3) FILTER (WHERE id > 9), sum(k + 2) FILTER (WHERE id < 0), sum(k + 2) FROM t',
	'SELECT sum(k + 1), sum(k + 2), sum(k + 3) FROM t WHERE k * 2 = 1',
	'SELECT sum(f + 1), sum(f + 2), sum(f + 3), sum(price + 1), sum(price + 2), sum(price + 3) FROM t',
	'SELECT sum(x + 1::int2), sum(x + 2::int2), sum(x + 3::int2), sum(x + 4), sum(x + 5) FROM (SELECT (k + 32743)::int2 x FROM t) u',
	'SELECT sum(x - 1), sum(x - 2), sum(x - 3) FROM (SELECT k - 2147483647 x FROM t) u');
agree("keys that others determine, and sums that differ by a constant: $_", "$much SET bifang.enable_group_rewrites = $_;", 'Vector|out of range|by zero', @rewritten) for qw(on off);
spills_less('enable_group_rewrites', 0.7, $_) for 'SELECT wide, wide - 1, wide - 2 FROM t GROUP BY 1, 2, 3',
	'SELECT id, ' . join(', ', map { "sum(wide + $_)" } 1 .. 6) . ' FROM t GROUP BY 1';
agree('averages that only look different as floats', $much, $whole,
	'SELECT k FROM close GROUP BY 1 ORDER BY sum(x) / count(*) * 3 / 7 DESC FETCH FIRST 2 ROWS WITH TIES');
agree('floats are added in one order when they spill', $little, $spilled, 'SELECT n, sum(f), avg(f) FROM bursts GROUP BY 1');

my @sets = (
	'SELECT k, count(DISTINCT wide), count(DISTINCT name) FILTER (WHERE id % 3 = 0), count(DISTINCT price) FROM t GROUP BY 1',
	'SELECT count(DISTINCT wide), count(DISTINCT upper(name)), count(DISTINCT few) FILTER (WHERE id < 0), count(*), min(name) FROM t',
	'SELECT name, count(DISTINCT CASE WHEN id < 99 THEN k END), count(DISTINCT name) FROM t GROUP BY 1',
	'SELECT few, count(DISTINCT wide), sum(odd) FILTER (WHERE id > 9), avg(odd), avg(id::float8), max(f), avg(f) FILTER (WHERE id < 0) FROM t GROUP BY 1',
	'SELECT count(DISTINCT wide), sum(id / 4::float8), avg(k::real), percentile_cont(0.5) WITHIN GROUP (ORDER BY k) FROM t',
	'SELECT label, count(DISTINCT wide), count(DISTINCT name) FROM t JOIN small USING (k) GROUP BY 1 HAVING count(DISTINCT name) > 5',
	'SELECT name, mode() WITHIN GROUP (ORDER BY k), mode() WITHIN GROUP (ORDER BY few DESC) FILTER (WHERE k > 5) FROM t GROUP BY 1',
	'SELECT few, count(DISTINCT (k, name)), count(DISTINCT (nullif(k, k), wide % 5, price)) FROM t GROUP BY 1',
	'SELECT count(DISTINCT (k, few)) FROM t',
	'SELECT mode() WITHIN GROUP (ORDER BY price), count(DISTINCT k), sum(k) FROM t');
# From PostgreSQL 16 on, the planner would sort by the row value, which only the executor can do.
my $unsorted = $node->pg_version >= 16 ? 'SET enable_presorted_aggregate = off;' : q{};
agree('sets of values', "$_ $unsorted", '^(?!.*one by one: [1-9]).*Vector Agg', @sets) for $little, $much;
agree('sets of values that are given one by one', "$little $unsorted", 'one by one: [1-9]',
	map { s/\ FROM\ t/, sum(big * 2.0) FROM t/xr } @sets);
agree('and without groups of our own', "$much SET bifang.vector_groups = off;", 'Vector Agg',
	'SELECT few, count(DISTINCT k), count(DISTINCT big) FILTER (WHERE k = 1), sum(price) FROM t GROUP BY 1');
agree('0 and -0 are one group', $much, 'Vector Agg', 'SELECT count(DISTINCT k) FROM t GROUP BY (id % 2 - 0.5)::float8 * 0');
agree('sums of quotients', $much, '^(?!.*one by one: [1-9]).*Vector Agg.*Threads',
	map { "SELECT id % 3000, sum($_), avg($_) FILTER (WHERE k > 9) FROM t GROUP BY 1" } 'price / 1.19', '-price / nullif(k, 1)', 'k / (price - 600.125)',
	'price * 0.0001 / (id * 7919)', 'wide / 100000 / 0.007', 'price * k / 100', '(id % 3) / 3.0', 'coalesce(nullif(price, 1), 0) / 7');
agree('and their limits', $much, 'Vector Agg|division by zero', map { "SELECT k, sum($_) FROM t GROUP BY 1 HAVING sum($_) > 0" } 'big / 0.3',
	'price / (k - 3)', 'price * 0.00000001 / (wide + 1)', '(id + 500000000) / CASE WHEN k = 1 THEN 0.00000007 ELSE 0.0003 END');
agree('subtotals do not hang on an estimate', $much, 'Vector Agg', 'SELECT wide, id, count(*) FROM t JOIN small USING (k) GROUP BY ROLLUP (1, 2)');
agree('floats in their order', $much, $whole, 'SELECT avg(f), variance(f), stddev(f) FILTER (WHERE k = 1) FROM t',
	'SELECT k, stddev_pop(f), avg(odd), var_samp(odd) FROM t GROUP BY 1');

my @spreads = qw(stddev stddev_pop variance var_pop);
my $exact = join ', ', map { "$_(k), $_(price) FILTER (WHERE id % 3 = 0), $_(big % 1000000)" } @spreads;
agree('variances of exact numbers to the last digit', $much, $whole,
	"SELECT k, $exact, count(DISTINCT few) FROM t GROUP BY 1", "SELECT id / 4 % 7000, $exact FROM t WHERE id % 9 < 4 GROUP BY ROLLUP (1)",
	"SELECT few, $exact, stddev(big), percentile_cont(0.5) WITHIN GROUP (ORDER BY f) FROM t GROUP BY 1",
	"SELECT $exact, count(DISTINCT k) FROM t WHERE price + id < 0");
agree('and those of floats beside a percentile', $much, $whole,
	'SELECT k, ' . join(', ', map { "$_(f), $_(odd), $_(f) FILTER (WHERE id < 9)" } @spreads) . ', avg(f), mode() WITHIN GROUP (ORDER BY k) FROM t GROUP BY 1');
agree('also far from zero', $much, $whole,
	'SELECT k, stddev(f + 1e11)::numeric(9,2), var_pop(5::float8), sum(big * 2.0), percentile_disc(0.5) WITHIN GROUP (ORDER BY id) FROM t GROUP BY 1');

agree('the sums of a subquery keep their scale through a join', $much, $whole,
	'SELECT n, sum(s), avg(s * 2), max(m) FROM large JOIN (SELECT k, sum(price * 1.5) s, min(price) + 1 m FROM t GROUP BY 1) g USING (k) GROUP BY 1');
my $groups = 'SELECT wide, count(*) c, sum(price) s, min(k) k, count(DISTINCT few) d FROM t GROUP BY 1';
agree('an aggregate takes the averages of a subquery', $much, 'Vector Agg.*Vector (Agg|Window|Unique)',
	'SELECT avg(a), sum(b), max(round(a, 1)) FROM (SELECT avg(price) a, avg(k) b FROM t GROUP BY wide) g WHERE round(b) IS DISTINCT FROM 3');
my @joined_groups = (
	"SELECT few, count(*), sum(c), sum(s), max(g.k), sum(d) FROM t JOIN ($groups) g USING (wide) GROUP BY 1",
	'SELECT count(*), count(c), sum(c) FROM t LEFT JOIN (SELECT name, count(*) c FROM t GROUP BY 1 HAVING min(k) > 2 ORDER BY 2) g USING (name)',
	'SELECT i, (SELECT sum(c) FROM t JOIN (SELECT id, count(*) c FROM large GROUP BY 1 ORDER BY 2) g USING (id) WHERE k + 0 > i) FROM generate_series(1, 3) i');
agree('a join takes the groups of a subquery', $much, 'Vector Join.*Vector Agg', @joined_groups);
agree('also into a file', q{SET work_mem = '100kB'; SET cpu_operator_cost = 0.02;}, $spilled, $joined_groups[0]);
agree('also where a sum outgrows its lane', $much, 'Vector Join',
	'SELECT n, sum(s) FROM large JOIN (SELECT k, sum(big * 99.5) s FROM t GROUP BY 1) g USING (k) WHERE id < 900 GROUP BY 1');
agree('floats are summed by a key that is a float', $much, 'Vector Agg', 'SELECT ceil(f / 1000), sum(f), stddev(f) FROM t WHERE f > 0 GROUP BY 1');

agree('groups feed another aggregate', $_, 'Vector Agg.*Vector (Agg|Window|Unique)',
	"SELECT c, count(*), avg(s), max(wide), count(k), sum(d) FROM ($groups HAVING count(*) > 1) q GROUP BY 1",
	'SELECT avg(c), count(DISTINCT m) FROM (SELECT name, count(f) c, max(k) m FROM t GROUP BY 1) q WHERE c < 9',
	'SELECT count(*), max(wide) FROM (SELECT DISTINCT wide, k FROM t) q',
	'SELECT count(*), count(a) FROM (SELECT wide, avg(f) a FROM t GROUP BY 1 ORDER BY 1) q WHERE a > 0 OR wide < 5',
	'SELECT k, sum(price), count(name) FROM (SELECT DISTINCT ON (wide) * FROM t ORDER BY wide, id DESC) q GROUP BY 1',
	'SELECT sum(price), max(n) FROM (SELECT price, row_number() OVER (PARTITION BY wide ORDER BY id) n FROM t) q WHERE n = 1',
	'SELECT g, (SELECT max(c) FROM (SELECT count(*) c FROM t WHERE k + 0 > g GROUP BY wide) q) FROM generate_series(1, 2) g')
  for $little, $much;
agree('also in each run of a sorted subquery', "$much SET enable_material = off;", 'Vector Agg.*Vector Unique',
	'SELECT g, c FROM generate_series(1, 3) g LEFT JOIN (SELECT count(*) c FROM (SELECT DISTINCT ON (wide) id FROM t ORDER BY wide, id) q) x ON c > g');
agree('also with large sums and limits', $much, 'Vector Agg',
	'SELECT sum(s * 2.0), count(*) FROM (SELECT sum(big) s FROM t GROUP BY wide) q',
	'SELECT sum(s), count(*) FROM (SELECT sum(big * 2.0) s FROM t GROUP BY wide) q',
	'SELECT min(s), sum(s) FROM (SELECT sum(coalesce(nullif(price, 1), 0)) s FROM t WHERE price = 1 GROUP BY wide) q',
	'SELECT max(c) FROM (SELECT count(*) c FROM t GROUP BY wide HAVING avg(k) > 20) q',
	'SELECT sum(c) FROM (SELECT count(*) c FROM t GROUP BY wide ORDER BY 1 LIMIT 5) q');

my $percentiles = join ', ', (map { "percentile_cont($_) WITHIN GROUP (ORDER BY f)" } 0, 0.37, 1),
  'percentile_cont(0.9) WITHIN GROUP (ORDER BY odd DESC) FILTER (WHERE id < 40)', 'percentile_disc(0.5) WITHIN GROUP (ORDER BY wide DESC)',
  'percentile_disc(0) WITHIN GROUP (ORDER BY price)', 'count(*)', 'avg(price)',
  'percentile_cont(ARRAY[0.5, 0.999, 0.0001]) WITHIN GROUP (ORDER BY id)', 'percentile_cont(0.2) WITHIN GROUP (ORDER BY id DESC)',
  'percentile_disc(ARRAY[1, 0.25]) WITHIN GROUP (ORDER BY price) FILTER (WHERE k = 1)';
agree('percentiles', $_, $whole, "SELECT $percentiles FROM t", "SELECT k, $percentiles FROM t GROUP BY 1",
	'SELECT name, percentile_cont(0.5) WITHIN GROUP (ORDER BY f) FROM t GROUP BY 1',
	'SELECT label, percentile_cont(0.5) WITHIN GROUP (ORDER BY price) FROM t JOIN small USING (k) GROUP BY 1') for $little, $much;
agree('percentiles of more values than fit', $little, $spilled,
	map { "SELECT percentile_cont($_) WITHIN GROUP (ORDER BY f), percentile_cont($_) WITHIN GROUP (ORDER BY n) FROM \"column\"" } 0.333337, 0.9);
agree('batches that go one by one', $little, 'one by one: [1-9]',
	'SELECT k, percentile_cont(0.3) WITHIN GROUP (ORDER BY f), percentile_cont(ARRAY[0.3, 1]) WITHIN GROUP (ORDER BY id), sum(big * 2.0), count(*) FROM t GROUP BY 1',
	'SELECT wide % 5000, sum(f), sum(big * 2.0) FROM t GROUP BY 1', 'SELECT k, sum(big * 2.0) FROM t GROUP BY 1 HAVING count(*) > 1500',
	'SELECT name, count(DISTINCT k), sum(big * 2.0) FROM t GROUP BY 1 HAVING count(DISTINCT k) > 2');
agree('unusual percentiles', $much, q{},
	'SELECT percentile_cont(1.5) WITHIN GROUP (ORDER BY f) FROM t', 'SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY few) FROM t',
	'SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY f), sum(DISTINCT k) FROM t',
	q{SELECT percentile_cont('{0.5,NULL}'::float8[]) WITHIN GROUP (ORDER BY f) FROM t},
	q{SELECT percentile_cont('[0:0]={0.5}'::float8[]) WITHIN GROUP (ORDER BY f) FROM t},
	'SELECT mode() WITHIN GROUP (ORDER BY odd) FROM t',
	'SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY f) FROM t GROUP BY ROLLUP (few)');

my @firsts = (
	'SELECT DISTINCT ON (k) k, id FROM t ORDER BY k, price DESC, id',
	'SELECT DISTINCT ON (few, k % 3) id FROM t WHERE big < 90 ORDER BY k % 3, few, f NULLS FIRST, id',
	'SELECT id, n FROM (SELECT id, row_number() OVER (PARTITION BY k ORDER BY f DESC NULLS LAST, id) n FROM t) q WHERE n <= 3',
	'SELECT id, n FROM (SELECT id, rank() OVER (PARTITION BY few ORDER BY k) n FROM t) q WHERE n = 1',
	'SELECT id FROM (SELECT id, row_number() OVER (ORDER BY wide, id) n FROM t) q WHERE 5 > n');
agree('the first rows of each group', $_, $whole, @firsts) for $little, $much;
agree('and without that', "$much SET bifang.vector_groups = off;", '^(?!.*Vector Unique)', $firsts[0]);
agree('windows that need all rows', $much, $whole,
	'SELECT * FROM (SELECT id, row_number() OVER w n, count(*) OVER (PARTITION BY k) FROM t WINDOW w AS (PARTITION BY k ORDER BY id)) q WHERE n = 1',
	'SELECT * FROM (SELECT id, row_number() OVER w n, lead(id) OVER w FROM t WINDOW w AS (PARTITION BY k ORDER BY id)) q WHERE n = 1',
	'SELECT * FROM (SELECT id, dense_rank() OVER (PARTITION BY few ORDER BY k) n FROM t) q WHERE n <= 2');
my $collation = sql(q{SELECT collname FROM pg_collation WHERE collname IN ('en-x-icu', 'default') ORDER BY 1 DESC LIMIT 1});
my @first = (
	@firsts[ 0, 1 ],
	"SELECT DISTINCT ON (wide) *, 100 / (id - 17000) FROM t WHERE id <> 17000 ORDER BY wide, few COLLATE \"$collation\" DESC, odd, id",
	'SELECT * FROM (SELECT name, few, big, row_number() OVER (PARTITION BY wide ORDER BY f DESC NULLS LAST, wide, id) n FROM t) q WHERE n < 2',
	'SELECT * FROM (SELECT name, k, row_number() OVER (PARTITION BY name, k) + 0 m, row_number() OVER (PARTITION BY name, k) n FROM t) q WHERE n = 1',
	'SELECT * FROM (SELECT id, label, row_number() OVER (PARTITION BY name ORDER BY label, id DESC) n FROM t JOIN guarded USING (k)) q WHERE 1 >= n');
agree('the first row of each group is picked', $_, $whole, @first) for $little, $much;
agree('also among rows that go one by one', $little, 'One by One: [1-9]',
	'SELECT DISTINCT ON (wide) id FROM t WHERE big * 2.0 > 3 ORDER BY wide, k DESC, id',
	'SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY few ORDER BY f, id) n FROM t WHERE big * 2.0 > 3) q WHERE n = 1');
agree('other bounds and ranks', $much, 'Vector Window|One-Time',
	map { "SELECT id FROM (SELECT id, $_->[0]() OVER (PARTITION BY wide ORDER BY $_->[1]) n FROM t) q WHERE $_->[2]" }
	  [ 'row_number', 'id', 'n < 1' ], [ 'row_number', 'id', 'n = 2' ], [ 'row_number', 'id', 'n > 1' ], [ 'rank', 'few', 'n = 1' ]);
for my $by ('"C"', "\"$collation\"")
{
	my $extremes = "min(name COLLATE $by), max(name COLLATE $by) FILTER (WHERE id % 9 = 0), max(few COLLATE $by), count(*)";

	agree("the least and greatest texts under $by", $_, 'Vector Agg',
		map { "SELECT $extremes FROM t $_" } 'GROUP BY k', 'GROUP BY wide', 'WHERE k + 0 > 1', 'JOIN small USING (k) GROUP BY label',
		'WHERE big * 2.0 > 3 GROUP BY k') for $little, $much;
}
agree("the first texts under $collation", $much, 'Vector Sort',
	map { "SELECT id FROM t ORDER BY $_, id LIMIT 20" } map { ("$_ COLLATE \"$collation\"", "$_ COLLATE \"$collation\" DESC") } 'name', 'few');

agree('the larger side of a join is filtered', $_, 'Vector Join.*(by runtime filter|Pushed Filter): [1-9]',
	'SELECT count(*), sum(price) FROM t WHERE k = 5 AND EXISTS (SELECT FROM large x WHERE x.id = t.id AND x.n <> t.k % 7)',
	'SELECT sum(big * 2.0) FROM t WHERE id BETWEEN 16000 AND 18000 AND NOT EXISTS (SELECT FROM large x WHERE x.id = t.id AND x.n = 1 - t.k)')
  for $little, $much;
my $left = 'SELECT few, count(*), sum(n) FROM t LEFT JOIN large x ON x.id = nullif(t.id, 9) AND x.k = t.k WHERE t.price < 99 GROUP BY 1';
agree('also that of a left join', $little, 'Vector Join.*by runtime filter: [1-9]', $left);
agree('which is turned around if the small side fits', $much, 'Join Type: "Right"|Hashed Input: "first"', $left);
agree('a join in files', $little, $spilled,
	'SELECT few, count(*), sum(x.n), count(label) FROM t LEFT JOIN large x USING (id) LEFT JOIN small s ON s.k = t.k + x.n GROUP BY 1');
my $chain = 'FROM t LEFT JOIN (TABLE large OFFSET 0) x USING (id) LEFT JOIN (TABLE large OFFSET 0) y ON y.id = coalesce(x.id + x.n, 5)';
agree('one join in files on another', $little, "$spilled.*$spilled",
	"SELECT few, x.n, count(*), sum(y.n), max(name) $chain GROUP BY 1, 2", "SELECT sum(big * 2.0), sum(x.n) $chain");
agree('with a condition that goes one by one', $little, "$spilled.*$spilled",
	'SELECT count(*), sum(x.n) ' . $chain =~ s/USING\ \(id\)/ON x.id = t.id AND t.big * 2.0 > x.n/xr);
agree('a right join keeps NULL keys', $much, $whole, 'SELECT s.k, count(*), count(id) FROM small s LEFT JOIN t USING (k) GROUP BY 1');
agree('also above a join in files', $little, $spilled,
	'SELECT s.k, count(*), sum(n) FROM small s LEFT JOIN (t JOIN (TABLE large OFFSET 0) x USING (id)) ON s.k = (t.id + x.n) % 20000 GROUP BY 1');
agree('a guess of one row makes no nested loop', $much, '^(?!.*Nested Loop).*Vector Join',
	'SELECT c.n, count(*) FROM t LEFT JOIN h.small s ON s.k = t.id LEFT JOIN h.column c ON c.n = t.k + coalesce(s.k, 0) AND c.f + 0 = c.f'
	  . ' AND c.n + 0 = c.n WHERE s.label IS NULL AND t.id % 1000 = 8 GROUP BY 1');
agree('a hashed subplan', "$much SET bifang.subquery_joins = off;", 'Vector Agg',
	'SELECT few, count(*) FROM t WHERE k NOT IN (SELECT k FROM guarded WHERE k < 9) GROUP BY 1',
	'SELECT label, sum(price) FROM t JOIN small USING (k) WHERE big NOT IN (SELECT k FROM small WHERE k > 9) GROUP BY 1');
agree('labels of char(n) and enums', $much, 'Vector Join',
	'SELECT label, size, count(DISTINCT label), count(*) FROM t JOIN padded USING (k) GROUP BY 1, 2, k % 2 HAVING count(*) > 5000');
agree('other padded texts', $much, 'Vector Join', 'SELECT count(*) FROM t JOIN padded USING (k) GROUP BY ragged HAVING count(*) > 9000');
agree('values without columns reach the threads', $much, 'Vector Agg.*Threads',
	'SELECT k, count(*) FROM large WHERE id + n > (SELECT max(k) FROM small) GROUP BY 1',
	q{SELECT count(*) FROM t WHERE price > length(current_user) OR few = current_user::text COLLATE "default"});

my @correlated = (
	q{SELECT id FROM t JOIN small s USING (k) WHERE label = 'label 1' AND price < (SELECT 0.1 * avg(price) FROM t u WHERE u.k = s.k) AND id < 300},
	q{SELECT k FROM guarded g WHERE label <> 'label 0' AND k * 99.0 < (SELECT max(price) + min(id) FROM t WHERE t.k = g.k AND id > 9)},
	q{SELECT id FROM t WHERE id < 500 AND k IN (SELECT k FROM small WHERE k < 9) AND (SELECT sum(n) FROM large x WHERE t.id = x.id AND x.k = t.k) > 2},
	q{SELECT id FROM v WHERE id < 90 AND price > (SELECT 1.5 * avg(price) FROM v u WHERE u.k = v.k)});
agree('a correlated aggregate is joined', $much, '^(?!.*SubPlan)', @correlated);
agree('and without that', "$much SET bifang.subquery_joins = off;", 'SubPlan', $correlated[1]);
agree('also if an empty subquery counts, or the condition can fail', $much, '^(?!.*SubPlan)',
	(map { "SELECT k FROM small s WHERE $_" } '(SELECT count(*) FROM t WHERE t.k = s.k) = 0', '(SELECT max(id) FROM t WHERE t.k = s.k) > 5 OR k > 25',
		'k = 5 AND 100 / (SELECT max(k) - 2 FROM t WHERE t.k = s.k) > 0'),
	'SELECT k, (SELECT count(DISTINCT few) + 1 FROM t WHERE t.k = s.k), (SELECT sum(price) / count(*) FROM v WHERE v.k = s.k) FROM small s WHERE k > 9',
	'SELECT s.k, g.k, (SELECT min(name) FROM t WHERE t.k = g.k) m FROM small s FULL JOIN guarded g ON g.k = s.k + 1 ORDER BY m, 1, 2');
agree('a LIMIT keeps a subquery among the results', $much, 'SubPlan', 'SELECT id, (SELECT sum(n) FROM large x WHERE x.id = t.id) FROM t ORDER BY id LIMIT 1');
agree('NOT IN raises no error for an empty list', $little, 'SubPlan', 'SELECT count(*) FROM small WHERE 9 / (k - 1) NOT IN (SELECT id FROM large WHERE id + 0 > n + 99999)');
agree('every equality of a join is a key', "$much SET statement_timeout = '20s';", 'Vector Join',
	map { "SELECT count(*), sum(b.id) FROM large a JOIN large b ON a.n = b.n AND $_" } 'a.id::float8 = b.id::real', 'a.id::char(9) = b.id::char(9)',
	'a.id::char(9) = b.id::char(7)', 'a.id / 3.0 = b.id / 3.00');
agree('unless it can only be merged', $much, 'Merge Cond',
	map { "SELECT count(*) FROM t a JOIN t b ON a.k = b.k AND $_" } 'a.id::money = b.id::money', q{date '2000-01-01' + a.id = (date '2000-01-01' + b.id)::timestamp});
agree('NOT IN is an anti join', $little, '^(?!.*"SubPlan).*[Aa]nti',
	map { "SELECT count(*), sum(id) FROM t WHERE $_" } 'k NOT IN (SELECT id FROM large)', 'k * 2.0 NOT IN (SELECT id FROM large WHERE id > 9)',
	'k NOT IN (SELECT id FROM large WHERE id > n + 99999)', 'price NOT IN (SELECT k FROM v WHERE k > 9)');
agree('unless the subquery can fail for other keys', $much, 'SubPlan', map { "SELECT k FROM small s WHERE $_" }
	'k = 1 AND (SELECT sum(100 / (t.k - 2)) FROM t WHERE t.k = s.k) < 0', 'k = 1 AND (SELECT max(100 / (t.k - 2)) FROM t WHERE t.k = s.k AND id > s.k) < 0',
	'k < 3 AND 0 < (SELECT (SELECT max(id) + s.k FROM t WHERE t.k = g.k) FROM guarded g WHERE g.k = 1)',
	'k = 1 AND (SELECT sum(x) FROM (SELECT k, 100 / (k - 2) x FROM t) u WHERE u.k = s.k) < 0',
	'k = 1 AND (SELECT sum(id) FROM t WHERE t.k = s.k AND 100 / (t.k - 2) < 0) > 0');

SKIP:
{
	skip 'the server has no JIT', 3 if sql('SET jit = on; SELECT pg_jit_available()') ne 't';
	my $jit = 'SET jit = on; SET jit_above_cost = 300;';
	my @spared = ('SELECT id, sum(n) FROM large GROUP BY 1 HAVING count(*) > 2 ORDER BY 2', 'SELECT * FROM large WHERE k > n ORDER BY id LIMIT 5');

	agree('work on vectors does not start JIT', $jit, '^(?!.*JIT)', @spared);
	agree('unless that is switched off', "$jit SET bifang.spare_jit = off;", 'JIT', $spared[1]);
	agree("and the executor's work does", $jit, 'JIT', 'SELECT count(*) FROM (SELECT json_agg(n)::text x FROM large GROUP BY id) w WHERE length(x) > 9');
}

sub error_of { my ($sql) = @_; return ($node->psql('utf8', $sql))[2]; }
like(error_of("\\set VERBOSITY verbose\n$little SET bifang.cores = 2; SET temp_file_limit = '200kB'; SET search_path = l; $many[0]"),
	qr/53400:.*exceeds\ "?temp_file_limit/x, 'temp_file_limit holds');
like(error_of("$little SET statement_timeout = '300ms'; SELECT a.id, b.id FROM l.t a JOIN l.t b USING (k) GROUP BY 1, 2 HAVING count(*) > 1"),
	qr/statement\ timeout/x, 'spilling threads are cancelled');
is(sql('SELECT count(*) FROM pg_ls_tmpdir()'), '0', 'and leave no file');
$node->stop;
done_testing();
