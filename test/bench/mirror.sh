#!/bin/bash
# Do mirrors keep up with pgbench? `make bench-mirror`: pgbench runs alone, and then with a mirror of each of its tables.
#   SCALE (10), CLIENTS (2), DURATION (120 seconds for each run)
# It prints the rates, the mirrors' age every 10 seconds, and the time that the worker spent on them.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

tables=(pgbench_accounts pgbench_tellers pgbench_branches pgbench_history)
settings=(wal_level=logical shared_preload_libraries=bifang_fdw bifang.worker_launch_interval=1 fsync=on max_wal_size=8GB)
if grep -q output_plugin_libraries "$("$PG_CONFIG" --sharedir)/postgresql.conf.sample"; then
	settings+=(output_plugin_libraries=bifang_fdw)
fi
test/server.sh start mirror fresh "${settings[@]}" >/dev/null || exit 1
trap 'test/server.sh drop mirror >/dev/null' EXIT
eval "$(test/server.sh env mirror)"

sql() {
	"$PGBIN/psql" -XAtq -v ON_ERROR_STOP=1 -c 'SET client_min_messages = error' -c "$1"
}

run_pgbench() {
	"$PGBIN/pgbench" -n -M prepared -c "${CLIENTS:-2}" -T "${DURATION:-120}" | sed -n "s/^tps = \([0-9]*\).*/$1: \1 transactions a second/p"
}

sql 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw'
"$PGBIN/pgbench" -i -q -s "${SCALE:-10}" 2>/dev/null
run_pgbench "without mirrors"
began=$SECONDS
for table in "${tables[@]}"; do
	sql "SELECT bifang.create_mirror('$table', '${table}_m', 'lake')" >/dev/null || exit 1
done
echo "first copy: $((SECONDS - began)) s"

run_pgbench "with mirrors" &
pgbench=$!
while sleep 10 && kill -0 "$pgbench" 2>/dev/null; do
	sql "SELECT format('age %s s, slots hold %s', round(extract(epoch FROM max(mirror_age)), 1), pg_size_pretty(max(mirror_wal_bytes))) FROM bifang.lag"
done
lsn=$(sql 'SELECT pg_current_wal_lsn()')
until [ "$(sql "SELECT bool_and(applied_lsn >= '$lsn') FROM bifang.mirrors")" = t ]; do sleep 1; done
sql "SELECT format('%s: %s jobs, %s rows, %s s', kind, count(*), sum(rows), round(extract(epoch FROM sum(ended_at - started_at)), 1))
	FROM bifang.jobs GROUP BY kind ORDER BY kind"
for table in "${tables[@]}"; do
	[ "$(sql "SELECT count(*) FROM ((TABLE $table EXCEPT ALL TABLE ${table}_m) UNION ALL (TABLE ${table}_m EXCEPT ALL TABLE $table)) d")" = 0 ] ||
		die "$table differs from its mirror"
done
echo "all mirrors equal their sources"
