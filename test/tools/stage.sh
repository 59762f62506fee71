#!/bin/bash
# Builds the extension out of the source tree and installs it into a private copy of the server, so
# that nothing of the system changes. The copy works because PostgreSQL finds its files relative to
# its own programs. Safe to call from several shells at once.
#   test/tools/stage.sh [objects|core]     only compiles: everything, or the core
set -e
. "$(dirname "$0")/../lib.sh"

# Counts make's lines `compiling FILE`, and passes other lines on. A terminal shows each file, and a log the first and every fiftieth.
show_progress() {
	local line n=0 all
	all=$(find "$ROOT/src" -name '*.c' | wc -l)
	while IFS= read -r line; do
		if [[ $line != "compiling "* ]]; then
			echo "$line"
			continue
		fi
		n=$((n + 1))
		if [ -t 1 ]; then
			printf '\r\033[K[%d of at most %d] %s' "$n" "$all" "$line"
		elif ((n == 1 || n % 50 == 0)); then
			echo "[$n of at most $all] $line"
		fi
	done
	[ ! -t 1 ] || printf '\r\033[K'
}

exec 9>"$RUN/stage.lock"
flock 9

# With CHECKED the assertions of both worlds are compiled in; the server has what they call. A warning
# is a failure then, and -O1 saves a third of the time.
objects=$OUT/pg flags=
[ -z "$CHECKED" ] || flags="-DUSE_ASSERT_CHECKING -DBF_DEBUG -Werror -O1"
if [ -n "${SANITIZE:-}" ]; then
	flags="-fsanitize=$SANITIZE -O1 -fno-omit-frame-pointer -DUSE_ASSERT_CHECKING -DBF_DEBUG"
	[ "$SANITIZE" != address ] || flags="$flags -DBF_ARENA_MALLOC"
fi
# The copy has no headers, and comes first in the path of whoever has evaluated `server.sh env`.
PATH=${PATH//"$PGBIN:"/}
# A Makefile of its own there: PGXS takes the directory of the first one for VPATH, and through that
# would find what `make` has left beside the sources.
mkdir -p "$objects"
echo "include $ROOT/Makefile" >"$objects/Makefile"
build() {
	make --no-print-directory -s -j"${JOBS:-$(nproc)}" -C "$objects" SRC="$ROOT/" PROGRESS=1 \
		PG_CONFIG="$PG_CONFIG" COPT="$flags ${COPT:-}" "$@" 9>&-
}
if [ -n "${SANITIZE:-}" ]; then
	# Only what joins, threads and the clients of stores and catalogs run is compiled again, which halves the time.
	SANITIZE='' CHECKED=1 "$ROOT/test/tools/stage.sh" objects 9>&-
	# The copies must be newer than the precompiled header.
	build precompiled
	(cd "${OUT%/*}/checked/pg" && find src -name '*.o' | grep -E '^src/(avro|iceberg|log|pg|lake/policy)/' |
		grep -vE '^src/pg/(expr/compute|ingest/mirror|scan/read|server|table/commit)/' | xargs cp -u --parents -t "$objects")
elif [ -n "${PG:-}" ]; then
	# The core includes nothing of the server, so all versions share the default server's objects.
	PG='' "$ROOT/test/tools/stage.sh" core 9>&-
	(cd "$ROOT/build/$FLAVOR/pg" && ar t core.a | xargs cp -u --parents -t "$objects")
fi
targets=(all-lib rest)
[ "${1:-}" != core ] || targets=(core.a)
build "${targets[@]}" | show_progress 9>&-
[ "${PIPESTATUS[0]}" = 0 ] || die "the extension does not build"
[ $# = 0 ] || exit 0

# conda-forge's server finds its files only where it was installed.
if [ -n "${PG:-}" ] && [ -d "${PG_CONFIG%/bin/*}/conda-meta" ]; then
	BIFANG_POSTGRES=${PGBIN%/*/bin} "$ROOT/test/tools/postgres.sh" "$PG" >/dev/null 9>&-
elif [ ! -x "$PGBIN/postgres" ]; then
	echo "copying the server to $STAGE"
	for dir in --bindir --pkglibdir --sharedir; do
		from=$("$PG_CONFIG" $dir)
		mkdir -p "$STAGE$from"
		cp -a --reflink=auto "$from/." "$STAGE$from/"
	done
	chmod -R a+rX "$STAGE"
fi

# The server is not instrumented, so the sanitizer's library has to be loaded before it. It leaks on
# purpose, and the sanitizers need addresses that are not randomized. Reports go to $RUN/reports.
if [ -n "${SANITIZE:-}" ] && [ ! -e "$PGBIN/postgres.plain" ]; then
	# Otherwise it starts in some library's first malloc(), inside of gettext, and hangs there.
	echo 'int first;' | cc -x c - -shared -fPIC -fsanitize="$SANITIZE" -Wl,-z,initfirst -o "$PGLIB/first.so"
	mv "$PGBIN/postgres" "$PGBIN/postgres.plain"
	cat >"$PGBIN/postgres" <<-SCRIPT
		#!/bin/sh
		export ASAN_OPTIONS=detect_leaks=0:detect_stack_use_after_return=0:log_path=$RUN/reports/report
		export TSAN_OPTIONS=halt_on_error=1:report_signal_unsafe=0:log_path=$RUN/reports/report
		export FIRST="$(cc -print-file-name="lib${SANITIZE:0:1}san.so"):$PGLIB/first.so"
		# It keeps this script's name, which pg_ctl restart runs again.
		exec setarch -R bash -c 'LD_PRELOAD=\$FIRST exec -a "\$0" "\$0.plain" "\$@"' "\$0" "\$@"
	SCRIPT
	chmod 755 "$PGBIN/postgres"
fi
[ -z "${SANITIZE:-}" ] || install -d -o "$SERVER_USER" "$RUN/reports"

# Another suite may be using the stage, so only files that differ are written. A rename lets a running server keep
# the library that it has mapped.
put() {
	! cmp -s "$2" "$3" || return 0
	install -m "$1" "$2" "$3.new.$$"
	mv -f "$3.new.$$" "$3"
}
put 755 "$objects/bifang_fdw.so" "$PGLIB/bifang_fdw.so"
[ ! -e "$objects/bifang_rest" ] || put 755 "$objects/bifang_rest" "$PGBIN/bifang_rest"
put 644 "$ROOT/bifang_fdw.control" "$PGSHARE/extension/bifang_fdw.control"
for sql in "$ROOT"/sql/bifang_fdw--*.sql; do
	put 644 "$sql" "$PGSHARE/extension/$(basename "$sql")"
done

# What the server itself reads in tests has to be where its user can go.
if ! diff -rq -x __pycache__ "$ROOT/test/data" "$RUN/data" >/dev/null 2>&1; then
	rm -rf "$RUN/data"
	cp -a "$ROOT/test/data" "$RUN/data"
	chmod -R a+rX "$RUN/data"
fi
