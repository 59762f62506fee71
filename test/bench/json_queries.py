"""The queries of json_run.py. The table is `t`. {recent} is the time of the newest 1 % of the rows, and {one} is the id of one row."""

from typing import NamedTuple


class Query(NamedTuple):
    name: str
    ours: str
    nested: str  # DuckDB on nested columns
    text: str  # DuckDB's JSON functions
    version: int = 0  # the first PostgreSQL that has the syntax


REGULAR = [
    Query(
        "group by ->>",
        "SELECT doc->'order'->>'state', count(*) FROM t GROUP BY 1",
        'SELECT "order".state, count(*) FROM t GROUP BY 1',
        "SELECT doc->>'$.order.state', count(*) FROM t GROUP BY 1",
    ),
    Query(
        "conditions, distinct",
        """SELECT doc->'order'->>'state', count(DISTINCT doc->>'user') FROM t
            WHERE doc->>'type' IN ('cart', 'order') AND (doc->'device'->>'mobile')::boolean GROUP BY 1""",
        """SELECT "order".state, count(DISTINCT t.user) FROM t WHERE type IN ('cart', 'order') AND device.mobile GROUP BY 1""",
        """SELECT doc->>'$.order.state', count(DISTINCT doc->>'user') FROM t
            WHERE (doc->>'type') IN ('cart', 'order') AND (doc->>'$.device.mobile')::boolean GROUP BY 1""",
    ),
    Query(
        "sum of subscripts",
        "SELECT sum(doc['order']['total']::int) FROM t",
        'SELECT sum("order".total) FROM t',
        "SELECT sum((doc->>'$.order.total')::int) FROM t",
    ),
    Query(
        "newest 1 %",
        "SELECT doc->>'type', count(*) FROM t WHERE (doc->>'time')::bigint > {recent} GROUP BY 1",
        "SELECT type, count(*) FROM t WHERE time > {recent} GROUP BY 1",
        "SELECT doc->>'type', count(*) FROM t WHERE (doc->>'time')::bigint > {recent} GROUP BY 1",
    ),
    Query(
        "@> object",
        """SELECT count(*) FROM t WHERE doc @> '{"order": {"state": "lost"}}'""",
        """SELECT count(*) FROM t WHERE "order".state = 'lost'""",
        "SELECT count(*) FROM t WHERE (doc->>'$.order.state') = 'lost'",
    ),
    Query(
        "@? filter",
        "SELECT count(*) FROM t WHERE doc @? '$.order.total ? (@ > 990)'",
        'SELECT count(*) FROM t WHERE "order".total > 990',
        "SELECT count(*) FROM t WHERE (doc->>'$.order.total')::int > 990",
    ),
    Query(
        "elements as text",
        "SELECT tag, count(*) FROM t, jsonb_array_elements_text(doc#>'{order,tags}') tag GROUP BY 1",
        'SELECT tag, count(*) FROM (SELECT unnest("order".tags) AS tag FROM t) GROUP BY 1',
        "SELECT tag, count(*) FROM (SELECT unnest(doc->>'$.order.tags[*]') AS tag FROM t) GROUP BY 1",
    ),
    Query(
        "@> array",
        """SELECT count(*) FROM t WHERE doc->'order'->'tags' @> '["vip"]'""",
        """SELECT count(*) FROM t WHERE list_contains("order".tags, 'vip')""",
        "SELECT count(*) FROM t WHERE list_contains(doc->>'$.order.tags[*]', 'vip')",
    ),
    Query(
        "#>>, numeric",
        "SELECT doc#>>'{geo,country}', sum((doc#>>'{order,price}')::numeric), avg((doc#>'{order,total}')::float8) FROM t GROUP BY 1",
        'SELECT geo.country, sum("order".price), avg("order".total) FROM t GROUP BY 1',
        "SELECT doc->>'$.geo.country', sum((doc->>'$.order.price')::decimal(12, 2)), avg((doc->>'$.order.total')::double) FROM t GROUP BY 1",
    ),
    Query(
        "? and null",
        "SELECT doc->'device'->>'os', count(*), count(doc->'order'->>'coupon') FROM t WHERE doc ? 'referrer' GROUP BY 1",
        'SELECT device.os, count(*), count("order".coupon) FROM t WHERE referrer IS NOT NULL GROUP BY 1',
        "SELECT doc->>'$.device.os', count(*), count(doc->>'$.order.coupon') FROM t WHERE json_exists(doc, '$.referrer') GROUP BY 1",
    ),
    Query(
        "typeof, length",
        "SELECT jsonb_array_length(doc->'order'->'items'), count(*) FROM t WHERE jsonb_typeof(doc->'order'->'coupon') = 'string' GROUP BY 1",
        'SELECT len("order".items), count(*) FROM t WHERE "order".coupon IS NOT NULL GROUP BY 1',
        "SELECT json_array_length(doc, '$.order.items'), count(*) FROM t WHERE json_type(doc, '$.order.coupon') = 'VARCHAR' GROUP BY 1",
    ),
    Query(
        "elements, objects",
        """SELECT item->>'sku', sum((item->>'qty')::int * (item->>'price')::numeric) FROM t, jsonb_array_elements(doc->'order'->'items') item
            GROUP BY 1 ORDER BY 2 DESC LIMIT 10""",
        'SELECT item.sku, sum(item.qty * item.price) FROM (SELECT unnest("order".items) AS item FROM t) GROUP BY 1 ORDER BY 2 DESC LIMIT 10',
        """SELECT item->>'sku', sum((item->>'qty')::int * (item->>'price')::decimal(12, 2))
            FROM (SELECT unnest(doc->'$.order.items[*]') AS item FROM t) GROUP BY 1 ORDER BY 2 DESC LIMIT 10""",
    ),
    Query(
        "days, timestamptz",
        "SELECT date_trunc('day', (doc->>'at')::timestamptz), count(*) FILTER (WHERE doc->>'type' = 'order') FROM t GROUP BY 1",
        """SELECT date_trunc('day', "at"::timestamp), count(*) FILTER (WHERE type = 'order') FROM t GROUP BY 1""",
        "SELECT date_trunc('day', (doc->>'at')::timestamp), count(*) FILTER (WHERE (doc->>'type') = 'order') FROM t GROUP BY 1",
    ),
    Query(
        "top 10",
        "SELECT (doc->>'id')::bigint, doc->>'user', (doc->'order'->>'price')::numeric FROM t ORDER BY 3 DESC, 1 LIMIT 10",
        'SELECT id, t.user, "order".price FROM t ORDER BY 3 DESC, 1 LIMIT 10',
        "SELECT (doc->>'id')::bigint, doc->>'user', (doc->>'$.order.price')::decimal(12, 2) FROM t ORDER BY 3 DESC, 1 LIMIT 10",
    ),
    Query(
        "one row",
        "SELECT doc->>'session', doc->'order'->'items'->0->>'sku' FROM t WHERE (doc->>'id')::bigint = {one}",
        'SELECT session, "order".items[1].sku FROM t WHERE id = {one}',
        "SELECT doc->>'session', doc->>'$.order.items[0].sku' FROM t WHERE (doc->>'id')::bigint = {one}",
    ),
    Query(
        "@? on elements",
        "SELECT count(*) FROM t WHERE doc @? '$.order.items[*] ? (@.qty > 5 && @.price < 10)'",
        'SELECT count(*) FROM t WHERE len(list_filter("order".items, lambda x: x.qty > 5 AND x.price < 10)) > 0',
        """SELECT count(*) FROM t
            WHERE len(list_filter(json_extract(doc, '$.order.items[*]'), lambda x: (x->>'qty')::int > 5 AND (x->>'price')::double < 10)) > 0""",
    ),
    Query(
        "JSON_VALUE",
        "SELECT JSON_VALUE(doc, '$.geo.country'), sum(JSON_VALUE(doc, '$.order.total' RETURNING int)) FROM t GROUP BY 1",
        'SELECT geo.country, sum("order".total) FROM t GROUP BY 1',
        "SELECT doc->>'$.geo.country', sum((doc->>'$.order.total')::int) FROM t GROUP BY 1",
        17,
    ),
]
TYPES = [
    Query(
        "group by type",
        "SELECT doc->>'type', doc->'source'->>'app', count(*) FROM t GROUP BY 1, 2",
        "SELECT type, source.app, count(*) FROM t GROUP BY 1, 2",
        "SELECT doc->>'type', doc->>'$.source.app', count(*) FROM t GROUP BY 1, 2",
    ),
    Query(
        "a frequent type",
        "SELECT doc->'data'->>'state_0', sum((doc->'data'->>'amount_0')::numeric) FROM t WHERE doc->>'type' = 't0' GROUP BY 1",
        "SELECT data.state_0, sum(data.amount_0) FROM t WHERE type = 't0' GROUP BY 1",
        "SELECT doc->>'$.data.state_0', sum((doc->>'$.data.amount_0')::decimal(12, 2)) FROM t WHERE (doc->>'type') = 't0' GROUP BY 1",
    ),
    Query(
        "a type of 1 %",
        "SELECT doc#>>'{data,state_45}', avg((doc#>>'{data,count_45}')::int) FROM t WHERE doc->>'type' = 't45' GROUP BY 1",
        "SELECT data.state_45, avg(data.count_45) FROM t WHERE type = 't45' GROUP BY 1",
        "SELECT doc->>'$.data.state_45', avg((doc->>'$.data.count_45')::int) FROM t WHERE (doc->>'type') = 't45' GROUP BY 1",
    ),
    Query(
        "@> object",
        """SELECT count(*) FROM t WHERE doc @> '{"type": "t7", "data": {"flag_7": true}}'""",
        "SELECT count(*) FROM t WHERE type = 't7' AND data.flag_7",
        "SELECT count(*) FROM t WHERE (doc->>'type') = 't7' AND (doc->>'$.data.flag_7')::boolean",
    ),
    Query(
        "? without the type",
        "SELECT count(DISTINCT doc->>'user') FROM t WHERE doc->'data' ? 'name_20'",
        "SELECT count(DISTINCT t.user) FROM t WHERE data.name_20 IS NOT NULL",
        "SELECT count(DISTINCT doc->>'user') FROM t WHERE json_exists(doc, '$.data.name_20')",
    ),
    Query(
        "three types",
        "SELECT sum(doc['data']['count_1']::int), max(doc['data']['count_12']::int), count(*) FILTER (WHERE doc @@ '$.data.count_30 > 900') FROM t",
        "SELECT sum(data.count_1), max(data.count_12), count(*) FILTER (WHERE data.count_30 > 900) FROM t",
        "SELECT sum((doc->>'$.data.count_1')::int), max((doc->>'$.data.count_12')::int), count(*) FILTER (WHERE (doc->>'$.data.count_30')::int > 900) FROM t",
    ),
]
RARE = [
    Query(
        "regular members",
        "SELECT doc->>'service', avg((doc->>'ms')::int) FROM t WHERE doc->>'level' = 'error' GROUP BY 1",
        "SELECT service, avg(ms) FROM t WHERE level = 'error' GROUP BY 1",
        "SELECT doc->>'service', avg((doc->>'ms')::int) FROM t WHERE (doc->>'level') = 'error' GROUP BY 1",
    ),
    Query(
        "newest 1 %",
        "SELECT doc->>'level', count(*) FROM t WHERE (doc->>'time')::bigint > {recent} GROUP BY 1",
        "SELECT level, count(*) FROM t WHERE time > {recent} GROUP BY 1",
        "SELECT doc->>'level', count(*) FROM t WHERE (doc->>'time')::bigint > {recent} GROUP BY 1",
    ),
    Query(
        "@> and @?",
        """SELECT count(*) FROM t WHERE doc @> '{"level": "warn"}' AND doc @? '$.ms ? (@ > 4000)'""",
        "SELECT count(*) FROM t WHERE level = 'warn' AND ms > 4000",
        "SELECT count(*) FROM t WHERE (doc->>'level') = 'warn' AND (doc->>'ms')::int > 4000",
    ),
    Query(
        "? of a rare key",
        "SELECT doc->>'level', count(*) FROM t WHERE doc->'attrs' ? 'k2001' GROUP BY 1",
        "SELECT level, count(*) FROM t WHERE map_contains(attrs, 'k2001') GROUP BY 1",
        "SELECT doc->>'level', count(*) FROM t WHERE json_exists(doc, '$.attrs.k2001') GROUP BY 1",
    ),
    Query(
        "sum of a rare key",
        "SELECT sum((doc->'attrs'->>'k400')::int) FROM t",
        "SELECT sum(attrs['k400']::int) FROM t",
        "SELECT sum((doc->>'$.attrs.k400')::int) FROM t",
    ),
]
QUERIES = {"regular": REGULAR, "types": TYPES, "rare": RARE}
