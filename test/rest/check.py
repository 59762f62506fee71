#!/usr/bin/env python3
"""Real clients against bifang_rest. run.sh starts the server, and describes the arguments and the variables.

Each engine takes these steps, and those of beside.py:

    reads      after each commit in PostgreSQL, the engine's next query equals a heap twin
    tokens     it outlives its token
    documents  it reads jsonb as strings from files with member columns, and queries on members give the same after its compaction
    protocol   views, added files and tables without columns (protocol.py)
    repairs    bifang.repair takes back its commits that have lost files (lost_files.py)
    writes     its changes and its maintenance work on a default table, and PostgreSQL imports the tables that it creates
    crashes    a commit outlives the program, and then the same changes run beside upserts, while the server and the program are killed
"""

import collections
import itertools
import json
import os
import random
import socket
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path
from typing import Any
from unittest.mock import patch

import lost_files
import pipelines
import protocol
import psycopg2
import read_all
from read_all import check, counts, finish

HERE = Path(__file__).parent
PEERS, WORK, LOGS = (Path(os.environ[name]) for name in ("PEERS", "WORK", "LOGS"))
COMMITS, KILLS = int(os.environ.get("REST_COMMITS", "200")), int(os.environ.get("REST_KILLS", "8"))
STEPS = os.environ.get("STEPS", "reads documents protocol repairs writes columns orders beside crashes tokens").split()
PATIENCE_SECONDS = 300
TOKEN_SECONDS = 15
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", *(f"--add-opens=java.base/java.{name}=ALL-UNNAMED" for name in ("util", "lang", "nio"))]
UMASK = "<configuration><property><name>fs.permissions.umask-mode</name><value>007</value></property></configuration>"

# The statements of each engine. {t} is a table (id, v), and {id} is one of the engine's own rows, which are negative.
INSERT = "INSERT INTO lake.public.{t} VALUES ({id}, 0)"
MERGE = "MERGE INTO lake.public.{t} t USING (SELECT {id} AS id) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET v = t.v + 1"
DELETE = "DELETE FROM lake.public.{t} WHERE id = {id}"
CREATE = [
    "CREATE SCHEMA lake.{t}",
    "CREATE TABLE lake.{t}.created (id int, v int)",
    "INSERT INTO lake.{t}.created VALUES (1, 2)",
    "CREATE TABLE lake.{t}.copied AS SELECT * FROM lake.{t}.created",
]
SELECT = {
    "pyiceberg": "catalog.load_table('public.{t}').scan().to_arrow()",
    "clickhouse": "SELECT * FROM lake.`public.{t}`",
}
CHANGES = {
    "pyiceberg": {
        "insert": "catalog.load_table('public.{t}').append(rows([({id}, 0)]))",
        "delete": "catalog.load_table('public.{t}').delete('id = {id}')",
    },
    "duckdb": {"insert": INSERT, "merge": "UPDATE lake.public.{t} SET v = v + 1 WHERE id = {id}", "delete": DELETE},
    "spark": {
        "insert": INSERT,
        "merge": MERGE,
        "delete": DELETE,
        "compact": "CALL lake.system.rewrite_data_files(table => 'public.{t}', options => map('rewrite-all', 'true'))",
    },
    "trino": {
        "insert": INSERT,
        "merge": MERGE,
        "delete": DELETE,
        "compact": "ALTER TABLE lake.public.{t} EXECUTE optimize",
        "expire": "ALTER TABLE lake.public.{t} EXECUTE expire_snapshots(retention_threshold => '{age}')",
        "orphans": "ALTER TABLE lake.public.{t} EXECUTE remove_orphan_files(retention_threshold => '{age}')",
    },
}
CREATES = {
    "pyiceberg": [
        "catalog.create_namespace('{t}')",
        "catalog.create_table('{t}.created', rows([]).schema).append(rows([(1, 2)]))",
        "[(c := catalog.create_table_transaction('{t}.copied', rows([]).schema)).append(rows([(1, 2)])), c.commit_transaction()]",
    ],
    "duckdb": CREATE,
    "spark": CREATE,
    "trino": CREATE,
}
MEMBER_QUERIES = [
    "SELECT doc -> 'order' ->> 'state', sum(doc['order']['total']::int), sum((doc #>> '{order,price}')::numeric)::text FROM {t} GROUP BY 1",
    "SELECT id, doc::text FROM {t} WHERE (doc ->> 'time')::bigint > 1767225607900",
    """SELECT id FROM {t} WHERE doc @> '{"order": {"state": "lost"}}' AND doc @? '$.order.total ? (@ > 900)'""",
    "SELECT doc ? 'note', jsonb_typeof(doc -> 'note'), doc ->> 'note', count(*) FROM {t} GROUP BY 1, 2, 3",
    "SELECT tag, count(*) FROM {t}, jsonb_array_elements_text(doc -> 'tags') tag GROUP BY 1",
]


def sql(query: str, *arguments: Any) -> list[tuple[Any, ...]]:
    return read_all.sql("postgres", query, *arguments)


def wait_until(what: str, condition: Callable[[], Any]) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        failure = None
        try:
            if condition():
                return
        except (OSError, psycopg2.OperationalError) as error:
            failure = error
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited in vain until {what}\n{server_state()}") from failure
        time.sleep(0.05)


def server_state() -> str:
    """The sessions and the end of the log, because CI keeps nothing but the output."""
    try:
        sessions = sql("SELECT pid, usename, backend_type, state, wait_event, pg_blocking_pids(pid), left(query, 100) FROM pg_stat_activity")
    except psycopg2.OperationalError:
        sessions = []
    return "\n".join([*map(str, sessions), *Path(server("log")).read_text(errors="replace").splitlines()[-8:]])


def server(command: str) -> str:
    return subprocess.run([HERE.parent / "tools/server.sh", command, "rest"], check=True, capture_output=True, text=True).stdout.strip()


class Program:
    """bifang_rest, whose port and tokens outlast a restart."""

    def __init__(self, database: str = "postgres", token_seconds: int = 3600) -> None:
        self.database, self.token_seconds = database, token_seconds
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.port = probe.getsockname()[1]
        os.environ["CATALOG_URI"] = f"http://127.0.0.1:{self.port}"
        self.start()

    def start(self) -> None:
        options = [f"--listen=127.0.0.1:{self.port}", f"--token-key-file={WORK}/token.key", f"--token-lifetime={self.token_seconds}"]
        with open(LOGS / "bifang_rest.log", "a") as log:
            self.process = subprocess.Popen(["bifang_rest", *options, f"host={os.environ['PGHOST']} dbname={self.database}"], stdout=log, stderr=log)
        wait_until("bifang_rest listens", lambda: socket.create_connection(("127.0.0.1", self.port)).close() is None)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


class Engine:
    def __init__(self, name: str) -> None:
        python = PEERS / "spark-py/bin/python" if name == "spark" else sys.executable
        self.name = name
        with open(LOGS / f"{name}.log", "a") as log:
            self.process = subprocess.Popen([python, HERE / "engine.py", name], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)

    def run(self, statement: str) -> dict[str, Any]:
        print(json.dumps(statement), file=self.process.stdin, flush=True)
        answer = self.process.stdout.readline()
        if not answer:
            raise RuntimeError(f"{self.name} has ended; see {LOGS}/{self.name}.log")
        return json.loads(answer)

    def rows(self, table: str) -> Any:
        """All rows in order, or the error."""
        answer = self.run(SELECT.get(self.name, "SELECT * FROM lake.public.{t}").format(t=table))
        return answer.get("error") or sorted(tuple(row) for row in answer["rows"])

    def __enter__(self) -> "Engine":
        return self

    def __exit__(self, *_: Any) -> None:
        self.process.communicate()


def java(name: str, jars: str) -> list[Any]:
    """Compiles a program of this folder, and returns the command that runs it."""
    path = f"{WORK}/classes:{PEERS}/{jars}-jars/*"
    tools = Path(os.environ["FLINK_JAVA_BIN"] if jars == "flink2" else "")
    javac = [tools / "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-nowarn"]
    subprocess.run([*javac, "-cp", path, "-d", WORK / "classes", HERE / f"{name}.java"], check=True)
    return [tools / "java", *JAVA[1:], "-cp", path, name]


def set_up() -> None:
    (WORK / "classes").mkdir()
    (WORK / "classes/core-site.xml").write_text(UMASK)
    (Path(server("data")) / "pg_hba.conf").write_text("local all postgres trust\nlocal all all scram-sha-256\n")
    sql(
        f"""SELECT pg_reload_conf();
        CREATE EXTENSION bifang_fdw;
        CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{WORK}/lake', file_mode '0660');
        CREATE FOREIGN TABLE events (id int) SERVER lake;
        INSERT INTO events VALUES (1);
        CREATE ROLE engine LOGIN PASSWORD 'secret';
        GRANT SELECT ON events TO engine"""
    )


def check_table(table: str) -> None:
    check(f"bifang.check of {table}", sql("SELECT * FROM bifang.check(%s) WHERE severity = 'error'", table), [])


# ---- the Compatibility Kit ----


def kit() -> None:
    lines = (HERE / "kit_exceptions.txt").read_text().splitlines()
    exceptions = {line.split()[0] for line in lines if line[:1].isalpha()}
    # Some of its tests register tables or choose their locations.
    sql("CREATE ROLE kit LOGIN PASSWORD 'secret' IN ROLE pg_read_server_files, pg_write_server_files; GRANT USAGE ON FOREIGN SERVER lake TO kit")
    sql("GRANT CREATE ON DATABASE postgres TO kit")
    variables = {"CATALOG_WAREHOUSE": "lake", "CATALOG_CREDENTIAL": "kit:secret", "KIT_DIR": f"{WORK}/lake/kit"}
    with open(LOGS / "kit.log", "w") as log:
        output = subprocess.run(java("Kit", "kit"), env=os.environ | variables, stdout=subprocess.PIPE, stderr=log, text=True, check=True, umask=0o007).stdout
    results = [line.split(" ", 2) for line in output.splitlines()]
    for result, name, reason in results:
        if name not in exceptions:
            check(f"the kit's {name}", f"{result} {reason}".strip(), "SUCCESSFUL")
    check("the exceptions are tests that do not pass", exceptions - {name for result, name, _ in results if result != "SUCCESSFUL"}, set())
    check("the whole kit ran", len(results) > 130, True)


# ---- reads ----


def reads(engine: Engine) -> None:
    table, chance = f"{engine.name}_reads", random.Random(1)
    sql(
        f"""CREATE FOREIGN TABLE {table} (id int, v int, note text) SERVER lake; CREATE TABLE {table}_twin (LIKE {table});
        GRANT SELECT ON {table} TO engine"""
    )
    check(f"{engine.name} reads an empty table", engine.rows(table), [])
    for n in range(COMMITS):
        changes = [
            f"INSERT INTO {{t}} SELECT g, 0, 'row ' || g FROM generate_series({10 * n}, {10 * n + chance.randrange(10)}) g",
            f"UPDATE {{t}} SET v = v + 1, note = 'commit {n}' WHERE mod(id, 17) = {chance.randrange(17)}",
            f"DELETE FROM {{t}} WHERE mod(id, 29) = {chance.randrange(29)}",
        ]
        chosen = chance.sample(changes, chance.randint(1, 3))
        sql("; ".join(change.format(t=name) for change in chosen for name in (table, f"{table}_twin")))
        check(f"{engine.name} after commit {n}", engine.rows(table), sorted(sql(f"TABLE {table}_twin")))
    check_table(table)


def slow_join(engine: Engine) -> None:
    """The load of the first table waits for a lock, so the second one comes long after DuckDB's transaction began."""
    for table in "slow", "second":
        sql(f"CREATE FOREIGN TABLE {table} (id int) SERVER lake; GRANT SELECT ON {table} TO engine; INSERT INTO {table} VALUES (1)")
        sql(f"SELECT bifang.flush('{table}')")
    engine.rows("second")
    sql("INSERT INTO slow VALUES (2); INSERT INTO second VALUES (2)")
    holder = psycopg2.connect(dbname="postgres")
    holder.cursor().execute("ALTER FOREIGN TABLE slow ALTER id SET DEFAULT 5")
    threading.Timer(6.5, holder.close).start()
    answer = engine.run("SELECT slow.id, second.id FROM lake.public.slow LEFT JOIN lake.public.second USING (id) ORDER BY 1")
    check("a slow load leaves the next table fresh", answer, {"rows": [[1, 1], [2, 2]]})


def tokens(name: str) -> None:
    with patch.dict(os.environ), ExitStack() as stack:
        stack.callback(Program(token_seconds=TOKEN_SECONDS).kill)
        engine = stack.enter_context(Engine(name))
        check(f"{name} reads with its first token", engine.rows("events"), [(1,)])
        time.sleep(TOKEN_SECONDS + 1)
        check(f"{name} reads after that has expired", engine.rows("events"), [(1,)])


# ---- documents ----


def documents(engine: Engine) -> None:
    table = f"{engine.name}_documents"

    def change(statement: str) -> None:
        sql("; ".join(statement.replace("{t}", name) for name in (table, f"{table}_twin")))

    def files() -> set[str]:
        return {file for (file,) in sql("SELECT file FROM bifang.files(%s) WHERE format = 'parquet'", table)}

    def compare(when: str) -> None:
        rows, expected = engine.rows(table), sql(f"SELECT id, doc::text FROM {table}_twin")
        wrong = rows if isinstance(rows, str) else (len(rows), list(set(rows) ^ set(expected))[:2])
        check(f"{engine.name} reads documents {when}", wrong, (len(expected), []))
        for query in MEMBER_QUERIES:
            ours, twin = (collections.Counter(sql(query.replace("{t}", name))) for name in (table, f"{table}_twin"))
            check(f"{query} {when}: rows too many, rows missing", (list(ours - twin)[:2], list(twin - ours)[:2]), ([], []))

    sql(
        f"""{(HERE.parent / "interop/documents.sql").read_text()}
        CREATE FOREIGN TABLE {table} (id int, doc jsonb) SERVER lake OPTIONS (worker 'false'); CREATE TABLE {table}_twin (LIKE {table});
        ALTER FOREIGN TABLE {table} OWNER TO engine"""
    )
    for first in 1, 4001:
        change(f"INSERT INTO {{t}} SELECT i, document(i) FROM generate_series({first}, {first + 3999}) i")
        sql("SELECT bifang.flush(%s)", table)
    compare("as they were written")
    change("DELETE FROM {t} WHERE doc ->> 'user' = 'u7'; UPDATE {t} SET doc = jsonb_set(doc, '{order,total}', '-1') WHERE doc ->> 'user' = 'u8'")
    sql("SELECT bifang.flush(%s)", table)
    compare("after deletes")
    if "compact" in CHANGES.get(engine.name, {}):
        before = files()
        check(f"{engine.name} compacts documents", engine.run(CHANGES[engine.name]["compact"].format(t=table)).get("error"), None)
        check(f"files of ours that {engine.name} has left", files() & before, set())
        change("INSERT INTO {t} SELECT i, document(i) FROM generate_series(8001, 12000) i")
        sql("SELECT bifang.flush(%s)", table)
        compare(f"in a file of {engine.name} and one of ours")
        sql("SELECT bifang.optimize(%s, rewrite => 'all')", table)
        compare("after our compaction")
    check_table(table)


# ---- writes ----


class Accounts:
    """A table with a key, in which PostgreSQL upserts the positive ids, and an engine changes the negative ones."""

    def __init__(self, engine: Engine, step: str) -> None:
        self.engine, self.table = engine, f"{engine.name}_{step}"
        self.own: dict[int, int] = {}
        self.ids, self.chance = itertools.count(-1, -1), random.Random(2)
        sql(
            f"""CREATE FOREIGN TABLE {self.table} (id int NOT NULL, v int) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update');
            CREATE TABLE {self.table}_twin (id int PRIMARY KEY, v int);
            ALTER FOREIGN TABLE {self.table} OWNER TO engine"""
        )

    def upsert(self) -> None:
        rows = ", ".join(f"({id}, {self.chance.randrange(1000)})" for id in self.chance.sample(range(1, 200), 5))
        sql(f"INSERT INTO {self.table} VALUES {rows}; INSERT INTO {self.table}_twin VALUES {rows} ON CONFLICT (id) DO UPDATE SET v = excluded.v")

    def change(self, kind: str, age: str) -> str | None:
        """Runs the engine's statement, and returns its error. A statement that failed may have committed, but only as a whole."""
        before, after = self.own, dict(self.own)
        id = next(self.ids) if kind == "insert" else min(before, default=0) if kind == "merge" else max(before, default=0)
        if kind == "insert":
            after[id] = 0
        elif kind == "merge" and id in after:
            after[id] += 1
        elif kind == "delete":
            after.pop(id, None)
        error = self.engine.run(CHANGES[self.engine.name][kind].format(t=self.table, id=id, age=age)).get("error")
        found: list[Any] = []

        def settled() -> bool:
            # A commit can outlive the program that sent it.
            if error is not None and sql("SELECT FROM pg_stat_activity WHERE usename = 'engine' AND state <> 'idle'"):
                return False
            found[:] = sorted(sql(f"SELECT * FROM {self.table} WHERE id < 0"))
            return True

        wait_until("the engine's requests have ended", settled)
        self.own = before if error is not None and found == sorted(before.items()) else after
        check(f"{self.table} after {kind} of {id} ({error or 'no error'})", found, sorted(self.own.items()))
        return error

    def compare(self) -> None:
        expected = sorted([*sql(f"TABLE {self.table}_twin"), *self.own.items()])
        check(f"{self.table} in PostgreSQL", sorted(sql(f"TABLE {self.table}")), expected)
        check(f"{self.table} in the engine", self.engine.rows(self.table), expected)


def writes(engine: Engine) -> None:
    accounts = Accounts(engine, "writes")
    for kind in ["insert", *CHANGES[engine.name]]:
        accounts.upsert()
        accounts.upsert()
        # The worker's compaction can be in the way, but it has nothing to do the next time.
        check(f"{engine.name} can {kind}", accounts.change(kind, "0s") and accounts.change(kind, "0s"), None)
        accounts.upsert()
        accounts.compare()
    check_table(accounts.table)

    sql("GRANT USAGE ON FOREIGN SERVER lake TO engine")
    schema = f"of_{engine.name}"
    for statement in CREATES[engine.name]:
        check(statement.format(t=schema), engine.run(statement.format(t=schema)).get("error"), None)
    sql(f"REVOKE USAGE ON FOREIGN SERVER lake FROM engine; CREATE SCHEMA {schema}; IMPORT FOREIGN SCHEMA {schema} FROM SERVER lake INTO {schema}")
    for table in f"{schema}.created", f"{schema}.copied":
        sql(f"INSERT INTO {table} VALUES (3, 4)")
        sql("SELECT bifang.flush(%s)", table)
        check(f"PostgreSQL reads and writes {table}", sorted(sql(f"TABLE {table}")), [(1, 2), (3, 4)])


# ---- crashes ----


@contextmanager
def repeating(work: Callable[[], None], seconds: float) -> Iterator[None]:
    """Repeats the work in a thread. Only a lost connection and a conflict may fail it."""
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(seconds):
            with suppress(psycopg2.OperationalError):
                work()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield
        check(f"{work.__name__} ran to the end", thread.is_alive(), True)
    finally:
        done.set()
        thread.join()


def lost_answer(engine: Engine, program: Program) -> None:
    """The program dies while a commit waits in the server, which then commits it. The engine must keep the commit's files."""
    accounts = Accounts(engine, "lost_answer")
    accounts.upsert()

    def kill_during_commit(holder: Any) -> None:
        with closing(holder):
            waiting = "SELECT FROM pg_stat_activity WHERE usename = 'engine' AND %s = ANY (pg_blocking_pids(pid))"
            wait_until("the commit waits", lambda: sql(waiting, holder.get_backend_pid()))
            program.kill()

    for kind in "insert", "insert", "delete":
        sql("SELECT bifang.flush(%s)", accounts.table)
        before, holder = accounts.own, psycopg2.connect(dbname="postgres")
        holder.cursor().execute("SELECT FROM bifang.iceberg_tables WHERE table_name = %s FOR UPDATE", [accounts.table])
        killer = threading.Thread(target=kill_during_commit, args=(holder,))
        killer.start()
        error = accounts.change(kind, "0s")
        killer.join()
        program.start()
        check(f"the {kind} of {engine.name} fails, and has committed", (error is not None, accounts.own != before), (True, True))
    accounts.compare()
    check_table(accounts.table)


def crashes(engine: Engine, program: Program, step: str = "crashes") -> None:
    accounts, chance = Accounts(engine, step), random.Random(3)
    done: collections.Counter[str] = collections.Counter()
    tried: collections.Counter[str] = collections.Counter()

    def kill(victim: str, delay: float) -> None:
        time.sleep(delay)
        if victim == "program":
            program.kill()
            program.start()
        else:
            server("crash")
            server("start")

    def change(kind: str) -> None:
        # Files that are younger may belong to a commit that is under way.
        error = accounts.change(kind, "60s")
        tried[kind] += 1
        done[kind] += error is None
        with open(LOGS / "changes.log", "a") as log:
            print(accounts.table, kind, " ".join((error or "done").split()), file=log)

    def upsert() -> None:
        if is_busy:
            accounts.upsert()

    kinds = ["insert", "insert", *CHANGES[engine.name]]
    is_busy = True
    with repeating(upsert, 0.2):
        for n in range(KILLS):
            # A statement that rewrites files conflicts with steady upserts, so half of the rounds have only one.
            victim, is_busy, began = ("program", "server")[n % 2], n % 4 in (0, 3), time.monotonic()
            with suppress(psycopg2.OperationalError):
                accounts.upsert()
            for kind in kinds:
                change(kind)
            killer = threading.Thread(target=kill, args=(victim, chance.random() * (time.monotonic() - began) / 2))
            killer.start()
            while killer.is_alive():
                change(chance.choice(kinds))
            wait_until("the server is back", lambda: sql("SELECT 1"))
    print(f"{accounts.table} succeeded in", ", ".join(f"{done[kind]} of {n} {kind}" for kind, n in tried.items()), flush=True)
    check(f"{engine.name} inserts beside upserts", done["insert"] >= KILLS, True)
    check(f"the statements of {engine.name} that never succeeded", [kind for kind in tried if not done[kind]], [])
    accounts.compare()
    check_table(accounts.table)


def flink(program: Program) -> None:
    """Flink streams one table, while PyIceberg and PostgreSQL change another one through the crashes."""
    ids, output = itertools.count(1), WORK / "stream.txt"

    def click() -> None:
        id = next(ids)
        sql(f"INSERT INTO clicks VALUES ({id}); INSERT INTO clicks_twin VALUES ({id})")

    def streamed() -> list[tuple[int]]:
        if stream.poll() is not None:
            raise RuntimeError(f"Flink has ended; see {LOGS}/flink.log")
        return sorted((int(line),) for line in output.read_text().split("\n")[:-1])

    sql("CREATE FOREIGN TABLE clicks (id int) SERVER lake; CREATE TABLE clicks_twin (id int); GRANT SELECT ON clicks TO engine")
    click()
    with open(output, "w") as rows, open(LOGS / "flink.log", "w") as log:
        stream = subprocess.Popen([*java("Stream", "flink2"), "clicks"], stdout=rows, stderr=log)
    try:
        wait_until("Flink streams", streamed)
        with Engine("pyiceberg") as engine, repeating(click, 0.3):
            crashes(engine, program, "beside_flink")
        click()
        expected = sorted(sql("TABLE clicks_twin"))
        wait_until("Flink has the last row", lambda: expected[-1] in streamed() and len(streamed()) >= len(expected))
        check("Flink has each row once", streamed(), expected)
    finally:
        stream.kill()
        stream.wait()
    check_table("clicks")


# ---- vended keys ----


def keys() -> None:
    """The engines have no keys of their own, and a database of their own whose warehouse is on MinIO."""
    import servers

    sql("CREATE DATABASE bucket")
    with servers.minio() as store, ExitStack() as stack:
        read_all.sql(
            "bucket",
            f"""CREATE EXTENSION bifang_fdw;
            CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '{store.endpoint}', s3_region '{servers.REGION}');
            CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS (s3_access_key_id '{servers.KEY}', s3_secret_access_key '{servers.SECRET}', s3_vend_keys 'true');
            CREATE FOREIGN TABLE events (id int NOT NULL, v int) SERVER lake;
            GRANT ALL ON events TO engine""",
        )
        stack.enter_context(patch.dict(os.environ, VENDED="1"))
        stack.callback(Program("bucket").kill)
        for n, name in enumerate(("pyiceberg", "duckdb", "clickhouse", "spark"), 1):
            read_all.sql("bucket", f"INSERT INTO events VALUES ({n}, 0); UPDATE events SET v = v + 1")
            with Engine(name) as engine:
                if name in CHANGES:
                    check(f"{name} writes with vended keys", engine.run(CHANGES[name]["insert"].format(t="events", id=-n)).get("error"), None)
                check(f"{name} reads with them", engine.rows("events"), sorted(read_all.sql("bucket", "TABLE events")))
                if name == "spark":
                    check("and renews them", engine.run("RENEW lake.public.events"), {"rows": [True]})


def run_part(name: str, program: Program) -> None:
    import beside
    import columns
    import history

    if name == "kit":
        kit()
    elif name == "history":
        history.history()
    elif name in pipelines.TOOLS:
        pipelines.run(name)
    elif name == "keys":
        keys()
    elif name == "upserts":
        beside.flink_upserts()
    elif name == "flink":
        if "crashes" in STEPS:
            flink(program)
        if "beside" in STEPS:
            beside.beside_flink(program)
    else:
        with Engine(name) as engine:
            if "reads" in STEPS:
                reads(engine)
            if "reads" in STEPS and name == "duckdb":
                slow_join(engine)
            if "documents" in STEPS:
                documents(engine)
            if "protocol" in STEPS:
                protocol.run(engine)
            if "repairs" in STEPS:
                lost_files.run(engine)
            if "writes" in STEPS and name in CHANGES:
                writes(engine)
            if "columns" in STEPS:
                columns.run(engine)
            if "orders" in STEPS and name in ("pyiceberg", "duckdb"):
                beside.orders(engine)
            if "beside" in STEPS and name in CHANGES:
                beside.beside(engine, program)
            if "crashes" in STEPS and name in CHANGES:
                lost_answer(engine, program)
                crashes(engine, program)
        if "tokens" in STEPS:
            tokens(name)


def main() -> None:
    set_up()
    program = Program()
    try:
        for part in sys.argv[1:]:
            began = time.monotonic()
            try:
                run_part(part, program)
            except Exception:
                counts["failed"] += 1
                print(f"FAIL {part}: {traceback.format_exc()}", flush=True)
            print(f"{part} took {time.monotonic() - began:.0f} s", flush=True)
    finally:
        program.kill()
    finish()


if __name__ == "__main__":
    main()
