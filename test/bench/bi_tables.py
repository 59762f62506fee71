"""Makes the databases and tables of bi.py, each when it is first needed.

Database `tuned` has work_mem = 1GB, no JIT, the C collation and ANALYZE. Database `stock` has the defaults and an English
collation. A schema is named after its data set, storage and scale: tpcds, tpcds_arrow, tpcds_lake, tpcds_10.
"""

import shutil
import sys
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import psycopg

import bi_data

Connection = psycopg.Connection[Any]

LOCALES = {"tuned": "LOCALE 'C'", "stock": "LOCALE_PROVIDER icu ICU_LOCALE 'en' LOCALE 'C.UTF-8'"}
RECOVERY_SECONDS = 30
DIMENSIONS = ("part", "supplier", "customer", "nation", "region")
MONTHS = [f"2026-{month:02}-01" for month in range(1, 8)]
# One row of `activity` in a hundred is at least this new.
RECENT = "2026-06-28 04:48:00"
# The data set `payments` with types as PostgreSQL's users declare them. A weight shows only the digits that it needs.
DECLARED = {
    "payments": """id, payer_id, ts, status::status, amount + 0 AS amount, trim_scale(weight) AS weight, quantity, tags, articles, ip::inet,
        device::macaddr, make_interval(secs => wait) AS wait, path, lat, lon, props::jsonb""",
    "payers": "id, plan::plan, credit + 0 AS credit, home_ip::inet",
}


@dataclass(frozen=True)
class Schema:
    """The tables of a data set. Beside duckdb, arrow and lake, the storages in MAKERS hold some of its tables in a special way."""

    dataset: str
    storage: str
    scale: float = 1

    def __str__(self) -> str:
        return "_".join(str(part).replace(".", "_") for part in (self.dataset, self.storage, self.scale) if part not in ("duckdb", 1))


def connect(database: str, options: str = "") -> Connection:
    """Waits for a server that recovers, so that one crash does not end a run."""
    deadline = time.monotonic() + RECOVERY_SECONDS
    while True:
        try:
            return psycopg.connect(dbname=database, autocommit=True, prepare_threshold=None, options=f"-c timezone=UTC {options}")
        except psycopg.OperationalError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def column(db: Connection, query: str, *parameters: str) -> list[Any]:
    return [value for (value,) in db.execute(query, parameters)]


class Database:
    """`directory` is the server's own, since the server may not be able to read the checkout."""

    def __init__(self, name: str, directory: Path) -> None:
        self.name = name
        self.directory = directory
        with connect("postgres") as db:
            if not column(db, "SELECT 1 FROM pg_database WHERE datname = %s", name):
                db.execute(f"CREATE DATABASE {name} TEMPLATE template0 ENCODING 'UTF8' {LOCALES[name]}")
            if name == "tuned":
                db.execute("ALTER DATABASE tuned SET work_mem = '1GB'; ALTER DATABASE tuned SET jit = off")
        with connect(name) as db:
            db.execute(f"""CREATE EXTENSION IF NOT EXISTS bifang_fdw;
                CREATE SERVER IF NOT EXISTS lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{directory}/lake-{name}', managed 'true')""")

    def prepare(self, schema: Schema) -> Schema:
        """A schema without the comment was left incomplete, and is made again."""
        with connect(self.name, f"-c search_path={schema} -c synchronous_commit=off") as db:
            if column(db, "SELECT obj_description(to_regnamespace(%s), 'pg_namespace')", str(schema)) != ["complete"]:
                print(f"making the schema {schema} of the database {self.name}", file=sys.stderr)
                db.execute(f"DROP SCHEMA IF EXISTS {schema} CASCADE; CREATE SCHEMA {schema}")
                MAKERS[schema.storage](self, db, schema)
                for table, kind in tables(db, schema).items():
                    if kind == "r" or self.name == "tuned":
                        db.execute(f"VACUUM ANALYZE {table}" if kind == "r" else f"ANALYZE {table}")
                db.execute(f"COMMENT ON SCHEMA {schema} IS 'complete'")
        return schema

    def files(self, schema: Schema) -> dict[str, list[str]]:
        """The Parquet files of each table, for other engines."""
        if schema.storage != "lake":
            return {path.stem: [str(path)] for path in self.folder(schema).glob("*.parquet")}
        with connect(self.name) as db:
            return {table: column(db, "SELECT file FROM bifang.files(%s)", f"{schema}.{table}") for table in tables(db, schema)}

    def folder(self, schema: Schema) -> Path:
        return self.directory / f"files-{schema}"


def tables(db: Connection, schema: Schema) -> dict[str, str]:
    """The relkind of each table."""
    return dict(db.execute("SELECT relname, relkind FROM pg_class WHERE relnamespace = %s::regnamespace ORDER BY 1", [str(schema)]))


def import_files(database: Database, db: Connection, schema: Schema) -> None:
    folder = database.folder(schema)
    if not folder.exists():
        new = Path(f"{folder}.new")
        new.mkdir(exist_ok=True)
        new.chmod(0o755)
        for path in (bi_data.arrow_files if schema.storage == "arrow" else bi_data.duckdb_files)(schema.dataset, schema.scale):
            Path(shutil.copy2(path, new)).chmod(0o644)
        new.rename(folder)
    db.execute(f"IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO {schema} OPTIONS (format 'parquet', location '{folder}')")


def source_of(database: Database, schema: Schema) -> Schema:
    return database.prepare(replace(schema, storage="duckdb"))


def load(db: Connection, table: str, query: str) -> None:
    db.execute("SELECT bifang.copy_query('lake', %s, %s)", [table, query])
    db.execute("SELECT bifang.flush(%s)", [table])


def load_lake(database: Database, db: Connection, schema: Schema) -> None:
    source = source_of(database, schema)
    for table in tables(db, source):
        load(db, f"{schema}.{table}", f"TABLE {source}.{table}")


def copy_dimensions(database: Database, db: Connection, schema: Schema) -> None:
    source = source_of(database, schema)
    for table in DIMENSIONS:
        db.execute(f"CREATE TABLE {table} AS TABLE {source}.{table}")


def load_months(database: Database, db: Connection, schema: Schema) -> None:
    """A lake partition for each month. With the storage `hot`, the recent rows are in a heap partition."""
    source = f"{source_of(database, schema)}.activity"
    bounds = [*MONTHS[:-1], RECENT] if schema.storage == "hot" else MONTHS
    db.execute(f"CREATE TABLE activity (LIKE {source}) PARTITION BY RANGE (ts)")
    for number, (low, high) in enumerate(zip(bounds, bounds[1:], strict=False), 1):
        load(db, f"{schema}.month_{number}", f"SELECT * FROM {source} WHERE ts >= '{low}' AND ts < '{high}'")
        db.execute(f"ALTER TABLE activity ATTACH PARTITION month_{number} FOR VALUES FROM ('{low}') TO ('{high}')")
    if schema.storage == "hot":
        db.execute(f"CREATE TABLE recent PARTITION OF activity FOR VALUES FROM ('{RECENT}') TO (MAXVALUE)")
        db.execute(f"INSERT INTO recent SELECT * FROM {source} WHERE ts >= '{RECENT}'")


def load_with_log(database: Database, db: Connection, schema: Schema) -> None:
    """Each recent row is committed by itself. It stays in the log, since no worker runs."""
    source = f"{source_of(database, schema)}.activity"
    load(db, f"{schema}.activity", f"SELECT * FROM {source} WHERE ts < '{RECENT}'")
    db.execute(f"""DO $$DECLARE r {source}; BEGIN
        FOR r IN SELECT * FROM {source} WHERE ts >= '{RECENT}' ORDER BY id LOOP INSERT INTO activity VALUES (r.*); COMMIT; END LOOP; END$$""")


def load_declared(database: Database, db: Connection, schema: Schema) -> None:
    source = source_of(database, schema)
    db.execute("CREATE TYPE status AS ENUM ('open', 'paid', 'failed', 'refunded', 'disputed'); CREATE TYPE plan AS ENUM ('free', 'basic', 'plus', 'team')")
    for table, columns in DECLARED.items():
        load(db, f"{schema}.{table}", f"SELECT {columns} FROM {source}.{table}")


MAKERS = {
    "duckdb": import_files,
    "arrow": import_files,
    "lake": load_lake,
    "heap": copy_dimensions,
    "months": load_months,
    "hot": load_months,
    "log": load_with_log,
    "declared": load_declared,
}
