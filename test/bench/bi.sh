#!/bin/bash
# make bench-bi: web analytics, star joins, TPC-H and the queries of scans.py, beside DuckDB and ClickHouse. The arguments go to bi.py.
# Database `tuned` has work_mem = 1GB, no JIT, the C collation and ANALYZE. Database `stock` has the defaults and an English collation.
#   KEEP=1   leaves the server running, and uses it again the next time
#   GROWTH=1 runs bi_growth.py instead, on ten times the rows, which need 10 GB of disk and 16 GB of memory to make
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

python=build/venv/bi/bin/python
$python -c 'import chdb' 2>/dev/null || {
	python3 -m venv build/venv/bi &&
		build/venv/bi/bin/pip install -q --disable-pip-version-check duckdb==1.5.5 duckdb-extension-tpch==1.5.5 chdb 'psycopg[binary]'
} || {
	echo "SKIPPED: queries of BI tools: DuckDB and ClickHouse cannot be installed from PyPI"
	exit 0
}
$python test/bench/tpc_data.py tpch 1 build/bench/tpch-1 && $python test/bench/bi_data.py build/bench/bi || exit 1

analyze="SELECT format('ANALYZE %s', ftrelid::regclass) FROM pg_foreign_table \\gexec"
load() {
	local database=$1 table
	echo "SET client_min_messages = error; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;"
	echo "IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public OPTIONS (format 'parquet', location '$files'); CREATE SCHEMA heap;"
	for table in part supplier customer nation region; do
		echo "CREATE TABLE heap.$table AS TABLE $table; VACUUM ANALYZE heap.$table;"
	done
	[ "$database" = stock ] && return
	echo "$analyze"
	echo "ALTER DATABASE tuned SET work_mem = '1GB'; ALTER DATABASE tuned SET jit = off;"
}

files=$(test/server.sh path bi)/files
eval "$(test/server.sh env bi)"
if [ -z "${KEEP:-}" ] || ! psql -Xqd stock -c '' 2>/dev/null; then
	test/server.sh start bi fresh jit=on || exit 1
	install -d -m 755 "$files" && install -p -m 644 build/bench/tpch-1/{*.parquet,queries.json} build/bench/bi/*.parquet "$files"
	psql -Xq -v ON_ERROR_STOP=1 -c "CREATE DATABASE tuned TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'" \
		-c "CREATE DATABASE stock TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER icu ICU_LOCALE 'en' LOCALE 'C.UTF-8'" || exit 1
	for database in tuned stock; do
		load $database | psql -Xq -v ON_ERROR_STOP=1 -d $database || exit 1
	done
fi
[ -n "${KEEP:-}" ] || trap 'test/server.sh drop bi' EXIT
if [ -z "${GROWTH:-}" ]; then
	$python -B test/bench/bi.py "$files" "$@"
	exit
fi

if [ ! -d "$files-10" ]; then
	$python test/bench/tpc_data.py tpch 10 build/bench/tpch-10 && $python test/bench/bi_data.py build/bench/bi-10 50000000 || exit 1
	install -d -m 755 "$files-10" && install -p -m 644 build/bench/tpch-10/*.parquet build/bench/bi-10/hits.parquet "$files-10"
	for database in tuned stock; do
		psql -Xq -v ON_ERROR_STOP=1 -d $database -c 'CREATE SCHEMA large' \
			-c "IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO large OPTIONS (format 'parquet', location '$files-10')" || exit 1
	done
	echo "$analyze" | psql -Xq -v ON_ERROR_STOP=1 -d tuned || exit 1
fi
$python -B test/bench/bi_growth.py "$files" "$@"
