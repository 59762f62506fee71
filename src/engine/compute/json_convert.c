/*
 * engine/compute/json_convert.c: functions of one JSON value; see json_internal.h.
 */
#include "engine/compute/json_internal.h"

#include "base/ascii.h"
#include "engine/compute/numeric.h"
#include "json/walk.h"
#include "vec/powers.h"
#include "vec/server_numeric.h"

#define INLINED inline __attribute__((always_inline))
#define WORD(letters)                                    \
	{                                                    \
		(const uint8_t *) (letters), sizeof(letters) - 1 \
	}
/* The bits of a double that a real lacks. */
#define LOST_BITS 29

/* The bytes that a result may need beside those of its value, as a multiple of a word. */
#define RESULT_BYTES BF_SERVER_NUMERIC_BYTES
#define BLOCK_BYTES_MIN ((size_t) 16 << 10)

_Static_assert(RESULT_BYTES >= BF_NUMERIC_BYTES && RESULT_BYTES >= BF_MEMBER_NUMBER_BYTES,
			   "a result has room for any number");

static const BfView words[] = {[BF_JSON_FALSE] = WORD("false"), [BF_JSON_TRUE] = WORD("true")};

static INLINED bool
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

static INLINED bool
as_json(const BfMemberValue *v, uint8_t *room, BfView *out)
{
	*out = v->text;
	if (v->part <= BF_MEMBER_DECIMAL)
		*out = (BfView){room, (uint32_t) (bf_member_print_number(v->part, v->number, room) - room)};
	if (v->part != BF_MEMBER_STRING)
		return true;
	for (uint32_t i = 0; i < v->text.len; i++)
		if ((room[i + 1] = v->text.ptr[i]) < ' ' || room[i + 1] == '"' || room[i + 1] == '\\')
			return false;
	room[0] = room[v->text.len + 1] = '"';
	*out = (BfView){room, v->text.len + 2};
	return true;
}

/* Reads a JSON number of at most 18 bytes without a sign or an exponent. */
static INLINED bool
as_short_decimal(BfView number, BfDecimal *out)
{
	const uint8_t *end = number.ptr + number.len;
	const uint8_t *point = end - 1;
	uint64_t value = 0;

	if (number.len > BF_POWER_OF_TEN_MAX)
		return false;
	for (const uint8_t *p = number.ptr; p < end; p++)
		if (*p >= '0' && *p <= '9')
			value = value * 10 + *p - '0';
		else if (*p == '.')
			point = p;
		else
			return false;
	out->value = value;
	out->scale = (int32_t) (end - 1 - point);
	return true;
}

/* A cast of jsonb takes no string. A zero with a sign is left to the server, since floats have it.
 */
static INLINED bool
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
	if (kind == BF_JSON_NUMBER && as_short_decimal(text, out))
		return true;
	if (kind != BF_JSON_NUMBER && (kind != BF_JSON_STRING || call->conversion != BF_JSON_BY_TEXT))
		return false;
	if (kind == BF_JSON_STRING && v->part == BF_MEMBER_JSON)
		text = bf_json_inside(text);
	return bf_decimal_parse(text, out) && text.ptr[text.len - 1] != '.' &&
		   (out->value != 0 || *text.ptr != '-');
}

/* A cast of jsonb rounds a tie away from zero, and the text of an integer has no point. */
static INLINED bool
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

/* Rounding twice errs only where the double lies halfway between two reals. With few digits no
 * real underflows. */
static INLINED bool
as_float(BfJsonFunction function, BfDecimal d, double *out)
{
	uint64_t bits;

	if (d.scale == 0 && d.value == (int64_t) d.value)
		*out = (double) (int64_t) d.value;
	else if (d.scale <= BF_POWER_OF_TEN_MAX && d.value == (int32_t) d.value)
		*out = (double) (int32_t) d.value / (double) bf_powers_of_ten[d.scale];
	else if (!bf_decimal_to_float(d, out))
		return false;
	if (function == BF_JSON_AS_DOUBLE)
		return true;
	memcpy(&bits, out, sizeof bits);
	*out = (double) (float) *out;
	return bits << (64 - LOST_BITS) != UINT64_C(1) << 63 && d.scale <= BF_POWER_OF_TEN_MAX;
}

static INLINED bool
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

/* Takes only the standard form, with four hyphens. */
static bool
as_uuid(BfView text, uint8_t *room, BfView *out)
{
	static const uint8_t places[] = {0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34};
	int wrong = 0;

	if (text.len != 36 || text.ptr[8] != '-' || text.ptr[13] != '-' || text.ptr[18] != '-' ||
		text.ptr[23] != '-')
		return false;
	for (size_t i = 0; i < sizeof places; i++)
	{
		const int high = bf_ascii_hex(text.ptr[places[i]]);
		const int low = bf_ascii_hex(text.ptr[places[i] + 1]);

		wrong |= high | low;
		room[i] = (uint8_t) (high * 16 + low);
	}
	*out = (BfView){room, sizeof places};
	return wrong >= 0;
}

/* A lane has a numeric without its length word. */
static INLINED BfView
as_numeric(const BfDecimal *d, uint8_t *room)
{
	const size_t word = sizeof(uint32_t);

	if (d->value != (int64_t) d->value)
		return bf_numeric_encode(*d, room);
	return (BfView){room + word,
					(uint32_t) (bf_server_numeric_i64(room, (int64_t) d->value, d->scale) - word)};
}

/* Converts a value that is not JSON's null. */
static INLINED bool
as_value(const BfJsonCall *call, BfJsonFunction function, const BfMemberValue *v, BfJsonKind kind,
		 uint8_t *room, BfCell *out)
{
	BfDecimal d;

	if (call->is_lax && kind != BF_JSON_STRING && kind != BF_JSON_NUMBER &&
		function != BF_JSON_AS_BOOLEAN)
		return false;
	if (function == BF_JSON_AS_TEXT)
		return as_text(call, v, kind, room, &out->v.view);
	if (function == BF_JSON_AS_UUID)
		return kind == BF_JSON_STRING &&
			   as_uuid(v->part == BF_MEMBER_JSON ? bf_json_inside(v->text) : v->text, room,
					   &out->v.view);
	if (function == BF_JSON_AS_BOOLEAN)
		return as_boolean(call, v, kind, &out->v.i);
	if (!as_decimal(call, v, kind, &d))
		return false;
	if (function == BF_JSON_AS_INT)
		return as_int(call, (BfDecimal){d.value, d.scale}, &out->v.i);
	if (function != BF_JSON_AS_NUMERIC)
		return as_float(function, d, &out->v.f);
	out->v.view = as_numeric(&d, room);
	return true;
}

/* Returns false if it declines. A result may be made at `room`. */
static INLINED bool
convert(const BfJsonCall *call, BfJsonFunction function, const BfMemberValue *v, uint8_t *room,
		BfCell *out)
{
	static const BfView types[] = {
		[BF_JSON_NULL] = WORD("null"),	   [BF_JSON_FALSE] = WORD("boolean"),
		[BF_JSON_TRUE] = WORD("boolean"),  [BF_JSON_NUMBER] = WORD("number"),
		[BF_JSON_STRING] = WORD("string"), [BF_JSON_ARRAY] = WORD("array"),
		[BF_JSON_OBJECT] = WORD("object")};
	const BfJsonKind kind = bf_member_kind(v);
	BfJsonAnswer answer;

	switch (function)
	{
		case BF_JSON_VALUE: return as_json(v, room, &out->v.view);
		case BF_JSON_KEY: out->v.view = bfi_jsonb_key(v->text, room); return true;
		case BF_JSON_TYPEOF: out->v.view = types[kind]; return true;
		case BF_JSON_LENGTH:
			out->v.i = kind == BF_JSON_ARRAY ? bf_json_count(v->text) : 0;
			return kind == BF_JSON_ARRAY;
		case BF_JSON_TEST:
			answer = bf_json_test(call->test, v);
			out->is_null = answer == BF_JSON_UNKNOWN;
			out->v.i = answer == BF_JSON_YES;
			return answer != BF_JSON_DECLINED;
		default:
			out->is_null = kind == BF_JSON_NULL;
			return out->is_null ? call->conversion != BF_JSON_BY_CAST
								: as_value(call, function, v, kind, room, out);
	}
}

/* ---- lanes ---- */

BfStatus
bfi_json_decline(BfiNode *node, int64_t row, BfError *err)
{
	if (node->doubts == NULL)
		BF_FAIL(err, BF_ERR_VALUE, "a JSON value needs the server");
	bf_validity_set(node->doubts, (int32_t) row, true);
	return BF_OK;
}

/* The rest of a block for the bytes of results. */
typedef struct Block
{
	uint8_t *at;
	size_t left;
} Block;

static INLINED BfStatus
convert_row(BfiNode *node, BfJsonFunction function, const BfMemberValue *v, int64_t row,
			Block *block, BfError *err)
{
	const bool makes_bytes =
		bf_json_result_kind(function) == BF_LANE_BYTES && function != BF_JSON_TYPEOF;
	const size_t bytes = (size_t) v->text.len * (function == BF_JSON_KEY ? 3 : 1);
	BfArena *arena = node->jsons->arena;
	BfCell cell = {.is_null = false};

	if (v->text.len > BFI_JSON_LONG_BYTES)
		BF_TRY(bf_check_cancel(bf_arena_host(arena), err));
	if (makes_bytes && block->left < bytes + RESULT_BYTES)
	{
		block->left = bytes + BLOCK_BYTES_MIN;
		BF_TRY_PTR(arena, block->at, bf_arena_alloc(arena, block->left), err);
	}
	if (!convert(node->expr.json, function, v, block->at, &cell))
		return bfi_json_decline(node, row, err);
	if (cell.is_null)
		return BF_OK;
	node->room.valid[row / 64] |= UINT64_C(1) << row % 64;
	if (bf_json_result_kind(function) == BF_LANE_BYTES)
		bfi_copy_view((BfView *) node->room.data + row, &cell.v.view);
	else
		memcpy((int64_t *) node->room.data + row, &cell.v, sizeof(int64_t));
	if (function == BF_JSON_AS_NUMERIC || (makes_bytes && cell.v.view.ptr == block->at))
	{
		const size_t used = function == BF_JSON_AS_NUMERIC ? RESULT_BYTES : cell.v.view.len;

		block->at += used;
		block->left -= used;
	}
	return BF_OK;
}

/* The compiler makes a loop of this for each function and part. */
static INLINED BfStatus
convert_rows(BfiNode *node, BfJsonFunction function, const BfLane *values, BfMemberPart part,
			 const uint64_t *rows, int32_t n, BfError *err)
{
	Block block = {NULL, 0};

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int64_t row = w * 64 + __builtin_ctzll(left);
			BfMemberValue v;

			bfi_member_at(values, part, row, &v);
			BF_TRY(convert_row(node, function, &v, row, &block, err));
		}
	return BF_OK;
}

static INLINED BfStatus
convert_part(BfiNode *node, const BfLane *values, BfMemberPart part, const uint64_t *rows,
			 int32_t n, BfError *err)
{
#define LOOP(function) \
	case function: return convert_rows(node, function, values, part, rows, n, err)

	switch (node->expr.json->function)
	{
		LOOP(BF_JSON_VALUE);
		LOOP(BF_JSON_AS_TEXT);
		LOOP(BF_JSON_TYPEOF);
		LOOP(BF_JSON_AS_NUMERIC);
		LOOP(BF_JSON_AS_UUID);
		LOOP(BF_JSON_KEY);
		LOOP(BF_JSON_AS_INT);
		LOOP(BF_JSON_AS_BOOLEAN);
		LOOP(BF_JSON_LENGTH);
		LOOP(BF_JSON_TEST);
		LOOP(BF_JSON_AS_DOUBLE);
		default: return convert_rows(node, BF_JSON_AS_REAL, values, part, rows, n, err);
	}
}

BfStatus
bfi_json_convert(BfiNode *node, const BfLane *values, BfMemberPart part, const uint64_t *rows,
				 int32_t n, BfError *err)
{
	switch (part)
	{
		case BF_MEMBER_INTEGER: return convert_part(node, values, BF_MEMBER_INTEGER, rows, n, err);
		case BF_MEMBER_DECIMAL: return convert_part(node, values, BF_MEMBER_DECIMAL, rows, n, err);
		case BF_MEMBER_STRING: return convert_part(node, values, BF_MEMBER_STRING, rows, n, err);
		default: return convert_part(node, values, BF_MEMBER_JSON, rows, n, err);
	}
}
