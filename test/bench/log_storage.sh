#!/bin/bash
# A bulk insert and scans of live rows with log_storage 'wal' and 'files', in turns:
#   ROWS=1000000 TURNS=5 test/bench/log_storage.sh
# prints the medians of the backend's time, and their ratio. That is all the time, waiting for the disk included, but
# for that in which others had the processor.
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start bench fresh shared_buffers=128MB min_wal_size=1GB >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
"$ROOT/test/tools/server.sh" psql bench -q -v ON_ERROR_STOP=1 -v rows="${ROWS:-1000000}" -v turns="${TURNS:-5}" <<-'END'
	SET client_min_messages = warning;
	SET max_parallel_workers_per_gather = 0;
	CREATE EXTENSION bifang_fdw;
	CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE UNLOGGED TABLE source AS SELECT g::bigint AS id, now() + g * interval '1 ms' AS at, 'kind ' || g % 7 AS kind,
		(random() * 1000)::numeric(12,2) AS amount, md5(g::text) AS session FROM generate_series(1, :rows) g;
	VACUUM source;
	-- As in a server that has run for a while, WAL files are recycled.
	CREATE TABLE warm AS SELECT repeat('x', 1000) FROM generate_series(1, 400000);
	DROP TABLE warm;
	CHECKPOINT;
	CREATE TEMP TABLE took (what text, storage text, ms numeric);
	CREATE FUNCTION ms() RETURNS numeric LANGUAGE sql AS $$
		SELECT extract(epoch FROM clock_timestamp()) * 1000 - split_part(pg_read_file('/proc/self/schedstat'), ' ', 2)::numeric / 1e6 $$;
	CREATE PROCEDURE turn(n int, storage text) LANGUAGE plpgsql AS $$
	DECLARE
		what text;
		began numeric;
	BEGIN
		EXECUTE format('CREATE FOREIGN TABLE t (id bigint, at timestamptz, kind text, amount numeric(12,2), session text)
			SERVER lake OPTIONS (table %L, log_storage %L)', storage || n, storage);
		COMMIT;
		FOREACH what IN ARRAY '{INSERT INTO t TABLE source, SELECT count(*) FROM t, SELECT sum(id) FROM t,
			"SELECT kind, sum(amount), max(session) FROM t GROUP BY 1"}'::text[] LOOP
			began := ms();
			EXECUTE what;
			COMMIT;
			INSERT INTO took VALUES (what, storage, ms() - began);
		END LOOP;
		DROP FOREIGN TABLE t;
	END $$;
	SELECT format('CALL turn(%s, %L)', n, s) FROM generate_series(1, :turns) n, unnest('{wal,files}'::text[]) s ORDER BY n \gexec
	SELECT what, round(wal) AS wal_ms, round(files) AS files_ms, round(wal / files, 2) AS ratio
	FROM (SELECT what, percentile_disc(0.5) WITHIN GROUP (ORDER BY ms) FILTER (WHERE storage = 'wal') AS wal,
		percentile_disc(0.5) WITHIN GROUP (ORDER BY ms) FILTER (WHERE storage = 'files') AS files FROM took GROUP BY 1) x;
END
