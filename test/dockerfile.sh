#!/bin/bash
# Runs the steps of docs/Dockerfile without a container engine, and then the main job in the result. Needs root and debootstrap.
# A bare tree of Debian 12 with its own PostgreSQL 15 stands for the official image.
#   OBJECTS=DIR    objects of an earlier build, such as build/pg, for the same minor release; they are not compiled again
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=test/tools/bare_tree.sh
. test/tools/bare_tree.sh

major=15
image=$trees/image
tree='' version='' workdir=/ stages=0

fail() {
	echo "FAILED $*"
	exit 1
}

# With the variables that the official image sets.
run() {
	inside "$tree" PG_MAJOR=$major PATH="/usr/sbin:/usr/bin:/sbin:/bin:/usr/lib/postgresql/$major/bin" \
		PG_VERSION="$version" sh -ec "cd $workdir; $1"
}

# Like the official image, it has no cluster and no package lists.
make_image() {
	[ ! -d "$image" ] || return 0
	bare_tree bookworm || fail "a bare tree: $trees/bookworm.log"
	tree=$image.new
	rm -rf "$tree"
	cp -a "$trees/bookworm" "$tree"
	echo 'deb http://deb.debian.org/debian-security bookworm-security main' >>"$tree/etc/apt/sources.list"
	run "mkdir /etc/postgresql-common; echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf
		printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
		apt-get update -qq; DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends postgresql-$major
		rm -rf /var/lib/apt/lists/*" >"$image.log" 2>&1 </dev/null || fail "PostgreSQL in a bare tree: $image.log"
	mv "$tree" "$image"
}

begin_stage() {
	[ "$1" = "postgres:\${POSTGRES}-bookworm" ] || fail "no tree stands for $1"
	stages=$((stages + 1))
	tree=$trees/stage-${3:-$stages} workdir=/
	rm -rf "$tree"
	cp -a "$image" "$tree"
}

copy() {
	if [[ $1 == --from=* ]]; then
		cp -a "$trees/stage-${1#--from=}$2/." "$tree$3"
		return
	fi
	[ "$1" = . ] || fail "COPY $1 is not understood"
	git ls-files -co --exclude-standard -z | tar --null -T - -cf - | tar -xf - -C "$tree$2"
	[ -z "${OBJECTS:-}" ] || (cd "$OBJECTS" && cp -r --parents build/include/precompiled.h{,.gch} "$tree$2" &&
		find src -name '*.o' -exec cp --parents -t "$tree$2" {} +)
}

# The workers write the rows as Parquet, and the libraries that the extension loads on demand are there.
main_job() {
	local library rows
	for library in libcurl.so.4 libexpat.so.1 librdkafka.so.1 libcrypto.so.3; do
		run "ldconfig -p | grep -F $library" >/dev/null || fail "$library is missing"
	done
	run 'bifang_rest --version'
	install -d -m 777 "$tree/job"
	cat >"$tree/job/job.sql" <<-'SQL'
		CREATE EXTENSION bifang_fdw;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (freshness '1');
		CREATE TABLE events (id bigint, kind text) USING bifang;
		INSERT INTO events SELECT g, 'click' FROM generate_series(1, 10000) g;
		SET statement_timeout = '180s';
		DO $$ BEGIN WHILE (SELECT unpublished_rows > 0 FROM bifang.lag) LOOP PERFORM pg_sleep(0.2); END LOOP; END $$;
		SELECT rows FROM bifang.table_size('events') WHERE tier = 'parquet';
	SQL
	rows=$(run "exec setpriv --reuid=postgres --regid=postgres --init-groups sh -ec '
		initdb -D /job/data -A trust --no-sync >/dev/null
		pg_ctl -D /job/data -l /job/log -ws start -o \"-c listen_addresses= -k /job\"
		psql -XAtq -h /job -v ON_ERROR_STOP=1 -f /job/job.sql || :
		pg_ctl -D /job/data -ws stop'") || true
	[ "$rows" = 10000 ] || fail "the main job: $tree/job/log"
}

mkdir -p "$trees"
make_image
version=$(dpkg-query --admindir="$image/var/lib/dpkg" -W -f '${Version}' postgresql-$major)
while read -r instruction rest <&3; do
	echo "$instruction $rest"
	read -ra words <<<"$rest"
	case $instruction in
		ARG) [ "${rest%=*}" = POSTGRES ] || fail "ARG $rest is not understood" ;;
		FROM) begin_stage "${words[@]}" ;;
		WORKDIR) workdir=$rest && mkdir -p "$tree$workdir" ;;
		COPY) copy "${words[@]}" ;;
		RUN) run "$rest" >>"$tree.log" 2>&1 </dev/null || fail "see $tree.log" ;;
		*) fail "$instruction is not understood" ;;
	esac
done 3< <(sed -e ':join' -e '/\\$/{N;s/\\\n *//;b join' -e '}' -e '/^#/d;/^$/d' docs/Dockerfile)
main_job
rm -rf "$trees"/stage-*
echo "1 passed, 0 failed, 0 skipped"
