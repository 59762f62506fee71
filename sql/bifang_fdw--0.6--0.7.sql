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

-- Preloading --------------------------------------------------------------------------------------

DROP FUNCTION bifang.start_worker();

CREATE FUNCTION bifang.check_preloading() RETURNS event_trigger
	LANGUAGE C AS 'MODULE_PATHNAME', 'bifang_check_preloading';
COMMENT ON FUNCTION bifang.check_preloading() IS 'Refuses DDL on lake tables if the library is not preloaded.';
CREATE EVENT TRIGGER bifang_check_preloading ON ddl_command_start
	WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS', 'ALTER TABLE', 'ALTER FOREIGN TABLE', 'CREATE INDEX', 'COMMENT')
	EXECUTE FUNCTION bifang.check_preloading();
ALTER EVENT TRIGGER bifang_check_preloading ENABLE ALWAYS;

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

CREATE OR REPLACE VIEW bifang.undelivered WITH (security_barrier) AS
SELECT i.catalog_name, i.namespace, i.table_name, i.kind, i.made_at,
	CASE WHEN pg_catalog.pg_has_role(i.role::oid, 'USAGE') THEN i.error END AS error
FROM bifang.catalog_intent i
WHERE i.catalog_name IN (SELECT u.catalog_name FROM bifang.usable_catalog u)
	OR pg_catalog.pg_has_role(i.role::oid, 'USAGE')
	OR i.table_id IN (SELECT t.table_id FROM bifang.bound_table t WHERE t.may_use)
	OR pg_catalog.pg_has_role('pg_read_all_stats', 'USAGE');

-- Time travel -------------------------------------------------------------------------------------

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

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.7');
DROP FUNCTION bifang.end_update(text);
