-- bifang.log_compression: a ledger may mix codecs, wherever its batches are.
SET client_min_messages = warning;
CREATE SCHEMA codecs;
SET search_path = codecs;
CREATE SERVER codecs FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE in_wal (id int, s text) SERVER codecs OPTIONS (log_storage 'wal');
CREATE FOREIGN TABLE in_files (id int, s text) SERVER codecs OPTIONS (log_storage 'files');
CREATE TABLE twin (id int, s text);
CREATE PROCEDURE put() LANGUAGE sql AS $$
	WITH x AS (INSERT INTO twin SELECT g, repeat(md5(g::text), 9) FROM generate_series(1, 2000) g RETURNING *),
		y AS (INSERT INTO in_wal TABLE x)
	INSERT INTO in_files TABLE x $$;
CREATE VIEW differences AS
	(TABLE twin EXCEPT ALL TABLE in_wal) UNION ALL (TABLE in_wal EXCEPT ALL TABLE twin) UNION ALL
	(TABLE twin EXCEPT ALL TABLE in_files) UNION ALL (TABLE in_files EXCEPT ALL TABLE twin);

SET bifang.log_compression = zstd;
CALL put();
RESET bifang.log_compression;
CALL put();
SET bifang.log_compression = 'none';
CALL put();
SET bifang.log_compression = gzip;

-- Kafka's numbers: 4 zstd, 3 lz4, 0 none.
SELECT DISTINCT ON (first_entry) get_byte(batches, 22) & 7 AS codec FROM bifang.tail JOIN bifang.ledger USING (ledger_id)
	WHERE table_namespace = 'codecs' ORDER BY first_entry, total_bytes;
SELECT codec FROM bifang.ledger, bifang.log_segment(current_setting('data_directory') || '/' || directory)
	WHERE table_namespace = 'codecs' AND table_name = 'in_files';
TABLE differences;
-- Batches that came by way of another table may be compressed by the server.
CREATE TABLE copied (ledger_id bigint, total_bytes bigint, batches bytea);
INSERT INTO copied SELECT ledger_id, total_bytes, batches || '' FROM bifang.tail JOIN bifang.ledger USING (ledger_id)
	WHERE table_namespace = 'codecs';
WITH back AS (UPDATE bifang.tail t SET batches = c.batches FROM copied c
	WHERE (t.ledger_id, t.total_bytes) = (c.ledger_id, c.total_bytes) RETURNING t.batches)
SELECT bool_or(pg_column_compression(batches) IS NOT NULL) AS compressed FROM back;
TABLE differences;
SELECT bifang.roll(t), (bifang.offload(t)).entries, (bifang.commit(t)).rows FROM unnest('{in_wal,in_files}'::regclass[]) t;
TABLE differences;

SELECT bifang.drop_table('codecs', 'codecs', t, purge => true) FROM unnest('{in_wal,in_files}'::text[]) t;
DROP SCHEMA codecs CASCADE;
DROP SERVER codecs;
