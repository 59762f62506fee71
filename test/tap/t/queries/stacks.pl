# Each operator on each other one gives what heap twins give, with much memory and with 64 kB, and no node of the executor stands between them.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('stacks', fsync => 'off', log_statement => 'none', jit => 'off', 'bifang.thread_rows_min' => 0);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', "SET client_min_messages = warning; $sql"); }

# l.parts has a lake partition and a heap partition. l.t has deleted rows and live ones.
sql(<<'SQL');
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.t AS SELECT g AS id, nullif(r % 1201, 0) AS k, nullif(r % 5000 / 4.0, 1)::numeric(12,2) AS v,
	nullif(repeat('s', r % 60) || r % 997, '5') AS s FROM generate_series(1, 5000) g, abs(hashint4(g)) r;
CREATE TABLE h.parts AS SELECT id * 2 AS id, k, v, s FROM h.t WHERE id <= 3000;
CREATE TABLE h.docs AS SELECT g AS id, round(g % 50 / 8.0, g % 4) + (g = 77)::int * 1e30 AS n, (g * 1e28 / 7)::numeric(38,6) AS wide,
	('{"a": {"b": ' || g % 9 || '.50, "c": "é\n' || g || '"}, "d": [' || g || ', null], "e": "' || CASE WHEN g = 9 THEN '\u0041' ELSE 'x' END || '"}') AS doc
	FROM generate_series(1, 3000) g;
SELECT bifang.copy_query('lake', 'l.t', 'SELECT * FROM h.t WHERE false');
SELECT bifang.set_property('l.t', 'write.parquet.row-group-limit', '700');
INSERT INTO l.t SELECT * FROM h.t WHERE id <= 4500;
SELECT bifang.copy_query('lake', 'l.old', 'SELECT * FROM h.parts WHERE id < 5000'), bifang.copy_table('lake', 'l.docs', 'h.docs');
SELECT bifang.flush('l.t'), bifang.flush('l.old'), bifang.flush('l.docs');
INSERT INTO l.t SELECT * FROM h.t WHERE id > 4500;
DELETE FROM l.t WHERE id % 101 = 0; DELETE FROM h.t WHERE id % 101 = 0;
CREATE TABLE l.parts (LIKE h.parts) PARTITION BY RANGE (id);
ALTER TABLE l.parts ATTACH PARTITION l.old FOR VALUES FROM (0) TO (5000);
CREATE TABLE l.recent PARTITION OF l.parts DEFAULT;
INSERT INTO l.parts SELECT * FROM h.parts WHERE id >= 5000;
-- Without this index, the twins of top_join would take most of the time.
CREATE INDEX ON h.parts (k, id);
ANALYZE;
ANALYZE l.t, l.old, l.docs;
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT count(*) || '' '' || sum(hashtext(q::text)) FROM q', query) INTO result;
	RETURN result;
END $$;
CREATE FUNCTION plan(query text, run bool DEFAULT true) RETURNS text LANGUAGE plpgsql SET search_path = l, public AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE %s, FORMAT yaml) %s', run::text, query) INTO result;
	RETURN result;
END $$;
CREATE DOMAIN amount AS numeric(8,2);
CREATE TABLE listed AS SELECT generate_series(1, 6000) AS id;
CREATE INDEX ON listed (id);
ANALYZE listed;
CREATE TABLE twins (name text, query text, answer text);
SQL

# Each takes the columns id, k, v and s of the relation @, and gives such columns. Equal rows may come in any order.
my %operators = (
	filter => 'SELECT id, k + 1, v * 2, upper(s) FROM @ a WHERE id % 7 > 0',
	append => 'SELECT * FROM @ a UNION ALL SELECT * FROM parts',
	join => 'SELECT a.id, p.k, a.v + p.v, p.s FROM @ a JOIN parts p USING (id)',
	full_join => 'SELECT coalesce(a.id, p.id), a.k, p.v, a.s FROM parts p FULL JOIN @ a ON a.id = p.id AND a.k <> p.k',
	anti_join => 'SELECT * FROM @ a WHERE NOT EXISTS (SELECT FROM parts p WHERE p.k = a.k AND p.id < a.id / 4)',
	mark_join => 'SELECT * FROM @ a WHERE id % 2 = 0 OR k IN (SELECT k FROM parts WHERE id < 900)',
	top_join => 'SELECT a.id, p.k, p.v, a.s FROM @ a LEFT JOIN LATERAL (SELECT k, v FROM parts WHERE k = a.k AND id <= a.id ORDER BY id DESC LIMIT 1) p ON true',
	aggregate => 'SELECT max(id), count(DISTINCT k)::int, sum(v), s FROM @ a GROUP BY s, id % 3',
	rollup => 'SELECT min(id), k, round(avg(v), 2), max(s COLLATE "C") COLLATE "default" FROM @ a GROUP BY ROLLUP (k, id % 2)',
	list => q{SELECT min(id), k, sum(DISTINCT v), left(string_agg(s, '' ORDER BY s), 99) FROM @ a GROUP BY k},
	first_rows => 'SELECT DISTINCT ON (k, id % 2) * FROM @ a ORDER BY k, id % 2, id, v, s',
	sort => 'SELECT * FROM @ a ORDER BY s, v DESC, id, k OFFSET 10',
	top => 'SELECT * FROM @ a ORDER BY k DESC FETCH FIRST 1500 ROWS WITH TIES',
	window => 'SELECT id, rank() OVER w::int, sum(v) OVER (w ROWS 2 PRECEDING), lag(s) OVER w FROM @ a WINDOW w AS (PARTITION BY k % 9 ORDER BY id, k, v, s)',
	except => 'SELECT * FROM @ a EXCEPT ALL SELECT * FROM t WHERE id % 3 = 0',
	intersect => 'SELECT id / 2, k / 9000, 0.5, lower(left(s, 1)) FROM @ a INTERSECT SELECT id / 2, k / 9000, 0.5, left(s, 1) FROM parts',
	cte => 'WITH c AS MATERIALIZED (SELECT * FROM @ a) SELECT * FROM c WHERE k < 500 UNION ALL SELECT * FROM c WHERE k > 400 AND id > 99',
	unnest => 'SELECT u, k, v, s FROM @ a, unnest(ARRAY[id, -id]) u');

sub on { my ($name, $input) = @_; return '(' . ($operators{$name} =~ s/@\ a/$input a (id, k, v, s)/xr) . ')'; }

my %queries = (
	'numerics of any scale' => 'SELECT id % 5, sum(n), avg(n), max(n + id * 10), sum(n * wide), min(wide), avg(wide), count(DISTINCT n) FROM docs GROUP BY 1',
	'numerics as keys' => 'SELECT a.id, b.wide FROM docs a JOIN docs b ON a.n = b.n AND b.id < 60 ORDER BY a.n, 1, 2 LIMIT 500',
	'members of JSON' => q{SELECT doc::jsonb ->> 'e', sum((doc::jsonb -> 'a' ->> 'b')::numeric), max(doc::jsonb #>> '{a,c}'), count(doc::json ->> 'z'),
		sum((doc::jsonb -> 'd' ->> 0)::int), count(doc::jsonb -> 'd' ->> 1), min(doc::jsonb ->> 'd') FROM docs GROUP BY 1},
	'a join without NULLs of its own' => 'SELECT a.id, p.id FROM t a JOIN parts p ON a.k IS NOT DISTINCT FROM p.k AND p.id < 400');

# Seams with the executor: each must give the twins' answer, on vectors or not.
my $big = '(SELECT id * 12 + u AS id, k FROM t, generate_series(0, 11) u OFFSET 0)';
my %seams = (
	'a subquery inside unnest' => 'SELECT count(*) FROM t, LATERAL (SELECT u FROM unnest((SELECT ARRAY[id, k])) u WHERE u > (SELECT 5) OFFSET 0) x',
	'long results' => 'SELECT count(*), sum(x) FROM t, unnest(CASE WHEN id % 50 = 7 THEN array_fill(id::bigint, ARRAY[50000]) END) x',
	'the order of a union' => 'WITH c AS MATERIALIZED (SELECT count(*) n FROM t UNION ALL SELECT 1 UNION ALL SELECT max(id) FROM parts) SELECT array_agg(n) FROM c',
	'arrays of a domain' => 'SELECT array_agg(DISTINCT x), max(u) FROM (SELECT (v::int % 9)::amount x FROM t OFFSET 0) y, unnest(ARRAY[x]) u',
	'ties of a constant key' => 'SELECT count(*) FROM (SELECT k % 2, id FROM t WHERE k % 2 = 1 GROUP BY 1, 2 ORDER BY 1 FETCH FIRST 5 ROWS WITH TIES) x',
	'ties of a sorted subquery' => 'SELECT count(*) FROM (SELECT * FROM (SELECT k % 2 a, id FROM t ORDER BY 1, 2) s ORDER BY a FETCH FIRST 5 ROWS WITH TIES) x',
	'the order above a large mark join' => "SELECT array_agg(x) FROM (SELECT ROW(id, k IN (SELECT id FROM $big b WHERE id % 2 = 0 AND (id + 0) % 2 = 0)) x"
	  . ' FROM (SELECT * FROM t ORDER BY id DESC OFFSET 0) s ORDER BY id DESC) o',
	'a CTE inside a merge join' => 'WITH c AS MATERIALIZED (SELECT k::money FROM t ORDER BY 1) SELECT count(*) FROM listed l WHERE NOT EXISTS (SELECT FROM c WHERE c.k = l.id::money)',
	'a range of infinite dates' => q{SELECT id, count(*) OVER (ORDER BY d RANGE BETWEEN '1 day' PRECEDING AND '1 day' PRECEDING)
		FROM (SELECT id, CASE id % 3 WHEN 0 THEN 'infinity' WHEN 1 THEN '-infinity' ELSE date '2020-01-01' + k END d FROM t) x},
	'the ties of a sorted window' => 'SELECT id, row_number() OVER (PARTITION BY k) FROM (SELECT * FROM t ORDER BY k, id DESC) x',
	'rows that a window does not take' => 'SELECT lag(100 / (id - 5000), 1, 7) OVER w, first_value(k / (id - 4000)) OVER w FROM t WINDOW w AS (ORDER BY id)',
	'sorted groups' => 'SELECT json_agg(g)::text FROM (SELECT k, count(DISTINCT s) FROM t GROUP BY k ORDER BY k) g',
	'rows that a limit does not take' => 'SELECT id, sum(100 / (id - 1000)) OVER (ORDER BY id) FROM t ORDER BY id LIMIT 5',
	'moving sums of any scale' => q{SELECT sum(n) OVER w, avg(wide / 3) OVER w, sum(n * wide * wide) OVER w, sum(CASE id WHEN 99 THEN 'NaN' ELSE -n END) OVER w
		FROM docs WINDOW w AS (ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 FOLLOWING)});
for my $above (keys %operators)
{
	$queries{"$above on $_"} = on($above, on($_, 't')) for keys %operators;
}
my %all = (%queries, map { ("seam: $_" => $seams{$_}) } keys %seams);
sql("INSERT INTO twins SELECT *, answer('h', query) FROM (VALUES " . join(', ', map { "(\$q\$$_\$q\$, \$q\$$all{$_}\$q\$)" } sort keys %all) . ') v (name, query)');
is(sql('SELECT name FROM twins WHERE answer IS NULL'), q{}, 'all queries have rows');

# Dear operators make vectors pay for so few rows.
my $eager = 'SET cpu_operator_cost = 0.05;';
my $of_executor = 'Node Type: "(Aggregate|Sort|WindowAgg|Unique|SetOp|Hash Join|Merge Join|Nested Loop|CTE Scan|ProjectSet)"';
is(sql("$eager SELECT count(DISTINCT wide) FROM l.docs"), 3000, 'numerics beyond 64 bits are distinct');
is(sql("$eager SET work_mem = '$_'; SELECT name FROM twins WHERE answer('l', query) IS DISTINCT FROM answer"), q{}, "the twins' answers with $_") for qw(64MB 64kB);
is(sql("$eager SELECT name, node FROM twins, substring(plan(query, false) FROM '$of_executor') node WHERE node IS NOT NULL AND name !~ '^seam'"), q{}, 'all run on vectors');
like(sql(qq{$eager SET work_mem = '64kB'; SELECT plan(\$q\$@{[ on($_, '(SELECT id * 9 + u, k, v, s FROM t, unnest(ARRAY[1, 2, 3, 4, 5, 6, 7, 8]) u)') ]}\$q\$)}), qr/Spilled:\ [1-9]/x, "$_ spills")
	for qw(aggregate list sort window except cte);
like(sql(q{SELECT plan('SELECT count(*) FROM t JOIN listed l ON l.id = ANY (ARRAY[t.id, t.k])', false)}), qr/Index\ Cond/x, 'an index beats a test of all pairs');
my $timed = "$eager SET search_path = l; SET statement_timeout = '60s';";
is(sql("$timed SELECT count(s) FROM (SELECT sum(id / 3.0 / (k + 1)) OVER (ORDER BY id ROWS 50000 PRECEDING) s FROM $big b) w"), sql("SELECT count(*) FROM $big b" =~ s/FROM\ t/FROM h.t/xr),
	'a moving sum of quotients is not quadratic');
is(sql("$timed SET min_parallel_table_scan_size = 0; SET parallel_setup_cost = 0; SET parallel_tuple_cost = 1;
	WITH c AS MATERIALIZED (SELECT k, json_agg(id ORDER BY id) FROM t GROUP BY k) SELECT (SELECT count(*) FROM h.t WHERE k + 0 < 0), count(*) > 0 FROM c"), '0|t',
	'parallel workers get no CTE that is on vectors');
is(sql('SELECT count(*) FROM pg_ls_tmpdir()'), '0', 'no file is left');
$node->stop;
done_testing();
