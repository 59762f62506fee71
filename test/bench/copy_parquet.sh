#!/bin/bash
# COPY FROM of a Parquet file beside INSERT ... SELECT from a foreign table on that file, into a lake table and into a heap table:
#   ROWS=3000000 test/bench/copy_parquet.sh
# prints the best of three times for each, and their ratio. A temporary file is an error.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

server=$ROOT/test/tools/server.sh
"$server" start copy fresh fsync=off max_wal_size=4GB client_min_messages=warning >/dev/null || exit 1
trap '"$server" drop copy >/dev/null' EXIT
file=$("$server" path copy)/orders.parquet

"$server" psql copy -A -t -q -v ON_ERROR_STOP=1 -v file="$file" -v rows="${ROWS:-3000000}" <<'SQL'
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (direct_load 'true');
CREATE TABLE shape (id bigint, ts timestamptz, customer int, status varchar(10), price numeric(12,2), weight float8, day date, token uuid, note text);
COPY (SELECT i::bigint AS id, timestamptz '2026-01-01' + i * interval '1 s' AS ts, r % 100000 AS customer, (ARRAY['open', 'paid', 'sent'])[r % 3 + 1] AS status,
	(r % 100000 / 100.0)::numeric(12,2) AS price, r / 7::float8 AS weight, date '2026-01-01' + r % 365 AS day, md5(i::text)::uuid AS token, 'order ' || r AS note
	FROM generate_series(1, :rows) i, abs(hashint4(i)) r) TO :'file' (FORMAT parquet);
CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
CREATE FOREIGN TABLE file (LIKE shape) SERVER files OPTIONS (location :'file');
CREATE FUNCTION seconds(kind text, statement text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	began timestamptz;
BEGIN
	EXECUTE 'DROP TABLE IF EXISTS target; CREATE TABLE target (LIKE shape) USING ' || kind;
	began = clock_timestamp();
	EXECUTE statement;
	RETURN extract(epoch FROM clock_timestamp() - began);
END $$;
CREATE TABLE times (kind text, copies bool, seconds numeric);
SET temp_file_limit = 0;
SELECT format('INSERT INTO times SELECT %L, %L, seconds(%1$L, %3$L)', kind, copies,
	CASE WHEN copies THEN format('COPY target FROM %L (FORMAT parquet)', :'file') ELSE 'INSERT INTO target SELECT * FROM file' END)
FROM generate_series(1, 3) run, unnest('{bifang,heap}'::text[]) kind, unnest('{f,t}'::bool[]) copies ORDER BY run \gexec
SELECT format('%s: COPY %s s, INSERT %s s, ratio %s', kind, round(c, 2), round(i, 2), round(c / i, 2))
FROM (SELECT kind, min(seconds) FILTER (WHERE copies) c, min(seconds) FILTER (WHERE NOT copies) i FROM times GROUP BY 1) best;
SQL
