"""Numbers, strings and batches as Kafka writes them."""
from struct import pack

T = 1700000000000


def sized(b):
    return pack(">i", -1) if b is None else pack(">i", len(b)) + b


def unsigned(n):
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + unsigned(n >> 7)


def long(n):
    return unsigned(n << 1 ^ n >> 63)


def string(b):
    return long(-1) if b is None else long(len(b)) + b


def batch(base, values, epoch=0):
    body = pack(">hiqqqhii", 0, len(values) - 1, T + base, T + base, -1, -1, -1, len(values))
    for i, v in enumerate(values):
        body += string(b"\0\0" + long(i) + string(None) + string(v) + b"\0")
    crc = 0xFFFFFFFF
    for byte in body:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return pack(">q", base) + sized(pack(">ibI", epoch, 2, crc ^ 0xFFFFFFFF) + body)
