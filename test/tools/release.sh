#!/bin/bash
# Builds an earlier release from its commit, and prints the directory. The build is kept for the next call.
#   test/tools/release.sh VERSION [TARGET ...]     a version of test/upgrade/releases; the targets are made besides the library
# The exit code is 77 if the commit is not in this checkout.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

commit=$(sed -n "s/^$1 //p" test/upgrade/releases)
[ -n "$commit" ] || die "no release $1 in test/upgrade/releases"
git cat-file -e "$commit^{commit}" 2>/dev/null || exit 77
dir=$RUN/releases/$1 stamp="$commit $("$PG_CONFIG" --version)"
compiler="$(make -s --no-print-directory print-CCACHE print-CC PG_CONFIG="$PG_CONFIG" | xargs)"

# compile FLAGS ARGUMENT...: without optimization, which is three times quicker.
# Releases need make's built-in rules, which our MAKEFLAGS would switch off.
compile() {
	MAKEFLAGS='' make -s -j"${JOBS:-2}" -C "$dir" PG_CONFIG="$PG_CONFIG" CC="$compiler" CCACHE= with_llvm=no PG_CFLAGS="-std=gnu11 -O0 -g0 -w -U_FORTIFY_SOURCE $1" "${@:2}" >&2
}

# Compiles a release's src/pg with today's precompiled headers. A few files clash with those, and are left to the plain build.
compile_with_precompiled() {
	local objects
	mapfile -t objects < <(find "$dir/src/pg" -name '*.c' -printf 'src/pg/%P\n' | sed 's/c$/o/')
	cp "$OUT/pg/build/include/precompiled.h" "$dir/" &&
		compile '' --eval "%.h.gch: %.h; \$(COMPILE.c) -o \$@ \$<" precompiled.h.gch &&
		compile '-include precompiled.h -fpch-preprocess' -k "${objects[@]}"
}

if [ "$(cat "$dir/built" 2>/dev/null)" != "$stamp" ]; then
	rm -rf "$dir"
	mkdir -p "$dir"
	git archive "$commit" | tar -xf - -C "$dir" || exit 1
	compile_with_precompiled 2>"$dir/precompiled.log"
	compile '' all-lib && echo "$stamp" >"$dir/built" || exit 1
fi
[ $# = 1 ] || compile '' "${@:2}" || exit 1
chmod -R a+rX "$dir" && echo "$dir"
