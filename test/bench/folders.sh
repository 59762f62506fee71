#!/bin/bash
# Planning over trees of 10,000 and 100,000 Parquet files, with a condition on one partition.
# Fails if the larger tree takes more than 15 times the CPU time, or if a query needs a file of
# another partition: those files have no permissions, so opening one is an error.
#   FILES=100000 TURNS=7 test/bench/folders.sh
# shellcheck source=test/lib.sh
. "$(dirname "$0")/../lib.sh"

files=${FILES:-100000}
per_partition=100

psql_bench() {
	"$ROOT/test/tools/server.sh" psql bench -q -v ON_ERROR_STOP=1 "$@"
}

"$ROOT/test/tools/server.sh" start bench fresh max_parallel_workers_per_gather=0 jit=off >/dev/null || exit 1
trap '"$ROOT/test/tools/server.sh" drop bench >/dev/null' EXIT
dir=$("$ROOT/test/tools/server.sh" data bench)/folders
psql_bench -v seed="$dir/seed.parquet" <<'SQL' >/dev/null || exit 1
CREATE EXTENSION bifang_fdw;
SELECT bifang.export_parquet('SELECT generate_series(1, 10) AS id', :'seed');
SQL

python3 - "$dir" "$files" "$per_partition" <<'PYTHON' || exit 1
import os, sys
from pathlib import Path

root, files, per_partition = Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])
content = (root / "seed.parquet").read_bytes()
os.umask(0o022)
for name, n in (("small", files // 10), ("large", files)):
    for day in range(n // per_partition):
        partition = root / name / f"day={day}"
        partition.mkdir(parents=True)
        for i in range(per_partition):
            path = partition / f"{i:06}_0"
            if i > 0:
                os.link(partition / "000000_0", path)
            else:
                path.write_bytes(content)
                path.chmod(0o644 if day == 7 else 0)
PYTHON

psql_bench -v small="$dir/small" -v large="$dir/large" -v files="$files" -v rows=$((per_partition * 10)) \
	-v turns="${TURNS:-7}" <<'SQL'
CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
CREATE FOREIGN TABLE small (id int, day int) SERVER files OPTIONS (location :'small');
CREATE FOREIGN TABLE large (id int, day int) SERVER files OPTIONS (location :'large');

CREATE FUNCTION cpu_seconds() RETURNS numeric LANGUAGE sql AS $$
	SELECT pg_sleep(0.001); -- the kernel counts when a process stops running
	SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e9 $$;
CREATE FUNCTION milliseconds(command text, tree text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	began numeric := cpu_seconds();
BEGIN
	EXECUTE format('%s SELECT sum(id) FROM %I WHERE day = 7', command, tree);
	RETURN (cpu_seconds() - began) * 1000;
END $$;
CREATE TABLE result AS
SELECT tree, n AS files,
	round(percentile_disc(0.5) WITHIN GROUP (ORDER BY milliseconds('EXPLAIN', tree))) AS explain_ms,
	round(percentile_disc(0.5) WITHIN GROUP (ORDER BY milliseconds('', tree))) AS query_ms
FROM (VALUES ('small', :files / 10), ('large', :files)) v (tree, n), generate_series(1, :turns)
GROUP BY 1, 2;
\echo One partition of a tree of Parquet files: CPU time, medians
SELECT * FROM result ORDER BY files;
SELECT round(max(explain_ms) / min(explain_ms), 1) AS growth,
	max(explain_ms) <= 15 * min(explain_ms) AND (SELECT count(id) FROM large WHERE day = 7) = :rows AS passed
FROM result \gset
\echo Ten times the files take :growth times as long to plan.
\if :passed
\else
DO $$ BEGIN RAISE 'planning grows too fast, or rows are missing'; END $$;
\endif
SQL
