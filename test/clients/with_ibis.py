"""Ibis follows its recipe in docs/clients.md, generates analytical queries, and writes a table."""

from pathlib import Path
from typing import Any

import ibis
from ibis import _
from twins import LAKE, TWINS, blocks, check, check_refused, check_twins, in_both, kinds, run


def expressions(db: Any) -> dict[str, Any]:
    sales, stores = db.table("sales"), db.table("stores")
    daily = sales.group_by(day=_.ts.truncate("D")).agg(total=_.amount.sum())
    return {
        "filtered aggregates": sales.group_by("channel").agg(n=_.store_id.nunique(), big=_.amount.sum(where=_.amount > 50)).order_by("channel"),
        "a median": sales.group_by("category").agg(middle=_.store_id.median()).order_by("category"),
        "a join": sales.join(stores, sales.store_id == stores.id).group_by("region").agg(total=_.amount.sum()).order_by("region"),
        "a moving sum": daily.mutate(week=_.total.sum().over(order_by="day", rows=(-6, 0))).order_by("day"),
        "the best of each group": sales.filter(ibis.row_number().over(group_by="category", order_by=[_.amount.desc(), _.id]) < 3).order_by("id"),
        "a pivot": sales.pivot_wider(id_cols="category", names_from="channel", names=["Web", "App"], values_from="amount", values_agg="sum")
                        .order_by("category"),
        "a difference": sales.select("amount").difference(sales.filter(_.store_id > 1).select("amount")).order_by("amount"),
        "a page of a sorted view": db.table("latest_sales").filter(_.store_id.isin(stores.filter(_.id < 25).id)).limit(20),
    }


def main(_folder: Path) -> None:
    in_both("GRANT SELECT ON sales, stores, latest_sales TO loader")
    pages: dict[str, Any] = {database: {} for database in TWINS}
    for database in TWINS * 2:
        exec(blocks("python", "Ibis", database=database)[0], pages[database])
    asked = {database: expressions(page["db"]) for database, page in pages.items()}
    lake = pages[LAKE]["db"]

    for name in asked[LAKE]:
        check_twins(name, lambda database, name: asked[database][name].to_pyarrow().to_pylist(), name)
    check_twins("the written table", lambda database: pages[database]["db"].table("spending").order_by("user_id").to_pyarrow().to_pylist())
    check("the written table's kind", kinds("spending"), "f")
    check("the list of tables", lake.list_tables(like="^(sales|spending)$"), ["sales", "spending"])
    check_twins("the schema", lambda database: pages[database]["db"].table("sales").schema())
    check_refused("a table's own sample", lake.table("sales").sample(0.01).execute, "TABLESAMPLE clause can only be applied to tables")
    check("a sample by a filter", 300 < lake.table("sales").filter(ibis.random() < 0.01).count().execute() < 900, True)


run(main)
