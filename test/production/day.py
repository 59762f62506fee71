"""A company's day by the manual: it begins on the last release, and has an upgrade, a migration, a failover, a clone and a restore.

The work of roles.py goes on all day. Besides, a topic feeds `purchases`, Spark and PostgreSQL both write `ratings`, Superset shows
dashboards, and a consumer keeps a rollup. After each event everything must work again by itself, and equal its twin.
"""

import collections
import contextlib
import os
import re
import shutil
import time

import shop
import staging
from machines import wait_until
from programs import RELEASE, TESTS, Installation, Topic, start_spark, start_superset
from read_all import check
from roles import SOURCE_OBJECTS, Production

DURATION = int(os.environ.get("DURATION") or 3600)
PANELS = {
    shop.EVENTS: "SELECT date_trunc('minute', ts), count(*), sum(v) FROM {t} GROUP BY 1",
    shop.ACCOUNTS: "SELECT id, v FROM {t} ORDER BY v DESC, id LIMIT 10",
    shop.FACTS: "SELECT id, count(*), max((doc ->> 'v')::bigint) FROM {t} GROUP BY 1",
}
ROLL_UP = f"""INSERT INTO rollup AS r SELECT (data).id % 10, sum(weight), sum(weight * (data).v) FROM bifang.consume(NULL::{shop.ACCOUNTS}, 'rollup')
    GROUP BY 1 ON CONFLICT (branch) DO UPDATE SET n = r.n + excluded.n, v = r.v + excluded.v"""


class Company(Production):
    def __init__(self, site):
        self.installations = {name: Installation(site, name) for name in ("db1", "db2", "rest")}
        super().__init__(site)
        self.standby.start()
        self.topic, self.has_consumer, self.is_upgraded, self.members = Topic(site), False, False, {}
        self.primary.sql(
            f"""ALTER USER MAPPING FOR PUBLIC SERVER lake OPTIONS (ADD s3_vend_keys 'true');
            CREATE SERVER bus FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '{self.topic.address}');
            CREATE TABLE purchases (id bigint, v bigint) USING bifang;
            CREATE FOREIGN TABLE purchases_topic () INHERITS (purchases) SERVER bus OPTIONS (topic 'orders', value 'json', feeds_parent 'true');
            CREATE TABLE ratings (id bigint PRIMARY KEY, v bigint) USING bifang;
            CREATE TABLE ratings_twin (id bigint PRIMARY KEY, v bigint);
            GRANT SELECT, INSERT, UPDATE, DELETE ON ratings TO engine;
            GRANT USAGE ON SCHEMA app_lake TO engine;
            GRANT SELECT ON purchases, app_lake.orders TO engine;
            CREATE ROLE bi LOGIN PASSWORD 'secret';
            GRANT USAGE ON SCHEMA analytics TO bi;
            GRANT SELECT ON ALL TABLES IN SCHEMA public, analytics TO bi"""
        )
        self.spark, self.superset = start_spark(site, RELEASE / "docs"), start_superset(site, [self.primary, self.standby])
        self.spark_job = shop.Routine(site, "Spark's job", 10, self.run_spark_job)
        self.routines = [self.writer, self.source_writer, self.engine, self.spark_job]
        for name, seconds, step in ("producer", 0.5, self.produce), ("rater", 1, self.rate), ("dashboard", 3, self.show_panel):
            self.routines.append(shop.Routine(site, name, seconds, step))

    # ---- the work ----

    def produce(self, dice):
        first = len(self.topic.sent)
        self.topic.send([{"id": id, "v": dice.randrange(1000)} | self.members for id in range(first, first + dice.choice([1, 10, 100]))])

    def rate(self, dice):
        change = shop.keyed_change(dice)
        self.primary.sql(f"{change.format(t='ratings')}; {change.format(t='ratings_twin')}")

    def run_spark_job(self, dice):
        """Spark has the negative ids. Its commit precedes the twin's, and is repeated only if its row is missing, as the manual says."""
        node = self.primary
        id = node.value("SELECT least(min(id), 0) - 1 FROM ratings_twin")
        job = f"INSERT INTO {{t}} (id, v) VALUES ({id}, 0)"
        if self.is_upgraded:
            job = f"""MERGE INTO {{t}} t USING (SELECT * FROM (VALUES ({id}), ({id + 1}), ({id + 3})) AS v (id)) s ON t.id = s.id AND t.id < 0
                WHEN MATCHED AND s.id = {id + 3} AND s.id % 4 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = t.v + 1
                WHEN NOT MATCHED AND s.id = {id} THEN INSERT (id, v) VALUES (s.id, 0)"""
        if not node.sql(f"SELECT FROM ratings WHERE id = {id}"):
            self.spark.run(job.format(t="lake.public.ratings"))
        node.sql(job.format(t="ratings_twin"))

    def show_panel(self, dice):
        table = dice.choice(list(PANELS))
        ours, twin = (PANELS[table].format(t=name) for name in (table, f"{table}_twin"))
        differing = f"""WITH a AS ({ours}), b AS ({twin})
            SELECT * FROM ((SELECT * FROM a EXCEPT ALL SELECT * FROM b) UNION ALL (SELECT * FROM b EXCEPT ALL SELECT * FROM a)) d"""
        check(f"Superset's panel of {table} differs from its twin's in", self.superset.run(differing), [])
        ((n, ids, last),) = self.superset.run("SELECT count(*) AS n, count(DISTINCT id) AS ids, max(id) AS last FROM purchases")
        check(f"Superset sees each record up to {last} at most once", n, ids)

    # ---- what must hold ----

    @contextlib.contextmanager
    def paused(self, routines):
        with contextlib.ExitStack() as turns:
            for routine in routines:
                turns.enter_context(routine.turn)
            yield

    def await_healing(self, when, began):
        super().await_healing(when, began)
        for routine in self.routines:
            before = routine.successes
            wait_until(f"the {routine.name} works after {when}", lambda routine=routine, before=before: routine.successes > before)

    def compare(self, when):
        super().compare(when)
        node, sums = self.primary, "SELECT count(*), sum(id * v) FROM {t}"
        with self.paused(self.routines):
            self.run_spark_job(None)
            sent = [(record["id"], record["v"]) for record in self.topic.sent]
            check(f"{when}: purchases", node.sql("SELECT id, v FROM purchases ORDER BY 1"), sent)
            wait_until(f"the records are ingested after {when}", lambda: node.value("SELECT count(*) FROM ONLY purchases") >= len(sent))
            check(f"{when}: ingested purchases", node.sql("SELECT id, v FROM ONLY purchases ORDER BY 1"), sent)
            check(f"{when}: ratings differs from its twin in", shop.differences(node, "ratings", "ratings_twin"), [])
            twins = {
                "public.ratings": node.sql(sums.format(t="ratings_twin")),
                "public.purchases": [(len(sent), sum(id * v for id, v in sent))],
                "app_lake.orders": self.source.sql(sums.format(t="orders")),
            }
            for table, twin in twins.items():
                check(f"{when}: {table} in Spark", self.spark.run(sums.format(t=f"lake.{table}")), twin)
            if self.has_consumer:
                node.sql(ROLL_UP)
                expected = node.sql(f"SELECT id % 10, count(*), sum(v) FROM {shop.ACCOUNTS}_twin GROUP BY 1 ORDER BY 1")
                check(f"{when}: the consumer's rollup", node.sql("SELECT * FROM rollup WHERE n <> 0 ORDER BY 1"), expected)
        self.site.tell(f"{when}: compared, with {len(sent)} records")

    # ---- the events ----

    def back_up(self):
        self.primary.run("pgbackrest --stanza=shop --type=full backup")

    def upgrade(self, when):
        """The steps of docs/upgrading.md, with its notes for the last release."""
        self.back_up()
        for node in self.standby, self.primary:
            self.installations[node.name].upgrade()
            node.patroni("/restart", {})
        self.installations["rest"].upgrade()
        began = time.monotonic()
        wait_until("the extension is updated", lambda: self.primary.sql("ALTER EXTENSION bifang_fdw UPDATE; SELECT"))
        self.rest.stop()
        self.rest.start()
        self.back_up()
        with self.spark_job.turn:
            self.spark.end()
            self.spark, self.is_upgraded = start_spark(self.site, TESTS.parent / "docs"), True
            (properties,) = re.findall(r"```pgsql\n(SELECT bifang.set_property.*?)```", (TESTS.parent / "docs/upgrading.md").read_text(), re.S)
            self.primary.sql(properties.replace("'events'", "'ratings'"))
        self.primary.sql(f"SELECT bifang.create_consumer('{shop.ACCOUNTS}', 'rollup'); CREATE TABLE rollup (branch bigint PRIMARY KEY, n bigint, v numeric)")
        self.routines.append(shop.Routine(self.site, "consumer", 2, lambda _: self.primary.sql(ROLL_UP)))
        self.has_consumer = True
        self.await_healing(when, began)

    def migrate(self, when):
        began = time.monotonic()
        for statement in "ADD note varchar(10) DEFAULT 'none'", "RENAME note TO remark", "ALTER remark TYPE text", "ADD region int", "DROP region":
            self.source.sql(f"SET ROLE replicator; ALTER TABLE orders {statement}")
            self.primary.sql(f"ALTER TABLE bank.orders {statement}")
        for table in shop.ACCOUNTS, "ratings":
            self.primary.sql("; ".join(f"ALTER TABLE {name} ADD note text" for name in (table, f"{table}_twin")))
        self.primary.sql("ALTER TABLE purchases ADD channel text")
        self.members = {"channel": "web"}
        self.await_healing(when, began)

    def start_clone(self, when):
        self.back_up()
        self.clone = staging.Clone(self.site)
        self.clone.migrate()
        self.clone_work = shop.Routine(self.site, "clone", 5, self.clone.work)
        self.await_healing(when, time.monotonic())

    def end_clone(self):
        self.clone_work.end()
        self.clone.check_harmless(self.primary)
        self.clone.stop()

    def restore(self, when):
        """The application deletes by mistake, and production goes back to the time before that, on the node that has not taken the backup."""
        node, moment = self.primary, self.primary.value("SELECT now()")
        node.sql(f"DELETE FROM {shop.EVENTS}; DELETE FROM {shop.EVENTS}_twin")
        time.sleep(DURATION / 40)
        self.end_clone()
        node.run("pgbackrest --stanza=shop check")
        with self.spark_job.turn:
            self.standby.stop()
            node.stop()
            node = self.standby
            self.primary, self.standby = node, self.primary
            # Real machines would have the same port and paths.
            address = f"-h 127.0.0.1 -p {node.port} -k {node.dir} -c hba_file={node.data}/pg_hba.conf -c ident_file={node.data}/pg_ident.conf"
            node.run(re.sub("--target='.*?'", f"--target='{moment:%F %T.%f%z}'", node.example("restore.log").replace("-h db1.example", address)))
            wait_until("the recovery has ended", node.is_primary)
            node.start()
            node.await_leadership()
            # The worker flushes while the operator reads the manual, and Spark will need those files.
            is_copied = "SELECT FROM bifang.tables WHERE table_name = 'purchases' AND metadata_location ~ '/_copies/'"
            wait_until("a flush has come before the adoption", lambda: node.sql(is_copied))
            node.sql("SELECT bifang.adopt()")
        began = time.monotonic()
        shop.check_files(node, when)
        check(f"{when}: the deleted rows are back", node.value(f"SELECT min(ts) < '{moment}' FROM {shop.EVENTS}"), True)
        self.back_up()
        shutil.rmtree(self.standby.data)
        self.standby.start()
        self.await_healing(when, began)


def run(site):
    company = Company(site)
    events = {
        "the upgrade": company.upgrade,
        "the migration": company.migrate,
        "the failover": company.kill,
        "the clone": company.start_clone,
        "the restore": company.restore,
    }
    began = time.monotonic()
    company.await_healing("the morning", began)
    company.compare("the morning")
    for n, (when, event) in enumerate([*events.items(), ("the evening", lambda when: company.await_healing(when, time.monotonic()))], 1):
        time.sleep(max(began + DURATION * n / (len(events) + 1) - 60 - time.monotonic(), 0))
        # Between the events, no step may fail.
        errors = [len(routine.errors) for routine in company.routines]
        time.sleep(min(60, DURATION / 20))
        check(f"errors before {when}", [error for routine, n in zip(company.routines, errors, strict=True) for error in routine.errors[n:]], [])
        site.log(when)
        event(when)
        company.compare(when)
    for routine in company.routines:
        routine.end()
        kinds = collections.Counter(re.sub(r"\d+", "N", " ".join(error.split()))[-100:] for error in routine.errors)
        site.tell(f"{routine.name}: {routine.successes} steps, and {len(routine.errors)} that failed")
        site.log(f"{kinds}")
    node = company.primary
    shop.check_files(node, "the end")
    check("the end: alerts", node.sql("SELECT table_name, alert FROM bifang.lag WHERE alert IS NOT NULL"), [])
    check("the end: the consumer's alert", node.sql("SELECT alert FROM bifang.consumers"), [(None,)])
    check("the end: leases", node.sql("SELECT warehouse, state FROM bifang.leases"), [(f"s3://{site.warehouse}", "held")])
    check("the end: slots and publications on the source", company.source.sql(SOURCE_OBJECTS), [(1, 1)])
