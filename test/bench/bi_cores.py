#!/usr/bin/env python3
"""Times queries, a load and a compaction with 16 threads, beside DuckDB. Run by bi.sh.

A machine with 16 cores measures the wall-clock time. A smaller one simulates them: all threads of an engine are bound to one core,
and another core samples their states. A moment with k runnable threads counts as 1/k of its length. The simulation finds serial
phases and added work. It is blind to memory bandwidth and to contended cache lines, and a thread that spins counts as working.
"""

import argparse
import multiprocessing
import os
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass
from functools import partial
from multiprocessing.connection import Connection

import bi_data
from bi_answers import Answer, difference
from bi_engines import DuckDB, Files, Session
from bi_tables import Database, Schema
from bi_workloads import Choice, choices, mean_and_worst, names_among, new_parser

OURS = ["tpch", "web", "analyst"]
PARTS = ("queries", "writes")
SCAN = "SELECT * FROM hits"


@dataclass(frozen=True)
class Time:
    ms: float
    cpu_ms: float


def runnable(tasks: str, stats: dict[str, int]) -> int:
    """How many threads of a process run or wait for a core. `stats` keeps their open files."""
    count = 0
    for thread in os.listdir(tasks):
        with suppress(OSError):  # the thread has ended
            if thread not in stats:
                stats[thread] = os.open(f"{tasks}/{thread}/stat", os.O_RDONLY)
            count += os.pread(stats[thread], 64, 0).rpartition(b") ")[2][:1] == b"R"
    return count


def sample(requests: Connection, core: int) -> None:
    """The sampler's process. From each process id until the next message, it adds up the simulated time."""
    os.sched_setaffinity(0, {core})
    while pid := requests.recv():
        stats: dict[str, int] = {}
        seconds, last = 0.0, time.perf_counter()
        while not requests.poll():
            count, now = runnable(f"/proc/{pid}/task", stats), time.perf_counter()
            seconds, last = seconds + (now - last) / max(count, 1), now
        requests.recv()
        requests.send(seconds)
        for file in stats.values():
            os.close(file)


class Machine:
    """Has `cores` cores, real or simulated."""

    def __init__(self, cores: int) -> None:
        real = sorted(os.sched_getaffinity(0))
        self.cores = cores
        self.simulated = len(real) < cores
        self.engine_cores = set(real[: 1 if self.simulated else cores])
        if self.simulated:
            self.requests, theirs = multiprocessing.Pipe()
            multiprocessing.Process(target=sample, args=(theirs, real[-1]), daemon=True).start()
        os.sched_setaffinity(0, self.engine_cores)

    def close(self) -> None:
        if self.simulated:
            self.requests.send(None)

    def time(self, pid: int, work: Callable[[], object]) -> Time:
        cpu_clock = (~pid << 3) | 2
        if self.simulated:
            self.requests.send(pid)
        began, cpu_began = time.perf_counter(), time.clock_gettime(cpu_clock)
        work()
        seconds, cpu_seconds = time.perf_counter() - began, time.clock_gettime(cpu_clock) - cpu_began
        if self.simulated:
            self.requests.send(None)
            seconds = self.requests.recv()
        return Time(seconds * 1000, cpu_seconds * 1000)

    def session(self, database: Database, path: str, timeout: float) -> Session:
        limits = f"-c max_parallel_workers_per_gather={self.cores - 1} -c max_parallel_workers={self.cores}"
        limits += f" -c max_parallel_maintenance_workers={self.cores - 1}"
        return Session(database.name, path, timeout, f"{limits} -c bifang.cores={self.cores}")

    def duckdb(self, files: Files) -> DuckDB:
        peer = DuckDB(files)
        peer.db.execute(f"SET threads = {self.cores}")
        return peer


def median(times: list[Time]) -> Time:
    return Time(statistics.median(each.ms for each in times), statistics.median(each.cpu_ms for each in times))


def report(label: str, ours: Time, theirs: Time) -> float:
    cells = [f"{name} {each.ms:7.1f} ms, {each.cpu_ms / each.ms:4.1f} cores" for name, each in (("ours", ours), ("DuckDB", theirs))]
    print(f"{label:12}", *cells, f"{ours.ms / theirs.ms:5.2f}", sep="   ", flush=True)
    return ours.ms / theirs.ms


def measure_queries(machine: Machine, choice: Choice, database: Database, o: argparse.Namespace, failures: list[str]) -> dict[int, float]:
    path, files = choice.search_path(database), choice.files(database)
    ratios = {}

    def run_collated(query: str) -> Answer:
        with closing(DuckDB(files, "en" if database.name == "stock" else "")) as collated:
            return collated.run(query)

    with closing(machine.duckdb(files)) as peer:
        for number, query in choice.queries.items():
            peer_query = choice.peer_queries[number]
            with closing(machine.session(database, path, o.timeout)) as ours:
                if found := difference(query, peer_query, ours.run(query), peer.run(peer_query), ours.run, run_collated):
                    failures.append(f"DIFFERENT {choice.label} {number}: {found[:400]}")
                turns = [(machine.time(ours.pid, partial(ours.run, query)), machine.time(os.getpid(), partial(peer.run, peer_query)))
                    for _ in range(o.runs)]
            ratios[number] = report(f"{choice.label} {number}", median([a for a, _ in turns]), median([b for _, b in turns]))
    return ratios


def measure_writes(machine: Machine, database: Database, o: argparse.Namespace) -> dict[str, float]:
    """DuckDB writes the same rows as Parquet with zstd. The compaction rewrites all files, each of which has deleted rows."""
    source = database.prepare(Schema("hits", "duckdb"))
    target = bi_data.BUILD / "cores.parquet"
    with closing(machine.session(database, str(source), o.timeout)) as ours, closing(machine.duckdb(database.files(source))) as peer:
        ours.db.execute("""DROP SCHEMA IF EXISTS written CASCADE; CREATE SCHEMA written;
            CREATE TABLE written.hits (LIKE hits) USING bifang""")
        load = machine.time(ours.pid, partial(ours.db.execute, f"INSERT INTO written.hits {SCAN}"))
        ours.db.execute("SELECT bifang.flush('written.hits')")
        ours.db.execute("DELETE FROM written.hits WHERE refresh = 1")
        ours.db.execute("SELECT bifang.flush('written.hits')")
        compaction = machine.time(ours.pid, partial(ours.db.execute, "SELECT bifang.optimize('written.hits', rewrite => 'all')"))
        ours.db.execute("DROP SCHEMA written CASCADE")
        copy = machine.time(os.getpid(), partial(peer.db.execute, f"COPY ({SCAN}) TO '{target}' (COMPRESSION zstd)"))
    target.unlink()
    return {name: report(name, each, copy) for name, each in (("load", load), ("compaction", compaction))}


def main() -> None:
    parser = new_parser(__doc__, OURS, timeout=60)
    parser.set_defaults(settings=["stock"])
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--cores", type=int, default=16)
    parser.add_argument("--parts", type=lambda text: names_among(PARTS, text), default=PARTS, metavar=",".join(PARTS))
    o = parser.parse_args()
    machine = Machine(o.cores)
    summary = ["| work | settings | mean, worst (query) |", "|---|---|--:|"]
    failures: list[str] = []
    for database in (Database(name, o.directory) for name in o.settings):
        for choice in choices(o) if "queries" in o.parts else ():
            summary.append(f"| {choice.label} | {database.name} | {mean_and_worst(measure_queries(machine, choice, database, o, failures))} |")
        if "writes" in o.parts:
            summary += [f"| {name} | {database.name} | {ratio:.2f} |" for name, ratio in measure_writes(machine, database, o).items()]
    print("", *failures, f"Time on {o.cores} {'simulated ' if machine.simulated else ''}cores, over DuckDB's", "", *summary, sep="\n")
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
