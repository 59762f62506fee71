"""Real stores for run.sh. Each listens on loopback only, with updates and telemetry switched off, and has the bucket "lake"."""
import base64
import contextlib
import dataclasses
import email.utils
import hashlib
import hmac
import json
import os
import socket
import subprocess
import time
import urllib.parse
import urllib.request
from pathlib import Path

from pyarrow import fs

PEERS, WORK = Path(os.environ["PEERS"]), Path(os.environ["WORK"])
KEY, SECRET, REGION = "bifang", "bifang-secret", "eu-west-3"
AZURE_KEY = b"secret"
START_SECONDS = 300


@dataclasses.dataclass
class Store:
    prefix: str
    endpoint: str
    server_options: dict
    logins: list  # options of user mappings


def free_ports(n):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(n)]


@contextlib.contextmanager
def running(name, command, ready, **environment):
    """Runs a server in a directory of its own, and yields what `ready` gives once that raises no error."""
    (WORK / name).mkdir(exist_ok=True)
    with open(WORK / f"{name}.log", "w") as log:
        process = subprocess.Popen(command, cwd=WORK / name, stdout=log, stderr=log, env=os.environ | environment)
    try:
        deadline = time.monotonic() + START_SECONDS
        while True:
            try:
                answer = ready()
                break
            except OSError as error:
                if process.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"{name} does not start; see {WORK / name}.log") from error
                time.sleep(0.3)
        yield answer
    finally:
        process.kill()
        process.wait()


def request(url, method="GET", headers=None):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(urllib.request.Request(url, method=method, headers=headers or {}), timeout=60) as answer:
        return answer.read()


def s3_client(endpoint):
    return fs.S3FileSystem(access_key=KEY, secret_key=SECRET, region=REGION, endpoint_override=endpoint, allow_bucket_creation=True)


def s3_store(port):
    """The server's options name no region, so it has to be discovered."""
    endpoint = f"http://127.0.0.1:{port}"
    socket.create_connection(("127.0.0.1", port)).close()
    s3_client(endpoint).create_dir("lake")
    return Store("s3://lake", endpoint, {"s3_endpoint": endpoint}, [{"s3_access_key_id": KEY, "s3_secret_access_key": SECRET}])


def minio():
    (port,) = free_ports(1)
    return running("minio", [PEERS / "stores/bin/minio", "server", "data", "--address", f"127.0.0.1:{port}"], lambda: s3_store(port),
                   MINIO_UPDATE="off", MINIO_BROWSER="off", MINIO_CALLHOME_ENABLE="off", MINIO_SITE_REGION=REGION,
                   MINIO_ROOT_USER=KEY, MINIO_ROOT_PASSWORD=SECRET)


def seaweedfs():
    names = [f"{part}.port{grpc}" for part in ("master", "volume", "filer", "s3") for grpc in ("", ".grpc")]
    ports = dict(zip(names, free_ports(len(names)), strict=True))
    identity = {"name": KEY, "credentials": [{"accessKey": KEY, "secretKey": SECRET}], "actions": ["Admin", "Read", "Write", "List"]}
    (WORK / "keys.json").write_text(json.dumps({"identities": [identity]}))
    command = [PEERS / "stores/bin/weed", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-filer", "-s3",
               "-s3.port.iceberg=0", f"-s3.config={WORK}/keys.json", "-master.volumeSizeLimitMB=256", "-volume.max=100",
               "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock", *(f"-{name}={port}" for name, port in ports.items())]
    return running("seaweedfs", command, lambda: s3_store(ports["s3.port"]))


def azure_signature(text):
    return base64.b64encode(hmac.digest(AZURE_KEY, text.encode(), hashlib.sha256)).decode()


def azure_store(port):
    endpoint = f"http://127.0.0.1:{port}/account"
    fields = {"sp": "rwdlac", "ss": "b", "srt": "sco", "se": "2999-01-01T00:00:00Z", "sv": "2019-12-12"}
    fields["sig"] = azure_signature("account\n{sp}\n{ss}\n{srt}\n\n{se}\n\n\n{sv}\n".format(**fields))
    sas = urllib.parse.urlencode(fields)
    request(f"{endpoint}/lake?restype=container&{sas}", "PUT", {"x-ms-date": email.utils.formatdate(usegmt=True)})
    return Store("abfss://lake@account.dfs.core.windows.net", endpoint, {"azure_endpoint": endpoint},
                 [{"azure_account_key": base64.b64encode(AZURE_KEY).decode()}, {"azure_sas_token": sas}])


def azurite():
    (port,) = free_ports(1)
    command = [PEERS / "azurite/node_modules/.bin/azurite-blob", "--blobHost", "127.0.0.1", "--blobPort", str(port), "--silent",
               "--inMemoryPersistence", "--disableTelemetry", "--skipApiVersionCheck"]
    return running("azurite", command, lambda: azure_store(port), AZURITE_ACCOUNTS=f"account:{base64.b64encode(AZURE_KEY).decode()}")


def hdfs_store():
    namenodes = (WORK / "hdfs/namenodes").read_text()
    if not namenodes.endswith("\n"):
        raise OSError("the file is incomplete")
    return Store("hdfs://cluster", namenodes.strip(), {"hdfs_namenodes": namenodes.strip()}, [{"hdfs_user": "lake"}])


def hdfs():
    jars = f"{PEERS}/hdfs/jars/*"
    subprocess.run(["javac", "-proc:none", "-cp", jars, "-d", WORK / "classes", Path(__file__).with_name("MiniCluster.java")], check=True)
    return running("hdfs", ["java", "-XX:TieredStopAtLevel=1", "-Xmx1g", "-cp", f"{jars}:{WORK}/classes", "MiniCluster"], hdfs_store)


def gcs_store(port):
    endpoint = f"http://127.0.0.1:{port}"
    request(f"{endpoint}/storage/v1/b/lake")
    return Store("gs://lake", endpoint, {"gcs_endpoint": endpoint}, [{"gcs_token": "any"}])


def gcs(data):
    """It takes no uploads through the XML API, so it serves the files below `data`/lake."""
    (port,) = free_ports(1)
    command = [PEERS / "gcs/fake-gcs-server", "-host", "127.0.0.1", "-port", str(port), "-scheme", "http", "-backend", "memory",
               "-public-host", f"127.0.0.1:{port}", "-data", data, "-log-level", "error"]
    return running("gcs", command, lambda: gcs_store(port))
