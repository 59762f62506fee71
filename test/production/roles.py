"""Two nodes change roles, beside writers, a local and a remote mirror, loads through bifang_rest, and a clone.

After a fault, the test only does what an application does, and starts the machine again. It calls no function that could mend anything.
An error counts as an outage, which has to end in time. Wrong rows fail at once, except in a mirror, which may lag.
"""

import itertools
import os
import signal
import time

import shop
import staging
from cluster import Node, Rest, start_primary
from machines import Server, send, wait_until
from read_all import check

ROLE_CHANGES, HEALING_SECONDS = int(os.environ.get("ROLE_CHANGES") or 20), int(os.environ.get("HEALING_SECONDS") or 60)
ORDERS = "CREATE TABLE {t} (id bigint PRIMARY KEY, v bigint); INSERT INTO {t} SELECT g, 0 FROM generate_series(1, 1000) g"
# Engines load these tables, so only the worker flushes shop.FACTS.
LOADED = [shop.EVENTS, shop.ACCOUNTS]
SOURCE_OBJECTS = "SELECT (SELECT count(*) FROM pg_replication_slots), (SELECT count(*) FROM pg_publication)"


def start_source(site):
    source = Server(site, "app")
    source.settings["shared_preload_libraries"] = ""
    source.initdb()
    source.start()
    source.sql("CREATE ROLE replicator LOGIN REPLICATION PASSWORD 'secret'", "postgres")
    source.sql("CREATE DATABASE shop OWNER replicator", "postgres")
    source.sql(f"SET ROLE replicator; {ORDERS.format(t='orders')}")
    return source


def create_mirrors(primary, source):
    if primary.sql("SELECT FROM pg_settings WHERE name = 'output_plugin_libraries'"):
        for statement in primary.example("SET output_plugin_libraries").splitlines():
            primary.sql(statement)
        wait_until("the setting is read", lambda: "bifang_fdw" in primary.value("SHOW output_plugin_libraries"))
    primary.sql(
        f"""CREATE SCHEMA bank; {ORDERS.format(t="bank.orders")};
        CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '127.0.0.1', port '{source.port}', dbname 'shop');
        CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user 'replicator', password 'secret')"""
    )
    primary.sql("SELECT bifang.mirror_schema('bank', 'bank_lake', server => 'lake')")
    primary.sql("SELECT bifang.mirror_schema('public', 'app_lake', server => 'lake', source => 'app')")
    for schema in "bank_lake", "app_lake":
        primary.sql(f"SELECT bifang.ingest_schema('{schema}')")


class Production:
    def __init__(self, site):
        self.site, self.source, self.primary, self.standby = site, start_source(site), start_primary(site), Node(site, "db2")
        self.numbers = itertools.count(1001)
        shop.create(self.primary)
        self.primary.sql("CREATE TABLE growing (id int) USING bifang")
        shop.fill(self.primary, site.dice)
        staging.create_dormant_tables(self.primary)
        create_mirrors(self.primary, self.source)
        self.primary.run(self.primary.example("stanza-create"))
        self.rest = Rest(site)
        self.writer = shop.Routine(site, "writer", 0.7, self.write)
        self.source_writer = shop.Routine(site, "source's writer", 0.7, lambda dice: self.source.sql(shop.keyed_change(dice).format(t="orders")))
        self.engine = shop.Routine(site, "engine", 2, lambda dice: self.rest.load(dice.choice(LOADED)))

    def write(self, dice):
        shop.change(self.primary, dice)
        self.primary.sql(shop.keyed_change(dice).format(t="bank.orders"))

    # ---- what must work ----

    def await_healing(self, when, began):
        """Waits until each service has passed on a change that was made on the present primary, while the writers go on."""
        node, n, writes = self.primary, next(self.numbers), self.writer.successes
        self.source.sql(f"INSERT INTO orders VALUES ({n}, 0)")
        wait_until("the primary takes rows", lambda: node.sql(f"INSERT INTO bank.orders VALUES ({n}, 0) ON CONFLICT DO NOTHING; SELECT"))
        since = node.value("SELECT now()")
        services = {
            "writes": lambda: self.writer.successes > writes,
            "worker's flush": lambda: node.sql(f"SELECT FROM bifang.refs('{shop.FACTS}') WHERE name = 'main' AND committed_at > '{since}'"),
            "loads": lambda: all(self.rest.load(table) for table in LOADED),
            "remote mirror": lambda: node.sql(f"SELECT FROM app_lake.orders WHERE id = {n}"),
            "local mirror": lambda: node.sql(f"SELECT FROM bank_lake.orders WHERE id = {n}"),
            "ALTER": lambda: node.sql(f"ALTER TABLE growing ADD IF NOT EXISTS c{n} int; SELECT"),
            "no alert": self.has_no_alert,
        }
        seconds = {}
        for name, works in services.items():
            wait_until(f"{when} has ended for: {name}", works)
            seconds[name] = time.monotonic() - began
        self.site.tell(f"{when}: " + ", ".join(f"{name} {s:.0f} s" for name, s in seconds.items()))
        check(f"{when}: not seen working within {HEALING_SECONDS} s", [name for name, s in seconds.items() if s > HEALING_SECONDS], [])

    def has_no_alert(self):
        alerts = self.primary.sql("SELECT table_name, alert, failing, problem FROM bifang.lag WHERE alert IS NOT NULL")
        self.site.log(f"alerts: {alerts}")
        return not alerts

    def await_standby(self):
        lsn = wait_until("the primary answers", lambda: self.primary.value("SELECT pg_current_wal_flush_lsn()"))
        streams = f"SELECT FROM pg_stat_replication WHERE application_name = '{self.standby.name}' AND state = 'streaming' AND replay_lsn >= '{lsn}'"
        wait_until(f"{self.standby.name} streams", lambda: self.primary.sql(streams) and self.standby.patroni("/replica"))

    def compare(self, when):
        node = self.primary
        self.await_standby()
        shop.compare(node, when)
        with self.writer.turn, self.source_writer.turn:
            shop.compare(self.standby, when)
            for table in LOADED:
                rows = wait_until(f"{table} is loaded", lambda table=table: [self.rest.rows(table)])[0]
                check(f"{when}: {table} in PyIceberg", rows, node.sql(f"SELECT id, v FROM {table}_twin ORDER BY 1, 2"))
            orders = self.source.sql("TABLE orders ORDER BY 1")
            wait_until(f"the remote mirror equals its source after {when}", lambda: node.sql("TABLE app_lake.orders ORDER BY 1") == orders)
            wait_until(f"the local mirror equals its source after {when}", lambda: not shop.differences(node, "bank_lake.orders", "bank.orders"))
        wait_until(f"the source has one slot and one publication after {when}", lambda: self.source.sql(SOURCE_OBJECTS) == [(1, 1)])

    # ---- the faults ----

    def await_promotion(self, when):
        self.standby.await_leadership()
        self.primary, self.standby = self.standby, self.primary
        self.site.log(f"{when}: {self.primary.name} is promoted")
        shop.compare(self.primary, f"{when}, at the promotion")

    def restart(self, when):
        """Patroni must leave the local mirror its slot. A second slot of that plugin is idle, so that no race can save it."""
        slots = "SELECT slot_name FROM pg_replication_slots WHERE plugin = 'bifang_fdw' AND NOT temporary ORDER BY 1"
        self.primary.sql("SELECT pg_create_logical_replication_slot('idle', 'bifang_fdw')")
        before, began = self.primary.sql(slots), time.monotonic()
        self.primary.patroni("/restart", {})
        self.await_healing(when, began)
        check(f"{when}: the slots", self.primary.sql(slots), before)
        check(f"{when}: Patroni's attempts to drop a slot", self.site.log_lines("(?i)drop.* replication slot '"), [])
        self.primary.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = 'idle'")

    def switchover(self, when):
        began, names = time.monotonic(), {"leader": self.primary.name, "candidate": self.standby.name}
        wait_until("Patroni switches over", lambda: self.standby.is_primary() or self.primary.patroni("/switchover", names))
        self.await_promotion(when)
        self.await_healing(when, began)

    def kill(self, when):
        began = time.monotonic()
        self.primary.kill()
        self.await_promotion(when)
        self.await_healing(when, began)
        self.standby.start()

    def kill_with_lag(self, when):
        """The successor lacks commits that were flushed, and changes that the remote mirror had applied."""
        send([self.primary.value(f"SELECT pid FROM pg_stat_replication WHERE application_name = '{self.standby.name}'")], signal.SIGSTOP)
        loads = self.engine.successes
        wait_until("the engine has loaded tables", lambda: self.engine.successes >= loads + 2)
        self.kill(when)

    def long_freeze(self, when):
        """The old primary wakes up when its successor does all the work."""
        began = time.monotonic()
        self.primary.freeze()
        self.await_promotion(when)
        self.await_healing(when, began)
        self.standby.wake()

    def short_freeze(self, when):
        """The old primary wakes up just after the promotion, when it may still have the lease."""
        began = time.monotonic()
        self.primary.freeze()
        self.await_promotion(when)
        self.standby.wake()
        self.await_healing(when, began)


def run(site):
    p = Production(site)
    clone = staging.Clone(site)
    p.restart("a plain restart")
    p.standby.start()
    clone.migrate()
    routines = [p.writer, p.source_writer, p.engine, shop.Routine(site, "clone", 5, clone.work)]
    p.compare("the start")
    faults = itertools.cycle([p.switchover, p.kill_with_lag, p.long_freeze, p.switchover, p.kill, p.short_freeze, p.kill_with_lag])
    for n, fault in zip(range(1, ROLE_CHANGES + 1), faults, strict=False):
        when = f"change {n} ({fault.__name__.replace('_', ' ')})"
        time.sleep(site.dice.uniform(1, 4))
        site.log(when)
        fault(when)
        p.compare(when)
    routines.pop().end()
    clone.check_harmless(p.primary)
    p.await_healing("the end", time.monotonic())
    for routine in routines:
        routine.end()
    p.compare("the end")
    shop.check_files(p.primary, "the end")
    p.primary.sql("SELECT bifang.drop_mirror_schema('app_lake')")
    check("slots and publications that are left on the source", p.source.sql(SOURCE_OBJECTS), [(0, 0)])
