/*
 * sql/bifang_fdw--0.5--0.6.sql: leads to the same objects as bifang_fdw--0.6.sql.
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
SELECT bifang.begin_update('0.6');
DROP FUNCTION bifang.begin_update(text);

-- The release -------------------------------------------------------------------------------------

UPDATE bifang.release SET version = '0.6';

-- The recovery window -----------------------------------------------------------------------------

-- Dumps and restores ------------------------------------------------------------------------------

-- The lease ---------------------------------------------------------------------------------------

-- Failovers of mirrors and outside catalogs -------------------------------------------------------

ALTER TABLE bifang.schema_mirror ADD server_name text, ADD source_server_name text;

-- Embedded warehouses -----------------------------------------------------------------------------

-- The end -----------------------------------------------------------------------------------------

-- This comes last, because it needs every table of the new version.
CREATE FUNCTION bifang.end_update(version text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_end_update';
SELECT bifang.end_update('0.6');
DROP FUNCTION bifang.end_update(text);
