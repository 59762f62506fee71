"""An engine's commit loses files, and bifang.repair takes it back. The table must equal a heap twin that never got that commit."""

import itertools
import os
from pathlib import Path
from typing import Any

import psycopg2
import read_all
from read_all import check

LAKE = Path(os.environ["WORK"]) / "lake/public"
TABLE = "catalog.load_table('public.{t}')"
COMMITS = {
    "duckdb": {
        "insert": "INSERT INTO lake.public.{t} VALUES (-1, 7)",
        "update": "UPDATE lake.public.{t} SET v = 7 WHERE id <= 10",
        "rebased": "BEGIN; UPDATE lake.public.{t} SET v = 7 WHERE id <= 10",
        "twice": "UPDATE lake.public.{t} SET v = 7 WHERE id <= 10; UPDATE lake.public.{t} SET v = 8 WHERE id IN (5, 11)",
    },
    "pyiceberg": {
        "delete": TABLE + ".delete('id <= 10')",
        "overwrite": TABLE + ".overwrite(rows([(5, 7)]), 'id <= 10')",
        "merged": TABLE + ".append(rows([(-1, 7)]))",
    },
}
LOSSES = {"all": "*/*", "data": "data/*[!s].parquet", "deletes": "data/*-deletes.*", "manifests": "metadata/*-m*.avro", "list": "metadata/snap-*"}


def sql(query: str) -> list[tuple[Any, ...]]:
    return read_all.sql("postgres", query)


def change(table: str, statements: str, *, flush: bool = True) -> None:
    for name in table, f"{table}_twin":
        sql(statements.format(t=name))
    if flush:
        sql(f"SELECT bifang.flush('{table}')")


def lose(engine: Any, commit: str, loss: str, *, later: bool) -> None:
    table = f"lost_{commit}_{loss}_{int(later)}"
    sql(
        f"""CREATE FOREIGN TABLE {table} (id int NOT NULL, v int) SERVER lake OPTIONS (primary_key 'id'); GRANT ALL ON {table} TO engine;
        CREATE TABLE {table}_twin (id int PRIMARY KEY, v int)"""
    )
    change(table, "INSERT INTO {t} SELECT g, 0 FROM generate_series(1, 100) g")
    change(table, "INSERT INTO {t} SELECT g, 0 FROM generate_series(101, 200) g; DELETE FROM {t} WHERE id = 20")
    if commit == "merged":
        sql(f"SELECT bifang.set_property('{table}', 'commit.manifest-merge.enabled', 'true')")
        sql(f"SELECT bifang.set_property('{table}', 'commit.manifest.min-count-to-merge', '2')")
    before = set(LAKE.glob(f"{table}/*/*"))
    check(f"{table}: the engine commits", engine.run(COMMITS[engine.name][commit].format(t=table)).get("error"), None)
    if commit == "rebased":
        written = set(LAKE.glob(f"{table}/*/*"))
        change(table, "UPDATE {t} SET v = 3 WHERE id = 40")
        before |= set(LAKE.glob(f"{table}/*/*")) - written
        check(f"{table}: it commits over a flush", engine.run("COMMIT").get("error"), None)
    lost = {path for path in LAKE.glob(f"{table}/{LOSSES[loss]}") if path not in before and path.suffix in (".avro", ".parquet")}
    if commit == "merged":
        sql(f"SELECT bifang.set_property('{table}', 'commit.manifest.min-count-to-merge', '100')")
    if not lost:
        return
    if later:
        # PyIceberg writes the whole file again, so only DuckDB's commits leave its other rows where they are.
        row = 30 if engine.name == "duckdb" else 130
        change(table, f"UPDATE {{t}} SET v = 1 WHERE id = {row}; INSERT INTO {{t}} VALUES (201, 1)")
        change(table, f"DELETE FROM {{t}} WHERE id = {row + 1}", flush=False)
    for path in lost:
        path.unlink()
    check(f"{table}: repair says what it did", {"taken back" in why for (why,) in sql(f"SELECT why FROM bifang.repair('{table}')")}, {True})
    check(f"{table}: PostgreSQL's rows", sorted(sql(f"TABLE {table}")), sorted(sql(f"TABLE {table}_twin")))
    change(table, "INSERT INTO {t} VALUES (-1, 2), (5, 2), (20, 2), (50, 2) ON CONFLICT (id) DO UPDATE SET v = {t}.v + 1")
    check(f"{table}: the engine's rows after an upsert", engine.rows(table), sorted(sql(f"TABLE {table}_twin")))
    check(f"{table}: bifang.check", sql(f"SELECT * FROM bifang.check('{table}') WHERE severity = 'error'"), [])


def lose_partitions(engine: Any) -> None:
    """The commit has two snapshots, and each has the only file of a partition's directory."""
    table = f"lost_partitions_{engine.name}"
    sql(f"CREATE FOREIGN TABLE {table} (id int NOT NULL, v int) SERVER lake OPTIONS (partition_by 'v'); GRANT ALL ON {table} TO engine")
    sql(f"INSERT INTO {table} VALUES (1, 0), (11, 0); SELECT bifang.flush('{table}')")
    before = set(LAKE.glob(f"{table}/**/*.parquet"))
    [(position,)] = sql(f"SELECT bifang.position('{table}')")
    check(f"{table}: the engine commits", engine.run(COMMITS[engine.name]["overwrite"].format(t=table)).get("error"), None)
    for path in set(LAKE.glob(f"{table}/**/*.parquet")) - before:
        path.unlink()
    sql(f"SELECT bifang.repair('{table}')")
    check(f"{table}: the rows after the repair", sorted(sql(f"TABLE {table}")), [(1, 0), (11, 0)])
    code = None
    try:
        sql(f"SET bifang.changes_since = '{position}'; TABLE {table}")
    except psycopg2.Error as error:
        code = error.pgcode
    check(f"{table}: the change feed asks for a new position", code, "55000")


def run(engine: Any) -> None:
    if engine.name == "pyiceberg":
        lose_partitions(engine)
    losses = os.environ.get("REST_LOSSES", "").split() or LOSSES
    for commit, loss, later in itertools.product(COMMITS.get(engine.name, ()), losses, (False, True)):
        # A later snapshot has a list of its own.
        if loss != "list" or not later:
            lose(engine, commit, loss, later=later)
