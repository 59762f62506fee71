"""The manual's clone, which writes, migrates, drops and removes garbage beside production, and must change nothing there."""

import contextlib
import re

import shop
from cluster import Node
from read_all import check

# Production leaves these tables alone, so any change in their directories is the clone's.
DORMANT = {
    "migrated": "ALTER TABLE migrated ADD note text DEFAULT 'new'",
    "emptied": "TRUNCATE emptied",
    "dropped": "DROP TABLE dropped",
}
# The only objects that production itself replaces or removes within bifang.garbage_grace.
CHANGING = r"/_leases/|/version-hint\.text$|/_bifang/_committed$"


def create_dormant_tables(primary):
    for table in DORMANT:
        primary.sql(f"CREATE TABLE {table} USING bifang AS SELECT generate_series(1, 100) AS id")
        for step in "roll", "flush", "offload":
            primary.sql(f"SELECT bifang.{step}('{table}')")


def of_dormant_tables(objects):
    """Leaves out the directories that a clone has for itself."""
    return {path for path in objects if any(f"/public/{table}/" in path for table in DORMANT) and "/_copies/" not in path}


class Clone(Node):
    def __init__(self, site):
        super().__init__(site, "staging")
        self.objects_before = {path: state for path, state in site.objects().items() if not re.search(CHANGING, path)}
        self.write("2-staging.yml", self.example("scope: staging"))
        self.start()

    def migrate(self):
        self.await_leadership()
        shop.compare(self, "cloned")
        self.configure("bifang.garbage_grace", 0)
        for statement in DORMANT.values():
            self.sql(statement)

    def work(self, dice):
        shop.change(self, dice)
        table = dice.choice([*shop.COLUMNS, "migrated", "emptied"])
        self.sql(f"SELECT bifang.flush('{table}')")
        shop.age(self, [table])
        self.sql("SELECT bifang.remove_garbage()")

    def check_harmless(self, primary):
        shop.compare(self, "at the end")
        check("the clone's migration", self.sql("SELECT note, count(*) FROM migrated GROUP BY 1"), [("new", 100)])
        check("the clone's lease", self.sql("SELECT state FROM bifang.leases"), [("copy",)])
        self.sql("DROP SCHEMA app_lake CASCADE")
        for _ in range(2):
            self.sql("SELECT bifang.remove_garbage()")
        before, now = self.objects_before, {path: state for path, state in self.site.objects().items() if not re.search(CHANGING, path)}
        check("objects from before the clone that are changed or gone", [path for path in before if now.get(path) != before[path]], [])
        for table in DORMANT:
            directory = f"{self.site.warehouse}/public/{table}"
            with contextlib.suppress(FileNotFoundError), self.site.s3.open_input_stream(f"{directory}/_bifang/_committed") as marker:
                check(f"the commit marker of {table} names a file of production", f"{directory}/metadata/{marker.read().decode()}" in before, True)
        check("production's dormant tables have objects", len(of_dormant_tables(before)) > 0, True)
        check("new objects in their directories", of_dormant_tables(now) - set(before), set())
        for table in DORMANT:
            check(f"production's table {table}", primary.sql(f"TABLE {table} ORDER BY 1"), [(id,) for id in range(1, 101)])
