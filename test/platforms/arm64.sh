#!/bin/bash
# shellcheck disable=SC2317 # `check` calls the functions.
# Builds the extension for ARM64, and runs the SQL tests on Debian's ARM64 server under QEMU.
#   test/platforms/arm64.sh [NAME ...]      the names are those of test/regress.sh
# The server has the system's major version, and psql and pg_regress are the system's own. QEMU runs on this machine's
# memory model, so it cannot show a missing memory barrier.
. "$(dirname "$0")/../lib.sh"
. "$(dirname "$0")/lib.sh"

major=$("$PG_CONFIG" --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')
sysroot=$TREES/arm64-$major
programs=usr/lib/postgresql/$major/bin
out=$ROOT/build/platforms/arm64

# The server's own dependencies would bring LLVM and Perl, so its libraries are named.
unpack_server() {
	test/tools/debian_packages.sh "$sysroot" arm64 "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" \
		postgresql-{,client-,server-dev-}"$major"! libc6-dev libpq-dev libicu-dev libpam0g libselinux1 libsystemd0 libuuid1 libxml2 \
		libzstd-dev liblz4-dev libsnappy-dev zlib1g-dev libbrotli-dev libjansson-dev libxxhash-dev librdkafka-dev \
		libcurl4-openssl-dev libexpat1-dev || skip "ARM64: Debian's server for ARM64 is not available"
}

# emulate SCRIPT TREE: writes a script that runs the server's program of that name under QEMU, so binfmt is not needed.
# The program looks for its files in the given tree.
emulate() {
	local program=$programs/${1##*/}
	printf '#!/bin/bash\nexec qemu-aarch64 -cpu neoverse-n1 -L %q -0 %q %q "$@"\n' "$sysroot" "$2/$program" "$sysroot/$program" >"$1" &&
		chmod 755 "$1"
}

build() {
	mkdir -p "$out" && emulate "$out/pg_config" "$sysroot" && echo "include $ROOT/Makefile" >"$out/Makefile" &&
		make -r -s -j"${JOBS:-2}" -C "$out" SRC="$ROOT/" PG_CONFIG="$out/pg_config" CC="aarch64-linux-gnu-gcc --sysroot=$sysroot" COPT=-g0 all-lib
}

install_server() {
	local program
	mkdir -p "$server/$programs" &&
		(cd "$sysroot" && cp -rL --parents "usr/share/postgresql/$major" "usr/lib/postgresql/$major"/lib/*.so "$server") &&
		cp "$out/bifang_fdw.so" "$server/usr/lib/postgresql/$major/lib" &&
		cp bifang_fdw.control sql/bifang_fdw--*.sql "$server/usr/share/postgresql/$major/extension" || return
	for program in initdb pg_ctl postgres; do emulate "$server/$programs/$program" "$server" || return; done
	chown -R "$SERVER_USER" "$server"
}

start_server() {
	install_server &&
		as_server "$server/$programs/initdb" -D "$server/data" -U postgres -A trust -E UTF8 --locale=C.UTF-8 --no-sync &&
		as_server "$server/$programs/pg_ctl" -D "$server/data" -w -t 300 -l "$server/log" start \
			-o "-c listen_addresses= -k $server -c jit=off -c max_prepared_transactions=16"
}

remove_server() {
	[ ! -e "$server/data/postmaster.pid" ] || as_server "$server/$programs/pg_ctl" -D "$server/data" -s -m immediate stop
	[ ! -e "$server/log" ] || cp "$server/log" "$out/server.log"
	rm -rf "$server"
}

# Counts each test of pg_regress. A run that fails before its first test counts as one failure.
run_sql_tests() {
	local status n
	test/regress.sh --installed "$@" 2>&1 | tee "$out/regress.log"
	status=$?
	passed=$((passed + $(grep -cE '^ok |\.\.\. ok ' "$out/regress.log")))
	n=$(grep -cE '^not ok |\.\.\. FAILED' "$out/regress.log")
	failed=$((failed + (n > 0 ? n : status != 0)))
}

need_packages ARM64 gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user || finish
unpack_server || finish
check "the extension builds for ARM64" build || finish

server=$(mktemp -d -t bifang-arm64.XXXXXXXX) || exit 1
trap remove_server EXIT
export PGHOST=$server PGPORT=5432 PGUSER=postgres
check "the server starts under QEMU" start_server || finish
check "floats on vectors equal the server's" "$("$PG_CONFIG" --bindir)/psql" -X -q -d postgres -f test/platforms/floats.sql
run_sql_tests "$@"
finish
