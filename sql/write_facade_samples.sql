-- TABLESAMPLE of a parent samples its lake tables. Each bound lies over six standard deviations from the mean.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
CREATE SCHEMA samples;
SET search_path = samples;
SET client_min_messages = warning;
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER samples FOREIGN DATA WRAPPER bifang_fdw;
SET bifang.default_server = samples;

CREATE TABLE parent (id int, v int) PARTITION BY RANGE (id);
CREATE TABLE flushed PARTITION OF parent FOR VALUES FROM (1) TO (10001) USING bifang;
CREATE TABLE live PARTITION OF parent DEFAULT USING bifang;
INSERT INTO parent SELECT i, i % 10 FROM generate_series(1, 20000) i;
SELECT count(*) FROM bifang.flush('flushed');
-- Maintenance moves the rows of a lake table, so only files have a repeatable sample.
SELECT count(*) FROM parent TABLESAMPLE BERNOULLI (10) REPEATABLE (1);
SELECT current_setting('data_directory') || '/samples.parquet' AS path \gset
COPY (TABLE parent) TO :'path' (FORMAT parquet);
CREATE TABLE files (LIKE parent) PARTITION BY RANGE (id);
CREATE FOREIGN TABLE one_file PARTITION OF files DEFAULT SERVER samples OPTIONS (format 'parquet', location :'path');
CREATE VIEW tenth AS SELECT * FROM files TABLESAMPLE BERNOULLI (10) REPEATABLE (1);
CREATE TABLE drawn AS TABLE tenth;

SELECT count(*) BETWEEN 1700 AND 2300 FROM drawn;
SELECT tableoid::regclass, count(*) BETWEEN 800 AND 1200 FROM parent TABLESAMPLE SYSTEM (10) GROUP BY 1 ORDER BY 1;
SELECT count(*) BETWEEN 100 AND 300 FROM files TABLESAMPLE BERNOULLI (10) REPEATABLE (2) JOIN drawn USING (id);
SELECT count(*) BETWEEN 100 AND 300 FROM parent a TABLESAMPLE BERNOULLI (10) JOIN parent b TABLESAMPLE BERNOULLI (10) USING (id);

-- No shortcut sees other rows than the sample has, also when a query is repeated or may run in parallel.
CREATE FUNCTION answer(query text, name text, OUT rows text) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('SELECT array_agg(q ORDER BY q) FROM (%s) q', replace(query, '@', name)) INTO rows;
END$$;
BEGIN;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SET LOCAL bifang.thread_rows_min = 1;
SELECT query FROM generate_series(1, 3) run, unnest(ARRAY[
	'SELECT count(*) FROM @',
	'SELECT count(*), min(id), max(id) FROM @ WHERE id <= 10000',
	'SELECT v, sum(id) FROM @ GROUP BY v',
	'SELECT id FROM @ WHERE id <= 10000 ORDER BY id DESC LIMIT 5',
	'SELECT id FROM @ WHERE id BETWEEN 9000 AND 11000 AND v % 2 = 0',
	'SELECT count(*) FROM @ WHERE 1 / (id IN (SELECT id FROM drawn))::int = 1',
	'SELECT sum(f.v) FROM flushed f JOIN @ s USING (id)',
	'SELECT (SELECT count(*) FROM @ WHERE v = g) FROM generate_series(1, 4) g',
	'SELECT s.id FROM generate_series(1, 4) g, LATERAL (SELECT id FROM @ WHERE v = g ORDER BY id LIMIT 2) s']) query
WHERE answer(query, 'tenth') IS DISTINCT FROM answer(query, 'drawn');
ROLLBACK;

-- Rescans keep their seed, and take new arguments.
SELECT count(DISTINCT (SELECT sum(id) FROM parent TABLESAMPLE BERNOULLI (10) WHERE v > -g)) FROM generate_series(1, 4) g;
SELECT p, count(id) FROM (VALUES (0), (100)) g (p) LEFT JOIN LATERAL (SELECT id FROM parent TABLESAMPLE SYSTEM (p)) s ON true GROUP BY p ORDER BY p;
SELECT p, (SELECT count(*) FROM parent TABLESAMPLE SYSTEM ((SELECT p))) FROM (VALUES (0), (100)) g (p);
SET plan_cache_mode = force_generic_plan;
PREPARE sample (real, int) AS SELECT count(*) FROM files TABLESAMPLE BERNOULLI ($1) REPEATABLE ($2);
EXECUTE sample(100, 1);
EXECUTE sample(0, 1);
SELECT failure('EXECUTE sample' || arguments) FROM unnest(ARRAY['(-1, 1)', '(101, 1)', $$('NaN', 1)$$, '(NULL, 1)', '(1, NULL)']) arguments;
RESET plan_cache_mode;

BEGIN;
CREATE TABLE deleted (LIKE parent);
WITH d AS (DELETE FROM parent WHERE (tableoid, ctid) IN (SELECT tableoid, ctid FROM parent TABLESAMPLE BERNOULLI (10)) RETURNING *) INSERT INTO deleted TABLE d;
SELECT count(*) BETWEEN 1700 AND 2300 FROM deleted;
SELECT count(*), count(DISTINCT id) FROM (TABLE parent UNION ALL TABLE deleted) u;
UPDATE parent p SET v = -1 FROM parent s TABLESAMPLE SYSTEM (1) WHERE s.id = p.id;
SELECT count(*) BETWEEN 90 AND 280 FROM parent WHERE v = -1;
ROLLBACK;

-- Equal rows of an inheriting table are drawn one by one, also from a file.
SELECT current_setting('data_directory') || '/samples.csv' AS path \gset
COPY (SELECT 1 FROM generate_series(1, 10000)) TO :'path';
CREATE TABLE ancestor (id int);
CREATE FOREIGN TABLE file () INHERITS (ancestor) SERVER samples OPTIONS (format 'csv', location :'path');
CREATE VIEW inherited AS SELECT count(*) FROM ancestor TABLESAMPLE BERNOULLI (10) REPEATABLE (1);
SELECT count BETWEEN 800 AND 1200, count = (TABLE inherited) FROM inherited;

CREATE FUNCTION other(internal) RETURNS tsm_handler LANGUAGE internal AS 'tsm_system_handler';
SELECT failure('SELECT FROM parent TABLESAMPLE other (1)');
SELECT FROM live TABLESAMPLE SYSTEM (1);
SELECT FROM tenth TABLESAMPLE SYSTEM (1);

SELECT count(bifang.drop_table('samples', namespace, table_name, true)) > 0 AS dropped
FROM (SELECT DISTINCT namespace, table_name FROM bifang.tables WHERE catalog_name = 'samples') t;
CALL sweep();
DROP SCHEMA samples CASCADE;
DROP SERVER samples CASCADE;
