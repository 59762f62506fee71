#!/bin/bash
# Real tools and drivers work on lake tables and on their heap twins: `make test-clients`. See README.md.
#   test/clients/run.sh [part ...]   dbt dlt sqlalchemy django ibis duckdb odbc jdbc sqlmesh superset dashboard; default: all
#   test/clients/run.sh quick        all but the last three: for CI
# A part whose tool cannot be installed is skipped, loudly and counted. The logs stay in build/test/clients.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/clients/install.sh
. test/clients/install.sh

quick=(dbt dlt sqlalchemy django ibis duckdb odbc jdbc)
all=("${quick[@]}" sqlmesh superset dashboard)
[ "$*" != quick ] || set -- "${quick[@]}"
[ $# -gt 0 ] || set -- "${all[@]}"
for part; do
	[ -f "test/clients/with_$part.py" ] || die "there is no part $part; choose from: ${all[*]}"
done

jdbc_version=42.7.15
export LOGS=$OUT/test/clients JDBC_JAR=$ROOT/build/jdbc/postgresql-$jdbc_version.jar
export SQLMESH_HOME=$LOGS/sqlmesh MAX_FORK_WORKERS=1

declare -A environments=([dbt]=dbt [sqlmesh]=sqlmesh [superset]=superset [dashboard]=superset)

# install_for PART ENVIRONMENT
install_for() {
	case $1 in
		odbc) test/tools/deps.sh odbc && odbcinst -q -d -n 'PostgreSQL Unicode' ;;
		dashboard) test/tools/deps.sh browser && hash chromium chromedriver ;;
		jdbc)
			hash javac || return
			[ -s "$JDBC_JAR" ] || timeout 300 mvn -q -B dependency:copy -Dartifact=org.postgresql:postgresql:$jdbc_version -DoutputDirectory="${JDBC_JAR%/*}"
			;;
	esac || return
	install_clients "$2"
}

# Starts the server, and creates the twins with this interpreter. A worker would change the counters between two plans that are compared.
serve() {
	trap 'cp "$SERVER_LOG" "$LOGS/server.log"; test/tools/server.sh drop clients' EXIT
	trap 'exit 1' INT TERM
	SERVER_LOG=$(test/tools/server.sh log clients)
	export SERVER_LOG
	eval "$(test/tools/server.sh env clients)"
	test/tools/server.sh start clients fresh bifang.page_cache=on shared_preload_libraries=bifang_fdw,auto_explain listen_addresses=127.0.0.1 fsync=off \
		statement_timeout=300s timezone=UTC \
		auto_explain.log_analyze=on auto_explain.log_timing=off auto_explain.log_verbose=on auto_explain.log_format=json &&
		"$1" test/clients/twins.py
}

mkdir -p "$LOGS"
passed=0 failed=0 skipped=0 SERVER_LOG=
for part; do
	environment=${environments[$part]:-clients} log=$LOGS/$part.log began=$SECONDS
	python=$ROOT/build/venv/$environment/bin/python
	if ! install_for "$part" "$environment" >"$log" 2>&1; then
		echo "SKIPPED: $part cannot be installed: $(tail -1 "$log")"
		skipped=$((skipped + 1))
		continue
	fi
	[ -n "$SERVER_LOG" ] || serve "$python" || die "the twins cannot be created"
	"$python" "test/clients/with_$part.py" >"$log" 2>&1 </dev/null
	status=$?
	read -r p f _ < <(grep -E '^[0-9]+ passed, [0-9]+ failed' "$log" | tail -1 | tr -dc '0-9 ')
	if ((f == 0 && (status != 0 || p == 0))); then f=1; fi
	((f == 0)) || note_failed "$part" "$log"
	printf '%-12s %4d passed %4d failed %5d s\n' "$part" "${p:-0}" "$f" $((SECONDS - began))
	passed=$((passed + p)) failed=$((failed + f))
done
tell_failed
echo "$passed passed, $failed failed, $skipped skipped"
((failed == 0))
