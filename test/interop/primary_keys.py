#!/usr/bin/env python3
"""Tables with a primary key that four sessions change at random, and that PyIceberg reads and writes.

Run by `test/interop.sh keys`. The tables stay in database `keys`, where the step `engines` has Spark, DuckDB and the
other readers compare them with PostgreSQL.
"""

import collections
import logging
import os
import shutil
import subprocess
import sys
import warnings
from contextlib import closing
from pathlib import Path
from typing import Any

import psycopg2
import pyarrow as pa
from pyiceberg.catalog.sql import SqlCatalog
from pyiceberg.schema import Schema
from pyiceberg.table import Table
from pyiceberg.types import IntegerType, LongType, NestedField
from sqlalchemy.exc import DBAPIError

LAKE = Path(os.environ["INTEROP_DIR"]) / "keys"
WORKLOAD = Path(__file__).parent.parent / "tap" / "keys_workload"
EQUALITY_DELETES = 2
ROWS = pa.schema([pa.field("id", pa.int32(), nullable=False), pa.field("v", pa.int64())])
counts: collections.Counter[str] = collections.Counter()


def check(what: str, got: Any, expected: Any) -> None:
    counts["passed" if got == expected else "failed"] += 1
    if got != expected:
        print(f"FAIL {what}: {str(got)[:500]}, expected {str(expected)[:500]}", flush=True)


def sql(query: str, database: str = "keys") -> list[tuple[Any, ...]]:
    with closing(psycopg2.connect(dbname=database)) as db:
        db.autocommit = True
        cursor = db.cursor()
        cursor.execute(query)
        return cursor.fetchall() if cursor.description else []


def state_of(query: str) -> str | None:
    try:
        sql(query)
    except psycopg2.Error as error:
        return error.pgcode
    return None


def rows_of(table: Table) -> list[tuple[Any, ...]]:
    return sorted((row["id"], row["v"]) for row in table.refresh().scan().to_arrow().to_pylist())


def arrow(*rows: tuple[int, int]) -> pa.Table:
    return pa.Table.from_pylist([{"id": key, "v": value} for key, value in rows], ROWS)


def set_up() -> SqlCatalog:
    sql("DROP DATABASE IF EXISTS keys WITH (FORCE)", "postgres")
    sql("CREATE DATABASE keys", "postgres")
    shutil.rmtree(LAKE, ignore_errors=True)
    LAKE.mkdir()
    LAKE.chmod(0o777)
    os.umask(0)
    sql(f"""ALTER DATABASE keys SET deadlock_timeout = '50ms'; CREATE EXTENSION bifang_fdw;
        CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{LAKE}')""")
    return SqlCatalog("lake", uri="postgresql+psycopg2:///keys?options=-csearch_path%3Dbifang", warehouse=f"file://{LAKE}")


def random_changes(catalog: SqlCatalog) -> None:
    sql(WORKLOAD.with_suffix(".sql").read_text())
    pgbench = [Path(os.environ["PGBIN"]) / "pgbench", "-n", "-c", "4", "-t", "150", "-f", WORKLOAD.with_suffix(".pgbench"), "keys"]
    check("the random changes", subprocess.run(pgbench, stdout=subprocess.DEVNULL, check=False).returncode, 0)
    for name in ("flat", "parts"):
        sql(f"SELECT bifang.flush('{name}'); DROP FOREIGN TABLE {name}_main")
        table = catalog.load_table(f"public.{name}")
        added = {key for snapshot in table.snapshots() for key in snapshot.summary.additional_properties}
        check(f"{name}: PyIceberg reads the twin's rows", rows_of(table), sql(f"TABLE {name}_twin ORDER BY 1"))
        check(f"{name}: identifier fields", table.schema().identifier_field_names(), {"id"})
        check(f"{name}: kinds of deletes", added & {"added-position-deletes", "added-equality-deletes"}, {"added-position-deletes"})
        check(f"{name}: equality delete files", EQUALITY_DELETES in table.inspect.files()["content"].to_pylist(), False)


def state_of_append(table: Table, key: int) -> str:
    try:
        table.refresh().append(arrow((key, 4)))
    except DBAPIError as error:
        return error.orig.pgcode
    return "accepted"


def their_table(catalog: SqlCatalog) -> None:
    schema = Schema(NestedField(1, "id", IntegerType(), required=True), NestedField(2, "v", LongType()), identifier_field_ids=[1])
    catalog.create_namespace_if_not_exists("theirs")
    table = catalog.create_table("theirs.t", schema)
    table.append(arrow((1, 0), (2, 0), (3, 0)))
    sql("IMPORT FOREIGN SCHEMA theirs FROM SERVER lake INTO public")
    check("IMPORT brings the key", state_of("INSERT INTO t VALUES (1, 1)"), "23505")
    sql("ALTER FOREIGN TABLE t OPTIONS (ADD on_conflict 'update'); INSERT INTO t VALUES (1, 1), (4, 1)")
    sql("SELECT bifang.commit('t')")
    check("a commit shows an update whole", rows_of(table), [(1, 1), (2, 0), (3, 0), (4, 1)])

    table.upsert(arrow((2, 2), (5, 2)))
    table.delete("id = 3")
    sql("INSERT INTO t VALUES (2, 3), (3, 3), (5, 3) ON CONFLICT DO NOTHING")
    expected = [(1, 1), (2, 2), (3, 3), (4, 1), (5, 2)]
    check("after their upsert and delete", sql("SELECT * FROM t WHERE id IN (1, 2, 3, 4, 5) ORDER BY 1"), expected)

    check("a key that PostgreSQL has not flushed is a conflict", state_of_append(table, 3), "40001")
    sql("SELECT bifang.flush('t')")
    check("a flushed key is a duplicate", state_of_append(table, 3)[:2], "23")
    sql("INSERT INTO t VALUES (3, 5)")
    sql("SELECT bifang.flush('t')")
    expected[2] = (3, 5)
    check("an upsert replaces it", rows_of(table), expected)
    check("check finds nothing", sql("SELECT what FROM bifang.check('t') WHERE severity = 'error'"), [])


def set_back(catalog: SqlCatalog) -> None:
    """Rows return to the log, where their entries were removed."""
    sql("CREATE FOREIGN TABLE back (id int, v bigint) SERVER lake OPTIONS (primary_key 'id')")
    sql("INSERT INTO back VALUES (1, 0)")
    ((first,),) = sql("SELECT snapshot_id FROM bifang.flush('back')")
    sql("INSERT INTO back VALUES (2, 0)")
    sql("SELECT bifang.flush('back')")
    catalog.load_table("public.back").manage_snapshots().rollback_to_snapshot(first).commit()
    rows = sql("TABLE back ORDER BY 1")
    check("a look-up after their rollback", sql("SELECT * FROM back WHERE id IN (1, 2) ORDER BY 1"), rows)
    check("the key after their rollback", state_of("INSERT INTO back VALUES (2, 1)"), "23505" if (2, 0) in rows else None)


warnings.simplefilter("ignore")
logging.disable(logging.WARNING)
lake = set_up()
random_changes(lake)
their_table(lake)
set_back(lake)
print(f"{counts['passed']} passed, {counts['failed']} failed, 0 skipped")
sys.exit(1 if counts["failed"] else 0)
