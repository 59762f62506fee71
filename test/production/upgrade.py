"""pg_upgrade leads from PostgreSQL 15 to 18, by the steps of docs/upgrading.md."""

import os
import shutil

import shop
from machines import Server, wait_until
from read_all import check, counts


def upgrade(site, kind, warehouse):
    old, new = Server(site, f"{kind}_old", os.environ["OLD_PGBIN"]), Server(site, f"{kind}_new", os.environ["NEW_PGBIN"])
    old.initdb()
    old.start()
    shop.create(old, warehouse)
    shop.fill(old, site.dice)
    version = old.value("SHOW server_version")
    old.stop()

    new.initdb()
    show_logs = "{ grep -h -A 5 -E 'ERROR|FATAL' data/pg_upgrade_output.d/*/log/*.log; false; }"
    new.run(f"pg_upgrade --no-sync -b {old.pgbin} -d {old.data} -p {old.port} -D {new.data} -P {new.port} || {show_logs}")
    shutil.rmtree(old.data)
    new.start()
    shop.compare(new, f"{kind}, upgraded")
    if warehouse != shop.EMBEDDED:
        new.sql("SELECT bifang.adopt()")
    shop.check_goes_on(new, f"{kind}, upgraded")
    wait_until("the worker's jobs from before the adoption are repeated", lambda: not new.sql("SELECT FROM bifang.lag WHERE alert IS NOT NULL"))
    if warehouse == shop.EMBEDDED:
        check("embedded, upgraded: failed jobs", new.sql("SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL"), [])
    site.tell(f"{kind} from {version} to {new.value('SHOW server_version')}")
    new.stop()


def run(site):
    if not (os.environ["OLD_PGBIN"] and os.environ["NEW_PGBIN"]):
        print("SKIPPED upgrade: its servers cannot be installed")
        counts["skipped"] += 1
        return
    upgrade(site, "objects", None)
    upgrade(site, "embedded", shop.EMBEDDED)
