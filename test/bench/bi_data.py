"""Makes the Parquet files of bi.py under build/bench, each when it is first needed.

`hits` is a month of web analytics. Visitors, pages and search phrases are skewed: a power of a uniform number picks them, so
that a few are frequent and most are rare. `activity` is half a year of a shop's events, in visits of about ten events, by
users who join over time. Both have 5 million rows at scale 1, and all their values come from hashes of the row number.
`series` is a month of 6 million readings in the order of time. Its 1,000 sensors report at irregular times, and each has 60 tariffs.
`shop` has 14 normalized tables with 13 million rows. A few customers and articles have most orders, and the columns of different
tables are correlated: customers buy the brands of their country, and cheap brands get bad reviews and returns.
`payments` has 3 million rows for columns of PostgreSQL's own types; see DECLARED in bi_tables.py.
"""

import shutil
import subprocess
import sys
from pathlib import Path

import duckdb

BUILD = Path(__file__).absolute().parents[2] / "build" / "bench"
ROWS = 5_000_000
ARROW_GROUP_ROWS = 1024 * 1024
MACROS = """
CREATE MACRO skewed(x, salt, n, power) AS floor(n * pow(hash(x, salt) % 100000007 / 100000007.0, power))::bigint;
CREATE MACRO word(x) AS translate((hash(x) % 1000000007)::varchar, '0123456789', 'etaoinsrlk');
CREATE MACRO pick(x, salt, choices, power) AS choices[1 + skewed(x, salt, len(choices), power)];
CREATE MACRO user_key(n) AS 10000000000 + n * 7919;
CREATE MACRO buyer(sale, size) AS skewed(sale, 21, size // 10, 2.5);
CREATE MACRO bought(item, size) AS skewed(item, 22, size // 1250, 3) * 50 + CASE WHEN hash(item, 23) % 2 = 0 THEN buyer(item // 3, size)
    ELSE hash(item, 24) END % 50;
CREATE MACRO channel_names() AS ['search', NULL, 'social', 'mail', 'banner', 'partner', 'video', 'print'];
"""
HITS = """
WITH r AS (
    SELECT i, skewed(i, 1, {rows} // 2, 3) AS visitor, skewed(i, 2, {rows} // 2, 4) AS page,
        skewed(i, 3, {rows} // 5, 3) AS phrase, skewed(i, 4, {rows} // 4, 4) AS source
    FROM range({rows}) t(i))
SELECT (hash(i, 5) >> 1)::bigint AS hit_id,
    timestamp '2026-03-01' + to_seconds(i * 2592000 // {rows}) AS ts,
    date '2026-03-01' + (i * 30 // {rows})::int AS day,
    (hash(visitor) >> 1)::bigint AS user_id,
    (hash(visitor, i % 2) >> 33)::int AS ip,
    skewed(visitor, 6, 4000, 4)::int AS region,
    skewed(page, 7, 3000, 5)::int AS site,
    'https://' || word(skewed(page, 7, 3000, 5)) || '.example/' || word(page % 97) || '/' || word(page) || '?id=' || page AS url,
    CASE WHEN hash(i, 8) % 4 = 0 THEN '' ELSE 'https://www.' || word(source % 5003) || '.example/' || word(source) END AS referer,
    upper(word(page % 97)) || ' ' || word(page) || CASE WHEN page % 10 = 0 THEN ' – Übersicht' ELSE ' news' END AS title,
    CASE WHEN hash(i, 9) % 6 = 0 THEN word(phrase) || ' ' || word(phrase % 1009) ELSE '' END AS phrase,
    CASE WHEN hash(i, 9) % 6 = 0 THEN 1 + skewed(i, 10, 30, 4) ELSE 0 END::smallint AS engine,
    CASE WHEN hash(i, 11) % 100 = 0 THEN 1 + hash(i, 12) % 18 ELSE 0 END::smallint AS ad,
    CASE WHEN hash(visitor, 13) % 8 = 0 THEN 'phone ' || skewed(visitor, 14, 150, 3) ELSE '' END AS device,
    (800 + 80 * (hash(visitor, 15) % 24))::smallint AS width,
    (hash(i, 16) % 14 = 0)::smallint AS refresh,
    skewed(i, 17, 20000, 3)::int AS load_ms,
    (hash(i, 18) % 1000000 / 1000.0)::double AS score
FROM r
"""
EVENTS = """
SELECT i AS id, timestamp '2026-01-01' + to_microseconds(i * (2592000000000 // {rows})) AS ts, (hash(i) % 1000000)::bigint AS user_id,
    ['view', 'click', 'cart', 'buy', 'refund'][(hash(i * 3) % 5)::int + 1] AS kind,
    (hash(i * 7) % 100000 / 100)::decimal(12, 2) AS amount
FROM range({rows}) r(i)
"""
ACTIVITY = """
WITH r AS (
    SELECT i, i // 600 * 60 + hash(i, 1) % 60 AS visit, (5 + skewed(i, 2, 50000, 3)) AS cents,
        {rows} // 500 + i // 600 * 600 * 9 // 500 AS joined
    FROM range({rows}) t(i))
SELECT i AS id,
    timestamp '2026-01-01' + to_microseconds(i * (15552000000000 // {rows})) AS ts,
    user_key(skewed(visit, 3, joined, 1.3)) AS user_id,
    pick(i, 4, ['view', 'view', 'view', 'view', 'click', 'click', 'click', 'cart', 'cart', 'buy', 'buy', 'refund'], 1.3) AS kind,
    skewed(visit * 4 + hash(i, 5) % 4, 6, 2000, 2)::int AS product_id,
    pick(visit, 7, channel_names(), 2) AS channel,
    (cents / 100)::decimal(12, 2) AS amount,
    (cents / 5000 + skewed(i, 8, 100000000, 2) / 1e6)::double AS duration,
    ['tag ' || skewed(i, 9, 200, 3), 'tag ' || skewed(i, 10, 200, 2), 'tag ' || skewed(i, 11, 200, 1)][:(hash(i, 12) % 4)::int] AS tags,
    json_object('request', hex(hash(i, 13)), 'browser', pick(visit, 14, ['chrome', 'safari', 'firefox', 'edge', 'opera'], 2),
        'items', hash(i, 15) % 9, 'test', json_object('id', visit % 40, 'variant', pick(visit, 16, ['a', 'b', 'c'], 1)))::varchar AS props
FROM r
"""
USERS = """
SELECT user_key(i) AS user_id, 'country ' || skewed(i, 1, 60, 3) AS country, pick(i, 2, ['free', 'basic', 'plus', 'team'], 2) AS plan
FROM range({rows} // 50) t(i)
"""
PRODUCTS = """
SELECT i::int AS product_id, word(hash(i, 1) % 25) AS category, word(100 + hash(i, 2) % 300) AS brand,
    (hash(i, 3) % 30000 / 100)::decimal(12, 2) AS price
FROM range(2000) t(i)
"""
CHANNELS = """
SELECT channel, CASE WHEN channel IS NULL THEN 'direct' WHEN channel < 'q' THEN 'paid' ELSE 'organic' END AS medium
FROM unnest(channel_names()) t(channel)
"""
CAMPAIGNS = """
SELECT i::int AS campaign, timestamp '2026-01-01' + to_hours(i * 108) AS starts, starts + to_hours(48 + (hash(i) % 120)::int) AS ends
FROM range(40) t(i)
"""
READINGS = """
WITH r AS (SELECT i, (hash(i, 1) % 1000)::int AS sensor FROM range({rows} * 6 // 5) t(i))
SELECT sensor, timestamp '2026-01-01' + to_microseconds(i * (2160000000000 // {rows})) AS ts,
    round(hash(sensor, 2) % 80 + 5 * sin(i * 157.08 / {rows}) + skewed(i, 3, 10000, 4) / 1000, 3)::double AS value,
    CASE hash(i, 4) % 200 WHEN 0 THEN 'fault' WHEN 1 THEN 'low battery' WHEN 2 THEN 'late' ELSE 'ok' END AS status
FROM r
"""
SENSORS = """
SELECT i::int AS id, word(i) || ' ' || i AS name, 'site ' || hash(i, 1) % 20 AS site, pick(i, 2, ['power', 'heat', 'flow', 'pressure', 'light'], 1) AS kind
FROM range(1000) t(i)
"""
TARIFFS = """
SELECT (i % 1000)::int AS sensor, timestamp '2026-01-01' + to_seconds(i // 1000 * 43200 + (hash(i, 1) % 43200)::bigint) AS since,
    (10 + hash(i, 2) % 3000 / 100)::double AS price
FROM range(60000) t(i)
"""
SHOP = {
    "countries": "SELECT i::int AS id, 'country ' || word(i) AS name, ['north', 'south', 'east', 'west', 'overseas'][1 + i % 5] AS region FROM range(50) t(i)",
    "cities": "SELECT i::int AS id, word(i) || pick(i, 1, ['ton', 'burg', 'ville', ' bay'], 2) AS name, (i % 50)::int AS country_id FROM range(5000) t(i)",
    "customers": """
SELECT i::int AS id, word(hash(i, 1) % 3000) || ' ' || word(skewed(i, 2, 40000, 2)) AS name,
    word(i) || '@' || pick(i % 50 * 7 + hash(i, 3) % 7, 4, ['mail.example', 'post.example', 'corp.example', 'uni.example', 'gov.example'], 3) AS email,
    (skewed(i, 5, 100, 3) * 50 + i % 50)::int AS city_id,
    CASE WHEN i < {rows} // 1000 THEN 'business' ELSE pick(i, 6, ['private', 'student', 'club', 'business', 'staff'], 4) END AS segment
FROM range({rows} // 10) t(i)""",
    "categories": """
SELECT i::int AS id, word(i + 7000) AS name, ['garden', 'kitchen', 'toys', 'books', 'tools', 'sports', 'music', 'office'][1 + i % 8] AS department
FROM range(400) t(i)""",
    "brands": """
SELECT i::int AS id, word(i + 9000) || pick(i, 1, [' ltd', ' inc', ' & sons', ' works'], 2) AS name, (i % 50)::int AS country_id,
    ['cheap', 'plain', 'plain', 'fine'][1 + i // 50 % 4] AS tier FROM range(4000) t(i)""",
    "articles": """
SELECT i::int AS id, pick(i, 1, ['classic', 'mini', 'pro', 'eco', 'deluxe', 'vintage', 'wireless'], 3) || ' ' || word(skewed(i, 2, 5000, 2)) || ' '
    || word(i) AS title,
    (i % 4000)::int AS brand_id, ((i % 4000 * 31 + skewed(i, 3, 12, 2)) % 400)::int AS category_id, (1995 + skewed(i, 4, 32, 0.4))::int AS launched
FROM range({rows} // 25) t(i)""",
    "tags": """
SELECT i::int AS id, CASE WHEN i < 6 THEN ['gift', 'sale', 'organic', 'handmade', 'fragile', 'refurbished'][i + 1] ELSE word(i + 20000) END AS name
FROM range(20000) t(i)""",
    "article_tags": "SELECT (i // 5)::int AS article_id, skewed(i // 5 % 4000 * 9 + hash(i, 1) % 9, 2, 20000, 5)::int AS tag_id FROM range({rows} // 5) t(i)",
    "suppliers": """
SELECT i::int AS id, word(i + 50000) || pick(i, 1, [' trading', ' logistics', ' import', ' direct'], 2) AS name, skewed(i, 2, 5000, 2)::int AS city_id
FROM range(10000) t(i)""",
    "offers": """
SELECT (i // 4)::int AS article_id, skewed(i // 4 % 4000 * 6 + hash(i, 1) % 6, 2, 10000, 2)::int AS supplier_id,
    (1 + skewed(i, 3, 20000, 3) / 100)::decimal(10, 2) AS cost,
    pick(i, 4, ['in stock', 'on request', 'ships in ' || hash(i, 5) % 30 || ' days', 'discontinued (' || 2015 + hash(i, 6) % 11 || ')'], 2) AS note
FROM range({rows} // 25 * 4) t(i)""",
    "orders": """
SELECT i::int AS id, buyer(i, {rows})::int AS customer_id, date '2022-01-01' + (i * 1800 // ({rows} * 2 // 5))::int AS day,
    pick(i, 2, ['delivered', 'shipped', 'cancelled', 'open', 'disputed'], 6) AS status, pick(buyer(i, {rows}), 3,
    ['card', 'transfer', 'wallet', 'invoice', 'voucher'], 2) AS payment,
    CASE WHEN hash(i, 4) % 5 = 0 THEN pick(i, 5, ['leave at the door', 'call first', 'gift wrap', 'urgent'], 2) || ', ' || word(i) END AS remark
FROM range({rows} * 2 // 5) t(i)""",
    "items": """
SELECT i::int AS id, (i // 3)::int AS order_id, bought(i, {rows})::int AS article_id, (1 + skewed(i, 3, 12, 5))::int AS quantity,
    (2 + hash(bought(i, {rows})) % 20000 / 100)::decimal(10, 2) AS price,
    CASE WHEN hash(i // 3, 4) % 8 = 0 THEN pick(i // 3, 5, ['SPRING', 'WELCOME', 'CLUB', 'STAFF'], 3) || '-' || hash(i // 3, 6) % 5000 END AS coupon
FROM range({rows} * 6 // 5) t(i)""",
    "reviews": """
WITH r AS (SELECT i, bought(i * 4, {rows}) AS article, CASE WHEN article // 50 % 4 = 0 THEN 1 + skewed(i, 1, 5, 2) ELSE 5 - skewed(i, 1, 5, 3) END AS stars
FROM range({rows} * 3 // 10) t(i))
SELECT article::int AS article_id, buyer(i * 4 // 3, {rows})::int AS customer_id, stars::int AS stars,
    word(skewed(i, 2, 9000, 3)) || ' ' || CASE WHEN stars < 3 THEN pick(i, 3, ['poor', 'late', 'broken', 'refund', 'fake'], 3) ELSE pick(i, 3,
    ['good', 'fast', 'great', 'perfect', 'sturdy'], 3) END
        || ' ' || word(skewed(i, 4, 9000, 2)) || ' ' || word(i) AS body
FROM r""",
    "returns": """
SELECT i::int AS item_id, pick(i, 2, ['wrong size', 'not as described', 'damaged in transit', 'defective', 'arrived late'], 2) AS reason
FROM range({rows} * 6 // 5) t(i) WHERE hash(i, 1) % 100 < CASE WHEN bought(i, {rows}) // 50 % 4 = 0 THEN 12 ELSE 2 END""",
}
PAYMENTS = """
WITH r AS (SELECT i, skewed(i, 1, {rows} // 25, 2) AS payer, hash(payer, skewed(i, 2, 12, 3)) AS host FROM range({rows} * 3 // 5) t(i))
SELECT md5(i::varchar)::uuid AS id, md5('payer' || payer)::uuid AS payer_id,
    timestamp '2026-01-01' + to_seconds(i * 15552000 // ({rows} * 3 // 5)) AS ts,
    pick(i, 3, ['paid', 'open', 'refunded', 'failed', 'disputed'], 3) AS status,
    ((5 + skewed(i, 4, 500000, 4)) / 100)::decimal(12, 2) AS amount,
    (1 + skewed(i, 5, 40, 3) / 8)::decimal(8, 3) AS weight,
    (1 + skewed(i, 6, 9, 4))::int AS quantity,
    ['tag ' || skewed(i, 9, 200, 3), 'tag ' || skewed(i, 10, 200, 2), 'tag ' || skewed(i, 11, 200, 1)][:(hash(i, 12) % 4)::int] AS tags,
    [skewed(i, 13, 5000, 2), skewed(i, 14, 5000, 2), skewed(i, 15, 5000, 2), skewed(i, 16, 5000, 2)][:1 + (hash(i, 17) % 4)::int]::int[] AS articles,
    concat_ws('.', 10 + host % 3, host // 3 % 256, host // 768 % 256, host // 196608 % 256) AS ip,
    '02:00:00:' || regexp_replace(lower(lpad(hex(payer), 6, '0')), '(..)(..)(..)', '\\1:\\2:\\3') AS device,
    skewed(i, 18, 7200, 3)::int AS wait,
    concat_ws('/', word(skewed(i, 19, 12, 2)), word(100 + skewed(i, 20, 300, 2)), word(hash(i, 21) % 500000)) AS path,
    (hash(i, 22) % 1400000 / 10000 - 70)::double AS lat, (hash(i, 23) % 3600000 / 10000 - 180)::double AS lon,
    CASE WHEN hash(i, 24) % 5 = 0 THEN json_object('coupon', word(hash(i, 25) % 900), 'items', hash(i, 15) % 9, 'request', hex(hash(i, 13)))
        ELSE json_object('browser', pick(payer, 14, ['chrome', 'safari', 'firefox'], 2), 'request', hex(hash(i, 13))) END::varchar AS props
FROM r
"""
PAYERS = """
WITH r AS (SELECT i, hash(i, 0::bigint) AS host FROM range({rows} // 25) t(i))
SELECT md5('payer' || i)::uuid AS id, pick(i, 1, ['free', 'basic', 'plus', 'team'], 2) AS plan, (hash(i, 2) % 100000 / 100)::decimal(12, 2) AS credit,
    concat_ws('.', 10 + host % 3, host // 3 % 256, host // 768 % 256, host // 196608 % 256) AS home_ip
FROM r
"""
# The data sets other than tpch and tpcds, with the query of each table.
TABLES = {
    "hits": {"hits": HITS},
    "events": {"events": EVENTS},
    "activity": {"activity": ACTIVITY, "users": USERS, "products": PRODUCTS, "channels": CHANNELS, "campaigns": CAMPAIGNS},
    "series": {"readings": READINGS, "sensors": SENSORS, "tariffs": TARIFFS},
    "shop": SHOP,
    "payments": {"payments": PAYMENTS, "payers": PAYERS},
}


def connect() -> duckdb.DuckDBPyConnection:
    return duckdb.connect(config={"autoinstall_known_extensions": False})


def tpc_directory(dataset: str, scale: float) -> Path:
    directory = BUILD / f"{dataset}-{scale}"
    if not (directory / "answers.json").exists():
        subprocess.run([sys.executable, Path(__file__).with_name("tpc_data.py"), dataset, str(scale), directory], check=True)
    return directory


def duckdb_files(dataset: str, scale: float) -> list[Path]:
    if dataset not in TABLES:
        return sorted(tpc_directory(dataset, scale).glob("*.parquet"))
    directory = BUILD / ("bi" if scale == 1 else f"bi-{scale}")
    directory.mkdir(parents=True, exist_ok=True)
    paths = [directory / f"{name}.parquet" for name in TABLES[dataset]]
    for path in paths:
        if not path.exists():
            query = TABLES[dataset][path.stem].format(rows=round(ROWS * scale))
            connect().execute(f"{MACROS} COPY ({query}) TO '{path}.new' (FORMAT parquet, COMPRESSION zstd)")
            Path(f"{path}.new").rename(path)
    return paths


def rewrite_with_pyarrow(source: Path, target: Path) -> None:
    """As write_table does with its defaults, without holding the whole table."""
    from pyarrow import parquet

    file = parquet.ParquetFile(source)
    with parquet.ParquetWriter(target, file.schema_arrow) as writer:
        for batch in file.iter_batches(ARROW_GROUP_ROWS):
            writer.write_batch(batch)


def arrow_files(dataset: str, scale: float) -> list[Path]:
    directory = BUILD / f"{dataset}-{scale}-arrow"
    if not directory.exists():
        new = Path(f"{directory}.new")
        shutil.rmtree(new, ignore_errors=True)
        new.mkdir(parents=True)
        if dataset == "tpch":
            subprocess.run([Path(sys.executable).with_name("tpchgen-cli"), "parquet", "-q", "-s", str(scale), "-o", new], check=True)
        else:
            for source in duckdb_files(dataset, scale):
                rewrite_with_pyarrow(source, new / source.name)
        new.rename(directory)
    return sorted(directory.glob("*.parquet"))
