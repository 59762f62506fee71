/*
 * read/value/connect.c: what Kafka Connect and Debezium add to JSON and Avro.
 *
 * Connect's JSON converter writes {"schema": ..., "payload": ...}. A schema is an object with
 * "type", with "name" and "parameters" for a logical type, and with "fields", "items", or "keys"
 * and "values" for its parts. A map whose keys are no strings is an array of pairs. The Avro
 * converter keeps the logical type in the attributes connect.name and connect.parameters.
 *
 * https://kafka.apache.org/41/javadoc/org/apache/kafka/connect/data/package-summary.html
 * https://debezium.io/documentation/reference/stable/connectors/postgresql.html
 */
#include "read/value/internal.h"

#include "base/ascii.h"

#define CONNECT "org.apache.kafka.connect.data."
#define DEBEZIUM "io.debezium.time."

static const struct
{
	const char *name;
	BfKind kind;
	BfTimeUnit unit;
} logical_types[] = {
	{CONNECT "Decimal", BF_KIND_DECIMAL, BF_UNIT_NONE},
	{CONNECT "Date", BF_KIND_DATE, BF_UNIT_DAYS},
	{CONNECT "Time", BF_KIND_TIME, BF_UNIT_MS},
	{CONNECT "Timestamp", BF_KIND_TIMESTAMPTZ, BF_UNIT_MS},
	{DEBEZIUM "Date", BF_KIND_DATE, BF_UNIT_DAYS},
	{DEBEZIUM "Time", BF_KIND_TIME, BF_UNIT_MS},
	{DEBEZIUM "MicroTime", BF_KIND_TIME, BF_UNIT_US},
	{DEBEZIUM "NanoTime", BF_KIND_TIME, BF_UNIT_NS},
	{DEBEZIUM "Timestamp", BF_KIND_TIMESTAMP, BF_UNIT_MS},
	{DEBEZIUM "MicroTimestamp", BF_KIND_TIMESTAMP, BF_UNIT_US},
	{DEBEZIUM "NanoTimestamp", BF_KIND_TIMESTAMP, BF_UNIT_NS},
	{DEBEZIUM "ZonedTimestamp", BF_KIND_TIMESTAMPTZ, BF_UNIT_NONE},
	{DEBEZIUM "IsoDate", BF_KIND_DATE, BF_UNIT_NONE},
	{DEBEZIUM "IsoTime", BF_KIND_TIME, BF_UNIT_NONE},
	{DEBEZIUM "IsoTimestamp", BF_KIND_TIMESTAMP, BF_UNIT_NONE},
	{DEBEZIUM "MicroDuration", BF_KIND_INTERVAL, BF_UNIT_US},
	{DEBEZIUM "NanoDuration", BF_KIND_INTERVAL, BF_UNIT_NS},
	{DEBEZIUM "Year", BF_KIND_INT32, BF_UNIT_NONE},
	{"io.debezium.data.Json", BF_KIND_JSON, BF_UNIT_NONE},
};

static bool
is_text(BfView v, const char *text)
{
	return v.len == strlen(text) && memcmp(v.ptr, text, v.len) == 0;
}

static BfView
unquoted(const BfJsonNode *n)
{
	if (n == NULL)
		return (BfView){(const uint8_t *) "", 0};
	return n->kind == BF_JSON_STRING ? (BfView){n->text.ptr + 1, n->text.len - 2} : n->text;
}

/* ---- logical types ---- */

/* A decimal without a valid scale has no logical type. */
static BfiConnectType
logical_of(BfView name, BfView scale)
{
	for (size_t i = 0; i < sizeof logical_types / sizeof *logical_types; i++)
	{
		int64_t n = 0;

		if (!is_text(name, logical_types[i].name))
			continue;
		if (logical_types[i].kind == BF_KIND_DECIMAL &&
			(scale.len == 0 || bf_ascii_integer(scale.ptr, scale.len, &n) != scale.len ||
			 n != (int16_t) n))
			break;
		return (BfiConnectType){logical_types[i].kind, logical_types[i].unit, (int32_t) n};
	}
	return (BfiConnectType){.kind = BF_KIND_NULL};
}

static BfView
view_of(const char *text)
{
	text = text != NULL ? text : "";
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

BfiConnectType
bfi_connect_logical_of_avro(const BfAvroSchema *s)
{
	if (s->connect_name == NULL)
		return (BfiConnectType){.kind = BF_KIND_NULL};
	return logical_of(view_of(s->connect_name), view_of(s->connect_scale));
}

BfiConnectType
bfi_connect_logical_of_json_schema(const BfJsonNode *s)
{
	return logical_of(unquoted(bfi_json_member(s, "title")),
					  unquoted(bfi_json_member(bfi_json_member(s, "connect.parameters"), "scale")));
}

BfiConnectType
bfi_connect_logical(BfiPlace p)
{
	const void *type = bfi_type_of(p);

	if (type == NULL)
		return (BfiConnectType){.kind = BF_KIND_NULL};
	if (p.document->is_avro)
		return bfi_connect_logical_of_avro(type);
	return logical_of(unquoted(bfi_json_member(type, "name")),
					  unquoted(bfi_json_member(bfi_json_member(type, "parameters"), "scale")));
}

bool
bfi_connect_has_zone(BfiPlace p)
{
	const void *type = bfi_type_of(p);
	BfView name;

	if (type == NULL)
		return false;
	name = p.document->is_avro ? view_of(((const BfAvroSchema *) type)->connect_name)
							   : unquoted(bfi_json_member(type, "name"));
	return is_text(name, DEBEZIUM "ZonedTimestamp") || is_text(name, DEBEZIUM "ZonedTime");
}

bool
bfi_connect_is_float32(BfiPlace p)
{
	const void *type = bfi_type_of(p);

	if (type == NULL)
		return false;
	return p.document->is_avro ? ((const BfAvroSchema *) type)->type == BF_AVRO_FLOAT
							   : bfi_json_is_string(bfi_json_member(type, "type"), "float");
}

/* ---- the envelope ---- */

typedef struct Types
{
	const BfJsonNode *first;
	const void **of_node;
} Types;

static void note_types(const Types *t, const BfJsonNode *n, const BfJsonNode *schema);

/* The converter writes members in the order of the fields, so the search goes on where it was. */
static void
note_fields(const Types *t, const BfJsonNode *object, const BfJsonNode *fields)
{
	const BfJsonNode *end = fields + fields->n_nodes;
	const BfJsonNode *f = fields + 1;

	for (const BfJsonNode *m = object + 1; m < object + object->n_nodes; m += m->n_nodes)
	{
		const BfJsonNode *start = f;
		bool found;

		do
		{
			BfView name = unquoted(bfi_json_member(f, "field"));

			found = name.len == m->name.len && memcmp(name.ptr, m->name.ptr, name.len) == 0;
			if (found)
				note_types(t, m, f);
			f = f + f->n_nodes < end ? f + f->n_nodes : fields + 1;
		} while (!found && f != start);
	}
}

static void
note_types(const Types *t, const BfJsonNode *n, const BfJsonNode *schema)
{
	const BfJsonNode *fields, *items, *values;

	t->of_node[n - t->first] = schema;
	if (n->n_nodes == 1)
		return;
	fields = bfi_json_member(schema, "fields");
	items = bfi_json_member(schema, "items");
	values = bfi_json_member(schema, "values");
	if (n->kind == BF_JSON_OBJECT && fields != NULL && fields->n_nodes > 1)
	{
		note_fields(t, n, fields);
		return;
	}
	for (const BfJsonNode *e = n + 1; e < n + n->n_nodes; e += e->n_nodes)
		if (items != NULL || n->kind == BF_JSON_OBJECT)
			note_types(t, e, items != NULL ? items : values);
		else if (e->kind == BF_JSON_ARRAY && e->n_nodes > 1 && e->n_nodes > 1 + e[1].n_nodes)
		{
			note_types(t, e + 1, bfi_json_member(schema, "keys"));
			note_types(t, e + 1 + e[1].n_nodes, values);
		}
}

BfStatus
bfi_connect_open(BfiDocument *d, const BfJsonNode *node, const BfJsonNode **payload, BfError *err)
{
	static const void *const none = NULL;
	const BfJsonNode *schema, *content;

	*payload = NULL;
	if (node->kind != BF_JSON_OBJECT || node->n_nodes < 3 ||
		!(is_text(node[1].name, "schema") || is_text(node[1].name, "payload")))
		return BF_OK;
	schema = bfi_json_member(node, "schema");
	content = bfi_json_member(node, "payload");
	if (schema == NULL || content == NULL ||
		node->n_nodes != 1 + schema->n_nodes + content->n_nodes ||
		(schema->kind != BF_JSON_NULL && bfi_json_member(schema, "type") == NULL))
		return BF_OK;
	while (d->types->len / sizeof none < d->nodes->len / sizeof *node)
		BF_TRY(bf_buffer_append(d->types, (const void *) &none, sizeof none, err));
	note_types(&(Types){(const void *) d->nodes->data, (const void **) (void *) d->types->data},
			   content, schema);
	*payload = content;
	return BF_OK;
}

bool
bfi_connect_is_row_text(const BfJsonNode *n)
{
	return n->kind == BF_JSON_STRING && n->text.len > 3 && n->text.ptr[1] == '{' &&
		   n->text.ptr[n->text.len - 2] == '}';
}

const BfJsonNode *
bfi_connect_changed_row(const BfJsonNode *event)
{
	const BfJsonNode *op = bfi_json_member(event, "op");
	const BfJsonNode *row;

	if (op == NULL || op->kind != BF_JSON_STRING)
		return NULL;
	row = bfi_json_member(event, "after");
	if (row == NULL || row->kind == BF_JSON_NULL)
		row = bfi_json_member(event, "before");
	return row != NULL && (row->kind == BF_JSON_OBJECT || bfi_connect_is_row_text(row)) ? row
																						: NULL;
}
