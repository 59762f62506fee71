#!/usr/bin/env python3
"""Two databases change shared tables beside heap twins, while Spark maintains the tables and the server is killed.

Run by sharing.sh. The built-in catalog of database "first" and a REST catalog each have the TABLES and a mirror. To
database "second" both are outside catalogs. Each database changes only its own range of ids, and its twin in the same
transaction. Only the background worker flushes until the end. The steps are logged in build/test/sharing/run.log.
"""
import collections
import contextlib
import os
import random
import re
import subprocess
import sys
import threading
import time
import traceback
from pathlib import Path

import duckdb
import peers
import psycopg2

SEED = int(os.environ.get("BIFANG_SEED") or 1)
DURATION = int(os.environ["DURATION"])
COMPACTS = not os.environ.get("NO_COMPACTION")
COMPACTIONS_MIN = (20 if DURATION >= 900 else 1) if COMPACTS else 0
SERVER = os.path.join(peers.HERE, "..", "tools", "server.sh")
CATALOGS = ("builtin", "rest")
TABLES = ("keyed", "plain", "third")
FIRST_ID = {"first": 0, "second": 1000}
N_IDS = 300
PAUSE = 0.4
# Spark expires no snapshot that was the head so recently, because a running query may be reading its files.
READER_SECONDS = 20
# The last is how Spark reports a refusal by the built-in catalog.
LOST_RACE = "ValidationException|CommitFailedException|UncheckedSQLException"

failures = []
counts = collections.Counter()
done = threading.Event()
# Odd while the server is being killed and started again.
era = 0


def log(text):
    with open(f"{peers.WORK}/run.log", "a") as file:
        print(time.strftime("%H:%M:%S"), text, file=file)


def fail(text):
    log(f"FAILED {text}")
    failures.append(text)


def was_killed(since):
    return since % 2 == 1 or era != since


class Session:
    def __init__(self, database):
        self.database, self.db, self.era = database, None, era

    def __call__(self, query):
        if self.db is None or self.era != era:
            self.era, self.db = era, None
            self.db = psycopg2.connect(dbname=self.database, options="-c statement_timeout=120s")
            self.db.autocommit = True
        log(f"{self.database}: {query}")
        with self.db.cursor() as cursor:
            cursor.execute(query)
            return cursor.fetchall() if cursor.description else None


def difference(x, y):
    return f"(SELECT 'extra', * FROM ({x} EXCEPT ALL {y}) a) UNION ALL (SELECT 'lost', * FROM ({y} EXCEPT ALL {x}) b) LIMIT 10"


# ---- the tables ----

def create(database, rest_port):
    subprocess.run(["createdb", database], check=True)
    s = Session(database)
    own = f"warehouse '{peers.WORK}/lake/{database}"
    builtin = "" if database == "first" else (
        f", catalog 'sql', catalog_host '127.0.0.1', catalog_port '{os.environ['PGPORT']}', catalog_dbname 'first', "
        "catalog_schema 'bifang', catalog_name 'builtin'")
    s(f"""CREATE EXTENSION bifang_fdw;
        CREATE SERVER builtin FOREIGN DATA WRAPPER bifang_fdw OPTIONS ({own}_builtin'{builtin});
        CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw
            OPTIONS ({own}_rest', catalog 'rest', catalog_uri 'http://127.0.0.1:{rest_port}', catalog_timeout '60');
        CREATE USER MAPPING FOR PUBLIC SERVER builtin OPTIONS (user 'postgres')""")
    for catalog in CATALOGS:
        s(f"CREATE SCHEMA {catalog}")
        for table in TABLES:
            name = f"{catalog}.{table}"
            options = ", primary_key 'id', on_conflict 'update'" if table == "keyed" else ""
            s(f"CREATE FOREIGN TABLE {name} (id int, v int) SERVER {catalog} OPTIONS (table '{table}'{options})")
            s(f"CREATE TABLE {name}_twin (id int {'PRIMARY KEY' if options else ''}, v int)")
            if table == "third" and database == "first":
                s(f"SELECT bifang.set_property('{name}', 'format-version', '3')")
            rows = f"SELECT {FIRST_ID[database]} + g, 0 FROM generate_series(0, {N_IDS - 1}) g" + ("" if options else ", generate_series(1, 2)")
            s(f"INSERT INTO {name} {rows}; INSERT INTO {name}_twin {rows}")
            s(f"SELECT bifang.flush('{name}')")
        if database == "first":
            s(f"CREATE TABLE {catalog}.mirror_twin (id int PRIMARY KEY, v int); INSERT INTO {catalog}.mirror_twin TABLE {catalog}.keyed_twin")
            s(f"SELECT bifang.create_mirror('{catalog}.mirror_twin', '{catalog}.mirror', '{catalog}')")
            s(f"SELECT bifang.flush('{catalog}.mirror')")


def tables_of(database):
    return [(catalog, table) for catalog in CATALOGS for table in TABLES + (("mirror",) if database == "first" else ())]


# ---- the databases ----

def change(dice, database, catalog, table):
    """Tables without a key get equal rows, of which some changes take just one."""
    name, twin = f"{catalog}.{table}", f"{catalog}.{table}_twin"
    key, v = FIRST_ID[database] + dice.randrange(N_IDS), dice.randrange(3)
    is_keyed = table in ("keyed", "mirror")
    command = dice.choice([f"INSERT INTO {{0}} VALUES ({key}, {v})" + ("" if is_keyed else f", ({key}, {v})")] * 2 + [
        f"UPDATE {{0}} SET v = {v} WHERE id BETWEEN {key} AND {key + 2}", f"DELETE FROM {{0}} WHERE id = {key}",
        f"DELETE FROM {{0}} WHERE id = {key} AND ctid = (SELECT ctid FROM {{0}} WHERE id = {key} AND v = 0 LIMIT 1)"])
    upsert = " ON CONFLICT (id) DO UPDATE SET v = excluded.v" if is_keyed and command.startswith("INSERT") else ""
    return command.format(twin) + upsert + ("" if table == "mirror" else "; " + command.format(name))


def comparison(database, catalog, table):
    """A mirror lags behind its twin, so only its key is checked."""
    if table == "mirror":
        return f"SELECT id FROM {catalog}.mirror GROUP BY id HAVING count(*) > 1"
    first = FIRST_ID[database]
    return difference(f"SELECT * FROM {catalog}.{table} WHERE id BETWEEN {first} AND {first + 999}", f"TABLE {catalog}.{table}_twin")


def write(database):
    dice, s = random.Random(f"{SEED} {database}"), Session(database)
    while not done.wait(PAUSE):
        since, compares = era, dice.random() < 0.2
        catalog, table = dice.choice(tables_of(database))
        try:
            wrong = s(comparison(database, catalog, table) if compares else change(dice, database, catalog, table))
            counts["comparisons" if compares else "changes"] += 1
            if wrong:
                fail(f"{catalog}.{table} in {database} differs from its twin: {wrong}")
        except psycopg2.Error as error:
            if not was_killed(since):
                fail(f"{catalog}.{table} in {database}: {error}")


def kill():
    global era
    dice = random.Random(f"{SEED} kill")
    while not done.wait(dice.uniform(0.2, 1) * min(DURATION / 2, 120)):
        era += 1
        log("kill -9")
        subprocess.run([SERVER, "crash", "sharing"], check=True, capture_output=True)
        subprocess.run([SERVER, "restart", "sharing"], check=True, capture_output=True)
        counts["kill -9"] += 1
        era += 1


def in_thread(work, *args):
    def guarded():
        try:
            work(*args)
        except Exception:
            fail(traceback.format_exc())

    thread = threading.Thread(target=guarded, daemon=True)
    thread.start()
    return thread


# ---- Spark ----

class Spark:
    def __init__(self, rest_port):
        self.session, self.heads = peers.start_spark("shared"), collections.defaultdict(list)
        jdbc = {"type": "jdbc", "uri": f"jdbc:postgresql://127.0.0.1:{os.environ['PGPORT']}/first?currentSchema=bifang",
                "jdbc.user": os.environ["PGUSER"], "jdbc.schema-version": "V1", "warehouse": f"{peers.WORK}/lake/first_builtin",
                "retryable_status_codes": "57P01,57P02"}
        for catalog, properties in zip(CATALOGS, (jdbc, {"type": "rest", "uri": f"http://127.0.0.1:{rest_port}"}), strict=True):
            self.session.conf.set(f"spark.sql.catalog.{catalog}", "org.apache.iceberg.spark.SparkCatalog")
            for key, value in (properties | {"cache-enabled": "false"}).items():
                self.session.conf.set(f"spark.sql.catalog.{catalog}.{key}", value)

    def load(self, name):
        return self.session._jvm.org.apache.iceberg.spark.Spark3Util.loadIcebergTable(self.session._jsparkSession, name)

    def call(self, catalog, table, procedure, arguments):
        return self.session.sql(f"CALL {catalog}.system.{procedure}(table => '{catalog}.{catalog}.{table}'{arguments})").collect()[0]

    def compact(self, catalog, table):
        return self.call(catalog, table, "rewrite_data_files", ", options => map('rewrite-all', 'true')").rewritten_data_files_count

    def rewrite_deletes(self, catalog, table):
        return self.call(catalog, table, "rewrite_position_delete_files", ", options => map('rewrite-all', 'true')")[0]

    def rewrite_manifests(self, catalog, table):
        return self.call(catalog, table, "rewrite_manifests", "")[0]

    def expire(self, catalog, table):
        for each in (*TABLES, "mirror"):
            head = self.load(f"{catalog}.{catalog}.{each}").currentSnapshot().timestampMillis()
            self.heads[catalog, each].append((time.monotonic(), head))
        old = [ms for seen, ms in self.heads[catalog, table] if seen < time.monotonic() - READER_SECONDS]
        before = time.strftime("%Y-%m-%d %H:%M:%S+00:00", time.gmtime(old[-1] // 1000)) if old else None
        return before and sum(self.call(catalog, table, "expire_snapshots",
                                        f", older_than => TIMESTAMP '{before}', clean_expired_metadata => true"))

    def attempt(self, action, catalog, table):
        """Spark may lose a race against a flush. Any other error is a failure."""
        since = era
        try:
            outcome = "committed" if action(catalog, table) else "had nothing to do"
        except Exception as error:
            outcome = "killed" if was_killed(since) else "refused"
            log(str(error)[:3000])
            if "NotFoundException" in str(error) or not (was_killed(since) or re.search(LOST_RACE, str(error))):
                fail(f"Spark, {action.__name__} of {catalog}.{table}: {str(error)[:600]}")
        log(f"Spark: {action.__name__} {catalog}.{table} {outcome}")
        counts[f"{catalog} {action.__name__} {outcome}"] += 1

    def maintain(self, until):
        dice = random.Random(f"{SEED} Spark")
        while True:
            for catalog, table in sorted(tables_of("first"), key=lambda t: t[1]):
                for action in [dice.choice([self.rewrite_deletes, self.rewrite_manifests])] + [self.compact] * COMPACTS + [self.expire]:
                    if time.monotonic() > until or len(failures) >= 20:
                        return
                    self.attempt(action, catalog, table)


# ---- the end ----

def start_duckdb():
    db = duckdb.connect(config={"autoinstall_known_extensions": False})
    for name in "avro", "iceberg":
        extension, = Path(duckdb.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension")
        db.load_extension(str(extension))
    return db


def compare_all(spark, duck, catalog, table):
    name = f"{catalog}.{table}"
    sessions = [Session(database) for database in FIRST_ID if (catalog, table) in tables_of(database)]
    for s in sessions:
        s(f"ALTER FOREIGN TABLE {name} OPTIONS (ADD worker 'off')")
        s(f"SELECT bifang.flush('{name}')")
    want = collections.Counter(row for s in sessions for row in s(f"TABLE {name}_twin"))
    metadata = spark.load(f"{catalog}.{name}").operations().current().metadataFileLocation()
    readers = {f"database {s.database}": s(f"TABLE {name}") for s in sessions} | {
        "Spark": map(tuple, spark.session.table(f"{catalog}.{name}").collect()),
        "DuckDB": duck.execute("FROM iceberg_scan(?)", [re.sub("^file:/+", "/", metadata)]).fetchall()}
    for reader, rows in readers.items():
        got = collections.Counter(rows)
        if got != want:
            fail(f"{name} in {reader}: extra {list(got - want)[:10]}, lost {list(want - got)[:10]}")
    for s in sessions:
        for problem in s(f"SELECT * FROM bifang.check('{name}') WHERE severity = 'error'"):
            fail(f"{name} in database {s.database}: {problem}")


def run(rest_port):
    for database in FIRST_ID:
        create(database, rest_port)
    spark = Spark(rest_port)
    threads = [in_thread(write, database) for database in FIRST_ID] + [in_thread(kill)]
    spark.maintain(time.monotonic() + DURATION)
    done.set()
    for thread in threads:
        thread.join()
    with contextlib.closing(start_duckdb()) as duck:
        for catalog, table in tables_of("first"):
            in_thread(compare_all, spark, duck, catalog, table).join()
    for catalog in CATALOGS:
        if counts[f"{catalog} compact committed"] < COMPACTIONS_MIN:
            fail(f"catalog {catalog} took fewer than {COMPACTIONS_MIN} compactions")
        for action in ("rewrite_deletes", "rewrite_manifests", "expire") * (DURATION >= 900):
            if not counts[f"{catalog} {action} committed"]:
                fail(f"catalog {catalog} took no {action}")


def main():
    os.umask(0)  # the server writes beside the files of Spark and of the REST server
    with peers.rest_server({"warehouse": f"file://{peers.WORK}/lake/rest"}) as rest_port:
        run(rest_port)
    print("\n".join(f"{n:6} {what}" for what, n in sorted(counts.items())))
    for text in failures:
        print(f"FAILED seed {SEED}: {text}")
    print(f"{int(not failures)} passed, {len(failures)} failed, 0 skipped")
    return bool(failures)


sys.exit(main())
