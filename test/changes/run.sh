#!/bin/bash
# The long tests of change data: `make test-changes`. Not part of `make test`.
#   test/changes/run.sh [part ...]    crashes: mirrors under pgbench and kill -9; debezium: its embedded engine. Default: both.
#   PEERS                             where Debezium is installed (build/peers)
# Debezium needs Java 17 and Maven. Without them it is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh

# The test runs as the server's user, who may not be able to enter $PEERS.
install_debezium() {
	command -v javac >/dev/null && install_jars debezium io.debezium:debezium-{api,embedded,connector-postgres}:3.6.1.Final || return
	export BIFANG_DEBEZIUM=$RUN/debezium
	rm -rf "$BIFANG_DEBEZIUM"
	cp -r "$PEERS/debezium/jars" "$BIFANG_DEBEZIUM"
	javac -cp "$BIFANG_DEBEZIUM/*" -d "$BIFANG_DEBEZIUM" test/changes/DebeziumEvents.java || die "DebeziumEvents.java does not compile"
	chmod -R a+rX "$BIFANG_DEBEZIUM"
}

[ $# -gt 0 ] || set -- crashes debezium
log=$ROOT/build/test/changes.log
mkdir -p "$(dirname "$log")"
: >"$log"
rc=0 skipped=0
for part in "$@"; do
	if [ "$part" = debezium ] && ! install_debezium; then
		echo "SKIPPED: Debezium cannot be installed; it needs Java 17 and Maven"
		skipped=$((skipped + 1))
		continue
	fi
	test/tap.sh "test/changes/$part.pl" 2>&1 | tee -a "$log"
	[ "${PIPESTATUS[0]}" = 0 ] || rc=1
done
echo "$(grep -c '^ok' "$log") passed, $(grep -c '^not ok' "$log") failed, $skipped skipped"
exit "$rc"
