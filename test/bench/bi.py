#!/usr/bin/env python3
"""Times the queries of BI tools beside DuckDB and ClickHouse, with tuned and with stock settings.

    bi.py DIRECTORY [--runs N] [--only WORKLOAD[:N,N] ...] [--settings tuned,stock] [--cpu]

Run by bi.sh, whose server has the databases `tuned` and `stock` over the Parquet files in DIRECTORY. Every engine has two
cores. A first run is not timed; a peer whose numbers then differ from ours is marked and does not count.
"""

import argparse
import csv
import json
import math
import os
import statistics
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import duckdb
import psycopg
from chdb import session

import scans

CORES = 2
REPEAT_MS_MAX = 600
Run = Callable[[str], list[Any]]
Clock = Callable[[], float]


def workloads(directory: Path) -> dict[str, tuple[str, list[str]]]:
    """By name, the search_path and the queries."""

    def lines(name: str) -> list[str]:
        return [line.rstrip(";") for line in Path(__file__).with_name(name).read_text().splitlines()]

    return {
        "web": ("public", lines("bi_web.sql")),
        "star": ("public", lines("bi_star.sql")),
        "star-heap": ("heap, public", lines("bi_star.sql")),
        "tpch": ("public", [text.strip().rstrip(";") for _, text in json.loads((directory / "queries.json").read_text())]),
        "scans": ("public", [query.format(table) for table, queries in scans.TABLES.items() for query in queries.values()]),
    }


def peers(directory: Path) -> dict[str, Run]:
    duck = duckdb.connect(config={"threads": CORES, "autoinstall_known_extensions": False})
    click = session.Session()
    click.query(f"SET max_threads = {CORES}, session_timezone = 'UTC', join_use_nulls = 1, max_execution_time = 20")
    # The server's predicate cache is off too: both would remember where a condition found nothing.
    click.query("SET use_query_condition_cache = 0")
    for path in directory.glob("*.parquet"):
        duck.execute(f"CREATE VIEW {path.stem} AS FROM '{path}'")
        click.query(f"CREATE VIEW {path.stem} AS SELECT * FROM file('{path}', Parquet)")

    def clickhouse(query: str) -> list[Any]:
        query = query.replace("split_part(referer, '/', 3)", "splitByChar('/', assumeNotNull(referer))[3]")
        query = query.replace("percentile_cont(0.95) WITHIN GROUP (ORDER BY load_ms)", "quantileExactInclusive(0.95)(load_ms)")
        return list(csv.reader(click.query(query, "CSV").bytes().decode().splitlines()))

    return {"DuckDB": lambda query: duck.execute(query).fetchall(), "chdb": clickhouse}


def numbers(rows: list[Any]) -> list[float]:
    """Engines order texts and ties each in their own way, so the sum of each numeric column stands for the answer."""
    sums = [float(len(rows))]
    for column in zip(*rows, strict=True):
        try:
            sums.append(sum(float(value) for value in column))
        except (TypeError, ValueError):
            continue
    return sums


def agrees(a: list[float], b: list[float]) -> bool:
    return len(a) == len(b) and all(math.isclose(x, y, rel_tol=1e-4) for x, y in zip(a, b, strict=True))


def cpu_seconds(pid: int) -> float:
    """Of a backend with all its threads, and of the postmaster's children that have ended, as parallel workers do."""

    def stat(process: int | str) -> list[str]:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()

    return time.clock_gettime((~pid << 3) | 2) + sum(map(int, stat(stat(pid)[1])[13:15])) / os.sysconf("SC_CLK_TCK")


def medians_ms(engines: dict[str, tuple[Run, Clock]], query: str, runs: int) -> dict[str, float]:
    """The engines take turns, since the speed of a shared machine drifts. A slow one has fewer turns."""
    times: dict[str, list[float]] = {name: [] for name in engines}
    for _ in range(runs):
        for name, (run, clock) in engines.items():
            if sum(times[name]) < REPEAT_MS_MAX:
                began = clock()
                run(query)
                times[name].append((clock() - began) * 1000)
    return {name: statistics.median(ms) for name, ms in times.items()}


def measure(query: str, ours: dict[str, psycopg.Connection[Any]], others: dict[str, Run], o: argparse.Namespace) -> dict[str, float]:
    """Milliseconds by engine. A query of ours that runs into its timeout counts with that time."""
    engines: dict[str, tuple[Run, Clock]] = {}
    ms, answer = {}, None
    for name, db in ours.items():
        try:
            answer = numbers(db.execute(query).fetchall())
            clock = (lambda db=db: cpu_seconds(db.info.backend_pid)) if o.cpu else time.perf_counter
            engines[name] = (lambda q, db=db: db.execute(q).fetchall(), clock)
        except psycopg.errors.QueryCanceled:
            ms[name] = o.timeout * 1000
    for name, run in others.items():
        try:
            theirs = numbers(run(query))
        except RuntimeError as error:
            print(f"{name}: {str(error)[:100]}", file=sys.stderr)
            continue
        if answer is None or agrees(theirs, answer):
            engines[name] = (run, time.process_time if o.cpu else time.perf_counter)
    return ms | medians_ms(engines, query, o.runs)


def mean_and_worst(ratios: dict[int, float]) -> str:
    worst = max(ratios, key=ratios.__getitem__)
    return f"{statistics.geometric_mean(ratios.values()):.2f}, {ratios[worst]:.1f} ({worst})"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser()
    parser.add_argument("directory", type=Path)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--timeout", type=int, default=20)
    parser.add_argument("--only", nargs="*", default=[])
    parser.add_argument("--settings", default="tuned,stock")
    parser.add_argument("--peers", default="DuckDB,chdb")
    parser.add_argument("--cpu", action="store_true", help="CPU time, for a busy machine")
    return parser.parse_args()


def main() -> None:
    o = arguments()
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:CORES])
    only = dict(name.partition(":")[::2] for name in o.only)
    ours = {name: psycopg.connect(dbname=name, autocommit=True, prepare_threshold=None) for name in o.settings.split(",")}
    others = {name: run for name, run in peers(o.directory).items() if name in o.peers.split(",")}
    summary = ["| workload | " + " | ".join(f"{name}: mean, worst (query)" for name in ours) + " |", "|---|" + "--:|" * len(ours)]
    for workload, (search_path, queries) in workloads(o.directory).items():
        if only and workload not in only:
            continue
        ratios: dict[str, dict[int, float]] = {name: {} for name in ours}
        for db in ours.values():
            os.sched_setaffinity(db.info.backend_pid, os.sched_getaffinity(0))
            db.execute(f"SET search_path = {search_path}; SET statement_timeout = '{o.timeout}s'")
        for number, query in enumerate(queries, 1):
            if only.get(workload) and str(number) not in only[workload].split(","):
                continue
            ms = measure(query, ours, others, o)
            best = min((ms[name] for name in others if name in ms), default=None)
            if best is None:
                sys.exit(f"no peer agrees with us on {workload} {number}")
            for name in ours:
                ratios[name][number] = ms[name] / best
            cells = [f"{name} {ms[name]:7.0f}" if name in ms else f"{name} differs" for name in [*ours, *others]]
            print(f"{workload} {number:2}", *cells, *(f"{r[number]:6.2f}" for r in ratios.values()), sep="  ", flush=True)
        summary.append(f"| {workload} | " + " | ".join(map(mean_and_worst, ratios.values())) + " |")
    caption = f"{'CPU' if o.cpu else 'Wall-clock'} time over that of the fastest of: {', '.join(others)}"
    print("", caption, "", *summary, sep="\n")


if __name__ == "__main__":
    main()
