/*
 * sql/bifang_fdw--0.2--0.3.sql: leads to the same objects as bifang_fdw--0.3.sql.
 */

\echo Use "ALTER EXTENSION bifang_fdw UPDATE" to load this file. \quit

SET LOCAL search_path = pg_catalog, pg_temp;

-- Freshness ---------------------------------------------------------------------------------------

CREATE FUNCTION bifang.flush("table" regclass, OUT snapshot_id bigint, OUT files integer,
	OUT rows bigint, OUT bytes bigint)
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_flush';
COMMENT ON FUNCTION bifang.flush(regclass) IS
	'makes all rows and deletes of a table, or of all its partitions, visible to other engines; returns the new snapshot of main and the Parquet files, rows and bytes that were written';

CREATE FUNCTION bifang.lag_of("table" regclass, OUT live_rows bigint, OUT live_bytes bigint,
	OUT tail_rows bigint, OUT tail_bytes bigint, OUT open_ledgers bigint, OUT closed_ledgers bigint,
	OUT closed_bytes bigint, OUT uncommitted_rows bigint, OUT uncommitted_bytes bigint,
	OUT uncommitted_since timestamptz, OUT topic_offsets bigint, OUT beyond text, OUT problem text,
	OUT unpublished_rows bigint, OUT unpublished_since timestamptz, OUT worker text) RETURNS SETOF record
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_table_lag';
COMMENT ON FUNCTION bifang.lag_of(regclass) IS
	'the columns of table_lag, and how far branch main is behind; for the view bifang.lag';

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
	l.worker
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
) w ON true;

-- Renamed and dropped tables ----------------------------------------------------------------------

CREATE TABLE bifang.table_alias (
	table_id bigint PRIMARY KEY,
	catalog_name text NOT NULL,
	namespace text,
	name text
) USING heap;
CREATE UNIQUE INDEX table_alias_name_idx ON bifang.table_alias (catalog_name, namespace, name);
COMMENT ON TABLE bifang.table_alias IS
	'the name by which CREATE FOREIGN TABLE finds a lake table, where that is not its name in the catalog';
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
	'lake tables that were dropped with their managed foreign tables, until bifang.garbage_grace has passed';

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
COMMENT ON VIEW bifang.dropped_tables IS 'managed tables that bifang.undrop_table() can bring back';
GRANT SELECT ON bifang.dropped_tables TO PUBLIC;

CREATE FUNCTION bifang.undrop_table(server name, namespace text, table_name text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_undrop_table';
COMMENT ON FUNCTION bifang.undrop_table(name, text, text) IS
	'puts the managed table of that name that was dropped last back into the catalog';

CREATE FUNCTION bifang.rename_table(server name, namespace text, table_name text,
	new_namespace text, new_name text) RETURNS void
	LANGUAGE C VOLATILE STRICT AS 'MODULE_PATHNAME', 'bifang_rename_table';
COMMENT ON FUNCTION bifang.rename_table(name, text, text, text, text) IS
	'renames a lake table in the catalog; the foreign tables that are bound to it follow';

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
