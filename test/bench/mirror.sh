#!/bin/bash
# Mirrors of pgbench's tables on another server, beside a subscription: `make bench-mirror`. Each has the machine to itself.
#   test/bench/mirror.sh [part ...]    speed: the first copy, a backlog and the lag; wal: what the source writes; large: one large copy here;
#                                      check: CPU time of a check and of a copy; tables: the source's CPU time beside many tables. Default: all.
#   SCALE (50), BACKLOG (200000 transactions), DURATION (60 seconds for the lag), LARGE_ROWS (50000000), CHECK_ROWS (1000000), ROUNDS (40)
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

settings=(wal_level=logical fsync=on max_wal_size=4GB)
if grep -q output_plugin_libraries "$("$PG_CONFIG" --sharedir)/postgresql.conf.sample"; then
	settings+=("output_plugin_libraries=pgoutput,bifang_fdw")
fi
trap 'test/tools/server.sh drop mirror >/dev/null; test/tools/server.sh drop source >/dev/null' EXIT
test/tools/server.sh start source fresh "${settings[@]}" >/dev/null || exit 1
eval "$(test/tools/server.sh env source)"
source_host=$PGHOST source_port=$PGPORT
source="host=$PGHOST port=$PGPORT dbname=$PGDATABASE user=$PGUSER"
test/tools/server.sh start mirror fresh "${settings[@]}" bifang.worker=on bifang.worker_launch_interval=1 >/dev/null || exit 1
eval "$(test/tools/server.sh env mirror)"

sql() { "$PGBIN/psql" -XAtq -v ON_ERROR_STOP=1 -c 'SET client_min_messages = error' -c "$1" ${2:+"$2"}; }
await() { until [ "$(sql "$@")" = t ]; do sleep 0.1; done; }
now() { date +%s.%N; }
since() { awk -v began="$1" -v now="$(now)" 'BEGIN { printf "%.1f", now - began }'; }
report() { awk -v work="$1" -v ours="$2" -v theirs="$3" 'BEGIN { printf "%s: mirrors %s s, subscription %s s, ratio %.2f\n", work, ours, theirs, ours / theirs }'; }
set_here() { sql "ALTER SYSTEM SET $1" && sql 'SELECT FROM pg_reload_conf()'; }
settle() { sql CHECKPOINT && sql CHECKPOINT "$source"; }
data=$(sql 'SHOW data_directory') source_data=$(sql 'SHOW data_directory' "$source")

first_copy() {
	"$PGBIN/pgbench" -i -q -s "${SCALE:-50}" "$source" 2>/dev/null
	"$PGBIN/pgbench" -i -q -I dtp 2>/dev/null
	sql 'CREATE PUBLICATION everything FOR ALL TABLES' "$source"
	settle
	began=$(now)
	sql "CREATE SUBSCRIPTION peer CONNECTION '$source' PUBLICATION everything"
	await "SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel"
	theirs=$(since "$began")
	settle
	began=$(now)
	sql "SELECT FROM bifang.mirror_schema('public', 'lake', 'lake', 'app', 'everything')"
	await "SELECT bool_and(state = 'following') FROM bifang.mirrors"
	report "first copy" "$(since "$began")" "$theirs"
}

backlog() {
	sql 'ALTER SUBSCRIPTION peer DISABLE'
	set_here 'bifang.worker = off'
	await 'SELECT NOT bool_or(active) FROM pg_replication_slots' "$source"
	PGOPTIONS='-c synchronous_commit=off' "$PGBIN/pgbench" -n -M prepared -c 2 -t $((${BACKLOG:-200000} / 2)) "$source" >/dev/null
	settle
	lsn=$(sql 'SELECT pg_current_wal_lsn()' "$source")
	sql 'ALTER SUBSCRIPTION peer ENABLE'
	await "SELECT count(*) > 0 FROM pg_stat_subscription WHERE pid IS NOT NULL"
	began=$(now)
	await "SELECT received_lsn >= '$lsn' FROM pg_stat_subscription"
	theirs=$(since "$began")
	sql 'DROP SUBSCRIPTION peer'
	settle
	set_here 'bifang.worker = on'
	await "SELECT count(*) > 0 FROM pg_stat_activity WHERE backend_type = 'bifang mirror'"
	began=$(now)
	await "SELECT bool_and(applied_lsn >= '$lsn') FROM bifang.mirrors"
	report backlog "$(since "$began")" "$theirs"
}

lag() {
	"$PGBIN/pgbench" -n -M prepared -c 2 -T "${DURATION:-60}" "$source" | sed -n 's/^tps = \([0-9]*\).*/pgbench: \1 transactions a second/p' &
	sleep 2
	while sleep 0.25 && kill -0 $! 2>/dev/null; do
		sql 'SELECT extract(epoch FROM now() - min(applied_at)) FROM bifang.mirrors'
	done | sort -n | awk '{ lag[NR] = $1 } END { printf "lag: median %.1f s, worst %.1f s\n", lag[int(NR / 2)], lag[NR] }'
	sql "SELECT bifang.ingest_schema('lake')" >/dev/null
	[ "$(sql 'SELECT count(*) FROM bifang.mirrors, bifang.verify_mirror(foreign_table)')" = 0 ] || die "a mirror differs from its source"
	sql 'DROP SCHEMA lake CASCADE'
}

# Prints the bytes of WAL that the source writes for 20,000 transactions of the script, after a checkpoint.
wal_of() {
	sql VACUUM "$source"
	settle
	lsn=$(sql 'SELECT pg_current_wal_insert_lsn()' "$source")
	PGOPTIONS='-c synchronous_commit=off -c search_path=app' "$PGBIN/pgbench" -n -M prepared --random-seed 1 -t 20000 "$@" "$source" >/dev/null
	sql "SELECT pg_current_wal_insert_lsn() - '$lsn'" "$source"
}

# Narrow rows are pgbench's. A wide row has a counter, and 48 kB that do not compress.
make_tables() {
	sql 'DROP SCHEMA IF EXISTS app CASCADE; CREATE SCHEMA app' "$1"
	PGOPTIONS='-c search_path=app' "$PGBIN/pgbench" -i -q -I "$2" "$1" 2>/dev/null
	sql 'CREATE TABLE app.wide (id int PRIMARY KEY, n int, doc text)' "$1"
	[ "$2" = dtp ] || sql "INSERT INTO app.wide SELECT g, 0, (SELECT string_agg(md5(g || '/' || i), '') FROM generate_series(1, 1500) i) FROM generate_series(1, 2000) g" "$1"
}

wal() {
	local script=$OUT/wide.sql narrow wide
	printf '\\set id random(1, 2000)\nUPDATE wide SET n = n + 1 WHERE id = :id;\n' >"$script"
	make_tables "$source" dtgp
	make_tables "dbname=$PGDATABASE" dtp
	sql 'CREATE PUBLICATION app FOR TABLES IN SCHEMA app' "$source"
	sql "CREATE SUBSCRIPTION peer CONNECTION '$source' PUBLICATION app"
	await "SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel"
	narrow=$(wal_of) wide=$(wal_of -f "$script")
	sql 'DROP SUBSCRIPTION peer'
	sql 'DROP PUBLICATION app' "$source"
	make_tables "$source" dtgp
	sql "SELECT FROM bifang.mirror_schema('app', 'app_lake', 'lake', 'app')"
	await "SELECT bool_and(state = 'following') FROM bifang.mirrors"
	for rows in narrow wide; do
		if [ $rows = wide ]; then ours=$(wal_of -f "$script") theirs=$wide; else ours=$(wal_of) theirs=$narrow; fi
		awk -v rows=$rows -v ours="$ours" -v theirs="$theirs" 'BEGIN { printf "WAL for %s rows: mirrors %.1f MB, subscription %.1f MB, ratio %.2f\n", rows, ours / 1e6, theirs / 1e6, ours / theirs }'
	done
	sql "SELECT FROM bifang.ingest_schema('app_lake')"
	set_here 'bifang.worker = off'
	await 'SELECT NOT bool_or(active) FROM pg_replication_slots' "$source"
	wal_of -f "$script" >/dev/null
	began=$(now)
	sql "SELECT FROM bifang.ingest_schema('app_lake')"
	echo "backlog of wide rows: $(since "$began") s"
	set_here 'bifang.worker = on'
	sql 'DROP SCHEMA app_lake CASCADE'
}

# The copier's own memory, without the pages of shared buffers.
large() {
	sql "CREATE SCHEMA shop; CREATE TABLE shop.small (n int PRIMARY KEY); CREATE TABLE shop.large (id bigint, customer int, amount numeric(10,2), at timestamptz);
		INSERT INTO shop.large SELECT g, g % 100003, g % 9973, to_timestamp(1.7e9 + g) FROM (SELECT generate_series(1, ${LARGE_ROWS:-50000000}) AS g) s;
		ALTER TABLE shop.large ADD PRIMARY KEY (id)"
	sql 'VACUUM FREEZE shop.large'
	set_here "max_slot_wal_keep_size = '1GB'"
	lsn=$(sql 'SELECT pg_current_wal_lsn()') peak=0 began=$(now)
	sql "SELECT FROM bifang.mirror_schema('shop', 'shop_lake', 'lake')"
	until [ "$(sql "SELECT bool_and(state = 'following') FROM bifang.mirrors")" = t ]; do
		pid=$(sql "SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang mirror copy'")
		kb=$(awk '/^RssAnon/ { print $2 }' "/proc/${pid:-0}/status" 2>/dev/null)
		peak=$((${kb:-0} > peak ? kb : peak))
		sleep 0.2
	done
	echo "large copy: $(since "$began") s, $((peak / 1024)) MB of memory," \
		"$(sql "SELECT format('%s rows, %s of WAL, slot %s', (SELECT count(*) FROM shop_lake.large), pg_size_pretty(pg_current_wal_lsn() - '$lsn'), min(slot_status)) FROM bifang.mirrors")"
}

# Prints the milliseconds of CPU time that a server has used so far, also in processes that have ended.
cpu_ms() {
	local postmaster
	postmaster=$(head -1 "$1/postmaster.pid")
	# shellcheck disable=SC2046
	cat "/proc/$postmaster/stat" $(pgrep -P "$postmaster" | sed 's|.*|/proc/&/stat|') 2>/dev/null |
		awk -v ticks="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); used += $12 + $13 + $14 + $15 } END { printf "%d", used * 1000 / ticks }'
}

# Prints the least CPU time of both servers in three runs of the statement.
least_cpu_ms() {
	local before
	for _ in 1 2 3; do
		before=$(($(cpu_ms "$data") + $(cpu_ms "$source_data")))
		sql "$1" >/dev/null
		sleep 0.2
		echo $(($(cpu_ms "$data") + $(cpu_ms "$source_data") - before))
	done | sort -n | head -1
}

check() {
	local target checking copying
	set_here 'bifang.worker = off'
	for target in "dbname=$PGDATABASE" "$source"; do
		sql "CREATE SCHEMA checked; CREATE TABLE checked.t (id bigint PRIMARY KEY, customer int, amount numeric(10,2), at timestamptz, note text);
			INSERT INTO checked.t SELECT g, g % 100003, g % 9973, to_timestamp(1.7e9 + g), md5(g::text) FROM generate_series(1, ${CHECK_ROWS:-1000000}) g" "$target"
		sql 'VACUUM FREEZE checked.t' "$target"
	done
	sql "SELECT bifang.mirror_schema('checked', 'local', 'lake'), bifang.mirror_schema('checked', 'remote', 'lake', 'app')" >/dev/null
	for target in local remote; do
		sql "SELECT FROM bifang.ingest_schema('$target')"
		checking=$(least_cpu_ms "SELECT 1 / (1 - count(*)) FROM bifang.verify_mirror('$target.t')")
		copying=$(least_cpu_ms "SELECT bifang.reload_mirror('$target.t')")
		awk -v kind=$target -v a="$checking" -v b="$copying" 'BEGIN { printf "%s mirror: check %d ms, copy %d ms of CPU time, ratio %.2f\n", kind, a, b, a / b }'
		sql "DROP SCHEMA $target CASCADE"
	done
	set_here 'bifang.worker = on'
}

# Prints the CPU time of the mirrors' connections on the source for one statement, of which each gets a round of its own.
source_ms_of() {
	local pids before
	pids=$(sql "SELECT string_agg(format('/proc/%s/schedstat', pid), ' ') FROM pg_stat_activity WHERE application_name ~ '^bifang'" "$source")
	# shellcheck disable=SC2086
	before=$(awk '{ ns += $1 } END { printf "%.0f", ns }' $pids)
	for _ in $(seq "$2"); do
		lsn=$(sql "$1; SELECT pg_current_wal_insert_lsn()" "$source")
		await "SELECT bool_and(applied_lsn >= '$lsn' AND state = 'following') FROM bifang.mirrors"
	done
	# shellcheck disable=SC2086
	awk -v before="$before" -v n="$2" '{ ns += $1 } END { printf "%.1f", (ns - before) / n / 1e6 }' $pids
}

tables() {
	local n few many=
	for n in 3 300; do
		sql "CREATE SCHEMA IF NOT EXISTS many; DO \$\$BEGIN FOR i IN 1 .. $n LOOP
			EXECUTE format('CREATE TABLE IF NOT EXISTS many.t%s (id int PRIMARY KEY, n int, name text, at timestamptz, price numeric(10,2), note text, done bool, owner bigint)', i);
			END LOOP; END\$\$; INSERT INTO many.t1 VALUES (1, 0) ON CONFLICT DO NOTHING; ANALYZE" "$source"
		sql "SELECT FROM bifang.mirror_schema('many', 'many_lake', 'lake', 'app')"
		await "SELECT count(*) FILTER (WHERE state = 'following') = $n FROM bifang.mirrors"
		source_ms_of 'UPDATE many.t1 SET n = n + 1' 2 >/dev/null
		few=$many many=$(source_ms_of 'UPDATE many.t1 SET n = n + 1' "${ROUNDS:-40}")
		echo "$n tables: the source needs $many ms of CPU time for a changed row, and $(source_ms_of 'TRUNCATE many.t2' 5) ms for a TRUNCATE"
	done
	awk -v few="$few" -v many="$many" 'BEGIN { printf "a changed row among 300 tables, to one among 3: ratio %.2f\n", many / few }'
	sql 'DROP SCHEMA many_lake CASCADE'
}

sql "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '$source_host', port '$source_port', dbname '$PGDATABASE');
	CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user '$PGUSER')"
[ $# -gt 0 ] || set -- speed wal check tables large
for part in "$@"; do
	case $part in
		speed) first_copy && backlog && lag ;;
		wal) wal ;;
		large) large ;;
		check) check ;;
		tables) tables ;;
		*) die "unknown part $part" ;;
	esac
done
