"""The application: lake tables with heap twins, which change in the same transactions, and the threads that keep it busy."""

import random
import threading
import time
import traceback

from machines import OUTAGES, SEED
from read_all import check

# The schema analytics comes before the extension's own in a dump.
EVENTS, ACCOUNTS, FACTS = "public.events", "public.accounts", "analytics.facts"
COLUMNS = {EVENTS: "id bigint, v bigint, ts timestamptz", ACCOUNTS: "id bigint PRIMARY KEY, v bigint", FACTS: "id bigint, v bigint, doc jsonb"}
OPTIONS = {EVENTS: "WITH (partition_by = 'day(ts)')", ACCOUNTS: "", FACTS: "WITH (freshness = '5')"}
# Stands for a foreign server without options.
EMBEDDED = "embedded"


def create(server, warehouse=None):
    """Makes the database, with the manual's warehouse unless another one is given."""
    server.sql("CREATE DATABASE shop", "postgres")
    if warehouse == EMBEDDED:
        server.sql("CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw")
    else:
        server.sql(server.example("CREATE EXTENSION"))
    if warehouse not in (None, EMBEDDED):
        server.sql(f"ALTER SERVER lake OPTIONS (SET warehouse '{warehouse}')")
    server.sql("CREATE SCHEMA analytics; CREATE ROLE engine LOGIN PASSWORD 'secret'")
    for table, columns in COLUMNS.items():
        server.sql(f"CREATE TABLE {table} ({columns}) USING bifang {OPTIONS[table]}; CREATE TABLE {table}_twin ({columns}); GRANT SELECT ON {table} TO engine")


def keyed_change(dice):
    """Statements that insert, update and delete rows of a table {t} with the key id and the column v."""
    first = dice.randrange(300)
    return f"""INSERT INTO {{t}} AS a (id, v) SELECT g, g FROM generate_series({first}, {first + 9}) g ON CONFLICT (id) DO UPDATE SET v = a.v + 1;
        DELETE FROM {{t}} WHERE id = {dice.randrange(300)}"""


def change(server, dice):
    """One transaction that changes each table and its twin."""
    v = dice.randrange(10**9)
    changes = {
        EVENTS: f"INSERT INTO {{t}} SELECT g, {v}, now() FROM generate_series(1, {dice.choice([1, 3, 20])}) g",
        ACCOUNTS: keyed_change(dice),
        FACTS: f"INSERT INTO {{t}} VALUES ({v % 50}, {v}, jsonb_build_object('v', {v})); UPDATE {{t}} SET v = v + 1 WHERE id = {dice.randrange(500)}",
    }
    server.sql("; ".join(text.replace("{t}", name) for table, text in changes.items() for name in (table, f"{table}_twin")))


def flush(server):
    for table in COLUMNS:
        server.sql(f"SELECT bifang.flush('{table}')")


def fill(server, dice):
    """Leaves rows and deletes both in Parquet files and in the log."""
    for n in range(1, 26):
        change(server, dice)
        if n % 10 == 0:
            flush(server)


def age(server, tables=COLUMNS):
    """Replaces the tables' files, and expires every snapshot that has the old ones."""
    for table in tables:
        server.sql(f"SELECT bifang.optimize('{table}', rewrite => 'all')")
        server.sql(f"SELECT bifang.expire('{table}', older_than => '0', keep => 1)")


def differences(server, table, twin):
    return server.sql(f"WITH a AS (TABLE {table}), b AS (TABLE {twin}) (TABLE a EXCEPT ALL TABLE b) UNION ALL (TABLE b EXCEPT ALL TABLE a) LIMIT 5")


def compare(server, when):
    for table in COLUMNS:
        check(f"{when}: {table} on {server.name} has rows", server.value(f"SELECT count(*) > 0 FROM {table}"), True)
        check(f"{when}: {table} on {server.name} differs from its twin in", differences(server, table, f"{table}_twin"), [])


def check_files(server, when):
    check(f"{when}: bifang.check() on {server.name}", server.sql("SELECT * FROM bifang.check() WHERE severity <> 'notice'"), [])


def check_goes_on(server, when):
    """The server takes upserts, flushes and maintenance, as the owner of its tables."""
    fill(server, server.site.dice)
    flush(server)
    check(f"{when}: unflushed rows", server.value("SELECT sum(unpublished_rows) FROM bifang.lag"), 0)
    age(server)
    compare(server, f"{when}, and written")
    check_files(server, when)


class Routine(threading.Thread):
    """Repeats a step at an interval, through outages. It pauses while another thread holds `turn`."""

    def __init__(self, site, name, seconds, step):
        super().__init__(name=name, daemon=True)
        self.site, self.seconds, self.step = site, seconds, step
        self.turn, self.ended, self.successes, self.errors = threading.Lock(), threading.Event(), 0, []
        site.callback(self.ended.set)
        self.start()

    def run(self):
        dice, due = random.Random(f"{SEED} {self.name}"), 0
        while not self.ended.wait(max(due - time.monotonic(), 0.1)):
            due = time.monotonic() + self.seconds
            try:
                with self.turn:
                    self.step(dice)
                self.successes += 1
            except OUTAGES as error:
                self.errors.append(str(error))
                self.site.log(f"{self.name}: {error}")
            except Exception:
                check(f"a step of the {self.name}", traceback.format_exc()[-700:], "no error")

    def end(self):
        self.ended.set()
        self.join()
        check(f"{self.site.name}: the {self.name} has worked", self.successes > 0, True)
