#!/usr/bin/env python3
"""Writes made/: partition 1 of topic t/ns/"hard one" in ledgers 9, 10 and 30, partition 0 in ledger 20.

Each of objects, records, blocks, plain and bookie has all of it; rows.txt is what a consumer gets.
"""
import os
import shutil
import struct
import zlib

MADE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "made")
T0 = 1700000000000
NONE, LZ4, ZLIB, ZSTD, SNAPPY = range(5)


def varint(n):
    n &= 2**64 - 1
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)


def proto(*fields):
    out = b""
    for number, v in fields:
        v = v.encode() if isinstance(v, str) else v
        out += varint(number << 3) + varint(v) if isinstance(v, int) else \
            varint(number << 3 | 2) + varint(len(v)) + v
    return out


def sized(b):
    return struct.pack(">I", len(b)) + b


def crc32c(b):
    crc = 0xffffffff
    for byte in b:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def compress(codec, b, ended=False):
    """Of less than 60 bytes; only zlib makes them fewer."""
    if codec == ZLIB:
        z = zlib.compressobj()
        return z.compress(b) + z.flush(zlib.Z_FINISH if ended else zlib.Z_SYNC_FLUSH)
    return {NONE: b,
            LZ4: bytes([min(len(b), 15) << 4] + [len(b) - 15] * (len(b) >= 15)) + b,
            ZSTD: b"\x28\xb5\x2f\xfd\x20" + bytes([len(b)]) + struct.pack("<I", len(b) << 3 | 1)[:3] + b,
            SNAPPY: bytes([len(b)] + [len(b) - 1 << 2] * (len(b) > 0)) + b}[codec]


def entry(payload, *fields, index=None, checksum=True, time=T0):
    body = sized(proto((1, "p"), (2, 7), (3, time), *fields)) + payload
    return (b"\x0e\x02" + sized(proto((1, T0 + 1), (2, index))) if index is not None else b"") + \
        (b"\x0e\x01" + struct.pack(">I", crc32c(body)) if checksum else b"") + body


def message(value, *fields, codec=NONE, ended=False, **more):
    return entry(compress(codec, value, ended), (8, codec), (9, len(value)), *fields, **more)


def single(value, *fields):
    return sized(proto((3, len(value)), *fields)) + value


def chunk(uuid, number, of, part, *fields, **more):
    return entry(part, (26, uuid), (27, of), (29, number), *fields, **more)


def txn(n):
    return (22, n), (23, 1)


def marker(kind, *fields):
    return entry(b"", (20, kind), *fields)


OUT = single(b"", (4, 1))
PACKED = compress(ZLIB, b"in three chunks")
# Each entry with its rows: (batch index, key, value, broker index, properties).
LEDGERS = {9: [
    (chunk("cut", 1, 2, b"its beginning is gone"), []),
    (message(b"one", (6, "k"), (4, proto((1, "a"), (2, "\"b"))), (5, "east"), (12, T0 - 5),
             (19, T0 + 9), (99, "unknown"), index=0), [(-1, "k", "one", 0, '{"a":"\\"b"}')]),
    (message(b"", (25, 1), (6, "k"), (30, 1), codec=LZ4), [(-1, None, None)]),
    (message(single(b"a", (2, "x"), (1, proto((1, "n"), (2, "1")))) + single(b"", (9, 1)) + OUT + single(b""),
             (11, 4), (6, "first"), (4, proto((1, "of"), (2, "batch"))), codec=SNAPPY, index=5),
     [(0, "x", "a", 2, '{"n":"1"}'), (1, None, None, 3), (3, None, "", 5)]),
    (message(b"committed later", *txn(1), codec=ZSTD), [(-1, None, "committed later")]),
    (message(b"aborted later", *txn(2)), []),
    (marker(10), []),
    (chunk("A", 0, 3, PACKED[:5], (8, ZLIB), (9, 15)), []),
    (chunk("B", 0, 2, b"given up "), []),
    (chunk("A", 1, 3, PACKED[5:9], (8, ZLIB), (9, 15)), []),
], 10: [
    (chunk("A", 1, 3, PACKED[5:9], (8, ZLIB), (9, 15)), []),
    (chunk("B", 0, 2, b"begun "), []),
    (message(b"open", *txn(3)), []),
    (message(b"ended", codec=ZLIB, ended=True), [(-1, None, "ended")]),
    (chunk("A", 2, 3, PACKED[9:], (8, ZLIB), (9, 15), (28, len(PACKED))), [(-1, None, "in three chunks")]),
    (chunk("A", 2, 3, PACKED[9:], (8, ZLIB), (9, 15), (28, len(PACKED))), []),
    (marker(22, *txn(2)), []),
    (chunk("C", 0, 3, b"a hole"), []),
    (chunk("C", 2, 3, b"follows"), []),
], 20: [
    (chunk("B", 0, 2, b"another ", time=T0 + 2), []),
    (chunk("B", 1, 2, b"partition", time=T0 + 2), [(-1, None, "another partition")]),
    (message(b"old client", checksum=False), [(-1, None, "old client")]),
], 30: [
    (chunk("B", 1, 2, b"anew"), [(-1, None, "begun anew")]),
    (marker(21, *txn(1)), []),
    (message(b"too late", *txn(1)), []),
    (message(single(b"kept") + single(b"too"), (11, 5), (31, 1), (31, 4)), [(1, None, "kept"), (4, None, "too")]),
    (message(OUT + single(b"stub"), (11, 2), (31, b"\x01"), codec=ZLIB), [(1, None, "stub")]),
    (message(single(b"alone"), (11, 1), codec=LZ4), [(0, None, "alone")]),
]}


def write(path, b):
    os.makedirs(os.path.dirname(f"{MADE}/{path}"), exist_ok=True)
    with open(f"{MADE}/{path}", "wb") as f:
        f.write(b)


def uuid(n):
    return f"{n:08x}-0000-4000-8000-000000000000"


def metadata(ledger, entries, topic=None):
    topic = topic or f"hard+on%65-partition-{int(ledger != 20)}"
    return proto((1, 1), (2, 1), (3, sum(map(len, entries))), (4, len(entries) - 1), (5, 3),
                 (11, proto((1, "pulsar/managed-ledger"), (2, "t/ns/persistent/" + topic))))


def objects(path, ledger, entries, topic=None, room=150):
    blocks = []
    for i, e in enumerate(entries):
        record = struct.pack(">Iq", len(e), i) + e
        if not blocks or len(blocks[-1][1]) + len(record) > room:
            blocks.append([i, b""])
        blocks[-1][1] += record
    data = pointers = b""
    for part, (first, b) in enumerate(blocks, 1):
        b = b if part == len(blocks) else (b + b"\xfe\xdc\xde\xad" * room)[:room]
        pointers += struct.pack(">qiq", first, part, len(data))
        data += struct.pack(">Iqqq", 0xfbdbabcb, 128, 128 + len(b), first).ljust(128, b"\0") + b
    m = metadata(ledger, entries, topic)
    write(path, data)
    write(path + "-index", struct.pack(">IIqqII", 0xde47de47, 32 + len(m) + len(pointers), len(data), 128,
                                       len(blocks), len(m)) + m + pointers)


def vint(n):
    return bytes([n]) if n < 128 else b"\x8e" + struct.pack(">H", n)


def sequence(value_class, how, pairs):
    """The bytes, and where each pair is found."""
    def text(name):
        return vint(len(name) + 21) + b"org.apache.hadoop.io." + name.encode()
    sync = bytes(range(16))
    out = b"SEQ\6" + text("LongWritable") + text(value_class) + bytes([how != "plain", how == "blocks"]) + \
        (text("compress.DefaultCodec") if how != "plain" else b"") + bytes(4) + sync
    places = []
    for at in range(0, len(pairs), 4):
        some = [(struct.pack(">q", k), v) for k, v in pairs[at:at + 4]]
        if how == "blocks":
            places += [len(out)] * len(some)
            out += b"\xff" * 4 + sync + vint(len(some))
            for part in ([vint(8) for _ in some], [k for k, _ in some], [vint(len(v)) for _, v in some],
                         [v for _, v in some]):
                packed = zlib.compress(b"".join(part))
                out += vint(len(packed)) + packed
            continue
        for i, (k, v) in enumerate(some):
            v = v if how == "plain" else zlib.compress(v)
            places.append(len(out))
            out += (b"\xff" * 4 + sync) * (i == 3) + struct.pack(">II", 8 + len(v), 8) + k + v
    return out, places


def map_file(path, how, ledger, entries, finished=True):
    pairs = list(enumerate(map(sized, [metadata(ledger, entries)] + entries), -1))
    data, places = sequence("BytesWritable", how, pairs if finished else pairs[:3])
    pointers = [(i - 1, struct.pack(">q", p)) for i, p in enumerate(places) if i % 3 == 0 and finished]
    write(path + "/data", data)
    write(path + "/index", sequence("LongWritable", "blocks", pointers)[0])


def record(ledger, i, e):
    ids = struct.pack(">qqqq", ledger, i, i - 1, 0)
    digest = struct.pack(">q", zlib.crc32(ids + e)) if ledger == 10 else struct.pack(">I", crc32c(ids + e))
    return sized(ids + digest + e)


def entry_log(records, closed, padded=False):
    b = b"".join(record(*r) for r in records)
    b = b"\xf0" * 3072 * padded + b
    ledgers = sorted({r[0] for r in records})
    ledger_map = sized(struct.pack(">qqi", -1, -2, len(ledgers)) + b"".join(
        struct.pack(">qq", l, sum(len(record(*r)) for r in records if r[0] == l)) for l in ledgers))
    header = b"BKLO" + struct.pack(">iqi", 1, (1024 + len(b)) * closed, len(ledgers) * closed)
    return header.ljust(1024, b"\0") + b + ledger_map * closed


shutil.rmtree(MADE, ignore_errors=True)
ENTRIES = {ledger: [e for e, _ in pairs] for ledger, pairs in LEDGERS.items()}
for ledger, entries in ENTRIES.items():
    objects(f"objects/{uuid(99 - ledger)}-ledger-{ledger}", ledger, entries)
    for how in ("records", "blocks", "plain"):
        map_file(f"{how}/{ledger}-{uuid(1)}", how, ledger, entries)
# Offloaded again, and offloads that did not finish.
objects(f"objects/{uuid(1)}-ledger-30", 30, ENTRIES[30], room=1000)
objects(f"objects/{uuid(2)}-ledger-20", 20, ENTRIES[20])
os.remove(f"{MADE}/objects/{uuid(2)}-ledger-20-index")
map_file(f"records/10-{uuid(0)}", "records", 10, ENTRIES[10], finished=False)


def some(ledger, first, end):
    return [(ledger, i, ENTRIES[ledger][i]) for i in range(first, end)]


# Ledgers mixed, entries twice and out of order, those of a cursor and of compaction, a record half written.
COMPACTED = [(31, i, sized(proto((1, 9), (2, e))) + sized(ENTRIES[9][e])) for i, e in enumerate((3, 4))]
write("bookie/9.log", entry_log(some(9, 4, 8) + [(3, 0, proto((1, 9), (2, 4)))] + some(10, 0, 5) + some(20, 0, 3),
                                closed=True))
write("bookie/a.log", entry_log(some(9, 0, 6) + some(10, 2, 3) + some(9, 8, 10) + some(10, 4, 9) + COMPACTED,
                                closed=True, padded=True))
write("bookie/b.log", entry_log(some(30, 0, 6), closed=False) + record(30, 6, message(b"torn"))[:-3])
write("bookie/c.log", b"")
write("bookie/locations/CURRENT", b"MANIFEST-000004\n")
write("bookie/locations/000003.log", b"RocksDB's")

objects(f"odd/{uuid(1)}-ledger-40", 40, [message(b"clear"), message(b"secret", (13, proto((1, "k"), (2, "v"))))],
        "encrypted")
objects(f"odd/{uuid(1)}-ledger-41", 41, [entry(b"", (8, 5))], "codec")
objects(f"odd/{uuid(1)}-ledger-42", 42, [message(b"", (12, 2**62))], "late")
objects(f"odd/{uuid(1)}-ledger-43", 43, [chunk("A", 0, 2, b"a"), chunk("A", 1, 2, b"b", (28, 3))], "short")
objects(f"odd/{uuid(1)}-ledger-44", 44, [message(b"in time", *txn(1)), marker(21, *txn(1)), message(b"too late", *txn(1))],
        "marked")
# Forty producers take turns, in blocks of some fifty entries.
objects(f"far/{uuid(1)}-ledger-50", 50, [chunk(str(p), n, 3, b"%d" % p) for n in range(3) for p in range(40)], room=2500)
write(f"streamed/{uuid(1)}-index", b"\x3d\x1f\xb0\xbc")


def line(ledger, i, index, key, value, broker_index=-1, properties="{}"):
    return f"{ledger}:{i}:{index} {key or 'NULL'} {'NULL' if value is None else value} {properties} {broker_index}\n"


write("rows.txt", "".join(line(ledger, i, *row) for ledger, pairs in LEDGERS.items()
                          for i, (_, rows) in enumerate(pairs) for row in rows).encode())
