-- Names: RENAME, SET SCHEMA and DROP of foreign tables, bifang.rename_table, and option managed.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
CREATE SCHEMA names;
SET search_path = names;
\i :helpers
CREATE SERVER names FOREIGN DATA WRAPPER bifang_fdw;
CREATE VIEW listed AS SELECT namespace, table_name, foreign_table FROM bifang.tables WHERE catalog_name = 'names' ORDER BY 1, 2, 3;

-- A renamed table stays whole when its name is used again.
CREATE FOREIGN TABLE orders (id int) SERVER names;
INSERT INTO orders VALUES (1), (2);
ALTER FOREIGN TABLE orders RENAME TO orders_2023;
CREATE FOREIGN TABLE orders (id int) SERVER names;
TRUNCATE orders;
INSERT INTO orders VALUES (3);
SELECT (SELECT sum(id) FROM orders_2023) AS old, (SELECT count(*) FROM orders) AS new;

-- The name means two tables now, so drop_table refuses it while the renamed table exists.
SELECT failure($$SELECT bifang.drop_table('names', 'names', 'orders', purge => true)$$);
BEGIN;
DROP FOREIGN TABLE orders_2023;
SELECT bifang.drop_table('names', 'names', 'orders', purge => true);
ROLLBACK;

-- DROP and CREATE give a new table, or an error if the dropped table's rows have its name.
DROP FOREIGN TABLE orders;
CREATE FOREIGN TABLE orders (id int) SERVER names;
TABLE orders;
SET client_min_messages = warning;
BEGIN;
CREATE FOREIGN TABLE once (id int) SERVER names;
DROP FOREIGN TABLE once;
CREATE FOREIGN TABLE once (id int) SERVER names;
ROLLBACK;

-- A rename that is rolled back gives nothing up.
BEGIN;
SAVEPOINT s;
ALTER TABLE orders RENAME TO gone;
ROLLBACK TO s;
DROP FOREIGN TABLE orders;
CREATE FOREIGN TABLE orders (id int) SERVER names;
TABLE orders;
COMMIT;

-- SET SCHEMA, a renamed schema, and a table with a namespace of its own.
CREATE SCHEMA names_a;
ALTER FOREIGN TABLE orders SET SCHEMA names_a;
CREATE FOREIGN TABLE orders (id int) SERVER names;
CREATE FOREIGN TABLE names_a.t (id int) SERVER names;
INSERT INTO names_a.t VALUES (1);
ALTER SCHEMA names_a RENAME TO names_b;
CREATE SCHEMA names_a;
CREATE FOREIGN TABLE names_a.t (id int) SERVER names;
CREATE FOREIGN TABLE n (id int) SERVER names OPTIONS (namespace 'other');
INSERT INTO n VALUES (1);
ALTER TABLE n RENAME TO n_old;
CREATE FOREIGN TABLE n (id int) SERVER names OPTIONS (namespace 'other');
SELECT (SELECT count(*) FROM orders) AS moved, (SELECT count(*) FROM names_a.t) AS schema, (SELECT count(*) FROM n) AS namespace,
	(SELECT count(*) FROM names_b.orders) + (SELECT count(*) FROM names_b.t) + (SELECT count(*) FROM n_old) AS kept;

-- Build and swap, four times each: with the old table renamed away first, or dropped first.
CREATE FUNCTION swaps(name text, options text, rename_first boolean) RETURNS SETOF int LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('CREATE FOREIGN TABLE %s (id int) SERVER names %s', name, options);
	FOR i IN 1 .. 4 LOOP
		EXECUTE format('CREATE FOREIGN TABLE %1$s_new (id int) SERVER names %2$s; INSERT INTO %1$s_new VALUES (%3$s)', name, options, i);
		EXECUTE format(CASE WHEN rename_first THEN 'ALTER TABLE %1$s RENAME TO %1$s_old' ELSE 'DROP FOREIGN TABLE %1$s' END, name);
		EXECUTE format('ALTER TABLE %1$s_new RENAME TO %1$s; DROP FOREIGN TABLE IF EXISTS %1$s_old', name);
		RETURN QUERY EXECUTE format('TABLE %s', name);
	END LOOP;
END$$;
SELECT name, (SELECT array_agg(id) FROM swaps(name, options, rename_first) id)
FROM (VALUES ('a', '', true), ('b', '', false), ('c', $$OPTIONS (managed 'true')$$, true)) v (name, options, rename_first);
SELECT * FROM listed WHERE table_name LIKE 'c%';

-- rename_table: rows of all tiers and all foreign tables follow.
CREATE FOREIGN TABLE r (id int) SERVER names;
CREATE FOREIGN TABLE r_too (id int) SERVER names OPTIONS (table 'r');
INSERT INTO r VALUES (1), (2);
SELECT FROM bifang.commit('r');
SELECT FROM bifang.optimize('r');
INSERT INTO r VALUES (4);
DELETE FROM r WHERE id = 1;
SELECT bifang.rename_table('names', 'names', 'r', 'archive', 'it''s');
INSERT INTO r VALUES (8);
SELECT sum(id), (SELECT count(*) FROM bifang.check('r')) AS problems FROM r_too;
SELECT * FROM listed WHERE namespace = 'archive';
SELECT failure($$SELECT bifang.rename_table('names', 'names', 'r', 'names', 'x')$$);
SELECT failure($$SELECT bifang.rename_table('names', 'archive', 'it''s', 'names', 'orders')$$);

-- Managed tables.
RESET client_min_messages;
ALTER SERVER names OPTIONS (ADD managed 'true');
CREATE FOREIGN TABLE m (id int) SERVER names;
INSERT INTO m VALUES (1), (2), (4);
DELETE FROM m WHERE id = 1;
ALTER FOREIGN TABLE m RENAME TO m2;
ALTER FOREIGN TABLE m2 SET SCHEMA names_a;
SELECT failure($$CREATE FOREIGN TABLE x (id int) SERVER names OPTIONS (namespace 'names_a', table 'm2')$$);
IMPORT FOREIGN SCHEMA names_a LIMIT TO (m2) FROM SERVER names INTO names;
SELECT failure($$ALTER FOREIGN TABLE m2 OPTIONS (ADD managed 'true')$$);
DROP FOREIGN TABLE m2;
BEGIN;
DROP FOREIGN TABLE names_a.m2;
ROLLBACK;
SELECT sum(id) FROM names_a.m2;
DROP SCHEMA names_a CASCADE;
SELECT FROM bifang.remove_garbage();
SELECT count(*) AS in_catalog FROM listed WHERE table_name = 'm2';
SELECT namespace, table_name FROM bifang.dropped_tables WHERE table_name = 'm2';
-- A restore sets the sequence last. A table that is made before that must not get the dropped table's number and rows.
SELECT FROM bifang.dropped_table, setval('bifang.iceberg_tables_table_id_seq', table_id, false) WHERE table_name = 'm2';
CREATE FOREIGN TABLE after_m2 (id int) SERVER names OPTIONS (managed 'false');
SELECT count(*) AS same_number FROM bifang.iceberg_tables JOIN bifang.dropped_table USING (table_id);
SELECT count(*) FROM after_m2;
SELECT bifang.undrop_table('names', 'names_a', 'm2');
SELECT failure($$SELECT bifang.undrop_table('names', 'names_a', 'm3')$$);
IMPORT FOREIGN SCHEMA names_a LIMIT TO (m2) FROM SERVER names INTO names;
SELECT sum(id) FROM m2;

-- A foreign table that outlives a managed table is named when the table is replaced.
BEGIN;
CREATE FOREIGN TABLE replaced (id int) SERVER names;
CREATE FOREIGN TABLE beside (id int) SERVER names OPTIONS (table 'replaced', managed 'false');
DROP FOREIGN TABLE replaced;
CREATE FOREIGN TABLE replaced (id int) SERVER names;
ROLLBACK;

-- Who only uses a server manages the tables that it makes, and no others.
SET client_min_messages = warning;
CREATE ROLE regress_names;
GRANT USAGE ON FOREIGN SERVER names TO regress_names;
GRANT ALL ON SCHEMA names TO regress_names;
SET ROLE regress_names;
CREATE FOREIGN TABLE own (id int) SERVER names;
ALTER TABLE own RENAME TO own2;
SELECT failure($$ALTER FOREIGN TABLE own2 OPTIONS (SET table 'orders')$$);
SELECT failure($$SELECT bifang.rename_table('names', 'names', 'orders', 'names', 'x')$$);
DROP FOREIGN TABLE own2;
RESET ROLE;

-- After the grace period the files and ledgers of a dropped table are gone.
ALTER FOREIGN TABLE m2 OPTIONS (ADD managed 'true');
SELECT table_id AS id, regexp_replace(metadata_location, '^file://|/metadata/[^/]*$', '', 'g') AS dir FROM bifang.tables WHERE foreign_table = 'm2'::regclass \gset
DROP FOREIGN TABLE m2;
SET bifang.garbage_grace = 0;
SELECT FROM bifang.remove_garbage();
CALL sweep();
SELECT pg_stat_file(:'dir', true) IS NULL AS removed, (SELECT count(*) FROM bifang.ledger WHERE table_id = :id) AS ledgers,
	(SELECT count(*) FROM bifang.dropped_tables) AS recoverable;

DO $$BEGIN EXECUTE (SELECT 'DROP FOREIGN TABLE ' || string_agg(foreign_table::text, ', ') FROM listed); END$$;
SELECT count(bifang.drop_table('names', namespace, table_name, true)) > 0 AS dropped FROM (SELECT DISTINCT namespace, table_name FROM listed) t;
CALL sweep();
DROP SCHEMA names, names_b CASCADE;
DROP SERVER names;
DROP ROLE regress_names;
