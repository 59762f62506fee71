#!/usr/bin/env python3
"""One engine, attached to the REST catalog by its recipe in docs/other-engines.md.

    engine.py pyiceberg | duckdb | clickhouse | spark | trino

Each line of standard input is a statement as a JSON string: SQL, or for PyIceberg a Python expression. Standard output gets a line of
JSON for each, {"rows": [...]} or {"error": text}. check.py runs this, with CATALOG_URI, WORK and PEERS.
With VENDED, the engine asks for keys as docs/rest-catalog.md says. MANUAL names the directory docs of another release.
"""

import json
import os
import re
import shlex
import shutil
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path
from typing import Any

from read_with import running_trino

Run = Callable[[str], list[Any]]
PAGE = Path(os.environ.get("MANUAL") or Path(__file__).parents[2] / "docs") / "other-engines.md"
WORK = Path(os.environ["WORK"])


def recipe(name: str) -> str:
    found = re.search(f"<!-- recipe: {name} -->\n```\\w+\n(.*?)```", PAGE.read_text(), re.DOTALL)
    assert found is not None
    text = found[1].replace("http://127.0.0.1:8181", os.environ["CATALOG_URI"])
    if "VENDED" in os.environ:
        header = "--conf spark.sql.catalog.lake.header.X-Iceberg-Access-Delegation=vended-credentials"
        return text.replace(", vended_credentials = false", "").replace(" -e ", f" {header} -e ")
    return text


def statements(name: str) -> list[str]:
    return [text for text in recipe(name).split(";") if text.strip()]


@contextmanager
def pyiceberg() -> Iterator[Run]:
    import pyarrow

    names: dict[str, Any] = {}
    with redirect_stdout(sys.stderr):
        exec(recipe("pyiceberg"), names)  # noqa: S102
    schema = pyarrow.schema([pyarrow.field("id", pyarrow.int32(), nullable=False), ("v", pyarrow.int32())])
    names["rows"] = lambda pairs: pyarrow.Table.from_pylist([{"id": id, "v": v} for id, v in pairs], schema)

    def run(expression: str) -> list[Any]:
        result = eval(expression, names)  # noqa: S307
        return [list(row.values()) for row in result.to_pylist()] if isinstance(result, pyarrow.Table) else []

    yield run


@contextmanager
def duckdb() -> Iterator[Run]:
    import duckdb as library

    db = library.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False})
    for name in "httpfs", "avro", "iceberg":
        (extension,) = Path(library.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension")
        db.load_extension(str(extension))
    db.execute("SET enable_progress_bar = false")
    for statement in statements("duckdb"):
        db.execute(statement)
    yield lambda statement: db.execute(statement).fetchall()


@contextmanager
def clickhouse() -> Iterator[Run]:
    from chdb import session

    # The engine opens files below the current directory only.
    os.chdir(WORK)
    db = session.Session()
    for statement in statements("clickhouse"):
        db.query(statement)
    yield lambda statement: json.loads(db.query(statement, "JSONCompact").bytes())["data"]
    db.close()


@contextmanager
def spark() -> Iterator[Run]:
    from pyspark.sql import SparkSession

    words = shlex.split(recipe("spark"))
    settings = dict(word.split("=", 1) for before, word in zip(words, words[1:], strict=False) if before == "--conf") | {
        "spark.driver.extraClassPath": f"{os.environ['PEERS']}/spark/jars/*",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false",
        "spark.sql.shuffle.partitions": "1",
        "spark.sql.warehouse.dir": str(WORK / "spark"),
        "spark.hadoop.fs.permissions.umask-mode": "007",
    }
    session = SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()

    def renew(table: str) -> list[Any]:
        """Gets keys as Iceberg's S3 client does when those of the load have expired."""
        iceberg = session._jvm.org.apache.iceberg
        properties = session._jvm.java.util.HashMap(iceberg.spark.Spark3Util.loadIcebergTable(session._jsparkSession, table).io().properties())
        properties["s3.session-token-expires-at-ms"] = "1"
        properties["s3.access-key-id"] = "expired"
        provider = iceberg.aws.AwsClientProperties(properties).credentialsProvider("expired", "expired", "expired")
        return [provider.resolveCredentials().accessKeyId() != "expired"]

    def run(statement: str) -> list[Any]:
        word, *rest = statement.split()
        if word == "SINCE":
            return session.read.option("start-snapshot-id", rest[0]).format("iceberg").load(rest[1]).collect()
        return renew(rest[0]) if word == "RENEW" else session.sql(statement).collect()

    yield run
    session.stop()


@contextmanager
def trino() -> Iterator[Run]:
    shutil.rmtree(WORK / "trino", ignore_errors=True)
    (WORK / "trino").mkdir()
    more = (
        f"hive.config.resources={WORK}/classes/core-site.xml\n"
        "iceberg.expire_snapshots.min-retention=0s\niceberg.remove_orphan_files.min-retention=0s\n"
    )
    with running_trino(WORK / "trino", os.environ["TRINO_HOME"], {"lake": recipe("trino") + more}) as run:
        yield run


def main() -> None:
    engines = {f.__name__: f for f in (pyiceberg, duckdb, clickhouse, spark, trino)}
    # Engines print things of their own.
    answers = os.fdopen(os.dup(sys.stdout.fileno()), "w")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    os.umask(0o007)
    with engines[sys.argv[1]]() as run:
        for line in sys.stdin:
            try:
                answer: dict[str, Any] = {"rows": run(json.loads(line))}
            except Exception as error:
                answer = {"error": f"{type(error).__name__}: {error}"[:900]}
            print(json.dumps(answer, default=str), file=answers, flush=True)


if __name__ == "__main__":
    main()
