#!/usr/bin/env python3
"""Times joins on ranges over lake tables, relative to heap tables with indexes. Run by `BI=ranges test/bench/bi.sh`.

Only the tables `events` and `sessions` differ between both sides. The small tables are heap tables. The exit status is 1 if an answer
differs, or if the lake tables take longer in the geometric mean, or more than three times as long for a query.
"""

import argparse
import statistics
import sys
import time
from contextlib import closing
from pathlib import Path

from bi_answers import first_difference, sort_key
from bi_engines import Session, pin_to_cores
from bi_tables import Database, connect

MEAN_RATIO_MAX = 1
QUERY_RATIO_MAX = 3
SIDES = ("lake", "heap")

# An event a minute. A session lasts up to half an hour, and every thousandth a month.
LARGE_TABLES = {
    "events": """SELECT i AS id, (hashint4(i) & 2147483647) % 5000 AS customer, i % 4 AS region,
        timestamptz '2026-01-01' + i * interval '1 min' AS ts, date '2026-01-01' + i / 1440 AS day,
        ((hashint4(-i) & 1048575) / 100.0)::numeric(12,2) AS amount, (hashint8(i * 7) & 1048575) / 7::float8 AS score,
        hashint8(i * 3)::bigint & 4294967295 AS ip, 'item-' || left(md5(i::text), 8) AS item FROM generate_series(1, {rows}) i""",
    "sessions": """SELECT i AS id, t AS started, t + CASE WHEN i % 1000 = 0 THEN 43200 ELSE hashint4(i) & 31 END * interval '1 min' AS ended
        FROM generate_series(1, {rows} / 10) i, LATERAL (SELECT timestamptz '2026-01-01' + i * interval '10 min') x (t)""",
}
INDEXES = ["events (id)", "events (ts)", "events (day)", "events (amount)", "events (score)", "events (ip)", "events (item)",
    "events (region, ts)", "sessions USING gist (tstzrange(started, ended))"]
SMALL_TABLES = """
    CREATE TABLE customers AS SELECT i AS id FROM generate_series(0, 4999) i;
    ALTER TABLE customers ADD PRIMARY KEY (id);
    CREATE TABLE hours AS SELECT h FROM generate_series(timestamptz '2026-01-01', '2026-07-27', '1 hour') h;
    CREATE TABLE bands AS SELECT i AS id, i * 10.5 AS low, i * 10.5 + 10.5 AS high FROM generate_series(0, 999) i;
    CREATE TABLE networks AS SELECT i AS id, i * 85899::bigint AS first, i * 85899::bigint + 60000 AS last FROM generate_series(0, 49999) i;
    CREATE TABLE shelves AS SELECT 'item-' || to_hex(i) AS first, 'item-' || to_hex(i) || 'g' AS last FROM generate_series(256, 4095) i;
    CREATE TABLE rates AS SELECT region, d AS since, lead(d) OVER (PARTITION BY region ORDER BY d) AS until, extract(doy FROM d)::int AS rate
        FROM generate_series(0, 3) region, generate_series(timestamptz '2026-01-01', '2026-07-27', '6 hours') d;
    CREATE TABLE incidents AS SELECT i AS id, timestamptz '2026-01-01' + i * interval '19 days' AS ts FROM generate_series(1, 10) i;
    ANALYZE customers, hours, bands, networks, shelves, rates, incidents"""

QUERIES = {
    "chart": """SELECT d, count(id) FROM generate_series(timestamptz '2026-03-01', '2026-03-08', '5 min') d
        LEFT JOIN events ON ts >= d AND ts < d + interval '5 min' GROUP BY d""",
    "followers": """SELECT count(*) FROM events a JOIN events b ON b.ts > a.ts AND b.ts <= a.ts + interval '5 min'
        WHERE a.ts < '2026-01-08'""",
    "calendar": "SELECT h, count(id), sum(amount) FROM hours LEFT JOIN events ON ts >= h AND ts < h + interval '1 hour' GROUP BY h",
    "blocks": "SELECT count(*), sum(amount) FROM customers c JOIN events e ON e.id BETWEEN c.id * 10 AND c.id * 10 + 9",
    "gaps": """SELECT count(*) FROM events a WHERE ts < '2026-01-08'
        AND NOT EXISTS (SELECT FROM events b WHERE b.ts > a.ts AND b.ts <= a.ts + interval '1 min')""",
    "look-up": """SELECT count(*), sum(c.id) FROM events e JOIN customers c ON c.id BETWEEN e.customer AND e.customer + 1
        WHERE e.ts < '2026-02-01'""",
    "months": """SELECT m, sum(amount) FROM generate_series(date '2026-01-01', '2026-06-01', '1 month') m
        JOIN events ON day >= m AND day < m + interval '1 month' GROUP BY m""",
    "numerics": "SELECT b.id, count(*) FROM bands b JOIN events ON amount >= low AND amount < high GROUP BY b.id",
    "floats": "SELECT count(*) FROM events a JOIN events b ON b.score BETWEEN a.score - 1 AND a.score + 1 WHERE a.id <= 20000",
    "addresses": "SELECT n.id % 100, count(*) FROM events JOIN networks n ON ip BETWEEN first AND last GROUP BY 1",
    "texts": "SELECT first, count(*) FROM shelves JOIN events ON item BETWEEN first AND last GROUP BY first",
    "open ends": """SELECT e.region, sum(amount * rate) FROM events e
        JOIN rates r ON r.region = e.region AND ts >= since AND ts < coalesce(until, 'infinity') GROUP BY e.region""",
    "nested": "SELECT count(*) FROM sessions s JOIN events ON ts BETWEEN started AND ended",
    "overlaps": "SELECT count(*) FROM sessions a JOIN sessions b ON tstzrange(a.started, a.ended) && tstzrange(b.started, b.ended)",
    "wide": "SELECT count(*), max(e.id) FROM hours JOIN events e ON ts BETWEEN h - interval '1 day' AND h",
    "one bound": "SELECT count(*) FROM hours WHERE EXISTS (SELECT FROM events WHERE ts > h + interval '100 days')",
    "all rows": "SELECT count(*) FROM events a JOIN events b ON b.ts > a.ts AND b.ts <= a.ts + interval '3 min'",
    "few keys": """SELECT count(*) FROM events a JOIN events b ON b.region = a.region AND b.ts > a.ts
        AND b.ts <= a.ts + interval '10 min'""",
    "incidents": """SELECT i.id, count(*), sum(amount) FROM incidents i
        JOIN events e ON e.ts BETWEEN i.ts - interval '1 hour' AND i.ts + interval '1 hour' GROUP BY i.id""",
}


def make_tables(database: str, rows: int) -> None:
    with connect(database, "-c TimeZone=UTC") as db:
        if db.execute("SELECT obj_description(to_regnamespace('ranges'), 'pg_namespace')").fetchall() == [(str(rows),)]:
            return
        for schema in ("ranges", "ranges_lake", "ranges_heap"):
            db.execute(f"DROP SCHEMA IF EXISTS {schema} CASCADE; CREATE SCHEMA {schema}")
        db.execute(f"SET search_path = ranges; {SMALL_TABLES}; SET search_path = ranges_heap")
        for table, query in LARGE_TABLES.items():
            db.execute(f"CREATE TABLE {table} AS {query.format(rows=rows)}")
            db.execute(f"CREATE TABLE ranges_lake.{table} USING bifang AS {query.format(rows=rows)}")
            db.execute(f"SELECT bifang.flush('ranges_lake.{table}'); ANALYZE ranges_lake.{table}")
        for index in INDEXES:
            db.execute(f"CREATE INDEX ON {index}")
        db.execute(f"VACUUM ANALYZE {', '.join(LARGE_TABLES)}")
        db.execute(f"COMMENT ON SCHEMA ranges IS '{rows}'")


def measure(sessions: dict[str, Session], query: str, o: argparse.Namespace) -> tuple[dict[str, float], str]:
    """Returns each side's median time in milliseconds, and the difference of the answers. The first run is not timed."""
    lake, heap = (sorted(sessions[side].run(query).rows, key=sort_key) for side in SIDES)
    times: dict[str, list[float]] = {side: [] for side in SIDES}
    for _ in range(o.runs):
        for side, session in sessions.items():
            clock = session.cpu_seconds if o.cpu else time.perf_counter
            began = clock()
            session.run(query)
            times[side].append((clock() - began) * 1000)
    return {side: statistics.median(ms) for side, ms in times.items()}, first_difference(lake, heap, "the heap")


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("directory", type=Path, help="the server's, which bi.sh passes")
    add("--only", nargs="+", choices=QUERIES, default=list(QUERIES), metavar="QUERY", help=f"of {', '.join(QUERIES)}")
    add("--rows", type=int, default=300_000)
    add("--runs", type=int, default=3)
    add("--timeout", type=float, default=120, metavar="SECONDS")
    add("--cpu", action="store_true", help="CPU time, for a busy machine")
    return parser.parse_args()


def main() -> None:
    o = arguments()
    pin_to_cores()
    database = Database("stock", o.directory).name
    make_tables(database, o.rows)
    # The planner expects a ninth of all pairs, so the heap would be slowed down by JIT, and by plans that do not use its indexes.
    options = "-c TimeZone=UTC -c jit=off -c bifang.aggregate_cache=0"
    ratios: dict[str, float] = {}
    failures: list[str] = []
    with (closing(Session(database, "ranges_lake,ranges", o.timeout, options)) as lake,
            closing(Session(database, "ranges_heap,ranges", o.timeout, f"{options} -c enable_hashjoin=off -c enable_mergejoin=off")) as heap):
        for name in o.only:
            ms, found = measure({"lake": lake, "heap": heap}, QUERIES[name], o)
            ratios[name] = ms["lake"] / ms["heap"]
            failures += [f"DIFFERENT {name}: {found}"] if found else []
            print(f"{name:10}", *(f"{side} {ms[side]:8.1f} ms" for side in SIDES), f"{ratios[name]:6.2f}", sep="   ", flush=True)
    mean, worst = statistics.geometric_mean(ratios.values()), max(ratios, key=ratios.__getitem__)
    if mean > MEAN_RATIO_MAX or ratios[worst] > QUERY_RATIO_MAX:
        failures.append("SLOW")
    print("", *failures, f"{'CPU' if o.cpu else 'Wall-clock'} time over that of the heap with indexes: "
        f"mean {mean:.2f}, worst {ratios[worst]:.2f} ({worst})", sep="\n")
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
