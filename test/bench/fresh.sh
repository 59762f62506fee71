#!/bin/bash
# Queries of rows that have just arrived: `make bench-fresh`. fresh.py describes the parts. No time makes it fail.
#   PARTS="log busy inserts keyed"
#   ROWS=3000000          log: the rows that come in batches of 1,000
#   SINGLE_ROWS=200000    log: the rows that are committed one by one
#   BASE_ROWS=20000000    busy: the flushed rows
#   RATE=50000            busy: the rows that arrive in a second
#   BUSY_SECONDS=90       busy: for how long they arrive
#   INSERT_ROWS=1000000   inserts: the rows in batches; a fifteenth of them are inserted one by one
#   KEYED_ROWS=200000     keyed: the ROWS of keyed_writes.sh
#   KEEP=1                leaves the server fresh_bench running, with the tables of the last part
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

server=fresh_bench
venv=build/venv/fresh

install_peers() {
	[ -f $venv/installed ] && return
	python3 -m venv $venv && $venv/bin/pip install -q --disable-pip-version-check duckdb chdb 'psycopg[binary]' pytz && touch $venv/installed
}

# A test server has the worker, the result caches and JIT off, and few buffers. This one gets the defaults back.
start_server() {
	test/tools/server.sh start $server fresh &&
		as_server sed -i -E '/^(bifang\.|jit = off|shared_buffers = 64MB)/d' "$(test/tools/server.sh data $server)/postgresql.conf" &&
		test/tools/server.sh restart $server
}

measure() {
	install_peers || die "DuckDB, chdb and psycopg cannot be installed"
	start_server || exit 1
	eval "$(test/tools/server.sh env $server)"
	DO_NOT_TRACK=1 AWS_EC2_METADATA_DISABLED=true $venv/bin/python -B -u test/bench/fresh.py "$1" "$(test/tools/server.sh path $server)"
}

[ -n "${KEEP:-}" ] || trap 'test/tools/server.sh drop $server' EXIT
rc=0
for part in ${PARTS:-log busy inserts keyed}; do
	echo "== $part"
	case $part in
		log | busy | inserts) measure "$part" || rc=1 ;;
		keyed) ROWS=${KEYED_ROWS:-} test/bench/keyed_writes.sh || rc=1 ;;
		*) die "PARTS can name log, busy, inserts and keyed" ;;
	esac
done
exit $rc
