-- Folders of Parquet files: trees, patterns, key=value directories and IMPORT.
SET client_min_messages = warning;
CREATE SCHEMA rf;
SET search_path = rf;
SET TimeZone = 'UTC';
SET DateStyle = 'ISO';
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER rf FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
CREATE SERVER rf_lake FOREIGN DATA WRAPPER bifang_fdw;
-- Messages that contain a path are shown through failure(), or without their details.
\set VERBOSITY terse
CREATE FUNCTION at(path text) RETURNS text RETURN current_setting('data_directory') || '/read_folders/' || path;
CREATE PROCEDURE shell(command text) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', command);
END$$;
CREATE PROCEDURE put(path text, query text) LANGUAGE sql AS $$ SELECT bifang.export_parquet(query, at(path)) $$;
CREATE FUNCTION definition(columns text, path text, options text = '') RETURNS text
	RETURN format('DROP FOREIGN TABLE IF EXISTS t; CREATE FOREIGN TABLE t (%s) SERVER rf OPTIONS (location %L %s);',
		columns, at(path), options);
CREATE PROCEDURE def(columns text, path text, options text = '') LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE definition(columns, path, options);
END$$;
CREATE FUNCTION ids(path text, options text = '') RETURNS int[] LANGUAGE plpgsql AS $$
BEGIN
	CALL def('id int', path, options);
	RETURN (SELECT array_agg(id ORDER BY id) FROM t);
END$$;
CREATE FUNCTION columns(rel regclass) RETURNS text RETURN (
	SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
	FROM pg_attribute WHERE attrelid = rel AND attnum > 0);
CREATE FUNCTION imported(path text, options text = '') RETURNS TABLE (name name, columns text) LANGUAGE plpgsql AS $$
BEGIN
	DROP SCHEMA IF EXISTS rf_in CASCADE;
	CREATE SCHEMA rf_in;
	SET LOCAL client_min_messages = notice;
	EXECUTE format('IMPORT FOREIGN SCHEMA x FROM SERVER rf INTO rf_in OPTIONS (location %L %s)', at(path), options);
	SET LOCAL client_min_messages = warning;
	RETURN QUERY SELECT relname, columns(oid) FROM pg_class WHERE relnamespace = 'rf_in'::regnamespace ORDER BY 1;
END$$;
CALL shell('rm -rf read_folders');

-- A directory is its whole tree, whatever the files are called. Hidden names are skipped.
CALL put('tree/a.parquet', 'SELECT 1 AS id');
CALL put('tree/B.PARQUET', 'SELECT 2 AS id');
CALL put('tree/x/000000_0', 'SELECT 3 AS id');
CALL put('tree/x/y/c.parquet', 'SELECT 4 AS id');
CALL put('tree/jan.parquet/part-0.parquet', 'SELECT 5 AS id');
CALL put('tree/_temporary/part-0.parquet', 'SELECT 91 AS id');
CALL put('tree/x/_tmp.parquet', 'SELECT 92 AS id');
CALL put('tree/.staging/d.parquet', 'SELECT 93 AS id');
CALL shell('cd read_folders/tree && touch _SUCCESS && ln -s .. x/loop');
SELECT p, ids(p) FROM unnest('{tree, tree/*, tree/**, tree/**/*, tree/**/*.parquet, tree/**/y/**/*.parquet, tree/j*/*.parquet,
	tree/_t*/*, tree/_temporary, tree/x/_tmp.parquet}'::text[]) p;
SELECT ids('tree/*/*.parquet');
CALL put('ring/a/a.parquet', 'SELECT 1 AS id');
CALL put('ring/b/b.parquet', 'SELECT 2 AS id');
CALL shell('cd read_folders/ring && ln -s ../b a/next && ln -s ../a b/next');
SELECT ids('ring/a'), ids('ring/a/**/*.parquet');

-- A README and an empty file are skipped. Another file is an error, and so is a damaged Parquet file, whatever its name.
CALL shell('cd read_folders/tree && echo notes >README && touch x/empty');
SELECT ids('tree');
SELECT failure($$SELECT ids('tree/R*')$$);
CALL shell('cd read_folders/tree && echo 1,2 >more.csv');
SELECT failure($$SELECT ids('tree')$$);
CALL shell('cd read_folders/tree && rm more.csv && head -c 40 a.parquet >cut');
SELECT left(failure($$SELECT ids('tree/c*')$$), 15);
CALL shell('cd read_folders/tree && rm cut README x/empty');

-- Tables of other formats are refused from above, at and below their directory.
CALL put('delta/orders/d=1/part-0.parquet', 'SELECT 1 AS id');
CALL put('hudi/part-0.parquet', 'SELECT 1 AS id');
CALL put('ice/data/part-0.parquet', 'SELECT 1 AS id');
CALL shell('cd read_folders && mkdir delta/orders/_delta_log hudi/.hoodie ice/metadata && touch ice/metadata/v1.metadata.json');
SELECT p, split_part(failure(format('SELECT ids(%L)', p)), ' DETAIL', 1)
FROM unnest('{delta, delta/orders, delta/orders/d=1, delta/*/*/*.parquet, delta/orders/d=1/part-0.parquet, hudi, ice, ice/data}'::text[]) p;
CALL put('survey/data/part-0.parquet', 'SELECT 1 AS id');
CALL shell('cd read_folders && mkdir survey/metadata && touch survey/metadata/survey.metadata.json');
SELECT ids('survey/data');
SELECT failure($$SELECT ids('delta')$$), ids('delta', $$, raw_files 'true'$$);
SELECT left(failure($$SELECT imported('delta/orders')$$), 40), left(failure($$SELECT imported('ice')$$), 31);
CALL shell('cd read_folders && ln -s delta/orders/d=1 dlink && mkdir flink && ln -s ../delta/orders/d=1/part-0.parquet flink/');
SELECT left(failure($$SELECT ids('dlink')$$), 36), left(failure($$SELECT ids('flink')$$), 36);

-- Hive's staging directories are hidden, and codes keep their leading zeros.
CALL put('codes/zip=01234/month=01/a.parquet', 'SELECT 1 AS id');
CALL put('codes/_tmp.zip=1/month=01/a.parquet', 'SELECT 91 AS id');
SELECT ids('codes'), * FROM imported('codes');

-- Columns get a type that holds the values of all files.
CALL put('wide/1.parquet', $$SELECT 1.5::numeric(2,1) a, 1::int8 b, 100 c, 1.5::numeric(2,1) d, date '2024-02-29' e, 0.5::float4 f, 1 g$$);
CALL put('wide/2.parquet', $$SELECT 1.125::numeric(4,3) a, 0.5::float8 b, 0.5::numeric(1,1) c, 0.25::float8 d, timestamp '2024-02-29 12:00' e, 16777217 f, 2::int8 g$$);
CALL def('', 'wide');
SELECT columns('t');
TABLE t;

-- A file that lacks a column.
CALL put('days/1.parquet', 'SELECT 1 AS id');
CALL put('days/2.parquet', $$SELECT 2::int8 AS id, 0.5::float8 AS discount, '{a}'::text[] AS tags$$);
CALL def('id int8, discount float8', 'days');
SELECT failure('TABLE t');
CALL def('id int8, discount float8, tags text[], never interval', 'days', $$, missing_columns 'null'$$);
TABLE t;
SELECT count(*), count(discount), min(discount), count(*) FILTER (WHERE tags IS NULL) FROM t;
SELECT (SELECT id FROM t WHERE discount IS NULL), (SELECT id FROM t WHERE discount < 1);

-- Keys are columns of the declared type.
CALL put('sales/year=2023/city=New%20York%2F%3D/part-0.parquet', 'SELECT 1 AS id');
CALL put('sales/year=2023/city=__HIVE_DEFAULT_PARTITION__/part-0.parquet', 'SELECT 2 AS id');
CALL put('sales/year=2024/city=K%C3%B6ln 100%/part-0.parquet', 'SELECT generate_series(3, 4) AS id');
CALL put('sales/year=__HIVE_DEFAULT_PARTITION__/city=/000000_0', 'SELECT 5 AS id');
CALL def($$id int, "Year" int2, city text, y text OPTIONS (column_name 'year')$$, 'sales');
SELECT id, "Year", quote_nullable(city), y FROM t ORDER BY id;
SELECT "Year", count(*), min(id), max(city) FROM t GROUP BY 1 ORDER BY 1;
SELECT min("Year"), max("Year"), count("Year") FROM t;
SELECT id FROM t ORDER BY "Year" DESC NULLS LAST, id LIMIT 1;
SELECT g, (SELECT array_agg(id) FROM t WHERE "Year" = g) FROM unnest('{2023, 2024, 2023, 1}'::int[]) g;
CALL def('id int, year int', 'sales/year=2024');
TABLE t;
CALL def('id int, year date', 'sales/year=2024');
SELECT failure('TABLE t');
CALL def('id int, year int', 'sales/year=2024', $$, hive_partitioning 'false'$$);
SELECT failure('TABLE t');
CALL put('types/_b=true/d=2024-02-29/ts=2024-02-29 12%3A00%3A00/n=1.50/f=NaN/u=a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11/i=NULL/p', 'SELECT 1 AS id');
CALL def('_b bool, d date, ts timestamptz, n numeric(4,1), f float8, u uuid, i int8', 'types');
SELECT * FROM t WHERE _b AND d > '2024-01-01' AND ts < '2024-03-01' AND n = 1.5 AND f > 1 AND i IS NULL;

-- Pruning changes no result, also in parallel workers.
CREATE FUNCTION pruning(OUT condition text, OUT ids int[], OUT same bool, OUT pruned text) RETURNS SETOF record LANGUAGE plpgsql AS $$
DECLARE
	query text;
	plain int[];
BEGIN
	FOREACH condition IN ARRAY ARRAY['year = 2024', 'year <> 2024', 'year IS NULL', 'year IN (1, 2)', 'year > 2023.5',
		'city LIKE ''New %''', 'city IS NULL OR year = 2024', 'year = 2024 OR id = 1']
	LOOP
		query := 'SELECT array_agg(id ORDER BY id) FROM t WHERE ' || condition;
		SET LOCAL bifang.enable_partition_pruning = off;
		EXECUTE query INTO plain;
		SET LOCAL bifang.enable_partition_pruning = on;
		EXECUTE query INTO ids;
		same := ids IS NOT DISTINCT FROM plain;
		pruned := plan_lines(query, true, 'Units Pruned');
		RETURN NEXT;
	END LOOP;
END$$;
CALL def('id int, year int, city text', 'sales');
CREATE TABLE by_directory AS SELECT * FROM pruning();
TABLE by_directory;
CALL def('id int, year int, city text', 'sales/*/*/*');
SELECT * FROM pruning() EXCEPT TABLE by_directory;
BEGIN;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL parallel_tuple_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SET LOCAL cpu_operator_cost = 1000;
SET LOCAL jit = off;
SET LOCAL bifang.threads = off;
SELECT plan_lines('SELECT id FROM t WHERE year = 2023', false, 'Gather');
SELECT * FROM pruning() EXCEPT TABLE by_directory;
SET LOCAL max_parallel_workers_per_gather = 2;
SET LOCAL parallel_setup_cost = 1e9;
SET LOCAL cpu_operator_cost = DEFAULT;
SET LOCAL bifang.threads = on;
SET LOCAL bifang.thread_rows_min = 0;
SELECT plan_lines('SELECT city, sum(year) FROM t GROUP BY 1', true, 'Threads') ~ 'Threads' AS threads;
SELECT city, sum(year) FROM t GROUP BY 1 ORDER BY city COLLATE "C";
COMMIT;
ANALYZE t;
SELECT null_frac, n_distinct FROM pg_stats WHERE schemaname = 'rf' AND tablename = 't' AND attname = 'year';
-- The files of other partitions are not opened: nobody can open this one.
CALL shell('chmod 0 read_folders/sales/year=__*/*/000000_0');
SELECT count(*) FROM t WHERE year = 2024;
SELECT left(failure('TABLE t'), 35);
CALL shell('chmod 644 read_folders/sales/year=__*/*/000000_0');

-- A file has a column with the key's name. Below a directory the key counts; for a pattern, the column.
CALL put('both/k=null/a.parquet', 'SELECT 1 AS id, NULL::text AS k');
CALL put('both/k=a+b/a.parquet', $$SELECT 2 AS id, 'a b' AS k$$);
CALL def('id int, k text', 'both');
TABLE t;
SELECT id FROM t WHERE k IS NULL;
CALL def('id int, k text', 'both/*/*.parquet');
SELECT (SELECT id FROM t WHERE k IS NULL), (SELECT id FROM t WHERE k = 'a b'), (SELECT id FROM t WHERE k = 'null');
CALL def('id int, k text', 'both/*/*.parquet', $$, hive_partitioning 'true'$$);
SELECT * FROM t WHERE k = 'a+b';

-- IMPORT makes a table of each file and subdirectory, or one table of a partitioned tree.
SELECT * FROM imported('sales');
SELECT year, count(*) FROM rf_in.sales GROUP BY 1 ORDER BY 1;
SELECT * FROM imported('types');
SELECT * FROM imported('tree');
SELECT * FROM imported('days');
SELECT * FROM imported('days', $$, as_table 'all'$$);
TABLE rf_in."all";
\set VERBOSITY default
\set SHOW_CONTEXT never
SELECT * FROM imported('sales/year=2023/*/*.parquet');
SELECT * FROM imported('sales/*/*/*.parquet', $$, as_table 'parts'$$);
\set VERBOSITY terse

-- An empty column list takes the columns of the source.
CALL def('', 'sales');
SELECT columns('t');
CALL def('', 'days');
TABLE t;
SELECT failure($$CALL def('', 'nothing')$$);
CALL def('id int', 'days');
\getenv data BIFANG_TEST_DATA
\set orders :data '/shop/orders'
CREATE FOREIGN TABLE orders () SERVER rf_lake OPTIONS (location :'orders');
SELECT columns('orders');
\set log :data '/kafka/*'
CREATE FOREIGN TABLE log () SERVER rf OPTIONS (format 'kafka_log', location :'log', topic 'tiny');
\set store :data '/rocketmq/plain'
CREATE FOREIGN TABLE store () SERVER rf OPTIONS (format 'rocketmq', location :'store');
\set ledgers :data '/pulsar/real/files'
CREATE FOREIGN TABLE ledgers () SERVER rf OPTIONS (format 'pulsar', location :'ledgers');
SELECT rel, left(columns(rel), 50) FROM unnest('{log, store, ledgers}'::regclass[]) rel;

-- The option format was forgotten.
ALTER SERVER rf RENAME TO rf_files;
CREATE SERVER rf FOREIGN DATA WRAPPER bifang_fdw;
SELECT failure($$SELECT ids('days/1.parquet')$$);
SELECT failure($$SELECT ids('days')$$);

-- Reading without a foreign table.
SELECT * FROM bifang.parquet_schema(at('days'));
SELECT * FROM bifang.preview_parquet(at('sales'), 3);
SELECT * FROM bifang.read_parquet(at('sales')) AS (year int, id int8);
SELECT * FROM bifang.read_parquet(at('days'), missing_columns => 'null') AS (id int, tags text[]);
SELECT left(failure($$SELECT * FROM bifang.read_parquet(at('hudi')) AS (id int)$$), 28);
SELECT count(DISTINCT file) FROM bifang.parquet_metadata(at('tree'));

CALL shell('rm -rf read_folders');
DROP SERVER rf, rf_files, rf_lake CASCADE;
DROP SCHEMA rf, rf_in CASCADE;
