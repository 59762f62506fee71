/*
 * engine/compute/json_convert.c: functions of one JSON value; see json_internal.h.
 */
#include "engine/compute/json_internal.h"

#include "engine/compute/numeric.h"
#include "json/walk.h"

#include <math.h>

#define WORD(letters)                                    \
	{                                                    \
		(const uint8_t *) (letters), sizeof(letters) - 1 \
	}
/* The bits of a double that a real lacks. */
#define LOST_BITS 29

_Static_assert(BFI_JSON_RESULT_BYTES >= BF_NUMERIC_BYTES &&
				   BFI_JSON_RESULT_BYTES >= BF_MEMBER_NUMBER_BYTES,
			   "a result has room for any number");

static const BfView words[] = {[BF_JSON_FALSE] = WORD("false"), [BF_JSON_TRUE] = WORD("true")};

static bool
as_text(const BfJsonCall *call, const BfMemberValue *v, BfJsonKind kind, uint8_t *room, BfView *out)
{
	*out = v->text;
	if (v->part <= BF_MEMBER_DECIMAL)
		*out = (BfView){room, (uint32_t) (bf_member_print_number(v->part, v->number, room) - room)};
	else if (v->part == BF_MEMBER_JSON && kind == BF_JSON_STRING)
		*out =
			bf_json_has_escapes(v->text) ? bf_json_string(v->text, room) : bf_json_inside(v->text);
	else if (v->part == BF_MEMBER_JSON && kind > BF_JSON_TRUE)
		return call->keeps_text || bf_json_prints_as_written(v->text);
	return true;
}

/* A cast of jsonb takes no string. A zero with a sign is left to the server, since floats have it.
 */
static bool
as_decimal(const BfJsonCall *call, const BfMemberValue *v, BfJsonKind kind, BfDecimal *out)
{
	BfView text = v->text;
	int scale = 0;

	if (v->part <= BF_MEMBER_DECIMAL)
	{
		out->value =
			v->part == BF_MEMBER_INTEGER ? v->number : bf_member_unscaled(v->number, &scale);
		out->scale = scale;
		return true;
	}
	if (kind != BF_JSON_NUMBER && (kind != BF_JSON_STRING || call->conversion != BF_JSON_BY_TEXT))
		return false;
	if (kind == BF_JSON_STRING && v->part == BF_MEMBER_JSON)
		text = bf_json_inside(text);
	return bf_decimal_parse(text, out) && text.ptr[text.len - 1] != '.' &&
		   (out->value != 0 || *text.ptr != '-');
}

/* A cast of jsonb rounds a tie away from zero, and the text of an integer has no point. */
static bool
as_int(const BfJsonCall *call, BfDecimal d, int64_t *out)
{
	if (d.scale > 0)
	{
		const bf_i128 unit = bf_power_of_ten(d.scale);
		const bf_i128 rest = d.value % unit;

		if (call->conversion == BF_JSON_BY_TEXT)
			return false;
		d.value = d.value / unit + (rest >= unit / 2) - (rest <= -unit / 2);
	}
	*out = (int64_t) d.value;
	return *out == d.value;
}

/* Rounding twice errs only where the double lies halfway between two reals. */
static bool
as_float(const BfJsonCall *call, BfDecimal d, double *out)
{
	uint64_t bits;

	if (!bf_decimal_to_float(d, out))
		return false;
	if (call->function == BF_JSON_AS_DOUBLE)
		return true;
	memcpy(&bits, out, sizeof bits);
	*out = (double) (float) *out;
	return bits << (64 - LOST_BITS) != UINT64_C(1) << 63 &&
		   (d.value == 0 || isnormal((float) *out));
}

static bool
as_boolean(const BfJsonCall *call, const BfMemberValue *v, BfJsonKind kind, int64_t *out)
{
	BfView text;

	*out = kind == BF_JSON_TRUE;
	if (kind != BF_JSON_STRING || call->conversion != BF_JSON_BY_TEXT)
		return kind == BF_JSON_TRUE || kind == BF_JSON_FALSE;
	text = v->part == BF_MEMBER_JSON ? bf_json_inside(v->text) : v->text;
	*out = bf_view_equal(text, words[BF_JSON_TRUE]);
	return *out || bf_view_equal(text, words[BF_JSON_FALSE]);
}

static bool
convert(const BfJsonCall *call, const BfMemberValue *v, BfJsonKind kind, uint8_t *room, BfCell *out)
{
	BfDecimal d;

	out->is_null = kind == BF_JSON_NULL;
	if (out->is_null)
		return call->conversion != BF_JSON_BY_CAST;
	if (call->is_lax && kind != BF_JSON_STRING && kind != BF_JSON_NUMBER &&
		call->function != BF_JSON_AS_BOOLEAN)
		return false;
	if (call->function == BF_JSON_AS_TEXT)
		return as_text(call, v, kind, room, &out->v.view);
	if (call->function == BF_JSON_AS_BOOLEAN)
		return as_boolean(call, v, kind, &out->v.i);
	if (!as_decimal(call, v, kind, &d))
		return false;
	if (call->function == BF_JSON_AS_INT)
		return as_int(call, d, &out->v.i);
	if (call->function != BF_JSON_AS_NUMERIC)
		return as_float(call, d, &out->v.f);
	out->v.view = bf_numeric_encode(d, room);
	return true;
}

bool
bfi_json_convert(const BfJsonCall *call, const BfMemberValue *value, uint8_t *room, BfCell *out)
{
	static const BfView types[] = {
		[BF_JSON_NULL] = WORD("null"),	   [BF_JSON_FALSE] = WORD("boolean"),
		[BF_JSON_TRUE] = WORD("boolean"),  [BF_JSON_NUMBER] = WORD("number"),
		[BF_JSON_STRING] = WORD("string"), [BF_JSON_ARRAY] = WORD("array"),
		[BF_JSON_OBJECT] = WORD("object")};
	const BfJsonKind kind = bf_member_kind(value);
	BfJsonAnswer answer;

	*out = (BfCell){.is_null = false};
	switch (call->function)
	{
		case BF_JSON_TYPEOF: out->v.view = types[kind]; return true;
		case BF_JSON_LENGTH:
			out->v.i = kind == BF_JSON_ARRAY ? bf_json_count(value->text) : 0;
			return kind == BF_JSON_ARRAY;
		case BF_JSON_TEST:
			answer = bf_json_test(call->test, value);
			*out = (BfCell){answer == BF_JSON_UNKNOWN, .v.i = answer == BF_JSON_YES};
			return answer != BF_JSON_DECLINED;
		default: return convert(call, value, kind, room, out);
	}
}
