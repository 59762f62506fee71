"""The workloads of bi.py, bi_growth.py and bi_ways.py, and the options that choose among them."""

import argparse
import json
import statistics
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatch
from pathlib import Path

import bi_data
import scans
from bi_tables import LOCALES, Database, Schema

STORAGES = ("duckdb", "arrow", "lake")
BOTH = ("DuckDB", "chdb")
# In a file of queries, a line that begins so has the query above it in DuckDB's own syntax.
PEER_PREFIX = "-- DuckDB: "


@dataclass(frozen=True)
class Workload:
    suite: str  # the name of its queries
    datasets: tuple[str, ...]
    peers: tuple[str, ...]  # without any, it runs on lake tables, and is compared with the same without its overlay
    overlay: str = ""  # a storage whose tables hide those of the first data set


WORKLOADS = {
    "web": Workload("web", ("hits",), BOTH),
    "star": Workload("star", ("tpch",), BOTH),
    "star-heap": Workload("star", ("tpch",), BOTH, "heap"),
    "tpch": Workload("tpch", ("tpch",), BOTH),
    "scans": Workload("scans", ("tpch", "events"), BOTH),
    "tpcds": Workload("tpcds", ("tpcds",), ("DuckDB",)),
    "analyst": Workload("analyst", ("activity",), ("DuckDB",)),
    "series": Workload("series", ("series",), ("DuckDB",)),
    "shop": Workload("shop", ("shop",), ("DuckDB",)),
    "types": Workload("types", ("payments",), ("DuckDB",), "declared"),
    "dashboard": Workload("dashboard", ("activity",), ("DuckDB",)),
    "dashboard-partitions": Workload("dashboard", ("activity",), (), "months"),
    "dashboard-heap": Workload("dashboard", ("activity",), (), "hot"),
    "dashboard-log": Workload("dashboard", ("activity",), (), "log"),
}


@dataclass(frozen=True)
class Choice:
    """A workload on one storage, with the chosen queries by number."""

    label: str
    workload: Workload
    storage: str
    queries: dict[int, str]
    peer_queries: dict[int, str]  # the same queries, as the peers get them

    def schemas(self, scale: float = 1) -> list[Schema]:
        return [Schema(dataset, self.storage, scale) for dataset in self.workload.datasets]

    def search_path(self, database: Database, scale: float = 1, overlay: bool = True) -> str:
        """Makes the schemas that are missing."""
        first = [Schema(self.workload.datasets[0], self.workload.overlay, scale)] if overlay and self.workload.overlay else []
        return ",".join(str(database.prepare(schema)) for schema in first + self.schemas(scale))

    def files(self, database: Database, scale: float = 1) -> dict[str, list[str]]:
        return {table: paths for schema in self.schemas(scale) for table, paths in database.files(database.prepare(schema)).items()}


def queries_of(suite: str) -> list[str]:
    if suite == "scans":
        return [query.format(table) for table, queries in scans.TABLES.items() for query in queries.values()]
    if suite in ("tpch", "tpcds"):
        texts = [text for _, text in json.loads((bi_data.tpc_directory(suite, 1) / "queries.json").read_text())]
    else:
        texts = Path(__file__).with_name(f"bi_{suite}.sql").read_text().splitlines()
    return [text.strip().rstrip(";").rstrip() for text in texts]


def both_forms(texts: list[str]) -> tuple[dict[int, str], dict[int, str]]:
    """Our queries and those of the peers, by number."""
    ours: dict[int, str] = {}
    theirs: dict[int, str] = {}
    for text in texts:
        if not text.startswith(PEER_PREFIX):
            ours[len(ours) + 1] = text
        theirs[len(ours)] = text.removeprefix(PEER_PREFIX)
    return ours, theirs


def names_among(known: tuple[str, ...], text: str) -> list[str]:
    if not set(text.split(",")) <= set(known):
        raise argparse.ArgumentTypeError(f"choose from {','.join(known)}")
    return text.split(",")


def selection(text: str) -> tuple[list[str], list[int]]:
    pattern, _, numbers = text.partition(":")
    names = [name for name in WORKLOADS if fnmatch(name, pattern)]
    if not names:
        raise argparse.ArgumentTypeError(f"choose from {', '.join(WORKLOADS)}")
    return names, [int(number) for number in numbers.split(",") if number]


def new_parser(description: str | None, workloads: list[str], timeout: int) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("directory", type=Path, help="the server's, which bi.sh passes")
    add("--only", nargs="+", type=selection, default=[(workloads, [])], metavar="WORKLOAD[:N,N]", help=f"of {', '.join(WORKLOADS)}; * matches any text")
    add("--settings", type=lambda text: names_among(tuple(LOCALES), text), default="tuned,stock", metavar="tuned,stock")
    add("--storage", type=lambda text: names_among(STORAGES, text), default="duckdb", metavar=",".join(STORAGES),
        help="files of DuckDB (the default), files of PyArrow or tpchgen-cli, lake tables")
    add("--timeout", type=float, default=timeout, metavar="SECONDS", help="a query that is cancelled counts with this time")
    return parser


def choices(o: argparse.Namespace) -> Iterator[Choice]:
    for names, numbers in o.only:
        for name in names:
            workload = WORKLOADS[name]
            queries, peer_queries = both_forms(queries_of(workload.suite))
            if not set(numbers) <= set(queries):
                raise SystemExit(f"{name} has the queries 1 to {len(queries)}")
            for storage in o.storage if workload.peers else ["lake"]:
                label = f"{name}/{storage}" if workload.peers and storage != "duckdb" else name
                yield Choice(label, workload, storage, {number: queries[number] for number in numbers or queries}, peer_queries)


def mean_and_worst(ratios: dict[int, float]) -> str:
    worst = max(ratios, key=ratios.__getitem__)
    return f"{statistics.geometric_mean(ratios.values()):.2f}, {ratios[worst]:.1f} ({worst})"
