"""dbt builds the models of docs/clients.md several times: on the heap, on the lake, and on the lake with the macros that users of 0.5 copied."""

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from dbt.cli.main import dbtRunner
from twins import HEAP, HERE, LAKE, PORT, blocks, check, check_refused, in_both, kinds, rows, run, sql, write, write_named

MORE_MODELS = [
    "-- models/on_top.sql\nSELECT * FROM {{ ref('totals') }}",
    "-- models/in_heap.sql\n{{ config(materialized='table', pre_hook='SET LOCAL default_table_access_method = heap') }} SELECT 1 AS i",
    """-- models/growing.sql\n{{ config(materialized='incremental', on_schema_change='sync_all_columns') }}
       SELECT {% if is_incremental() %} 'long'::varchar(9) AS s, 2 AS new {% else %} 'a'::varchar(1) AS s, 1 AS old {% endif %}""",
    "-- models/agreed.sql\n{{ config(materialized='table', contract={'enforced': true}, grants={'select': ['bi']}) }} SELECT max(user_id) AS id FROM events",
]
PROPERTIES = """models:
  - {name: totals, description: Sums}
  - {name: agreed, columns: [{name: id, data_type: bigint, constraints: [{type: primary_key}], data_tests: [{unique: {config: {store_failures: true}}}]}]}"""
RESULTS = {name: "to_jsonb(t)" for name in ("totals", "on_top", "history", "users", "prices", "growing", "agreed")}
RESULTS["user_versions"] = "(user_id, seen, dbt_valid_to IS NULL)"


@dataclass
class Project:
    folder: Path
    database: str

    @property
    def schema(self) -> str:
        return self.folder.name

    def create(self) -> None:
        write(self.folder / "dbt_project.yml",
              "{name: shop, profile: shop, flags: {send_anonymous_usage_stats: false}, models: {+persist_docs: {relation: true}}}")
        write(self.folder / "profiles.yml", f"""shop: {{target: test, outputs: {{test:
            {{type: postgres, host: 127.0.0.1, port: {PORT}, user: loader, password: '', dbname: {self.database}, schema: {self.schema}}}}}}}""")
        write(self.folder / "seeds/prices.csv", "kind,price\nclick,2\n")
        write(self.folder / "models/described.yml", PROPERTIES)
        write_named(self.folder, blocks("jinja", "dbt") + MORE_MODELS)

    def edit(self, model: str, old: str, new: str) -> None:
        path = self.folder / f"models/{model}.sql"
        write(path, path.read_text().replace(old, new))

    def dbt(self, *arguments: str) -> None:
        outcome = dbtRunner().invoke([*arguments, "--log-level", "none", "--log-level-file", "none",
                                      "--project-dir", str(self.folder), "--profiles-dir", str(self.folder)])
        if not outcome.success:
            raise RuntimeError(outcome.exception or [r.message for r in outcome.result if r.status == "error"])

    def result(self, model: str) -> list[Any]:
        return rows(self.database, f"SELECT {RESULTS[model]}::text FROM {self.schema}.{model} t ORDER BY 1")


def check_tables(schema: str) -> None:
    check(f"{schema}: kinds", kinds(*(f"{schema}.{name}" for name in ("totals", "history", "users", "user_versions", "prices", "in_heap"))), "fffffr")
    options, comment = sql(f"SELECT ftoptions, obj_description(ftrelid) FROM pg_foreign_table WHERE ftrelid = '{schema}.totals'::regclass")
    check(f"{schema}: indexes", [option.split("=")[0] for option in options[-2:]], ["primary_key", "indexes"])
    check(f"{schema}: comment", comment, "Sums")


def main(folder: Path) -> None:
    heap, plain, with_macros = projects = Project(folder / "twin", HEAP), Project(folder / "plain", LAKE), Project(folder / "with_macros", LAKE)
    for project in projects:
        project.create()
    heap.edit("history", "bifang.set_partitioning", "concat")
    write(with_macros.folder / "macros/bifang.sql", (HERE / "../../docs/dbt/bifang.sql").read_text())

    def build(what: str, *arguments: str) -> None:
        heap.dbt("build", *arguments)
        for project in with_macros, plain:
            project.dbt("build", *arguments)
            for model in RESULTS:
                check(f"{project.schema}.{model} after {what}", project.result(model), heap.result(model))

    build("the first run")
    in_both("INSERT INTO events VALUES ('2026-02-01', 1, 'view', 5), ('2026-02-01', 11, 'view', 5)")
    build("the second run")
    check("the snapshot has seen the change", sql("SELECT count(*), count(dbt_valid_to) FROM plain.user_versions"), (12, 1))
    build("a full refresh", "--full-refresh")
    check_tables(plain.schema)
    check_tables(with_macros.schema)
    check("the names in the lake", rows(LAKE, "SELECT table_name FROM bifang.tables WHERE table_name ~ '^totals|dbt_'"), [("totals",)] * 2)
    plain.edit("growing", "'incremental'", "'view'")
    plain.dbt("run", "--select", "growing")
    check("a table that became a view", kinds("plain.growing"), "v")
    plain.edit("users", "delete+insert", "merge")
    check_refused("the strategy merge", lambda: plain.dbt("run", "--select", "users"), "cannot execute MERGE")


run(main)
