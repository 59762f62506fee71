#!/bin/bash
# Prints a directory with the source of the system's PostgreSQL, from the distribution's source package.
#   test/postgres/source.sh
# The first call downloads the package below BIFANG_POSTGRES. It uses a private copy of the apt sources that offer the
# server, so the machine's configuration and package lists stay as they are. The exit code is 77 if there is no source.
skip() {
	echo "skipped: PostgreSQL's source is not available: $*" >&2
	exit 77
}

command -v apt-get >/dev/null || skip "this system has no apt"
major=$(pg_config --version | sed 's/[^0-9]*\([0-9]*\).*/\1/')
package=postgresql-$major
work=${BIFANG_POSTGRES:-/var/tmp/bifang-postgres-$(id -u)}/source-$major

# The files of apt's configuration whose repositories offer the server.
source_files() {
	local uri
	apt-cache madison "$package" | awk -F' [|] ' '{ split($3, words, " "); print words[1] }' | while read -r uri; do
		# shellcheck disable=SC2016 # apt expands the variable.
		apt-get indextargets --format '$(SOURCESENTRY)' "Repo-URI: $uri/"
	done | sed 's/:[0-9]*$//' | sort -u
}

# private_apt PROGRAM ARGUMENTS
private_apt() {
	"$1" -qq -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="$work/apt/sources" \
		-o Dir::State::Lists="$work/apt/lists" -o Dir::Cache="$work/apt/cache" -o Acquire::Retries=3 "${@:2}"
}

# The oldest version comes first: it is that of the distribution's last point release, and changes least often.
download_any_version() {
	local version
	for version in $(private_apt apt-cache madison "$package" | awk -F'|' '/Sources$/ { print $2 }' | sort -V); do
		private_apt apt-get source --download-only "$package=$version" && return
	done
	return 1
}

download() {
	local file
	rm -rf "$work"
	mkdir -p "$work"/apt/{sources,lists/partial,cache} "$work/tree" && cd "$work/apt" || exit 1
	for file in $(source_files); do
		sed -E -e '/^deb-src /d' -e 's/^deb /deb-src /' -e 's/^Types:.*/Types: deb-src/' "$file" >"sources/${file##*/}"
	done
	private_apt apt-get update || skip "apt cannot read the lists of source packages"
	download_any_version || skip "apt has no source package $package"
	tar -xf "$package"_*.orig.tar.* -C "$work/tree" --strip-components=1 --no-same-owner || exit 1
	cd "$work" && rm -rf apt && chmod -R a+rX . && touch ready
}

if [ ! -e "$work/ready" ]; then
	mkdir -p "${work%/*}" && exec 9>"$work.lock" && flock 9 || exit 1
	[ -e "$work/ready" ] || download >&2 || exit 1
fi
echo "$work/tree"
