#!/bin/bash
# Runs the steps of a suite of test/suites.txt, on the extension that `make stage` has built. A failure does not keep the
# other steps from running. The last line is the sum: `N passed, N failed, N skipped`. Full output is in $OUT/test/<step>.log.
#   test/all.sh main|checked|sources|unit|sanitized|fuzz|sql|postgres|threads|server     see the functions of these names
#   test/all.sh tap [ARGUMENT ...]  test/tap.sh, with a sum
#   ONLY="step ..." test/all.sh     some steps
#   WITHOUT="step ..." test/all.sh  all other steps
# The sum counts tests. Builds and lints count only when they fail. A step that could not do anything
# is skipped, and one without any test fails.
. "$(dirname "$0")/lib.sh"
cd "$ROOT" || exit 2

logs=$OUT/test
mkdir -p "$logs"
passed=0 failed=0 skipped=0

count() {
	grep -cE "$1" "$2"
}

# Adds what a step's log tells, in the words of the tool that wrote it.
#   sum      ends with `N passed, N failed, N skipped`
#   regress  pg_regress
#   tap      TAP
#   work     no tests: right or wrong; 77 is skipped
add() {
	local step=$1 kind=$2 rc=1 seconds=0 log=$logs/$1.log p=0 f=0 s=0 line said=
	wanted "$step" || return 0
	read -r rc seconds <"$logs/$step.ended"
	case $kind in
		sum)
			line=$(grep -E '^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$' "$log" | tail -1)
			read -r p f s < <(echo "${line:-0 passed, 0 failed, 0 skipped}" | tr -dc '0-9 ')
			;;
		regress) # "test name ... ok 12 ms", in a later release "ok 1 - name"
			p=$(count '^(test .*\.\.\. ok|ok [0-9]+ )' "$log")
			f=$(count '^(test .*\.\.\. FAILED|not ok [0-9]+ )' "$log")
			;;
		tap)
			s=$(count '^ok .*# (SKIP|skip)|^1\.\.0 # SKIP' "$log")
			p=$(($(count '^ok ' "$log") - $(count '^ok .*# (SKIP|skip)' "$log")))
			f=$(count '^not ok ' "$log")
			;;
		work) case $rc in 0) ;; 77) s=1 ;; *) f=1 ;; esac ;;
	esac
	if [ "$kind" != work ] && [ $((p + f + s)) = 0 ]; then
		echo "$step: no test ran" >>"$log"
		f=1
	fi
	# A step that broke off before it could count is a failure too.
	if [ "$rc" != 0 ] && [ "$rc" != 77 ] && [ "$f" = 0 ]; then f=1; fi
	if [ "$f" = 0 ]; then
		case $kind:$p:$s in
			work:*:0) said=done ;;
			*:0:*) said=skipped ;;
		esac
	fi
	printf '%-16s %5d passed %4d failed %4d skipped %5d s  %s\n' "$step" "$p" "$f" "$s" "$seconds" "$said"
	passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
	[ "$s" = 0 ] || grep -iE '^skip(ped)?[: ]|^ok .*# skip|^1\.\.0 # skip' "$log" | cut -c1-150 | head -20 | sed 's/^/    /'
	if [ "$f" != 0 ]; then
		note_failed "$step" "$log"
		echo "--- the end of $log"
		grep -vE '^ok |\.\.\. ok ' "$log" | tail -"${TAIL:-30}"
		echo "---"
	fi
	return "$rc"
}

wanted() {
	[[ " ${ONLY:-$1} " = *" $1 "* && " ${WITHOUT:-} " != *" $1 "* ]]
}

run() {
	local name=$1 began=$SECONDS
	shift
	wanted "$name" || return 0
	rm -f "$logs/$name.ended"
	"$@" >"$logs/$name.log" 2>&1 </dev/null
	echo "$? $((SECONDS - began))" >"$logs/$name.ended"
}

step() {
	! wanted "$1" || echo "running $1; its output goes to ${logs#"$ROOT"/}/$1.log"
	run "$1" "${@:3}"
	add "$1" "$2"
}

# The staged copy stands for an installation.
installcheck() {
	env -u PG PG_CONFIG="$PGBIN/pg_config" test/regress.sh --installed read_caches read_parquet write_tail
}

make="make --no-print-directory -j${JOBS:-$(nproc)}"

# The steps of a suite run beside each other, because much of their time is waiting.
main() {
	step programs work build_programs unit large_table || return
	run unit build/core/unit &
	{
		run regress test/regress.sh
		run isolation test/isolation.sh
	} &
	step tap tap test/tap.sh --main
	wait
	add unit sum
	for name in regress isolation; do add $name regress; done
}

checked() {
	step objects-pg work test/lint/objects.pl "$OUT/pg"
	step symbols work test/lint/symbols.sh "$OUT/pg/bifang_fdw.so"
	step docs work test/tools/docs.sh check
	{
		run diff test/diff/run.sh
		run regress test/regress.sh
		run installcheck installcheck
		run isolation test/isolation.sh
		run demo env ROWS=100000 SERVER=demo_test KEEP=0 test/tools/demo/run.sh
	} &
	step tap-quick tap test/tap.sh --quick
	wait
	add diff sum
	add demo work
	for name in regress installcheck isolation; do add $name regress; done
}

sources() {
	step core work $make check-core
	grep -s '^SKIPPED' "$logs/core.log"
	# Mutants rot where nobody sees that their lines have moved.
	step mutants-fit work test/mutants/run.pl --check
	step package sum test/tools/package.sh check
	step harness sum test/harness.sh
}

unit() {
	step unit-build work build_programs unit-checked && step unit-all sum build/core/unit-checked
}

sanitized() {
	step sanitized-build work $make build/unit/run && step unit-sanitized sum build/unit/run
}

# --quick has assertions, but no sanitizers.
fuzz() {
	if [ "${1:-}" = --quick ]; then
		step fuzz-build work build_programs fuzz-checked && step fuzz-checked sum build/core/fuzz-checked
	else
		step fuzz-replay sum $make fuzz-replay
	fi
}

tap() {
	step "${TAP_DIR:-tap}" tap test/tap.sh "$@"
}

# What depends most on the server's version: the planner, DDL and logical decoding. Arguments replace its TAP files.
# --quick leaves out the longest files, which other suites run on the default server.
sql() {
	local files=(dml/row_locks queries/{answers,vectors,joins,reruns,run_constants,written_order} mirrors/{single,migrations,source,standby}
		sql/new_sql upgrade/{old_options,versions} feeds/unenforced worker/monitoring security/{authors,everything,catalog_writes})
	case ${1:-} in
		"") files+=(queries/{repeats,stacks,correlated} mirrors/types worker/{pool,pool_faults}) ;;
		--quick) ;;
		*) files=("$@") ;;
	esac
	# The vector engine builds plan nodes, slots and Datums of its own.
	[ "${PG:-}" != cassert ] || files+=(scan/threads queries/{functions,regexes,aggregate_cache,long_numerics,guards})
	{
		run diff test/diff/run.sh
		run regress test/regress.sh
		run isolation test/isolation.sh
	} &
	TAP_JOBS=2 step tap tap test/tap.sh "${files[@]}"
	wait
	add diff sum
	for name in regress isolation; do add $name regress; done
	[ "${PG:-}" != cassert ] || step server-logs work no_complaints
}

# A test may expect a crash, and a damaged or leaked resource is only a WARNING.
no_complaints() {
	! grep -sE '^TRAP: |WARNING: +(problem in alloc set|detected write past chunk end|.* (leak|still referenced))' \
		"$RUN"/servers/*/log "$RUN"/tap/{tmp,tmp_check}/log/*.log | grep .
}

postgres() {
	local mode
	for mode in log vectors isolation; do run "postgres-$mode" test/postgres/run.sh $mode & done
	wait
	for mode in log vectors isolation; do add "postgres-$mode" sum; done
}

no_reports() {
	! cat "$RUN"/reports/* 2>/dev/null
}

# The tests that compare queries with heap twins, with more threads than most machines have cores. Arguments replace the numbers.
threads() {
	local n
	for n in ${*:-3 16}; do
		WORKERS=$n DIFF_SEED=$((n + 1)) DIFF_N=${DIFF_N:-2} run "diff-$n" test/diff/run.sh &
		WORKERS=$n TAP_DIR=tap-workers step "tap-$n" tap test/tap.sh queries/{workers,groups,joins,orders,types}
		wait
		add "diff-$n" sum
	done
}

# Joins, threads and the clients of stores and catalogs, inside a server. ThreadSanitizer has a thread
# of its own, which scan/threads.pl would count. --quick runs only the queries with 3 and 16 workers.
server() {
	local n files=(queries/joins catalogs/rest stores/s3)
	[ "$SANITIZE" = thread ] || files=(queries/joins scan/threads catalogs/{rest,hive_sql})
	rm -f "$RUN"/reports/*
	[ "${1:-}" = --quick ] || TAP_JOBS=2 step "tap-$SANITIZE" tap test/tap.sh "${files[@]}"
	for n in 3 16; do WORKERS=$n step "workers-$n-$SANITIZE" tap test/tap.sh queries/workers; done
	step "reports-$SANITIZE" work no_reports
}

case ${1:-main} in
	main | checked | sources | unit | sanitized | fuzz | tap | sql | server | threads | postgres) "${@:-main}" ;;
	*) die "main, checked, sources, unit, sanitized, fuzz, tap, sql, server, threads or postgres" ;;
esac
tell_failed
echo "$passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ] && [ $((passed + skipped)) -gt 0 ]
