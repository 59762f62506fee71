#!/bin/bash
# Upgrades from real releases: each is built from its commit, stores data, and today's code opens it.
#   test/upgrade.sh [VERSION ...]     all of test/upgrade/releases by default; "newest" is the last of them
#   PARTS="programs tap_files"        runs only those files of test/upgrade
# Ends with `N passed, N failed, N skipped`. It needs the git history, and skips a release whose commit is missing.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$ROOT" || exit 2

releases=$RUN/releases
log=$OUT/test/upgrade.log
mkdir -p "$releases" "$(dirname "$log")"

compiler="$(make -s --no-print-directory print-CCACHE print-CC PG_CONFIG="$PG_CONFIG" | xargs)"

# compile DIR FLAGS ARGUMENT...: releases need make's built-in rules, which our MAKEFLAGS would switch off.
compile() {
	MAKEFLAGS='' make -s -j"${JOBS:-2}" -C "$1" PG_CONFIG="$PG_CONFIG" CC="$compiler" CCACHE= with_llvm=no PG_CFLAGS="-std=gnu11 -O0 -g0 -w -U_FORTIFY_SOURCE $2" "${@:3}"
}

# Compiles a release's src/pg with today's precompiled headers. A few files clash with those, and are left to the plain build.
compile_with_precompiled() {
	local objects
	mapfile -t objects < <(find "$1/src/pg" -name '*.c' -printf 'src/pg/%P\n' | sed 's/c$/o/')
	cp "$OUT/pg/build/include/precompiled.h" "$1/" &&
		compile "$1" '' --eval "%.h.gch: %.h; \$(COMPILE.c) -o \$@ \$<" precompiled.h.gch &&
		compile "$1" '-include precompiled.h -fpch-preprocess' -k "${objects[@]}"
}

# Without optimization, which is three times quicker. The build is kept for the next run.
build() {
	local commit=$1 dir=$2
	[ "$(cat "$dir/built" 2>/dev/null)" != "$commit $("$PG_CONFIG" --version)" ] || return 0
	rm -rf "$dir"
	mkdir -p "$dir"
	git archive "$commit" | tar -xf - -C "$dir" || return
	compile_with_precompiled "$dir" >"$dir/precompiled.log" 2>&1
	compile "$dir" '' all-lib &&
		chmod -R a+rX "$dir" && echo "$commit $("$PG_CONFIG" --version)" >"$dir/built"
}

case ${1:-} in
	"") wanted=$(cut -d' ' -f1 test/upgrade/releases) ;;
	newest) wanted=$(tail -1 test/upgrade/releases | cut -d' ' -f1) ;;
	*) wanted=$* ;;
esac
built=() skipped=0
for version in $wanted; do
	commit=$(sed -n "s/^$version //p" test/upgrade/releases)
	[ -n "$commit" ] || die "no release $version in test/upgrade/releases"
	if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
		echo "SKIPPED upgrade from $version: commit $commit is not in this checkout"
		skipped=$((skipped + 1))
		continue
	fi
	build "$commit" "$releases/$version" || die "release $version does not build"
	built+=("$version")
done

: >"$log"
status=0
if [ ${#built[@]} -gt 0 ]; then
	rm -rf "$releases/today" "$releases/upgrade"
	mkdir -p "$releases/today"
	cp "$PGLIB/bifang_fdw.so" bifang_fdw.control "$releases/today/"
	cp -r sql expected "$releases/today/"
	cp -r test/upgrade "$releases/"
	chmod -R a+rX "$releases"
	files=()
	for part in ${PARTS:-}; do files+=("test/upgrade/$part.pl"); done
	[ ${#files[@]} -gt 0 ] || files=(test/upgrade/*.pl)
	BIFANG_RELEASES=$releases BIFANG_VERSIONS="${built[*]}" BIFANG_STAGE=$STAGE \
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
