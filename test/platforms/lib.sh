# shellcheck shell=bash
# Sourced by the scripts of this folder: installs their tools, and counts their checks.
#
#   TREES    where the compilers, libraries and servers of other systems are kept between runs
set -o pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 2
unset MAKEFLAGS MAKELEVEL MFLAGS

TREES=${BIFANG_POSTGRES:-/var/tmp/bifang-postgres-$(id -u)}
passed=0 failed=0 skipped=0

# check NAME COMMAND...: counts the command as one test. Its output is indented, so only the last line has totals.
check() {
	local output
	if output=$("${@:2}" 2>&1); then
		echo "ok $1"
		passed=$((passed + 1))
		return 0
	fi
	echo "FAILED $1"
	tail -200 <<<"$output" | sed 's/^/    /'
	failed=$((failed + 1))
	return 1
}

skip() {
	echo "SKIPPED $*"
	skipped=$((skipped + 1))
	return 1
}

finish() {
	echo "$passed passed, $failed failed, $skipped skipped"
	exit $((failed > 0))
}

# need_packages NAME PACKAGE...: installs the missing Debian packages, or skips the test of that name.
need_packages() {
	local package missing=() apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300)
	[ "$(uname -m)" = x86_64 ] || skip "$1: it needs an x86-64 machine" || return
	for package in "${@:2}"; do
		dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
	done
	[ ${#missing[@]} != 0 ] || return 0
	[ "$(id -u)" = 0 ] || apt=(sudo -n "${apt[@]}")
	"${apt[@]}" update
	# qemu-user recommends a package that would change the machine's binfmt settings.
	"${apt[@]}" install --no-install-recommends "${missing[@]}" >/dev/null || skip "$1: it needs the packages ${missing[*]}"
}

# need_conda NAME DIR PACKAGE...: installs conda-forge's packages below TREES, or skips the test of that name.
need_conda() {
	local dir=$TREES/$2 packages=("${@:3}")
	mkdir -p "$TREES" && (
		flock 9
		[ "$(cat "$dir/ready" 2>/dev/null)" != "${packages[*]}" ] || exit 0
		rm -rf "$dir"
		micromamba create -q -y -p "$dir" -c conda-forge "${packages[@]}" && echo "${packages[*]}" >"$dir/ready"
	) 9>"$dir.lock" && return
	skip "$1: it needs micromamba, and conda-forge's ${packages[*]}"
}
