#!/usr/bin/env python3
"""Spark works on tables of the extension's own catalog while rows are inserted, in format versions 2 and 3.

    spark_turns.py JARS

Run by test/interop.sh, with PGHOST, PGPORT, PGUSER, PGBIN and INTEROP_DIR of its server. Ends with
`N passed, N failed, N skipped`.
"""
import os
import select
import shutil
import socket
import socketserver
import subprocess
import sys
import threading

from pyspark.sql import SparkSession

LAKE = os.path.join(os.environ["INTEROP_DIR"], "turns")
passed = failed = 0


def check(what, got, expected):
    global passed, failed
    passed += got == expected
    if got != expected:
        failed += 1
        print(f"FAIL {what}: {str(got)[:1500]}, expected {expected!r}", flush=True)


def ours(*commands, db="turns"):
    run = subprocess.run([f"{os.environ['PGBIN']}/psql", "-XAtq", "-vON_ERROR_STOP=1", db] + [f"-c{c}" for c in commands],
                         capture_output=True, text=True)
    assert run.returncode == 0, run.stderr
    return run.stdout.splitlines()


def theirs(query):
    return ["|".join(map(str, row)) for row in SPARK.sql(query).collect()]


class Bridge(socketserver.BaseRequestHandler):
    """JDBC knows no Unix sockets."""

    def handle(self):
        with socket.socket(socket.AF_UNIX) as server:
            server.connect(f"{os.environ['PGHOST']}/.s.PGSQL.{os.environ['PGPORT']}")
            other = {server: self.request, self.request: server}
            while data := (end := select.select(list(other), [], [])[0][0]).recv(65536):
                other[end].sendall(data)


def start_spark():
    bridge = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Bridge)
    bridge.daemon_threads = True
    threading.Thread(target=bridge.serve_forever, daemon=True).start()
    catalog = {"type": "jdbc", "uri": f"jdbc:postgresql://127.0.0.1:{bridge.server_address[1]}/turns?currentSchema=bifang",
               "jdbc.user": os.environ["PGUSER"], "jdbc.schema-version": "V1", "warehouse": LAKE, "cache-enabled": "false"}
    spark = SparkSession.builder.master("local[1]").config(map={f"spark.sql.catalog.lake.{k}": v for k, v in catalog.items()} | {
        "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog", "spark.driver.extraClassPath": sys.argv[1].replace(",", ":"),
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.hadoop.fs.permissions.umask-mode": "000", "spark.sql.warehouse.dir": f"{LAKE}/hive", "spark.ui.enabled": "false",
        "spark.ui.showConsoleProgress": "false", "spark.sql.shuffle.partitions": "1", "spark.sql.codegen.wholeStage": "false",
        "spark.driver.host": "127.0.0.1", "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1"}).getOrCreate()
    spark.sparkContext.setLogLevel("OFF")
    spark.sql("USE lake.public")
    return spark


def take_turns(version):
    t = f"v{version}"
    ids, new = set(), iter(range(100, 1000))

    def insert():
        i = next(new)
        ids.add(i)
        return f"""INSERT INTO {t} VALUES ({i}, '{{{i},NULL}}', '{{"k": {i % 2}, "t": "ü"}}', '{{"a": {i}.5}}')"""

    def turn(command, added=(), removed=()):
        """With rows of ours in Parquet, in a logical file, and live."""
        ours(insert(), f"SELECT bifang.commit('{t}'), bifang.optimize('{t}', rewrite => 'none')", insert(), f"SELECT bifang.commit('{t}')", insert())
        theirs(command)
        ids.update(added)
        ids.difference_update(removed)
        check(command, ours(f"SELECT id FROM {t} ORDER BY id", f"SELECT * FROM bifang.check('{t}') WHERE severity = 'error'"), [str(i) for i in sorted(ids)])

    def lineage():
        return ours(f"SELECT id, row_id, since FROM {t} WHERE row_id IS NOT NULL ORDER BY id")

    theirs(f"CREATE TABLE {t} (id int, l array<int>, s struct<k: int, t: string>, m map<string, decimal(9,1)>) USING iceberg "
           f"PARTITIONED BY (s.k) TBLPROPERTIES ('format-version' = '{version}', 'write.delete.mode' = 'merge-on-read')")
    ours(f"IMPORT FOREIGN SCHEMA public LIMIT TO ({t}) FROM SERVER lake INTO public",
         f"ALTER TABLE {t} ADD row_id bigint OPTIONS (meta 'row_id'), ADD since bigint OPTIONS (meta 'last_updated_sequence_number')")
    turn(f"INSERT INTO {t} SELECT id, array(id), struct(0, 'x'), map('a', 1) FROM range(10)", added=range(10))
    turn(f"DELETE FROM {t} WHERE id IN (1, 101)", removed=[1, 101])
    ours(f"DELETE FROM {t} WHERE id IN (2, 104)")
    ids.difference_update([2, 104])
    turn(f"UPDATE {t} SET id = 33 WHERE id = 3", added=[33], removed=[3])
    before = lineage()
    turn(f"CALL system.rewrite_data_files(table => 'public.{t}', options => map('rewrite-all', 'true'))")
    turn(f"CALL system.rewrite_manifests('public.{t}')")
    head = ours(f"SELECT snapshot_id FROM bifang.refs('{t}') WHERE name = 'main'")[0]
    turn(f"CALL system.rollback_to_snapshot('public.{t}', {head}L)")
    turn(f"CALL system.expire_snapshots('public.{t}', TIMESTAMP '2999-01-01 00:00:00')")
    ours(f"SELECT bifang.commit('{t}'), bifang.optimize('{t}', rewrite => 'all')")
    check(f"Spark reads {t}", theirs(f"SELECT id, l[0], size(l), s.t, m['a'] FROM {t} WHERE s.k = 0 ORDER BY id"),
          ours(f"SELECT id, l[1], cardinality(l), s->>'t', m->'a' FROM {t} WHERE s->>'k' = '0' ORDER BY id"))
    if version == 3:
        check("Spark's row lineage is ours", theirs(f"SELECT id, _row_id, _last_updated_sequence_number FROM {t} ORDER BY id"), lineage())
        check("rows keep it", (len(before), [row for row in before if row not in lineage()]), (13, []))
        check("no id twice", ours(f"SELECT count(DISTINCT row_id) FROM {t}"), [str(len(ids))])
        ours(f"ALTER TABLE {t} ADD d numeric(5,2) NOT NULL DEFAULT 1.5, ADD at timestamptz DEFAULT '1970-01-01 00:01+00', ADD b bytea DEFAULT 'z'")
        check("our defaults", theirs(f"SELECT DISTINCT d, unix_seconds(at), hex(b) FROM {t}"), ["1.50|60|7A"])


def remove_orphans():
    """All files are old, and one is nobody's."""
    ours("INSERT INTO first VALUES (1)", "SELECT bifang.commit('first'), bifang.optimize('first')", "INSERT INTO first VALUES (2), (3)",
         "DELETE FROM first WHERE id = 2", "SELECT bifang.commit('first'), bifang.roll('first'), bifang.offload('first')")
    table = f"{LAKE}/public/first"
    open(f"{table}/data/stray", "w").close()
    subprocess.run(["find", table, "-exec", "touch", "-d", "2020-01-01", "{}", "+"], check=True)
    check("orphans", [os.path.basename(path) for path in theirs("CALL system.remove_orphan_files('public.first')")], ["stray"])
    check("rows without orphans", ours("SELECT id FROM first ORDER BY id", "SELECT * FROM bifang.check('first')"), ["1", "3"])


def flush(t):
    ours(f"SELECT bifang.commit('{t}'), bifang.optimize('{t}', rewrite => 'none')")


def same_rows(t, expected):
    query = f"SELECT id FROM {t} ORDER BY id"
    check(f"rows of {t}", (ours(query), theirs(query)), ([str(i) for i in expected],) * 2)
    check(f"errors of {t}", ours(f"SELECT * FROM bifang.check('{t}') WHERE severity <> 'notice'"), [])


def failure(query):
    try:
        return theirs(query)
    except Exception as error:
        return str(error)


def races():
    """We commit after Spark has planned its statement and before it commits: Java must find the conflict."""
    compact, delete = "SELECT bifang.optimize('{t}')", "DELETE FROM {t} WHERE id = 1; SELECT bifang.commit('{t}')"
    their_delete, their_update = "DELETE FROM {t}", "UPDATE {t} SET id = 100"
    for i, (version, mode, meanwhile, statement, message, left) in enumerate((
            (2, "merge-on-read", compact, their_delete, "missing data files", [1, 2, 3, 4]),
            (2, "merge-on-read", compact, their_update, "missing data files", [1, 2, 3, 4]),
            (3, "merge-on-read", compact, their_delete, "missing data files", [1, 2, 3, 4]),
            (2, "copy-on-write", compact, their_update, "Missing required files", [1, 2, 3, 4]),
            (2, "merge-on-read", "TRUNCATE {t}; SELECT bifang.commit('{t}')", their_update, "missing data files", []),
            (2, "merge-on-read", delete, their_update, "conflicting delete files", [2, 3, 4]),
            (2, "copy-on-write", delete, their_update, "found new delete", [2, 3, 4]),
            (3, "merge-on-read", delete, their_delete, "concurrently added DV", [2, 3, 4]))):
        t = f"race{i}"
        ours(f"CREATE FOREIGN TABLE {t} (id int, region text) SERVER lake OPTIONS (partition_by 'region')",
             f"SELECT bifang.set_property('{t}', 'format-version', '{version}')",
             f"SELECT bifang.set_property('{t}', 'write.{statement.split()[0].lower()}.mode', '{mode}')")
        for rows in "(1, 'a'), (2, 'a')", "(3, 'a'), (4, 'a')":
            ours(f"INSERT INTO {t} VALUES {rows}")
            flush(t)
        command = [f"{os.environ['PGBIN']}/psql", "-XAtq", "turns"] + [f"-c{c}" for c in meanwhile.format(t=t).split(";")]
        SPARK.udf.register("meanwhile", lambda i, command=command: (subprocess.run(command, capture_output=True, check=True), i)[1], "int")
        said = failure(statement.format(t=t) + " WHERE region = 'a' AND meanwhile(id) = 1")
        check(f"{statement} while we {meanwhile}: {str(said)[:600]}", message in said, True)
        same_rows(t, left)


def metadata_tables():
    """Bounds that Spark returns as values, and what manifests and their lists tell it."""
    ours("CREATE TYPE place AS (x int)", "CREATE FOREIGN TABLE told (x float8, y float8, s text, p place, v float8) SERVER lake OPTIONS (partition_by 'v')",
         "SELECT bifang.set_property('told', 'write.metadata.metrics.default', 'full')",
         "INSERT INTO told VALUES (0, '-0', repeat('a', 70), ROW(1), '0'), (5, -5, repeat('b', 70), ROW(2), '-0')")
    flush("told")
    check("bounds of numbers", theirs("SELECT min(x), max(y) FROM told"), ["0.0|-0.0"])
    check("bounds of texts", theirs("SELECT min(s), max(s) FROM told"), ["a" * 70 + "|" + "b" * 70])
    check("summaries", [tuple(r.partition_summaries[0])[2:] for r in SPARK.table("lake.public.told.manifests").collect()], [("-0.0", "0.0")])
    check("metrics", theirs("SELECT max(readable_metrics.`p.x`.upper_bound), min(readable_metrics.x.column_size) > 0 FROM lake.public.told.files"), ["2|True"])


def their_choices():
    """Tables that Spark has made, with its properties."""
    for t, properties in (("apart", f"'write.metadata.path' = 'file://{LAKE}/fast/apart/metadata'"),
                          ("upgraded", "'format-version' = '1'"),
                          ("old", f"'format-version' = '1', 'write.data.path' = 'file://{LAKE}/elsewhere', 'write.metadata.metrics.column.p.x' = 'full',"
                                  "'write.parquet.bloom-filter-enabled.column.z' = 'true'")):
        theirs(f"CREATE TABLE {t} (id int, z int, p struct<x: int>) USING iceberg PARTITIONED BY (truncate(2, id)) LOCATION 'file://{LAKE}/{t}' TBLPROPERTIES ({properties})")
        theirs(f"INSERT INTO {t} VALUES (1, 1, NULL), (2, 2, NULL)")
        ours(f"IMPORT FOREIGN SCHEMA public LIMIT TO ({t}) FROM SERVER lake INTO public", f"INSERT INTO {t} (id) VALUES (3)", f"SELECT bifang.commit('{t}')")
        check(f"their rows of {t}", theirs(f"SELECT count(*) FROM {t}"), ["2"])
        ours(f"SELECT bifang.optimize('{t}')", f"ALTER FOREIGN TABLE {t} RENAME z TO z2", f"ALTER FOREIGN TABLE {t} DROP p")
        theirs(f"ALTER TABLE {t} SET TBLPROPERTIES ('a' = 'b')")
        theirs(f"DELETE FROM {t} WHERE id = 2")
        ours(f"INSERT INTO {t} (id) VALUES (4)")
        flush(t)
        same_rows(t, [1, 3, 4])
    check("their properties", [p for p in theirs("SHOW TBLPROPERTIES old") if ".column." in p or "version" in p and "bifang" not in p],
          ["format-version|1", "write.parquet.bloom-filter-enabled.column.z2|true"])
    check("their directory", theirs("SELECT bool_and(file_path LIKE '%/elsewhere/%') FROM lake.public.old.files"), ["True"])
    theirs("ALTER TABLE upgraded SET TBLPROPERTIES ('format-version' = '2')")
    ours("DELETE FROM upgraded WHERE id = 3", "SELECT bifang.commit('upgraded')")
    same_rows("upgraded", [1, 4])


def private_branch():
    """What looks at all snapshots works, and their maintenance leaves our hidden files alone."""
    ours("CREATE FOREIGN TABLE hidden (id int) SERVER lake", "INSERT INTO hidden VALUES (1)")
    flush("hidden")
    ours("INSERT INTO hidden VALUES (2)", "SELECT bifang.commit('hidden')")
    ours("INSERT INTO hidden VALUES (3)", "SELECT bifang.commit('hidden')")
    check("refs", theirs("SELECT name FROM lake.public.hidden.refs"), ["main"])
    check("all files", theirs("SELECT file_format FROM lake.public.hidden.all_files"), ["PARQUET"])
    check("by time", theirs("SELECT id FROM hidden TIMESTAMP AS OF '2100-01-01'"), ["1"])
    theirs(f"CALL lake.system.rewrite_table_path(table => 'public.hidden', source_prefix => 'file://{LAKE}', target_prefix => 'file:///copy',"
           f"staging_location => 'file://{LAKE}/staging')")
    theirs("INSERT INTO hidden VALUES (4)")
    theirs("CALL lake.system.rewrite_data_files(table => 'public.hidden', options => map('rewrite-all', 'true'))")
    theirs("CALL lake.system.expire_snapshots('public.hidden', TIMESTAMP '2100-01-01 00:00:00', 1)")
    subprocess.run(["find", f"{LAKE}/public/hidden", "-type", "f", "-exec", "touch", "-d", "2020-01-01", "{}", "+"], check=True)
    theirs("CALL lake.system.remove_orphan_files(table => 'public.hidden')")
    check("logical files", ours("SELECT sum(rows) FROM bifang.files('hidden') WHERE format <> 'parquet'"), ["2"])
    flush("hidden")
    same_rows("hidden", [1, 2, 3, 4])


os.umask(0)
shutil.rmtree(LAKE, ignore_errors=True)
os.mkdir(LAKE)
ours("DROP DATABASE IF EXISTS turns", "CREATE DATABASE turns", db="postgres")
ours("CREATE EXTENSION bifang_fdw", f"CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{LAKE}')",
     "CREATE FOREIGN TABLE first (id int) SERVER lake")
SPARK = start_spark()
remove_orphans()
for format_version in 2, 3:
    try:
        take_turns(format_version)
    except Exception as error:  # the other one still tells something
        check(f"version {format_version}", str(error), None)
for scenario in races, metadata_tables, their_choices, private_branch:
    try:
        scenario()
    except Exception as error:
        check(scenario.__name__, str(error), None)
print(f"{passed} passed, {failed} failed, 0 skipped")
sys.exit(1 if failed else 0)
