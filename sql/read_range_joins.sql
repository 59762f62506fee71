-- Joins on ranges: their answers against heap twins, and the pairs that they test in vain.
SET client_min_messages = warning;
SET TimeZone = 'Europe/Berlin';
CREATE SCHEMA rrange;
CREATE SCHEMA rrange_heap;
SET search_path = rrange, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset tuples_only on
\pset format unaligned
CREATE SERVER rrange FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE e (id int, k int, ts timestamptz, day date, price numeric(12,2), f float8, name text, ip bigint) SERVER rrange;
INSERT INTO e SELECT g, g % 3, timestamptz '2026-03-20' + nullif(g, 77) * interval '1 min', date '2026-01-01' + g / 100,
	nullif(g * 37 % 20000, 5) / 4.0, CASE g % 5000 WHEN 0 THEN 'NaN' WHEN 1 THEN 'Infinity' WHEN 2 THEN '-0' ELSE g / 8.0::float8 END,
	CASE g % 2 WHEN 0 THEN 'a' ELSE 'B' END || g, g * 200003::bigint FROM generate_series(1, 20000) g;
SELECT rows FROM bifang.commit('e');
SELECT rows FROM bifang.optimize('e');
CREATE TABLE rrange_heap.e AS TABLE e;
-- Intervals that nest and overlap, some of them empty, without an end or infinite.
CREATE TABLE r AS SELECT g AS id, g % 3 AS k, g * 700 AS n, g % 7 AS divisor, t AS since,
	CASE g WHEN 2 THEN t + interval '5 days' WHEN 9 THEN NULL WHEN 20 THEN 'infinity' ELSE t + g % 4 * interval '9 hours' END AS until,
	CASE g WHEN 4 THEN 'NaN' WHEN 5 THEN 1e30 ELSE g * 100 + 0.245 END AS low, CASE g WHEN 4 THEN 'NaN' ELSE g * 50.0::float8 END AS f,
	'A' || g * 31 AS name, set_masklen('0.0.0.0'::inet + g * 100000000::bigint, 8 + g % 9)::cidr AS net
	FROM generate_series(1, 20) g, LATERAL (SELECT timestamptz '2026-03-22' + g * interval '11 hours') x (t);
INSERT INTO r (id, n, divisor, since, until) VALUES (21, NULL, 1, NULL, NULL), (22, 2147483647, 0, '-infinity', '2026-03-20 00:10');
ANALYZE e, r, rrange_heap.e;
SET max_parallel_workers_per_gather = 0;

CREATE FUNCTION answer(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('SELECT count(*) || '' rows '' || coalesce(sum(hashtext(q::text)), 0) FROM (%s) q', query) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN SQLERRM;
END$$;
CREATE FUNCTION heap_answer(query text) RETURNS text LANGUAGE sql SET search_path = rrange_heap, rrange AS 'SELECT answer(query)';
CREATE FUNCTION unfiltered_answer(query text) RETURNS text LANGUAGE sql SET bifang.join_filters = off AS 'SELECT answer(query)';
-- Sums a counter of the plan's joins on vectors. It is NULL without such a join.
CREATE FUNCTION counter(query text, name text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, FORMAT json) SELECT count(q) FROM (%s) q', query) INTO plan;
	RETURN sum(coalesce(j -> name, '0')::bigint)
		FROM jsonb_path_query(plan, 'strict $.** ? (@."Custom Plan Provider" == "Vector Join")') j;
EXCEPTION WHEN data_exception THEN
	RETURN NULL;
END$$;
CREATE FUNCTION try(query text) RETURNS text LANGUAGE sql AS $$
	SELECT CASE WHEN a = heap_answer(query) AND a = unfiltered_answer(query) THEN regexp_replace(a, 'rows .*', 'rows') ELSE 'DIFFERENT' END ||
		coalesce(', in vain: ' || counter(query, 'Rows removed'), '') FROM answer(query) a
$$;

-- Types and forms of bounds. All pairs would be 440,000.
SELECT format('%s: %s', c, try('SELECT r.id, e.id FROM r JOIN e ON ' || c)) FROM (VALUES
	('ts >= since AND ts < since + interval ''5 min'''),
	('ts > since AND ts <= until'),
	('ts >= since AND (until IS NULL OR ts < until)'),
	('ts - interval ''1 day'' < since AND ts + interval ''1 hour'' > until'),
	('e.k = r.k AND ts BETWEEN since AND since + interval ''1 hour'''),
	('e.k <= r.k AND e.id > r.id AND ts BETWEEN since AND since + interval ''1 hour'''),
	('day >= since AND day < since + interval ''1 day'''),
	('ts::timestamp BETWEEN since AND since + interval ''10 min'''),
	('e.id * interval ''1 hour'' BETWEEN r.id * interval ''1 day'' AND r.id * interval ''25 hours'''),
	('ip BETWEEN n * 200000::bigint AND n * 200100::bigint'),
	('price > low AND price < low + 1'),
	('price / 3 BETWEEN low AND low + 1'),
	('e.id BETWEEN low AND low + 2'),
	('e.f BETWEEN r.f AND r.f + 1'),
	('e.f > r.f - 50 AND e.f::real < r.f - 49'),
	('e.name COLLATE "C" BETWEEN lower(r.name) AND lower(r.name) || ''5'''),
	('e.name::char(8) BETWEEN lower(r.name)::char(9) AND (lower(r.name) || ''5'')::char(7)'),
	('tstzrange(since, until) @> ts'),
	('int4range(e.id, e.id + e.k) && int4range(r.id * 100, r.id * 101)'),
	('(ts, ts - interval ''1 min'') OVERLAPS (until, since)'),
	('''0.0.0.0''::inet + ip <<= net'),
	('e.id < r.id')) v (c);

-- The kinds of joins. A row of the table that has a match is not tested again.
SELECT format('%s: %s', q, try(format(q, c))) FROM (VALUES
	('SELECT r.id, e.id FROM r LEFT JOIN e ON %s'),
	('SELECT r.id, e.id FROM e LEFT JOIN r ON %s'),
	('SELECT r.id, e.id FROM e FULL JOIN r ON e.k = r.k AND %s'),
	('SELECT id FROM r WHERE EXISTS (SELECT FROM e WHERE %s)'),
	('SELECT id FROM r WHERE NOT EXISTS (SELECT FROM e WHERE %s)'),
	('SELECT id FROM e WHERE EXISTS (SELECT FROM r WHERE %s)'),
	('SELECT id FROM e WHERE NOT EXISTS (SELECT FROM r WHERE %s)')) v (q),
	(VALUES ('ts > since + interval ''1 min'' AND ts < until')) w (c);

-- A bound that fails for a row is an error only if the conditions reach it.
SELECT try('SELECT r.id, e.id FROM r LEFT JOIN e ON divisor <> 0 AND e.id BETWEEN n / divisor AND n / divisor + 1');
SELECT try('SELECT r.id, e.id FROM r JOIN e ON e.id >= n AND e.id <= n + 1');
SELECT try('SELECT r.id, e.id FROM r JOIN e ON e.id >= n - 1 AND e.id <= n * 200000');
SELECT try('SELECT r.id, e.id FROM r JOIN e ON e.id >= n - 1 AND e.id <= n / divisor');
SELECT try('SELECT r.id, e.id FROM r JOIN e ON e.id >= n / divisor WHERE e.k + 1 = 0');
SELECT try('SELECT r.id, e.id FROM e LEFT JOIN r ON e.k <> 0 AND r.id BETWEEN e.id / e.k AND e.id / e.k + 1');

-- The errors of bounds that were dropped leave no memory behind.
BEGIN;
SELECT try('SELECT a.id FROM e a LEFT JOIN r ON a.k = 1 AND r.id BETWEEN a.id / (a.k % 2) AND a.id / (a.k % 2) + 1');
SELECT sum(total_bytes) < 200000 AS is_small FROM pg_backend_memory_contexts WHERE name IN ('TopTransactionContext', 'bifang error');
COMMIT;

-- Rescans with a parameter in a bound, and a subquery among the conditions.
SELECT try('SELECT (SELECT count(*) FROM r JOIN e ON e.id BETWEEN r.id * 9 AND r.id * 9 + x) FROM generate_series(1, 3) x');
SELECT try('SELECT r.id, e.id FROM r JOIN e ON ts BETWEEN since AND since + interval ''1 hour'' AND (e.id = r.id OR e.k IN (SELECT k + 1 FROM r))');

-- No bound fails for a row that an equality drops.
SELECT try('SELECT (SELECT count(*) FROM r JOIN e ON e.id = r.id + 19980 AND e.id > n * x) FROM generate_series(2, 3) x');
SELECT try('SELECT r.id, e.id FROM e LEFT JOIN r ON e.id = r.id * 6000 AND e.id > r.low::int');
SELECT try('SELECT r.id, e.id FROM e LEFT JOIN r ON e.id = r.id + 30000 AND e.name::int > r.n');

-- The extremes of the bounds prune the scan.
SELECT plan_lines($$SELECT count(*) FROM generate_series(timestamptz '2026-03-25', '2026-03-26', '5 min') d
	LEFT JOIN e ON ts >= d AND ts < d + interval '5 min'$$, true, 'Foreign Scan');

-- So do the gaps between them.
SELECT plan_lines($$SELECT count(*) FROM generate_series(timestamptz '2026-03-21', '2026-04-01', '5 days') d
	JOIN e ON ts >= d AND ts < d + interval '5 min'$$, true, 'Foreign Scan');

-- A range joins two tables before a cross product does.
SELECT plan_lines($$SELECT count(*) FROM e JOIN r a ON ts >= a.since AND ts < a.until JOIN r b ON price >= b.low AND price < b.low + 1
	JOIN generate_series(1, 20) k ON k.k = e.k$$, false, 'Loop|Join\)|Filter|Cond');
-- Loops stay for a few ranges in an index, and for a join that vectors would refuse.
CREATE INDEX ON rrange_heap.e (id);
SELECT plan_lines('SELECT sum(h.f) FROM e JOIN rrange_heap.e h ON h.id BETWEEN e.id AND e.id + 2 WHERE e.id < 10', false, 'Loop|Join\)');
SELECT plan_lines('SELECT count(*) FROM r WHERE EXISTS (SELECT FROM e WHERE e.id BETWEEN r.id AND r.id + 2 AND e.k / r.id = 1)', false, 'Loop|Join');

-- Both sides outgrow the memory, with threads.
CREATE FOREIGN TABLE wide (id int, pad text) SERVER rrange;
INSERT INTO wide SELECT id * 7919 % 20000, repeat(md5(id::text), 8) FROM e;
ANALYZE wide;
SET work_mem = '64kB';
SET max_parallel_workers_per_gather = 3;
SET bifang.cores = 4;
\set spilling 'SELECT a.pad, b.pad FROM wide a LEFT JOIN wide b ON b.id > a.id AND b.id <= a.id + 2'
SELECT answer(:'spilling') = answer('SELECT a.pad, b.pad FROM wide a LEFT JOIN (wide b CROSS JOIN generate_series(1, 2) d) ON b.id - d = a.id'),
	counter(:'spilling', 'Rows removed'), counter(:'spilling', 'Spilled') > 0;

SELECT count(bifang.drop_table('rrange', 'rrange', t, true)) FROM unnest('{e,wide}'::text[]) t;
CALL sweep();
DROP SCHEMA rrange, rrange_heap CASCADE;
DROP SERVER rrange CASCADE;
