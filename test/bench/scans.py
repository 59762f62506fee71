#!/usr/bin/env python3
"""Times queries on Parquet files with each engine in turn, and prints medians of wall time as a Markdown table.

The server (libpq's variables) has a foreign table named as each file, and its copy NAME_heap; the others read the file in this process.
All are held to the same number of cores. A first run of each is not timed: its answer has to be ours.
"""
import argparse
import csv
import json
import math
import os
import statistics
import sys
import time

import psycopg

QUERIES = {
    "count(*)": "SELECT count(*) FROM {}",
    "min, max": "SELECT min(l_orderkey) a, max(l_orderkey) b FROM {}",
    "sum(numeric)": "SELECT sum(l_quantity) FROM {}",
    "sum(bigint)": "SELECT sum(l_orderkey) FROM {}",
    "count of 1 %": "SELECT count(*) FROM {} WHERE l_shipdate >= date '1995-01-01' AND l_shipdate < date '1995-01-26'",
    "Q6": """SELECT sum(l_extendedprice * l_discount) FROM {} WHERE l_shipdate >= date '1994-01-01'
        AND l_shipdate < date '1995-01-01' AND l_discount BETWEEN 0.05 AND 0.07 AND l_quantity < 24""",
    "Q1": """SELECT l_returnflag, l_linestatus, sum(l_quantity) a, sum(l_extendedprice) b, sum(l_extendedprice * (1 - l_discount)) c,
        sum(l_extendedprice * (1 - l_discount) * (1 + l_tax)) d, avg(l_quantity) e, avg(l_extendedprice) f, avg(l_discount) g, count(*)
        FROM {} WHERE l_shipdate <= date '1998-09-02' GROUP BY l_returnflag, l_linestatus ORDER BY 1, 2""",
    "7 groups": "SELECT l_shipmode, count(*), sum(l_quantity) FROM {} GROUP BY l_shipmode ORDER BY 1",
    "10000 groups": "SELECT l_suppkey, count(*), sum(l_extendedprice) FROM {} GROUP BY l_suppkey ORDER BY 3 DESC LIMIT 5",
    "count(DISTINCT)": "SELECT count(DISTINCT l_partkey) FROM {}",
    "LIKE": "SELECT count(*) FROM {} WHERE l_comment LIKE '%furiously%'",
    "top 10": "SELECT l_orderkey, l_linenumber, l_extendedprice FROM {} ORDER BY l_extendedprice DESC, l_orderkey LIMIT 10",
    "one key": "SELECT l_orderkey, l_linenumber, l_comment FROM {} WHERE l_orderkey = 3000001",
}
EVENTS = {
    "events: sum": "SELECT sum(amount) FROM {}",
    "events: by kind": "SELECT kind, count(*), sum(amount) FROM {} GROUP BY kind ORDER BY 1",
    "events: last 12 hours": "SELECT count(*), sum(amount) FROM {} WHERE ts >= timestamp '2026-01-30 12:00:00'",
    "events: newest 10": "SELECT id, user_id FROM {} ORDER BY ts DESC LIMIT 10",
}
TABLES = {"lineitem": QUERIES, "events": EVENTS}


def postgres(table, cores):
    c = psycopg.connect(autocommit=True, prepare_threshold=None)
    c.execute(f"SET max_parallel_workers_per_gather = {cores - 1}")
    os.sched_setaffinity(c.info.backend_pid, os.sched_getaffinity(0))
    return lambda q: c.execute(q.format(table)).fetchall()


def duckdb(path, cores):
    import duckdb
    c = duckdb.connect(config={"threads": cores})
    return lambda q: c.execute(q.format(f"'{path}'")).fetchall()


def chdb(path, cores):
    from chdb import session
    s = session.Session()
    s.query(f"SET max_threads = {cores}, session_timezone = 'UTC'")
    return lambda q: list(csv.reader(s.query(q.format(f"file('{path}', Parquet)"), "CSV").bytes().decode().splitlines()))


def datafusion(path, cores):
    import datafusion
    config = datafusion.SessionConfig().with_target_partitions(cores).set("datafusion.execution.parquet.pushdown_filters", "true")
    c = datafusion.SessionContext(config)
    c.register_parquet("l", path)
    return lambda q: [list(row.values()) for row in c.sql(q.format("l")).to_pylist()]


def polars(path, cores):
    os.environ["POLARS_MAX_THREADS"] = str(cores)
    import polars
    c = polars.SQLContext(l=polars.scan_parquet(path))
    return lambda q: c.execute(q.format("l"), eager=True).rows()


PEERS = {"DuckDB": duckdb, "chdb": chdb, "DataFusion": datafusion, "Polars": polars}


def same_value(a, b):
    """Engines keep different numbers of digits of quotients and products."""
    try:
        return math.isclose(float(a), float(b), rel_tol=1e-7, abs_tol=1e-5)
    except ValueError:
        return a == b


def same(a, b):
    return len(a) == len(b) and all(all(map(same_value, x, y)) for x, y in zip(a, b))


def medians(engines, query, runs):
    """Of the engines that answer as we do."""
    answers = {name: run(query) for name, run in engines.items()}
    if answers.get("heap", answers["bifang"]) != answers["bifang"]:
        sys.exit(f"DIFFERENT from the heap: {query}")
    times = {name: [] for name in engines if same(answers[name], answers["bifang"])}
    for _ in range(runs):
        for name in times:
            began = time.perf_counter()
            engines[name](query)
            times[name].append((time.perf_counter() - began) * 1000)
    return {name: statistics.median(t) for name, t in times.items()}


def connect(table, o):
    engines = {"bifang": postgres(table, o.cores)}
    for name, engine in {"heap": lambda _, cores: postgres(f"{table}_heap", cores), **PEERS}.items():
        try:
            if name not in o.without.split(","):
                engines[name] = engine(f"{o.directory}/{table}.parquet", o.cores)
        except ImportError:
            print(f"SKIPPED: {name} is not installed")
    return engines


def report(o, ratios):
    """Line by line, while it measures."""
    yield f"\nMilliseconds on {o.cores} core(s), medians of {o.runs} runs in turns\n"
    for table, queries in TABLES.items():
        engines = connect(table, o)
        if queries is QUERIES:
            yield "| query | " + " | ".join(engines) + " | bifang / best other |\n|---|" + "--:|" * (len(engines) + 1)
        for name, query in queries.items():
            if o.only and name not in o.only.split(","):
                continue
            ms = medians(engines, query, o.runs)
            ratios[name] = ms["bifang"] / min((t for e, t in ms.items() if e != "bifang"), default=ms["bifang"])
            yield f"| {name} | " + " | ".join(f"{ms[e]:.1f}" if e in ms else "differs" for e in engines) + f" | {ratios[name]:.2f} |"
    yield f"\nGeometric mean {statistics.geometric_mean(ratios.values()):.2f}, worst {max(ratios.values()):.2f}\n"


def main():
    p = argparse.ArgumentParser()
    p.add_argument("directory")
    p.add_argument("results", help="a JSON file for report.py")
    p.add_argument("--cores", type=int, default=1)
    p.add_argument("--runs", type=int, default=5)
    p.add_argument("--only", default="")
    p.add_argument("--without", default="")
    o = p.parse_args()
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:o.cores])
    results = {"cores": o.cores, "ratios": {}, "table": ""}
    for line in report(o, results["ratios"]):
        print(line, flush=True)
        results["table"] += line + "\n"
    with open(o.results, "w") as f:
        json.dump(results, f)


if __name__ == "__main__":
    main()
