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

-- Preloading --------------------------------------------------------------------------------------

-- Owners of lake tables ---------------------------------------------------------------------------

-- Time travel -------------------------------------------------------------------------------------

-- Mirrors -----------------------------------------------------------------------------------------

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
