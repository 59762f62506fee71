#!/bin/bash
# make bench-bi: web analytics, star joins, TPC-H, TPC-DS, analysts' queries, time series and dashboards, beside DuckDB and ClickHouse.
# The arguments go to bi.py (see --help), which makes the files and tables that the chosen queries need:
#   KEEP=1 test/bench/bi.sh --only tpcds:4,11 --settings stock --runs 3 --timeout 5
#
#   KEEP=1    leaves the server running, and uses it and its tables again the next time
#   BI=growth runs bi_growth.py instead, on ten times the rows, which need 15 GB of disk and 16 GB of memory to make
#   BI=ways   runs bi_ways.py, which compares cursors, prepared statements and sorted views with typed queries
#   BI=cores  runs bi_cores.py, which gives each engine 16 threads
#   BI=peers  runs bi_peers.py, whose peers have the rows in their own storage; with RELEASE=0.6 it times first runs beside that release
#   BI=ranges runs bi_ranges.py, which compares joins on ranges with those of heap tables that have indexes
#   BI=transfers runs bi_transfers.py, which loads CSV, reads JSON Lines, and exports Parquet and CSV
. "$(dirname "$0")/../lib.sh"
cd "$ROOT" || exit 2

venv=build/venv/bi
[ -x $venv/bin/tpchgen-cli ] || {
	python3 -m venv $venv && $venv/bin/pip install -q --disable-pip-version-check duckdb==1.5.5 duckdb-extension-{tpch,tpcds}==1.5.5 \
		chdb 'psycopg[binary]' pyarrow tpchgen-cli
} || {
	echo "SKIPPED: queries of BI tools: DuckDB and ClickHouse cannot be installed from PyPI"
	exit 0
}

python=$venv/bin/python
# The newest DuckDB has no generator of TPC-H on PyPI.
if [ "${BI:-}" = peers ]; then
	$python -B test/bench/tpc_data.py tpch 1 build/bench/tpch-1 || exit 1
	test/tools/venv.sh build/venv/peers duckdb==2.0.1 chdb==4.6.0 tableauhyperapi==0.0.27579 'psycopg[binary]' pytz || exit 1
	python=build/venv/peers/bin/python
fi

servers=(test/tools/server.sh)
[ "${BI:-}" = peers ] || RELEASE=
if [ -n "${RELEASE:-}" ]; then
	release=$RUN/releases/$RELEASE-optimized
	if [ ! -e "$release/built" ]; then
		mkdir -p "$release"
		git archive "$(sed -n "s/^$RELEASE //p" test/upgrade/releases)" | tar -xf - -C "$release" &&
			MAKEFLAGS='' COPT='-std=gnu11 -w' make -s -j2 -C "$release" stage >&2 && touch "$release/built" || exit 1
	fi
	servers+=("$release/test/tools/server.sh")
fi

[ -n "${KEEP:-}" ] || trap 'for server in "${servers[@]}"; do "$server" drop bi; done' EXIT
for server in "${servers[@]}"; do
	# The others compare engines that decompress the same files.
	settings=()
	case $server:${BI:-} in
		"${servers[0]}":peers | "${servers[0]}":ranges | "${servers[0]}":transfers) settings=(bifang.page_cache=on) ;;
	esac
	if [ -z "${KEEP:-}" ]; then
		"$server" start bi fresh jit=on "${settings[@]}" || exit 1
	elif ! "$server" status bi >/dev/null; then
		"$server" start bi jit=on "${settings[@]}" || exit 1
	fi
done
if [ -n "${RELEASE:-}" ]; then
	RELEASE_SERVER=$(eval "$("${servers[1]}" env bi)" && echo "$PGPORT:$PGHOST:$("${servers[1]}" path bi)")
	export RELEASE_SERVER
fi
eval "$(test/tools/server.sh env bi)"
$python -B "test/bench/bi${BI:+_$BI}.py" "$(test/tools/server.sh path bi)" "$@"
