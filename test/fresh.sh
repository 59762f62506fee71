#!/bin/bash
# The two commands of README.md on machines that have nothing: in new trees of Debian 12 (PostgreSQL
# 15), 13 (17) and sid (18), as root and as a user with sudo. Needs root and debootstrap; where there
# is none of them, everything counts as skipped.
#   test/fresh.sh [SUITE ...]      default: bookworm trixie sid
#   WHAT="demo test"               the commands, one after the other in one tree; deb makes packages
#   WHO="root sudo"                as whom
#   FRESH=DIR                      where trees are kept, default build/fresh; a tree that is there is
#                                  copied, not made anew
cd "$(dirname "$0")/.." || exit 2
suites=${*:-bookworm trixie sid}
. test/tools/bare_tree.sh
what=${WHAT:-demo test}
who=${WHO:-root sudo}
passed=0 failed=0 skipped=0

result() {
	echo "$2 $1"
	case $2 in
		ok) passed=$((passed + 1)) ;;
		FAILED) failed=$((failed + 1)) ;;
		skipped) skipped=$((skipped + 1)) ;;
	esac
}

# A copy without any package list, as images are; make alone is there.
new_tree() {
	local suite=$1 tree=$2
	rm -rf "$tree"
	cp -a "$trees/$suite" "$tree" && mkdir -p "$tree/srv/bifang" || return 1
	git ls-files -co --exclude-standard -z | tar --null -T - -cf - | tar -xf - -C "$tree/srv/bifang"
	inside "$tree" sh -c 'apt-get update -qq && apt-get install -y -qq make sudo &&
		useradd -m dev && echo "dev ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/dev &&
		chown -R dev: /srv/bifang && rm -rf /var/lib/apt/lists/*' >"$tree.log" 2>&1
}

one() {
	local suite=$1 user=$2 tree=$trees/$1-$2 before=$failed as=() command log
	[ "$user" = root ] || as=(setpriv --reuid=dev --regid=dev --init-groups env HOME=/srv)
	new_tree "$suite" "$tree" || {
		result "$suite, $user: a bare tree ($tree.log)" FAILED
		return
	}
	for command in $what; do
		log=$tree-$command.log
		if inside "$tree" "${as[@]}" make -C /srv/bifang "$command" $([ "$command" != demo ] || echo ROWS=100000) >"$log" 2>&1; then
			result "$suite, $user: make $command$(grep -E '^[0-9]+ passed, ' "$log" | tail -1 | sed 's/^/: /')" ok
		else
			tail -30 "$log"
			result "$suite, $user: make $command ($log)" FAILED
		fi
	done
	[ $failed != "$before" ] || rm -rf "$tree"
}

mkdir -p "$trees"
for suite in $suites; do
	for user in $who; do
		if [ "$(id -u)" != 0 ] || ! command -v debootstrap >/dev/null; then
			result "$suite, $user: make $what (needs root and debootstrap)" skipped
		elif ! bare_tree "$suite"; then
			result "$suite, $user: make $what (no tree to be had, $trees/$suite.log)" skipped
		else
			one "$suite" "$user"
		fi
	done
done
echo "$passed passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
