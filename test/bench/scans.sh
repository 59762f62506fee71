#!/bin/bash
# make bench: queries on two Parquet files (TPC-H lineitem, scale 1; a month of events) by us, by heap tables of the same
# rows, and by DuckDB, ClickHouse (chdb), DataFusion and Polars, as far as those can be installed. scans.py says how.
#   RUNS=5   CORES="1 2"   ONLY="Q1,Q6"   WITHOUT="heap,chdb"
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

venv=build/venv/bench
mkdir -p build/bench
python3 -m venv $venv && $venv/bin/pip install -q --disable-pip-version-check tpchgen-cli 'psycopg[binary]' ||
	die "tpchgen-cli and psycopg cannot be installed"
for peer in duckdb chdb datafusion polars; do
	$venv/bin/pip install -q --disable-pip-version-check $peer
done
[ -s build/bench/lineitem.parquet ] ||
	$venv/bin/tpchgen-cli parquet --compression='ZSTD(1)' -s 1 --tables lineitem --output-dir build/bench ||
	die "tpchgen-cli failed"

[ -s build/bench/events.parquet ] || $venv/bin/python - <<'PYTHON' || die "DuckDB cannot make the events"
import duckdb
duckdb.sql("""COPY (SELECT i AS id, timestamp '2026-01-01' + to_microseconds(i * 518400) AS ts, (hash(i) % 1000000)::bigint AS user_id,
    ['view', 'click', 'cart', 'buy', 'refund'][(hash(i * 3) % 5)::int + 1] AS kind, (hash(i * 7) % 100000 / 100)::decimal(12, 2) AS amount
    FROM range(5000000) r(i)) TO 'build/bench/events.parquet' (COMPRESSION zstd)""")
PYTHON
test/tools/server.sh start bench fresh shared_buffers=2GB max_wal_size=4GB work_mem=64MB || exit 1
trap 'test/tools/server.sh drop bench' EXIT
files=$(test/tools/server.sh path bench)
install -p -m 644 build/bench/{lineitem,events}.parquet "$files"
eval "$(test/tools/server.sh env bench)"
psql -Xq -v ON_ERROR_STOP=1 <<SQL || exit 1
SET client_min_messages = error;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
SQL
for table in lineitem events; do
	psql -Xq -v ON_ERROR_STOP=1 <<SQL || exit 1
IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public OPTIONS (format 'parquet', location '$files/$table.parquet');
CREATE UNLOGGED TABLE ${table}_heap AS SELECT * FROM $table $([[ $WITHOUT == *heap* ]] && echo WITH NO DATA);
VACUUM (FREEZE, ANALYZE) ${table}_heap;
ANALYZE $table;
SQL
done
psql -Xq -v ON_ERROR_STOP=1 <<SQL || exit 1
SET client_min_messages = error;
CREATE FOREIGN TABLE small (i int) SERVER lake;
INSERT INTO small SELECT generate_series(1, 10000);
DO 'BEGIN PERFORM bifang.commit(''small''), bifang.optimize(''small''); END';
SQL
for cores in ${CORES:-1 2}; do
	$venv/bin/python test/bench/scans.py "$files" "build/bench/scans-$cores.json" --cores="$cores" --runs="${RUNS:-5}" --only="$ONLY" \
		--without="$WITHOUT" || exit 1
done
$venv/bin/python -B test/bench/first_runs.py "$files" "${RUNS:-5}" || exit 1
