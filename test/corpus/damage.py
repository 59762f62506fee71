#!/usr/bin/env python3
"""Damages each region of each file of the corpus's logs, one at a time: a query gives an error or the rows that it gave before.

Run by test/corpus/run.sh. A file, without the zeroes at its end, is cut into BIFANG_REGIONS regions (2); its first and last bytes are one
more each. In a region one byte is changed, then all of them become noise, then zeroes. Compared are the columns that the format guards;
what it cannot guard is in the READMEs of src/log.
"""
import collections
import glob
import os
import random
import re
import shutil
import subprocess
import sys

LOGS = os.environ["BIFANG_CORPUS"] + "/logs"
COPY = os.environ["BIFANG_SERVER_FILES"] + "/damaged-0"
REGIONS = int(os.environ.get("BIFANG_REGIONS") or 2)
ONLY = sys.argv[1] if len(sys.argv) > 1 else ""
EDGE_BYTES = 32
FILE_ERRORS = "XX001|0A000|54000|58P01"
counts = collections.Counter()
psql = subprocess.Popen(["psql", "-XqAt"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")


def ask(sql):
    """What came, and its SQLSTATE."""
    print(f"{sql};\n\\echo '\\nSQLSTATE' :SQLSTATE", file=psql.stdin, flush=True)
    said = ""
    for line in psql.stdout:
        if line.startswith("SQLSTATE"):
            return said.strip(), line.split()[1]
        said += line
    sys.exit(f"FAIL: the server is gone after {sql}: {said}")


def unguarded(path, data):
    """Nothing in a Kafka log says that the base offset of its last batch has not moved up."""
    at = last = 0
    if not path.startswith(LOGS + "/kafka") or path != max(glob.glob(os.path.dirname(path) + "/*.log"), default=""):
        return ()
    while at + 12 <= len(data):
        last, at = at, at + 12 + int.from_bytes(data[at + 8:at + 12], "big")
    return range(last + 4, last + 8)


def damages(data, spared, rng):
    """(what, position, bytes)"""
    size = len(data.rstrip(b"\0")) or len(data)
    cuts = sorted({size * i // REGIONS for i in range(REGIONS + 1)} | {min(EDGE_BYTES, size), max(size - EDGE_BYTES, 0)})
    for first, end in zip(cuts, cuts[1:]):
        at = rng.randrange(first, end)
        if at not in spared:
            yield f"byte {at}", at, bytes([data[at] ^ rng.randrange(1, 256)])
        yield f"noise in {first}..{end}", first, rng.randbytes(end - first)
        yield f"zeroes in {first}..{end}", first, bytes(end - first)


def overwrite(path, at, data):
    with open(path, "r+b") as f:
        f.seek(at)
        f.write(data)


def check_store(name, columns, options, conditions):
    if ONLY not in name:
        return
    shutil.rmtree(COPY, ignore_errors=True)
    shutil.copytree(f"{LOGS}/{name}", COPY, copy_function=shutil.copyfile)
    ask(f"DROP FOREIGN TABLE IF EXISTS damaged; CREATE FOREIGN TABLE damaged ({columns}) SERVER damaged OPTIONS (location '{COPY}', {options})")
    queries = [f"SELECT count(*), sum(hash_record(t)) FROM damaged t WHERE {c}" for c in conditions]
    whole = [ask(q) for q in queries]
    assert all(state == "00000" for _, state in whole), (name, whole)
    for path in sorted(os.path.join(d, f) for d, _, files in os.walk(COPY) for f in files):
        with open(path, "rb") as f:
            data = f.read()
        for what, at, wrong in damages(data, unguarded(f"{LOGS}/{name}{path[len(COPY):]}", data), random.Random(path[len(COPY):])):
            overwrite(path, at, wrong)
            for condition, query, right in zip(conditions, queries, whole):
                said, state = got = ask(query)
                outcome = "the same rows" if got == right else "an error" if re.match(FILE_ERRORS, state) else "failed"
                counts[outcome] += 1
                if outcome == "failed":
                    print(f"FAIL {name}{path[len(COPY):]}, {what} of {len(data)}, where {condition}: {said[:200]} instead of {right[0]}", flush=True)
            overwrite(path, at, data[at:at + len(wrong)])
    shutil.rmtree(COPY)


ask("""SET client_min_messages = error; SET statement_timeout = '1min'; CREATE EXTENSION IF NOT EXISTS bifang_fdw;
    CREATE SERVER IF NOT EXISTS damaged FOREIGN DATA WRAPPER bifang_fdw""")
for partition in sorted(glob.glob("kafka-*/*/*-[0-9]*/", root_dir=LOGS)):
    check_store(partition[:-1], '"offset" bigint, "timestamp" timestamptz, key bytea, value bytea, headers jsonb', "format 'kafka_log'",
                ["true", '"offset" IN (3, 150, 1500, 15000)', "\"timestamp\" > '2026-01-01' AND \"offset\" < 100"])
for store in sorted(glob.glob("rocketmq-*/stopped", root_dir=LOGS)):
    check_store(store, "queue_id int, queue_offset bigint, commit_log_offset bigint, body bytea", "format 'rocketmq', topic 'orders'",
                ["true", "queue_id = 1 AND queue_offset IN (3, 500, 1200)"])
for store in sorted(glob.glob("pulsar-*/*/*/", root_dir=LOGS)):
    check_store(store[:-1], "ledger bigint, entry bigint, batch_index int, publish_time timestamptz, key text, properties jsonb, value bytea",
                "format 'pulsar'", ["true", "entry IN (4, 128, 299)"])
ask("DROP SERVER damaged CASCADE")
print(f"damage: {dict(counts)}")
print(f"{counts['the same rows'] + counts['an error']} passed, {counts['failed']} failed, 0 skipped")
sys.exit(counts["failed"] > 0)
