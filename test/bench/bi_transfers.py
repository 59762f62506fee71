#!/usr/bin/env python3
"""Times a load of CSV, a grouping of JSON Lines and exports as Parquet and CSV, in turns with DuckDB. Run by bi.sh.

The load ends with a flush, and DuckDB's with a checkpoint of its own storage. Both export the table that they have loaded, Parquet with zstd.
Each figure is the least of the runs. All settings have their defaults.
"""

import argparse
import math
import os
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import duckdb
from bi_engines import CORES, Session, pin_to_cores

COLUMNS = """id bigint, person bigint, ts timestamp, duration int, kind text, country text, page text, score float8, amount numeric(12, 2),
    paid boolean"""
ROWS = """
    SELECT i AS id, (hash(i) % 1000000)::bigint AS person, timestamp '2026-01-01' + to_milliseconds(i * 7) AS ts,
        (hash(i, 1) % 5000)::int AS duration, ['view', 'click', 'cart', 'order', 'refund'][1 + (hash(i, 2) % 5)::int] AS kind,
        'C' || hash(i, 3) % 200 AS country, '/shop/articles/' || hash(i, 4) % 10000 AS page, hash(i, 5) / 2 ** 64 AS score,
        (hash(i, 6) % 100000 / 100)::decimal(12, 2) AS amount, hash(i, 7) % 50 = 0 AS paid
    FROM range({rows}) r (i)"""
DIGEST = "SELECT count(*), sum(hash(id, person, ts, duration, kind, country, page, score, amount::decimal(12, 2), paid)) FROM {}"
GROUPING = "SELECT kind, count(*), sum(duration), sum(amount) FROM lines GROUP BY kind ORDER BY kind"
JSON_SHARE = 0.4


@dataclass(frozen=True)
class Work:
    name: str
    ours: list[str]
    theirs: list[str]
    result: str  # what DuckDB reads our result from; empty: both answer the query
    before: tuple[str, str] = ("SELECT", "SELECT 1")


def works(directory: Path) -> list[Work]:
    source = f"COPY events FROM '{directory}/in.csv' (FORMAT csv, HEADER)"
    create = f"DROP TABLE IF EXISTS events; CREATE TABLE events ({COLUMNS})"
    types = ", ".join("'{}': '{}'".format(*each.split(maxsplit=1)) for each in COLUMNS.replace("12, 2", "12,2").replace("\n", " ").split(", "))
    exports = (("Parquet out", "parquet", "compression zstd", "'{}'"), ("CSV out", "csv", "header", "read_csv('{}', columns = {{{}}})"))
    return [
        Work("CSV in", [source, "SELECT bifang.flush('events')"], [source, "CHECKPOINT"], "lake",
             (f"{create} USING bifang", f"{create}; CHECKPOINT")),
        Work("JSON Lines", [GROUPING], [GROUPING], ""),
        *(Work(name, *([f"COPY events TO '{directory}/{who}.{form}' (FORMAT {form}, {option})"] for who in ("ours", "theirs")),
               reader.format(f"{directory}/ours.{form}", types)) for name, form, option, reader in exports),
    ]


def prepare(ours: Session, duck: duckdb.DuckDBPyConnection, directory: Path, rows: int) -> None:
    duck.execute(f"SET threads = {CORES}")
    duck.execute(f"COPY ({ROWS.format(rows=rows)}) TO '{directory}/in.csv' (HEADER)")
    duck.execute(f"COPY ({ROWS.format(rows=int(rows * JSON_SHARE))}) TO '{directory}/in.jsonl' (FORMAT json)")
    duck.execute(f"""CREATE VIEW lines AS FROM read_json('{directory}/in.jsonl', format = 'newline_delimited',
        columns = {{kind: 'text', duration: 'int', amount: 'decimal(12, 2)'}})""")
    ours.db.execute(f"""CREATE EXTENSION IF NOT EXISTS bifang_fdw; DROP SCHEMA IF EXISTS transfers CASCADE; CREATE SCHEMA transfers;
        CREATE SERVER IF NOT EXISTS transfers FOREIGN DATA WRAPPER bifang_fdw;
        CREATE FOREIGN TABLE lines ({COLUMNS}) SERVER transfers OPTIONS (format 'json', location '{directory}/in.jsonl')""")


def timed(clock: Callable[[], float], execute: Callable[[str], object], statements: list[str]) -> float:
    began = clock()
    for statement in statements:
        execute(statement)
    return clock() - began


def is_right(work: Work, ours: Session, duck: duckdb.DuckDBPyConnection) -> bool:
    if not work.result:
        return ours.run(work.ours[0]).rows == duck.execute(work.theirs[0]).fetchall()
    result = work.result
    if result == "lake":
        files = ours.run("SELECT file FROM bifang.files('events')").rows
        result = f"read_parquet({[file for file, in files]})"
    return duck.execute(DIGEST.format(result)).fetchall() == duck.execute(DIGEST.format("events")).fetchall()


def measure(work: Work, ours: Session, duck: duckdb.DuckDBPyConnection, o: argparse.Namespace) -> float:
    time_ours = partial(timed, ours.cpu_seconds if o.cpu else time.perf_counter, ours.db.execute, work.ours)
    time_theirs = partial(timed, time.process_time if o.cpu else time.perf_counter, duck.execute, work.theirs)
    mine = theirs = math.inf
    for _ in range(o.runs):
        ours.db.execute(work.before[0])
        duck.execute(work.before[1])
        mine, theirs = min(mine, time_ours()), min(theirs, time_theirs())
    print(f"| {work.name} | {mine:.2f} | {theirs:.2f} | {mine / theirs:.2f} |", flush=True)
    return mine / theirs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="that the server can read and write")
    parser.add_argument("--rows", type=int, default=5_000_000, help="of the table; the JSON Lines have two fifths of them")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--cpu", action="store_true", help="compare the CPU time of all threads, as on a busy machine")
    parser.add_argument("--set", action="append", default=[], metavar="NAME=VALUE", help="a setting of our session")
    o = parser.parse_args()
    pin_to_cores()
    ratios, wrong = [], []
    with (TemporaryDirectory(dir=o.directory) as name, closing(duckdb.connect(f"{name}/own.duckdb")) as duck,
          closing(Session("postgres", "transfers", 600, " ".join(f"-c {each}" for each in o.set))) as ours):
        os.chmod(name, 0o777)
        prepare(ours, duck, Path(name), o.rows)
        print(f"| {'CPU seconds' if o.cpu else 'seconds'} | ours | DuckDB | ratio |", "|---|--:|--:|--:|", sep="\n")
        for work in works(Path(name)):
            ratios.append(measure(work, ours, duck, o))
            wrong += [] if is_right(work, ours, duck) else [f"DIFFERENT {work.name}"]
        ours.db.execute("DROP SCHEMA transfers CASCADE")
    print("", *wrong, f"Mean {statistics.geometric_mean(ratios):.2f}, worst {max(ratios):.2f}", sep="\n")
    sys.exit(int(bool(wrong)))


if __name__ == "__main__":
    main()
