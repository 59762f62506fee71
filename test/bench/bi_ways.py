#!/usr/bin/env python3
"""Times queries on lake tables as drivers and BI tools ask them, relative to the typed query. Run by `make bench-bi-ways`.

cursor       DECLARE without NO SCROLL, fetched 100 rows at a time, as with psqlODBC's UseDeclareFetch
prepared     a generic plan with a parameter for each constant
sorted view  a filter and a LIMIT around a view of the query, if the query has an ORDER BY

The ways take turns in one session. The exit status is 1 if an answer differs from the typed one, if a workload takes more than 1.2
times as long in some way, or if a query takes more than twice as long.
"""

import argparse
import re
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import closing

from bi_answers import Row, first_difference, sort_key, split_query
from bi_engines import Session, pin_to_cores
from bi_tables import Connection, Database
from bi_workloads import choices, new_parser

TOTAL_RATIO_MAX = 1.2
QUERY_RATIO_MAX = 2
FETCH_ROWS = 100
PAGE_ROWS = 1000
# A short query gets more turns, until the typed runs add up to this time.
MEASURED_MS_MIN = 50
# The size of the aggregate cache, and the turns that are not timed. The cache answers from the third run on.
CACHES = {"off": ("0", 1), "on": ("16MB", 2)}
TYPE = r"\w+(?: precision| varying)?(?:\([\d,]+\))?(?: with(?:out)? time zone)?(?:\[\])?"
CONSTANT = re.compile(rf"""'(?:[^']|'')*'::(?P<type>{TYPE})|\b\d+(?:\.\d+)?\b|(?P<other>::{TYPE}|"[^"]*")""")

Ask = Callable[[], list[Row]]
Times = dict[str, float]  # milliseconds by way


def typed(db: Connection, query: str) -> Ask:
    return lambda: db.execute(query).fetchall()


def cursor(db: Connection, query: str) -> Ask:
    fetch = f"FETCH {FETCH_ROWS} IN c"

    def ask() -> list[Row]:
        results = db.execute(f"BEGIN; DECLARE c CURSOR FOR {query}; {fetch}")
        while results.nextset():
            pass
        batches = [results.fetchall()]
        while len(batches[-1]) == FETCH_ROWS:
            batches.append(db.execute(fetch).fetchall())
        db.execute("CLOSE c; COMMIT")
        return [row for batch in batches for row in batch]

    return ask


def prepared(db: Connection, query: str) -> Ask:
    """Takes the constants from the query as the server prints it, where each text has a cast and no number stands for a column."""
    types: dict[str, str] = {}

    def parameter(match: re.Match[str]) -> str:
        if match["other"]:
            return match[0]
        types[match[0]] = match["type"] or ("numeric" if "." in match[0] else "integer")
        return f"${list(types).index(match[0]) + 1}"

    db.execute(f"CREATE FUNCTION pg_temp.printed() RETURNS void BEGIN ATOMIC {query}; END")
    [(body,)] = db.execute("SELECT pg_get_function_sqlbody('pg_temp.printed'::regproc)")
    statement = CONSTANT.sub(parameter, body.removeprefix("BEGIN ATOMIC").removesuffix("END"))
    declared, values = (f"({', '.join(items)})" if types else "" for items in (types.values(), types))
    db.execute(f"SET plan_cache_mode = force_generic_plan; PREPARE q {declared} AS {statement}")
    return typed(db, f"EXECUTE q {values}")


def sorted_view(db: Connection, query: str) -> Ask | None:
    """The filter becomes a join that removes no row, so the answer is the first page of the typed one."""
    if not split_query(query)[1]:
        return None
    db.execute(f"CREATE TEMP VIEW saved (label) AS {query}; CREATE TEMP TABLE hidden AS SELECT 'nothing' AS label; ANALYZE hidden")
    return typed(db, f"SELECT * FROM saved s WHERE NOT EXISTS (SELECT FROM hidden h WHERE h.label = s.label::text) LIMIT {PAGE_ROWS}")


WAYS = {"cursor": cursor, "prepared": prepared, "sorted view": sorted_view}


def difference(query: str, way: str, rows: list[Row], expected: list[Row]) -> str:
    if not split_query(query)[1]:
        rows, expected = sorted(rows, key=sort_key), sorted(expected, key=sort_key)
    return first_difference(rows, expected[:PAGE_ROWS] if way == "sorted view" else expected, "the typed query")


def measure(session: Session, query: str, warm_ups: int, o: argparse.Namespace) -> tuple[Times, dict[str, str]]:
    """Returns the median times, and the difference of each way that gave another answer."""
    clock = session.cpu_seconds if o.cpu else time.perf_counter
    asks = {way: ask for way, make in {"typed": typed, **WAYS}.items() if (ask := make(session.db, query))}
    times: dict[str, list[float]] = {way: [] for way in asks}
    differences: dict[str, str] = {}
    while len(times["typed"]) < warm_ups + o.runs or sum(times["typed"][warm_ups:]) < MEASURED_MS_MIN:
        answers = {}
        for way, ask in asks.items():
            began = clock()
            answers[way] = ask()
            times[way].append((clock() - began) * 1000)
        differences |= {way: found for way, rows in answers.items() if (found := difference(query, way, rows, answers["typed"]))}
    return {way: statistics.median(ms[warm_ups:]) for way, ms in times.items()}, differences


def summarize(label: str, way: str, times: dict[int, Times], failures: list[str]) -> str:
    """Returns the way's cell of the table, and adds a missed target to the failures."""
    ratios = {number: ms[way] / ms["typed"] for number, ms in times.items() if way in ms}
    if not ratios:
        return ""
    total = sum(times[number][way] for number in ratios) / sum(times[number]["typed"] for number in ratios)
    worst = max(ratios, key=ratios.__getitem__)
    if total > TOTAL_RATIO_MAX or ratios[worst] > QUERY_RATIO_MAX:
        failures.append(f"SLOW {label}, {way}: {total:.2f} in total, {ratios[worst]:.2f} for query {worst}")
    return f"{total:.2f}, {ratios[worst]:.1f} ({worst})"


def arguments() -> argparse.Namespace:
    parser = new_parser(__doc__, ["dashboard", "analyst"], timeout=120)
    parser.set_defaults(settings="stock", storage="lake")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--scale", type=float, default=0.2, help="1 is 5 million rows; the default is 0.2")
    parser.add_argument("--cpu", action="store_true", help="CPU time, for a busy machine")
    o = parser.parse_args()
    if o.runs < 1 or o.scale <= 0 or len(o.settings) > 1:
        parser.error("--runs and --scale must be positive, and --settings takes one name")
    return o


def main() -> None:
    o = arguments()
    pin_to_cores()
    database = Database(o.settings[0], o.directory)
    summary = [f"| workload | aggregate cache | typed, ms | {' | '.join(WAYS)} |", "|---|---|--:|" + "--:|" * len(WAYS)]
    failures: list[str] = []
    for choice in choices(o):
        path = choice.search_path(database, o.scale)
        for cache, (size, warm_ups) in CACHES.items():
            label = f"{choice.label}, cache {cache}"
            times: dict[int, Times] = {}
            for number, query in choice.queries.items():
                with closing(Session(database.name, path, o.timeout, f"-c bifang.aggregate_cache={size}")) as session:
                    times[number], differences = measure(session, query, warm_ups, o)
                failures += [f"DIFFERENT {label}, {way}, query {number}: {found}" for way, found in differences.items()]
                print(f"{label} {number:2}", *(f"{way} {ms:7.1f}" for way, ms in times[number].items()), sep="  ", flush=True)
            cells = [summarize(label, way, times, failures) for way in WAYS]
            summary.append(f"| {choice.label} | {cache} | {sum(ms['typed'] for ms in times.values()):.0f} | {' | '.join(cells)} |")
    print("", *failures, f"{'CPU' if o.cpu else 'Wall-clock'} time over that of the typed queries: total, worst (query)", "", *summary, sep="\n")
    sys.exit(int(bool(failures)))


if __name__ == "__main__":
    main()
