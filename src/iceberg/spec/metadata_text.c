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
 */
#include "iceberg/spec/internal.h"

const char *const bfi_history_keys[BFI_HISTORY_LISTS] = {"snapshots", "snapshot-log",
														 "metadata-log"};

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

bool
bfi_json_write(const json_t *json, BfBuffer *out)
{
	Output o = {.buffer = out};

	put_value(&o, (json_t *) json);
	return !o.has_failed;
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
	const json_t *earlier;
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

/* *length = 0: the earlier list lacks the object that begins at `at`. */
static BfStatus
take_item(Scan *s, size_t at, size_t *length, BfError *err)
{
	const json_t *list = json_object_get(s->earlier, s->list);

	*length = 0;
	for (size_t i = s->next; i < json_array_size(list) && i <= s->next + BFI_REMOVED_ITEMS_MAX; i++)
	{
		const Taken taken = {s->list, s->index, json_array_get(list, i)};
		Output o = {.expected = {s->text.ptr + at, (uint32_t) (s->text.len - at)}};

		put_value(&o, taken.item);
		if (o.has_failed)
			continue;
		*length = s->text.len - at - o.expected.len;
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
bfi_json_parse_after(const BfHost *host, BfView text, const json_t *earlier)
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
