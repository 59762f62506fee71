/*
 * iceberg/spec/metadata_text.c: the text of table metadata, at little cost for each snapshot.
 *
 * Most of a metadata file is history, which the next version repeats. A table that is flushed every
 * second has it written once a second, and read by every session that uses the table.
 *
 * Writing gives the bytes of Jansson's compact form, without its search for cycles and its printf.
 *
 * Reading takes the items that an earlier version has too from that version's tree. Only the rest
 * is parsed:
 *
 *     the file    "snapshots":[{"snapshot-id":7,...},{"snapshot-id":8,...}]
 *     is parsed   "snapshots":[{},{"snapshot-id":8,...}]
 *
 * An item is taken only if writing it gives exactly the bytes of the file. So the result does not
 * depend on what the earlier tree is.
 *
 * The nodes of an old item lie all over the heap, which makes walking them slow. So a version can
 * keep the text of each item, for comparing and for writing.
 */
#include "iceberg/spec/internal.h"

/* So many items of an earlier list may have been removed in one place. */
#define REMOVED_ITEMS_MAX 64

const char *const bfi_history_keys[BFI_HISTORY_LISTS] = {"snapshots", "snapshot-log",
														 "metadata-log"};

/* The text of each item of a list, in the list's order. */
typedef struct ListText
{
	const json_t *list; /* borrowed from the version's tree */
	size_t *ends;		/* of each item in `bytes` */
	const uint8_t *bytes;
} ListText;

struct BfIceHistoryText
{
	ListText lists[BFI_HISTORY_LISTS];
};

/* NULL: the version has no text of such a list. */
static const ListText *
list_text(const BfIceHistoryText *history, const char *key)
{
	for (int i = 0; history != NULL && i < BFI_HISTORY_LISTS; i++)
		if (strcmp(key, bfi_history_keys[i]) == 0)
			return &history->lists[i];
	return NULL;
}

static BfView
item_text(const ListText *t, size_t i)
{
	const size_t start = i > 0 ? t->ends[i - 1] : 0;

	BF_ASSERT(i < json_array_size(t->list));
	return (BfView){t->bytes + start, (uint32_t) (t->ends[i] - start)};
}

int32_t
bfi_history_find(const json_t *list, size_t *next, const json_t *item)
{
	const size_t n = json_array_size(list);

	for (size_t i = *next; i < n && i <= *next + REMOVED_ITEMS_MAX; i++)
		if (json_array_get(list, i) == item)
		{
			*next = i + 1;
			return (int32_t) i;
		}
	return -1;
}

/* Writing ------------------------------------------------------------------------------------- */

/* Text is appended to a buffer, or else compared with the beginning of `expected`. */
typedef struct Output
{
	BfBuffer *buffer;
	BfView expected;
	bool has_failed;
} Output;

/* Jansson goes on after a failure within an object's key, so every later call has to fail too. */
static int
put(const char *text, size_t n, void *arg)
{
	Output *o = arg;
	BfError ignored;

	if (o->has_failed)
		return -1;
	if (o->buffer != NULL)
		o->has_failed = bf_buffer_append(o->buffer, text, n, &ignored) != BF_OK;
	else if (n <= o->expected.len && memcmp(o->expected.ptr, text, n) == 0)
		o->expected = (BfView){o->expected.ptr + n, o->expected.len - (uint32_t) n};
	else
		o->has_failed = true;
	return o->has_failed ? -1 : 0;
}

static void
put_by_jansson(Output *o, const json_t *json)
{
	if (json_dump_callback(json, put, o, JSON_COMPACT | JSON_ENCODE_ANY) != 0)
		o->has_failed = true;
}

static void
put_string(Output *o, const char *text, size_t n)
{
	uint8_t is_special = 0;
	json_t *string;

	for (size_t i = 0; i < n; i++)
		is_special |=
			((uint8_t) (text[i] - ' ') > '~' - ' ') | (text[i] == '"') | (text[i] == '\\');
	if (!is_special)
	{
		put("\"", 1, o);
		put(text, n, o);
		put("\"", 1, o);
		return;
	}
	string = json_stringn(text, n);
	put_by_jansson(o, string);
	json_decref(string);
}

static void
put_digits(Output *o, json_int_t value)
{
	char digits[20];
	size_t at = sizeof digits;

	BF_ASSERT(value >= 0);
	do
		digits[--at] = (char) ('0' + value % 10);
	while ((value /= 10) > 0);
	put(digits + at, sizeof digits - at, o);
}

static void
put_value(Output *o, json_t *json)
{
	if (json_is_string(json))
		put_string(o, json_string_value(json), json_string_length(json));
	else if (json_is_integer(json) && json_integer_value(json) >= 0)
		put_digits(o, json_integer_value(json));
	else if (json_array_size(json) > 0)
	{
		for (size_t i = 0; i < json_array_size(json) && !o->has_failed; i++)
		{
			put(i == 0 ? "[" : ",", 1, o);
			put_value(o, json_array_get(json, i));
		}
		put("]", 1, o);
	}
	else if (json_object_size(json) > 0)
	{
		const char *before = "{";

		for (void *it = json_object_iter(json); it != NULL && !o->has_failed;
			 it = json_object_iter_next(json, it), before = ",")
		{
			put(before, 1, o);
			put_string(o, json_object_iter_key(it), strlen(json_object_iter_key(it)));
			put(":", 1, o);
			put_value(o, json_object_iter_value(it));
		}
		put("}", 1, o);
	}
	else
		put_by_jansson(o, json);
}

/* How many bytes at the start of `text` are those of the item; 0 = it does not stand there. */
static size_t
length_at(BfView text, json_t *item)
{
	Output o = {.expected = text};

	put_value(&o, item);
	return o.has_failed ? 0 : text.len - o.expected.len;
}

/* `known` may be NULL, and *next is as for bfi_history_find. */
static void
put_item(Output *o, json_t *item, const ListText *known, size_t *next)
{
	const int32_t at = known != NULL ? bfi_history_find(known->list, next, item) : -1;
	BfView text;

	if (at < 0)
	{
		put_value(o, item);
		return;
	}
	text = item_text(known, (size_t) at);
	BF_ASSERT(length_at(text, item) == text.len);
	put((const char *) text.ptr, text.len, o);
}

static void
put_list(Output *o, const json_t *list, const ListText *known)
{
	size_t next = 0;

	put("[", 1, o);
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		put(",", i > 0, o);
		put_item(o, json_array_get(list, i), known, &next);
	}
	put("]", 1, o);
}

bool
bfi_json_write(const json_t *json, const BfIceHistoryText *earlier, BfBuffer *out)
{
	Output o = {.buffer = out};
	bool is_first = true;
	const char *key;
	json_t *value;

	BF_ASSERT(json_is_object(json));
	put("{", 1, &o);
	json_object_foreach((json_t *) json, key, value)
	{
		put(",", !is_first, &o);
		is_first = false;
		put_string(&o, key, strlen(key));
		put(":", 1, &o);
		if (json_is_array(value))
			put_list(&o, value, list_text(earlier, key));
		else
			put_value(&o, value);
	}
	put("}", 1, &o);
	return !o.has_failed;
}

static BfStatus
keep_list(BfArena *a, BfBuffer *scratch, const ListText *known, ListText *t, BfError *err)
{
	Output o = {.buffer = scratch};
	size_t next = 0;

	scratch->len = 0;
	BF_NEW(a, t->ends, json_array_size(t->list), err);
	for (size_t i = 0; i < json_array_size(t->list); i++)
	{
		put_item(&o, json_array_get(t->list, i), known, &next);
		t->ends[i] = scratch->len;
	}
	if (o.has_failed)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	if (scratch->len > 0)
		BF_TRY_PTR(a, t->bytes, bf_arena_memdup(a, scratch->data, scratch->len), err);
	return BF_OK;
}

BfStatus
bfi_history_keep_text(BfArena *a, BfIceMetadata *m, const BfIceMetadata *earlier, BfError *err)
{
	BfIceHistoryText *history;
	BfStatus status = BF_OK;
	BfBuffer scratch;

	BF_ASSERT(!m->lean);
	BF_NEW(a, history, 1, err);
	bf_buffer_init(&scratch, bf_arena_host(a), BF_ICE_JSON_BYTES_MAX);
	for (int i = 0; status == BF_OK && i < BFI_HISTORY_LISTS; i++)
	{
		history->lists[i].list = json_object_get(m->json, bfi_history_keys[i]);
		status = keep_list(a, &scratch, list_text(earlier->history_text, bfi_history_keys[i]),
						   &history->lists[i], err);
	}
	bf_buffer_free(&scratch);
	m->history_text = status == BF_OK ? history : NULL;
	return status;
}

/* Reading ------------------------------------------------------------------------------------- */

typedef struct Taken
{
	const char *list;
	size_t index;
	json_t *item; /* borrowed from the earlier tree */
} Taken;

typedef struct Scan
{
	BfView text;
	const BfIceMetadata *earlier;
	BfBuffer *rest;	 /* the text up to `copied`, without the items that are taken */
	BfBuffer *taken; /* Taken */
	size_t copied;
	const char *list; /* the top-level key that was passed last; NULL = not one of history */
	size_t index;	  /* of the item at hand */
	size_t next;	  /* the first item of the earlier list that may still come */
} Scan;

/* Returns the place of the closing quote. */
static size_t
end_of_string(BfView text, size_t at)
{
	for (at++; at < text.len && text.ptr[at] != '"'; at++)
		at += text.ptr[at] == '\\';
	return at;
}

static void
note_key(Scan *s, size_t at, size_t end)
{
	s->list = NULL;
	s->index = s->next = 0;
	for (int i = 0; i < BFI_HISTORY_LISTS && end < s->text.len; i++)
		if (end - at == strlen(bfi_history_keys[i]) &&
			memcmp(s->text.ptr + at, bfi_history_keys[i], end - at) == 0)
			s->list = bfi_history_keys[i];
}

static size_t
length_of_known(BfView text, BfView item)
{
	return item.len <= text.len && memcmp(text.ptr, item.ptr, item.len) == 0 ? item.len : 0;
}

/* *length = 0: the earlier list lacks the object that begins at `at`. */
static BfStatus
take_item(Scan *s, size_t at, size_t *length, BfError *err)
{
	const json_t *list = json_object_get(s->earlier->json, s->list);
	const ListText *known = list_text(s->earlier->history_text, s->list);
	const BfView text = {s->text.ptr + at, (uint32_t) (s->text.len - at)};

	*length = 0;
	for (size_t i = s->next; i < json_array_size(list) && i <= s->next + REMOVED_ITEMS_MAX; i++)
	{
		const Taken taken = {s->list, s->index, json_array_get(list, i)};

		*length = known != NULL ? length_of_known(text, item_text(known, i))
								: length_at(text, taken.item);
		if (*length == 0)
			continue;
		BF_TRY(bf_buffer_append(s->rest, s->text.ptr + s->copied, at - s->copied, err));
		BF_TRY(bf_buffer_append(s->rest, "{}", 2, err));
		s->copied = at + *length;
		s->next = i + 1;
		return bf_buffer_append(s->taken, &taken, sizeof taken, err);
	}
	return BF_OK;
}

static BfStatus
scan(Scan *s, BfError *err)
{
	bool is_in_list = false;
	int64_t depth = 0;

	for (size_t at = 0; at < s->text.len; at++)
	{
		const uint8_t c = s->text.ptr[at];
		size_t length = 0;

		if (c == '"')
		{
			const size_t end = end_of_string(s->text, at);

			if (depth == 1)
				note_key(s, at + 1, end);
			at = end;
		}
		if (depth == 1)
			is_in_list = c == '[' && s->list != NULL;
		if (depth == 2 && is_in_list && c == '{')
			BF_TRY(take_item(s, at, &length, err));
		s->index += depth == 2 && c == ',';
		if (length > 0)
			at += length - 1;
		else
			depth += (c == '{' || c == '[') - (c == '}' || c == ']');
	}
	return bf_buffer_append(s->rest, s->text.ptr + s->copied, s->text.len - s->copied, err);
}

static bool
put_taken(const Scan *s, json_t *root)
{
	for (size_t at = 0; at < s->taken->len; at += sizeof(Taken))
	{
		Taken taken;

		memcpy(&taken, s->taken->data + at, sizeof taken);
		if (json_array_set(json_object_get(root, taken.list), taken.index, taken.item) != 0)
			return false;
	}
	return true;
}

json_t *
bfi_json_parse_after(const BfHost *host, BfView text, const BfIceMetadata *earlier)
{
	BfBuffer rest, taken;
	Scan s = {.text = text, .earlier = earlier, .rest = &rest, .taken = &taken};
	json_t *root = NULL;
	BfError ignored = {0};

	bf_buffer_init(&rest, host, BF_ICE_JSON_BYTES_MAX);
	bf_buffer_init(&taken, host, BF_ICE_JSON_BYTES_MAX);
	if (scan(&s, &ignored) == BF_OK && taken.len > 0)
		root = json_loadb((const char *) rest.data, rest.len, JSON_REJECT_DUPLICATES, NULL);
	if (root != NULL && !put_taken(&s, root))
	{
		json_decref(root);
		root = NULL;
	}
	bf_buffer_free(&rest);
	bf_buffer_free(&taken);
	return root;
}
