#!/bin/bash
# Queries on one large CSV file, by us and by DuckDB in turn. csv_scan.py says how, and fails if a target is missed.
#   MEGABYTES=1000 RUNS=3 test/bench/csv.sh
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

venv=build/venv/bench
[ -x $venv/bin/pip ] || python3 -m venv $venv || die "no virtual environment can be made"
$venv/bin/pip install -q --disable-pip-version-check duckdb 'psycopg[binary]' || die "duckdb and psycopg cannot be installed"
test/tools/server.sh start bench fresh >/dev/null || exit 1
trap 'test/tools/server.sh drop bench >/dev/null' EXIT
eval "$(test/tools/server.sh env bench)"
$venv/bin/python -B test/bench/csv_scan.py "$(test/tools/server.sh path bench)/orders.csv" "${MEGABYTES:-1000}" "${RUNS:-3}"
