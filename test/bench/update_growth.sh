#!/bin/bash
# Ten times the single-row updates may cost at most 15 times as much, while no bifang.commit() publishes them:
#   UPDATES=300 ROWS=10000 RUNS=3 STORAGE=wal test/bench/update_growth.sh
# prints the backend's CPU time, the least of RUNS, in one transaction and with a commit each. Fails above the bound.
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

few=${UPDATES:-300}
"$ROOT/test/tools/server.sh" start growth fresh fsync=off jit=off client_min_messages=warning "bifang.log_storage=${STORAGE:-wal}" >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop growth >/dev/null' EXIT
sql() { "$ROOT/test/tools/server.sh" psql growth -A -t -q -v ON_ERROR_STOP=1; }

sql <<'END' || exit 1
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (worker 'off');
CREATE FUNCTION cpu_ms() RETURNS numeric LANGUAGE sql AS $$SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e6$$;
END

# cost TABLE UPDATES AFTER_EACH prints milliseconds.
cost() {
	sql <<-END
		CREATE FOREIGN TABLE $1 (id bigint, v int) SERVER lake OPTIONS (key_column 'id');
		INSERT INTO $1 SELECT i, 0 FROM generate_series(1, ${ROWS:-10000}) i;
		UPDATE $1 SET v = 0 WHERE id = 0;
		SELECT cpu_ms() AS before \gset
		DO 'BEGIN FOR i IN 0 .. $2 - 1 LOOP UPDATE $1 SET v = v + 1 WHERE id = 1 + i % ${ROWS:-10000}; $3 END LOOP; END';
		SELECT cpu_ms() AS after \gset
		SELECT round(:after - :before) FROM $1 HAVING sum(v) = $2;
	END
}

# least NAME UPDATES AFTER_EACH
least() {
	for run in $(seq "${RUNS:-3}"); do
		cost "$1_$2_$run" "$2" "$3"
	done | sort -n | head -1
}

status=0
for way in together: apart:COMMIT\;; do
	small=$(least "${way%:*}" "$few" "${way#*:}")
	large=$(least "${way%:*}" $((10 * few)) "${way#*:}")
	awk -v how="${way%:*}" -v few="$few" -v small="$small" -v large="$large" 'BEGIN {
		if (small <= 0 || large <= 0)
			exit 1
		printf "%s: %d updates %d ms, %d updates %d ms, ratio %.1f\n", how == "apart" ? "a commit each" : "one transaction",
			few, small, 10 * few, large, large / small
		exit large > 15 * small
	}' || status=1
done
exit $status
