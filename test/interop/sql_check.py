#!/usr/bin/env python3
"""PyIceberg and DuckDB at work on the tables that a database made through SQL, and back.

    sql_check.py [DUCKDB_PYTHON]

Run by test/interop.sh after fill.sql, with PGHOST, PGPORT and PGUSER of that server and INTEROP_DIR,
its directory. PyIceberg's SqlCatalog works on the extension's own catalog tables. This interpreter
needs pyiceberg[sql-postgres,pyarrow]. Ends with `N passed, N failed, N skipped`.
"""
import datetime
import decimal
import os
import shutil
import subprocess
import sys
import traceback
import uuid

import psycopg2
import pyarrow as pa
import pyarrow.parquet as pq
import sqlalchemy
from pyiceberg.catalog.sql import SqlCatalog
from pyiceberg.exceptions import CommitFailedException
from pyiceberg.transforms import IdentityTransform
from pyiceberg.types import LongType, StringType

DUCKDB = sys.argv[1] if len(sys.argv) > 1 else None
LAKE = os.path.join(os.environ["INTEROP_DIR"], "lake")
DATA = os.environ["BIFANG_TEST_DATA"]
DUCKDB_SCRIPT = """
import duckdb, duckdb_ext, os, sys
c = duckdb.connect(config={'extension_directory': os.path.join(list(duckdb_ext.__path__)[0], 'extensions')})
c.execute('set enable_progress_bar = false'); c.execute('load avro'); c.execute('load iceberg')
print(c.execute(sys.argv[1], [sys.argv[2]]).fetchone())
"""
passed = failed = skipped = 0


def check(what, got, expected):
    global passed, failed
    if got == expected:
        passed += 1
    else:
        failed += 1
        print(f"FAIL {what}: {got!r}, expected {expected!r}")


def connect():
    db = psycopg2.connect(host=os.environ["PGHOST"], port=os.environ["PGPORT"],
                          user=os.environ["PGUSER"], dbname="postgres",
                          options="-c search_path=sales -c TimeZone=UTC")
    db.autocommit = True
    return db


DB = connect()


def sql(query, *args, db=None):
    with (db or DB).cursor() as cursor:
        cursor.execute(query, args)
        return cursor.fetchall() if cursor.description else None


def one(query, *args, db=None):
    return sql(query, *args, db=db)[0]


def rows_of_branch(table):
    return one("SELECT summary->>'total-records' FROM bifang.snapshots(%s) WHERE refs = 'bifang'", table)[0]


def main_of(table):
    """What DuckDB and PyIceberg read of branch main: count and sum(id)."""
    loaded = CATALOG.load_table(f"sales.{table}")
    ids = [i for i in loaded.scan().to_arrow()["id"].to_pylist() if i is not None]
    theirs = (loaded.scan().count(), sum(ids))
    if DUCKDB is not None:
        run = subprocess.run(
            [DUCKDB, "-c", DUCKDB_SCRIPT, "SELECT count(*), coalesce(sum(id), 0)::bigint FROM iceberg_scan(?)",
             loaded.metadata_location.removeprefix("file://")], capture_output=True, text=True)
        check(f"DuckDB and PyIceberg agree on {table}", run.stdout.strip() or run.stderr[-300:], str(theirs))
    return theirs


def every_row(i):
    moment = datetime.datetime(1969, 12, 31, 23, 59, 59, 999999) + datetime.timedelta(hours=i)
    return {
        "id": i, "b": i % 3 == 0, "i2": i % 50, "i": -i, "f": i / 8, "d": i / 16,
        "n": decimal.Decimal(i) / 100, "n38": decimal.Decimal(i) / 10**10,
        "day": datetime.date(1969, 12, 1) + datetime.timedelta(i % 500), "t": datetime.time(1, 2, 3, i % 10**6),
        "ts": moment, "tz": moment.replace(tzinfo=datetime.timezone.utc), "s": f"their row {i} ü€😀",
        "y": b"\x00\xff", "u": uuid.UUID(int=i).bytes}


def check_catalog():
    """The catalog's tables are what PyIceberg expects, and what it finds is what SQL made."""
    check("namespaces", CATALOG.list_namespaces(), [("sales",)])
    check("tables", sorted(n for _, n in CATALOG.list_tables("sales")),
          ["every", "large", "many", "parts", "rolled", "small"])
    every = CATALOG.load_table("sales.every")
    check("columns", [f.name for f in every.schema().fields],
          "id b i2 i f d n n38 day t ts tz s y u".split())
    check("types", [str(f.field_type) for f in every.schema().fields],
          ["long", "boolean", "int", "int", "float", "double", "decimal(12, 2)", "decimal(38, 10)",
           "date", "time", "timestamp", "timestamptz", "string", "binary", "uuid"])
    check("required", [f.required for f in every.schema().fields], [True] + [False] * 14)
    check("refs", sorted(every.refs()), ["main"])
    check("rows of the branch", rows_of_branch("every"), "101")
    parts = CATALOG.load_table("sales.parts")
    check("partitions", [str(f.transform) for f in parts.spec().fields], ["bucket[4]", "month", "truncate[2]"])
    check("rows of the partitions", rows_of_branch("parts"), "1001")
    for table in ("every", "parts", "small"):
        check(f"main of {table} is empty", main_of(table), (0, 0))
    check("a table without a commit", CATALOG.load_table("sales.large").current_snapshot(), None)


def check_append():
    """Their rows on main are seen at once, with ours in the log and in logical files, each once."""
    tiers = "SELECT tier, count(*), sum(id)::bigint FROM every GROUP BY tier ORDER BY tier"
    total = "SELECT count(*), sum(id)::bigint, count(DISTINCT id) FROM every"
    check("before", sql(tiers), [("live", 101, 5050)])
    every = CATALOG.load_table("sales.every")
    rows = [every_row(i) for i in range(1000, 1500)]
    nulls = {k: None for k in rows[0]} | {"id": 1500}
    every.append(pa.Table.from_pylist(rows + [nulls], schema=every.schema().as_arrow()))
    theirs = (501, sum(range(1000, 1501)))
    check("after their append", sql(tiers), [("live", 101, 5050), ("parquet", *theirs)])
    check("main after their append", main_of("every"), theirs)
    got = sql("SELECT id, b, i2, i, f, d, n, n38, day, t, ts, tz, s, y, u FROM every WHERE id >= 1000 ORDER BY id")
    uuids = [dict(r, u=str(uuid.UUID(bytes=r["u"]))) for r in rows]
    check("each of their values", [tuple(bytes(v) if isinstance(v, memoryview) else v for v in r) for r in got],
          [tuple(r.values()) for r in uuids] + [tuple(nulls.values())])

    # In a transaction that has looked already nothing changes; in a later one everything is there.
    old = connect()
    old.autocommit = False
    sql("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", db=old)
    before = one(total, db=old)
    sql("INSERT INTO every (id, s) SELECT g, 'live' FROM generate_series(2000, 2009) g")
    every = CATALOG.load_table("sales.every")
    every.append(pa.Table.from_pylist([every_row(i) for i in range(3000, 3010)], schema=every.schema().as_arrow()))
    check("the old snapshot", one(total, db=old), before)
    old.rollback()
    everything = (622, 5050 + theirs[1] + sum(range(2000, 2010)) + sum(range(3000, 3010)), 622)
    check("a new one", one(total, db=old), everything)
    old.close()

    # Our commits on top of theirs, and the other way round, through all tiers.
    for step in ("SELECT rows FROM bifang.commit('every')", "SELECT bifang.roll('every')",
                 "SELECT entries FROM bifang.offload('every')", "SELECT bifang.remove_garbage()"):
        sql(step)
        check(step, one(total), everything)
        check(f"{step}: findings", sql("SELECT * FROM bifang.check('every')"), [])
    check("tiers", sql(tiers), [("offload", 111, 5050 + sum(range(2000, 2010))),
                                ("parquet", 511, theirs[1] + sum(range(3000, 3010)))])
    loaded = CATALOG.load_table("sales.every")
    check("main has only theirs", main_of("every"), (511, theirs[1] + sum(range(3000, 3010))))
    check("the branch has all", rows_of_branch("every"), "622")
    check("history knows only main", len(loaded.history()), 3)


def check_partitions():
    parts = CATALOG.load_table("sales.parts")
    rows = [{"id": i, "day": datetime.date(2026, 2, 1), "ts": None, "name": f"A{i}", "amount": decimal.Decimal(i)}
            for i in range(2000, 2050)]
    parts.append(pa.Table.from_pylist(rows, schema=parts.schema().as_arrow()))
    check("their partitions", one("SELECT count(*), sum(id) FROM parts WHERE id >= 2000"),
          (50, sum(range(2000, 2050))))
    check("all of them", one("SELECT count(*) FROM parts"), (1051,))
    sql("INSERT INTO parts VALUES (3000, '2026-02-01', NULL, 'A', 1)")
    check("our next commit", one("SELECT rows FROM bifang.commit('parts')"), (1,))
    check("main of parts", main_of("parts"), (50, sum(range(2000, 2050))))
    check("findings", sql("SELECT * FROM bifang.check('parts')"), [])


def check_conflicts():
    """Whoever comes second is told, or tries again; nothing is lost."""
    stale = CATALOG.load_table("sales.small")
    sql("INSERT INTO small VALUES (10)")
    check("we commit first", one("SELECT rows FROM bifang.commit('small')"), (1,))
    arrow = pa.Table.from_pylist([{"id": 20}], schema=stale.schema().as_arrow())
    try:
        stale.append(arrow)
        check("a stale append is refused", "accepted", "refused")
    except (CommitFailedException, ValueError):  # it finds that main stands, yet its number was taken
        CATALOG.load_table("sales.small").append(arrow)
    check("they come second", sorted(r[0] or 0 for r in sql("SELECT id FROM small")), [0, 1, 2, 10, 20])

    # An open transaction has committed to the lake but not yet in SQL: they wait for its row lock.
    ours = connect()
    ours.autocommit = False
    sql("INSERT INTO small VALUES (30)", db=ours)
    sql("SELECT bifang.commit('small')", db=ours)
    ours.rollback()
    CATALOG.load_table("sales.small").append(pa.Table.from_pylist([{"id": 40}], schema=arrow.schema))
    check("a rollback leaves them the table", sorted(r[0] or 0 for r in sql("SELECT id FROM small")),
          [0, 1, 2, 10, 20, 40])
    # A transaction that began before their commit comes after it.
    sql("INSERT INTO small VALUES (50)", db=ours)
    CATALOG.load_table("sales.small").append(pa.Table.from_pylist([{"id": 60}], schema=arrow.schema))
    check("ours on top of theirs", one("SELECT rows FROM bifang.commit('small')", db=ours), (1,))
    ours.commit()
    ours.close()
    check("both", sorted(r[0] or 0 for r in sql("SELECT id FROM small")), [0, 1, 2, 10, 20, 40, 50, 60])
    check("main of small", main_of("small"), (3, 120))
    check("findings", sql("SELECT * FROM bifang.check('small')"), [])


def check_reflection():
    """What SQLAlchemy finds of foreign tables is what README says."""
    engine = sqlalchemy.create_engine("postgresql+psycopg2://", creator=connect)
    check("foreign tables", "every" in sqlalchemy.inspect(engine).get_foreign_table_names(schema="sales"), True)
    table = sqlalchemy.Table("parts", sqlalchemy.MetaData(), schema="sales", autoload_with=engine)
    check("reflected", [f"{c.name} {c.type}" for c in table.columns],
          ["id INTEGER", "day DATE", "ts TIMESTAMP", "name TEXT", "amount NUMERIC(10, 2)"])
    with engine.connect() as c:
        check("read so", c.execute(sqlalchemy.select(sqlalchemy.func.count()).select_from(table)).scalar(), 1001)
    engine.dispose()


def check_moved():
    """Entries that another engine has made Parquet of, while a logical file still names them, count once."""
    sql("CREATE FOREIGN TABLE moved (id bigint) SERVER lake")
    sql("INSERT INTO moved SELECT generate_series(0, 9)")
    check("in the lake", one("SELECT rows FROM bifang.commit('moved')"), (10,))
    ledger = one("SELECT ledger_id FROM bifang.ledgers WHERE table_name = 'moved'")[0]
    for first, last, ranges in (0, 4, "5-9"), (5, 9, None):
        loaded = CATALOG.load_table("sales.moved")
        loaded.append(pa.Table.from_pylist([{"id": i} for i in range(first, last + 1)], schema=loaded.schema().as_arrow()),
                      snapshot_properties={"bifang.covered-parquet": f"{ledger}:0-{last}"})
        check(f"rows, {last} moved", one("SELECT count(*), sum(id)::bigint FROM moved"), (10, 45))
        check(f"findings, {last} moved", sql("SELECT * FROM bifang.check('moved')"), [])
        check(f"manifest, {last} moved", one("SELECT sum(rows)::int, max(ranges) FILTER (WHERE form <> 'parquet') "
                                             "FROM bifang.manifest('moved')"), (10, ranges))


def check_rewrites():
    """They replace, delete and add a column; our logical files stay."""
    small = CATALOG.load_table("sales.small")
    small.overwrite(pa.Table.from_pylist([{"id": 100}, {"id": 101}], schema=small.schema().as_arrow()))
    check("after an overwrite", sorted(r[0] or 0 for r in sql("SELECT id FROM small")), [0, 1, 2, 10, 50, 100, 101])
    CATALOG.load_table("sales.small").delete("id = 101")
    check("after a delete", sorted(r[0] or 0 for r in sql("SELECT id FROM small")), [0, 1, 2, 10, 50, 100])
    with CATALOG.load_table("sales.small").update_schema() as update:
        update.add_column("note", StringType())
        update.update_column("id", LongType())
    small = CATALOG.load_table("sales.small")
    wide = pa.Table.from_pylist([{"id": 2**40, "note": "wide"}], schema=small.schema().as_arrow())
    try:
        small.append(wide)
        said = "accepted"
    except sqlalchemy.exc.IntegrityError as error:
        said = str(error)
    check("a value that the foreign table cannot show is refused", "cannot be read as type integer" in said, True)
    sql("ALTER FOREIGN TABLE small ALTER COLUMN id TYPE bigint, ADD COLUMN note text")
    CATALOG.load_table("sales.small").append(wide)
    check("a new column and a wider one", sql("SELECT id, note FROM small WHERE id IS NOT NULL ORDER BY id"),
          [(1, None), (2, None), (10, None), (50, None), (100, None), (2**40, "wide")])
    sql("INSERT INTO small VALUES (2^41, 'ours')")
    check("and our rows in the new form", one("SELECT rows FROM bifang.commit('small')"), (1,))
    check("all of them", one("SELECT count(*), count(note), max(id) FROM small"), (8, 2, 2**41))
    check("main of small", main_of("small"), (2, 100 + 2**40))
    check("their deletes missed our five rows", sql("SELECT severity, substring(what FROM '[0-9]+') FROM bifang.check('small')"), [("notice", "5")] * 2)


def check_their_table():
    """A table that they made in our catalog is imported, read and written."""
    schema = pa.schema([pa.field("id", pa.int64()), pa.field("name", pa.string())])
    CATALOG.create_namespace_if_not_exists("theirs")
    table = CATALOG.create_table("theirs.made", schema=schema)
    table.append(pa.Table.from_pylist([{"id": i, "name": f"n{i}"} for i in range(10)], schema=schema))
    # The server writes next to their files: it needs their directory.
    directory = table.location().removeprefix("file://")
    for path, _, _ in os.walk(directory):
        os.chmod(path, 0o777)
    sql("IMPORT FOREIGN SCHEMA theirs FROM SERVER lake INTO sales")
    check("their table", one("SELECT count(*), sum(id)::bigint, max(name) FROM made"), (10, 45, "n9"))
    sql("INSERT INTO made VALUES (100, 'ours')")
    check("with a row of ours", one("SELECT count(*), sum(id)::bigint FROM made"), (11, 145))
    check("in the lake", one("SELECT rows FROM bifang.commit('made')"), (1,))
    table.refresh()
    check("main of made", (table.scan().count(), sorted(table.refs())), (10, ["main"]))
    check("findings", sql("SELECT * FROM bifang.check('made')"), [])


def check_spark_table():
    """A table of Spark, moved and adopted: PyIceberg finds it in the catalog, and its own way."""
    home = os.path.join(LAKE, "shop", "orders")
    shutil.copytree(os.path.join(DATA, "shop", "orders"), home)
    for path, _, _ in os.walk(os.path.dirname(home)):
        os.chmod(path, 0o777)
    sql("SELECT bifang.register_table('lake', 'shop', 'orders', %s)", home)
    check("registered", CATALOG.list_tables("shop"), [("shop", "orders")])
    sql("IMPORT FOREIGN SCHEMA shop FROM SERVER lake INTO sales")
    check("Spark's rows", one("SELECT count(*) FROM orders"), (120000,))
    sql("INSERT INTO orders SELECT * FROM orders ORDER BY order_id LIMIT 10")
    check("with ours", one("SELECT rows FROM bifang.commit('orders')"), (10,))
    check("together", one("SELECT count(*), count(DISTINCT order_id) FROM orders"), (120010, 120000))
    loaded = CATALOG.load_table("shop.orders")
    check("main", loaded.current_snapshot().summary["total-records"], "120000")
    check("branch", (sorted(loaded.refs()), rows_of_branch("orders")), (["main"], "120010"))


def check_types():
    """Arrays, composite values, jsonb and numeric as others read them, in both format versions."""
    sql("CREATE TYPE item AS (name text, prices numeric(5,2)[])")
    for t in "types2", "types3":
        sql(f"CREATE FOREIGN TABLE {t} (id int, grid int[][], items item[], j jsonb, n numeric) SERVER lake")
        sql(f"SELECT bifang.set_property('{t}', 'format-version', '{t[-1]}')")
        sql(f"INSERT INTO {t} VALUES (1, ARRAY[[1, NULL], [3, 4]], ARRAY[('ü', ARRAY[1.5]), NULL, (NULL, NULL)]::item[], '[1.0]', 1 / 3.0),"
            "(2, '{}', '{}', 'null', 'NaN'), (3, NULL, NULL, NULL, NULL)")
        sql(f"SELECT bifang.commit('{t}'), bifang.optimize('{t}')")
        items = [{"name": "ü", "prices": [decimal.Decimal("1.50")]}, None, {"name": None, "prices": None}]
        rows = [(1, [[1, None], [3, 4]], items, "[1.0]", "0." + "3" * 20), (2, [], [], "null", "NaN"), (3, None, None, None, None)]
        loaded = CATALOG.load_table(f"sales.{t}")
        # PyIceberg builds lists of structs anew without their NULLs; PyArrow, which reads the file for it, has them.
        check(f"PyIceberg reads {t}", [tuple(r.values()) for r in loaded.scan().to_arrow().to_pylist()], rows[:2] + [(3, None, [], None, None)])
        file, = loaded.scan().plan_files()
        check(f"PyArrow reads {t}", [tuple(r.values()) for r in pq.read_table(file.file.file_path).to_pylist()], rows)
        if DUCKDB is not None:
            run = subprocess.run([DUCKDB, "-c", DUCKDB_SCRIPT, "SELECT list(row(id, grid, items, j, n) ORDER BY id) FROM iceberg_scan(?)",
                                  loaded.metadata_location.removeprefix("file://")], capture_output=True, text=True)
            check(f"DuckDB reads {t}", run.stdout.strip() or run.stderr[-300:], str((rows,)))


def check_inspect():
    """Their metadata tables: entries want the sizes of columns, all_files a table without a visible branch."""
    sql("CREATE FOREIGN TABLE inspected (id bigint) SERVER lake")
    for i in 1, 2:
        sql(f"INSERT INTO inspected VALUES ({i}); SELECT bifang.commit('inspected'), bifang.optimize('inspected')")
    sql("INSERT INTO inspected VALUES (3); SELECT bifang.commit('inspected')")
    loaded = CATALOG.load_table("sales.inspected")
    entries = loaded.inspect.entries().to_pylist()
    check("sizes of columns", [e["readable_metrics"]["id"]["column_size"] > 0 for e in entries if e["status"] != 2], [True])
    check("formats", set(loaded.inspect.all_files()["file_format"].to_pylist()), {"PARQUET"})
    if DUCKDB is not None:
        run = subprocess.run([DUCKDB, "-c", DUCKDB_SCRIPT, "SELECT count(*) FROM iceberg_scan(?, snapshot_from_timestamp => '2100-01-01')",
                              loaded.metadata_location.removeprefix("file://")], capture_output=True, text=True)
        check("DuckDB by time", run.stdout.strip() or run.stderr[-300:], "(2,)")
    loaded.append(pa.table({"id": [4]}))
    check("after their append", sql("SELECT format, sum(rows) FROM bifang.files('inspected') GROUP BY 1 ORDER BY 1"), [("log", 1), ("parquet", 3)])


def check_again():
    """They drop a table with rows in every tier, and make one of its name in its directory."""
    sql("CREATE FOREIGN TABLE again (id bigint) SERVER lake")
    for step in "bifang.commit('again'), bifang.optimize('again')", "bifang.commit('again'), bifang.roll('again'), bifang.offload('again')", "":
        sql(f"INSERT INTO again VALUES (1); SELECT {step}")
    CATALOG.drop_table("sales.again")
    rows = pa.table({"id": [20]})
    CATALOG.create_table("sales.again", schema=rows.schema, location=f"file://{LAKE}/sales/again").append(rows)
    sql("INSERT INTO again VALUES (30); SELECT bifang.commit('again'), bifang.roll('again'), bifang.offload('again'), bifang.optimize('again')")
    sql("SELECT bifang.remove_garbage()")
    check("another table", (sql("SELECT id FROM again ORDER BY id"), main_of("again")), ([(20,), (30,)], (2, 50)))
    check("findings", sql("SELECT * FROM bifang.check('again')"), [])


def check_optimize():
    """What was in the log is in main: the same rows to everybody, also by their filters."""
    columns = "id b i2 i f d n n38 day t ts tz s y u".split()

    def ours(where="true"):
        rows = sql(f"SELECT {', '.join(columns)} FROM every WHERE {where} ORDER BY id")
        return [tuple(bytes(v) if isinstance(v, memoryview) else v for v in r) for r in rows]

    def theirs(**scan):
        rows = CATALOG.load_table("sales.every").scan(**scan).to_arrow().sort_by("id").to_pylist()
        return [tuple(str(r[c]) if c == "u" and r[c] is not None else r[c] for c in columns) for r in rows]

    # The server writes beside their files.
    for path, _, _ in os.walk(LAKE):
        os.chmod(path, 0o777)
    before = ours()
    check("optimized", one("SELECT rows FROM bifang.optimize('every')"), (111,))
    check("ours as before", ours() == before, True)
    check("all formats", sql("SELECT DISTINCT format FROM bifang.files('every')"), [("parquet",)])
    check("PyIceberg reads the same", [r for r in theirs() if r not in before] + [r for r in before if r not in theirs()], [])
    for theirs_filter, ours_filter in (
            ("id >= 40 and id < 60", "id >= 40 AND id < 60"), ("s = 'row 7'", "s = 'row 7'"), ("n is null", "n IS NULL"),
            ("day = '1970-01-03'", "day = '1970-01-03'"), ("f > 49.5", "f > 49.5"), ("n38 <= 0.0000000010", "n38 <= 0.0000000010"),
            ("ts < '1970-01-01T00:30:00'", "ts < '1970-01-01 00:30'"), ("b = false", "NOT b")):
        check(f"their {theirs_filter}", theirs(row_filter=theirs_filter), ours(ours_filter))
    check("main of every", main_of("every"), one("SELECT count(*), sum(id)::bigint FROM every"))
    check("findings", sql("SELECT * FROM bifang.check('every')"), [])

    # Partitions, rows of theirs beside ours, a delete of theirs in a file of ours, and on.
    check("partitions optimized", one("SELECT rows FROM bifang.optimize('parts')"), (1002,))
    check("main of parts", main_of("parts"), one("SELECT count(*), sum(id)::bigint FROM parts"))
    parts = CATALOG.load_table("sales.parts")
    for f in ("id = 77", "day >= '2026-02-01' and name >= 'B'", "id is null"):
        check(f"their {f}", parts.scan(row_filter=f).count(), one(f"SELECT count(*) FROM parts WHERE {f}")[0])
    parts.delete("id = 77")
    check("after their delete", one("SELECT count(*), count(*) FILTER (WHERE id = 77) FROM parts"), (1051, 0))
    sql("INSERT INTO parts VALUES (77, '2026-03-01', NULL, 'again', 1)")
    check("committed", one("SELECT rows FROM bifang.commit('parts')"), (1,))
    check("optimized again", one("SELECT rows FROM bifang.optimize('parts')"), (1,))
    check("main of parts again", main_of("parts"), one("SELECT count(*), sum(id)::bigint FROM parts"))
    check("findings of parts", sql("SELECT * FROM bifang.check('parts')"), [])

    # They roll main back: what had become Parquet is read from the log again.
    small = CATALOG.load_table("sales.small")
    old = small.current_snapshot().snapshot_id
    rows = sql("SELECT id, note FROM small ORDER BY id")
    sql("SELECT bifang.optimize('small')")
    check("main of small", main_of("small"), one("SELECT count(*), sum(id)::bigint FROM small"))
    CATALOG.load_table("sales.small").manage_snapshots().rollback_to_snapshot(old).commit()
    check("after their rollback", sql("SELECT id, note FROM small ORDER BY id"), rows)
    check("findings after it", sql("SELECT * FROM bifang.check('small') WHERE what !~ '^missed'"), [])
    check("committed once more", one("SELECT rows FROM bifang.commit('small')"), (6,))
    check("optimized once more", one("SELECT rows FROM bifang.optimize('small')"), (6,))
    check("the same rows", sql("SELECT id, note FROM small ORDER BY id"), rows)
    check("main of small once more", main_of("small"), one("SELECT count(*), sum(id)::bigint FROM small"))

    # Our columns are theirs.
    sql("ALTER FOREIGN TABLE small DROP note, ADD score real")
    sql("ALTER FOREIGN TABLE small RENAME id TO number")
    sql("INSERT INTO small VALUES (7, 0.5)")
    check("in the new form", one("SELECT rows FROM bifang.commit('small')"), (1,))
    check("optimized in it", one("SELECT rows FROM bifang.optimize('small')"), (1,))
    small = CATALOG.load_table("sales.small")
    check("their columns", [f.name for f in small.schema().fields], ["number", "score"])
    check("their rows", sorted((r["number"] or 0, r["score"]) for r in small.scan().to_arrow().to_pylist()),
          sorted((n or 0, s) for n, s in sql("SELECT number, score FROM small")))
    # They change the spec while rows of ours wait: these get the partitions of the new one.
    sql("INSERT INTO made SELECT g, 'n' || mod(g, 3) FROM generate_series(1000, 1099) g")
    with CATALOG.load_table("theirs.made").update_spec() as update:
        update.add_field("name", IdentityTransform(), "name")
    check("committed under their spec", one("SELECT rows FROM bifang.commit('made')"), (100,))
    check("ours by it", one("SELECT count(*) FROM made WHERE name = 'n1'"), (35,))

    # Tables of theirs, one of which says that it lies elsewhere.
    check("their table optimized", one("SELECT rows FROM bifang.optimize('made')"), (101,))
    check("theirs by it", CATALOG.load_table("theirs.made").scan(row_filter="name = 'n1'").count(), 35)
    check("main of made", CATALOG.load_table("theirs.made").scan().count(), one("SELECT count(*) FROM made")[0])
    check("Spark's table optimized", one("SELECT rows FROM bifang.optimize('orders')"), (10,))
    check("main of orders", CATALOG.load_table("shop.orders").current_snapshot().summary["total-records"], "120010")
    check("all of orders", one("SELECT count(*), count(DISTINCT order_id) FROM orders"), (120010, 120000))


def changes_of(table, position):
    sql("SET bifang.changes_since = %s", position)
    try:
        return sql(f"SELECT change, count(*), sum(id) FROM {table} GROUP BY 1 ORDER BY 1")
    finally:
        sql("RESET bifang.changes_since")


def check_deletes():
    """Our position deletes and deletion vectors as they read them; their commits as our changes."""
    for version in ("2", "3"):
        t = f"thinned{version}"
        sql(f"""CREATE FOREIGN TABLE {t} (id bigint, p bigint, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (partition_by 'p');
            SELECT bifang.set_property('{t}', 'format-version', '{version}');
            INSERT INTO {t} SELECT i, nullif(i / 70000, 1) FROM generate_series(1, 71000) i;
            SELECT bifang.commit('{t}'), bifang.optimize('{t}')""")
        for statement, then in ((f"DELETE FROM {t} WHERE id %% 7 = 0", "commit"), (f"DELETE FROM {t} WHERE id < 100", "commit"),
                                (f"UPDATE {t} SET id = -id WHERE id > 70900", "optimize"), (f"TRUNCATE {t}", "commit")):
            sql(statement + f"; SELECT bifang.{then}(%s)", t)
            check(f"main after {statement}", main_of(t), one(f"SELECT count(*), coalesce(sum(id), 0) FROM {t}"))

    t = "thinned2"
    start, = one("SELECT bifang.position(%s)", t)
    for ids in ([1, 2, 3], [4]):
        CATALOG.load_table(f"sales.{t}").append(pa.table({"id": ids, "p": [0] * len(ids)}))
        sql(f"DELETE FROM {t} WHERE id = 1")
    CATALOG.load_table(f"sales.{t}").delete("id = 2")
    check("their rewrite of a file with a pending delete", one(f"SELECT count(*), sum(id) FROM {t}"), (2, 7))
    sql("SELECT bifang.commit(%s)", t)
    check("our delete in their new file", main_of(t), (2, 7))
    sql("SELECT bifang.optimize(%s)", t)
    check("changes of both", changes_of(t, start), [("delete", 4, 7), ("insert", 6, 14)])


CATALOG = SqlCatalog(
    "lake", uri=f"postgresql+psycopg2://engine@/postgres?host={os.environ['PGHOST']}"
    f"&port={os.environ['PGPORT']}&options=-csearch_path%3Dbifang", warehouse=f"file://{LAKE}")

for step in (check_catalog, check_reflection, check_append, check_partitions, check_conflicts, check_moved, check_rewrites,
             check_their_table, check_spark_table, check_types, check_inspect, check_again, check_optimize, check_deletes):
    try:
        step()
    except Exception as error:  # the other steps still tell something
        traceback.print_exc()
        check(step.__name__, repr(error), None)
if DUCKDB is None:
    skipped += 1
print(f"{passed} passed, {failed} failed, {skipped} skipped")
sys.exit(1 if failed else 0)
