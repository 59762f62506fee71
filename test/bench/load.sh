#!/bin/bash
# make bench-load: a Parquet file is loaded until other engines can read it, beside DuckDB's COPY. See load.py.
#   ROWS=5000000   TURNS=5
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

python=build/venv/load/bin/python
$python -c 'import duckdb, psycopg2' 2>/dev/null || {
	python3 -m venv build/venv/load &&
		build/venv/load/bin/pip install -q --disable-pip-version-check duckdb==1.5.5 psycopg2-binary
} || {
	echo "SKIPPED: loading: DuckDB cannot be installed from PyPI"
	exit 0
}
test/tools/server.sh start load fresh >/dev/null || exit 1
trap 'test/tools/server.sh drop load >/dev/null' EXIT
eval "$(test/tools/server.sh env load)"
$python -B test/bench/load.py "$(test/tools/server.sh path load)" "${ROWS:-5000000}" "${TURNS:-5}"
