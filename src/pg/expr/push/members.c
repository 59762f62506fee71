/*
 * pg/expr/push/members.c: a condition of SQL on a member as a predicate over its parts
 * (json/pred.h); see internal.h.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"

#include "pg/server/lists.h"

static BfPred *
compare_text(BfPathPlace at, const BifangCond *c, Datum value)
{
	const BifangPushColumn strings = bf_place_column(at, BF_MEMBER_STRING);
	const bool is_exact = c->cmp.op == BF_PRED_EQ && !c->member->call.is_lax;
	BfPred *p;

	if (c->kind == BIFANG_COND_LIKE || c->kind == BIFANG_COND_PREFIX)
		p = bifang_push_pattern(at.all->maker, &strings, value, c->kind == BIFANG_COND_PREFIX);
	else
		p = bifang_push_compare(at.all->maker, &strings, c->cmp, value);
	return bf_place_either(at, p,
						   bf_place_prints_as(at, is_exact ? TextDatumGetCString(value) : NULL));
}

static BfPred *
compare_number(BfPathPlace at, const BifangCond *c, Datum value)
{
	const Oid type = c->cmp.value_type;
	const BfJsonFunction function = c->member->call.function;
	const int64 most = c->member->type == INT2OID ? PG_INT16_MAX : PG_INT32_MAX;
	BfFloor floors[2];
	BfPred *p;

	if (function == BF_JSON_AS_DOUBLE || function == BF_JSON_AS_REAL)
		return bf_place_floats(at, c->cmp.op,
							   type == FLOAT4OID ? DatumGetFloat4(value) : DatumGetFloat8(value));
	floors[BF_MEMBER_INTEGER] = bifang_push_floor(type, value, 0);
	if (function == BF_JSON_AS_NUMERIC)
	{
		floors[BF_MEMBER_DECIMAL] = bifang_push_floor(type, value, BF_MEMBER_DECIMAL_SCALE);
		return bf_place_numbers(at, c->cmp.op, floors);
	}
	p = bf_place_either(at, bf_place_integers(at, bf_number_span(c->cmp.op, *floors)),
						bf_place_has(at, BF_MEMBER_DECIMAL));
	if (c->member->type == INT8OID)
		return p;
	return bf_place_either(at, p, bf_place_integers(at, (BfNumberSpan){-most - 1, most, true}));
}

static BfPred *
compare(BfPathPlace at, const BifangCond *c, Datum value)
{
	const BfJsonCall *call = &c->member->call;
	const unsigned errors = call->conversion == BF_JSON_BY_CAST ? BF_JSON_WORD(NULL) : 0;
	BfPred *p;

	switch (call->function)
	{
		case BF_JSON_AS_TEXT: return compare_text(at, c, value);
		case BF_JSON_AS_BOOLEAN:
			return bf_place_has_value(at, errors | (c->cmp.op != BF_PRED_EQ ? BF_JSON_BOOLEANS
													: DatumGetBool(value)	? BF_JSON_WORD(TRUE)
																			: BF_JSON_WORD(FALSE)));
		case BF_JSON_AS_INT:
		case BF_JSON_AS_NUMERIC:
		case BF_JSON_AS_DOUBLE:
		case BF_JSON_AS_REAL:
			p = bf_place_either(at, compare_number(at, c, value),
								bf_place_has(at, BF_MEMBER_STRING));
			return bf_place_either(at, p, bf_place_has_json(at, errors | BF_JSON_BOOLEANS));
		default: return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	}
}

static BfPred *
compare_null(BfPathPlace at, const BifangCond *c)
{
	const BfJsonCall *call = &c->member->call;
	const bool is_text = call->function == BF_JSON_AS_TEXT && !call->is_lax;

	if (c->kind == BIFANG_COND_NOT_NULL)
		return bf_place_has_value(at, BF_JSON_BOOLEANS | (is_text ? 0 : BF_JSON_WORD(NULL)));
	if (!is_text && call->function != BF_JSON_VALUE)
		return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	return bf_place_either(at, bf_place_lacks(at, BF_MEMBER_PARTS),
						   is_text ? bf_place_json(at, BF_PRED_EQ, "null") : NULL);
}

BfPred *
bifang_push_member(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value)
{
	BfPathPlace at = {&all->parts, field};
	BfPred *others = NULL;

	all->fields = bms_add_member(all->fields, field);
	bifang_foreach (const BfJsonStep, step, c->member->steps)
	{
		if (step->has_position)
			return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
		if (c->member->call.is_lax)
			others = bf_place_either(at, others, bf_place_json(at, BF_PRED_PREFIX, "["));
		at = bf_place_inside(at, step->key);
	}
	if (c->kind == BIFANG_COND_TEST)
		return bf_place_either(at, others, bf_place_may_pass(at, c->member->call.test));
	if (c->kind == BIFANG_COND_NULL || c->kind == BIFANG_COND_NOT_NULL)
		return bf_place_either(at, others, compare_null(at, c));
	return bf_place_either(at, others, compare(at, c, value));
}

BfPred *
bifang_push_member_or_null(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value)
{
	BfPred *matches = bifang_push_member(all, field, c, value);
	BfPathPlace at = {&all->parts, field};

	bifang_foreach (const BfJsonStep, step, c->member->steps)
		at = bf_place_inside(at, step->key);
	return bf_place_either(at, matches, bf_place_lacks(at, BF_MEMBER_JSON));
}

/* Nothing is known of a document that stands whole in its own part STRING. */
void
bifang_push_members_finish(BifangPushMembers *all, BfPred *pred, BfRowFilter *filter)
{
	BfPathPlace at = {&all->parts, -1};

	if (all->fields == NULL)
		return;
	while ((at.field = bms_next_member(all->fields, at.field)) >= 0)
		pred = bf_place_either(at, pred, bf_place_has(at, BF_MEMBER_STRING));
	filter->member_pred = pred;
	filter->n_member_columns = all->parts.n;
	filter->member_columns = all->parts.columns;
}
