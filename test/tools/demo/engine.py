"""The demo's last screen: DuckDB or PyIceberg reads the table `orders` through the REST catalog.

    engine.py                prints the name of the engine that is installed, or nothing
    engine.py URL            prints its statements, and then: rows, newest id, its status, milliseconds

PASSWORD has the password of the role `engine`. ENGINE=PyIceberg passes DuckDB over. Nothing is downloaded.
"""

import importlib.util
import os
import sys
import time
from pathlib import Path
from typing import Any


def connect_duckdb() -> Any:  # noqa: ANN401
    """Returns None if DuckDB or its Iceberg extension is missing."""
    if importlib.util.find_spec("duckdb") is None:
        return None
    import duckdb

    db = duckdb.connect(config={"autoinstall_known_extensions": False})
    try:
        for name in "httpfs", "avro", "iceberg":
            wheel = Path(duckdb.__file__).parent.parent.glob(f"duckdb_extension_{name}/**/*.duckdb_extension")
            db.load_extension(str(next(wheel, name)))
    except duckdb.Error:
        return None
    return db


def installed_engine() -> str:
    if os.environ.get("ENGINE") != "PyIceberg" and connect_duckdb() is not None:
        return "DuckDB"
    return "PyIceberg" if all(map(importlib.util.find_spec, ("pyiceberg", "pyarrow"))) else ""


def read_with_duckdb(url: str, password: str) -> tuple[int, int, str, float]:
    attach = f"ATTACH 'lake' AS lake (TYPE iceberg, ENDPOINT '{url}', CLIENT_ID 'engine', CLIENT_SECRET '{password}');"
    query = "SELECT count(*), max(id), arg_max(status, id) FROM lake.public.orders;"
    print(attach.replace(password, "..."), query, sep="\n")
    db = connect_duckdb()
    db.execute("SET enable_progress_bar = false")
    db.execute(attach)
    began = time.perf_counter()
    rows, newest, status = db.execute(query).fetchone()
    return rows, newest, status, time.perf_counter() - began


def read_with_pyiceberg(url: str, password: str) -> tuple[int, int, str, float]:
    from pyarrow import compute
    from pyiceberg.catalog.rest import RestCatalog

    print(f'catalog = RestCatalog("lake", uri="{url}", warehouse="lake", credential="engine:...")')
    print('catalog.load_table("public.orders").scan(selected_fields=("id", "status")).to_arrow()')
    catalog = RestCatalog("lake", uri=url, warehouse="lake", credential=f"engine:{password}")
    began = time.perf_counter()
    orders = catalog.load_table("public.orders").scan(selected_fields=("id", "status")).to_arrow()
    (newest,) = orders.filter(compute.field("id") == compute.max(orders["id"])).to_pylist()
    return orders.num_rows, newest["id"], newest["status"], time.perf_counter() - began


def main() -> None:
    engine = installed_engine()
    if len(sys.argv) == 1:
        print(engine)
        return
    read = read_with_duckdb if engine == "DuckDB" else read_with_pyiceberg
    rows, newest, status, seconds = read(sys.argv[1], os.environ["PASSWORD"])
    print(rows, newest, status, round(seconds * 1000))


if __name__ == "__main__":
    main()
