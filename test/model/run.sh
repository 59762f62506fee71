#!/bin/bash
# Checks the lease's model with spin: the protocol has no error, and it has one without each of its rules.
# Ends with `N passed, N failed, N skipped`.
model=$(cd "$(dirname "$0")" && pwd)/lease.pml
if ! command -v spin >/dev/null; then
	echo "SKIPPED the lease's model: spin is not installed (make deps)"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
passed=0 failed=0

# check ERRORS NAME SECOND THIRD BEATS [MACRO]: searches all states of the owner and two more nodes.
check() {
	local macros
	read -ra macros <<<"${6:+-D$6}"
	{ spin -DSECOND="$3" -DTHIRD="$4" -DBEATS="$5" "${macros[@]}" -a "$model" && cc -w -DSAFETY -o pan pan.c && ./pan -m100000; } >out 2>&1
	if grep -q "errors: $1\$" out && [ "$(grep -c 'assertion violated' out)" = "$1" ] && ! grep -q 'depth too small' out; then
		echo "ok $2:$(sed -n 's/^ *\([^ ]* states\), stored.*/ \1/p' out)"
		passed=$((passed + 1))
	else
		echo "FAILED $2"
		head -20 out
		failed=$((failed + 1))
	fi
}

check 0 'a paused owner and two standbys' standby standby 2
check 0 'a standby inherits, although the owner wakes for a beat' standby standby 1 INHERITS
check 0 'a standby and a clone' standby clone 2
check 0 'a clone and its standby' clone clones_standby 2
check 0 'a standby and a backup that is adopted by force' standby restored 2
check 0 'a standby and a node that adopts with release 0.5' standby old 2
check 0 'a standby and an owner with release 0.6' standby clone 2 UNASKED
check 0 'an owner that answers keeps the lease' standby clone 3 PROMPT
check 0 'twins that have met delete no file' twin clone 2
check 1 'without a question, a living owner loses the lease' standby clone 3 'PROMPT -DBREAK_ASK'
check 1 "without the contest, a twin deletes the other's file" twin clone 2 BREAK_CONTEST
check 1 'without exclusive creation, two hold the lease' standby standby 2 BREAK_EXCLUSIVE
check 1 "asking before listing deletes the successor's file" standby clone 2 BREAK_ORDER
check 1 'without the note of streaming, a clone inherits' standby clone 2 BREAK_STREAMED
check 1 'without lines, a standby takes an adopted lease' standby restored 2 BREAK_LINE
echo "$passed passed, $failed failed, 0 skipped"
[ "$failed" = 0 ]
