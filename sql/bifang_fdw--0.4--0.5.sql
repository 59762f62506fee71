/*
 * sql/bifang_fdw--0.4--0.5.sql: leads to the same objects as bifang_fdw--0.5.sql.
 */

\echo Use "ALTER EXTENSION bifang_fdw UPDATE" to load this file. \quit

SET LOCAL search_path = pg_catalog, pg_temp;

-- Is the update safe? -----------------------------------------------------------------------------

DO $$
BEGIN
	CREATE FUNCTION bifang.begin_update(version text) RETURNS void
		LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_begin_update';
EXCEPTION WHEN undefined_function THEN
	RAISE object_in_use USING
		MESSAGE = 'cannot update extension "bifang_fdw" in a session that has the old library',
		HINT = 'Restart the server, and update again.';
END $$;
SELECT bifang.begin_update('0.5');
DROP FUNCTION bifang.begin_update(text);

-- The release -------------------------------------------------------------------------------------

UPDATE bifang.release SET version = '0.5';

ALTER TABLE bifang.iceberg_tables ADD made_by text;
COMMENT ON COLUMN bifang.iceberg_tables.made_by IS
	'The release that created or registered the table, from 0.5 on. Earlier libraries do not know this column, and so refuse all lake tables.';

-- Storage, retention and moved partitions ---------------------------------------------------------

-- Ordinary SQL ------------------------------------------------------------------------------------

CREATE EVENT TRIGGER bifang_on_alter_domain ON ddl_command_end WHEN TAG IN ('ALTER DOMAIN')
	EXECUTE FUNCTION bifang.on_table_command();
COMMENT ON EVENT TRIGGER bifang_on_alter_domain IS 'Validates the new constraints of domains against the rows of lake tables.';
ALTER EVENT TRIGGER bifang_on_alter_domain ENABLE ALWAYS;

CREATE FUNCTION bifang.show_typed_tag() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_show_typed_tag';
COMMENT ON FUNCTION bifang.show_typed_tag() IS 'Shows other event triggers the tag of a CREATE TABLE that makes a lake table.';
CREATE FUNCTION bifang.on_typed_command() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_on_typed_command';
COMMENT ON FUNCTION bifang.on_typed_command() IS 'Completes CREATE TABLE and DROP TABLE of lake tables, and fires the event triggers for their other tag.';

-- Triggers fire in the order of their names: those with "!" first, and the one with "~" last.
CREATE EVENT TRIGGER "!bifang_show_tag_start" ON ddl_command_start WHEN TAG IN ('CREATE FOREIGN TABLE', 'ALTER FOREIGN TABLE')
	EXECUTE FUNCTION bifang.show_typed_tag();
COMMENT ON EVENT TRIGGER "!bifang_show_tag_start" IS 'Shows later triggers the tag that the user typed.';
ALTER EVENT TRIGGER "!bifang_show_tag_start" ENABLE ALWAYS;
CREATE EVENT TRIGGER "!bifang_show_tag_end" ON ddl_command_end WHEN TAG IN ('CREATE FOREIGN TABLE', 'ALTER FOREIGN TABLE')
	EXECUTE FUNCTION bifang.show_typed_tag();
COMMENT ON EVENT TRIGGER "!bifang_show_tag_end" IS 'Shows later triggers the tag that the user typed.';
ALTER EVENT TRIGGER "!bifang_show_tag_end" ENABLE ALWAYS;
CREATE EVENT TRIGGER "~bifang_on_typed_start" ON ddl_command_start WHEN TAG IN ('CREATE FOREIGN TABLE', 'ALTER FOREIGN TABLE', 'DROP TABLE', 'DROP INDEX')
	EXECUTE FUNCTION bifang.on_typed_command();
COMMENT ON EVENT TRIGGER "~bifang_on_typed_start" IS 'Drops the lake tables of DROP TABLE, and fires the triggers for the other tag.';
ALTER EVENT TRIGGER "~bifang_on_typed_start" ENABLE ALWAYS;
CREATE EVENT TRIGGER bifang_on_typed_drop ON sql_drop WHEN TAG IN ('DROP TABLE')
	EXECUTE FUNCTION bifang.on_typed_command();
COMMENT ON EVENT TRIGGER bifang_on_typed_drop IS 'Fires the triggers for DROP FOREIGN TABLE if DROP TABLE names a lake table.';
ALTER EVENT TRIGGER bifang_on_typed_drop ENABLE ALWAYS;
CREATE EVENT TRIGGER bifang_on_typed_end ON ddl_command_end WHEN TAG IN ('CREATE FOREIGN TABLE', 'ALTER FOREIGN TABLE', 'DROP TABLE')
	EXECUTE FUNCTION bifang.on_typed_command();
COMMENT ON EVENT TRIGGER bifang_on_typed_end IS 'Completes a new lake table, and fires the triggers for the other tag.';
ALTER EVENT TRIGGER bifang_on_typed_end ENABLE ALWAYS;

-- Mirrors -----------------------------------------------------------------------------------------

ALTER TABLE bifang.mirror ADD fields integer[], ADD follows text, ADD rules integer, ADD entries oid[];
COMMENT ON COLUMN bifang.mirror.rules IS '1: new columns keep the types of the source. Null: many become text, as in release 0.4.';
COMMENT ON COLUMN bifang.mirror.fields IS 'For each column of the source, the field of the lake table that has its values.';
COMMENT ON COLUMN bifang.mirror.entries IS 'The transactions that a copy waits for, as in bifang.schema_mirror_table.';
COMMENT ON COLUMN bifang.mirror.follows IS
	'Whether the mirror follows the name or its table, when another table takes the name. Releases before 0.5 left it null.';
ALTER TABLE bifang.schema_mirror ADD rules integer;
COMMENT ON COLUMN bifang.schema_mirror.rules IS '1: tables keep their types and replica identities. Null: the rules of release 0.4 hold.';
ALTER TABLE bifang.schema_mirror_table ADD fields integer[], ADD entries oid[], ADD copy_began timestamptz, ADD restarts integer, ADD seen text[], ADD partitions oid[];
COMMENT ON COLUMN bifang.schema_mirror_table.seen IS
	'For a mirror that leaves columns out: the names of the source''s columns by number, each after a + or a -.';
COMMENT ON COLUMN bifang.schema_mirror_table.entries IS
	'Two numbers for each entry of the source into the publication, or change of its types: a hash of it, and the transaction id below which writers are awaited, or 0.';

CREATE TABLE bifang.last_file (
	table_key text PRIMARY KEY,
	metadata_path text NOT NULL
) USING heap;
COMMENT ON TABLE bifang.last_file IS 'The metadata file with which each table was dropped, until the table is purged.';
COMMENT ON COLUMN bifang.last_file.table_key IS 'The table''s uuid, or its directory if only other engines have written it.';
REVOKE ALL ON bifang.last_file FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.last_file', '');
CREATE TRIGGER guard_restore BEFORE INSERT ON bifang.last_file FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

CREATE TABLE bifang.mirror_copy (
	staging regclass PRIMARY KEY,
	source oid NOT NULL,
	copy_began timestamptz NOT NULL,
	shape jsonb NOT NULL,
	targets integer[] NOT NULL,
	first_snapshot oid[] NOT NULL,
	last_snapshot oid[] NOT NULL,
	leaf integer NOT NULL,
	page bigint NOT NULL,
	bytes bigint NOT NULL,
	bytes_read bigint NOT NULL
) USING heap;
COMMENT ON TABLE bifang.mirror_copy IS 'How far the large copies of mirrors are, and the tables that collect their rows.';
REVOKE ALL ON bifang.mirror_copy FROM PUBLIC;

CREATE FUNCTION bifang.upgrade_mirror_schema(target_schema name) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_upgrade_mirror_schema';
COMMENT ON FUNCTION bifang.upgrade_mirror_schema(name) IS
	'Converts mirrors from release 0.4 to the column types of their sources, and restores the replica identities of the sources. A mirror whose types change is copied again.';

-- Without a digest, the next round stores the shapes and fields of all mirrors.
UPDATE bifang.schema_mirror SET digest = NULL;

CREATE OR REPLACE VIEW bifang.mirrors WITH (security_barrier) AS
SELECT m.target AS foreign_table, CASE WHEN m.is_local THEN m.source END AS source, m.slot_name, m.applied_lsn, m.applied_at,
	CASE WHEN NOT m.is_local THEN coalesce(m.slot_status, 'missing')
		WHEN s.slot_name IS NULL THEN 'missing' ELSE coalesce(s.wal_status, 'lost') END AS slot_status,
	CASE WHEN NOT m.is_local THEN m.lag_bytes
		WHEN s.restart_lsn IS NOT NULL THEN greatest(w.lsn - m.applied_lsn, 0)::bigint END AS lag_bytes,
	CASE WHEN NOT m.is_local THEN m.wal_bytes
		WHEN s.wal_status <> 'lost' THEN greatest(w.lsn - s.restart_lsn, 0)::bigint END AS wal_bytes,
	m.target_schema, m.source_name, m.state, CASE WHEN r.may_read OR m.error IS NULL THEN m.error ELSE '(hidden)' END AS error
FROM (
	SELECT target, source, slot_name, applied_lsn, applied_at, true AS is_local, NULL AS slot_status, NULL::bigint AS lag_bytes,
		NULL::bigint AS wal_bytes, NULL::regnamespace AS target_schema, source::text AS source_name,
		CASE WHEN f.relid IS NOT NULL THEN 'stopped' WHEN leaves[2] = 0 THEN 'copying' ELSE 'following' END AS state, f.error, NULL::oid AS owner
	FROM bifang.mirror LEFT JOIN (
		SELECT b.relid, w.error, w.started_at
		FROM bifang.work w JOIN bifang.bound_table b USING (table_id)
		WHERE w.kind = 'ingest' AND w.failures > CASE WHEN w.ended_at IS NOT NULL THEN 0 WHEN w.error = 'it did not end' THEN 2 ELSE 1 END
	) f ON f.relid = target AND f.started_at > applied_at
	UNION ALL
	SELECT nullif(t.target, 0)::regclass, t.source::regclass, s.slot_name,
		nullif(CASE WHEN t.state > 0 THEN t.applied_lsn ELSE s.applied_lsn END, '0/0'),
		CASE WHEN t.state > 0 THEN t.applied_at ELSE s.applied_at END, s.source_server = 0, s.slot_status,
		s.lag_bytes + CASE WHEN t.state > 0 AND t.target <> 0 AND t.applied_lsn <> '0/0' THEN (s.applied_lsn - t.applied_lsn)::bigint ELSE 0 END, s.wal_bytes,
		pg_catalog.to_regnamespace(pg_catalog.quote_ident(s.target_schema)),
		pg_catalog.quote_ident(s.source_schema) || '.' || pg_catalog.quote_ident(t.source_name),
		CASE WHEN t.state = 4 THEN 'dropped' WHEN t.state = 5 THEN 'left out' WHEN coalesce(s.error, t.error) IS NOT NULL THEN 'stopped'
			WHEN s.digest IS NULL AND t.state IS NULL THEN 'starting' WHEN t.state = 1 THEN 'waiting'
			WHEN t.state > 1 OR t.pending <> '{}' THEN 'copying' ELSE 'following' END,
		CASE WHEN coalesce(t.state, 0) < 4 THEN coalesce(s.error, t.error) END, s.owner
	FROM bifang.schema_mirror s LEFT JOIN bifang.schema_mirror_table t USING (target_schema)
) m
CROSS JOIN (
	SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
		ELSE pg_catalog.pg_current_wal_lsn() END AS lsn
) w
CROSS JOIN LATERAL (SELECT pg_catalog.has_table_privilege(m.target, 'SELECT') OR pg_catalog.pg_has_role(m.owner, 'USAGE') AS may_read) r
LEFT JOIN pg_catalog.pg_replication_slots s ON s.slot_name = m.slot_name AND s.database = pg_catalog.current_database()
WHERE r.may_read OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

-- The REST catalog --------------------------------------------------------------------------------

ALTER TABLE bifang.iceberg_tables ADD creator text;
COMMENT ON COLUMN bifang.iceberg_tables.creator IS
	'The role that created the table through the REST catalog. It keeps an owner''s rights there while it has USAGE on the server.';

CREATE FUNCTION bifang.rest_request(warehouse text, operation text, parameters jsonb DEFAULT NULL, body bytea DEFAULT NULL,
	OUT status integer, OUT etag text, OUT answer bytea) RETURNS record
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_rest_request';
COMMENT ON FUNCTION bifang.rest_request(text, text, jsonb, bytea) IS
	'Answers one request of the Iceberg REST protocol with the caller''s privileges. The program bifang_rest calls it.';

CREATE PROCEDURE bifang.rest_flush(warehouse text, parameters jsonb, INOUT status integer DEFAULT NULL, INOUT etag text DEFAULT NULL, INOUT answer bytea DEFAULT NULL)
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_rest_flush';
COMMENT ON PROCEDURE bifang.rest_flush(text, jsonb, integer, text, bytea) IS
	'Flushes a table that the caller may load, in a transaction of its own. The program bifang_rest calls it.';

-- Monitoring --------------------------------------------------------------------------------------

CREATE INDEX job_ended_idx ON bifang.job (ended_at);

ALTER FUNCTION bifang.table_lag(regclass) ROWS 1;
ALTER FUNCTION bifang.lag_of(regclass) ROWS 1;
ALTER FUNCTION bifang.lag_row(regclass) ROWS 1;

-- A full join is never a nested loop, whatever the statistics say.
CREATE OR REPLACE VIEW bifang.bound_table AS
SELECT t.table_id, t.catalog_name, t.table_namespace AS namespace, t.table_name, t.metadata_location, t.relid,
	(pg_catalog.has_table_privilege(t.relid, 'SELECT')
		OR t.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
		OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user)) IS TRUE AS may_use
FROM (
	SELECT t.table_id, t.catalog_name, t.table_namespace, t.table_name, t.metadata_location, t.iceberg_type, f.relid
	FROM bifang.iceberg_tables t
	FULL JOIN (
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
	OFFSET 0
) t
WHERE t.table_name IS NOT NULL AND (t.iceberg_type IS NULL OR t.iceberg_type = 'TABLE');

CREATE OR REPLACE VIEW bifang.tables WITH (security_barrier) AS
SELECT t.catalog_name,
	t.namespace,
	t.table_name,
	t.relid AS foreign_table,
	CASE WHEN t.may_use AND pg_catalog.pg_has_role(current_user, 'pg_read_server_files', 'MEMBER')
		THEN t.metadata_location END AS metadata_location,
	t.table_id,
	bifang.tier_bytes(t.relid, 'parquet') AS parquet_bytes,
	bifang.tier_bytes(t.relid, 'offload') AS offload_bytes,
	bifang.tier_bytes(t.relid, 'live') AS live_bytes,
	bifang.tier_bytes(t.relid, 'history') AS history_bytes,
	bifang.tier_bytes(t.relid, 'offloaded') AS offloaded_bytes,
	bifang.tier_bytes(t.relid, 'garbage') AS garbage_bytes,
	bifang.tier_bytes(t.relid, 'metadata') AS metadata_bytes
FROM bifang.bound_table t
WHERE t.may_use OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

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
	coalesce(w.failing, 'ingest: ' || m.error) AS failing,
	w.retry_at,
	l.problem,
	l.unpublished_rows,
	pg_catalog.clock_timestamp() - l.unpublished_since AS unpublished_age,
	l.worker,
	CASE WHEN t.watched IS NOT NULL THEN
		(SELECT pg_catalog.count(*) FROM bifang.bad_record r WHERE r.table_id = t.table_id) END AS bad_records,
	pg_catalog.clock_timestamp() - m.applied_at AS mirror_age,
	m.lag_bytes AS mirror_lag_bytes,
	m.wal_bytes AS mirror_wal_bytes,
	n.warnings,
	n.warned_at,
	CASE WHEN l.worker = 'not running' OR l.problem IS NOT NULL OR l.outage_since IS NOT NULL OR w.fails OR m.error IS NOT NULL THEN 'stopped'
		WHEN l.overdue AND w.failing IS NOT NULL THEN 'starved'
		WHEN l.overdue OR l.beyond IS NOT NULL OR u.is_late OR t.table_id = 0 THEN 'overdue' END AS alert,
	l.outage_since
FROM (
	(SELECT DISTINCT ON (b.table_id) b.table_id, b.namespace, b.table_name, b.relid AS foreign_table, b.may_use,
		CASE WHEN pg_catalog.has_table_privilege(b.relid, 'SELECT') THEN b.relid END AS readable,
		CASE WHEN pg_catalog.has_table_privilege(b.relid, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE') THEN b.relid END AS watched
	FROM bifang.bound_table b
	WHERE b.may_use OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.relid, 'SELECT') DESC NULLS LAST, b.relid)
	UNION ALL
	-- The database has a row while something fails that belongs to no table.
	SELECT 0, NULL::varchar(255), NULL::varchar(255), NULL, (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user), NULL, NULL
	WHERE pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
		AND (EXISTS (SELECT FROM bifang.work f WHERE f.table_id = 0 AND f.failures > CASE WHEN f.ended_at IS NOT NULL THEN 0 WHEN f.error = 'it did not end' THEN 2 ELSE 1 END)
			OR EXISTS (SELECT FROM bifang.catalog_intent i WHERE i.error IS NOT NULL
				AND NOT EXISTS (SELECT FROM bifang.iceberg_tables k WHERE k.table_id = i.table_id)))
) t
LEFT JOIN LATERAL bifang.lag_row(t.watched) l ON true
LEFT JOIN LATERAL (
	SELECT pg_catalog.string_agg(f.kind || ': ' || CASE WHEN t.may_use OR f.failures = 0 THEN f.error ELSE '(hidden)' END, '; ' ORDER BY f.kind) AS failing,
		pg_catalog.min(f.retry_at) AS retry_at, pg_catalog.bool_or(f.failures > 0) AS fails
	FROM bifang.work f
	-- A run counts as a failure until it ends. One earlier run that did not end may have met a restart.
	WHERE f.table_id = t.table_id
		AND (f.failures > CASE WHEN f.ended_at IS NOT NULL THEN 0 WHEN f.error = 'it did not end' THEN 2 ELSE 1 END
			OR (f.ended_at IS NOT NULL AND f.error IS NOT NULL AND l.unpublished_rows > 0))
) w ON true
LEFT JOIN LATERAL (
	SELECT pg_catalog.bool_or(i.error IS NOT NULL) AS is_late FROM bifang.catalog_intent i WHERE i.table_id = t.table_id
) u ON true
LEFT JOIN bifang.mirrors m ON m.foreign_table = t.watched
LEFT JOIN LATERAL (
	SELECT pg_catalog.string_agg(CASE WHEN t.readable IS NULL THEN '(hidden)' ELSE pg_catalog.concat_ws('. ', g.message, g.hint) END,
			E'\n' ORDER BY g.warned_at DESC) AS warnings,
		pg_catalog.max(g.warned_at) AS warned_at
	FROM bifang.warning g WHERE g.table_id = t.table_id AND t.watched IS NOT NULL
) n ON true;

-- Descriptions ------------------------------------------------------------------------------------

COMMENT ON FUNCTION bifang.ingest_schema(name) IS
	'Waits until the mirrors of a schema have every change that was committed before the call. Returns the number of rows and changes that the call itself applied.';
COMMENT ON FUNCTION bifang.sync(regclass, text) IS
	'Exchanges a table''s commits with its outside catalog. Returns the number of changes that were waiting. With discard ''conflicts'' or ''all'', it accepts the catalog''s state and gives up the conflicting or all undelivered changes.';
COMMENT ON FUNCTION bifang.ingest(regclass, bigint, boolean) IS
	'Applies new changes to a mirror, or new records to a table that topics feed. at_most limits the offsets from each topic, to about 10 million by default. accept_loss continues after a topic has lost records or was re-created. Returns the number of rows or changes.';
COMMENT ON FUNCTION bifang.mirror_schema(name, name, name, name, name, text[], jsonb, boolean, text[]) IS
	'Mirrors each table of a schema into the target schema, in the background. source names the foreign server of another database. Call it again to change exclude or options, or to admit tables and columns that were left out.';
COMMENT ON FUNCTION bifang.optimize(regclass, bigint, text) IS
	'Writes committed rows as Parquet, and compacts the files that rewrite selects: small, due, partitioning, all or none. target_bytes defaults to the property write.target-file-size-bytes, or 128 MiB. files, rows and bytes count what came from the log. rewritten and rewritten_to count the files before and after compaction. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.expire(regclass, interval, integer) IS
	'Expires snapshots that are older than older_than, but leaves keep snapshots on each branch. The defaults are the table properties history.expire.*, or 5 days and 1. Releases the ledgers that no snapshot needs. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.forget_warnings(regclass, timestamptz) IS
	'Removes a table''s warnings from bifang.lag, unless they were repeated after the given time. Returns their number.';
COMMENT ON FUNCTION bifang.flush(regclass) IS
	'Writes a table''s new rows and deletes to the branch main, where other engines see them. Also accepts a partitioned table.';
COMMENT ON FUNCTION bifang.read_point(regclass) IS
	'Returns the snapshot of main that other engines can read, and a token for the rows and deletes that came after it.';
COMMENT ON COLUMN bifang.ledger.timeline IS
	'Identifies the WAL timeline and the copy of the database in which the ledger accepts rows. 0 if it was recovered from files.';
COMMENT ON TABLE bifang.restored_table IS
	'The foreign tables that the last restore created, with the release that may have dumped them. A dump that names the current version leaves no rows.';
COMMENT ON TABLE bifang.kept_table IS
	'Lake tables that are kept for a day after a restore has dropped their foreign tables, until the restore brings their rows.';

COMMENT ON COLUMN bifang.tables.catalog_name IS 'The lake table.';
COMMENT ON COLUMN bifang.tables.namespace IS 'The lake table.';
COMMENT ON COLUMN bifang.tables.table_name IS 'The lake table.';
COMMENT ON COLUMN bifang.tables.foreign_table IS 'A foreign table that is bound to it.';
COMMENT ON COLUMN bifang.tables.metadata_location IS 'The current metadata file. Needs pg_read_server_files.';
COMMENT ON COLUMN bifang.tables.table_id IS 'A number that survives renames.';
COMMENT ON COLUMN bifang.tables.parquet_bytes IS 'The size of the current rows in each tier.';
COMMENT ON COLUMN bifang.tables.offload_bytes IS 'The size of the current rows in each tier.';
COMMENT ON COLUMN bifang.tables.live_bytes IS 'The size of the current rows in each tier.';
COMMENT ON COLUMN bifang.tables.history_bytes IS 'Files that only older snapshots need.';
COMMENT ON COLUMN bifang.tables.offloaded_bytes IS 'Offloaded ledgers that are not released yet, before compression.';
COMMENT ON COLUMN bifang.tables.garbage_bytes IS 'Files that wait for removal.';
COMMENT ON COLUMN bifang.tables.metadata_bytes IS 'All Iceberg metadata on disk, including old files.';

COMMENT ON COLUMN bifang.dropped_tables.catalog_name IS 'The lake table.';
COMMENT ON COLUMN bifang.dropped_tables.namespace IS 'The lake table.';
COMMENT ON COLUMN bifang.dropped_tables.table_name IS 'The lake table.';
COMMENT ON COLUMN bifang.dropped_tables.table_id IS 'The lake table.';
COMMENT ON COLUMN bifang.dropped_tables.dropped_at IS 'When it was dropped.';

COMMENT ON COLUMN bifang.bad_records.foreign_table IS 'The table that the topic feeds.';
COMMENT ON COLUMN bifang.bad_records.topic IS 'The position of the record.';
COMMENT ON COLUMN bifang.bad_records.partition IS 'The position of the record.';
COMMENT ON COLUMN bifang.bad_records."offset" IS 'The position of the record.';
COMMENT ON COLUMN bifang.bad_records.key IS 'The bytes of the record.';
COMMENT ON COLUMN bifang.bad_records.value IS 'The bytes of the record.';
COMMENT ON COLUMN bifang.bad_records.reason IS 'Why the record is bad.';
COMMENT ON COLUMN bifang.bad_records.skipped IS 'False if the row was stored with NULLs.';
COMMENT ON COLUMN bifang.bad_records.ingested_at IS 'When the record was read.';

COMMENT ON COLUMN bifang.jobs.job_id IS 'A rising number.';
COMMENT ON COLUMN bifang.jobs.kind IS 'The job. A flush appears as a commit and an optimize.';
COMMENT ON COLUMN bifang.jobs.namespace IS 'The lake table.';
COMMENT ON COLUMN bifang.jobs.table_name IS 'The lake table.';
COMMENT ON COLUMN bifang.jobs.started_at IS 'When the job ran.';
COMMENT ON COLUMN bifang.jobs.ended_at IS 'When the job ran.';
COMMENT ON COLUMN bifang.jobs.rows IS 'What the job processed.';
COMMENT ON COLUMN bifang.jobs.files IS 'What the job processed.';
COMMENT ON COLUMN bifang.jobs.bytes IS 'What the job processed.';
COMMENT ON COLUMN bifang.jobs.snapshot_id IS 'The snapshot that it made.';
COMMENT ON COLUMN bifang.jobs.error IS 'For a failed job: the error, the failures in a row, and the next attempt.';
COMMENT ON COLUMN bifang.jobs.failures IS 'For a failed job: the error, the failures in a row, and the next attempt.';
COMMENT ON COLUMN bifang.jobs.retry_at IS 'For a failed job: the error, the failures in a row, and the next attempt.';

COMMENT ON COLUMN bifang.ledgers.ledger_id IS 'The number of the ledger.';
COMMENT ON COLUMN bifang.ledgers.namespace IS 'The lake table.';
COMMENT ON COLUMN bifang.ledgers.table_name IS 'The lake table.';
COMMENT ON COLUMN bifang.ledgers.table_uuid IS 'The lake table.';
COMMENT ON COLUMN bifang.ledgers.state IS 'open, closed, offloaded or trimmed.';
COMMENT ON COLUMN bifang.ledgers.schema_id IS 'The Iceberg schema of its rows.';
COMMENT ON COLUMN bifang.ledgers.entries IS 'The number of committed rows.';
COMMENT ON COLUMN bifang.ledgers.created_at IS 'The times of these events.';
COMMENT ON COLUMN bifang.ledgers.last_written_at IS 'The times of these events.';
COMMENT ON COLUMN bifang.ledgers.closed_at IS 'The times of these events.';
COMMENT ON COLUMN bifang.ledgers.offloaded_at IS 'The times of these events.';
COMMENT ON COLUMN bifang.ledgers.lost IS 'The ranges of entries that bifang.repair() gave up.';

COMMENT ON COLUMN bifang.progress.pid IS 'The process that runs the command.';
COMMENT ON COLUMN bifang.progress.command IS 'The command and its current phase.';
COMMENT ON COLUMN bifang.progress.phase IS 'The command and its current phase.';
COMMENT ON COLUMN bifang.progress.namespace IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.progress.table_name IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.progress.foreign_table IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.progress.done IS 'Progress in ledgers, or in rows for COPY.';
COMMENT ON COLUMN bifang.progress.total IS 'Progress in ledgers, or in rows for COPY.';
COMMENT ON COLUMN bifang.progress.bytes_done IS 'Progress in bytes.';
COMMENT ON COLUMN bifang.progress.bytes_total IS 'Progress in bytes.';
COMMENT ON COLUMN bifang.progress.started_at IS 'When the command began. NULL for COPY.';

COMMENT ON COLUMN bifang.undelivered.catalog_name IS 'The lake table.';
COMMENT ON COLUMN bifang.undelivered.namespace IS 'The lake table.';
COMMENT ON COLUMN bifang.undelivered.table_name IS 'The lake table.';
COMMENT ON COLUMN bifang.undelivered.kind IS 'A commit, rename, drop or purge.';
COMMENT ON COLUMN bifang.undelivered.made_at IS 'When the change was made.';
COMMENT ON COLUMN bifang.undelivered.error IS 'The last error. Only the role that made the change sees it.';

COMMENT ON COLUMN bifang.mirrors.foreign_table IS 'The mirror.';
COMMENT ON COLUMN bifang.mirrors.source IS 'The source table, if it is in this database.';
COMMENT ON COLUMN bifang.mirrors.slot_name IS 'The replication slot.';
COMMENT ON COLUMN bifang.mirrors.applied_lsn IS 'The state of the source that the mirror shows.';
COMMENT ON COLUMN bifang.mirrors.applied_at IS 'The state of the source that the mirror shows.';
COMMENT ON COLUMN bifang.mirrors.slot_status IS 'The wal_status of the slot, or missing.';
COMMENT ON COLUMN bifang.mirrors.lag_bytes IS 'The WAL that the source has written since applied_lsn.';
COMMENT ON COLUMN bifang.mirrors.wal_bytes IS 'The WAL that the slot keeps on disk.';
COMMENT ON COLUMN bifang.mirrors.target_schema IS 'The schema of the mirror. NULL for a single mirror.';
COMMENT ON COLUMN bifang.mirrors.source_name IS 'The name of the source table.';
COMMENT ON COLUMN bifang.mirrors.state IS 'starting, copying, following, waiting, stopped, dropped or left out.';
COMMENT ON COLUMN bifang.mirrors.error IS 'Why the mirror has stopped.';

COMMENT ON COLUMN bifang.lag.namespace IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.lag.table_name IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.lag.foreign_table IS 'The lake table and its foreign table.';
COMMENT ON COLUMN bifang.lag.live_rows IS 'Rows in live ledgers.';
COMMENT ON COLUMN bifang.lag.live_bytes IS 'Rows in live ledgers.';
COMMENT ON COLUMN bifang.lag.tail_rows IS 'Rows in bifang.tail that wait to move to files.';
COMMENT ON COLUMN bifang.lag.tail_bytes IS 'Rows in bifang.tail that wait to move to files.';
COMMENT ON COLUMN bifang.lag.open_ledgers IS 'Ledgers that accept rows.';
COMMENT ON COLUMN bifang.lag.closed_ledgers IS 'Ledgers that wait for their offload.';
COMMENT ON COLUMN bifang.lag.closed_bytes IS 'Ledgers that wait for their offload.';
COMMENT ON COLUMN bifang.lag.uncommitted_rows IS 'Rows that bifang.commit() has not recorded. The bytes are an estimate.';
COMMENT ON COLUMN bifang.lag.uncommitted_bytes IS 'Rows that bifang.commit() has not recorded. The bytes are an estimate.';
COMMENT ON COLUMN bifang.lag.uncommitted_since IS 'The arrival and age of the oldest uncommitted row.';
COMMENT ON COLUMN bifang.lag.age IS 'The arrival and age of the oldest uncommitted row.';
COMMENT ON COLUMN bifang.lag.topic_offsets IS 'Records that wait in the topics that feed the table.';
COMMENT ON COLUMN bifang.lag.beyond IS 'The lag limit that is exceeded.';
COMMENT ON COLUMN bifang.lag.failing IS 'Jobs that fail or are blocked, with their reasons, and the next attempt.';
COMMENT ON COLUMN bifang.lag.retry_at IS 'Jobs that fail or are blocked, with their reasons, and the next attempt.';
COMMENT ON COLUMN bifang.lag.problem IS 'A conflict with an outside catalog, or why the table could not be examined.';
COMMENT ON COLUMN bifang.lag.unpublished_rows IS 'Inserts and deletes that other engines do not see yet, and the age of the oldest.';
COMMENT ON COLUMN bifang.lag.unpublished_age IS 'Inserts and deletes that other engines do not see yet, and the age of the oldest.';
COMMENT ON COLUMN bifang.lag.worker IS 'running, not running, standby, or off by the option worker.';
COMMENT ON COLUMN bifang.lag.bad_records IS 'The number of rows in bifang.bad_records.';
COMMENT ON COLUMN bifang.lag.mirror_age IS 'The age of the state that a mirror shows.';
COMMENT ON COLUMN bifang.lag.mirror_lag_bytes IS 'As lag_bytes and wal_bytes of bifang.mirrors.';
COMMENT ON COLUMN bifang.lag.mirror_wal_bytes IS 'As lag_bytes and wal_bytes of bifang.mirrors.';
COMMENT ON COLUMN bifang.lag.warnings IS 'Warnings of ingests, newest first, and the time of the newest.';
COMMENT ON COLUMN bifang.lag.warned_at IS 'Warnings of ingests, newest first, and the time of the newest.';
COMMENT ON COLUMN bifang.lag.alert IS 'NULL if all is well, else stopped, starved or overdue.';
COMMENT ON COLUMN bifang.lag.outage_since IS 'Since when the store or outside catalog has not answered.';

COMMENT ON COLUMN bifang.activity.database IS 'The foreign server. A database''s own jobs have no server.';
COMMENT ON COLUMN bifang.activity.server IS 'The foreign server. A database''s own jobs have no server.';
COMMENT ON COLUMN bifang.activity.tables IS 'Tables that workers maintain, and those with a failing job.';
COMMENT ON COLUMN bifang.activity.failing_tables IS 'Tables that workers maintain, and those with a failing job.';
COMMENT ON COLUMN bifang.activity.running_jobs IS 'Jobs that run now.';
COMMENT ON COLUMN bifang.activity.overdue_jobs IS 'Urgent jobs that have waited for three times bifang.worker_naptime.';
COMMENT ON COLUMN bifang.activity.unpublished_age IS 'The age of the oldest row that other engines do not see yet.';
COMMENT ON COLUMN bifang.activity.outage_since IS 'Since when the server has not answered.';
COMMENT ON COLUMN bifang.activity.busy_seconds IS 'The time of all jobs. If its rate over all rows nears bifang.max_workers, raise that setting.';
COMMENT ON COLUMN bifang.activity.writer_wait_seconds IS 'The time that UPDATE, DELETE and upserts have waited for maintenance.';
COMMENT ON COLUMN bifang.activity.requests IS 'Requests to the store, their repetitions, and final failures.';
COMMENT ON COLUMN bifang.activity.retries IS 'Requests to the store, their repetitions, and final failures.';
COMMENT ON COLUMN bifang.activity.errors IS 'Requests to the store, their repetitions, and final failures.';
COMMENT ON COLUMN bifang.activity.bytes_sent IS 'Bytes uploaded, downloaded, and read from the store cache.';
COMMENT ON COLUMN bifang.activity.bytes_fetched IS 'Bytes uploaded, downloaded, and read from the store cache.';
COMMENT ON COLUMN bifang.activity.bytes_cached IS 'Bytes uploaded, downloaded, and read from the store cache.';

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.5');
DROP FUNCTION bifang.end_update(text);
