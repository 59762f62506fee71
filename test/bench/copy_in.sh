#!/bin/bash
# COPY into a lake table of either log_storage and into a heap without indexes, in turns, each with its
# COMMIT: medians of the wall time, and of the rate as times the heap's in the same turn.
#   ROWS=100000 TURNS=51 test/bench/copy_in.sh
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start bench fresh shared_buffers=128MB min_wal_size=3GB max_wal_size=8GB >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
"$ROOT/test/tools/server.sh" psql bench -q -v ON_ERROR_STOP=1 -v rows="${ROWS:-100000}" -v turns="${TURNS:-51}" <<'SQL'
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
-- As in a server that has run for a while, shared buffers have been touched and WAL files are recycled.
CREATE TABLE warm AS SELECT repeat('x', 1000) FROM generate_series(1, 400000);
DROP TABLE warm;
DO $$BEGIN PERFORM pg_logical_emit_message(false, '', ''), pg_switch_wal() FROM generate_series(1, 150); END$$;
CREATE UNLOGGED TABLE long AS SELECT g::bigint AS id, now() + g * interval '1 ms' AS at, (random() * 1e5)::int AS person,
	'kind ' || g % 7 AS kind, (random() * 1000)::numeric(12,2) AS amount, md5((g / 4)::text) AS session,
	'/shop/catalog/articles/' || (random() * 1e4)::int || '/details' AS page FROM generate_series(1, :rows) g;
CREATE UNLOGGED TABLE short AS SELECT id, at, person, kind, amount FROM long;
CREATE TABLE loads AS SELECT shape, form, format('%s/%s.%s', current_setting('data_directory'), shape, form) AS file
	FROM unnest('{short,long}'::text[]) shape, unnest('{text,binary}'::text[]) form;
SELECT format('COPY %s TO %L (FORMAT %s)', shape, file, form) FROM loads \gexec
SELECT format('CREATE TABLE %1$s_heap (LIKE %1$s)', shape),
	format('CREATE FOREIGN TABLE %s_wal (%s) SERVER lake', shape, columns),
	format('CREATE FOREIGN TABLE %s_files (%s) SERVER lake OPTIONS (log_storage ''files'')', shape, columns)
FROM unnest('{short,long}'::text[]) shape, LATERAL (SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
	FROM pg_attribute WHERE attrelid = shape::regclass AND attnum > 0) x (columns) \gexec

CREATE UNLOGGED TABLE times (turn int, load text, target text, ms numeric);
CREATE PROCEDURE measure(turns int) LANGUAGE plpgsql AS $$
DECLARE
	r record;
	began timestamptz;
BEGIN
	FOR r IN SELECT * FROM generate_series(1, turns) turn, loads, unnest('{heap,wal,files}'::text[]) target ORDER BY turn, shape, form, random() LOOP
		began := clock_timestamp();
		EXECUTE format('COPY %s_%s FROM %L (FORMAT %s)', r.shape, r.target, r.file, r.form);
		COMMIT;
		INSERT INTO times VALUES (r.turn, r.shape || ' rows, ' || r.form, r.target, 1000 * extract(epoch FROM clock_timestamp() - began));
	END LOOP;
END $$;
CHECKPOINT;
CALL measure(:turns);
DO $$BEGIN
	ASSERT (SELECT count(DISTINCT s) = 1 FROM (SELECT sum(amount) FROM long_heap UNION ALL SELECT sum(amount) FROM long_wal
		UNION ALL SELECT sum(amount) FROM long_files) x (s)), 'DIFFERENT from the heap';
END $$;
\echo COPY of :rows rows of about 30 and 100 bytes: milliseconds, and times the rate of the heap
SELECT load, target, format('%s (%s)', round(percentile_disc(0.5) WITHIN GROUP (ORDER BY ms)), round(percentile_disc(0.5) WITHIN GROUP (ORDER BY rate), 2))
FROM (SELECT *, min(ms) FILTER (WHERE target = 'heap') OVER (PARTITION BY load, turn) / ms AS rate FROM times) x GROUP BY 1, 2
ORDER BY load DESC, target <> 'heap', target DESC \crosstabview
SQL
