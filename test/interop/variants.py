#!/usr/bin/env python3
"""Spark 4 and DuckDB read our variants and we read theirs. Spark's values keep their types when we rewrite them.

    variants.py WAREHOUSE CLASSPATH DUCKDB_PYTHON

Run by test/interop.sh, with PGHOST, PGPORT, PGUSER and PGBIN of its server. An empty DUCKDB_PYTHON
skips DuckDB. Ends with `N passed, N failed, N skipped`.
"""

import json
import os
import subprocess
import sys
from collections import Counter
from decimal import Decimal
from typing import Any

from pyspark.sql import SparkSession

LAKE, CLASSPATH, DUCKDB = sys.argv[1:]
DUCKDB_PROGRAM = """
import duckdb, json, pathlib, sys
db = duckdb.connect(config={"autoinstall_known_extensions": False})
for name in "avro", "iceberg":
    db.load_extension(str(next(pathlib.Path(duckdb.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension"))))
print(json.dumps(db.execute(sys.argv[1]).fetchall()))
"""
MEMBERS = "doc->'n', doc->>'kind', doc->'price', doc#>'{user,id}', doc->'on', doc->'day', doc->'ratio', doc ? 'user'"
counts = Counter(passed=0, failed=0, skipped=0)


def check(what: str, got: Any, expected: Any) -> None:
    counts["passed" if got == expected else "failed"] += 1
    if got != expected:
        pairs = zip(got, expected, strict=False) if isinstance(got, list) else []
        first = next(((a, b) for a, b in pairs if a != b), (got, expected))
        print(f"FAIL {what}: {str(first[0])[:700]}, expected {str(first[1])[:700]}", flush=True)


def psql(*commands: str) -> subprocess.CompletedProcess[str]:
    command = [f"{os.environ['PGBIN']}/psql", "-XAtq", "-vON_ERROR_STOP=1", "postgres"]
    return subprocess.run(command + [f"-c{c}" for c in commands], capture_output=True, text=True, check=False)


def ours(*commands: str) -> list[str]:
    run = psql(*commands)
    assert run.returncode == 0, run.stderr
    return run.stdout.splitlines()


def spark(query: str) -> list[tuple[Any, ...]]:
    return [tuple(row) for row in SPARK.sql(query).collect()]


def duckdb(query: str) -> list[Any]:
    run = subprocess.run([DUCKDB, "-c", DUCKDB_PROGRAM, query], capture_output=True, text=True, check=False)
    return json.loads(run.stdout) if run.returncode == 0 else [[json.dumps(run.stderr[-600:])]]


def documents(rows: list[Any]) -> list[Any]:
    texts = [row if isinstance(row, str) else row[0] for row in rows]
    return [json.loads(text, parse_float=Decimal) if text else None for text in texts]


def metadata(table: str) -> str:
    return ours(f"SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '{table}'")[0]


def check_members(table: str) -> None:
    """Members that come from shredded columns equal those of the whole documents."""
    for query in f"SELECT {MEMBERS} FROM {table} ORDER BY id", f"SELECT count(*) FROM {table} WHERE (doc->>'n')::numeric < 50":
        check(query, ours(query), ours("SET bifang.member_columns = off", query))
        check("... from columns", "from columns" in "".join(ours(f"EXPLAIN ANALYZE {query}")), True)


def start_spark() -> SparkSession:
    catalog = {
        "": "org.apache.iceberg.spark.SparkCatalog",
        ".type": "jdbc",
        ".uri": f"jdbc:postgresql://127.0.0.1:{os.environ['PGPORT']}/postgres?currentSchema=bifang",
        ".jdbc.user": os.environ["PGUSER"],
        ".jdbc.schema-version": "V1",
        ".warehouse": LAKE,
        ".cache-enabled": "false",
    }
    settings = {f"spark.sql.catalog.lake{key}": value for key, value in catalog.items()} | {
        "spark.driver.extraClassPath": CLASSPATH,
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        "spark.hadoop.fs.permissions.umask-mode": "000",
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.session.timeZone": "UTC",
        "spark.sql.shuffle.partitions": "1",
        "spark.sql.warehouse.dir": f"{LAKE}/hive",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
    }
    session = SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()
    session.sparkContext.setLogLevel("OFF")
    session.sql("USE lake.public")
    return session


def they_read_ours() -> None:
    """The large table is shredded, and the small one is not."""
    for table, n in ("large", 3000), ("small", 30):
        ours(
            f"CREATE FOREIGN TABLE {table} (id int, doc jsonb OPTIONS (lake_type 'variant')) SERVER lake",
            f"""INSERT INTO {table} SELECT g, CASE g WHEN 1 THEN NULL WHEN 2 THEN '[1, "é😀", null]' WHEN 3 THEN '{{}}' WHEN 4 THEN '12.5'
                WHEN 5 THEN '{{"n": 12345678901234567890.123, "price": 1.5, "kind": null, "user": 7, "on": [], "Kind": 2}}'
                WHEN 6 THEN (SELECT jsonb_object_agg('k' || k, repeat('x', k)) FROM generate_series(1, 300) k)
                ELSE jsonb_build_object('n', g, 'price', round(g / 7.0, 2), 'kind', 'k' || g % 5, 'on', g % 3 = 0, 'a.b c', 1,
                    'tags', jsonb_build_array(g, 'x'), 'user', jsonb_build_object('id', g % 100, 'rare' || g, -g)) END
                FROM generate_series(1, {n}) g""",
            f"SELECT bifang.flush('{table}')",
        )
        expected = documents(ours(f"SELECT doc FROM {table} ORDER BY id"))
        check(f"Spark reads {table}", documents(spark(f"SELECT to_json(doc) FROM {table} ORDER BY id")), expected)
        ours(f"SELECT bifang.set_property('{table}', 'write.parquet.shred-variants', 'false')")
        check("... by the manifest alone", documents(spark(f"SELECT to_json(doc) FROM {table} ORDER BY id")), expected)
        ours(f"SELECT bifang.set_property('{table}', 'write.parquet.shred-variants', 'true')")
        check("... and its metrics", spark(f"SELECT readable_metrics.id.value_count, null_value_counts[2] FROM public.{table}.files"), [(n, 1)])
        check("... and filters", spark(f"SELECT id FROM {table} WHERE doc IS NULL OR try_variant_get(doc, '$.n', 'int') = 9"), [(1,), (9,)])
        check("... and counts", spark(f"SELECT count(*) FROM {table} WHERE doc IS NOT NULL"), [(n - 1,)])
        if DUCKDB:
            rows = duckdb(f"SELECT doc::JSON FROM iceberg_scan('{metadata(table)}') ORDER BY id")
            check(f"DuckDB reads {table}", documents(rows), expected)
        spark(f"CALL system.rewrite_data_files(table => 'public.{table}', options => map('rewrite-all', 'true'))")
        check("... after Spark's compaction", documents(ours(f"SELECT doc FROM {table} ORDER BY id")), expected)


def we_write_theirs(table: str, shreds: str) -> None:
    """Iceberg's vectorized reader fails on its own files that have nested variants."""
    spark(
        f"CREATE TABLE {table} (id int, doc variant, s struct<v: variant>, l array<variant>, m map<string, variant>) USING iceberg "
        f"TBLPROPERTIES ('format-version' = '3', 'write.parquet.shred-variants' = '{shreds}', 'read.parquet.vectorization.enabled' = 'false')"
    )
    spark(f"""INSERT INTO {table} SELECT id, v, struct(v), array(v, NULL), map('k', v) FROM (SELECT id, CASE WHEN id % 2 = 0
        THEN parse_json(concat('{{"n": ', id, ', "kind": ', if(id % 10 = 0, 'null', '"k"'), ', "price": 1.25, "user": {{"id": 3}}}}'))
        ELSE to_variant_object(named_struct('n', id, 'day', date_add(DATE '2024-02-29', int(id)), 'at', TIMESTAMP '2024-02-29 01:02:03.5',
            'local', TIMESTAMP_NTZ '2024-02-29 01:02:03', 'ratio', id / 4, 'small', float(0.1), 'raw', array(X'00ff'))) END v FROM range(1000))""")
    typed = ", ".join(f"schema_of_variant({v}), to_json({v})" for v in ("doc", "s.v", "l[0]", "m['k']"))
    query = f"SELECT id, {typed} FROM {table} WHERE id BETWEEN 3 AND 999 ORDER BY id"
    before = spark(query)
    ours(f"IMPORT FOREIGN SCHEMA public LIMIT TO ({table}) FROM SERVER lake INTO public")
    plain = "WHERE id % 2 = 0 ORDER BY id"
    check(f"we read {table}", documents(ours(f"SELECT doc FROM {table} {plain}")), documents(spark(f"SELECT to_json(doc) FROM {table} {plain}")))
    check_members(table)
    check("an UPDATE must not lose types", "would lose that type" in psql(f"UPDATE {table} SET id = id WHERE id = 5").stderr, True)
    ours(
        f"UPDATE {table} SET id = id WHERE id % 4 = 0",
        f"DELETE FROM {table} WHERE id = 1",
        f"""INSERT INTO {table} VALUES (1000, '{{"a": 1.5}}', '{{"v": [1]}}', '[{{"b": 2}}, null]', '{{"k": "x"}}')""",
        f"SELECT bifang.flush('{table}'), bifang.optimize('{table}', rewrite => 'all')",
    )
    check("one file is left", ours(f"SELECT count(*) FROM bifang.files('{table}')"), ["1"])
    check(f"the types of {table} outlast our compaction", spark(query), before)
    check_members(table)
    rows = spark(f"SELECT to_json(doc), to_json(s.v), to_json(l[0]), l[1] IS NULL, to_json(m['k']) FROM {table} WHERE id = 1000")
    check("Spark reads our row", rows, [('{"a":1.5}', "[1]", '{"b":2}', True, '"x"')])


def we_read_duckdb() -> None:
    path = f"{LAKE}/duckdb.parquet"
    duckdb(f"""COPY (SELECT i::int AS id, {{'n': i, 'kind': CASE WHEN i % 10 > 0 THEN 'k' || i % 5 END, 'price': (i / 4)::decimal(9, 2),
        'on': i % 2 = 0, 'user': {{'id': i::int}}}}::VARIANT AS doc FROM range(3000) r (i)) TO '{path}'""")
    ours(f"CREATE FOREIGN TABLE duck (id int, doc jsonb) SERVER lake OPTIONS (format 'parquet', location '{path}')")
    check("we read DuckDB's", documents(ours("SELECT doc FROM duck ORDER BY id")), documents(duckdb(f"SELECT doc::JSON FROM '{path}' ORDER BY id")))
    check_members("duck")


ours(
    "CREATE EXTENSION bifang_fdw",
    f"CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{LAKE}')",
    "CREATE FOREIGN TABLE first (id int) SERVER lake",
)
SPARK = start_spark()
they_read_ours()
we_write_theirs("shredded", "true")
we_write_theirs("whole", "false")
if DUCKDB:
    we_read_duckdb()
else:
    print("SKIPPED: DuckDB cannot be installed")
    counts["skipped"] += 1
print(", ".join(f"{n} {what}" for what, n in counts.items()))
sys.exit(1 if counts["failed"] else 0)
