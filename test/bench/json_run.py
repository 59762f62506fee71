"""Times jsonb documents, with stock settings and without result caches. Run by json.sh. The parts are:

  columns  queries on members, against DuckDB on the same documents as nested Parquet columns
  text     the same with bifang.member_columns = off, against DuckDB's JSON functions on the text in Parquet
  load     COPY and a flush, small INSERTs and a flush, and the size of the files, against release 0.4
  whole    SELECT doc, against release 0.4

The engines take turns, after a first run that is not timed unless it is slow. A different answer or an error makes the exit status 1.
The part `load` writes the tables anew. The other parts use the tables that they find, whichever build wrote them.
"""

import argparse
import os
import statistics
import sys
import time
from collections import defaultdict
from contextlib import closing
from functools import partial
from itertools import islice
from pathlib import Path
from unittest.mock import patch

import psycopg

import json_data
from bi_answers import Answer, first_difference, sort_key
from bi_engines import DuckDB, Engine, Session, pin_to_cores
from bi_tables import Database
from bi_workloads import names_among
from json_queries import QUERIES

PARTS = ("columns", "text", "load", "whole")
# The rows of the summary: what each is compared with, and its targets for the mean and the worst ratio.
TARGETS = {
    "columns": ("DuckDB, nested columns", "1.5, 4"),
    "text": ("DuckDB, JSON functions", "1.0, 2"),
    "load": ("release 0.4", "1.5"),
    "size": ("release 0.4", "1.7"),
    "whole": ("release 0.4", "1.1"),
}
WHOLE = {"COPY": "COPY (SELECT doc FROM t) TO '/dev/null'", "hashes": "SELECT count(*), sum(jsonb_hash(doc)) FROM t"}
REPEAT_MS_MAX = 1500
WARM_UP_MS_MAX = 2000
LOAD_SECONDS_MAX = 3600
INSERT_ROWS = 100
INSERTS = 1000


class Server:
    def __init__(self, directory: Path, environment: dict[str, str]) -> None:
        self.environment = environment
        with patch.dict(os.environ, environment):
            Database("stock", directory)

    def session(self, schema: str, timeout: float = LOAD_SECONDS_MAX, options: str = "") -> closing[Session]:
        with patch.dict(os.environ, self.environment):
            return closing(Session("stock", schema, timeout, options))


class Trial:
    """Measures one kind of documents. Its table `t` is in a schema of its own, which has a comment once it is complete."""

    def __init__(self, kind: str, ours: Server, release: Server | None, o: argparse.Namespace) -> None:
        self.kind = kind
        self.o = o
        self.ours = ours
        self.servers = [ours, release] if release else [ours]
        self.schema = json_data.name_of(kind, o.rows)
        self.files = json_data.files_of(o.cache, kind, o.rows)
        self.ratios: dict[str, dict[str, float]] = defaultdict(dict)
        self.failures: list[str] = []

    def report(self, row: str, label: str, name: str, figures: list[float], unit: str = "ms") -> None:
        ours, theirs = figures
        self.ratios[row][f"{self.kind} {label}"] = ours / theirs
        cancelled = "  not finished" if ours == self.o.timeout * 1000 else ""
        print(f"{row:7} {self.kind:7} {label:>7} {name:22} {ours:9.1f} {theirs:9.1f} {unit} {ours / theirs:7.2f}{cancelled}", flush=True)

    def fail(self, text: str) -> None:
        self.failures.append(text[:400])
        print(self.failures[-1], flush=True)

    def timed(self, engine: Engine, statements: list[str]) -> tuple[Answer, float]:
        """The last answer, and the milliseconds of all statements."""
        clock = engine.cpu_seconds if self.o.cpu else time.perf_counter
        began = clock()
        answers = [answer_of(engine, statement) for statement in statements]
        return answers[-1], (clock() - began) * 1000

    def in_turns(self, what: str, runs: list[tuple[Engine, str]]) -> list[float]:
        """Median milliseconds of ours and the other. A slow one has fewer turns."""
        times: list[list[float]] = [[] for _ in runs]
        answers: dict[int, Answer] = {}
        for turn in range(self.o.runs + 1):
            for n, (engine, query) in enumerate(runs):
                if sum(times[n]) >= min(REPEAT_MS_MAX, self.o.timeout * 1000):
                    continue
                try:
                    answers[n], ms = self.timed(engine, [query])
                except psycopg.Error as error:
                    if not isinstance(error, psycopg.errors.QueryCanceled):
                        self.fail(f"ERROR {what}: {error}")
                    times[n] = [self.o.timeout * 1000]
                    continue
                if turn > 0 or ms > WARM_UP_MS_MAX:
                    times[n].append(ms)
        if len(answers) == len(runs) and (found := first_difference(*(sorted(answers[n].rows, key=sort_key) for n in range(len(runs))))):
            self.fail(f"DIFFERENT {what}: {found}")
        return [statistics.median(each) for each in times]

    def fill(self, server: Server, schema: str, statements: list[str]) -> tuple[float, float]:
        """Makes the table anew. Returns the milliseconds of the statements and a flush, and the files' megabytes."""
        with server.session(schema) as session:
            session.db.execute(f"DROP SCHEMA IF EXISTS {schema} CASCADE; CREATE SCHEMA {schema}")
            # The lake keeps the files of a dropped table for a while, so each table there has a new name.
            name = f"t_{time.time_ns()}"
            session.db.execute(f"CREATE FOREIGN TABLE {name} (doc jsonb) SERVER lake")
            session.db.execute(f"ALTER FOREIGN TABLE {name} RENAME TO t")
            _, ms = self.timed(session, [*statements, "SELECT bifang.flush('t')"])
            ((files,),) = session.run("SELECT array_agg(file) FROM bifang.files('t')").rows
            session.db.execute(f"COMMENT ON SCHEMA {schema} IS 'complete'")
        return ms, sum(os.path.getsize(file.removeprefix("file://")) for file in files) / 1e6

    def copy(self, server: Server) -> tuple[float, float]:
        return self.fill(server, self.schema, [f"COPY t FROM '{self.files.lines}'"])

    def prepare(self, servers: list[Server]) -> None:
        for server in servers:
            with server.session(self.schema) as session:
                comment = session.run(f"SELECT obj_description(to_regnamespace('{self.schema}'), 'pg_namespace')").rows
            if comment != [("complete",)]:
                print(f"loading {self.schema}", file=sys.stderr)
                self.copy(server)

    def load(self) -> None:
        with self.files.lines.open() as lines:
            batches = [list(islice(lines, INSERT_ROWS)) for _ in range(min(INSERTS, self.o.rows // INSERT_ROWS))]
        inserts = ["INSERT INTO t VALUES " + ", ".join(f"('{line.rstrip()}')" for line in batch) for batch in batches]
        for label, work in (("COPY", self.copy), ("INSERT", lambda server: self.fill(server, "inserts", inserts))):
            turns = [[work(server) for server in self.servers] for _ in range(self.o.loads)]
            self.report("load", label, "and flush", [statistics.median(turn[n][0] for turn in turns) for n in range(2)])
            self.report("size", label, "", [size for _, size in turns[-1]], "MB")

    def whole(self) -> None:
        self.prepare(self.servers)
        with self.servers[0].session(self.schema) as ours, self.servers[1].session(self.schema) as release:
            for label, query in WHOLE.items():
                self.report("whole", label, "", self.in_turns(f"whole {self.kind} {label}", [(ours, query), (release, query)]))

    def queries(self, part: str, numbers: list[int]) -> None:
        self.prepare([self.ours])
        file, options = (self.files.nested, "") if part == "columns" else (self.files.text, "-c bifang.member_columns=off")
        recent = json_data.FIRST_MS + self.o.rows * json_data.STEP_MS * 99 // 100
        with closing(DuckDB({"t": [str(file)]})) as duckdb:
            for number in numbers or range(1, len(QUERIES[self.kind]) + 1):
                query = QUERIES[self.kind][number - 1]
                texts = (query.ours, query.nested if part == "columns" else query.text)
                ours, theirs = (text.replace("{recent}", str(recent)).replace("{one}", str(self.o.rows // 3)) for text in texts)
                with self.ours.session(self.schema, self.o.timeout, f"{options} {self.o.options}") as session:
                    if session.db.info.server_version < query.version * 10000:
                        continue
                    if self.o.explain:
                        explain(session, f"{part} {self.kind} {number}", ours)
                    else:
                        self.report(part, str(number), query.name, self.in_turns(f"{part} {self.kind} {number}", [(session, ours), (duckdb, theirs)]))


def answer_of(engine: Engine, query: str) -> Answer:
    if isinstance(engine, Session) and not query.startswith("SELECT"):
        return Answer([], [(engine.db.execute(query).rowcount,)])
    return engine.run(query)


def explain(session: Session, title: str, query: str) -> None:
    print(f"\n{title}: {query}")
    try:
        plan = session.run(f"EXPLAIN (ANALYZE, VERBOSE) {query}")
    except psycopg.errors.QueryCanceled:
        plan = session.run(f"EXPLAIN (VERBOSE) {query}")
    print(*(line for (line,) in plan.rows), sep="\n", flush=True)


def selection(text: str) -> tuple[str, list[int]]:
    kind, _, listed = text.partition(":")
    numbers = [int(number) for number in listed.split(",") if number]
    if kind not in QUERIES or not all(1 <= number <= len(QUERIES[kind]) for number in numbers):
        raise argparse.ArgumentTypeError("choose from " + ", ".join(f"{name}:1 to {len(queries)}" for name, queries in QUERIES.items()))
    return kind, numbers


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--only", nargs="+", type=selection, default=[(kind, []) for kind in QUERIES], metavar="KIND[:N,N]", help=f"of {', '.join(QUERIES)}")
    add("--parts", type=partial(names_among, PARTS), default=PARTS, metavar=",".join(PARTS))
    add("--timeout", type=float, default=10, metavar="SECONDS", help="a query on members that is cancelled counts with this time")
    add("--runs", type=int, default=5, help="turns of a query")
    add("--loads", type=int, default=1, help="turns of a load")
    add("--reload", action="store_true", help="write our kept tables anew")
    add("--cpu", action="store_true", help="CPU time, for a busy machine")
    add("--explain", action="store_true", help="print our plans instead")
    add("--options", default="", metavar="'-c NAME=VALUE'", help="further settings for our queries on members")
    # json.sh passes these.
    add("--needs", action="store_true", help=argparse.SUPPRESS)
    for name, kind in (("--directory", Path), ("--release", str), ("--cache", Path), ("--rows", int)):
        add(name, type=kind, help=argparse.SUPPRESS)
    o = parser.parse_args()
    if min(o.runs, o.loads) < 1:
        parser.error("--runs and --loads must be positive")
    if o.explain:
        o.parts = [part for part in o.parts if part in ("columns", "text")]
    return o


def summarize(trials: list[Trial]) -> None:
    print("\n| work | against | mean | worst | targets | mean by kind |\n|---|---|--:|--:|--:|---|")
    for row, (against, targets) in TARGETS.items():
        ratios = {label: ratio for trial in trials for label, ratio in trial.ratios[row].items()}
        if ratios:
            worst = max(ratios, key=ratios.__getitem__)
            kinds = ", ".join(f"{trial.kind} {statistics.geometric_mean(trial.ratios[row].values()):.2f}" for trial in trials if trial.ratios[row])
            print(f"| {row} | {against} | {statistics.geometric_mean(ratios.values()):.2f} | {ratios[worst]:.2f} ({worst}) | {targets} | {kinds} |")


def main() -> None:
    o = arguments()
    if o.needs:
        print("release" if {"load", "whole"} & set(o.parts) else "")
        return
    pin_to_cores()
    ours, release = Server(o.directory, {}), None
    if o.release:
        port, host, directory = o.release.split(":")
        release = Server(Path(directory), {"PGHOST": host, "PGPORT": port})
    trials = []
    for kind, numbers in o.only:
        trials.append(trial := Trial(kind, ours, release, o))
        if "load" in o.parts:
            trial.load()
        elif o.reload:
            trial.copy(ours)
        for part in ("columns", "text"):
            if part in o.parts:
                trial.queries(part, numbers)
        if "whole" in o.parts:
            trial.whole()
    failures = [failure for trial in trials for failure in trial.failures]
    if failures:
        print("", *failures, sep="\n")
    if not o.explain:
        summarize(trials)
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
