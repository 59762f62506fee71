#!/bin/bash
# What a statement costs among many tables, compared with one among ten:
#   TABLES=1000 HISTORY=60 test/bench/many_tables.sh
# Each table has the history of HISTORY flushes of one row, as a copy of one table's directory. Prints the backend's CPU time for
# a one-row INSERT and for SELECT sum(v), the tables in turn, and its memory. Ends with 1 when a ratio is above 1.5.
. "$(dirname "$0")/../lib.sh"

tables=${TABLES:-1000}
statements=${STATEMENTS:-2000}
"$ROOT/test/tools/server.sh" start many fresh >/dev/null || exit 1
eval "$("$ROOT/test/tools/server.sh" env many)"
trap '"$ROOT/test/tools/server.sh" drop many >/dev/null' EXIT
export PGOPTIONS='-c client_min_messages=error -c synchronous_commit=off'
sql() { "$PGBIN/psql" -X -A -t -q -U postgres -d postgres -v ON_ERROR_STOP=1; }
query() { sql <<<"$1"; }

query "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
	CREATE FOREIGN TABLE model (v int) SERVER lake" || exit 1
for ((i = 0; i < ${HISTORY:-60}; i++)); do echo "INSERT INTO model VALUES ($i); SELECT bifang.flush('model');"; done | sql >/dev/null || exit 1
metadata=$(query "SELECT metadata_location FROM bifang.tables")
metadata=${metadata#file://}
model=${metadata%/metadata/*}
uuid=$(head -1 "$model/_table")

# A copy keeps the recorded location, as a table does that was moved. Its rows are all in Parquet, so it needs no ledger.
for ((i = 1; i <= tables; i++)); do
	copy=$model-$i
	mkdir -p "$copy/metadata"
	cp -al "$model/data" "$copy/"
	cp -al "$model"/metadata/*.avro "$copy/metadata/"
	sed "s/$uuid/$(printf %08d "$i")${uuid:8}/" "$metadata" >"$copy/metadata/${metadata##*/}"
	chown --reference="$model" "$copy" "$copy/metadata" "$copy/metadata/${metadata##*/}"
	echo "SELECT bifang.register_table('lake', 'public', 't$i', '$copy/metadata/${metadata##*/}');
		CREATE FOREIGN TABLE t$i (v int) SERVER lake OPTIONS (namespace 'public', table 't$i');"
done | sql >/dev/null || exit 1

# Prints microseconds for each statement, after a round that fills the caches, and the backend's megabytes.
measure() {
	local statement=$1 among=$2 i
	local cpu="SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::bigint / 1000"
	{
		echo '\o /dev/null'
		for ((i = 0; i < among; i++)); do echo "${statement/@/t$((i + 1))};"; done
		echo "$cpu AS began \\gset"
		for ((i = 0; i < statements; i++)); do echo "${statement/@/t$((i % among + 1))};"; done
		echo '\o'
		echo "SELECT (($cpu) - :began) / $statements || ' ' ||
			substring(pg_read_file('/proc/self/status') FROM 'RssAnon:\\s*(\\d+)')::int / 1024;"
	} | sql
}

echo "metadata of a table: $(($(stat -c %s "$metadata") / 1000)) kB"
status=0
for statement in 'SELECT sum(v) FROM @' 'INSERT INTO @ VALUES (1)'; do
	read -r few _ < <(measure "$statement" 10) || exit 1
	read -r many megabytes < <(measure "$statement" "$tables") || exit 1
	ratio=$((many * 100 / few))
	printf '%s: %d us among 10, %d us among %d, ratio %d.%02d, %d MB\n' "${statement/@/t}" "$few" "$many" "$tables" $((ratio / 100)) $((ratio % 100)) "$megabytes"
	[ "$ratio" -le 150 ] || status=1
done
exit $status
