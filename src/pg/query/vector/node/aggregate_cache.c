/*
 * pg/query/vector/node/aggregate_cache.c: the path from an aggregate to its scans; see
 * aggregate_cache.h.
 */
#include "pg/query/vector/node/aggregate_cache.h"

#include "utils/memutils.h"

#include "engine/operator/digest.h"
#include "pg/query/executor/node.h"
#include "pg/scan/read/kind.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/query/vector/node/internal.h"

/* A digest of a row costs about two probes, so this keeps it within 5 percent. */
#define PROBES_PER_HASHED_ROW 40

static bool
gives_hashed_rows(const BifangSubstitute *s)
{
	const JoinType type = ((const Join *) bifang_replaced_node(s))->jointype;

	return type != JOIN_INNER &&
		   (s->swapped ? type != JOIN_RIGHT
					   : type != JOIN_LEFT && type != JOIN_SEMI && type != JOIN_ANTI);
}

/* The input from which each of the node's rows comes; NULL: it has none. */
static PlanState *
step_down(const BifangNode *n, bool joins)
{
	const BifangSubstitute *s = n->substitute;
	const Plan *plan = bifang_replaced_node(s);

	if (s->keeps)
		return NULL;
	if (s->kind == &bifang_project_kind && s->n_inputs == 1)
		return IsA(plan, Result) && ((const Result *) plan)->resconstantqual != NULL
				   ? NULL
				   : linitial(n->css.custom_ps);
	if (s->kind == &bifang_unnest_kind)
		return linitial(n->css.custom_ps);
	if (!joins || s->kind != &bifang_join_kind || s->place.repeats || gives_hashed_rows(s) ||
		(*s->inputs[!s->swapped])->plan_rows > BF_DIGEST_ROWS_MAX ||
		(*s->inputs[!s->swapped])->plan_rows * PROBES_PER_HASHED_ROW >
			Max((*s->inputs[s->swapped])->plan_rows, BF_DIGEST_ROWS_MAX))
		return NULL;
	return list_nth(n->css.custom_ps, s->swapped);
}

/* Returns where the path ends, which may be NULL. */
static PlanState *
follow(PlanState *ps, bool joins, List **path)
{
	for (; ps != NULL && bifang_substitute_of(ps->plan) != NULL;
		 ps = step_down((BifangNode *) ps, joins))
		*path = lappend(*path, ps);
	return ps;
}

/* Returns the expressions of the path. */
static List *
claim(BifangGroupCache *m, const List *path)
{
	List *exprs = NIL;

	bifang_foreach (BifangNode, n, path)
	{
		const Plan *plan = bifang_replaced_node(n->substitute);
		const HashJoin *join = IsA(plan, HashJoin) ? (const HashJoin *) plan : NULL;

		n->cache = m;
		if (n->substitute->kind == &bifang_unnest_kind)
		{
			exprs = lappend(exprs, bifang_unnest_exprs(plan));
			continue;
		}
		exprs = lappend(exprs, list_make4(plan->targetlist, plan->qual,
										  join != NULL ? join->hashclauses : NIL,
										  join != NULL ? join->join.joinqual : NIL));
		if (n->substitute->kind == &bifang_join_kind)
			appendStringInfo(&m->forms, "{%d %d}", (int) ((const Join *) plan)->jointype,
							 n->substitute->swapped);
	}
	return exprs;
}

static void
add_source(BifangGroupCache *m, const List *above, PlanState *input, int branch)
{
	List *path = NIL;
	PlanState *ps = follow(input, false, &path);
	BifangScan *scan = ps != NULL ? bifang_scan_of(ps) : NULL;
	BifangCachedScan *source;

	if (scan == NULL || bifang_kind_of(bifang_scan_options(scan))->files == NULL)
		return;
	source = BIFANG_NEW(BifangCachedScan, {bifang_group_cache_is_reading, bifang_group_cache_units},
						m, ps, lappend(claim(m, path), ps->plan->targetlist), branch);
	m->sources = lappend(m->sources, source);
	bifang_scan_use(scan)->conditions = true;
	source->path = list_concat_copy(above, path);
}

void
bifang_group_cache_begin(BifangNode *aggregate, List *exprs)
{
	List *path = NIL;
	PlanState *ps = follow(linitial(aggregate->css.custom_ps), true, &path);
	BifangGroupCache *m = palloc0(sizeof *m);
	const List *inputs = NIL;

	if (ps != NULL && (IsA(ps, AppendState) || IsA(ps, MergeAppendState)))
		inputs = bifang_append_inputs(m->append = ps);
	else
		add_source(m, path, ps, 0);
	bifang_foreach (PlanState, input, inputs)
		add_source(m, path, input, foreach_current_index(input));
	if (m->sources == NIL)
		return;
	m->core = (BfGroupCache){.may_keep = bifang_aggregate_cache_kb > 0,
							 .is_unrepeatable = &aggregate->engine->has_parsed_times,
							 .list = bifang_group_cache_list,
							 .list_parts = bifang_group_cache_list_parts};
	m->aggregate = aggregate;
	m->cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang aggregate cache", ALLOCSET_SMALL_SIZES);
	initStringInfo(&m->forms);
	bifang_group_cache_write_settings(&m->forms);
	m->exprs = lappend(claim(m, path), bifang_group_cache_find_thresholds(m, exprs));
	bifang_foreach (void, source, m->sources)
		bifang_group_cache_ask(source);
	aggregate->cache = m;
}
