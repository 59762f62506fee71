#!/usr/bin/env python3
"""Times the queries of bi.py on ten times the rows, and notes the memory that they take. Run by bi.sh.

Memory is the growth of a backend's peak resident size. Larger files are encoded differently, so the growth of our time is judged
by that of DuckDB's. Exits with 1 if a workload's time grows more than 1.2 times as much, in the geometric mean.
"""

import re
import statistics
import sys
import time
from contextlib import closing, suppress
from pathlib import Path

import duckdb
import psycopg

from bi_engines import DuckDB, Engine, Session, pin_to_cores
from bi_tables import Database
from bi_workloads import Choice, choices, mean_and_worst, new_parser

SCALES = (1, 10)
EXCESS_MAX = 1.2
RUNS = 2


def status_mb(pid: int, field: str) -> float:
    return int(re.findall(rf"{field}:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1024


def least_ms(engine: Engine, query: str) -> float:
    times = []
    for _ in range(RUNS):
        began = time.perf_counter()
        engine.run(query)
        times.append((time.perf_counter() - began) * 1000)
    return min(times)


def measure(database: str, search_path: str, query: str, timeout: float) -> tuple[float, float]:
    """The milliseconds and the megabytes, in a session of its own."""
    with closing(Session(database, search_path, timeout)) as session:
        before = status_mb(session.pid, "VmRSS")
        try:
            ms = least_ms(session, query)
        except psycopg.errors.QueryCanceled:
            ms = timeout * 1000
        return ms, status_mb(session.pid, "VmHWM") - before


def duckdb_ms(choice: Choice, database: Database, scale: int) -> dict[int, float]:
    """By query, without those for which DuckDB has too little memory."""
    times = {}
    with closing(DuckDB(choice.files(database, scale))) as engine:
        for number in choice.queries:
            with suppress(duckdb.OutOfMemoryException):
                times[number] = least_ms(engine, choice.peer_queries[number])
    return times


def main() -> None:
    o = new_parser(__doc__, ["web", "star", "tpch", "analyst", "series"], timeout=60).parse_args()
    pin_to_cores()
    databases = [Database(name, o.directory) for name in o.settings]
    summary = [
        "| workload | settings | growth: mean, worst (query) | the same over DuckDB's growth | most MB, small tables | most MB, large tables |",
        "|---|---|--:|--:|--:|--:|",
    ]
    missed = False
    for choice in choices(o):
        peer_small, peer_large = (duckdb_ms(choice, databases[0], scale) for scale in SCALES)
        for database in databases:
            paths = [choice.search_path(database, scale) for scale in SCALES]
            growth, excess, memory = {}, {}, []
            for number, query in choice.queries.items():
                (small, small_mb), (large, large_mb) = (measure(database.name, path, query, o.timeout) for path in paths)
                growth[number] = large / small
                memory.append((small_mb, large_mb))
                peer = "DuckDB ran out of memory"
                if number in peer_large:
                    peer_growth = peer_large[number] / peer_small[number]
                    excess[number] = growth[number] / peer_growth
                    peer = f"DuckDB {peer_small[number]:6.0f} {peer_large[number]:6.0f} ms {peer_growth:5.1f}"
                print(f"{choice.label} {number:2} {database.name} {small:6.0f} {large:6.0f} ms {large / small:5.1f} {small_mb:5.0f} {large_mb:5.0f} MB",
                      peer, sep="  ", flush=True)
            missed |= statistics.geometric_mean(excess.values()) > EXCESS_MAX
            most = " | ".join(f"{max(column):.0f}" for column in zip(*memory, strict=True))
            summary.append(f"| {choice.label} | {database.name} | {mean_and_worst(growth)} | {mean_and_worst(excess)} | {most} |")
    print("", "Wall-clock time on ten times the rows, over that on the benchmark's", "", *summary, sep="\n")
    sys.exit(int(missed))


if __name__ == "__main__":
    main()
