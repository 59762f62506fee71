-- The server's size functions give the bytes of lake tables.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
CREATE SCHEMA sizes;
SET search_path = sizes;
SET client_min_messages = warning;
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER sizes FOREIGN DATA WRAPPER bifang_fdw;
SET bifang.default_server = sizes;

CREATE TABLE parent (id int, note text) PARTITION BY RANGE (id);
CREATE TABLE lake PARTITION OF parent DEFAULT USING bifang;
CREATE VIEW notes AS SELECT i, md5(i::text) FROM generate_series(1, 3000) i;
CREATE VIEW agrees AS SELECT pg_table_size('lake') = sum(bytes) FROM bifang.table_size('lake');

-- A table with a row has at least one page. The size then follows the rows from tier to tier.
SELECT pg_relation_size('lake');
INSERT INTO lake VALUES (0);
SELECT pg_relation_size('lake');
INSERT INTO lake TABLE notes;
TABLE agrees;
SELECT count(*) FROM bifang.commit('lake');
TABLE agrees;
SELECT count(*) FROM bifang.flush('lake');
TABLE agrees;
INSERT INTO lake TABLE notes;
TABLE agrees;
BEGIN;
TRUNCATE lake;
SELECT pg_relation_size('lake');
SET LOCAL bifang.direct_load_rows = 1;
INSERT INTO lake TABLE notes;
SELECT pg_relation_size('lake') > 8192;
ROLLBACK;

-- A DELETE that takes a small file whole leaves the size of the large one.
CREATE TABLE uneven USING bifang WITH (partition_by = 'is_first') AS SELECT *, i = 1 AS is_first FROM notes;
SELECT count(*) FROM bifang.flush('uneven');
BEGIN;
DELETE FROM uneven WHERE is_first;
SELECT pg_table_size('uneven') >= sum(bytes) FROM bifang.table_size('uneven');
ROLLBACK;
DROP TABLE uneven;

-- Every way of asking gives that size.
SELECT pg_table_size('lake') AS size \gset
CREATE FUNCTION inlined(t regclass) RETURNS bigint RETURN pg_total_relation_size(t);
CREATE FUNCTION simple(t regclass) RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN pg_relation_size(t); END';
CREATE PROCEDURE echo(INOUT same boolean) LANGUAGE sql AS 'SELECT same';
SELECT :size = ALL (ARRAY[inlined('lake'), simple('lake'), pg_relation_size('lake', 'main'), (SELECT * FROM pg_table_size('lake')),
	(SELECT sum(pg_total_relation_size(relid)) FROM pg_partition_tree('parent')),
	(SELECT sum(pg_relation_size(oid)) FROM pg_class WHERE relnamespace = 'sizes'::regnamespace AND pg_table_size(oid) > 0)]);
CALL echo(pg_relation_size('lake') = :size);
CREATE TABLE heap (id int PRIMARY KEY, size bigint);
INSERT INTO heap VALUES (1);
INSERT INTO heap VALUES (1) ON CONFLICT (id) DO UPDATE SET size = pg_table_size('lake') RETURNING size = :size;
MERGE INTO heap USING (SELECT) s ON true WHEN MATCHED THEN UPDATE SET size = size - pg_table_size('lake');
SELECT size, pg_relation_size('heap'), pg_total_relation_size('heap'), pg_relation_size('lake', 'fsm'), pg_table_size(0) FROM heap;
SELECT left(failure($$SELECT pg_relation_size('lake', 'spoon')$$), 23);

-- The arguments of EXECUTE get no plan either.
PREPARE echo (bigint) AS SELECT $1 = :size;
EXECUTE echo(pg_table_size('lake'));
EXECUTE echo(coalesce(pg_table_size(0), pg_catalog.pg_relation_size('lake')) + pg_relation_size('heap') - 8192);
EXECUTE echo(CASE WHEN to_regclass('missing') IS NULL THEN pg_table_size('lake') ELSE pg_table_size('missing'::text) END);
CREATE TYPE pair AS (a bigint, b float8);
PREPARE exact (pair) AS SELECT ($1).a = :size AND ($1).b = :size / 7::float8;
SET extra_float_digits = -3;
EXECUTE exact(ROW(pg_table_size('lake'), pg_table_size('lake') / 7::float8));
RESET extra_float_digits;
CREATE TABLE executed AS EXECUTE echo(pg_total_relation_size('lake'));
TABLE executed;
PREPARE shown (bigint) AS SELECT FROM heap WHERE $1 > 0;
EXPLAIN (COSTS off) EXECUTE shown(pg_table_size('lake'));
CREATE TABLE noted (id int, size bigint DEFAULT pg_table_size('lake'));
INSERT INTO noted VALUES (1) RETURNING size = :size;
ALTER TABLE noted ADD more bigint DEFAULT simple('lake');
SELECT bool_and(more = :size) FROM noted;

-- A role needs only the privilege on the server's function.
BEGIN;
CREATE ROLE regress_sizer;
REVOKE ALL ON FUNCTION pg_total_relation_size FROM PUBLIC;
GRANT USAGE ON SCHEMA sizes TO regress_sizer;
SET ROLE regress_sizer;
SELECT pg_table_size('lake') = :size, failure($$SELECT pg_total_relation_size('lake')$$);
ROLLBACK;

-- The commit of another engine is recorded too.
BEGIN;
UPDATE bifang.recorded_size SET bytes = 0;
UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = substr(metadata_location, 8) WHERE catalog_name = 'sizes';
SELECT pg_table_size('lake') = :size;
ROLLBACK;

-- Tables without a record, damaged ones and dropped ones, in a parallel worker.
BEGIN;
SELECT set_config(name, 'on', true) FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query');
SELECT pg_table_size('lake') = :size;
DELETE FROM bifang.recorded_size;
SELECT pg_table_size('lake') = :size;
UPDATE bifang.iceberg_tables SET metadata_location = metadata_location || '.lost' WHERE catalog_name = 'sizes';
SELECT pg_table_size('lake') > 0;
UPDATE bifang.iceberg_tables SET metadata_location = NULL WHERE catalog_name = 'sizes';
SELECT pg_table_size('lake') > 0;
DELETE FROM bifang.iceberg_tables WHERE catalog_name = 'sizes';
SELECT pg_table_size('lake');
ROLLBACK;

SELECT count(bifang.drop_table('sizes', namespace, table_name, true)) > 0 AS dropped
FROM (SELECT DISTINCT namespace, table_name FROM bifang.tables WHERE catalog_name = 'sizes') t;
CALL sweep();
DROP SCHEMA sizes CASCADE;
DROP SERVER sizes CASCADE;
