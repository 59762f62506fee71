-- Format offload: offload files are read by what they say of themselves.
SET client_min_messages = warning;
CREATE SCHEMA lone;
SET search_path = lone;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER lone FOREIGN DATA WRAPPER bifang_fdw OPTIONS (direct_load 'false');
CREATE FOREIGN TABLE t (id int, old text, gone text) SERVER lone;
INSERT INTO t SELECT g, md5(g::text), 'x' FROM generate_series(1, 70000) g;
ALTER FOREIGN TABLE t ALTER id TYPE bigint, DROP gone, ADD tags int[];
ALTER FOREIGN TABLE t RENAME old TO note;
INSERT INTO t SELECT g, NULL, ARRAY[g, NULL] FROM generate_series(70001, 70010) g;
CREATE FOREIGN TABLE other (id text) SERVER lone;
INSERT INTO other VALUES ('another table');
SELECT bifang.roll(t) > 0 AS rolled, (bifang.offload(t)).entries FROM unnest('{t,other}'::regclass[]) t;
SELECT regexp_replace(min(file), '/[^/]*$', '') AS dir FROM bifang.manifest('t') \gset

-- The columns of the newest; older ones by their field ids.
IMPORT FOREIGN SCHEMA files FROM SERVER lone INTO lone OPTIONS (format 'offload', location :'dir');
SELECT attname, atttypid::regtype FROM pg_attribute WHERE attrelid = 'files'::regclass AND attnum > 0;
SELECT count(*) AS differences FROM ((TABLE t EXCEPT ALL TABLE files) UNION ALL (TABLE files EXCEPT ALL TABLE t)) x;
ALTER FOREIGN TABLE files ADD l bigint OPTIONS (meta 'ledger'), ADD e bigint OPTIONS (meta 'entry');
SELECT count(*) AS entries, max(e), l IN (SELECT ledger_id FROM bifang.manifest('t')) AS numbered FROM files GROUP BY l ORDER BY l;
SELECT plan_lines('SELECT note FROM files WHERE id = 70005', true, 'Offload|Log Read');
BEGIN;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SET LOCAL bifang.vector_aggregates = off;
SELECT plan_lines('SELECT sum(id) FROM files', false, 'Parallel Foreign');
SELECT sum(id), count(note) FROM files;
COMMIT;

-- The table alone knows what is deleted.
DELETE FROM t WHERE id = 1;
SELECT bifang.roll('t'), (bifang.commit('t')).rows;
SELECT id FROM files WHERE id = 1;

CREATE FOREIGN TABLE unknown (nothing int) SERVER lone OPTIONS (format 'offload', location :'dir');
SELECT failure('TABLE unknown');
SELECT regexp_replace(:'dir', '/[^/]*(/[^/]*)$', '/*\1/*.bfo') AS all_tables \gset
CREATE FOREIGN TABLE mixed (id text) SERVER lone OPTIONS (format 'offload', location :'all_tables');
SELECT regexp_replace(failure('TABLE mixed'), '"….*\.bfo"', '…');
SELECT current_setting('config_file') AS no_such \gset
CREATE FOREIGN TABLE wrong (id text) SERVER lone OPTIONS (format 'offload', location :'no_such');
SELECT left(failure('TABLE wrong'), 5);
SELECT failure('INSERT INTO files VALUES (1)');

SELECT bifang.drop_table('lone', 'lone', t, purge => true) FROM unnest('{t,other}'::text[]) t;
CALL sweep();
DROP SCHEMA lone CASCADE;
DROP SERVER lone;
