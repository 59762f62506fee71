#!/bin/bash
# TAP tests with PostgreSQL::Test: test/tap/t/<feature>/<name>.pl, each with servers of its own.
#   test/tap.sh [test ...]          a test is `mirrors`, `mirrors/locks` or the path of a file
#   TAP_JOBS=4 test/tap.sh          how many run at once; much of their time is waiting
#   TAP_BAIL=1 test/tap.sh          each file ends at its first failure
#   TAP_DIR=name test/tap.sh        works in a directory of that name, for a run beside another one
#   test/tap.sh --main | --slow     the files that test/tap/main.txt or slow.txt lists
#   test/tap.sh --quick             all other files
# They start servers, so they run as the server's user, from copies where that user can go.
. "$(dirname "$0")/lib.sh"

tests=$ROOT/test/tap/t

listed() {
	grep "${@:2}" -Ff <(sed -n 's|^[a-z].*\.pl$|/t/&|p' "$ROOT/test/tap/$1.txt")
}

files_of() {
	local test
	for test; do
		if [ -d "$tests/${test#test/tap/t/}" ]; then
			ls "$tests/${test#test/tap/t/}"/*.pl
		elif [ -f "$tests/${test%.pl}.pl" ]; then
			echo "$tests/${test%.pl}.pl"
		elif [ -f "$test" ]; then
			echo "$test"
		else
			echo "there is no TAP test $test; they are in test/tap/t" >&2
			return 1
		fi
	done
}

# PostgreSQL::Test names logs and data directories after the file alone, so the copy's name includes the feature.
name_of() {
	basename "$(sed -E 's|.*tap/t/([a-z]+)/+|\1_|' <<<"$1")"
}

all=$(ls "$tests"/*/*.pl 2>/dev/null)
case ${1:-} in
	"") files=$all ;;
	--quick) files=$(listed slow -v <<<"$all" | listed main -v) ;;
	--slow | --main) files=$(listed "${1#--}" <<<"$all") ;;
	*) files=$(files_of "$@") || exit 1 ;;
esac
[ -n "$files" ] || {
	echo "no TAP tests"
	exit 1
}
pgxs=$("$PG_CONFIG" --pkglibdir)/pgxs
cppflags="-I$("$PG_CONFIG" --includedir-server) $("$PG_CONFIG" --cppflags)"
# A server that was built without PostgreSQL::Test borrows the system's.
modules=$pgxs/src/test/perl
[ -d "$modules" ] || modules=$(find /usr/lib/postgresql/*/lib/pgxs/src/test/perl -maxdepth 0 | tail -1)
dir=$RUN/${TAP_DIR:-tap}
rm -rf "$dir"
mkdir -p "$dir/tmp"
cp -r "$ROOT/test/tap/." "$dir/"
for f in $files; do cp "$f" "$dir/t/$(name_of "$f")"; done
cp -r "$ROOT/README.md" "$ROOT/docs" "$dir/"
build_programs large_table >/dev/null || die "the tool for large tables cannot be built"
cp "$ROOT/build/core/large_table" "$dir/tmp/"
chmod -R a+rX "$dir"
if [ "$(id -u)" = 0 ]; then chown -R "$SERVER_USER" "$dir"; fi

# The path of a socket is short; PostgreSQL::Test puts it into TMPDIR.
export TMPDIR=${TMPDIR:-$(dirname "$(mktemp -u)")}
export PATH="$PGBIN:$PATH" PG_REGRESS="$pgxs/src/test/regress/pg_regress"
export TESTDATADIR="$dir/tmp" TESTLOGDIR="$dir/tmp/log" TESTDIR="$dir" PGPORT=26543
export BIFANG_LARGE_TABLE="$dir/tmp/large_table" BIFANG_SERVER_CPPFLAGS="$cppflags"
export BIFANG_TEST_DATA="$RUN/data" BIFANG_CORPUS LANG=C.UTF-8

run_one() {
	local name=$1 began=$SECONDS rc
	echo "# $name"
	as_server perl -I "$modules" -I "$dir" ${TAP_BAIL:+-MBail} "$dir/t/$name" 2>&1
	rc=$?
	echo "# $name took $((SECONDS - began)) s"
	[ $rc = 0 ] && touch "$dir/$name.passed" && return
	echo "not ok - $name ended with $rc"
	# The cause of death follows the last test that passed. Starts and stops of servers are left out.
	cat "$dir"/{tmp,tmp_check}/log/"regress_log_${name%.pl}" 2>/dev/null | tac | sed -E '/\) ok [0-9]/Q' | tac |
		grep -vE '^(### |# (Running|(No p|P)ostmaster PID)|waiting for server|server st)' | tail -"${TAIL:-20}" | sed 's/^/# /'
}

for f in $files; do
	while [ "$(jobs -rp | wc -l)" -ge "${TAP_JOBS:-4}" ]; do wait -n; done
	name=$(name_of "$f")
	{
		run_one "$name" >"$dir/$name.out"
		flock "$dir" cat "$dir/$name.out"
	} &
done
wait
for f in $files; do
	[ -e "$dir/$(name_of "$f").passed" ] || exit 1
done
