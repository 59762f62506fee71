#!/bin/bash
# Commits of few rows into a lake table and into a heap, in turns, with pgbench (prepared statements):
#   SECONDS_EACH=10 CLIENTS="1 4 16" test/bench/small_commits.sh
# prints transactions per second of both and the ratio: of single rows by numbers of
# clients, of 1000 rows; how many commits of 32 writers fail; then
# what nine aggregates over COMMITS (30000) unsettled commits of ten rows take.
# The server is of an ordinary build, with its own settings but for STORAGE (wal).
. "$(dirname "$0")/../lib.sh"

seconds=${SECONDS_EACH:-10}
"$ROOT/test/tools/server.sh" start bench fresh min_wal_size=1GB >/dev/null || exit 1
eval "$("$ROOT/test/tools/server.sh" env bench)"
dir=$(mktemp -d)
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null; rm -rf "$dir"' EXIT
sql() { "$PGBIN/psql" -X -A -t -q -U postgres -d postgres -v ON_ERROR_STOP=1 -c "$1"; }

sql "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw"
sql "ALTER DATABASE postgres SET bifang.log_storage = '${STORAGE:-wal}'"
sql "ALTER SYSTEM SET max_wal_size = '8GB'"
sql "SELECT pg_reload_conf()" >/dev/null
# As in a server that has run for a while, shared buffers have been touched and WAL files are recycled.
sql "CREATE TABLE warm (x text); INSERT INTO warm SELECT repeat('x', 1000) FROM generate_series(1, 400000); DROP TABLE warm"
sql CHECKPOINT
for t in lake heap; do
	kind=TABLE
	[ $t = lake ] && kind="FOREIGN TABLE"
	options=
	[ $t = lake ] && options="SERVER lake"
	sql "CREATE $kind t_$t (id bigint, at timestamptz, kind text, amount numeric(12,2)) $options"
	cat >"$dir/one_$t.sql" <<-END
		\\set id random(1, 1000000000)
		INSERT INTO t_$t VALUES (:id, '2024-01-01 00:00:00+00', 'an event', 12.34);
	END
	cat >"$dir/thousand_$t.sql" <<-END
		\\set id random(1, 1000000000)
		INSERT INTO t_$t SELECT :id + g, '2024-01-01 00:00:00+00', 'an event', 12.34 FROM generate_series(1, 1000) g;
	END
done

# Both pgbench stay connected and are stopped in turns, shorter than the moods of a shared machine.
compare() { # script, clients
	local pids=() t i
	for t in lake heap; do
		"$PGBIN/pgbench" -n -U postgres -M prepared -c "$2" -j "$(($2 < 2 ? 1 : 2))" -T $((2 * seconds)) -f "$dir/$1_$t.sql" postgres >"$dir/$t" &
		pids+=($!)
	done
	for ((i = 0; ; i = 1 - i)); do
		kill -STOP "${pids[i]}" && kill -CONT "${pids[1 - i]}" || break
		sleep 0.1
	done 2>/dev/null
	kill -CONT "${pids[@]}" 2>/dev/null
	wait
	awk -v what="$1 row(s), $2 client(s)" -v s="$seconds" '/actually processed/ { rate[++n] = $NF / s }
		END { printf "%s: lake %.1f/s, heap %.1f/s, ratio %.2f\n", what, rate[1], rate[2], rate[1] / rate[2] }' "$dir/lake" "$dir/heap"
}
for clients in ${CLIENTS-1 4 16}; do
	compare one "$clients"
done
compare thousand 1

before=$(sql "SELECT count(*) FROM t_lake")
"$PGBIN/pgbench" -n -U postgres -M prepared -c 32 -j 2 -t 1000 -f "$dir/one_lake.sql" postgres >/dev/null
echo "32 writers: $(sql "SELECT $before + 32000 - count(*) FROM t_lake") of 32000 commits failed"

commits=${COMMITS:-30000}
[ "$commits" -gt 0 ] || exit 0
sql "CREATE FOREIGN TABLE ten (id bigint, at timestamptz, kind text, amount numeric(12,2)) SERVER lake"
cat >"$dir/ten.sql" <<-END
	\\set id random(1, 1000000000)
	INSERT INTO ten SELECT :id + g, '2024-01-01 00:00:00+00', 'an event', 12.34 FROM generate_series(1, 10) g;
END
PGOPTIONS="-c synchronous_commit=off" "$PGBIN/pgbench" -n -U postgres -M prepared -c 4 -j 2 -t "$((commits / 4))" -f "$dir/ten.sql" postgres >/dev/null 2>&1
echo "unsettled: $(sql "SELECT count(*) || ' rows of bifang.tail, ' || pg_size_pretty(sum(length(batches))) FROM bifang.tail WHERE ledger_id IN (SELECT ledger_id FROM bifang.ledgers WHERE table_name = 'ten')")"
for _ in 1 2 3; do
	"$PGBIN/psql" -X -A -t -q -U postgres -d postgres -c '\timing on' -c "SELECT count(*), sum(id), avg(id), min(id), max(id), min(at), max(at), sum(amount), count(kind) FROM ten" | tail -1
done
