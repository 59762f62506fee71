#!/usr/bin/env python3
"""Times the queries of BI tools and analysts, with tuned and with stock settings. Run by bi.sh.

A query's ratio is our time over that of the faster of DuckDB and ClickHouse, which read the same Parquet files. For the
workloads dashboard-*, it is over the time on a plain lake table. Each query has sessions of its own, and a first run
that is not timed unless it is slow. Our answers are compared with DuckDB's; a difference or an error is printed, and makes
the exit status 1. ClickHouse does not count for a query where its answer differs.
"""

import argparse
import statistics
import sys
import time
from contextlib import ExitStack, closing

import duckdb
import psycopg

from bi_answers import Answer, difference, roughly_agree
from bi_engines import CLIENTS_MAX, CORES, ClickHouse, Clients, DuckDB, Engine, Session, pin_to_cores
from bi_tables import Database
from bi_workloads import BOTH, WORKLOADS, Choice, choices, mean_and_worst, names_among, new_parser

REPEAT_MS_MAX = 600
WARM_UP_MS_MAX = 2000
VECTORS_OFF = " ".join(f"-c bifang.vector_{name}=off" for name in ("aggregates", "joins", "filters"))


class Trial:
    """Measures the queries of one workload on one storage."""

    def __init__(self, choice: Choice, databases: list[Database], o: argparse.Namespace) -> None:
        self.choice = choice
        self.o = o
        self.paths = {database.name: choice.search_path(database) for database in databases}
        self.plain_path = choice.search_path(databases[0], overlay=False)
        self.files = choice.files(databases[0])
        self.duckdb = DuckDB(self.files)
        self.peers: dict[str, Engine] = {}
        self.failures: list[str] = []
        if o.clients:
            self.against = f"{CORES} clients"
        elif o.vectors_off:
            self.against = "vectors off"
        elif not choice.workload.peers:
            self.against = "plain table"
        else:
            names = [name for name in choice.workload.peers if name in o.peers] or ["DuckDB"]
            self.peers = {name: self.duckdb if name == "DuckDB" else ClickHouse(self.files) for name in names}
            self.against = ", ".join(names)

    def close(self) -> None:
        for engine in {self.duckdb, *self.peers.values()}:
            engine.close()

    def sessions(self, database: str) -> dict[str, Engine]:
        """Ours, and the one that it is compared with unless the peers are."""
        path, timeout, other = self.paths[database], self.o.timeout, f"{database}, {self.against}"
        if self.o.clients:
            return {database: Clients(CLIENTS_MAX, database, path, timeout), other: Clients(CORES, database, path, timeout)}
        found: dict[str, Engine] = {database: Session(database, path, timeout)}
        if self.o.vectors_off:
            found[other] = Session(database, path, timeout, VECTORS_OFF)
        elif not self.peers:
            found[other] = Session(database, self.plain_path, timeout)
        return found

    def timed(self, engine: Engine, query: str) -> tuple[Answer, float]:
        clock = engine.cpu_seconds if self.o.cpu else time.perf_counter
        began = clock()
        answer = engine.run(query)
        return answer, (clock() - began) * 1000

    def fail(self, kind: str, number: int, name: str, text: str) -> None:
        self.failures.append(f"{kind} {self.choice.label} {number} ({name}): {text[:400]}")
        print(self.failures[-1], flush=True)

    def check(self, number: int, name: str, engine: Engine, answer: Answer, expected: Answer) -> None:
        def run_collated(query: str) -> Answer:
            with closing(DuckDB(self.files, "en" if name.startswith("stock") else "")) as collated:
                return collated.run(query)

        try:
            found = difference(self.choice.queries[number], self.choice.peer_queries[number], answer, expected, engine.run, run_collated)
        except (psycopg.Error, duckdb.Error) as error:
            found = f"perhaps only in ties, but the query that breaks them failed: {error}"
        if found:
            self.fail("DIFFERENT", number, name, found)

    def measure(self, number: int, ours: dict[str, Engine]) -> dict[str, float]:
        """Median milliseconds by engine. The engines take turns, since the speed of a shared machine drifts. A slow one has fewer turns."""
        query, peer_query = self.choice.queries[number], self.choice.peer_queries[number]
        expected = self.duckdb.run(peer_query)
        engines = ours | self.peers
        times: dict[str, list[float]] = {name: [] for name in engines}
        for turn in range(self.o.runs + 1):
            for name, engine in list(engines.items()):
                if sum(times[name]) >= REPEAT_MS_MAX or (turn == 0 and engine is self.duckdb):
                    continue
                try:
                    answer, ms = self.timed(engine, query if name in ours else peer_query)
                except psycopg.Error as error:
                    if not isinstance(error, psycopg.errors.QueryCanceled):
                        self.fail("ERROR", number, name, str(error))
                    times[name] = [self.o.timeout * 1000 * engine.runs]
                    del engines[name]
                    continue
                except RuntimeError as error:
                    print(f"{name}: {str(error)[:100]}", file=sys.stderr)
                    del engines[name]
                    continue
                if turn > 0 or (ms > WARM_UP_MS_MAX * engine.runs and name in ours):
                    times[name].append(ms)
                if turn == 0 and name in ours:
                    self.check(number, name, engine, answer, expected)
                elif turn == 0 and not roughly_agree(answer, expected):
                    del engines[name]
        return {name: statistics.median(ms) / (ours | self.peers)[name].runs for name, ms in times.items() if ms}

    def ratios(self, number: int) -> dict[str, float]:
        """By database; also prints the query's line."""
        with ExitStack() as stack:
            ours = {name: stack.enter_context(closing(engine)) for database in self.paths for name, engine in self.sessions(database).items()}
            ms = self.measure(number, ours)
        ratios = {}
        for database in self.paths:
            others = [ms[name] for name in self.peers or [f"{database}, {self.against}"] if name in ms]
            if others:
                ratios[database] = ms[database] / min(others)
        cells = [f"{name} {ms[name]:7.1f}" if name in ms else f"{name} differs" for name in ours | self.peers]
        cancelled = ["not finished"] if self.o.timeout * 1000 in ms.values() else []
        print(f"{self.choice.label} {number:2}", *cells, *(f"{ratio:6.2f}" for ratio in ratios.values()), *cancelled, sep="  ", flush=True)
        return ratios


def explain(choice: Choice, database: Database, o: argparse.Namespace) -> None:
    path = choice.search_path(database)
    for number, query in choice.queries.items():
        print(f"\n{choice.label} {number}, database {database.name}, search_path {path}")
        with closing(Session(database.name, path, o.timeout, VECTORS_OFF if o.vectors_off else "")) as session:
            for options in (o.explain, "COSTS"):
                try:
                    print(*(line for (line,) in session.run(f"EXPLAIN ({options}) {query}").rows), sep="\n", flush=True)
                except psycopg.errors.QueryCanceled:
                    print(f"Cancelled after {o.timeout:g} s. The plan:")
                    continue
                except psycopg.Error as error:
                    print(f"ERROR {choice.label} {number}: {error}")
                break


def arguments() -> argparse.Namespace:
    parser = new_parser(__doc__, list(WORKLOADS), timeout=20)
    parser.add_argument("--runs", type=int, default=5)
    parser.add_argument("--peers", type=lambda text: names_among(BOTH, text), default=BOTH, metavar=",".join(BOTH))
    parser.add_argument("--cpu", action="store_true", help="CPU time, for a busy machine")
    parser.add_argument("--explain", nargs="?", const="ANALYZE", metavar="OPTIONS", help="print our plans instead, with ANALYZE by default")
    against = parser.add_mutually_exclusive_group()
    against.add_argument("--vectors-off", action="store_true", help="compare with the same query without vectors")
    against.add_argument("--clients", action="store_true", help=f"compare the time per query (1 / throughput) of {CLIENTS_MAX} clients with that of {CORES}")
    o = parser.parse_args()
    if o.runs < 1 or (o.cpu and o.clients):
        parser.error("--runs must be positive" if o.runs < 1 else "--clients measures wall-clock time")
    return o


def main() -> None:
    o = arguments()
    pin_to_cores()
    databases = [Database(name, o.directory) for name in o.settings]
    if o.explain:
        for choice in choices(o):
            for database in databases:
                explain(choice, database, o)
        return
    summary = ["| workload | against | " + " | ".join(f"{name}: mean, worst (query)" for name in o.settings) + " |", "|---|---|" + "--:|" * len(databases)]
    failures = []
    for choice in choices(o):
        with closing(Trial(choice, databases, o)) as trial:
            ratios = {number: found for number in choice.queries if (found := trial.ratios(number))}
        cells = [mean_and_worst({number: each[name] for number, each in ratios.items()}) if ratios else "" for name in o.settings]
        summary.append(f"| {choice.label} | {trial.against} | {' | '.join(cells)} |")
        failures += trial.failures
    if failures:
        print("", *failures, sep="\n")
    what = "CPU time" if o.cpu else f"Wall-clock time per query of {CLIENTS_MAX} clients" if o.clients else "Wall-clock time"
    print("", f"{what}, over the least time of those in the second column", "", *summary, sep="\n")
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
