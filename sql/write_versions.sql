-- Format version 3: rows get an id when they reach main, and keep it.
SET client_min_messages = warning;
CREATE SCHEMA fv;
SET search_path = fv, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER fv FOREIGN DATA WRAPPER bifang_fdw;
CREATE VIEW metadata AS SELECT table_name, path, pg_read_file(path)::jsonb AS json
	FROM bifang.iceberg_tables, replace(metadata_location, 'file://', '') path WHERE catalog_name = 'fv';
CREATE FOREIGN TABLE t (id int, row_id bigint OPTIONS (meta 'row_id')) SERVER fv OPTIONS (partition_by 'bucket(3, id)');
INSERT INTO t SELECT generate_series(1, 10);
SELECT (bifang.commit('t')).rows, (bifang.optimize('t')).rows;
SELECT bifang.set_property('t', 'format-version', '3');
INSERT INTO t SELECT generate_series(11, 30);
SELECT rows FROM bifang.commit('t');
SELECT count(*), count(row_id) AS ids FROM t;
SELECT rows FROM bifang.optimize('t');
SELECT count(*), count(DISTINCT row_id) AS ids FROM t;
CREATE TABLE before AS TABLE t;
INSERT INTO t SELECT generate_series(31, 35);
SELECT (bifang.commit('t')).rows, (bifang.optimize('t')).rows;
SELECT count(*), count(DISTINCT row_id) AS ids, max(row_id) < (SELECT (json->'next-row-id')::bigint FROM metadata) AS below_next FROM t;
TABLE before EXCEPT TABLE t;
-- A row that was never rewritten inherits its id from a manifest, which the next commit keeps.
INSERT INTO t VALUES (36);
SELECT FROM bifang.flush('t');
INSERT INTO before SELECT * FROM t WHERE id = 36 RETURNING row_id IS NOT NULL AS has_id;
INSERT INTO t VALUES (37);
SELECT FROM bifang.flush('t');
TABLE before EXCEPT TABLE t;
SELECT json->'format-version' AS version, json->'properties' ? 'format-version' AS is_property,
	(json->'next-row-id')::bigint = (SELECT sum((s->'added-rows')::bigint) FROM jsonb_array_elements(json->'snapshots') s) AS adds_up FROM metadata;
SELECT * FROM bifang.check('t');
SELECT v, failure(format($$SELECT bifang.set_property('t', 'format-version', %L)$$, v)) FROM unnest('{3,2,4,three,NULL}'::text[]) v;
SELECT failure($$SELECT bifang.set_property('t', 'encryption.key-id', 'k')$$);

-- Version 1 stays 1.
CREATE FOREIGN TABLE first (id int) SERVER fv;
CALL rewrite_metadata('fv', 'first', 'last-sequence-number', '{"format-version": 1}');
ALTER FOREIGN TABLE first ADD more int;
INSERT INTO first VALUES (1, 2);
SELECT json->'format-version' AS version, first.* FROM metadata, first WHERE table_name = 'first';

-- Rows that no commit could take are refused when they come.
CREATE FOREIGN TABLE odd (id int) SERVER fv;
CALL rewrite_metadata('fv', 'odd', '', '{"format-version": 3}');
SELECT count(*) FROM odd;
INSERT INTO odd VALUES (1);
SELECT count(*) AS ledgers FROM bifang.ledgers WHERE namespace = 'fv' AND table_name = 'odd';

SET client_min_messages = error;
DROP SCHEMA fv CASCADE;
SELECT count(bifang.drop_table('fv', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'fv';
DROP SERVER fv CASCADE;
