/*
 * exec/value/event.c: what a record does to a table with a key; see event.h.
 *
 * Debezium's placeholder has the type of its column: a string, its bytes in base64, a map from it
 * to itself for hstore, and for an array one such element or one number for each of its bytes. In
 * an array of UUIDs it is the version 3 UUID of its bytes.
 */
#include "exec/value/event.h"

#include "base/ascii.h"
#include "exec/value/internal.h"

#define PLACEHOLDER_BASE64 "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="
#define PLACEHOLDER_UUID "b68a35a7-17ad-35b3-af2a-ae46edb4545a"
#define PLACEHOLDER_MAP_TEXT "{\\\"" BF_EVENT_PLACEHOLDER "\\\":\\\"" BF_EVENT_PLACEHOLDER "\\\"}"

bool
bf_event_precedes(const BfEventOrder *a, const BfEventOrder *b)
{
	bool timed = a->timestamp_ms >= 0 && b->timestamp_ms >= 0;

	if (timed && a->timestamp_ms - b->timestamp_ms > BF_EVENT_DISORDER_MS)
		return false;
	if (a->lsn >= 0 && b->lsn >= 0 && a->lsn != b->lsn)
		return a->lsn < b->lsn;
	if (a->event_ns >= 0 && b->event_ns >= 0 && a->event_ns != b->event_ns)
		return a->event_ns < b->event_ns;
	return timed && a->timestamp_ms < b->timestamp_ms;
}

/* ---- the event ---- */

/* -1: the node is no integer from 0 to `max`. */
static int64_t
number_of(const BfJsonNode *n, int64_t max)
{
	int64_t value = -1;

	if (n == NULL || n->kind != BF_JSON_NUMBER ||
		bf_ascii_number(n->text.ptr, n->text.len, max, &value) != n->text.len)
		return -1;
	return value;
}

static int64_t
event_time(const BfJsonNode *event)
{
	int64_t ns = number_of(bfi_json_member(event, "ts_ns"), INT64_MAX);
	int64_t ms = number_of(bfi_json_member(event, "ts_ms"), INT64_MAX / 1000000);

	return ns >= 0 || ms < 0 ? ns : ms * 1000000;
}

static const BfJsonNode *
content_of(const BfiSource *s)
{
	return s->payload != NULL ? s->payload : s->top;
}

static BfStatus
read_event(const BfiSource *s, BfEvent *change, BfError *err)
{
	const BfJsonNode *event = content_of(s);
	const BfJsonNode *op = bfi_json_member(event, "op");

	if (op == NULL)
	{
		bf_error(err, BF_ERR_CORRUPT, "the value is no change event: it has no member \"op\"");
		return bfi_hinted(err, "If the topic has plain rows, drop option \"envelope\".");
	}
	change->order.lsn =
		number_of(bfi_json_member(bfi_json_member(event, "source"), "lsn"), INT64_MAX);
	change->order.event_ns = event_time(event);
	if (bfi_json_is_string(op, "c") || bfi_json_is_string(op, "r") || bfi_json_is_string(op, "u"))
		BF_DATA(err, s->changed != NULL && s->changed == bfi_json_member(event, "after"), -1,
				"the change event has no row in \"after\"");
	else if (bfi_json_is_string(op, "d"))
		change->kind = BF_EVENT_DELETE;
	else if (bfi_json_is_string(op, "t"))
		change->kind = BF_EVENT_TRUNCATE;
	else if (bfi_json_is_string(op, "m"))
		change->kind = BF_EVENT_NONE;
	else
		BF_FAIL(err, BF_ERR_CORRUPT, "\"op\" of the change event is not c, r, u, d, t or m");
	return BF_OK;
}

BfStatus
bfi_event_read(const BfValueChanges *spec, const BfiSource *value, bool is_null, BfEvent *change,
			   BfError *err)
{
	const BfJsonNode *content = value != NULL ? content_of(value) : NULL;

	if (is_null || (content != NULL && content->kind == BF_JSON_NULL))
	{
		change->kind = spec->n_key_columns > 0 ? BF_EVENT_DELETE : BF_EVENT_NONE;
		return BF_OK;
	}
	change->kind = BF_EVENT_ROW;
	if (spec->envelope == BF_ENVELOPE_NONE || value == NULL)
	{
		if (content == NULL || value->changed == NULL ||
			!bfi_json_is_string(bfi_json_member(content, "op"), "d"))
			return BF_OK;
		bf_error(err, BF_ERR_CORRUPT, "the value is a change event that deletes a row");
		return bfi_hinted(err, "Set option \"envelope\" to 'debezium'.");
	}
	BF_TRY(read_event(value, change, err));
	if (spec->n_key_columns > 0 || !(change->kind == BF_EVENT_DELETE ||
									 bfi_json_is_string(bfi_json_member(content, "op"), "u")))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "an update or delete needs a table with a primary key");
	return bfi_hinted(err, "Give the lake table a key with bifang.set_primary_key().");
}

/* ---- the placeholder ---- */

static bool
is_placeholder_scalar(const BfJsonNode *n)
{
	return bfi_json_is_string(n, BF_EVENT_PLACEHOLDER) ||
		   bfi_json_is_string(n, PLACEHOLDER_BASE64) || bfi_json_is_string(n, PLACEHOLDER_UUID) ||
		   bfi_json_is_string(n, PLACEHOLDER_MAP_TEXT);
}

static bool
is_placeholder(const BfJsonNode *n)
{
	static const char text[] = BF_EVENT_PLACEHOLDER;

	if (n == NULL || n->n_nodes <= 2)
		return n != NULL && is_placeholder_scalar(n + n->n_nodes - 1);
	if (n->kind != BF_JSON_ARRAY || n->n_nodes != (int32_t) sizeof text)
		return false;
	for (int32_t i = 1; i < n->n_nodes; i++)
		if (number_of(n + i, UINT8_MAX) != text[i - 1])
			return false;
	return true;
}

/* A path that leads into a value has no value either if that is the placeholder. */
BfStatus
bfi_event_lacks(const BfiColumn *c, bool *lacks, BfError *err)
{
	BfiPath prefix = c->path;
	BfiPlace p = {0};

	*lacks = false;
	if (c->member->of_key || c->member->in_primary_key)
		return BF_OK;
	c->source->search.row_first = c->member->in_row;
	for (int32_t n = 1; n <= c->path.n_steps && !*lacks; n++)
	{
		prefix.n_steps = n;
		BF_TRY(bfi_path_find(c->source, &prefix, &p, err));
		*lacks = p.node != c->source->changed && is_placeholder(p.node);
	}
	return BF_OK;
}

/* ---- the key of a delete ---- */

/* Without the option "key", a key is text unless it is a JSON object or string. */
static BfStatus
begin_key(const BfValueChanges *spec, BfiSource *key, BfView bytes, BfError *err)
{
	bool has_row;

	BF_DATA(err, bytes.ptr != NULL, -1, "the record deletes a row, but has no key");
	if (bfi_source_begin(key, bytes, &has_row, err) == BF_OK)
	{
		if (spec->guesses_key && key->top->kind != BF_JSON_OBJECT &&
			key->top->kind != BF_JSON_STRING)
			key->top = NULL;
		return BF_OK;
	}
	if (!spec->guesses_key || err->code != BF_ERR_CORRUPT)
		return err->code;
	if (key->text.ptr == NULL)
		return bfi_hinted(err, "Set option \"key\" to the format of the records' keys.");
	key->top = NULL;
	return BF_OK;
}

BfStatus
bfi_event_put_key(const BfValueChanges *spec, const BfiColumn *c, BfiSource *key, BfView bytes,
				  int32_t row, BfError *err)
{
	BfValueMember of_key = *c->member;
	BfiColumn from_key = *c;
	bool has_members;

	BF_TRY(begin_key(spec, key, bytes, err));
	has_members = key->top != NULL && content_of(key)->kind == BF_JSON_OBJECT;
	BF_DATA(err, has_members || spec->n_key_columns == 1, -1,
			"the record's key has no members for the columns of the primary key");
	of_key.of_key = true;
	from_key.member = &of_key;
	from_key.source = key;
	from_key.path = (BfiPath){.n_steps = has_members, .steps = c->key_name};
	return bfi_column_put(&from_key, row, err);
}
