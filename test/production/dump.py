"""A plain dump is restored in another cluster, after the original and its warehouse are gone."""

import shutil

import shop
from machines import Server
from read_all import check


def dump_and_restore(site, kind, warehouse, lose_warehouse):
    original, restored = Server(site, f"{kind}_original"), Server(site, f"{kind}_restored")
    for server in original, restored:
        server.initdb()
        server.start()
    shop.create(original, warehouse)
    shop.fill(original, site.dice)
    check(f"{kind}: pg_dump says", original.run("pg_dump -Fc -f full.dump shop").strip(), "")
    original.stop()
    shutil.rmtree(original.data)
    lose_warehouse()

    restored.run(f"createuser engine; pg_restore --exit-on-error --create -d postgres {original.dir}/full.dump")
    shop.compare(restored, "restored")
    shop.check_goes_on(restored, "restored")
    restored.stop()
    site.tell(f"restored without the warehouse's {kind}")


def run(site):
    directory = site.dir / "lake"
    dump_and_restore(site, "directory", directory, lambda: shutil.rmtree(directory))
    dump_and_restore(site, "objects", None, lambda: site.s3.delete_dir_contents(site.warehouse))
