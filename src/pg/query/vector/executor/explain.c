/*
 * pg/query/vector/executor/explain.c: what EXPLAIN says of a substitute; see internal.h.
 */
#include "pg/query/vector/executor/internal.h"

#include "parser/parsetree.h"
#include "utils/ruleutils.h"

#include "engine/pipeline/operator.h"
#include "pg/query/executor/node.h"
#include "pg/query/vector/fragment/engine.h"
#include "pg/server/version.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/server/lists.h"

/* Counts -------------------------------------------------------------------------------------- */

static bool
returns_rows(const PlanState *ps)
{
	return bifang_substitute_of(ps->plan) != NULL &&
		   !bifang_substitute_of(ps->plan)->place.on_vectors;
}

static void
count_scan(BfReadCounters *count, const BfOperator *op, BifangInstrumentation *instrument)
{
	while (op->n_inputs > 0)
		op = op->inputs[0];
	count->threads = op->count.threads;
	count->removed.by_join = op->count.filtered_rows;
	count->removed.by_filter = op->count.rejected_rows;
	count->removed.one_by_one = op->count.fallback_rows;
	instrument->nfiltered1 = (double) op->count.rejected_rows;
}

void
bifang_count_nodes(const BifangEngine *e)
{
	bifang_foreach (const BifangBuilt, b, e->built)
	{
		BifangInstrumentation *instrument =
			b->node == NULL || returns_rows(b->node) ? NULL : b->node->instrument;

		if (instrument == NULL)
			continue;
		instrument->nloops = (double) b->op->count.starts;
		instrument->ntuples = (double) b->op->count.rows;
		bifang_set_node_time(instrument, b->op->count.time_us);
		if (bifang_scan_of(b->node) != NULL)
			count_scan(bifang_scan_counters(bifang_scan_of(b->node)), b->op, instrument);
	}
}

typedef struct OperatorSums
{
	int64_t spilled;
	int64_t partitioned;
	int64_t rejected;
	int64_t one_by_one;
	int64_t reversals;
} OperatorSums;

/* Adds up `op` and the operators below it, down to but without the `n_inputs` given ones. */
static void
add_up_operators(const BfOperator *op, const BfOperator *const *inputs, int32_t n_inputs,
				 OperatorSums *sums)
{
	for (int32_t i = 0; i < n_inputs; i++)
		if (inputs[i] == op)
			return;
	sums->spilled += op->count.spilled_bytes;
	sums->partitioned += op->count.partitioned_rows;
	sums->rejected += op->count.rejected_rows;
	sums->one_by_one += op->count.fallback_rows;
	sums->reversals += op->count.reversals;
	for (int32_t i = 0; i < op->n_inputs; i++)
		add_up_operators(op->inputs[i], inputs, n_inputs, sums);
}

static void
explain_counts(const BifangNode *n, ExplainState *es)
{
	const BifangBuilt *own = bifang_engine_built(n->engine, &n->css.ss.ps);
	const BfOperator **inputs = palloc(list_length(n->css.custom_ps) * sizeof(BfOperator *));
	OperatorSums sums = {0};
	int32 n_inputs = 0;

	bifang_foreach (PlanState, child, n->css.custom_ps)
		if (bifang_engine_built(n->engine, child) != NULL)
			inputs[n_inputs++] = bifang_engine_built(n->engine, child)->op;
	if (own != NULL)
		add_up_operators(own->op, inputs, n_inputs, &sums);
	bifang_foreach (BifangBuilt, built,
					IsA(bifang_replaced_node(n->substitute), CteScan) ? n->engine->built : NIL)
		if (built->plan_id == ((CteScan *) bifang_replaced_node(n->substitute))->ctePlanId)
			sums.spilled += built->kept->count.spilled_bytes;
	bifang_explain_counters("Rows",
							(BfNamedCounter[]){{"removed", sums.rejected},
											   {"partitioned", sums.partitioned},
											   {"one by one", sums.one_by_one}},
							3, es);
	if (n->cache != NULL && n->cache->aggregate == n)
		bifang_explain_counters("Aggregate Cache",
								(BfNamedCounter[]){{"files answered", n->cache->core.n_answered},
												   {"files inherited", n->cache->core.n_inherited},
												   {"files stored", n->cache->core.n_stored},
												   {"files noted", n->cache->core.n_noted}},
								4, es);
	bifang_explain_count("Reversed Runs", sums.reversals, es);
	if (sums.spilled > 0)
		ExplainPropertyInteger("Spilled", "kB", (sums.spilled + 1023) / 1024, es);
}

/* Expressions --------------------------------------------------------------------------------- */

typedef struct Showing
{
	ExplainState *es;
	const Plan *plan;
	List *context;
} Showing;

static char *
text_of(const Showing *s, void *e)
{
	return deparse_expression(e, s->context, s->es->verbose || list_length(s->es->rtable) > 1,
							  false);
}

static void
show_conditions(const Showing *s, const char *label, List *conditions)
{
	if (conditions != NIL)
		ExplainPropertyText(label, text_of(s, make_ands_explicit(conditions)), s->es);
}

static void
show_columns(const Showing *s, const char *label, int n, const AttrNumber *columns)
{
	List *texts = NIL;

	for (int i = 0; i < n; i++)
		texts = lappend(texts, text_of(s, makeVarFromTargetEntry(
											  OUTER_VAR, list_nth(s->plan->lefttree->targetlist,
																  columns[i] - 1))));
	if (texts != NIL)
		ExplainPropertyList(label, texts, s->es);
}

static void
show_order(const Showing *s, const List *keys)
{
	List *texts = NIL;

	bifang_foreach (const BifangRowKey, key, keys)
	{
		const bool descends = bifang_row_key_descends(key);

		texts = lappend(texts, psprintf("%s%s%s", text_of(s, key->expr), descends ? " DESC" : "",
										key->nulls_first == descends ? ""
										: descends					 ? " NULLS LAST"
																	 : " NULLS FIRST"));
	}
	if (texts != NIL)
		ExplainPropertyList("Sort Key", texts, s->es);
}

static void
show_join(const Showing *s, const BifangSubstitute *substitute)
{
	static const char *const types[] = {
		[JOIN_INNER] = "Inner", [JOIN_LEFT] = "Left", [JOIN_FULL] = "Full",
		[JOIN_RIGHT] = "Right", [JOIN_SEMI] = "Semi", [JOIN_ANTI] = "Anti"};
	const HashJoin *join = (const HashJoin *) s->plan;
	const JoinType type = join->join.jointype;

	ExplainPropertyText("Join Type",
						type < lengthof(types)		 ? types[type]
						: bifang_is_right_semi(type) ? "Right Semi"
													 : "Right Anti",
						s->es);
	ExplainPropertyText("Hashed Input", substitute->swapped ? "first" : "second", s->es);
	if (substitute->top != NULL ||
		!IsA(linitial(linitial_node(OpExpr, join->hashclauses)->args), Const))
		show_conditions(s, "Hash Cond", join->hashclauses);
	show_conditions(s, "Bound", substitute->bound == NULL ? NIL : list_make1(substitute->bound));
	show_conditions(s, "Join Filter", join->join.joinqual);
}

static void
show_keys(const Showing *s, const BifangSubstitute *substitute)
{
	static const char *const commands[] = {[SETOPCMD_INTERSECT] = "Intersect",
										   [SETOPCMD_INTERSECT_ALL] = "Intersect All",
										   [SETOPCMD_EXCEPT] = "Except",
										   [SETOPCMD_EXCEPT_ALL] = "Except All"};
	const Plan *p = s->plan;

	if (IsA(p, Agg))
		show_columns(s, "Group Key", ((const Agg *) p)->numCols, ((const Agg *) p)->grpColIdx);
	else if (IsA(p, Group))
		show_columns(s, "Group Key", ((const Group *) p)->numCols, ((const Group *) p)->grpColIdx);
	else if (IsA(p, Unique))
		show_columns(s, "Group Key", ((const Unique *) p)->numCols,
					 ((const Unique *) p)->uniqColIdx);
	else if (IsA(p, WindowAgg))
		show_columns(s, "Partition Key", ((const WindowAgg *) p)->partNumCols,
					 ((const WindowAgg *) p)->partColIdx);
	else if (IsA(p, HashJoin))
		show_join(s, substitute);
	else if (IsA(p, SetOp))
		ExplainPropertyText("Command", commands[((const SetOp *) p)->cmd], s->es);
	else if (IsA(p, CteScan))
		ExplainPropertyText("CTE Name",
							rt_fetch(((const Scan *) p)->scanrelid, s->es->rtable)->ctename, s->es);
	else if (IsA(p, Result))
		show_conditions(s, "One-Time Filter", (List *) ((const Result *) p)->resconstantqual);
	show_order(s, substitute->presorted ? NIL : substitute->order);
}

void
bifang_explain_substitute(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const BifangNode *n = (const BifangNode *) node;
	Plan *plan = bifang_replaced_node(n->substitute);
	const Showing s = {es, plan, set_deparse_context_plan(es->deparse_cxt, plan, ancestors)};

	show_keys(&s, n->substitute);
	show_conditions(&s, "Filter", plan->qual);
	if (!es->analyze)
		return;
	if (!bf_engine_is_halted(n->engine->core))
	{
		bifang_engine_stop(n->engine);
		bifang_count_nodes(n->engine);
	}
	explain_counts(n, es);
}
