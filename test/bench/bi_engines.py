"""The engines that bi.py times. Each has two cores."""

import csv
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bi_data
from bi_answers import Answer
from bi_tables import connect

CORES = 2
CLIENTS_MAX = 16
Files = dict[str, list[str]]


def pin_to_cores() -> None:
    os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[:CORES])


class Engine:
    runs = 1  # how often run() executes its query

    def run(self, query: str) -> Answer:
        raise NotImplementedError

    def cpu_seconds(self) -> float:
        return time.process_time()

    def close(self) -> None:
        pass


class Session(Engine):
    def __init__(self, database: str, search_path: str, timeout: float, options: str = "") -> None:
        self.db = connect(database, f"-c search_path={search_path} -c statement_timeout={timeout * 1000:.0f} {options}")
        self.pid = self.db.info.backend_pid
        os.sched_setaffinity(self.pid, os.sched_getaffinity(0))

    def run(self, query: str) -> Answer:
        cursor = self.db.execute(query)
        return Answer([column.name for column in cursor.description or []], cursor.fetchall())

    def cpu_seconds(self) -> float:
        """Of the backend with all its threads, and of the postmaster's children that have ended, as parallel workers do."""

        def stat(process: int | str) -> list[str]:
            return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()

        return time.clock_gettime((~self.pid << 3) | 2) + sum(map(int, stat(stat(self.pid)[1])[13:15])) / os.sysconf("SC_CLK_TCK")

    def close(self) -> None:
        self.db.close()


class Clients(Engine):
    """Sessions that share a fixed number of runs."""

    runs = CLIENTS_MAX

    def __init__(self, count: int, database: str, search_path: str, timeout: float) -> None:
        self.sessions = [Session(database, search_path, timeout * count) for _ in range(count)]

    def run(self, query: str) -> Answer:
        def work(session: Session) -> list[Answer]:
            return [session.run(query) for _ in range(self.runs // len(self.sessions))]

        with ThreadPoolExecutor(len(self.sessions)) as pool:
            return list(pool.map(work, self.sessions))[-1][-1]

    def close(self) -> None:
        for session in self.sessions:
            session.close()


class DuckDB(Engine):
    def __init__(self, files: Files, collation: str = "") -> None:
        self.db = bi_data.connect()
        self.db.execute(f"SET threads = {CORES}; SET default_null_order = 'nulls_last_on_asc_first_on_desc'; SET temp_directory = '{bi_data.BUILD}/duckdb'")
        if collation:
            self.db.execute(f"SET default_collation = '{collation}'")
        for table, paths in files.items():
            self.db.execute(f"CREATE VIEW {table} AS FROM read_parquet({paths})")

    def run(self, query: str) -> Answer:
        return Answer([], self.db.execute(query).fetchall())

    def close(self) -> None:
        self.db.close()


class ClickHouse(Engine):
    def __init__(self, files: Files) -> None:
        from chdb import session

        self.db = session.Session()
        self.db.query(f"SET max_threads = {CORES}, session_timezone = 'UTC', join_use_nulls = 1, max_execution_time = 20")
        # The server's predicate cache is off too: both would remember where a condition found nothing.
        self.db.query("SET use_query_condition_cache = 0")
        for table, paths in files.items():
            folder = os.path.dirname(paths[0])
            pattern = paths[0] if len(paths) == 1 else f"{folder}/{{{','.join(os.path.relpath(path, folder) for path in paths)}}}"
            self.db.query(f"CREATE OR REPLACE VIEW {table} AS SELECT * FROM file('{pattern}', Parquet)")

    def run(self, query: str) -> Answer:
        query = query.replace("split_part(referer, '/', 3)", "splitByChar('/', assumeNotNull(referer))[3]")
        query = query.replace("percentile_cont(0.95) WITHIN GROUP (ORDER BY load_ms)", "quantileExactInclusive(0.95)(load_ms)")
        return Answer([], [tuple(row) for row in csv.reader(self.db.query(query, "CSV").bytes().decode().splitlines())])

    def close(self) -> None:
        self.db.close()
