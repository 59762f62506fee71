"""dbt on DuckDB and dlt, by their recipes in docs/pipelines.md, as parts of check.py.

Each tool runs three times, with other rows and columns. After each run, a role with only SELECT finds them in PostgreSQL and through the
catalog, and so does a view. In the end, garbage removal leaves only the directories of the current tables.
"""

import os
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import read_all
from read_all import check

PEERS, WORK = (Path(os.environ[name]) for name in ("PEERS", "WORK"))
PAGE = Path(__file__).parents[2] / "docs/pipelines.md"
INSTALLED = PEERS / "pipelines-py"
OFFLINE = {"DO_NOT_TRACK": "1", "DBT_SEND_ANONYMOUS_USAGE_STATS": "false", "DBT_VERSION_CHECK": "false", "RUNTIME__DLTHUB_TELEMETRY": "false"}

Rows = list[dict[str, Any]]

# The second run adds a column and changes the order. The third replaces a column.
RUNS: list[Rows] = [
    [{"id": 1, "amount": 10}, {"id": 2, "amount": 20}],
    [{"note": "b", "amount": 21, "id": 2}, {"note": "c", "amount": 30, "id": 3}],
    [{"id": 3, "amount": 31, "tax": 1}, {"id": 4, "amount": 40, "tax": 2}],
]

DLT_RUN = """
def resource(name, **hints):
    return dlt.resource([dict(row) for row in rows], name=name, table_format="iceberg", **hints)

merge = {"disposition": "merge", "strategy": "upsert"}
pipeline.run([resource("appended"), resource("replaced", write_disposition="replace"), resource("merged", write_disposition=merge, primary_key="id")])
pipeline.run([resource("refreshed"), resource("rebuilt")], refresh="drop_resources")
"""


def sql(query: str) -> list[tuple[Any, ...]]:
    return read_all.sql("postgres", query)


def recipe(name: str) -> str:
    found = re.search(f"<!-- recipe: {name} -->\n```\\w+\n(.*?)```", PAGE.read_text(), re.DOTALL)
    assert found is not None
    return found[1].replace("http://127.0.0.1:8181", os.environ["CATALOG_URI"]).replace("/data/", f"{WORK}/")


def run_in(project: Path, files: dict[str, str], program: str, *arguments: str) -> None:
    for name, text in files.items():
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text(text)
    variables = os.environ | OFFLINE | {"HOME": str(project), "DLT_DATA_DIR": str(project / "state"), "PYTHONPATH": ""}
    done = subprocess.run([INSTALLED / "bin" / program, *arguments], cwd=project, env=variables, capture_output=True, text=True, umask=0o007, check=False)
    if done.returncode != 0:
        raise RuntimeError((done.stdout + done.stderr)[-3000:])


def widened(rows: Rows, history: Rows) -> Rows:
    """The rows with every column that the table has had."""
    return [{name: row.get(name) for earlier in history for name in earlier} for row in rows]


def merged(history: Rows) -> Rows:
    return widened(list({row["id"]: row for row in history}.values()), history)


def dbt() -> Iterator[dict[str, Rows]]:
    """Yields the tables that each run should leave. DuckDB gets its extensions from packages, so that it downloads nothing."""
    import duckdb

    project, history = WORK / "dbt", []
    with duckdb.connect(config={"extension_directory": str(project / "extensions")}) as db:
        for extension in INSTALLED.glob("lib/*/site-packages/duckdb_extension_*/**/*.duckdb_extension"):
            db.install_extension(str(extension))
    local = f"      config_options: {{extension_directory: {project}/extensions, autoinstall_known_extensions: false}}\n"
    for rows in RUNS:
        history += rows
        query = " union all ".join("select " + ", ".join(f"{value!r} as {name}" for name, value in row.items()) for row in rows)
        files = {
            "profiles.yml": recipe("profile") + local,
            "dbt_project.yml": "name: shop\nprofile: shop\nmodels: {+materialized: table}\n",
            "macros/drop.sql": recipe("macro"),
            "models/rebuilt.sql": query,
            "models/derived.sql": "select * from {{ ref('rebuilt') }}",
            "models/merged.sql": "{{ config(materialized='incremental', unique_key='id', on_schema_change='append_new_columns') }} " + query,
        }
        run_in(project, files, "dbt", "run")
        yield {"rebuilt": rows, "derived": rows, "merged": merged(history)}


def dlt() -> Iterator[dict[str, Rows]]:
    history: Rows = []
    for n, rows in enumerate(RUNS, 1):
        history += rows
        script = f"{recipe('upsert')}{recipe('pipeline')}rows = {rows!r}{DLT_RUN}"
        run_in(WORK / "dlt", {".dlt/secrets.toml": recipe("secrets"), "load.py": script}, "python", "load.py")
        yield {
            "customers": [{"id": 1, "name": "Ada"}] * n,
            "appended": widened(history, history),
            "replaced": widened(rows, history),
            "merged": merged(history),
            "refreshed": rows,
            "rebuilt": rows,
        }


TOOLS = {"dbt": (dbt, "marts"), "dlt": (dlt, "raw")}


def comparable(rows: Rows) -> list[str]:
    return sorted(str(sorted(item for item in row.items() if not item[0].startswith("_dlt"))) for row in rows)


def directories_without_table(schema: str) -> set[str]:
    sql("SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage()")
    current = {Path(path).parents[1].name for (path,) in sql(f"SELECT metadata_location FROM bifang.iceberg_tables WHERE table_namespace = '{schema}'")}
    return {path.name for path in (WORK / "lake" / schema).iterdir() if path.is_dir() and not path.name.startswith("_dlt")} - current


def run(name: str) -> None:
    from pyiceberg.catalog.rest import RestCatalog

    tool, schema = TOOLS[name]
    if not sql("SELECT 1 FROM pg_roles WHERE rolname = 'pipeline'"):
        sql(recipe("roles").replace("DATABASE shop", "DATABASE postgres"))
    catalog = RestCatalog("lake", uri=os.environ["CATALOG_URI"], warehouse="lake", credential="consumer:secret")
    for n, tables in enumerate(tool(), 1):
        when = f"after run {n} of {name}"
        check(f"the tables {when}", {table for (table,) in sql(f"SELECT tablename FROM pg_tables WHERE schemaname = '{schema}'")}, set(tables))
        for table, rows in tables.items():
            found = [row for (row,) in sql(f"SET ROLE consumer; SELECT to_json(t) FROM {schema}.{table} t")]
            check(f"PostgreSQL's {table} {when}", comparable(found), comparable(rows))
            check(f"a reader's {table} {when}", comparable(catalog.load_table((schema, table)).scan().to_arrow().to_pylist()), comparable(rows))
        if n == 1:
            sql(f"CREATE VIEW {name}_total AS SELECT sum(amount) FROM {schema}.rebuilt")
        check(f"a view {when}", sql(f"TABLE {name}_total"), [(sum(row["amount"] for row in tables["rebuilt"]),)])
    # A worker's snapshot can hold the removal back.
    for _ in range(300):
        if not directories_without_table(schema):
            break
        time.sleep(0.2)
    check(f"no files of {name}'s former tables stay", directories_without_table(schema), set())
    check("nor any record of them", sql(f"SELECT table_name FROM bifang.dropped_tables WHERE namespace = '{schema}'"), [])
    for table, rows in tables.items():
        check(f"{table} outlives that", len(sql(f"TABLE {schema}.{table}")), len(rows))
