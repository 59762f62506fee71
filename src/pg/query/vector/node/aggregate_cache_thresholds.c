/*
 * pg/query/vector/node/aggregate_cache_thresholds.c: comparisons with a time inside an aggregate;
 * see aggregate_cache.h.
 *
 * Each has two bits of BfScanUnit.matches: it is true for all rows, and it is false for all.
 */
#include "pg/query/vector/node/aggregate_cache.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "utils/memutils.h"

#include "pg/query/executor/node.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/storage.h"
#include "pg/server/walkers.h"

#define THRESHOLDS_MAX ((BF_ICE_MISSES_MAX - BIFANG_FIRST_ASKED) / 2)
#define TRUE_BITS (UINT32_C(0x55555555) << BIFANG_FIRST_ASKED)

/* ---- finding them ---- */

static bool
is_time(Node *e)
{
	return TypeCategory(exprType(e)) == TYPCATEGORY_DATETIME && bifang_group_cache_is_fixed(e);
}

static Node *
with_column(Node *node, Node *column)
{
	return node != NULL && IsA(node, Var) ? column
										  : expression_tree_mutator(node, with_column, column);
}

/* The column that is compared, perhaps inside a cast or date_trunc. NULL: it is no threshold. */
static const Var *
column_of(Node *node)
{
	const OpExpr *e = (const OpExpr *) node;
	List *columns;

	if (!IsA(node, OpExpr) || e->opresulttype != BOOLOID || list_length(e->args) != 2 ||
		is_time(linitial(e->args)) == is_time(lsecond(e->args)) ||
		!bifang_group_cache_is_fixed(with_column(node, makeBoolConst(false, true))))
		return NULL;
	columns = pull_var_clause((Node *) e->args, 0);
	return list_length(columns) == 1 ? linitial(columns) : NULL;
}

static Node *
with_placeholders(Node *node, BifangGroupCache *m)
{
	const Var *column = node != NULL ? column_of(node) : NULL;
	int at = 0;

	if (column == NULL)
		return expression_tree_mutator(node, with_placeholders, m);
	while (at < list_length(m->thresholds) &&
		   !equal(((BifangThreshold *) list_nth(m->thresholds, at))->test, node))
		at++;
	if (at == THRESHOLDS_MAX)
		return node;
	if (at == list_length(m->thresholds))
		m->thresholds =
			lappend(m->thresholds, BIFANG_NEW(BifangThreshold, (OpExpr *) node, column));
	return (Node *) makeVar(INDEX_VAR, (AttrNumber) (at + 1), BOOLOID, -1, InvalidOid, 0);
}

char *
bifang_group_cache_threshold_digest(const BifangGroupCache *m, OpExpr *test)
{
	StringInfo text = makeStringInfo();

	bifang_group_cache_write_settings(text);
	return bifang_group_cache_write(text, test, &m->aggregate->css.ss.ps)
			   ? bifang_store_principal(text->data, (size_t) text->len)
			   : NULL;
}

static void
fix_times(void *cache)
{
	const BifangGroupCache *m = cache;
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(cache));

	bifang_foreach (BifangThreshold, t, m->thresholds)
	{
		OpExpr *fixed = copyObject(t->test);
		ListCell *time = list_nth_cell(fixed->args, is_time(lsecond(fixed->args)));

		lfirst(time) = bifang_group_cache_value(lfirst(time), &m->aggregate->css.ss.ps);
		t->digest = bifang_group_cache_threshold_digest(m, fixed);
		t->fixed = t->digest != NULL ? fixed : NULL;
	}
	MemoryContextSwitchTo(caller);
}

/* An error in a time may be one that the query never meets. */
List *
bifang_group_cache_find_thresholds(BifangGroupCache *m, List *exprs)
{
	const int eflags = m->aggregate->css.ss.ps.state->es_top_eflags;

	exprs = (List *) with_placeholders((Node *) exprs, m);
	if (m->thresholds != NIL && !IsInParallelMode() && (eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0)
		(void) bifang_attempt(fix_times, m);
	return exprs;
}

/* ---- asking the scan ---- */

/* NULL if the plan computes that column. */
static const Var *
passed_column(const Plan *plan, const Var *column)
{
	const Var *v =
		(const Var *) list_nth_node(TargetEntry, plan->targetlist, column->varattno - 1)->expr;

	return IsA(v, Var) && v->varattno > 0 ? v : NULL;
}

/* NULL if the column is not simply one of the scan. */
static const Var *
column_in_scan(const BifangCachedScan *source, const Var *column)
{
	bifang_foreach (const BifangNode, node, column->varattno > 0 ? source->path : NIL)
	{
		const BifangSubstitute *s = node->substitute;

		column = passed_column(bifang_replaced_node(s), column);
		/* The inner side of a node with one input has the elements of an unnest. */
		if (column == NULL || (s->n_inputs == 1 && column->varno == INNER_VAR) ||
			(s->n_inputs == 2 && column->varno != (s->swapped ? INNER_VAR : OUTER_VAR)))
			return NULL;
	}
	return column->varattno > 0 ? passed_column(source->ps->plan, column) : NULL;
}

static BifangPushdown *
question(Expr *clause, const Var *column)
{
	BifangPushdown *p = bifang_pushdown_new(list_make1(clause), (Index) column->varno, NULL);

	(void) bifang_pushdown_eval(p, false);
	return p;
}

void
bifang_group_cache_ask(const BifangCachedScan *source)
{
	BifangScanUse *use = bifang_scan_use(bifang_scan_of(source->ps));

	bifang_foreach (const BifangThreshold, t, source->cache->thresholds)
	{
		const Var *column = t->fixed != NULL ? column_in_scan(source, t->column) : NULL;
		Expr *test =
			column != NULL ? (Expr *) with_column((Node *) t->fixed, copyObjectImpl(column)) : NULL;

		use->asked = lappend(use->asked, test != NULL ? question(test, column) : NULL);
		use->asked =
			lappend(use->asked, test != NULL ? question(make_notclause(test), column) : NULL);
	}
}

/* ---- the answers ---- */

uint32
bifang_group_cache_settled(const BfScanUnit *u)
{
	return u->matches | (u->matches & TRUE_BITS) << 1 | (u->matches >> 1 & TRUE_BITS);
}

/* In a cursor, the time or the settings may have changed since the scan was asked. */
void
bifang_group_cache_write_thresholds(StringInfo key, const BifangGroupCache *m, const List *digests,
									const BfScanUnit *u)
{
	for (int i = 0; i < list_length(digests); i++)
	{
		const BifangThreshold *t = list_nth(m->thresholds, i);
		const uint32 outcome = u->matches >> (BIFANG_FIRST_ASKED + 2 * i) & 3;

		if (outcome != 0 && strcmp(t->digest, list_nth(digests, i)) == 0)
			appendStringInfo(key, "<%u>", outcome);
		else
			appendStringInfo(key, "<%s>", (const char *) list_nth(digests, i));
	}
}
