"""The machines of the manual's page on high availability, as directories and loopback ports of this one."""

import contextlib
import os
import pwd
import random
import re
import select
import shutil
import signal
import socket
import subprocess
import sysconfig
import time
from pathlib import Path

import psycopg2
import servers
from psycopg2.extensions import POLL_OK, POLL_READ

PGBIN, TOOLS, LOGS = (Path(os.environ[name]) for name in ("PGBIN", "TOOLS", "LOGS"))
SEED = int(os.environ.get("BIFANG_SEED") or random.randrange(1_000_000))
USER = pwd.getpwnam(os.environ["SERVER_USER"])
AS_USER = {"user": USER.pw_uid, "group": USER.pw_gid, "extra_groups": []} if os.getuid() == 0 else {}
PAGE = (Path(__file__).parents[2] / "docs/high-availability.md").read_text()
# The limit of a wait, which is there for a step that hangs.
PATIENCE_SECONDS = 300
# The errors of a server, a store or a program that is down.
OUTAGES = (psycopg2.Error, OSError)


def wait_until(what, attempt):
    """Repeats `attempt` until it returns a true value, and returns that."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        try:
            if last := attempt():
                return last
        except OUTAGES as error:
            last = error
        if time.monotonic() > deadline:
            raise RuntimeError(f"waited in vain until {what}: {last}")
        time.sleep(0.5)


def send(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def freeze_tree(pid):
    """Stops a process and then its descendants, so that none can start another. Returns their ids."""
    send([pid], signal.SIGSTOP)
    children = subprocess.run(["ps", "-o", "pid=", "--ppid", str(pid)], capture_output=True, text=True).stdout.split()
    return [pid] + [descendant for child in children for descendant in freeze_tree(int(child))]


class Site(contextlib.ExitStack):
    """The machines of one part, and their warehouse. Leaving it ends their processes."""

    def __init__(self, name, store):
        super().__init__()
        self.name, self.store, self.ports = name, store, {}
        # The directory of programs of each machine that has an installation of its own.
        self.programs = {}
        self.dir, self.logs, self.warehouse = servers.WORK / name, LOGS / name, f"lake/{name}"
        self.s3 = servers.s3_client(store.endpoint)
        self.dice = random.Random(f"{SEED} {name}")
        shutil.rmtree(self.logs, ignore_errors=True)
        self.logs.mkdir()
        self.dir.mkdir()
        shutil.chown(self.dir, USER.pw_uid, USER.pw_gid)

    def port(self, address):
        """The port that stands for an address of the manual. No outgoing connection takes one so low while its server is down."""
        while address not in self.ports:
            port = random.randrange(10000, 20000)
            with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
                if port not in self.ports.values():
                    self.ports[address] = port
        return self.ports[address]

    def log(self, text):
        with open(self.logs / "steps.txt", "a") as file:
            print(time.strftime("%H:%M:%S"), text.strip(), file=file)

    def tell(self, text):
        self.log(text)
        print(f"{self.name}: {text}", flush=True)

    def log_lines(self, pattern):
        return [line for log in self.logs.glob("*.log") for line in log.read_text(errors="replace").splitlines() if re.search(pattern, line)]

    def objects(self):
        """The size and time of each object in the warehouse."""
        found = self.s3.get_file_info(servers.fs.FileSelector(self.warehouse, recursive=True))
        return {info.path: (info.size, info.mtime) for info in found if info.is_file}


class Machine:
    """A directory in which the server's user runs commands, and one lasting process."""

    def __init__(self, site, name, pgbin=None):
        self.site, self.name, self.pgbin, self.process = site, name, pgbin or site.programs.get(name, PGBIN), None
        self.dir, self.log = site.dir / name, site.logs / f"{name}.log"
        self.dir.mkdir()
        shutil.chown(self.dir, USER.pw_uid, USER.pw_gid)
        # Only the variables that keep programs away from clouds are passed on. Others could name a real cluster.
        self.environment = {key: value for key, value in os.environ.items() if re.match("AWS_EC2_|AZURE_.*_HOST|GCE_", key)} | {
            "HOME": str(self.dir),
            "LC_ALL": "C.UTF-8",
            "PATH": f"{self.pgbin}:{TOOLS}/usr/bin:/usr/bin:/bin",
            "PYTHONPATH": f"{TOOLS}/usr/lib/python3/dist-packages",
            "LD_LIBRARY_PATH": f"{TOOLS}/usr/lib/{sysconfig.get_config_var('MULTIARCH')}",
        }
        site.callback(self.kill)

    def example(self, words, own_name=None):
        """The manual's only code block with these words, with this machine's addresses and paths. `own_name` is its name there."""
        (text,) = (block for block in re.findall(r"^ *```\w+\n(.*?)^ *```$", PAGE, re.M | re.S) if words in block)
        replacements = ({own_name: self.name} if own_name else {}) | {
            "http://minio.example:9000": self.site.store.endpoint,
            "s3://lake/shop": f"s3://{self.site.warehouse}",
            "key_id 'key'": f"key_id '{servers.KEY}'",
            "access_key 'secret'": f"access_key '{servers.SECRET}'",
            "/usr/lib/postgresql/15/bin": self.pgbin,
            "/var/lib/postgresql": self.dir,
            "/mnt/backup": self.site.dir / "backup",
            "127.0.0.1:8181": "rest.example:8181",
            "all all peer": "all all trust",  # the server's user can have any name
        }
        for old, new in replacements.items():
            text = text.replace(old, str(new))
        return re.sub(r"\w+\.example:\d+", lambda found: f"127.0.0.1:{self.site.port(found[0])}", text)

    def write(self, name, text):
        (self.dir / name).write_text(text)
        shutil.chown(self.dir / name, USER.pw_uid, USER.pw_gid)

    def shell(self, script, output):
        self.site.log(f"{self.name}$ {script}")
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": subprocess.STDOUT}
        return subprocess.Popen(["bash", "-ec", script], cwd=self.dir, env=self.environment, text=True, **streams, **AS_USER)

    def run(self, script):
        """Returns the output of commands, which must succeed."""
        process = self.shell(script, subprocess.PIPE)
        try:
            output, _ = process.communicate(timeout=PATIENCE_SECONDS)
        finally:
            process.kill()
        self.site.log(output)
        if process.returncode != 0:
            raise RuntimeError(f"{script.split()[0]} failed on {self.name}: {output[-600:]}")
        return output

    def spawn(self, command):
        with open(self.log, "a") as log:
            self.process = self.shell(f"exec {command}", log)

    def freeze(self):
        """Stops all processes of the machine, and returns their ids."""
        return freeze_tree(self.process.pid) if self.process and self.process.poll() is None else []

    def kill(self):
        send(self.freeze(), signal.SIGKILL)
        if self.process:
            self.process.wait()

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        self.process.wait(PATIENCE_SECONDS)


class Server(Machine):
    """A machine with PostgreSQL and pgBackRest."""

    def __init__(self, site, name, pgbin=None):
        super().__init__(site, name, pgbin)
        self.data, self.port, self.is_frozen = self.dir / "data", site.port(f"{name}.example:5432"), False
        # No test cuts the power. With mmap, a killed server leaves nothing in /dev/shm.
        self.settings = {
            "unix_socket_directories": str(self.dir),
            "fsync": "off",
            "jit": "off",
            "shared_buffers": "32MB",
            "dynamic_shared_memory_type": "mmap",
        }
        self.environment |= {"PGHOST": str(self.dir), "PGPORT": str(self.port), "PGUSER": "postgres", "PGBACKREST_CONFIG": f"{self.dir}/pgbackrest.conf"}
        paths = "".join(f"{option}-path={self.dir}\n" for option in ("pg1-socket", "lock", "log", "spool"))
        self.write("pgbackrest.conf", f"{self.example('[global]')}pg1-port={self.port}\n{paths}")

    def initdb(self):
        self.write("password", "secret")
        self.run("initdb -D data -U postgres --pwfile password --auth-local trust --auth-host scram-sha-256 -E UTF8 --data-checksums --no-sync")
        self.write("data/postgresql.auto.conf", "shared_preload_libraries = bifang_fdw\nwal_level = logical\n")

    def start(self):
        options = " ".join(f"-c {name}={value}" for name, value in self.settings.items())
        self.spawn(f"postgres -D {self.data} -h 127.0.0.1 -p {self.port} {options}")
        wait_until(f"{self.name} takes writes", lambda: self.process.poll() is not None or self.is_primary())

    def is_primary(self):
        return not self.value("SELECT pg_is_in_recovery()", "postgres")

    def await_answer(self, connection):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (state := connection.poll()) != POLL_OK:
            wanted = ([connection], []) if state == POLL_READ else ([], [connection])
            while not any(select.select(*wanted, [], 1)):
                if self.is_frozen or time.monotonic() > deadline:
                    raise TimeoutError(f"{self.name} does not answer")

    def sql(self, statements, database="shop"):
        """Runs the statements as one transaction, and returns the rows of the last."""
        with contextlib.closing(psycopg2.connect(host=str(self.dir), port=self.port, user="postgres", dbname=database, async_=True)) as connection:
            self.await_answer(connection)
            cursor = connection.cursor()
            cursor.execute(statements)
            self.await_answer(connection)
            return [] if cursor.description is None else cursor.fetchall()

    def value(self, query, database="shop"):
        return self.sql(query, database)[0][0]

    def configure(self, name, value):
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'")
        self.sql("SELECT pg_reload_conf()")
