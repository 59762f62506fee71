#!/bin/bash
# Real clients against bifang_rest, all on loopback: `make test-rest`. Not part of `make test`.
#   test/rest/run.sh [part ...]     kit pyiceberg duckdb clickhouse history spark trino flink upserts keys dbt dlt; default: all
#   test/rest/run.sh quick          the first five, with 20 commits: for CI
#   test/rest/run.sh together       the features together on MinIO, for DURATION seconds (3600), with PAUSE seconds between steps (3)
#   REST_COMMITS                    how many commits each engine must see (200)
#   REST_STATEMENTS                 how many statements each engine runs beside PostgreSQL's writes (50)
#   REST_LOADS                      how many flushes for loads PyIceberg reads incrementally (160)
#   REST_UPSERT_SECONDS             how long Flink and PostgreSQL upsert the same new keys (600)
#   REST_KILLS                      how often the server or the program is killed under each writing engine (8)
#   REST_LOSSES                     which files of a commit are lost before a repair: all data deletes manifests list
#   STEPS                           only these steps of an engine: reads documents protocol repairs writes columns orders beside crashes tokens
#   PEERS                           where the engines are installed (build/peers)
# It needs Java, Maven, Python and, for Trino, micromamba. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
# Flink runs on the default Java, and the other engines on the one that install.sh chooses.
FLINK_JAVA_BIN=$(dirname "$(command -v javac)")
export FLINK_JAVA_BIN
# shellcheck source=test/catalogs/install.sh
. "$ROOT/test/catalogs/install.sh"

[ -x "$PGBIN/bifang_rest" ] || skip "bifang_rest is not built"
if [ "$*" = quick ]; then
	export REST_LOSSES=${REST_LOSSES:-all} REST_COMMITS=${REST_COMMITS:-20} REST_KILLS=${REST_KILLS:-2} REST_STATEMENTS=${REST_STATEMENTS:-20}
	set -- kit pyiceberg duckdb clickhouse history
fi
[ $# -gt 0 ] || set -- kit pyiceberg duckdb clickhouse history spark trino flink upserts keys dbt dlt
export TRINO_HOME=${TRINO_HOME:-$PEERS/trino/opt/trino-server}

install_engines || skip "PyIceberg, DuckDB and ClickHouse cannot be installed"
for part in "$@"; do
	case $part in
		kit)
			jars kit org.apache.iceberg:iceberg-{core,api}:1.10.0{,:tests} org.apache.iceberg:iceberg-open-api:1.10.0:{tests,test-fixtures} \
				org.junit.jupiter:junit-jupiter:5.13.4 org.junit.platform:junit-platform-launcher:1.13.4 org.assertj:assertj-core:3.27.3 \
				org.slf4j:slf4j-nop:2.0.17 "${hadoop[@]}"
			;;
		flink | upserts)
			# Flink 2.1 is the newest for which Iceberg has a runtime.
			jars flink2 org.apache.iceberg:iceberg-flink-runtime-2.1:1.12.0 org.apache.hadoop:hadoop-client-{api,runtime}:3.5.0 \
				org.apache.flink:flink-{clients,streaming-java,table-runtime,table-common,table-api-java-bridge}:2.1.0 \
				org.apache.flink:flink-{connector-files,connector-base,connector-datagen,metrics-dropwizard}:2.1.0
			;;
		dbt | dlt)
			# Later versions of dbt download a program while they are installed.
			install_python pipelines-py dbt-core==1.9.11 dbt-adapters==1.25.0 dbt-duckdb==1.11.1 dlt==1.31.0 duckdb==1.5.5 \
				duckdb-extension-{iceberg,avro,httpfs}==1.5.5 'pyiceberg[pyarrow,pyiceberg-core,sql-sqlite]==0.12.*' || skip "dbt and dlt cannot be installed"
			;;
		spark) install_spark || skip "Spark cannot be installed" ;;
		keys | together) { install_spark && install_minio; } || skip "Spark and MinIO cannot be installed" ;;
		trino)
			[ -d "$TRINO_HOME" ] ||
				micromamba create -q -y -p "$PEERS/trino" --override-channels -c conda-forge --no-deps trino-server=434 >/dev/null ||
				skip "Trino cannot be installed with micromamba"
			;;
	esac
done

# The warehouse is shared as the manual says: by a group, and with the engines' umask.
WORK=$(mktemp -d -t bifang-rest.XXXXXXXX)
trap 'test/tools/server.sh drop rest; rm -rf "$WORK"' EXIT
chmod 755 "$WORK"
install -d -o "$SERVER_USER" -g "$(id -gn "$SERVER_USER")" -m 2770 "$WORK/lake"
script=check.py settings=(bifang.worker=on fsync=off)
if [ "$*" = together ]; then
	script=together.py settings+=(wal_level=logical bifang.aggregate_cache=16MB bifang.predicate_cache=4MB bifang.garbage_grace=240s)
	# Minor releases without this setting allow every plugin.
	if grep -q output_plugin_libraries "$PGSHARE/postgresql.conf.sample"; then settings+=(output_plugin_libraries=bifang_fdw); fi
fi
test/tools/server.sh start rest fresh "${settings[@]}" >/dev/null || exit 1
eval "$(test/tools/server.sh env rest)"
LOGS=$OUT/test/rest
rm -rf "$LOGS"
mkdir -p "$LOGS"
WORK=$WORK LOGS=$LOGS PYTHONPATH=$ROOT/test/interop:$ROOT/test/stores "$PEERS/store-py/bin/python" "test/rest/$script" "$@"
status=$?
cp "$(test/tools/server.sh log rest)" "$LOGS/server.log"
exit $status
