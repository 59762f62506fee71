#!/bin/bash
# Writes to a lake table with a primary key, with their flushes, beside a heap with that key. See keyed_writes.py.
#   ROWS=100000     the rows of each of three rounds in batches of 1,000; smaller statements write fewer
#   KEEP=1          leaves the server running
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

test/tools/server.sh start keyed_writes fresh synchronous_commit=off max_wal_size=8GB checkpoint_timeout=1h \
	autovacuum=off >/dev/null || exit 1
[ -n "${KEEP:-}" ] || trap 'test/tools/server.sh drop keyed_writes >/dev/null' EXIT
eval "$(test/tools/server.sh env keyed_writes)"
python3 -B test/bench/keyed_writes.py "${ROWS:-100000}" "$@"
