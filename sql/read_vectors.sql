-- Aggregates, conditions, joins and the best N on vectors: what is planned so, and the seams. Random expressions are
-- compared in test/tap/t/queries/vectors.pl.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
CREATE SCHEMA rvec;
SET search_path = rvec, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset tuples_only on
\pset format unaligned
CREATE SERVER rvec FOREIGN DATA WRAPPER bifang_fdw;
CREATE TABLE parent (id int, k int, price numeric(12,2), f float8, name text, ts timestamptz) PARTITION BY RANGE (id);
CREATE FOREIGN TABLE t PARTITION OF parent FOR VALUES FROM (1) TO (40001) SERVER rvec;
CREATE FOREIGN TABLE u (ts timestamptz, name text, f float8, price numeric(12,2), k int, id int) SERVER rvec;
ALTER TABLE parent ATTACH PARTITION u DEFAULT;
INSERT INTO parent SELECT g, g % 100, nullif(g % 1000, 0) / 4.0, 1.0 / g, 'n' || g % 7, timestamptz '2026-01-01' + g * interval '1 min'
	FROM generate_series(1, 50000) g;
SELECT rows FROM bifang.commit('t');
SELECT rows FROM bifang.optimize('t');
ANALYZE parent;
SET max_parallel_workers_per_gather = 0;

CREATE FUNCTION answer(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT md5(string_agg(q::text, '','' ORDER BY q::text)) FROM q', query) INTO result;
	RETURN result;
END$$;
CREATE FUNCTION plain(query text) RETURNS text LANGUAGE sql AS 'SELECT answer(query)'
	SET bifang.vector_aggregates = off SET bifang.vector_filters = off SET bifang.join_filters = off SET bifang.top_n = off;
-- Is the answer the executor's own, and how did it come about?
CREATE FUNCTION how(query text) RETURNS text LANGUAGE sql AS $$
	SELECT concat_ws('; ', CASE WHEN answer(query) IS NOT DISTINCT FROM plain(query) THEN 'same' ELSE 'DIFFERENT' END, string_agg(l, '; '))
	FROM plan_lines(query, true, '\(Vector|one by one|One by One|on Vectors') line,
		substring(line FROM 'Vector [A-Z][\w ]+|one by one.*|Rows (?:Removed|Tested) .*') l
$$;
CREATE FUNCTION why_not(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (VERBOSE, FORMAT json) ' || query INTO plan;
	RETURN jsonb_path_query_first(plan, '$.**."Not Aggregated on Vectors"') #>> '{}';
END$$;

-- What dashboards ask.
SELECT plan_lines('SELECT name, sum(price) FROM t GROUP BY name', false, 'Aggregate|Scan');
SELECT how($$SELECT date_trunc('day', ts), coalesce(sum(price), 0), count(*) FILTER (WHERE k > 5), avg(f),
	sum(CASE WHEN id < 9 THEN price ELSE 0 END) FROM t GROUP BY 1 HAVING min(k) = 0$$);
SELECT how($$SELECT upper(name), max(name), stddev(price) FROM t WHERE name ~ '[1-3]' GROUP BY 1$$);
SELECT how($$SELECT octet_length(nullif(name, 'n3')), sum(length(convert_to(name || k, 'UTF8'))) FROM t WHERE octet_length(name) < k GROUP BY 1$$);
SELECT how('SELECT name, count(DISTINCT k) FROM t GROUP BY 1');
-- Values are told apart as the server does it.
SELECT plan_lines('SELECT count(DISTINCT price) FROM t', true, 'Vector Aggregate') ~ 'rows=1[ .]';
SELECT how(format('SELECT count(DISTINCT %s', rest)) ~ '^same; Vector Aggregate'
FROM unnest('{price) FROM t, name) FROM t, k) FROM parent, k) FROM t WHERE (40001 - id) * 1e15 > k}'::text[]) rest;
CREATE FOREIGN TABLE zeros (f float8) SERVER rvec;
INSERT INTO zeros SELECT (g % 2 - 0.5)::float8 * 0 FROM generate_series(1, 20000) g;
ANALYZE zeros;
SELECT how('SELECT count(DISTINCT f) FROM zeros');
SELECT how('SELECT name, count(DISTINCT k), count(*), avg(price) FROM t GROUP BY 1 HAVING sum(k) > 0 ORDER BY 2, 4 LIMIT 3');
SELECT how('SELECT count(DISTINCT k), count(*), sum(k) FROM t WHERE k + 1 > id + 5');
SELECT how($$SELECT upper(name) || '!', k, grouping(k), rank() OVER (ORDER BY sum(price)) FROM parent GROUP BY ROLLUP (upper(name), k)$$);
SELECT how($$SELECT 'all'::text, count(*) FROM t GROUP BY ROLLUP (1)$$) ~ '^same';
SELECT how('SELECT a, b, count(*) FROM (SELECT k a, k b FROM t) s GROUP BY GROUPING SETS (a, b)') ~ '^same';
BEGIN;
REVOKE EXECUTE ON FUNCTION avg(int) FROM public;
SELECT how('SELECT avg(id) FROM t GROUP BY ROLLUP (k)');
ROLLBACK;
SELECT how('SELECT sum(price / 3), variance(100.0 / k) FILTER (WHERE k > 0) FROM t');
SELECT how('SELECT DISTINCT name FROM t');
-- Each batch has smaller keys than all before it.
SELECT how('SELECT DISTINCT 0 - id FROM t');
SELECT how('SELECT name, sum(price) FROM parent GROUP BY 1');
SELECT how('SELECT sum(price) FROM parent WHERE id > (SELECT 45000)');
SELECT how('SELECT count(*), sum(price), avg(k) FROM t WHERE k + 1 > id + 5');
SELECT how('SELECT g, (SELECT sum(k + g) FROM t WHERE name = ''n'' || g) FROM generate_series(1, 3) g');
SELECT why_not('SELECT sum(k * random()) FROM t');
SELECT why_not('SELECT json_agg(k) FROM t');
SELECT why_not($$SELECT count(*) FROM t GROUP BY numrange(0, id)$$);
SELECT how('SELECT max(price / 3), array_agg(k) FROM t');
SELECT how('SELECT sum(f), sum(sqrt(price)) FROM parent');

-- Beyond 64 bits the server computes; its errors stay its own.
SELECT how('SELECT sum(price * id * id * 400000) FROM t');
SELECT how('SELECT sum(f), sum(CASE WHEN id = 5001 THEN 9e17 END * price) FROM t');
SELECT failure('SELECT sum(id * 60000) FROM t');
SELECT failure('SELECT sum(id / k) FROM t');
SELECT failure('SELECT sum(name::int) FROM t');
SELECT how('SELECT sum(id / k), count(CASE WHEN k < 0 THEN name::int END) FROM t WHERE k + 0 <> 0');

-- A text is read only for the rows that earlier conditions have left. The first row that fails gives the error.
CREATE FOREIGN TABLE texts (a text, b text) SERVER rvec;
INSERT INTO texts SELECT CASE g WHEN 9 THEN 'later' ELSE (g % 7)::text END, CASE g WHEN 5 THEN 'earlier' ELSE g::text END FROM generate_series(1, 50000) g;
SELECT rows FROM bifang.commit('texts');
SELECT rows FROM bifang.optimize('texts');
SELECT substring(l FROM 'pages=\d+') FROM unnest('{%none%,%1%}'::text[]) pattern,
	plan_lines(format($$SELECT count(*) FROM texts WHERE a LIKE %L AND b NOT LIKE '%%1%%'$$, pattern), true, 'Parquet Read', 'I/O') l;
SELECT how($$SELECT count(*) FROM texts WHERE a LIKE '%3%' AND b LIKE '%1%' AND a <> b$$);
SET bifang.enable_late_materialization = off;
SELECT substring(l FROM 'pages=\d+')
	FROM plan_lines($$SELECT count(*) FROM texts WHERE a LIKE '%none%' AND b NOT LIKE '%1%'$$, true, 'Parquet Read', 'I/O') l;
SELECT how($$SELECT count(*) FROM texts WHERE a LIKE '%3%' AND b LIKE '%1%' AND a <> b$$);
RESET bifang.enable_late_materialization;
SELECT failure('SELECT count(*) FROM texts WHERE a::int >= 0 AND b::int >= 0');
SELECT count(*) FROM (SELECT FROM texts WHERE a::int >= 0 AND b::int >= 0 LIMIT 4) first_rows;
-- That also holds if the rows before it are too large for one chunk.
CREATE FOREIGN TABLE large (id int, a text, j jsonb) SERVER rvec;
INSERT INTO large SELECT g, CASE g WHEN 20 THEN 'bad' ELSE g::text END, jsonb_build_object('p', repeat('y', CASE WHEN g < 20 THEN 1000000 ELSE 1 END) || g)
	FROM generate_series(1, 40000) g;
SELECT rows FROM bifang.commit('large');
SELECT rows FROM bifang.optimize('large');
SELECT how('SELECT count(*) FROM (SELECT id FROM large WHERE a::int > 0 AND length(j::text) > 3 LIMIT 19) s JOIN large USING (id)') ~ '^same; Vector';
SELECT how('SELECT count(j) FROM (SELECT id, j FROM large WHERE a::int > 0 LIMIT 3) s JOIN (SELECT id FROM large) o USING (id)') ~ '^same; Vector';
SELECT failure('SELECT count(*) FROM large WHERE a::int > 0 AND 1 / (length(j::text) - 1000011) > 5');
SELECT failure('SELECT count(*) FROM large WHERE a::int > 0 AND length(j::text) > 3');

-- Columns that are declared as something else are checked as always.
SET bifang.create_on_ddl = off;
CREATE DOMAIN small AS int CHECK (VALUE < 99);
CREATE FOREIGN TABLE narrow (id smallint, k small, price numeric(4,2), name varchar(1)) SERVER rvec OPTIONS (namespace 'rvec', "table" 't');
RESET bifang.create_on_ddl;
SELECT c, left(failure(format('SELECT count(%s) FROM narrow', c)), 5) FROM unnest('{id,k,price,name}'::text[]) c;
ALTER FOREIGN TABLE narrow OPTIONS (out_of_range 'null');
SELECT how('SELECT sum(id), sum(price) FROM narrow');
SELECT how('SELECT id FROM narrow ORDER BY id NULLS FIRST LIMIT 2') ~ '^same';

-- More groups than fit.
SET work_mem = '64kB';
SET enable_sort = off;
SET cpu_operator_cost = 1;
SELECT how('SELECT id % 15000, sum(price) FROM t GROUP BY 1');
SELECT plan_lines('SELECT id % 15000, sum(price) FROM t GROUP BY 1', true, 'Spilled') ~ 'Spilled: [1-9]';
SELECT how('SELECT id % 12000, sum(f), min(k), max(k) FROM t GROUP BY 1');
RESET work_mem;
RESET enable_sort;
RESET cpu_operator_cost;

-- Conditions; none is moved before one with an effect.
CREATE SEQUENCE calls;
SELECT how('SELECT id FROM t WHERE k * 2 > price');
DO $$
DECLARE
	plan jsonb;
BEGIN
	EXPLAIN (ANALYZE, VERBOSE, FORMAT json) SELECT id FROM t WHERE k < id AND initcap(name) = 'N1' INTO plan;
	ASSERT plan->0->'Plan'->>'Not Filtered on Vectors' ~ '^from condition 2 on', plan;
END$$;
SELECT how($$SELECT id FROM t WHERE nextval('calls') > 0 AND k * 2 + 1 > price$$);

-- Of 0 and -0 max() gives the last, so rows of one group must not be taken apart.
SELECT how('SELECT (0.5 - id % 2)::float8 * 0, max((1.5 - id % 3)::float8 * 0) FROM t WHERE id < 39999 GROUP BY 1');
SELECT how($$SELECT max(CASE WHEN id = 700 THEN 'NaN' WHEN k > 5 THEN price ELSE 0 END), min(coalesce(price, 0)) FROM t$$);
-- Of 1.0 and 1.00 DISTINCT keeps the first, here where there are few values at first and many later.
CREATE FOREIGN TABLE scales (n numeric) SERVER rvec;
INSERT INTO scales SELECT round(g % CASE WHEN g < 20000 THEN 9 ELSE 999 END, g % 2) FROM generate_series(1, 40000) g;
ANALYZE scales;
SELECT how('SELECT DISTINCT n + 0 FROM scales');

-- The best N.
SELECT how('SELECT id FROM t ORDER BY ts DESC LIMIT 3');
SELECT plan_lines('SELECT id FROM t ORDER BY ts LIMIT 3', true, 'Removed');
SELECT how('SELECT id FROM parent ORDER BY price DESC FETCH FIRST 3 ROWS WITH TIES') ~ '^same.*runtime filter.*runtime filter';
SELECT how('SELECT id FROM t WHERE id > 500 + (clock_timestamp() IS NULL)::int ORDER BY ts LIMIT 3');
SELECT how('SELECT id, count(*) OVER () FROM t ORDER BY ts LIMIT 3');
SELECT how('SELECT g, ARRAY(SELECT id FROM t WHERE k + 0 = g ORDER BY id LIMIT 2) FROM generate_series(1, 3) g') ~ '^same';
-- By expressions, also by those that lanes cannot hold.
SELECT how('SELECT id FROM t ORDER BY price * (1 - k) - id, id LIMIT 3');
SELECT how('SELECT id FROM parent ORDER BY coalesce(price, 7) + f DESC LIMIT 3');
SELECT how('SELECT id FROM t ORDER BY price * id * id * id * id DESC NULLS LAST LIMIT 3');
SELECT id FROM t ORDER BY id * 60000 LIMIT 3;
SELECT how('SELECT id FROM t ORDER BY sin(id) LIMIT 3');
-- Exact bounds of row groups are values of rows, and tell beforehand how good the N-th is at least.
CREATE FOREIGN TABLE spread (id int, k int) SERVER rvec;
SELECT bifang.set_property('spread', 'write.parquet.row-group-limit', '2000');
INSERT INTO spread SELECT g, CASE WHEN g % 9000 > 0 THEN hashint4(g) / 20000 END FROM generate_series(1, 100000) g;
SELECT rows FROM bifang.commit('spread');
SELECT rows FROM bifang.optimize('spread');
CREATE VIEW best AS SELECT format('SELECT k FROM spread %s ORDER BY k %s %s', w, o, l) AS query
	FROM unnest('{"", WHERE k IS NOT NULL, WHERE id % 2 = 0}'::text[]) w, unnest('{ASC, DESC, ASC NULLS FIRST, DESC NULLS LAST}'::text[]) o,
		unnest('{LIMIT 1, LIMIT 2, LIMIT 20, LIMIT 3 OFFSET 5, FETCH FIRST 7 ROWS WITH TIES, LIMIT 50, LIMIT 51}'::text[]) l;
SELECT query FROM best WHERE answer(query) <> plain(query);
SELECT plan_lines('SELECT id FROM spread ORDER BY k LIMIT 10', true, 'Pruned|Removed', '^$');
SET bifang.top_n = off;
SELECT plan_lines('SELECT id FROM spread ORDER BY k LIMIT 10', true, 'Pruned|Removed', '^$');
RESET bifang.top_n;
DELETE FROM spread WHERE abs(k) > 107000;
SELECT query FROM best WHERE query ~ 'LIMIT 2$' AND answer(query) <> plain(query);

-- min and max are the first of an order, until the bounds of the footer have been seen to be exact.
CREATE FOREIGN TABLE long (id int, k int) SERVER rvec;
SELECT bifang.set_property('long', 'write.parquet.row-group-size-bytes', '65536');
INSERT INTO long SELECT g, nullif(hashint4(g) & 4095, 7) FROM generate_series(1, 400000) g;
SELECT rows FROM bifang.commit('long');
SELECT rows FROM bifang.optimize('long');
SELECT plan_lines('SELECT max(id), min(k) FROM long', true, 'Parquet Read', '^$');
SELECT plan_lines('SELECT max(id), min(k) FROM long', true, 'Parquet Read', '^$');
SELECT plan_lines('SELECT count(*), max(id), min(k) FROM long', true, 'Parquet Read', '^$') ~ ': from footer=\d+$';
SELECT count(*), max(id), min(k) FROM long;
SELECT count(k), max(id) FROM long;
SELECT plan_lines('SELECT count(k), count(id) FROM long', true, 'Parquet Read', '^$') ~ ': from footer=\d+$';
-- Of a column that the files lack, and of row groups with one value or none.
ALTER FOREIGN TABLE long ADD COLUMN later int;
SELECT count(later), count(k), count(*) FROM long;
ALTER FOREIGN TABLE long DROP COLUMN later;
CREATE FOREIGN TABLE sparse (k int) SERVER rvec;
SELECT bifang.set_property('sparse', 'write.parquet.row-group-limit', '2000');
INSERT INTO sparse SELECT CASE WHEN g % 2000 < g / 2000 % 4 THEN g END FROM generate_series(0, 23999) g;
SELECT rows FROM bifang.commit('sparse');
SELECT rows FROM bifang.optimize('sparse');
SELECT count(k), count(*), max(k) FROM sparse;
SELECT substring(l FROM 'from footer=\d+') FROM plan_lines('SELECT count(k) FROM sparse', true, 'Parquet Read', '^$') l;
SELECT max(id) FROM long WHERE id <> 400000;
SELECT id FROM long WHERE id IS NOT NULL ORDER BY id LIMIT 1 OFFSET 1;
SELECT count(*), max(id) FROM narrow;
SET bifang.footer_answers = off;
SELECT substring(l FROM 'row groups=\d+|Pruned') FROM plan_lines('SELECT max(id), max(k) FROM long', true, 'Parquet Read|Pruned', '^$') l;
RESET bifang.footer_answers;
DELETE FROM long WHERE id > 399990;
INSERT INTO long VALUES (0, NULL);
SELECT min(id), max(id) FROM long;
SELECT max(k) FROM long WHERE id < 0;

-- Rows that are stored in order, in whichever tier, are not sorted; one row out of place, and they are.
CREATE FUNCTION sorted(rest text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	query text := format('SELECT array_agg(x) FROM (SELECT %s) q (x)', rest);
	result text := answer(query) || (SELECT string_agg(l, '') ~ 'never' FROM plan_lines(query, true, 'Sort ') l);
BEGIN
	SET LOCAL bifang.stored_order = off;
	RETURN replace(result, answer(query), 'same; spared: ');
END$$;
CREATE FOREIGN TABLE ordered (id int, down numeric(9,1), k int) SERVER rvec;
INSERT INTO ordered SELECT g, -g / 3, g % 5 FROM generate_series(1, 20000) g;
SELECT (bifang.commit('ordered')).rows, (bifang.optimize('ordered')).rows;
ANALYZE ordered;
INSERT INTO ordered VALUES (-2, 2, 0), (-1, 1, 0);
SELECT sorted('id * k FROM ordered WHERE k > 0 OR id < 0 ORDER BY id');
SELECT sorted('id FROM ordered ORDER BY down DESC, k');
SELECT sorted('id FROM parent ORDER BY ts');
SELECT g, (SELECT sum(id + g) FROM (SELECT id FROM ordered ORDER BY id OFFSET 19999) o) FROM generate_series(1, 2) g;
INSERT INTO ordered VALUES (7, NULL, 0);
SELECT sorted('id FROM ordered ORDER BY id');
SELECT sorted('down FROM ordered ORDER BY down DESC');
UPDATE ordered SET id = -3 WHERE down IS NULL;
SELECT sorted('id FROM ordered ORDER BY id');

-- Joins.
CREATE TABLE few AS SELECT unnest('{3,5,NULL}'::bigint[]) AS k;
ANALYZE few;
SET enable_nestloop = off;
SET enable_mergejoin = off;
SELECT how('SELECT id FROM parent JOIN few USING (k)');
SELECT how('SELECT id, few.k FROM t LEFT JOIN few USING (k)');
SELECT how('SELECT id FROM t WHERE NOT EXISTS (SELECT FROM few WHERE few.k = t.k)');
SELECT how('SELECT g, (SELECT sum(id) FROM t JOIN few USING (k) WHERE few.k + 0 = g) FROM generate_series(3, 5) g');
CREATE FOREIGN TABLE names (name text, k int) SERVER rvec;
INSERT INTO names VALUES ('n1', 1), ('n2', 2);
SELECT how('SELECT id FROM t JOIN names USING (name) WHERE names.k = 3');
SELECT how('SELECT id FROM t JOIN names USING (name) WHERE names.k = 2');
SELECT how('SELECT id, names.k FROM t LEFT JOIN names ON names.name = t.name AND names.k = 3');
RESET enable_nestloop;
RESET enable_mergejoin;

-- Threads take the place of parallel workers.
SET max_parallel_workers_per_gather = 2;
SET parallel_setup_cost = 0;
SET min_parallel_table_scan_size = 0;
INSERT INTO t SELECT * FROM t;
SELECT plan_lines('SELECT name, sum(price) FROM t GROUP BY name', false, 'Aggregate|Scan|Gather');
SELECT answer(q) = plain(q) FROM unnest('{"SELECT name, sum(price) FROM parent GROUP BY 1", "SELECT count(DISTINCT k) FROM t"}'::text[]) q;
SET parallel_tuple_cost = 0;
SELECT substring(l FROM 'Parallel|Pruned') FROM plan_lines('SELECT * FROM long ORDER BY id, k LIMIT 3', true, 'Parallel|Pruned') l;

SELECT count(bifang.drop_table('rvec', 'rvec', t, true)) FROM unnest('{t,u,spread,long,sparse,ordered,names,texts,large}'::text[]) t;
CALL sweep();
DROP SCHEMA rvec CASCADE;
DROP SERVER rvec CASCADE;
