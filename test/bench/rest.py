"""The cost of fresh loads through bifang_rest. Each case has a server of its own, with the worker and default settings. See rest.sh."""
import base64
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys
import time

from store_server import Store, round_trips

LOADS = int(os.environ.get("LOADS", "3600"))
INTERVAL = float(os.environ.get("INTERVAL", "1"))
WRITE_SECONDS = int(os.environ.get("WRITE_SECONDS", "60"))
TABLES = int(os.environ.get("TABLES", "1000"))
STORES = os.environ.get("STORES", "local s3").split()
WORKLOADS = os.environ.get("WORKLOADS", "inserts upserts").split()
ROWS = 20000
ROWS_OF_COMMIT = 100
LOGIN = {"Authorization": "Basic " + base64.b64encode(b"engine:secret").decode()}
CALIBRATION_TEXT = json.dumps([{f"key {k}": f"value {i}" for k in range(20)} for i in range(200)])
results = []


def server_sh(*args):
    return subprocess.run(["test/tools/server.sh", *args], check=True, capture_output=True, text=True).stdout.strip()


def cpu_seconds(pid):
    """Of a process and of all its children, running or ended."""
    ticks = 0
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = stat.read_text().rpartition(")")[2].split()
            if pid in (int(stat.parent.name), int(fields[1])):
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


class Lake:
    """A server with the table t, and bifang_rest in front of it."""

    def __init__(self, stack, part, store, workload):
        self.label, self.workload, self.commits = f"{store}, {workload}", workload, 0
        name = f"rest_{part}_{store}_{workload}"
        server_sh("start", name, "fresh", "bifang.worker=on", "client_min_messages=warning")
        stack.callback(server_sh, "drop", name)
        self.dir = pathlib.Path(server_sh("path", name))
        self.postmaster = int((self.dir / "data/postmaster.pid").read_text().split()[0])
        self.conninfo = "host={} port={} dbname=postgres".format(*re.search(r"PGHOST='(.*)' PGPORT=(\d+)", server_sh("env", name)).groups())
        self.psql = stack.enter_context(subprocess.Popen(["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", f"{self.conninfo} user=postgres"],
                                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        (self.dir / "data/pg_hba.conf").write_text("local all postgres trust\nlocal all all scram-sha-256\n")
        self.sql("SELECT pg_reload_conf(); CREATE EXTENSION bifang_fdw; CREATE ROLE engine LOGIN PASSWORD 'secret'")
        self.store = self.create_server(store)
        self.create_table()
        self.program, self.port = self.start_program(stack)

    def create_server(self, kind):
        if kind == "local":
            self.sql(f"CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '{self.dir}/lake')")
            return None
        (self.dir / "s3/lake").mkdir(parents=True)
        store = Store(self.dir / "s3", 0.03)
        self.sql(f"CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '{store.url}');"
                 "CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')")
        return store

    def create_table(self):
        key = "OPTIONS (primary_key 'id', on_conflict 'update')" if self.workload == "upserts" else ""
        self.sql(f"""CREATE FOREIGN TABLE t (id bigint, n int, s text, ts timestamptz) SERVER lake {key};
                     GRANT USAGE ON FOREIGN SERVER lake TO engine; GRANT SELECT ON t TO engine;
                     INSERT INTO t SELECT i, 0, md5(i::text), now() FROM generate_series(1, {ROWS}) i; SELECT FROM bifang.flush('t')""")

    def start_program(self, stack):
        log = self.dir / "rest.log"
        program = stack.enter_context(subprocess.Popen(["bifang_rest", "--listen=127.0.0.1:0", self.conninfo],
                                                       stdout=stack.enter_context(log.open("w")), stderr=subprocess.STDOUT))
        stack.callback(program.terminate)
        while not (listening := re.search(r"listening on \S+:(\d+)\n", log.read_text())):
            if program.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.05)
        return program, int(listening[1])

    def sql(self, text):
        print(f"{text};\n\\echo done", file=self.psql.stdin, flush=True)
        lines = []
        while (line := self.psql.stdout.readline()) != "done\n":
            if not line:
                raise RuntimeError(f"{self.label}: psql has ended")
            lines.append(line.strip())
        return "\n".join(lines)

    def commit(self):
        """Upserts replace rows from all over the table."""
        self.commits += 1
        first = ROWS + self.commits * ROWS_OF_COMMIT
        key = f"DISTINCT ON (1) 1 + floor(random() * {ROWS})::bigint" if self.workload == "upserts" else f"{first} + i"
        self.sql(f"INSERT INTO t SELECT {key}, {self.commits}, md5(random()::text), now() FROM generate_series(1, {ROWS_OF_COMMIT}) i")

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=600)

    def load(self, client, table="t"):
        client.request("GET", f"/v1/lake/namespaces/public/tables/{table}", headers=LOGIN)
        answer = client.getresponse()
        body = answer.read()
        if answer.status != http.HTTPStatus.OK:
            raise RuntimeError(f"{self.label}: status {answer.status}: {body.decode()}")
        return body

    def flushes(self):
        return int(self.sql("SELECT count(*) FROM bifang.jobs WHERE table_name = 't' AND kind = 'optimize'"))

    def metadata_bytes(self):
        size = self.sql("SELECT metadata_bytes FROM bifang.tables")
        if not size:
            raise RuntimeError(f"{self.label}: the store has not answered bifang.tables in time")
        return int(size)

    def cpu_seconds(self):
        return cpu_seconds(self.postmaster) + cpu_seconds(self.program.pid)

    def report(self, what, value, target, at_least=False):
        holds = value >= target if at_least else value <= target
        results.append(holds)
        print(f"{'ok    ' if holds else 'FAILED'} {self.label}: {what}: {value:.3g} (target {target})")


def head_summary(body):
    metadata = json.loads(body)["metadata"]
    return next(s["summary"] for s in metadata["snapshots"] if s["snapshot-id"] == metadata["current-snapshot-id"])


def paced(n, seconds=1):
    start = time.monotonic()
    for i in range(n):
        time.sleep(max(0.0, start + i * seconds - time.monotonic()))
        yield i


def load(lake):
    client, seconds, trips = lake.connect(), [], []
    lake.load(client)
    for _ in range(20):
        lake.commit()
        start = time.monotonic()
        lake.load(client)
        seconds.append(time.monotonic() - start)
        if lake.store:
            trips.append(round_trips([r for r in lake.store.take_requests() if r.start >= start]))
    lake.report("seconds from a commit to the load's answer, median", statistics.median(seconds), 1)
    if lake.store:
        lake.report("round trips of that load, median", statistics.median(trips), 4)
        lake.load(client)
        lake.report("requests for an unchanged table", len(lake.store.take_requests()), 0)


def crowd(lake):
    clients = [lake.connect() for _ in range(50)]
    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(lake.load, clients))
        before = lake.flushes()
        lake.commit()
        answers = set(pool.map(lake.load, clients))
    lake.report("flushes for 50 loads at once", lake.flushes() - before, 1)
    lake.report("different answers to them", len(answers), 1)


def write_for(lake, seconds, loads):
    """Returns the transactions per second of four sessions that write one row each time."""
    script = lake.dir / "write.sql"
    script.write_text(f"\\set id random(1, {ROWS})\nINSERT INTO t VALUES (:id, 1, 'written', now());\n")
    client = lake.connect()
    with subprocess.Popen(["pgbench", "-n", "-M", "prepared", "-c", "4", "-T", str(seconds), "-f", script, f"{lake.conninfo} user=postgres"],
                          stdout=subprocess.PIPE, text=True) as pgbench:
        for _ in paced(seconds if loads else 0):
            lake.load(client)
        rate = float(re.search(r"tps = ([\d.]+)", pgbench.stdout.read())[1])
    lake.load(client)
    return rate


def writers(lake):
    rates = {False: 0.0, True: 0.0}
    for loads in (False, True, True, False):
        rates[loads] += write_for(lake, WRITE_SECONDS // 2, loads) / 2
    lake.report(f"writers' rate beside loads, to {rates[False]:.0f} a second alone", rates[True] / rates[False], 0.8, at_least=True)


def memory(lake):
    def load_some(first):
        client = lake.connect()
        for i in range(first, first + TABLES // 10):
            lake.load(client, f"t{i % TABLES}")

    for i in range(TABLES):
        lake.sql(f"CREATE FOREIGN TABLE t{i} (id int) SERVER lake; GRANT SELECT ON t{i} TO engine; INSERT INTO t{i} VALUES (1)")
    with concurrent.futures.ThreadPoolExecutor(100) as pool:
        list(pool.map(load_some, [i * TABLES // 100 for i in range(100)]))
    peak_kb = int(re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{lake.program.pid}/status").read_text())[1])
    lake.report(f"MB of the program with 100 clients and {TABLES} tables", peak_kb / 1000, 100)


def calibration_seconds():
    """The CPU time of fixed work. On a shared machine it changes with the other load, and all CPU times with it."""
    start = time.thread_time()
    json.loads(CALIBRATION_TEXT)
    return time.thread_time() - start


def hour(lake):
    """The CPU time is that of the program and of the whole server, with the commits and the worker's jobs."""
    client, hundreds, calibrations, files, metadata_mb = lake.connect(), [], [], 0, 0.0
    lake.load(client)
    before = lake.cpu_seconds()
    for i in paced(LOADS // 100 * 100, INTERVAL):
        lake.commit()
        body = lake.load(client)
        calibrations.append(calibration_seconds())
        if i % 10 == 0:
            files = max(files, int(head_summary(body)["total-data-files"]))
        if (i + 1) % 100 == 0:
            hundreds.append(lake.cpu_seconds() - before)
            metadata_mb = lake.metadata_bytes() / 1e6
            print(f"       {lake.label}: {i + 1} loads, {hundreds[-1] * 10:.0f} ms of CPU time each, "
                  f"calibration {statistics.mean(calibrations[-100:]) * 1000:.2f} ms, an answer of {len(body) // 1000} kB, "
                  f"{metadata_mb:.0f} MB of metadata, at most {files} data files")
            before = lake.cpu_seconds()
    print(f"       {lake.label}: CPU time of fixed work, last hundred to first: {sum(calibrations[-100:]) / sum(calibrations[:100]):.2f}")
    lake.report("CPU time of the last hundred commits and loads, to the first hundred", hundreds[-1] / hundreds[0], 1.5)
    lake.report("kB of metadata for each load", metadata_mb * 10 / len(hundreds), 150)
    lake.report("data files at most", files, 200)


def run(part, store, workload):
    with contextlib.ExitStack() as stack:
        try:
            part(Lake(stack, part.__name__, store, workload))
        except RuntimeError as error:
            results.append(False)
            print(f"FAILED {error}")


def main():
    parts = {part.__name__: part for part in (load, crowd, writers, memory, hour)}
    for part in (parts[name] for name in sys.argv[1:]):
        cases = [(store, workload) for store in STORES for workload in (WORKLOADS[:1] if part in (crowd, memory) else WORKLOADS)]
        # The hours are mostly idle, so they run side by side.
        with concurrent.futures.ThreadPoolExecutor(len(cases) if part is hour else 1) as pool:
            for done in [pool.submit(run, part, *case) for case in cases]:
                done.result()
    print(f"{sum(results)} passed, {len(results) - sum(results)} failed, 0 skipped")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
