#!/bin/bash
# Tables of format kafka against real brokers, which kafka_cluster.pl or the script that is named starts. Needs Java 17, Maven and
# openssl. Ends with `N passed, N failed, N skipped`.
cd "$(dirname "$0")/../.." || exit 2
script=${1:-test/interop/kafka_cluster.pl}
. test/interop/kafka_jars.sh
. test/lib.sh

# Where the server's user can read them.
export BIFANG_KAFKA_JARS=$RUN/kafka-jars-$version
rm -rf "$BIFANG_KAFKA_JARS"
cp -r "$work/jars-$version" "$BIFANG_KAFKA_JARS"
chmod -R a+rX "$BIFANG_KAFKA_JARS"
TAP_DIR=${TAP_DIR:-tap-cluster} test/tap.sh "$script" | awk '{ print }
	/^ok .*# skip/ { sub(/.*# skip/, "SKIPPED:"); print; skipped++; next }
	/^ok / { passed++ }
	/^not ok / { failed++ }
	END { printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped; exit failed > 0 || passed == 0 }'
