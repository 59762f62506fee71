"""dlt follows its recipe in docs/clients.md, and loads with each write disposition."""

import os
from pathlib import Path
from typing import Any

from twins import blocks, check, kinds, run, sql


def main(folder: Path) -> None:
    os.environ["DLT_DATA_DIR"] = str(folder)
    page: dict[str, Any] = {}
    exec(blocks("python", "dlt")[0], page)
    load = page["pipeline"].run
    load([{"id": 1, "tags": ["old", "vip"], "city": "Oslo"}, {"id": 2}], table_name="people", write_disposition="merge", primary_key="id")
    check("dlt's merge", sql("SELECT count(*), max(city), (SELECT count(*) FROM raw.people__tags) FROM raw.people"), (2, "Oslo", 2))
    for name, how, rows in ("added", "append", 2), ("replaced", "replace", 1), ("versions", {"disposition": "merge", "strategy": "scd2"}, 2):
        for value in 1, 2:
            load([{"value": value}], table_name=name, write_disposition=how)
        check(f"dlt's {name} rows", sql(f"SELECT count(*), max(value) FROM raw.{name}"), (rows, 2))
    check("dlt's tables", kinds("raw.people", "raw.added", "raw.versions", "raw._dlt_loads"), "ffff")


run(main)
