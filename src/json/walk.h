/*
 * json/walk.h: iterates over the elements and members of validated JSON text.
 *
 * A value is its text, without blanks around it. These functions stay within any bytes that they
 * get, but their results have a meaning only for text that the picker (members.h) has taken.
 */
#ifndef BF_JSON_WALK_H
#define BF_JSON_WALK_H

#include "base/json_pick.h"

typedef struct BfJsonWalk
{
	const uint8_t *at;
	const uint8_t *end;
	bool is_object;
} BfJsonWalk;

/* Returns the JSON type of a value. A string is BF_JSON_STRING, with or without escapes. */
static inline BfJsonKind
bf_json_kind(BfView value)
{
	switch (value.len == 0 ? 'n' : *value.ptr)
	{
		case 'n': return BF_JSON_NULL;
		case 'f': return BF_JSON_FALSE;
		case 't': return BF_JSON_TRUE;
		case '"': return BF_JSON_STRING;
		case '[': return BF_JSON_ARRAY;
		case '{': return BF_JSON_OBJECT;
		default: return BF_JSON_NUMBER;
	}
}

/* Returns an iterator over an array's elements or an object's members. */
static inline BfJsonWalk
bf_json_walk(BfView value)
{
	BF_ASSERT(bf_json_kind(value) >= BF_JSON_ARRAY);
	return (BfJsonWalk){value.ptr + 1, value.ptr + value.len, *value.ptr == '{'};
}

/*
 * Reads the next element, or the next key with its value. The key is a string value, with its
 * quotes; for an array it may be NULL. Returns false at the end.
 */
extern bool bf_json_next(BfJsonWalk *w, BfView *key, BfView *value);
/* Finds the last member of an object that has the key, and returns the number of such members. */
extern int32_t bf_json_find(BfView object, BfView key, BfView *value);
extern int64_t bf_json_count(BfView array);
/* Removes the blanks around a document. */
extern BfView bf_json_trim(BfView text);

/* Returns the text between the quotes of a string. */
static inline BfView
bf_json_inside(BfView string)
{
	return string.len < 2 ? (BfView){string.ptr, 0} : (BfView){string.ptr + 1, string.len - 2};
}

static inline bool
bf_json_has_escapes(BfView string)
{
	return string.len > 0 && memchr(string.ptr, '\\', string.len) != NULL;
}

/* Unquotes and unescapes a JSON string into `room`, which needs string.len bytes. */
extern BfView bf_json_string(BfView string, uint8_t *room);
/* Compares the unescaped content of a JSON string with a plain text, bytewise. */
extern int bf_json_string_compare(BfView string, BfView text);
/* Appends a text as a JSON string, with the escapes that PostgreSQL prints. */
extern BfStatus bf_json_append_string(BfBuffer *out, BfView text, BfError *err) BF_MUST_CHECK;

#endif
