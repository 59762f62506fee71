#!/bin/bash
# test/interop.sh dbt: dbt builds and swaps a lake table three times, with and without option managed.
# dbt-postgres has no materialization for foreign tables, so the project in dbt/ has one.
#   DBT=path    an installed dbt; by default one is installed into build/dbt
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

dbt=${DBT:-$ROOT/build/dbt/bin/dbt}
if [ ! -x "$dbt" ]; then
	# Later versions download a program while they are installed.
	python3 -m venv build/dbt && build/dbt/bin/pip install -q 'dbt-core==1.9.*' 'dbt-postgres==1.9.*' || exit 1
fi
work=$(mktemp -d -t bifang-dbt.XXXXXXXX)
test/server.sh start dbt fresh || exit 1
trap 'test/server.sh drop dbt; rm -rf "$work"' EXIT
eval "$(test/server.sh env dbt)"
export DBT_SEND_ANONYMOUS_USAGE_STATS=false DO_NOT_TRACK=1
cp -r test/interop/dbt/. "$work"
sql() {
	test/server.sh psql dbt -qAt -v ON_ERROR_STOP=1 -c "$1"
}
sql "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw" || exit 1

passed=0 failed=0
expect() { # query, result
	local got
	got=$(sql "$1")
	if [ "$got" = "$2" ]; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1))
		echo "$1: expected $2, got $got"
	fi
}
for run in 1 2 3; do
	"$dbt" --quiet run --project-dir "$work" --profiles-dir "$work" --vars "run: $run" || exit 1
	expect "SELECT array_agg(run) FROM bound" "{$run}"
	expect "SELECT array_agg(run) FROM managed" "{$run}"
done
expect "SELECT array_agg(table_name) FROM bifang.tables WHERE table_name LIKE 'managed%'" "{managed}"
echo "$passed passed, $failed failed, 0 skipped"
[ $failed = 0 ]
