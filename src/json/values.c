/*
 * json/values.c: see values.h.
 */
#include "json/values.h"

#include "base/ascii.h"
#include "json/walk.h"

#define PRINTED_DEPTH_MAX 32

bool
bf_json_step_of_name(const char *name, BfJsonStep *out)
{
	const size_t digits_max = 9;
	const size_t n = strlen(name);
	int64_t position = 0;

	*out = (BfJsonStep){.has_key = true, .key = {(const uint8_t *) name, (uint32_t) n}};
	out->has_position =
		n > 0 && n <= digits_max && bf_ascii_number(name, n, INT32_MAX, &position) == n;
	out->position = (int32_t) position;
	return out->has_position || n == 0 || name[strspn(name, "0123456789+- \t\n\r\v\f")] != '\0';
}

static bool
find_element(BfView array, int64_t position, BfView *element)
{
	BfJsonWalk w = bf_json_walk(array);

	position += position < 0 ? bf_json_count(array) : 0;
	while (position >= 0 && bf_json_next(&w, element, element))
		if (position-- == 0)
			return true;
	return false;
}

/* Jsonb takes a scalar for an array that has only it, and so does a lax path. */
bool
bf_json_follow(BfMemberValue *value, const BfJsonStep *step, bool lax)
{
	const BfView text = {value->text.ptr, value->text.len};
	const BfJsonKind kind = bf_member_kind(value);
	const bool is_first_or_last =
		step->has_position && (step->position == 0 || step->position == -1);
	int32_t found = 0;

	if (kind == BF_JSON_OBJECT && step->has_key)
		found = bf_json_find(text, step->key, &value->text);
	else if (kind == BF_JSON_ARRAY && step->has_position)
		found = find_element(text, step->position, &value->text);
	else if (kind == BF_JSON_ARRAY ? lax : is_first_or_last && (lax || kind != BF_JSON_OBJECT))
		return false;
	value->part = found > 0 ? BF_MEMBER_JSON : BF_MEMBER_PARTS;
	return found <= 1;
}

/* ---- the text that jsonb prints ---- */

static bool
number_stays(BfView number)
{
	bool is_zero = true;

	for (uint32_t i = 0; i < number.len; i++)
	{
		if (number.ptr[i] == 'e' || number.ptr[i] == 'E')
			return false;
		is_zero &= number.ptr[i] <= '0';
	}
	return *number.ptr != '-' || !is_zero;
}

static bool
string_stays(BfView string)
{
	for (uint32_t i = 0; i + 1 < string.len; i += string.ptr[i] == '\\' ? 2 : 1)
		if (string.ptr[i] == '\\' && (string.ptr[i + 1] == 'u' || string.ptr[i + 1] == '/'))
			return false;
	return true;
}

/* Shorter keys come first. */
static bool
key_follows(BfView before, BfView key)
{
	return !bf_json_has_escapes(key) &&
		   (before.len != key.len ? before.len < key.len : bf_view_compare(before, key) < 0);
}

/* Is the part preceded by nothing, or by a separator and one blank? Moves *at behind it. */
static bool
is_next(const uint8_t **at, BfView part, bool is_first)
{
	const bool is = is_first ? part.ptr == *at : part.ptr - *at == 2 && (*at)[1] == ' ';

	*at = part.ptr + part.len;
	return is;
}

static bool
value_stays(BfView value, int depth)
{
	const BfJsonKind kind = bf_json_kind(value);
	const uint8_t *at;
	BfView before = {0};
	BfView key = {0};
	BfView inner;
	BfJsonWalk w;

	if (kind < BF_JSON_ARRAY)
		return kind == BF_JSON_NUMBER ? number_stays(value) : string_stays(value);
	w = bf_json_walk(value);
	for (at = w.at; bf_json_next(&w, &key, &inner); before = key)
		if ((w.is_object &&
			 !(is_next(&at, key, at == value.ptr + 1) && key_follows(before, key))) ||
			!is_next(&at, inner, at == value.ptr + 1) || depth == PRINTED_DEPTH_MAX ||
			!value_stays(inner, depth + 1))
			return false;
	return at + 1 == w.end;
}

bool
bf_json_prints_as_written(BfView value)
{
	return value_stays(value, 0);
}
