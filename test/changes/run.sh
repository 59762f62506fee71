#!/bin/bash
# The long tests of change data: `make test-changes`. Not part of `make test`.
#   test/changes/run.sh [part ...]    crashes: mirrors under pgbench and kill -9; debezium: its embedded engine;
#                                     migrations: the recipe of docs/debezium.md on PostgreSQL and MariaDB. Default: all.
#   PEERS                             where Debezium and MariaDB are installed (build/peers)
# Debezium needs Java and Maven, and MariaDB a mirror of Debian. Without them a part is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh

# The test runs as the server's user, who may not be able to enter $PEERS.
install_debezium() {
	command -v javac >/dev/null && install_jars debezium io.debezium:debezium-{api,embedded,connector-postgres,connector-mariadb}:3.7.1.Final || return
	export BIFANG_DEBEZIUM=$RUN/debezium
	rm -rf "$BIFANG_DEBEZIUM"
	cp -r "$PEERS/debezium/jars" "$BIFANG_DEBEZIUM"
	javac -cp "$BIFANG_DEBEZIUM/*" -d "$BIFANG_DEBEZIUM" test/changes/DebeziumEvents.java || die "DebeziumEvents.java does not compile"
	chmod -R a+rX "$BIFANG_DEBEZIUM"
}

# The packages are only unpacked, so no service starts. The system may lack two of their libraries.
install_mariadb() {
	local suite tree=$PEERS/mariadb
	suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
	test/tools/debian_packages.sh "$tree" "$(dpkg --print-architecture)" "$suite" mariadb-server-core mariadb-client-core || return
	export BIFANG_MARIADB=$RUN/mariadb
	rm -rf "$BIFANG_MARIADB"
	mkdir -p "$BIFANG_MARIADB/lib"
	cp "$tree"/usr/sbin/mariadbd "$tree"/usr/bin/mariadb "$BIFANG_MARIADB" &&
		cp "$tree"/usr/lib/*/lib{uring,aio}.so.* "$BIFANG_MARIADB/lib" &&
		cp -r "$tree/usr/share/mysql" "$BIFANG_MARIADB/share" &&
		chmod -R a+rX "$BIFANG_MARIADB"
}

[ $# -gt 0 ] || set -- crashes debezium migrations
log=$ROOT/build/test/changes.log
mkdir -p "$(dirname "$log")"
: >"$log"
rc=0 skipped=0
for part in "$@"; do
	if { [ "$part" != crashes ] && ! install_debezium; } || { [ "$part" = migrations ] && ! install_mariadb; }; then
		echo "SKIPPED: the peers of $part cannot be installed; they need Java, Maven and Debian 12"
		skipped=$((skipped + 1))
		continue
	fi
	test/tap.sh "test/changes/$part.pl" 2>&1 | tee -a "$log"
	[ "${PIPESTATUS[0]}" = 0 ] || rc=1
done
echo "$(grep -c '^ok' "$log") passed, $(grep -c '^not ok' "$log") failed, $skipped skipped"
exit "$rc"
