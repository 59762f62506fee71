#!/bin/bash
# Live rows of another database (option remote) over a local socket: against the same read there, and by the number of batches that
# one request carries, where each entry is a batch. Least wall time of TURNS.
#   ROWS=2000000 COMMITS=20000 TURNS=5 test/bench/remote.sh
. "$(dirname "$0")/../lib.sh"

"$ROOT/test/tools/server.sh" start bench fresh shared_buffers=1GB synchronous_commit=off max_parallel_workers_per_gather=0 >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
eval "$("$ROOT/test/tools/server.sh" env bench)"
psql -Xq -v ON_ERROR_STOP=1 <<SQL
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE bulk (id bigint, note text) SERVER lake;
CREATE FOREIGN TABLE trickle (id bigint, note text) SERVER lake;
INSERT INTO bulk SELECT g, md5((g / 4)::text) || repeat('x', 60) FROM generate_series(1, ${ROWS:-2000000}) g;
DO 'BEGIN FOR g IN 1 .. ${COMMITS:-20000} LOOP INSERT INTO trickle VALUES (g, md5(g::text)); COMMIT; END LOOP; END';
CREATE SERVER far FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '$PGHOST', catalog_port '$PGPORT', remote 'lake');
CREATE USER MAPPING FOR postgres SERVER far OPTIONS (user 'postgres');
CREATE SCHEMA far;
IMPORT FOREIGN SCHEMA public FROM SERVER far INTO far;

CREATE FUNCTION run(rel text, fetch_size text, OUT ms numeric, OUT requests int) LANGUAGE plpgsql AS \$\$
DECLARE
	plan jsonb;
BEGIN
	PERFORM set_config('bifang.remote_fetch_size', fetch_size, true);
	EXECUTE 'EXPLAIN (ANALYZE, TIMING off, FORMAT json) SELECT sum(id) FROM ' || rel INTO plan;
	ms := plan->0->'Execution Time';
	requests := jsonb_path_query_first(plan, '\$.**."Remote Requests"');
END \$\$;
SELECT rel AS "table", size AS fetch_size, max(requests) AS requests, round(min(ms), 1) AS ms
FROM generate_series(1, ${TURNS:-5}), (VALUES (1, 'bulk', '1MB'), (2, 'far.bulk', '1MB'), (3, 'trickle', '1MB'), (4, 'far.trickle', '0'), (5, 'far.trickle', '1kB'),
	(6, 'far.trickle', '10kB'), (7, 'far.trickle', '100kB'), (8, 'far.trickle', '1MB')) v (n, rel, size), run(rel, size || left('', generate_series))
GROUP BY n, rel, size ORDER BY n;
SQL
