/*
 * vec/pred_make.c: see pred_make.h.
 */
#include "vec/pred_make.h"

#include <math.h>

#include "base/minmax.h"
#include "vec/server_time.h"

/* An array has at most so many comparisons that are no part of its IN list. */
#define ARRAY_LEAVES_MAX 100
#define NS_PER_US 1000
#define NS_PER_DAY INT64_C(86400000000000)

BfPredKind
bf_pred_negated(BfPredKind op)
{
	switch (op)
	{
		case BF_PRED_LT: return BF_PRED_GE;
		case BF_PRED_LE: return BF_PRED_GT;
		case BF_PRED_EQ: return BF_PRED_NE;
		case BF_PRED_GE: return BF_PRED_LT;
		case BF_PRED_GT: return BF_PRED_LE;
		default: return BF_PRED_EQ;
	}
}

bool
bf_pred_has_range(const BfPred *pred)
{
	for (int32_t i = 0; i < pred->n_children; i++)
		if (bf_pred_has_range(pred->children[i]))
			return true;
	return pred->kind >= BF_PRED_LT && pred->kind <= BF_PRED_GE;
}

/* ---- nodes ---- */

/* Returns NULL after a failure. */
static void *
allocate(BfPredMaker *m, size_t count, size_t size)
{
	void *p = m->status == BF_OK ? bf_arena_alloc_array(m->arena, count, size) : NULL;

	if (p == NULL && m->status == BF_OK)
		m->status = bf_arena_fail(m->arena, count * size, m->err);
	return p;
}

static BfPred *
new_node(BfPredMaker *m, BfPred node)
{
	BfPred *p = allocate(m, 1, sizeof *p);

	if (p == NULL)
	{
		m->unknown = (BfPred){.kind = BF_PRED_UNKNOWN, .field = -1};
		return &m->unknown;
	}
	*p = node;
	return p;
}

BfPred *
bf_pred_constant(BfPredMaker *m, BfPredKind kind)
{
	return new_node(m, (BfPred){.kind = kind, .field = -1});
}

BfPred *
bf_pred_join(BfPredMaker *m, BfPredKind kind, BfPred *const *children, int32_t n)
{
	BfPred **copy;

	BF_ASSERT(kind == BF_PRED_AND || kind == BF_PRED_OR);
	if (n == 1)
		return children[0];
	copy = allocate(m, (size_t) n, sizeof(BfPred *));
	for (int32_t i = 0; copy != NULL && i < n; i++)
		copy[i] = children[i];
	return new_node(m, (BfPred){kind, -1, .n_children = n, .children = copy});
}

static BfPred *
join2(BfPredMaker *m, BfPredKind kind, BfPred *x, BfPred *y)
{
	return bf_pred_join(m, kind, (BfPred *[]){x, y}, 2);
}

/* Nobody changes a child through its parent. */
const BfPred *
bf_pred_pair(BfPredMaker *m, BfPredKind kind, const BfPred *x, const BfPred *y)
{
	if (x == NULL || y == NULL)
		return x != NULL ? x : y;
	return join2(m, kind, (BfPred *) x, (BfPred *) y);
}

BfPred *
bf_pred_null_test(BfPredMaker *m, const BfPredColumn *c, bool is_null)
{
	if (is_null && c->loses)
		return bf_pred_constant(m, BF_PRED_UNKNOWN);
	return new_node(
		m, (BfPred){.kind = is_null ? BF_PRED_IS_NULL : BF_PRED_NOT_NULL, .field = c->field});
}

static BfPred *
not_null(BfPredMaker *m, const BfPredColumn *c)
{
	return bf_pred_null_test(m, c, false);
}

/* Sorts the values, and takes them over. They are NULL after a failure. */
static BfPred *
list_of(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind, BfValue *values, int32_t n)
{
	BF_ASSERT(c->field >= 0);
	n = values != NULL && n > 1 ? bf_pred_sort_values(values, n) : n;
	return new_node(m, (BfPred){kind, c->field, n, .values = values});
}

BfPred *
bf_pred_leaf(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind, const BfValue *values,
			 int32_t n)
{
	BfValue *copy = allocate(m, (size_t) n, sizeof *copy);

	for (int32_t i = 0; copy != NULL && i < n; i++)
		copy[i] = (BfValue){.type = c->type, .v = values[i].v};
	return list_of(m, c, kind, copy, n);
}

static BfPred *
leaf(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind, BfValue value)
{
	return bf_pred_leaf(m, c, kind, &value, 1);
}

static BfPred *
list_of_leaves(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind, BfPred **leaves, int32_t n)
{
	BfValue *values = allocate(m, (size_t) n, sizeof *values);

	for (int32_t i = 0; values != NULL && i < n; i++)
	{
		BF_ASSERT(leaves[i]->n_values == 1 && leaves[i]->field == c->field);
		values[i] = leaves[i]->values[0];
	}
	return list_of(m, c, kind, values, n);
}

BfPred *
bf_pred_quantified(BfPredMaker *m, const BfPredColumn *c, bool any, BfPred **leaves, int32_t n)
{
	BfPred *others[ARRAY_LEAVES_MAX + 1];
	int32_t n_others = 0;
	int32_t n_listed = 0;

	for (int32_t i = 0; i < n; i++)
	{
		if (leaves[i]->kind == (any ? BF_PRED_EQ : BF_PRED_NE))
			leaves[n_listed++] = leaves[i];
		else if (leaves[i]->kind == BF_PRED_FALSE && any)
			continue;
		else if (n_others < ARRAY_LEAVES_MAX)
			others[n_others++] = leaves[i];
		else if (any)
			return not_null(m, c);
	}
	if (n_listed > 0)
		others[n_others++] = n_listed == 1 ? leaves[0]
										   : list_of_leaves(m, c, any ? BF_PRED_IN : BF_PRED_NOT_IN,
															leaves, n_listed);
	if (n_others == 0)
		return bf_pred_constant(m, any ? BF_PRED_FALSE : BF_PRED_TRUE);
	return bf_pred_join(m, any ? BF_PRED_OR : BF_PRED_AND, others, n_others);
}

/* ---- whole numbers ---- */

static bf_i128
saturated(bf_i128 n, bool overflow, bool negative)
{
	if (overflow || n >= BF_NUMBER_INFINITY || n <= -BF_NUMBER_INFINITY)
		return negative ? -BF_NUMBER_INFINITY : BF_NUMBER_INFINITY;
	return n;
}

BfFloor
bf_floor_of_int(int64_t n, int scale)
{
	bf_i128 r = n;
	bool overflow = false;

	for (int i = 0; i < scale; i++)
		overflow |= __builtin_mul_overflow(r, (bf_i128) 10, &r);
	return (BfFloor){saturated(r, overflow, n < 0), true};
}

BfFloor
bf_floor_of_double(double d)
{
	if (isnan(d) || d >= 1e38)
		return (BfFloor){BF_NUMBER_INFINITY, true};
	if (d <= -1e38)
		return (BfFloor){-BF_NUMBER_INFINITY, true};
	return (BfFloor){(bf_i128) floor(d), floor(d) == d};
}

BfFloor
bf_floor_of_text(const char *text, int scale)
{
	bool negative = text[0] == '-';
	bf_i128 n = 0;
	bool exact = true;
	bool overflow = false;
	int fraction = -1; /* digits behind the point so far; -1: before it */

	text += negative;
	if (text[0] == 'I' || text[0] == 'N') /* Infinity; NaN is above all numbers too */
		return (BfFloor){negative ? -BF_NUMBER_INFINITY : BF_NUMBER_INFINITY, true};
	for (; *text != '\0'; text++)
	{
		if (*text == '.')
			fraction = 0;
		else if (fraction >= scale)
			exact &= *text == '0';
		else
		{
			overflow |= __builtin_mul_overflow(n, (bf_i128) 10, &n);
			overflow |= __builtin_add_overflow(n, (bf_i128) (*text - '0'), &n);
			fraction += fraction >= 0;
		}
	}
	for (fraction = fraction < 0 ? 0 : fraction; fraction < scale; fraction++)
		overflow |= __builtin_mul_overflow(n, (bf_i128) 10, &n);
	if (overflow)
		exact = true;
	n = saturated(n, overflow, false);
	if (negative)
		n = exact ? -n : -n - 1;
	return (BfFloor){n, exact};
}

BfNumberSpan
bf_number_span(BfPredKind op, BfFloor value)
{
	BfNumberSpan i = {BF_SPAN_NO_LOW, BF_SPAN_NO_HIGH, false};

	switch (op)
	{
		case BF_PRED_LT: i.high = value.exact ? value.floor - 1 : value.floor; break;
		case BF_PRED_LE: i.high = value.floor; break;
		case BF_PRED_GE: i.low = value.exact ? value.floor : value.floor + 1; break;
		case BF_PRED_GT: i.low = value.floor + 1; break;
		default:
			i.low = value.exact ? value.floor : value.floor + 1;
			i.high = value.floor;
			i.outside = op == BF_PRED_NE;
			break;
	}
	return i;
}

static BfPred *
number_leaf(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind, bf_i128 n)
{
	BfValue v = {0};

	switch (bf_type_storage(c->type))
	{
		case BF_STORE_I32:
			BF_ASSERT(n >= INT32_MIN && n <= INT32_MAX);
			v.v.i32 = (int32_t) n;
			break;
		case BF_STORE_I64: v.v.i64 = (int64_t) (uint64_t) n; break;
		default: v.v.i128 = n; break;
	}
	return leaf(m, c, kind, v);
}

static void
storage_range(BfType t, bf_i128 *min, bf_i128 *max)
{
	switch (bf_type_storage(t))
	{
		case BF_STORE_I32:
			*min = INT32_MIN;
			*max = INT32_MAX;
			break;
		case BF_STORE_I64:
			*min = t.kind == BF_KIND_UINT64 ? 0 : INT64_MIN;
			*max = t.kind == BF_KIND_UINT64 ? (bf_i128) UINT64_MAX : INT64_MAX;
			break;
		default:
			*min = -BF_NUMBER_INFINITY + 1;
			*max = BF_NUMBER_INFINITY - 1;
			break;
	}
}

static BfPred *
span_pred(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan i)
{
	bf_i128 min;
	bf_i128 max;
	bool has_low;
	bool has_high;

	storage_range(c->type, &min, &max);
	BF_ASSERT(min < max && min > BF_SPAN_NO_LOW && max < BF_SPAN_NO_HIGH);
	has_low = i.low > min;
	has_high = i.high < max;
	if (i.low > i.high || i.low > max || i.high < min)
		return i.outside ? not_null(m, c) : bf_pred_constant(m, BF_PRED_FALSE);
	if (!has_low && !has_high)
		return i.outside ? bf_pred_constant(m, BF_PRED_FALSE) : not_null(m, c);
	if (i.low == i.high)
		return number_leaf(m, c, i.outside ? BF_PRED_NE : BF_PRED_EQ, i.low);
	if (!has_high)
		return number_leaf(m, c, i.outside ? BF_PRED_LT : BF_PRED_GE, i.low);
	if (!has_low)
		return number_leaf(m, c, i.outside ? BF_PRED_GT : BF_PRED_LE, i.high);
	if (i.outside)
		return join2(m, BF_PRED_OR, number_leaf(m, c, BF_PRED_LT, i.low),
					 number_leaf(m, c, BF_PRED_GT, i.high));
	return join2(m, BF_PRED_AND, number_leaf(m, c, BF_PRED_GE, i.low),
				 number_leaf(m, c, BF_PRED_LE, i.high));
}

BfPred *
bf_pred_numbers(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span)
{
	const BfStorage storage = bf_type_storage(c->type);

	if (c->type.kind == BF_KIND_DECIMAL ? storage == BF_STORE_VIEW
										: storage != BF_STORE_I32 && storage != BF_STORE_I64)
		return not_null(m, c);
	return span_pred(m, c, span);
}

/* The first tick at or after a microsecond. */
static bf_i128
first_tick(bf_i128 us, bf_i128 tick_ns)
{
	return us * NS_PER_US / tick_ns + (us * NS_PER_US % tick_ns > 0);
}

/* The first tick at or after a microsecond, where `last` and its negative are the infinities. */
static bf_i128
first_tick_of(const BfPredColumn *c, bf_i128 us, bf_i128 tick_ns)
{
	const bf_i128 last = c->type.kind == BF_KIND_DATE ? INT32_MAX : INT64_MAX;
	const bf_i128 tick = first_tick(us, tick_ns);

	return c->has_infinities ? BF_MAX(-last + 1, BF_MIN(tick, last)) : tick;
}

BfPred *
bf_pred_times(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span)
{
	const int64_t slack_us = span.outside ? -c->slack_us : c->slack_us;
	/* A bound that far out is an infinity, or was computed from one. */
	const bf_i128 far = c->has_infinities && !span.outside ? BF_TIME_INFINITY / 2 : BF_SPAN_NO_HIGH;
	bf_i128 tick_ns;

	switch (c->type.kind)
	{
		case BF_KIND_DATE: tick_ns = NS_PER_DAY; break;
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ: tick_ns = NS_PER_US; break;
		case BF_KIND_TIME_NS:
		case BF_KIND_TIMESTAMP_NS:
		case BF_KIND_TIMESTAMPTZ_NS: tick_ns = 1; break;
		default: return not_null(m, c);
	}
	if (span.low > span.high && span.low > -far && span.high < far)
		return span_pred(m, c, span);
	span.low = span.low <= -far ? BF_SPAN_NO_LOW : first_tick_of(c, span.low - slack_us, tick_ns);
	span.high = span.high >= far ? BF_SPAN_NO_HIGH
								 : first_tick_of(c, span.high + slack_us + 1, tick_ns) - 1;
	return span_pred(m, c, span);
}

/* ---- floats ---- */

/* A value that the column's 32 bits cannot hold stands between two that they can. */
static BfPred *
compare_float4(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, double d)
{
	BfValue v = {0};
	float f = (float) d;

	if ((double) f != d && !isnan(d))
	{
		if (op == BF_PRED_EQ)
			return bf_pred_constant(m, BF_PRED_FALSE);
		if (op == BF_PRED_NE)
			return not_null(m, c);
		if ((double) f > d)
			f = nextafterf(f, -INFINITY);
		op = op == BF_PRED_LT || op == BF_PRED_LE ? BF_PRED_LE : BF_PRED_GT;
	}
	v.v.f32 = f;
	return leaf(m, c, op, v);
}

/* Nothing is above NaN, and every value is at most NaN. */
BfPred *
bf_pred_float(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, double d)
{
	if (isnan(d) && op == BF_PRED_GT)
		return bf_pred_constant(m, BF_PRED_FALSE);
	if (isnan(d) && op == BF_PRED_LE)
		return not_null(m, c);
	if (bf_type_storage(c->type) == BF_STORE_F32)
		return compare_float4(m, c, op, d);
	return leaf(m, c, op, (BfValue){.v.f64 = d});
}

/* ---- texts and bytes ---- */

static bool
is_bytes(BfKind k)
{
	switch (k)
	{
		case BF_KIND_STRING:
		case BF_KIND_JSON:
		case BF_KIND_ENUM:
		case BF_KIND_BINARY:
		case BF_KIND_BSON:
		case BF_KIND_UUID:
		case BF_KIND_FIXED: return true;
		default: return false;
	}
}

static BfView
copy_of(BfPredMaker *m, BfView bytes)
{
	uint8_t *copy = allocate(m, bytes.len, 1);

	if (copy != NULL && bytes.len > 0)
		memcpy(copy, bytes.ptr, bytes.len);
	return (BfView){copy, bytes.len};
}

static bool
fills_column(const BfPredColumn *c, BfView bytes)
{
	return c->chars_max > 0 && bytes.len >= (uint32_t) c->chars_max;
}

BfPred *
bf_pred_bytes(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, BfView bytes)
{
	if (!is_bytes(c->type.kind))
		return not_null(m, c);
	/* The stored text may go on with blanks. */
	if (fills_column(c, bytes) && op != BF_PRED_EQ && op != BF_PRED_PREFIX)
		return not_null(m, c);
	return leaf(m, c, fills_column(c, bytes) ? BF_PRED_PREFIX : op,
				(BfValue){.v.view = copy_of(m, bytes)});
}

/* A backslash at the end is an error, which LIKE itself raises. */
BfPred *
bf_pred_like(BfPredMaker *m, const BfPredColumn *c, BfView pattern)
{
	const uint8_t *p = pattern.ptr;
	uint8_t *prefix = is_bytes(c->type.kind) ? allocate(m, pattern.len, 1) : NULL;
	uint32_t at = 0;
	uint32_t n = 0;

	if (prefix == NULL)
		return not_null(m, c);
	for (; at < pattern.len && p[at] != '%' && p[at] != '_'; at++)
	{
		if (p[at] == '\\' && at + 1 == pattern.len)
			break;
		at += p[at] == '\\';
		prefix[n++] = p[at];
	}
	return bf_pred_bytes(m, c, at < pattern.len ? BF_PRED_PREFIX : BF_PRED_EQ, (BfView){prefix, n});
}

BfPred *
bf_pred_has(BfPredMaker *m, const BfPredColumn *c, const BfView *texts, int32_t n)
{
	BfValue *values;

	BF_ASSERT(n > 0);
	if (c->type.kind != BF_KIND_LIST)
		return bf_pred_constant(m, BF_PRED_UNKNOWN);
	values = allocate(m, (size_t) n, sizeof *values);
	for (int32_t i = 0; values != NULL && i < n; i++)
		values[i] = (BfValue){.type = BF_TYPE(STRING), .v.view = copy_of(m, texts[i])};
	return new_node(m, (BfPred){BF_PRED_UNKNOWN, c->field, n, .values = values});
}
