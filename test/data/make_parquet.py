#!/usr/bin/env python3
"""Writes the files of parquet/, and three files of found/. Needs PyArrow.

PyArrow writes each file. What it cannot write, the quirks of other writers and damage, is then edited into the bytes.
Afterwards run ../diff/make_values.py.
"""

import contextlib
import datetime
import io
import pathlib
import string
import struct
import uuid
from decimal import Decimal

import pyarrow as pa
import pyarrow.parquet as pq
import thrift
from thrift import BINARY, I32, I64, LIST, STRUCT

HERE = pathlib.Path(__file__).parent
# Field ids of parquet.thrift.
FILE_SCHEMA, FILE_ROWS, FILE_ROW_GROUPS, FILE_CREATED_BY, FILE_COLUMN_ORDERS = 2, 3, 4, 6, 7
SCHEMA_CONVERTED_TYPE, SCHEMA_SCALE, SCHEMA_PRECISION, CONVERTED_DECIMAL = 6, 7, 8, 5
GROUP_COLUMNS, GROUP_ROWS, CHUNK_METADATA = 1, 3, 3
COLUMN_VALUES, COLUMN_BYTES, COLUMN_DICTIONARY_PAGE, COLUMN_STATISTICS, COLUMN_BLOOM_FILTER = 5, 7, 11, 12, 14
STATISTICS_MAX, STATISTICS_MIN, STATISTICS_MAX_VALUE, STATISTICS_MIN_VALUE = 1, 2, 5, 6
PAGE_CRC, BLOOM_BYTES = 4, 1
JULIAN_DAY_OF_1970 = 2440588


class File:
    """The bytes in front of the footer, and the footer."""

    def __init__(self, columns, **options):
        buffer = io.BytesIO()
        pq.write_table(pa.table(columns), buffer, store_schema=False, **options)
        data = buffer.getvalue()
        start = len(data) - 8 - struct.unpack("<I", data[-8:-4])[0]
        self.body = bytearray(data[:start])
        self.footer, _ = thrift.read_at(data, start)

    def groups(self):
        return self.footer[FILE_ROW_GROUPS][1][1]

    def columns(self):
        return [chunk[CHUNK_METADATA][1] for group in self.groups() for chunk in group[GROUP_COLUMNS][1][1]]

    @contextlib.contextmanager
    def header(self, position):
        """Edits a page header or a Bloom filter's header, which must keep its length."""
        header, end = thrift.read_at(self.body, position)
        yield header
        edited = thrift.write(header)
        assert len(edited) == end - position
        self.body[position:end] = edited

    def written_by(self, created_by):
        self.footer[FILE_CREATED_BY] = [BINARY, created_by]

    def save(self, name):
        footer = thrift.write(self.footer)
        (HERE / f"{name}.parquet").write_bytes(self.body + footer + struct.pack("<I", len(footer)) + b"PAR1")


def primitives():
    """As old writers leave it: bytes without a string annotation, INT96, PLAIN_DICTIONARY, no statistics."""
    ids = [3, 8, 1, 6, 2, 7, 4, 5]
    times = [datetime.datetime(2021, i, 15, 6, i) for i in ids]
    file = File(
        {
            "id": pa.array(ids, pa.int32()),
            "bool_col": [i % 3 == 0 for i in ids],
            "int_col": pa.array([-i for i in ids], pa.int32()),
            "bigint_col": [i << 33 for i in ids],
            "float_col": pa.array([i * 0.3 for i in ids], pa.float32()),
            "double_col": [i + 0.1 for i in ids],
            "date_string_col": [t.strftime("%Y%m%d").encode() for t in times],
            "string_col": [string.ascii_letters[i].encode() for i in ids],
            "timestamp_col": times,
        },
        version="1.0",
        compression="none",
        write_statistics=False,
        use_deprecated_int96_timestamps=True,
    )
    file.save("parquet/primitives")
    file.save("parquet/odd name 100% [a-b]='x'")


def simple_files():
    pairs = [a + b for a in string.ascii_lowercase for b in string.ascii_lowercase]
    File({"id": pairs}, row_group_size=100, use_dictionary=False, write_statistics=False).save("parquet/alpha")
    File({"numbers": range(1, 16)}, row_group_size=10).save("parquet/rowgroups")
    uuids = [uuid.uuid5(uuid.NAMESPACE_OID, str(i)).bytes for i in range(3)]
    File({"uuid": pa.array(uuids, pa.uuid())}, write_statistics=False).save("parquet/uuid")
    halves = [0.5, float("nan"), -0.0, None, 0.0, -1024.0, 3.25]
    File({"x": pa.array(halves, pa.float32()).cast(pa.float16())}).save("parquet/float16")

    limits = {}
    for bits in 8, 16, 32, 64:
        half = 1 << (bits - 1)
        limits[f"unsigned_int{bits}"] = pa.array([0, half - 1, half, 2 * half - 1], f"uint{bits}")
    for bits in 8, 16, 32, 64:
        half = 1 << (bits - 1)
        limits[f"signed_int{bits}"] = pa.array([-half, -1, 0, half - 1], f"int{bits}")
    File(limits).save("parquet/signs")

    lists = {"int64_list": [[7], [], [None, 8, 9]], "utf8_list": [None, ["oak", None], ["elm", "ash", "oak"]]}
    File(lists, use_compliant_nested_type=False).save("parquet/two_lists")
    deep = [[[["p"], []], None], [[None, ["q", None, "r"]]], []]
    File({"a": deep, "b": pa.array([1, 2, 3], pa.int32())}).save("parquet/deep_lists.snappy")


def decimals():
    cents = [(i * i - 200) * 10 for i in range(24)]
    values = [Decimal(c).scaleb(-2) for c in cents]
    File({"value": pa.array(values, pa.decimal128(10, 2))}, store_decimal_as_integer=True).save("parquet/int64_decimal")

    # Old versions of parquet-mr compared the bytes of decimals as signed, so their bounds are wrong and must be ignored.
    file = File({"value": pa.array(values, pa.decimal128(25, 2))})
    wrong = sorted((c.to_bytes(11, "big", signed=True) for c in cents), key=lambda b: struct.unpack("11b", b))
    file.columns()[0][COLUMN_STATISTICS] = [STRUCT, {STATISTICS_MIN: [BINARY, wrong[1]], STATISTICS_MAX: [BINARY, wrong[-2]]}]
    del file.footer[FILE_COLUMN_ORDERS]
    file.written_by(b"parquet-mr version 1.8.2 (build 0)")
    file.save("parquet/fixed_length_decimal")

    shortest = [c.to_bytes(c.bit_length() // 8 + 1, "big", signed=True) for c in cents]
    file = File({"value": shortest}, write_statistics=False, use_dictionary=False)
    file.footer[FILE_SCHEMA][1][1][1].update(
        {SCHEMA_CONVERTED_TYPE: [I32, CONVERTED_DECIMAL], SCHEMA_SCALE: [I32, 2], SCHEMA_PRECISION: [I32, 5]}
    )
    file.save("parquet/byte_array_decimal")


def int96_out_of_range():
    """The last timestamp has a day and nanoseconds that are both negative, as after an overflow in the writer."""
    times = [datetime.datetime(2020, 2, 29, 23, 59), None, datetime.datetime(1970, 1, 1, 0, 0, 1)]
    file = File({"a": times}, compression="none", use_dictionary=False, use_deprecated_int96_timestamps=True)
    at = file.body.index(struct.pack("<qi", 10**9, JULIAN_DAY_OF_1970))
    file.body[at : at + 12] = struct.pack("<qi", -(10**12), -(10**8))
    file.save("parquet/int96_far")


def wrong_checksum():
    columns = {"long_field": [i % 7 for i in range(1000)], "binary_field": [b"x%d" % (i % 3) for i in range(1000)]}
    file = File(columns, compression="none", write_page_checksum=True)
    with file.header(file.columns()[0][COLUMN_DICTIONARY_PAGE][1]) as page:
        page[PAGE_CRC][1] ^= 1
    file.save("parquet/damaged")


def dictionary_offset_zero():
    """Some writers give 0 as the offset of a dictionary page that does not exist."""
    file = File({"n": pa.array(range(100, 140), pa.int32())}, use_dictionary=False)
    file.columns()[0][COLUMN_DICTIONARY_PAGE] = [I64, 0]
    file.save("parquet/dictionary-offset-0")


def short_bloom_filter():
    """A reader that believes the header's length looks for a value in the wrong block."""
    file = File({"r": [i % 50 * 20 for i in range(5000)]}, bloom_filter_options={"r": {"ndv": 50, "fpp": 1e-9}})
    with file.header(file.columns()[0][COLUMN_BLOOM_FILTER][1]) as bloom:
        bloom[BLOOM_BYTES][1] //= 4
    file.save("found/bloom_filter_short")


def shifted_time_bounds():
    """Parquet.Net writes bounds of timestamps that are off by a time zone."""
    noon = datetime.datetime(2021, 1, 1, 12)
    file = File({"A": pa.array([noon] * 5, pa.timestamp("ms")), "B": pa.array([noon] * 4 + [None], pa.timestamp("ms"))})
    for column in file.columns():
        statistics = column[COLUMN_STATISTICS][1]
        for field in statistics.keys() & {STATISTICS_MIN, STATISTICS_MAX, STATISTICS_MIN_VALUE, STATISTICS_MAX_VALUE}:
            statistics[field][1] = struct.pack("<q", struct.unpack("<q", statistics[field][1])[0] - 9 * 3600_000)
    file.written_by(b"Parquet.Net version 4.25.0 (build 0)")
    file.save("found/shifted_bounds")


def rows_without_bytes():
    """Four row groups, each of which claims two billion rows in bytes that reach beyond the file."""
    rows = 2_000_000_000
    file = File({"b": [1]}, compression="none", write_statistics=False)
    file.groups()[0][GROUP_ROWS][1] = file.columns()[0][COLUMN_VALUES][1] = rows
    file.columns()[0][COLUMN_BYTES][1] += 1000
    file.footer[FILE_ROW_GROUPS] = [LIST, (STRUCT, file.groups() * 4)]
    file.footer[FILE_ROWS][1] = 4 * rows
    file.save("found/claims_rows")


if __name__ == "__main__":
    primitives()
    simple_files()
    decimals()
    int96_out_of_range()
    wrong_checksum()
    dictionary_offset_zero()
    short_bloom_filter()
    shifted_time_bounds()
    rows_without_bytes()
