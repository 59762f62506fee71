#!/bin/bash
# The WAL of a million events in a heap table, and in the log with and without zstd.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start compression fresh max_wal_size=4GB autovacuum=off fsync=off >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop compression >/dev/null' EXIT
"$ROOT/test/tools/server.sh" psql compression -q -v ON_ERROR_STOP=1 <<'SQL'
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (log_storage 'wal');
CREATE TABLE heap (ts timestamptz, user_id bigint, kind text, url text, session text);
CREATE FOREIGN TABLE log (ts timestamptz, user_id bigint, kind text, url text, session text) SERVER lake;

CREATE FUNCTION wal_of(target regclass) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	before pg_lsn := pg_current_wal_insert_lsn();
BEGIN
	EXECUTE format($q$INSERT INTO %s SELECT timestamptz '2026-01-01' + i * interval '10 ms', abs(hashint4(i) %% 100000),
		(ARRAY['view', 'click', 'buy'])[1 + i %% 3], 'https://shop.example/products/' || abs(hashint4(-i) %% 5000), md5((i / 20)::text)
		FROM generate_series(1, 1000000) i$q$, target);
	RETURN pg_size_pretty(pg_current_wal_insert_lsn() - before);
END $$;

SELECT wal_of('heap') AS heap, wal_of('log') AS plain \gset
SET bifang.log_compression = zstd;
SELECT :'heap' AS "heap table", :'plain' AS "log, default", wal_of('log') AS "log, zstd";
SQL
