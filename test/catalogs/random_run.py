#!/usr/bin/env python3
"""Three sessions, PyIceberg and Spark take random turns on a table in a real catalog, beside a heap twin.

Run by run.sh. Whatever changes the table here changes the twin in the same transaction, and another engine's change is
made to the twin right after it. Some flushes lose a request or an answer, or meet kill -9 there. First each request of a
flush is struck in each way, and then the random steps follow. The steps are logged in build/test/catalogs.
"""
import collections
import contextlib
import itertools
import os
import random
import subprocess
import sys
import traceback
import warnings

import peers
import psycopg2
import pyarrow as pa
from pyiceberg.catalog import load_catalog

SEED = int(os.environ.get("BIFANG_SEED") or 1)
STEPS = int(os.environ.get("BIFANG_STEPS") or 300)
STRIKES = [("after", False)] if os.environ.get("QUICK") else list(itertools.product(["before", "after"], [False, True]))
SERVER = [os.path.join(peers.HERE, "..", "tools", "server.sh")]
CATALOGS = {"rest": peers.rest, "seaweedfs": peers.seaweedfs, "hive": peers.metastore, "hive-lock-free": peers.metastore}
REFUSALS = ("55P03", "40001")
SCHEMA = pa.schema([("id", pa.int64()), ("v", pa.int32()), ("k", pa.int32())])
DIFFERENCE = "SELECT count(*) FROM ((TABLE t EXCEPT ALL TABLE twin) UNION ALL (TABLE twin EXCEPT ALL TABLE t)) x"


class Session:
    def __init__(self, run):
        self.run, self.open = run, False
        self.db = psycopg2.connect(dbname=run.name)
        self.db.autocommit = True
        self("SET lock_timeout = '200ms'")

    def __call__(self, query):
        print(f"{self.run.step}: {query};", file=self.run.log, flush=True)
        with self.db.cursor() as cursor:
            cursor.execute(query)
            return cursor.fetchall() if cursor.description else None

    def end(self, command):
        if self.open:
            self.open = False
            self(command)


class Run:
    def __init__(self, name, port, s3_port, spark, log):
        self.name, self.spark, self.log, self.step = name.replace("-", "_"), spark, log, 0
        self.dice, self.counts, self.proxy = random.Random(SEED), collections.Counter(), peers.Proxy(port)
        self.sessions, self.columns = [], 0
        self.table = f"{self.name}.{self.name}.t"
        kind, scheme = ("hive", "thrift") if name.startswith("hive") else ("rest", "http")
        theirs = peers.s3_properties(s3_port) | {"type": kind, "uri": f"{scheme}://127.0.0.1:{port}"}
        options = {"catalog": kind, "catalog_uri": f"{scheme}://127.0.0.1:{self.proxy.port}", "s3_endpoint": theirs["s3.endpoint"],
                   "s3_region": peers.REGION, "catalog_timeout": "60"}
        if name != "rest":
            options["catalog_warehouse"] = theirs["warehouse"] = "s3://warehouse/" + (name if kind == "hive" else "")
        self.connect_engines(theirs)
        self.create(options, locks=name != "hive-lock-free")

    def connect_engines(self, properties):
        self.pyiceberg = load_catalog(self.name, **properties)
        if self.spark:
            self.spark.conf.set(f"spark.sql.catalog.{self.name}", "org.apache.iceberg.spark.SparkCatalog")
            for key, value in (properties | {"io-impl": "org.apache.iceberg.aws.s3.S3FileIO", "cache-enabled": "false"}).items():
                self.spark.conf.set(f"spark.sql.catalog.{self.name}.{key}", value)

    def create(self, options, locks):
        subprocess.run(["createdb", self.name], check=True)
        self.connect()
        self.sessions[0](f"""CREATE EXTENSION bifang_fdw;
            CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS ({", ".join(f"{k} '{v}'" for k, v in options.items())});
            CREATE USER MAPPING FOR PUBLIC SERVER cat OPTIONS (s3_access_key_id '{peers.KEY}', s3_secret_access_key '{peers.SECRET}');
            CREATE FOREIGN TABLE t (id bigint, v int, k int) SERVER cat OPTIONS (namespace '{self.name}', partition_by 'bucket(2, id)');
            CREATE TABLE twin (id bigint, v int, k int);
            SELECT bifang.set_property('t', 'write.' || c || '.mode', 'merge-on-read') FROM unnest('{{delete,update}}'::text[]) c;
            SELECT bifang.set_property('t', 'engine.hive.lock-enabled', '{str(locks).lower()}')""")
        self.expect_delivered()

    def connect(self):
        self.sessions = [Session(self) for _ in range(3)]

    def expect_delivered(self):
        waiting = self.sessions[0]("SELECT error FROM bifang.undelivered")
        assert not waiting, waiting

    def condition(self):
        return self.dice.choice([f"k = {self.dice.randrange(20)}", f"v = {self.dice.randint(max(self.step - 30, 0), self.step)}"])

    def new_rows(self):
        return [(self.step * 1000 + i, self.step, self.dice.randrange(20)) for i in range(self.dice.randint(1, 30))]

    # What sessions do.

    def both(self, s, command):
        s(f"{command.format('t')}; {command.format('twin')}")

    def insert(self, s):
        self.both(s, "INSERT INTO {} (id, v, k) VALUES " + str(self.new_rows())[1:-1])

    def update(self, s):
        self.both(s, f"UPDATE {{}} SET v = {self.step} WHERE {self.condition()}")

    def delete(self, s):
        self.both(s, f"DELETE FROM {{}} WHERE {self.condition()}")

    def compare(self, s):
        assert s(DIFFERENCE) == [(0,)], "the table differs from its twin"

    def maintain(self, s):
        s("SELECT bifang." + self.dice.choice(["flush('t')", "flush('t')", "commit('t')", "roll('t')", "offload('t')", "optimize('t')",
                                               "optimize('t', rewrite => 'all')"]))

    def in_session(self, action):
        s = self.dice.choice(self.sessions)
        try:
            if not s.open:
                s.open = True
                s("BEGIN ISOLATION LEVEL " + self.dice.choice(["READ COMMITTED", "READ COMMITTED", "REPEATABLE READ"]))
            action(s)
            if self.dice.random() < 0.6:
                s.end("COMMIT" if self.dice.random() < 0.8 else "ROLLBACK")
        except psycopg2.Error as error:
            if error.pgcode not in REFUSALS:
                raise
            s.end("ROLLBACK")

    # What is done while no transaction is open.

    def rest(self):
        for s in self.sessions:
            s.end("COMMIT")
        return self.sessions[0]

    def flush(self):
        s = self.rest()
        s("SELECT bifang.flush('t')")
        s("SELECT bifang.sync('t')")
        return s

    def add_column(self):
        self.columns += 1
        self.both(self.rest(), f"ALTER TABLE {{}} ADD c{self.columns} numeric(9,2)")

    def clean_up(self):
        s = self.flush()
        s("SELECT bifang.expire('t', '0', 3)")
        s("SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage()")
        assert s("SELECT * FROM bifang.check('t') WHERE severity <> 'notice'") == []

    def strike(self, n, when, kills):
        """False: a flush has fewer requests."""
        s = self.flush()
        self.insert(s)
        self.update(s)
        print(f"-- request {n} is cut off {when}, kill -9: {kills}", file=self.log)
        self.proxy.fault = (n, when, lambda: kills and subprocess.run([*SERVER, "crash", "catalogs"], check=True, capture_output=True))
        with contextlib.suppress(psycopg2.Error):
            s("SELECT bifang.flush('t')")
        struck, self.proxy.fault = self.proxy.fault is None, None
        if struck and kills:
            subprocess.run([*SERVER, "restart", "catalogs"], check=True, capture_output=True)
            self.connect()
        self.counts["kill -9" if kills else "cut off"] += struck
        self.compare(self.sessions[0])
        if self.dice.random() < 0.5 and self.name != "hive":  # there our lock may be left until we deliver
            self.pyiceberg_appends()
        self.they_read()
        return struck

    def strike_at_random(self):
        self.strike(self.dice.randint(1, 6), self.dice.choice(["before", "after"]), self.dice.random() < 0.3)

    # What other engines do. They append at any time, and change rows only when they have seen ours.

    def their_table(self):
        return self.pyiceberg.load_table(f"{self.name}.t")

    def pyiceberg_appends(self):
        rows = self.new_rows()
        self.their_table().append(pa.table(list(zip(*rows, strict=True)), schema=SCHEMA))
        self.sessions[0](f"INSERT INTO twin (id, v, k) VALUES {str(rows)[1:-1]}")

    def append_beside_open_transactions(self):
        for s in self.sessions:
            if s is self.sessions[0] or (s.open and s("SHOW transaction_isolation") != [("read committed",)]):
                s.end("COMMIT")
        self.pyiceberg_appends()

    def pyiceberg_deletes(self):
        s, where = self.flush(), self.condition()
        self.their_table().delete(where)
        s(f"DELETE FROM twin WHERE {where}")

    def spark_writes(self):
        if not self.spark:
            return
        s = self.flush()
        command = self.dice.choice([f"DELETE FROM {{}} WHERE {self.condition()}", f"UPDATE {{}} SET v = {self.step} WHERE {self.condition()}",
                                    "INSERT INTO {} (id, v, k" + "".join(f", c{i + 1}" for i in range(self.columns)) + ") VALUES "
                                    + ", ".join(str(row)[:-1] + ", NULL" * self.columns + ")" for row in self.new_rows())])
        self.spark.sql(command.format(self.table))
        s(command.format("twin"))

    def spark_maintains(self):
        if self.spark:
            self.flush()
            self.spark.sql(f"CALL {self.name}.system." + self.dice.choice([
                f"rewrite_data_files(table => '{self.table}', options => map('rewrite-all', 'true'))",
                f"expire_snapshots(table => '{self.table}', older_than => TIMESTAMP '2999-01-01', retain_last => 1)"])).collect()

    def they_read(self):
        want = sorted(self.flush()("SELECT id, v, k FROM twin"))
        self.expect_delivered()
        got = self.their_table().scan(selected_fields=("id", "v", "k")).to_arrow()
        assert sorted(zip(*got.to_pydict().values(), strict=True)) == want, "PyIceberg reads other rows"
        if self.spark and self.dice.random() < 0.3:
            assert sorted(map(tuple, self.spark.sql(f"SELECT id, v, k FROM {self.table}").collect())) == want, "Spark reads other rows"

    def go(self):
        for when, kills in STRIKES:
            for n in itertools.count(1):
                self.step += 1
                if not self.strike(n, when, kills):
                    break
            self.clean_up()
        ours = {self.insert: 25, self.update: 10, self.delete: 5, self.compare: 20, self.maintain: 15}
        weights = ours | {self.append_beside_open_transactions: 8, self.pyiceberg_deletes: 2, self.spark_writes: 4, self.spark_maintains: 2,
                          self.they_read: 2, self.strike_at_random: 3, self.clean_up: 2, self.add_column: 1}
        for _ in range(STEPS):
            self.step += 1
            action, = self.dice.choices(list(weights), list(weights.values()))
            print(f"-- {action.__name__}", file=self.log)
            self.counts[action.__name__] += 1
            self.in_session(action) if action in ours else action()
        self.they_read()
        self.compare(self.sessions[0])
        self.nested_columns()
        self.rename_and_drop()

    def nested_columns(self):
        """The catalog numbers the fields of a new table, which has a row by then."""
        s = self.sessions[0]
        s(f"""CREATE FOREIGN TABLE n (tags text[] NOT NULL, city text, id int) SERVER cat
                OPTIONS (namespace '{self.name}', partition_by 'city', primary_key 'id', managed 'true');
            INSERT INTO n VALUES ('{{a}}', 'Oslo', 1)""")
        s("SELECT bifang.flush('n')")
        self.expect_delivered()
        assert self.pyiceberg.load_table(f"{self.name}.n").scan().to_arrow().to_pylist() == [{"tags": ["a"], "city": "Oslo", "id": 1}]
        s("DROP FOREIGN TABLE n")

    def rename_and_drop(self):
        s = self.sessions[0]
        if self.name != "seaweedfs":  # it cannot rename
            s(f"SELECT bifang.rename_table('cat', '{self.name}', 't', '{self.name}', 'u')")
            assert self.pyiceberg.list_tables(self.name) == [(self.name, "u")]
        s(f"CREATE SCHEMA again; IMPORT FOREIGN SCHEMA {self.name} FROM SERVER cat INTO again")
        s(f"SELECT bifang.drop_table('cat', '{self.name}', '{self.pyiceberg.list_tables(self.name)[0][1]}')")
        self.expect_delivered()
        assert self.pyiceberg.list_tables(self.name) == []


def main():
    warnings.simplefilter("ignore")
    names, failed = sys.argv[1:] or list(CATALOGS), 0
    spark = None if os.environ.get("NO_SPARK") else peers.start_spark("spark")
    with peers.minio() as minio:
        for name in names:
            try:
                with CATALOGS[name](minio) as (port, s3_port), open(f"{peers.WORK}/run-{name}.log", "w") as log:
                    run = Run(name, port, s3_port, spark, log)
                    run.go()
                    print(f"ok {name}: {dict(run.counts)}", flush=True)
            except Exception:
                failed += 1
                print(f"FAILED {name}, seed {SEED}: {traceback.format_exc()[-3000:]}", flush=True)
                subprocess.run([*SERVER, "restart", "catalogs"], check=True, capture_output=True)
    print(f"{len(names) - failed} passed, {failed} failed, 0 skipped")
    return failed


sys.exit(main())
