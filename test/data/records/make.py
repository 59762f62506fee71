#!/usr/bin/env python3
"""Writes the partitions of this directory, byte by byte as the formats describe them."""
import gzip
import os
import zlib
from struct import pack

from records import T, batch, long, sized, string, unsigned

FIRST = "00000000000000000000.log"


def write(folder, name, data):
    folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), folder)
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, name), "wb") as f:
        f.write(data)


def message(magic, offset, value, time, attributes=0, key=None):
    body = bytes([magic, attributes]) + pack(">q", time) * magic + sized(key) + sized(value)
    return pack(">q", offset) + sized(pack(">I", zlib.crc32(body)) + body)


def wrapper(magic, codec, offsets, append_time=0):
    raw = b"".join(message(magic, o - offsets[0] * magic, b"v%d" % o, T + o) for o in offsets)
    packed = {
        1: gzip.compress(raw, mtime=0),
        2: b"\x82SNAPPY\0" + pack(">ii", 1, 1)
        + sized(unsigned(len(raw)) + bytes([240, len(raw) - 1]) + raw),
        3: b"\x04\x22\x4d\x18\x60\x40" + (b"\x82" if magic else b"\x1a")
        + pack("<I", len(raw) | 1 << 31) + raw + bytes(4),
    }[codec]
    return message(magic, offsets[-1], packed, T + offsets[-1], codec | append_time << 3)


write("old-0", FIRST, message(0, 0, None, 0, key=b"k") + message(0, 1, b"", 0)
      + wrapper(0, 1, [2, 3]) + wrapper(0, 3, [4, 7]) + message(1, 8, b"v8", T + 8)
      + wrapper(1, 2, [9, 12, 20]) + wrapper(1, 3, [21, 24], 1)
      + batch(25, [b"v25"], 3) + batch(26, [b"v26"], 5) + wrapper(0, 2, [27, 29]))
write("old-0", "leader-epoch-checkpoint", b"0\n2\n3 25\n5 26\n")
write("epochs-0", FIRST, batch(0, [b"a"], 1))
write("epochs-0", "leader-epoch-checkpoint", b"0\n1\n2 0\n")

# Tiered storage: an upload that broke off, two that overlap; one that is missing.
for topic, uploads in ("tiered", [(0, 1), (0, 4), (2, 6)]), ("holed", [(0, 2), (3, 4)]):
    for first, end in uploads:
        write(f"{topic}-3-{'t' * 21}Q", f"{first}-{str(end) * 21}A.log",
              b"".join(batch(o, [b"v%d" % o]) for o in range(first, end)))

write("json-0", FIRST, batch(0, [
    rb"""{"id": 9007199254740993, "name": "a\u00e9\ud83d\ude00\n", "price": 12.5, "ok": true,
    "at": "2024-02-29T12:00:00.25+01:00", "day": "2024-02-29", "ratio": 1e-3, "raw": "AP8=",
    "tags": ["x", null], "who": {"city": "Ulm", "zip": 89073}, "value": 7,
    "u": "00112233-4455-6677-8899-aabbccddeeff"}""",
    b'{"id": 1, "id": "2", "name": null, "price": 1.5e2, "at": 1700000000000, "tags": []}',
    None, b"{}", b'{"id": 4', b'{"id": 5.5}', b'{"id": 6, "price": 0.001}',
    b'{"id": 7, "name": "\xff"}', b'{"id": 8, "day": "2023-02-29"}',
    b'{"id": 9, "tags": ["y"], "who": {"zip": 3000000000}}', b"", b"[" * 100, b"17",
    b'{"id": 13, "tags": ["z"]}']))
one = (long(1) + long(1) + string(b"one") + string(pack(">h", -1250)) + long(T) + long(2)
       + string(b"x") + string(b"y") + long(0) + string(b"Ulm") + long(89073)
       + pack("<d", 0.1) + string(b"\0\xff"))
write("avro-0", FIRST, batch(0, [
    pack(">bi", 0, 1) + one, pack(">bi", 0, 2) + long(1) + long(2), None,
    pack(">bi", 0, 3) + one, one, pack(">bi", 0, 1) + one[:-1], pack(">bi", 0, 1) + one + b"x"]))


def field(number, value):
    if isinstance(value, float):
        return unsigned(number << 3 | 1) + pack("<d", value)
    if isinstance(value, int):
        return unsigned(number << 3) + unsigned(value % 2**64)
    return unsigned(number << 3 | 2) + unsigned(len(value)) + value


# Messages of shop.proto.
ulm = field(1, b"Ulm") + field(2, 89073)
deep = b""
for _ in range(100):
    deep = field(14, deep)
write("protobuf-0", FIRST, batch(0, [
    field(1, -1) + field(2, b"") + field(3, long(-1) + long(300)) + field(3, 4) + field(4, ulm) + field(5, 1)
    + field(6, field(1, -7) + field(2, b"x")) + field(6, b"") + field(7, 0.1)
    + field(9, field(1, -1) + field(2, 250000000)) + field(10, field(1, -90) + field(2, -500000000))
    + field(11, b"") + field(12, field(1, field(1, b"k") + field(2, field(6, field(1, field(4, 1)) + field(1, field(1, 0))))))
    + field(13, b"\0\xff"),
    b"", None,
    # The last scalar, all parts of a message, the last of a oneof; what is unknown or of another wire type.
    field(1, 1) + field(1, 3) + field(4, ulm) + field(4, field(2, 1)) + field(8, ulm) + field(7, 1.0) + field(8, field(2, 2))
    + field(5, 9) + field(99, b"?") + field(1, b"?"),
    field(2, b"abc")[:-1], field(2, b"\xff"), field(3, b"\x80"), field(9, field(2, -1)), deep, b"\x0b\x0c",
    field(15, b"")]))
frame = pack(">bi", 0, 7)
write("framed-0", FIRST, batch(0, [
    frame + b"\0" + field(1, 1), frame + long(1) + long(1) + field(2, 2), frame + long(2) + long(0) + long(0) + ulm,
    frame + long(1) + long(2), frame, pack(">bi", 0, 8) + b"\0"]))
