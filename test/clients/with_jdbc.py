"""pgJDBC follows its recipe in docs/clients.md, and repeats prepared statements with several fetch sizes."""

import os
import subprocess
from pathlib import Path

from plans import QUERIES, check_work, logged
from twins import HEAP, HERE, LAKE, blocks, check, check_twins, run, sql, write

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-Duser.timezone=UTC", "-cp", os.environ["JDBC_JAR"]]
# The driver prepares a statement at its fifth run, and the server may choose a generic plan five runs later.
RUNS = 12


def check_recipe(folder: Path) -> None:
    recipe = blocks("java", "JDBC")[0].rstrip().removesuffix("}")
    write(folder / "Recipe.java", f"""import java.sql.*; import java.util.List;
        class Recipe {{ public static void main(String[] arguments) throws SQLException {{ {recipe}
            System.out.print(db.getMetaData().getTables(null, null, "notes", new String[] {{"FOREIGN TABLE"}}).next() + " "
                + db.getMetaData().getPrimaryKeys(null, null, "notes").next()); }} }} }}""")
    java = subprocess.run([*JAVA, folder / "Recipe.java"], capture_output=True, text=True)
    check("the recipe's metadata", java.stdout + java.stderr, "true false")
    check("the recipe's rows", sql("SELECT string_agg(body, ' ' ORDER BY id) FROM notes"), ("final draft",))


def check_prepared(java: subprocess.Popen[str]) -> None:
    def ask(database: str, runs: int, max_rows: int, query: str, *values: str | int) -> list[str]:
        url = blocks("text", "JDBC", "bi-tools.md", database)[0].strip()
        print(url, runs, max_rows, query, *values, sep="\t", file=java.stdin, flush=True)
        return java.stdout.readline().rstrip().split("\t")

    has_generic_plan = False
    for query, values in QUERIES:
        with logged() as plans:
            *answers, generic_runs = ask(LAKE, RUNS, 0, query, *values)
        check(f"the rows of each run: {query}", answers, ask(HEAP, 1, 0, query, *values)[:1] * RUNS)
        check(f"each run is logged: {query}", len(plans), RUNS)
        check_work("a prepared statement", plans, query, values)
        has_generic_plan |= bool(values) and int(generic_runs) > 0
    check("a statement with parameters got a generic plan", has_generic_plan, True)
    check_twins("a grid's first page by setMaxRows", lambda database: ask(database, 3, 200, "SELECT * FROM sales ORDER BY id")[:-1])


def main(folder: Path) -> None:
    check_recipe(folder)
    with subprocess.Popen([*JAVA, HERE / "Repeat.java"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as java:
        check_prepared(java)


run(main)
