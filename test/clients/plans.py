"""The queries that the drivers send, and a check that the server worked for them as it does for psql.

auto_explain logs the plans that really ran. EXPLAIN would be another statement than the driver's.
"""

import contextlib
import json
import os
import re
from collections.abc import Iterator
from typing import Any

import psycopg
from twins import LAKE, check, sql

# Each query has a total order, and a value for each question mark.
QUERIES: list[tuple[str, list[str | int]]] = [
    ("SELECT * FROM sales ORDER BY amount DESC, id LIMIT 250", []),
    ("SELECT s.id, region, amount FROM sales s JOIN stores t ON t.id = store_id WHERE region = ? ORDER BY amount DESC, s.id LIMIT 10", ["East"]),
    ("WITH t AS (SELECT store_id, sum(amount) s FROM sales GROUP BY 1) SELECT * FROM t WHERE s > (SELECT avg(s) FROM t) ORDER BY 2, 1", []),
    ("SELECT date_trunc(?, ts), channel, sum(amount) FROM sales GROUP BY 1, 2 ORDER BY 1, 2", ["day"]),
    ("SELECT (ts AT TIME ZONE ?)::date, count(*) FROM sales GROUP BY 1 ORDER BY 1", ["Asia/Tokyo"]),
    ("SELECT to_char(ts, ?), max(amount) FROM sales GROUP BY 1 ORDER BY 1", ["YYYY-MM"]),
    ("SELECT floor(amount / ?), count(*) FROM sales GROUP BY 1 ORDER BY 1", [10]),
    ("SELECT category, count(*) FROM sales WHERE ts >= make_date(2026, ?, 1) GROUP BY 1 ORDER BY 1", [3]),
]

# A node's keys show whether the engine got a parameter's value.
WORK = ("Node Type", "Custom Plan Provider", "Actual Rows", "Group Key", "Parquet Files", "Parquet Read rows decoded", "Rows one by one")


@contextlib.contextmanager
def logged() -> Iterator[list[Any]]:
    """Yields a list that gets the plans of the block's queries on the lake table `sales`, once the block has ended."""
    plans: list[Any] = []
    sql(f"ALTER ROLE bi IN DATABASE {LAKE} SET auto_explain.log_min_duration = 0")
    # With threads, the rows that a top-N scan skips depend on their timing.
    sql(f"ALTER ROLE bi IN DATABASE {LAKE} SET bifang.threads = off")
    with open(os.environ["SERVER_LOG"]) as log:
        log.seek(0, os.SEEK_END)
        yield plans
        plans += [json.loads(text) for text in re.findall(r"^\t\{$.*?^\t\}$", log.read(), re.M | re.S) if '"Relation Name": "sales"' in text]
    sql(f"ALTER ROLE bi IN DATABASE {LAKE} RESET ALL")


def work(node: Any) -> list[Any]:
    """Lists the nodes of a plan with their counters. A cursor that may go back has an additional Materialize."""
    own = [] if node["Node Type"] == "Materialize" else [{key: node[key] for key in WORK if key in node}]
    return own + [entry for child in node.get("Plans", []) for entry in work(child)]


def check_work(what: str, plans: list[Any], query: str, values: list[str | int]) -> None:
    """Checks that each of the plans did the work of the query with its values typed in."""
    with logged() as typed, psycopg.connect(dbname=LAKE, user="bi") as db:
        db.execute(query.replace("?", "%r") % tuple(values))
    expected = work(typed[0]["Plan"])
    check(f"{what} runs on vectors: {query}", {"Vector" in str(work(plan["Plan"])) for plan in plans}, {True})
    check(f"{what} works as psql does: {query}", next((work(plan["Plan"]) for plan in plans if work(plan["Plan"]) != expected), expected), expected)
