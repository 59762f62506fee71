/*
 * json/pred.c: see pred.h.
 */
#include "json/pred.h"

#include <math.h>
#include <string.h>

#include "base/minmax.h"

/* A real is nearer to the number that it was made of than this part of it. */
#define FLOAT_ERROR 1e-6
#define FIRST_FIELDS 8

/* ---- fields ---- */

/* Returns room for `size` bytes that begins with n given ones, or NULL after a failure. */
static void *
copy_of(BfPredMaker *m, const void *bytes, size_t n, size_t size)
{
	void *copy = m->status == BF_OK ? bf_arena_alloc(m->arena, size) : NULL;

	if (copy == NULL && m->status == BF_OK)
		m->status = bf_arena_fail(m->arena, size, m->err);
	return copy != NULL && n > 0 ? memcpy(copy, bytes, n) : copy;
}

BfPathPlace
bf_place_inside(BfPathPlace at, BfView name)
{
	const size_t size = (size_t) at.n_names * sizeof name;
	BfView *names = copy_of(at.all->maker, at.names, size, size + sizeof name);

	if (names != NULL)
	{
		names[at.n_names++] = name;
		at.names = names;
	}
	return at;
}

static bool
is_same(const BfMemberColumn *c, BfPathPlace at, BfMemberPart part)
{
	bool is = c->field == at.field && c->part == part && c->n_names == at.n_names;

	for (int32_t i = 0; is && i < c->n_names; i++)
		is = bf_view_equal(c->names[i], at.names[i]);
	return is;
}

static void
add_field(BfPathPlace at, BfMemberPart part)
{
	BfMemberFields *all = at.all;
	const size_t size = (size_t) at.n_names * sizeof *at.names;
	BfView *names = copy_of(all->maker, at.names, size, size);
	BfMemberColumn *columns = all->columns;

	for (int32_t i = 0; names != NULL && i < at.n_names; i++)
		names[i].ptr = copy_of(all->maker, names[i].ptr, names[i].len, names[i].len);
	if (all->n == all->room)
	{
		all->room = BF_MAX(2 * all->n, FIRST_FIELDS);
		columns = copy_of(all->maker, columns, (size_t) all->n * sizeof *columns,
						  (size_t) all->room * sizeof *columns);
	}
	if (columns == NULL || all->maker->status != BF_OK)
		return;
	columns[all->n++] = (BfMemberColumn){at.field, at.n_names, names, part, false};
	all->columns = columns;
}

BfPredColumn
bf_place_column(BfPathPlace at, BfMemberPart part)
{
	BfPredColumn c = {.type = bf_member_part_type(part)};

	while (c.field < at.all->n && !is_same(&at.all->columns[c.field], at, part))
		c.field++;
	if (c.field == at.all->n)
		add_field(at, part);
	return c;
}

/* ---- single parts ---- */

static BfPred *
join(BfPathPlace at, BfPredKind kind, BfPred *x, BfPred *y)
{
	if (x == NULL || y == NULL)
		return x == NULL ? y : x;
	return bf_pred_join(at.all->maker, kind, (BfPred *[]){x, y}, 2);
}

BfPred *
bf_place_or(BfPathPlace at, BfPred *x, BfPred *y)
{
	return join(at, BF_PRED_OR, x, y);
}

static BfPred *
null_test(BfPathPlace at, BfMemberPart part, bool is_null)
{
	const BfPredColumn c = bf_place_column(at, part);

	return bf_pred_null_test(at.all->maker, &c, is_null);
}

BfPred *
bf_place_has(BfPathPlace at, BfMemberPart part)
{
	return null_test(at, part, false);
}

BfPred *
bf_place_lacks(BfPathPlace at, BfMemberPart end)
{
	BfPred *p = NULL;

	for (BfMemberPart part = 0; part < end; part++)
		p = join(at, BF_PRED_AND, p, null_test(at, part, true));
	return p;
}

static BfView
view_of(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static BfPred *
bytes_test(BfPathPlace at, BfMemberPart part, BfPredKind op, BfView bytes)
{
	const BfPredColumn c = bf_place_column(at, part);

	return bf_pred_bytes(at.all->maker, &c, op, bytes);
}

BfPred *
bf_place_json(BfPathPlace at, BfPredKind op, const char *text)
{
	return bytes_test(at, BF_MEMBER_JSON, op, view_of(text));
}

BfPred *
bf_place_has_json(BfPathPlace at, unsigned words)
{
	static const char *const texts[] = {
		[BF_JSON_NULL] = "null", [BF_JSON_FALSE] = "false", [BF_JSON_TRUE] = "true"};
	const BfPredColumn c = bf_place_column(at, BF_MEMBER_JSON);
	BfValue values[sizeof texts / sizeof *texts];
	int32_t n = 0;

	for (size_t kind = 0; kind < sizeof texts / sizeof *texts; kind++)
		if ((words >> kind & 1) == 0)
			values[n++] = (BfValue){.type = c.type, .v.view = view_of(texts[kind])};
	return n == 0 ? bf_place_has(at, BF_MEMBER_JSON)
				  : bf_pred_leaf(at.all->maker, &c, BF_PRED_NOT_IN, values,
								 bf_pred_sort_values(values, n));
}

static BfPred *
has_number(BfPathPlace at)
{
	return bf_place_or(at, bf_place_has(at, BF_MEMBER_INTEGER),
					   bf_place_has(at, BF_MEMBER_DECIMAL));
}

BfPred *
bf_place_has_value(BfPathPlace at, unsigned words)
{
	BfPred *typed = bf_place_or(at, has_number(at), bf_place_has(at, BF_MEMBER_STRING));

	return bf_place_or(at, typed, bf_place_has_json(at, words));
}

/* ---- numbers ---- */

BfPred *
bf_place_integers(BfPathPlace at, BfNumberSpan span)
{
	const BfPredColumn c = bf_place_column(at, BF_MEMBER_INTEGER);

	return bf_pred_numbers(at.all->maker, &c, span);
}

/* The span counts in units of the last digit. The lowest bits of the part are no part of that. */
static BfPred *
decimals_in(BfPathPlace at, BfNumberSpan span)
{
	const BfPredColumn c = bf_place_column(at, BF_MEMBER_DECIMAL);
	const bf_i128 step = 1 << BF_MEMBER_DECIMAL_SHIFT;

	span.low = BF_MAX(BF_MIN(span.low, INT64_MAX), INT64_MIN) * step;
	span.high = BF_MAX(BF_MIN(span.high, INT64_MAX), INT64_MIN) * step + step - 1;
	return bf_pred_numbers(at.all->maker, &c, span);
}

BfPred *
bf_place_numbers(BfPathPlace at, BfPredKind op, const BfFloor *floors)
{
	return bf_place_or(at, bf_place_integers(at, bf_number_span(op, floors[BF_MEMBER_INTEGER])),
					   decimals_in(at, bf_number_span(op, floors[BF_MEMBER_DECIMAL])));
}

static BfNumberSpan
span_near(BfPredKind op, double value, double factor)
{
	const double error = fabs(value) * FLOAT_ERROR;
	BfNumberSpan span = {.low = BF_SPAN_NO_LOW, .high = BF_SPAN_NO_HIGH};

	if (isfinite(value) && (op == BF_PRED_EQ || op == BF_PRED_GT || op == BF_PRED_GE))
		span.low = bf_floor_of_double((value - error) * factor).floor;
	if (isfinite(value) && (op == BF_PRED_EQ || op == BF_PRED_LT || op == BF_PRED_LE))
		span.high = bf_floor_of_double((value + error) * factor).floor + 1;
	return span;
}

BfPred *
bf_place_floats(BfPathPlace at, BfPredKind op, double value)
{
	return bf_place_or(at, bf_place_integers(at, span_near(op, value, 1)),
					   decimals_in(at, span_near(op, value, BF_MEMBER_DECIMAL_ONE)));
}

/* A number or a word prints in one way, so equality with a text finds it. */
BfPred *
bf_place_prints_as(BfPathPlace at, const char *text)
{
	int64_t number = 0;
	BfMemberPart part;
	BfPred *p = NULL;
	unsigned words = 0;

	if (text == NULL)
		return bf_place_or(at, has_number(at), bf_place_has_json(at, BF_JSON_BOOLEANS));
	part = bf_member_part_of(view_of(text), &number);
	if (part == BF_MEMBER_INTEGER)
		p = bf_place_integers(at, (BfNumberSpan){.low = number, .high = number});
	else if (part == BF_MEMBER_DECIMAL)
	{
		number >>= BF_MEMBER_DECIMAL_SHIFT;
		p = decimals_in(at, (BfNumberSpan){.low = number, .high = number});
	}
	else if (strchr(text, '.') != NULL)
		p = bf_place_has(at, BF_MEMBER_DECIMAL);
	else if (strcmp(text, "true") == 0 || strcmp(text, "false") == 0)
		words = text[0] == 't' ? BF_JSON_WORD(TRUE) : BF_JSON_WORD(FALSE);
	return bf_place_or(at, p, bf_place_has_json(at, words));
}

/* ---- tests ---- */

/* A comparison of two types is true only for <> with JSON's null. */
static BfPred *
may_compare(BfPathPlace at, const BfJsonTest *t)
{
	const unsigned words =
		t->op == BF_PRED_EQ ? 1U << t->type : BF_JSON_BOOLEANS | BF_JSON_WORD(NULL);
	BfPred *typed = NULL;

	if (t->type == BF_JSON_NULL && t->op == BF_PRED_NE)
		return bf_place_has_value(at, BF_JSON_BOOLEANS);
	if (t->type == BF_JSON_NUMBER)
		typed = bf_place_numbers(at, t->op, t->floors);
	else if (t->type == BF_JSON_STRING)
		typed = bytes_test(at, BF_MEMBER_STRING, t->op, t->text);
	return bf_place_or(at, typed, bf_place_has_json(at, words));
}

BfPred *
bf_place_may_pass(BfPathPlace at, const BfJsonTest *t)
{
	switch (t->kind)
	{
		case BF_JSON_TEST_AND:
		case BF_JSON_TEST_OR:
			return join(at, t->kind == BF_JSON_TEST_OR ? BF_PRED_OR : BF_PRED_AND,
						bf_place_may_pass(at, t->x), bf_place_may_pass(at, t->y));
		case BF_JSON_TEST_IS_TRUE: return bf_place_may_pass(at, t->x);
		case BF_JSON_TEST_KEY: return bf_place_may_pass(bf_place_inside(at, t->text), t->x);
		case BF_JSON_TEST_ELEMENTS: return bf_place_json(at, BF_PRED_PREFIX, "[");
		case BF_JSON_TEST_UNWRAP:
			return bf_place_or(at, bf_place_may_pass(at, t->x),
							   bf_place_json(at, BF_PRED_PREFIX, "["));
		case BF_JSON_TEST_IS_KIND:
			return bf_place_json(at, BF_PRED_PREFIX, t->type == BF_JSON_ARRAY ? "[" : "{");
		case BF_JSON_TEST_COMPARE: return may_compare(at, t);
		case BF_JSON_TEST_STARTS_WITH:
			return bf_place_or(at, bytes_test(at, BF_MEMBER_STRING, BF_PRED_PREFIX, t->text),
							   bf_place_has_json(at, 0));
		default: return bf_place_has_value(at, BF_JSON_BOOLEANS | BF_JSON_WORD(NULL));
	}
}
