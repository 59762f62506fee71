/*
 * json/test.c: see test.h.
 */
#include "json/test.h"

#include "base/ascii.h"
#include "json/values.h"
#include "json/walk.h"

BfJsonTest
bf_json_test_number(BfPredKind op, const char *number)
{
	return (BfJsonTest){
		BF_JSON_TEST_COMPARE, .type = BF_JSON_NUMBER, .op = op,
		.text = {(const uint8_t *) number, (uint32_t) strlen(number)},
		.floors = {bf_floor_of_text(number, 0), bf_floor_of_text(number, BF_MEMBER_DECIMAL_SCALE)}};
}

static inline BfJsonAnswer
answer_of(bool yes)
{
	return yes ? BF_JSON_YES : BF_JSON_NO;
}

/* ---- comparisons ---- */

/* A number without an exponent. Zero has no digits and no sign. */
typedef struct Digits
{
	int sign;
	uint32_t n_whole;
	BfView text; /* without the sign, and without zeros that say nothing */
} Digits;

static bool
digits_of(BfView number, Digits *out)
{
	const bool negative = *number.ptr == '-';
	BfView d = {number.ptr + negative, number.len - negative};
	uint32_t n_whole = 0;

	for (; d.len > 0 && *d.ptr == '0'; d.len--)
		d.ptr++;
	while (n_whole < d.len && bf_ascii_digit(d.ptr[n_whole]))
		n_whole++;
	for (uint32_t i = n_whole; i < d.len; i++)
		if (d.ptr[i] > '9')
			return false;
	while (d.len > n_whole && d.ptr[d.len - 1] <= '0')
		d.len--;
	*out = (Digits){d.len == 0 ? 0 : negative ? -1 : 1, n_whole, d};
	return true;
}

static bool
order_numbers(BfView x, BfView y, int *order)
{
	Digits a;
	Digits b;

	if (!digits_of(x, &a) || !digits_of(y, &b))
		return false;
	if (a.sign != b.sign)
		*order = a.sign - b.sign;
	else
		*order = a.sign * (a.n_whole == b.n_whole  ? bf_view_compare(a.text, b.text)
						   : a.n_whole > b.n_whole ? 1
												   : -1);
	return true;
}

static inline bool
is_boolean(BfJsonKind kind)
{
	return kind == BF_JSON_FALSE || kind == BF_JSON_TRUE;
}

static inline BfJsonAnswer
answer_by_order(BfPredKind op, int order)
{
	switch (op)
	{
		case BF_PRED_EQ: return answer_of(order == 0);
		case BF_PRED_NE: return answer_of(order != 0);
		case BF_PRED_LT: return answer_of(order < 0);
		case BF_PRED_LE: return answer_of(order <= 0);
		case BF_PRED_GT: return answer_of(order > 0);
		default: return answer_of(order >= 0);
	}
}

static inline BfJsonAnswer
compare(const BfJsonTest *t, const BfMemberValue *v)
{
	const BfJsonKind kind = bf_member_kind(v);
	BfMemberPart part = v->part;
	int64_t number = v->number;
	int order = (int) kind - (int) t->type;

	if (kind != t->type && !(is_boolean(kind) && is_boolean(t->type)))
		return kind == BF_JSON_NULL || t->type == BF_JSON_NULL ? answer_of(t->op == BF_PRED_NE)
															   : BF_JSON_UNKNOWN;
	if (kind == BF_JSON_NUMBER && part == BF_MEMBER_JSON)
		part = bf_member_part_of(v->text, &number);
	if (part <= BF_MEMBER_DECIMAL)
	{
		const BfFloor *at = &t->floors[part];
		const int64_t n = number >> (part == BF_MEMBER_DECIMAL ? BF_MEMBER_DECIMAL_SHIFT : 0);

		order = n > at->floor ? 1 : n == at->floor && at->exact ? 0 : -1;
	}
	else if (kind == BF_JSON_STRING)
		order = v->part == BF_MEMBER_STRING ? bf_view_compare(v->text, t->text)
											: bf_json_string_compare(v->text, t->text);
	else if (kind == BF_JSON_NUMBER && !order_numbers(v->text, t->text, &order))
		return BF_JSON_DECLINED;
	return answer_by_order(t->op, order);
}

static BfJsonAnswer
starts_with(const BfJsonTest *t, const BfMemberValue *v)
{
	const bool is_quoted = v->part == BF_MEMBER_JSON;
	BfView head;

	if (bf_member_kind(v) != BF_JSON_STRING)
		return BF_JSON_UNKNOWN;
	if (is_quoted && bf_json_has_escapes(v->text))
		return BF_JSON_DECLINED;
	head = is_quoted ? bf_json_inside(v->text) : v->text;
	head.len = head.len < t->text.len ? head.len : t->text.len;
	return answer_of(bf_view_equal(head, t->text));
}

/* ---- tests ---- */

static BfJsonAnswer
any_element(const BfJsonTest *t, BfView array)
{
	BfMemberValue element = {.part = BF_MEMBER_JSON};
	BfJsonWalk w = bf_json_walk(array);
	BfJsonAnswer best = BF_JSON_NO;

	while (best < BF_JSON_YES && bf_json_next(&w, &element.text, &element.text))
	{
		const BfJsonAnswer one = bf_json_test(t, &element);

		best = one > best ? one : best;
	}
	return best;
}

static BfJsonAnswer
junction(const BfJsonTest *t, const BfMemberValue *v)
{
	const bool is_or = t->kind == BF_JSON_TEST_OR;
	const BfJsonAnswer x = bf_json_test(t->x, v);
	BfJsonAnswer y;

	if (x == BF_JSON_DECLINED || x == answer_of(is_or))
		return x;
	y = bf_json_test(t->y, v);
	return y == BF_JSON_DECLINED || (y > x) == is_or ? y : x;
}

BfJsonAnswer
bf_json_test(const BfJsonTest *t, const BfMemberValue *value)
{
	BfMemberValue inner = {.part = BF_MEMBER_JSON};
	BfJsonAnswer x;

	switch (t->kind)
	{
		case BF_JSON_TEST_TRUE: return BF_JSON_YES;
		case BF_JSON_TEST_AND:
		case BF_JSON_TEST_OR: return junction(t, value);
		case BF_JSON_TEST_NOT:
			x = bf_json_test(t->x, value);
			return x == BF_JSON_NO || x == BF_JSON_YES ? answer_of(x == BF_JSON_NO) : x;
		case BF_JSON_TEST_IS_TRUE:
			x = bf_json_test(t->x, value);
			return x == BF_JSON_UNKNOWN ? BF_JSON_NO : x;
		case BF_JSON_TEST_KEY:
			return bf_member_kind(value) == BF_JSON_OBJECT &&
						   bf_json_find(value->text, t->text, &inner.text) > 0
					   ? bf_json_test(t->x, &inner)
					   : BF_JSON_NO;
		case BF_JSON_TEST_ELEMENTS:
		case BF_JSON_TEST_UNWRAP:
			if (bf_member_kind(value) == BF_JSON_ARRAY)
				return any_element(t->x, value->text);
			return t->kind == BF_JSON_TEST_UNWRAP ? bf_json_test(t->x, value) : BF_JSON_NO;
		case BF_JSON_TEST_IS_KIND: return answer_of(bf_member_kind(value) == t->type);
		case BF_JSON_TEST_COMPARE: return compare(t, value);
		default: return starts_with(t, value);
	}
}
