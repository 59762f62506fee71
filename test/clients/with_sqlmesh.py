"""SQLMesh plans a model of each kind, and runs them again after the source has changed. Some of the models are those of docs/clients.md."""

import io
import logging
from pathlib import Path

from sqlmesh import Context
from twins import LAKE, PORT, TWINS, blocks, check, check_twins, in_both, rows, run, sql, write, write_named

LATEST = "SELECT user_id::bigint, max(ts)::timestamp AS updated_at, sum(amount)::numeric(14,2) AS total FROM public.events GROUP BY 1"
MORE_MODELS = {
    "by_column": f"kind SCD_TYPE_2_BY_COLUMN (unique_key user_id, columns [total], invalidate_hard_deletes true)); {LATEST}",
    "by_time": f"kind SCD_TYPE_2_BY_TIME (unique_key user_id)); {LATEST}",
    "appended": f"kind INCREMENTAL_UNMANAGED); {LATEST}",
    "on_top": "kind VIEW); SELECT * FROM mesh.totals",
}


def open_project(folder: Path, database: str) -> Context:
    connection = f"{{type: postgres, host: 127.0.0.1, port: {PORT}, user: loader, password: secret, database: {database}}}"
    write(folder / database / "config.yaml", f"""{{gateways: {{shop: {{connection: {connection}}}}},
        model_defaults: {{dialect: postgres, start: 2026-01-01}}, disable_anonymized_analytics: true}}""")
    return Context(paths=folder / database)


def add_model(folder: Path, database: str, name: str, definition: str) -> None:
    write(folder / database / f"models/{name}.sql", f"MODEL (name mesh.{name}, {definition}")


def compare(when: str) -> None:
    for model in "totals", "history", "users", *MORE_MODELS:
        check_twins(f"{model} after {when}", rows, f"SELECT t::text FROM mesh.{model} t ORDER BY 1")


def change_models(folder: Path, database: str) -> None:
    """Adds a column to an existing table, tries another model in an environment of its own, and lets the janitor drop that."""
    history = folder / database / "models/history.sql"
    write(history, history.read_text().replace(" FROM", ", kind::text FROM"))
    open_project(folder, database).plan(auto_apply=True, no_prompts=True, execution_time="2026-01-04", forward_only=True, effective_from="2026-01-03")
    add_model(folder, database, "trial", f"kind FULL); {LATEST}")
    project = open_project(folder, database)
    project.plan("dev", auto_apply=True, no_prompts=True, execution_time="2026-01-04")
    project.invalidate_environment("dev")
    project.run_janitor(ignore_ttl=True)


def check_merge(folder: Path) -> None:
    add_model(folder, LAKE, "by_key", f"kind INCREMENTAL_BY_UNIQUE_KEY (unique_key user_id)); {LATEST}")
    project = open_project(folder, LAKE)
    logger = logging.getLogger("sqlmesh")
    logger.setLevel(logging.INFO)
    logger.addHandler(logging.StreamHandler(log := io.StringIO()))
    project.plan(auto_apply=True, no_prompts=True, execution_time="2026-01-04")
    check("a run with MERGE fails", project.run(execution_time="2026-01-05", select_models=["mesh.by_key"]).is_failure, True)
    check("the failure names MERGE", "cannot execute MERGE" in log.getvalue(), True)


def main(folder: Path) -> None:
    for database in TWINS:
        write_named(folder / database, blocks("sqlmesh", "SQLMesh"))
        for name, definition in MORE_MODELS.items():
            add_model(folder, database, name, definition)
    projects = [open_project(folder, database) for database in TWINS]

    for project in projects:
        project.plan(auto_apply=True, no_prompts=True, execution_time="2026-01-02")
    compare("the plan")
    for day in 2, 3:
        in_both(f"""INSERT INTO events VALUES ('2026-01-0{day} 12:00', 1, 'view', 5), ('2026-01-0{day} 12:00', 1{day}, 'view', 5);
            DELETE FROM events WHERE user_id = {day}""")
        check(f"the runs for day {day}", [project.run(execution_time=f"2026-01-0{day + 1}").is_success for project in projects], [True, True])
        compare(f"day {day}")
    for project in projects:
        project.plan(auto_apply=True, no_prompts=True, execution_time="2026-01-04", restate_models=["mesh.history"])
    compare("a restatement")
    check("the models follow their source", sql("SELECT sum(total), (SELECT sum(amount) FROM mesh.history) FROM mesh.totals"), (70, 70))
    check("the models' kinds", sql("SELECT string_agg(DISTINCT relkind::text, '') FROM pg_class WHERE relnamespace = 'sqlmesh__mesh'::regnamespace"), ("fv",))
    for database in TWINS:
        change_models(folder, database)
    compare("a change of the models")
    check_twins("the tables that the janitor leaves", rows, "SELECT rtrim(tablename, '0123456789') FROM pg_tables WHERE schemaname ~ '^sqlmesh' ORDER BY 1")
    check_merge(folder)


run(main)
