"""pg_upgrade leads from the default server to PostgreSQL 18, by the steps of docs/upgrading.md."""

import os
import shutil

import shop
from machines import Server
from read_all import check, counts


def run(site):
    if not os.environ.get("NEWEST_PGBIN"):
        print("SKIPPED upgrade: PostgreSQL 18 cannot be installed")
        counts["skipped"] += 1
        return
    old, new = Server(site, "old"), Server(site, "new", os.environ["NEWEST_PGBIN"])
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
    new.run(f"pg_upgrade --no-sync -b {old.pgbin} -d {old.data} -p {old.port} -D {new.data} -P {new.port}; cp -a {old.data}/bifang {new.data}/")
    new.start()
    shop.compare(new, "upgraded")
    new.sql("SELECT bifang.adopt()")
    shutil.rmtree(old.data)
    check("upgraded: the embedded table differs from its twin in", shop.differences(new, "inside", f"{shop.EVENTS}_twin"), [])
    shop.check_goes_on(new, "upgraded")
    site.tell(f"from {version} to {new.value('SHOW server_version')}")
    new.stop()
