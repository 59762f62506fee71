"""The programs around the cluster in a company's day: Kafka, Spark and Superset, and the installations of the extension."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import servers
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from machines import PGBIN, wait_until

TESTS = Path(__file__).parents[1]
STAGE, RELEASE = Path(os.environ["STAGE"]), Path(os.environ["RELEASE"])


class Installation:
    """One machine's copy of PostgreSQL, which has the extension's last release at first."""

    def __init__(self, site, name):
        self.root = site.dir / f"{name}-programs"
        shutil.copytree(STAGE, self.root)
        site.programs[name] = self.root / PGBIN.relative_to(STAGE)
        for script in self.root.rglob("bifang_fdw--*.sql"):
            script.unlink()
        self.install([RELEASE / "bifang_fdw.so", RELEASE / "bifang_fdw.control", RELEASE / "bifang_rest", *RELEASE.glob("sql/bifang_fdw--*.sql")])

    def install(self, files):
        """Replaces files as `make install` does, so a running program keeps the old ones."""
        for file in files:
            (old,) = self.root.rglob("bifang_fdw.control" if file.suffix == ".sql" else file.name)
            old.with_name(file.name).unlink(missing_ok=True)
            shutil.copy(file, old.with_name(file.name))

    def upgrade(self):
        self.install([file for pattern in ("bifang_fdw[.-]*", "bifang_rest") for file in STAGE.rglob(pattern)])


def start(site, name, command, **options):
    (site.dir / name).mkdir(exist_ok=True)
    with open(site.logs / f"{name}.txt", "a") as log:
        process = subprocess.Popen(command, cwd=site.dir / name, **{"stdout": log, "stderr": log} | options)
    site.callback(process.kill)
    return process


class Topic:
    """A Kafka broker with the topic `orders`, and a producer that remembers what the broker has taken."""

    def __init__(self, site):
        self.address, controller = (f"127.0.0.1:{site.port(f'kafka.example:{port}')}" for port in (9092, 9093))
        properties = site.dir / "kafka.properties"
        properties.write_text(
            f"node.id=1\nprocess.roles=broker,controller\nlog.dirs={site.dir}/kafka/logs\ncontroller.quorum.voters=1@{controller}\n"
            f"listeners=PLAINTEXT://{self.address},CONTROLLER://{controller}\nadvertised.listeners=PLAINTEXT://{self.address}\n"
            "controller.listener.names=CONTROLLER\noffsets.topic.replication.factor=1\noffsets.topic.num.partitions=1\nbroker.session.timeout.ms=60000\n"
        )
        java = ["java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", f"{os.environ['KAFKA_JARS']}/*"]
        start(site, "kafka", [*java, "kafka.tools.StorageTool", "format", "-t", "5L6g3nShT-eMCtK--X86sw", "-c", properties]).wait()
        start(site, "kafka", [*java, "kafka.Kafka", properties])
        settings = {"bootstrap.servers": self.address, "enable.metrics.push": False, "log_level": 0}
        admin = AdminClient(settings)
        admin.create_topics([NewTopic("orders", num_partitions=3)], request_timeout=300)["orders"].result()
        self.producer, self.sent = Producer(settings | {"enable.idempotence": True}), []

    def send(self, records):
        for record in records:
            self.producer.produce("orders", json.dumps(record), str(record["id"]))
        wait_until("the broker has taken the records", lambda: self.producer.flush(1) == 0)
        self.sent += records


class Client:
    """A program that answers each statement with a line of JSON. Its errors count as outages."""

    def __init__(self, site, name, command, environment):
        self.name = name
        self.process = start(site, name, command, env=os.environ | environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def run(self, statement):
        print(json.dumps(statement), file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())
        if "error" in answer:
            raise OSError(f"{statement}: {answer['error']}")
        return [tuple(row) for row in answer["rows"]]

    def end(self):
        self.process.communicate()


def start_spark(site, manual):
    """Attaches by the recipe of this manual."""
    catalog = f"http://127.0.0.1:{site.port('rest.example:8181')}"
    environment = {"CATALOG_URI": catalog, "MANUAL": str(manual), "VENDED": "1"}
    return Client(site, "spark", [servers.PEERS / "spark-py/bin/python", TESTS / "rest/engine.py", "spark"], environment)


def start_superset(site, nodes):
    hosts = f"host={','.join('127.0.0.1' for _ in nodes)}&port={','.join(str(node.port) for node in nodes)}"
    uri = f"postgresql://bi:secret@/shop?{hosts}&target_session_attrs=read-write&connect_timeout=3"
    environment = {"PYTHONPATH": str(TESTS / "clients"), "PGPORT": str(nodes[0].port)}
    return Client(site, "superset", [os.environ["SUPERSET_PYTHON"], TESTS / "production/superset_queries.py", uri], environment)
