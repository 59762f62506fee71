#!/bin/bash
# Refreshes of a dashboard over a growing table: `make bench-dashboard`. dashboard.py says how.
#   DAYS=100 test/bench/dashboard.sh      a day has a million rows
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

venv=build/venv/bench
[ -x $venv/bin/pip ] || python3 -m venv $venv || die "no virtual environment can be made"
$venv/bin/pip install -q --disable-pip-version-check duckdb 'psycopg[binary]' pytz || die "duckdb and psycopg cannot be installed"
test/tools/server.sh start bench fresh bifang.worker=on bifang.aggregate_cache=16MB timezone=UTC >/dev/null || exit 1
trap 'test/tools/server.sh drop bench >/dev/null' EXIT
eval "$(test/tools/server.sh env bench)"
$venv/bin/python -B test/bench/dashboard.py "${DAYS:-100}"
