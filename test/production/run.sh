#!/bin/bash
# Failovers, backups and upgrades with real Patroni, etcd, pgBackRest and MinIO on loopback: `make test-production`.
# Their configuration is that of docs/high-availability.md. The logs stay in build/test/production.
#   test/production/run.sh [part ...]   roles recovery dump upgrade; default: all, in about 40 minutes
#   test/production/run.sh quick        the first three, shortened, and with a generous limit of time: for CI
#   ROLE_CHANGES                        how often the primary changes (20)
#   HEALING_SECONDS                     the time from a fault until everything must work again (60)
#   MOMENTS                             how many points in time are recovered (20)
#   GRACE_SECONDS                       bifang.garbage_grace of the run that is recovered, which takes twice as long (420)
#   BIFANG_SEED                         the seed of the random choices; default: a new one
#   PEERS                               where MinIO and Python's packages are installed (build/stores)
# It needs Python, apt and micromamba. What cannot be had is skipped, loudly and counted.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2
# shellcheck source=test/stores/install.sh
. test/stores/install.sh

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

# Builds the extension for PostgreSQL 18 as .ci/run does, and prints the directory of that server's programs.
stage_newest() {
	CHECKED='' PG=18 COPT=-g0 test/stage.sh >&2 && PG=18 bash -c '. test/lib.sh && echo "$PGBIN"'
}

if [ "$*" = quick ]; then
	export ROLE_CHANGES=${ROLE_CHANGES:-3} HEALING_SECONDS=${HEALING_SECONDS:-300} MOMENTS=${MOMENTS:-3} GRACE_SECONDS=${GRACE_SECONDS:-15}
	set -- roles recovery dump
fi
[ $# -gt 0 ] || set -- roles recovery dump upgrade

[ -x "$PGBIN/bifang_rest" ] || skip "bifang_rest is not built"
unpack_tools || skip "apt cannot fetch Patroni, etcd and pgBackRest"
{ install_pyiceberg && install_minio; } || skip "PyIceberg and MinIO cannot be installed"
if [[ " $* " == *" upgrade "* ]]; then
	NEWEST_PGBIN=$(stage_newest) || [ $? = 77 ] || die "the extension cannot be staged for PostgreSQL 18"
fi

WORK=$(mktemp -d -t bifang-production.XXXXXXXX) LOGS=$OUT/test/production
trap 'rm -rf "$WORK"' EXIT
trap 'exit 1' INT TERM
chown "$SERVER_USER" "$WORK"
mkdir -p "$LOGS"
export WORK LOGS PGBIN NEWEST_PGBIN SERVER_USER
PYTHONPATH=$ROOT/test/interop:$ROOT/test/stores "$PEERS/quick-py/bin/python" -B test/production/main.py "$@"
