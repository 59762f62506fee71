#!/bin/bash
# pg_regress: sql/*.sql against expected/*.out, on a private server of its own.
#   test/regress.sh [--installed] [name ...]
# With --installed, that server runs from the installation of PG_CONFIG, in a temporary directory. Lake tables need
# shared_preload_libraries, so the tests leave the machine's own server alone.
# The database has the extension; `\getenv data BIFANG_TEST_DATA` leads to the test data.
if [ "${1:-}" = --installed ]; then
	shift
	INSTALLED_RUN=$(mktemp -d -t bifang.XXXXXXXX) || exit 1
	export INSTALLED_RUN
	trap '"$ROOT/test/tools/server.sh" drop regress; rm -rf "$INSTALLED_RUN"' EXIT
	chmod 755 "$INSTALLED_RUN"
fi
. "$(dirname "$0")/lib.sh"

tests=$*
if [ -z "$tests" ]; then
	for f in "$ROOT"/sql/*.sql; do
		case $f in */bifang_fdw--*) ;; *) tests="$tests $(basename "$f" .sql)" ;; esac
	done
fi
[ -n "$tests" ] || {
	echo "no regression tests"
	exit 1
}
# Pg_regress gives up at a missing file; here that is one failed test.
missing=0
for t in $tests; do
	if [ -f "$ROOT/expected/$t.out" ]; then
		have="$have $t"
	else
		echo "test $t ... FAILED (no expected/$t.out)"
		missing=1
	fi
done
tests=$have
[ -n "$tests" ] || exit $missing

if [ -n "${INSTALLED_RUN:-}" ]; then
	[ -f "$PGSHARE/extension/bifang_fdw.control" ] || die "bifang_fdw is not installed in $PGSHARE; make install first"
	cp -r "$ROOT/test/data" "$RUN/data"
	chmod -R a+rX "$RUN/data"
	# Files that have just changed are not kept in caches.
	find "$RUN/data" -type f -exec touch -d 2020-01-01 {} +
fi
"$ROOT/test/tools/server.sh" start regress fresh || exit 1
eval "$("$ROOT/test/tools/server.sh" env regress)"
# What a scan counts shall not depend on the queries before it.
export PGOPTIONS="${PGOPTIONS:-} -c bifang.aggregate_cache=0 -c bifang.predicate_cache=0"
out=$OUT/regress
mkdir -p "$out"
# Pg_regress runs as whoever calls; only the server needs another user.
"$("$PG_CONFIG" --pkglibdir)/pgxs/src/test/regress/pg_regress" --inputdir="$ROOT" --outputdir="$out" \
	--bindir="$PGBIN" --host="$PGHOST" --port="$PGPORT" --user="${PGUSER:-postgres}" --dbname=regression \
	--encoding=UTF8 --load-extension=bifang_fdw $tests
rc=$?
[ $rc = 0 ] || cat "$out/regression.diffs" 2>/dev/null | head -"${DIFF_LINES:-200}"
"$ROOT/test/tools/server.sh" stop regress
[ $rc = 0 ] && exit $missing
exit $rc
