/*
 * sql/bifang_fdw--0.2--0.3.sql: leads to the same objects as bifang_fdw--0.3.sql.
 */

\echo Use "ALTER EXTENSION bifang_fdw UPDATE" to load this file. \quit

SET LOCAL search_path = pg_catalog, pg_temp;

-- Is the update safe? -----------------------------------------------------------------------------

DO $$
BEGIN
	CREATE FUNCTION bifang.check_update() RETURNS void
		LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_check_update';
EXCEPTION WHEN undefined_function THEN
	RAISE object_in_use USING
		MESSAGE = 'cannot update extension "bifang_fdw" in a session that has the old library',
		HINT = 'Restart the server, and update again.';
END $$;
SELECT bifang.check_update();
DROP FUNCTION bifang.check_update();

-- Fed tables --------------------------------------------------------------------------------------

CREATE TABLE bifang.bad_record (
	table_id bigint NOT NULL,
	topic text NOT NULL,
	partition integer NOT NULL,
	"offset" bigint NOT NULL,
	key bytea,
	value bytea,
	reason text NOT NULL,
	skipped boolean NOT NULL,
	ingested_at timestamptz NOT NULL
) USING heap;
CREATE INDEX bad_record_table_idx ON bifang.bad_record (table_id);
COMMENT ON TABLE bifang.bad_record IS 'Records that bifang.ingest() skipped, or stored with NULLs.';
REVOKE ALL ON bifang.bad_record FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.bad_record', '');

-- The bytes can hold members that no column shows, so the right to read the table is not enough.
CREATE VIEW bifang.bad_records WITH (security_barrier) AS
SELECT t.foreign_table, b.topic, b.partition, b."offset", b.key, b.value, b.reason, b.skipped, b.ingested_at
FROM bifang.bad_record b
JOIN (
	SELECT DISTINCT ON (f.table_id) f.table_id, f.foreign_table
	FROM bifang.tables f
	JOIN pg_catalog.pg_class c ON c.oid = f.foreign_table
	JOIN pg_catalog.pg_inherits i ON i.inhparent = c.oid
	WHERE pg_catalog.pg_has_role(c.relowner, 'USAGE')
	ORDER BY f.table_id, f.foreign_table
) t ON t.table_id = b.table_id;
COMMENT ON VIEW bifang.bad_records IS
	'Records that bifang.ingest() skipped or stored with NULLs, with their bytes and the reason. Only the owner of the fed table sees them.';
GRANT SELECT ON bifang.bad_records TO PUBLIC;

CREATE FUNCTION bifang.seek_feed(feed regclass, "offset" bigint DEFAULT NULL, at timestamptz DEFAULT NULL,
	partition integer DEFAULT NULL) RETURNS void
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_seek_feed';
COMMENT ON FUNCTION bifang.seek_feed(regclass, bigint, timestamptz, integer) IS
	'Moves the ingest offsets of a topic that feeds a lake table to an offset or a time, in one partition or in all.';

CREATE FUNCTION bifang.forget_bad_records("table" regclass, before timestamptz DEFAULT 'infinity') RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_forget_bad_records';
COMMENT ON FUNCTION bifang.forget_bad_records(regclass, timestamptz) IS
	'Deletes the kept bad records of a fed table that were ingested before that time. Returns their number.';

-- Mirrors of heap tables --------------------------------------------------------------------------
-- A restored row names a slot that its database lacks, so the mirror stops with an error.

CREATE TABLE bifang.mirror (
	target regclass PRIMARY KEY,
	source regclass NOT NULL,
	slot_name text NOT NULL,
	applied_lsn pg_lsn NOT NULL,
	applied_at timestamptz NOT NULL,
	caught_up boolean NOT NULL,
	column_names text[] NOT NULL,
	columns bigint[] NOT NULL,
	leaves bigint[] NOT NULL
) USING heap;
COMMENT ON TABLE bifang.mirror IS
	'The lake tables that mirror heap tables, and how far each has applied the WAL.';
COMMENT ON COLUMN bifang.mirror.columns IS
	'Four numbers for each column of the source: its number, type and type modifier, and the number of its column in the target.';
COMMENT ON COLUMN bifang.mirror.leaves IS
	'Three numbers for the source, or for each of its partitions: its OID, its file node and that of its TOAST table.';
REVOKE ALL ON bifang.mirror FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.mirror', '');

CREATE VIEW bifang.mirrors WITH (security_barrier) AS
SELECT m.target AS foreign_table, m.source, m.slot_name, m.applied_lsn, m.applied_at,
	CASE WHEN s.slot_name IS NULL THEN 'missing' ELSE coalesce(s.wal_status, 'lost') END AS slot_status,
	CASE WHEN s.restart_lsn IS NOT NULL THEN greatest(w.lsn - m.applied_lsn, 0)::bigint END AS lag_bytes,
	CASE WHEN s.wal_status <> 'lost' THEN greatest(w.lsn - s.restart_lsn, 0)::bigint END AS wal_bytes
FROM bifang.mirror m
CROSS JOIN (
	SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
		ELSE pg_catalog.pg_current_wal_lsn() END AS lsn
) w
LEFT JOIN pg_catalog.pg_replication_slots s ON s.slot_name = m.slot_name AND s.database = pg_catalog.current_database()
WHERE pg_catalog.has_table_privilege(m.target, 'SELECT');
COMMENT ON VIEW bifang.mirrors IS
	'The lake tables that mirror heap tables, with their replication slots and their lag.';
GRANT SELECT ON bifang.mirrors TO PUBLIC;

CREATE FUNCTION bifang.create_mirror(source regclass, target text, server name DEFAULT NULL,
	replace boolean DEFAULT false) RETURNS bigint
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_create_mirror';
COMMENT ON FUNCTION bifang.create_mirror(regclass, text, name, boolean) IS
	'Makes a lake table follow a heap table by logical decoding. With a server it creates the lake table. replace allows a lake table that has rows. Returns the number of rows that it copied.';
REVOKE ALL ON FUNCTION bifang.create_mirror(regclass, text, name, boolean) FROM PUBLIC;

CREATE FUNCTION bifang.reload_mirror("table" regclass) RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_reload_mirror';
COMMENT ON FUNCTION bifang.reload_mirror(regclass) IS
	'Gives a mirror a new replication slot, and replaces its rows with a new copy of its source. Returns the number of rows.';
REVOKE ALL ON FUNCTION bifang.reload_mirror(regclass) FROM PUBLIC;

CREATE FUNCTION bifang.drop_mirror("table" regclass) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_drop_mirror';
COMMENT ON FUNCTION bifang.drop_mirror(regclass) IS
	'Stops a mirror and drops its replication slot. The lake table keeps its rows.';

-- Feeds of changes --------------------------------------------------------------------------------

CREATE FUNCTION bifang.is_current(VARIADIC "any") RETURNS boolean
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_is_current';
COMMENT ON FUNCTION bifang.is_current("any") IS
	'The filter in query plans that hides the rows which newer records of a topic replace or delete. It cannot be called directly.';

-- Freshness ---------------------------------------------------------------------------------------

CREATE FUNCTION bifang.flush("table" regclass, OUT snapshot_id bigint, OUT files integer,
	OUT rows bigint, OUT bytes bigint)
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_flush';
COMMENT ON FUNCTION bifang.flush(regclass) IS
	'Makes all rows and deletes of a table, or of all its partitions, visible to other engines. Returns the new snapshot of main and the Parquet files, rows and bytes that were written.';

CREATE FUNCTION bifang.lag_of("table" regclass, OUT live_rows bigint, OUT live_bytes bigint,
	OUT tail_rows bigint, OUT tail_bytes bigint, OUT open_ledgers bigint, OUT closed_ledgers bigint,
	OUT closed_bytes bigint, OUT uncommitted_rows bigint, OUT uncommitted_bytes bigint,
	OUT uncommitted_since timestamptz, OUT topic_offsets bigint, OUT beyond text, OUT problem text,
	OUT unpublished_rows bigint, OUT unpublished_since timestamptz, OUT worker text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_table_lag';
COMMENT ON FUNCTION bifang.lag_of(regclass) IS
	'Returns the columns of table_lag and how far branch main is behind. The view bifang.lag uses it.';

CREATE OR REPLACE VIEW bifang.lag WITH (security_barrier) AS
SELECT t.namespace,
	t.table_name,
	t.foreign_table,
	l.live_rows,
	l.live_bytes,
	l.tail_rows,
	l.tail_bytes,
	l.open_ledgers,
	l.closed_ledgers,
	l.closed_bytes,
	l.uncommitted_rows,
	l.uncommitted_bytes,
	l.uncommitted_since,
	pg_catalog.clock_timestamp() - l.uncommitted_since AS age,
	l.topic_offsets,
	l.beyond,
	w.failing,
	w.retry_at,
	l.problem,
	l.unpublished_rows,
	pg_catalog.clock_timestamp() - l.unpublished_since AS unpublished_age,
	l.worker,
	CASE WHEN t.readable IS NOT NULL THEN
		(SELECT pg_catalog.count(*) FROM bifang.bad_record r WHERE r.table_id = t.table_id) END AS bad_records,
	pg_catalog.clock_timestamp() - m.applied_at AS mirror_age,
	m.lag_bytes AS mirror_lag_bytes,
	m.wal_bytes AS mirror_wal_bytes
FROM (
	SELECT DISTINCT ON (b.table_id) b.table_id, b.namespace, b.table_name, b.foreign_table,
		CASE WHEN pg_catalog.has_table_privilege(b.foreign_table, 'SELECT') THEN b.foreign_table END AS readable
	FROM bifang.tables b
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.foreign_table, 'SELECT') DESC NULLS LAST, b.foreign_table
) t
LEFT JOIN LATERAL bifang.lag_of(t.readable) l ON true
LEFT JOIN LATERAL (
	SELECT pg_catalog.string_agg(f.kind || ': ' || f.error, '; ' ORDER BY f.kind) AS failing, pg_catalog.min(f.retry_at) AS retry_at
	FROM bifang.work f WHERE f.table_id = t.table_id AND f.failures > 0 AND f.ended_at IS NOT NULL
) w ON true
LEFT JOIN bifang.mirrors m ON m.foreign_table = t.readable;

-- Primary keys ------------------------------------------------------------------------------------
-- A dump has the keys, but not their indexes: the first writer builds those again.

CREATE TABLE bifang.primary_key (
	table_id bigint PRIMARY KEY,
	field_ids integer[] NOT NULL
) USING heap;
COMMENT ON TABLE bifang.primary_key IS 'The lake tables whose primary keys this database enforces.';

CREATE TABLE bifang.key_index (
	table_id bigint PRIMARY KEY,
	generation bigint NOT NULL,
	format bigint NOT NULL,
	moved text NOT NULL
) USING heap;
COMMENT ON TABLE bifang.key_index IS
	'The tables for which bifang.key_entry has every row of the log, except those that have moved to Parquet.';

CREATE TABLE bifang.key_entry (
	table_id bigint NOT NULL,
	ledger_id bigint NOT NULL,
	entry bigint NOT NULL,
	key bytea NOT NULL
) USING heap;
CREATE INDEX key_entry_idx ON bifang.key_entry (table_id, key);
ALTER TABLE bifang.key_entry ALTER COLUMN key SET STATISTICS 0;
COMMENT ON TABLE bifang.key_entry IS 'The primary key of each row that is in a ledger.';

CREATE TABLE bifang.key_run (
	table_id bigint NOT NULL,
	run_id bigint NOT NULL,
	format bigint NOT NULL,
	items bigint NOT NULL,
	files bytea NOT NULL,
	fences bytea NOT NULL,
	PRIMARY KEY (table_id, run_id)
) USING heap;
COMMENT ON TABLE bifang.key_run IS 'Sorted runs of the primary keys of data files, with hashes of the files'' paths.';
ALTER TABLE bifang.key_run ALTER COLUMN fences SET STATISTICS 0;

CREATE TABLE bifang.key_block (
	run_id bigint NOT NULL,
	block_number integer NOT NULL,
	last_key bytea NOT NULL,
	items bytea NOT NULL
) USING heap;
CREATE INDEX key_block_idx ON bifang.key_block (run_id, last_key, block_number);
ALTER TABLE bifang.key_block ALTER COLUMN last_key SET STATISTICS 0, ALTER COLUMN items SET STATISTICS 0;
COMMENT ON TABLE bifang.key_block IS 'The keys of each run, with the file and position of their rows.';

-- Sessions cache runs by their numbers, which must differ from those of an earlier catalog.
CREATE SEQUENCE bifang.key_run_id_seq;
SELECT setval('bifang.key_run_id_seq', (extract(epoch FROM clock_timestamp()) * 1000000)::bigint);
COMMENT ON SEQUENCE bifang.key_run_id_seq IS 'The numbers of runs, and of versions of an index.';

REVOKE ALL ON bifang.primary_key, bifang.key_index, bifang.key_entry, bifang.key_run, bifang.key_block FROM PUBLIC;
REVOKE ALL ON SEQUENCE bifang.key_run_id_seq FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.primary_key', '');

CREATE FUNCTION bifang.set_primary_key("table" regclass, columns text) RETURNS void
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_set_primary_key';
COMMENT ON FUNCTION bifang.set_primary_key(regclass, text) IS
	'Checks the existing rows and sets the primary key, such as ''tenant, id''. NULL removes it.';

CREATE FUNCTION bifang.reindex("table" regclass) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_reindex';
COMMENT ON FUNCTION bifang.reindex(regclass) IS
	'Builds the index of the primary key again from the rows.';

-- Renamed and dropped tables ----------------------------------------------------------------------

CREATE TABLE bifang.table_alias (
	table_id bigint PRIMARY KEY,
	catalog_name text NOT NULL,
	namespace text,
	name text
) USING heap;
CREATE UNIQUE INDEX table_alias_name_idx ON bifang.table_alias (catalog_name, namespace, name);
COMMENT ON TABLE bifang.table_alias IS
	'The name by which CREATE FOREIGN TABLE finds a lake table, where that is not its name in the catalog.';
COMMENT ON COLUMN bifang.table_alias.name IS 'NULL: only option "table" finds the lake table';

CREATE TABLE bifang.dropped_table (
	table_id bigint PRIMARY KEY,
	table_uuid text NOT NULL,
	catalog_name text NOT NULL,
	namespace text NOT NULL,
	table_name text NOT NULL,
	metadata_path text NOT NULL,
	dropped_at timestamptz NOT NULL
) USING heap;
COMMENT ON TABLE bifang.dropped_table IS
	'Lake tables that were dropped with their managed foreign tables, until bifang.garbage_grace has passed.';

REVOKE ALL ON bifang.table_alias, bifang.dropped_table FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.table_alias', '');
SELECT pg_catalog.pg_extension_config_dump('bifang.dropped_table', '');

-- A lake table whose foreign tables all have other names may have been renamed before this update.
INSERT INTO bifang.table_alias (table_id, catalog_name)
SELECT t.table_id, t.catalog_name
FROM bifang.tables t
JOIN pg_class c ON c.oid = t.foreign_table
JOIN pg_namespace n ON n.oid = c.relnamespace
GROUP BY t.table_id, t.catalog_name
-- A table of the same name in another schema was moved only if the namespace is a schema here.
HAVING NOT bool_or(c.relname = t.table_name
	AND (n.nspname = t.namespace OR to_regnamespace(quote_ident(t.namespace)) IS NULL));

CREATE VIEW bifang.dropped_tables WITH (security_barrier) AS
SELECT d.catalog_name, d.namespace, d.table_name, d.dropped_at, d.table_id
FROM bifang.dropped_table d
WHERE d.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
	OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user);
COMMENT ON VIEW bifang.dropped_tables IS 'Managed tables that bifang.undrop_table() can restore.';
GRANT SELECT ON bifang.dropped_tables TO PUBLIC;

CREATE FUNCTION bifang.undrop_table(server name, namespace text, table_name text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_undrop_table';
COMMENT ON FUNCTION bifang.undrop_table(name, text, text) IS
	'Restores the most recently dropped managed table of that name.';

CREATE FUNCTION bifang.create_missing_tables(OUT foreign_table regclass, OUT created boolean)
	RETURNS SETOF record
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_create_missing_tables';
COMMENT ON FUNCTION bifang.create_missing_tables() IS
	'Creates an empty lake table for each of your foreign tables that has none, as after a schema-only restore.';

CREATE FUNCTION bifang.read_point("table" regclass, OUT snapshot_id bigint, OUT token text,
	OUT log_rows bigint, OUT changed_files integer, OUT valid_until timestamptz) RETURNS record
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_read_point';
COMMENT ON FUNCTION bifang.read_point(regclass) IS
	'Returns the snapshot of main that other engines can read, and a token for all that this snapshot lacks.';

CREATE FUNCTION bifang.read_point_rows("table" anyelement, token text, piece integer DEFAULT 0,
	pieces integer DEFAULT 1, changed_files boolean DEFAULT false) RETURNS SETOF anyelement
	LANGUAGE C STABLE AS 'MODULE_PATHNAME', 'bifang_read_point_rows';
COMMENT ON FUNCTION bifang.read_point_rows(anyelement, text, integer, integer, boolean) IS
	'Returns one piece of the rows that the snapshot of a read point lacks. With changed_files, also the remaining rows of the files that have deletes.';

CREATE FUNCTION bifang.read_point_deletes("table" regclass, token text, OUT file text, OUT pos bigint)
	RETURNS SETOF record
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_read_point_deletes';
COMMENT ON FUNCTION bifang.read_point_deletes(regclass, text) IS
	'Returns the rows of a read point''s snapshot that were already deleted. A NULL position means the whole file.';

CREATE FUNCTION bifang.rename_table(server name, namespace text, table_name text,
	new_namespace text, new_name text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_rename_table';
COMMENT ON FUNCTION bifang.rename_table(name, text, text, text, text) IS
	'Renames a lake table in the catalog. Its foreign tables stay bound to it.';

CREATE FUNCTION bifang.on_table_command() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_on_table_command';
COMMENT ON FUNCTION bifang.on_table_command() IS
	'follows foreign tables that are renamed or dropped, and validates their new constraints';
CREATE EVENT TRIGGER bifang_on_table_command_start ON ddl_command_start
	WHEN TAG IN ('ALTER FOREIGN TABLE', 'ALTER TABLE', 'ALTER INDEX', 'ALTER SCHEMA', 'ALTER EXTENSION',
		'DROP FOREIGN TABLE', 'DROP TABLE', 'DROP SCHEMA', 'DROP SERVER', 'DROP OWNED', 'DROP EXTENSION')
	EXECUTE FUNCTION bifang.on_table_command();
COMMENT ON EVENT TRIGGER bifang_on_table_command_start IS
	'watches for foreign tables that the command renames or drops';
ALTER EVENT TRIGGER bifang_on_table_command_start ENABLE ALWAYS;
-- Triggers fire in the order of their names, so this one follows those that bind tables and columns.
CREATE EVENT TRIGGER bifang_on_table_command_end ON ddl_command_end
	WHEN TAG IN ('ALTER FOREIGN TABLE', 'ALTER TABLE', 'ALTER INDEX', 'ALTER SCHEMA', 'ALTER EXTENSION',
		'CREATE FOREIGN TABLE', 'CREATE TABLE')
	EXECUTE FUNCTION bifang.on_table_command();
COMMENT ON EVENT TRIGGER bifang_on_table_command_end IS
	'follows renamed foreign tables, and validates new constraints against the rows of lake tables';
ALTER EVENT TRIGGER bifang_on_table_command_end ENABLE ALWAYS;

-- Sizes, copies and Parquet files -----------------------------------------------------------------

CREATE FUNCTION bifang.table_size("table" regclass, OUT tier text, OUT files bigint, OUT rows bigint,
	OUT bytes bigint) RETURNS SETOF record
	LANGUAGE C STABLE STRICT ROWS 3 AS 'MODULE_PATHNAME', 'bifang_table_size';
COMMENT ON FUNCTION bifang.table_size(regclass) IS
	'Returns the files, rows and bytes of a table in each tier. Also accepts a partitioned table.';

CREATE FUNCTION bifang.tier_bytes("table" regclass, tier text) RETURNS bigint
	LANGUAGE C STABLE STRICT COST 10000 AS 'MODULE_PATHNAME', 'bifang_tier_bytes';
COMMENT ON FUNCTION bifang.tier_bytes(regclass, text) IS
	'Returns the bytes of a table in one tier, or NULL if the table cannot be read. The view bifang.tables uses it.';

CREATE OR REPLACE VIEW bifang.tables WITH (security_barrier) AS
SELECT t.catalog_name,
	t.table_namespace AS namespace,
	t.table_name,
	f.relid AS foreign_table,
	CASE WHEN pg_catalog.pg_has_role(current_user, 'pg_read_server_files', 'MEMBER')
		THEN t.metadata_location END AS metadata_location,
	t.table_id,
	bifang.tier_bytes(f.relid, 'parquet') AS parquet_bytes,
	bifang.tier_bytes(f.relid, 'offload') AS offload_bytes,
	bifang.tier_bytes(f.relid, 'live') AS live_bytes
FROM bifang.iceberg_tables t
LEFT JOIN (
	SELECT ft.ftrelid::regclass AS relid,
		s.catalog_name,
		(SELECT o.option_value FROM pg_catalog.pg_options_to_table(ft.ftoptions) o
			WHERE o.option_name = 'namespace') AS namespace,
		(SELECT o.option_value FROM pg_catalog.pg_options_to_table(ft.ftoptions) o
			WHERE o.option_name = 'table') AS table_name
	FROM pg_catalog.pg_foreign_table ft
	JOIN (
		SELECT s.oid, bifang.catalog_of(s.oid) AS catalog_name
		FROM pg_catalog.pg_foreign_server s
		JOIN pg_catalog.pg_foreign_data_wrapper w ON w.oid = s.srvfdw
		WHERE w.fdwname = 'bifang_fdw'
		OFFSET 0
	) s ON s.oid = ft.ftserver
) f ON f.catalog_name = t.catalog_name AND f.namespace = t.table_namespace
	AND f.table_name = t.table_name
WHERE (t.iceberg_type IS NULL OR t.iceberg_type = 'TABLE')
	AND (pg_catalog.has_table_privilege(f.relid, 'SELECT')
		OR t.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
		OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user));

CREATE FUNCTION bifang.copy_table(server name, table_name text, source regclass,
	options jsonb DEFAULT '{}') RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_copy_table';
COMMENT ON FUNCTION bifang.copy_table(name, text, regclass, jsonb) IS
	'Creates a lake table and its foreign table with the columns and rows of a table or view. Returns the number of rows.';

CREATE FUNCTION bifang.copy_query(server name, table_name text, query text,
	options jsonb DEFAULT '{}') RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_copy_query';
COMMENT ON FUNCTION bifang.copy_query(name, text, text, jsonb) IS
	'Creates a lake table and its foreign table from the result of a query. Returns the number of rows.';

CREATE FUNCTION bifang.parquet_schema(path text, OUT column_name text, OUT data_type text,
	OUT file_type text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_parquet_schema';
COMMENT ON FUNCTION bifang.parquet_schema(text) IS
	'Lists the columns of Parquet files, with the types that IMPORT FOREIGN SCHEMA would declare.';

CREATE FUNCTION bifang.preview_parquet(path text, max_rows bigint DEFAULT 10) RETURNS SETOF jsonb
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_preview_parquet';
COMMENT ON FUNCTION bifang.preview_parquet(text, bigint) IS
	'Returns the first rows of Parquet files as JSON objects.';

CREATE FUNCTION bifang.read_parquet(path text, missing_columns text DEFAULT 'error',
	raw_files boolean DEFAULT false) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_read_parquet';
COMMENT ON FUNCTION bifang.read_parquet(text, text, boolean) IS
	'Returns the rows of Parquet files. The call names the columns in a column definition list.';

CREATE FUNCTION bifang.export_parquet(query text, path text, overwrite boolean DEFAULT false,
	compression text DEFAULT 'zstd') RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_export_parquet';
COMMENT ON FUNCTION bifang.export_parquet(text, text, boolean, text) IS
	'Writes the result of a query to a Parquet file on the server. Returns the number of rows.';

-- Comments ----------------------------------------------------------------------------------------

COMMENT ON TABLE bifang.iceberg_tables IS
	'The current metadata file of each Iceberg table, in the layout of the Iceberg SQL catalog (V1).';
COMMENT ON COLUMN bifang.iceberg_tables.table_id IS
	'The number by which ledgers and jobs refer to the table. A rename keeps it.';
COMMENT ON TABLE bifang.iceberg_namespace_properties IS
	'The namespaces of the Iceberg SQL catalog.';
COMMENT ON FUNCTION bifang.guard_deletes() IS
	'Trigger that refuses commits of other engines that would bring back rows with pending deletes.';
COMMENT ON FUNCTION bifang.guard_log() IS
	'Trigger that refuses commits of other engines that would lose or duplicate log rows, and makes their drops wait for writers.';
COMMENT ON TABLE bifang.identity IS
	'One row with the id of this catalog in ownership markers, and the cluster that it belongs to.';
COMMENT ON TABLE bifang.catalog IS
	'The server that owns each catalog.';
COMMENT ON COLUMN bifang.catalog.server IS
	'The OID of the server, or 0 after it was dropped.';
COMMENT ON COLUMN bifang.catalog.by_name IS
	'True if the catalog was named after the server, not by the option catalog_name.';
COMMENT ON COLUMN bifang.catalog.origin IS
	'The database in which the server''s OID is valid: <system identifier>/<database oid>/<oid of this table>.';
COMMENT ON TABLE bifang.catalog_share IS
	'The other servers that may use each catalog.';
COMMENT ON TABLE bifang.ledger IS
	'The ledgers, which are the append-only row sequences that make up each table''s log.';
COMMENT ON COLUMN bifang.ledger.timeline IS
	'The only WAL timeline on which the ledger accepts rows, or 0 if it was recovered from files.';
COMMENT ON COLUMN bifang.ledger.released IS
	'True if the rows of this ledger and of all older ones are only in Parquet. The older ledgers have no row here.';
COMMENT ON COLUMN bifang.ledger.avro_schema IS
	'The row schema of a ledger without a directory (log_storage wal), else NULL.';
COMMENT ON TABLE bifang.append IS
	'The committed end of each ledger''s files. The largest visible end counts.';
COMMENT ON TABLE bifang.tail IS
	'Record batches that are in no file yet: all live rows with log_storage wal, else those of small transactions.';
COMMENT ON COLUMN bifang.tail.total_bytes IS
	'The running total of bytes in the ledger''s tail. It orders the rows into which a long batch is split.';
COMMENT ON TABLE bifang.tail_keys IS
	'The key index of the rows in bifang.tail.';
COMMENT ON COLUMN bifang.tail_keys.written_at IS
	'The written_at of the bifang.tail row that has the last indexed entry.';
COMMENT ON TABLE bifang.change IS
	'One row for each file or ledger that a DELETE, UPDATE or TRUNCATE changed. It stays until the snapshot that published it expires.';
COMMENT ON COLUMN bifang.change.lane IS
	'The writer slot. One transaction uses it at a time, so its changes become visible in id order.';
COMMENT ON COLUMN bifang.change.sequence_number IS
	'The sequence number of the snapshot that published the change, or 0 while it is pending.';
COMMENT ON TABLE bifang.deleted IS
	'The rows that each change deleted or updated, by position or entry.';
COMMENT ON COLUMN bifang.deleted.source IS
	'The ledger id, or if negative, a hash of the data file''s path.';
COMMENT ON COLUMN bifang.deleted.ordinal IS
	'The number of the statement''s new row that replaced this one, or -1.';
COMMENT ON TABLE bifang.garbage IS
	'Unreferenced files that wait for removal until xid is older than every snapshot.';
COMMENT ON TABLE bifang.job IS
	'The rows behind the view bifang.jobs.';
COMMENT ON TABLE bifang.work IS
	'The worker''s last run of each job for each table, and the retry time of a failed one.';
COMMENT ON FUNCTION bifang.catalog_of(oid) IS
	'Returns the name of the catalog that a server uses, or NULL if it may use none.';
COMMENT ON VIEW bifang.usable_catalog IS
	'The catalogs whose tables the current role may all use. The other views are built on it.';
COMMENT ON VIEW bifang.tables IS
	'The lake tables and the foreign tables that are bound to them.';
COMMENT ON VIEW bifang.jobs IS
	'Finished maintenance jobs, and the jobs of background workers that failed.';
COMMENT ON VIEW bifang.ledgers IS
	'The ledgers, with their states and numbers of committed entries.';
COMMENT ON FUNCTION bifang.table_lag(regclass) IS
	'Returns the lag of one table. The view bifang.lag shows it for all tables.';
COMMENT ON VIEW bifang.lag IS
	'The rows of each table that have not reached the lake, their age, and the worker''s failing jobs.';
COMMENT ON FUNCTION bifang.progress_rows() IS
	'Returns the running commands for the view bifang.progress.';
COMMENT ON VIEW bifang.progress IS
	'The progress of running commit, offload, optimize, expire, check and COPY commands.';
COMMENT ON FUNCTION bifang.create_table(name, text, text, regclass, text[]) IS
	'Creates a lake table with the columns of a relation. Returns its UUID.';
COMMENT ON FUNCTION bifang.create_table(name, text, text, text, text[]) IS
	'Creates a lake table from a column list such as ''id bigint not null, ts timestamptz''. Returns its UUID.';
COMMENT ON FUNCTION bifang.register_table(name, text, text, text) IS
	'Adds an existing Iceberg table to the catalog, by its directory or metadata file. Returns its UUID.';
COMMENT ON FUNCTION bifang.drop_table(name, text, text, boolean) IS
	'Removes a lake table from the catalog. With purge, its files are deleted after bifang.garbage_grace.';
COMMENT ON FUNCTION bifang.set_property(regclass, text, text) IS
	'Sets an Iceberg table property, or removes it if the value is NULL. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.set_partitioning(regclass, text) IS
	'Sets the partitioning of rows that are committed afterwards, such as ''day(ts), bucket(16, id)''. An empty text means no partitioning.';
COMMENT ON FUNCTION bifang.set_key(regclass, text) IS
	'Sets the key column, or removes it with NULL. Ledgers that are written or offloaded afterwards get an index on it, and Parquet files get a Bloom filter.';
COMMENT ON FUNCTION bifang.set_sort_order(regclass, text) IS
	'Sets the sort order of files that optimize writes afterwards, such as ''kind, day(ts) DESC NULLS LAST''. An empty text means no order.';
COMMENT ON FUNCTION bifang.share_catalog(name, name) IS
	'Lets another server read and write the tables of a server''s catalog. The caller must own the first server.';
COMMENT ON FUNCTION bifang.unshare_catalog(name, name) IS
	'Revokes the access that share_catalog gave.';
COMMENT ON FUNCTION bifang.adopt_catalog(text, name) IS
	'Makes a server the owner of a catalog. The caller must be a superuser or own both the old and the new server.';
COMMENT ON FUNCTION bifang.commit(regclass) IS
	'Records the log''s new rows in the Iceberg metadata as logical files, and publishes pending deletes. For a partitioned table it returns sums, and a snapshot_id only if exactly one partition changed.';
COMMENT ON FUNCTION bifang.roll(regclass, boolean) IS
	'Closes the open ledgers that have rows and no writer. With wait, it waits for the writers. Returns the number of closed ledgers. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.offload(regclass) IS
	'Copies closed ledgers to offload files in the warehouse, and queues their live files for removal. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.settle(regclass) IS
	'Moves the rows of small transactions from bifang.tail to files, for ledgers without a writer. Returns the number of ledgers.';
COMMENT ON FUNCTION bifang.optimize(regclass, bigint, text) IS
	'Writes committed rows as Parquet files on the branch main, and compacts the files that rewrite selects: small, due, all or none. target_bytes defaults to the property write.target-file-size-bytes, or 128 MiB. Returns the new snapshot, the files, rows and bytes written from the log, and the numbers of files before and after compaction. For a partitioned table it returns sums.';
COMMENT ON FUNCTION bifang.expire(regclass, interval, integer) IS
	'Expires old snapshots and releases the ledgers that no snapshot needs. older_than defaults to the property history.expire.max-snapshot-age-ms, or 5 days. keep is the minimum number of snapshots on each branch, and defaults to history.expire.min-snapshots-to-keep, or 1. Returns the numbers of expired snapshots and refs. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.ingest(regclass, bigint, boolean) IS
	'Applies the changes of a mirror''s source, or copies new records into the table from the topics that feed it, about at_most offsets from each (10 million by default). accept_loss continues after retention has removed records or a topic was re-created. Returns the number of rows or changes.';
COMMENT ON FUNCTION bifang.remove_garbage() IS
	'Deletes unreferenced files that no snapshot can see. Returns the number of deleted paths.';
COMMENT ON FUNCTION bifang.start_worker() IS
	'Starts the background worker of this database if the library is not preloaded. Returns the launcher''s process id, or NULL if one is already running.';
COMMENT ON FUNCTION bifang.leftovers() IS
	'Lists the unreferenced ledger and table directories that remove_garbage() does not delete.';
COMMENT ON FUNCTION bifang.check(regclass) IS
	'Verifies the coverage and the files of a table. Returns no rows if it is consistent. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.check() IS
	'Verifies all writable lake tables of the database, and lists leftover directories.';
COMMENT ON FUNCTION bifang.repair(regclass) IS
	'Ends damaged ledgers at their last intact entry, so that the table can be read. Returns the lost entries.';
COMMENT ON FUNCTION bifang.adopt(boolean) IS
	'Makes this database the owner of the directories that its catalog references, after a restore, a promotion or pg_upgrade. Returns their number.';
COMMENT ON FUNCTION bifang.recover(name, boolean, text) IS
	'Recovers the tables that a lost or dropped catalog has left in the server''s warehouse. force also recovers tables with missing rows. metadata chooses the metadata file if the committed one is unknown.';
COMMENT ON FUNCTION bifang.options() IS
	'Lists all options with their values, defaults and descriptions.';
COMMENT ON FUNCTION bifang."position"(regclass) IS
	'Returns the table''s current position, as the statement sees it, for use with changes_since. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.manifest(regclass) IS
	'Lists the Parquet files, logical files and live ranges of a table, with their rows and sizes.';
COMMENT ON FUNCTION bifang.snapshots(regclass) IS
	'Lists the snapshots of a lake table.';
COMMENT ON FUNCTION bifang.refs(regclass) IS
	'Lists the branches and tags of a lake table.';
COMMENT ON FUNCTION bifang.history(regclass) IS
	'Lists the times at which snapshots became current.';
COMMENT ON FUNCTION bifang.files(regclass) IS
	'Lists the data files of the snapshot that the table reads.';
COMMENT ON FUNCTION bifang.manifests(regclass) IS
	'Lists the manifests of the snapshot that the table reads.';
COMMENT ON FUNCTION bifang.partitions(regclass) IS
	'Lists the partitions of a lake table, with their files, rows and sizes.';
COMMENT ON FUNCTION bifang.parquet_metadata(text) IS
	'Lists the row groups and columns of Parquet files, given by path or glob.';
COMMENT ON FUNCTION bifang.log_segment(text) IS
	'Lists the batches of a log segment, or of all segments in a Kafka partition or ledger directory.';
COMMENT ON FUNCTION bifang.offload_file(text) IS
	'Summarizes an offload file: its entries, size, time range and schema.';
COMMENT ON FUNCTION bifang.serve_tables(name, text) IS
	'Used by remote servers. Lists the lake tables of a namespace and their metadata files.';
COMMENT ON FUNCTION bifang.serve_manifest(name, text, text) IS
	'Used by remote servers. Returns a table''s metadata file (kind metadata), its ledgers (live, offloaded, released) and its data files with pending deletes (file, truncated). Paths are UTF-8, and deleted rows are 64-bit Roaring bitmaps.';
COMMENT ON FUNCTION bifang.serve_ranges(name, text, text, bigint, text, integer) IS
	'Used by remote servers. Returns the stored record batches of a live ledger for ranges such as ''1-5_20-24'': at least one batch, and up to the given bytes (at most 64 MiB).';

-- Outside catalogs --------------------------------------------------------------------------------

CREATE SEQUENCE bifang.catalog_intent_id_seq;
COMMENT ON SEQUENCE bifang.catalog_intent_id_seq IS 'Numbers of intents.';

CREATE TABLE bifang.catalog_intent (
	intent_id bigint PRIMARY KEY,
	table_id bigint NOT NULL,
	made_at timestamptz NOT NULL,
	role regrole NOT NULL,
	kind text NOT NULL,
	catalog_name text NOT NULL,
	namespace text NOT NULL,
	table_name text NOT NULL,
	table_uuid text NOT NULL,
	outside_uuid text,
	new_namespace text,
	new_table_name text,
	error text
) USING heap;
COMMENT ON TABLE bifang.catalog_intent IS
	'One row for each committed change that an outside catalog is not known to have yet: a commit, rename, drop or purge.';

REVOKE ALL ON bifang.catalog_intent FROM PUBLIC;
REVOKE ALL ON SEQUENCE bifang.catalog_intent_id_seq FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.catalog_intent', '');
SELECT pg_catalog.pg_extension_config_dump('bifang.catalog_intent_id_seq', '');

-- An error can name files and snapshots, so only the role whose change it is sees it.
CREATE VIEW bifang.undelivered WITH (security_barrier) AS
SELECT i.catalog_name, i.namespace, i.table_name, i.kind, i.made_at,
	CASE WHEN pg_catalog.pg_has_role(i.role::oid, 'USAGE') THEN i.error END AS error
FROM bifang.catalog_intent i
WHERE i.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
	OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user);
COMMENT ON VIEW bifang.undelivered IS
	'Committed changes that an outside catalog is not known to have yet, with the error of the last attempt.';
GRANT SELECT ON bifang.undelivered TO PUBLIC;

CREATE FUNCTION bifang.sync("table" regclass, discard text DEFAULT 'nothing') RETURNS integer
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_sync';
COMMENT ON FUNCTION bifang.sync(regclass, text) IS
	'Delivers a table''s committed changes to its outside catalog, takes in those of other engines, and returns how many were waiting. With discard ''conflicts'' or ''all'', it accepts the catalog''s state and gives up those changes.';

CREATE FUNCTION bifang.sync_server(server name) RETURNS integer
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_sync_server';
COMMENT ON FUNCTION bifang.sync_server(name) IS
	'Delivers the committed changes of all tables of a server to its outside catalog, including drops, and returns how many were waiting.';

-- Dumps of version 0.1 ----------------------------------------------------------------------------
-- Their ledgers and jobs come without table_id and catalog_name, and get the defaults at first.

ALTER TABLE bifang.ledger ALTER table_id SET DEFAULT 0, ALTER catalog_name SET DEFAULT '';
ALTER TABLE bifang.job ALTER table_id SET DEFAULT 0, ALTER catalog_name SET DEFAULT '';

CREATE FUNCTION bifang.on_restore() RETURNS trigger
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_on_restore';
COMMENT ON FUNCTION bifang.on_restore() IS
	'Assigns the rows in a dump of version 0.1 to their tables.';
REVOKE ALL ON FUNCTION bifang.on_restore() FROM PUBLIC;
CREATE TRIGGER on_restore AFTER INSERT ON bifang.iceberg_tables
	FOR EACH STATEMENT EXECUTE FUNCTION bifang.on_restore();
CREATE TRIGGER on_restore AFTER INSERT ON bifang.ledger
	FOR EACH STATEMENT EXECUTE FUNCTION bifang.on_restore();
CREATE TRIGGER on_restore AFTER INSERT ON bifang.job
	FOR EACH STATEMENT EXECUTE FUNCTION bifang.on_restore();

-- Rows and directories of version 0.1 -------------------------------------------------------------
-- This stays last: it needs the catalog in its new form.

CREATE FUNCTION bifang.mend_update() RETURNS void
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_mend_update';
SELECT bifang.mend_update();
DROP FUNCTION bifang.mend_update();
