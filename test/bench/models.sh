#!/bin/bash
# make bench-models: statements that write tables, as dbt's models do, beside DuckDB's COPY. See models.py.
#   ROWS=5000000   TURNS=3   ONLY="upsert update"
#   GROWTH=1 measures ten times the rows too, and compares how the times grow
#   KEEP=1   leaves the server running, and uses it again the next time
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

python=build/venv/load/bin/python
$python -c 'import duckdb, psycopg2' 2>/dev/null || {
	python3 -m venv build/venv/load &&
		build/venv/load/bin/pip install -q --disable-pip-version-check duckdb==1.5.5 psycopg2-binary
} || {
	echo "SKIPPED: models: DuckDB cannot be installed from PyPI"
	exit 0
}
[ -n "${KEEP:-}" ] || trap 'test/tools/server.sh drop models >/dev/null' EXIT
if [ -n "${KEEP:-}" ] && test/tools/server.sh status models >/dev/null; then
	test/tools/server.sh restart models >/dev/null || exit 1
else
	test/tools/server.sh start models fresh jit=on >/dev/null || exit 1
fi
eval "$(test/tools/server.sh env models)"
read -ra only <<<"${ONLY:-}"
$python -B test/bench/models.py "$(test/tools/server.sh path models)" --rows "${ROWS:-5000000}" --turns "${TURNS:-3}" ${GROWTH:+--growth} "${only[@]}"
