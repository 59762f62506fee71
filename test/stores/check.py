#!/usr/bin/env python3
"""Checks the real stores of servers.py. Run by run.sh, which names the parts.

On every store that can be written: the drivers' contract (a unit test), and the life of a lake table beside a heap twin. On MinIO and
fake-gcs-server: the Iceberg corpus gives the same rows as from disk. From MinIO, other engines read what was written there,
also with the keys that the REST catalog vends.
"""
import contextlib
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import psycopg2
import servers
from pyarrow import fs
from pyiceberg.io import load_file_io
from pyiceberg.table import StaticTable

CORPUS = Path(os.environ.get("BIFANG_CORPUS", "/nonexistent"))
QUICK = bool(os.environ.get("QUICK"))
SUMMARY = "SELECT k, count(*), sum(id), max(s) FROM {} GROUP BY k ORDER BY k"
counts = {"passed": 0, "failed": 0, "skipped": 0}


def report(what, got, want, quiet=False):
    counts["passed" if got == want else "failed"] += 1
    if got != want:
        print(f"FAILED {what}: {str(got)[:1500]} instead of {str(want)[:300]}", flush=True)
    elif not quiet:
        print(f"ok {what}", flush=True)


def skip(why):
    counts["skipped"] += 1
    print(f"SKIPPED: {why}", flush=True)


def sql(*statements):
    """The rows of the last statement. Each is a transaction."""
    with contextlib.closing(psycopg2.connect(dbname="postgres")) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if cursor.description else None


def create_server(name, options, login):
    def listed(pairs):
        return ", ".join(f"{key} '{value}'" for key, value in pairs.items())

    sql(f"CREATE SERVER {name} FOREIGN DATA WRAPPER bifang_fdw OPTIONS ({listed(options)})",
        f"CREATE USER MAPPING FOR CURRENT_USER SERVER {name} OPTIONS ({listed(login)})")


def check_contract(name, store, **more):
    environment = {"BIFANG_STORE_PREFIX": f"{store.prefix}/{name.replace(' ', '-')}", "BIFANG_STORE_ENDPOINT": store.endpoint,
                   "BIFANG_STORE_KEY": servers.KEY, "BIFANG_STORE_SECRET": servers.SECRET, "BIFANG_STORE_REGION": servers.REGION}
    run = subprocess.run(["build/core/unit", "store_real_server"], env=os.environ | environment | more, capture_output=True, text=True)
    report(f"{name}: the drivers' contract", (run.stderr + run.stdout).strip(), "1 passed, 0 failed, 0 skipped")


def check_life(name, store, login):
    """Leaves the table with data files and delete files, and returns its metadata file and its rows."""
    def both(statement):
        sql(statement.format(f"{name}.t"), statement.format(f"{name}.twin"))

    def step(what, *functions):
        sql(*(f"SELECT bifang.{function}" for function in functions))
        report(f"{name}: {what}", sql("SET bifang.enable_store_cache = off", SUMMARY.format(table)), sql(SUMMARY.format(f"{name}.twin")))

    table = f"{name}.t"
    to_lake = [f"{function}('{table}')" for function in ("roll", "offload", "commit")]
    create_server(name, store.server_options | {"warehouse": f"{store.prefix}/{name}/ware house"}, login)
    sql(f"CREATE SCHEMA {name}", f"CREATE TABLE {name}.twin (id bigint, k text, s text)",
        f"CREATE FOREIGN TABLE {table} (id bigint, k text, s text) SERVER {name} OPTIONS (partition_by 'k', direct_load 'false')")
    both("INSERT INTO {} SELECT g, (ARRAY['a+b c', 'x=1/y', '10:00'])[g % 3 + 1], md5(g::text) FROM generate_series(1, 300000) g")
    step("offload files", *to_lake)
    step("Parquet files", f"optimize('{table}')")
    both("DELETE FROM {} WHERE id % 1000 = 7")
    step("delete files", f"commit('{table}')")
    step("expiry and garbage removal", *[f"expire('{table}', '0')"] * 2, *["remove_garbage(), txid_current()"] * 4)
    report(f"{name}: check", sql(f"SELECT what FROM bifang.check('{table}') WHERE what NOT LIKE 'orphan%'"), [])
    ((metadata,),) = sql(f"SELECT metadata_location FROM bifang.iceberg_tables WHERE table_namespace = '{name}'")
    return metadata, [[str(v) for v in row] for row in sql(SUMMARY.format(f"{name}.twin"))]


def pyiceberg_summary(metadata, properties):
    """The rows of SUMMARY."""
    table = StaticTable.from_metadata(metadata, properties)
    groups = table.scan().to_arrow().group_by("k").aggregate([("id", "count"), ("id", "sum"), ("s", "max")])
    return sorted([str(row[column]) for column in ("k", "id_count", "id_sum", "s_max")] for row in groups.to_pylist())


def check_engines(store, metadata, want, with_spark):
    readers = {"duckdb": sys.executable, "pyiceberg": sys.executable} | ({"spark": servers.PEERS / "spark-py/bin/python"} if with_spark else {})
    if QUICK:
        keys = {"s3.endpoint": store.endpoint, "s3.access-key-id": servers.KEY, "s3.secret-access-key": servers.SECRET, "s3.region": servers.REGION}
        report("pyiceberg reads from S3", pyiceberg_summary(metadata, keys), sorted(want))
        return
    for engine, python in readers.items():
        run = subprocess.run([python, Path(__file__).resolve().with_name("engines.py"), engine, store.endpoint, metadata, SUMMARY],
                             stdin=subprocess.DEVNULL, capture_output=True, text=True, cwd=servers.WORK)
        report(f"{engine} reads from S3", sorted(json.loads(run.stdout)["rows"]) if run.stdout else run.stderr[-1500:], sorted(want))


def vended(role, table):
    """The metadata file and the configuration that the REST catalog gives the role."""
    parameters = json.dumps({"namespace": ["vending"], "table": table, "delegation": "vended-credentials"})
    ((answer,),) = sql(f"SET ROLE {role}", f"SELECT convert_from(answer, 'UTF8')::json FROM bifang.rest_request('vending', 'loadTable', '{parameters}', NULL)")
    if "error" in answer:
        raise RuntimeError(answer["error"])
    return answer["metadata-location"], answer["config"]


def rights(config, path):
    """Which of read, write and delete the keys may do to the file."""
    def write():
        with io.new_output(path).create(overwrite=True) as file:
            file.write(b"x")

    io, allowed = load_file_io(config), ""
    for letter, attempt in ("r", lambda: io.new_input(path).open().read()), ("w", write), ("d", lambda: io.delete(path)):
        with access_denied():
            attempt()
            allowed += letter
    return allowed


@contextlib.contextmanager
def access_denied():
    """PyArrow reports a refusal as any other failure."""
    try:
        yield
    except OSError as error:
        if not isinstance(error, PermissionError) and "ACCESS_DENIED" not in str(error):
            raise


def check_vending(store):
    """Table t1 has the file of a direct load, deleted rows in the log and a private branch."""
    options = store.server_options | {"warehouse": f"{store.prefix}/vending/a$''\" b"}
    create_server("vending", options, store.logins[0])
    sql("CREATE SCHEMA vending", "CREATE ROLE reader", "CREATE ROLE writer",
        f"CREATE USER MAPPING FOR PUBLIC SERVER vending "
        f"OPTIONS (s3_access_key_id '{servers.KEY}', s3_secret_access_key '{servers.SECRET}', s3_vend_keys 'true')",
        *(f"CREATE FOREIGN TABLE vending.{t} (id bigint, k text, s text) SERVER vending" for t in ("t1", "t10")),
        "GRANT USAGE ON SCHEMA vending TO PUBLIC", "GRANT SELECT ON vending.t1 TO reader", "GRANT ALL ON vending.t1 TO writer",
        "INSERT INTO vending.t1 SELECT g, g % 3, 's' FROM generate_series(1, 100000) g", "INSERT INTO vending.t1 VALUES (0, 'a', 'a'), (-1, 'b', 'b')",
        "DELETE FROM vending.t1 WHERE id IN (-1, 5)", "INSERT INTO vending.t10 VALUES (1, 'a', 'a')",
        "SELECT bifang.flush('vending.t1'), bifang.flush('vending.t10')", "SELECT bifang.remove_garbage()")
    (metadata, reader), (_, writer) = vended("reader", "t1"), vended("writer", "t1")
    report("pyiceberg reads with vended keys", pyiceberg_summary(metadata, reader), [[str(v) for v in row] for row in sql(SUMMARY.format("vending.t1"))])
    home = metadata.split("/metadata/")[0]
    everything = servers.s3_client(store.endpoint).get_file_info(fs.FileSelector(home.removeprefix("s3://").removesuffix("/t1"), recursive=True))
    files = [f"s3://{file.path}" for file in everything if file.is_file]
    ours = [path for path in files if path.startswith(f"{home}/_") and not path.endswith(".parquet")]
    others = [path for path in files if path.startswith(f"{home}0/")]
    (loaded,) = (path for path in files if path.startswith(f"{home}/_bifang/") and path.endswith(".parquet"))
    data = next(path for path in files if path.startswith(f"{home}/data/"))
    for what, config, paths, want in (("a reader's keys only read", reader, [data, loaded, metadata], "r"),
                                      ("and reach neither our state nor another table", reader, ours + others, ""),
                                      ("nor do a writer's", writer, ours + others, ""),
                                      ("which leave the files of a load alone", writer, [loaded], "r"),
                                      ("cannot replace a metadata file", writer, [metadata], "rd"),
                                      ("and write data files", writer, [data], "rwd")):
        report(what, {rights(config, path) for path in paths}, {want})


def corpus_tables():
    return sorted({file.parent.parent.relative_to(CORPUS) for file in CORPUS.glob("**/metadata/*.metadata.json")})


def copy_corpus():
    """Returns a directory with the tables below lake/corpus."""
    copy = servers.WORK / "corpus"
    for table in [] if copy.exists() else corpus_tables():
        shutil.copytree(CORPUS / table, copy / "lake/corpus" / table, dirs_exist_ok=True)
    return copy


def rows_at(server, location):
    """The number and a digest of all rows, or the SQLSTATE that refuses them."""
    try:
        return sql("BEGIN", "CREATE SCHEMA c", f"IMPORT FOREIGN SCHEMA x FROM SERVER {server} INTO c OPTIONS (location $${location}$$)",
                   """SELECT query_to_xml(format('SELECT count(*), md5(string_agg(r::text, '','' ORDER BY r::text)) FROM %s r', oid::regclass),
                      false, true, '') FROM pg_class WHERE relnamespace = 'c'::regnamespace AND relkind = 'f'""")
    except psycopg2.Error as error:
        return error.pgcode


def check_corpus(name, store):
    create_server(f"{name}_corpus", store.server_options | {"format": "iceberg"}, store.logins[0])
    with_rows = 0
    for table in corpus_tables():
        want = rows_at("disk", CORPUS / table)
        with_rows += isinstance(want, list) and len(want) > 0
        report(f"{name}: corpus {table}", rows_at(f"{name}_corpus", f"{store.prefix}/corpus/{table}"), want, quiet=True)
    report(f"{name}: {with_rows} tables of the corpus were compared by their rows", with_rows > len(corpus_tables()) / 2, True)


def check_writable(name, parts):
    with getattr(servers, name)() as store:
        check_contract(name, store)
        written = [check_life(f"{name}_{i}", store, login) for i, login in enumerate(store.logins)]
        if name != "minio":
            return
        check_contract("minio with AssumeRole", store, BIFANG_STORE_ROLE="arn:aws:iam::1:role/lake")
        check_engines(store, *written[0], "spark" in parts)
        check_vending(store)
        if CORPUS.is_dir() and not QUICK:
            fs.copy_files(str(copy_corpus() / "lake"), "lake", destination_filesystem=servers.s3_client(store.endpoint))
            check_corpus(name, store)


def main():
    parts = sys.argv[1:]
    sql("CREATE EXTENSION bifang_fdw", "CREATE SERVER disk FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'iceberg')")
    if not CORPUS.is_dir() and not QUICK:
        skip("the corpus on MinIO and fake-gcs-server: BIFANG_CORPUS names no directory")
    for part in parts:
        try:
            if part.startswith("missing:"):
                skip(f"{part.removeprefix('missing:')} cannot be installed")
            elif part == "gcs" and CORPUS.is_dir():
                with servers.gcs(copy_corpus()) as store:
                    check_corpus(part, store)
            elif part not in ("gcs", "spark"):
                check_writable(part, parts)
        except (psycopg2.Error, RuntimeError) as error:
            report(part, error, "no error")
    print(", ".join(f"{n} {what}" for what, n in counts.items()))
    sys.exit(counts["failed"] > 0)


main()
