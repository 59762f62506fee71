#!/usr/bin/env python3
"""What the first time costs, on the server of scans.sh: a new backend's first query, and queries before the shared caches know them."""
import os
import statistics
import sys
import time

import psycopg

from scans import QUERIES, TABLES

RARE = "SELECT l_orderkey FROM {} WHERE l_extendedprice = 54209.00"


def timed(action, *arguments):
    began = time.perf_counter()
    result = action(*arguments)
    return (time.perf_counter() - began) * 1000, result


def connect():
    return psycopg.connect(autocommit=True, prepare_threshold=None, options="-c bifang.predicate_cache=4MB")


def first_statement(statement):
    with connect() as c:
        c.execute(statement)


def cold_start(runs):
    statements = {"SELECT 1": "SELECT 1",
                  "a row of the heap": "SELECT l_orderkey FROM lineitem_heap LIMIT 1",
                  **{name: QUERIES[name].format("lineitem") for name in ("count(*)", "one key")}}
    turns = [[timed(first_statement, s)[0] for s in statements.values()] for _ in range(runs)]
    medians = [statistics.median(times) for times in zip(*turns)]
    print("\n| a new connection and | ms | over SELECT 1 |\n|---|--:|--:|")
    for name, ms in zip(statements, medians):
        print(f"| {name} | {ms:.1f} | {ms - medians[0]:.1f} |")


def smallest_aggregate(runs):
    query = "SELECT sum(i) FROM small"
    with connect() as c:
        if "Vector Aggregate" not in str(c.execute(f"EXPLAIN {query}").fetchall()):
            sys.exit(f"NOT on vectors: {query}")
        print(f"\nA sum of 10,000 rows on vectors, with planning: {statistics.median(timed(c.execute, query)[0] for _ in range(runs)):.2f} ms")


def three_runs(c, path, query):
    """Without the caches, then twice with them. Setting a file's times makes it one that they don't know."""
    os.utime(path, (1e9, 1e9))
    c.execute("SET bifang.predicate_cache = 0; SET bifang.page_cache = off")
    answer = c.execute(query).fetchall()
    for _ in range(3):
        ms, cursor = timed(c.execute, query)
        if cursor.fetchall() != answer:
            sys.exit(f"DIFFERENT with caches: {query}")
        yield ms
        c.execute("RESET bifang.predicate_cache; SET bifang.page_cache = on")


def second_runs(directory, runs):
    c = connect()
    c.execute("SET max_parallel_workers_per_gather = 0")

    def line(name, table, query):
        turns = [list(three_runs(c, f"{directory}/{table}.parquet", query.format(table))) for _ in range(runs)]
        off, first, second = map(statistics.median, zip(*turns))
        print(f"| {name} | {off:.1f} | {first:.1f} | {second:.1f} | {second / first:.2f} | {second / off:.2f} |", flush=True)
        return second / first, second / off

    print("\n| query | ms without caches | first run | second | second / first | second / without |\n|---|" + "--:|" * 5)
    ratios = [line(name, table, query) for table, queries in TABLES.items() for name, query in queries.items()]
    print("| geometric mean | | | | {:.2f} | {:.2f} |".format(*map(statistics.geometric_mean, zip(*ratios))))
    line("a rare value", "lineitem", RARE)


cold_start(int(sys.argv[2]) * 5)
smallest_aggregate(int(sys.argv[2]) * 5)
second_runs(sys.argv[1], int(sys.argv[2]))
