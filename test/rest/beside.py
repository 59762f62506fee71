"""Engines write a table beside PostgreSQL. check.py runs these steps.

    orders   PostgreSQL changes a table between an engine's read and its commit. The outcome is the same with a flush or a compaction.
    beside   the engine changes other rows beside 50 inserts, 5 updates and a load each second, at last while processes are killed
"""

import base64
import itertools
import os
import random
import subprocess
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPException

import psycopg2
from check import KILLS, LOGS, WORK, Engine, Program, check_table, java, server, sql, wait_until
from read_all import check

STATEMENTS = int(os.environ.get("REST_STATEMENTS", "50"))
UPSERT_SECONDS = int(os.environ.get("REST_UPSERT_SECONDS", "600"))
FIRST_ROWS = 5000
KEY = "primary_key 'id'"


def create(table: str, rows: int, *options: str) -> None:
    sql(
        f"""CREATE FOREIGN TABLE {table} (id int NOT NULL, v int) SERVER lake {f"OPTIONS ({', '.join(options)})" if options else ""};
        CREATE TABLE {table}_twin (LIKE {table}); GRANT SELECT, INSERT, UPDATE, DELETE ON {table} TO engine;
        {on_both(table, f"INSERT INTO {{t}} SELECT g, 0 FROM generate_series(1, {rows}) g")}"""
    )


def on_both(table: str, statement: str) -> str:
    return "; ".join(statement.format(t=name) for name in (table, f"{table}_twin"))


def compare(engine: Engine, table: str, when: str) -> None:
    expected = sorted(sql(f"TABLE {table}_twin"))
    for reader, rows in ("PostgreSQL", sorted(sql(f"TABLE {table}"))), (engine.name, engine.rows(table)):
        found = rows if isinstance(rows, str) else (len(rows), sorted(set(rows) ^ set(expected))[:6])
        check(f"{table} in {reader} {when}", found, (len(expected), []))


# Each change of the row {id}: in SQL, and as a call of a PyIceberg table or transaction.
CHANGES = {
    "insert": ("INSERT INTO {t} VALUES (-{id}, 0)", "append(rows([(-{id}, 0)]))"),
    "update": ("UPDATE {t} SET v = 7 WHERE id = {id}", "overwrite(rows([({id}, 7)]), 'id = {id}')"),
    "delete": ("DELETE FROM {t} WHERE id = {id}", "delete('id = {id}')"),
    "merge": (
        "MERGE INTO {t} t USING (SELECT {id} AS id UNION ALL SELECT -{id}) s ON t.id = s.id "
        "WHEN MATCHED THEN UPDATE SET v = 7 WHEN NOT MATCHED THEN INSERT (id, v) VALUES (s.id, 7)",
        "upsert(rows([({id}, 7), (-{id}, 7)]), ['id'])",
    ),
}


def change_twin(table: str, kind: str, id: int) -> None:
    sql(CHANGES[kind][0].format(t=f"{table}_twin", id=id))


# ---- orders ----

OTHER_ROWS = "INSERT INTO {t} VALUES ({id} + 1000, 0); UPDATE {t} SET v = 1 WHERE id = {id} + 1; DELETE FROM {t} WHERE id = {id} + 2"
# The engine's change, PostgreSQL's, and whether the engine's commit succeeds.
PAIRS = [
    ("insert", OTHER_ROWS, True),
    ("update", OTHER_ROWS, True),
    ("delete", OTHER_ROWS, True),
    ("delete", "DELETE FROM {t} WHERE id = {id}; UPDATE {t} SET v = 1 WHERE id = {id} + 1", True),
    ("delete", "UPDATE {t} SET v = 1 WHERE id = {id}", False),
    ("update", "UPDATE {t} SET v = 1 WHERE id = {id}", False),
    ("update", "DELETE FROM {t} WHERE id = {id}", False),
    ("merge", "DELETE FROM {t} WHERE id = {id}", False),
]
BETWEEN = {
    "nothing": "SELECT",
    "a flush": "SELECT bifang.flush('{t}')",
    "a compaction": "SELECT bifang.flush('{t}'); SELECT bifang.optimize('{t}', rewrite => 'all')",
}
LAYOUTS = {"plain": [], "keyed": [KEY], "partitioned": ["partition_by 'truncate(30, id)'"], "v3": []}


def commit_after(engine: Engine, table: str, kind: str, id: int, meanwhile: str) -> str | None:
    """Runs PostgreSQL's statements between the engine's change and its commit, and returns the commit's error."""
    statement, call = (text.format(t=f"lake.public.{table}", id=id) for text in CHANGES[kind])
    if engine.name == "pyiceberg":
        begin, commit = f"(x := catalog.load_table('public.{table}').transaction()).{call}", "x.commit_transaction()"
    else:
        begin, commit = f"BEGIN; {statement}", "COMMIT"
    check(begin, engine.run(begin).get("error"), None)
    for text in meanwhile.split("; "):
        sql(text)
    return engine.run(commit).get("error")


def orders(engine: Engine) -> None:
    is_duckdb = engine.name == "duckdb"
    # PyIceberg writes no table of format version 3.
    for layout in list(LAYOUTS)[: 4 if is_duckdb else 3]:
        table, ids = f"{engine.name}_orders_{layout}", itertools.count(1, 3)
        create(table, 100, "worker 'false'", *LAYOUTS[layout])
        sql("SELECT bifang.set_property(%s, 'commit.retry.num-retries', '0')", table)
        if layout == "v3":
            sql("SELECT bifang.set_property(%s, 'format-version', '3')", table)
        for (kind, ours, succeeds), between in itertools.product(PAIRS, BETWEEN):
            id = next(ids)
            meanwhile = on_both(table, ours.replace("{id}", str(id))) + "; " + BETWEEN[between].format(t=table)
            error, when = commit_after(engine, table, kind, id, meanwhile), f"after the {kind} beside `{ours}` and {between}"
            check(f"{table} {when}: {error}", (error is None, "PostgreSQL" in (error or "")), (succeeds, not succeeds))
            if error is None:
                change_twin(table, kind, id)
            compare(engine, table, when)
        id = next(ids)
        meanwhile = BETWEEN["a compaction"].format(t=table) + "; " + on_both(table, OTHER_ROWS.replace("{id}", str(id)))
        check(f"{table} with unflushed changes of compacted rows", commit_after(engine, table, "delete", id, meanwhile), None)
        change_twin(table, "delete", id)
        compare(engine, table, "after those")
        check_table(table)
    table = f"{engine.name}_orders_empty"
    create(table, 0)
    first_flush = on_both(table, "INSERT INTO {t} VALUES (1, 0)") + f"; SELECT bifang.flush('{table}')"
    check("an insert beside a table's first flush", commit_after(engine, table, "insert", 1, first_flush), None)
    change_twin(table, "insert", 1)
    compare(engine, table, "after it")
    if is_duckdb:
        for id, between in enumerate(BETWEEN, 97):
            keyed = "duckdb_orders_keyed"
            check("DuckDB changes a key", engine.run(f"BEGIN; UPDATE lake.public.{keyed} SET id = 5000 WHERE id = {id}").get("error"), None)
            for text in on_both(keyed, f"DELETE FROM {{t}} WHERE id = {id}"), *BETWEEN[between].format(t=keyed).split("; "):
                sql(text)
            check(f"a changed key conflicts with a DELETE and {between}", "PostgreSQL" in engine.run("COMMIT").get("error", ""), True)
            compare(engine, keyed, "after that")
        error = commit_after(engine, table, "update", 1, on_both(table, "TRUNCATE {t}"))
        check("an update conflicts with an unflushed TRUNCATE", "PostgreSQL" in (error or ""), True)
        compare(engine, table, "after that")


# ---- beside ----


@contextmanager
def at_rate(work: Callable[[Callable[[str], None]], None], per_second: int) -> Iterator[None]:
    """Repeats the work in a thread with a session of its own, which only a lost connection may fail."""
    done, began, rounds = threading.Event(), time.monotonic(), itertools.count()

    def repeat() -> None:
        while not done.wait(0.05):
            session = None
            try:
                session = psycopg2.connect(dbname="postgres")
                session.autocommit = True
                while not done.wait(began + next(rounds) / per_second - time.monotonic()):
                    work(session.cursor().execute)
                session.close()
            except psycopg2.Error:
                if session is not None and not session.closed:
                    raise

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
        check(f"{work.__name__} ran to the end", thread.is_alive(), True)
    finally:
        done.set()
        thread.join()
    print(f"  {next(rounds) / (time.monotonic() - began):.1f} {work.__name__}s a second", flush=True)


@contextmanager
def application(table: str) -> Iterator[None]:
    """PostgreSQL updates only odd ids, which share their files with the engine's even ones."""
    chance, last_id = random.Random(4), FIRST_ROWS
    login = {"Authorization": "Basic " + base64.b64encode(b"engine:secret").decode()}
    request = urllib.request.Request(f"{os.environ['CATALOG_URI']}/v1/lake/namespaces/public/tables/{table}", headers=login)  # noqa: S310

    def insert(run: Callable[[str], None]) -> None:
        nonlocal last_id
        last_id += 1
        run(on_both(table, f"INSERT INTO {{t}} VALUES ({last_id}, 0)"))

    def update(run: Callable[[str], None]) -> None:
        run(on_both(table, f"UPDATE {{t}} SET v = v + 1 WHERE id = {chance.randrange(1, last_id, 2)}"))

    def load(_: Callable[[str], None]) -> None:
        with suppress(OSError, HTTPException), urllib.request.urlopen(request) as answer:  # noqa: S310
            answer.read()

    with at_rate(insert, 50), at_rate(update, 5), at_rate(load, 1):
        yield


def change(engine: Engine, table: str, n: int) -> str | None:
    """Runs the engine's n-th statement, and returns its error. One whose answer was lost may have committed."""
    kind, id = list(CHANGES)[n % len(CHANGES)], 2 + 14 * n % FIRST_ROWS
    statement, call = (text.format(t=f"lake.public.{table}", id=id) for text in CHANGES[kind])
    error = engine.run(f"catalog.load_table('public.{table}').{call}" if engine.name == "pyiceberg" else statement).get("error")

    def follow() -> bool:
        if error is not None and sql("SELECT FROM pg_stat_activity WHERE usename = 'engine' AND state <> 'idle'"):
            return False
        ours, twin = (sorted(sql(f"SELECT * FROM {name} WHERE id IN ({id}, -{id})")) for name in (table, f"{table}_twin"))
        if ours != twin:
            change_twin(table, kind, id)
        has_changed.append(ours != twin)
        return True

    has_changed: list[bool] = []
    wait_until("the engine's requests have ended", follow)
    return error or (None if any(has_changed) else f"{statement} has changed nothing")


def kill(program: Program, n: int) -> None:
    time.sleep(random.Random(n).random() * 3)
    if n % 2 == 0:
        program.kill()
        program.start()
    else:
        server("crash")
        server("start")


def work(engine: Engine, program: Program, table: str) -> set[int]:
    """Returns the ids that PostgreSQL and the engine's INSERT have added. Iceberg's incremental readers pass over a MERGE."""
    numbers = itertools.count()
    with application(table):
        errors = [error for _ in range(STATEMENTS) if (error := change(engine, table, next(numbers)))]
        print(f"  {engine.name}: {STATEMENTS - len(errors)} of {STATEMENTS} statements succeeded", *errors[:3], sep="\n", flush=True)
        check(f"at most one statement of {engine.name} fails", errors[1:3], [])
        if engine.name != "pyiceberg":
            difference = f"SELECT (SELECT count(*) FROM lake.public.{table}) - (SELECT count(id) FROM lake.public.{table})"
            check(f"a statement of {engine.name} has one state", [engine.run(difference) for _ in range(3)], [{"rows": [[0]]}] * 3)
        for n in range(KILLS):
            killer = threading.Thread(target=kill, args=(program, n))
            killer.start()
            while killer.is_alive():
                change(engine, table, next(numbers))
            wait_until("the engine writes again", lambda: change(engine, table, next(numbers)) is None)
    compare(engine, table, "at the end")
    check_table(table)
    return {id for (id,) in sql(f"SELECT id FROM {table}_twin WHERE id > {FIRST_ROWS} OR (id < 0 AND v = 0)")}


INCREMENTS = {
    "pyiceberg": "catalog.load_table('public.{t}').incremental_append_scan(from_snapshot_id_exclusive={snapshot}).to_arrow()",
    "spark": "SINCE {snapshot} lake.public.{t}",
}


def beside(engine: Engine, program: Program) -> None:
    table = f"{engine.name}_beside"
    create(table, FIRST_ROWS, *[KEY] * (engine.name in ("spark", "duckdb")))
    sql("SELECT bifang.flush(%s)", table)
    [(snapshot,)] = sql("SELECT snapshot_id FROM bifang.read_point(%s)", table)
    inserted = work(engine, program, table)
    if engine.name in INCREMENTS:
        answer = engine.run(INCREMENTS[engine.name].format(t=table, snapshot=snapshot))
        check(f"rows that the incremental read of {engine.name} lacks", answer.get("error") or len(inserted - {row[0] for row in answer["rows"]}), 0)
    if engine.name in UPKEEP:
        upkeep(engine)


# Other statements, which change no row of main.
UPKEEP = {
    "spark": [
        "ALTER TABLE {t} CREATE BRANCH side",
        "INSERT INTO {t}.branch_side VALUES (0, 0)",
        "CALL lake.system.rewrite_data_files(table => '{t}', options => map('rewrite-all', 'true'))",
        "CALL lake.system.rewrite_position_delete_files(table => '{t}', options => map('rewrite-all', 'true'))",
        "ALTER TABLE {t} ADD COLUMN w int",
        "ALTER TABLE {t} DROP COLUMN w",
    ],
    "trino": ["ANALYZE {t}", "ALTER TABLE {t} EXECUTE optimize", "ALTER TABLE {t} ADD COLUMN w int", "ALTER TABLE {t} DROP COLUMN w"],
}


def upkeep(engine: Engine) -> None:
    table = f"{engine.name}_upkeep"
    create(table, FIRST_ROWS, "worker 'false'")
    sql(f"ALTER FOREIGN TABLE {table} OWNER TO engine")
    with application(table):
        for statement in UPKEEP[engine.name]:
            check(statement, engine.run(statement.format(t=f"lake.public.{table}")).get("error"), None)
    compare(engine, table, "after the engine's upkeep")
    check_table(table)


def beside_flink(program: Program) -> None:
    table, output = "flink_beside", WORK / "beside.txt"

    def streamed() -> set[int]:
        if stream.poll() is not None:
            raise RuntimeError(f"Flink has ended; see {LOGS}/flink.log")
        return {int(line) for line in output.read_text().split("\n")[:-1]}

    create(table, FIRST_ROWS)
    with open(output, "w") as rows, open(LOGS / "flink.log", "a") as log:
        stream = subprocess.Popen([*java("Stream", "flink2"), table], stdout=rows, stderr=log)
    try:
        wait_until("Flink streams", streamed)
        with Engine("duckdb") as engine:
            inserted = work(engine, program, table)
        with suppress(TimeoutError):
            wait_until("Flink has all rows", lambda: inserted <= streamed())
        check("rows that the stream of Flink lacks", len(inserted - streamed()), 0)
    finally:
        stream.kill()
        stream.wait()


def flink_upserts() -> None:
    """Both sides upsert the key of the present moment. PostgreSQL also has one such transaction open at all times, and changes recent keys."""
    table, output, origin = "flink_upserts", WORK / "upserts.txt", int(time.time() * 1000)
    chance, ours, samples = random.Random(5), set(), []

    def upsert_of(age: int) -> str:
        id = (int(time.time() * 1000) - origin) // 20 - age
        ours.add(id)
        return f"INSERT INTO {table} AS t VALUES ({id}, 1) ON CONFLICT (id) DO UPDATE SET v = abs(t.v) + 1"

    def upsert(run: Callable[[str], None]) -> None:
        run(upsert_of(chance.choice([0, chance.randrange(300)])))

    def transaction(run: Callable[[str], None]) -> None:
        run(f"BEGIN; {upsert_of(chance.randrange(150))}; SELECT pg_sleep(0.1); COMMIT")

    def sample(_: Callable[[str], None]) -> None:
        samples.extend(sql(f"SELECT count(*) - count(DISTINCT id) FROM {table}")[0])

    sql(f"CREATE TABLE {table} (id int PRIMARY KEY, v int) USING bifang; GRANT SELECT, INSERT, UPDATE, DELETE ON {table} TO engine")
    with open(output, "w") as ids, open(LOGS / "flink.log", "a") as log, at_rate(upsert, 20), at_rate(transaction, 10), at_rate(sample, 1):
        command = [*java("Upserts", "flink2"), table, str(origin), str(UPSERT_SECONDS)]
        job = subprocess.run(command, stdout=ids, stderr=log, timeout=2 * UPSERT_SECONDS + 300, check=False)
    theirs = {int(line) for line in output.read_text().split()}
    print(f"  Flink wrote {len(theirs)} keys and PostgreSQL {len(ours)}, of which both wrote {len(theirs & ours)}", flush=True)
    check(f"Flink ends without a restart; see {LOGS}/flink.log", job.returncode, 0)
    check("the two sides have met", len(theirs & ours) > UPSERT_SECONDS, True)
    check("doubled keys in any query", set(samples), {0})
    check("each key of either side is there once", sorted(id for (id,) in sql(f"SELECT id FROM {table}")) == sorted(theirs | ours), True)
    check_table(table)
