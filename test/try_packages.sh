#!/bin/bash
# What users install does the main job without the checkout: the Debian package, and a build from the archive of make dist.
# Each goes into a copy of the server's tree in a temporary directory. Ends with `N passed, N failed, N skipped`.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/lib.sh"
cd "$ROOT" || exit 2

work=$(mktemp -d -t bifang-package.XXXXXXXX)
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
major=$("$PG_CONFIG" --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')

copy_server() {
	local part from
	for part in --bindir --pkglibdir --sharedir; do
		from=$("$PG_CONFIG" "$part")
		mkdir -p "$1$from" && cp -a "$from/." "$1$from/" || return 1
	done
	find "$1" -name 'bifang_*' -prune -exec rm -rf {} +
}

install_deb() {
	test/tools/package.sh deb && dpkg-deb -x build/deb/postgresql-"$major"-bifang-fdw_*.deb "$1" &&
		dpkg-deb -x build/deb/bifang-rest_*.deb "$1" && "$1/usr/bin/bifang_rest" --version
}

install_dist() {
	local archive
	archive=$(test/tools/package.sh dist) && python3 -m zipfile -e "$archive" "$work/source" &&
		make -s -j"${JOBS:-2}" -C "$work"/source/bifang_fdw-* PG_CONFIG="$PG_CONFIG" DESTDIR="$1" install &&
		"$1$("$PG_CONFIG" --bindir)/bifang_rest" --version &&
		rm -rf "$work/source"
}

# Rows are inserted, the preloaded worker writes them as Parquet, and branch main has them all.
main_job() {
	local bin dir=$1/run rows
	bin=$1$("$PG_CONFIG" --bindir)
	chmod -R a+rX "$1"
	install -d -o "$SERVER_USER" "$dir"
	as_server "$bin/initdb" -D "$dir/data" -U postgres -A trust --no-sync >/dev/null &&
		as_server "$bin/pg_ctl" -D "$dir/data" -l "$dir/log" -w -s start -o "-c listen_addresses= -k $dir \
			-c shared_preload_libraries=bifang_fdw -c bifang.worker_launch_interval=1 -c bifang.worker_naptime=1" || return 1
	rows=$(
		"$bin/psql" -XAtq -h "$dir" -U postgres -v ON_ERROR_STOP=1 <<-'SQL'
			CREATE EXTENSION bifang_fdw;
			CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (freshness '1');
			CREATE FOREIGN TABLE events (id bigint, kind text) SERVER lake;
			INSERT INTO events SELECT g, 'click' FROM generate_series(1, 10000) g;
			SET statement_timeout = '180s';
			DO $$ BEGIN WHILE (SELECT unpublished_rows > 0 FROM bifang.lag) LOOP PERFORM pg_sleep(0.2); END LOOP; END $$;
			SET bifang.ref = 'main';
			SELECT count(*), sum(id) FROM events;
		SQL
	)
	as_server "$bin/pg_ctl" -D "$dir/data" -w -s stop
	[ "$rows" = "10000|50005000" ]
}

passed=0 failed=0
for kind in deb dist; do
	if copy_server "$work/$kind" && "install_$kind" "$work/$kind" && main_job "$work/$kind"; then
		echo "ok $kind"
		passed=$((passed + 1))
	else
		echo "FAILED $kind"
		failed=$((failed + 1))
	fi
done
echo "$passed passed, $failed failed, 0 skipped"
[ $failed = 0 ]
