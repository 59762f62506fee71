"""The manual's cluster: etcd, nodes under Patroni, and bifang_rest in front of them."""

import base64
import contextlib
import json
import signal
import urllib.request
from pathlib import Path

import servers
from machines import Machine, Server, freeze_tree, send, wait_until
from pyiceberg.table import StaticTable


def request(port, path, body=None, headers=None, timeout=120):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    data = None if body is None else json.dumps(body).encode()
    with direct.open(urllib.request.Request(f"http://127.0.0.1:{port}{path}", data, headers or {}), timeout=timeout) as answer:
        return answer.read()


def start_etcd(site):
    port = site.port("etcd.example:2379")
    client, peer = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{site.port('etcd.example:2380')}"
    Machine(site, "etcd").spawn(
        f"etcd --data-dir data --listen-client-urls {client} --advertise-client-urls {client} "
        f"--listen-peer-urls {peer} --initial-advertise-peer-urls {peer} --initial-cluster default={peer}"
    )
    wait_until("etcd answers", lambda: request(port, "/health"))


class Node(Server):
    """A server under Patroni, which merges the files *.yml of the machine's directory."""

    def __init__(self, site, name):
        super().__init__(site, name)
        self.frozen = []
        for_tests = {
            "watchdog": {"mode": "off"},  # a frozen node would reset the real machine
            "bootstrap": {"dcs": {"maximum_lag_on_failover": 2**30}},  # a standby is made to lag
            "postgresql": {"parameters": self.settings, "basebackup": [{"checkpoint": "fast"}, "no-sync"]},
        }
        self.write("1-manual.yml", self.example("scope: shop", own_name="db1"))
        self.write("3-tests.yml", json.dumps(for_tests))

    def start(self):
        self.is_frozen = False
        self.spawn(f"patroni {self.dir}")

    def patroni(self, path, body=None):
        return request(self.site.port(f"{self.name}.example:8008"), path, body)

    def await_leadership(self):
        wait_until(f"{self.name} is the leader", lambda: self.patroni("/primary") and self.is_primary())

    def freeze(self):
        """Patroni detaches the postmaster. Its file can outlast it, so the process must also name the data directory."""
        self.is_frozen, self.frozen = True, super().freeze()
        with contextlib.suppress(OSError, IndexError):
            pid = int((self.data / "postmaster.pid").read_text().split()[0])
            if str(self.data) in Path(f"/proc/{pid}/cmdline").read_text():
                self.frozen += freeze_tree(pid)
        return self.frozen

    def wake(self):
        """PostgreSQL goes on as a primary, until a new Patroni demotes it. A woken Patroni 3.0 can overwrite its successor's leader key."""
        self.process.kill()
        self.process.wait()
        send(self.frozen, signal.SIGCONT)
        self.is_frozen = False
        self.start()


class Rest(Machine):
    """bifang_rest, and an engine that loads tables through it."""

    def __init__(self, site):
        super().__init__(site, "rest")
        self.start()

    def start(self):
        self.spawn(self.example("bifang_rest --listen"))
        self.prefix = wait_until("bifang_rest answers", lambda: self.get("config?warehouse=lake"))["overrides"]["prefix"]

    def get(self, path):
        login = {"Authorization": f"Basic {base64.b64encode(b'engine:secret').decode()}"}
        return json.loads(request(self.site.port("rest.example:8181"), f"/v1/{path}", headers=login))

    def load(self, table):
        namespace, name = table.split(".")
        return self.get(f"{self.prefix}/namespaces/{namespace}/tables/{name}")["metadata-location"]

    def rows(self, table):
        """The columns id and v, as PyIceberg reads them."""
        store = {"s3.endpoint": self.site.store.endpoint, "s3.region": servers.REGION, "s3.access-key-id": servers.KEY, "s3.secret-access-key": servers.SECRET}
        found = StaticTable.from_metadata(self.load(table), store).scan(selected_fields=("id", "v")).to_arrow()
        return sorted((row["id"], row["v"]) for row in found.to_pylist())


def start_primary(site):
    start_etcd(site)
    node = Node(site, "db1")
    node.start()
    node.await_leadership()
    return node
