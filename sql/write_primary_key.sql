-- Primary keys: what a heap with one does, wherever the rows are.
SET client_min_messages = warning;
CREATE SCHEMA pk;
SET search_path = pk, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only
CREATE SERVER pk FOREIGN DATA WRAPPER bifang_fdw;
CREATE TABLE heap (id bigint PRIMARY KEY, p int, v text);
CREATE FOREIGN TABLE flat (id bigint, p int, v text) SERVER pk OPTIONS (primary_key 'id', on_conflict 'update');
CREATE FOREIGN TABLE parts (id bigint, p int, v text) SERVER pk OPTIONS (primary_key 'id', on_conflict 'update', partition_by 'p');
-- A second foreign table of the same lake table has the key without naming it.
CREATE FOREIGN TABLE strict (id bigint, p int, v text) SERVER pk OPTIONS (table 'flat');
-- Each table is scanned, and its rows are looked up.
CREATE VIEW probes AS SELECT g::bigint AS id FROM generate_series(-5, 100) g UNION SELECT id FROM heap WHERE id % 37 = 0 OR id >= 200000;
CREATE VIEW seen AS SELECT 'scan' AS how, * FROM flat UNION ALL SELECT 'scan', * FROM parts
	UNION ALL SELECT 'key', x.* FROM probes, LATERAL (SELECT * FROM flat WHERE id = probes.id OFFSET 0) x
	UNION ALL SELECT 'key', x.* FROM probes, LATERAL (SELECT * FROM parts WHERE id = probes.id OFFSET 0) x;
CREATE VIEW wanted AS SELECT how, heap.* FROM heap, generate_series(1, 2), (VALUES ('scan'), ('key')) x (how) WHERE how = 'scan' OR id IN (TABLE probes);
CREATE VIEW wrong AS WITH s AS (TABLE seen), w AS (TABLE wanted)
	SELECT count(*) AS n FROM ((TABLE s EXCEPT ALL TABLE w) UNION ALL (TABLE w EXCEPT ALL TABLE s)) x;
CREATE FUNCTION upsert(query text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	r heap;
BEGIN
	FOR r IN EXECUTE query LOOP
		INSERT INTO heap VALUES (r.*) ON CONFLICT (id) DO UPDATE SET p = excluded.p, v = excluded.v;
	END LOOP;
	EXECUTE 'INSERT INTO flat ' || query;
	EXECUTE 'INSERT INTO parts ' || query;
	RETURN n FROM wrong;
END$$;
CREATE FUNCTION thrice(statement text) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE replace(statement, '@', 'heap');
	EXECUTE replace(statement, '@', 'flat');
	EXECUTE replace(statement, '@', 'parts');
	RETURN n FROM wrong;
END$$;
CREATE FUNCTION maintain(call text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE format('SELECT bifang.%s', replace(call, '@', '''flat'''));
	EXECUTE format('SELECT bifang.%s', replace(call, '@', '''parts'''));
END$$;

-- Upserts find their rows in each tier, and the last row of a key in a statement wins.
SELECT upsert($$SELECT g::bigint, g % 3, 'first' FROM generate_series(-20, 5000) g$$);
SELECT upsert($$SELECT (g % 40)::bigint, g % 7, 'live ' || g FROM generate_series(1, 100) g$$);
SELECT maintain('roll(@)'), maintain('commit(@)'), maintain('offload(@)');
SELECT upsert($$SELECT g::bigint * 50, g % 5, 'offloaded' FROM generate_series(1, 120) g$$);
SELECT maintain('flush(@)');
SELECT upsert($$SELECT g::bigint * 30, g % 4, 'parquet' FROM generate_series(-1, 250) g$$);
SELECT thrice('DELETE FROM @ WHERE id % 11 = 0'), thrice($$UPDATE @ SET v = 'updated', p = p + 1 WHERE id % 13 = 0$$);
SELECT upsert($$SELECT g::bigint * 22, 0, 'pending' FROM generate_series(1, 50) g$$);
SELECT maintain('commit(@)');
SELECT upsert($$SELECT g::bigint * 11, 1, 'published' FROM generate_series(1, 200) g$$);
SELECT maintain($$optimize(@, rewrite => 'all')$$);
SELECT upsert($$SELECT g::bigint * 7, 2, 'compacted' FROM generate_series(1, 200) g$$);
SELECT thrice('UPDATE @ SET id = id + 100000 WHERE id % 17 = 0');
SELECT upsert($$SELECT g::bigint * 17 + 100000 * (g % 2), 2, 'moved' FROM generate_series(1, 60) g$$);
SELECT maintain('flush(@)');
SELECT (SELECT count(*) FROM bifang.key_entry), n FROM wrong;

-- A look-up reads only its rows, and a join looks them up.
SELECT upsert($$VALUES (3::bigint, 0, 'live')$$);
SELECT plan_lines('SELECT * FROM flat WHERE id IN (1, 3, -99)', true, 'Key|Parquet Files|Live Ledgers|Foreign Scan');
SELECT plan_lines('SELECT * FROM (VALUES (1), (3)) x (k) JOIN parts ON id = k', true, 'Key|Loop|Join|Foreign Scan');
SET bifang.enable_key_indexes = off;
SELECT count(*) FROM plan_lines('SELECT * FROM flat WHERE id = 1', true, 'Key');
RESET bifang.enable_key_indexes;
SELECT thrice($$UPDATE @ SET v = 'by key' WHERE id IN (1, 3)$$), thrice('DELETE FROM @ WHERE id = 8');

-- A look-up reads little of a long ledger, and reads no ledger's end for a key that is not there.
CREATE FOREIGN TABLE in_wal (id int, v text) SERVER pk OPTIONS (primary_key 'id', log_storage 'wal');
CREATE FOREIGN TABLE in_files (id int, v text) SERVER pk OPTIONS (primary_key 'id', log_storage 'files', key_column 'v');
CREATE VIEW small_reads AS SELECT t, max(substring(line FROM 'bytes=(\d+)')::int) < 40000
	FROM unnest('{in_wal,in_files}'::text[]) t, generate_series(1, 6000, 700) k, plan_lines(format('SELECT v FROM %s WHERE id = %s', t, k), true, 'I/O:', 'Planning') line
	GROUP BY t ORDER BY t;
INSERT INTO in_wal SELECT g, md5(g::text) || md5((-g)::text) FROM generate_series(1, 6000) g;
SET bifang.tail_limit = 0;
INSERT INTO in_files TABLE in_wal;
RESET bifang.tail_limit;
TABLE small_reads;
SELECT bifang.roll('in_wal'), bifang.roll('in_files');
SELECT count(*) FROM bifang.offload('in_wal') a, bifang.offload('in_files') b;
TABLE small_reads;
-- The option key_column has an index of its own, for values that need not be unique.
INSERT INTO in_files SELECT -id, v FROM in_files WHERE id = 77;
SELECT v FROM in_files WHERE id = 77 \gset
SELECT substring(line FROM 'entries decoded=\d+') FROM plan_lines(format('SELECT id FROM in_files WHERE v = %L', :'v'), true, 'Log Read') line;
SELECT array_agg(id ORDER BY id), (SELECT array_agg(id) FROM in_files WHERE v = :'v' AND id IN (77, 78)) FROM in_files WHERE v = :'v';
BEGIN;
DECLARE absent CURSOR FOR SELECT v FROM in_wal WHERE id = 0;
SELECT pg_stat_get_xact_numscans('bifang.tail_pkey'::regclass) AS scans \gset
FETCH absent;
SELECT pg_stat_get_xact_numscans('bifang.tail_pkey'::regclass) - :scans;
COMMIT;
-- Other plans of a search need all ledgers: in parallel, and after look-ups of a few keys.
INSERT INTO in_wal VALUES (6001, 'live');
SELECT (SELECT count(v) FROM in_wal WHERE id = ANY (keys)) FROM (VALUES ('{6001}'), (ARRAY(SELECT generate_series(5000, 7000))), ('{1,6001}')) x (keys);
SELECT bifang.roll('in_wal');
INSERT INTO in_wal VALUES (6002, 'live');
BEGIN;
SET LOCAL bifang.vector_aggregates = off;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL parallel_tuple_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SET LOCAL parallel_leader_participation = off;
SET LOCAL bifang.threads = off;
SELECT count(*) FROM plan_lines('SELECT count(*), max(id) FROM in_wal WHERE id > 0', false, 'Gather');
SELECT count(*), max(id) FROM in_wal WHERE id > 0;
COMMIT;

-- Branch main gets a delete only together with the row that replaces it.
CREATE FOREIGN TABLE tiers (tier text OPTIONS (meta 'tier')) SERVER pk OPTIONS (table 'parts');
SELECT rows FROM bifang.commit('parts');
SELECT * FROM bifang.check('parts') UNION ALL SELECT * FROM bifang.check('flat');
SELECT DISTINCT tier FROM tiers;

-- The three actions.
CALL hand_over('flat', 'strict');
SELECT failure($$INSERT INTO strict VALUES (1, 0, 'x')$$);
SELECT failure($$INSERT INTO strict VALUES (-100, 0, 'x'), (-100, 0, 'y')$$);
SELECT failure($$INSERT INTO strict VALUES (NULL, 0, 'x')$$);
CALL hand_over('strict', 'flat');
SELECT failure($$UPDATE flat SET id = 2 WHERE id = 1$$);
SELECT failure($$UPDATE parts SET id = NULL WHERE id = 1$$);
BEGIN;
INSERT INTO flat VALUES (1, 0, 'x'), (-100, 0, 'y'), (-100, 0, 'z') ON CONFLICT DO NOTHING RETURNING *;
ALTER FOREIGN TABLE parts OPTIONS (SET on_conflict 'ignore');
INSERT INTO parts VALUES (1, 0, 'x'), (-100, 1, 'y'), (-100, 2, 'z') RETURNING *;
COPY flat FROM STDIN;
1	9	copied
-101	9	copied
\.
SELECT * FROM flat WHERE p = 9 ORDER BY id;
ROLLBACK;

-- Savepoints, and functions that write the table while the statement does.
CREATE FUNCTION nested(t text, k bigint) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
	BEGIN
		EXECUTE format('INSERT INTO %I VALUES (%s, 1, ''undone'') %s', t, k - 1,
			CASE t WHEN 'heap' THEN 'ON CONFLICT (id) DO UPDATE SET v = excluded.v' END);
		RAISE division_by_zero;
	EXCEPTION WHEN division_by_zero THEN
	END;
	EXECUTE format('INSERT INTO %I VALUES (%s, 2, ''inner'') ON CONFLICT DO NOTHING', t, k - 1);
	RETURN 'outer';
END$$;
SELECT thrice($$INSERT INTO @ SELECT g, g % 3, nested('@', g) FROM generate_series(200001, 200009) g$$);
BEGIN;
SAVEPOINT s;
SELECT upsert($$VALUES (1::bigint, 1, 'undone'), (300000, 1, 'undone')$$);
ROLLBACK TO s;
SELECT thrice($$INSERT INTO @ VALUES (300000, 2, 'kept')$$), upsert($$SELECT g::bigint, 1, 'again' FROM generate_series(200000, 200010) g$$);
SAVEPOINT t;
TRUNCATE heap, flat, parts;
SELECT thrice($$INSERT INTO @ VALUES (1, 1, 'a'), (200001, 2, 'b') ON CONFLICT DO NOTHING$$);
ROLLBACK TO t;
SELECT thrice($$INSERT INTO @ VALUES (1, 1, 'a'), (200001, 2, 'b') ON CONFLICT DO NOTHING$$);
COMMIT;

-- A change feed tells an upsert's inserts from its updates.
CREATE FOREIGN TABLE feed (id bigint, v text, change text OPTIONS (meta 'change')) SERVER pk OPTIONS (table 'parts');
SELECT bifang.position('feed') AS position \gset
SELECT upsert($$VALUES (400000::bigint, 1, 'new'), (1, 2, 'one'), (400001, 2, 'new'), (2, 1, 'two')$$);
SET bifang.changes_since = :'position';
SELECT id, change FROM feed ORDER BY 1, 2;
RESET bifang.changes_since;

-- bifang.check() compares the index with the rows.
BEGIN;
DELETE FROM bifang.key_entry WHERE key = '\x8101';
DELETE FROM bifang.key_block WHERE block_number = 1;
SELECT DISTINCT severity, what FROM bifang.check('parts') ORDER BY 2;
UPDATE bifang.key_block SET items = '\xff';
SELECT severity, what FROM bifang.check('flat') ORDER BY 2;
ROLLBACK;

-- A restore brings the key without its index.
DELETE FROM bifang.key_index;
DELETE FROM bifang.key_entry;
DELETE FROM bifang.key_run;
DELETE FROM bifang.key_block;
SELECT n, severity, what FROM wrong, bifang.check('flat');
SELECT upsert($$VALUES (400000::bigint, 1, 'restored'), (1, 2, 'restored'), (3, 2, 'restored')$$);
SELECT maintain('reindex(@)'), upsert($$VALUES (400001::bigint, 1, 'reindexed'), (4, 2, 'reindexed')$$);
TRUNCATE heap, flat, parts;
SELECT maintain('reindex(@)'), thrice($$INSERT INTO @ VALUES (4, 1, 'a'), (5, 2, 'b'), (400001, 2, 'b') ON CONFLICT DO NOTHING$$);

-- Types. Long keys are stored as digests.
CREATE TYPE mood AS ENUM ('low', 'high');
CREATE FOREIGN TABLE wide (b boolean, s smallint, n numeric(30,2), d date, ts timestamptz, "T" text, y bytea, u uuid, m mood, c char(3), v int)
	SERVER pk OPTIONS (primary_key 'b, s, n, d, ts, "T", y, u, m, c', on_conflict 'update');
CREATE VIEW wide_rows (b, s, n, d, ts, t, y, u, m, c) AS SELECT true, -1::smallint, 1.5, date '1960-01-01', timestamptz '2020-01-01 00:00+00', repeat('x', 9000) || g, ''::bytea,
	md5('')::uuid, 'low'::mood, 'a' FROM generate_series(1, 2) g;
INSERT INTO wide SELECT *, 1 FROM wide_rows;
SELECT rows FROM bifang.flush('wide');
INSERT INTO wide SELECT *, 2 FROM wide_rows;
SELECT right("T", 1), v FROM wide ORDER BY 1;
CREATE FOREIGN TABLE pair (a text, b text) SERVER pk OPTIONS (primary_key 'a, b');
INSERT INTO pair VALUES ('ab', ''), ('a', 'b'), ('', 'ab');
SELECT failure(format('CREATE FOREIGN TABLE bad (a %s, b int) SERVER pk OPTIONS (primary_key %L)', t, k))
FROM (VALUES ('float8', 'a'), ('numeric', 'a'), ('jsonb', 'a'), ('int[]', 'a'), ('int', 'a, a'), ('int', 'c'), ('int', ''), ('int', 'a b')) x (t, k);

-- A key that comes later checks the rows.
CREATE FOREIGN TABLE late (a int, b text, v int) SERVER pk OPTIONS (on_conflict 'update');
SELECT failure($$INSERT INTO late VALUES (1, 'a', 1)$$);
ALTER FOREIGN TABLE late OPTIONS (DROP on_conflict);
INSERT INTO late VALUES (1, 'a', 1), (1, 'b', NULL), (2, 'a', 3);
SELECT rows FROM bifang.flush('late');
INSERT INTO late VALUES (3, 'c', 4);
SELECT failure($$SELECT bifang.set_primary_key('late', 'a')$$);
SELECT failure($$SELECT bifang.set_primary_key('late', 'v')$$);
SELECT failure($$ALTER FOREIGN TABLE late OPTIONS (ADD primary_key 'a')$$);
SELECT failure($$SELECT bifang.reindex('late')$$);
SELECT bifang.set_primary_key('late', 'a, b');
SELECT failure($$INSERT INTO late VALUES (1, 'b', 5)$$), failure($$INSERT INTO late VALUES (3, 'c', 5)$$);
SELECT failure($$ALTER FOREIGN TABLE late DROP COLUMN b$$);
ALTER FOREIGN TABLE late RENAME COLUMN b TO "B";
ALTER FOREIGN TABLE late ALTER COLUMN a TYPE bigint, ADD COLUMN w int;
SELECT failure($$INSERT INTO late VALUES (1, 'b', 5)$$);
SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 'late'::regclass;
SELECT s->'identifier-field-ids', s->'fields'->0->'required'
FROM bifang.tables, CAST(pg_read_file(replace(metadata_location, 'file://', '')) AS jsonb) m, jsonb_array_elements(m->'schemas') s
WHERE foreign_table = 'late'::regclass AND s->'schema-id' = m->'current-schema-id';
CREATE SCHEMA pk_imported;
IMPORT FOREIGN SCHEMA pk LIMIT TO (late) FROM SERVER pk INTO pk_imported;
SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 'pk_imported.late'::regclass;
SELECT bifang.set_primary_key('late', NULL);
INSERT INTO late VALUES (1, 'b', 5);
SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 'late'::regclass;

-- The key survives a rename of the lake table, and a change of padding is refused.
CREATE FOREIGN TABLE padded (k char(3)) SERVER pk;
SELECT bifang.set_primary_key('padded', 'k');
INSERT INTO padded VALUES ('a');
SELECT bifang.rename_table('pk', 'pk', 'padded', 'pk', 'renamed');
SELECT failure($$INSERT INTO padded VALUES ('a')$$);
ALTER FOREIGN TABLE padded ALTER k TYPE char(6);
SELECT failure($$INSERT INTO padded VALUES ('a')$$);

-- Replacing rows needs the UPDATE privilege, and a key is shown only to those who may read it.
CREATE ROLE pk_other;
GRANT USAGE ON SCHEMA pk TO pk_other;
CREATE TABLE parent (id bigint, p int, v text) PARTITION BY RANGE (id);
ALTER TABLE parent ATTACH PARTITION flat DEFAULT;
ALTER TABLE parent ENABLE ROW LEVEL SECURITY;
CREATE POLICY even ON parent USING (p = 0);
GRANT ALL ON parent TO pk_other;
GRANT INSERT ON flat, strict TO pk_other;
SET ROLE pk_other;
SELECT failure($$INSERT INTO flat VALUES (4, 0, 'x')$$);
RESET ROLE;
CALL hand_over('flat', 'strict');
SET ROLE pk_other;
SELECT failure($$INSERT INTO strict VALUES (4, 0, 'x')$$);
RESET ROLE;
CALL hand_over('strict', 'flat');
SET ROLE pk_other;
SELECT failure($$INSERT INTO parent VALUES (4, 0, 'x')$$);
INSERT INTO parent VALUES (4, 0, 'x'), (6, 0, 'x') ON CONFLICT DO NOTHING RETURNING id;
SELECT failure($$UPDATE parent SET id = 4$$);
SELECT failure($$SELECT FROM bifang.key_entry$$), failure($$SELECT FROM bifang.key_block$$);
SELECT failure($$SELECT bifang.set_primary_key('flat', NULL)$$);
RESET ROLE;

DROP OWNED BY pk_other;
DROP ROLE pk_other;
DROP SCHEMA pk, pk_imported CASCADE;
SELECT count(bifang.drop_table('pk', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'pk';
SELECT (SELECT count(*) FROM bifang.primary_key), (SELECT count(*) FROM bifang.key_index), (SELECT count(*) FROM bifang.key_entry),
	(SELECT count(*) FROM bifang.key_run), (SELECT count(*) FROM bifang.key_block);
DROP SERVER pk CASCADE;
