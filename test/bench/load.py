"""Loads a Parquet file into a lake table and flushes it, in turns with DuckDB's COPY of that file.

Arguments: a directory that the server can write, the number of rows and the number of turns.
The warehouse is local and outside the data directory. All settings have their defaults.
"""

import os
import statistics
import sys
import time

import duckdb
import psycopg2

ROWS = """
    SELECT i AS id, timestamp '2026-01-01' + to_milliseconds(i) AS ts, (hash(i) % 100000)::int AS person,
        'kind ' || hash(i, 1) % 7 AS kind, (hash(i, 2) % 100000 / 100)::decimal(12, 2) AS amount,
        md5((i // 4)::text) AS session, '/shop/articles/' || hash(i, 3) % 10000 AS page
    FROM range({rows}) r (i)"""
COLUMNS = "id bigint, ts timestamp, person int, kind text, amount numeric(12, 2), session text, page text"
DIGEST = "SELECT count(*), sum(id), max(ts), sum(person), sum(amount), sum(length(kind || session || page)) FROM {}"


def ask(cursor, query):
    cursor.execute(query)
    return cursor.fetchone()


def cpu_seconds(pid):
    with open(f"/proc/{pid}/stat", encoding="ascii") as stat:
        return sum(map(int, stat.read().rsplit(")", 1)[1].split()[11:13])) / os.sysconf("SC_CLK_TCK")


def timed(pid, work):
    cpu, began = cpu_seconds(pid), time.monotonic()
    work()
    return time.monotonic() - began, cpu_seconds(pid) - cpu


def load(cursor, duck, directory, table):
    """Returns seconds, CPU seconds, and the WAL as a part of the Parquet's size."""
    cursor.execute(f"CREATE FOREIGN TABLE {table} ({COLUMNS}) SERVER lake")
    pid, lsn = ask(cursor, "SELECT pg_backend_pid(), pg_current_wal_insert_lsn()")
    steps = (f"INSERT INTO {table} SELECT * FROM source", f"SELECT bifang.flush('{table}')")
    times = timed(pid, lambda: [cursor.execute(step) for step in steps])
    (wal,) = ask(cursor, f"SELECT pg_current_wal_insert_lsn() - '{lsn}'")
    (size,) = ask(cursor, f"SELECT parquet_bytes FROM bifang.tables WHERE table_name = '{table}'")
    (files,) = ask(cursor, f"SELECT array_agg(file) FROM bifang.files('{table}')")
    written = duck.execute(DIGEST.format("read_parquet(?)"), [files]).fetchone()
    if written != ask(duck, DIGEST.format(f"'{directory}/source.parquet'")):
        sys.exit("DIFFERENT: DuckDB reads other rows from the table's files")
    return *times, int(wal) / size


def main(directory, rows, turns):
    duck = duckdb.connect(config={"autoinstall_known_extensions": False})
    source = f"{directory}/source.parquet"
    copy = f"COPY (FROM '{source}') TO '{directory}/copy.parquet' (COMPRESSION zstd)"
    duck.execute(f"COPY ({ROWS.format(rows=rows)}) TO '{source}' (COMPRESSION zstd)")
    connection = psycopg2.connect(dbname="postgres")
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute(
        f"""CREATE EXTENSION bifang_fdw;
        CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{directory}/lake');
        CREATE FOREIGN TABLE source ({COLUMNS}) SERVER lake OPTIONS (format 'parquet', location '{source}')"""
    )
    runs = [
        (*load(cursor, duck, directory, f"t{turn}"), *timed(os.getpid(), lambda: duck.execute(copy)))
        for turn in range(turns)
    ]
    ours, our_cpu, wal, theirs, their_cpu = map(statistics.median, zip(*runs, strict=True))
    print(f"Load of {rows} rows, to DuckDB's COPY: {ours / theirs:.2f} ({ours:.2f} s, {theirs:.2f} s; target 1.5)")
    print(f"The same in CPU time: {our_cpu / their_cpu:.2f} ({our_cpu:.2f} s, {their_cpu:.2f} s)")
    print(f"WAL of that load, to the Parquet's size: {wal:.4f} (target 0.2)")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
