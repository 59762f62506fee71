/*
 * pg/expr/push/members.c: a condition of SQL on a member as a predicate over its parts
 * (json/pred.h); see internal.h.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type.h"
#include "utils/builtins.h"

#include "engine/build/member_pred.h"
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
	return bf_place_or(at, p, bf_place_prints_as(at, is_exact ? TextDatumGetCString(value) : NULL));
}

static BfPred *
compare_number(BfPathPlace at, const BifangCond *c, Datum value)
{
	const Oid type = c->cmp.value_type;
	const BfJsonFunction function = c->member->call.function;
	const int64 most = c->member->type == INT2OID ? PG_INT16_MAX : PG_INT32_MAX;
	BfMemberNumber number = {.most = c->member->type == INT8OID ? 0 : most};

	if (function == BF_JSON_AS_DOUBLE || function == BF_JSON_AS_REAL)
		number.as_float = type == FLOAT4OID ? DatumGetFloat4(value) : DatumGetFloat8(value);
	else
		number.floors[BF_MEMBER_INTEGER] = bifang_push_floor(type, value, 0);
	if (function == BF_JSON_AS_NUMERIC)
		number.floors[BF_MEMBER_DECIMAL] = bifang_push_floor(type, value, BF_MEMBER_DECIMAL_SCALE);
	return bf_member_pred_number(at, &c->member->call, c->cmp.op, &number);
}

static BfPred *
compare(BfPathPlace at, const BifangCond *c, Datum value)
{
	const BfJsonCall *call = &c->member->call;

	switch (call->function)
	{
		case BF_JSON_AS_TEXT: return compare_text(at, c, value);
		case BF_JSON_AS_BOOLEAN:
			return bf_member_pred_boolean(at, call, c->cmp.op, DatumGetBool(value));
		case BF_JSON_AS_INT:
		case BF_JSON_AS_NUMERIC:
		case BF_JSON_AS_DOUBLE:
		case BF_JSON_AS_REAL: return compare_number(at, c, value);
		default: return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	}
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
			others = bf_place_or(at, others, bf_place_json(at, BF_PRED_PREFIX, "["));
		at = bf_place_inside(at, step->key);
	}
	if (c->kind == BIFANG_COND_TEST)
		return bf_place_or(at, others, bf_place_may_pass(at, c->member->call.test));
	if (c->kind == BIFANG_COND_NULL || c->kind == BIFANG_COND_NOT_NULL)
		return bf_place_or(at, others,
						   bf_member_pred_null(at, &c->member->call, c->kind == BIFANG_COND_NULL));
	return bf_place_or(at, others, compare(at, c, value));
}

BfPred *
bifang_push_member_or_null(BifangPushMembers *all, int32 field, const BifangCond *c, Datum value)
{
	BfPred *matches = bifang_push_member(all, field, c, value);
	BfPathPlace at = {&all->parts, field};

	bifang_foreach (const BfJsonStep, step, c->member->steps)
		at = bf_place_inside(at, step->key);
	return bf_place_or(at, matches, bf_place_lacks(at, BF_MEMBER_JSON));
}

/* Nothing is known of a document that stands whole in its own part STRING. */
void
bifang_push_members_finish(BifangPushMembers *all, BfPred *pred, BfRowFilter *filter)
{
	BfPathPlace at = {&all->parts, -1};

	if (all->fields == NULL)
		return;
	while ((at.field = bms_next_member(all->fields, at.field)) >= 0)
		pred = bf_place_or(at, pred, bf_place_has(at, BF_MEMBER_STRING));
	filter->member_pred = pred;
	filter->n_member_columns = all->parts.n;
	filter->member_columns = all->parts.columns;
}
