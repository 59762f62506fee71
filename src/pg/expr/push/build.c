/*
 * pg/expr/push/build.c: conditions with their values as a BfPred; see pushdown.h.
 */
#include "pg/expr/push/internal.h"

#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/array.h"

#include "pg/expr/push/monotonic.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

typedef struct Build
{
	const BifangPushdown *p;
	BfPredMaker maker;
	BifangPushColumnOf column_of;
	void *arg;
	BfRowFilter *filter; /* gets the predicate on members; NULL: that on columns is built */
	BifangPushMembers members;
} Build;

static int
array_size(Datum array)
{
	ArrayType *arr = DatumGetArrayTypeP(array);

	return ArrayGetNItems(ARR_NDIM(arr), ARR_DIMS(arr));
}

static BfPred *
build_array(Build *b, const BifangCond *c, const BifangPushColumn *column, Datum array)
{
	ArrayType *arr = DatumGetArrayTypeP(array);
	ArrayIterator elements = array_create_iterator(arr, 0, NULL);
	BfPred **leaves =
		palloc_extended(array_size(PointerGetDatum(arr)) * sizeof *leaves, MCXT_ALLOC_HUGE);
	NullableDatum d;
	int32 n = 0;

	Assert(c->cmp.op != BF_PRED_FALSE);
	while (array_iterate(elements, &d.value, &d.isnull))
	{
		CHECK_FOR_INTERRUPTS();
		/* NULL matches nothing, and for ANY it decides nothing. */
		if (!d.isnull)
			leaves[n++] = bifang_push_compare(&b->maker, column, c->cmp, d.value);
		else if (!c->any)
			return bf_pred_constant(&b->maker, BF_PRED_FALSE);
	}
	return bf_pred_quantified(&b->maker, column, c->any, leaves, n);
}

static BfPred *
build_has(Build *b, const BifangCond *c, const BifangPushColumn *column, Datum value)
{
	Datum *texts;
	bool *nulls;
	int n;
	int32 n_texts = 0;

	if (c->cmp.value_type == TEXTOID)
		return bifang_push_has(&b->maker, column, &value, 1);
	deconstruct_array(DatumGetArrayTypeP(value), TEXTOID, -1, false, TYPALIGN_INT, &texts, &nulls,
					  &n);
	for (int i = 0; i < n; i++)
		if (!nulls[i])
			texts[n_texts++] = texts[i];
	if (n_texts == 0)
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	return bifang_push_has(&b->maker, column, texts, c->any ? n_texts : 1);
}

/* Whatever the column is: compared with NULL, or with any of no values. */
static bool
never_true(const Build *b, const BifangCond *c)
{
	const BifangPushValue *v;

	if (c->value < 0 || c->kind == BIFANG_COND_DISTINCT)
		return false;
	v = list_nth(b->p->values, c->value);
	if (!v->known)
		return false;
	return v->isnull || (c->kind == BIFANG_COND_ARRAY && c->any && array_size(v->datum) == 0);
}

/* Is the comparison NULL only for a NULL in the column? */
static bool
has_no_null_value(const Build *b, const BifangCond *c)
{
	const BifangPushValue *v = list_nth(b->p->values, c->value);

	return v->known && !v->isnull &&
		   (c->kind != BIFANG_COND_ARRAY || !array_contains_nulls(DatumGetArrayTypeP(v->datum)));
}

static BfPred *build(Build *b, const BifangCond *c);
static BfPred *build_misses(Build *b, const BifangCond *c);

static BfPred *
build_children(Build *b, const BifangCond *c, bool misses)
{
	BfPred **children = palloc((Size) (list_length(c->children) + 1) * sizeof *children);
	int32 n = 0;
	ListCell *lc;

	foreach (lc, c->children)
		children[n++] = (misses ? build_misses : build)(b, lfirst(lc));
	return bf_pred_join(
		&b->maker, (c->kind == BIFANG_COND_AND) != misses ? BF_PRED_AND : BF_PRED_OR, children, n);
}

/* A column and a value. */
static BfPred *
build_comparison(Build *b, const BifangCond *c, const BifangPushColumn *column)
{
	const BifangPushValue *v = list_nth(b->p->values, c->value);
	BfPred *both[2];

	if (!v->known || !bifang_steps_are_usable(c->cmp.steps))
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	if (c->kind == BIFANG_COND_DISTINCT && v->isnull)
		return bf_pred_null_test(&b->maker, column, c->cmp.op == BF_PRED_EQ);
	switch (c->kind)
	{
		case BIFANG_COND_LIKE:
		case BIFANG_COND_PREFIX:
			return bifang_push_pattern(&b->maker, column, v->datum, c->kind == BIFANG_COND_PREFIX);
		case BIFANG_COND_HAS: return build_has(b, c, column, v->datum);
		case BIFANG_COND_ARRAY: return build_array(b, c, column, v->datum);
		case BIFANG_COND_DISTINCT:
			both[0] = bifang_push_compare(&b->maker, column, c->cmp, v->datum);
			both[1] = bf_pred_null_test(&b->maker, column, true);
			return bf_pred_join(&b->maker, BF_PRED_OR, both, c->cmp.op == BF_PRED_EQ ? 1 : 2);
		default: return bifang_push_compare(&b->maker, column, c->cmp, v->datum);
	}
}

static BfPred *
build_member(Build *b, const BifangCond *c, int32 field)
{
	const BifangPushValue *v = c->value < 0 ? NULL : list_nth(b->p->values, c->value);
	BfPred *leaves[BIFANG_MEMBER_VALUES_MAX];
	ArrayIterator elements;
	NullableDatum d;
	int32 n = 0;

	if (c->kind == BIFANG_COND_DISTINCT || (v != NULL && !v->known) ||
		(c->kind == BIFANG_COND_ARRAY && array_size(v->datum) > BIFANG_MEMBER_VALUES_MAX))
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	if (c->kind != BIFANG_COND_ARRAY)
		return bifang_push_member(&b->members, field, c, v != NULL ? v->datum : 0);
	elements = array_create_iterator(DatumGetArrayTypeP(v->datum), 0, NULL);
	while (array_iterate(elements, &d.value, &d.isnull))
		if (!d.isnull)
			leaves[n++] = bifang_push_member(&b->members, field, c, d.value);
	return bf_pred_join(&b->maker, c->any ? BF_PRED_OR : BF_PRED_AND, leaves, n);
}

/* The text of a numeric is a JSON document, whose value the condition compares. */
static BfPred *
build_by_parts(Build *b, const BifangCond *c)
{
	static const BifangJsonUse number = {.call.function = BF_JSON_AS_NUMERIC, .type = NUMERICOID};
	BifangCond on_member = *c;
	BifangPushColumn column;

	if (c->kind < BIFANG_COND_COMPARE || !has_no_null_value(b, c) ||
		!b->column_of(b->arg, c->attnum, &column) || column.type.kind != BF_KIND_STRING)
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	on_member.member = &number;
	return build_member(b, &on_member, column.field);
}

static BfPred *
build_or_null(Build *b, const BifangCond *c)
{
	BifangCond part = *c;
	BfPred *either[2];

	if (!has_no_null_value(b, c))
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	part.or_null = false;
	either[0] = build(b, &part);
	part.kind = BIFANG_COND_NULL;
	part.value = -1;
	either[1] = build(b, &part);
	return bf_pred_join(&b->maker, BF_PRED_OR, either, 2);
}

static BfPred *
build(Build *b, const BifangCond *c)
{
	BifangPushColumn column;
	const BifangPushValue *v;

	check_stack_depth();
	switch (c->kind)
	{
		case BIFANG_COND_UNKNOWN: return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
		case BIFANG_COND_AND:
		case BIFANG_COND_OR: return build_children(b, c, false);
		case BIFANG_COND_VALUE:
			v = list_nth(b->p->values, c->value);
			if (!v->known)
				return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
			return bf_pred_constant(&b->maker, !v->isnull && DatumGetBool(v->datum) != c->negate
												   ? BF_PRED_TRUE
												   : BF_PRED_FALSE);
		default: break;
	}
	if (c->or_null)
		return build_or_null(b, c);
	if (c->by_parts && b->filter != NULL)
		return build_by_parts(b, c);
	if ((c->member != NULL) != (b->filter != NULL))
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	if (never_true(b, c))
		return bf_pred_constant(&b->maker, BF_PRED_FALSE);
	Assert(c->attnum > 0);
	if (!b->column_of(b->arg, c->attnum, &column))
		return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	if (c->member != NULL)
		return bf_type_holds_documents(column.type) ? build_member(b, c, column.field)
													: bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
	if (c->kind == BIFANG_COND_NULL || c->kind == BIFANG_COND_NOT_NULL)
		return bf_pred_null_test(&b->maker, &column, c->kind == BIFANG_COND_NULL);
	return build_comparison(b, c, &column);
}

/* ---- the rows that a condition may leave out ---- */

static BfPred *
build_misses(Build *b, const BifangCond *c)
{
	BifangCond opposite = *c;
	BfPred *either[2];

	check_stack_depth();
	switch (c->kind)
	{
		case BIFANG_COND_AND:
		case BIFANG_COND_OR: return build_children(b, c, true);
		case BIFANG_COND_VALUE:
			return bf_pred_constant(&b->maker, build(b, c)->kind == BF_PRED_TRUE ? BF_PRED_FALSE
																				 : BF_PRED_UNKNOWN);
		case BIFANG_COND_NULL: opposite.kind = BIFANG_COND_NOT_NULL; return build(b, &opposite);
		case BIFANG_COND_NOT_NULL: opposite.kind = BIFANG_COND_NULL; return build(b, &opposite);
		case BIFANG_COND_DISTINCT:
			opposite.cmp.op = bf_pred_negated(c->cmp.op);
			return build(b, &opposite);
		case BIFANG_COND_COMPARE:
		case BIFANG_COND_ARRAY:
			if (c->loose || !has_no_null_value(b, c))
				break;
			opposite.cmp.op = bf_pred_negated(c->cmp.op);
			opposite.any = !c->any;
			either[0] = build(b, &opposite);
			opposite.kind = BIFANG_COND_NULL;
			either[1] = build(b, &opposite);
			return bf_pred_join(&b->maker, BF_PRED_OR, either, 2);
		default: break;
	}
	return bf_pred_constant(&b->maker, BF_PRED_UNKNOWN);
}

/* The one clause is a window on a member. A row that the opposite comparison does not match, and
 * that has a value, passes. */
static BfPred *
build_member_misses(Build *b, const BifangCond *all)
{
	const BifangCond *c = linitial(all->children);
	BifangPushColumn column;
	BifangCond opposite = *c;

	if (c->kind != BIFANG_COND_COMPARE || c->member == NULL || c->loose || c->cmp.op < BF_PRED_LT ||
		!has_no_null_value(b, c) || !b->column_of(b->arg, c->attnum, &column) ||
		!bf_type_holds_documents(column.type))
		return NULL;
	opposite.cmp.op = bf_pred_negated(c->cmp.op);
	return bifang_push_member_or_null(
		&b->members, column.field, &opposite,
		((BifangPushValue *) list_nth(b->p->values, c->value))->datum);
}

/* ---- all clauses ---- */

static const BfPred *
build_all(Build *b, BfPred *(*how)(Build *, const BifangCond *) )
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang predicate");
	BfPred *result;
	BfError err;

	Assert(b->p->evaluated);
	bf_error_clear(b->maker.err = &err);
	result = how(b, &(BifangCond){.kind = BIFANG_COND_AND, .children = b->p->conds});
	if (b->filter != NULL)
		bifang_push_members_finish(&b->members, result, b->filter);
	BIFANG_CHECK(b->maker.status, &err);
	bifang_scratch_end(scratch);
	return result;
}

static bool
has_useful(const BifangPushdown *p, bool members)
{
	return p != NULL && bifang_push_is_useful(&(BifangCond){BIFANG_COND_AND, .children = p->conds},
											  true, members);
}

const BfPred *
bifang_pushdown_pred(const BifangPushdown *p, BfArena *a, BifangPushColumnOf column_of, void *arg)
{
	return has_useful(p, false) ? build_all(&(Build){p, {a}, column_of, arg}, build) : NULL;
}

bool
bifang_pushdown_has_members(const BifangPushdown *p)
{
	return has_useful(p, true) && GetDatabaseEncoding() == PG_UTF8;
}

void
bifang_pushdown_members(const BifangPushdown *p, BfArena *a, BifangPushColumnOf column_of,
						void *arg, BfRowFilter *filter)
{
	Build b = {p, {a}, column_of, arg, filter, {{&b.maker}}};

	if (bifang_pushdown_has_members(p))
		(void) build_all(&b, build);
}

const BfPred *
bifang_pushdown_misses(const BifangPushdown *p, BfArena *a, BifangPushColumnOf column_of, void *arg)
{
	static const BfPred none = {.kind = BF_PRED_FALSE, .field = -1};

	return p == NULL || p->conds == NIL ? &none
										: build_all(&(Build){p, {a}, column_of, arg}, build_misses);
}

const BfPred *
bifang_pushdown_misses_of(const BifangPushdown *p, int clause, BfArena *a,
						  BifangPushColumnOf column_of, void *arg)
{
	BifangPushdown one = *p;

	if (clause >= list_length(p->conds))
		return NULL;
	one.conds = list_make1(list_nth(p->conds, clause));
	return bifang_pushdown_misses(&one, a, column_of, arg);
}

void
bifang_pushdown_member_misses(const BifangPushdown *p, int clause, BfArena *a,
							  BifangPushColumnOf column_of, void *arg, BfRowFilter *filter)
{
	BifangPushdown one;
	Build b = {&one, {a}, column_of, arg, filter, {{&b.maker}}};

	if (!bifang_pushdown_has_members(p) || clause >= list_length(p->conds))
		return;
	one = *p;
	one.conds = list_make1(list_nth(p->conds, clause));
	(void) build_all(&b, build_member_misses);
}
