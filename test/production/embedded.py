"""A foreign server without options goes through failovers, pg_rewind and recoveries beside a writer, with no step by hand."""

import itertools
import os
import shutil
import signal
import time

import shop
from cluster import Node, start_primary
from machines import Server, send, wait_until
from read_all import check
from recovery import restore

# Each fault is tried once, however few changes the other part makes.
ROLE_CHANGES, MOMENTS = max(int(os.environ.get("ROLE_CHANGES") or 20) // 2, 2), int(os.environ.get("MOMENTS") or 20)


class Pair:
    def __init__(self, site):
        self.site, self.primary, self.standby = site, start_primary(site), Node(site, "db2")
        shop.create(self.primary, shop.EMBEDDED)
        shop.fill(self.primary, site.dice)
        self.primary.run(self.primary.example("stanza-create"))
        self.standby.start()
        self.writer = shop.Routine(site, "writer", 0.5, self.write)

    def write(self, dice):
        """Files are written and removed all the time. No state needs a grace period."""
        node, table = self.primary, dice.choice(list(shop.COLUMNS))
        shop.change(node, dice)
        node.sql(f"SELECT bifang.flush('{table}')")
        if dice.random() < 0.3:
            shop.age(node, [table])
            node.sql("SET bifang.garbage_grace = 0; SELECT bifang.remove_garbage()")

    def await_writes(self):
        writes = self.writer.successes
        wait_until("the writer goes on", lambda: self.writer.successes >= writes + 3)

    def compare(self, when):
        self.await_writes()
        with self.writer.turn:
            lsn = self.primary.value("SELECT pg_current_wal_flush_lsn()")
            streams = f"SELECT FROM pg_stat_replication WHERE state = 'streaming' AND replay_lsn >= '{lsn}'"
            wait_until(f"{self.standby.name} streams", lambda: self.primary.sql(streams) and self.standby.patroni("/replica"))
            for node in self.primary, self.standby:
                shop.compare(node, when)
        wait_until(f"the alerts have ended after {when}", lambda: not self.primary.sql("SELECT FROM bifang.lag WHERE alert IS NOT NULL"))

    def await_promotion(self, when):
        self.standby.await_leadership()
        self.primary, self.standby = self.standby, self.primary
        shop.compare(self.primary, f"{when}, at the promotion")

    def switchover(self, when):
        names = {"leader": self.primary.name, "candidate": self.standby.name}
        wait_until("Patroni switches over", lambda: self.standby.is_primary() or self.primary.patroni("/switchover", names))
        self.await_promotion(when)

    def kill_with_lag(self, when):
        """The old primary has files that its successor lacks, so Patroni rewinds it."""
        send([self.primary.value("SELECT pid FROM pg_stat_replication")], signal.SIGSTOP)
        self.await_writes()
        self.primary.kill()
        self.await_promotion(when)
        self.await_writes()
        self.standby.start()


def change_roles(site):
    pair = Pair(site)
    pair.compare("the start")
    for n, fault in zip(range(1, ROLE_CHANGES + 1), itertools.cycle([pair.kill_with_lag, pair.switchover]), strict=False):
        when = f"change {n} ({fault.__name__.replace('_', ' ')})"
        site.log(when)
        fault(when)
        pair.compare(when)
    check("Patroni has rewound a node", len(site.log_lines("pg_rewind exit code=0")) > 0, True)
    site.tell(f"{ROLE_CHANGES} changes of role")
    return pair


def recover(site, pair):
    """Each restore but the first goes over the data directory of the one before, and its cache."""
    primary, moments = pair.primary, []
    primary.run("pgbackrest --stanza=shop --type=incr backup")
    for _ in range(MOMENTS):
        time.sleep(site.dice.uniform(0.3, 1.5))
        moments.append(primary.value("SELECT now()"))
    pair.await_writes()
    pair.writer.end()
    primary.run("pgbackrest --stanza=shop check")
    # Patroni's configuration names files in the data directory, so only the databases go.
    for node in pair.standby, primary:
        node.stop()
        shutil.rmtree(node.data / "base")

    spare = Server(site, "spare")
    site.dice.shuffle(moments)
    for moment in moments:
        when = f"recovered to {moment:%T.%f}"
        restore(spare, moment)
        check(f"{when}: later rows", spare.value(f"SELECT count(*) FROM {shop.EVENTS} WHERE ts > '{moment}'"), 0)
        shop.compare(spare, when)
        if moment in (moments[0], moments[-1]):
            shop.check_goes_on(spare, when)
        spare.stop()
    site.tell(f"recovered to {MOMENTS} moments")


def run(site):
    recover(site, change_roles(site))
