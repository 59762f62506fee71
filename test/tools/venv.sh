#!/bin/bash
# Makes a virtual environment with these Python packages, unless it has them already. Several suites may ask for one at once.
#   test/tools/venv.sh DIR PACKAGE ...     replaces whatever else DIR holds
# Modules are compiled when they are first imported, so run its interpreter without -B.
set -e
installer=$(cd "$(dirname "$0")/../.." && pwd)/build/venv/pip

# The system's interpreter is one that another user can run, too.
python=python3
if /usr/bin/python3 -c 'import ensurepip, tomllib' 2>/dev/null; then python=/usr/bin/python3; fi

# once FUNCTION DIR PACKAGE ...: calls the function with the other arguments, unless it has filled DIR with these packages before.
# An environment does not survive a move or another version of Python, so it is made again then.
once() (
	mkdir -p "$(dirname "$2")"
	exec 9>"$2.lock"
	flock 9
	contents="$("$python" --version) ${*:2}"
	[ "$(cat "$2/complete" 2>/dev/null)" != "$contents" ] || exit 0
	rm -rf "$2"
	"$@"
	echo "$contents" >"$2/complete"
)

make_installer() {
	"$python" -m venv "$1"
	"$1/bin/pip" install -q --disable-pip-version-check "${@:2}"
}

# All environments share one pip. A recent one resolves packages in half the time of Debian 12's.
make_environment() {
	once make_installer "$installer" 'pip>=25.1'
	"$python" -m venv --without-pip "$1"
	"$installer/bin/pip" --python "$1" install -q --disable-pip-version-check --no-compile "${@:2}"
}

once make_environment "$@"
