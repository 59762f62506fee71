/*
 * json/members.c: the parts of members, and their text; see members.h.
 */
#include "json/members.h"

#include "base/ascii.h"
#include "json/walk.h"
#include "vec/powers.h"

/* With so many digits before its point, a decimal still fits. */
#define DECIMAL_WHOLE_DIGITS 11
#define DIGITS_MAX 19

const BfView bf_member_object = {(const uint8_t *) "{}", 2};

BfType
bf_member_part_type(BfMemberPart part)
{
	return part == BF_MEMBER_STRING ? BF_TYPE(STRING)
		   : part == BF_MEMBER_JSON ? BF_TYPE(JSON)
									: BF_TYPE(INT64);
}

int32_t
bf_member_child(const BfMemberTree *tree, int32_t parent, BfView name)
{
	const int32_t end = parent + tree->nodes[parent].n_nodes;

	for (int32_t i = parent + 1; i < end; i += tree->nodes[i].n_nodes)
		if (bf_view_equal(tree->nodes[i].name, name))
			return i;
	return -1;
}

/* Adds digits to a number, and returns where they end. More than DIGITS_MAX would overflow. */
static inline uint32_t
take_digits(BfView text, uint32_t at, uint64_t *number)
{
	for (; at < text.len && bf_ascii_digit(text.ptr[at]); at++)
		*number = *number * 10 + (uint64_t) (text.ptr[at] - '0');
	return at;
}

/* A negative zero does not print as it is written. */
BfMemberPart
bf_member_part_of(BfView text, int64_t *number)
{
	const BfJsonKind kind = bf_json_kind(text);
	const bool negative = kind == BF_JSON_NUMBER && *text.ptr == '-';
	uint64_t size = 0;
	uint32_t point;
	uint32_t scale;

	if (kind != BF_JSON_NUMBER)
		return kind == BF_JSON_STRING ? BF_MEMBER_STRING : BF_MEMBER_JSON;
	point = take_digits(text, negative, &size);
	if (point == negative ||
		point - negative > (point == text.len ? DIGITS_MAX : DECIMAL_WHOLE_DIGITS))
		return BF_MEMBER_JSON;
	scale = point == text.len ? 0 : text.len - point - 1;
	if (point < text.len &&
		(text.ptr[point] != '.' || scale == 0 || scale > BF_MEMBER_DECIMAL_SCALE ||
		 take_digits(text, point + 1, &size) < text.len))
		return BF_MEMBER_JSON;
	if (size > (uint64_t) INT64_MAX + negative || (negative && size == 0))
		return BF_MEMBER_JSON;
	*number = (int64_t) (negative ? 0 - size : size);
	if (scale == 0)
		return BF_MEMBER_INTEGER;
	*number *= bf_powers_of_ten[BF_MEMBER_DECIMAL_SCALE - scale] << BF_MEMBER_DECIMAL_SHIFT;
	*number += scale;
	return BF_MEMBER_DECIMAL;
}

uint8_t *
bf_member_print_number(BfMemberPart part, int64_t number, uint8_t *to)
{
	uint8_t digits[BF_MEMBER_NUMBER_BYTES];
	int scale = 0;
	int n = 0;

	if (part == BF_MEMBER_DECIMAL)
		number = bf_member_unscaled(number, &scale);
	if (number < 0)
		*to++ = '-';
	for (uint64_t left = number < 0 ? 0 - (uint64_t) number : (uint64_t) number;
		 left > 0 || n <= scale; left /= 10)
		digits[n++] = (uint8_t) ('0' + left % 10);
	while (n > 0)
	{
		if (n == scale)
			*to++ = '.';
		*to++ = digits[--n];
	}
	return to;
}

static BfStatus
append_value(const BfMemberTree *tree, int32_t node, BfMemberValue value, BfMemberOf of,
			 const void *arg, BfBuffer *out, BfError *err)
{
	const int32_t end = node + tree->nodes[node].n_nodes;
	uint8_t digits[BF_MEMBER_NUMBER_BYTES];
	uint8_t separator = '{';

	if (value.part <= BF_MEMBER_DECIMAL)
		return bf_buffer_append(
			out, digits,
			(size_t) (bf_member_print_number(value.part, value.number, digits) - digits), err);
	if (value.part == BF_MEMBER_STRING && node > 0)
		return bf_json_append_string(out, value.text, err);
	if (value.part == BF_MEMBER_STRING || !bf_view_equal(value.text, bf_member_object))
		return bf_buffer_append(out, value.text.ptr, value.text.len, err);
	for (int32_t i = node + 1; i < end; i += tree->nodes[i].n_nodes)
	{
		const BfMemberValue inner = of(arg, i);

		if (inner.part == BF_MEMBER_PARTS)
			continue;
		BF_TRY(bf_buffer_u8(out, separator, err));
		BF_TRY(bf_json_append_string(out, tree->nodes[i].name, err));
		BF_TRY(bf_buffer_u8(out, ':', err));
		BF_TRY(append_value(tree, i, inner, of, arg, out, err));
		separator = ',';
	}
	return separator == '{' ? bf_buffer_append(out, "{}", 2, err) : bf_buffer_u8(out, '}', err);
}

BfStatus
bf_member_text(const BfMemberTree *tree, int32_t node, BfMemberOf of, const void *arg,
			   BfBuffer *out, BfError *err)
{
	const BfMemberValue value = of(arg, node);

	if (value.part == BF_MEMBER_PARTS)
		BF_FAIL(err, BF_ERR_CORRUPT, "the columns of members lack a document");
	return append_value(tree, node, value, of, arg, out, err);
}

typedef struct VectorRow
{
	const BfVector *vector;
	int32_t row;
} VectorRow;

static BfMemberValue
value_in_vector(const void *arg, int32_t node)
{
	const VectorRow *at = arg;
	BfValue v;

	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (bf_vector_get(&at->vector->children[BF_MEMBER_PARTS * node + (int32_t) part], at->row,
						  &v))
			return part <= BF_MEMBER_DECIMAL ? (BfMemberValue){part, .number = v.v.i64}
											 : (BfMemberValue){part, .text = v.v.view};
	return (BfMemberValue){.part = BF_MEMBER_PARTS};
}

BfStatus
bf_member_vector_text(const BfMemberTree *tree, const BfVector *v, int32_t row, BfBuffer *out,
					  BfError *err)
{
	BF_ASSERT(v->n_children == BF_MEMBER_PARTS * tree->n);
	return bf_member_text(tree, 0, value_in_vector, &(VectorRow){v, row}, out, err);
}
