"""The peers of bi_peers.py, each with the rows in its own storage. The rows keep their order, and get no index."""

import os
import shutil
from pathlib import Path
from typing import Any

import tableauhyperapi as hyper

import bi_data
from bi_answers import Answer
from bi_engines import CORES, ClickHouse, DuckDB, Engine, Files


def new_folder(name: str) -> Path:
    folder = bi_data.BUILD / f"{name}-{os.getpid()}"
    folder.mkdir(parents=True)
    return folder


class LoadedDuckDB(DuckDB):
    def __init__(self, files: Files) -> None:
        super().__init__({})
        self.folder = new_folder("duckdb")
        self.db.execute(f"ATTACH '{self.folder}/own.duckdb'; USE own")
        for table, paths in files.items():
            self.db.execute(f"CREATE TABLE {table} AS FROM read_parquet({paths})")
        self.db.execute("CHECKPOINT")

    def close(self) -> None:
        super().close()
        shutil.rmtree(self.folder)


class LoadedClickHouse(ClickHouse):
    """No column has a NULL, and ClickHouse is faster if it knows that."""

    def __init__(self, files: Files) -> None:
        super().__init__({f"{table}_files": paths for table, paths in files.items()})
        for table in files:
            names = self.db.query(f"SELECT name FROM system.columns WHERE table = '{table}_files' ORDER BY position", "TSVRaw").bytes().decode().split()
            columns = ", ".join(f"assumeNotNull({name}) AS {name}" for name in names)
            self.db.query(f"CREATE OR REPLACE TABLE {table} ENGINE = MergeTree ORDER BY () AS SELECT {columns} FROM {table}_files")
            self.db.query(f"OPTIMIZE TABLE {table} FINAL")


def plain_value(value: Any) -> Any:
    if isinstance(value, hyper.Timestamp):
        return value.to_datetime()
    return value.to_date() if isinstance(value, hyper.Date) else value


class Hyper(Engine):
    def __init__(self, files: Files) -> None:
        self.folder = new_folder("hyper")
        settings = {"log_config": "", "domain_socket_dir": str(self.folder), "use_tcp_port": "off", "hard_concurrent_query_thread_limit": str(CORES)}
        self.process = hyper.HyperProcess(hyper.Telemetry.DO_NOT_SEND_USAGE_DATA_TO_TABLEAU, parameters=settings)
        self.db = hyper.Connection(self.process.endpoint, self.folder / "own.hyper", hyper.CreateMode.CREATE)
        for table, paths in files.items():
            self.db.execute_command(f"CREATE TABLE {table} AS SELECT * FROM external(ARRAY{paths}, FORMAT => 'parquet')")

    def run(self, query: str) -> Answer:
        try:
            return Answer([], [tuple(map(plain_value, row)) for row in self.db.execute_list_query(query)])
        except hyper.HyperException as error:
            raise RuntimeError(str(error)) from error

    def close(self) -> None:
        self.db.close()
        self.process.close()
        shutil.rmtree(self.folder)
