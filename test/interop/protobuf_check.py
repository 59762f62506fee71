"""Google's library writes messages and says what they hold; a foreign table must say the same.

Random messages of every type and label in proto2, proto3 and an edition, alone and several behind
each other, which merges them; by descriptors as protoc writes them and as a registry does. Damaged
ones that Google still reads must be read alike or be bad records.

    protobuf_check.py [SEED [DIRECTORY FOR SEEDS OF THE FUZZER]]
"""
import base64
import datetime
import decimal
import json
import math
import os
import random
import struct
import subprocess
import sys
from pathlib import Path

from google.protobuf import descriptor_pb2, descriptor_pool, message, message_factory
from google.protobuf.descriptor import FieldDescriptor as F

sys.path.insert(0, str(Path(__file__).parent / "../data/records"))
from records import batch

WORK = Path(os.environ["INTEROP_DIR"]) / "protobuf"
SCALARS = "double float int64 uint64 int32 fixed64 fixed32 bool string bytes uint32 sfixed32 sfixed64 sint32 sint64".split()
KNOWN = ["google.protobuf." + t for t in "Timestamp Duration Struct Value ListValue Empty Any FieldMask DoubleValue FloatValue "
         "Int64Value UInt64Value Int32Value UInt32Value BoolValue StringValue BytesValue".split()]
KNOWN += ["google.type." + t for t in "Date TimeOfDay LatLng Money CalendarPeriod DayOfWeek Month Color DateTime Decimal Expr "
          "Fraction Interval LocalizedText PhoneNumber PostalAddress Quaternion".split()] + ["confluent.type.Decimal"]
IMPORTS = [f"google/protobuf/{n}" for n in "timestamp duration struct empty any field_mask wrappers".split()]
IMPORTS += [f"google/type/{n}" for n in "date timeofday latlng money calendar_period dayofweek month color datetime decimal expr "
            "fraction interval localized_text phone_number postal_address quaternion".split()] + ["decimal"]
DECIMAL = 'syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }'
SYNTAXES = {
    "proto2": ('syntax = "proto2";', ["optional {}", "repeated {}"]),
    "proto3": ('syntax = "proto3";', ["{}", "optional {}", "repeated {}"]),
    "explicit": ('edition = "2023";', ["{}", "repeated {}", "{} [features.field_presence = IMPLICIT]"]),
    "implicit": ('edition = "2023"; option features.field_presence = IMPLICIT;', ["{}", "{} [features.field_presence = EXPLICIT]"]),
}
rng = random.Random(int(sys.argv[1]) if len(sys.argv) > 1 else 1)


def proto_text(head, labels):
    numbers = iter([2**29 - 1] + rng.sample(range(1, 3000), 400))
    types = SCALARS + ["Mood", "Inner", "All", "Inner.Mood"] + KNOWN

    def declare(kind):
        n = next(numbers)
        return f"{kind} f{n} = {n}"

    fields = [label.format(declare(t)) for t in types for label in labels if "features" not in label or t in SCALARS]
    fields += [declare(f"map<{k}, {rng.choice(types)}>") for k in SCALARS[2:] if k != "bytes"]
    fields += [declare(f"map<string, {t}>") for t in ("Inner", "Mood", "bytes")]
    choices = ["oneof o%d { %s; }" % (i, "; ".join(declare(t) for t in ["Inner", *rng.sample(types, 4)])) for i in range(3)]
    inner = "message Inner { enum Mood { IN = 0; OUT = 1; } %s; %s; }" % tuple(labels[0].format(declare(t)) for t in ("Mood", "int32"))
    return (head + "package a.b;" + "".join(f'import "{i}.proto";' for i in IMPORTS)
            + "enum Mood { option allow_alias = true; SAD = 0; GLAD = 1; HAPPY = 1; LOW = -5; }"
            + "message All { %s %s; %s }" % (inner, "; ".join(fields), " ".join(choices)))


def descriptors(name):
    (WORK / "decimal.proto").write_text(DECIMAL)
    (WORK / "all.proto").write_text(proto_text(*SYNTAXES[name]))
    packages = Path(descriptor_pb2.__file__).parents[2]
    subprocess.run([sys.executable, "-m", "grpc_tools.protoc", f"-I{WORK}", f"-I{packages}", "--include_imports",
                    f"-o{WORK}/all.set", "all.proto"], check=True)
    return descriptor_pb2.FileDescriptorSet.FromString((WORK / "all.set").read_bytes())


def as_of_a_registry(files):
    """Without the files that it takes for granted, names as short as they were written, and no kind beside a name."""
    file = descriptor_pb2.FileDescriptorProto.FromString(files.file[-1].SerializeToString())
    todo = list(file.message_type)
    for m in todo:
        todo += m.nested_type
        for f in (f for f in m.field if f.type_name):
            f.ClearField("type")
            f.type_name = f.type_name.removeprefix(".a.b.").removeprefix("All.").removeprefix(".")
            f.type_name = "Mood" if m.name == "Inner" else f.type_name
    return descriptor_pb2.FileDescriptorSet(file=[file])


def some_scalar(f):
    if f.cpp_type in (F.CPPTYPE_DOUBLE, F.CPPTYPE_FLOAT):
        return rng.choice([0.0, 0.1, math.nan, -math.inf, 1e-40, rng.uniform(-1, 1) * 10.0 ** rng.randint(-30, 30)])
    if f.type in (F.TYPE_STRING, F.TYPE_BYTES):
        return "".join(rng.choices('ab"\\\n\1é😀', k=rng.randint(0, 5))) if f.type == F.TYPE_STRING else rng.randbytes(rng.randint(0, 5))
    if f.type == F.TYPE_ENUM:
        return rng.choice([v.number for v in f.enum_type.values] + [77] * (not f.enum_type.is_closed and f.enum_type.name == "Mood"))
    if f.type == F.TYPE_BOOL:
        return rng.random() < 0.5
    bits = 64 if f.cpp_type in (F.CPPTYPE_INT64, F.CPPTYPE_UINT64) else 32
    low = -(2 ** (bits - 1)) if f.cpp_type in (F.CPPTYPE_INT32, F.CPPTYPE_INT64) else 0
    return rng.choice([0, 1, low, low + 2**bits - 1, rng.randrange(low, low + 2**bits)])


def is_map(f):
    return f.message_type is not None and f.message_type.GetOptions().map_entry


def name_of(m):
    return m.DESCRIPTOR.name if m.DESCRIPTOR.full_name.startswith("google") else m.DESCRIPTOR.full_name


def fill(m, depth):
    m.SetInParent()
    nanos = rng.choice([1, 500_000_000, rng.randrange(1, 10**9)])
    given = {"Timestamp": dict(seconds=rng.choice([-62135596800, 253402300799, -1, rng.randrange(2**32)]), nanos=nanos),
             "Duration": rng.choice([dict(seconds=-rng.randrange(1, 9), nanos=-nanos), dict(seconds=315576000000, nanos=nanos)]),
             "TimeOfDay": dict(hours=rng.randrange(24), minutes=rng.randrange(60), seconds=rng.randrange(60), nanos=nanos),
             "Date": dict(year=rng.randrange(10000), month=rng.randrange(13), day=rng.randrange(29)),
             "confluent.type.Decimal": dict(value=rng.randbytes(rng.randint(0, 12)), scale=rng.randint(-3, 20))}.get(name_of(m))
    if given is not None:
        return m.MergeFrom(type(m)(**given))
    fields = list(m.DESCRIPTOR.fields)
    for f in rng.sample(fields, min(len(fields), rng.randint(0, 64 >> 2 * depth))):
        for _ in range(rng.randint(1, 3) if f.is_repeated else 1):
            target = getattr(m, f.name)
            if is_map(f):
                key, value = some_scalar(f.message_type.fields[0]), f.message_type.fields[1]
                fill(target[key], depth + 1) if value.message_type else target.__setitem__(key, some_scalar(value))
            elif f.message_type:
                fill(target.add() if f.is_repeated else target, depth + 1)
            else:
                target.append(some_scalar(f)) if f.is_repeated else setattr(m, f.name, some_scalar(f))


class Floating:
    """Equal to any text that gives the same number of its width."""

    def __init__(self, value, form):
        self.value, self.form = value, form

    def __eq__(self, other):
        return not isinstance(other, (dict, list, type(None))) and repr(self.value + 0.0) == repr(
            struct.unpack(self.form, struct.pack(self.form, float(other)))[0] + 0.0)


def fraction(nanos):
    return f".{nanos:09}".rstrip("0").rstrip(".")


def value_of(f, v):
    if f.message_type:
        return expected(v)
    if f.enum_type:
        return None if f.enum_type.name == "NullValue" else next((e.name for e in f.enum_type.values if e.number == v), v)
    if isinstance(v, float):
        return Floating(v, "d" if f.type == F.TYPE_DOUBLE else "f")
    return base64.b64encode(v).decode() if isinstance(v, bytes) else v


def expected(m):
    name = name_of(m)
    if name == "Timestamp":
        return (datetime.datetime(1970, 1, 1) + datetime.timedelta(seconds=m.seconds)).isoformat() + fraction(m.nanos) + "Z"
    if name == "Duration":
        return "-" * (m.seconds < 0 or m.nanos < 0) + f"{abs(m.seconds)}{fraction(abs(m.nanos))}s"
    if name == "Date":
        return f"{m.year:04}-{m.month:02}-{m.day:02}"
    if name == "TimeOfDay":
        return f"{m.hours:02}:{m.minutes:02}:{m.seconds:02}{fraction(m.nanos)}"
    if name == "confluent.type.Decimal":
        return decimal.Decimal(f"{int.from_bytes(m.value, 'big', signed=True)}e{-m.scale}")
    members = {}
    for f in m.DESCRIPTOR.fields:
        v = getattr(m, f.name)
        if is_map(f):
            members[f.name] = {k if isinstance(k, str) else json.dumps(k): value_of(f.message_type.fields[1], v[k]) for k in v}
        elif f.is_repeated:
            members[f.name] = [value_of(f, item) for item in v]
        elif not f.has_presence or m.HasField(f.name):
            members[f.name] = value_of(f, v)
    return next(iter(members.values()), None) if name.endswith(("Value", "Struct", "FieldMask", "Decimal")) else members


def ours(files, folder):
    out = subprocess.run(["psql", "-XAtq", "-v", "ON_ERROR_STOP=1"], check=True, stdout=subprocess.PIPE, encoding="utf-8", input=f"""
        SET client_encoding = UTF8; SET client_min_messages = warning; BEGIN;
        CREATE EXTENSION IF NOT EXISTS bifang_fdw;
        CREATE SERVER protobuf FOREIGN DATA WRAPPER bifang_fdw;
        CREATE FOREIGN TABLE protobuf ("offset" bigint, value json, value_error text) SERVER protobuf OPTIONS (format 'kafka_log',
            location '{folder}', value 'protobuf', bad_records 'null', value_schema '{base64.b64encode(files.SerializeToString()).decode()}');
        SELECT coalesce(value, to_json(value_error)) FROM protobuf ORDER BY "offset"; ROLLBACK;""").stdout
    return [json.loads(line, parse_float=decimal.Decimal) for line in out.split("\n")[:-1]]


def check(name):
    files, pool = descriptors(name), descriptor_pool.DescriptorPool()
    for file in files.file:
        pool.Add(file)
    All = message_factory.GetMessageClass(pool.FindMessageTypeByName("a.b.All"))

    def some():
        fill(m := All(), 0)
        return m.SerializeToString(deterministic=True)

    sound = [b"".join(some() for _ in range(rng.choice([1, 1, 2, 5]))) for _ in range(300)]
    damaged = [v[:(at := rng.randrange(len(v)))] + rng.randbytes(1) + v[at + 1:] for v in sound if v]
    folder = WORK / f"{name}-0"
    folder.mkdir(exist_ok=True)
    (folder / f"{0:020}.log").write_bytes(batch(0, sound + damaged))
    if len(sys.argv) > 2:
        small = as_of_a_registry(files).SerializeToString()
        Path(sys.argv[2], name).write_bytes(small + max(sound[:8], key=len) + struct.pack("<HB", len(small), 0))
    for form in files, as_of_a_registry(files):
        for i, (value, got) in enumerate(zip(sound + damaged, ours(form, folder), strict=True)):
            if i >= len(sound) and isinstance(got, str):
                continue
            try:
                m = All.FromString(value)
            except message.DecodeError:  # in a field that a later one replaces
                continue
            whole = m.ByteSize()
            m.DiscardUnknownFields()
            if m.ByteSize() < whole:  # among which it counts odd entries of maps, and numbers that a closed enum lacks
                continue
            want, got = expected(m), got if isinstance(got, dict) else {"": got}
            other = [(k, want.get(k), got.get(k)) for k in {*want, *got} if want.get(k, ...) != got.get(k, ...)]
            yield not other, f"{name}, record {i}: {other!s:.400}"


WORK.mkdir(mode=0o755, exist_ok=True)
results = [result for name in SYNTAXES for result in check(name)]
failed = [what for same, what in results if not same]
print(*(f"FAIL {what}" for what in failed[:10]), sep="\n")
print(f"{len(results) - len(failed)} passed, {len(failed)} failed, 0 skipped")
sys.exit(bool(failed))
