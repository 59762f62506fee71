# With default settings, ordinary queries that run a part several times, leave a column unused, or reach a limit of the engine give
# what the same queries give on heap tables.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('reruns', fsync => 'off', jit => 'off', log_statement => 'none', restart_after_crash => 'on',
	init => [ extra => [qw(-E UTF8 --locale C.UTF-8)] ]);

sub output_of
{
	my ($sql, $schema) = @_;
	my (undef, $out, $err) = outcome($node, 'SET search_path = ' . ($schema // 'l') . ", public; $sql");

	return ($out . $err =~ s/\A.*?(?=ERROR)//rsx) =~ s/\n/, /grx;
}

$node->safe_psql('postgres', <<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.sales AS SELECT g AS id, g % 500 AS buyer, g % 5 AS till, (g * 13 % 800)::numeric(9,2) AS price, date '2025-03-01' + g % 200 AS day,
	timestamptz '2025-03-01 00:00Z' + g % 48 * interval '1 hour' AS at, CASE WHEN g % 80 = 0 THEN 'none' ELSE g::text END AS ref FROM generate_series(1, 16000) g;
CREATE TABLE h.returns AS SELECT g AS sale, g % 500 AS buyer, date '2025-03-01' + g % 200 + g % 4 / 2 + g % 4 / 3 AS day FROM generate_series(1, 4000) g;
CREATE TABLE h.tags AS SELECT g AS id, g::text COLLATE "C" AS a, g::text COLLATE "POSIX" AS b FROM generate_series(1, 16000) g;
SELECT FROM unnest('{sales,returns,tags}'::text[]) t, bifang.copy_table('lake', 'l.' || t, ('h.' || t)::regclass);
SELECT FROM unnest('{l.sales,l.returns,l.tags}'::regclass[]) t, bifang.flush(t);
CREATE TABLE buyers AS SELECT generate_series(0, 499) AS id;
CREATE TABLE unwanted AS SELECT 'none' AS ref;
CREATE TABLE zones AS SELECT unnest('{UTC,Pacific/Honolulu,Asia/Tokyo}'::text[]) AS zone;
CREATE SEQUENCE calls;
CREATE FUNCTION only_buyer(int) RETURNS int LANGUAGE plpgsql STABLE AS $$BEGIN RETURN (SELECT id FROM buyers); END$$;
CREATE FUNCTION first_buyer() RETURNS int LANGUAGE plpgsql STABLE AS $$BEGIN RETURN (SELECT min(id) - 1 FROM buyers); END$$;
CREATE FUNCTION use_zone(zone text) RETURNS text LANGUAGE plpgsql AS $$BEGIN EXECUTE format('SET TIME ZONE %L', zone); RETURN zone; END$$;
CREATE FUNCTION numbered() RETURNS TABLE (id int, n int, ref text) LANGUAGE sql STABLE AS 'SELECT id, ref::int, ref FROM h.sales';
CREATE FUNCTION counted_seven() RETURNS int LANGUAGE plpgsql STABLE AS $$BEGIN PERFORM nextval('calls'); RETURN 7; END$$;
ANALYZE; ANALYZE l.sales, l.returns, l.tags;
SQL

sub counting { my ($sql) = @_; return "SELECT setval('calls', 1) > 1; $sql; SELECT currval('calls') - 1"; }

sub in_zones
{
	my ($setter, $query) = @_;
	return "SELECT ($query) FROM (SELECT $setter AS z FROM zones OFFSET 0) o";
}

my $pivot = sub { my ($n, $call) = @_; 'SELECT md5(p::text) FROM (SELECT ' . join(', ', map { "$call FILTER (WHERE buyer = $_)" } 1 .. $n) . ' FROM sales WHERE id < 3000) p' };
my $cleaned = 'SELECT a.id, b.id FROM y a, y b WHERE a.n = 5 AND b.n = 6';

# Returns cases in which a CTE's condition protects a cast from its readers' conditions. A short NOT IN stays a condition of the scan.
# NOT EXISTS becomes a join, so a condition that moved into the CTE would be tested before it.
sub guarded_ctes
{
	my ($name, $guard) = @_;
	my @equated = (
		'v JOIN buyers b ON b.id = m', 'v LEFT JOIN buyers b ON b.id = m', 'v, buyers c, buyers b WHERE b.id = c.id AND c.id = m', 'buyers b WHERE b.id IN (SELECT m FROM v)',
		'buyers b, LATERAL (SELECT FROM v WHERE m = b.id) l', 'v, LATERAL (SELECT id FROM buyers WHERE id = v.m) b', '(SELECT id, id AS same FROM buyers) b JOIN v ON same = m',
		'v, buyers b GROUP BY b.id, m HAVING b.id = m', 'buyers b, v WHERE NOT b.id <> m');
	my $view = "v AS (SELECT id, ref::int AS m FROM sales s WHERE $guard)";
	my $readers = 'SELECT a.id, b.id FROM y a, y b WHERE a.n = 5 AND b.n = 5';

	return (
		[ "$name in a CTE that casts", "WITH y AS (SELECT id, ref::int AS n FROM sales s WHERE $guard) $cleaned", '5|6' ],
		[ "$name in a CTE that casts in VALUES", "WITH y AS (SELECT id, n FROM sales s, LATERAL (VALUES (ref::int)) v (n) WHERE $guard) $cleaned", '5|6' ],
		[ "$name in a CTE that casts in a function", "WITH y AS (SELECT id, n FROM numbered() s JOIN sales USING (id) WHERE $guard) $cleaned", '5|6' ],
		map { [ "$name in a CTE whose column is equated with a cast: $_", "WITH $view, y AS (SELECT b.id, b.id AS n FROM $_) $readers", '5|5' ] } @equated);
}

# The name, the query, and its output if that is short.
my @cases = (
	[ 'an unused volatile column', counting(q{SELECT count(*) FROM (SELECT nextval('calls') FROM sales WHERE till = 1) s}), 'f, 3200, 3200' ],
	[ 'an unused volatile subquery', counting(q{SELECT count(*) FROM (SELECT (SELECT nextval('calls')) FROM sales) s}), 'f, 16000, 1' ],
	[ 'an unused volatile column beside unnest', counting(q{SELECT count(*) FROM sales, LATERAL (SELECT e, nextval('calls') FROM unnest(ARRAY[id]) e) u}), 'f, 16000, 16000' ],
	[ 'a volatile subquery in a condition below a join', counting(q{SELECT count(*) FROM sales s JOIN buyers USING (id) WHERE CASE WHEN s.id = 9000 THEN (SELECT nextval('calls')) > 0 ELSE true END}),
		'f, 499, 1' ],
	[ 'a volatile subquery in a lower join', counting(q{SELECT count(*) FROM (SELECT s.id FROM sales s JOIN sales r ON r.id = s.id
		AND CASE WHEN s.id + r.till > 9000 THEN (SELECT nextval('calls')) > 0 ELSE true END OFFSET 0) s JOIN buyers USING (id)}), 'f, 499, 1' ],
	[ 'the first rows of a volatile CTE', counting(q{WITH c AS (SELECT nextval('calls') FROM sales) SELECT count(*) FROM (TABLE c LIMIT 3) f}), 'f, 3, 3' ],
	[ 'a parameter in the hashed key', 'SELECT n FROM generate_series(0, 2) d, LATERAL (SELECT count(*) n FROM sales s JOIN returns r ON r.sale = s.id AND s.day = r.day - d) j',
		'2000, 1000, 1000' ],
	[ 'a parameter in the key of a heap table', 'SELECT (SELECT count(*) FROM sales s JOIN buyers b ON s.buyer = b.id * d) FROM generate_series(1, 3) d', '16000, 8000, 5344' ],
	[ 'a parameter in a hashed subquery that two inputs share',
		'SELECT (SELECT count(*) FROM (SELECT id, till FROM sales UNION ALL SELECT id, till FROM h.sales) s WHERE till = 0 OR id IN (SELECT sale * d FROM returns)) FROM generate_series(4, 6) d' ],
	[ 'a volatile subquery below the first rows',
		counting(q{SELECT id FROM (SELECT id, CASE WHEN id = 9000 THEN (SELECT nextval('calls')) END n FROM sales JOIN buyers b (buyer) USING (buyer)) s ORDER BY id, n LIMIT 1}), 'f, 1, 1' ],
	[ 'a parameter that ends a window',
		'SELECT c FROM generate_series(1, 3) n, LATERAL (SELECT count(*) c FROM (SELECT row_number() OVER (PARTITION BY till ORDER BY id) r FROM sales) w WHERE r <= n) x', '5, 10, 15' ],
	[ 'random rows in each run',
		'SELECT count(DISTINCT a) FROM generate_series(1, 3) g, LATERAL (SELECT sum(id * 1000003::int8 + id * id) a FROM (SELECT id FROM sales ORDER BY random() LIMIT 100) o WHERE g > 0) s', 3 ],
	[ 'extremes of numerics of two scales', 'SELECT min(p), max(p), max(day) FROM (SELECT price p, day FROM sales UNION ALL SELECT buyer, day FROM returns) u', '0|799.00|2025-09-18' ],
	[ 'a total behind a fixed key', 'SELECT till, count(DISTINCT buyer) FROM sales WHERE till = 3 GROUP BY ROLLUP (till) ORDER BY till', '3|100, |100' ],
	[ 'a subtotal behind a fixed key', 'SELECT till, day, count(DISTINCT buyer) FROM sales WHERE till = 3 GROUP BY ROLLUP (till, day) ORDER BY till, day OFFSET 39' ],
	[ 'subtotals of equated keys', q{SET work_mem = '64kB'; SELECT s.buyer, b.id, count(DISTINCT day) FROM sales s JOIN buyers b ON b.id = s.buyer GROUP BY ROLLUP (1, 2) ORDER BY 1, 2 LIMIT 5} ],
	guarded_ctes('NOT IN', 's.ref NOT IN (TABLE unwanted)'),
	guarded_ctes('NOT EXISTS', 'NOT EXISTS (SELECT FROM unwanted u WHERE u.ref = s.ref)'),
	[ 'NOT IN before a cast', 'SELECT count(*) FROM sales WHERE ref NOT IN (TABLE unwanted) AND ref::int = 5', 1 ],
	[ 'NOT IN in a view that casts', 'SELECT count(*) FROM (SELECT ref::int AS m FROM sales WHERE ref NOT IN (TABLE unwanted)) v WHERE m < 5', 4 ],
	[ 'a CTE over a view that cleans its rows', "WITH v AS (SELECT id, ref::int AS n FROM sales s WHERE NOT EXISTS (SELECT FROM unwanted u WHERE u.ref = s.ref)),
		y AS (SELECT id, n FROM v JOIN buyers USING (id) UNION ALL SELECT 0, 0) $cleaned", '5|6' ],
	[ 'an aggregate of an outer query', 'SELECT count(*) FROM (SELECT FROM sales s GROUP BY till HAVING EXISTS
		(SELECT FROM buyers b WHERE b.id < 5 AND min(s.id) < (SELECT max(sale) FROM returns r WHERE r.buyer = b.id))) g', 5 ],
	[ 'a pivot beyond the limit', $pivot->(1100, 'sum(price)') ],
	[ 'pivots at the limit', join q{;}, $pivot->(396, 'sum(coalesce(price, 0))'), $pivot->(198, 'regr_count(id, till)'), $pivot->(198, 'stddev(price)') ],
	map({ [ "moments of floats near $_", "SELECT round(corr(x, y) * 1e6), regr_r2(x, y) IS NULL, regr_slope(x, y)::real FROM (SELECT id * ${_}::float8 x, till * ${_}::float8 y FROM sales) f" ] } qw(1e100 1e-100)),
	[ 'an average that underflows', q{SELECT avg(CASE id WHEN 1 THEN '5e-324'::float8 ELSE 0 END) FROM sales}, 0 ],
	[ 'the variance of huge numerics', 'SELECT variance(x) FROM (SELECT 9e131071 + id % 2 AS x FROM sales WHERE id % 4000 < 2 OFFSET 0) s' ],
	[ 'a subquery that no row reaches', 'SELECT count(*) FROM sales WHERE till > 4 AND buyer = (SELECT id FROM buyers)', 0 ],
	[ 'a division that no row reaches', 'SELECT count(*) FROM sales WHERE till > 4 AND buyer = (SELECT max(1 / (sale - 9)) FROM returns)', 0 ],
	[ 'a subquery that a row reaches', 'SELECT count(*) FROM sales WHERE till > 3 AND buyer = (SELECT id FROM buyers)', 'ERROR:  more than one row returned by a subquery used as an expression' ],
	[ 'a function that no row reaches', 'SET plan_cache_mode = force_generic_plan; PREPARE p(int) AS SELECT count(*) FROM sales WHERE till > 4 AND buyer = only_buyer($1); EXECUTE p(0)', 0 ],
	[ 'a pair behind the first match', 'SELECT count(*) FROM buyers b WHERE EXISTS (SELECT FROM returns r WHERE r.buyer = b.id AND 100 / (r.sale - 3000) < b.id + 200)', 500 ],
	[ 'an equality without a collation', 'SELECT (SELECT count(*) FROM tags y WHERE y.a = x.b) FROM tags x WHERE id + 0 < 0', q{} ],
	map {
		([ "a sum after $_", in_zones($_, 'SELECT sum(extract(day FROM at)) FROM sales WHERE length(z) > 0') ],
			[ "a condition after $_", in_zones($_, q{SELECT count(*) FROM sales WHERE at::date = '2025-03-02' AND extract(hour FROM at) < 12 AND id % 48 < 30 AND length(z) > 0}) ])
	} q{set_config('timezone', zone, true)}, 'use_zone(zone)');

for my $case (@cases)
{
	my ($name, $sql, $expected) = @{$case};
	my $of_heap = output_of($sql, 'h');

	is(output_of($sql), $of_heap, $name);
	ok(defined $expected ? $of_heap eq $expected : $of_heap !~ /ERROR/x, "$name: the heap's answer") or diag($of_heap);
}

SKIP:
{
	skip 'the server has no ICU', 1 if output_of(q{CREATE COLLATION public.ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false)}) ne q{};
	my $sql = q{WITH y AS (SELECT (ARRAY['abc', 'ABC'])[1 + id % 2] COLLATE ci AS w, count(*) FROM sales GROUP BY 1)
		SELECT a.count FROM y a, y b WHERE a.w = 'ABC' COLLATE "C" AND b.w = 'ABC' COLLATE "C"};
	is(output_of($sql), 16_000, 'a condition does not split the groups of a CTE');
}

like(output_of("EXPLAIN ANALYZE SELECT * FROM sales WHERE till > 0 AND buyer = $_"), qr/Files\ Pruned:\ by\ bounds=1/x, "$_ prunes behind a condition")
	for '(SELECT -id FROM buyers WHERE id = 7)', '(SELECT -sale / (sale - 5) FROM returns WHERE sale = 7)', 'first_buyer()';
like(output_of('EXPLAIN WITH y AS (SELECT till, sum(price / 2) FROM sales GROUP BY 1) SELECT * FROM y a, y b WHERE a.till = 1 AND b.till = 2'), qr/Pushed\ Filter/x,
	'a condition on a plain column still moves into a CTE');
like(output_of(q{EXPLAIN SELECT till, count(DISTINCT buyer) FROM sales WHERE till = 3 GROUP BY ROLLUP (till) ORDER BY till}), qr/Vector\ Aggregate/x, 'the total is on vectors');

# Each step uses its input's column three times. Without a bound, 40 steps would never end.
for my $step ('CASE WHEN x > 1 THEN x - 1 ELSE x + 1 END AS x FROM @ s OFFSET 0', 'CASE WHEN x > 5 THEN x - 1 ELSE x + lag(id) OVER (PARTITION BY till ORDER BY id) END AS x FROM @ s')
{
	my $chain = '(SELECT id, till, price AS x FROM sales WHERE id < 4000)';

	$chain = '(SELECT id, till, ' . ($step =~ s/@/$chain/rx) . ')' for 1 .. $ENV{STEPS} // 40;
	is(output_of("SET statement_timeout = '5min'; SELECT sum(x) FROM $chain c"), output_of("SELECT sum(x) FROM $chain c", 'h'), 'a chain of subqueries');
}
my $steps = '(SELECT id, till AS n FROM sales WHERE id < 9)';

$steps = "(SELECT id, CASE WHEN n > 9 THEN n ELSE coalesce(n, n) END AS n FROM $steps s OFFSET 0)" for 1 .. $ENV{STEPS} // 40;
is(output_of("WITH y AS $steps SELECT count(*) FROM y a, y b WHERE a.n = 1 AND b.n = 2"), 4, 'a chain of subqueries in a CTE');

my $nested = 'SELECT counted_seven()';

$nested = "SELECT id FROM sales WHERE till >= 0 AND id = ($nested)" for 1 .. 8;
my (undef, $found, $calls) = split /,\ /x, output_of(counting($nested));

ok($found == 7 && $calls <= 9, 'each level of nested subqueries adds one run at most') or diag("$found, $calls");
unlike(slurp_file($node->logfile), qr/WARNING:\ \ (?:detected\ write|problem\ in\ alloc)|terminated\ by\ signal/x, 'no memory was overwritten');
done_testing();
