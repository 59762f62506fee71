#!/bin/bash
# Real tools and drivers work on lake tables and on their heap twins: `make test-clients`. See README.md.
#   test/clients/run.sh [part ...]   dbt dlt sqlalchemy django ibis duckdb odbc jdbc sqlmesh superset dashboard; default: all
#   test/clients/run.sh quick        all but the last three: for CI
# A part whose tool cannot be installed is skipped, loudly and counted. The logs stay in build/test/clients.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

quick=(dbt dlt sqlalchemy django ibis duckdb odbc jdbc)
all=("${quick[@]}" sqlmesh superset dashboard)
[ "$*" != quick ] || set -- "${quick[@]}"
[ $# -gt 0 ] || set -- "${all[@]}"
for part; do
	[ -f "test/clients/with_$part.py" ] || die "there is no part $part; choose from: ${all[*]}"
done

# No tool reports its use, looks for a newer version or downloads a browser.
export DO_NOT_TRACK=1 DBT_SEND_ANONYMOUS_USAGE_STATS=false DBT_VERSION_CHECK=false RUNTIME__DLTHUB_TELEMETRY=false
export SQLMESH__DISABLE_ANONYMIZED_ANALYTICS=true SCARF_ANALYTICS=false SE_AVOID_STATS=true SE_OFFLINE=true

jdbc_version=42.7.4
export LOGS=$OUT/test/clients JDBC_JAR=$ROOT/build/jdbc/postgresql-$jdbc_version.jar
export SQLMESH_HOME=$LOGS/sqlmesh MAX_FORK_WORKERS=1

# Superset and SQLMesh need other versions of libraries than the rest. Later versions of dbt download a program while they are installed.
# Ibis fails with the newest sqlglot, and Superset with the newest Flask-Caching. Superset also imports two packages that it does not declare.
declare -A packages=(
	[clients]='dbt-core==1.9.11 dbt-postgres==1.9.1 dbt-adapters==1.25.0 SQLAlchemy==2.1.10 pandas==3.1.2 Django==5.2.20
		dlt[postgres]==1.31.0 psycopg[binary]==3.3.11 adbc-driver-postgresql==1.13.0 pyarrow==27.0.0 pyodbc==5.5.0
		ibis-framework[postgres]==12.0.0 sqlglot==28.10.1 duckdb==1.5.5 duckdb-extension-postgres-scanner==1.5.5'
	[sqlmesh]='sqlmesh==0.236.4 psycopg2-binary==2.9.13 psycopg[binary]==3.3.11'
	[superset]='apache-superset==6.1.0 Flask==2.3.3 Flask-Caching==2.3.1 cachetools rich psycopg2-binary==2.9.13 psycopg[binary]==3.3.11'
)
declare -A environments=([sqlmesh]=sqlmesh [superset]=superset [dashboard]=superset)

# install_for PART ENVIRONMENT
install_for() {
	local names
	case $1 in
		odbc) test/tools/deps.sh odbc && odbcinst -q -d -n 'PostgreSQL Unicode' ;;
		dashboard) test/tools/deps.sh browser && hash chromium chromedriver ;;
		jdbc)
			hash javac || return
			[ -s "$JDBC_JAR" ] || timeout 300 mvn -q -B dependency:copy -Dartifact=org.postgresql:postgresql:$jdbc_version -DoutputDirectory="${JDBC_JAR%/*}"
			;;
	esac || return
	read -ra names <<<"${packages[$2]//$'\n'/ }"
	timeout --verbose 900 test/tools/venv.sh "$ROOT/build/venv/$2" "${names[@]}"
}

# Starts the server, and creates the twins with this interpreter. A worker would change the counters between two plans that are compared.
serve() {
	trap 'cp "$SERVER_LOG" "$LOGS/server.log"; test/tools/server.sh drop clients' EXIT
	trap 'exit 1' INT TERM
	SERVER_LOG=$(test/tools/server.sh log clients)
	export SERVER_LOG
	eval "$(test/tools/server.sh env clients)"
	test/tools/server.sh start clients fresh shared_preload_libraries=bifang_fdw,auto_explain listen_addresses=127.0.0.1 fsync=off \
		statement_timeout=300s timezone=UTC bifang.worker=off \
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
