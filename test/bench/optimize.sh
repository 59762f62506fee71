#!/bin/bash
# make bench-optimize: 10 million rows go from the log to Parquet, as they are and sorted; then queries over Parquet and
# a log against the same after optimize. CPU time of the backend; its peak memory without shared buffers.
#   ROWS=10000000 LOG_ROWS=100000 RUNS=3
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

rows=${ROWS:-10000000}
test/tools/server.sh start optimize fresh max_wal_size=4GB max_parallel_workers_per_gather=0 jit=off || exit 1
trap 'test/tools/server.sh drop optimize' EXIT
sql() {
	test/tools/server.sh psql optimize -qAt -v ON_ERROR_STOP=1 "$@" || exit 1
}
sql <<'SQL'
SET client_min_messages = error;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE t (id bigint, ts timestamptz, user_id int, kind text, amount numeric(12,2), score float8, url text) SERVER lake;
CREATE PROCEDURE add(first int, n int) LANGUAGE sql AS $$
	INSERT INTO t SELECT g, to_timestamp(1.8e9::float8 + g / 100::float8), hashint4(g) & 1048575, (ARRAY['view', 'click', 'buy', 'leave'])[1 + (hashint4(-g) & 3)],
		(hashint4(3 * g) & 65535) * 0.01, random(), '/shop/item/' || (hashint4(5 * g) & 262143) FROM (SELECT generate_series(first, first + n - 1)) s (g);
	SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t') $$;
CREATE FUNCTION cpu() RETURNS numeric LANGUAGE sql AS $$ SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e9 FROM pg_sleep(0.001) $$;
CREATE FUNCTION mib(what text) RETURNS int LANGUAGE sql AS $$ SELECT substring(pg_read_file('/proc/self/status'), what || ':\s*(\d+)')::int / 1024 $$;
CREATE FUNCTION seconds(query text) RETURNS numeric LANGUAGE plpgsql AS $$
	DECLARE begun numeric = cpu(); BEGIN EXECUTE query; RETURN cpu() - begun; END $$;
CREATE TABLE queries (name text, query text);
INSERT INTO queries VALUES ('sum', 'SELECT sum(amount) FROM t'), ('group by', 'SELECT kind, count(*), avg(score) FROM t GROUP BY 1'),
	('filter', $$SELECT max(url COLLATE "C") FROM t WHERE kind = 'buy' AND user_id < 100000$$);
SQL
sql -c "CALL add(1, $rows)"

optimize() { # name, order, memory, how it ends
	sql <<SQL
BEGIN;
SET bifang.optimize_memory = '$3';
SELECT FROM bifang.set_sort_order('t', '$2');
SELECT mib('VmRSS') - mib('RssShmem') AS before, sum(bytes) / 1048576 AS log FROM bifang.jobs WHERE kind = 'offload' \gset
SELECT seconds('SELECT bifang.optimize(''t'')') AS s \gset
SELECT format('%-10s %s MiB of log to %s MiB in %s s: %s MiB/s, %s M rows/s; memory %s MiB of $3', '$1', round(:log), bytes / 1048576, round(:s, 1),
	round(:log / :s), round(rows / :s / 1e6, 1), mib('VmHWM') - mib('RssShmem') - :before) FROM bifang.jobs WHERE kind = 'optimize';
$4;
SQL
}
optimize sorted user_id 256MB ROLLBACK
optimize sorted user_id 64MB ROLLBACK
optimize unsorted '' 256MB COMMIT

sql <<SQL
CALL add($rows + 1, ${LOG_ROWS:-100000});
SELECT snapshot_id AS before FROM bifang.refs('t') WHERE name = 'bifang' \gset
SELECT snapshot_id AS after FROM bifang.optimize('t', rewrite => 'none') \gset
WITH times AS MATERIALIZED (SELECT name, seconds(format('SET bifang.as_of_snapshot = %L; %s', :before, query)) AS mixed,
	seconds(format('SET bifang.as_of_snapshot = %L; %s', :after, query)) AS parquet FROM queries, generate_series(1, ${RUNS:-3}))
SELECT format('%-10s with ${LOG_ROWS:-100000} rows in the log %s ms, after optimize %s ms: %s', name, round(1000 * min(mixed)), round(1000 * min(parquet)),
	round(min(mixed) / min(parquet), 2)) FROM times GROUP BY name ORDER BY name;
SQL
