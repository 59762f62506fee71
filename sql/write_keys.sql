-- A table with a key: rows are looked up by it in every tier, and come out as a scan has them.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
SET client_min_messages = warning;
-- The counters are those of the key index, without the log's cache.
SET bifang.log_cache = off;
CREATE SCHEMA keys;
SET search_path = keys;
\i :helpers
CREATE SERVER keys FOREIGN DATA WRAPPER bifang_fdw;
CREATE FUNCTION counter(query text, name text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT json) ' || query INTO plan;
	RETURN (SELECT coalesce(sum(n::bigint), 0) FROM jsonb_path_query(plan, format('strict $.**."%s"', name)::jsonpath, silent => true) n);
END$$;
-- What a look-up finds and takes; `same` as without the index.
CREATE FUNCTION look(t text, condition text, OUT rows bigint, OUT same boolean, OUT decoded bigint, OUT pages bigint)
LANGUAGE plpgsql AS $$
DECLARE
	query text := format('SELECT t FROM %s t WHERE %s', t, condition);
	summary text := format('SELECT count(*), string_agg(t::text, '','' ORDER BY t::text) FROM (%s) x', query);
	by_key text;
	by_scan text;
BEGIN
	SET LOCAL bifang.enable_key_indexes = off;
	EXECUTE summary INTO rows, by_scan;
	SET LOCAL bifang.enable_key_indexes = on;
	EXECUTE summary INTO rows, by_key;
	same := by_key IS NOT DISTINCT FROM by_scan;
	decoded := (regexp_match(string_agg(l, ''), 'entries decoded=(\d+)'))[1] FROM plan_lines(query, true, 'Log Read') l;
	pages := (regexp_match(string_agg(l, ''), 'index pages=(\d+)'))[1] FROM plan_lines(query, true, 'Log Read') l;
END$$;
-- Keys are in no order, so that bounds say nothing.
CREATE PROCEDURE put(t text, first int, last int) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('INSERT INTO %s SELECT g * 7919 %% 100003, g FROM generate_series(%s, %s) g', t, first, last);
END$$;
CREATE FOREIGN TABLE wal (k int, n int) SERVER keys OPTIONS (key_column 'k');
CREATE FOREIGN TABLE files (k int, n int) SERVER keys OPTIONS (key_column 'k', log_storage 'files');
CREATE FOREIGN TABLE offloaded (k int, n int) SERVER keys OPTIONS (key_column 'k');
CREATE VIEW tiers AS SELECT unnest('{wal,files,offloaded}'::text[]) t;
CREATE VIEW ledger AS SELECT * FROM bifang.ledger WHERE table_namespace = 'keys';
CREATE VIEW runs AS SELECT table_name, last_entry FROM bifang.tail_keys JOIN ledger USING (ledger_id) ORDER BY 1, 2;
SET bifang.tail_limit = 0;
SELECT format('CALL put(%L, 1, 50000)', t), format('INSERT INTO %s VALUES (NULL, 0), (7919, 0)', t) FROM tiers \gexec
SELECT bifang.roll('offloaded'), (bifang.offload('offloaded')).entries;

-- Of live ledgers the last two entries are in no run.
SELECT condition, t, l.* FROM unnest(ARRAY['k = 7919', 'k = 100002', 'k IN (7919, 15838, NULL, 5)', 'k = ANY (''{23757}''::bigint[])',
	'k = (SELECT 15838)', 'k = 7919 AND n > 0', 'k = 7919 OR k = 15838 AND n = 2', 'k = 7919 OR n = 2', 'k IS NULL', 'k = 15838.0'])
	WITH ORDINALITY c (condition, i), tiers, look(t, condition) l ORDER BY i, t;
SELECT plan_lines('SELECT n FROM wal WHERE k = 15838', true, 'Log Read');
SET bifang.enable_row_group_pruning = off;
SELECT * FROM look('offloaded', 'k = 15838');
RESET bifang.enable_row_group_pruning;
SET plan_cache_mode = force_generic_plan;
PREPARE one (bigint) AS SELECT n FROM files WHERE k = $1;
EXECUTE one (15838);
SELECT counter('EXECUTE one (15838)', 'Log Read hash slots') > 0 AS by_key;
RESET plan_cache_mode;
-- A scan that runs again looks up, until it pays to keep the table.
SELECT runs, counter(query, 'Log Read hash slots') > 0 AS by_key, counter(query, 'Kept for Rescans rows') > 0 AS kept
	FROM unnest('{3,100}'::int[]) runs, format('SELECT (SELECT n FROM wal WHERE k = g * 7919 %% 100003) FROM generate_series(2, %s) g', runs + 1) query;
SELECT count(*) FROM generate_series(2, 101) g WHERE g = (SELECT n FROM wal WHERE k = g * 7919 % 100003);

-- Small commits: the one that passes a multiple of 1024 entries makes a run, which may take in small ones before it.
RESET bifang.tail_limit;
DO $$ BEGIN FOR i IN 0 .. 29 LOOP CALL put('wal', 50001 + i * 100, 50100 + i * 100); COMMIT; END LOOP; END $$;
TABLE runs;
DO $$ BEGIN FOR i IN 0 .. 109 LOOP CALL put('files', 50001 + i * 100, 50100 + i * 100); COMMIT; END LOOP; END $$;
SELECT * FROM runs WHERE table_name = 'files';
SELECT * FROM look('files', 'k IN (15838, 55000 * 7919 % 100003)');
SELECT bifang.settle('files');
SELECT count(*) FROM runs WHERE table_name = 'files';
SELECT * FROM look('files', 'k IN (15838, 55000 * 7919 % 100003)');

-- Entries that were taken back are others when they come again.
SET bifang.tail_limit = 0;
SELECT 'BEGIN', format('INSERT INTO %s SELECT -1, g FROM generate_series(1, 5000) g', t), 'ROLLBACK',
	'BEGIN', 'SAVEPOINT s', format('INSERT INTO %s SELECT -2, g FROM generate_series(1, 5000) g', t), 'ROLLBACK TO s',
	format('INSERT INTO %s SELECT -g, g FROM generate_series(1, 5000) g', t), 'COMMIT' FROM tiers WHERE t <> 'offloaded' \gexec
SELECT t, l.* FROM tiers, look(t, 'k IN (-1, -2, -3)') l;
-- So are those of a tail that was emptied by hand.
CREATE FOREIGN TABLE emptied (k int, n int) SERVER keys OPTIONS (key_column 'k');
CALL put('emptied', 1, 2000);
DELETE FROM bifang.tail USING ledger WHERE tail.ledger_id = ledger.ledger_id AND table_name = 'emptied';
SELECT bifang.set_key('emptied', NULL);
\c
SET client_min_messages = warning;
SET search_path = keys;
SET bifang.log_cache = off;
CALL put('emptied', 2001, 4000);
SELECT bifang.set_key('emptied', 'k');
SELECT * FROM look('emptied', 'k = 2001 * 7919 % 100003');
-- A damaged run is none.
UPDATE bifang.tail_keys SET run = overlay(run PLACING decode(repeat('00', length(run) - 399), 'hex') FROM 400)
	FROM ledger WHERE ledger.ledger_id = tail_keys.ledger_id AND table_name = 'wal' AND first_byte = 0;
SELECT rows, same, decoded >= 50000 AS scanned FROM look('wal', 'k = 15838');

-- The key is the column, whatever becomes of its name and width; deleted rows stay so.
DELETE FROM files WHERE k = 7919 AND n = 0;
ALTER FOREIGN TABLE files RENAME k TO renamed;
ALTER FOREIGN TABLE files ALTER renamed TYPE bigint;
SELECT rows, same, decoded < 1024 AS by_key FROM look('files', 'renamed = 7919');
-- An index of another column is not asked, and the writer makes a new one.
CREATE FOREIGN TABLE other (k int, n int) SERVER keys OPTIONS (key_column 'k');
CALL put('other', 1, 2000);
SELECT bifang.set_key('other', 'n');
SELECT * FROM look('other', 'n = 5');
CALL put('other', 2001, 3000);
SELECT * FROM look('other', 'n = 5');
ALTER FOREIGN TABLE other DROP n;
INSERT INTO other SELECT generate_series(1, 2000);
SELECT * FROM look('other', 'k = 7919');

-- Each type; equality is PostgreSQL's.
CREATE TABLE types (i serial, type text, value text, condition text);
INSERT INTO types (type, value, condition) VALUES ('smallint', 'g', '= 77::bigint'), ('bigint', '-g', '= -77'),
	('numeric(12,2)', 'g / 10.0', '= 7.7000'), ('numeric(12,2)', 'g / 10.0', '= 7.701'), ('numeric(30,2)', '-g * 1e20', '= -77e20'),
	('text', 'g', $$= '77'$$), ('text', $$nullif(repeat('x', g % 2500), 'x')$$, $$= ''$$), ('char(6)', 'g', $$= '77'$$), ('bytea', 'int4send(g)', '= int4send(77)'),
	('uuid', 'md5(g::text)::uuid', $$= md5('77')::uuid$$), ('date', $$date '2000-01-01' + g$$, $$= '2000-01-09'$$),
	('timestamptz', 'to_timestamp(g)', '= to_timestamp(77)');
SELECT format('CREATE FOREIGN TABLE type_%s (k %s) SERVER keys OPTIONS (key_column ''k'')', i, type),
	format('INSERT INTO type_%s SELECT %s FROM generate_series(1, 2500) g', i, value) FROM types \gexec
SELECT type, condition, rows, same, decoded FROM types, look('type_' || i, 'k ' || condition) ORDER BY i;
ALTER FOREIGN TABLE type_3 ALTER k TYPE numeric(30,2);
SELECT * FROM look('type_3', 'k = 7.7');
SELECT failure(q) FROM unnest(ARRAY[$$CREATE FOREIGN TABLE no (k float8) SERVER keys OPTIONS (key_column 'k')$$,
	$$SELECT bifang.set_key('wal', 'nothing')$$, $$ALTER FOREIGN TABLE type_1 OPTIONS (SET key_column 'x')$$,
	$$CREATE FOREIGN TABLE no (k int, n int) SERVER keys OPTIONS (table 'wal', key_column 'n')$$]) q;

-- Parquet has a Bloom filter of the key. No file of an index is left, and nothing is wrong.
SELECT bifang.set_property('files', 'write.parquet.row-group-limit', '10000');
CREATE TABLE directories AS SELECT directory FROM ledger WHERE table_name = 'files';
SELECT f FROM directories, pg_ls_dir(directory) f WHERE f ~ 'key';
SELECT count(*) FROM bifang.check('files');
SELECT format('SELECT bifang.roll(%1$L), (bifang.commit(%1$L)).rows, (bifang.offload(%1$L)).entries, (bifang.optimize(%1$L)).files', t) FROM tiers \gexec
SELECT plan_lines('SELECT n FROM files WHERE renamed = 15838', true, 'Row Groups Pruned');
CALL sweep();
SELECT count((pg_stat_file(directory, true)).size) AS directories FROM directories;
SELECT count(*) FROM runs WHERE table_name IN (TABLE tiers);

SELECT count(bifang.drop_table('keys', table_namespace, table_name, true)) FROM bifang.iceberg_tables WHERE table_namespace = 'keys';
SELECT count(*) FROM bifang.tail_keys WHERE ledger_id NOT IN (SELECT ledger_id FROM bifang.ledger);
CALL sweep();
DROP SCHEMA keys CASCADE;
DROP SERVER keys;
