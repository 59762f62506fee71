"""pgBackRest recovers to random moments of a run with one flush a second, beside compaction, expiry and garbage removal.

The run lasts until garbage removal has deleted files of the run itself. The moments lie in its last bifang.garbage_grace.
"""

import datetime
import os
import re
import time

import shop
from cluster import Rest, start_primary
from machines import Server, wait_until
from read_all import check

MOMENTS, GRACE_SECONDS = int(os.environ.get("MOMENTS") or 20), int(os.environ.get("GRACE_SECONDS") or 420)


def keep_busy(site, primary):
    """Returns the time from which nothing more was removed."""
    rest = Rest(site)

    def write_and_flush(dice):
        shop.change(primary, dice)
        primary.sql(f"SELECT bifang.flush('{shop.ACCOUNTS}')")
        rest.load(shop.EVENTS)

    def maintain(dice):
        shop.age(primary, [dice.choice(list(shop.COLUMNS))])
        primary.sql("SELECT bifang.remove_garbage()")

    primary.configure("bifang.garbage_grace", f"{GRACE_SECONDS}s")
    began, first_objects = time.monotonic(), {path for path in site.objects() if path.endswith(".parquet")}
    shop.age(primary)
    writer, maintainer = shop.Routine(site, "writer", 1, write_and_flush), shop.Routine(site, "maintainer", max(3, GRACE_SECONDS / 30), maintain)
    time.sleep(2.2 * GRACE_SECONDS)
    wait_until("garbage removal has deleted data files", lambda: first_objects - set(site.objects()))
    primary.configure("bifang.garbage_grace", "3d")
    maintainer.end()
    ended = primary.value("SELECT now()")
    writer.end()
    site.tell(f"{writer.successes} flushes of two tables each in {time.monotonic() - began:.0f} s")
    return ended


def restore(server, moment):
    server.run(re.sub("--target='.*?'", f"--target='{moment:%F %T.%f%z}'", server.example("--archive-mode=off restore")))
    Server.start(server)


def run(site):
    primary = start_primary(site)
    shop.create(primary)
    shop.fill(primary, site.dice)
    primary.run(primary.example("stanza-create"))
    ended = keep_busy(site, primary)
    # Recovery stops before the first commit after its target, so the archive needs such a commit.
    shop.change(primary, site.dice)
    starts = [ts for (ts,) in primary.sql(f"SELECT DISTINCT ts FROM {shop.EVENTS}_twin")]
    window = (ended - primary.value("SELECT recoverable_since FROM bifang.recovery_window")).total_seconds()
    check(f"the view's window of {window:.1f} s covers the grace period", window >= GRACE_SECONDS, True)
    primary.run("pgbackrest --stanza=shop check")
    primary.stop()

    # The window's first moment is always tried. It comes last, because that restore replaces production and goes on writing.
    ages = [site.dice.uniform(0, GRACE_SECONDS) for _ in range(MOMENTS)]
    spare = Server(site, "spare")
    for server, seconds in [(spare, seconds) for seconds in ages] + [(primary, GRACE_SECONDS)]:
        moment, when = ended - datetime.timedelta(seconds=seconds), f"recovered to {seconds:.1f} s before the end"
        restore(server, moment)
        open_then = sum(ts <= moment for ts in starts) - server.value(f"SELECT count(DISTINCT ts) FROM {shop.EVENTS}_twin")
        check(f"{when}: the twin has the transactions until then", open_then in (0, 1), True)
        shop.compare(server, when)
        if server is primary:
            server.sql("SELECT bifang.adopt()")
            shop.check_goes_on(server, when)
        server.stop()
    site.tell(f"recovered to {MOMENTS} random moments, and to the start of the window")
