-- Everyday operations: copying into a new lake table, declared types, sizes and exports.
SET client_min_messages = warning;
CREATE SCHEMA wcp;
CREATE SCHEMA wcp_in;
SET search_path = wcp;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER wcp FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true');
CREATE FUNCTION columns(rel regclass) RETURNS TABLE (name name, type text, not_null bool, def text) LANGUAGE sql AS $$
	SELECT attname, format_type(atttypid, atttypmod), attnotnull, pg_get_expr(adbin, adrelid)
	FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
	WHERE attrelid = rel AND attnum > 0 AND NOT attisdropped ORDER BY attnum
$$;

-- A copy has the table's types, NOT NULL, defaults and rows.
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE TYPE pair AS (a int, b text);
CREATE TABLE heap (id serial, gone int, "Odd ""name" varchar(5) NOT NULL DEFAULT 'x''y', n numeric, j jsonb, s smallint,
	m mood DEFAULT 'low', p pair, grid int[][], price numeric(6,2), twice int GENERATED ALWAYS AS (s * 2) STORED);
ALTER TABLE heap DROP gone;
INSERT INTO heap (n, j, s, p, grid, price) SELECT g / 8.0, jsonb_build_object('g', g), g, (g, 'b')::pair, '{{1},{2}}', g FROM generate_series(1, 100) g;
SELECT bifang.copy_table('wcp', 'copied', 'heap', '{"partition_by": "bucket(2, id)"}');
SELECT * FROM columns('copied');
(TABLE heap EXCEPT ALL TABLE copied) UNION ALL (TABLE copied EXCEPT ALL TABLE heap);
SELECT bifang.copy_query('wcp', 'wcp."Sums"', $$WITH x AS (TABLE heap) SELECT m, sum(n), 'a' AS word FROM x GROUP BY m; -- end$$);
SELECT * FROM columns('"Sums"');
TABLE "Sums";

-- Nothing but a new lake table is filled, and only by a query.
SELECT failure($$SELECT bifang.copy_table('wcp', 'copied', 'heap')$$);
SELECT failure($$SELECT bifang.copy_table('wcp', 'other', 'heap', '{"table": "copied", "managed": false}')$$);
SELECT failure($$SELECT bifang.copy_table('wcp', 'other', 'heap', '{"format": "parquet", "location": "/x"}')$$);
SELECT failure(format('SELECT bifang.copy_query(''wcp'', ''other'', %L)', q))
FROM unnest(ARRAY['SELECT 1; SELECT 2', 'DELETE FROM heap RETURNING id', 'SELECT 1 AS a INTO x', '', 'SELECT 1 / 0 AS a']) q;
SET search_path = wcp_in, wcp;
SELECT failure($$SELECT bifang.copy_query('wcp', 'heap', 'TABLE heap')$$);
SET search_path = wcp;

-- IMPORT and an empty column list give back the declared types, also those of later changes.
ALTER FOREIGN TABLE copied ADD more json, ALTER s TYPE bigint, ALTER "Odd ""name" TYPE text;
IMPORT FOREIGN SCHEMA wcp LIMIT TO (copied) FROM SERVER wcp INTO wcp_in;
SELECT name, type FROM columns('wcp_in.copied');
CREATE FOREIGN TABLE again () SERVER wcp OPTIONS (managed 'false', "table" 'copied');
SELECT name, type FROM columns('again') EXCEPT SELECT name, type FROM columns('copied');
SELECT count(*), sum(n), max((p).a) FROM again;
DROP FOREIGN TABLE again, wcp_in.copied;
-- A recorded type that does not exist or does not fit is ignored.
ALTER TYPE mood RENAME TO temper;
ALTER TYPE pair RENAME TO couple;
CREATE TYPE pair AS (other date);
IMPORT FOREIGN SCHEMA wcp LIMIT TO (copied) FROM SERVER wcp INTO wcp_in;
SELECT name, type FROM columns('wcp_in.copied') WHERE name IN ('m', 'p');
DROP FOREIGN TABLE wcp_in.copied;

-- Sizes by tier, of a table and of a partitioned table.
CREATE TABLE parent (i int) PARTITION BY RANGE (i);
CREATE FOREIGN TABLE low PARTITION OF parent FOR VALUES FROM (0) TO (100) SERVER wcp;
CREATE FOREIGN TABLE high PARTITION OF parent FOR VALUES FROM (100) TO (200) SERVER wcp;
CREATE TABLE rest PARTITION OF parent DEFAULT;
INSERT INTO parent SELECT generate_series(90, 119);
SELECT rows FROM bifang.flush('parent');
INSERT INTO parent VALUES (1), (2), (500);
SELECT entries FROM bifang.roll('low'), bifang.offload('low');
INSERT INTO parent VALUES (101);
SELECT tier, files, rows, bytes > 0 AS bytes FROM bifang.table_size('parent');
SELECT (SELECT bytes FROM bifang.table_size('parent') WHERE tier = 'parquet') = sum(bytes) AS same, count(*) FROM bifang.files('parent');
SELECT table_name, ARRAY[parquet_bytes, offload_bytes, live_bytes] = ARRAY(SELECT bytes FROM bifang.table_size(foreign_table)) AS same
FROM bifang.tables WHERE catalog_name = 'wcp' ORDER BY table_name COLLATE "C";
CREATE FUNCTION rows_of(f text, rel text, OUT n bigint) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('SELECT count(*) FROM bifang.%I(%L)', f, rel) INTO n;
END$$;
SELECT f, rows_of(f, 'parent') = rows_of(f, 'low') + rows_of(f, 'high') AND rows_of(f, 'low') > 0 AS both
FROM unnest('{manifest, manifests, files, partitions, snapshots, refs, history, table_lag}'::text[]) f;
CREATE ROLE regress_wcp;
GRANT USAGE ON SCHEMA wcp TO regress_wcp;
GRANT SELECT ON parent, low TO regress_wcp;
SET ROLE regress_wcp;
SELECT failure($$SELECT bifang.table_size('parent')$$), bifang.tier_bytes('high', 'live'), bifang.tier_bytes('low', 'live');
SELECT failure($$SELECT bifang.export_parquet('SELECT 1', '/nonexistent/x')$$);
RESET ROLE;

-- An export holds the query's rows. A failed one leaves the directory as it was.
CREATE FUNCTION file() RETURNS text RETURN current_setting('data_directory') || '/write_copy/out.parquet';
CREATE VIEW many AS SELECT g, repeat('x', g % 900) AS s, CASE WHEN g % 3 > 0 THEN ARRAY[g, NULL] END AS a, (g / 4.0)::numeric(9,2) AS n
	FROM generate_series(1, 10000) g;
SELECT bifang.export_parquet('TABLE many', file());
SELECT failure($$SELECT bifang.export_parquet('TABLE many', file())$$);
SELECT failure($$SELECT bifang.export_parquet('SELECT 1 / (9000 - g) FROM many', file(), true)$$);
SELECT failure($$SELECT bifang.export_parquet('SELECT 1 AS a, 2 AS a', file(), true)$$);
SELECT failure($$SELECT bifang.export_parquet('TABLE many', file(), true, 'zip')$$);
SELECT pg_ls_dir('write_copy');
CREATE VIEW exported AS SELECT * FROM bifang.read_parquet(file()) AS (g int, s text, a int[], n numeric);
(TABLE many EXCEPT ALL TABLE exported) UNION ALL (TABLE exported EXCEPT ALL TABLE many);
SET client_min_messages = notice;
SELECT bifang.export_parquet('SELECT n, j FROM heap LIMIT 1', file(), overwrite => true, compression => 'Snappy');
SET client_min_messages = warning;
SELECT bool_or(codec = 'SNAPPY') AS snappy FROM bifang.parquet_metadata(file());
SELECT bifang.export_parquet('TABLE many LIMIT 0', file(), true);
SELECT count(*) FROM exported;

COPY (SELECT WHERE false) TO PROGRAM 'rm -rf write_copy';
SET bifang.garbage_grace = 0;
DROP SCHEMA wcp_in CASCADE;
DROP FOREIGN TABLE copied, "Sums", low, high;
CALL sweep();
DROP SCHEMA wcp CASCADE;
DROP SERVER wcp;
DROP ROLE regress_wcp;
