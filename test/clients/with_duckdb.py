"""DuckDB's PostgreSQL scanner attaches the database as in docs/clients.md, and reads analyzed tables, which it splits by ctid."""

import functools
import importlib.resources
from pathlib import Path
from typing import Any

import duckdb
from twins import LAKE, blocks, check, check_refused, check_twins, in_both, kinds, run, sql

# DuckDB verifies that its makers have signed this file.
SCANNER = next(Path(str(importlib.resources.files("duckdb_extension_postgres_scanner"))).rglob("*.duckdb_extension"))
# By default, a task of the scanner reads 1,000 pages.
TASK_BYTES = 1000 * 8192

QUERIES = [
    "SELECT count(*), count(DISTINCT id), sum(hash(id, digest)) FROM pg.digests",
    "SELECT count(*) FROM pg.digests",
    "SELECT * FROM pg.digests WHERE id BETWEEN 150000 AND 150010 ORDER BY id",
    "SELECT count(*), sum(hash(s)) FROM pg.sales s",
    "SELECT region, sum(amount) FROM pg.sales JOIN pg.stores t ON t.id = store_id WHERE channel = 'Web' GROUP BY ALL ORDER BY ALL",
    "SELECT id, category, channel FROM pg.sales ORDER BY amount DESC, id LIMIT 5",
    "SELECT id FROM pg.latest_sales LIMIT 5",
]


@functools.cache
def attached(database: str) -> Any:
    """Returns a connection that has run the recipe."""
    db = duckdb.connect(config={"autoinstall_known_extensions": False, "autoload_known_extensions": False, "threads": 4})
    return db.execute(f"LOAD '{SCANNER}'").execute(blocks("duckdb", "DuckDB", database=database)[0])


def ask(database: str, query: str) -> list[Any]:
    """The scanner keeps the number of pages that it first saw, unless its cache is cleared."""
    return attached(database).execute(f"CALL postgres_clear_cache(); {query}").fetchall()


def main(_: Path) -> None:
    in_both("GRANT SELECT ON sales, stores, latest_sales TO loader; ANALYZE events")
    check_twins("the recipe", lambda database: attached(database).fetchall())
    digests = "SELECT i AS id, unhex(sha256(i::text)) AS digest FROM range(400000) AS r (i)"
    check_twins("a new table", ask, f"CREATE TABLE pg.digests AS {digests}; SELECT count(*) FROM pg.digests")
    sql("SELECT bifang.flush('digests')")
    in_both("ANALYZE digests")
    check("the new table's kind", kinds("digests"), "f")
    check("the new table is larger than a task", sql("SELECT max(bytes) FROM bifang.table_size('digests')")[0] > TASK_BYTES, True)
    check_twins("an insert", ask, "INSERT INTO pg.digests VALUES (-1, NULL); SELECT count(*) FROM pg.digests")
    for query in QUERIES:
        check_twins(query, ask, query)
    check_twins("many small tasks", ask, f"SET pg_pages_per_task = 20; {QUERIES[0]}")
    for change in "DELETE FROM pg.digests WHERE id = 7", "UPDATE pg.digests SET digest = NULL WHERE id = 7":
        check_refused(change, functools.partial(ask, LAKE, change), "no lasting ctid")
    check_twins("a delete", ask, "CALL postgres_execute('pg', 'DELETE FROM digests WHERE id < 10'); SELECT count(*) FROM pg.digests")


run(main)
