# shellcheck shell=bash
# For run.sh and test/production/run.sh to read: the Python environments of the clients, below build/venv.

# No tool reports its use, looks for a newer version or downloads a browser.
export DO_NOT_TRACK=1 DBT_SEND_ANONYMOUS_USAGE_STATS=false DBT_VERSION_CHECK=false RUNTIME__DLTHUB_TELEMETRY=false
export SQLMESH__DISABLE_ANONYMIZED_ANALYTICS=true SCARF_ANALYTICS=false SE_AVOID_STATS=true SE_OFFLINE=true

# dbt, Superset and SQLMesh need other versions of libraries than the rest. Later versions of dbt download a program while they are installed.
# Ibis fails with the newest sqlglot, and Superset with the newest Flask-Caching. Superset also imports two packages that it does not declare.
declare -A packages=(
	[clients]='SQLAlchemy==2.1.11 pandas==3.1.2 Django==6.1.4 dlt[postgres]==1.34.0 psycopg[binary]==3.3.11 adbc-driver-postgresql==1.13.0
		pyarrow==27.0.0 pyodbc==5.5.0 ibis-framework[postgres]==12.0.0 sqlglot==28.10.1 duckdb==2.0.0 duckdb-extension-postgres-scanner==2.0.0'
	[dbt]='dbt-core==1.9.11 dbt-postgres==1.9.1 dbt-adapters==1.25.0 psycopg[binary]==3.3.11'
	[sqlmesh]='sqlmesh==0.236.4 psycopg2-binary==2.9.13 psycopg[binary]==3.3.11'
	[superset]='apache-superset==6.1.0 Flask==2.3.3 Flask-Caching==2.3.1 cachetools rich psycopg2-binary==2.9.13 psycopg[binary]==3.3.11'
)

# install_clients ENVIRONMENT
install_clients() {
	local names
	read -ra names <<<"${packages[$1]//$'\n'/ }"
	timeout --verbose 900 "$ROOT/test/tools/venv.sh" "$ROOT/build/venv/$1" "${names[@]}"
}
