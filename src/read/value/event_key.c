/*
 * read/value/event_key.c: the primary key of a change, from its rows and from the record's key; see
 * event.h.
 *
 * Debezium's connector for MongoDB has the document's "_id" in the key's member "id", as a string
 * of extended JSON.
 */
#include "base/ascii.h"
#include "base/text.h"
#include "read/value/internal.h"
#include "vec/fill.h"

/* ---- the record's key ---- */

/* Java's IntegerSerializer and LongSerializer, unless the bytes could be meant as text. */
static bool
looks_like_integer(const BfiEvents *e, const BfiMemberColumn *c)
{
	BfKind kind = c->field->type.kind;
	bool is_text = true;

	if (e->spec->n_key_columns != 1 || kind < BF_KIND_INT8 || kind > BF_KIND_INT64 ||
		(e->key_bytes.len != 4 && e->key_bytes.len != 8))
		return false;
	for (const uint8_t *p = e->key_bytes.ptr; p < e->key_bytes.ptr + e->key_bytes.len; p++)
		is_text &= (*p >= ' ' && *p <= '~') || bf_ascii_space(*p);
	return !is_text;
}

/* Without the option "key", a key is text unless it is a JSON object or string, or an integer. */
static BfStatus
begin_key(BfiEvents *e, const BfiMemberColumn *c, BfError *err)
{
	BfiSource *key = &e->key;
	bool has_row;
	BfStatus status;

	BF_DATA(err, e->key_bytes.ptr != NULL, -1, "the record deletes a row, but has no key");
	status = bfi_source_begin(key, e->key_bytes, &has_row, err);
	if (!e->spec->guesses_key || (status != BF_OK && status != BF_ERR_CORRUPT))
		return status;
	if (looks_like_integer(e, c))
		return bfi_source_take_integer(key, e->key_bytes, err);
	if (key->text.ptr == NULL)
		return status;
	if (status != BF_OK || (key->top->kind != BF_JSON_OBJECT && key->top->kind != BF_JSON_STRING))
		key->top = key->payload = NULL;
	return BF_OK;
}

static bool
reads_document_id(const BfiMemberColumn *c)
{
	const char *step = c->path.steps;

	for (int32_t i = 0; i < c->path.n_steps; i++, step += strlen(step) + 1)
		if (strcmp(step, "_id") == 0)
			return true;
	return false;
}

/* A flattened key has the plain value. */
static BfStatus
put_document_id(const BfiMemberColumn *c, const BfJsonNode *id, int32_t row, BfError *err)
{
	BfiSource *key = c->source;
	BfiPlace place = {&key->document, id};
	const BfJsonNode *root;
	BfView text;

	if (id->kind == BF_JSON_STRING)
	{
		BF_TRY(bfi_json_string(key->of_batch, id, &text, err));
		if (bfi_json_parse(key->of_record, text, key->inner.nodes, &root, err) == BF_OK)
			place = (BfiPlace){&key->inner, root};
		else if (err->code != BF_ERR_CORRUPT)
			return err->code;
	}
	return bfi_column_put_at(c, place, row, err);
}

static char *
name_in_key(const BfiMemberColumn *c, const BfJsonNode *key)
{
	char *const *former = c->member->former_names;

	if (former == NULL || bfi_json_member(key, c->key_name) != NULL)
		return c->key_name;
	while (former[1] != NULL && bfi_json_member(key, *former) == NULL)
		former++;
	return *former;
}

/* From a key that was begun, into that row of `to`. */
static BfStatus
put_from_key(const BfiEvents *e, BfiSource *key, const BfiMemberColumn *c, BfVector *to,
			 int32_t row, BfError *err)
{
	const BfJsonNode *content = bfi_source_content(key);
	char *name = name_in_key(c, content);
	bool has_members = content != NULL && content->kind == BF_JSON_OBJECT;
	const BfJsonNode *named = bfi_json_member(content, name);
	const BfJsonNode *id = reads_document_id(c) ? bfi_json_member(content, "id") : NULL;
	BfValueMember of_key = *c->member;
	BfiMemberColumn from_key = *c;

	BF_DATA(err, has_members || e->spec->n_key_columns == 1, -1,
			"the record's key has no members for the columns of the primary key");
	of_key.of_key = true;
	from_key.member = &of_key;
	from_key.source = key;
	from_key.vector = to;
	from_key.path = (BfiPath){.n_steps = has_members, .steps = name};
	return id != NULL && (named == NULL || named == id) ? put_document_id(&from_key, id, row, err)
														: bfi_column_put(&from_key, row, err);
}

BfStatus
bfi_event_put_deleted(BfiEvents *e, const BfiMemberColumn *c, int32_t row, BfEvent *change,
					  BfError *err)
{
	bf_fill_begin(c->vector, row, false);
	if (c->member->of_key || e->has_row)
		BF_TRY(bfi_column_put(c, row, err));
	if (!c->member->of_key && !bf_valid(c->vector->validity, row))
	{
		change->key = BF_EVENT_KEY_USED;
		if (begin_key(e, c, err) != BF_OK ||
			put_from_key(e, &e->key, c, c->vector, row, err) != BF_OK)
			return err->code == BF_ERR_CORRUPT && e->spec->guesses_key && e->key_bytes.ptr != NULL
					   ? bfi_hinted(err, "Set option \"key\" to the format of the records' keys: "
										 "'integer', 'avro' or 'protobuf'. Option \"bad_records\" "
										 "can skip the record.")
					   : err->code;
	}
	BF_DATA(err, bf_valid(c->vector->validity, row), -1,
			"the record deletes a row, but its key has no value for this column");
	return BF_OK;
}

/* The server pads char(n). */
static bool
get_unpadded(BfVector *v, int32_t row, BfValue *out)
{
	bf_fill_end(v, row + 1);
	if (!bf_vector_get(v, row, out))
		return false;
	while (v->type.kind == BF_KIND_STRING && out->v.view.len > 0 &&
		   out->v.view.ptr[out->v.view.len - 1] == ' ')
		out->v.view.len--;
	return true;
}

/* The commonest key is the digits of a single integer, and needs no parser. */
static bool
has_digits_of_key(const BfiEvents *e, const BfiMemberColumn *c, int32_t row)
{
	const BfKind kind = c->field->type.kind;
	int64_t number;
	BfValue v;

	return e->spec->guesses_key && e->spec->n_key_columns == 1 && e->key_bytes.len > 0 &&
		   (kind == BF_KIND_INT32 || kind == BF_KIND_INT64) &&
		   bf_ascii_number(e->key_bytes.ptr, e->key_bytes.len, INT64_MAX, &number) ==
			   e->key_bytes.len &&
		   number >= 0 && get_unpadded(c->vector, row, &v) &&
		   number == (kind == BF_KIND_INT32 ? v.v.i32 : v.v.i64);
}

/* A key that cannot be read proves nothing: a tombstone with it is a bad record. */
BfStatus
bfi_event_compare_key(BfiEvents *e, int32_t row, BfEventKey *out, BfError *err)
{
	BfEventKey found = BF_EVENT_KEY_UNKNOWN;

	*out = BF_EVENT_KEY_UNKNOWN;
	for (const BfiMemberColumn *c = e->columns;
		 e->key_bytes.ptr != NULL && c < e->columns + e->n_columns; c++)
	{
		BfValue in_key;
		BfValue in_row;

		if (!bfi_is_key_in_value(c))
			continue;
		if (has_digits_of_key(e, c, row))
		{
			found = BF_EVENT_KEY_SAME;
			break;
		}
		if ((found == BF_EVENT_KEY_UNKNOWN && begin_key(e, c, err) != BF_OK) ||
			put_from_key(e, &e->key, c, c->in_key, 0, err) != BF_OK)
			return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
		if (!get_unpadded(c->in_key, 0, &in_key) || !get_unpadded(c->vector, row, &in_row))
			return BF_OK;
		if (found != BF_EVENT_KEY_OTHER)
			found =
				bf_value_compare(&in_key, &in_row) == 0 ? BF_EVENT_KEY_SAME : BF_EVENT_KEY_OTHER;
	}
	*out = found;
	return BF_OK;
}

/* ---- the source's primary key ---- */

/* Returns the member of the object that the column reads, or NULL. */
static const BfJsonNode *
member_read(const BfiMemberColumn *c, const BfJsonNode *object)
{
	const BfJsonNode *found =
		bfi_json_spelled(object, c->path.name != NULL ? c->path.name : "", c->path.is_exact);
	const char *step = c->path.steps;

	for (int32_t i = 0; found == NULL && i < c->path.n_steps; i++, step += strlen(step) + 1)
		found = bfi_json_spelled(object, step, c->path.is_exact && i == c->path.n_steps - 1);
	return found;
}

static bool
is_in_primary_key(const BfiEvents *e, const BfJsonNode *key, const BfJsonNode *member)
{
	for (const BfiMemberColumn *c = e->columns; c < e->columns + e->n_columns; c++)
		if (c->member->in_primary_key &&
			(member_read(c, key) == member ||
			 bfi_json_spelled(key, reads_document_id(c) ? "id" : c->key_name, c->path.is_exact) ==
				 member))
			return true;
	return false;
}

static bool
has_name(const BfJsonNode *row, BfView name)
{
	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes; m += m->n_nodes)
		if (m->name.len == name.len && memcmp(m->name.ptr, name.ptr, name.len) == 0)
			return true;
	return false;
}

static BfStatus
refuse_key(BfiEvents *e, const char *finding, BfView member, BfError *err)
{
	char name[BFI_QUOTE_BYTES];

	bfi_quote(member, name);
	bf_error(err, BF_ERR_CORRUPT, "the source has another primary key: the record's key %s%s",
			 finding, name);
	return bfi_misfit(e->value,
					  "Give the lake table the key of its source with bifang.set_primary_key(). If "
					  "its own key is unique in the source, and updates and deletes have the "
					  "whole old row, set option \"custom_keys\" instead.",
					  err);
}

/* A key without any of the row's members, and one without members, tell nothing. */
BfStatus
bfi_event_check_key(BfiEvents *e, const BfEvent *change, BfError *err)
{
	const BfiMemberColumn *any = NULL;
	const BfJsonNode *row = e->value->changed;
	const BfJsonNode *key;
	bool is_of_row = false;

	for (const BfiMemberColumn *c = e->columns; c < e->columns + e->n_columns; c++)
		any = bfi_is_key_in_value(c) ? c : any;
	if (any == NULL || e->key_bytes.len == 0 ||
		(e->spec->guesses_key && bf_ascii_digit(e->key_bytes.ptr[0])))
		return BF_OK;
	if (change->key != BF_EVENT_KEY_SAME && begin_key(e, any, err) != BF_OK)
		return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
	key = bfi_source_content(&e->key);
	row = row != NULL ? row : bfi_source_content(e->value);
	if (key == NULL || key->kind != BF_JSON_OBJECT || row == NULL || row->kind != BF_JSON_OBJECT)
		return BF_OK;
	for (const BfJsonNode *m = key + 1; m < key + key->n_nodes; m += m->n_nodes)
		if (is_in_primary_key(e, key, m))
			is_of_row = true;
		else if (has_name(row, m->name))
			return refuse_key(e, "has the member", m->name, err);
	for (const BfiMemberColumn *c = e->columns; is_of_row && c < e->columns + e->n_columns; c++)
		if (bfi_is_key_in_value(c) && !reads_document_id(c) && member_read(c, key) == NULL &&
			member_read(c, row) != NULL)
			return refuse_key(e, "lacks the member", member_read(c, row)->name, err);
	return BF_OK;
}

/* ---- trust ---- */

/* FNV-1a. */
uint32_t
bfi_event_key_hash(BfView key)
{
	uint32_t hash = UINT32_C(2166136261);

	for (uint32_t i = 0; i < key.len; i++)
		hash = (uint32_t) ((hash ^ key.ptr[i]) * UINT64_C(16777619));
	return hash;
}

/* t->n_keys: it is not doubted. */
static int32_t
place_of_key(const BfEventTrust *t, uint32_t hash)
{
	int32_t i = 0;

	while (i < t->n_keys && t->keys[i] != hash)
		i++;
	return i;
}

static void
remove_key(BfEventTrust *t, int32_t i)
{
	if (i < t->n_keys)
		memmove(&t->keys[i], &t->keys[i + 1], (size_t) (--t->n_keys - i) * sizeof *t->keys);
}

void
bf_event_trust_note(BfEventTrust *t, const BfEvent *change)
{
	if (change->key != BF_EVENT_KEY_SAME && change->key != BF_EVENT_KEY_OTHER)
		return;
	remove_key(t, place_of_key(t, change->key_hash));
	if (change->key == BF_EVENT_KEY_SAME)
	{
		t->excess -= t->excess > 0;
		return;
	}
	t->excess += t->excess < BF_EVENT_EXCESS_MAX;
	if (t->n_keys == BF_EVENT_DOUBTED_KEYS)
		remove_key(t, 0);
	t->keys[t->n_keys++] = change->key_hash;
}

bool
bf_event_is_trusted(const BfEventTrust *t, const BfEvent *change)
{
	return change->key != BF_EVENT_KEY_USED ||
		   (t->excess == 0 && place_of_key(t, change->key_hash) == t->n_keys);
}

/* ---- an update of the key ---- */

/* Where "before" has no value for the column, the old place is the new one. */
static BfStatus
find_old_and_new(const BfiMemberColumn *c, BfiPlace *old, BfiPlace *new, BfError *err)
{
	BfiSource *s = c->source;
	const char *step = c->path.steps;

	s->search.row_first = c->member->in_row;
	BF_TRY(bfi_path_find(s, &c->path, new, err));
	*old = (BfiPlace){&s->document, bfi_json_member(bfi_source_content(s), "before")};
	for (int32_t i = 0; i < c->path.n_steps && old->node != NULL; i++, step += strlen(step) + 1)
		if (c->member->in_row || i > 1 ||
			(strcmp(step, "payload") != 0 && strcmp(step, "after") != 0))
			BF_TRY(bfi_member_find(s, *old, step, old, err));
	if (old->node == NULL || old->node->kind == BF_JSON_NULL || new->node == NULL)
		*old = *new;
	return BF_OK;
}

BfStatus
bfi_event_moves(const BfiEvents *e, bool *moves, BfError *err)
{
	const BfJsonNode *event =
		e->spec->envelope != BF_ENVELOPE_NONE ? bfi_source_content(e->value) : NULL;
	const BfJsonNode *before = bfi_json_member(event, "before");

	*moves = false;
	if (before == NULL || before->kind != BF_JSON_OBJECT ||
		!bfi_json_is_string(bfi_json_member(event, "op"), "u"))
		return BF_OK;
	for (const BfiMemberColumn *c = e->columns; c < e->columns + e->n_columns && !*moves; c++)
	{
		BfiPlace old;
		BfiPlace new;

		if (!bfi_is_key_in_value(c))
			continue;
		BF_TRY(find_old_and_new(c, &old, &new, err));
		*moves = old.node != new.node &&
				 (old.node->text.len != new.node->text.len ||
				  memcmp(old.node->text.ptr, new.node->text.ptr, old.node->text.len) != 0);
	}
	return BF_OK;
}

/* Debezium gives every record headers, so they are parsed only if they have the word. */
static bool
mentions(BfView text, const char *word)
{
	const size_t n = strlen(word);

	for (size_t i = 0; i + n <= text.len; i++)
		if (text.ptr[i] == (uint8_t) *word && memcmp(text.ptr + i, word, n) == 0)
			return true;
	return false;
}

/* *out has no `ptr` if there is no such header. */
static BfStatus
find_header(BfiSource *s, BfView headers, const char *name, BfView *out, BfError *err)
{
	const BfJsonNode *all;
	uint8_t *room;
	BfView text;

	*out = (BfView){NULL, 0};
	BF_TRY(bfi_json_parse(s->of_batch, headers, s->inner.nodes, &all, err));
	for (const BfJsonNode *h = all + 1; h < all + all->n_nodes; h += h->n_nodes)
	{
		const BfJsonNode *value = bfi_json_member(h, "value");

		if (!bfi_json_is_string(bfi_json_member(h, "key"), name) || value == NULL ||
			value->kind != BF_JSON_STRING)
			continue;
		BF_TRY(bfi_json_string(s->of_batch, value, &text, err));
		BF_NEW_RAW(s->of_batch, room, text.len + 1, err);
		BF_DATA(err, bf_base64_decode(text, room, out), -1, "a header is not in base64");
	}
	return BF_OK;
}

/* A header that is no JSON tells nothing. */
BfStatus
bfi_event_read_headers(BfiEvents *e, BfView headers, BfEvent *change, BfError *err)
{
	const bool is_delete = change->kind == BF_EVENT_DELETE;
	const char *name = is_delete ? "__debezium.newkey" : "__debezium.oldkey";
	BfView key;
	bool has_row;

	if (!e->has_row || e->spec->n_key_columns == 0 || !mentions(headers, name + 2))
		return BF_OK;
	if (find_header(&e->header, headers, name, &key, err) != BF_OK ||
		bfi_source_begin(&e->header, key, &has_row, err) != BF_OK)
		return err->code == BF_ERR_CORRUPT ? BF_OK : err->code;
	if (e->header.top != NULL)
		change->half = is_delete ? BF_EVENT_FIRST_HALF : BF_EVENT_SECOND_HALF;
	return BF_OK;
}

BfStatus
bfi_event_put_old(BfiEvents *e, const BfiMemberColumn *c, int32_t row, const BfEvent *change,
				  BfError *err)
{
	BfiPlace old;
	BfiPlace new;

	if (change->half == BF_EVENT_SECOND_HALF)
	{
		BF_TRY(put_from_key(e, &e->header, c, c->vector, row, err));
		BF_DATA(err, bf_valid(c->vector->validity, row), -1, "the old key lacks this column");
		return BF_OK;
	}
	if (c->member->of_key)
		return bfi_column_put(c, row, err);
	BF_TRY(find_old_and_new(c, &old, &new, err));
	return bfi_column_put_at(c, old, row, err);
}
