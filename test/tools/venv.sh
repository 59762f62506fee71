#!/bin/bash
# Makes a virtual environment with these Python packages, unless it has them already. Several suites may ask for one at once.
#   test/tools/venv.sh DIR PACKAGE ...     replaces whatever else DIR holds
# Modules are compiled when they are first imported, so run its interpreter without -B.
set -e
root=$(cd "$(dirname "$0")/../.." && pwd)

# Prints the real path of an interpreter, which another user can run even if pyenv lies in a private home.
interpreter() {
	(cd "$root" && "$1" -c 'import ensurepip, os, sys, tomllib; print(os.path.realpath(sys.executable))' 2>/dev/null)
}

# .python-version names the newest Python for which PyIceberg has a build. Spark 3, Superset and dbt 1.9 need the system's older one.
case " ${*:2}" in
	*' pyspark==3.'* | *' apache-superset=='* | *' dbt-core==1.9.'*) wanted=/usr/bin/python3 ;;
	*) wanted=python$(cat "$root/.python-version") ;;
esac
python=$(interpreter "$wanted" || interpreter python3)
installer=$root/build/venv/pip-${python##*/}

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
	# Spark's workers would take the python3 of the path, which can be another version.
	echo 'import os, sys; os.environ.setdefault("PYSPARK_PYTHON", sys.executable)' >"$(echo "$1"/lib/python3.*/site-packages | cut -d' ' -f1)/spark_workers.pth"
}

once make_environment "$@"
