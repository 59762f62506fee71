#!/bin/bash
# Runs the suites of test/suites.txt, and keeps their results in build/results.
#   test/tools/suite.sh run NAME          runs a suite, unless it has passed with these sources and settings; AGAIN=1 runs it anyway
#   test/tools/suite.sh list [LANE ...]   prints the names of all suites, or of those in some lanes; `ci` is the lanes of .ci/run
#   test/tools/suite.sh help LANE ...     prints NAME|DESCRIPTION for each
#   test/tools/suite.sh report [LANE ...] sums up the results, and fails unless each suite has passed or was skipped
cd "$(dirname "$0")/../.." || exit 2
# A suite's own calls of make are independent of the make that has started the suite.
unset MAKEFLAGS MFLAGS MAKELEVEL MAKEOVERRIDES

help() {
	awk -v lanes=" $* " '
		/^# / { about = substr($0, 3) }
		/^[a-z]/ && (lanes == "  " || index(lanes, " " $2 " ") || (lanes ~ / ci / && $2 != "long" && $2 != "extra")) { print $1 "|" about }' test/suites.txt
}

list() {
	help "$@" | cut -d'|' -f1
}

# Prints the variables of the environment that the tests mention, such as PG or PARTS. They may change what a suite runs.
settings() {
	local name
	compgen -e | grep -vxE '_|AGAIN|CCACHE.*|CI|CI_SECONDS|HOME|JOBS|OLDPWD|PATH|PWD|SHELL|SHLVL|TAP_JOBS|TERM|USER' |
		git grep -Ihow -Ff - -- Makefile test ':!test/data' ':!test/fuzz/seeds' | sort -u | while read -r name; do
		[ -z "${!name}" ] || echo "$name=${!name}"
	done
}

is_checkout() {
	[ -e .git ] && git rev-parse HEAD >/dev/null 2>&1
}

# Prints the directory of the results. Its name has the commit, and a digest of uncommitted changes, settings and the server's version.
results_directory() {
	local digest
	is_checkout || { echo build/results/latest && return; }
	digest=$({
		git diff --no-ext-diff --binary HEAD
		git ls-files -oz --exclude-standard | xargs -0r sha256sum
		settings
		"${PG_CONFIG:-pg_config}" --version
	} 2>&1 | sha256sum)
	echo "build/results/$(git rev-parse --short=12 HEAD)-${digest:0:12}"
}

staged() {
	test/tools/stage.sh && "$@"
}

checked() {
	CHECKED=1 staged "$@"
}

# judge LOG STATUS: prints `passed`, `failed` or `skipped`, and the three counts of the log's last sum.
judge() {
	local passed failed skipped
	read -r passed failed skipped < <(grep -aE '^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$' "$1" | tail -1 | tr -dc '0-9 ')
	if (($2 == 77 || ($2 == 0 && passed + failed == 0 && skipped > 0))); then
		echo "skipped 0 0 ${skipped:-1}"
	elif (($2 == 0 && failed == 0 && passed > 0)); then
		echo "passed $passed 0 ${skipped:-0}"
	else
		echo "failed ${passed:-0} $((failed > 0 ? failed : 1)) ${skipped:-0}"
	fi
}

run() {
	local name=$1 command dir status outcome passed failed skipped
	command=$(awk -v name="$name" '/^[a-z]/ && $1 == name { sub(/^[^ ]+ +[^ ]+ +/, ""); print }' test/suites.txt)
	[ -n "$command" ] || { echo "test/suites.txt has no suite $name" >&2 && return 2; }
	test/tools/deps.sh || return
	dir=$(results_directory)
	if [ -z "$AGAIN" ] && is_checkout && grep -qs '^passed ' "$dir/$name"; then
		read -r outcome passed failed skipped _ <"$dir/$name"
		echo "$name has passed with these sources and settings; see $dir/$name.log. AGAIN=1 runs it again."
		echo "$passed passed, $failed failed, $skipped skipped"
		return
	fi
	mkdir -p "$dir" && rm -f "$dir/$name" || return
	export -f staged checked
	bash -c "$command" </dev/null 2>&1 | tee "$dir/$name.log"
	status=${PIPESTATUS[0]}
	outcome=$(judge "$dir/$name.log" "$status")
	if [ "$(results_directory)" = "$dir" ]; then
		echo "$outcome $SECONDS" >"$dir/$name"
	else
		echo "The result of $name is not kept, because the sources changed during the run:" && git status --short
	fi
	[ "${outcome%% *}" != failed ]
}

# Repeats a log's failures with their indented diagnostics, or else its end.
show_failures() {
	awk '!/^    / { shows = /^FAIL(ED)? / } shows' "$1" | head -60 | grep -a '' || tail -15 "$1" | sed 's/^/    /'
}

report() {
	local dir name outcome p f s seconds passed=0 failed=0 skipped=0 failures=()
	dir=$(results_directory)
	echo "Results in $dir, with these variables set: $(settings | cut -d= -f1 | xargs)"
	for name in $(list "$@"); do
		outcome='not run' p=0 f=1 s=0 seconds=0
		[ ! -e "$dir/$name.log" ] || outcome=unfinished
		[ ! -s "$dir/$name" ] || read -r outcome p f s seconds <"$dir/$name"
		printf '%-22s %-10s %6d passed %4d failed %4d skipped %5d s\n' "$name" "$outcome" "$p" "$f" "$s" "$seconds"
		grep -asE '^(SKIPPED|skipped: )' "$dir/$name.log" | sed 's/^/    /'
		passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
		((f == 0)) || [ "$outcome" = 'not run' ] || failures+=("$name")
	done
	for name in "${failures[@]}"; do
		echo "FAILED $name: see $dir/$name.log"
		show_failures "$dir/$name.log"
	done
	echo "$skipped skipped"
	echo "$passed passed, $failed failed"
	((failed == 0 && passed > 0))
}

case $1 in
	run | list | help | report) "$@" ;;
	*) echo "usage: test/tools/suite.sh run NAME | list [LANE ...] | help LANE ... | report [LANE ...]" >&2 && exit 2 ;;
esac
