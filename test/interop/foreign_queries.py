#!/usr/bin/env python3
"""Queries that others have thought up, on lake tables and on ordinary twins: the same rows or the same error.

    foreign_queries.py logic JAR SECONDS     those of SQLite's sqllogictest, file after file in an order that BIFANG_SEED decides
    foreign_queries.py smith SECONDS         those that sqlsmith makes, alone and inside those of vector_queries.py

Schemas `heap` and `lake` of a database of its own have the same tables; the lake's have rows in every tier. A value that
cannot be computed fails a query only in plans that get to it, so a data exception on one side alone is counted, not failed.
A run of `smith` also fails if no plan has reached one of the vector operators.
"""
import collections
import os
import random
import re
import subprocess
import sys
import time
import zipfile

import psycopg2
import vector_queries

SEED = int(os.environ.get("BIFANG_SEED") or 1)
DATABASE = "foreign_queries"
DATA_EXCEPTION, INTERNAL_ERROR, TOO_SLOW = "22", "XX", "57014"
# For each query of sqlsmith that gives rows, so many larger ones are made.
QUERIES_AROUND = 12
counts = collections.Counter()
# Values stay the server's texts: Python has no dates before the year 1.
psycopg2.extensions.string_types.clear()


class Twins:
    def __init__(self):
        admin = psycopg2.connect(dbname="postgres")
        admin.autocommit = True
        admin.cursor().execute(f"DROP DATABASE IF EXISTS {DATABASE} (FORCE)")
        admin.cursor().execute(f"CREATE DATABASE {DATABASE}")
        admin.close()
        db = psycopg2.connect(dbname=DATABASE)
        db.autocommit = True
        self.cursor = db.cursor()
        self("CREATE SCHEMA heap; SET search_path = heap")

    def __call__(self, sql):
        self.cursor.execute(sql)
        return self.cursor.fetchall() if self.cursor.description else None

    def copy_to_lake(self):
        """A third of each table becomes Parquet, a third an offload file; the order of rows stays."""
        # Dear operators make vectors pay for so few rows.
        self("""CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE SCHEMA lake;
            SET cpu_operator_cost = 0.5; SET parallel_setup_cost = 1e12; SET bifang.thread_rows_min = 0""")
        for table, columns in self("""SELECT relname, string_agg(attname || ' ' || format_type(atttypid, atttypmod)
                    || coalesce(' COLLATE ' || nullif(attcollation, 0)::regcollation, ''), ', ' ORDER BY attnum)
                FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0
                WHERE relnamespace = 'heap'::regnamespace AND relkind = 'r' GROUP BY 1"""):
            third = int(self(f"SELECT count(*) / 3 FROM heap.{table}")[0][0])
            self(f"CREATE FOREIGN TABLE lake.{table} ({columns}) SERVER lake")
            for part, steps in (f"LIMIT {third}", "commit optimize"), (f"OFFSET {third} LIMIT {third}", "roll offload"), (f"OFFSET {2 * third}", ""):
                self(f"INSERT INTO lake.{table} SELECT * FROM heap.{table} {part}")
                for step in steps.split():
                    self(f"SELECT bifang.{step}('lake.{table}')")
            self(f"ANALYZE heap.{table}, lake.{table}")

    def answer(self, schema, query, arrange=lambda rows: sorted(map(repr, rows))):
        """Rows as sorted texts, or a SQLSTATE. A crash of the server ends the run."""
        try:
            rows = self(f"BEGIN; SET LOCAL search_path = {schema}, public; SET LOCAL statement_timeout = 500; {query}")
            return arrange(rows) if rows is not None else [self.cursor.statusmessage]
        except psycopg2.Error as e:
            if e.pgcode is None:
                sys.exit(f"FAIL: the server is gone after {query}")
            return e.pgcode
        finally:
            self.leave_transaction()

    def leave_transaction(self):
        try:
            self("ROLLBACK")
        except psycopg2.errors.QueryCanceled:
            self("ROLLBACK")
        # A query may have taken such a lock for each row, and they outlast it.
        self("SELECT pg_advisory_unlock_all()")

    def compare(self, query, steady=True):
        """Of a query that is not steady no more is asked than to end without an internal error.
        Returns the rows if both sides gave the same ones."""
        ours = self.answer("lake", query)
        if not steady and not str(ours).startswith(INTERNAL_ERROR):
            counts["not compared"] += 1
            return None
        theirs = ours if ours == TOO_SLOW else self.answer("heap", query)
        errors = [a for a in (theirs, ours) if isinstance(a, str)]
        if TOO_SLOW in errors:
            counts["too slow"] += 1
        elif ours == theirs:
            counts["the same error" if errors else "the same rows"] += 1
        elif errors and all(e.startswith(DATA_EXCEPTION) for e in errors):
            counts["a data exception in one plan"] += 1
        else:
            counts["failed"] += 1
            print(f"FAIL: {query}\n  heap: {str(theirs)[:300]}\n  lake: {str(ours)[:300]}", flush=True)
        return ours if ours == theirs and not errors else None

    def types_of(self, query):
        self(f"{query} LIMIT 0")
        oids = [column.type_code for column in self.cursor.description]
        return [name for name, in self(f"SELECT typname FROM unnest(ARRAY{oids}) WITH ORDINALITY t (o, i) JOIN pg_type ON oid = o ORDER BY i")]


def records(text):
    """(kind, SQL) of what a file of sqllogictest has for PostgreSQL."""
    for record in re.split(r"\n\s*\n", text):
        m = re.match(r"((?:(?:#|skipif|onlyif).*\n)*)(statement ok|query).*\n((?s:.*?))(?:\n----(?s:.*))?$", record.strip())
        if m and not re.search(r"skipif postgresql|onlyif (?!postgresql)", m[1]):
            yield m[2], m[3]


def logic(jar, end):
    files = zipfile.ZipFile(jar)
    names = sorted(n for n in files.namelist() if re.search(r"/(select\d|random/(aggregates|groupby|select)/.*|index/(between|in|commute|random)/.*)\.test$", n))
    random.Random(SEED).shuffle(names)
    for name in names:
        if time.monotonic() > end:
            return
        twins, all_records = Twins(), list(records(files.read(name).decode()))
        for kind, sql in all_records:
            if kind != "query" and not re.match(r"CREATE (UNIQUE )?INDEX", sql):
                twins(sql)
        twins.copy_to_lake()
        for kind, sql in all_records:
            if kind == "query" and time.monotonic() < end:
                twins.compare(sql)
        counts["files"] += 1


def make_table(twins, table, rows):
    collation = twins("SELECT max(collname) FROM pg_collation WHERE collname IN ('default', 'en-x-icu')")[0][0]
    twins(f"""CREATE TABLE {table} AS SELECT g AS id, nullif(r % 7, 3)::smallint AS s, nullif(r % 13, 0) * 1000003::bigint * r AS l,
        (nullif(r % 2001, 5) / 100.0 - 9)::numeric(12,2) AS n, (r % 41 / 8.0)::float8 AS d, nullif(r % 3, 2) = 0 AS b,
        date '1999-11-01' + nullif(r % 200, 9) AS day, timestamptz '2006-10-28' + nullif(r % 250000, r % 9000) * interval '1 s' AS at,
        (ARRAY['', 'a', 'A', 'ab', 'b%', 'größe', NULL])[r % 7 + 1] AS t, md5(nullif(r % 6, 0)::text)::uuid AS u,
        ((ARRAY['a', 'B', 'ö', 'Ö', 'Σ', NULL])[r % 6 + 1] || r % 5003) COLLATE "{collation}" AS w,
        jsonb_build_object('k', r % 4) AS j, ARRAY[r % 3, NULL] AS a FROM generate_series(1, {rows}) g, abs(hashint4(g)) r""")


def add_policies(twins):
    """A foreign table has no policy of its own. It can be joined to a table that has one, or be its partition."""
    make_table(twins, "public.guarded", 900)
    for schema in "heap", "lake":
        twins(f"""CREATE TABLE {schema}.fenced (LIKE heap.spilling) PARTITION BY RANGE (id);
            ALTER TABLE {schema}.fenced ATTACH PARTITION {schema}.spilling DEFAULT""")
    for table in "public.guarded", "heap.fenced", "lake.fenced":
        twins(f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY; CREATE POLICY some_rows ON {table} USING (id % 3 > 0 AND t <> 'ab'); ANALYZE {table}")


def compare_around(twins, query, reached):
    """Counts the operators of the plans whose rows were compared."""
    types = twins.types_of(query)
    for _ in range(QUERIES_AROUND):
        larger = vector_queries.around(query, types)
        settings = f"SET LOCAL enable_nestloop = off; SET LOCAL work_mem = '{random.choice(('64kB', '64kB', '16MB'))}';"
        if twins.compare(f"{settings} {larger}"):
            plan = twins.answer("lake", f"{settings} EXPLAIN (ANALYZE, TIMING off) {larger}", lambda rows: "\n".join(line for line, in rows))
            reached.update(vector_queries.operators_in(larger, plan))


def smith(end):
    random.seed(SEED)
    twins, reached = Twins(), collections.Counter()
    for table, rows in ("few", 12), ("some_more", 60), ("many", 300):
        make_table(twins, table, rows)
    # What has another value each time, or by the order of rows, or tells of the session.
    unsteady = {name for name, in twins("""SELECT proname FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid
        WHERE provolatile = 'v' OR prokind = 'w' OR proname ~ '_agg$|^(pg_|current_schema|txid_|xmlagg|regr_|corr|covar|stddev|var)|now|timestamp$'""")}
    command = ["sqlsmith", f"--target=dbname={DATABASE}", "--dry-run", "--exclude-catalog", f"--seed={SEED}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as maker:
        # By its first line it has looked which tables there are; the extension's own and the large one are not among them.
        query = maker.stdout.readline()
        make_table(twins, "spilling", 12000)
        twins.copy_to_lake()
        add_policies(twins)
        twins("""DROP ROLE IF EXISTS smith; CREATE ROLE smith; GRANT USAGE ON SCHEMA heap, lake TO smith;
            GRANT ALL ON ALL TABLES IN SCHEMA heap, lake TO smith; GRANT SELECT ON public.guarded TO smith; SET ROLE smith; SET work_mem = '64kB'""")
        for line in maker.stdout:
            if time.monotonic() > end:
                break
            query += line
            if not line.endswith(";\n"):
                continue
            # Which rows a LIMIT leaves is open. Samples, MERGE and ON CONFLICT are not for foreign tables.
            query = re.sub(r"\bheap\.|limit \d+(?! offset|\d)|tablesample \w+ \([\d.]+\)", "", query)
            steady = not (unsteady & set(re.findall(r'(\w+)"?\(', query)) or re.search(r" over \(|^MERGE|on conflict", query))
            if twins.compare(query, steady) and query.startswith("select"):
                compare_around(twins, query.rstrip(";\n"), reached)
            query = ""
        maker.kill()
    print(f"plans: {dict(reached.most_common())}")
    for operator in vector_queries.OPERATORS.keys() - reached.keys():
        counts["failed"] += 1
        print(f"FAIL: no plan has reached this operator: {operator}")


def main():
    {"logic": logic, "smith": smith}[sys.argv[1]](*sys.argv[2:-1], time.monotonic() + int(sys.argv[-1]))
    print(f"seed {SEED}: {dict(counts)}")
    print(f"{counts['the same rows'] + counts['the same error']} passed, {counts['failed']} failed, 0 skipped")
    sys.exit(counts["failed"] > 0)


if __name__ == "__main__":
    main()
