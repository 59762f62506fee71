"""Superset lists and describes tables, generates the queries of charts and filters, and runs queries in SQL Lab."""

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from plans import logged, work
from superset_server import Superset, metric
from twins import LAKE, TWINS, check, check_refused, check_twins, in_both, run

REVENUE = metric("revenue", "sum(amount)")
BY_REVENUE = {"metrics": [REVENUE], "orderby": [[REVENUE, False]]}
DATASETS = {"sales": {}, "regional": {"sql": "SELECT s.*, region FROM sales s JOIN stores t ON t.id = store_id"}}


def time_axis(grain: str) -> dict[str, str]:
    return {"columnType": "BASE_AXIS", "expressionType": "SQL", "sqlExpression": "ts", "label": "ts", "timeGrain": grain}


FEBRUARY = {"col": "ts", "op": "TEMPORAL_RANGE", "val": "2026-02-01 : 2026-03-01"}
CHARTS = {
    "big numbers": ("sales", {"metrics": ["count", REVENUE, metric("stores", "count(DISTINCT store_id)"), metric("mean", "avg(amount)")]}),
    "a pie": ("sales", {"columns": ["channel"], **BY_REVENUE}),
    "the two best series": ("sales", {"columns": [time_axis("P1W"), "category"], "series_columns": ["category"], "series_limit": 2, **BY_REVENUE}),
    "a time comparison": ("sales", {"columns": [time_axis("P1D")], "filters": [FEBRUARY], "time_offsets": ["28 days ago"], **BY_REVENUE}),
    "filters": ("sales", {"columns": ["store_id"], "extras": {"having": "count(*) > 100"}, **BY_REVENUE,
                          "filters": [{"col": "channel", "op": "IN", "val": ["Web", None]}, {"col": "category", "op": "ILIKE", "val": "g%"}]}),
    "a table's second page": ("sales", {"columns": ["id", "ts", "amount"], "orderby": [["id", False]], "row_limit": 50, "row_offset": 50}),
    "a virtual dataset": ("regional", {"columns": ["region", "channel"], "filters": [FEBRUARY], **BY_REVENUE}),
    **{f"the time grain {grain}": ("sales", {"columns": [time_axis(grain)], "row_limit": 20, **BY_REVENUE}) for grain in ("PT15M", "PT1H", "P1M", "P3M")},
}


def main(folder: Path) -> None:
    superset = Superset(folder)
    ids = {database: superset.add_database(database) for database in TWINS}

    @contextlib.contextmanager
    def dataset(database: str, name: str) -> Iterator[int]:
        """On SQLite, Superset cannot keep two datasets of one name."""
        dataset_id = superset.add_dataset(ids[database], name, **DATASETS[name])
        yield dataset_id
        superset.call("DELETE", f"dataset/{dataset_id}")

    def tables(database: str) -> list[Any]:
        return [table for table in superset.call("GET", f"database/{ids[database]}/tables/?q=(schema_name:public)")["result"] if "sales" in table["value"]]

    def columns(database: str) -> list[Any]:
        return superset.call("GET", f"database/{ids[database]}/table_metadata/?schema=public&name=sales")["columns"]

    def filter_values(database: str) -> set[str]:
        with dataset(database, "sales") as dataset_id:
            return set(superset.call("GET", f"datasource/table/{dataset_id}/column/channel/values/")["result"])

    def chart(database: str, name: str, query: Any) -> list[Any]:
        with dataset(database, name) as dataset_id:
            return superset.call("POST", "chart/data", datasource={"id": dataset_id, "type": "table"}, queries=[query])["result"][0]["data"]

    def sql_lab(database: str, query: str) -> list[Any]:
        return superset.call("POST", "sqllab/execute/", database_id=ids[database], schema="public", sql=query, queryLimit=100)["data"]

    check_twins("the list of tables", tables)
    check_twins("the list of columns", columns)
    check_twins("a filter's values", filter_values)
    for name, definition in CHARTS.items():
        with logged() as plans:
            check_twins(name, chart, *definition)
        check(f"{name} runs on vectors", "Vector" in str(work(plans[-1]["Plan"])), True)
    check_twins("a sorted view in SQL Lab", sql_lab, "SELECT * FROM latest_sales WHERE store_id IN (SELECT id FROM stores WHERE id < 25)")
    check_refused("a table's own sample", lambda: sql_lab(LAKE, "SELECT * FROM sales TABLESAMPLE SYSTEM (1)"), "TABLESAMPLE clause can only be applied")

    before = chart(LAKE, *CHARTS["big numbers"])[0]["count"]
    in_both("INSERT INTO sales VALUES (DEFAULT, '2026-03-28', 1, 'Books', 'Web', 9)")
    check("a chart shows a new row at once", chart(LAKE, *CHARTS["big numbers"])[0]["count"], before + 1)


run(main)
