/*
 * pg/expr/push/pushdown.c: the values of pushed conditions; see pushdown.h.
 */
#include "pg/expr/push/internal.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "pgtime.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/expr/push/monotonic.h"
#include "pg/server/attempt.h"
#include "pg/server/built_in.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* Parameters that only a running query has. */
static bool
needs_run(Node *node, void *arg)
{
	if (node == NULL)
		return false;
	if (IsA(node, Param))
	{
		EState *estate = ((PlanState *) arg)->state;

		return ((Param *) node)->paramkind != PARAM_EXTERN || estate->es_param_list_info == NULL;
	}
	return expression_tree_walker(node, needs_run, arg);
}

/* Would reading one of its parameters run a subquery? */
static bool
runs_subquery(Node *node, ExprContext *context)
{
	const Param *param = (const Param *) node;

	if (node != NULL && IsA(node, Param) && param->paramkind == PARAM_EXEC)
		return context->ecxt_param_exec_vals[param->paramid].execPlan != NULL;
	return node != NULL && expression_tree_walker(node, runs_subquery, context);
}

/* A clause with a subplan can be pushed for its other parts, so the walk needs the statement. */
static bool
can_change(const BifangPushdown *p, Node *e)
{
	return contain_mutable_functions(e) &&
		   bifang_expression_dependence(
			   contain_subplans(e) ? bifang_dependences_new(p->node->state->es_plannedstmt) : NULL,
			   e)
			   .reads_settings;
}

/* A date or timestamp that is compared with a timestamptz is a local time. */
static bool
reads_zone(const BifangCond *c)
{
	bifang_foreach (const BifangCond, child, c->children)
		if (reads_zone(child))
			return true;
	return bifang_steps_read_zone(c->cmp.steps) ||
		   (c->cmp.domain == TIMESTAMPTZOID &&
			(c->cmp.value_type == DATEOID || c->cmp.value_type == TIMESTAMPOID));
}

BifangPushdown *
bifang_pushdown_new(List *clauses, Index varno, PlanState *node)
{
	BifangPushdown *p = palloc0(sizeof *p);
	BifangPushParse parser = {.varno = varno};

	p->cxt = CurrentMemoryContext;
	p->value_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang values", ALLOCSET_SMALL_SIZES);
	p->node = node;
	p->varno = varno;
	p->begins_qual = node != NULL && clauses != NIL && node->plan->qual != NIL &&
					 equal(linitial(clauses), linitial(node->plan->qual));
	bifang_foreach (Node, clause, clauses)
		p->conds = lappend(p->conds, bifang_push_parse(&parser, clause, false));
	p->clauses = clauses;
	p->reads_zone = reads_zone(&(BifangCond){.children = p->conds});
	p->values = parser.values;
	bifang_foreach (BifangPushValue, v, p->values)
	{
		get_typlenbyval(exprType((Node *) v->expr), &v->len, &v->by_value);
		if (node != NULL)
		{
			v->needs_run = needs_run((Node *) v->expr, node);
			v->is_built_in = bifang_is_built_in((Node *) v->expr);
			v->can_change = can_change(p, (Node *) v->expr);
			v->state = ExecInitExpr(v->expr, node);
		}
	}
	return p;
}

static bool
same_value(const BifangPushValue *v, bool known, bool isnull, Datum datum)
{
	if (v->known != known || v->isnull != isnull)
		return false;
	return !known || isnull || datumIsEqual(v->datum, datum, v->by_value, v->len);
}

/* ---- evaluation ---- */

typedef struct Eval
{
	BifangPushdown *p;
	ExprContext *econtext;
	MemoryContext fresh;
	bool explain;
	bool changed;
	bool guarded;			/* no row may pass the conditions before this one */
	BifangPushValue *value; /* that is being attempted */
} Eval;

typedef enum Verdict
{
	ALWAYS,
	NEVER, /* or NULL */
	OPEN
} Verdict;

static void
set_value(Eval *e, BifangPushValue *v, bool known, bool isnull, Datum datum)
{
	MemoryContext old;

	Assert(known || datum == (Datum) 0);
	e->changed |= !same_value(v, known, isnull, datum);
	old = MemoryContextSwitchTo(e->fresh);
	if (known && !isnull)
		datum = datumCopy(datum, v->by_value, v->len);
	MemoryContextSwitchTo(old);
	v->known = known;
	v->isnull = isnull;
	v->datum = datum;
	v->seen = true;
}

static void
compute_value(Eval *e, BifangPushValue *v)
{
	bool isnull = false;
	const Datum datum = ExecEvalExprSwitchContext(v->state, e->econtext, &isnull);

	set_value(e, v, true, isnull, datum);
}

/* A value that fails stays unknown. The executor raises the error if a row gets that far. */
static void
try_value(Eval *e, BifangPushValue *v)
{
	BfStatus status pg_attribute_unused();

	BIFANG_GUARDED_BY(bifang_drop_data_error, status, compute_value(e, v), NULL);
}

static void
compute_attempted(void *arg)
{
	compute_value(arg, ((Eval *) arg)->value);
}

/* Likewise for a value with a subquery or a user's function, whose errors need a subtransaction. */
static void
attempt_value(Eval *e, BifangPushValue *v)
{
	if (!bifang_push_run_subqueries(v->expr, e->econtext))
		return;
	e->value = v;
	if (v->is_built_in)
		try_value(e, v);
	else
		(void) bifang_attempt(compute_attempted, e);
}

/* Behind an OR such a value is not worth its cost. Parallel mode has no subtransactions. */
static void
eval_value(Eval *e, BifangPushValue *v, bool behind)
{
	if (IsA(v->expr, Const))
		set_value(e, v, true, ((Const *) v->expr)->constisnull, ((Const *) v->expr)->constvalue);
	else if (e->econtext == NULL || (e->explain && v->needs_run))
		set_value(e, v, false, false, (Datum) 0);
	else if (v->is_built_in && !runs_subquery((Node *) v->expr, e->econtext))
		try_value(e, v);
	else if (!behind && e->guarded && !IsInParallelMode())
		attempt_value(e, v);
	else if (!behind)
		compute_value(e, v);
}

/* In the order in which the executor would, as far as that: what it would not come to for any row
 * may be an error, as in `$1 = '' OR column = $1::integer`. Behind a condition on a column
 * (`behind`), in an OR, nobody knows whether it would. */
static Verdict
eval_cond(Eval *e, const BifangCond *c, bool in_or, bool behind)
{
	Verdict stop = c->kind == BIFANG_COND_OR ? ALWAYS : NEVER;
	Verdict all = c->kind == BIFANG_COND_OR ? NEVER : ALWAYS;
	BifangPushValue *v;
	ListCell *lc;

	if (c->kind != BIFANG_COND_AND && c->kind != BIFANG_COND_OR)
	{
		if (c->value < 0)
			return OPEN;
		foreach (lc, c->names)
			eval_value(e, lfirst(lc), behind);
		v = list_nth(e->p->values, c->value);
		Assert(!v->seen); /* each value stands in one condition */
		eval_value(e, v, behind);
		if (c->kind != BIFANG_COND_VALUE || !v->seen || !v->known)
			return OPEN;
		return !v->isnull && DatumGetBool(v->datum) != c->negate ? ALWAYS : NEVER;
	}
	in_or |= c->kind == BIFANG_COND_OR;
	foreach (lc, c->children)
	{
		Verdict one = eval_cond(e, lfirst(lc), in_or, behind);

		if (one == stop)
			return stop;
		if (one == OPEN)
		{
			all = OPEN;
			behind |= in_or;
			e->guarded = true;
		}
	}
	return all;
}

bool
bifang_pushdown_eval(BifangPushdown *p, bool explain)
{
	Eval e = {.p = p,
			  .econtext = p->node == NULL ? NULL : p->node->ps_ExprContext,
			  .explain = explain,
			  .changed = !p->evaluated || p->zone != session_timezone,
			  .guarded = !p->begins_qual};
	ListCell *lc;

	Assert(p->node == NULL || p->node->ps_ExprContext != NULL);
	e.fresh = AllocSetContextCreate(p->cxt, "bifang values", ALLOCSET_SMALL_SIZES);
	if (e.econtext != NULL)
		ResetExprContext(e.econtext);
	foreach (lc, p->values)
		((BifangPushValue *) lfirst(lc))->seen = false;
	foreach (lc, p->conds)
	{
		if (eval_cond(&e, lfirst(lc), false, false) == NEVER)
			break;
		e.guarded = true;
	}
	bifang_foreach (BifangPushValue, v, p->values)
		if (!v->seen)
			set_value(&e, v, false, false, (Datum) 0);
	MemoryContextDelete(p->value_cxt);
	p->value_cxt = e.fresh;
	p->evaluated = true;
	p->zone = session_timezone;
	return e.changed;
}

/* ---- values that change during a scan ---- */

typedef struct Comparison
{
	const BifangPushValue *value;
	ExprContext *econtext;
	volatile bool is_same;
} Comparison;

/* The copy of an expanded array is flat, as the earlier value is. */
static void
compare_value(void *arg)
{
	Comparison *c = arg;
	const BifangPushValue *v = c->value;
	MemoryContext old = MemoryContextSwitchTo(c->econtext->ecxt_per_tuple_memory);
	bool isnull;
	const Datum datum = ExecEvalExpr(v->state, c->econtext, &isnull);

	c->is_same = same_value(v, true, isnull, isnull ? 0 : datumCopy(datum, v->by_value, v->len));
	MemoryContextSwitchTo(old);
}

/* A value that fails now has changed. The executor raises the error if a row gets that far. */
static bool
has_same_value(const BifangPushValue *v, ExprContext *econtext)
{
	BfStatus status pg_attribute_unused();
	Comparison c = {v, econtext};

	if (v->is_built_in)
		BIFANG_GUARDED_BY(bifang_drop_data_error, status, compare_value(&c), NULL);
	else
		(void) bifang_attempt(compare_value, &c);
	return c.is_same;
}

/* The values are in the order of their evaluation, so one that guards another is compared first. */
bool
bifang_pushdown_is_current(BifangPushdown *p)
{
	if (p->reads_zone && p->zone != session_timezone)
		return false;
	bifang_foreach (const BifangPushValue, v, p->values)
		if (v->can_change && v->known && !has_same_value(v, p->node->ps_ExprContext))
			return false;
	return true;
}

void
bifang_pushdown_drop_changing(BifangPushdown *p, bool only_time)
{
	bifang_foreach (Node, clause, p->clauses)
		if (only_time ? bifang_reads_statement_time(clause) : can_change(p, clause))
			*(BifangCond *) list_nth(p->conds, foreach_current_index(clause)) =
				(BifangCond){BIFANG_COND_UNKNOWN, .value = -1};
	p->evaluated = false;
}
