/*
 * read/value/event.c: what a record does to a table with a key; see event.h.
 *
 * Debezium's placeholder has the type of its column: a string, its bytes in base64, a map from it
 * to itself for hstore, and for an array one such element or one number for each of its bytes. In
 * an array of UUIDs it is the version 3 UUID of its bytes.
 */
#include "read/value/event.h"

#include "base/ascii.h"
#include "read/value/internal.h"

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

int64_t
bfi_event_time(const BfJsonNode *event)
{
	int64_t ns = number_of(bfi_json_member(event, "ts_ns"), INT64_MAX);
	int64_t ms = number_of(bfi_json_member(event, "ts_ms"), INT64_MAX / 1000000);

	return ns >= 0 || ms < 0 ? ns : ms * 1000000;
}

/* The first and the last table of a snapshot have marks without "_in_data_collection". */
static BfEventSnapshot
snapshot_of(const BfJsonNode *source)
{
	const BfJsonNode *mark = bfi_json_member(source, "snapshot");

	if (bfi_json_is_string(mark, "first") || bfi_json_is_string(mark, "first_in_data_collection"))
		return BF_SNAPSHOT_FIRST;
	if (bfi_json_is_string(mark, "last") || bfi_json_is_string(mark, "last_in_data_collection"))
		return BF_SNAPSHOT_LAST;
	return bfi_json_is_string(mark, "true") || (mark != NULL && mark->kind == BF_JSON_TRUE)
			   ? BF_SNAPSHOT_MIDDLE
			   : BF_SNAPSHOT_NONE;
}

static BfStatus
read_envelope(BfiEvents *e, BfEvent *change, BfError *err)
{
	const BfiSource *s = e->value;
	const BfJsonNode *event = bfi_source_content(s);
	const BfJsonNode *op = bfi_json_member(event, "op");

	if (op == NULL)
	{
		bf_error(err, BF_ERR_CORRUPT, "the value is no change event: it has no member \"op\"");
		return bfi_hinted(err, e->spec->n_key_columns > 0
								   ? "A flattened event must have the columns of the primary key."
								   : "If the topic has plain rows, drop option \"envelope\".");
	}
	e->has_row = s->changed != NULL;
	change->order.lsn =
		number_of(bfi_json_member(bfi_json_member(event, "source"), "lsn"), INT64_MAX);
	change->order.event_ns = bfi_event_time(event);
	change->has_version = bfi_json_member(bfi_json_member(event, "source"), "version") != NULL;
	if (bfi_json_is_string(op, "r"))
		change->snapshot = snapshot_of(bfi_json_member(event, "source"));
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

/* A flattened row can have a column "op" of its own. */
static bool
is_flattened(const BfiEvents *e, const BfJsonNode *content)
{
	bool has_op = bfi_json_member(content, "op") != NULL;
	bool has_key = !has_op && e->spec->n_key_columns > 0 && content->kind == BF_JSON_OBJECT;

	if (has_op &&
		(bfi_json_member(content, "after") != NULL || bfi_json_member(content, "before") != NULL))
		return false;
	for (const BfiMemberColumn *c = e->columns; c < e->columns + e->n_columns; c++)
		if (bfi_is_key_in_value(c))
			has_key = bfi_json_member(content, c->path.steps) != NULL;
	return has_key || bfi_json_member(content, BFI_DELETED_MEMBER) != NULL ||
		   bfi_json_member(content, BFI_OP_MEMBER) != NULL;
}

/* The transform for MongoDB writes a boolean, and the other one a string. */
static bool
is_marked_deleted(const BfJsonNode *row)
{
	const BfJsonNode *deleted = bfi_json_member(row, BFI_DELETED_MEMBER);

	return bfi_json_is_string(deleted, "true") ||
		   (deleted != NULL && deleted->kind == BF_JSON_TRUE) ||
		   bfi_json_is_string(bfi_json_member(row, BFI_OP_MEMBER), "d");
}

static const BfiMemberColumn *
column_reading(const BfiEvents *e, const char *member)
{
	for (const BfiMemberColumn *c = e->columns; c < e->columns + e->n_columns; c++)
		if (!c->member->of_key && bf_ascii_same(c->path.steps, member))
			return c;
	return NULL;
}

static BfStatus
read_row(const BfiEvents *e, const BfJsonNode *row, BfEvent *change, BfError *err)
{
	const bool is_plain = e->spec->envelope == BF_ENVELOPE_NONE;

	if (e->value->changed != NULL && bfi_json_is_string(bfi_json_member(row, "op"), "d"))
	{
		bf_error(err, BF_ERR_CORRUPT, "the value is a change event that deletes a row");
		return bfi_hinted(err, "Set option \"envelope\" to 'debezium'.");
	}
	/* Without an envelope, a table that stores the marker keeps its deleted rows. */
	if (!is_marked_deleted(row) || (is_plain && column_reading(e, BFI_DELETED_MEMBER) != NULL))
		return BF_OK;
	if (is_plain && column_reading(e, BFI_OP_MEMBER) != NULL)
	{
		bf_error(err, BF_ERR_CORRUPT,
				 "the record deletes a row, but a column would store its mark");
		return bfi_hinted(err, "Set option \"envelope\" to 'debezium' to delete such rows, or add "
							   "the column \"__deleted\" to keep them.");
	}
	change->kind = BF_EVENT_DELETE;
	return BF_OK;
}

BfStatus
bfi_event_read(BfiEvents *e, BfView key, BfView value, BfEvent *change, BfError *err)
{
	const BfJsonNode *content = e->value != NULL ? bfi_source_content(e->value) : NULL;
	bool is_row;

	e->key_bytes = key;
	change->key_hash = bfi_event_key_hash(key);
	e->has_row = value.ptr != NULL && (content == NULL || content->kind != BF_JSON_NULL);
	change->kind = e->has_row					? BF_EVENT_ROW
				   : e->spec->n_key_columns > 0 ? BF_EVENT_DELETE
												: BF_EVENT_NONE;
	if (!e->has_row || content == NULL)
		return BF_OK;
	is_row = e->spec->envelope == BF_ENVELOPE_NONE || is_flattened(e, content);
	BF_TRY(is_row ? read_row(e, content, change, err) : read_envelope(e, change, err));
	if (e->spec->n_key_columns > 0 ||
		!(change->kind == BF_EVENT_DELETE ||
		  bfi_json_is_string(bfi_json_member(content, is_row ? BFI_OP_MEMBER : "op"), "u")))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "an update or delete needs a table with a primary key");
	return bfi_hinted(err, "Give the lake table a key with bifang.set_primary_key().");
}

/* ---- the placeholder ---- */

/* The plain form is the shortest. */
static bool
is_placeholder_scalar(const BfJsonNode *n)
{
	if (n->text.len < sizeof BF_EVENT_PLACEHOLDER - 1)
		return false;
	return bfi_json_is_string(n, BF_EVENT_PLACEHOLDER) ||
		   bfi_json_is_string(n, PLACEHOLDER_BASE64) || bfi_json_is_string(n, PLACEHOLDER_UUID) ||
		   bfi_json_is_string(n, PLACEHOLDER_MAP_TEXT);
}

/* As 95, 95.0 or "95", for the types that an array's numbers can have. */
static bool
is_byte(const BfJsonNode *n, char byte)
{
	uint32_t quote = n->kind == BF_JSON_STRING;
	const uint8_t *p = n->text.ptr + quote;
	const uint8_t *end = n->text.ptr + n->text.len - quote;
	int64_t value = -1;

	p += bf_ascii_number(p, (size_t) (end - p), UINT8_MAX, &value);
	if (p < end && *p == '.')
		for (p++; p < end && *p == '0';)
			p++;
	return p == end && value == byte;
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
		if (!is_byte(n + i, text[i - 1]))
			return false;
	return true;
}

/* A path that leads into a value has no value either if that is the placeholder. */
BfStatus
bfi_event_lacks(const BfiMemberColumn *c, bool *lacks, BfiPlace *found, BfError *err)
{
	BfiPath prefix = c->path;
	BfiPlace p = {0};

	*lacks = false;
	*found = p;
	if (c->member->of_key || c->member->in_primary_key)
		return BF_OK;
	c->source->search.row_first = c->member->in_row;
	for (int32_t n = 1; n <= c->path.n_steps && !*lacks; n++)
	{
		prefix.n_steps = n;
		BF_TRY(bfi_path_find(c->source, &prefix, &p, err));
		*lacks = p.node != c->source->changed && is_placeholder(p.node);
	}
	*found = p;
	return BF_OK;
}
