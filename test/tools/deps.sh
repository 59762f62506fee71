#!/bin/bash
# Installs the Debian packages that building and testing need, or says which command would.
#   test/tools/deps.sh build|test|peers|odbc|browser|deb|linters [check]
# `build` is what building and the demo need, `test` (the default) the tests' own on top, `peers` what installs other engines, `deb` what
# makes Debian packages, `linters` the linters (ruff by pip, into build/linters), `odbc` psqlODBC, and `browser` Chromium.
# With `check` it only tells whether something is missing.
for=test
case ${1:-} in build | test | peers | odbc | browser | deb | linters) for=$1 && shift ;; esac

if ! command -v apt-get >/dev/null; then
	echo "deps: no apt here. Needed: PostgreSQL 15 to 19 with server headers and pg_regress, and the" \
		"development files of zstd, lz4, snappy, zlib, brotli, jansson, xxhash, roaring, libpq," \
		"librdkafka, libcurl, expat; for bifang_rest libmicrohttpd and GnuTLS; for tests IPC::Run (Perl) and util-linux"
	exit 0
fi

# Who may install, in a word that goes before the command; "no" = nobody here.
if [ "$(id -u)" = 0 ]; then
	sudo=
elif command -v sudo >/dev/null && sudo -n true 2>/dev/null; then
	sudo=sudo
else
	sudo=no
fi

installed() {
	dpkg-query -W -f '${db:Status-Status}\n' "$1" 2>/dev/null | grep -qx installed
}

# dpkg answers much faster than apt.
available() {
	installed "$1" || apt-cache show "$1" >/dev/null 2>&1
}

# A new machine or image has no list of packages yet.
if [ "$sudo" != no ] && ! compgen -G '/var/lib/apt/lists/*_Packages*' >/dev/null; then
	echo "deps: ${sudo:+$sudo }apt-get update"
	$sudo apt-get update -qq || available zlib1g-dev || exit 1
fi

# The server that is there, else the distribution's.
if command -v "${PG_CONFIG:-pg_config}" >/dev/null; then
	major=$("${PG_CONFIG:-pg_config}" --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')
else
	major=$(apt-cache depends postgresql 2>/dev/null | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p' | head -1)
fi
major=${PG_MAJOR:-${major:-15}}
if [ "$major" -lt 15 ]; then
	echo "deps: PostgreSQL 15 to 19 is needed, and here is $major. The PostgreSQL project's own packages" \
		"(PGDG) have it; then: make deps PG_MAJOR=17"
	exit 1
fi

packages="gcc make libc6-dev util-linux procps
	postgresql-$major postgresql-client-$major postgresql-server-dev-$major
	libzstd-dev liblz4-dev libsnappy-dev zlib1g-dev libbrotli-dev libjansson-dev libxxhash-dev
	libpq-dev libicu-dev librdkafka-dev libcurl4-openssl-dev libexpat1-dev libmicrohttpd-dev libgnutls28-dev"
if [ "$for" = deb ]; then packages="$packages build-essential debhelper postgresql-server-dev-all"; fi
if [ "$for" = odbc ]; then packages="$packages odbc-postgresql odbcinst libodbc2"; fi
if [ "$for" = browser ]; then packages="$packages chromium chromium-driver"; fi
if [ "$for" = peers ]; then
	packages="$packages python3-venv curl bzip2"
	command -v javac >/dev/null || packages="$packages default-jdk-headless"
	if available openjdk-17-jdk-headless; then packages="$packages openjdk-17-jdk-headless"; fi
	command -v mvn >/dev/null || packages="$packages maven"
fi
if [ "$for" = linters ]; then
	packages="$packages git libroaring-dev clang-tidy shellcheck libperl-critic-perl python3-venv"
fi
if [ "$for" = test ]; then
	packages="$packages git spin bsdextrautils libipc-run-perl libroaring-dev"
	# The layout is checked with the release that Debian 12 has, where there is one.
	if available clang-format-14; then packages="$packages clang-format-14"; fi
	# The manual's example with pg_partman is run.
	if available "postgresql-$major-partman"; then packages="$packages postgresql-$major-partman"; fi
	# A mirror follows a table that pg_repack rewrites.
	if available "postgresql-$major-repack"; then packages="$packages postgresql-$major-repack"; fi
	# Translated statements are tested beside pgaudit's hooks.
	if available "postgresql-$major-pgaudit"; then packages="$packages postgresql-$major-pgaudit"; fi
fi

missing=
for p in $packages; do
	installed "$p" || missing="$missing $p"
done
# Debian 12 has no package of ruff.
finish() {
	local venv
	venv=$(dirname "$0")/../../build/linters
	[ "$for" = linters ] && [ ! -x "$venv/bin/ruff" ] || exit 0
	python3 -m venv "$venv" && "$venv/bin/pip" install -q --disable-pip-version-check 'ruff==0.17.*'
	exit
}
[ -n "$missing" ] || finish
[ "$1" = check ] && {
	echo "deps: missing:$missing"
	exit 1
}

install="apt-get install -y --no-install-recommends$missing"
if [ "$sudo" = no ]; then
	echo "deps: not root, and no sudo without a password. Please run:"
	echo "  sudo $install"
	exit 1
fi
echo "deps: ${sudo:+$sudo }$install"
# Debian's package would start a server of its own; these tests bring theirs.
if [ ! -e /etc/postgresql-common/createcluster.conf ]; then
	$sudo mkdir -p /etc/postgresql-common
	echo "create_main_cluster = false" | $sudo tee /etc/postgresql-common/createcluster.conf >/dev/null
fi
export DEBIAN_FRONTEND=noninteractive
$sudo apt-get update -qq && $sudo env DEBIAN_FRONTEND=noninteractive $install >/dev/null && finish
