#!/bin/bash
# make bench-store: Iceberg tables on an S3 endpoint that adds 30 ms to each request, beside DuckDB, Polars and ClickHouse.
#   test/bench/store.sh [counts] [times] [memory]      default: all
#   RUNS=5   SCALE=1   SCAN_GB=10   PEERS (where the engines are installed: build/peers)
# It fails above 5 round trips, the fewest requests of another engine, 1.2 times the needed bytes or 300 MB, and with any warm request.
# It also fails if a cold query takes over 0.8 of the best other time, or a warm one over 1.1 times that on local files.
# Counts do not depend on the machine's load; times need a quiet one.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh
use_java_17

if ! install_engines; then
	echo "SKIPPED: the other engines cannot be installed from PyPI"
	exit 0
fi
# No peer should compile a module inside a timed query.
"$PEERS/store-py/bin/python" -m compileall -qq "$PEERS/store-py/lib"
export DATA=$RUN/bench-store/scale-${SCALE:-1} PYTHONPATH=$ROOT/test/stores:$ROOT/test/bench
"$PEERS/store-py/bin/python" test/bench/store_data.py "${SCALE:-1}" || exit 1
chmod -R a+rX "$RUN/bench-store"
test/tools/server.sh start store fresh work_mem=64MB jit=off >/dev/null || exit 1
trap 'test/tools/server.sh drop store >/dev/null' EXIT
eval "$(test/tools/server.sh env store)"
[ $# -gt 0 ] || set -- counts times memory
"$PEERS/store-py/bin/python" test/bench/store_run.py "$@"
