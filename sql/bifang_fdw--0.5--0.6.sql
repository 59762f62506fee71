/*
 * sql/bifang_fdw--0.5--0.6.sql: leads to the same objects as bifang_fdw--0.6.sql.
 */

\echo Use "ALTER EXTENSION bifang_fdw UPDATE" to load this file. \quit

SET LOCAL search_path = pg_catalog, pg_temp;
-- Background jobs lock the extension's tables in another order. They then notice a deadlock first, and try again.
SET LOCAL deadlock_timeout = '10s';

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
SELECT bifang.begin_update('0.6');
DROP FUNCTION bifang.begin_update(text);

-- The release -------------------------------------------------------------------------------------

UPDATE bifang.release SET version = '0.6';

-- The recovery window -----------------------------------------------------------------------------

CREATE TABLE bifang.archived_snapshot (
	table_id bigint NOT NULL,
	snapshot_id bigint NOT NULL,
	parent_id bigint NOT NULL,
	sequence_number bigint NOT NULL,
	made_ms bigint NOT NULL,
	replaced_ms bigint NOT NULL,
	is_step boolean NOT NULL,
	is_barrier boolean NOT NULL,
	kept_until "char" NOT NULL,
	snapshot bytea NOT NULL,
	PRIMARY KEY (table_id, snapshot_id)
) USING heap;
CREATE INDEX archived_snapshot_sequence_idx ON bifang.archived_snapshot (table_id, sequence_number);
CREATE INDEX archived_snapshot_time_idx ON bifang.archived_snapshot (table_id, made_ms, sequence_number);
CREATE INDEX archived_snapshot_kept_idx ON bifang.archived_snapshot (table_id, kept_until, sequence_number);
COMMENT ON TABLE bifang.archived_snapshot IS 'Snapshots of frequent flushes that have left the Iceberg metadata, until they expire.';
COMMENT ON COLUMN bifang.archived_snapshot.kept_until IS 'e: until it expires. h: while the REST catalog serves it to incremental readers.';
COMMENT ON COLUMN bifang.archived_snapshot.snapshot IS 'Its JSON in UTF-8.';
REVOKE ALL ON bifang.archived_snapshot FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.archived_snapshot', '');

CREATE SEQUENCE bifang.recovery_window_seq AS bigint;
COMMENT ON SEQUENCE bifang.recovery_window_seq IS 'The beginning of the recovery window, in microseconds since 1970.';
SELECT pg_catalog.setval('bifang.recovery_window_seq', (extract(epoch FROM pg_catalog.now()) * 1000000)::bigint);

CREATE VIEW bifang.recovery_window AS
SELECT pg_catalog.to_timestamp(0) + s.last_value * interval '1 microsecond' AS recoverable_since
FROM bifang.recovery_window_seq s;
COMMENT ON VIEW bifang.recovery_window IS 'How far back a backup of this database can be restored.';
COMMENT ON COLUMN bifang.recovery_window.recoverable_since IS 'Garbage removal has deleted no file that the database needed at this time or later.';
GRANT SELECT ON bifang.recovery_window TO PUBLIC;

-- Views of other engines --------------------------------------------------------------------------

CREATE TABLE bifang.iceberg_view (
	catalog_name text NOT NULL,
	namespace text NOT NULL,
	view_name text NOT NULL,
	owner text NOT NULL,
	metadata bytea NOT NULL,
	PRIMARY KEY (catalog_name, namespace, view_name)
) USING heap;
COMMENT ON TABLE bifang.iceberg_view IS 'The views that other engines have created through the REST catalog.';
COMMENT ON COLUMN bifang.iceberg_view.owner IS 'The name of the role that may change the view.';
COMMENT ON COLUMN bifang.iceberg_view.metadata IS 'Iceberg''s view metadata, as JSON in UTF-8.';
REVOKE ALL ON bifang.iceberg_view FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.iceberg_view', '');
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.iceberg_view FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

-- The lease ---------------------------------------------------------------------------------------

CREATE TABLE bifang.lease (
	origin text NOT NULL,
	warehouse bytea NOT NULL,
	name text NOT NULL,
	holder text NOT NULL,
	node text NOT NULL,
	timeline bigint NOT NULL,
	state "char" NOT NULL,
	term bigint NOT NULL,
	first_beat bigint NOT NULL,
	last_beat bigint NOT NULL,
	silent_looks integer NOT NULL,
	since timestamptz NOT NULL,
	error text,
	number bigint NOT NULL,
	server oid NOT NULL
) USING heap;
COMMENT ON TABLE bifang.lease IS 'What this server knows of the lease of each warehouse.';
REVOKE ALL ON bifang.lease FROM PUBLIC;

CREATE FUNCTION bifang.lease_rows(OUT warehouse text, OUT state text, OUT since timestamptz, OUT term bigint, OUT error text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_show_leases';
COMMENT ON FUNCTION bifang.lease_rows() IS 'Returns the rows of the view bifang.leases.';
REVOKE ALL ON FUNCTION bifang.lease_rows() FROM PUBLIC;
GRANT EXECUTE ON FUNCTION bifang.lease_rows() TO pg_read_all_stats;

CREATE VIEW bifang.leases WITH (security_barrier) AS SELECT * FROM bifang.lease_rows();
COMMENT ON VIEW bifang.leases IS 'Whether this server owns its warehouses.';
COMMENT ON COLUMN bifang.leases.warehouse IS 'The warehouse.';
COMMENT ON COLUMN bifang.leases.state IS 'One of held, waiting (after a promotion), copy, lost and standby.';
COMMENT ON COLUMN bifang.leases.since IS 'When the state began.';
COMMENT ON COLUMN bifang.leases.term IS 'How often the lease has been taken over.';
COMMENT ON COLUMN bifang.leases.error IS 'Why the lease cannot be read or renewed. Only superusers see the text.';
REVOKE ALL ON bifang.leases FROM PUBLIC;
GRANT SELECT ON bifang.leases TO pg_read_all_stats;

COMMENT ON FUNCTION bifang.adopt(boolean) IS
	'Makes this database the owner of its tables after a restore or pg_upgrade, and returns the number of their directories. It refuses an owner that is still running, unless forced.';

-- Checks and alerts of mirrors --------------------------------------------------------------------

ALTER TABLE bifang.mirror ADD former_names text[], ADD acknowledged text[], ADD verified_at timestamptz, ADD checked_at timestamptz,
	ADD rests_until timestamptz, ADD checked_shape bigint, ADD checked_snapshot bigint, ADD checked_sequence bigint,
	ADD differences bigint, ADD probation integer, ADD missing_columns text[];
ALTER TABLE bifang.schema_mirror_table ADD former_names text[], ADD acknowledged text[], ADD verified_at timestamptz, ADD checked_at timestamptz,
	ADD rests_until timestamptz, ADD checked_shape bigint, ADD checked_snapshot bigint, ADD checked_sequence bigint,
	ADD differences bigint, ADD probation integer, ADD missing_columns text[];

CREATE OR REPLACE VIEW bifang.mirrors WITH (security_barrier) AS
SELECT m.target AS foreign_table, CASE WHEN m.is_local THEN m.source END AS source, m.slot_name, m.applied_lsn, m.applied_at,
	CASE WHEN NOT m.is_local THEN coalesce(m.slot_status, 'missing')
		WHEN s.slot_name IS NULL THEN 'missing' ELSE coalesce(s.wal_status, 'lost') END AS slot_status,
	CASE WHEN NOT m.is_local THEN m.lag_bytes
		WHEN s.restart_lsn IS NOT NULL THEN greatest(w.lsn - m.applied_lsn, 0)::bigint END AS lag_bytes,
	CASE WHEN NOT m.is_local THEN m.wal_bytes
		WHEN s.wal_status <> 'lost' THEN greatest(w.lsn - s.restart_lsn, 0)::bigint END AS wal_bytes,
	m.target_schema, m.source_name, m.state, CASE WHEN r.may_read OR m.error IS NULL THEN m.error ELSE '(hidden)' END AS error,
	m.verified_at
FROM (
	SELECT target, source, slot_name, applied_lsn, applied_at, true AS is_local, NULL AS slot_status, NULL::bigint AS lag_bytes,
		NULL::bigint AS wal_bytes, NULL::regnamespace AS target_schema, source::text AS source_name,
		CASE WHEN f.relid IS NOT NULL THEN 'stopped' WHEN leaves[2] = 0 THEN 'copying' ELSE 'following' END AS state, f.error, NULL::oid AS owner,
		verified_at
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
		CASE WHEN coalesce(t.state, 0) < 4 THEN coalesce(s.error, t.error) END, s.owner, t.verified_at
	FROM bifang.schema_mirror s LEFT JOIN bifang.schema_mirror_table t USING (target_schema)
) m
CROSS JOIN (
	SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN pg_catalog.pg_last_wal_replay_lsn()
		ELSE pg_catalog.pg_current_wal_lsn() END AS lsn
) w
CROSS JOIN LATERAL (SELECT pg_catalog.has_table_privilege(m.target, 'SELECT') OR pg_catalog.pg_has_role(m.owner, 'USAGE') AS may_read) r
LEFT JOIN pg_catalog.pg_replication_slots s ON s.slot_name = m.slot_name AND s.database = pg_catalog.current_database()
WHERE r.may_read OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');
COMMENT ON COLUMN bifang.mirrors.verified_at IS 'When the worker last found the rows equal to those of the source; see the option verify_interval.';

-- Failovers of mirrors and outside catalogs -------------------------------------------------------

ALTER TABLE bifang.schema_mirror ADD server_name text, ADD source_server_name text;
COMMENT ON FUNCTION bifang.sync(regclass, text) IS
	'Exchanges a table''s commits with its outside catalog. Returns the number of changes that were waiting. With discard ''conflicts'' or ''all'', it accepts the catalog''s state and gives up the conflicting or all undelivered changes. With ''later'', it rolls back the catalog''s commits that a restore of this database has lost.';

-- Repairs -----------------------------------------------------------------------------------------

COMMENT ON FUNCTION bifang.repair(regclass) IS
	'Takes back commits whose files are gone, and ends damaged ledgers at their last intact entry. Returns a row for each such commit, and the lost entries.';

-- Consumers ---------------------------------------------------------------------------------------

CREATE TABLE bifang.consumer (
	table_id bigint NOT NULL,
	name text NOT NULL,
	owner text NOT NULL,
	retention_deletes boolean NOT NULL,
	"position" text,
	advanced_at timestamptz,
	PRIMARY KEY (table_id, name)
) USING heap;
COMMENT ON TABLE bifang.consumer IS 'The named readers of each table''s changes, and their positions.';
COMMENT ON COLUMN bifang.change.first_ordinal IS 'Is -1 in the deletes of a table''s retention.';
REVOKE ALL ON bifang.consumer FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.consumer', '');
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.consumer FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

CREATE FUNCTION bifang.create_consumer("table" regclass, name text, existing_rows boolean DEFAULT true, retention_deletes boolean DEFAULT true) RETURNS void
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_create_consumer';
COMMENT ON FUNCTION bifang.create_consumer(regclass, text, boolean, boolean) IS
	'Creates a named reader of a lake table''s changes. With existing_rows, its first read gives all rows. Without retention_deletes, it does not get the deletes of the table''s retention.';

CREATE FUNCTION bifang.consume("table" anyelement, name text, OUT change text, OUT weight integer, OUT data anyelement) RETURNS SETOF record
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_consume';
COMMENT ON FUNCTION bifang.consume(anyelement, text) IS
	'Returns the net changes since the consumer''s last read, deletes first, and advances the consumer in the caller''s transaction.';

CREATE FUNCTION bifang.await_changes("table" regclass, name text, timeout interval DEFAULT '30 seconds') RETURNS boolean
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_await_changes';
COMMENT ON FUNCTION bifang.await_changes(regclass, text, interval) IS
	'Waits until the table has moved on from the consumer''s position. Returns false after the timeout, which is at most five minutes.';

CREATE FUNCTION bifang.drop_consumer("table" regclass, name text) RETURNS void
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_drop_consumer';
COMMENT ON FUNCTION bifang.drop_consumer(regclass, text) IS 'Drops a consumer and its position.';

CREATE FUNCTION bifang.lag_consumers("table" regclass, OUT name text, OUT owner text, OUT retention_deletes boolean,
	OUT advanced_at timestamptz, OUT age interval, OUT problem text, OUT alert text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT ROWS 1 AS 'MODULE_PATHNAME', 'bifang_table_consumers';
COMMENT ON FUNCTION bifang.lag_consumers(regclass) IS 'Returns a table''s rows of the view bifang.consumers. The view bifang.lag uses it too.';

CREATE VIEW bifang.consumers WITH (security_barrier) AS
SELECT t.foreign_table, c.*
FROM (
	SELECT DISTINCT ON (b.table_id) b.relid AS foreign_table
	FROM bifang.bound_table b
	WHERE b.table_id IN (SELECT k.table_id FROM bifang.consumer k)
		AND (pg_catalog.has_table_privilege(b.relid, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE'))
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.relid, 'SELECT') DESC NULLS LAST, b.relid
) t, bifang.lag_consumers(t.foreign_table) c;
COMMENT ON VIEW bifang.consumers IS 'The consumers of the tables that the current role may read, and how far each is behind.';
COMMENT ON COLUMN bifang.consumers.foreign_table IS 'The table, and the name of its consumer.';
COMMENT ON COLUMN bifang.consumers.name IS 'The table, and the name of its consumer.';
COMMENT ON COLUMN bifang.consumers.owner IS 'The role that created the consumer.';
COMMENT ON COLUMN bifang.consumers.retention_deletes IS 'Whether it gets the deletes of the table''s retention.';
COMMENT ON COLUMN bifang.consumers.advanced_at IS 'When its position last moved. NULL before it has read the existing rows.';
COMMENT ON COLUMN bifang.consumers.age IS 'The age of the first snapshot after its position, or 0 if there is none.';
COMMENT ON COLUMN bifang.consumers.problem IS 'The reason for the alert, and what to do.';
COMMENT ON COLUMN bifang.consumers.alert IS 'NULL if all is well, else behind or lost.';
GRANT SELECT ON bifang.consumers TO PUBLIC;

-- Embedded warehouses -----------------------------------------------------------------------------

CREATE FUNCTION bifang.move_to_warehouse("table" regclass) RETURNS integer
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_move_to_warehouse';
COMMENT ON FUNCTION bifang.move_to_warehouse(regclass) IS
	'Moves a lake table into the present warehouse of its server, without its history. Also accepts a partitioned table. Returns the number of moved tables.';

CREATE FUNCTION bifang.lag_danger("table" regclass, OUT message text, OUT hint text, OUT alert text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT ROWS 1 AS 'MODULE_PATHNAME', 'bifang_table_danger';
COMMENT ON FUNCTION bifang.lag_danger(regclass) IS
	'Returns a row if an engine''s rows violate a constraint, if a mirror has an alert, or if the table lies in the data directory of a cluster with a standby or a WAL archive. The view bifang.lag uses it.';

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
	coalesce(w.failing, 'ingest: ' || coalesce(m.error, t.uncopied)) AS failing,
	w.retry_at,
	coalesce(l.problem, nullif(pg_catalog.concat_ws(E'\n', d.message || '. ' || d.hint, c.problem), ''), 'the table has no mirror: ' || t.uncopied) AS problem,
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
	CASE WHEN l.worker = 'not running' OR l.problem IS NOT NULL OR l.outage_since IS NOT NULL OR w.fails OR coalesce(m.error, t.uncopied) IS NOT NULL THEN 'stopped'
		WHEN l.overdue AND w.failing IS NOT NULL THEN 'starved'
		WHEN l.overdue OR l.beyond IS NOT NULL OR u.is_late OR t.table_id = 0 THEN 'overdue'
		ELSE coalesce(nullif(d.alert, 'embedded'), c.alert, d.alert) END AS alert,
	l.outage_since,
	c.age AS consumer_age
FROM (
	(SELECT DISTINCT ON (b.table_id) b.table_id, b.namespace, b.table_name, b.relid AS foreign_table, b.may_use,
		CASE WHEN pg_catalog.has_table_privilege(b.relid, 'SELECT') THEN b.relid END AS readable,
		CASE WHEN pg_catalog.has_table_privilege(b.relid, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE') THEN b.relid END AS watched,
		NULL::text AS uncopied
	FROM bifang.bound_table b
	WHERE b.may_use OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.relid, 'SELECT') DESC NULLS LAST, b.relid)
	UNION ALL
	-- A source whose first copy fails has no lake table.
	SELECT -1, c.target_schema::text::varchar(255), coalesce(c.source_name, '*')::varchar(255), NULL, false, NULL, NULL, c.error
	FROM bifang.mirrors c WHERE c.foreign_table IS NULL AND c.error IS NOT NULL
	UNION ALL
	-- The database has a row while something fails that belongs to no table.
	SELECT 0, NULL::varchar(255), NULL::varchar(255), NULL, (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user), NULL, NULL, NULL
	WHERE pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
		AND (EXISTS (SELECT FROM bifang.work f WHERE f.table_id = 0 AND f.failures > CASE WHEN f.ended_at IS NOT NULL THEN 0 WHEN f.error = 'it did not end' THEN 2 ELSE 1 END)
			OR EXISTS (SELECT FROM bifang.catalog_intent i WHERE i.error IS NOT NULL
				AND NOT EXISTS (SELECT FROM bifang.iceberg_tables k WHERE k.table_id = i.table_id)))
) t
LEFT JOIN LATERAL bifang.lag_row(t.watched) l ON true
LEFT JOIN LATERAL bifang.lag_danger(t.watched) d ON true
LEFT JOIN LATERAL (
	SELECT pg_catalog.max(k.age) AS age, pg_catalog.string_agg(k.problem, E'\n') AS problem, pg_catalog.max(k.alert) AS alert
	FROM bifang.lag_consumers(t.watched) k WHERE EXISTS (SELECT FROM bifang.consumer e WHERE e.table_id = t.table_id)
) c ON true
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
COMMENT ON COLUMN bifang.lag.problem IS 'A conflict with an outside catalog, a violated constraint, a fault of a mirror or consumer, the danger to an embedded table, or why the table could not be examined.';
COMMENT ON COLUMN bifang.lag.alert IS 'NULL if all is well, else stopped, starved, overdue, violated, differs, stale, lost, behind or embedded.';
COMMENT ON COLUMN bifang.lag.consumer_age IS 'The greatest age in bifang.consumers.';

-- Tables of engines -------------------------------------------------------------------------------

ALTER TABLE bifang.dropped_table ADD keeps_files boolean NOT NULL DEFAULT false;

CREATE TABLE bifang.created_table (table_id bigint PRIMARY KEY) USING heap;
COMMENT ON TABLE bifang.created_table IS 'The lake tables that this database has created since version 0.6. An engine''s drop deletes their files without a purge.';
REVOKE ALL ON bifang.created_table FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.created_table', '');
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.created_table FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

-- Where engines create tables and several roles may use a server, one role may write another's tables without a grant.
DO $$
DECLARE
	server name;
BEGIN
	FOR server IN UPDATE pg_catalog.pg_foreign_server s SET srvoptions = srvoptions || 'compatibility=0.5'::text
		WHERE srvfdw IN (SELECT oid FROM pg_catalog.pg_foreign_data_wrapper WHERE fdwhandler = 'bifang.fdw_handler'::regproc)
			AND EXISTS (SELECT FROM bifang.iceberg_tables WHERE creator IS NOT NULL)
			AND EXISTS (SELECT FROM pg_catalog.aclexplode(srvacl) WHERE grantee <> srvowner)
			AND NOT EXISTS (SELECT FROM pg_catalog.pg_options_to_table(srvoptions) WHERE option_name = 'compatibility')
		RETURNING srvname
	LOOP
		RAISE WARNING 'server "%" gets the option compatibility ''0.5''', server
			USING DETAIL = 'USAGE on it still allows writing the tables that other engines create.',
				HINT = 'Grant the privileges on those tables instead, and drop the option.';
	END LOOP;
END $$;

CREATE TABLE bifang.former_name (
	catalog_name text NOT NULL,
	namespace text NOT NULL,
	table_name text NOT NULL,
	table_id bigint NOT NULL,
	role oid NOT NULL,
	foreign_table oid NOT NULL,
	sql_schema text NOT NULL,
	sql_name text NOT NULL,
	next_namespace text NOT NULL,
	next_name text NOT NULL,
	fields text NOT NULL,
	dependents oid[],
	grants text,
	primary_key text,
	declarations text NOT NULL,
	PRIMARY KEY (catalog_name, namespace, table_name, foreign_table)
) USING heap;
COMMENT ON TABLE bifang.former_name IS 'The foreign tables of lake tables that an engine has renamed or dropped, until another lake table takes the name.';
REVOKE ALL ON bifang.former_name FROM PUBLIC;

CREATE FUNCTION bifang.on_declaration() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_on_declaration';
COMMENT ON FUNCTION bifang.on_declaration() IS 'Lets a statement declare a schema or a foreign table that the REST catalog has created.';
CREATE EVENT TRIGGER bifang_on_declaration_start ON ddl_command_start WHEN TAG IN ('CREATE SCHEMA', 'CREATE FOREIGN TABLE', 'DROP FOREIGN TABLE', 'IMPORT FOREIGN SCHEMA')
	EXECUTE FUNCTION bifang.on_declaration();
COMMENT ON EVENT TRIGGER bifang_on_declaration_start IS 'Hands an automatic schema or table over to the statement.';
ALTER EVENT TRIGGER bifang_on_declaration_start ENABLE ALWAYS;
CREATE EVENT TRIGGER "~bifang_on_declaration_end" ON ddl_command_end WHEN TAG IN ('CREATE FOREIGN TABLE', 'IMPORT FOREIGN SCHEMA')
	EXECUTE FUNCTION bifang.on_declaration();
COMMENT ON EVENT TRIGGER "~bifang_on_declaration_end" IS 'Gives a new foreign table the privileges of the automatic table that it replaces.';
ALTER EVENT TRIGGER "~bifang_on_declaration_end" ENABLE ALWAYS;

-- What tools see ----------------------------------------------------------------------------------

CREATE FUNCTION bifang.is_listed("table" oid) RETURNS boolean
	LANGUAGE C STABLE STRICT PARALLEL RESTRICTED AS 'MODULE_PATHNAME', 'bifang_is_listed';
COMMENT ON FUNCTION bifang.is_listed(oid) IS 'The filter in query plans that adds managed lake tables to pg_tables.';
GRANT EXECUTE ON FUNCTION bifang.is_listed(oid) TO PUBLIC;

CREATE FUNCTION bifang.is_sampled(VARIADIC "any") RETURNS boolean
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_is_sampled';
COMMENT ON FUNCTION bifang.is_sampled("any") IS 'The filter in query plans that stands for TABLESAMPLE. It cannot be called directly.';
GRANT EXECUTE ON FUNCTION bifang.is_sampled("any") TO PUBLIC;

CREATE FUNCTION bifang.relation_size(original regprocedure, relation regclass, fork text) RETURNS bigint
	LANGUAGE C VOLATILE STRICT PARALLEL SAFE AS 'MODULE_PATHNAME', 'bifang_relation_size';
COMMENT ON FUNCTION bifang.relation_size(regprocedure, regclass, text) IS 'Stands for pg_relation_size, pg_table_size and pg_total_relation_size in query plans.';
GRANT EXECUTE ON FUNCTION bifang.relation_size(regprocedure, regclass, text) TO PUBLIC;

CREATE UNLOGGED TABLE bifang.engine_load (
	client text,
	table_id bigint,
	metadata_location text NOT NULL,
	loaded_at timestamptz NOT NULL,
	refreshes integer NOT NULL,
	PRIMARY KEY (client, table_id)
) USING heap;
CREATE INDEX engine_load_age ON bifang.engine_load (loaded_at);
COMMENT ON TABLE bifang.engine_load IS 'The state of a table that a client of the REST catalog has loaded for its running statement.';
REVOKE ALL ON bifang.engine_load FROM PUBLIC;

CREATE TABLE bifang.recorded_size (
	table_id bigint PRIMARY KEY,
	bytes bigint NOT NULL,
	data_files bigint NOT NULL,
	coverage text NOT NULL
) USING heap;
COMMENT ON TABLE bifang.recorded_size IS 'The size of each table''s Iceberg files at its last commit, and the ledger entries that they contain.';
REVOKE ALL ON bifang.recorded_size FROM PUBLIC;

CREATE TABLE bifang.engine_change (
	foreign_table oid NOT NULL,
	kind "char" NOT NULL,
	column_number integer NOT NULL,
	name text NOT NULL,
	new_name text
) USING heap;
CREATE INDEX engine_change_table_idx ON bifang.engine_change (foreign_table);
COMMENT ON TABLE bifang.engine_change IS 'The changes of columns that foreign tables have taken over from engines, and that ALTER TABLE may repeat.';
REVOKE ALL ON bifang.engine_change FROM PUBLIC;

CREATE TABLE bifang.suspect_commit (
	table_id bigint NOT NULL,
	sequence_number bigint NOT NULL
) USING heap;
CREATE INDEX suspect_commit_table_idx ON bifang.suspect_commit (table_id);
COMMENT ON TABLE bifang.suspect_commit IS 'The commits of engines whose rows may violate a key or a constraint.';
REVOKE ALL ON bifang.suspect_commit FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.suspect_commit', '');
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.suspect_commit FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

CREATE EVENT TRIGGER bifang_on_comment ON ddl_command_end WHEN TAG IN ('COMMENT')
	EXECUTE FUNCTION bifang.on_table_command();
COMMENT ON EVENT TRIGGER bifang_on_comment IS 'Gives lake tables the comments of their foreign tables.';
ALTER EVENT TRIGGER bifang_on_comment ENABLE ALWAYS;

-- Feeds -------------------------------------------------------------------------------------------

CREATE TABLE bifang.feed_state (
	table_id bigint NOT NULL,
	topic text NOT NULL,
	offsets text,
	is_behind boolean NOT NULL,
	held integer[],
	filled text[],
	unread text[],
	rows bigint NOT NULL,
	verified_at timestamptz,
	verified_offsets text,
	verified_rows bigint NOT NULL,
	difference text,
	PRIMARY KEY (table_id, topic)
) USING heap;
COMMENT ON TABLE bifang.feed_state IS 'How far each lake table has ingested each of its topics.';
SELECT pg_catalog.pg_extension_config_dump('bifang.feed_state', '');

CREATE TABLE bifang.feed_statement (
	topic regclass PRIMARY KEY,
	target regclass NOT NULL,
	author text NOT NULL,
	statement text NOT NULL,
	settings text[] NOT NULL,
	columns text[]
) USING heap;
CREATE INDEX feed_statement_target_idx ON bifang.feed_statement (target);
COMMENT ON TABLE bifang.feed_statement IS 'The statements by which topics feed lake tables.';
SELECT pg_catalog.pg_extension_config_dump('bifang.feed_statement', '');
REVOKE ALL ON bifang.feed_state, bifang.feed_statement FROM PUBLIC;
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.feed_state FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();
CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.feed_statement FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

CREATE OR REPLACE VIEW bifang.bad_records WITH (security_barrier) AS
SELECT t.foreign_table, b.topic, b.partition, b."offset", b.key, b.value, b.reason, b.skipped, b.ingested_at
FROM bifang.bad_record b
JOIN (
	SELECT DISTINCT ON (f.table_id) f.table_id, f.foreign_table
	FROM bifang.tables f
	JOIN pg_catalog.pg_class c ON c.oid = f.foreign_table
	WHERE pg_catalog.pg_has_role(c.relowner, 'USAGE')
		AND (EXISTS (SELECT FROM pg_catalog.pg_inherits i WHERE i.inhparent = c.oid) OR c.oid IN (SELECT target FROM bifang.feed_statement))
	ORDER BY f.table_id, f.foreign_table
) t ON t.table_id = b.table_id;

COMMENT ON FUNCTION bifang.is_current("any") IS
	'The filter that hid replaced rows in the plans of fed tables up to release 0.5. It cannot be called directly.';

CREATE FUNCTION bifang.acknowledge("table" regclass) RETURNS integer
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_acknowledge';
COMMENT ON FUNCTION bifang.acknowledge(regclass) IS
	'Accepts the present causes of the alerts differs and stale of a mirror or a fed table, so that bifang.lag shows only new ones. Returns their number.';

CREATE FUNCTION bifang.create_feed(topic regclass, statement text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_create_feed';
COMMENT ON FUNCTION bifang.create_feed(regclass, text) IS
	'Makes an INSERT ... SELECT from a topic''s foreign table into a lake table run once for each record of the topic. It replaces the statement that the topic''s table had.';

CREATE FUNCTION bifang.drop_feed(topic regclass) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_drop_feed';
COMMENT ON FUNCTION bifang.drop_feed(regclass) IS
	'Removes the statement that bifang.create_feed() gave a topic''s foreign table. The rows and the offsets stay.';

CREATE VIEW bifang.feeds WITH (security_barrier) AS
SELECT f.foreign_table, f.feed, o.option_value AS topic, f.statement, f.author,
	ARRAY(SELECT pg_catalog.split_part(word, '/', 1)::bigint FROM pg_catalog.string_to_table(s.offsets, ' ') word WHERE word LIKE '%/%') AS offsets,
	coalesce(s.held, '{}') AS held_partitions,
	CASE WHEN s.difference IS NULL THEN s.verified_at END AS verified_at
FROM (
	SELECT i.inhparent::regclass AS foreign_table, i.inhrelid::regclass AS feed, NULL::text AS statement, NULL::text AS author
	FROM pg_catalog.pg_inherits i JOIN pg_catalog.pg_foreign_table t ON t.ftrelid = i.inhrelid
	WHERE EXISTS (SELECT FROM pg_catalog.pg_options_to_table(t.ftoptions) WHERE CASE WHEN option_name = 'feeds_parent' THEN option_value::boolean END)
	UNION ALL
	SELECT target, topic, CASE WHEN pg_catalog.pg_has_role(c.relowner, 'USAGE') THEN statement ELSE '(hidden)' END, author
	FROM bifang.feed_statement JOIN pg_catalog.pg_class c ON c.oid = target
) f
JOIN pg_catalog.pg_foreign_table t ON t.ftrelid = f.feed
JOIN pg_catalog.pg_options_to_table(t.ftoptions) o ON o.option_name = 'topic'
JOIN bifang.bound_table b ON b.relid = f.foreign_table
LEFT JOIN bifang.feed_state s ON s.table_id = b.table_id AND s.topic = o.option_value
WHERE pg_catalog.has_table_privilege(f.foreign_table, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');
COMMENT ON VIEW bifang.feeds IS 'The topics that feed lake tables, and how far they are ingested.';
COMMENT ON COLUMN bifang.feeds.foreign_table IS 'The table that gets the rows.';
COMMENT ON COLUMN bifang.feeds.feed IS 'The topic''s foreign table, and the topic.';
COMMENT ON COLUMN bifang.feeds.topic IS 'The topic''s foreign table, and the topic.';
COMMENT ON COLUMN bifang.feeds.statement IS 'The statement of bifang.create_feed(), and the role that it belongs to. NULL for a feed that inherits.';
COMMENT ON COLUMN bifang.feeds.author IS 'The statement of bifang.create_feed(), and the role that it belongs to. NULL for a feed that inherits.';
COMMENT ON COLUMN bifang.feeds.offsets IS 'The first offset that is not ingested, for each partition from 0 on.';
COMMENT ON COLUMN bifang.feeds.held_partitions IS 'The partitions that wait before a bad record.';
COMMENT ON COLUMN bifang.feeds.verified_at IS 'When the worker last compared the table with the topic, if it found no difference; see the option verify_interval.';
GRANT SELECT ON bifang.feeds TO PUBLIC;

-- The manifest -----------------------------------------------------------------------------------

CREATE FUNCTION bifang.resolved_manifest("table" regclass, OUT form text, OUT file text,
	OUT ledger_id bigint, OUT ranges text, OUT rows bigint, OUT read_from text, OUT path text)
	RETURNS SETOF record
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_resolved_manifest';
COMMENT ON FUNCTION bifang.resolved_manifest(regclass) IS
	'Lists the manifest of a table, and the place that a query reads each part from: data file, offload file, direct load, live segments or live tail.';

-- Dumps and restores; this follows all tables that are dumped -------------------------------------

CREATE OR REPLACE TRIGGER guard_restore BEFORE INSERT ON bifang.archived_snapshot FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();
COMMENT ON TABLE bifang.kept_table IS 'Not used since release 0.6.';

CREATE TABLE bifang.restoring_table (
	foreign_table oid PRIMARY KEY,
	state "char" NOT NULL,
	table_id bigint NOT NULL,
	takes_catalog boolean NOT NULL,
	creator bigint NOT NULL,
	loader bigint NOT NULL
) USING heap;
COMMENT ON TABLE bifang.restoring_table IS 'The foreign tables that a dump has created, and whose rows it may still bring.';

CREATE TABLE bifang.replaced_id (
	kind text,
	id bigint,
	successor bigint,
	PRIMARY KEY (kind, id)
) USING heap;
COMMENT ON TABLE bifang.replaced_id IS
	'The tables, ledgers and changes that the last restore left out of its catalog, because it had their rows.';
REVOKE ALL ON bifang.restoring_table, bifang.replaced_id FROM PUBLIC;

CREATE FUNCTION bifang.merge_restore() RETURNS trigger
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_merge_restore';
COMMENT ON FUNCTION bifang.merge_restore() IS
	'Trigger that merges the catalog of a dump with the lake tables that were made for its rows.';
REVOKE ALL ON FUNCTION bifang.merge_restore() FROM PUBLIC;
DO $$
DECLARE
	part text;
BEGIN
	FOREACH part IN ARRAY '{iceberg_tables,catalog,table_alias,feed_statement}'::text[] LOOP
		EXECUTE pg_catalog.format('CREATE TRIGGER merge_row BEFORE INSERT ON bifang.%1$I FOR EACH ROW EXECUTE FUNCTION bifang.merge_restore();
			ALTER TABLE bifang.%1$I ENABLE ALWAYS TRIGGER merge_row', part);
	END LOOP;
	FOREACH part IN ARRAY '{iceberg_tables,ledger,change,append,tail,tail_keys,row_mark,deleted,primary_key,table_alias,bad_record,feed_state,job,catalog_intent,archived_snapshot,consumer,created_table,suspect_commit}'::text[] LOOP
		EXECUTE pg_catalog.format('CREATE TRIGGER merge_rows AFTER INSERT ON bifang.%1$I FOR EACH STATEMENT EXECUTE FUNCTION bifang.merge_restore();
			ALTER TABLE bifang.%1$I ENABLE ALWAYS TRIGGER merge_rows, ENABLE ALWAYS TRIGGER guard_restore', part);
	END LOOP;
END $$;

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.6');
DROP FUNCTION bifang.end_update(text);
