#!/bin/bash
# `make test-all`: the tests that .ci/run leaves out or shortens. They take several hours.
#   test/everything.sh [PATTERN]     only the commands that match, such as 'PG=1[67]'
# Ends with `N passed, N failed, N skipped`, where a command is one test.
cd "$(dirname "$0")/.." || exit 2

commands=(
	'PG=16 CHECKED=1 make test-sql'
	'PG=17 CHECKED=1 make test-sql'
	'PG=18 make test-sql'
	'PG=cassert CHECKED=1 make test-sql'
	'PG=18 CHECKED=1 make tap'
	'CHECKED=1 make stage && QUERIES=104000 test/tap.sh test/tap/t/queries/repeats.pl'
	'export PG=18 CHECKED=1; make stage && QUERIES=104000 test/tap.sh test/tap/t/queries/repeats.pl'
	'CHECKED=1 make stage && QUERIES=50000 test/tap.sh test/tap/t/queries/correlated.pl'
	'export PG=18 CHECKED=1; make stage && QUERIES=50000 test/tap.sh test/tap/t/queries/correlated.pl'
	'CHECKED=1 make stage && BIFANG_MIGRATIONS=500 test/tap.sh test/tap/t/mirrors/random.pl'
	'BIFANG_ALL_ROUNDS=1 make test-sanitized'
	'make test-races'
	'make test-memory'
	'make linters'
	'CHECKED=1 make test-slow'
	'INTEROP_SECONDS=3600 SPARK_SECONDS=600 make test-interop'
	'make stage && TRANSFER_SECONDS=600 STREAM_FLUSHES=300 test/interop.sh transfers stream'
	'make stage && test/interop.sh sql keys trino points logic smith cluster'
	'make test-stores'
	'make test-catalogs'
	'make test-sharing'
	'make test-rest'
	'make test-rest PARTS=together'
	'make test-production'
	'make test-changes'
	'make test-package'
	'make faults'
	'make soak'
	'make mutants'
)
passed=0 failures=() skips=()
log=$(mktemp)
trap 'rm -f "$log"' EXIT
for command in "${commands[@]}"; do
	[[ $command =~ ${1:-.} ]] || continue
	echo "--- $command"
	bash -c "$command" 2>&1 | tee "$log"
	if [ "${PIPESTATUS[0]}" = 0 ]; then
		passed=$((passed + 1))
	elif grep -q '^skipped: PostgreSQL' "$log"; then
		skips+=("SKIPPED $command")
	else
		failures+=("FAILED $command")
	fi
done
printf '%s\n' "${skips[@]}" "${failures[@]}"
echo "$passed passed, ${#failures[@]} failed, ${#skips[@]} skipped"
[ ${#failures[@]} = 0 ]
