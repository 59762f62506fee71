#!/bin/bash
# Tables that Spark maintains while two databases change them: `make test-sharing`. Not part of `make test`.
#   test/catalogs/sharing.sh [quick]       quick: for 120 seconds
#   DURATION                               in seconds (900); each catalog must take 20 compactions, or one in a shorter run
#   BIFANG_SEED                            (1)
#   PEERS                                  where Spark, DuckDB and the REST server are installed (build/peers)
#   NO_COMPACTION=1                        Spark does all but that
# It needs Java, Maven and Python. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=test/catalogs/install.sh
. "$ROOT/test/catalogs/install.sh"

[ "$*" != quick ] || DURATION=${DURATION:-120}
install_python shared-py pyspark==3.5.6 duckdb==1.5.5 duckdb-extension-{iceberg,avro}==1.5.5 pytz psycopg2-binary pyarrow ||
	skip "Spark and DuckDB cannot be installed"
jars shared org.apache.iceberg:iceberg-spark-runtime-3.5_2.12:1.10.0 org.postgresql:postgresql:42.7.4

settings=(bifang.worker=on listen_addresses=127.0.0.1 wal_level=logical max_worker_processes=16
	bifang.worker_naptime=1s bifang.worker_freshness=30s)
# Minor releases without this setting allow every plugin.
if grep -q output_plugin_libraries "$PGSHARE/postgresql.conf.sample"; then settings+=(output_plugin_libraries=bifang_fdw); fi
test/tools/server.sh start sharing fresh "${settings[@]}" >/dev/null || exit 1
trap 'test/tools/server.sh stop sharing >/dev/null' EXIT
eval "$(test/tools/server.sh env sharing)"
WORK=$RUN/test/sharing
rm -rf "$WORK"
mkdir -p "$WORK"
install -d -m 777 "$WORK/lake"
WORK=$WORK DURATION=${DURATION:-900} "$PEERS/shared-py/bin/python" test/catalogs/sharing_run.py
