#!/usr/bin/env python3
"""One engine reads Iceberg tables by their metadata files.

    read_with.py spark JAR | duckdb | pyiceberg | clickhouse | trino HOME

Standard input has a JSON list of reads: {"metadata": path, "filter": SQL or null}. Standard output
gets a line of JSON for each: {"rows": [...]} or {"error": text}. The interpreter needs the engine's
package and nothing else. read_all.py runs this.
"""

import datetime
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

Read = Callable[[str, str | None], list[Any]]
TRINO_START_SECONDS = 300


def where(condition: str | None) -> str:
    return f" WHERE {condition}" if condition else ""


@contextmanager
def spark(work: str, jar: str) -> Iterator[Read]:
    """Iceberg's own source, with its vectorized reader; spark.read.parquet is another reader."""
    from pyspark.sql import SparkSession

    session = (
        SparkSession.builder.master("local[1]")
        .config(
            map={
                "spark.driver.extraClassPath": jar,
                "spark.driver.host": "127.0.0.1",
                "spark.driver.bindAddress": "127.0.0.1",
                "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "spark.ui.enabled": "false",
                "spark.ui.showConsoleProgress": "false",
                "spark.sql.session.timeZone": "UTC",
                "spark.sql.warehouse.dir": work,
                "spark.sql.catalog.default_iceberg": "org.apache.iceberg.spark.SparkCatalog",
                "spark.sql.catalog.default_iceberg.type": "hadoop",
                "spark.sql.catalog.default_iceberg.warehouse": work,
            }
        )
        .getOrCreate()
    )
    session.sparkContext.setLogLevel("OFF")

    def read(metadata: str, condition: str | None) -> list[Any]:
        table = session.read.format("iceberg").load(metadata)
        return (table.where(condition) if condition else table).collect()

    yield read
    session.stop()


@contextmanager
def duckdb(_work: str) -> Iterator[Read]:
    import duckdb as library

    db = library.connect(config={"autoinstall_known_extensions": False})
    for name in "avro", "iceberg":
        (extension,) = Path(library.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension")
        db.load_extension(str(extension))
    db.execute("SET enable_progress_bar = false; SET TimeZone = 'UTC'")
    yield lambda metadata, condition: db.execute(f"FROM iceberg_scan(?){where(condition)}", [metadata]).fetchall()


@contextmanager
def pyiceberg(_work: str) -> Iterator[Read]:
    from pyiceberg.table import StaticTable

    def read(metadata: str, condition: str | None) -> list[Any]:
        rows = StaticTable.from_metadata(metadata).scan(row_filter=condition or "true").to_arrow()
        return [list(row.values()) for row in rows.to_pylist()]

    yield read


@contextmanager
def clickhouse(_work: str) -> Iterator[Read]:
    import chdb

    def quoted(text: str) -> str:
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"

    def read(metadata: str, condition: str | None) -> list[Any]:
        home = Path(metadata).parent.parent
        rows = chdb.query(
            f"SELECT * FROM icebergLocal({quoted(str(home))}, SETTINGS iceberg_metadata_file_path = "
            f"{quoted(str(Path(metadata).relative_to(home)))}){where(condition)} "
            "SETTINGS output_format_arrow_string_as_string = 0, session_timezone = 'UTC'",
            "ArrowTable",
        )
        return [list(row.values()) for row in rows.to_pylist()]

    # The engine opens files below the current directory only.
    os.chdir("/")
    yield read


def start_trino(work: Path, home: str, port: int, catalogs: dict[str, str]) -> subprocess.Popen[bytes]:
    (work / "plugin").mkdir()
    (work / "etc/catalog").mkdir(parents=True)
    (work / "etc/config.properties").write_text(
        f"coordinator=true\nhttp-server.http.port={port}\ndiscovery.uri=http://127.0.0.1:{port}\n"
        "node.environment=test\nnode.bind-ip=127.0.0.1\nnode.internal-address=127.0.0.1\n"
        f"plugin.dir={work}/plugin\nweb-ui.enabled=false\nhttp-server.log.enabled=false\n"
    )
    for name, properties in catalogs.items():
        connector = properties.splitlines()[0].removeprefix("connector.name=")
        (work / "plugin" / connector).symlink_to(f"{home}/plugin/{connector}")
        (work / f"etc/catalog/{name}.properties").write_text(properties)
    options = ["-Xmx2G", os.environ.get("TRINO_JIT", "-XX:TieredStopAtLevel=1"), "-Djdk.attach.allowAttachSelf=true"]
    command = ["java", *options, "-Dconfig=etc/config.properties", "-cp", f"{home}/lib/*"]
    return subprocess.Popen([*command, "io.trino.server.TrinoServer"], cwd=work, stdout=sys.stderr)


@contextmanager
def running_trino(work: Path, home: str, catalogs: dict[str, str]) -> Iterator[Callable[[str], list[Any]]]:
    """Yields a function that runs a query."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    headers = {"X-Trino-User": "test", "X-Trino-Time-Zone": "UTC", "X-Trino-Client-Capabilities": "PARAMETRIC_DATETIME"}
    deadline = time.monotonic() + TRINO_START_SECONDS

    def query(text: str) -> list[Any]:
        rows, url, body = [], f"http://127.0.0.1:{port}/v1/statement", text.encode()
        while url:
            with direct.open(urllib.request.Request(url, body, headers)) as response:
                answer = json.load(response)
            # The server answers before it has announced its catalogs to itself.
            if answer.get("error", {}).get("errorName") == "NO_NODES_AVAILABLE" and time.monotonic() < deadline:
                time.sleep(1)
                return query(text)
            if "error" in answer:
                raise RuntimeError(answer["error"]["message"])
            rows += answer.get("data", [])
            url, body = answer.get("nextUri"), None
        return rows

    server = start_trino(work, home, port, catalogs)
    try:
        while True:
            try:
                query("SHOW SCHEMAS FROM lake")
                query("SELECT * FROM system.runtime.nodes")
                break
            except (OSError, RuntimeError):
                if server.poll() is not None or time.monotonic() > deadline:
                    raise
                time.sleep(1)
        yield query
    finally:
        server.kill()
        server.wait()


@contextmanager
def trino(work: str, home: str) -> Iterator[Read]:
    lake = (
        "connector.name=iceberg\niceberg.catalog.type=TESTING_FILE_METASTORE\n"
        f"hive.metastore.catalog.dir=file://{work}/metastore\niceberg.register-table-procedure.enabled=true\n"
    )
    names: dict[str, str] = {}

    def read(metadata: str, condition: str | None) -> list[Any]:
        if metadata not in names:
            names[metadata], file = f"t{len(names)}", Path(metadata)
            query(f"CALL lake.system.register_table('s', '{names[metadata]}', 'file://{file.parent.parent}', '{file.name}')")
        typed = re.sub(r"'[-0-9a-f]{36}'", r"UUID \g<0>", where(condition))
        return query(f"SELECT * FROM lake.s.{names[metadata]}{typed}")

    with running_trino(Path(work), home, {"lake": lake}) as query:
        query("CREATE SCHEMA lake.s")
        yield read


def as_json(value: Any) -> str:
    if isinstance(value, bytes | bytearray):
        return "\\x" + value.hex()
    return value.isoformat() if isinstance(value, datetime.date | datetime.time) else str(value)


def main() -> None:
    engines = {f.__name__: f for f in (spark, duckdb, pyiceberg, clickhouse, trino)}
    reads = json.load(sys.stdin)
    # Engines print things of their own.
    answers = os.fdopen(os.dup(sys.stdout.fileno()), "w")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    with tempfile.TemporaryDirectory() as work, engines[sys.argv[1]](work, *sys.argv[2:]) as read:
        for one in reads:
            try:
                answer = {"rows": read(one["metadata"], one["filter"])}
            except Exception as error:
                answer = {"error": f"{type(error).__name__}: {error}"[:600]}
            print(json.dumps(answer, default=as_json), file=answers, flush=True)


if __name__ == "__main__":
    main()
