/*
 * engine/compute/numeric_sum.c: exact sums of numerics of any length; see numeric.h.
 */
#include "engine/compute/numeric_small.h"

/* The sum of two numerics of which at least one is not finite. */
static BfStatus
add_special(const BfiNumeric *x, const BfiNumeric *y, BfBuffer *out, BfError *err)
{
	const BfiNumericClass class =
		bfi_numeric_is_finite(x)						   ? y->class
		: bfi_numeric_is_finite(y) || x->class == y->class ? x->class
														   : BFI_NUMERIC_NAN;
	const uint16_t head = class == BFI_NUMERIC_NAN		  ? 0xC000
						  : class == BFI_NUMERIC_INFINITY ? 0xD000
														  : 0xF000;

	out->len = 0;
	return bf_buffer_append(out, &head, sizeof head, err);
}

/* Adds to the numeric in the buffer, which is 0 if that is empty. The digits are made behind it. */
static BfStatus
add_long(BfBuffer *to, BfView numeric, BfError *err)
{
	const BfiNumeric y = bfi_numeric_parts(numeric);
	BfiNumeric x = bfi_numeric_parts((BfView){to->data, (uint32_t) to->len});
	BfiNumeric sum;

	if (!bfi_numeric_is_finite(&x) || !bfi_numeric_is_finite(&y))
		return add_special(&x, &y, to, err);
	sum = bfi_numeric_frame_of_sum(&x, &y);
	BF_TRY(bf_buffer_reserve(to, BFI_NUMERIC_HEAD_BYTES_MAX + 2 * (size_t) sum.n_digits, err));
	x = bfi_numeric_parts((BfView){to->data, (uint32_t) to->len});
	bfi_numeric_add(&x, &y, &sum, to->data + to->len + BFI_NUMERIC_HEAD_BYTES_MAX);
	if (sum.weight > INT16_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "value overflows numeric format");
	to->len = bfi_numeric_put(&sum, to->data).len;
	return BF_OK;
}

BfStatus
bf_numeric_sum_add(BfArena *a, BfNumericSum *sum, BfView numeric, BfError *err)
{
	BfDecimal total;
	BfDecimal term;
	bool is_short;

	sum->any = true;
	is_short = bf_numeric_decode(numeric, &term);
	if (BF_LIKELY(is_short && bfi_numeric_sum_add_short(sum, term)))
		return BF_OK;
	if (is_short && bf_decimal_add((BfDecimal){sum->value, sum->scale}, term, &total))
	{
		sum->value = total.value;
		sum->scale = total.scale;
		return BF_OK;
	}
	if (sum->rest == NULL)
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &sum->rest, err));
	return add_long(sum->rest, numeric, err);
}

BfStatus
bf_numeric_sum_result(BfArena *a, const BfNumericSum *sum, uint8_t *room, BfView *out, BfError *err)
{
	BfBuffer *total;

	*out = bf_numeric_encode((BfDecimal){sum->value, sum->scale}, room);
	if (BF_LIKELY(sum->rest == NULL))
		return BF_OK;
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &total, err));
	BF_TRY(bf_buffer_append(total, sum->rest->data, sum->rest->len, err));
	BF_TRY(add_long(total, *out, err));
	*out = (BfView){total->data, (uint32_t) total->len};
	return BF_OK;
}
