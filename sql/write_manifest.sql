-- bifang.resolved_manifest() names the place that a query reads each range from.
SET client_min_messages = warning;
CREATE SCHEMA places;
SET search_path = places;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER places FOREIGN DATA WRAPPER bifang_fdw;
CREATE FUNCTION places(t regclass) RETURNS TABLE (form text, ranges text, rows bigint, read_from text, path text) LANGUAGE sql AS $$
	SELECT form, ranges, rows, read_from, CASE WHEN path ~ '/\d+$' THEN 'directory' ELSE substring(path FROM '\.\w+$') END
	FROM bifang.resolved_manifest(t) ORDER BY ledger_id NULLS FIRST, ranges
$$;

-- Each tier. A small transaction stays in the tail, so the live range has two places.
CREATE FOREIGN TABLE t (i int, s text, tier text OPTIONS (meta 'tier')) SERVER places OPTIONS (log_storage 'files');
SELECT * FROM places('t');
INSERT INTO t SELECT g, md5(g::text) FROM generate_series(1, 1000) g;
SELECT rows FROM bifang.flush('t');
INSERT INTO t SELECT g, md5(g::text) FROM generate_series(1, 2000) g;
SELECT rows FROM bifang.commit('t');
SELECT * FROM places('t');
SELECT file AS logical_file FROM bifang.manifest('t') WHERE form = 'logical' \gset
SELECT bifang.roll('t'), (bifang.offload('t')).ledgers;
SELECT read_from FROM bifang.resolved_manifest('t') WHERE file = :'logical_file';
INSERT INTO t SELECT g, md5(g::text) FROM generate_series(1, 3000) g;
SELECT rows FROM bifang.commit('t');
INSERT INTO t SELECT g, md5(g::text) FROM generate_series(1, 4000) g;
INSERT INTO t VALUES (1, 'small');
SELECT * FROM places('t');
SELECT tier, count(*) FROM t GROUP BY tier ORDER BY tier;
SELECT form, file, ledger_id, sum(rows) FROM bifang.resolved_manifest('t') GROUP BY 1, 2, 3
	EXCEPT SELECT form, file, ledger_id, rows FROM bifang.manifest('t');

-- A range that is not committed can be offloaded too.
SELECT bifang.roll('t'), (bifang.offload('t')).ledgers;
SELECT * FROM places('t');

-- The default log has no segments, also in a closed ledger.
CREATE FOREIGN TABLE wal (i int) SERVER places OPTIONS (log_storage 'wal');
INSERT INTO wal SELECT generate_series(1, 5000);
SELECT rows FROM bifang.commit('wal');
SELECT bifang.roll('wal');
INSERT INTO wal VALUES (1);
SELECT * FROM places('wal');

CREATE FOREIGN TABLE loaded (i int) SERVER places OPTIONS (direct_load 'true');
INSERT INTO loaded SELECT generate_series(1, 70000);
SELECT * FROM places('loaded');

-- A role that may not read the server's files sees no directory.
CREATE ROLE regress_places;
GRANT USAGE ON SCHEMA places TO regress_places;
GRANT SELECT ON t TO regress_places;
SET ROLE regress_places;
SELECT count(path) AS paths, count(*) FILTER (WHERE path ~ '/') AS with_directory FROM bifang.resolved_manifest('t');
RESET ROLE;

SELECT bifang.drop_table('places', 'places', t, purge => true) FROM unnest('{t,wal,loaded}'::text[]) t;
CALL sweep();
DROP SCHEMA places CASCADE;
DROP SERVER places;
DROP ROLE regress_places;
