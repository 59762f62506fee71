#!/usr/bin/env python3
"""Times the queries of bi.py on ten times the rows, and notes the memory that they take.

    bi_growth.py DIRECTORY [--only WORKLOAD[:N,N] ...] [--settings tuned,stock]

Run by bi.sh, whose schema `large` has the larger tables. Memory is the growth of a backend's peak resident size. Exits with 1
if a query takes more than 15 times as long. Such a query is also timed in DuckDB, since larger files are encoded differently.
"""

import argparse
import re
import statistics
import sys
import time
from pathlib import Path

import duckdb
import psycopg

from bi import CORES, workloads

GROWTH_MAX = 15
RUNS = 2
TIMEOUT_SECONDS = 60


def status_mb(pid: int, field: str) -> float:
    return int(re.findall(rf"{field}:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) / 1024


def measure(database: str, schema: str, query: str) -> tuple[float, float]:
    """The least milliseconds and the megabytes, in a session of its own."""
    options = f"-c search_path={schema} -c statement_timeout={TIMEOUT_SECONDS}s"
    with psycopg.connect(dbname=database, autocommit=True, prepare_threshold=None, options=options) as db:
        db.execute("SELECT count(*) FROM nation")
        before = status_mb(db.info.backend_pid, "VmRSS")
        times = []
        for _ in range(RUNS):
            began = time.perf_counter()
            try:
                db.execute(query)
            except psycopg.errors.QueryCanceled:
                times.append(TIMEOUT_SECONDS * 1000.0)
                break
            times.append((time.perf_counter() - began) * 1000)
        return min(times), status_mb(db.info.backend_pid, "VmHWM") - before


def duckdb_ms(directory: Path, query: str) -> float:
    db = duckdb.connect(config={"threads": CORES, "autoinstall_known_extensions": False})
    for path in directory.glob("*.parquet"):
        db.execute(f"CREATE VIEW {path.stem} AS FROM '{path}'")
    times = []
    for _ in range(RUNS):
        began = time.perf_counter()
        db.execute(query).fetchall()
        times.append((time.perf_counter() - began) * 1000)
    return min(times)


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("directory", type=Path)
    parser.add_argument("--only", nargs="*", default=["web", "star", "tpch"])
    parser.add_argument("--settings", default="tuned,stock")
    o = parser.parse_args()
    only = dict(name.partition(":")[::2] for name in o.only)
    summary = ["| workload | settings | growth: mean, worst (query) | most MB, small tables | most MB, large tables |", "|---|---|--:|--:|--:|"]
    missed = False
    for workload, numbers in only.items():
        for database in o.settings.split(","):
            growth, memory = {}, []
            for number, query in enumerate(workloads(o.directory)[workload][1], 1):
                if numbers and str(number) not in numbers.split(","):
                    continue
                (small, small_mb), (large, large_mb) = (measure(database, schema, query) for schema in ("public", "large"))
                growth[number] = large / small
                memory.append((small_mb, large_mb))
                line = f"{workload} {number:2} {database} {small:6.0f} {large:6.0f} ms {large / small:5.1f} {small_mb:5.0f} {large_mb:5.0f} MB"
                if growth[number] > GROWTH_MAX:
                    peer = [duckdb_ms(Path(f"{o.directory}{suffix}"), query) for suffix in ("", "-10")]
                    line += f"  DuckDB {peer[0]:6.0f} {peer[1]:6.0f} ms {peer[1] / peer[0]:5.1f}"
                print(line, flush=True)
            worst = max(growth, key=growth.__getitem__)
            missed |= growth[worst] > GROWTH_MAX
            most = " | ".join(f"{max(column):.0f}" for column in zip(*memory, strict=True))
            summary.append(f"| {workload} | {database} | {statistics.geometric_mean(growth.values()):.1f}, {growth[worst]:.1f} ({worst}) | {most} |")
    print("", "Wall-clock time on ten times the rows, over that on the benchmark's", "", *summary, sep="\n")
    sys.exit(int(missed))


if __name__ == "__main__":
    main()
