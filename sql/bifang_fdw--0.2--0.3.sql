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
