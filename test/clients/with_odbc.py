"""psqlODBC reads through cursors, with the connection string of docs/bi-tools.md."""

import contextlib
from pathlib import Path
from typing import Any

import pyodbc
from plans import QUERIES, check_work, logged
from twins import LAKE, blocks, check, check_twins, run

pyodbc.pooling = False


def connect(database: str, fetch: int = 100) -> Any:
    text = blocks("ini", "ODBC", "bi-tools.md", database)[0].strip().replace("Fetch=10000", f"Fetch={fetch}")
    return contextlib.closing(pyodbc.connect(text))


def ask(database: str, fetch: int, query: str, values: list[str | int]) -> list[Any]:
    with connect(database, fetch) as db:
        answer = [tuple(row) for row in db.execute(query, *values)]
        # The server logs a cursor's plan when the cursor is closed without a rollback.
        db.commit()
        return answer


def columns(database: str) -> list[Any]:
    with connect(database) as db:
        return [(c.column_name, c.type_name, c.column_size, c.nullable) for c in db.cursor().columns("sales")]


def main(_: Path) -> None:
    for query, values in QUERIES:
        with logged() as plans:
            for fetch in 7, 10000:
                check_twins(f"Fetch={fetch}: {query}", ask, fetch, query, values)
        check(f"the driver declares a cursor: {query}", ["declare " in plan["Query Text"].lower() for plan in plans], [True, True])
        check_work("a cursor", plans, query, values)
    check_twins("an extract of all rows", ask, 10000, "SELECT id, channel, amount FROM sales ORDER BY id", [])
    check_twins("a page of a sorted view", ask, 7, "SELECT * FROM latest_sales WHERE store_id IN (SELECT id FROM stores WHERE id < ?) LIMIT 20", [25])
    check_twins("the list of columns", columns)
    with connect(LAKE) as db:
        check("the list of tables", [table.table_type for table in db.cursor().tables("sales")], ["FOREIGN TABLE"])


run(main)
