#!/bin/bash
# Debezium's embedded engine and mirrors follow one pgbench run: `make test-debezium`. Not part of `make test`.
#   PEERS     where Debezium is installed (build/stores)
# It needs Java 17 and Maven. Without them it is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh

if ! command -v javac >/dev/null || ! install_jars debezium io.debezium:debezium-{api,embedded,connector-postgres}:3.6.1.Final; then
	echo "SKIPPED: Debezium cannot be installed; it needs Java 17 and Maven"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
fi

# The test runs as the server's user, who may not be able to enter $PEERS.
export BIFANG_DEBEZIUM=$RUN/debezium
rm -rf "$BIFANG_DEBEZIUM"
cp -r "$PEERS/debezium/jars" "$BIFANG_DEBEZIUM"
javac -cp "$BIFANG_DEBEZIUM/*" -d "$BIFANG_DEBEZIUM" test/changes/DebeziumEvents.java || exit 1
chmod -R a+rX "$BIFANG_DEBEZIUM"

log=$ROOT/build/test/debezium.log
mkdir -p "$(dirname "$log")"
test/tap.sh test/changes/debezium.pl 2>&1 | tee "$log"
rc=${PIPESTATUS[0]}
echo "$(grep -c '^ok' "$log") passed, $(grep -c '^not ok' "$log") failed, 0 skipped"
exit "$rc"
