#!/bin/bash
# A table of events in each tier against a heap in shared buffers, on one core: tiers.sql says how.
#   ROWS=5000000 TURNS=9 test/bench/tiers.sh
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start bench fresh shared_buffers=3GB max_wal_size=4GB max_parallel_workers_per_gather=0 bifang.log_cache=off >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
"$ROOT/test/tools/server.sh" psql bench -q -v ON_ERROR_STOP=1 -v rows="${ROWS:-5000000}" -v turns="${TURNS:-9}" <"$ROOT/test/bench/tiers.sql"
