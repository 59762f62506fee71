#!/usr/bin/env python3
"""Three sessions and PyIceberg take random turns on lake tables that have ordinary twins.

    BIFANG_SEED=7 BIFANG_STEPS=20000 test/interop.sh random

Whatever changes a table changes its twin in the same transaction, so under every snapshot of every
isolation level one statement must find both equal, and a row conflict of the twin must be one of the table.

A seed replays: one statement runs at a time, and one that would wait for a lock fails instead, since
nobody could release it. Statements that really overlap are test/tap/t/durability/random.pl's. All that was done is
in random_run.log of the server's directory; the database stays as it was when the run ended.
"""
import collections
import logging
import os
import random
import shutil
import sys
import traceback
import warnings
import zlib

import psycopg2
import pyarrow as pa
import sqlalchemy
from pyiceberg.catalog.sql import SqlCatalog
from pyiceberg.table.snapshots import ancestors_of

SEED = int(os.environ.get("BIFANG_SEED") or 1)
STEPS = int(os.environ.get("BIFANG_STEPS") or 1000)
LAKE = os.path.join(os.environ["INTEROP_DIR"], "random")
LOG = open(os.path.join(os.environ["INTEROP_DIR"], "random_run.log"), "w")
LEVELS = ["READ COMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"]
# PyIceberg reads version 3 and does not write it.
SHARED = ["plain", "parted"]
TABLES = SHARED + ["third"]
LOCKED, NOT_SERIALIZABLE, TOO_OLD = "55P03", "40001", "55000"
# Of columns that come and go: a value of row g, a default, the wider type.
TYPES = {
    "integer": ("g", "7", "bigint"),
    "text": ("md5(g::text)", "'none'", None),
    "numeric(9,2)": ("g / 4.0", "0.5", "numeric(20,2)"),
    "numeric": ("g / 7.0", "1.10", None),
    "integer[]": ("array_fill(g, ARRAY[g % 3])", None, "bigint[]"),
    "jsonb": ("jsonb_build_object('g', g)", "'[]'", None),
    "pair": ("(g, ARRAY[g::text, NULL])::pair", None, None),
}
TYPES |= {wider: (value, default, None) for value, default, wider in TYPES.values() if wider}

dice = random.Random(SEED)
counts = collections.Counter()
their_appends = {}  # snapshot -> step
step = 0


class Refused(Exception):
    """A lock or a serialization failure: what sessions must be ready for."""


class Session:
    def __init__(self, name, dbname="random"):
        self.name = name
        self.db = psycopg2.connect(dbname=dbname)
        self.db.autocommit = True
        self.level = None  # of the transaction that is open
        self.savepoints = 0

    def __call__(self, query):
        print(f"{step} {self.name}: {query};", file=LOG)
        with self.db.cursor() as cursor:
            try:
                cursor.execute(query)
            except psycopg2.Error as error:
                print(f"  -- {error.pgcode} {error.diag.message_primary}", file=LOG)
                if error.pgcode in (LOCKED, NOT_SERIALIZABLE):
                    raise Refused(error.diag.message_primary) from error
                raise
            # How optimize refuses to wait where that might be a deadlock.
            if self.level and len(self.db.notices) == 1 and "another transaction is changing its rows" in self.db.notices[0]:
                raise Refused(self.db.notices.pop())
            assert not self.db.notices, self.db.notices
            return cursor.fetchall() if cursor.description else None

    def begin(self, level):
        self(f"BEGIN ISOLATION LEVEL {level}")
        self.level = level

    def end(self, command):
        if self.level is not None:
            self.level, self.savepoints = None, 0
            self(command)

    def attempt(self, action, table):
        """In the session's transaction, else in one of its own. False: it was refused, and undone."""
        alone = self.level is None
        guarded = not alone and dice.random() < 0.7
        try:
            if alone:
                self.begin(dice.choice(LEVELS))
            if guarded:
                self("SAVEPOINT attempt")
            action(self, table)
            if guarded:
                self("RELEASE attempt")
            if alone:
                self.end("COMMIT")
            return True
        except Refused:
            self("ROLLBACK TO attempt; RELEASE attempt") if guarded else self.end("ROLLBACK")
            return False

    def extra_columns(self, table):
        """As they are now, not as the snapshot has them."""
        with self.db.cursor() as cursor:
            self(f"SELECT FROM {table}_twin LIMIT 0")
            cursor.execute(f"SELECT * FROM {table}_twin LIMIT 0")
            return {c.name: list(TYPES)[int(c.name.split("_")[1])] for c in cursor.description[4:]}


def condition():
    """In words that PyIceberg has, too."""
    low = dice.randrange(1000)
    return dice.choice([f"k = {dice.randrange(4)} and n < {low}", f"n >= {low} and n < {low + 100}", f"v > {step - 40}",
                        f"v < {step - 300}", f"k is null and n > {low}", f"n in ({low}, {low + 1}, {low + 2})"])


# What sessions do. A row is known by (id, v), v being the step that wrote it. ----------------------------------

def insert(s, table):
    rows = dice.randint(1, 5000 if dice.random() < 0.01 else 20)
    extra = "".join(f", CASE WHEN g % 5 > 0 THEN {TYPES[t][0]} END" for t in s.extra_columns(table).values())
    s(f"WITH x AS (INSERT INTO {table}_twin SELECT {step * 10000} + g, {step}, nullif((g + {step}) % 5, 4), "
      f"({dice.randrange(1000)} + g) % 1000{extra} FROM generate_series(1, {rows}) g RETURNING *) INSERT INTO {table} TABLE x")


def copy(s, table):
    path = os.path.join(LAKE, "rows")
    s(f"COPY (SELECT {step * 10000} + g, {step}, g % 4, g FROM generate_series(1, {dice.randint(0, 200)}) g) TO '{path}'")
    s(f"COPY {table} (id, v, k, n) FROM '{path}'; COPY {table}_twin (id, v, k, n) FROM '{path}'")


def change(s, table, command):
    ours = s(command.format(table) + " RETURNING id, v")
    try:
        twins = s(command.format(table + "_twin") + " RETURNING id, v")
    except Refused as why:
        assert "dependencies" in str(why), f"only the twin has a conflict: {why}"
        raise
    assert sorted(ours) == sorted(twins), f"other rows were changed: {sorted(set(ours) ^ set(twins))[:10]}"


def delete(s, table):
    change(s, table, "DELETE FROM {} WHERE " + condition())


def update(s, table):
    change(s, table, f"UPDATE {{}} SET v = {step}, k = (k + {dice.randrange(2)}) % 4 WHERE {condition()}")


def truncate(s, table):
    # TRUNCATE of the twin would take its rows from older snapshots, too, and DELETE leaves what they don't see.
    if s.level != "READ COMMITTED":
        raise Refused()
    s(f"TRUNCATE {table}; DELETE FROM {table}_twin")


def alter(s, table):
    columns = s.extra_columns(table)
    name = dice.choice(sorted(columns)) if columns else None
    # Few names, so that they come back; each tells its type.
    letter = dice.choice([c for c in "abcd" if not any(n[0] == c for n in columns)])
    what = dice.choice(["add"] * (3 - len(columns)) + (["drop", "rename", "widen", "null"] if columns else []))
    if what == "add":
        kind = dice.choice(list(TYPES))
        _, default, wider = TYPES[kind]
        added = f"ADD {letter}_{list(TYPES).index(kind)}"
        default = f" DEFAULT {default}" if default and table == "third" else ""
        # The twin has the wider type at once: a heap that is rewritten is empty to older snapshots.
        s(f"ALTER TABLE {table} {added} {kind}{default}; ALTER TABLE {table}_twin {added} {wider or kind}{default}")
    elif what == "widen":
        s(f"ALTER TABLE {table} ALTER {name} TYPE {TYPES[columns[name]][2] or columns[name]}")
    elif what == "null":
        s(f"ALTER TABLE {table} ALTER n {dice.choice(['SET', 'DROP'])} NOT NULL")
    else:
        command = f"DROP {name}" if what == "drop" else f"RENAME {name} TO {letter}{name[1:]}"
        s(f"ALTER TABLE {table} {command}; ALTER TABLE {table}_twin {command}")


def compare(s, table, query=None):
    query = query or dice.choice(["SELECT * FROM {}", "SELECT * FROM {}", "SELECT * FROM {} WHERE " + condition(), "SELECT count(*) FROM {}",
                                  "SELECT k, count(*), min(n), max(v), sum(id) FROM {} GROUP BY k", "SELECT min(v), max(id), count(k) FROM {}"])
    rows = s(f"SELECT r, sum(side) FROM (SELECT x::text, 1 FROM ({query.format(table)}) x UNION ALL SELECT x::text, -1 FROM "
             f"({query.format(table + '_twin')}) x) u(r, side) GROUP BY r HAVING sum(side) <> 0 ORDER BY r")
    assert not rows, f"{len(rows)} rows differ (1 = too many, -1 = lost): {rows[:10]}"
    counts[f"compared in {s.level or LEVELS[0]}"] += 1


def check(s, table):
    found = s(f"SELECT * FROM bifang.check('{table}') WHERE severity = 'error'")
    assert not found, found


def catch_up(s, table):
    """The twin's rows at a position and the changes since are its rows now."""
    s("SAVEPOINT since")
    try:
        s(f"SELECT set_config('bifang.changes_since', at, true) FROM {table}_position")
        rows = s(f"""SELECT id, v, sum(side) FROM (SELECT id, v, 1 FROM {table}_then UNION ALL SELECT id, v, -1 FROM {table}_twin UNION ALL
            SELECT id, v, CASE WHEN change IN ('insert', 'update_after') THEN 1 ELSE -1 END FROM {table}_changes) u(id, v, side)
            GROUP BY id, v HAVING sum(side) <> 0 ORDER BY id, v""")
        assert not rows, f"{len(rows)} changes are wrong: {rows[:10]}"
        counts["changes compared"] += 1
    except psycopg2.errors.lookup(TOO_OLD):
        pass
    s(f"""ROLLBACK TO since; RELEASE since; UPDATE {table}_position SET at = bifang.position('{table}');
        DELETE FROM {table}_then; INSERT INTO {table}_then SELECT id, v FROM {table}_twin""")


def settings(s, table):
    s(f"SET bifang.tail_limit = {dice.choice([0, 1, 8, 100])}; SET bifang.log_storage = {dice.choice(['files', 'wal'])}")
    s(f"SET bifang.job_size_max = {dice.choice([0, 0, 1])}; SET bifang.write_cache = {dice.random() < 0.8}")


def remove_garbage(s, table):
    s("SELECT bifang.remove_garbage()")


def call(function, *arguments):
    def action(s, table):
        s(f"SELECT bifang.{function}('{table}'{''.join(f', {dice.choice(a)}' for a in arguments)})")
    action.__name__ = function
    return action


def control(s):
    """Of the transaction."""
    luck = dice.random()
    if s.level is None:
        s.begin(dice.choice(LEVELS))
    elif luck < 0.15:
        s.savepoints += 1
        s(f"SAVEPOINT s{s.savepoints}")
    elif luck < 0.5 and s.savepoints:
        s.savepoints = dice.randint(1, s.savepoints)
        s(f"ROLLBACK TO s{s.savepoints}")
    elif luck < 0.9:
        s.end("COMMIT" if luck < 0.75 else "ROLLBACK")
    else:
        s.end("PREPARE TRANSACTION 'p'")
        s(dice.choice(["COMMIT", "ROLLBACK"]) + " PREPARED 'p'")


# What PyIceberg does. The twin goes first: its transaction can still be rolled back. ---------------------------

def main_rows(t, where="true"):
    rows = t.scan(row_filter=where, selected_fields=("id", "v")).to_arrow()
    return sorted(zip(rows["id"].to_pylist(), rows["v"].to_pylist()))


def twin_gets(s, table, t):
    rows = [{"id": step * 10000 + i, "v": step, "k": i % 2, "n": dice.randrange(1000)} for i in range(dice.randint(1, 9))]
    s(f"INSERT INTO {table}_twin VALUES {', '.join(str(tuple(r.values())) for r in rows)}")
    return pa.Table.from_pylist(rows, schema=t.schema().as_arrow())


def twin_loses(s, table, t):
    """What main has; rows that are still in the log stay."""
    where = condition()
    print(f"  -- {where}", file=LOG)
    s(f"DELETE FROM {table}_twin WHERE (id, v) IN (VALUES {', '.join(map(str, main_rows(t, where) or [(0, 0)]))})")
    return where


def their_append(s, table, t):
    t.append(twin_gets(s, table, t))
    their_appends[t.current_snapshot().snapshot_id] = step


def their_delete(s, table, t):
    t.delete(twin_loses(s, table, t))


def their_overwrite(s, table, t):
    where = twin_loses(s, table, t)
    t.overwrite(twin_gets(s, table, t), overwrite_filter=where)


def their_rewrite(s, table, t):
    t.overwrite(t.scan().to_arrow())


def their_expire(s, table, t):
    heads = {ref.snapshot_id for ref in t.refs().values()}
    old = [x.snapshot_id for x in t.snapshots() if x.snapshot_id not in heads]
    t.maintenance.expire_snapshots().by_ids(old if dice.random() < 0.5 else dice.sample(old, len(old) // 2)).commit()


def their_rollback(s, table, t):
    """Over their appends, whose rows go, and over our optimizing, whose rows are in the log again."""
    history = list(ancestors_of(t.current_snapshot(), t.metadata))[:dice.randint(2, 5)]
    target = None
    for undone, parent in zip(history, history[1:]):
        if undone.snapshot_id in their_appends:
            s(f"DELETE FROM {table}_twin WHERE v = {their_appends[undone.snapshot_id]}")
        elif not undone.summary["bifang.writer"] or undone.summary.operation.value not in ("append", "replace"):
            break
        target = parent
    if target is None:
        raise Refused()
    t.manage_snapshots().rollback_to_snapshot(target.snapshot_id).commit()


def by_pyiceberg(their):
    def action(s, table):
        print(f"  -- PyIceberg: {their.__name__} of {table}", file=LOG)
        try:
            their(s, table, CATALOG.load_table(f"public.{table}"))
        except sqlalchemy.exc.DBAPIError as error:
            print(f"  -- {error.orig.pgcode} {error.orig.diag.message_primary}", file=LOG)
            if error.orig.pgcode in (LOCKED, NOT_SERIALIZABLE) or (their is their_expire and error.orig.pgcode == TOO_OLD):
                raise Refused() from error
            raise
    action.__name__ = their.__name__
    return action


def they_read_all(s, table):
    s(f"SELECT bifang.commit('{table}'); SELECT bifang.optimize('{table}', rewrite => 'none')")
    theirs, twins = main_rows(CATALOG.load_table(f"public.{table}")), s(f"SELECT id, v FROM {table}_twin ORDER BY 1, 2")
    assert theirs == twins, f"PyIceberg reads {len(theirs)} rows for {len(twins)}: {sorted(set(theirs) ^ set(twins))[:10]}"


# The run -------------------------------------------------------------------------------------------------------

OURS = {
    insert: 140, copy: 10, delete: 60, update: 60, truncate: 3, alter: 20, compare: 200, catch_up: 40, check: 10, settings: 15, remove_garbage: 15,
    call("settle"): 10, call("commit"): 70, call("roll"): 25, call("offload"): 25, call("expire", ["'0'"], [1, 1, 2, 5]): 20,
    call("optimize", ["NULL", 4000], ["'small'", "'due'", "'all'", "'none'"]): 50,
    call("set_partitioning", ["''", "'k'", "'bucket(2, id)'"]): 2, call("set_sort_order", ["''", "'n DESC'", "'k, id'"]): 3}
THEIRS = {by_pyiceberg(f): weight for f, weight in {
    their_append: 12, their_delete: 4, their_overwrite: 3, their_rewrite: 2, their_expire: 8, their_rollback: 15}.items()}
WEIGHTS = OURS | THEIRS | {they_read_all: 3, control: 150}


def set_up():
    os.umask(0)  # the server writes beside their files
    shutil.rmtree(LAKE, ignore_errors=True)
    os.mkdir(LAKE)
    s = Session("setup", "postgres")
    s("SET client_min_messages = warning")
    s("DROP DATABASE IF EXISTS random")
    s("CREATE DATABASE random")
    for setting in ("lock_timeout = 10", "client_min_messages = warning", "synchronous_commit = off", "jit = off",
                    "bifang.garbage_grace = 0", "bifang.ledger_size_max = '128kB'"):
        s(f"ALTER DATABASE random SET {setting}")
    s = Session("setup")
    s(f"""SET lock_timeout = 0; CREATE EXTENSION bifang_fdw; CREATE TYPE pair AS (a int, b text[]);
        CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{LAKE}')""")
    for table, options in zip(TABLES, ["", "OPTIONS (partition_by 'k')", "OPTIONS (partition_by 'bucket(2, id)')"]):
        s(f"""CREATE FOREIGN TABLE {table} (id bigint, v int, k int, n int) SERVER lake {options}; CREATE TABLE {table}_twin (LIKE {table});
            CREATE FOREIGN TABLE {table}_changes (id bigint, v int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS ("table" '{table}');
            CREATE TABLE {table}_then (id bigint, v int); CREATE TABLE {table}_position AS SELECT bifang.position('{table}') AS at;
            SELECT bifang.set_property('{table}', 'commit.manifest.min-count-to-merge', '4')""")
    s("SELECT bifang.set_property('third', 'format-version', '3')")
    # Autovacuum would hold locks at times that no seed tells.
    for table, in s("SELECT oid::regclass FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text IN ('public', 'bifang')"):
        s(f"ALTER TABLE {table} SET (autovacuum_enabled = off, toast.autovacuum_enabled = off)")


def end_all(sessions):
    for s in sessions:
        try:
            s.end("COMMIT")
        except Refused:
            pass


def take_step(sessions, outside):
    action = dice.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
    table = dice.choice(SHARED if action in THEIRS else TABLES)
    s = dice.choice(sessions)
    if action is they_read_all or (action in (alter, truncate) and dice.random() < 0.3):
        end_all(sessions)
    if action in OURS:
        return action.__name__, s.attempt(action, table)
    if action is they_read_all:
        they_read_all(outside, table)
        return action.__name__, True
    if action is control:
        try:
            control(s)
        except Refused:
            return "control", False
        return "control", True
    if dice.random() < 0.3:  # else they would seldom get past deletes that are pending
        outside.attempt(call(dice.choice(["commit", "optimize"])), table)
    outside.begin("READ COMMITTED")
    done = outside.attempt(action, table)
    outside.end("COMMIT")
    outside.attempt(compare, table)
    return action.__name__, done


def run():
    global step
    sessions, outside = [Session(name) for name in "ABC"], Session("outside")
    course = 0
    for step in range(1, STEPS + 1):
        name, done = take_step(sessions, outside)
        counts[name if done else f"{name} refused"] += 1
        course = zlib.crc32(f"{name} {done}".encode(), course)
        if step % 1000 == 0:
            end_all(sessions)
            outside("SET lock_timeout = 0")
            outside("VACUUM")
            outside("RESET lock_timeout")
            print(f"step {step}, course {course:08x}", flush=True)
    end_all(sessions)
    for table in TABLES:
        they_read_all(outside, table)
        compare(outside, table, "SELECT * FROM {}")
        check(outside, table)
    assert all(counts[a.__name__] for a, weight in WEIGHTS.items() if weight * STEPS >= 20000), "something was never done"


print(f"seed {SEED}, {STEPS} steps", flush=True)
warnings.simplefilter("ignore")
logging.disable(logging.WARNING)
failed = 0
try:
    set_up()
    CATALOG = SqlCatalog("lake", uri="postgresql+psycopg2:///random?options=-csearch_path%3Dbifang", warehouse=f"file://{LAKE}")
    run()
except Exception:
    traceback.print_exc()
    print(f"FAIL at step {step}: BIFANG_SEED={SEED} BIFANG_STEPS={step} test/interop.sh random; statements are in {LOG.name}")
    failed = 1
print(", ".join(f"{name} {n}" for name, n in sorted(counts.items())))
print(f"{1 - failed} passed, {failed} failed, 0 skipped")
sys.exit(failed)
