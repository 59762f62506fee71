#!/bin/bash
# Upgrades from real releases: each is built from its commit, stores data, and today's code opens it.
#   test/upgrade.sh [VERSION ...]     all of test/upgrade/releases by default; "newest" is the last of them
#   PARTS="objects manual"           runs only those files of test/upgrade
# Ends with `N passed, N failed, N skipped`. It needs the git history, and skips a release whose commit is missing.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$ROOT" || exit 2

releases=$RUN/releases
log=$OUT/test/upgrade.log
mkdir -p "$releases" "$(dirname "$log")"

last=$(tail -1 test/upgrade/releases | cut -d' ' -f1)
wanted=${*:-$(cut -d' ' -f1 test/upgrade/releases)}
built=() skipped=0
for version in ${wanted/newest/$last}; do
	test/tools/release.sh "$version" >/dev/null
	case $? in
		0) built+=("$version") ;;
		77)
			echo "SKIPPED upgrade from $version: its commit is not in this checkout"
			skipped=$((skipped + 1))
			;;
		*) die "release $version does not build" ;;
	esac
done

: >"$log"
status=0
if [ ${#built[@]} -gt 0 ]; then
	rm -rf "$releases/today"
	mkdir -p "$releases/today"
	cp "$PGLIB/bifang_fdw.so" bifang_fdw.control "$releases/today/"
	cp -r sql "$releases/today/"
	chmod -R a+rX "$releases"
	files=()
	for part in ${PARTS:-}; do files+=("test/upgrade/$part.pl"); done
	[ ${#files[@]} -gt 0 ] || files=(test/upgrade/*.pl)
	BIFANG_RELEASES=$releases BIFANG_VERSIONS="${built[*]}" BIFANG_LAST_VERSION=$last BIFANG_STAGE=$STAGE \
		TAP_DIR=tap-upgrade test/tap.sh "${files[@]}" >"$log" 2>&1 || status=1
fi
skips=$(grep -cE '^ok .*# skip|^1\.\.0 # SKIP' "$log")
passed=$(grep '^ok ' "$log" | grep -vc '# skip')
failed=$(grep -c '^not ok ' "$log")
[ $status = 0 ] || grep -A12 '^not ok ' "$log" | grep -v '^ok ' | head -"${TAIL:-80}"
[ $status = 0 ] || [ "$failed" != 0 ] || failed=1
[ "$failed" = 0 ] || note_failed upgrade "$log"
tell_failed
echo "$passed passed, $failed failed, $((skipped + skips)) skipped"
[ "$failed" = 0 ]
