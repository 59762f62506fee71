"""Real clients read a table's history: PyIceberg incrementally, and DuckDB by time. `run.sh history` runs this."""

import json
import os
import time
from contextlib import closing

import engine
import psycopg2
from read_all import check, sql

LOADS = int(os.environ.get("REST_LOADS", "160"))


def run(statement: str) -> list:
    return sql("postgres", statement)


def create(table: str) -> None:
    run(f"""CREATE FOREIGN TABLE {table} (id int NOT NULL, v int) SERVER lake; ALTER TABLE {table} OWNER TO engine;
            INSERT INTO {table} VALUES (0, 0); SELECT FROM bifang.flush('{table}')""")


def incremental() -> None:
    """Each flush has a new row, and every other one has an update too."""
    create("consumed")
    request = json.dumps({"namespace": ["public"], "table": "consumed", "waitMs": 100000})
    with engine.pyiceberg() as python, closing(psycopg2.connect(dbname="postgres")) as writer:
        writer.autocommit = True
        table = "catalog.load_table('public.consumed')"
        for i in range(1, LOADS + 1):
            writer.cursor().execute(f"INSERT INTO consumed VALUES ({i}, 0); UPDATE consumed SET v = {i} WHERE id = 0 AND {i} % 2 = 0")
            writer.cursor().execute("CALL bifang.rest_flush('lake', %s)", [request])
            if i == 1:
                ((start,),) = run("SELECT snapshot_id FROM bifang.refs('consumed') WHERE name = 'main'")
            if i == 30:
                python(f"globals().update(late={table}.transaction()) or late.append(rows([(-1, 0)]))")
        scan = f"{table}.incremental_append_scan(from_snapshot_id_exclusive={start}).to_arrow()"
        wanted = [(0, i) for i in range(2, LOADS + 1, 2)] + [(i, 0) for i in range(2, LOADS + 1)]
        check("PyIceberg's incremental scan has every inserted row", sorted(map(tuple, python(scan))), wanted)
        python("late.commit_transaction()")
        wanted.insert(0, (-1, 0))
        check("a commit on an archived parent arrives", run("SELECT count(*) FROM consumed"), [(LOADS + 2,)])
        python(f"{table}.manage_snapshots().create_tag({start}, 'job').commit()")
        check("the scan works from a tag on an archived snapshot", sorted(map(tuple, python(scan))), wanted)


def by_time() -> None:
    create("timed")
    ids = "SELECT list(id ORDER BY id) FROM lake.public.timed"
    with engine.duckdb() as duckdb:
        run("INSERT INTO timed VALUES (1, 0), (2, 0); DELETE FROM timed WHERE id = 0")
        duckdb("BEGIN")
        time.sleep(6)
        run("INSERT INTO timed VALUES (3, 0)")
        check("DuckDB's paused transaction sees the commits before it", duckdb(ids)[0][0][:2], [1, 2])
        duckdb("DELETE FROM lake.public.timed WHERE id = 2")
        duckdb("COMMIT")
        ((before,),) = run("SELECT (now() AT TIME ZONE 'UTC')::text")
        time.sleep(1)
        run("DELETE FROM timed WHERE id = 1")
        check("its time travel has a row that was deleted later", duckdb(f"{ids} AT (TIMESTAMP => TIMESTAMP '{before}')"), [([1, 3],)])
        check("and its next query does not", duckdb(ids), [([3],)])
        duckdb("BEGIN")
        time.sleep(0.1)
        run("UPDATE timed SET v = 1; SELECT FROM bifang.flush('timed')")
        time.sleep(1)
        check("it sees no flush of only later commits", duckdb("SELECT id, v FROM lake.public.timed"), [(3, 0)])
        duckdb("INSERT INTO lake.public.timed VALUES (4, 0)")
        duckdb("COMMIT")
        check("and its commit goes on top of that flush", run("SELECT * FROM timed ORDER BY id"), [(3, 1), (4, 0)])


def history() -> None:
    incremental()
    by_time()
