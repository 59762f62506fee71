"""Writes the files of this folder. DuckDB before 1.5 writes old_null_key: make.py old."""

import datetime
import sys
from pathlib import Path

import duckdb

HERE = Path(__file__).parent
KEYS = "SELECT * FROM (VALUES (1, 'NULL'), (2, NULL)) v(id, k)"
INFINITIES = """
SELECT id, v::date d, v::timestamp ts, v::timestamptz tz, v::timestamp_ns ns, v::timestamp_ms ms,
       [v::date] list, {'ts': v::timestamp} struct
FROM (VALUES (1, '-infinity'), (2, '2026-03-01'), (3, 'infinity')) v(id, v)"""


def path(name):
    (HERE / name).parent.mkdir(exist_ok=True)
    return str(HERE / name)


def copy(query, name, more=""):
    duckdb.sql(f"COPY ({query}) TO '{path(name)}' (FORMAT parquet{more})")


def with_duckdb():
    duckdb.sql("SET TimeZone = 'UTC'")
    copy(KEYS, "null_key", ", PARTITION_BY k, OVERWRITE")
    for row in (1, 2, 3):
        copy(f"{INFINITIES} WHERE id = {row}", f"infinities/{row}.parquet")
    copy("SELECT '09:30:00+02'::timetz z, '07:30:00'::time t", "timetz.parquet")


def with_pandas():
    import pandas as pd

    for unit in ("ms", "ns", "s", "us"):
        waits = pd.Series([pd.Timedelta(minutes=90)]).astype(f"timedelta64[{unit}]")
        pd.DataFrame({"x": waits}).to_parquet(path(f"durations/{unit}.parquet"))
    for name, ids in (("a", [1, 2, 4]), ("b", [5, 7, 9])):
        frame = pd.DataFrame({"id": ids, "v": [10 * i for i in ids]}).set_index("id")
        frame.to_parquet(path(f"index/{name}.parquet"))
    frame = pd.DataFrame({"v": range(5000)}, pd.RangeIndex(0, -10000, -2, name="id"))
    frame.to_parquet(
        path("long_index.parquet"),
        row_group_size=2200,
        use_dictionary=False,
        column_encoding="DELTA_BINARY_PACKED",
    )
    frequencies = ["M", "Q", "Q-MAR", "Y", "Y-JUN", "W", "W-WED", "D", "h", "2min"]
    periods = {f: [pd.Period("2026-02-17 10:30", f)] for f in frequencies}
    starts = {f"start {f}": [p[0].start_time] for f, p in periods.items()}
    pd.DataFrame(periods | starts).to_parquet(path("periods.parquet"))


def with_pyarrow():
    import pyarrow as pa
    import pyarrow.parquet as pq

    wait = datetime.timedelta(seconds=1.5)
    unit = pa.duration("ms")
    table = pa.table(
        {
            "list": pa.array([[wait, None]], pa.list_(unit)),
            "struct": pa.array([{"n": 1, "x": -wait}], pa.struct([("n", pa.int64()), ("x", unit)])),
            "map": pa.array([[("k", 2 * wait)]], pa.map_(pa.string(), unit)),
        }
    )
    pq.write_table(table, path("nested.parquet"))
    pq.write_table(pq.read_table(path("index/b.parquet")).slice(1), path("stale_index.parquet"))
    for name in ("ms", "s"):
        structs = pa.list_(pa.struct([("x", pa.duration(name))]))
        waits = pa.array([[{"x": datetime.timedelta(minutes=90)}]], structs)
        pq.write_table(pa.table({"s": waits}), path(f"members/{name}.parquet"))
    times = pa.table({"ts": [datetime.datetime(2026, 3, 1, 9, 30, tzinfo=datetime.UTC)]})
    pq.write_table(times, path("int96.parquet"), use_deprecated_int96_timestamps=True)
    notes = {"ARROW:extension:name": "pandas.period", "ARROW:extension:metadata": '{"freq": "B"}'}
    schema = pa.schema([pa.field("p", pa.int64(), metadata=notes)])
    pq.write_table(pa.table({"p": [7]}, schema), path("business_days.parquet"))


def with_polars():
    import polars as pl

    columns = [
        pl.Series("i", [-(2**127), -2], pl.Int128),
        pl.Series("u", [2**128 - 1, 2], pl.UInt128),
        pl.Series("x", [datetime.timedelta(minutes=90), None]),
    ]
    pl.DataFrame(columns).write_parquet(path("polars.parquet"))


if sys.argv[1:] == ["old"]:
    copy(f"{KEYS} WHERE id = 2", "old_null_key", ", PARTITION_BY k, OVERWRITE")
else:
    with_duckdb()
    with_pandas()
    with_pyarrow()
    with_polars()
