#!/bin/bash
# Unpacks Debian's packages, with everything that they depend on, into a directory.
#   test/tools/debian_packages.sh DIR ARCH "SUITES" PACKAGE...
#   test/tools/debian_packages.sh /var/tmp/arm64 arm64 bookworm postgresql-15 libzstd-dev
#
# The packages come from the system's Debian mirror. Apt works on a private state, so the machine's configuration, package
# lists and architectures stay as they are, and root is not needed. No installation script runs. A PACKAGE is an argument
# of `apt-get install`: NAME/SUITE chooses a suite. NAME! takes a package without its dependencies.
#
# DIR is laid out as a root directory, for chroot, `gcc --sysroot` or `qemu -L`. A second call with the same arguments
# does nothing, and one with others adds to DIR. The exit code is 77 if the packages are not available.
set -o pipefail

skip() {
	echo "skipped: Debian's packages are not available: $*" >&2
	exit 77
}

if [ $# -lt 4 ]; then
	echo "usage: $0 DIR ARCH \"SUITES\" PACKAGE..." >&2
	exit 2
fi
dir=$(realpath -m "$1") arch=$2 suites=$3
shift 3
state=$dir/.apt
request="$arch $suites $*"

private_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$state/sources.list" -o Dir::Etc::SourceParts=/dev/null \
		-o Dir::State::Lists="$state/lists" -o Dir::State::status=/dev/null -o Dir::State::extended_states="$state/states" \
		-o Dir::Cache="$state" -o Dir::Cache::pkgcache=pkgcache.bin -o APT::Architecture="$arch" -o APT::Architectures="$arch" \
		-o APT::Sandbox::User="$(id -un)" -o Debug::NoLocking=true -o Acquire::Retries=3 -o Acquire::Languages=none \
		-c "$state/apt.conf" "$@"
}

# Prints the address of the main archive from apt's sources. The package lists may be missing, as in a fresh container.
system_mirror() {
	# shellcheck disable=SC2016 # apt expands the variable.
	apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian(\.list)?/$' | sed -n 1p
}

read_lists() {
	local mirror suite
	command -v apt-get >/dev/null || skip "this system has no apt"
	mirror=$(system_mirror) || skip "apt knows no mirror of Debian"
	mkdir -p "$state"/{lists,archives}/partial || exit 1
	# The system's hooks would act on the system's state.
	printf '#clear %s;\n' APT::Update Acquire::IndexTargets::deb::DEP-11 >"$state/apt.conf"
	for suite in $suites; do
		echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
	done >"$state/sources.list"
	private_apt update || skip "apt cannot read the lists of $suites"
}

download() {
	local package whole=() alone=()
	for package; do
		if [[ $package = *! ]]; then alone+=("${package%!}"); else whole+=("$package"); fi
	done
	private_apt install --download-only --no-install-recommends "${whole[@]}" || skip "apt cannot download ${whole[*]}"
	[ ${#alone[@]} = 0 ] || (cd "$state/archives" && private_apt download "${alone[@]}") || skip "apt cannot download ${alone[*]}"
}

unpack() {
	local name file link
	for name in bin sbin lib lib64; do
		mkdir -p "$dir/usr/$name" && ln -sfn "usr/$name" "$dir/$name" || return
	done
	for file in "$state"/archives/*.deb; do
		dpkg-deb --fsys-tarfile "$file" | tar -x -C "$dir" --keep-directory-symlink --no-same-owner --no-same-permissions || return
	done
	# An absolute link would lead out of the directory.
	find "$dir" -type l -lname '/*' | while read -r link; do
		ln -sfn "$(realpath -ms --relative-to="${link%/*}" "$dir$(readlink "$link")")" "$link" || exit
	done
}

umask 022
mkdir -p "$dir" && exec 9>>"$dir/.unpacked" && flock 9 || exit 1
grep -qxF "$request" "$dir/.unpacked" && exit
trap 'rm -rf "$state"' EXIT
{ read_lists && download "$@" && unpack; } >&2 || exit 1
echo "$request" >&9
