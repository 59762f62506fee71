"""What all parts share: the two databases, the manual's code blocks, and counted checks. As a program, it creates the databases."""

import collections
import os
import re
import subprocess
import sys
import tempfile
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg

HERE = Path(__file__).resolve().parent
DOCS = HERE.parent.parent / "docs"
PORT = os.environ["PGPORT"]
LAKE, HEAP = TWINS = "shop", "shop_heap"
counts: collections.Counter[str] = collections.Counter()


def check(what: str, got: Any, expected: Any) -> None:
    counts["passed" if got == expected else "failed"] += 1
    if got != expected:
        print(f"FAIL {what}\n    got: {str(got)[:2000]}\n    expected: {str(expected)[:2000]}", flush=True)


def check_twins(what: str, ask: Callable[..., Any], *arguments: Any) -> None:
    """Calls ask(database, *arguments) for both databases. An empty answer fails, because it would prove nothing."""
    check(what, ask(LAKE, *arguments), ask(HEAP, *arguments) or "an answer that is not empty")


def check_refused(what: str, action: Callable[[], Any], message: str) -> None:
    try:
        action()
        said = "no error"
    except Exception as error:
        said = str(error)
    check(what, message if message in said else said, message)


def rows(database: str, query: str) -> list[Any]:
    with psycopg.connect(dbname=database, autocommit=True) as db:
        cursor = db.execute(query)
        return cursor.fetchall() if cursor.description else []


def sql(query: str) -> Any:
    """Runs a statement in the lake's database, and returns its first row, if there is one."""
    return next(iter(rows(LAKE, query)), None)


def in_both(statement: str) -> None:
    for database in TWINS:
        rows(database, statement)


def kinds(*tables: str) -> str:
    return "".join(sql(f"SELECT relkind::text FROM pg_class WHERE oid = '{table}'::regclass")[0] for table in tables)


def blocks(language: str, heading: str, page: str = "clients.md", database: str = LAKE) -> list[str]:
    """Returns the code blocks of a section of the manual, changed to connect to one of the twins."""
    section = next(s for s in re.split(r"^## ", (DOCS / page).read_text(), flags=re.M) if s.startswith(heading))
    section = section.replace("db.example/shop", f"127.0.0.1:{PORT}/{database}").replace("db.example", "127.0.0.1").replace("=5432;", f"={PORT};")
    section = re.sub(r"(?i)(database[ =])shop\b", rf"\1{database}", section)
    return re.findall(rf"^ *```{language}\n(.*?)^ *```$", section, re.M | re.S)


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def write_named(folder: Path, files: list[str]) -> None:
    """The first line of each file is a comment with its path."""
    for text in files:
        write(folder / text.split()[1], text)


def run(part: Callable[[Path], None]) -> None:
    """Calls a part with an empty folder and ten events, prints the sum of its checks, and exits."""
    in_both("TRUNCATE events; INSERT INTO events SELECT '2026-01-01', i, 'click', i FROM generate_series(1, 10) i")
    with tempfile.TemporaryDirectory() as folder:
        try:
            part(Path(folder))
        except Exception as error:
            traceback.print_exc()
            check("the part runs to its end", repr(error), "no error")
    print(f"{counts['passed']} passed, {counts['failed']} failed, 0 skipped")
    sys.exit(counts["failed"] > 0)


def create() -> None:
    for database in TWINS:
        rows("postgres", f"CREATE DATABASE {database}")
        subprocess.run(["psql", "-Xq", "-o", os.devnull, "-v", "ON_ERROR_STOP=1", "-v", f"lake={database == LAKE}", "-f", HERE / "twins.sql", database],
                       check=True)
    sql(blocks("sql", "# Clients")[0] + blocks("sql", "Connect a BI tool", "bi-tools.md")[0])
    rows(HEAP, f"""ALTER ROLE loader IN DATABASE {HEAP} SET default_table_access_method = heap;
        GRANT CREATE ON SCHEMA public TO loader; GRANT SELECT ON events TO loader; GRANT SELECT ON ALL TABLES IN SCHEMA public TO bi""")
    sql(f"GRANT CREATE ON DATABASE {LAKE}, {HEAP} TO loader")


if __name__ == "__main__":
    create()
