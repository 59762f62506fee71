#!/bin/bash
# Prints the pg_config of a major version of PostgreSQL, for `PG=18 make regress` and the like.
#   test/tools/postgres.sh 18
#   test/tools/postgres.sh 15.18       that minor release, from conda-forge
#   test/tools/postgres.sh cassert     a server with --enable-cassert, built from the source of the system's
# It prefers the system's server. Otherwise it installs conda-forge's with micromamba, or for 19 Debian's packages, below
# BIFANG_POSTGRES, where the server's user can read it. The exit code is 77 if none is to be had.
major=$1
[[ $major =~ ^([0-9]+(\.[0-9]+)?|cassert)$ ]] || {
	echo "usage: test/tools/postgres.sh MAJOR|cassert" >&2
	exit 2
}
if [ -f "/usr/include/postgresql/$major/server/postgres.h" ] && [ -x "/usr/lib/postgresql/$major/bin/postgres" ]; then
	echo "/usr/lib/postgresql/$major/bin/pg_config"
	exit 0
fi

prefix=${BIFANG_POSTGRES:-/var/tmp/bifang-postgres-$(id -u)}/$major

# PGXS remembers conda's compiler and flags. The extension is built with the system's.
use_system_compiler() {
	sed -i -E -e 's/^CC = .*/CC = gcc/' -e 's/ -Wmissing-variable-declarations//' \
		-e 's/ -fdebug-prefix-map=[^ ]*//g' -e 's/ -DNDEBUG//' "$prefix/lib/pgxs/src/Makefile.global" &&
		echo '#include <locale.h>' >"$prefix/include/xlocale.h"
}

install_server() {
	command -v micromamba >/dev/null || {
		echo "skipped: PostgreSQL $major needs the package postgresql-server-dev-$major, or micromamba" >&2
		exit 77
	}
	rm -rf "$prefix"
	micromamba create -q -y -p "$prefix" -c conda-forge "postgresql=$major" >&2 || exit 1
	use_system_compiler && chmod -R a+rX "$prefix" && touch "$prefix/ready"
}

# A new major version is in experimental or unstable, beside its own libpq. Later it is only in testing or stable.
download_packages() {
	local get=("$(dirname "$0")/debian_packages.sh" "$prefix" "$(dpkg --print-architecture)")
	local packages=("postgresql-$major" "postgresql-server-dev-$major!" 'libpq-dev!' 'libicu-dev!' patchelf)
	"${get[@]}" 'unstable experimental' "${packages[@]}" "libpq5=$major*" ||
		"${get[@]}" stable "${packages[@]}" || "${get[@]}" testing "${packages[@]}"
}

# The programs need a newer C library than the system's, so they get the loader and the libraries of their own tree.
# The extension's other libraries come from the system.
use_own_libraries() {
	local loader program
	loader=$(find "$prefix/usr/lib" -type f -name 'ld-linux*.so.*')
	for program in "$home"/bin/* "$home"/lib/pgxs/src/test/{regress,isolation}/*; do
		[ "$(head -c2 "$program")" != "#!" ] || continue
		"$loader" --library-path "${loader%/*}" "$prefix/usr/bin/patchelf" \
			--set-interpreter "$loader" --force-rpath --set-rpath "${loader%/*}" "$program" || return
	done
	# The system's linker cannot use this libpq.
	rm "${loader%/*}"/libpq.{so,a}
}

unpack_server() {
	local headers=$prefix/usr/include/postgresql/$major/server
	rm -rf "$prefix"
	download_packages 2>"$prefix.log" || {
		echo "skipped: PostgreSQL $major needs the package postgresql-server-dev-$major, or a mirror of Debian; see $prefix.log" >&2
		exit 77
	}
	use_own_libraries || return
	# The system's compiler, C library and ICU may be older than the server's. Tests use the system's PostgreSQL::Test.
	sed -i 's/ -Wmissing-variable-declarations//' "$home/lib/pgxs/src/Makefile.global" &&
		sed -i -E -e '/define HAVE_TYPEOF_UNQUAL/d' -e 's/(HAVE_DECL_STRLC..) 1/\1 0/' "$headers/pg_config.h" &&
		ln -s "$prefix/usr/include/unicode" "$headers/" &&
		rm -r "$home/lib/pgxs/src/test/perl" && touch "$prefix/ready"
}

# Such a server also overwrites freed memory, and warns about a write past the end of a chunk.
build_server() {
	local source part
	{ command -v pkg-config >/dev/null && pkg-config --exists libxml-2.0 icu-uc; } || {
		echo "skipped: PostgreSQL with assertions needs the packages pkg-config, libxml2-dev and libicu-dev" >&2
		exit 77
	}
	source=$("$(dirname "$0")/../postgres/source.sh") || exit
	echo "building PostgreSQL with assertions; see $prefix/build.log" >&2
	rm -rf "$prefix"
	mkdir -p "$prefix/objects" && cd "$prefix/objects" || exit 1
	# The server's makefiles generate their headers only when no other make has called them.
	unset MAKEFLAGS MAKELEVEL MFLAGS
	{
		"$source/configure" --prefix="$prefix" --enable-cassert --with-icu --with-libxml --without-readline CFLAGS='-Og -g1' || exit 1
		for part in . contrib/{auto_explain,citext,hstore,postgres_fdw,spi}; do
			make -s -j"${JOBS:-2}" -C "$part" install || exit 1
		done
	} >"$prefix/build.log" 2>&1
	cd / && rm -rf "$prefix/objects" && chmod -R a+rX "$prefix" && touch "$prefix/ready"
}

case $major in
	cassert) provide=build_server home=$prefix ;;
	19) provide=unpack_server home=$prefix/usr/lib/postgresql/$major ;;
	*) provide=install_server home=$prefix ;;
esac
if [ ! -e "$prefix/ready" ]; then
	mkdir -p "${prefix%/*}" && exec 9>"$prefix.lock" && flock 9 || exit 1
	[ -e "$prefix/ready" ] || "$provide" || exit 1
fi
echo "$home/bin/pg_config"
