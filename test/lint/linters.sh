#!/bin/bash
# Runs clang-tidy, ruff, shellcheck and perlcritic on every source file that test/lint/exempt.txt does not list.
#   test/lint/linters.sh [FILE ...]
# Their rules are in .clang-tidy, ruff.toml, .shellcheckrc and .perlcriticrc. `make linters` installs them first.
# With SINCE=<commit>, clang's path analyzer, which takes most of the time, leaves out the files that are as they were then.
# CI takes the commit from test/lint/analyzed.txt.
# Ends with `N passed, N failed, N skipped`, where a file is one test.
cd "$(dirname "$0")/../.." || exit 2
PATH=$PATH:$PWD/build/linters/bin
server_headers=$("${PG_CONFIG:-pg_config}" --includedir-server)
client_headers=$("${PG_CONFIG:-pg_config}" --includedir)

new_files() {
	{ git ls-files -co --exclude-standard 2>/dev/null || find . -path ./build -prune -o -type f -printf '%P\n'; } |
		grep -E '\.(c|h|py|sh|pl|pm)$' | grep -vxFf test/lint/exempt.txt
}

tidy() {
	local flags=(-x c -std=gnu2x -D_GNU_SOURCE -Isrc -Itest -Wno-unused-function) checks=()

	case $1 in
		src/pg/* | test/tap/calls.c)
			flags+=(-isystem "$server_headers" -isystem "$client_headers")
			flags+=(-DUSE_ASSERT_CHECKING -include postgres.h)
			;;
		src/rest/program/*) flags+=(-isystem "$client_headers") ;;
	esac
	if [ -n "$SINCE" ] && git cat-file blob "$SINCE:$1" 2>/dev/null | cmp -s - "$1"; then
		checks=('--checks=-clang-analyzer-*')
	fi
	# With assertions the analyzer knows what the code may rely on. Its default budget of 225,000 states
	# for a function would take a third of a CI run. Huge pages make clang-tidy faster.
	GLIBC_TUNABLES=glibc.malloc.hugetlb=1 clang-tidy --quiet "${checks[@]}" "$1" -- "${flags[@]}" -DBF_DEBUG -Xclang -analyzer-config -Xclang max-nodes=40000
}

# lint FILE ...: takes one file, or several Perl files. If several fail together, each is judged alone.
lint() {
	local said file

	if said=$(case $1 in
		*.[ch]) tidy "$1" ;;
		*.py) ruff check --quiet --no-cache "$1" ;;
		*.sh) shellcheck "$1" ;;
		*.p[lm]) perlcritic --quiet --profile .perlcriticrc "$@" ;;
	esac 2>&1); then
		printf 'ok %s\n' "$@"
	elif (($# > 1)); then
		for file; do lint "$file"; done
	else
		printf 'FAIL %s\n%s\n' "$1" "$said"
	fi
}

# in_batches SIZE: lints the files that the standard input names.
in_batches() {
	grep . | xargs -r -d '\n' -n "$1" -P "${JOBS:-2}" bash -c 'lint "$@"' -
}

export -f tidy lint
export server_headers client_headers SINCE=${SINCE:-}
files=$(if [ $# = 0 ]; then new_files; else printf '%s\n' "$@"; fi | while read -r file; do
	[ ! -e "$file" ] || echo "$file"
done)
# perlcritic takes as long to start as to read a file.
results=$(
	grep '\.p[lm]$' <<<"$files" | in_batches 20
	grep -v '\.p[lm]$' <<<"$files" | in_batches 1
)
failed=$(grep -c '^FAIL ' <<<"$results")
grep -v '^ok ' <<<"$results"
echo "$(grep -c '^ok ' <<<"$results") passed, $failed failed, 0 skipped"
[ "$failed" = 0 ]
