#!/usr/bin/env python3
"""Other engines as readers of Iceberg tables on an S3 endpoint on loopback.

    engines.py ENGINE ENDPOINT METADATA_URI QUERY...

Each query names the table as {}. For each, a line of JSON has the rows as text and the seconds. Polars and PyIceberg take no SQL of
their own, so they give a frame to Polars' SQL. The next query runs when a line comes on standard input, or at its end.
"""
import json
import os
import sys
import time
from pathlib import Path

KEY, SECRET, REGION = "bifang", "bifang-secret", "eu-west-3"


def properties(endpoint):
    return {"s3.endpoint": endpoint, "s3.access-key-id": KEY, "s3.secret-access-key": SECRET, "s3.region": REGION}


def duckdb_with(*extensions):
    import duckdb as library

    db = library.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False})
    for name in extensions:
        (file,) = Path(library.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension")
        db.load_extension(str(file))
    db.execute("SET enable_progress_bar = false")
    return db


def duckdb(endpoint, metadata):
    db = duckdb_with("httpfs", "avro", "iceberg")
    db.execute(f"CREATE SECRET (TYPE s3, KEY_ID '{KEY}', SECRET '{SECRET}', REGION '{REGION}', "
               f"ENDPOINT '{endpoint.removeprefix('http://')}', URL_STYLE 'path', USE_SSL false)")
    return lambda query: db.execute(query.format(f"iceberg_scan('{metadata}')")).fetchall()


def polars(endpoint, metadata):
    import polars as library
    import pyiceberg.io.pyarrow  # noqa: F401 (so that loading it is not timed)

    options = properties(endpoint)
    return lambda query: library.SQLContext(t=library.scan_iceberg(metadata, storage_options=options)).execute(query.format("t")).collect().rows()


def pyiceberg(endpoint, metadata):
    import polars as library
    from pyiceberg.table import StaticTable

    def run(query):
        rows = StaticTable.from_metadata(metadata, properties(endpoint)).scan().to_arrow()
        return library.SQLContext(t=library.from_arrow(rows)).execute(query.format("t")).collect().rows()

    return run


def clickhouse(endpoint, metadata):
    from chdb import session

    db = session.Session()
    db.query("SELECT 1")
    home, file = metadata.removeprefix("s3://").split("/metadata/")
    table = f"icebergS3('{endpoint}/{home}/', '{KEY}', '{SECRET}', SETTINGS iceberg_metadata_file_path = 'metadata/{file}')"
    return lambda query: [line.split("\t") for line in db.query(query.format(table), "TSV").bytes().decode().splitlines()]


def spark(endpoint, metadata):
    from pyspark.sql import SparkSession

    catalog = properties(endpoint) | {"type": "jdbc", "uri": "jdbc:sqlite:spark.db", "warehouse": "s3://lake/spark",
                                      "io-impl": "org.apache.iceberg.aws.s3.S3FileIO",
                                      "s3.path-style-access": "true", "client.region": REGION}
    session = SparkSession.builder.master("local[1]").config(map={
        "spark.driver.extraClassPath": f"{os.environ['PEERS']}/spark/jars/*", "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1", "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1", "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false", "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        **{f"spark.sql.catalog.lake.{name}": value for name, value in catalog.items()}}).getOrCreate()
    session.sql(f"CALL lake.system.register_table('s.t', '{metadata}')")
    return lambda query: session.sql(query.format("lake.s.t")).collect()


def main():
    name, endpoint, metadata, *queries = sys.argv[1:]
    # No library may fall back on its default endpoint or look for credentials.
    os.environ.update(AWS_ENDPOINT_URL=endpoint, AWS_REGION=REGION, AWS_DEFAULT_REGION=REGION, AWS_ACCESS_KEY_ID=KEY,
                      AWS_SECRET_ACCESS_KEY=SECRET, AWS_EC2_METADATA_DISABLED="true", AWS_ALLOW_HTTP="true")
    answers = os.fdopen(os.dup(sys.stdout.fileno()), "w")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    run = {f.__name__: f for f in (duckdb, polars, pyiceberg, clickhouse, spark)}[name](endpoint, metadata)
    for query in queries:
        sys.stdin.readline()
        start = time.perf_counter()
        rows = run(query)
        seconds = time.perf_counter() - start
        print(json.dumps({"rows": [[str(v) for v in row] for row in rows], "seconds": seconds}), file=answers, flush=True)


if __name__ == "__main__":
    main()
