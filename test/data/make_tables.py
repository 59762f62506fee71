#!/usr/bin/env python3
"""Writes four Iceberg tables of lake/, file by file as the specification describes them.

Needs PyArrow, fastavro and pyroaring. The metadata names an HDFS location, so every table reads as a moved one.
"""

import datetime
import io
import json
import pathlib
import shutil
import struct
import uuid
import zlib

import fastavro
import pyarrow as pa
import pyarrow.parquet as pq
from pyroaring import BitMap64

HDFS = "hdfs://namenode:8020"
DATA, POSITION_DELETES, EQUALITY_DELETES = 0, 1, 2
ARROW_TYPES = {"int": pa.int32(), "long": pa.int64(), "string": pa.string(), "date": pa.date32()}
DELETED_FILE = {"id": 2147483546, "name": "file_path", "required": True, "type": "string"}
DELETED_POSITION = {"id": 2147483545, "name": "pos", "required": True, "type": "long"}
FIRST_TIME_MS = 1_750_000_000_000


def column(field_id, name, kind, required=False, **more):
    return {"id": field_id, "name": name, "required": required, "type": kind, **more}


def required(field_id, name, kind):
    return {"field-id": field_id, "name": name, "type": kind}


def optional(field_id, name, kind):
    return {"field-id": field_id, "name": name, "type": ["null", kind], "default": None}


def record(name, *fields):
    return {"type": "record", "name": name, "fields": list(fields)}


def bounds_map(key_id):
    pair = record(f"k{key_id}_v{key_id + 1}", required(key_id, "key", "int"), required(key_id + 1, "value", "bytes"))
    return {"type": "array", "logicalType": "map", "items": pair}


DATA_FILE = record(
    "r2",
    required(134, "content", "int"),
    required(100, "file_path", "string"),
    required(101, "file_format", "string"),
    required(102, "partition", record("r102")),
    required(103, "record_count", "long"),
    required(104, "file_size_in_bytes", "long"),
    optional(125, "lower_bounds", bounds_map(126)),
    optional(128, "upper_bounds", bounds_map(129)),
    optional(135, "equality_ids", {"type": "array", "items": "int", "element-id": 136}),
    optional(142, "first_row_id", "long"),
    optional(143, "referenced_data_file", "string"),
    optional(144, "content_offset", "long"),
    optional(145, "content_size_in_bytes", "long"),
)
MANIFEST_ENTRY = record(
    "manifest_entry",
    required(0, "status", "int"),
    optional(1, "snapshot_id", "long"),
    optional(3, "sequence_number", "long"),
    optional(4, "file_sequence_number", "long"),
    required(2, "data_file", DATA_FILE),
)
MANIFEST_FILE = record(
    "manifest_file",
    required(500, "manifest_path", "string"),
    required(501, "manifest_length", "long"),
    required(502, "partition_spec_id", "int"),
    required(517, "content", "int"),
    required(515, "sequence_number", "long"),
    required(516, "min_sequence_number", "long"),
    required(503, "added_snapshot_id", "long"),
    *(required(504 + i, f"{kind}_files_count", "int") for i, kind in enumerate(("added", "existing", "deleted"))),
    *(required(512 + i, f"{kind}_rows_count", "long") for i, kind in enumerate(("added", "existing", "deleted"))),
    optional(520, "first_row_id", "long"),
)


def avro(schema, records, /, **metadata):
    buffer = io.BytesIO()
    header = {key.replace("_", "-"): str(value) for key, value in metadata.items()}
    fastavro.writer(buffer, schema, records, codec="deflate", metadata=header, sync_marker=b"bifang test data")
    return buffer.getvalue()


def bound(value):
    if isinstance(value, datetime.date):
        value = (value - datetime.date(1970, 1, 1)).days
    return value.encode() if isinstance(value, str) else struct.pack("<i", value)


class Table:
    def __init__(self, name, version, columns, scheme=HDFS, properties=None):
        self.directory = pathlib.Path(__file__).parent / "lake" / name
        self.location = f"{scheme}/warehouse/lake/{name}"
        self.columns, self.manifests, self.files, self.versions = columns, [], 0, 0
        self.metadata = {
            "format-version": version,
            "table-uuid": str(uuid.uuid5(uuid.NAMESPACE_URL, self.location)),
            "location": self.location,
            "last-sequence-number": 0,
            "schemas": [],
            "default-spec-id": 0,
            "partition-specs": [{"spec-id": 0, "fields": []}],
            "last-partition-id": 999,
            "default-sort-order-id": 0,
            "sort-orders": [{"order-id": 0, "fields": []}],
            "properties": properties or {},
            "snapshots": [],
            "snapshot-log": [],
        } | ({"next-row-id": 0} if version == 3 else {})
        shutil.rmtree(self.directory, ignore_errors=True)
        self.set_schema(columns)

    def put(self, path, data):
        (self.directory / path).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / path).write_bytes(data)
        return f"{self.location}/{path}"

    def write_metadata(self):
        self.versions += 1
        self.metadata["last-updated-ms"] = FIRST_TIME_MS + self.versions * 1000
        self.put(f"metadata/v{self.versions}.metadata.json", json.dumps(self.metadata, indent=1).encode())
        self.put("metadata/version-hint.text", b"%d" % self.versions)

    def set_schema(self, columns):
        schemas = self.metadata["schemas"]
        self.columns = columns
        self.metadata |= {"current-schema-id": len(schemas), "last-column-id": columns[-1]["id"]}
        schemas.append({"type": "struct", "schema-id": len(schemas), "fields": columns})
        self.write_metadata()

    def file(self, content, kind, data, rows):
        self.files += 1
        return {
            "content": content,
            "file_path": self.put(f"data/{self.files:05}.{kind}", data),
            "file_format": kind.upper(),
            "partition": {},
            "record_count": rows,
            "file_size_in_bytes": len(data),
        }

    def parquet(self, content, columns, rows):
        fields = [
            pa.field(c["name"], ARROW_TYPES[c["type"]], not c["required"], {"PARQUET:field_id": str(c["id"])}) for c in columns
        ]
        buffer = io.BytesIO()
        pq.write_table(pa.table(list(zip(*rows, strict=True)), pa.schema(fields)), buffer, store_schema=False)
        return self.file(content, "parquet", buffer.getvalue(), len(rows))

    def parquet_with_bounds(self, content, columns, rows):
        values = {c["id"]: [row[i] for row in rows if row[i] is not None] for i, c in enumerate(columns)}
        return self.parquet(content, columns, rows) | {
            f"{side}_bounds": [{"key": key, "value": bound(pick(some))} for key, some in values.items()]
            for side, pick in (("lower", min), ("upper", max))
        }

    def rows(self, *rows):
        return self.parquet_with_bounds(DATA, self.columns, rows)

    def avro_rows(self, *rows):
        schema = record("row", *(optional(c["id"], c["name"], c["type"]) for c in self.columns))
        return self.file(DATA, "avro", avro(schema, rows), len(rows))

    def equality_deletes(self, ids, *rows):
        columns = [c for c in self.columns if c["id"] in ids]
        return self.parquet_with_bounds(EQUALITY_DELETES, columns, rows) | {"equality_ids": ids}

    def position_deletes(self, *rows):
        return self.parquet(POSITION_DELETES, [DELETED_FILE, DELETED_POSITION], rows)

    def deletion_vectors(self, *vectors):
        """One Puffin file with a vector for each (data file, positions); returns an entry for each vector."""
        body, blobs = b"PFA1", []
        for data_file, positions in vectors:
            vector = b"\xd1\xd3\x39\x64" + BitMap64(positions).serialize()
            framed = struct.pack(">I", len(vector)) + vector + struct.pack(">I", zlib.crc32(vector))
            properties = {"referenced-data-file": data_file["file_path"], "cardinality": str(len(positions))}
            blobs.append(
                {"type": "deletion-vector-v1", "fields": [DELETED_POSITION["id"]], "snapshot-id": -1, "sequence-number": -1}
                | {"offset": len(body), "length": len(framed), "properties": properties}
            )
            body += framed
        footer = json.dumps({"blobs": blobs}).encode()
        entry = self.file(POSITION_DELETES, "puffin", body + b"PFA1" + footer + struct.pack("<II", len(footer), 0) + b"PFA1", 0)
        return [
            entry
            | {"record_count": int(blob["properties"]["cardinality"]), "content_offset": blob["offset"]}
            | {"referenced_data_file": blob["properties"]["referenced-data-file"], "content_size_in_bytes": blob["length"]}
            for blob in blobs
        ]

    def add_manifest(self, snapshot_id, sequence, content, files):
        entries = [{"status": 1, "snapshot_id": snapshot_id, "data_file": file} for file in files]
        data = avro(
            MANIFEST_ENTRY,
            entries,
            schema=json.dumps(self.metadata["schemas"][-1]),
            partition_spec="[]",
            partition_spec_id=0,
            format_version=self.metadata["format-version"],
            content=("data", "deletes")[content],
        )
        manifest = {field["name"]: 0 for field in MANIFEST_FILE["fields"]} | {
            "manifest_path": self.put(f"metadata/{snapshot_id}-m{content}.avro", data),
            "manifest_length": len(data),
            "content": content,
            "sequence_number": sequence,
            "min_sequence_number": sequence,
            "added_snapshot_id": snapshot_id,
            "added_files_count": len(files),
            "added_rows_count": sum(file["record_count"] for file in files),
            "first_row_id": None if content else self.metadata.get("next-row-id"),
        }
        self.manifests.insert(0, manifest)

    def commit(self, operation, *files):
        m = self.metadata
        sequence = m["last-sequence-number"] + 1
        snapshot_id, now = 7000 + sequence, FIRST_TIME_MS + (self.versions + 1) * 1000
        for content in 0, 1:
            if some := [file for file in files if min(file["content"], 1) == content]:
                self.add_manifest(snapshot_id, sequence, content, some)
        listed = avro(MANIFEST_FILE, self.manifests, snapshot_id=snapshot_id, format_version=m["format-version"])
        snapshot = {
            "snapshot-id": snapshot_id,
            "sequence-number": sequence,
            "timestamp-ms": now,
            "summary": {"operation": operation},
            "manifest-list": self.put(f"metadata/snap-{snapshot_id}.avro", listed),
            "schema-id": m["current-schema-id"],
        } | ({"parent-snapshot-id": m["current-snapshot-id"]} if m["snapshots"] else {})
        if "next-row-id" in m:
            added = sum(file["record_count"] for file in files if file["content"] == DATA)
            snapshot |= {"first-row-id": m["next-row-id"], "added-rows": added}
            m["next-row-id"] += added
        m["snapshots"].append(snapshot)
        m["snapshot-log"].append({"snapshot-id": snapshot_id, "timestamp-ms": now})
        m |= {"last-sequence-number": sequence, "current-snapshot-id": snapshot_id}
        m["refs"] = {"main": {"snapshot-id": snapshot_id, "type": "branch"}}
        self.write_metadata()


def equality_nulls():
    """Leaves (10, ant), (40, dog), (NULL, eel): a NULL key deletes the earlier NULL, not the later one."""
    t = Table("equality_nulls", 2, [column(1, "i", "int"), column(2, "s", "string")], scheme="")
    t.commit("append", t.rows((10, "ant"), (None, "bee"), (30, "cat")))
    # As some writers do, the manifest counts fewer keys than the file has, and gives no bounds.
    t.commit("delete", t.parquet(EQUALITY_DELETES, t.columns[:1], [(30,), (None,)]) | {"equality_ids": [1], "record_count": 1})
    t.commit("append", t.rows((40, "dog"), (None, "eel")))


def mixed_deletes():
    """Upserts by two different keys, and a position delete. Leaves the rows with i = 1, 4, 5 and 77."""
    columns = [column(1, "i", "int", True), column(2, "s", "string", True), column(3, "d", "date", True)]
    t = Table("mixed_deletes", 2, columns, scheme="")
    day = [datetime.date(2025, 5, 1) + datetime.timedelta(i) for i in range(10)]

    # An equality delete does not apply to rows of its own commit, so this one applies to nothing.
    first = t.rows((1, "ant", day[1]), (2, "bee", day[2]), (3, "cat", day[3]))
    t.commit("overwrite", first, t.equality_deletes([1, 2], (1, "ant"), (2, "bee"), (3, "cat")))
    t.commit("overwrite", t.rows((1, "ant", day[9]), (4, "dog", day[4])), t.equality_deletes([1, 2], (1, "ant"), (4, "dog")))
    # The delete file names the data file with a scheme and a host, though the manifests have neither.
    t.commit("delete", t.position_deletes((HDFS + first["file_path"], 1)))
    upserts = [(77, "cat", day[3]), (5, "eel", day[5])]
    t.commit("overwrite", t.rows(*upserts), t.equality_deletes([2, 3], *(row[1:] for row in upserts)))


def avro_defaults():
    """Avro data files before and after a column with an initial default. The rows are (1, -7) and (2, 20)."""
    t = Table("avro_defaults", 3, [column(1, "i", "int")], properties={"write.format.default": "avro"})
    t.commit("append", t.avro_rows({"i": 1}))
    t.set_schema([*t.columns, column(2, "j", "int") | {"initial-default": -7, "write-default": 100}])
    t.commit("append", t.avro_rows({"i": 2, "j": 20}))


def deletion_vectors():
    """i from 1 to 7 with row ids from 0. One vector empties its file, one does not. Leaves 1, 3, 5, 6 and 7."""
    t = Table("deletion_vectors", 3, [column(1, "i", "int")], properties={"write.delete.mode": "merge-on-read"})
    files = [t.rows((1,)), t.rows((2,)), t.rows((3,), (4,), (5,)), t.rows((6,), (7,))]
    t.commit("append", *files)
    t.commit("delete", *t.deletion_vectors((files[1], [0]), (files[2], [1])))


if __name__ == "__main__":
    equality_nulls()
    mixed_deletes()
    avro_defaults()
    deletion_vectors()
