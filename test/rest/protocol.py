"""The less common requests of real engines: Spark's views, and PyIceberg's added files and tables without columns."""

import os
from typing import Any

import pyarrow
import pyarrow.parquet
import read_all
from read_all import check


def sql(query: str) -> list[tuple[Any, ...]]:
    return read_all.sql("postgres", query)


def run_all(engine: Any, *statements: str) -> None:
    for statement in statements:
        check(statement, engine.run(statement).get("error"), None)


def views(engine: Any) -> None:
    sql("GRANT USAGE ON FOREIGN SERVER lake TO engine")
    run_all(
        engine,
        "CREATE VIEW lake.public.draft AS SELECT id, array(id) AS ids, named_struct('a', id) AS s FROM lake.public.events",
        "CREATE OR REPLACE VIEW lake.public.draft AS SELECT count(*) + 10 AS n FROM lake.public.events",
        "ALTER VIEW lake.public.draft SET TBLPROPERTIES ('k' = 'v')",
        "ALTER VIEW lake.public.draft RENAME TO lake.public.report",
    )
    sql("REVOKE USAGE ON FOREIGN SERVER lake FROM engine")
    check("a reader of the table reads the view", engine.rows("report"), sql("SELECT count(*) + 10 FROM events"))
    run_all(engine, "SHOW VIEWS IN lake.public", "SELECT count(*) FROM lake.public.events.snapshots")


def added_files(engine: Any) -> None:
    sql("CREATE FOREIGN TABLE added (id bigint, tags text[]) SERVER lake; GRANT ALL ON added TO engine")
    engine.rows("added")
    path = f"{os.environ['WORK']}/lake/public/added/data/plain.parquet"
    pyarrow.parquet.write_table(pyarrow.table({"tags": [["a"]], "id": [1]}), path)
    run_all(engine, f"catalog.load_table('public.added').add_files(['{path}'])")
    check("a writer adds a file without field ids", sql("TABLE added"), [(1, ["a"])])


def no_columns(engine: Any) -> None:
    sql("GRANT USAGE ON FOREIGN SERVER lake TO engine; CREATE SCHEMA bare AUTHORIZATION engine")
    run_all(
        engine,
        "catalog.create_table('bare.t', rows([]).select([]).schema).scan().to_arrow()",
        "catalog.load_table('bare.t').update_schema().union_by_name(rows([]).select(['v']).schema).commit()",
        "catalog.load_table('bare.t').append(rows([(1, 2)]).select(['v']))",
    )
    sql("REVOKE USAGE ON FOREIGN SERVER lake FROM engine")
    check("a table gets its first column later", sql("TABLE bare.t"), [(2,)])


def run(engine: Any) -> None:
    for step in {"spark": [views], "pyiceberg": [added_files, no_columns]}.get(engine.name, []):
        step(engine)
