#!/usr/bin/env python3
"""Upserts, look-ups, scans and the size of the index of a primary key. keys.sh runs this.

    keys.py KEYS [PART ...]        size lookup scan batch single pyiceberg

The tables have four columns, and their keys were loaded in a scattered order. A batch replaces
9,000 random rows and adds 1,000. What is compared runs in turns, and each figure is a median.
Exits with 1 if a ratio misses its bar.
"""

import itertools
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg2

KEYS = int(sys.argv[1])
PARTS = sys.argv[2:] or ["size", "lookup", "scan", "batch", "single", "pyiceberg"]
BATCH = 10_000
ROUNDS = 5
SECONDS = 2
COLUMNS = "id bigint, account int, amount numeric(12,2), note text"
HEAP_UPSERT = "ON CONFLICT (id) DO UPDATE SET account = excluded.account, amount = excluded.amount, note = excluded.note"

db = psycopg2.connect(dbname="postgres", options="-c client_min_messages=warning")
db.autocommit = True
fresh_keys = itertools.count(int(time.time()) * 1000 * BATCH, BATCH)
missed: list[str] = []


def sql(query: str) -> Any:
    cursor = db.cursor()
    cursor.execute(query)
    return cursor.fetchone()[0] if cursor.description else None


def timed(work: Callable[[], Any]) -> float:
    start = time.perf_counter()
    work()
    return (time.perf_counter() - start) * 1000


def report(what: str, ours: float, other: float, unit: str, bar: float | None, at_least: bool = False) -> None:
    ratio = ours / other
    good = bar is None or (ratio >= bar if at_least else ratio <= bar)
    verdict = "" if bar is None else f"  {'>=' if at_least else '<='} {bar:g}  {'ok' if good else 'MISSED'}"
    print(f"{what:58} {ours:10.1f} {other:10.1f} {unit:3} {ratio:7.3f}{verdict}", flush=True)
    if not good:
        missed.append(what)


def in_turns(*measures: Callable[[], float]) -> list[float]:
    rounds = [[measure() for measure in measures] for _ in range(ROUNDS)]
    return [statistics.median(column) for column in zip(*rounds, strict=True)]


def row(key: str) -> str:
    return f"{key}, ({key} % 1000)::int, ({key} % 100000) / 100.0, 'order ' || md5({key}::text)"


def scattered(n: int) -> str:
    """Every key from 0 to n - 1. The factor is a prime."""
    return f"SELECT {row('k')} FROM (SELECT g * 15485863 % {n} AS k FROM generate_series(0, {n - 1}::bigint) g) x"


def index_bytes() -> float:
    return float(sql("SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r' AND relname ~ '^key_'"))


def load_lake(name: str, n: int) -> None:
    sql(f"CREATE FOREIGN TABLE {name} ({COLUMNS}) SERVER lake OPTIONS (on_conflict 'error')")
    sql(f"INSERT INTO {name} {scattered(n)}")
    sql(f"SELECT bifang.flush('{name}')")
    seconds = timed(lambda: sql(f"SELECT bifang.set_primary_key('{name}', 'id')")) / 1000
    print(f"set_primary_key of {n} rows: {seconds:.1f} s", flush=True)
    sql(f"ALTER FOREIGN TABLE {name} OPTIONS (SET on_conflict 'update')")
    # Files of a table with a key have smaller pages.
    sql(f"SELECT bifang.optimize('{name}', rewrite => 'all')")


def load() -> None:
    sql("CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw")
    sql(f"CREATE TABLE heap ({COLUMNS}); INSERT INTO heap {scattered(KEYS)}; ALTER TABLE heap ADD PRIMARY KEY (id)")
    sql("VACUUM ANALYZE heap")
    load_lake("lake", KEYS)
    if "size" in PARTS:
        heap = float(sql("SELECT pg_relation_size('heap_pkey')"))
        sql("VACUUM bifang.key_block")
        report("index size with the room of one rewrite, to the heap's", index_bytes() / 2**20, heap / 2**20, "MB", 1)
        sql("VACUUM FULL bifang.key_block")
        report("index size, to the heap's", index_bytes() / 2**20, heap / 2**20, "MB", 1)
    load_lake("tenth", KEYS // 10)
    sql("CHECKPOINT")


def rate(script: str, *options: str) -> Callable[[], float]:
    def run() -> float:
        command = ["pgbench", "-n", "-T", str(SECONDS), "-f", "/dev/stdin", *options, "postgres"]
        output = subprocess.run(command, input=script + "\n", text=True, capture_output=True, check=True).stdout
        return float(re.findall(r"tps = ([\d.]+)", output)[0])

    return run


def lookups(what: str, key: str, protocol: str) -> None:
    scripts = [f"\\set k {key}\nSELECT * FROM {table} WHERE id = :k" for table in ("lake", "heap")]
    ours, heap = in_turns(*(rate(script, "-M", protocol) for script in scripts))
    report(f"look-up {what}, {protocol} protocol, to the heap's", 1e6 / ours, 1e6 / heap, "us", 5)


def measure_lookups() -> None:
    for protocol in ("prepared", "simple"):
        lookups("in Parquet", f"random(0, {KEYS - 1})", protocol)
    first = next(fresh_keys)
    for table in ("lake", "heap"):
        sql(f"INSERT INTO {table} SELECT {row('g')} FROM generate_series({first}, {first + BATCH - 1}) g")
    lookups("in a live ledger", f"random({first}, {first + BATCH - 1})", "prepared")
    sql("SELECT bifang.roll('lake'), bifang.offload('lake')")
    lookups("in an offload file", f"random({first}, {first + BATCH - 1})", "prepared")
    sql("SELECT bifang.flush('lake')")


def measure_scans() -> None:
    def scan(table: str) -> Callable[[], float]:
        return lambda: timed(lambda: sql(f"SELECT sum(amount), max(id) FROM {table} WHERE account < 500"))

    before = sql("SELECT snapshot_id FROM bifang.refs('lake') WHERE name = 'main'")
    sql("DROP FOREIGN TABLE IF EXISTS clean")
    sql(f"CREATE FOREIGN TABLE clean ({COLUMNS}) SERVER lake OPTIONS (table 'lake', as_of_snapshot '{before}')")
    sql(f"INSERT INTO lake SELECT {row('g')} FROM generate_series(0, {KEYS - 1}::bigint, 100) g")
    for state in ("before", "after"):
        scan("lake")(), scan("clean")()
        changed, clean = in_turns(scan("lake"), scan("clean"))
        report(f"scan with 1 % changed, {state} the flush, to a clean one", changed, clean, "ms", 1.3)
        sql("SELECT bifang.flush('lake')")


def make_batch(n: int) -> None:
    first = next(fresh_keys)
    sql(f"""DROP TABLE IF EXISTS batch; CREATE TEMP TABLE batch ({COLUMNS});
        INSERT INTO batch SELECT k, 7, 1.5, 'changed ' || md5(random()::text) FROM (
            (SELECT DISTINCT floor(random() * {n})::bigint FROM generate_series(1, {BATCH}) LIMIT {BATCH * 9 // 10})
            UNION ALL SELECT generate_series({first}, {first + BATCH // 10 - 1})) x (k) ORDER BY random()""")


def batch(table: str, n: int, suffix: str = "") -> Callable[[], float]:
    def run() -> float:
        make_batch(n)
        return timed(lambda: sql(f"INSERT INTO {table} TABLE batch {suffix}"))

    return run


def measure_batches() -> float:
    measures = (batch("lake", KEYS), batch("heap", KEYS, HEAP_UPSERT), batch("tenth", KEYS // 10))
    in_turns(*measures)
    ours, heap, tenth = in_turns(*measures)
    report("batch of 10,000 upserts, to the heap's", ours, heap, "ms", 3)
    report("the same, to a table with a tenth of the keys", ours, tenth, "ms", 2)
    flush = timed(lambda: sql("SELECT bifang.flush('lake')")) / (2 * ROUNDS)
    report("the same with its share of a flush, to the heap's", ours + flush, heap, "ms", None)
    return ours


def measure_single_rows() -> None:
    insert = f"\\set k random(0, {KEYS - 1})\nINSERT INTO %s VALUES (:k, 7, 1.5, 'changed') %s"
    for clients in ("1", "4"):
        options = ("-M", "prepared", "-c", clients)
        ours, heap = in_turns(rate(insert % ("lake", ""), *options), rate(insert % ("heap", HEAP_UPSERT), *options))
        report(f"single-row upserts of {clients} client(s), to the heap's", ours, heap, "/s", 0.4, at_least=True)
        sql("SELECT bifang.flush('lake')")


def measure_pyiceberg(ours: float) -> None:
    """One upsert, because it takes minutes. Its table has our files' rows, written by PyIceberg."""
    import pyarrow as pa
    from pyiceberg.catalog.sql import SqlCatalog
    from pyiceberg.table import StaticTable

    source = StaticTable.from_metadata(sql("SELECT metadata_location FROM bifang.tables WHERE table_name = 'lake'"))
    rows = source.scan().to_arrow()
    make_batch(KEYS)
    cursor = db.cursor()
    cursor.execute("TABLE batch")
    changes = pa.Table.from_pylist([dict(zip(rows.column_names, r, strict=True)) for r in cursor], rows.schema)
    with tempfile.TemporaryDirectory() as directory:
        catalog = SqlCatalog("bench", uri=f"sqlite:///{Path(directory) / 'catalog.db'}", warehouse=f"file://{directory}")
        catalog.create_namespace("bench")
        table = catalog.create_table("bench.t", rows.schema)
        table.append(rows)
        del rows
        theirs = timed(lambda: table.upsert(changes, join_cols=["id"]))
    report("batch of 10,000 upserts, to PyIceberg's", ours, theirs, "ms", 0.1)


def main() -> None:
    if not sql("SELECT to_regclass('tenth') IS NOT NULL"):
        load()
    print(f"{KEYS} keys".ljust(58), "    bifang      other       ratio")
    if "lookup" in PARTS:
        measure_lookups()
    if "scan" in PARTS:
        measure_scans()
    ours = measure_batches() if {"batch", "pyiceberg"} & set(PARTS) else 0.0
    if "single" in PARTS:
        measure_single_rows()
    if "pyiceberg" in PARTS:
        measure_pyiceberg(ours)
    sys.exit(f"missed: {'; '.join(missed)}" if missed else 0)


main()
