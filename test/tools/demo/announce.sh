#!/bin/bash
# Says what `make demo` is about to install and build. It runs before PostgreSQL is there, so it does not use lib.sh.
cd "$(dirname "$0")/../../.." || exit 2

# A full build was measured at 3 to 4 minutes on two cores.
core_minutes=8
jobs=${JOBS:-2}

echo "make demo runs a private PostgreSQL under build/, on up to 2 GB of disk. It touches no existing cluster."
echo
echo "1. Install what is missing of PostgreSQL, a compiler and libraries, with apt."
if missing=$(test/tools/deps.sh build check | grep -v 'apt-get update$'); [ -n "$missing" ]; then
	fold -sw 100 <<<"${missing#deps: }" | sed 's/^/   /'
else
	echo "   Nothing is missing."
fi
if [ -e "build${PG:+/$PG}${CHECKED:+/checked}/pg/bifang_fdw.so" ]; then
	echo "2. Compile the files that have changed since the last build."
else
	echo "2. Build the extension. That takes about $(((core_minutes + jobs - 1) / jobs)) min on $jobs cores, the first time only."
fi
echo "3. Show six screens, in about a minute."
echo
[ ! -t 0 ] || [ ! -t 1 ] || read -rp "Press Enter to begin, or Ctrl-C to stop. "
