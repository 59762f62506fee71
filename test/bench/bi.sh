#!/bin/bash
# make bench-bi: web analytics, star joins, TPC-H, TPC-DS, analysts' queries, time series and dashboards, beside DuckDB and ClickHouse.
# The arguments go to bi.py (see --help), which makes the files and tables that the chosen queries need:
#   KEEP=1 test/bench/bi.sh --only tpcds:4,11 --settings stock --runs 3 --timeout 5
#
#   KEEP=1    leaves the server running, and uses it and its tables again the next time
#   BI=growth runs bi_growth.py instead, on ten times the rows, which need 15 GB of disk and 16 GB of memory to make
#   BI=ways   runs bi_ways.py, which compares cursors, prepared statements and sorted views with typed queries
#   BI=cores  runs bi_cores.py, which gives each engine 16 threads
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

venv=build/venv/bi
[ -x $venv/bin/tpchgen-cli ] || {
	python3 -m venv $venv && $venv/bin/pip install -q --disable-pip-version-check duckdb==1.5.5 duckdb-extension-{tpch,tpcds}==1.5.5 \
		chdb 'psycopg[binary]' pyarrow tpchgen-cli
} || {
	echo "SKIPPED: queries of BI tools: DuckDB and ClickHouse cannot be installed from PyPI"
	exit 0
}

if [ -z "${KEEP:-}" ]; then
	trap 'test/tools/server.sh drop bi' EXIT
	test/tools/server.sh start bi fresh jit=on || exit 1
elif ! test/tools/server.sh status bi >/dev/null; then
	test/tools/server.sh start bi jit=on || exit 1
fi
eval "$(test/tools/server.sh env bi)"
$venv/bin/python -B "test/bench/bi${BI:+_$BI}.py" "$(test/tools/server.sh path bi)" "$@"
