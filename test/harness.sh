#!/bin/bash
# Tests the runner of suites and .ci/run on a small list of their own, and the Makefile's refusal of unsupported servers.
# Ends with `N passed, N failed, N skipped`.
cd "$(dirname "$0")/.." || exit 2
root=$PWD work=$(mktemp -d) passed=0 failed=0
trap 'rm -rf "$work"' EXIT
unset AGAIN PARTS CI_SECONDS

# is NAME GOT EXPECTED
is() {
	if [ "$2" = "$3" ]; then
		passed=$((passed + 1))
	else
		echo "FAILED $1: got '$2', expected '$3'"
		failed=$((failed + 1))
	fi
}

# Runs a command, and prints its exit code and the suites that really ran.
ran() {
	: >"$work/ran"
	"$@" >"$work/out" 2>&1
	echo "$? $(sort "$work/ran" | xargs)"
}

commit() {
	git add -A && git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false commit -qm test --allow-empty
}

mkdir "$work/objects" && echo "include $root/Makefile" >"$work/objects/Makefile"
for major in 14 20; do
	is "PostgreSQL $major is refused" "$(ran make --no-print-directory -j2 -C "$work/objects" SRC="$root/" MAJORVERSION=$major)" '2 '
	is "$major is refused in one line, before anything is compiled" "$(sed "s/.*supports PostgreSQL.* belongs to $major;.*/refused/" "$work/out")" refused
done

# mktemp's directory is private, like /root, so root's servers need another place.
mkdir -p "$work/private/test" && cp test/lib.sh "$work/private/test"
is 'staging finds a place outside a private checkout' "$(ran bash -ec ". $work/private/test/lib.sh; rm -r \"\$RUN\"")" '0 '

mkdir "$work/tree" && cp --parents -t "$work/tree" .gitignore .ci/run test/test.mk test/tools/suite.sh && cd "$work/tree" || exit 2
# The variables that the real Makefile exports must not part a target's results from those that CI reports.
{ grep '^export ' "$root/Makefile" && echo 'include test/test.mk'; } >Makefile
ln -s /bin/true test/tools/deps.sh
cat >test/suites.txt <<'LIST'
flaky   busy  echo flaky >>../ran; [ ! -e ../hang ] || sleep 600; [ -e ../mended ] && echo '2 passed, 0 failed, 0 skipped'
good    busy  echo good $PARTS >>../ran; echo '3 passed, 0 failed, 1 skipped'
missing peers echo missing >>../ran; exit 77
other   idle  echo other >>../ran; echo '1 passed, 0 failed'
silent  extra true
lying   long  echo '1 passed, 1 failed, 0 skipped'
editing long  echo editing >>../ran; touch edited; echo '1 passed, 0 failed, 0 skipped'
LIST
git init -q . && commit

is 'CI goes on after a failure, and leaves out the extra and the long suites' "$(ran .ci/run)" '1 flaky good missing other'
is 'CI ends with the sum' "$(tail -1 "$work/out")" '4 passed, 1 failed'
touch ../hang
is 'a suite that does not end fails' "$(CI_SECONDS=3 ran .ci/run | cut -c1) $(grep -c '^flaky .* 1 failed' "$work/out")" '1 1'
mv ../hang ../mended
is 'CI resumes with the suites that failed or were skipped' "$(ran .ci/run)" '0 flaky missing'
is 'kept results count' "$(tail -1 "$work/out")" '6 passed, 0 failed'

is 'a target shares its result with CI' "$(ran make good)" '0 '
is 'AGAIN runs a suite anyway' "$(ran make good AGAIN=1)" '0 good'
is 'an unrelated variable keeps the result' "$(UNRELATED=1 ran make good)" '0 '
commit
is 'a new commit has no results' "$(ran make good PARTS=some)" '0 good some'
is 'a part does not count for the whole' "$(ran make good)" '0 good'
echo >>Makefile
is 'a changed file has no results' "$(ran make good)" '0 good'
touch new
is 'a new file has no results' "$(ran make good)" '0 good'
is 'a suite without tests fails' "$(ran make silent)" '2 '
is 'a counted failure fails, whatever the exit code' "$(ran make lying)" '2 '
make editing >/dev/null && rm edited
is 'a run during which the sources changed is not kept' "$(ran make editing)" '0 editing'
rm -rf .git && make good >/dev/null
is 'outside a checkout a suite always runs' "$(ran make good)" '0 good'

echo "$passed passed, $failed failed, 0 skipped"
[ "$failed" = 0 ]
