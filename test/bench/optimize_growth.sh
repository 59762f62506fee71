#!/bin/bash
# make bench-optimize-growth: the CPU time of optimize over ten times the partitions, each with the same 200 rows from one
# INSERT. The best of RUNS runs counts. Fails if it is more than 15 times as much.
#   PARTITIONS=100 RUNS=5
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

partitions=${PARTITIONS:-100}
test/tools/server.sh start growth fresh jit=off || exit 1
trap 'test/tools/server.sh drop growth' EXIT
sql() {
	test/tools/server.sh psql growth -qAt -v ON_ERROR_STOP=1 "$@" || exit 1
}
sql <<'SQL'
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
CREATE TABLE runs (partitions int, spool boolean, seconds numeric);
CREATE FUNCTION cpu() RETURNS numeric LANGUAGE sql AS $$ SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e9 FROM pg_sleep(0.001) $$;
SQL

measure() { # partitions, spool
	sql <<SQL
BEGIN;
SET bifang.optimize_spool = $2;
SELECT cpu() AS begun \gset
SELECT rows FROM bifang.optimize('p$1') \gset
SELECT cpu() - :begun AS seconds \gset
ROLLBACK;
INSERT INTO runs VALUES ($1, $2, :seconds);
SQL
}

for n in "$partitions" $((10 * partitions)); do
	sql <<SQL
SET client_min_messages = warning;
CREATE FOREIGN TABLE p$n (id bigint, p int, s text) SERVER lake OPTIONS (partition_by 'p');
INSERT INTO p$n SELECT i, i % $n, md5(i::text) FROM generate_series(1, 200 * $n) i;
SELECT rows FROM bifang.commit('p$n') \gset
SQL
	for _ in $(seq "${RUNS:-5}"); do
		measure "$n" true
	done
	measure "$n" false
done

sql <<'SQL'
CREATE VIEW growth AS SELECT spool, min(seconds) AS few, max(seconds) AS many
	FROM (SELECT spool, min(seconds) AS seconds FROM runs GROUP BY spool, partitions) best GROUP BY spool;
SELECT format('bifang.optimize_spool %s: %s s and %s s, %s times', CASE WHEN spool THEN 'on' ELSE 'off' END,
	round(few, 3), round(many, 3), round(many / few, 1)) FROM growth ORDER BY spool DESC;
SQL
[ "$(sql -c 'SELECT many <= 15 * few FROM growth WHERE spool')" = t ]
