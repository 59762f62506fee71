#!/usr/bin/env python3
"""With default settings and the worker, rows reach another user's engines within 90 seconds.

    fresh.py SHARED PREFIX NAME=COMMAND ...

Run by test/interop.sh with PGHOST, PGPORT, PGUSER and PGBIN of a server that has the worker. SHARED is
a directory of the server's user and group, with a socket of the server. PREFIX runs a command as another
operating-system user of that group. The engines are those of read_all.py.
"""

import os
import shlex
import subprocess
import sys
import time
from pathlib import Path

from read_all import check, finish, read_with_all, reads_of, sql, tables_of

DATABASE = "postgres"
# What the product promises, counted from the end of the INSERTs.
FRESH_SECONDS = 90
APPEND = """
import os, sys, pyarrow
from pyiceberg.catalog.sql import SqlCatalog
os.umask(0o007)
catalog = SqlCatalog("lake", uri=sys.argv[1])
table = catalog.load_table("public.shared")
print(table.scan().to_arrow()["id"].to_pylist())
table.append(pyarrow.table({"id": [2]}))
"""


def parquet_rows() -> int:
    query = """SELECT coalesce(sum(f.rows), 0) FROM bifang.tables t, bifang.files(t.foreign_table) f
               WHERE f.format = 'parquet'"""
    return int(sql(DATABASE, query)[0][0])


def fill(shared: str) -> int:
    """Returns the number of rows."""
    sql(DATABASE, "CREATE EXTENSION bifang_fdw")
    options = "OPTIONS (warehouse %s, file_mode '0660')"
    sql(DATABASE, f"CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw {options}", f"{shared}/lake")
    script = Path(__file__).with_name("all_types.sql")
    subprocess.run([f"{os.environ['PGBIN']}/psql", "-Xq", "-vON_ERROR_STOP=1", f"-f{script}", DATABASE], check=True)
    sql(DATABASE, "CREATE FOREIGN TABLE shared (id bigint) SERVER lake")
    sql(DATABASE, "INSERT INTO shared VALUES (1)")
    return sum(sql(DATABASE, f"SELECT count(*) FROM {table}")[0][0] for table, _, _ in tables_of(DATABASE))


def write_as_other_user(shared: str, prefix: list[str]) -> None:
    uri = f"postgresql+psycopg2://postgres@/{DATABASE}?host={shared}&port={os.environ['PGPORT']}&options=-csearch_path%3Dbifang"
    run = subprocess.run([*prefix, sys.executable, "-c", APPEND, uri], capture_output=True, text=True, check=False)
    check(f"the other user reads and appends: {run.stderr[-1000:]}", (run.returncode, run.stdout), (0, "[1]\n"))
    owners = {path.stat().st_uid for path in Path(shared, "lake/public/shared/data").glob("*.parquet")}
    check("owners of data files", len(owners), 2)
    sql(DATABASE, "INSERT INTO shared VALUES (3); SELECT bifang.commit('shared'), bifang.optimize('shared')")
    check("rows of both users", sql(DATABASE, "SELECT id FROM shared ORDER BY id"), [(1,), (2,), (3,)])


def main() -> None:
    shared, prefix, engines = sys.argv[1], shlex.split(sys.argv[2]), sys.argv[3:]
    rows = fill(shared)
    start = time.monotonic()
    while parquet_rows() < rows and time.monotonic() < start + FRESH_SECONDS:
        time.sleep(1)
    print(f"waited {time.monotonic() - start:.0f} s")
    check(f"rows in main after {FRESH_SECONDS} seconds", parquet_rows(), rows)
    reads = [read for table in tables_of(DATABASE) for read in reads_of(DATABASE, *table)]
    read_with_all(engines, reads, prefix)
    write_as_other_user(shared, prefix)
    finish()


if __name__ == "__main__":
    main()
