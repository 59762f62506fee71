"""PyIceberg and DuckDB change a table's columns, and write rows that violate its rules. check.py runs this step."""

import itertools
import json
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager

import psycopg2
from check import CHANGES, Engine, check_table, sql
from read_all import check

SCHEMA = "catalog.load_table('public.{t}').update_schema()"
TYPES = "__import__('pyiceberg.types').types"
ALTER = {
    "pyiceberg": [
        f"{SCHEMA}.rename_column('v', 'v_old').commit()",
        f"{SCHEMA}.add_column('v', {TYPES}.StringType()).move_first('v').commit()",
        f"{SCHEMA}.update_column('id', {TYPES}.LongType()).delete_column('gone').commit()",
    ],
    "duckdb": [f"ALTER TABLE lake.public.{{t}} {action}" for action in ("RENAME v TO v_old", "ADD v text", "ALTER id TYPE bigint", "DROP gone")],
}
UPDATE = {
    "pyiceberg": "catalog.load_table('public.{t}').overwrite(rows([({id}, 1)]), 'id = {id}')",
    "duckdb": CHANGES["duckdb"]["merge"],
}


@contextmanager
def inserts(table: str) -> Iterator[None]:
    done, errors = threading.Event(), []

    def insert() -> None:
        with closing(psycopg2.connect(dbname="postgres")) as session:
            session.autocommit = True
            for key in itertools.takewhile(lambda _: not done.wait(0.02), itertools.count(100)):
                try:
                    session.cursor().execute(f"INSERT INTO {table} (id) VALUES ({key})")
                except psycopg2.Error as error:
                    errors.append(error)

    thread = threading.Thread(target=insert)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()
    check(f"PostgreSQL has gone on writing {table}", errors, [])


def columns(engine: Engine) -> None:
    table = f"columns_{engine.name}"
    sql(f"CREATE TABLE {table} (id int PRIMARY KEY, v int, gone int) USING bifang; ALTER TABLE {table} OWNER TO engine; INSERT INTO {table} VALUES (1, 2, 3)")
    sql(f"COMMENT ON COLUMN {table}.v IS 'kept'")
    with inserts(table):
        for statement in ALTER[engine.name]:
            check(statement.format(t=table), engine.run(statement.format(t=table)).get("error"), None)
    check("SQL has the new columns", sql(f"UPDATE {table} SET v = 'v', id = 5e9 WHERE id = 1 RETURNING *"), [(5 * 10**9, 2, "v")])
    check("and the comment", sql("SELECT col_description(%s::regclass, 2)", table), [("kept",)])
    path = sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = %s", table)[0][0]
    schema = sql("SELECT pg_read_file(%s)::json -> 'schemas' -> -1", path.removeprefix("file://"))[0][0]
    comments = {field["name"]: field["doc"] for field in schema["fields"] if "doc" in field}
    check("engines keep the key and the comment", (schema.get("identifier-field-ids"), comments), ([1], {"v_old": "kept"}))
    check_table(table)


def undo(engine: Engine) -> None:
    """Each second change restores an earlier schema."""
    for table, key in ("undo_plain", ""), ("undo_keyed", "PRIMARY KEY"):
        sql(f"CREATE TABLE {table} (id int {key}) USING bifang; ALTER TABLE {table} OWNER TO engine")
        for action in "ADD c int", "DROP c", "RENAME id TO i", "RENAME i TO id", "ADD e int":
            check(f"{table}: {action}", engine.run(f"ALTER TABLE lake.public.{table} {action}").get("error"), None)
        check(f"the columns of {table}", sql(f"INSERT INTO {table} VALUES (1, 2) RETURNING to_json({table})"), [({"id": 1, "e": 2},)])


def repartitioned(engine: Engine) -> None:
    sql("CREATE TABLE moved (id int, v int) USING bifang WITH (partition_by = 'truncate(8, id)'); GRANT ALL ON moved TO engine")
    sql("INSERT INTO moved VALUES (1, 0), (2, 0); SELECT bifang.flush('moved'); SELECT bifang.set_partitioning('moved', 'bucket(3, id)')")
    update = CHANGES["duckdb"]["merge"].format(t="moved", id=1)
    check("an update that would double a row of an earlier partitioning is refused", "bifang.optimize" in engine.run(update).get("error", ""), True)
    sql("SELECT bifang.optimize('moved', rewrite => 'all')")
    check("it works after a compaction", (engine.run(update).get("error"), sorted(sql("TABLE moved"))), (None, [(1, 1), (2, 0)]))


def nested(engine: Engine) -> None:
    sql("CREATE TABLE nested (id int) USING bifang; ALTER TABLE nested OWNER TO engine; INSERT INTO nested VALUES (1)")
    struct = f"{TYPES}.StructType({TYPES}.NestedField(1, 'a', {TYPES}.LongType()))"
    for column, value in (f"'s', {struct}", {"a": 1}), (f"('s', 'b'), {TYPES}.StringType()", {"a": 1, "b": "x"}):
        check("a struct grows", engine.run(f"{SCHEMA}.add_column({column}).commit()".format(t="nested")).get("error"), None)
        sql("UPDATE nested SET s = %s", json.dumps(value))
        check("and SQL writes its members", engine.rows("nested"), [(1, value)])


def rows(engine: Engine) -> None:
    table = f"rows_{engine.name}"

    def error(statement: str, key: int) -> str:
        return engine.run(statement.format(t=table, id=key)).get("error", "")

    insert = CHANGES[engine.name]["insert"]
    sql(f"CREATE TABLE {table} (id int PRIMARY KEY CHECK (id > 0), v int) USING bifang; GRANT ALL ON {table} TO engine")
    sql(f"INSERT INTO {table} VALUES (1, 0), (2, 0)")
    with inserts(table):
        check(f"{engine.name} is told of a duplicate key", "(id)=(1)" in error(insert, 1), True)
        check("and of a violated check", f"{table}_id_check" in error(insert, 0), True)
        check("valid changes pass", error(insert, 3) + error(UPDATE[engine.name], 2), "")
    check("the refused rows are not there", sql(f"SELECT id FROM {table} WHERE id < 4 ORDER BY id"), [(1,), (2,), (3,)])
    check_table(table)


def rewritten(engine: Engine) -> None:
    """Row 2 is not flushed when the table is written again."""
    sql("CREATE TABLE rewritten USING bifang AS SELECT 1 AS id; GRANT SELECT ON rewritten TO engine")
    [(snapshot,)] = sql("SELECT snapshot_id FROM bifang.flush('rewritten')")
    for statement in "INSERT INTO rewritten VALUES (2)", "ALTER TABLE rewritten ADD c bool DEFAULT false", "INSERT INTO rewritten VALUES (3)":
        sql(statement)
    answer = engine.run(f"catalog.load_table('public.rewritten').incremental_append_scan(from_snapshot_id_exclusive={snapshot}).to_arrow()")
    check("a rewrite adds no row to an incremental read, and hides none", answer.get("error") or sorted(row[0] for row in answer["rows"]), [2, 3])
    check_table("rewritten")


def run(engine: Engine) -> None:
    if engine.name in ALTER:
        columns(engine)
        rows(engine)
    if engine.name == "pyiceberg":
        nested(engine)
        rewritten(engine)
    if engine.name == "duckdb":
        undo(engine)
        repartitioned(engine)
