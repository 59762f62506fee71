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
DELETE FROM bifang.engine_change WHERE kind <> 'h';
COMMENT ON TABLE bifang.engine_change IS 'The foreign tables that left out a column which an engine has dropped. They get no new columns from engines.';

-- Rights on the catalog tables and views ----------------------------------------------------------

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.7');
DROP FUNCTION bifang.end_update(text);
