-- When DROP COLUMN and RENAME COLUMN leave the lake table alone.
SET client_min_messages = warning;
CREATE SCHEMA local_columns;
SET search_path = local_columns;
CREATE SERVER local_columns FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
CREATE FOREIGN TABLE t (a int, b int, secret text) SERVER local_columns;
CREATE FOREIGN TABLE narrow (a int, b int, secret text) SERVER local_columns OPTIONS ("table" 't');
INSERT INTO t VALUES (1, 2, 'kept');
RESET client_min_messages;

-- A second name's DROP COLUMN leaves the column in the lake table.
ALTER FOREIGN TABLE narrow DROP COLUMN secret;
TABLE t;
ALTER FOREIGN TABLE t DROP COLUMN secret;
ALTER FOREIGN TABLE t ADD COLUMN secret text;
TABLE t;

-- With the option both commands are local, also when two names are swapped.
UPDATE t SET secret = 'again';
ALTER FOREIGN TABLE t OPTIONS (ADD alter_columns 'local');
ALTER FOREIGN TABLE t RENAME a TO c;
ALTER FOREIGN TABLE t RENAME b TO a;
ALTER FOREIGN TABLE t RENAME c TO b;
ALTER FOREIGN TABLE t DROP COLUMN secret;
INSERT INTO t (b, a) VALUES (10, 20);
ALTER FOREIGN TABLE narrow ADD COLUMN secret text;
SELECT * FROM t ORDER BY 1;
SELECT * FROM narrow ORDER BY 1;

-- Moving rows out of bifang.tail is no write to their ledger.
SET client_min_messages = warning;
CREATE FOREIGN TABLE in_wal (i int) SERVER local_columns;
CREATE FOREIGN TABLE in_files (i int) SERVER local_columns OPTIONS (log_storage 'files');
INSERT INTO in_wal VALUES (1);
INSERT INTO in_files VALUES (1);
CREATE TABLE written AS SELECT ledger_id, last_written_at FROM bifang.ledgers WHERE table_name IN ('in_wal', 'in_files');
SELECT bifang.roll(t), (bifang.offload(t)).ledgers FROM unnest('{in_wal,in_files}'::regclass[]) t;
SELECT count(*) AS unchanged FROM written JOIN bifang.ledgers USING (ledger_id, last_written_at);

SELECT count(bifang.drop_table('local_columns', namespace, table_name, true))
	FROM (SELECT DISTINCT namespace, table_name FROM bifang.tables WHERE catalog_name = 'local_columns') t;
DROP SCHEMA local_columns CASCADE;
DROP SERVER local_columns;
