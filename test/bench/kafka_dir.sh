#!/bin/bash
# Records of 100 bytes in a Kafka directory into pushed sums, on one core. The directory is a ledger's, so batches have 4096 records.
#   ROWS=10000000 TURNS=5 test/bench/kafka_dir.sh
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start bench fresh max_parallel_workers_per_gather=0 jit=off >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
"$ROOT/test/tools/server.sh" psql bench -q -v ON_ERROR_STOP=1 -v rows="${ROWS:-10000000}" -v turns="${TURNS:-5}" <<'SQL'
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE written (s text NOT NULL) SERVER lake OPTIONS (log_storage 'files');
SET bifang.log_compression = none;
INSERT INTO written SELECT repeat('x', 98) FROM (SELECT generate_series(1, :rows)) g;
SELECT current_setting('data_directory') || '/log-0' AS directory, format('mv %s log-0', directory) AS move FROM bifang.ledger \gset
COPY (SELECT WHERE false) TO PROGRAM :'move';
CREATE FOREIGN TABLE log ("offset" bigint, value bytea) SERVER lake OPTIONS (format 'kafka_log', location :'directory');

CREATE FUNCTION cpu_seconds() RETURNS numeric LANGUAGE sql AS $$
	SELECT pg_sleep(0.001); -- the kernel counts when a process stops running
	SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e9 $$;
CREATE FUNCTION seconds(aggregate text, answer numeric) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	began numeric := cpu_seconds();
	got numeric;
BEGIN
	EXECUTE format('SELECT %s FROM log', aggregate) INTO got;
	ASSERT got = answer, format('WRONG: %s is %s', aggregate, got);
	RETURN cpu_seconds() - began;
END $$;
\echo Kafka directory of :rows records: millions of them in a second of CPU time, medians
SELECT aggregate, round(:rows / 1e6 / percentile_disc(0.5) WITHIN GROUP (ORDER BY seconds(aggregate, answer)), 1) AS rows
FROM (VALUES ('sum("offset")', :rows * (:rows - 1.0) / 2), ('sum(length(value))', :rows * 100.0)) v (aggregate, answer), generate_series(1, :turns)
GROUP BY 1 ORDER BY 1;
SQL
