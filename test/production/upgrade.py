"""pg_upgrade leads from PostgreSQL 15 to 18, by the steps of docs/upgrading.md."""

import os
import shutil

import shop
from machines import Server
from read_all import check, counts


def run(site):
    if not (os.environ["OLD_PGBIN"] and os.environ["NEW_PGBIN"]):
        print("SKIPPED upgrade: its servers cannot be installed")
        counts["skipped"] += 1
        return
    old, new = Server(site, "old", os.environ["OLD_PGBIN"]), Server(site, "new", os.environ["NEW_PGBIN"])
    old.initdb()
    old.start()
    shop.create(old)
    shop.fill(old, site.dice)
    old.sql("CREATE SERVER embedded FOREIGN DATA WRAPPER bifang_fdw")
    old.sql(f"CREATE TABLE inside USING bifang WITH (server = 'embedded') AS TABLE {shop.EVENTS}")
    old.sql("SELECT bifang.flush('inside')")
    version = old.value("SHOW server_version")
    old.stop()

    new.initdb()
    show_logs = "{ grep -h -A 5 -E 'ERROR|FATAL' data/pg_upgrade_output.d/*/log/*.log; false; }"
    new.run(f"pg_upgrade --no-sync -b {old.pgbin} -d {old.data} -p {old.port} -D {new.data} -P {new.port} || {show_logs}")
    new.run(f"cp -a {old.data}/bifang {new.data}/")
    new.start()
    shop.compare(new, "upgraded")
    new.sql("SELECT bifang.adopt()")
    shutil.rmtree(old.data)
    check("upgraded: the embedded table differs from its twin in", shop.differences(new, "inside", f"{shop.EVENTS}_twin"), [])
    shop.check_goes_on(new, "upgraded")
    site.tell(f"from {version} to {new.value('SHOW server_version')}")
    new.stop()
