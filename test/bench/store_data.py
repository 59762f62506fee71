#!/usr/bin/env python3
"""Makes the bucket "bench" of store.sh in $DATA, unless it is there. PyIceberg writes the tables with its defaults.

  small      4 appends, so 4 manifests and 4 files, of 4 MB each
  lineitem   TPC-H at the given scale, in 4 appends
  wide       one Parquet file of 256 MB that does not compress
"""
import json
import os
import sys
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
from engines import duckdb_with
from pyarrow import fs
from pyiceberg.catalog.sql import SqlCatalog
from pyiceberg.io.pyarrow import PyArrowFileIO

DATA = Path(os.environ["DATA"])
APPENDS = 4


class BucketOnDisk(PyArrowFileIO):
    """Keeps s3://bucket/key in $DATA/bucket/key."""

    def _initialize_fs(self, scheme, netloc=None):
        return fs.SubTreeFileSystem(str(DATA), fs.LocalFileSystem())

    def new_output(self, location):
        (DATA / location.removeprefix("s3://")).parent.mkdir(parents=True, exist_ok=True)
        return super().new_output(location)


def write_table(catalog, name, rows):
    table = catalog.create_table(f"s.{name}", rows.schema, location=f"s3://bench/{name}")
    step = -(-len(rows) // APPENDS)
    for first in range(0, len(rows), step):
        table.append(rows.slice(first, step))
    return table.metadata_location


def main():
    if (DATA / "tables.json").exists():
        return
    (DATA / "bench").mkdir(parents=True, exist_ok=True)
    catalog = SqlCatalog("bench", uri="sqlite:///:memory:", warehouse="s3://bench", **{"py-io-impl": "store_data.BucketOnDisk"})
    catalog.create_namespace("s")
    db = duckdb_with("tpch")
    db.execute(f"CALL dbgen(sf = {float(sys.argv[1])})")
    columns = ", ".join(f"(hash(i, {n}) >> 32)::bigint AS c{n}" for n in range(8))
    tables = {"small": write_table(catalog, "small", pa.table(db.sql(f"SELECT {columns} FROM range(400000) t(i)"))),
              "lineitem": write_table(catalog, "lineitem", pa.table(db.sql("FROM lineitem ORDER BY l_orderkey, l_linenumber")))}
    pq.write_table(pa.table(db.sql(f"SELECT {columns} FROM range(4194304) t(i)")), DATA / "wide.parquet", compression="none",
                   use_dictionary=False)
    (DATA / "tables.json").write_text(json.dumps(tables))


if __name__ == "__main__":
    main()
