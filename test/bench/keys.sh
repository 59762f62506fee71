#!/bin/bash
# make bench-keys: a lake table with a primary key, beside a heap with one and PyIceberg's upsert. See keys.py.
#   KEYS=10000000   the size of the tables
#   KEEP=1          leaves the server running, and uses its tables again the next time
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

python=${INTEROP_PYTHON:-build/venv/keys/bin/python}
"$python" -c 'import pyiceberg, psycopg2' 2>/dev/null || {
	python3 -m venv build/venv/keys &&
		build/venv/keys/bin/pip install -q --disable-pip-version-check 'pyiceberg[sql-postgres,sql-sqlite,pyarrow,pyiceberg-core]==0.12.*'
} || {
	echo "SKIPPED: primary keys: PyIceberg cannot be installed from PyPI"
	exit 0
}
eval "$(test/tools/server.sh env keys)"
if [ -z "${KEEP:-}" ] || ! psql -Xq -c '' postgres 2>/dev/null; then
	test/tools/server.sh start keys fresh shared_buffers=2GB \
		maintenance_work_mem=256MB max_wal_size=16GB autovacuum=off >/dev/null || exit 1
fi
[ -n "${KEEP:-}" ] || trap 'test/tools/server.sh drop keys' EXIT
"$python" -B test/bench/keys.py "${KEYS:-10000000}" "$@"
