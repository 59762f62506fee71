# Sourced by the test scripts: where things are, and who runs the server.
#
#   ROOT     the checkout
#   OUT      where objects and logs go: $ROOT/build, then /18 if PG=18 chooses that server, then /checked if
#            CHECKED=1 chooses assertions, or /thread if SANITIZE=thread (or address) chooses a sanitizer
#   RUN      where servers and their binaries live: $OUT, or a directory elsewhere when the
#            server's user can't enter the checkout; build/stage and build/servers lead there
#   STAGE    a copy of the server's tree with the extension installed
#   PGBIN    its programs
#
# INSTALLED_RUN names a directory that serves as OUT, and chooses the installation of PG_CONFIG in place of STAGE.
# With WORKERS=16, each new server runs even its small queries with that many threads, whatever cores the machine has.
#
# PostgreSQL refuses to run as root, so root hands the server to an unprivileged user
# ($BIFANG_TEST_USER, default postgres). Anyone else runs it as themselves.

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
FLAVOR=${SANITIZE:-${CHECKED:+checked}}
OUT=${INSTALLED_RUN:-$ROOT/build${PG:+/$PG}${FLAVOR:+/$FLAVOR}}
PG_CONFIG=${PG_CONFIG:-pg_config}
if [ -n "${PG:-}" ]; then
	# A script that clears PG gets the default server again.
	export -n PG_CONFIG
	PG_CONFIG=$("$ROOT/test/tools/postgres.sh" "$PG") || exit
fi

if [ "$(id -u)" = 0 ]; then
	SERVER_USER=${BIFANG_TEST_USER:-postgres}
else
	SERVER_USER=$(id -un)
fi

die() {
	echo "$(basename "$0"): $*" >&2
	exit 1
}

# Runs a command as the user who owns the servers.
as_server() {
	if [ "$(id -u)" = 0 ]; then
		(cd / && exec setpriv --reuid="$SERVER_USER" --regid="$(id -gn "$SERVER_USER")" --init-groups \
			env HOME="$RUN" "$@")
	else
		"$@"
	fi
}

# The scripts call make with their own number of jobs. It would warn about those of a make above it.
MAKEFLAGS=$(sed -E 's/(^| )(-j[0-9]*|--jobserver[^ ]*)//g' <<<"${MAKEFLAGS:-}")

# Builds programs of test/core.mk into build/core. Suites that run side by side may need the same one.
build_programs() {
	flock -o "$ROOT/build/programs.lock" make --no-print-directory -s -j"${JOBS:-$(nproc)}" -C "$ROOT" "${@/#/build/core/}"
}

# The tests use Java 25, but Spark, Flink, Trino, Hive and Hadoop are tested in versions that do not start on it.
use_java_17() {
	local home
	for home in /usr/lib/jvm/*-17-*; do
		[ ! -x "$home/bin/javac" ] || export JAVA_HOME=$home PATH=$home/bin:$PATH
	done
}

# test/tools/venv.sh installs no bytecode, so Python has to keep what it compiles.
unset PYTHONDONTWRITEBYTECODE
# Maven ends before Java's optimizing compiler would pay off.
export MAVEN_OPTS=${MAVEN_OPTS:--XX:TieredStopAtLevel=1}

# No test finds the machine's own cloud identity, or reaches a cloud's login. A test that needs one names its scripted peer.
unset AZURE_{TENANT_ID,CLIENT_ID,CLIENT_SECRET,FEDERATED_TOKEN_FILE} IDENTITY_{ENDPOINT,HEADER} GOOGLE_APPLICATION_CREDENTIALS
export AZURE_AUTHORITY_HOST=http://127.0.0.1:1 AZURE_POD_IDENTITY_AUTHORITY_HOST=http://127.0.0.1:1 GCE_METADATA_HOST=127.0.0.1:1
export AWS_EC2_METADATA_DISABLED=true

# The server's user needs to enter RUN, and nobody else needs to read it.
find_run_dir() {
	mkdir -p "$OUT"
	RUN=$OUT
	if [ "$(id -u)" = 0 ]; then
		id "$SERVER_USER" >/dev/null 2>&1 ||
			die "PostgreSQL does not run as root, and there is no user $SERVER_USER: make deps, or useradd --system $SERVER_USER"
		if ! as_server test -x "$OUT" -a -r "$OUT"; then
			RUN=$(cat "$OUT/run.path" 2>/dev/null || true)
			if [ -z "$RUN" ] || [ ! -d "$RUN" ]; then
				RUN=$(mktemp -d -t bifang.XXXXXXXX)
				chmod 711 "$RUN"
				echo "$RUN" >"$OUT/run.path"
			fi
		fi
	fi
	if [ "$RUN" != "$OUT" ]; then
		mkdir -p "$RUN/stage" "$RUN/servers"
		ln -sfn "$RUN/stage" "$OUT/stage"
		ln -sfn "$RUN/servers" "$OUT/servers"
	fi
	mkdir -p "$RUN/servers"
	chmod 755 "$RUN/servers"
}

# The pg_config that is asked is Debian's wrapper, the real one, or the one of the copy itself (whoever
# evaluates `server.sh env` has that first in the path); all know these.
server_path() {
	local path
	path=$("$PG_CONFIG" "$1") || die "$PG_CONFIG does not tell where PostgreSQL is; as root, or with sudo: make deps"
	echo "$STAGE${path#"$STAGE"}"
}

find_stage() {
	STAGE=$RUN/stage
	[ -z "${INSTALLED_RUN:-}" ] || STAGE=
	PGBIN=$(server_path --bindir) || exit 1
	PGLIB=$(server_path --pkglibdir)
	PGSHARE=$(server_path --sharedir)
}

# The end of a run repeats each step's first failures, so that they are seen when only the end is kept.
# A line that begins with FAILED is a failure. The indented lines after it are its diagnostics.
failures=()
note_failed() {
	local what
	what=$(awk -v step="$1" '
		/^# [a-z_0-9]+\.pl$/ { file = " " $2 }
		/^(test .*\.\.\. FAILED|not ok|FAIL)/ { print "FAILED " step file ": " $0; left = /^not ok/ ? 24 : 8; next }
		/^@@ / { left = 9 }
		/^ok |\.\.\. ok |\) ok [0-9]|^1\.\.[0-9]|^# .* took [0-9]+ s$|^=====|^[0-9]+ passed, / { left = 0 }
		left > 0 && NF { print "    " $0; left-- }' "$2" | head -60)
	grep -q '^FAILED' <<<"$what" || what=$(echo "FAILED $1: see $2" && tail -15 "$2" | grep -v '^ok ' | sed 's/^/    /')
	failures+=("$(cut -c1-220 <<<"$what")")
}
tell_failed() {
	[ ${#failures[@]} = 0 ] || printf '%s\n' "${failures[@]}"
}

find_run_dir
find_stage

# PostgreSQL::Test and server.sh add the file TEMP_CONFIG to the settings of a new server.
if [ -n "${WORKERS:-}" ]; then
	export TEMP_CONFIG=$RUN/workers-$WORKERS.conf
	[ -s "$TEMP_CONFIG" ] || printf '%s\n' "bifang.cores = $WORKERS" "bifang.thread_rows_min = 0" \
		"max_parallel_workers_per_gather = $((WORKERS - 1))" "max_parallel_workers = $((2 * WORKERS))" >"$TEMP_CONFIG"
	chmod a+r "$TEMP_CONFIG"
fi
