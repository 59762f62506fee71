#!/usr/bin/env python3
"""Times queries of lake tables beside engines that have the same rows in their own storage. Run by bi.sh.

repeated  The median of several runs after two that are not timed, beside DuckDB, ClickHouse and Hyper, and DuckDB on our Parquet files.
cores     The same on 16 cores, beside DuckDB. See bi_cores.py for how they are simulated.
first     With RELEASE=0.6: a run on files that no cache knows, beside that release.

All settings have their defaults, except that the caches of results are off. Our answers are compared with DuckDB's, and a difference
makes the exit status 1. A peer does not count for a query that it fails, or answers otherwise.
"""

import argparse
import os
import statistics
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path

import duckdb

from bi_answers import Answer, difference, roughly_agree
from bi_cores import Machine, median, report
from bi_engines import DuckDB, Engine, Files, Session, pin_to_cores
from bi_own_storage import Hyper, LoadedClickHouse, LoadedDuckDB
from bi_tables import Database
from bi_workloads import Choice, choices, mean_and_worst, names_among, new_parser

PARTS = ("repeated", "first", "cores")
PEERS = {"DuckDB": LoadedDuckDB, "ClickHouse": LoadedClickHouse, "Hyper": Hyper, "Parquet": DuckDB}
LABELS = {"Parquet": "DuckDB on Parquet", "fastest": "The fastest of the three"}
WARM_UPS = 2
CORES = 16
OLD_TIME = 1e9
Ratios = dict[str, dict[int, float]]


def timed(engine: Engine, query: str) -> float:
    began = time.perf_counter()
    engine.run(query)
    return (time.perf_counter() - began) * 1000


def check(choice: Choice, number: int, ours: Engine, files: Files, expected: Answer) -> list[str]:
    def run_collated(query: str) -> Answer:
        with closing(DuckDB(files, "en")) as collated:
            return collated.run(query)

    query = choice.queries[number]
    found = difference(query, choice.peer_queries[number], ours.run(query), expected, ours.run, run_collated)
    return [f"DIFFERENT {choice.label} {number}: {found[:400]}"] if found else []


def agrees(name: str, peer: Engine, query: str, expected: Answer) -> bool:
    """Ties under a LIMIT, and the order of texts, may change which rows come."""
    try:
        answer = peer.run(query)
    except (RuntimeError, duckdb.Error) as error:
        print(f"{name}: {str(error)[:100]}", file=sys.stderr)
        return False
    return roughly_agree(answer, expected) or ("LIMIT" in query.upper() and len(answer.rows) == len(expected.rows))


def repeated(choice: Choice, database: Database, o: argparse.Namespace, failures: list[str]) -> Ratios:
    path, files = choice.search_path(database), choice.files(database)
    ratios: Ratios = {name: {} for name in [*o.peers, "fastest"]}
    with ExitStack() as stack:
        judge = stack.enter_context(closing(DuckDB(files)))
        peers = {name: stack.enter_context(closing(PEERS[name](files))) for name in o.peers}
        ours = stack.enter_context(closing(Session(database.name, path, o.timeout)))
        for number, query in choice.queries.items():
            peer_query = choice.peer_queries[number]
            expected = judge.run(peer_query)
            failures += check(choice, number, ours, files, expected)
            runs = {"ours": (ours, query)} | {name: (peer, peer_query) for name, peer in peers.items() if agrees(name, peer, peer_query, expected)}
            turns = [{name: timed(*run) for name, run in runs.items()} for _ in range(WARM_UPS - 1 + o.runs)][WARM_UPS - 1 :]
            ms = {name: statistics.median(turn[name] for turn in turns) for name in runs}
            ms["fastest"] = min(ms[name] for name in runs if name not in ("ours", "Parquet"))
            for name in ratios.keys() & ms.keys():
                ratios[name][number] = ms["ours"] / ms[name]
            cells = [f"{name} {ms[name]:7.1f}" if name in ms else f"{name} differs" for name in ["ours", *peers]]
            print(f"{choice.label} {number:2}", *cells, f"{ratios['fastest'][number]:6.2f}", sep="  ", flush=True)
    return {LABELS.get(name, name): each for name, each in ratios.items()}


@contextmanager
def release_server() -> Iterator[Path]:
    """New connections go to the release's server meanwhile. Gives that server's directory."""
    before = {name: os.environ[name] for name in ("PGPORT", "PGHOST")}
    os.environ["PGPORT"], os.environ["PGHOST"], directory = os.environ["RELEASE_SERVER"].split(":")
    yield Path(directory)
    os.environ.update(before)


def first(choice: Choice, database: Database, o: argparse.Namespace, _: list[str]) -> Ratios:
    def first_run(session: Session, files: Files, query: str) -> float:
        """A file whose times were set is a new one for all caches."""
        for paths in files.values():
            for path in paths:
                os.utime(path, (OLD_TIME, OLD_TIME))
        return timed(session, query)

    if "RELEASE_SERVER" not in os.environ:
        return {}
    ratios = {}
    with ExitStack() as stack:

        def side(of: Database) -> tuple[Session, Files]:
            return stack.enter_context(closing(Session(of.name, choice.search_path(of), o.timeout))), choice.files(of)

        with release_server() as directory:
            theirs = side(Database(database.name, directory))
        sides = (side(database), theirs)
        for number, query in choice.queries.items():
            turns = [[first_run(*each, query) for each in sides] for _ in range(o.runs)]
            ours_ms, release_ms = map(statistics.median, zip(*turns, strict=True))
            ratios[number] = ours_ms / release_ms
            print(f"{choice.label} {number:2}  first run {ours_ms:7.1f}  release {release_ms:7.1f}  {ratios[number]:6.2f}", flush=True)
    return {f"Release {os.environ['RELEASE']}, first runs": ratios}


def cores(choice: Choice, database: Database, o: argparse.Namespace, failures: list[str]) -> Ratios:
    path, files, real_cores = choice.search_path(database), choice.files(database), os.sched_getaffinity(0)
    os.sched_setaffinity(0, o.all_cores)
    machine = Machine(CORES)
    ratios = {}
    with closing(machine), closing(LoadedDuckDB(files)) as peer, closing(machine.session(database, path, o.timeout)) as ours:
        peer.db.execute(f"SET threads = 1; SET threads = {CORES}")  # new threads take the process's cores
        for number, query in choice.queries.items():
            peer_query = choice.peer_queries[number]
            failures += check(choice, number, ours, files, peer.run(peer_query))
            ours.run(query)
            turns = [(machine.time(ours.pid, partial(ours.run, query)), machine.time(os.getpid(), partial(peer.run, peer_query))) for _ in range(o.runs)]
            ratios[number] = report(f"{choice.label} {number}", median([a for a, _ in turns]), median([b for _, b in turns]))
    os.sched_setaffinity(0, real_cores)
    return {f"DuckDB, {CORES} {'simulated ' if machine.simulated else ''}cores": ratios}


def main() -> None:
    parser = new_parser(__doc__, ["tpch", "web"], timeout=60)
    parser.set_defaults(storage=["lake"], all_cores=os.sched_getaffinity(0))
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--parts", type=lambda text: names_among(PARTS, text), default=PARTS, metavar=",".join(PARTS))
    parser.add_argument("--peers", type=lambda text: names_among(tuple(PEERS), text), default=list(PEERS), metavar=",".join(PEERS))
    o = parser.parse_args()
    pin_to_cores()
    database = Database("stock", o.directory)
    summary = ["| workload | against | mean, worst (query) |", "|---|---|--:|"]
    failures: list[str] = []
    for part in (each for each in (repeated, first, cores) if each.__name__ in o.parts):
        for choice in choices(o):
            summary += [f"| {choice.label} | {name} | {mean_and_worst(each)} |" for name, each in part(choice, database, o, failures).items() if each]
    print("", *failures, "Our time, over that of the second column", "", *summary, sep="\n")
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
