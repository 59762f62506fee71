#!/bin/bash
# Real stores on loopback: `make test-stores`. Not part of `make test`.
#   test/stores/run.sh [part ...]    minio seaweedfs azurite hdfs gcs spark; default: all. Spark reads from MinIO.
#   test/stores/run.sh quick         MinIO with PyIceberg as the only other engine, and without the corpus: for CI
#   PEERS                            where the servers and engines are installed (build/peers)
# It needs Python, and for its parts micromamba, npm, Go, Java and Maven. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh
use_java_17

python=store-py install=install_engines
if [ "$*" = quick ]; then
	python=quick-py install=install_pyiceberg
	export QUICK=1
	set -- minio
fi
if ! $install; then
	echo "SKIPPED: Python's packages cannot be installed"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi
[ $# -gt 0 ] || set -- minio seaweedfs azurite hdfs gcs spark
parts=()
for part in "$@"; do
	if "install_$part"; then parts+=("$part"); else parts+=("missing:$part"); fi
done

build_programs unit || exit 1
test/tools/server.sh start stores fresh bifang.garbage_grace=0 >/dev/null || exit 1
trap 'test/tools/server.sh drop stores >/dev/null' EXIT
eval "$(test/tools/server.sh env stores)"
export WORK=$ROOT/build/test/stores
rm -rf "$WORK"
mkdir -p "$WORK"
"$PEERS/$python/bin/python" test/stores/check.py "${parts[@]}"
