#!/bin/bash
# make bench: queries on one Parquet file (TPC-H lineitem, scale 1, made by tpchgen-cli) by us, by a heap table of the same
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

test/server.sh start bench fresh shared_buffers=2GB max_wal_size=4GB work_mem=64MB || exit 1
trap 'test/server.sh drop bench' EXIT
file=$(test/server.sh path bench)/lineitem.parquet
install -p -m 644 build/bench/lineitem.parquet "$file"
eval "$(test/server.sh env bench)"
psql -Xq -v ON_ERROR_STOP=1 <<SQL || exit 1
SET client_min_messages = error;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public OPTIONS (format 'parquet', location '$file');
CREATE UNLOGGED TABLE heap AS SELECT * FROM lineitem;
VACUUM (FREEZE, ANALYZE) heap;
ANALYZE lineitem;
SQL
for cores in ${CORES:-1 2}; do
	$venv/bin/python test/bench/scans.py "$file" --cores="$cores" --runs="${RUNS:-5}" --only="$ONLY" --without="$WITHOUT" || exit 1
done
