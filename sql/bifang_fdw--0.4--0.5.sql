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

-- Mirrors -----------------------------------------------------------------------------------------

ALTER TABLE bifang.mirror ADD fields integer[], ADD follows text;
COMMENT ON COLUMN bifang.mirror.fields IS 'For each column of the source, the field of the lake table that has its values.';
COMMENT ON COLUMN bifang.mirror.follows IS
	'Whether the mirror follows the name or its table, when another table takes the name. Releases before 0.5 left it null.';
ALTER TABLE bifang.schema_mirror_table ADD fields integer[];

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
		SELECT b.relid, CASE WHEN w.ended_at IS NOT NULL THEN w.error END AS error, w.started_at
		FROM bifang.work w JOIN bifang.bound_table b USING (table_id)
		WHERE w.kind = 'ingest' AND w.failures > (w.ended_at IS NULL)::integer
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

-- Monitoring --------------------------------------------------------------------------------------

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.5');
DROP FUNCTION bifang.end_update(text);
