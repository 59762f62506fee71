#!/usr/bin/env python3
"""The measurements of store.sh, as the tables of docs/benchmarks.md. SHOW_REQUESTS=1 lists our requests.

Cold is the first query of a new session or process that has cached nothing of the table. Warm is the same query again. Starting the
engine and loading its extensions is not timed.
"""
import contextlib
import json
import math
import os
import re
import shutil
import statistics
import subprocess
import sys
import time
import uuid
from pathlib import Path
from typing import NamedTuple

import engines
import psycopg2
import pyarrow.parquet as pq
from store_server import Store, round_trips

DATA = Path(os.environ["DATA"])
TABLES = json.loads((DATA / "tables.json").read_text())
RUNS = int(os.environ.get("RUNS", "5"))
PEERS = {"DuckDB": "duckdb", "Polars": "polars", "ClickHouse": "clickhouse"}
ORDER_KEY = 100003
QUERIES = {
    "4 files": ("small", "SELECT sum(c3) FROM {}"),
    "Q1": ("lineitem", """SELECT l_returnflag, l_linestatus, sum(l_quantity) AS a, sum(l_extendedprice) AS b,
        sum(l_extendedprice * (1 - l_discount)) AS c, sum(l_extendedprice * (1 - l_discount) * (1 + l_tax)) AS d, avg(l_quantity) AS e,
        avg(l_extendedprice) AS f, avg(l_discount) AS g, count(*) AS h FROM {} WHERE l_shipdate <= DATE '1998-09-02'
        GROUP BY l_returnflag, l_linestatus ORDER BY l_returnflag, l_linestatus"""),
    "Q6": ("lineitem", """SELECT sum(l_extendedprice * l_discount) FROM {} WHERE l_shipdate >= DATE '1994-01-01'
        AND l_shipdate < DATE '1995-01-01' AND l_discount BETWEEN 0.05 AND 0.07 AND l_quantity < 24"""),
    "look-up": ("lineitem", f"SELECT l_linenumber, l_partkey, l_quantity, l_extendedprice FROM {{}} WHERE l_orderkey = {ORDER_KEY} ORDER BY 1"),
}
store = Store(DATA, 0.030)
missed = []


class Run(NamedTuple):
    rows: list
    seconds: float
    requests: list


def expect(what, value, most):
    if value > most:
        missed.append(f"{what} is {value:.3g}, and should be at most {most:.3g}")


@contextlib.contextmanager
def session():
    with contextlib.closing(psycopg2.connect(dbname="postgres")) as connection:
        connection.autocommit = True
        yield connection.cursor()


def declare(options, location):
    """Every call has a secret of its own, so that no cache has anything for it. Returns the foreign table."""
    name = "s" + uuid.uuid4().hex
    with session() as cursor:
        cursor.execute(f"CREATE EXTENSION IF NOT EXISTS bifang_fdw; CREATE SCHEMA {name}; "
                       f"CREATE SERVER {name} FOREIGN DATA WRAPPER bifang_fdw OPTIONS (s3_endpoint '{store.url}', {options}); "
                       f"CREATE USER MAPPING FOR CURRENT_USER SERVER {name} OPTIONS (s3_access_key_id 'k', s3_secret_access_key 'import'); "
                       f"IMPORT FOREIGN SCHEMA x FROM SERVER {name} INTO {name} OPTIONS ({location}); "
                       f"ALTER USER MAPPING FOR CURRENT_USER SERVER {name} OPTIONS (SET s3_secret_access_key '{name}'); "
                       f"SELECT oid::regclass FROM pg_class WHERE relnamespace = '{name}'::regnamespace")
        return cursor.fetchone()[0]


def run_ours(table, query, on_disk=False):
    """The cold run, and two warm ones."""
    location = f"location '{TABLES[table]}'"
    if on_disk:
        location = f"location '{DATA}/{TABLES[table].removeprefix('s3://')}', location_map 's3://bench={DATA}/bench'"
    name, runs = declare("format 'iceberg'", location), []
    with session() as cursor:
        for _ in range(3):
            store.take_requests()
            start = time.perf_counter()
            cursor.execute(query.format(name))
            runs.append(Run([[str(v) for v in row] for row in cursor.fetchall()], time.perf_counter() - start, store.take_requests()))
    return runs


def run_peer(engine, table, query):
    command, runs = [sys.executable, engines.__file__, engine, store.url, TABLES[table], query, query], []
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, cwd=DATA) as process:
        for _ in range(2):
            store.take_requests()
            print(file=process.stdin, flush=True)
            answer = json.loads(process.stdout.readline())
            runs.append(Run(answer["rows"], answer["seconds"], store.take_requests()))
    return runs


def same_rows(ours, theirs):
    """Engines round averages and products of decimals differently."""
    def same(a, b):
        return a == b or math.isclose(float(a), float(b), rel_tol=1e-4, abs_tol=0.01)

    return len(ours) == len(theirs) > 0 and all(same(a, b) for x, y in zip(ours, theirs, strict=True) for a, b in zip(x, y, strict=True))


def run_all(name):
    table, query = QUERIES[name]
    runs = {"bifang": run_ours(table, query)} | {peer: run_peer(engine, table, query) for peer, engine in PEERS.items()}
    for engine, (cold, *_) in runs.items():
        assert same_rows(runs["bifang"][1].rows, cold.rows), f"{name}: {engine} gives {cold.rows}"
    return runs


def bytes_needed(name):
    """The current metadata, and of the row groups that their statistics admit, the footer and the query's columns."""
    table, query = QUERIES[name]
    metadata = DATA / TABLES[table].removeprefix("s3://")
    manifest_list = DATA / json.loads(metadata.read_text())["snapshots"][-1]["manifest-list"].removeprefix("s3://")
    total = sum(file.stat().st_size for file in (metadata, manifest_list, *metadata.parent.glob("*-m0.avro")))
    for file in (DATA / "bench" / table / "data").glob("*.parquet"):
        footer = pq.read_metadata(file)
        groups = [footer.row_group(i) for i in range(footer.num_row_groups)]
        groups = [g for g in groups if name != "look-up" or g.column(0).statistics.min <= ORDER_KEY <= g.column(0).statistics.max]
        chunks = [g.column(i) for g in groups for i in range(g.num_columns)]
        total += sum(c.total_compressed_size for c in chunks if re.search(rf"\b{c.path_in_schema}\b", query))
        total += footer.serialized_size + 8 if groups else 0
    return total


def counts():
    print("| query | engine | round trips | requests | bytes / needed | requests, warm |\n|---|---|--:|--:|--:|--:|")
    for name in QUERIES:
        runs, needed = run_all(name), bytes_needed(name)
        for engine, (cold, warm, *_) in runs.items():
            share = sum(r.size for r in cold.requests) / needed
            print(f"| {name} | {engine} | {round_trips(cold.requests)} | {len(cold.requests)} | {share:.2f} | {len(warm.requests)} |", flush=True)
        cold, warm, _ = runs.pop("bifang")
        if os.environ.get("SHOW_REQUESTS"):
            first = min(r.start for r in cold.requests)
            print(*(f"{1000 * (r.start - first):6.0f} ms {r.size:9} {r.line}" for r in sorted(cold.requests + warm.requests)), sep="\n")
        expect(f"{name}: the number of round trips", round_trips(cold.requests), 5)
        expect(f"{name}: the number of requests", len(cold.requests), min(len(r[0].requests) for r in runs.values()))
        expect(f"{name}: the share of needed bytes", sum(r.size for r in cold.requests) / needed, 1.2)
        expect(f"{name}: the number of warm requests", len(warm.requests), 0)


def times():
    print(f"Milliseconds, medians of {RUNS} runs in turns\n")
    print(f"| query | bifang, cold | {' | '.join(PEERS)} | cold / best other | bifang, warm | local disk | warm / local |\n|---|" + "--:|" * 8)
    for name in list(QUERIES)[1:]:
        rounds = [run_all(name) | {"local": run_ours(*QUERIES[name], on_disk=True)} for _ in range(RUNS)]
        cold = {engine: 1000 * statistics.median(r[engine][0].seconds for r in rounds) for engine in ("bifang", *PEERS)}
        warm, local = (1000 * statistics.median(run.seconds for r in rounds for run in r[engine][1:]) for engine in ("bifang", "local"))
        ratio = cold["bifang"] / min(cold[peer] for peer in PEERS)
        print(f"| {name} | {' | '.join(f'{ms:.0f}' for ms in cold.values())} | {ratio:.2f} | {warm:.1f} | {local:.1f} | {warm / local:.2f} |",
              flush=True)
        expect(f"{name}: the cold time over the best other's", ratio, 0.8)
        expect(f"{name}: the warm time over the local one", warm / local, 1.1)


def memory():
    wide, directory = DATA / "wide.parquet", DATA / "bench/wide/t"
    shutil.rmtree(directory.parent, ignore_errors=True)
    directory.mkdir(parents=True)
    for i in range(math.ceil(float(os.environ.get("SCAN_GB", "10")) * 1e9 / wide.stat().st_size)):
        (directory / f"{i}.parquet").hardlink_to(wide)
    name = declare("format 'parquet'", "location 's3://bench/wide'")
    with session() as cursor:
        cursor.execute("SELECT pg_backend_pid()")
        status = Path(f"/proc/{cursor.fetchone()[0]}/status")
        store.take_requests()
        start = time.perf_counter()
        cursor.execute(f"SELECT {', '.join(f'sum(c{n})' for n in range(8))} FROM {name}")
        seconds, peak = time.perf_counter() - start, int(re.search(r"VmHWM:\s*(\d+)", status.read_text())[1]) * 1024 / 1e6
    print(f"A scan of {sum(r.size for r in store.take_requests()) / 1e9:.1f} GB took {seconds:.0f} s. The backend's peak resident memory was {peak:.0f} MB.")
    expect("the peak memory in MB", peak, 300)


for part in sys.argv[1:]:
    {"counts": counts, "times": times, "memory": memory}[part]()
    print()
for line in missed:
    print(f"MISSED {line}")
sys.exit(len(missed) > 0)
