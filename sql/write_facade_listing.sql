-- The view pg_tables lists managed lake tables.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
CREATE SCHEMA listing;
SET search_path = listing;
SET client_min_messages = warning;
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER listing FOREIGN DATA WRAPPER bifang_fdw;
SET bifang.default_server = listing;

CREATE TABLE lake (id int) USING bifang;
CREATE TABLE copied USING bifang AS SELECT 1 AS id;
CREATE TABLE parent (id int) PARTITION BY LIST (id);
CREATE TABLE part PARTITION OF parent FOR VALUES IN (1) USING bifang;
CREATE TABLE moved PARTITION OF parent FOR VALUES IN (2);
SELECT count(*) FROM bifang.move_to_lake('moved', 'listing');
CREATE FOREIGN TABLE alias (id int) SERVER listing OPTIONS ("table" 'lake');
CREATE FOREIGN TABLE unmanaged (id int) SERVER listing;
CREATE FOREIGN DATA WRAPPER listing_other;
CREATE SERVER listing_other FOREIGN DATA WRAPPER listing_other;
CREATE FOREIGN TABLE other (id int) SERVER listing_other OPTIONS (managed 'true');
CREATE VIEW names AS SELECT tablename FROM pg_tables WHERE schemaname = 'listing';
PREPARE listed AS SELECT array_agg(tablename ORDER BY tablename) FROM names;
EXECUTE listed;
DROP FOREIGN DATA WRAPPER listing_other CASCADE;

-- A cached plan follows the setting and the option.
SET bifang.list_in_pg_tables = off;
EXECUTE listed;
RESET bifang.list_in_pg_tables;
BEGIN;
ALTER TABLE unmanaged OPTIONS (ADD managed 'on');
EXECUTE listed;
ROLLBACK;

-- Each way of asking counts five tables.
CREATE FUNCTION inlined() RETURNS SETOF name STABLE LANGUAGE sql AS 'TABLE names';
CREATE FUNCTION nested() RETURNS SETOF name STABLE BEGIN ATOMIC SELECT * FROM inlined(); END;
CREATE FUNCTION looped() RETURNS SETOF name LANGUAGE plpgsql AS 'BEGIN RETURN QUERY TABLE names; END';
CREATE VIEW barrier WITH (security_barrier) AS TABLE names;
SELECT (SELECT count(*) FROM inlined()), (SELECT count(*) FROM nested()), (SELECT count(*) FROM looped()), (SELECT count(*) FROM barrier);
WITH n AS MATERIALIZED (TABLE names) SELECT count(*) FROM n JOIN names a USING (tablename) FULL JOIN names b USING (tablename);
SELECT count(*) FROM (SELECT schemaname FROM pg_tables UNION ALL SELECT schemaname FROM pg_matviews) u WHERE schemaname = 'listing';
SELECT count(*) FROM pg_class WHERE relnamespace = 'listing'::regnamespace AND EXISTS (SELECT FROM names WHERE tablename = relname);
SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM names WHERE tablename = relname)) FROM pg_class WHERE relnamespace = 'listing'::regnamespace;
SELECT count(tablename) FROM pg_class LEFT JOIN names ON tablename = relname WHERE relnamespace = 'listing'::regnamespace;
SELECT min(tablename) FROM names;
BEGIN;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL parallel_tuple_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SELECT count(*) FROM names WHERE (SELECT sum(attlen) FROM pg_attribute) > 0;
ROLLBACK;
-- A query's own test of pg_class stays as it is.
SELECT relname FROM pg_class c JOIN names ON tablename = relname WHERE relkind IN ('r', 'p') AND relnamespace = 'listing'::regnamespace;

-- A role needs no privilege. One that may not call the filter sees the server's own list.
BEGIN;
CREATE ROLE regress_lister;
REVOKE ALL ON SCHEMA bifang FROM PUBLIC;
SET ROLE regress_lister;
SELECT count(*) FROM pg_tables WHERE schemaname = 'listing';
RESET ROLE;
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA bifang FROM PUBLIC;
SET ROLE regress_lister;
SELECT count(*) FROM pg_tables WHERE schemaname = 'listing';
ROLLBACK;

-- What scripts send to each listed table.
SELECT 'VACUUM (FULL, ANALYZE) ' || tablename FROM names ORDER BY 1 \gexec
BEGIN;
SELECT command, failure(format(command, 'copied')) FROM unnest(ARRAY[
	'LOCK TABLE %I', 'ANALYZE %I', 'GRANT ALL ON TABLE %I TO PUBLIC', $$COMMENT ON TABLE %I IS 'x'$$, 'ALTER TABLE %I OWNER TO CURRENT_USER',
	'ALTER TABLE %I DISABLE TRIGGER ALL', 'ALTER TABLE %I SET (autovacuum_enabled = off)', 'ALTER TABLE %I ADD note text', 'ALTER TABLE %I SET SCHEMA listing',
	'REINDEX TABLE %I', 'TRUNCATE TABLE %I RESTART IDENTITY CASCADE', 'DROP TABLE IF EXISTS %I CASCADE']) command;
EXECUTE listed;
ROLLBACK;

SELECT count(bifang.drop_table('listing', namespace, table_name, true)) > 0 AS dropped
FROM (SELECT DISTINCT namespace, table_name FROM bifang.tables WHERE catalog_name = 'listing') t;
CALL sweep();
DROP SCHEMA listing CASCADE;
DROP SERVER listing CASCADE;
