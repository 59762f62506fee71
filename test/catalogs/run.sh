#!/bin/bash
# Real catalogs on loopback, with the warehouse on MinIO: `make test-catalogs`. Not part of `make test`.
#   test/catalogs/run.sh [catalog ...]     rest seaweedfs hive hive-lock-free; default: all
#   test/catalogs/run.sh quick             rest with 60 steps, fewer faults and no Spark: for CI
#   BIFANG_SEED, BIFANG_STEPS              of the random run (1, 300)
#   PEERS                                  where the servers and Python's packages are installed (build/peers)
#   NO_SPARK=1                             PyIceberg is the only other engine
# It needs Java, Maven, Python and micromamba. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=test/catalogs/install.sh
. "$ROOT/test/catalogs/install.sh"

install_minio || skip "MinIO and SeaweedFS cannot be installed with micromamba"
if [ "$*" = quick ]; then
	install_pyiceberg || skip "PyIceberg cannot be installed"
	export QUICK=1 NO_SPARK=1 BIFANG_STEPS=${BIFANG_STEPS:-60}
	python=quick-py
	set -- rest
else
	install_python py 'pyiceberg[sql-postgres,pyarrow,pyiceberg-core,hive]==0.12.*' pyspark==3.5.6 ||
		skip "PyIceberg and Spark cannot be installed"
	python=py
	# Spark 3.5 calls get_table, which 4.0.1 lacks. The metastore needs a class of HDFS that only the minicluster has.
	jars metastore org.apache.hive:hive-standalone-metastore-server:4.0.0 "${hadoop[@]}" org.apache.hadoop:hadoop-client-minicluster:3.4.1
	jars spark org.apache.iceberg:iceberg-{spark-runtime-3.5_2.12,aws-bundle}:1.10.0
fi

test/tools/server.sh start catalogs fresh >/dev/null || exit 1
trap 'test/tools/server.sh stop catalogs >/dev/null' EXIT
eval "$(test/tools/server.sh env catalogs)"
WORK=$ROOT/build/test/catalogs
rm -rf "$WORK"
mkdir -p "$WORK"
WORK=$WORK "$PEERS/$python/bin/python" test/catalogs/random_run.py "$@"
