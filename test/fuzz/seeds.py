#!/usr/bin/env python3
"""Gives libFuzzer the seeds that are not files of test/fuzz/seeds:  seeds.py TARGET DIRECTORY

Those are the files that FROM_DATA and FROM_CORPUS name, and, with $BIFANG_CORPUS, the stores of real
brokers, packed as the target takes its input apart: see the head of its file.
"""
import hashlib
import os
import struct
import sys
from pathlib import Path

TEST = Path(__file__).resolve().parent.parent
CORPUS = os.environ.get("BIFANG_CORPUS")
LOG_BYTES = 12000  # longer inputs make fewer runs and reach no other code


def head(path, n):
    return path.read_bytes()[:n] if path.exists() else b""


def taken(*numbers):
    """What fuzz_take() gives these (value, bytes) for, in this order."""
    return b"".join(value.to_bytes(size, "big") for value, size in numbers)[::-1]


def named(target):
    for name, root in (("FROM_DATA", TEST / "data"), ("FROM_CORPUS", CORPUS)):
        patterns = TEST / "fuzz/seeds" / target / name
        if root and patterns.exists():
            for pattern in patterns.read_text().split():
                yield from (p.read_bytes() for p in Path(root).glob(pattern) if p.is_file() and p.stat().st_size <= 256 << 10)


def legacy(logs):
    return (head(p, LOG_BYTES) for p in logs.glob("kafka-2.8/stopped/*/*.log"))


def batch(logs):
    return (head(p, LOG_BYTES) for p in logs.glob("kafka-4.1/stopped/*/*.log"))


def segment(logs):
    for log in logs.glob("kafka-*/*/*/00000000000000000000.log"):
        beside = [head(log.with_suffix(s), 480) for s in (".index", ".timeindex", ".txnindex", ".snapshot")]
        yield b"".join(beside) + head(log, LOG_BYTES) + taken((1, 1), *((len(b), 2) for b in beside), (0, 6), (1, 2))


def rocketmq(logs):
    """A window of the commit log each, with the first files of a topic's queues and of the key index."""
    for store in logs.glob("rocketmq-*/stopped"):
        beside = [*store.glob("consumequeue/orders/*/00000000000000000000"), *sorted(store.glob("index/*"))[:1]]
        rest = [(str(p.relative_to(store)), head(p, 2000 if "queue" in str(p) else 65535)) for p in beside]
        for log in store.glob("commitlog/*"):
            data, at, seen = log.read_bytes(), 0, set()
            while at + 8 <= len(data) and (size := struct.unpack_from(">i", data, at)[0]) > 0:
                # Magic, flags of the system, and the order of size tell kinds of messages apart.
                kind = data[at + 4:at + 8], data[at + 36:at + 40], size.bit_length()
                if kind not in seen:
                    seen.add(kind)
                    files = [(f"commitlog/{int(log.name) + at:020}", whole_messages(data, at))]
                    files += rest if int(log.name) + at == 0 else []
                    yield b"".join(name.encode() + b"\0" + struct.pack(">H", len(b)) + b for name, b in files)
                at += size


def whole_messages(data, start):
    end = start
    while end + 4 <= len(data) and 0 < (size := struct.unpack_from(">i", data, end)[0]) <= start + LOG_BYTES - end:
        end += size
    return data[start:end] + bytes(64)


def pulsar(logs):
    for log in logs.glob("pulsar-*/*/bookie/*.log"):
        yield head(log, LOG_BYTES) + taken((1, 1), (0, 2))
    for index in logs.glob("pulsar-*/*/offload/**/*index"):
        in_map_file = index.name == "index"
        data = index.with_name("data" if in_map_file else index.name.removesuffix("-index")).read_bytes()
        parts = (data, index.read_bytes()) if in_map_file else (index.read_bytes(), data)
        yield b"".join(parts) + taken((0, 1), (index.stat().st_size, 2))


def main(target, directory):
    packer = {f.__name__: f for f in (batch, legacy, pulsar, rocketmq, segment)}.get(target)
    for seed in [*named(target), *(packer(Path(CORPUS) / "logs") if packer and CORPUS else ())]:
        Path(directory, hashlib.sha1(seed).hexdigest()).write_bytes(seed)


main(*sys.argv[1:])
