#!/bin/bash
# Runs one of PostgreSQL's own suites on lake tables, beside a heap twin. README.md explains the comparison.
#   test/postgres/run.sh log [TEST ...]          the regression tests, with new rows in the log
#   test/postgres/run.sh vectors [TEST ...]      the same with flushed tables, and small queries on vectors
#   test/postgres/run.sh isolation [SPEC ...]    the isolation tests
# Ends with `N passed, N failed, N skipped`, where a file of the suite is one test.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

mode=${1:-}
[[ $mode =~ ^(log|vectors|isolation)$ ]] || die "log, vectors or isolation"
shift
skip() {
	echo "0 passed, 0 failed, 1 skipped"
	exit 77
}
source=$("$ROOT/test/postgres/source.sh") || { [ $? = 77 ] && skip; } || exit 1
if ! grep -q "^PACKAGE_VERSION='$("$PG_CONFIG" --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')\." "$source/configure"; then
	echo "skipped: PostgreSQL's suites need the major version of the system's server"
	skip
fi

server=$ROOT/test/tools/server.sh
lake=${mode}_lake heap=${mode}_heap plain=${mode}_plain plain_socket=
stop_servers() {
	local name
	for name in "$lake" "$heap" ${plain_socket:+"$plain"}; do "$server" stop "$name" immediate; done
}
trap stop_servers EXIT

# start NAME [SETTING ...]: prints the socket. Nothing runs in the background, so that each run has the same plans.
start() (
	"$server" start "$1" fresh fsync=off autovacuum=off statement_timeout="${SUITE_TIMEOUT:-20min}" "${@:2}" >&2 &&
		"$server" psql "$1" -qc 'CREATE DATABASE regression' || exit 1
	eval "$("$server" env "$1")"
	install -d -o "$SERVER_USER" "$PGHOST/results"
	echo "$PGHOST/.s.PGSQL.$PGPORT"
)

settings=()
# These costs lift a plan over a few rows above the engine's threshold, and do not make it a parallel one.
[ "$mode" != vectors ] || settings+=(cpu_tuple_cost=1000 cpu_operator_cost=250 parallel_setup_cost=1e15)
lake_socket=$(start "$lake" "${settings[@]}") && heap_socket=$(start "$heap") || exit 1
"$server" psql "$lake" -q -d regression -v ON_ERROR_STOP=1 <<-'SQL' || exit 1
	CREATE EXTENSION bifang_fdw;
	CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	GRANT USAGE ON FOREIGN SERVER lake TO PUBLIC;
	ALTER DATABASE regression SET default_table_access_method = bifang;
SQL

if [ "$mode" = isolation ]; then
	"$ROOT/test/postgres/isolation.pl" "$("$PG_CONFIG" --pkglibdir)/pgxs/src/test/isolation/isolationtester" \
		"$source/src/test/isolation" "$lake_socket" "$heap_socket" "$@"
	exit
fi

# The tests load C functions of their own, and two modules of contrib.
PG_LIBDIR=$("$server" path "$lake")/lib
export PG_LIBDIR
install -d -m 755 "$PG_LIBDIR" && cp "$PGLIB"/{autoinc,refint}.so "$PG_LIBDIR" &&
	cc -w -shared -fPIC -D_GNU_SOURCE -I"$("$PG_CONFIG" --includedir-server)" "$source/src/test/regress/regress.c" \
		-o "$PG_LIBDIR/regress.so" && chmod a+rx "$PG_LIBDIR"/* || exit 1
if [ "$mode" = log ] && [ $# = 0 ]; then plain_socket=$(start "$plain") || exit 1; fi
"$ROOT/test/postgres/regress.pl" "$mode" "$source/src/test/regress" "$lake_socket" "$heap_socket" "$plain_socket" "$@"
