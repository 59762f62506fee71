-- log_storage 'wal': live rows are in bifang.tail until they are offloaded, and nowhere else.
SET client_min_messages = warning;
CREATE SCHEMA wal;
SET search_path = wal;
CREATE SERVER wal FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE t (id int, s text, came timestamptz OPTIONS (meta 'timestamp')) SERVER wal;
CREATE TABLE twin (id int, s text);
CREATE PROCEDURE put(n int, width int DEFAULT 1) LANGUAGE sql AS $$
	WITH x AS (INSERT INTO twin SELECT g, repeat(md5(g::text), width) FROM generate_series(1, n) g RETURNING *) INSERT INTO t SELECT * FROM x $$;
CREATE VIEW ledger AS SELECT * FROM bifang.ledger WHERE table_namespace = 'wal';
CREATE VIEW tail AS SELECT tail.* FROM bifang.tail JOIN ledger USING (ledger_id);
CREATE VIEW state AS SELECT
	(SELECT sum(hashtextextended(s, id)) FROM t) = (SELECT sum(hashtextextended(s, id)) FROM twin) AS exact,
	(SELECT count(*) FROM bifang.check('t')) AS troubles,
	(SELECT string_agg(state::text, '' ORDER BY ledger_id) FROM ledger) AS ledgers,
	(SELECT count((pg_stat_file(directory, true)).size) FROM ledger) AS directories,
	(SELECT sum(end_entry - first_entry) FROM (SELECT DISTINCT ledger_id, first_entry, end_entry FROM tail) x) AS in_tail;

-- Of any size, and in pieces; neither settle nor commit nor roll moves them.
SET bifang.tail_limit = 0;
CALL put(30000);
CALL put(1, 100000);
DO $$ BEGIN FOR i IN 1 .. 300 LOOP CALL put(1); END LOOP; END $$;
SELECT max(bytes) < 300000 AS pieces FROM (SELECT sum(length(batches)) FROM tail GROUP BY ledger_id, end_entry) x (bytes);
SELECT bifang.settle('t'), (bifang.commit('t')).rows, bifang.roll('t');
TABLE state;

-- The offload file has large batches.
BEGIN;
SELECT entries FROM bifang.offload('t');
ROLLBACK;
TABLE state;
SELECT entries FROM bifang.offload('t');
TABLE state;
SELECT ledger.avro_schema IS NULL AS schema_went_along, f.batches FROM ledger, bifang.offload_file(offload_path) f;

-- A statement does not see the pieces that it has written; those of one that fails go.
BEGIN;
CALL put(20000);
INSERT INTO t SELECT id, s FROM t;
INSERT INTO twin TABLE twin;
SAVEPOINT s;
INSERT INTO t SELECT 1 / (20000 - g), md5(g::text) FROM generate_series(1, 20000) g;
ROLLBACK TO s;
CALL put(2);
COMMIT;
TABLE state;

-- Subtransactions in the midst of a statement, with pieces on both sides.
CREATE FUNCTION meddle(g int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
	CALL put(9000);
	RETURN g + 0 / (g % 2);
EXCEPTION WHEN division_by_zero THEN
	RETURN g;
END $$;
INSERT INTO t SELECT CASE WHEN g % 5001 = 0 THEN meddle(g) ELSE g END, md5(g::text) FROM generate_series(1, 30000) g;
INSERT INTO twin SELECT g, md5(g::text) FROM generate_series(1, 30000) g;
TABLE state;

-- What came too early is not read: here it could not be.
SET max_parallel_workers_per_gather = 0;
SELECT FROM pg_sleep(0.002);
CALL put(3);
SELECT max(came) AS newest FROM t \gset
BEGIN;
UPDATE bifang.tail SET batches = '' WHERE first_entry = 0 AND ledger_id IN (SELECT ledger_id FROM ledger);
SELECT count(*) FROM t WHERE came >= :'newest';
SELECT first_entry, last_entry FROM bifang.repair('t');
SELECT (SELECT count(*) FROM twin) - count(*) AS gone FROM t;
ROLLBACK;

-- The option is for rows that come; a full ledger is closed.
ALTER FOREIGN TABLE t OPTIONS (log_storage 'files');
CALL put(5);
TABLE state;
ALTER FOREIGN TABLE t OPTIONS (SET log_storage 'wal');
SELECT bifang.roll('t');
SET bifang.ledger_size_max = '64kB';
CALL put(8192);
ALTER FOREIGN TABLE t ADD COLUMN more int;
CALL put(1);
SELECT (bifang.commit('t')).rows, (bifang.optimize('t')).rows;
TABLE state;
ALTER FOREIGN TABLE t OPTIONS (SET log_storage 'tape');
SET bifang.log_storage = tape;

-- A statement that finds the tail of a ledger with files damaged goes on in another, with all its rows.
ALTER FOREIGN TABLE t OPTIONS (SET log_storage 'files');
RESET bifang.tail_limit;
CALL put(1);
UPDATE bifang.tail SET batches = '' WHERE ledger_id = (SELECT max(ledger_id) FROM ledger);
CALL put(5000);
SELECT first_entry, last_entry FROM bifang.repair('t');
SELECT (SELECT count(*) FROM twin) - count(*) AS gone FROM t;
-- The statement has several batches, and the one that finds the damage is too small to fill a row of the tail.
SET bifang.tail_limit = '1kB';
RESET bifang.ledger_size_max;
SELECT FROM bifang.roll('t');
CALL put(1);
UPDATE bifang.tail SET batches = '' WHERE ledger_id = (SELECT max(ledger_id) FROM ledger);
CALL put(20000, 0);
SELECT first_entry, last_entry FROM bifang.repair('t');
SELECT (SELECT count(*) FROM twin) - count(*) AS gone FROM t;

SELECT bifang.drop_table('wal', 'wal', 't', purge => true);
SELECT count(*) FROM bifang.tail WHERE ledger_id NOT IN (SELECT ledger_id FROM bifang.ledger);
DROP SCHEMA wal CASCADE;
DROP SERVER wal;
