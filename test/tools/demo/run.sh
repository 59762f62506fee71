#!/usr/bin/env bash
# make demo: six screens on a private PostgreSQL, with times and sizes that are measured as it goes. It fails if an answer is wrong.
#   ROWS=5000000    the size of the table
#   KEEP=1          leaves the server running, with bifang_rest in front of it
#   PYTHON=PATH     an interpreter with DuckDB or PyIceberg; the default is that of build/engine, else python3
#   SERVER=demo     the server's name for test/tools/server.sh
set -euo pipefail
cd "$(dirname "$0")/../../.."

rows=${ROWS:-5000000}
name=${SERVER:-demo}
python=${PYTHON:-$(command -v build/engine/bin/python || echo python3)}
bold='' faint='' plain=''
[ ! -t 1 ] || bold=$'\033[1m' faint=$'\033[36m' plain=$'\033[0m'

fail() {
	echo "FAILED demo: $*" >&2
	exit 1
}

screen() {
	[ "$1" = 1 ] || [ ! -t 0 ] || [ ! -t 1 ] || read -rp $'\nPress Enter for the next screen. '
	printf '\n%s=== %s of 6: %s ===%s\n' "$bold" "$1" "$2" "$plain"
}

conclude() {
	printf '%s=> %s%s\n' "$bold" "$*" "$plain"
}

# Runs one statement in the demo's session. Sets `answer` to what psql printed, and `ms` to its time.
run() {
	local line
	answer=''
	printf '%s\n\\echo ==done==\n' "$1" >&"${session[1]}"
	while IFS= read -r line <&"${session[0]}" || fail "$1"; do
		case $line in
			==done==) return ;;
			'Time: '*) read -r _ ms _ <<<"$line" ;;
			?*) answer+=${answer:+$'\n'}$line ;;
		esac
	done
}

# The same, for a statement that the user sees. A second argument is a pattern for the lines of the answer to print.
show() {
	printf '\n%s%s%s\n' "$faint" "$1" "$plain"
	run "$1"
	[ -z "$answer" ] || grep -E "${2:-}" <<<"$answer"
}

# Sets `answer` to the bare value of a query without a semicolon.
value() {
	run "$1 \\g (format=unaligned tuples_only=on)"
}

duration() {
	awk -v ms="$1" 'BEGIN { if (ms >= 1000) printf "%.1f s", ms / 1000; else printf ms < 10 ? "%.1f ms" : "%.0f ms", ms }'
}

ratio() {
	awk -v a="$1" -v b="$2" 'BEGIN { printf "%.1f", a / b }'
}

start_server() {
	# The tests' servers have these caches off. Here they have their default sizes.
	test/tools/server.sh start "$name" fresh bifang.worker=on shared_buffers=128MB \
		bifang.aggregate_cache=16MB bifang.predicate_cache=4MB bifang.page_cache=on client_min_messages=warning
	trap finish EXIT
	eval "$(test/tools/server.sh env "$name")"
	directory=$(test/tools/server.sh path "$name")
	coproc session { LC_ALL=C psql -Xq -v ON_ERROR_STOP=1 -P footer=off -c '\timing on' -f -; }
}

finish() {
	if [ "${KEEP:-0}" = 1 ]; then
		printf '\nThe server is still running.\n    test/tools/server.sh psql %s    connects\n    test/tools/server.sh drop %s    removes it\n' "$name" "$name"
		[ -z "${url:-}" ] || echo "Its REST catalog is $url, with the warehouse lake and the credential engine:$password"
	else
		test/tools/server.sh drop "$name"
	fi
}

load() {
	local insert_ms
	screen 1 "Create a table, and load $rows rows"
	echo "Generating orders in an ordinary table, orders_heap ..."
	run "CREATE TABLE orders_heap AS SELECT i::bigint AS id, now() - interval '90 days' * (1 - i / $rows.0) AS ordered_at,
		(random() * 100000)::int AS customer, (ARRAY['US', 'CN', 'DE', 'BR', 'IN'])[1 + floor(5 * random() ^ 2)] AS country,
		(ARRAY['shipped', 'paid', 'returned'])[1 + floor(3 * random() ^ 4)] AS status, (500 * random() ^ 3)::numeric(10,2) AS amount
		FROM generate_series(1, $rows) i;"
	run "ALTER TABLE orders_heap ADD PRIMARY KEY (id);"
	run "VACUUM (ANALYZE) orders_heap;"
	show "CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$directory/lake');
CREATE TABLE orders (id bigint PRIMARY KEY, ordered_at timestamptz, customer int,
    country text, status text, amount numeric(10,2)) USING bifang;"
	show "INSERT INTO orders SELECT * FROM orders_heap;"
	insert_ms=$ms
	show "SELECT bifang.flush('orders') IS NOT NULL AS flushed;"
	conclude "The load took $(duration "$insert_ms"), and the flush $(duration "$ms"). The rows are Parquet files of an Iceberg table."
}

compare() {
	local query="SELECT country, count(*), sum(amount) FROM TABLE GROUP BY country ORDER BY 3 DESC;" heap_ms heap_answer
	screen 2 "One aggregate on the heap and on the lake"
	# Both queries are timed on their second run, and neither gets a result from a cache.
	run "SET bifang.aggregate_cache = 0; ${query/TABLE/orders_heap} ${query/TABLE/orders}"
	show "${query/TABLE/orders_heap}"
	heap_ms=$ms heap_answer=$answer
	show "${query/TABLE/orders}"
	[ "$answer" = "$heap_answer" ] || fail "the heap and the lake differ"
	conclude "The heap took $(duration "$heap_ms"), and the lake $(duration "$ms"): $(ratio "$heap_ms" "$ms") times as fast."
	value "SELECT format('The rows take %s in the heap, and %s in the lake. The primary keys take %s and %s.',
		pg_size_pretty(pg_table_size('orders_heap')), pg_size_pretty(parquet_bytes + metadata_bytes), pg_size_pretty(pg_indexes_size('orders_heap')),
		pg_size_pretty(pg_total_relation_size('bifang.key_block') + pg_total_relation_size('bifang.key_entry'))) FROM bifang.tables"
	conclude "$answer"
	run "RESET bifang.aggregate_cache;"
}

change() {
	local insert_ms upsert_ms
	screen 3 "An insert and an upsert are visible at once"
	show "INSERT INTO orders VALUES ($((rows + 1)), now(), 7, 'DE', 'paid', 19.90);"
	insert_ms=$ms
	show "INSERT INTO orders VALUES (42, now(), 7, 'DE', 'refunded', 0)
    ON CONFLICT (id) DO UPDATE SET status = excluded.status, amount = excluded.amount;"
	upsert_ms=$ms
	show "SELECT id, status, amount FROM orders WHERE id IN (42, $((rows + 1))) ORDER BY id;"
	[[ $answer == *refunded*19.90 ]] || fail "a change is not visible"
	conclude "The insert took $(duration "$insert_ms"), the upsert $(duration "$upsert_ms") and the query $(duration "$ms")."
	echo "Small writes go to a log. A background worker writes them as Parquet later."
}

# docs/reading.md has the same table. Its live segment needs more than 1,024 batches, or the index has no cold section.
manifest() {
	local lookup="FROM journeys WHERE id IN (500, 1500, 10000, 299000)"
	screen 4 "One manifest merges Parquet, offload files and the live log"
	show "CREATE FOREIGN TABLE journeys (id bigint, note text, tier text OPTIONS (meta 'tier'))
    SERVER lake OPTIONS (managed 'true', worker 'off', key_column 'id');"
	echo "Inserting 300,000 rows, with a flush, a commit and an offload in between ..."
	run "CREATE PROCEDURE add_journeys(low int, high int) LANGUAGE sql
			AS 'INSERT INTO journeys SELECT i, md5(i::text) FROM generate_series(low, high) i';
		CALL add_journeys(1, 1000); SELECT bifang.flush('journeys');
		CALL add_journeys(1001, 2000); SELECT bifang.commit('journeys'), bifang.roll('journeys'), bifang.offload('journeys');
		CALL add_journeys(2001, 3000); SELECT bifang.commit('journeys');
		DO 'BEGIN FOR n IN 3001 .. 300000 BY 200 LOOP CALL add_journeys(n, n + 199); END LOOP; END';"
	show "SELECT form, ranges, rows, read_from FROM bifang.resolved_manifest('journeys');"
	[[ $answer == *'data file'*'offload file'*'live tail'* ]] || fail "the manifest lacks a tier"
	conclude "A logical file names rows of the log. It resolves to an offload file or to a live ledger."
	show "EXPLAIN (ANALYZE) SELECT id, note $lookup;" ' (Parquet Files|Offloaded Ledgers|Live Ledgers|Log Read):'
	[[ $answer == *'warm=1 cold=1'* ]] || fail "the plan lacks a search"
	value "SELECT string_agg(tier, ' ' ORDER BY id) $lookup"
	[ "$answer" = 'parquet offload live live' ] || fail "the rows come from: $answer"
	conclude "One scan read all three tiers. These are its lines of the plan, which docs/reading.md explains."
	conclude "In the segment's index, id 299000 took a warm search, and the older id 10000 a cold one."
}

dashboard() {
	local first before times query="SELECT date_trunc('month', ordered_at)::date AS month, count(*), sum(amount) AS revenue
FROM orders WHERE status <> 'returned' GROUP BY 1 ORDER BY 1;"
	screen 5 "A dashboard query gets fast on its third run"
	show "$query"
	first=$ms before=$answer
	run "$query"
	times="$(duration "$first"), $(duration "$ms")"
	run "$query"
	[ "$answer" = "$before" ] || fail "the third run has another answer"
	conclude "Three runs took $times and $(duration "$ms"). There is no view to define or refresh."
	show "INSERT INTO orders VALUES ($((rows + 2)), now(), 8, 'BR', 'paid', 1000000);"
	run "$query"
	[ "$answer" != "$before" ] || fail "the fourth run lacks the new row"
	printf 'The last month of the same query:\n%s\n' "$(tail -1 <<<"$answer")"
	conclude "The fourth run took $(duration "$ms"), and has the new order."
}

# Sets `url`, or fails if the port is taken.
start_catalog() {
	local log=$directory/bifang_rest.log pid
	: >"$log"
	nohup bifang_rest --listen="127.0.0.1:$1" "host='$PGHOST' port=$PGPORT dbname=postgres" >>"$log" 2>&1 </dev/null &
	pid=$!
	until grep -q '^listening on ' "$log"; do
		kill -0 "$pid" 2>/dev/null || return 1
		sleep 0.05
	done
	echo "$pid" >"$directory/bifang_rest.pid"
	url=$(sed -n 's/^listening on //p' "$log")
}

# Sets `answer` to the body that the catalog returns for a path. A fresh machine has neither curl nor Python.
ask_catalog() {
	local catalog
	printf '\n%sGET %s%s\n' "$faint" "$url$1" "$plain"
	exec {catalog}<>"/dev/tcp/127.0.0.1/${url##*:}"
	printf 'GET %s HTTP/1.0\r\nAuthorization: Basic %s\r\n\r\n' "$1" "$(printf %s "engine:$password" | base64)" >&"$catalog"
	answer=$(sed '1,/^\r$/d' <&"$catalog")
	exec {catalog}>&-
}

# Takes an engine's steps: it gets the table's metadata file, and reads only the snapshot that this file names.
read_as_engine() {
	local metadata snapshot
	if [ -n "${url:-}" ]; then
		ask_catalog /v1/lake/namespaces/public/tables/orders
		value "SELECT j->>'metadata-location', j->'metadata'->'current-snapshot-id' FROM CAST(\$body\$$answer\$body\$ AS jsonb) j"
	else
		run "SELECT bifang.flush('orders');"
		value "SELECT metadata_location, snapshot_id FROM bifang.tables, bifang.refs('orders') WHERE table_name = 'orders' AND name = 'main'"
	fi
	IFS='|' read -r metadata snapshot <<<"$answer"
	printf '  metadata-location: %s\n  current-snapshot-id: %s\n' "$metadata" "$snapshot"
	run "\\set metadata '$metadata'"
	show "CREATE FOREIGN TABLE snapshot (id bigint, status text, tier text OPTIONS (meta 'tier')) SERVER lake
    OPTIONS (as_of_snapshot '$snapshot', location :'metadata');"
	show "SELECT count(*), max(id), max(status) FILTER (WHERE id = $((rows + 3))) AS status, tier FROM snapshot GROUP BY tier;"
	[[ ${answer// /} == *$'\n'"$((rows + 3))|$((rows + 3))|newest|parquet" ]] || fail "the snapshot lacks a row"
	conclude "The snapshot's Parquet files have all $((rows + 3)) rows, with the order that was just inserted."
}

read_with() {
	local printed count newest status
	printed=$(PASSWORD=$password "$python" test/tools/demo/engine.py "$url")
	printf '\nIn %s:\n%s%s%s\n' "$1" "$faint" "${printed%$'\n'*}" "$plain"
	read -r count newest status ms <<<"${printed##*$'\n'}"
	[ "$count $newest $status" = "$((rows + 3)) $((rows + 3)) newest" ] || fail "$1 has $count rows, and the last is $newest, $status"
	conclude "In $(duration "$ms"), $1 has read $count rows from the Parquet files, with order $newest, '$status'."
}

share() {
	local engine=''
	screen 6 "Other engines get the newest row"
	if command -v bifang_rest >/dev/null; then
		password=$(od -An -N12 -tx1 /dev/urandom | tr -d ' \n')
		printf 'local all engine scram-sha-256\nlocal all all trust\n' >"$(test/tools/server.sh data "$name")/pg_hba.conf"
		run "CREATE ROLE engine LOGIN PASSWORD '$password'; GRANT SELECT ON orders TO engine; SELECT pg_reload_conf();"
		{ [ "${KEEP:-0}" = 1 ] && start_catalog 8181; } || start_catalog 0 || fail "$(cat "$directory/bifang_rest.log")"
		echo "bifang_rest serves the database as an Iceberg REST catalog, at $url."
		engine=$(! command -v "$python" >/dev/null || "$python" test/tools/demo/engine.py)
	else
		echo "The REST catalog is not built, because the headers of libmicrohttpd or GnuTLS are missing."
	fi
	[ -n "$engine" ] || echo "The demo takes the steps of an engine itself: it finds the current snapshot, and reads its files."
	show "INSERT INTO orders VALUES ($((rows + 3)), now(), 9, 'IN', 'newest', 5);"
	if [ -n "$engine" ]; then
		read_with "$engine"
		return
	fi
	read_as_engine
	[ -n "${url:-}" ] || return 0
	printf '\nTo see a real engine here, install PyIceberg:\n'
	echo "    sudo apt-get install python3-venv"
	echo "    python3 -m venv build/engine && build/engine/bin/pip install 'pyiceberg[pyarrow]' && make demo"
}

[[ $rows =~ ^[1-9][0-9]{5,8}$ ]] || fail "ROWS must be a number from 100000 to 999999999"
start_server
load
compare
change
manifest
dashboard
share
printf '\nNext: docs/getting-started.md. To try your own queries on this table: make demo KEEP=1\n'
