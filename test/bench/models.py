"""Times statements that write a lake table, with the flush after which other engines read it. Run by models.sh.

DuckDB copies the same query to a Parquet file with zstd, from the same Parquet files. Where we change a tenth of a table,
DuckDB writes the whole table again. The database has an English collation, and all settings have their defaults.
Each result is compared with DuckDB's by a digest of its rows; a difference makes the exit status 1.
"""

import argparse
import os
import statistics
import sys
import time
from dataclasses import dataclass
from pathlib import Path

import duckdb
import psycopg2

EVENTS = """
    SELECT i AS id, timestamp '2026-01-01' + to_seconds(i * 15000000 // {rows}) AS ts,
        'user-' || hash(i, {salt}, 0) % ({rows} // 4) AS person, (hash(i, {salt}, 1) % 2000)::int AS product,
        [' Web', 'shop ', 'APP', ' phone ', NULL][(hash(i, {salt}, 2) % 5)::int + 1] AS channel,
        (hash(i, {salt}, 3) % 9 + 1)::int AS quantity, (hash(i, {salt}, 4) % 100000 / 100)::decimal(12, 2) AS price,
        '/articles/' || hash(i, {salt}, 5) % 50000 AS page
    FROM ({ids}) r (i)"""
FILES = {
    "events": EVENTS.replace("{salt}", "0").replace("{ids}", "FROM range({rows})"),
    # A tenth of the rows in no order, of which one in eleven is new.
    "changes": EVENTS.replace("{salt}", "1").replace(
        "{ids}", "FROM range(0, {rows} * 11 // 10, 11) t (i) ORDER BY hash(i)"
    ),
    "products": "SELECT i::int AS product, 'product ' || i AS name, 'group ' || i % 40 AS category FROM range(2000) r (i)",
}
COLUMNS = "id bigint, ts timestamp, person text, product int, channel text, quantity int, price numeric(12, 2), page text"
OTHERS = ["ts", "person", "product", "channel", "quantity", "price", "page"]
KEYED = f"CREATE TABLE result ({COLUMNS}, PRIMARY KEY (id)) USING bifang"
FILLED = f"{KEYED}; INSERT INTO result TABLE events; SELECT bifang.flush('result')"
MONTHS = "".join(
    f"; CREATE TABLE result_{m} PARTITION OF result FOR VALUES FROM ('2026-{m}-01') TO ('2026-{m + 1}-01') USING bifang"
    for m in range(1, 9)
)


@dataclass
class Model:
    query: str  # whose rows the table has afterwards
    before: str = ""  # makes the table; without it, CREATE TABLE AS does
    statement: str = ""  # if it is no INSERT of the query


MODELS = {
    "copy": Model("SELECT * FROM events"),
    "staging": Model(
        """SELECT id, ts::date AS day, lower(trim(channel)) AS channel, person, (price * quantity)::numeric(14, 2) AS total,
        CASE WHEN quantity > 5 THEN 'large' WHEN quantity > 2 THEN 'medium' ELSE 'small' END AS size, page FROM events"""
    ),
    "surrogate": Model("SELECT md5(id::text || person) AS key, concat_ws('-', product, channel) AS label, ts, price FROM events"),
    "join": Model("SELECT e.*, p.name, p.category FROM events e JOIN products p USING (product)"),
    "groups": Model("SELECT person, product, count(*) AS n, sum(quantity) AS units, max(ts) AS last FROM events GROUP BY 1, 2"),
    "sorted": Model("SELECT * FROM events ORDER BY person, ts"),
    "newest": Model(
        f"""SELECT id, {", ".join(OTHERS)} FROM
        (SELECT *, row_number() OVER (PARTITION BY person ORDER BY ts DESC, id) AS n FROM events) e WHERE n = 1"""
    ),
    "sessions": Model(
        """SELECT id, person, ts, coalesce(ts - lag(ts) OVER (PARTITION BY person ORDER BY ts, id) > interval '30 minutes', true) AS begins
        FROM events"""
    ),
    "checked": Model(
        "SELECT *, 'batch' AS origin FROM events",
        f"CREATE TABLE result ({COLUMNS}, origin text NOT NULL DEFAULT 'batch', CHECK (quantity > 0 AND price >= 0)) USING bifang",
        "INSERT INTO result SELECT * FROM events",
    ),
    "months": Model("SELECT * FROM events", f"CREATE TABLE result ({COLUMNS}) USING bifang WITH (partition_by = 'month(ts)')"),
    "partitions": Model("SELECT * FROM events", f"CREATE TABLE result ({COLUMNS}) PARTITION BY RANGE (ts){MONTHS}"),
    "keyed": Model("SELECT * FROM events", KEYED),
    "upsert": Model(
        "SELECT * FROM events ANTI JOIN changes USING (id) UNION ALL SELECT * FROM changes",
        FILLED,
        f"INSERT INTO result TABLE changes ON CONFLICT (id) DO UPDATE SET {', '.join(f'{c} = excluded.{c}' for c in OTHERS)}",
    ),
    "accumulate": Model(
        """SELECT e.* REPLACE (e.quantity + coalesce(c.quantity, 0) AS quantity, greatest(e.ts, c.ts) AS ts)
        FROM events e LEFT JOIN changes c USING (id) UNION ALL SELECT * FROM changes ANTI JOIN events USING (id)""",
        FILLED,
        """INSERT INTO result AS r TABLE changes
        ON CONFLICT (id) DO UPDATE SET quantity = r.quantity + excluded.quantity, ts = greatest(r.ts, excluded.ts)""",
    ),
    "update": Model(
        """SELECT e.* REPLACE (coalesce(c.price, e.price) AS price, coalesce(c.page, e.page) AS page)
        FROM events e LEFT JOIN changes c USING (id)""",
        FILLED,
        "UPDATE result r SET price = c.price, page = c.page FROM changes c WHERE c.id = r.id",
    ),
}
CHANGES = ("upsert", "accumulate", "update")
GROWTH_MAX = 1.2


class Bench:
    """One size of the data, as Parquet files and as lake tables."""

    def __init__(self, directory: Path, rows: int) -> None:
        self.directory = directory
        self.name = f"rows_{rows}"
        self.duck = duckdb.connect(config={"autoinstall_known_extensions": False, "temp_directory": str(directory / "duckdb")})
        for table, query in FILES.items():
            path = directory / f"{table}_{rows}.parquet"
            if not path.exists():
                self.duck.execute(f"COPY ({query.format(rows=rows)}) TO '{path}' (COMPRESSION zstd)")
            self.duck.execute(f"CREATE VIEW {table} AS FROM '{path}'")
        if not self.ask("postgres", f"SELECT FROM pg_database WHERE datname = '{self.name}'"):
            self.create_tables(rows)

    @staticmethod
    def connect(database: str) -> "psycopg2.extensions.cursor":
        connection = psycopg2.connect(dbname=database)
        connection.autocommit = True
        return connection.cursor()

    def ask(self, database: str, query: str) -> list[tuple]:
        cursor = self.connect(database)
        cursor.execute(query)
        return cursor.fetchall() if cursor.description is not None else []

    def create_tables(self, rows: int) -> None:
        self.ask("postgres", f"CREATE DATABASE {self.name} TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en' LOCALE 'C.UTF-8'")
        self.ask(
            self.name,
            f"""CREATE EXTENSION bifang_fdw; CREATE SCHEMA files;
            CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{self.directory}/{self.name}')""",
        )
        for table in FILES:
            columns = "product int, name text, category text" if table == "products" else COLUMNS
            self.ask(
                self.name,
                f"""CREATE FOREIGN TABLE files.{table} ({columns}) SERVER lake
                    OPTIONS (format 'parquet', location '{self.directory}/{table}_{rows}.parquet');
                CREATE TABLE {table} USING bifang AS TABLE files.{table}; SELECT bifang.flush('{table}')""",
            )

    def ours(self, model: Model) -> tuple[float, float, float]:
        """Returns seconds, CPU seconds, and the backend's greatest private memory in MB."""
        self.ask(self.name, f"DROP TABLE IF EXISTS result; {model.before}")
        cursor = self.connect(self.name)
        pid = cursor.connection.info.backend_pid
        cpu, began = time.clock_gettime((~pid << 3) | 2), time.monotonic()
        cursor.execute(model.statement or f"{'INSERT INTO result' if model.before else 'CREATE TABLE result USING bifang AS'} {model.query}")
        cursor.execute("SELECT bifang.flush(oid) FROM pg_class WHERE relname LIKE 'result%' AND relkind = 'f'")
        seconds = time.monotonic() - began
        status = dict(line.split(":") for line in Path(f"/proc/{pid}/status").read_text(encoding="ascii").splitlines())
        peak, shared, files = (int(status[name].split()[0]) for name in ("VmHWM", "RssShmem", "RssFile"))
        return seconds, time.clock_gettime((~pid << 3) | 2) - cpu, (peak - shared - files) / 1024

    def theirs(self, model: Model) -> tuple[float, float]:
        cpu, began = time.process_time(), time.monotonic()
        self.duck.execute(f"COPY ({model.query}) TO '{self.directory}/copy.parquet' (COMPRESSION zstd)")
        return time.monotonic() - began, time.process_time() - cpu

    def agrees(self) -> bool:
        """Compares the counts and the lengths of each column's texts, and the sums of its numbers."""
        copy = f"'{self.directory}/copy.parquet'"
        terms = ", ".join(
            f'count("{name}"), '
            + (f'sum(length("{name}"::text))' if kind in ("VARCHAR", "BOOLEAN") else f'max("{name}")' if kind in ("DATE", "TIMESTAMP") else f'sum("{name}")')
            for name, kind, *_ in self.duck.execute(f"DESCRIBE FROM {copy}").fetchall()
        )
        return self.ask(self.name, f"SELECT {terms} FROM result") == self.duck.execute(f"SELECT {terms} FROM {copy}").fetchall()


def measure(bench: Bench, names: list[str], turns: int) -> dict[str, float]:
    """Prints a row for each model, and returns the ratios."""
    ratios = {}
    print(f"{bench.name.replace('_', ': '):14} seconds  DuckDB  ratio  CPU ratio    MB")
    for name in names:
        runs = [(*bench.ours(MODELS[name]), *bench.theirs(MODELS[name])) for _ in range(turns)]
        ours, our_cpu, memory, theirs, their_cpu = map(statistics.median, zip(*runs, strict=True))
        if not bench.agrees():
            sys.exit(f"DIFFERENT: DuckDB has other rows for {name}")
        ratios[name] = ours / theirs
        print(f"{name:14} {ours:7.2f} {theirs:7.2f} {ours / theirs:6.2f} {our_cpu / their_cpu:10.2f} {memory:5.0f}", flush=True)
    print(f"All models: mean {statistics.geometric_mean(ratios.values()):.2f} (target 1.0), worst {max(ratios.values()):.2f} (target 2)")
    if changes := [ratios[name] for name in CHANGES if name in ratios]:
        print(f"Changes of a tenth: mean {statistics.geometric_mean(changes):.2f} (target 1.5)")
    return ratios


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="that the server can write")
    parser.add_argument("only", nargs="*", help="the names of some models")
    parser.add_argument("--rows", type=int, required=True)
    parser.add_argument("--turns", type=int, required=True)
    parser.add_argument("--growth", action="store_true")
    o = parser.parse_intermixed_args()
    os.umask(0o022)
    small = measure(Bench(o.directory, o.rows), o.only or list(MODELS), o.turns)
    if o.growth:
        large = measure(Bench(o.directory, o.rows * 10), list(small), 1)
        growth = {name: large[name] / small[name] for name in small}
        worst = max(growth, key=growth.__getitem__)
        print(f"Growth to DuckDB's: mean {statistics.geometric_mean(growth.values()):.2f}, {worst} {growth[worst]:.2f} (target {GROWTH_MAX})")


if __name__ == "__main__":
    main()
