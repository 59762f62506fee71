/*
 * pg/expr/push/members.c: a condition on a member as a predicate over its parts (json/members.h);
 * see internal.h.
 *
 * The predicate is the OR of one for each part. A value that would be an error, or whose result is
 * not known here, may match.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"

#include "pg/server/error.h"
#include "pg/server/lists.h"

#include <math.h>

/* A real is nearer to the number that it was made of than this part of it. */
#define FLOAT_ERROR 1e-6

/* A member: a path in a column of documents. */
typedef struct Place
{
	BifangPushMembers *all;
	int32 field;
	List *names; /* BfView * */
} Place;

static Place
inside(Place at, const BfView *name)
{
	at.names = lappend(list_copy(at.names), unconstify(BfView *, name));
	return at;
}

static bool
is_same(const BfMemberColumn *c, Place at, BfMemberPart part)
{
	bool is = c->field == at.field && c->part == part && c->n_names == list_length(at.names);

	for (int32 i = 0; is && i < c->n_names; i++)
		is = bf_view_equal(c->names[i], *(const BfView *) list_nth(at.names, i));
	return is;
}

static BifangPushColumn
column_of(Place at, BfMemberPart part)
{
	BifangPushColumn c = {0, bf_member_part_type(part)};
	BfMemberColumn *added;
	BfView *names;

	for (; c.field < list_length(at.all->columns); c.field++)
		if (is_same(list_nth(at.all->columns, c.field), at, part))
			return c;
	names = palloc(list_length(at.names) * sizeof *names);
	for (int i = 0; i < list_length(at.names); i++)
		names[i] = *(const BfView *) list_nth(at.names, i);
	added = palloc(sizeof *added);
	*added = (BfMemberColumn){at.field, list_length(at.names), names, part};
	at.all->columns = lappend(at.all->columns, added);
	return c;
}

/* ---- single parts ---- */

static BfPred *
null_test(Place at, BfMemberPart part, bool is_null)
{
	const BifangPushColumn c = column_of(at, part);

	return bf_pred_null_test(at.all->maker, &c, is_null);
}

static BfPred *
has(Place at, BfMemberPart part)
{
	return null_test(at, part, false);
}

static BfPred *
bytes_test(Place at, BfMemberPart part, BfPredKind op, BfView bytes)
{
	const BifangPushColumn c = column_of(at, part);

	return bf_pred_bytes(at.all->maker, &c, op, bytes);
}

static BfPred *
json_test(Place at, BfPredKind op, const char *text)
{
	return bytes_test(at, BF_MEMBER_JSON, op,
					  (BfView){(const uint8 *) text, (uint32) strlen(text)});
}

/* Either may be NULL. */
static BfPred *
join(Place at, BfPredKind kind, BfPred *x, BfPred *y)
{
	return x == NULL || y == NULL ? (x == NULL ? y : x)
								  : bf_pred_join(at.all->maker, kind, (BfPred *[]){x, y}, 2);
}

static BfPred *
either(Place at, BfPred *x, BfPred *y)
{
	return join(at, BF_PRED_OR, x, y);
}

static BfPred *
has_number(Place at)
{
	return either(at, has(at, BF_MEMBER_INTEGER), has(at, BF_MEMBER_DECIMAL));
}

static BfPred *
has_typed(Place at)
{
	return either(at, has_number(at), has(at, BF_MEMBER_STRING));
}

/* The part JSON has any text but the words whose kinds are not in the mask. */
static BfPred *
has_json(Place at, unsigned words)
{
	static const char *const texts[] = {
		[BF_JSON_NULL] = "null", [BF_JSON_FALSE] = "false", [BF_JSON_TRUE] = "true"};
	const BifangPushColumn c = column_of(at, BF_MEMBER_JSON);
	BfValue values[lengthof(texts)];
	int32 n = 0;

	for (size_t kind = 0; kind < lengthof(texts); kind++)
		if ((words >> kind & 1) == 0)
			values[n++] =
				(BfValue){.type = c.type,
						  .v.view = {(const uint8 *) texts[kind], (uint32) strlen(texts[kind])}};
	return n == 0 ? has(at, BF_MEMBER_JSON)
				  : bf_pred_leaf(at.all->maker, &c, BF_PRED_NOT_IN, values,
								 bf_pred_sort_values(values, n));
}

#define WORD(kind) (1U << BF_JSON_##kind)
#define BOOLEANS (WORD(FALSE) | WORD(TRUE))

static BfPred *
integers_in(Place at, BfNumberSpan span)
{
	const BifangPushColumn c = column_of(at, BF_MEMBER_INTEGER);

	return bf_pred_numbers(at.all->maker, &c, span);
}

/* The span counts in units of the last digit. The lowest bits of the part are no part of that. */
static BfPred *
decimals_in(Place at, BfNumberSpan span)
{
	const BifangPushColumn c = column_of(at, BF_MEMBER_DECIMAL);
	const bf_i128 step = 1 << BF_MEMBER_DECIMAL_SHIFT;

	span.low = Max(Min(span.low, PG_INT64_MAX), PG_INT64_MIN) * step;
	span.high = Max(Min(span.high, PG_INT64_MAX), PG_INT64_MIN) * step + step - 1;
	return bf_pred_numbers(at.all->maker, &c, span);
}

static BfPred *
compare_numbers(Place at, BfPredKind op, const BfFloor *floors)
{
	return either(at, integers_in(at, bf_number_span(op, floors[BF_MEMBER_INTEGER])),
				  decimals_in(at, bf_number_span(op, floors[BF_MEMBER_DECIMAL])));
}

/* ---- tests ---- */

/* A comparison of two types is true only for <> with JSON's null. */
static BfPred *
may_compare(Place at, const BfJsonTest *t)
{
	const unsigned words = t->op == BF_PRED_EQ ? 1U << t->type : BOOLEANS | WORD(NULL);

	if (t->type == BF_JSON_NULL && t->op == BF_PRED_NE)
		return either(at, has_typed(at), has_json(at, BOOLEANS));
	return either(at,
				  t->type == BF_JSON_NUMBER	  ? compare_numbers(at, t->op, t->floors)
				  : t->type == BF_JSON_STRING ? bytes_test(at, BF_MEMBER_STRING, t->op, t->text)
											  : NULL,
				  has_json(at, words));
}

static BfPred *
may_pass(Place at, const BfJsonTest *t)
{
	switch (t->kind)
	{
		case BF_JSON_TEST_AND:
		case BF_JSON_TEST_OR:
			return join(at, t->kind == BF_JSON_TEST_OR ? BF_PRED_OR : BF_PRED_AND,
						may_pass(at, t->x), may_pass(at, t->y));
		case BF_JSON_TEST_IS_TRUE: return may_pass(at, t->x);
		case BF_JSON_TEST_KEY: return may_pass(inside(at, &t->text), t->x);
		case BF_JSON_TEST_ELEMENTS: return json_test(at, BF_PRED_PREFIX, "[");
		case BF_JSON_TEST_UNWRAP:
			return either(at, may_pass(at, t->x), json_test(at, BF_PRED_PREFIX, "["));
		case BF_JSON_TEST_IS_KIND:
			return json_test(at, BF_PRED_PREFIX, t->type == BF_JSON_ARRAY ? "[" : "{");
		case BF_JSON_TEST_COMPARE: return may_compare(at, t);
		case BF_JSON_TEST_STARTS_WITH:
			return either(at, bytes_test(at, BF_MEMBER_STRING, BF_PRED_PREFIX, t->text),
						  has_json(at, 0));
		default: return either(at, has_typed(at), has(at, BF_MEMBER_JSON));
	}
}

/* ---- values of SQL ---- */

/* A number or a word prints in one way, so equality with a text finds it. */
static BfPred *
compare_text(Place at, const BifangCond *c, Datum value)
{
	const BifangPushColumn strings = column_of(at, BF_MEMBER_STRING);
	const char *given = TextDatumGetCString(value);
	const BfView view = {(const uint8 *) given, (uint32) strlen(given)};
	int64_t number = 0;
	const BfMemberPart part = bf_member_part_of(view, &number);
	const int64_t decimal = number >> BF_MEMBER_DECIMAL_SHIFT;
	BfPred *p;

	if (c->kind == BIFANG_COND_LIKE || c->kind == BIFANG_COND_PREFIX)
		p = bifang_push_pattern(at.all->maker, &strings, value, c->kind == BIFANG_COND_PREFIX);
	else
		p = bifang_push_compare(at.all->maker, &strings, c->cmp, value);
	if (c->cmp.op != BF_PRED_EQ || c->member->call.is_lax)
		return either(at, p, either(at, has_number(at), has_json(at, BOOLEANS)));
	if (part == BF_MEMBER_INTEGER)
		p = either(at, p, integers_in(at, (BfNumberSpan){number, number}));
	else if (part == BF_MEMBER_DECIMAL)
		p = either(at, p, decimals_in(at, (BfNumberSpan){decimal, decimal}));
	else if (strchr(given, '.') != NULL)
		p = either(at, p, has(at, BF_MEMBER_DECIMAL));
	return either(at, p,
				  has_json(at, strcmp(given, "true") == 0	 ? WORD(TRUE)
							   : strcmp(given, "false") == 0 ? WORD(FALSE)
															 : 0));
}

/* The numbers whose floats may compare so with a value. */
static BfNumberSpan
span_near(BfPredKind op, double value, double factor)
{
	const double error = fabs(value) * FLOAT_ERROR;
	BfNumberSpan span = {BF_SPAN_NO_LOW, BF_SPAN_NO_HIGH};

	if (isfinite(value) && (op == BF_PRED_EQ || op == BF_PRED_GT || op == BF_PRED_GE))
		span.low = bf_floor_of_double((value - error) * factor).floor;
	if (isfinite(value) && (op == BF_PRED_EQ || op == BF_PRED_LT || op == BF_PRED_LE))
		span.high = bf_floor_of_double((value + error) * factor).floor + 1;
	return span;
}

static BfPred *
compare_number(Place at, const BifangCond *c, Datum value)
{
	const Oid type = c->cmp.value_type;
	const BfJsonFunction function = c->member->call.function;
	const int64 most = c->member->type == INT2OID ? PG_INT16_MAX : PG_INT32_MAX;
	BfFloor floors[2];
	BfPred *p;

	if (function == BF_JSON_AS_DOUBLE || function == BF_JSON_AS_REAL)
	{
		const double d = type == FLOAT4OID ? DatumGetFloat4(value) : DatumGetFloat8(value);

		return either(at, integers_in(at, span_near(c->cmp.op, d, 1)),
					  decimals_in(at, span_near(c->cmp.op, d, BF_MEMBER_DECIMAL_ONE)));
	}
	floors[BF_MEMBER_INTEGER] = bifang_push_floor(type, value, 0);
	if (function == BF_JSON_AS_NUMERIC)
	{
		floors[BF_MEMBER_DECIMAL] = bifang_push_floor(type, value, BF_MEMBER_DECIMAL_SCALE);
		return compare_numbers(at, c->cmp.op, floors);
	}
	p = either(at, integers_in(at, bf_number_span(c->cmp.op, *floors)), has(at, BF_MEMBER_DECIMAL));
	return c->member->type == INT8OID
			   ? p
			   : either(at, p, integers_in(at, (BfNumberSpan){-most - 1, most, true}));
}

static BfPred *
compare(Place at, const BifangCond *c, Datum value)
{
	const BfJsonCall *call = &c->member->call;
	const unsigned errors = call->conversion == BF_JSON_BY_CAST ? WORD(NULL) : 0;

	switch (call->function)
	{
		case BF_JSON_AS_TEXT: return compare_text(at, c, value);
		case BF_JSON_AS_BOOLEAN:
			return either(at, has_typed(at),
						  has_json(at, errors | (c->cmp.op != BF_PRED_EQ ? BOOLEANS
												 : DatumGetBool(value)	 ? WORD(TRUE)
																		 : WORD(FALSE))));
		case BF_JSON_AS_INT:
		case BF_JSON_AS_NUMERIC:
		case BF_JSON_AS_DOUBLE:
		case BF_JSON_AS_REAL:
			return either(at, compare_number(at, c, value),
						  either(at, has(at, BF_MEMBER_STRING), has_json(at, errors | BOOLEANS)));
		default: return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	}
}

static BfPred *
compare_null(Place at, const BifangCond *c)
{
	const BfJsonCall *call = &c->member->call;
	const bool is_text = call->function == BF_JSON_AS_TEXT && !call->is_lax;
	BfPred *p = NULL;

	if (c->kind == BIFANG_COND_NOT_NULL)
		return either(at, has_typed(at), has_json(at, BOOLEANS | (is_text ? 0 : WORD(NULL))));
	if (!is_text && call->function != BF_JSON_VALUE)
		return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		p = join(at, BF_PRED_AND, p, null_test(at, part, true));
	return is_text ? either(at, p, json_test(at, BF_PRED_EQ, "null")) : p;
}

BfPred *
bifang_push_member(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value)
{
	Place at = {all, field};
	BfPred *others = NULL;

	all->fields = bms_add_member(all->fields, field);
	bifang_foreach (const BfJsonStep, step, c->member->steps)
	{
		if (step->has_position)
			return bf_pred_constant(all->maker, BF_PRED_UNKNOWN);
		if (c->member->call.is_lax)
			others = either(at, others, json_test(at, BF_PRED_PREFIX, "["));
		at = inside(at, &step->key);
	}
	return either(at, others,
				  c->kind == BIFANG_COND_TEST ? may_pass(at, c->member->call.test)
				  : c->kind == BIFANG_COND_NULL || c->kind == BIFANG_COND_NOT_NULL
					  ? compare_null(at, c)
					  : compare(at, c, value));
}

BfPred *
bifang_push_member_or_null(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value)
{
	BfPred *matches = bifang_push_member(all, field, c, value);
	BfPred *untyped = NULL;
	Place at = {all, field};
	ListCell *lc;

	foreach (lc, c->member->steps)
		at = inside(at, &((const BfJsonStep *) lfirst(lc))->key);
	for (BfMemberPart part = 0; part < BF_MEMBER_JSON; part++)
		untyped = join(at, BF_PRED_AND, untyped, null_test(at, part, true));
	return either(at, matches, untyped);
}

static void *
copy_to(BfPredMaker *m, const void *bytes, size_t n)
{
	void *copy = bf_arena_memdup(m->arena, bytes, n);

	if (copy == NULL)
		BIFANG_CHECK(bf_arena_fail(m->arena, n, m->err), m->err);
	return copy;
}

/* Nothing is known of a document that stands whole in its own part STRING. */
void
bifang_push_members_finish(BifangPushMembers *all, BfPred *pred, BfRowFilter *filter)
{
	BfMemberColumn *columns;

	if (all->fields == NULL)
		return;
	for (int field = -1; (field = bms_next_member(all->fields, field)) >= 0;)
		pred = either((Place){all}, pred, has((Place){all, field}, BF_MEMBER_STRING));
	columns = palloc(list_length(all->columns) * sizeof *columns);
	for (int i = 0; i < list_length(all->columns); i++)
	{
		BfMemberColumn *c = memcpy(&columns[i], list_nth(all->columns, i), sizeof *c);
		BfView *names = copy_to(all->maker, c->names, c->n_names * sizeof *names);

		for (int32 k = 0; k < c->n_names; k++)
			names[k].ptr = copy_to(all->maker, names[k].ptr, names[k].len);
		c->names = names;
	}
	filter->member_pred = pred;
	filter->n_member_columns = list_length(all->columns);
	filter->member_columns =
		copy_to(all->maker, columns, filter->n_member_columns * sizeof *columns);
}
