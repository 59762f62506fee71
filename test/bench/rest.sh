#!/bin/bash
# make bench-rest: fresh loads through bifang_rest, on local files and on an S3 endpoint that adds 30 ms to each request. See rest.py.
#   test/bench/rest.sh [load] [crowd] [writers] [memory] [hour]      default: all
#   LOADS=3600 (of the hour)   INTERVAL=1 (seconds between them)   WRITE_SECONDS=60   TABLES=1000   STORES="local s3"   WORKLOADS="inserts upserts"
# It fails if a figure misses its target. Counts do not depend on the machine's load; latencies and rates need a quiet one.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

if [ ! -x "$PGBIN/bifang_rest" ]; then
	echo "SKIPPED: bifang_rest is not built"
	exit 0
fi
[ $# -gt 0 ] || set -- load crowd writers memory hour
PATH=$PGBIN:$PATH exec python3 -u test/bench/rest.py "$@"
