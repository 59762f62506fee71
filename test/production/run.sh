#!/bin/bash
# Failovers, backups and upgrades with real Patroni, etcd, pgBackRest and MinIO on loopback: `make test-production`.
# Their configuration is that of docs/high-availability.md. The logs stay in build/test/production.
#   test/production/run.sh [part ...]   roles recovery embedded dump upgrade; default: all, in about 45 minutes
#   test/production/run.sh quick        the first four, shortened, and with a generous limit of time: for CI
#   test/production/run.sh day          a company's day from the last release on, with Kafka, Spark and Superset: `make test-day`
#   DURATION                            the seconds of that day (3600)
#   ROLE_CHANGES                        how often the primary changes (20)
#   HEALING_SECONDS                     the time from a fault until everything must work again (60)
#   MOMENTS                             how many points in time are recovered (20)
#   GRACE_SECONDS                       bifang.garbage_grace of the run that is recovered, which takes twice as long (420)
#   BIFANG_SEED                         the seed of the random choices; default: a new one
#   PEERS                               where MinIO and Python's packages are installed (build/peers)
# It needs Python, apt and micromamba, and for the day Java and Maven. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh
use_java_17
# shellcheck source=test/clients/install.sh
. test/clients/install.sh

export TOOLS=$RUN/production-tools

skip() {
	echo "SKIPPED: $*"
	echo "0 passed, 0 failed, 1 skipped"
	exit 0
}

# Unpacks into $TOOLS the Debian packages that the system lacks. Installing them would start their services.
unpack_tools() {
	local plan package
	flock 7
	[ ! -e "$TOOLS/complete" ] || return 0
	plan=$(apt-get install --simulate --no-install-recommends patroni python3-etcd etcd-server pgbackrest) || return
	rm -rf "$TOOLS"
	mkdir -p "$TOOLS"
	while read -r package; do
		(cd "$TOOLS" && apt-get download -qq "$package" 2>>apt.log && dpkg-deb -x ./*.deb . && rm ./*.deb) || return
	done < <(awk '$1 == "Inst" { print $2 }' <<<"$plan")
	chmod -R a+rX "$TOOLS" && touch "$TOOLS/complete"
} 7>"$TOOLS.lock"

# stage_for VERSION: builds the extension for another server, and prints the directory of that server's programs.
stage_for() {
	CHECKED='' PG=$1 test/tools/stage.sh >&2 && CHECKED='' PG=$1 bash -c '. test/lib.sh && echo "$PGBIN"'
}

# Chooses the two servers of pg_upgrade. PostgreSQL 18 is built as in .ci/run.
# Recent minor releases give every column the option pg_attver, and cannot be upgraded to a release from before that option.
# The old server is then an earlier one too. It shares the objects that include no header of the server.
stage_upgrade() {
	OLD_PGBIN=$PGBIN
	NEW_PGBIN=$(stage_for 18) || return
	if grep -q pg_attver "$OLD_PGBIN/postgres" && ! grep -q pg_attver "$NEW_PGBIN/postgres"; then
		OLD_PGBIN=$(stage_for 15.18)
	fi
}

# The day's programs. It begins with the last release.
install_for_day() {
	# shellcheck source=test/interop/kafka_jars.sh
	. test/interop/kafka_jars.sh
	export KAFKA_JARS=$ROOT/$work/jars-$version SUPERSET_PYTHON=$ROOT/build/venv/superset/bin/python STAGE RELEASE
	RELEASE=$(test/tools/release.sh "$(tail -1 test/upgrade/releases | cut -d' ' -f1)" rest) &&
		install_spark && install_clients superset &&
		install_python day-py 'pyiceberg[pyarrow,pyiceberg-core]==0.12.*' psycopg2-binary confluent-kafka==2.16.2
}

if [ "$*" = quick ]; then
	export ROLE_CHANGES=${ROLE_CHANGES:-3} HEALING_SECONDS=${HEALING_SECONDS:-300} MOMENTS=${MOMENTS:-3} GRACE_SECONDS=${GRACE_SECONDS:-15}
	set -- roles recovery embedded dump
fi
[ $# -gt 0 ] || set -- roles recovery embedded dump upgrade

[ -x "$PGBIN/bifang_rest" ] || skip "bifang_rest is not built"
unpack_tools || skip "apt cannot fetch Patroni, etcd and pgBackRest"
{ install_pyiceberg && install_minio; } || skip "PyIceberg and MinIO cannot be installed"
if [[ " $* " == *" upgrade "* ]]; then
	stage_upgrade || [ $? = 77 ] || die "the extension cannot be staged for pg_upgrade"
fi
python=$PEERS/quick-py/bin/python
if [[ " $* " == *" day "* ]]; then
	install_for_day || skip "the last release, Spark or Superset cannot be installed"
	python=$PEERS/day-py/bin/python
fi

WORK=$(mktemp -d -t bifang-production.XXXXXXXX) LOGS=$OUT/test/production
trap 'rm -rf "$WORK"' EXIT
trap 'exit 1' INT TERM
chown "$SERVER_USER" "$WORK"
mkdir -p "$LOGS"
export WORK LOGS PGBIN OLD_PGBIN NEW_PGBIN SERVER_USER
PYTHONPATH=$ROOT/test/interop:$ROOT/test/stores "$python" test/production/main.py "$@"
