#!/usr/bin/env python3
"""Every engine reads every lake table of a server, and must find the rows that PostgreSQL finds.

    read_all.py NAME=COMMAND ...

Run by test/interop.sh after the steps that write tables, with PGHOST, PGPORT and PGUSER of their
server. Each COMMAND starts read_with.py for one engine. Ends with `N passed, N failed, N skipped`.
"""

import base64
import collections
import datetime
import decimal
import json
import os
import re
import shlex
import struct
import subprocess
import sys
import uuid
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import psycopg2

counts: collections.Counter[str] = collections.Counter()


@dataclass
class Read:
    """A table under a filter, and PostgreSQL's rows of it."""

    name: str
    metadata_path: str
    metadata: dict[str, Any]
    fields: list[dict[str, Any]]
    filter: str | None
    rows: collections.Counter[str]


def check(what: str, got: Any, expected: Any) -> None:
    counts["passed" if got == expected else "failed"] += 1
    if got != expected:
        print(f"FAIL {what}: {str(got)[:700]}, expected {str(expected)[:700]}", flush=True)


def finish() -> None:
    print(f"{counts['passed']} passed, {counts['failed']} failed, {counts['skipped']} skipped")
    sys.exit(1 if counts["failed"] else 0)


def sql(database: str, query: str, *args: Any) -> list[tuple[Any, ...]]:
    with closing(psycopg2.connect(dbname=database, options="-c TimeZone=UTC")) as db:
        db.autocommit = True
        cursor = db.cursor()
        cursor.execute(query, args or None)
        return [] if cursor.description is None else cursor.fetchall()


# ---- values ----


def as_bytes(value: str) -> bytes:
    """Trino writes base64, all others hexadecimal digits."""
    return bytes.fromhex(value[2:]) if value.startswith("\\x") else base64.b64decode(value)


def as_moment(value: str) -> str:
    moment = datetime.datetime.fromisoformat(value.removesuffix(" UTC"))
    return (moment.astimezone(datetime.UTC) if moment.tzinfo else moment).replace(tzinfo=None).isoformat()


def primitive(value: Any, kind: str, texts_are_bytes: bool) -> Any:
    match kind.partition("(")[0]:
        case "float":
            return repr(struct.unpack("f", struct.pack("f", float(value)))[0])
        case "double":
            return repr(float(value))
        case "decimal":
            return str(decimal.Context(prec=99).normalize(decimal.Decimal(value)))
        case "timestamp" | "timestamptz":
            return as_moment(value)
        case "time" if isinstance(value, int):
            return (datetime.datetime.min + datetime.timedelta(microseconds=value)).time().isoformat()
        case "time":
            return datetime.time.fromisoformat(value).isoformat()
        case "binary":
            return as_bytes(value).hex()
        case "uuid":
            return str(uuid.UUID(bytes=as_bytes(value)) if value.startswith("\\x") else uuid.UUID(value))
        case "string":
            return as_bytes(value).decode() if texts_are_bytes else value
        case "boolean":
            return bool(value)
    return value


def canonical(value: Any, kind: Any, texts_are_bytes: bool = False) -> Any:
    """One form for what the engines make of a value of an Iceberg type."""
    if value is None:
        return None
    if isinstance(kind, str):
        return primitive(value, kind, texts_are_bytes)
    if kind["type"] == "list":
        return [canonical(item, kind["element"], texts_are_bytes) for item in value]
    if kind["type"] == "map":
        # Keys are compared as text, since a JSON object has no others.
        pairs = value.items() if isinstance(value, dict) else value
        return sorted([str(canonical(k, kind["key"], texts_are_bytes)), canonical(v, kind["value"], texts_are_bytes)] for k, v in pairs)
    members = value.values() if isinstance(value, dict) else value
    return [canonical(v, f["type"], texts_are_bytes) for v, f in zip(members, kind["fields"], strict=True)]


def without_nested_nulls(value: Any, kind: Any) -> Any:
    """For engines to which a NULL list or map is an empty one, and a NULL struct one of NULLs."""
    if isinstance(kind, str):
        return value
    if kind["type"] == "list":
        return [without_nested_nulls(item, kind["element"]) for item in value or []]
    if kind["type"] == "map":
        return [[k, without_nested_nulls(v, kind["value"])] for k, v in value or []]
    members = value or [None] * len(kind["fields"])
    return [without_nested_nulls(v, f["type"]) for v, f in zip(members, kind["fields"], strict=True)]


# ---- tables ----


def reads_of(database: str, table: str, location: str, comment: str | None) -> list[Read]:
    path = location.removeprefix("file://")
    metadata = json.loads(Path(path).read_text())
    (fields,) = [s["fields"] for s in metadata["schemas"] if s["schema-id"] == metadata["current-schema-id"]]
    names = ['"' + f["name"].replace('"', '""') + '"' for f in fields]
    # JSON has no exact numbers, and columns of other SQL types are stored as their text.
    exact = [f"{n}::text" if re.match("string|decimal|float|double", str(f["type"])) else n for n, f in zip(names, fields, strict=True)]
    reads = []
    for condition in [None, *(comment.split(";") if comment else [])]:
        query = f"SELECT json_build_array({', '.join(exact)})::text FROM {table} WHERE {condition or 'true'}"
        rows = (json.loads(row, parse_float=str) for (row,) in sql(database, query))
        kind = {"type": "struct", "fields": fields}
        found = collections.Counter(json.dumps(canonical(row, kind)) for row in rows)
        name = f"{database}.{table}" + (f" WHERE {condition.strip()}" if condition else "")
        reads.append(Read(name, path, metadata, fields, condition, found))
    return reads


def tables_of(database: str) -> list[tuple[Any, ...]]:
    """Of each lake table the first foreign table: its name, the metadata file, and its comment."""
    return sql(
        database,
        """SELECT DISTINCT ON (metadata_location) foreign_table::text, metadata_location, obj_description(foreign_table)
           FROM bifang.tables WHERE foreign_table IS NOT NULL ORDER BY metadata_location, foreign_table::oid""",
    )


def all_reads() -> list[Read]:
    reads = []
    for (database,) in sql("postgres", "SELECT datname FROM pg_database WHERE NOT datistemplate ORDER BY 1"):
        if not sql(database, "SELECT 1 FROM pg_extension WHERE extname = 'bifang_fdw'"):
            continue
        for table, _, _ in tables_of(database):
            sql(database, "SELECT bifang.commit(%s), bifang.optimize(%s)", table, table)
        for table in tables_of(database):
            reads += reads_of(database, *table)
    # A table that was moved here names its files where they were, and only we follow it.
    return [r for r in reads if r.metadata_path.startswith(r.metadata["location"].removeprefix("file://").removeprefix("file:"))]


# ---- engines ----


def limit_of(engine: str, read: Read, error: str) -> str | None:
    """What the engine cannot do with any writer's table."""
    uuids = {f["id"] for f in read.fields if f["type"] == "uuid"}
    partitions = [f for spec in read.metadata["partition-specs"] for f in spec["fields"]]
    by_uuid = any(f["transform"] == "identity" and f["source-id"] in uuids for f in partitions)
    defaulted = [f["id"] for f in read.fields if f["required"] and "initial-default" in f]
    limits: list[tuple[str, bool, str]] = [
        ("pyiceberg", by_uuid and read.filter is not None, "PyIceberg's filters match no partition of a UUID"),
        ("clickhouse", by_uuid and error != "", "ClickHouse takes a partition of a UUID for text"),
        ("clickhouse", any(f"id {i} with required" in error for i in defaulted), "ClickHouse refuses an added required column despite its default"),
        ("trino", read.metadata["format-version"] == 3, "Trino 434 has no format version 3"),
        ("trino", read.name.endswith(".lz4"), "Trino 434 has no LZ4_RAW"),
        ("trino", read.name.endswith(".zeros"), "Trino reads a partition of -0 as 0"),
        ("trino", "larger than column precision" in error, "Trino takes no truncated decimal with one more digit"),
        ("duckdb", read.name.endswith(".upgraded") and error != "", "DuckDB misreads manifests of version 1 in version 2"),
        ("spark", "does not support time fields" in error, "Spark has no type for times of day"),
    ]
    return next((why for name, applies, why in limits if engine.startswith(name) and applies), None)


def compare(engine: str, read: Read, answer: dict[str, Any]) -> None:
    kind = {"type": "struct", "fields": read.fields}
    expected = read.rows
    if why := limit_of(engine, read, answer.get("error", "")):
        counts["skipped"] += 1
        print(f"left out: {engine} on {read.name}: {why}")
        return
    if "error" in answer:
        check(f"{engine} reads {read.name}", answer["error"], None)
        return
    rows = [canonical(row, kind, engine == "clickhouse") for row in answer["rows"]]
    if engine in ("clickhouse", "pyiceberg"):
        rows = [without_nested_nulls(row, kind) for row in rows]
        expected = collections.Counter(json.dumps(without_nested_nulls(json.loads(r), kind)) for r in expected.elements())
    got = collections.Counter(json.dumps(row) for row in rows)
    check(f"{engine} reads {read.name}: rows too many, rows missing", (list(got - expected)[:2], list(expected - got)[:2]), ([], []))


def read_with_all(engines: Sequence[str], reads: list[Read], prefix: Sequence[str] = ()) -> None:
    """One engine after the other; `prefix` goes before each command."""
    request = json.dumps([{"metadata": r.metadata_path, "filter": r.filter} for r in reads])
    for name, _, command in (engine.partition("=") for engine in engines):
        run = subprocess.run(
            [*prefix, *shlex.split(command)], input=request, capture_output=True, text=True, check=False, env=os.environ | {"TZ": "UTC"}
        )
        answers = run.stdout.splitlines()
        check(f"{name} answers each read: {run.stderr[-1500:]}", len(answers), len(reads))
        for read, answer in zip(reads, answers, strict=False):
            compare(name, read, json.loads(answer))


if __name__ == "__main__":
    READS = all_reads()
    check("there are tables", len(READS) > 0, True)
    read_with_all(sys.argv[1:], READS)
    finish()
