"""Partitioned trees that PyArrow, DuckDB and Spark write give the rows that the writer reads back.

    folder_trees.py DIRECTORY pyarrow=PYTHON duckdb=PYTHON spark=PYTHON

Each engine runs in its own interpreter, and is skipped if that is empty. The PG* variables lead
to a server that can read DIRECTORY.
"""

import datetime
import decimal
import json
import subprocess
import sys
from pathlib import Path

NAMES = ["id", "year", "city", "day", "flag", "seen", "price"]
DECLARED = (
    "id bigint, year int, city text, day date, flag boolean, seen timestamp, price numeric(6,2)"
)
TREES = {"plain": ["year", "city", "day"], "typed": ["flag", "seen", "price"]}
CITIES = ["null", "New York", "a/b=c", "50%", "%41", "x+y", "Köln", "東京", "it's: #1?*", None]
CONDITIONS = [
    "true",
    "year = 2024",
    "year IS NULL OR city = 'a/b=c'",
    "day > '2024-02-28' AND city IS NOT NULL",
    "flag AND seen < '2024-02-29 12:00:01' AND price <> 1.5",
]


def rows():
    noon = datetime.datetime.fromisoformat("2024-02-29T12:00:00")
    return [
        (
            i,
            [2023, 2024, -1, None][i % 4],
            CITIES[i % len(CITIES)],
            noon.date() - datetime.timedelta(days=i % 2),
            [True, False, None][i % 3],
            noon + datetime.timedelta(seconds=i % 2),
            [decimal.Decimal("1.50"), decimal.Decimal("-20.25")][i // 20],
        )
        for i in range(40)
    ]


def with_pyarrow(directory):
    import pyarrow as pa
    import pyarrow.dataset as ds

    table = pa.Table.from_pylist([dict(zip(NAMES, row, strict=True)) for row in rows()])
    for name, keys in TREES.items():
        path = directory / name
        ds.write_dataset(
            table, path, format="parquet", partitioning=keys, partitioning_flavor="hive"
        )
        yield name, ds.dataset(path, partitioning="hive").to_table().to_pylist()


def with_duckdb(directory):
    import duckdb

    db = duckdb.connect(
        config={"autoinstall_known_extensions": False, "autoload_known_extensions": False}
    )
    db.execute(f"CREATE TABLE t ({DECLARED})")
    db.executemany("INSERT INTO t VALUES (?, ?, ?, ?, ?, ?, ?)", rows())
    for name, keys in TREES.items():
        path = str(directory / name).replace("'", "''")
        db.execute(f"COPY t TO '{path}' (FORMAT parquet, PARTITION_BY ({', '.join(keys)}))")
        found = db.execute(f"SELECT {', '.join(NAMES)} FROM '{path}/**/*.parquet'").fetchall()
        yield name, [dict(zip(NAMES, row, strict=True)) for row in found]


def with_spark(directory):
    from pyspark.sql import SparkSession

    conf = {
        "spark.master": "local[1]",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.extraJavaOptions": "-Duser.timezone=UTC -XX:TieredStopAtLevel=1",
        "spark.sql.session.timeZone": "UTC",
        "spark.sql.warehouse.dir": str(directory / "warehouse"),
    }
    spark = SparkSession.builder.config(map=conf).getOrCreate()
    spark.sparkContext.setLogLevel("OFF")
    frame = spark.createDataFrame(
        rows(),
        "id long, year int, city string, day date, flag boolean, seen timestamp, "
        "price decimal(6,2)",
    )
    for name, keys in TREES.items():
        path = str(directory / name)
        frame.write.partitionBy(*keys).parquet(path)
        yield name, [row.asDict() for row in spark.read.parquet(path).collect()]
    spark.stop()


def write(engine, directory):
    writers = {"pyarrow": with_pyarrow, "duckdb": with_duckdb, "spark": with_spark}
    directory.mkdir(parents=True)
    for name, found in writers[engine](directory):
        (directory / f"{name}.json").write_text(json.dumps(found, default=str))


def differences(tree, columns, location):
    """Returns the rows that differ for each condition, or what the server complained of."""
    script = f"""
        BEGIN;
        SET client_min_messages = error;
        CREATE EXTENSION IF NOT EXISTS bifang_fdw;
        SET client_min_messages = warning;
        CREATE SERVER trees FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'parquet');
        CREATE FOREIGN TABLE ours ({columns}) SERVER trees OPTIONS (location :'location');
        CREATE TABLE theirs AS SELECT * FROM json_populate_recordset(NULL::ours, :'theirs');
        SELECT 'rows are missing' FROM theirs HAVING count(*) <> {len(rows())};
    """
    for condition in CONDITIONS:
        a, b = (f"SELECT {', '.join(NAMES)} FROM {t} WHERE {condition}" for t in ("ours", "theirs"))
        script += f"({a} EXCEPT ALL {b}) UNION ALL ({b} EXCEPT ALL {a});\n"
    variables = {
        "ON_ERROR_STOP": 1,
        "location": location,
        "theirs": tree.with_suffix(".json").read_text(),
    }
    done = subprocess.run(
        ["psql", "-XAtq", *(f"--set={name}={value}" for name, value in variables.items())],
        input=script,
        capture_output=True,
        encoding="utf-8",
        check=False,
    )
    return done.stdout + done.stderr


def check(engine, python, directory):
    """Yields whether each case passed."""
    subprocess.run(
        ["env", "TZ=UTC", "LC_ALL=C.UTF-8", python, __file__, "--write", engine, directory],
        check=True,
    )
    subprocess.run(["chmod", "-R", "a+rX", directory], check=True)
    for name, columns in (("plain", ""), ("plain", DECLARED), ("typed", DECLARED)):
        tree = directory / name
        for location in (tree, tree / "**" / "*.parquet", tree / "*" / "*" / "*" / "*"):
            wrong = differences(tree, columns, location)
            if wrong:
                print(f"FAILED {location} ({columns}):\n{wrong}")
            yield not wrong


def main(directory, *engines):
    results = []
    skipped = 0
    for engine, python in (argument.split("=", 1) for argument in engines):
        if python:
            results += check(engine, python, Path(directory) / engine)
        else:
            print(f"SKIPPED: {engine} cannot be installed")
            skipped += 1
    print(f"{results.count(True)} passed, {results.count(False)} failed, {skipped} skipped")
    return 0 if all(results) else 1


if __name__ == "__main__":
    if sys.argv[1] == "--write":
        write(sys.argv[2], Path(sys.argv[3]))
    else:
        sys.exit(main(*sys.argv[1:]))
