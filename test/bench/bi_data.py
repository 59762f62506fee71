#!/usr/bin/env python3
"""Makes the Parquet files of bi.py that tpc_data.py does not make, with DuckDB.

    bi_data.py DIRECTORY [ROWS]

hits is a month of web analytics, 5 million rows by default. Visitors, pages and search phrases are skewed: a power of a
uniform number picks them, so that a few are frequent and most are rare. All values come from hashes of the row number.
"""

import sys
from pathlib import Path

import duckdb

HITS = """
WITH r AS (
    SELECT i, skewed(i, 1, {rows} // 2, 3) AS visitor, skewed(i, 2, {rows} // 2, 4) AS page,
        skewed(i, 3, {rows} // 5, 3) AS phrase, skewed(i, 4, {rows} // 4, 4) AS source
    FROM range({rows}) t(i))
SELECT (hash(i, 5) >> 1)::bigint AS hit_id,
    timestamp '2026-03-01' + to_seconds(i * 2592000 // {rows}) AS ts,
    date '2026-03-01' + (i * 30 // {rows})::int AS day,
    (hash(visitor) >> 1)::bigint AS user_id,
    (hash(visitor, i % 2) >> 33)::int AS ip,
    skewed(visitor, 6, 4000, 4)::int AS region,
    skewed(page, 7, 3000, 5)::int AS site,
    'https://' || word(skewed(page, 7, 3000, 5)) || '.example/' || word(page % 97) || '/' || word(page) || '?id=' || page AS url,
    CASE WHEN hash(i, 8) % 4 = 0 THEN '' ELSE 'https://www.' || word(source % 5003) || '.example/' || word(source) END AS referer,
    upper(word(page % 97)) || ' ' || word(page) || CASE WHEN page % 10 = 0 THEN ' – Übersicht' ELSE ' news' END AS title,
    CASE WHEN hash(i, 9) % 6 = 0 THEN word(phrase) || ' ' || word(phrase % 1009) ELSE '' END AS phrase,
    CASE WHEN hash(i, 9) % 6 = 0 THEN 1 + skewed(i, 10, 30, 4) ELSE 0 END::smallint AS engine,
    CASE WHEN hash(i, 11) % 100 = 0 THEN 1 + hash(i, 12) % 18 ELSE 0 END::smallint AS ad,
    CASE WHEN hash(visitor, 13) % 8 = 0 THEN 'phone ' || skewed(visitor, 14, 150, 3) ELSE '' END AS device,
    (800 + 80 * (hash(visitor, 15) % 24))::smallint AS width,
    (hash(i, 16) % 14 = 0)::smallint AS refresh,
    skewed(i, 17, 20000, 3)::int AS load_ms,
    (hash(i, 18) % 1000000 / 1000.0)::double AS score
FROM r
"""
EVENTS = """
SELECT i AS id, timestamp '2026-01-01' + to_microseconds(i * 518400) AS ts, (hash(i) % 1000000)::bigint AS user_id,
    ['view', 'click', 'cart', 'buy', 'refund'][(hash(i * 3) % 5)::int + 1] AS kind,
    (hash(i * 7) % 100000 / 100)::decimal(12, 2) AS amount
FROM range(5000000) r(i)
"""


def main() -> None:
    directory = Path(sys.argv[1])
    rows = int(sys.argv[2]) if len(sys.argv) > 2 else 5_000_000
    directory.mkdir(parents=True, exist_ok=True)
    db = duckdb.connect()
    db.execute("CREATE MACRO skewed(x, salt, n, power) AS floor(n * pow(hash(x, salt) % 100000007 / 100000007.0, power))::bigint")
    db.execute("CREATE MACRO word(x) AS translate((hash(x) % 1000000007)::varchar, '0123456789', 'etaoinsrlk')")
    for name, query in {"hits": HITS.format(rows=rows), "events": EVENTS}.items():
        path = directory / f"{name}.parquet"
        if not path.exists():
            db.execute(f"COPY ({query}) TO '{path}.new' (FORMAT parquet, COMPRESSION zstd)")
            Path(f"{path}.new").rename(path)


if __name__ == "__main__":
    main()
