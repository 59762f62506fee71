"""Makes the documents of json_run.py, each kind when it is first needed: as JSON lines, as text in Parquet, and as nested Parquet columns.

`regular` is a shop's events of about 350 bytes. `types` has events of 50 types, of which the first are the most frequent, and each type
has five members of its own in `data`. `rare` has five regular members, and four of 5,000 keys in `attrs`. All values come from hashes of
the row number. The nested columns are what DuckDB's read_json makes of the lines, with `data` as a struct and `attrs` as a map.
"""

import hashlib
import sys
from dataclasses import dataclass
from pathlib import Path

import bi_data

FIRST_MS = 1_767_225_600_000
STEP_MS = 250
MACROS = f"""
CREATE MACRO ms(i) AS {FIRST_MS} + i * {STEP_MS} + (hash(i, 99) % {STEP_MS})::bigint;
CREATE MACRO price(i, salt, cents) AS ((hash(i, salt) % cents)::decimal(12, 0) * 0.01)::varchar;
CREATE MACRO quoted(x) AS '"' || x || '"';
CREATE MACRO one_in(i, salt, n) AS hash(i, salt) % n = 0;
CREATE MACRO item(i, n) AS concat('{{"sku":"s', skewed(i, 20 + n, 5000, 2), '","qty":', 1 + skewed(i, 24 + n, 9, 3),
    ',"price":', price(i, 28 + n, 20000), '}}');
CREATE MACRO tag(i, n) AS quoted(pick(i, 40 + n, ['new', 'sale', 'gift', 'bulk', 'promo', 'eco', 'express', 'fragile', 'repeat', 'vip'], 2));
CREATE MACRO attribute(i, n) AS concat('"k', 4 * skewed(i, 50 + n, 1250, 1.5) + n, '":',
    CASE WHEN n % 2 = 0 THEN (hash(i, 54 + n) % 1000)::varchar ELSE quoted(word(hash(i, 54 + n) % 500)) END);
"""
DOCUMENTS = {
    "regular": """concat(
        '{"id":', i, ',"time":', ms(i), ',"at":"', strftime(make_timestamp(ms(i) * 1000), '%Y-%m-%dT%H:%M:%SZ'),
        '","type":', quoted(pick(i, 1, ['view', 'click', 'cart', 'order', 'refund'], 2)), ',"user":"u', skewed(i, 2, 200000, 2),
        '","session":"', left(md5((i // 8)::varchar), 16),
        '","device":{"os":', quoted(pick(i, 3, ['android', 'ios', 'windows', 'mac', 'linux'], 2)), ',"mobile":', NOT one_in(i, 4, 3),
        '},"geo":{"country":', quoted(pick(i, 5, ['US', 'DE', 'FR', 'IN', 'BR', 'JP', 'GB', 'CN', 'ES', 'PL', 'SE', 'NZ'], 2)),
        '},"order":{"state":', quoted(CASE WHEN one_in(i, 6, 100) THEN 'lost' ELSE pick(i, 7, ['paid', 'open', 'sent', 'done'], 1) END),
        ',"total":', hash(i, 8) % 1000, ',"price":', price(i, 9, 100000),
        ',"coupon":', CASE WHEN one_in(i, 10, 5) THEN quoted('c' || hash(i, 11) % 40) ELSE 'null' END,
        ',"tags":[', array_to_string([tag(i, 0), tag(i, 1), tag(i, 2), tag(i, 3)][:(hash(i, 12) % 5)::int], ','),
        '],"items":[', array_to_string([item(i, 0), item(i, 1), item(i, 2)][:1 + skewed(i, 13, 3, 2)], ','), ']}',
        CASE WHEN one_in(i, 14, 4) THEN ',"referrer":"https://' || word(skewed(i, 15, 300, 3)) || '.example/"' END, '}')""",
    "types": """concat(
        '{"id":', i, ',"time":', ms(i), ',"type":"t', t, '","user":"u', skewed(i, 2, 200000, 2),
        '","source":{"app":', quoted(pick(i, 3, ['web', 'ios', 'android', 'api'], 2)), ',"version":', 1 + skewed(i, 4, 12, 2),
        '},"data":{"count_', t, '":', hash(i, 5) % 1000, ',"amount_', t, '":', price(i, 6, 100000),
        ',"state_', t, '":', quoted(pick(i, 7, ['ok', 'late', 'failed', 'retry'], 3)), ',"flag_', t, '":', one_in(i, 8, 3),
        ',"name_', t, '":', quoted(word(skewed(i, 9, 20000, 2))), '}}')""",
    "rare": """concat(
        '{"id":', i, ',"time":', ms(i), ',"level":', quoted(pick(i, 1, ['info', 'debug', 'warn', 'error'], 3)),
        ',"service":"svc', skewed(i, 2, 40, 2), '","ms":', skewed(i, 3, 5000, 3),
        ',"attrs":{', concat_ws(',', attribute(i, 0), attribute(i, 1), attribute(i, 2), attribute(i, 3)), '}}')""",
}
NESTING = {
    "regular": "",
    "types": ", map_inference_threshold = -1, field_appearance_threshold = 0",
    "rare": ", columns = {id: 'BIGINT', time: 'BIGINT', level: 'VARCHAR', service: 'VARCHAR', ms: 'BIGINT', attrs: 'MAP(VARCHAR, VARCHAR)'}",
}


@dataclass(frozen=True)
class Files:
    lines: Path
    text: Path
    nested: Path


def name_of(kind: str, rows: int) -> str:
    """Changes with the definition of the documents, so that old files and tables are not taken for them."""
    return f"{kind}_{rows}_{hashlib.sha256((MACROS + DOCUMENTS[kind] + NESTING[kind]).encode()).hexdigest()[:6]}"


def files_of(cache: Path, kind: str, rows: int) -> Files:
    files = Files(*(cache / f"{name_of(kind, rows)}.{suffix}" for suffix in ("jsonl", "text.parquet", "nested.parquet")))
    steps = {
        files.text: (f"SELECT {DOCUMENTS[kind]} AS doc FROM (SELECT i, skewed(i, 1, 50, 2) AS t FROM range({rows}) r(i))", "parquet, COMPRESSION zstd"),
        files.lines: (f"FROM '{files.text}'", "csv, HEADER false, QUOTE '', ESCAPE '', DELIMITER '\t'"),
        files.nested: (f"FROM read_json('{files.lines}'{NESTING[kind]})", "parquet, COMPRESSION zstd"),
    }
    for path, (query, form) in steps.items():
        if not path.exists():
            print(f"making {path}", file=sys.stderr)
            with bi_data.connect() as db:
                db.execute(f"{bi_data.MACROS} {MACROS} COPY ({query}) TO '{path}.new' (FORMAT {form})")
            Path(f"{path}.new").rename(path)
    return files
