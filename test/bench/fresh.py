"""Queries of rows that have just arrived, and what the log's cache costs their writers. fresh.sh lists the sizes.

log      Eight queries of a table in the live log and then in offload files, beside DuckDB on the same rows as Parquet.
busy     The same queries as a dashboard, on an idle table and while rows arrive, beside ClickHouse's MergeTree.
inserts  Writes with the setting bifang.log_cache on and off.

The arguments are the part and a directory that the server can read. The server has the default settings and
its worker. A wrong answer fails the run, and a time never does.
"""

import os
import sys
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import batched
from pathlib import Path
from statistics import geometric_mean, median
from typing import Any

import bi_data
from bi_answers import Answer, first_difference, roughly_agree
from bi_engines import ClickHouse, DuckDB, Engine, Session, pin_to_cores
from bi_tables import Connection, connect

PART, DIRECTORY = sys.argv[1], Path(sys.argv[2])
BATCH_ROWS = 1000
WARM_RUNS = 5
IDLE_REFRESHES = 10
REFRESH_SECONDS = 0.5
INSERT_TURNS = 50

COLUMNS = """id bigint, user_id bigint, ts timestamp, shop int, kind text, country text, page text, latency float8,
    amount numeric(12,2), failed boolean"""
CLICKHOUSE_COLUMNS = """id Int64, user_id Int64, ts DateTime64(6), shop Int32, kind LowCardinality(String),
    country LowCardinality(String), page String, latency Float64, amount Decimal(12,2), failed Bool"""
# An event comes every 10 ms.
EVENTS = """SELECT i AS id, (hash(i, 1) % 1000000)::bigint AS user_id, timestamp '2026-01-01' + to_milliseconds(i * 10) AS ts,
    (hash(i, 2) % 200)::int AS shop, ['view', 'click', 'cart', 'order', 'search'][1 + (hash(i, 3) % 5)::int] AS kind,
    chr(65 + (hash(i, 4) % 8)::int) || chr(75 + (hash(i, 5) % 5)::int) AS country, '/item/' || hash(i, 6) % 50000 AS page,
    hash(i, 7) % 1000000 / 1000 AS latency, (hash(i, 8) % 10000000 / 100)::decimal(12,2) AS amount, hash(i, 9) % 50 = 0 AS failed
    FROM range({first}, {end}) r (i)"""
# Each query has one right order of its rows.
QUERIES = {
    "a count and a sum": "SELECT count(*), sum(amount) FROM events",
    "a count of 2 % by a boolean": "SELECT count(*) FROM events WHERE failed",
    "five groups": "SELECT kind, count(*), avg(latency), sum(amount) FROM events GROUP BY 1 ORDER BY 1",
    "a prefix of a text": "SELECT count(*), max(latency) FROM events WHERE page LIKE '/item/12%'",
    "the ten largest": "SELECT id, amount FROM events ORDER BY amount DESC, id LIMIT 10",
    "orders by hour": "SELECT date_trunc('hour', ts), count(*), sum(amount) FROM events WHERE kind = 'order' GROUP BY 1 ORDER BY 1",
    "the best of 200 shops": """SELECT shop, sum(amount) FROM events WHERE country IN ('AK', 'BL', 'CM') AND latency < 500
        GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 10""",
    "a hundred users' events": "SELECT count(*), max(id), sum(shop) FROM events WHERE user_id BETWEEN 4700 AND 4799",
}
WIDTH = max(map(len, QUERIES)) + 2


def size(name: str, default: int) -> int:
    return int(os.environ.get(name) or default)


def seconds(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


def session(options: str = "") -> Session:
    return Session("postgres", "public", 600, options)


def write_events(name: str, first: int, rows: int) -> str:
    """Writes a Parquet file, and returns its path."""
    path = DIRECTORY / f"{name}.parquet"
    with bi_data.connect() as duck:
        duck.execute(f"COPY ({EVENTS.format(first=first, end=first + rows)}) TO '{path}' (COMPRESSION zstd)")
    path.chmod(0o644)
    return str(path)


def csv_batches(parquet: str) -> list[bytes]:
    path = DIRECTORY / "batches.csv"
    with bi_data.connect() as duck:
        duck.execute(f"COPY (FROM '{parquet}') TO '{path}' (HEADER false)")
    with path.open("rb") as lines:
        batches = [b"".join(batch) for batch in batched(lines, BATCH_ROWS, strict=False)]
    path.unlink()
    return batches


def copy_batch(db: Connection, batch: bytes) -> None:
    with db.cursor().copy("COPY events FROM STDIN (FORMAT csv)") as copy:
        copy.write(batch)


def copy_batches(db: Connection, batches: list[bytes]) -> None:
    for batch in batches:
        copy_batch(db, batch)


def create_source(db: Connection, parquet: str) -> None:
    db.execute(f"CREATE TABLE source ({COLUMNS}, PRIMARY KEY (id)); COPY source FROM '{parquet}' (FORMAT parquet); ANALYZE source")


def commit_singly(db: Connection, rows: int) -> None:
    db.execute(f"""DO $$ DECLARE r source; BEGIN
        FOR r IN SELECT * FROM source WHERE id < {rows} ORDER BY id LOOP INSERT INTO events SELECT r.*; COMMIT; END LOOP; END $$""")


def create_unmaintained(db: Connection, key: str = "") -> None:
    db.execute(f"DROP TABLE IF EXISTS events; CREATE TABLE events ({COLUMNS}{key}) USING bifang WITH (worker = 'off')")


def compare(name: str, ours: Answer, theirs: Answer) -> None:
    if found := first_difference(ours.rows, theirs.rows):
        sys.exit(f"DIFFERENT: {name}: {found}")


# ---- log ----


def time_tier(title: str, tier: str, reader: Session, duck: DuckDB) -> None:
    """All first runs come before any second one. The warm runs of the two engines take turns."""
    first, warm, theirs = {}, {}, {}
    for name, query in QUERIES.items():
        began = time.perf_counter()
        answer = reader.run(query)
        first[name] = time.perf_counter() - began
        compare(f"{title}, first run of {name}", answer, duck.run(query))
    for name, query in QUERIES.items():
        runs = [[seconds(partial(engine.run, query)) for engine in (reader, duck)] for _ in range(WARM_RUNS)]
        warm[name], theirs[name] = map(min, zip(*runs, strict=True))
        compare(f"{title}, {name}", reader.run(query), duck.run(query))
    if not reader.run(f"SELECT FROM bifang.tables WHERE foreign_table IS NOT NULL AND {tier}_bytes = live_bytes + offload_bytes + parquet_bytes").rows:
        sys.exit(f"FAILED: {title}: some rows are in another tier")

    print(f"\n{title}\n  {'':{WIDTH}}{'DuckDB ms':>10}{'warm ms':>10}{'ratio':>8}{'first ms':>10}{'ratio':>8}")
    for name, peer in theirs.items():
        print(f"  {name:{WIDTH}}{peer * 1000:10.1f}" + "".join(f"{t[name] * 1000:10.1f}{t[name] / peer:8.2f}" for t in (warm, first)))
    warm_ratios, first_ratios = ([times[name] / theirs[name] for name in QUERIES] for times in (warm, first))
    print(
        f"  relative to DuckDB: warm {geometric_mean(warm_ratios):.2f}, the very first query {first_ratios[0]:.2f}, "
        f"each query's first run {geometric_mean(first_ratios):.2f}"
    )


def time_table(db: Connection, title: str, parquet: str, write: Callable[[], None], key: str = "") -> None:
    duck = DuckDB({"events": [parquet]})
    create_unmaintained(db, key)
    # The reader has met the empty table, so that its first query pays for the rows and not for a new session.
    reader = session("-c bifang.aggregate_cache=0 -c bifang.predicate_cache=0")
    for query in QUERIES.values():
        reader.run(query)
    write()
    time_tier(f"{title}, in the live log", "live", reader, duck)
    for step in ("roll", "commit", "offload"):
        db.execute(f"SELECT bifang.{step}('events')")
    time_tier(f"{title}, in offload files", "offload", reader, duck)
    reader.close()
    duck.close()


def log(db: Connection) -> None:
    rows, single_rows = size("ROWS", 3_000_000), size("SINGLE_ROWS", 200_000)
    print("The result caches are off, and the table's option worker 'off' keeps the rows in their tier.")
    print(f"A warm time is the least of {WARM_RUNS} runs. All ratios are to DuckDB's warm time, and means are geometric.")
    db.execute("SET synchronous_commit = off")
    parquet = write_events("batches", 0, rows)
    write = partial(copy_batches, db, csv_batches(parquet))
    time_table(db, f"{rows:,} rows in batches", parquet, write)
    time_table(db, f"{rows:,} rows in batches, with a key", parquet, write, ", PRIMARY KEY (id)")
    parquet = write_events("single", 0, single_rows)
    create_source(db, parquet)
    time_table(db, f"{single_rows:,} rows committed one by one", parquet, partial(commit_singly, db, single_rows))


# ---- busy ----


class MergeTree(ClickHouse):
    """A session of ClickHouse with its default caches. All sessions share one database on disk."""

    def __init__(self) -> None:
        from chdb import session as chdb_session

        self.db = chdb_session.Session(str(DIRECTORY / "clickhouse"))
        self.db.query("SET session_timezone = 'UTC', async_insert = 0")

    def add(self, batch: bytes) -> None:
        self.db.query("INSERT INTO events FORMAT CSV\n" + batch.decode())


def paced(items: Iterable[Any], interval: float, catches_up: bool) -> Iterable[Any]:
    """Yields an item in each interval. With `catches_up`, late items are followed by others at once until the rate is right again."""
    due = time.monotonic()
    for item in items:
        time.sleep(max(0, due - time.monotonic()))
        yield item
        due = due + interval if catches_up else max(due + interval, time.monotonic())


def refresh(engine: Engine) -> float:
    return seconds(lambda: [engine.run(query) for query in QUERIES.values()])


def watch(name: str, engine: Engine, add: Callable[[bytes], None], batches: list[bytes], rate: int) -> tuple[float, float]:
    """Returns the median and the worst refresh under the load."""
    for _ in range(3):
        refresh(engine)
    idle = median(refresh(engine) for _ in paced(range(IDLE_REFRESHES), REFRESH_SECONDS, catches_up=False))
    with ThreadPoolExecutor(1) as pool:
        loader = pool.submit(seconds, lambda: [add(batch) for batch in paced(batches, BATCH_ROWS / rate, catches_up=True)])
        busy = [refresh(engine) for _ in paced(iter(loader.done, True), REFRESH_SECONDS, catches_up=False)]
    middle, worst = median(busy), max(busy)
    print(f"{name}: idle {idle * 1000:.0f} ms; at {len(batches) * BATCH_ROWS / loader.result():,.0f} rows a second, in ms:")
    print("  " + " ".join(f"{max(times) * 1000:.0f}" for times in batched(busy, len(busy) // 30 + 1, strict=False)))
    print(f"  median {middle * 1000:.0f} ms, worst {worst * 1000:.0f} ms; relative to idle: median {middle / idle:.2f}, worst {worst / idle:.2f}")
    return middle, worst


def watch_lake(db: Connection, batches: list[bytes], rate: int, right: dict[str, Answer]) -> tuple[float, float]:
    while db.execute("SELECT FROM bifang.progress").fetchall():
        time.sleep(1)
    (began,) = db.execute("SELECT now()").fetchall()[0]
    reader = session()
    times = watch("bifang", reader, partial(copy_batch, db), batches, rate)
    for name, query in QUERIES.items():
        compare(name, reader.run(query), right[name])
    jobs = """SELECT kind, count(*), coalesce(avg(rows), 0), extract(epoch FROM sum(ended_at - started_at))
        FROM bifang.jobs WHERE started_at > %s AND table_name = 'events' GROUP BY 1 ORDER BY 1"""
    for kind, count, rows, took in db.execute(jobs, [began]):
        print(f"  the worker's {kind}: {count} of {rows:,.0f} rows on average, {took:.1f} s in all")
    reader.close()
    db.execute("ALTER TABLE events SET (worker = 'off')")
    return times


def busy(db: Connection) -> None:
    rows, rate, duration = size("BASE_ROWS", 20_000_000), size("RATE", 50_000), size("BUSY_SECONDS", 90)
    print(f"A dashboard on {rows:,} rows is refreshed every {REFRESH_SECONDS} s. The list of times has the worst of each few refreshes.")
    base, added = write_events("base", 0, rows), write_events("added", rows, rate * duration)
    db.execute(f"CREATE TABLE events ({COLUMNS}) USING bifang")
    for step in (f"COPY events FROM '{base}' (FORMAT parquet)", "SELECT bifang.flush('events')", "ANALYZE events"):
        db.execute(step)
    batches = csv_batches(added)
    duck = DuckDB({"events": [base, added]})
    right = {name: duck.run(query) for name, query in QUERIES.items()}
    duck.close()
    ours = watch_lake(db, batches, rate, right)

    reader, writer = MergeTree(), MergeTree()
    writer.db.query(f"CREATE TABLE events ({CLICKHOUSE_COLUMNS}) ENGINE = MergeTree ORDER BY ts")
    writer.db.query(f"INSERT INTO events SELECT * FROM file('{base}', Parquet)")
    writer.db.query("OPTIMIZE TABLE events FINAL")
    theirs = watch("ClickHouse", reader, writer.add, batches, rate)
    for name, query in QUERIES.items():
        if not roughly_agree(reader.run(query), right[name]):
            sys.exit(f"DIFFERENT: ClickHouse's answer to {name}")
    writer.close()
    reader.close()
    print(f"relative to ClickHouse under the load: median {ours[0] / theirs[0]:.2f}, worst {ours[1] / theirs[1]:.2f}")


# ---- inserts ----


def insert_batches(db: Connection, rows: int) -> None:
    for first in range(0, rows, BATCH_ROWS):
        db.execute(f"INSERT INTO events SELECT * FROM source WHERE id >= {first} AND id < {first + BATCH_ROWS}")


def inserts(db: Connection) -> None:
    """Two sessions with a table each take short turns, so that both meet the same noise of the machine."""
    rows = size("INSERT_ROWS", 1_000_000) // INSERT_TURNS
    parquet = write_events("inserts", 0, rows)
    create_source(db, parquet)
    ways = {
        "COPY in batches": (rows, partial(copy_batches, batches=csv_batches(parquet))),
        "INSERT in batches": (rows, partial(insert_batches, rows=rows)),
        "INSERT of one row": (rows // 15, partial(commit_singly, rows=rows // 15)),
    }
    writers = [session(f"-c synchronous_commit=off -c client_min_messages=warning -c bifang.log_cache={value}") for value in ("on", "off")]
    for i, writer in enumerate(writers):
        writer.db.execute(f"CREATE SCHEMA writer{i}; SET search_path = writer{i}, public")
    print("Microseconds a row with bifang.log_cache on and off, with worker 'off' and synchronous_commit off.")
    print(f"  {'':{WIDTH}}{'on':>9}{'off':>8}{'ratio':>7}")
    for name, (count, write) in ways.items():
        for writer in writers:
            create_unmaintained(writer.db)
        turns = [[seconds(partial(write, writer.db)) for writer in writers] for _ in range(INSERT_TURNS)]
        on, off = (sum(times) / count / INSERT_TURNS for times in zip(*turns, strict=True))
        print(f"  {name:{WIDTH}}{on * 1e6:9.2f}{off * 1e6:8.2f}{on / off:7.2f}")


def main() -> None:
    pin_to_cores()
    db = connect("postgres", "-c client_min_messages=warning")
    db.execute("CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw")
    {"log": log, "busy": busy, "inserts": inserts}[PART](db)


main()
