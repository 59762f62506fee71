"""Thrift's compact protocol, enough to edit the footer of a Parquet file.

A struct is a dict from field id to [type, value]. A list is (element type, [values]).
"""

import io

TRUE, FALSE, BYTE, I16, I32, I64, DOUBLE, BINARY, LIST, STRUCT = 1, 2, 3, 4, 5, 6, 7, 8, 9, 12


def read_varint(stream):
    value = shift = 0
    while True:
        byte = stream.read(1)[0]
        value |= (byte & 127) << shift
        shift += 7
        if byte < 128:
            return value


def read(stream, kind=STRUCT):
    if kind in (I16, I32, I64):
        value = read_varint(stream)
        return (value >> 1) ^ -(value & 1)
    if kind == BINARY:
        return stream.read(read_varint(stream))
    if kind == LIST:
        head = stream.read(1)[0]
        count = read_varint(stream) if head >> 4 == 15 else head >> 4
        return head & 15, [read(stream, head & 15) for _ in range(count)]
    if kind != STRUCT:
        return stream.read(8 if kind == DOUBLE else 1)
    fields, field = {}, 0
    while head := stream.read(1)[0]:
        field = field + (head >> 4) if head >> 4 else read(stream, I16)
        fields[field] = [head & 15, None if head & 15 in (TRUE, FALSE) else read(stream, head & 15)]
    return fields


def varint(value):
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


def write(value, kind=STRUCT):
    if kind in (I16, I32, I64):
        return varint((value << 1) ^ (value >> 63))
    if kind == BINARY:
        return varint(len(value)) + value
    if kind == LIST:
        element, items = value
        head = bytes([min(len(items), 15) << 4 | element]) + (varint(len(items)) if len(items) >= 15 else b"")
        return head + b"".join(write(item, element) for item in items)
    if kind != STRUCT:
        return value or b""
    out, previous = b"", 0
    for field, (inner, item) in sorted(value.items()):
        out += bytes([(field - previous) << 4 | inner]) if field - previous < 16 else bytes([inner]) + write(field, I16)
        out += write(item, inner)
        previous = field
    return out + b"\0"


def read_at(data, position):
    """The struct at a position, and the position after it."""
    stream = io.BytesIO(data)
    stream.seek(position)
    return read(stream), stream.tell()
