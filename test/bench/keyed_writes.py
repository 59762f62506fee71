#!/usr/bin/env python3
"""What keyed writes and their flushes cost, relative to a heap with that key. keyed_writes.sh runs this.

    keyed_writes.py ROWS [PART ...]        copy scattered uuid conflict single

Both tables get the same statements in short turns, because a shared machine's speed changes. Each of
three rounds ends with a flush. Time is the CPU time of the backend and its threads. VACUUM runs between
the rounds, and is not counted.
"""

import random
import subprocess
import sys
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import batched, pairwise

ROWS = int(sys.argv[1])
PARTS = sys.argv[2:] or ["copy", "scattered", "uuid", "conflict", "single"]
ROUNDS = 3
TURNS = 10
EVENT = """account bigint, at timestamptz, quantity int, kind text, country text, page text, score float8,
    amount numeric(12,2), paid boolean"""
UPSERT = "PREPARE put_@ (int[]) AS INSERT INTO @ SELECT unnest($1), 1 ON CONFLICT (id) DO UPDATE SET n = @.n + 1;"
COST = r"""SELECT (w[14]::bigint + w[15]::bigint) * 10000, pg_current_wal_insert_lsn() - '0/0'
    FROM string_to_array(regexp_replace(pg_read_file('/proc/self/stat'), '\(.*\)', 'x'), ' ') w;"""
CHANGE_BYTES = "SELECT pg_total_relation_size('bifang.change') + pg_total_relation_size('bifang.deleted')"

Statements = Callable[[int], Iterator[str]]


@dataclass
class Cost:
    microseconds: int = 0
    wal_bytes: int = 0


def psql(script: str, database: str = "keyed") -> list[str]:
    command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", database]
    return subprocess.run(command, input=script, text=True, stdout=subprocess.PIPE, check=True).stdout.split()


def measure(columns: str, statements: Statements, prepare: str = "") -> tuple[Cost, Cost]:
    """Runs each round's statements, in which @ stands for the table, in a new database."""
    psql("SET client_min_messages = warning; DROP DATABASE IF EXISTS keyed; CREATE DATABASE keyed", "postgres")
    psql(f"""SET client_min_messages = warning;
        CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
        CREATE TABLE heap ({columns}, PRIMARY KEY (id));
        CREATE TABLE lake ({columns}, PRIMARY KEY (id)) USING bifang""")
    lake, heap = Cost(), Cost()
    script = [prepare.replace("@", table) for table in ("heap", "lake")]
    payers: list[Cost] = []
    for number in range(ROUNDS):
        every = list(statements(number))
        turns = [
            (cost, "\n".join(some).replace("@", table))
            for some in batched(every, -(-len(every) // TURNS), strict=False)
            for table, cost in (("heap", heap), ("lake", lake))
        ]
        for cost, text in [*turns, (lake, "SELECT FROM bifang.flush('lake');"), (Cost(), "VACUUM;")]:
            script += [COST, text]
            payers.append(cost)
    readings = [[int(figure) for figure in line.split("|")] for line in psql("\n".join([*script, COST]))]
    for cost, (before, after) in zip(payers, pairwise(readings), strict=True):
        cost.microseconds += after[0] - before[0]
        cost.wal_bytes += after[1] - before[1]
    if psql("SELECT count(*) FROM ((TABLE heap EXCEPT ALL TABLE lake) UNION ALL (TABLE lake EXCEPT ALL TABLE heap)) d") != ["0"]:
        sys.exit("the lake table differs from the heap")
    return lake, heap


def report(work: str, lake: float, heap: float, unit: str, target: float | None = None) -> None:
    print(f"{work:<52}{lake:>9.1f}{heap:>9.1f} {unit:<6}{lake / heap:>6.2f}{target or '':>8}", flush=True)


def event(key: object) -> str:
    n = random.randrange(10**9)
    return (
        f"{key},{n % 20000},2026-01-01 10:{n % 60:02}:{n % 59:02}+00,{n % 100},kind{n % 5},c{n % 40},"
        f"/page/{n % 5000},{n / 7e6:.4f},{n % 100000 / 100:.2f},{'t' if n % 50 == 0 else 'f'}"
    )


def copy(work: str, key_type: str, key: Callable[[int], object], batch: int, target: float | None = None) -> None:
    rows = ROWS if batch >= 1000 else ROWS // 4

    def statements(number: int) -> Iterator[str]:
        for some in batched(range(number * rows, (number + 1) * rows), batch, strict=False):
            yield "\n".join(["COPY @ FROM STDIN (FORMAT csv);", *(event(key(i)) for i in some), "\\."])

    lake, heap = measure(f"id {key_type}, {EVENT}", statements)
    report(work, lake.microseconds / rows / ROUNDS, heap.microseconds / rows / ROUNDS, "us", target)


def upserts(batch: int, rows: int, keys: int) -> tuple[Cost, Cost]:
    def statements(_: int) -> Iterator[str]:
        for _ in range(rows // batch):
            yield f"EXECUTE put_@ ('{{{','.join(map(str, random.sample(range(keys), batch)))}}}');"

    return measure("id int, n int", statements, UPSERT)


def main() -> None:
    random.seed(1)
    print(f"{'For each row':<52}{'Lake':>9}{'Heap':>9}{'Ratio':>13}{'Target':>8}")
    if "copy" in PARTS:
        copy("CPU time of COPY, batches of 1,000", "bigint", lambda i: i, 1000, 1.3)
        copy("CPU time of COPY, batches of 10", "bigint", lambda i: i, 10, 1.5)
    if "scattered" in PARTS:
        copy("CPU time of COPY, batches of 1,000, scattered keys", "bigint", lambda i: i * 2654435761 % 2**32, 1000)
    if "uuid" in PARTS:
        copy("CPU time of COPY, batches of 1,000, random uuids", "uuid", lambda _: uuid.uuid4(), 1000)
    if "conflict" in PARTS:
        rows = ROWS // 10
        lake, heap = upserts(100, rows, rows)
        report("CPU time of ON CONFLICT, batches of 100", *(c.microseconds / rows / ROUNDS for c in (lake, heap)), "us")
    if "single" in PARTS:
        rows = ROWS // 40
        lake, heap = upserts(1, rows, rows // 10)
        report("CPU time of a single-row upsert", *(c.microseconds / rows / ROUNDS for c in (lake, heap)), "us")
        report("WAL of a single-row upsert", *(c.wal_bytes / rows / ROUNDS for c in (lake, heap)), "bytes", 4)
        print(f"{'bifang.change and bifang.deleted after it':<52}{int(psql(CHANGE_BYTES)[0]) / rows / ROUNDS:>9.1f}{'':>10}bytes")


main()
