#!/bin/bash
# make bench-json: queries on members of jsonb documents beside DuckDB, and their load, size and whole reads beside release 0.4.
# The arguments go to json_run.py (see --help):
#   KEEP=1 test/bench/json.sh --only regular:1,5 --parts columns --timeout 3
#
#   ROWS=2000000   documents of each kind
#   KEEP=1         keeps the servers' tables for the next run, which has the build that is staged then
#   CACHE=/var/tmp/bifang-json   holds the documents, DuckDB's files and the build of the release, for all checkouts
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

cache=${CACHE:-/var/tmp/bifang-json}
rows=${ROWS:-2000000}
release=$cache/release-0.4
# Checkouts share the release's tree, so each has a server of its own there.
old=json_$(cksum <<<"$OUT" | cut -d' ' -f1)
python=$cache/venv/bin/python
umask 022
mkdir -p "$cache"

"$python" -c 'import duckdb, psycopg' 2>/dev/null || {
	python3 -m venv "$cache/venv" && "$cache/venv/bin/pip" install -q --disable-pip-version-check duckdb==2.0.1 'psycopg[binary]'
} || {
	echo "SKIPPED: JSON documents: DuckDB cannot be installed from PyPI"
	exit 0
}

build_release() {
	[ ! -e "$release/built${PG:-}" ] || return 0
	mkdir -p "$release"
	git archive "$(sed -n 's/^0\.4 //p' test/upgrade/releases)" | tar -xf - -C "$release" &&
		CHECKED='' CCACHE_BASEDIR=$cache "$release/test/stage.sh" >&2 && touch "$release/built${PG:-}"
}

# A kept server is stopped between runs, so that it starts with the newest library.
start() {
	local script=$1 name=$2 fresh=fresh
	if [ -n "${KEEP:-}" ]; then
		fresh=
		"$script" stop "$name"
	fi
	"$script" start "$name" $fresh jit=on shared_buffers=128MB
}

finish() {
	local how=drop
	[ -z "${KEEP:-}" ] || how=stop
	test/tools/server.sh $how json
	[ -z "${RELEASE_SERVER:-}" ] || "$release/test/server.sh" $how "$old"
}

needs=$("$python" -B test/bench/json_run.py --needs "$@") || exit 2
case $needs in
	usage*) echo "$needs" && exit 0 ;;
esac
trap finish EXIT
if [ "$needs" = release ]; then
	build_release || die "release 0.4 does not build"
	start "$release/test/server.sh" "$old" || exit 1
	RELEASE_SERVER=$(eval "$("$release/test/server.sh" env "$old")" && echo "$PGPORT:$PGHOST:$("$release/test/server.sh" path "$old")")
fi
start test/tools/server.sh json || exit 1
eval "$(test/tools/server.sh env json)"
"$python" -B test/bench/json_run.py --directory "$(test/tools/server.sh path json)" --release "${RELEASE_SERVER:-}" --cache "$cache" --rows "$rows" "$@"
