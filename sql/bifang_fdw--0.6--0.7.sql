/*
 * sql/bifang_fdw--0.6--0.7.sql: leads to the same objects as bifang_fdw--0.7.sql.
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
SELECT bifang.begin_update('0.7');
DROP FUNCTION bifang.begin_update(text);

-- The release -------------------------------------------------------------------------------------

UPDATE bifang.release SET version = '0.7';

-- Objects that are gone ---------------------------------------------------------------------------

DROP TABLE bifang.kept_table;
DROP FUNCTION bifang.is_current("any");

DELETE FROM bifang.restored_table;
COMMENT ON TABLE bifang.restored_table IS
	'The foreign tables that a restore has created, with the release that may have dumped them, until the dump''s data ends.';

-- The embedded warehouse --------------------------------------------------------------------------

CREATE TABLE bifang.stored_file (
	path text COLLATE "C" NOT NULL,
	stored_at timestamptz NOT NULL,
	part integer NOT NULL,
	size bigint NOT NULL,
	bytes bytea NOT NULL
) USING heap WITH (autovacuum_vacuum_scale_factor = 0.05);
-- A row fills a page, and a sample of 30,000 rows would take 240 MB.
ALTER TABLE bifang.stored_file ALTER path SET STORAGE PLAIN, ALTER bytes SET STORAGE PLAIN,
	ALTER path SET STATISTICS 0, ALTER stored_at SET STATISTICS 0, ALTER part SET STATISTICS 1,
	ALTER size SET STATISTICS 0, ALTER bytes SET STATISTICS 0;
CREATE INDEX stored_file_idx ON bifang.stored_file (path, stored_at, part);
COMMENT ON TABLE bifang.stored_file IS 'The files of the embedded warehouse, each in parts that fill a page.';
REVOKE ALL ON bifang.stored_file FROM PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.stored_file', '');
CREATE TRIGGER on_restore AFTER INSERT ON bifang.stored_file
	FOR EACH ROW WHEN (NEW.part = 0) EXECUTE FUNCTION bifang.on_restore();
ALTER TABLE bifang.stored_file ENABLE ALWAYS TRIGGER on_restore;
CREATE TRIGGER guard_restore BEFORE INSERT ON bifang.stored_file FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_restore();

COMMENT ON FUNCTION bifang.lag_danger(regclass) IS
	'Returns a row if an engine''s rows violate a constraint, or if a mirror or a feed has an alert. The view bifang.lag uses it.';
COMMENT ON COLUMN bifang.lag.problem IS 'A conflict with an outside catalog, a fault of a mirror or consumer, or why the table could not be examined.';
COMMENT ON COLUMN bifang.lag.alert IS 'NULL if all is well, else stopped, starved, overdue, differs, stale, lost or behind.';

-- Preloading --------------------------------------------------------------------------------------

DROP FUNCTION bifang.start_worker();

CREATE FUNCTION bifang.check_preloading() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_check_preloading';
COMMENT ON FUNCTION bifang.check_preloading() IS 'Refuses DDL on lake tables if the library is not preloaded.';
CREATE EVENT TRIGGER bifang_check_preloading ON ddl_command_start
	WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'ALTER TABLE', 'ALTER FOREIGN TABLE', 'CREATE INDEX', 'COMMENT')
	EXECUTE FUNCTION bifang.check_preloading();
ALTER EVENT TRIGGER bifang_check_preloading ENABLE ALWAYS;
COMMENT ON EVENT TRIGGER bifang_check_preloading IS 'Calls bifang.check_preloading().';

-- Owners of lake tables ---------------------------------------------------------------------------

DROP INDEX bifang.table_alias_name_idx;
COMMENT ON TABLE bifang.table_alias IS
	'The foreign table that writes each lake table, or the role that owns a lake table without one.';
COMMENT ON COLUMN bifang.table_alias.catalog_name IS
	'Five words: the table''s id, a state, the writer''s OID, the database in which that OID is valid, and the role.';
COMMENT ON COLUMN bifang.table_alias.name IS 'The writer''s SQL name, by which it is found after a restore.';

CREATE FUNCTION bifang.is_bound("table" oid) RETURNS boolean
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_is_bound';
COMMENT ON FUNCTION bifang.is_bound(oid) IS
	'True if a foreign table names a lake table that it may read. The view bifang.tables uses it.';

CREATE FUNCTION bifang.is_writer("table" oid) RETURNS boolean
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_table_is_writer';
COMMENT ON FUNCTION bifang.is_writer(oid) IS
	'True if a foreign table writes its lake table. The views show that one before a second name.';

CREATE FUNCTION bifang.owns_lake_table(table_id bigint) RETURNS boolean
	LANGUAGE C STABLE STRICT AS 'MODULE_PATHNAME', 'bifang_user_owns_lake_table';
COMMENT ON FUNCTION bifang.owns_lake_table(bigint) IS
	'True if the current role has the privileges of the lake table''s owner. The view bifang.tables uses it.';

CREATE OR REPLACE VIEW bifang.usable_catalog AS
SELECT bifang.catalog_of(s.oid) AS catalog_name
FROM pg_catalog.pg_foreign_server s
JOIN pg_catalog.pg_foreign_data_wrapper w ON w.oid = s.srvfdw
WHERE w.fdwname = 'bifang_fdw' AND pg_catalog.pg_has_role(s.srvowner, 'USAGE')
	AND (bifang.catalog_of(s.oid), s.srvname::text) IN (SELECT c.catalog_name::text, c.server_name FROM bifang.catalog c);
COMMENT ON VIEW bifang.usable_catalog IS
	'The catalogs whose servers the current role owns. The other views are built on it.';

CREATE OR REPLACE VIEW bifang.bound_table AS
SELECT t.table_id, t.catalog_name, t.table_namespace AS namespace, t.table_name, t.metadata_location, t.relid,
	(pg_catalog.has_table_privilege(t.relid, 'SELECT')
		OR t.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
		OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user)
		OR bifang.owns_lake_table(t.table_id)) IS TRUE AS may_use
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
		WHERE bifang.is_bound(ft.ftrelid)
	) f ON f.catalog_name = t.catalog_name AND f.namespace = t.table_namespace
		AND f.table_name = t.table_name
	OFFSET 0
) t
WHERE t.table_name IS NOT NULL AND (t.iceberg_type IS NULL OR t.iceberg_type = 'TABLE');

CREATE OR REPLACE FUNCTION bifang.check(OUT foreign_table regclass, OUT severity text, OUT subject text, OUT what text)
	RETURNS SETOF record
	LANGUAGE sql VOLATILE SET search_path = pg_catalog AS $$
	SELECT t.one, c.severity, c.subject, c.what
	FROM (SELECT DISTINCT ON (b.table_id) b.foreign_table AS one FROM bifang.tables b
			JOIN pg_foreign_table f ON f.ftrelid = b.foreign_table
			WHERE NOT EXISTS (SELECT FROM pg_options_to_table(f.ftoptions) o
				WHERE o.option_name IN ('as_of_snapshot', 'as_of_timestamp', 'ref', 'changes_since'))
			ORDER BY b.table_id, b.foreign_table) t,
		LATERAL bifang.check(t.one) c
	WHERE NOT starts_with(c.what, 'left over: ')
	UNION ALL
	SELECT f.ftrelid, 'warning', 'table',
		CASE WHEN EXISTS (SELECT FROM bifang.tables b
				WHERE (b.catalog_name, b.namespace, b.table_name) = (o.catalog, o.namespace, o.name))
		THEN format('denied: its owner does not have the privileges of the owner of lake table %s.%s. Drop it, or give it to that role.', o.namespace, o.name)
		ELSE format('missing: catalog "%s" has no lake table %s.%s. ', o.catalog, o.namespace, o.name) ||
			CASE WHEN EXISTS (SELECT FROM bifang.dropped_tables d
					WHERE (d.catalog_name, d.namespace, d.table_name) = (o.catalog, o.namespace, o.name))
				THEN 'It was dropped; bifang.undrop_table() brings it back from the built-in catalog.'
				ELSE 'bifang.recover() finds it in the warehouse, and bifang.create_missing_tables() binds or creates it.' END
		END
	FROM pg_foreign_table f,
		LATERAL (SELECT bifang.catalog_of(f.ftserver) AS catalog,
				max(option_value) FILTER (WHERE option_name = 'namespace') AS namespace,
				max(option_value) FILTER (WHERE option_name = 'table') AS name,
				bool_or(option_name = 'location') AS located
			FROM pg_options_to_table(f.ftoptions)) o
	WHERE (o.catalog, o.namespace, o.name) IS NOT NULL AND NOT o.located
		AND NOT EXISTS (SELECT FROM bifang.tables b WHERE b.foreign_table = f.ftrelid)
	UNION ALL
	SELECT NULL, 'notice', l.path, 'left over: ' || l.what FROM bifang.leftovers() l
	$$;

-- Erasure -----------------------------------------------------------------------------------------

CREATE PROCEDURE bifang.erase("table" regclass)
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_erase';
COMMENT ON PROCEDURE bifang.erase(regclass) IS
	'Removes every older copy of a table''s deleted rows from files, tables and caches, with all of its history. It waits for running transactions, and fails unless all is gone. Also accepts a partitioned table.';
REVOKE ALL ON PROCEDURE bifang.erase(regclass) FROM PUBLIC;

-- Ranges of ctid ----------------------------------------------------------------------------------

CREATE FUNCTION bifang.starts_at_first_row(relation regclass, bound tid, is_inclusive boolean) RETURNS boolean
	LANGUAGE C IMMUTABLE STRICT PARALLEL SAFE AS 'MODULE_PATHNAME', 'bifang_starts_at_first_row';
COMMENT ON FUNCTION bifang.starts_at_first_row(regclass, tid, boolean) IS 'Stands for the lower bound of a range of ctid in query plans, and refuses one that resumes a copy.';
GRANT EXECUTE ON FUNCTION bifang.starts_at_first_row(regclass, tid, boolean) TO PUBLIC;

-- Mirrors -----------------------------------------------------------------------------------------

DROP FUNCTION bifang.upgrade_mirror_schema(name);
COMMENT ON COLUMN bifang.mirror.follows IS 'The word name, once the mirror is migrated from an earlier release.';
COMMENT ON COLUMN bifang.mirror.rules IS '1, once the mirror is migrated from an earlier release.';
COMMENT ON COLUMN bifang.schema_mirror.rules IS '1, once the mirrors are migrated from an earlier release.';

-- The REST catalog --------------------------------------------------------------------------------

DROP EVENT TRIGGER bifang_on_declaration_start;
DROP EVENT TRIGGER "~bifang_on_declaration_end";
DROP FUNCTION bifang.on_declaration();
DELETE FROM bifang.iceberg_namespace_properties WHERE property_key = 'bifang.automatic-schema';
COMMENT ON COLUMN bifang.iceberg_tables.creator IS
	'The name of the role that created the table through the REST catalog. It marks an engine''s table, and gives no right.';
COMMENT ON COLUMN bifang.iceberg_view.owner IS 'The role that may change the view: the cluster''s system identifier, its OID there, and its name.';
DELETE FROM bifang.engine_change WHERE kind <> 'h';
COMMENT ON TABLE bifang.engine_change IS 'The foreign tables that left out a column which an engine has dropped. They get no new columns from engines.';

-- Rights on the catalog tables and views ----------------------------------------------------------

CREATE OR REPLACE VIEW bifang.bad_records WITH (security_barrier) AS
SELECT t.foreign_table, b.topic, b.partition, b."offset", b.key, b.value, b.reason, b.skipped, b.ingested_at
FROM bifang.bad_record b
JOIN (
	SELECT DISTINCT ON (f.table_id) f.table_id, f.foreign_table
	FROM bifang.tables f
	JOIN (
		SELECT i.inhparent AS fed, i.inhrelid AS feed
		FROM pg_catalog.pg_inherits i JOIN pg_catalog.pg_foreign_table t ON t.ftrelid = i.inhrelid
		WHERE EXISTS (SELECT FROM pg_catalog.pg_options_to_table(t.ftoptions) WHERE CASE WHEN option_name = 'feeds_parent' THEN option_value::boolean END)
		UNION ALL
		SELECT target, topic FROM bifang.feed_statement
	) p ON p.fed = f.foreign_table
	JOIN pg_catalog.pg_class c ON c.oid = p.feed
	WHERE pg_catalog.pg_has_role(c.relowner, 'USAGE') AND bifang.owns_lake_table(f.table_id)
	ORDER BY f.table_id, f.foreign_table
) t ON t.table_id = b.table_id;

CREATE OR REPLACE VIEW bifang.jobs WITH (security_barrier) AS
SELECT job_id, kind, table_namespace AS namespace, table_name, started_at, ended_at,
	rows, files, bytes, snapshot_id,
	CASE WHEN error IS NULL OR bifang.owns_lake_table(table_id)
		OR (may_use AND NOT EXISTS (SELECT FROM bifang.iceberg_tables t WHERE t.table_id = j.table_id)) THEN error ELSE '(hidden)' END AS error,
	failures, retry_at
FROM (
	SELECT j.*, (j.table_id IN (SELECT t.table_id FROM bifang.bound_table t WHERE t.may_use)
		OR (j.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
			AND NOT EXISTS (SELECT FROM bifang.iceberg_tables t WHERE t.table_id = j.table_id))
		OR (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user)) AS may_use
	FROM bifang.job j
) j
WHERE may_use OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

CREATE OR REPLACE VIEW bifang.consumers WITH (security_barrier) AS
SELECT t.foreign_table, c.*
FROM (
	SELECT DISTINCT ON (b.table_id) b.relid AS foreign_table
	FROM bifang.bound_table b
	WHERE b.table_id IN (SELECT k.table_id FROM bifang.consumer k)
		AND (pg_catalog.has_table_privilege(b.relid, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE'))
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.relid, 'SELECT') DESC NULLS LAST, bifang.is_writer(b.relid) DESC NULLS LAST, b.relid
) t, bifang.lag_consumers(t.foreign_table) c;

CREATE OR REPLACE VIEW bifang.undelivered WITH (security_barrier) AS
SELECT i.catalog_name, i.namespace, i.table_name, i.kind, i.made_at,
	CASE WHEN bifang.owns_lake_table(i.table_id) OR (pg_catalog.pg_has_role(i.role::oid, 'USAGE')
		AND NOT EXISTS (SELECT FROM bifang.iceberg_tables t WHERE t.table_id = i.table_id)) THEN i.error END AS error
FROM bifang.catalog_intent i
WHERE i.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
	OR pg_catalog.pg_has_role(i.role::oid, 'USAGE')
	OR i.table_id IN (SELECT t.table_id FROM bifang.bound_table t WHERE t.may_use)
	OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

CREATE OR REPLACE VIEW bifang.mirrors WITH (security_barrier) AS
SELECT m.target AS foreign_table, CASE WHEN m.is_local THEN m.source END AS source, m.slot_name, m.applied_lsn, m.applied_at,
	CASE WHEN NOT m.is_local THEN coalesce(m.slot_status, 'missing')
		WHEN s.slot_name IS NULL THEN 'missing' ELSE coalesce(s.wal_status, 'lost') END AS slot_status,
	CASE WHEN NOT m.is_local THEN m.lag_bytes
		WHEN s.restart_lsn IS NOT NULL THEN greatest(w.lsn - m.applied_lsn, 0)::bigint END AS lag_bytes,
	CASE WHEN NOT m.is_local THEN m.wal_bytes
		WHEN s.wal_status <> 'lost' THEN greatest(w.lsn - s.restart_lsn, 0)::bigint END AS wal_bytes,
	m.target_schema, m.source_name, m.state,
	CASE WHEN m.error IS NULL OR pg_catalog.pg_has_role(coalesce(m.owner, (SELECT relowner FROM pg_catalog.pg_class WHERE oid = m.target)), 'USAGE')
		THEN m.error ELSE '(hidden)' END AS error,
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

CREATE OR REPLACE VIEW bifang.feeds WITH (security_barrier) AS
SELECT f.foreign_table, f.feed, o.option_value AS topic, f.statement, f.author,
	ARRAY(SELECT pg_catalog.split_part(word, '/', 1)::bigint FROM pg_catalog.string_to_table(s.offsets, ' ') word WHERE word LIKE '%/%') AS offsets,
	coalesce(s.held, '{}') AS held_partitions,
	CASE WHEN s.difference IS NULL THEN s.verified_at END AS verified_at
FROM (
	SELECT i.inhparent::regclass AS foreign_table, i.inhrelid::regclass AS feed, NULL::text AS statement, NULL::text AS author
	FROM pg_catalog.pg_inherits i JOIN pg_catalog.pg_foreign_table t ON t.ftrelid = i.inhrelid
	WHERE EXISTS (SELECT FROM pg_catalog.pg_options_to_table(t.ftoptions) WHERE CASE WHEN option_name = 'feeds_parent' THEN option_value::boolean END)
	UNION ALL
	SELECT target, topic, CASE WHEN pg_catalog.pg_has_role(c.relowner, 'USAGE') THEN statement ELSE '(hidden)' END,
		nullif(pg_catalog.regexp_replace(author, '^[0-9.]+/[0-9]+/', ''), '')
	FROM bifang.feed_statement JOIN pg_catalog.pg_class c ON c.oid = target
) f
JOIN pg_catalog.pg_foreign_table t ON t.ftrelid = f.feed
JOIN pg_catalog.pg_options_to_table(t.ftoptions) o ON o.option_name = 'topic'
JOIN bifang.bound_table b ON b.relid = f.foreign_table
LEFT JOIN bifang.feed_state s ON s.table_id = b.table_id AND s.topic = o.option_value
WHERE pg_catalog.has_table_privilege(f.foreign_table, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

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
		ELSE coalesce(d.alert, c.alert) END AS alert,
	l.outage_since,
	c.age AS consumer_age
FROM (
	(SELECT DISTINCT ON (b.table_id) b.table_id, b.namespace, b.table_name, b.relid AS foreign_table, bifang.owns_lake_table(b.table_id) AS is_owned,
		CASE WHEN pg_catalog.has_table_privilege(b.relid, 'SELECT') OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE') THEN b.relid END AS watched,
		NULL::text AS uncopied
	FROM bifang.bound_table b
	WHERE b.may_use OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE')
	ORDER BY b.table_id, pg_catalog.has_table_privilege(b.relid, 'SELECT') DESC NULLS LAST, bifang.is_writer(b.relid) DESC NULLS LAST, b.relid)
	UNION ALL
	-- A source whose first copy fails has no lake table.
	SELECT -1, c.target_schema::text::varchar(255), coalesce(c.source_name, '*')::varchar(255), NULL, false, NULL, c.error
	FROM bifang.mirrors c WHERE c.foreign_table IS NULL AND c.error IS NOT NULL
	UNION ALL
	-- The database has a row while something fails that belongs to no table.
	SELECT 0, NULL::varchar(255), NULL::varchar(255), NULL, (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user), NULL, NULL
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
	SELECT pg_catalog.string_agg(f.kind || ': ' || CASE WHEN t.is_owned OR f.failures = 0 THEN f.error ELSE '(hidden)' END, '; ' ORDER BY f.kind) AS failing,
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
	SELECT pg_catalog.string_agg(CASE WHEN NOT t.is_owned THEN '(hidden)' ELSE pg_catalog.concat_ws('. ', g.message, g.hint) END,
			E'\n' ORDER BY g.warned_at DESC) AS warnings,
		pg_catalog.max(g.warned_at) AS warned_at
	FROM bifang.warning g WHERE g.table_id = t.table_id AND t.watched IS NOT NULL
) n ON true;

COMMENT ON VIEW bifang.bad_records IS
	'Records that bifang.ingest() skipped or stored with NULLs, with their bytes and the reason. Only a role that owns the fed table and its feed sees them.';
COMMENT ON COLUMN bifang.undelivered.error IS 'The last error. Only the table''s owner sees it, or after a drop the role that made the change.';
COMMENT ON COLUMN bifang.leases.warehouse IS 'The warehouse. Only members of pg_read_server_files see it.';

CREATE FUNCTION bifang.set_sequence(original regprocedure, sequence regclass, value bigint, is_called boolean) RETURNS bigint
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_set_sequence';
COMMENT ON FUNCTION bifang.set_sequence(regprocedure, regclass, bigint, boolean) IS
	'Stands for setval() in the plans of pg_write_all_data, and refuses the extension''s sequences.';
GRANT EXECUTE ON FUNCTION bifang.set_sequence(regprocedure, regclass, bigint, boolean) TO PUBLIC;

CREATE FUNCTION bifang.guard_write() RETURNS trigger
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_guard_write';
COMMENT ON FUNCTION bifang.guard_write() IS 'Trigger that refuses a role without a grant on the table itself.';
REVOKE ALL ON FUNCTION bifang.guard_write() FROM PUBLIC;

-- Logical replication fires only the triggers for rows.
DO $$
DECLARE
	ours regclass;
BEGIN
	FOR ours IN SELECT c.oid FROM pg_catalog.pg_class c
		JOIN pg_catalog.pg_depend d ON d.classid = c.tableoid AND d.objid = c.oid AND d.deptype = 'e'
		JOIN pg_catalog.pg_extension e ON e.oid = d.refobjid AND e.extname = 'bifang_fdw'
		WHERE c.relkind = 'r'
	LOOP
		EXECUTE pg_catalog.format('CREATE TRIGGER guard_grant BEFORE INSERT OR UPDATE OR DELETE ON %1$s FOR EACH STATEMENT EXECUTE FUNCTION bifang.guard_write();
			CREATE TRIGGER guard_row AFTER INSERT OR UPDATE OR DELETE ON %1$s FOR EACH ROW EXECUTE FUNCTION bifang.guard_write();
			ALTER TABLE %1$s ENABLE ALWAYS TRIGGER guard_grant, ENABLE REPLICA TRIGGER guard_row', ours);
	END LOOP;
END $$;
ALTER TABLE bifang.iceberg_namespace_properties ENABLE ALWAYS TRIGGER guard_row;

-- The rows of other engines -----------------------------------------------------------------------

CREATE FUNCTION bifang.guard_rows() RETURNS trigger
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_guard_rows';
COMMENT ON FUNCTION bifang.guard_rows() IS
	'Trigger that refuses commits of other engines whose rows violate a key or a constraint.';
REVOKE ALL ON FUNCTION bifang.guard_rows() FROM PUBLIC;
CREATE TRIGGER guard_rows AFTER INSERT OR UPDATE ON bifang.iceberg_tables
	FOR EACH ROW EXECUTE FUNCTION bifang.guard_rows();
ALTER TABLE bifang.iceberg_tables ENABLE ALWAYS TRIGGER guard_rows;

-- Feeds -------------------------------------------------------------------------------------------

CREATE EVENT TRIGGER bifang_on_create_trigger ON ddl_command_end WHEN TAG IN ('CREATE TRIGGER')
	EXECUTE FUNCTION bifang.on_table_command();
COMMENT ON EVENT TRIGGER bifang_on_create_trigger IS 'Refuses a trigger that the feed of its table would not fire.';
ALTER EVENT TRIGGER bifang_on_create_trigger ENABLE ALWAYS;

-- Dumps with rows ---------------------------------------------------------------------------------

CREATE FUNCTION bifang.dumped_position("table" regclass, consumer text) RETURNS text
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_dumped_position';
COMMENT ON FUNCTION bifang.dumped_position(regclass, text) IS 'Returns the position that a dump with rows has for a consumer.';
GRANT EXECUTE ON FUNCTION bifang.dumped_position(regclass, text) TO PUBLIC;

CREATE FUNCTION bifang.check_dump() RETURNS boolean
	LANGUAGE C VOLATILE AS 'MODULE_PATHNAME', 'bifang_check_dump';
COMMENT ON FUNCTION bifang.check_dump() IS 'The filter that fails a dump which lacks the rows of lake tables by accident.';
GRANT EXECUTE ON FUNCTION bifang.check_dump() TO PUBLIC;
SELECT pg_catalog.pg_extension_config_dump('bifang.release', 'WHERE bifang.check_dump()');

-- Mirrors -----------------------------------------------------------------------------------------

ALTER TABLE bifang.mirror ADD faults text[], ADD stale_views oid[], ADD incomplete boolean, ADD changed_lsn pg_lsn, ADD slot_created_at timestamptz;
ALTER TABLE bifang.schema_mirror ADD slot_created_at timestamptz;
UPDATE bifang.mirror SET changed_lsn = applied_lsn;
ALTER TABLE bifang.schema_mirror_table ADD faults text[], ADD stale_views oid[], ADD incomplete boolean, ADD stopped boolean, ADD ahead oid[], ADD changed_lsn pg_lsn;
UPDATE bifang.schema_mirror_table t SET changed_lsn = s.applied_lsn FROM bifang.schema_mirror s WHERE s.target_schema = t.target_schema;
COMMENT ON FUNCTION bifang.acknowledge(regclass) IS
	'Accepts how a mirror or a fed table differs from its source now. The alerts differs and stale end, and queries of the mirror pass. Returns the number of causes.';

-- Primary keys ------------------------------------------------------------------------------------

ALTER TABLE bifang.key_entry ADD members bigint;
COMMENT ON COLUMN bifang.key_entry.members IS
	'If consecutive rows share the entry: a bit for each of their keys, among the 64 keys that end with this one.';

-- Packed changes ----------------------------------------------------------------------------------

ALTER TABLE bifang.change ADD earlier bytea, SET (toast_tuple_target = 8160);
ALTER TABLE bifang.change ALTER earlier SET STORAGE PLAIN, ALTER earlier SET STATISTICS 0;
COMMENT ON TABLE bifang.change IS
	'One change for each file or ledger that a DELETE, UPDATE or TRUNCATE changed. It stays until the snapshot that published it expires.';
COMMENT ON COLUMN bifang.change.earlier IS
	'The preceding changes of the lane that were published together with this one, packed. They have no rows of their own.';

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.7');
DROP FUNCTION bifang.end_update(text);
