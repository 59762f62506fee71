/*
 * Comparing the values of flat vectors.
 *
 * Numbers are compared in loops without branches over 64 rows at a time, which the compiler turns
 * into vector instructions; words without candidates are passed over. Text, and numbers that are
 * looked for among many, are taken one by one, candidates only.
 */
#include "vec/pred_internal.h"

#include "kernels/kernels.h"

/* Bit i is byte i of m, which is 0 or 1. */
static inline uint64_t
pack_bits(const uint8_t m[64])
{
	uint64_t bits = 0;

	for (int k = 0; k < 8; k++)
		bits |= ((bf_load64le(m + 8 * k) * UINT64_C(0x0102040810204080)) >> 56) << (8 * k);
	return bits;
}

/* Clears the rows for which `expr`, over the row's value `x`, is false. */
#define FILTER_LOOP(T, data, n, rows, expr)               \
	do                                                    \
	{                                                     \
		for (size_t w_ = 0; w_ < bfi_pred_words(n); w_++) \
		{                                                 \
			const T *p_ = (data) + w_ * 64;               \
			int32_t left_ = (n) - (int32_t) (w_ * 64);    \
			uint8_t m_[64];                               \
                                                          \
			if ((rows)[w_] == 0)                          \
				continue;                                 \
			if (left_ >= 64)                              \
			{                                             \
				for (int i_ = 0; i_ < 64; i_++)           \
				{                                         \
					T x = p_[i_];                         \
                                                          \
					m_[i_] = (uint8_t) (expr);            \
				}                                         \
			}                                             \
			else                                          \
			{                                             \
				memset(m_, 0, sizeof m_);                 \
				for (int i_ = 0; i_ < left_; i_++)        \
				{                                         \
					T x = p_[i_];                         \
                                                          \
					m_[i_] = (uint8_t) (expr);            \
				}                                         \
			}                                             \
			(rows)[w_] &= pack_bits(m_);                  \
		}                                                 \
	} while (0)

/* `!(x <= v)` for > and so on: of integers it is the same, and of floats it puts NaN above every
 * number as PostgreSQL does. */
#define DEFINE_COMPARE(name, T)                                                              \
	static void compare_##name(BfPredKind op, const T *data, T v, int32_t n, uint64_t *rows) \
	{                                                                                        \
		switch (op)                                                                          \
		{                                                                                    \
			case BF_PRED_EQ: FILTER_LOOP(T, data, n, rows, x == v); break;                   \
			case BF_PRED_NE: FILTER_LOOP(T, data, n, rows, !(x == v)); break;                \
			case BF_PRED_LT: FILTER_LOOP(T, data, n, rows, x < v); break;                    \
			case BF_PRED_LE: FILTER_LOOP(T, data, n, rows, x <= v); break;                   \
			case BF_PRED_GT: FILTER_LOOP(T, data, n, rows, !(x <= v)); break;                \
			default:                                                                         \
				BF_ASSERT(op == BF_PRED_GE);                                                 \
				FILTER_LOOP(T, data, n, rows, !(x < v));                                     \
				break;                                                                       \
		}                                                                                    \
	}

DEFINE_COMPARE(u8, uint8_t)
DEFINE_COMPARE(u64, uint64_t)
DEFINE_COMPARE(f32, float)
DEFINE_COMPARE(f64, double)
DEFINE_COMPARE(i128, bf_i128)

/* `outside` has all bits or none. Words without candidates at both ends are passed over. */
static void
filter_range(const BfVector *v, int64_t low, int64_t high, uint64_t outside, uint64_t *rows)
{
	BF_ASSERT(low <= high);
	for (int32_t first = 0, n; first < v->n; first += n)
	{
		uint64_t inside[BF_VALIDITY_WORDS];
		uint64_t *words = rows + first / 64;

		n = 64;
		if (words[0] == 0)
			continue;
		n = v->n - first < BF_BATCH_ROWS ? v->n - first : BF_BATCH_ROWS;
		while (words[(n - 1) / 64] == 0)
			n = (n - 1) / 64 * 64;
		if (v->storage == BF_STORE_I32)
			bf_kernels()->between32(v->data.i32 + first, n, (int32_t) low, (int32_t) high, inside);
		else
			bf_kernels()->between64(v->data.i64 + first, n, low, high, inside);
		for (size_t w = 0; w < bfi_pred_words(n); w++)
			words[w] &= inside[w] ^ outside;
	}
}

/* Every comparison of integers asks whether they lie inside a range, or outside. */
static void
compare_ints(const BfVector *v, BfPredKind op, int64_t to, uint64_t *rows)
{
	int64_t greatest = v->storage == BF_STORE_I32 ? INT32_MAX : INT64_MAX;
	int64_t low = op == BF_PRED_LE || op == BF_PRED_GT ? -greatest - 1 : to;
	int64_t high = op == BF_PRED_GE || op == BF_PRED_LT ? greatest : to;
	uint64_t outside = op == BF_PRED_NE || op == BF_PRED_LT || op == BF_PRED_GT ? UINT64_MAX : 0;

	filter_range(v, low, high, outside, rows);
}

bool
bfi_pred_filter_between(const BfPred *from, const BfPred *to, const BfVector *v, uint64_t *rows)
{
	bool narrow = v->storage == BF_STORE_I32;
	bf_i128 low, high;

	if (v->form != BF_VEC_FLAT || (!narrow && v->storage != BF_STORE_I64) ||
		v->type.kind == BF_KIND_UINT64 || bfi_pred_effective_kind(from, v->type) != from->kind ||
		bfi_pred_effective_kind(to, v->type) != to->kind)
		return false;
	low =
		(bf_i128) (narrow ? from->values->v.i32 : from->values->v.i64) + (from->kind == BF_PRED_GT);
	high = (bf_i128) (narrow ? to->values->v.i32 : to->values->v.i64) - (to->kind == BF_PRED_LT);
	if (low <= high)
		filter_range(v, (int64_t) low, (int64_t) high, 0, rows);
	return low <= high;
}

/* Comparison with NaN: a row is NaN, or it is below. */
#define DEFINE_COMPARE_NAN(name, T)                                                         \
	static void compare_nan_##name(BfPredKind op, const T *data, int32_t n, uint64_t *rows) \
	{                                                                                       \
		switch (op)                                                                         \
		{                                                                                   \
			case BF_PRED_EQ:                                                                \
			case BF_PRED_GE: FILTER_LOOP(T, data, n, rows, x != x); break;                  \
			case BF_PRED_NE:                                                                \
			case BF_PRED_LT: FILTER_LOOP(T, data, n, rows, x == x); break;                  \
			case BF_PRED_LE: break;                                                         \
			default:                                                                        \
				BF_ASSERT(op == BF_PRED_GT);                                                \
				memset(rows, 0, bfi_pred_words(n) * sizeof *rows);                          \
				break;                                                                      \
		}                                                                                   \
	}

DEFINE_COMPARE_NAN(f32, float)
DEFINE_COMPARE_NAN(f64, double)

/* Clears candidates one by one: `expr` over the row number `i`. */
#define FILTER_EACH(n, rows, expr)                                            \
	do                                                                        \
	{                                                                         \
		for (size_t w_ = 0; w_ < bfi_pred_words(n); w_++)                     \
			for (uint64_t left_ = (rows)[w_]; left_ != 0; left_ &= left_ - 1) \
			{                                                                 \
				size_t i = w_ * 64 + (size_t) __builtin_ctzll(left_);         \
                                                                              \
				if (!(expr))                                                  \
					(rows)[w_] &= ~(left_ & -left_);                          \
			}                                                                 \
	} while (0)

/* Is x one of the sorted values? NaN is the last of them and less than nothing. */
#define DEFINE_FIND(name, T, member)                         \
	static bool find_##name(const BfPred *p, T x)            \
	{                                                        \
		const BfValue *base = p->values;                     \
		int32_t n = p->n_values;                             \
                                                             \
		if (x != x)                                          \
			return base[n - 1].member != base[n - 1].member; \
		while (n > 1)                                        \
		{                                                    \
			int32_t half = n / 2;                            \
                                                             \
			base += (T) base[half].member <= x ? half : 0;   \
			n -= half;                                       \
		}                                                    \
		return x == (T) base->member;                        \
	}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wtautological-compare"
DEFINE_FIND(u8, uint8_t, v.u8)
DEFINE_FIND(i32, int32_t, v.i32)
DEFINE_FIND(i64, int64_t, v.i64)
DEFINE_FIND(u64, uint64_t, v.i64)
DEFINE_FIND(f32, float, v.f32)
DEFINE_FIND(f64, double, v.f64)
DEFINE_FIND(i128, bf_i128, v.i128)
#pragma GCC diagnostic pop

static bool
starts_with(BfView x, BfView prefix)
{
	return x.len >= prefix.len && (prefix.len == 0 || memcmp(x.ptr, prefix.ptr, prefix.len) == 0);
}

static bool
holds(BfPredKind op, int c)
{
	switch (op)
	{
		case BF_PRED_EQ: return c == 0;
		case BF_PRED_NE: return c != 0;
		case BF_PRED_LT: return c < 0;
		case BF_PRED_LE: return c <= 0;
		case BF_PRED_GT: return c > 0;
		default: return c >= 0;
	}
}

static int
compare_views(BfType type, BfView a, const BfValue *b)
{
	BfValue x;

	if (bfi_pred_is_bytes(type))
		return bf_view_compare(a, b->v.view);
	x.is_null = false;
	x.type = type;
	x.v.view = a;
	return bf_value_compare(&x, b);
}

static bool
find_view(const BfPred *p, BfType type, BfView x)
{
	int32_t low = 0;
	int32_t high = p->n_values;

	while (low < high)
	{
		int32_t mid = low + (high - low) / 2;
		int c = compare_views(type, x, &p->values[mid]);

		if (c == 0)
			return true;
		if (c < 0)
			high = mid;
		else
			low = mid + 1;
	}
	return false;
}

/* `unequal` has all bits or none. Only texts of the right length are looked at. */
static void
filter_equal_bytes(const BfVector *v, BfView to, uint64_t unequal, uint64_t *rows)
{
	for (size_t w = 0; w < bfi_pred_words(v->n); w++)
	{
		const BfView *views = v->data.view + w * 64;
		const int32_t n = v->n - (int32_t) w * 64 < 64 ? v->n % 64 : 64;
		uint64_t equal = rows[w];

		FILTER_LOOP(BfView, views, n, &equal, x.len == to.len);
		if (to.len > 0)
			FILTER_EACH(n, &equal, memcmp(views[i].ptr, to.ptr, to.len) == 0);
		rows[w] &= equal ^ unequal;
	}
}

static void
filter_views(const BfPred *p, BfPredKind op, const BfVector *v, uint64_t *rows)
{
	const BfView *x = v->data.view;
	BfType type = v->type;
	const BfValue *to = p->values;

	BF_ASSERT(op != BF_PRED_PREFIX || bfi_pred_is_bytes(type));
	switch (op)
	{
		case BF_PRED_IN: FILTER_EACH(v->n, rows, find_view(p, type, x[i])); return;
		case BF_PRED_NOT_IN: FILTER_EACH(v->n, rows, !find_view(p, type, x[i])); return;
		case BF_PRED_PREFIX: FILTER_EACH(v->n, rows, starts_with(x[i], to->v.view)); return;
		default: break;
	}
	if ((op == BF_PRED_EQ || op == BF_PRED_NE) && bfi_pred_is_bytes(type))
		filter_equal_bytes(v, to->v.view, op == BF_PRED_NE ? UINT64_MAX : 0, rows);
	else
		FILTER_EACH(v->n, rows, holds(op, compare_views(type, x[i], to)));
}

static void
compare_value(const BfVector *v, BfPredKind op, const BfValue *to, uint64_t *rows)
{
	switch (v->storage)
	{
		case BF_STORE_U8: compare_u8(op, v->data.u8, to->v.u8, v->n, rows); break;
		case BF_STORE_I32: compare_ints(v, op, to->v.i32, rows); break;
		case BF_STORE_I64:
			if (v->type.kind == BF_KIND_UINT64)
				compare_u64(op, (const uint64_t *) v->data.i64, (uint64_t) to->v.i64, v->n, rows);
			else
				compare_ints(v, op, to->v.i64, rows);
			break;
		case BF_STORE_F32:
			if (bfi_pred_is_nan(to))
				compare_nan_f32(op, v->data.f32, v->n, rows);
			else
				compare_f32(op, v->data.f32, to->v.f32, v->n, rows);
			break;
		case BF_STORE_F64:
			if (bfi_pred_is_nan(to))
				compare_nan_f64(op, v->data.f64, v->n, rows);
			else
				compare_f64(op, v->data.f64, to->v.f64, v->n, rows);
			break;
		default:
			BF_ASSERT(v->storage == BF_STORE_I128);
			compare_i128(op, v->data.i128, to->v.i128, v->n, rows);
			break;
	}
}

/* Rows that equal one of many values. */
static void
filter_found(const BfPred *p, bool want, const BfVector *v, uint64_t *rows)
{
	switch (v->storage)
	{
		case BF_STORE_U8: FILTER_EACH(v->n, rows, find_u8(p, v->data.u8[i]) == want); break;
		case BF_STORE_I32: FILTER_EACH(v->n, rows, find_i32(p, v->data.i32[i]) == want); break;
		case BF_STORE_I64:
			if (v->type.kind == BF_KIND_UINT64)
				FILTER_EACH(v->n, rows, find_u64(p, (uint64_t) v->data.i64[i]) == want);
			else
				FILTER_EACH(v->n, rows, find_i64(p, v->data.i64[i]) == want);
			break;
		case BF_STORE_F32: FILTER_EACH(v->n, rows, find_f32(p, v->data.f32[i]) == want); break;
		case BF_STORE_F64: FILTER_EACH(v->n, rows, find_f64(p, v->data.f64[i]) == want); break;
		default:
			BF_ASSERT(v->storage == BF_STORE_I128);
			FILTER_EACH(v->n, rows, find_i128(p, v->data.i128[i]) == want);
			break;
	}
}

/* Up to this many values a loop per value is faster than a search per row. */
#define IN_LOOPS_MAX 4

static void
filter_in_loops(const BfPred *p, const BfVector *v, uint64_t *rows)
{
	uint64_t found[BF_VALIDITY_WORDS] = {0};
	uint64_t left[BF_VALIDITY_WORDS];
	size_t words = bfi_pred_words(v->n);

	BF_ASSERT(words <= BF_VALIDITY_WORDS);
	for (int32_t k = 0; k < p->n_values; k++)
	{
		memcpy(left, rows, words * sizeof *rows);
		compare_value(v, BF_PRED_EQ, &p->values[k], left);
		for (size_t w = 0; w < words; w++)
			found[w] |= left[w];
	}
	memcpy(rows, found, words * sizeof *rows);
}

void
bfi_pred_filter_flat(const BfPred *p, BfPredKind op, const BfVector *v, uint64_t *rows)
{
	BF_ASSERT(v->form != BF_VEC_DICT && v->n >= 0);
	BF_ASSERT(bfi_pred_has_values(op) && p->n_values > 0);
	BF_ASSERT(bf_pred_comparable(p->values[0].type, v->type));
	if (v->storage == BF_STORE_VIEW)
		filter_views(p, op, v, rows);
	else if (op == BF_PRED_NOT_IN && p->n_values <= IN_LOOPS_MAX)
		for (int32_t k = 0; k < p->n_values; k++)
			compare_value(v, BF_PRED_NE, &p->values[k], rows);
	else if (op == BF_PRED_IN && p->n_values <= IN_LOOPS_MAX && v->n <= BF_BATCH_ROWS)
		filter_in_loops(p, v, rows);
	else if (op == BF_PRED_IN || op == BF_PRED_NOT_IN)
		filter_found(p, op == BF_PRED_IN, v, rows);
	else
		compare_value(v, op, &p->values[0], rows);
}
