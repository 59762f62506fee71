/*
 * pg/join/choose.c: see choose.h.
 *
 * A join relation keeps its pipeline in fdw_private. No other wrapper uses that of a relation which
 * has one of our tables.
 */
#include "pg/join/choose.h"

#include <math.h>

#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"
#include "optimizer/restrictinfo.h"

#include "pg/compute/compile.h"
#include "pg/join/groups.h"
#include "pg/join/keys.h"
#include "pg/scan/planner/plan.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* Of a probe, in terms of cpu_operator_cost, where the table fits the CPU's cache and where not. */
#define NEAR_PROBE_FACTOR 0.3
#define FAR_PROBE_FACTOR 0.8
#define CALL_FACTOR 2.0
#define NEAR_ROWS_MAX 100000.0
/* Of a row of the build side, in terms of cpu_tuple_cost. */
#define BUILD_FACTOR 1.0
#define ROWS_TO_BATCHES_FACTOR 2.0
#define START_COST 20.0
#define COLUMN_BYTES 8
#define INDEX_BYTES 16
/* Of a row that is written to a replay, or joined from one, in terms of cpu_tuple_cost. */
#define REPLAY_FACTOR 0.3
/* A build side is filtered if it has so many rows, and so many for each row of the probe side. */
#define FILTERED_ROWS_MIN 100000.0
#define FILTERED_FACTOR 4.0
/* Estimates of joins are often far too low. A build side is partitioned if it would not fit with so
 * many times its rows. One that has a larger table than the probe side is costed with at least this
 * part of that table's rows. */
#define DOUBT_FACTOR 8.0
#define DOUBT_PART 0.1
#define GUESSED_ROWS_MAX 5
#define GAMBLE_FACTOR_MAX 4.0
#define GAMBLE_DISCOUNT 0.9
/* The inner side of a nested loop that costs more is no look-up in an index. */
#define LOOK_UP_COST_MAX 25.0

/* Clauses ------------------------------------------------------------------------------------- */

/* What an expression may have beside columns. */
typedef struct Allowed
{
	bool hashed_subplans;
	bool placeholders; /* which a build side has computed */
} Allowed;

static bool
needs_executor(Node *node, Allowed *allowed)
{
	if (node == NULL || IsA(node, PlaceHolderVar))
		return node != NULL && !allowed->placeholders;
	if ((IsA(node, SubPlan) && !(allowed->hashed_subplans && ((SubPlan *) node)->useHashTable)) ||
		IsA(node, AlternativeSubPlan) || (IsA(node, Var) && ((Var *) node)->varattno <= 0))
		return true;
	return expression_tree_walker(node, needs_executor, allowed);
}

static bool
are_plain(const List *restrictions, Allowed allowed)
{
	ListCell *lc;

	foreach (lc, restrictions)
		if (lfirst_node(RestrictInfo, lc)->pseudoconstant ||
			needs_executor((Node *) lfirst_node(RestrictInfo, lc)->clause, &allowed))
			return false;
	return true;
}

/* Returns whether the clause needs no further test. */
static bool
take_key(BifangJoinStep *step, const RestrictInfo *r, Relids outer)
{
	const OpExpr *e = (const OpExpr *) r->clause;
	const bool outer_is_left = bms_is_subset(r->left_relids, outer);
	BifangJoinKey key;

	if (!r->can_join || !OidIsValid(r->hashjoinoperator) ||
		list_length(step->outer_keys) == BF_JOIN_KEYS_MAX ||
		!bms_is_subset(outer_is_left ? r->left_relids : r->right_relids, outer) ||
		!bms_is_subset(outer_is_left ? r->right_relids : r->left_relids, step->inner->relids) ||
		!bifang_join_key(e, outer_is_left, &key))
		return false;
	step->outer_keys = lappend(step->outer_keys, key.outer);
	step->inner_keys = lappend(step->inner_keys, key.inner);
	step->needs_rows |= key.needs_rows;
	step->calling_keys += key.calls;
	return !key.rechecks;
}

/* The server can merge by an equality that cannot be hashed, while we would test every pair. */
static bool
take_clauses(BifangJoinStep *step, const List *restrictions, const RelOptInfo *join, Relids outer)
{
	const bool is_outer = step->kind != BF_JOIN_INNER && step->kind != BF_JOIN_SEMI;
	ListCell *lc;

	foreach (lc, restrictions)
	{
		const RestrictInfo *r = lfirst(lc);

		if (is_outer && RINFO_IS_PUSHED_DOWN(r, join->relids))
			step->after = lappend(step->after, r->clause);
		else if (r->can_join && r->mergeopfamilies != NIL && !OidIsValid(r->hashjoinoperator))
			return false;
		else if (!take_key(step, r, outer))
			step->on = lappend(step->on, r->clause);
	}
	return list_length(step->outer_keys) > step->calling_keys;
}

/* Pipelines ----------------------------------------------------------------------------------- */

static bool
has_one_of_ours(PlannerInfo *root, Relids relids)
{
	for (int i = bms_next_member(relids, -1); i >= 0; i = bms_next_member(relids, i))
		if (i < root->simple_rel_array_size && root->simple_rel_array[i] != NULL &&
			bifang_plan_is_ours(root->simple_rel_array[i]))
			return true;
	return false;
}

const BifangPipelinePath *
bifang_join_pipeline(PlannerInfo *root, const RelOptInfo *rel)
{
	return rel->reloptkind == RELOPT_JOINREL && has_one_of_ours(root, rel->relids)
			   ? rel->fdw_private
			   : NULL;
}

static const BifangPipelinePath *
pipeline_of(PlannerInfo *root, RelOptInfo *rel)
{
	BifangPipelinePath *p;

	if (rel->reloptkind != RELOPT_BASEREL)
		return bifang_join_pipeline(root, rel);
	if (root->simple_rte_array[rel->relid]->inh || !bifang_plan_is_ours(rel) || IS_DUMMY_REL(rel) ||
		!are_plain(rel->baserestrictinfo,
				   (Allowed){.hashed_subplans = bifang_may_call_subplans(root)}) ||
		needs_executor((Node *) rel->reltarget->exprs, &(Allowed){0}))
		return NULL;
	p = palloc0(sizeof *p);
	p->scan = bifang_plan_batch_scan(root, rel);
	p->rows = rel->rows;
	p->passes = 1;
	p->stream = p->scan->total_cost;
	return p;
}

Cost
bifang_pipeline_cost(const BifangPipelinePath *p)
{
	return p->build - p->spared +
		   p->stream / Max(bifang_plan_aggregate_threads(p->scan->parent, true), 1);
}

static bool
gathers(const Path *p)
{
	return IsA(p, GatherPath) || IsA(p, GatherMergePath);
}

/* Workers start slowly, and other scans of a query that has them get no threads. */
static Path *
serial_path(const RelOptInfo *rel)
{
	ListCell *lc;

	foreach (lc, rel->pathlist)
	{
		Path *p = lfirst(lc);

		if (p->param_info == NULL && !gathers(p))
			return p;
	}
	return rel->cheapest_total_path;
}

/* Chooses the source of the build side, and returns what reading it costs. */
static Cost
choose_source(PlannerInfo *root, BifangJoinStep *step)
{
	const BifangPipelinePath *pipeline = step->needs_rows ? NULL : pipeline_of(root, step->inner);
	Cost of_rows;
	Cost of_batches;

	step->path = serial_path(step->inner);
	step->has_groups = step->path == step->inner->cheapest_total_path &&
					   bifang_groups_methods->plan(step->inner, NIL) != NIL;
	if (step->has_groups)
		return step->path->total_cost;
	of_rows = step->path->total_cost + step->inner->rows * cpu_tuple_cost * ROWS_TO_BATCHES_FACTOR;
	if (pipeline == NULL)
		return of_rows;
	of_batches = pipeline->build + pipeline->stream;
	step->pipeline =
		bifang_pipeline_cost(pipeline) > of_rows && !gathers(step->path) ? NULL : pipeline;
	return step->pipeline != NULL ? of_batches : of_rows;
}

static double
passes_of(const RelOptInfo *inner, double rows)
{
	const double row_bytes = inner->reltarget->width + INDEX_BYTES +
							 list_length(inner->reltarget->exprs) * COLUMN_BYTES / 2.0;

	return ceil(Max(rows, 1) * row_bytes / (double) get_hash_memory_limit());
}

static double
cautious_rows(const PlannerInfo *root, const RelOptInfo *inner, const RelOptInfo *scanned)
{
	double rows = inner->rows;

	for (int i = bms_next_member(inner->relids, -1); i >= 0; i = bms_next_member(inner->relids, i))
	{
		const RelOptInfo *table =
			i < root->simple_rel_array_size ? root->simple_rel_array[i] : NULL;

		if (table != NULL && table->tuples > scanned->tuples)
			rows = Max(rows, table->rows * DOUBT_PART);
	}
	return rows;
}

static BifangPipelinePath
extended(PlannerInfo *root, const BifangPipelinePath *outer, BifangJoinStep *step, double rows)
{
	const int terms = list_length(step->on) + list_length(step->after);
	const Cost replay = outer->rows * REPLAY_FACTOR * cpu_tuple_cost;
	double built = cautious_rows(root, step->inner, outer->scan->parent);
	BifangPipelinePath p = *outer;
	double passes;
	double repeats;

	p.rows = rows;
	p.ceiling = 0;
	p.build += START_COST + choose_source(root, step);
	if (step->pipeline != NULL)
		p.spared +=
			step->pipeline->build + step->pipeline->stream - bifang_pipeline_cost(step->pipeline);
	step->hints = passes_of(step->inner, built * DOUBT_FACTOR) > 1 ? BIFANG_HINT_LARGE : 0;
	p.adds_rows |= step->kind == BF_JOIN_RIGHT || step->kind == BF_JOIN_FULL;
	if (bifang_join_filters && !p.adds_rows &&
		step->inner->rows >= Max(FILTERED_ROWS_MIN, outer->rows * FILTERED_FACTOR))
	{
		step->hints |= BIFANG_HINT_FILTER;
		p.build += built * NEAR_PROBE_FACTOR * cpu_operator_cost + replay;
		built = Min(built, Max(rows, outer->rows) * FILTERED_FACTOR);
	}
	passes = passes_of(step->inner, built);
	if (outer->rows < outer->scan->parent->tuples / 2)
		step->hints |= BIFANG_HINT_FEW_ROWS;
	/* A replay advances to each join with passes, but not beyond one that adds rows. */
	repeats = passes > 1 && outer->adds_rows ? outer->passes : 1;
	p.passes *= passes;
	p.replays |= (step->hints & BIFANG_HINT_FILTER) != 0 ||
				 p.passes > ((step->hints & BIFANG_HINT_FEW_ROWS) != 0 ? 1 : 2);
	p.build += built * BUILD_FACTOR * cpu_tuple_cost * repeats;
	if (!p.replays)
		p.stream *= passes;
	else if (passes > 1 || (step->hints & BIFANG_HINT_FILTER) != 0)
		p.stream += 2 * replay * (repeats > 1 ? p.passes : 1);
	p.build += (outer->rows + built + rows) * step->calling_keys * CALL_FACTOR * cpu_operator_cost;
	p.stream += (outer->rows * list_length(step->outer_keys) *
					 (built > NEAR_ROWS_MAX ? FAR_PROBE_FACTOR : NEAR_PROBE_FACTOR) +
				 rows * (terms + (rows > outer->rows)) * NEAR_PROBE_FACTOR) *
				cpu_operator_cost;
	return p;
}

void
bifang_join_consider(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner,
					 JoinType type, const List *restrictions)
{
	BifangJoinStep step = {.inner = inner};
	const BifangPipelinePath *before;
	const BifangPipelinePath *best;
	BifangPipelinePath p;

	switch (type)
	{
		case JOIN_INNER: step.kind = BF_JOIN_INNER; break;
		case JOIN_LEFT: step.kind = BF_JOIN_LEFT; break;
		case JOIN_RIGHT: step.kind = BF_JOIN_RIGHT; break;
		case JOIN_FULL: step.kind = BF_JOIN_FULL; break;
		case JOIN_SEMI: step.kind = BF_JOIN_SEMI; break;
		case JOIN_ANTI: step.kind = BF_JOIN_ANTI; break;
		default: return;
	}
	before = pipeline_of(root, outer);
	if (before == NULL || !are_plain(restrictions, (Allowed){.placeholders = true}) ||
		!take_clauses(&step, restrictions, join, outer->relids))
		return;
	p = extended(root, before, &step, join->rows);
	best = join->fdw_private;
	if (best != NULL && best->build + best->stream <= p.build + p.stream)
		return;
	p.ceiling = best != NULL ? best->ceiling : 0;
	p.joins = lappend(list_copy(before->joins), memcpy(palloc(sizeof step), &step, sizeof step));
	join->fdw_private = memcpy(palloc(sizeof p), &p, sizeof p);
}

/* Gambles ------------------------------------------------------------------------------------- */

static bool
is_guessed_small(const Path *p)
{
	return IS_JOIN_REL(p->parent) && p->rows <= GUESSED_ROWS_MAX;
}

/* Does the plan read much for each row of a join that is estimated to have hardly any, or the
 * other way round? That is the server's guess for `LEFT JOIN ... WHERE x IS NULL` and for keys of
 * several columns, among others, and costs hours if it is wrong. */
static bool
gambles(const Path *p)
{
	const JoinPath *join = (const JoinPath *) p;

	check_stack_depth();
	switch (nodeTag(p))
	{
		case T_ProjectionPath: return gambles(((const ProjectionPath *) p)->subpath);
		case T_GatherPath: return gambles(((const GatherPath *) p)->subpath);
		case T_NestPath:
			if (join->innerjoinpath->param_info == NULL
					? is_guessed_small(join->outerjoinpath) || is_guessed_small(join->innerjoinpath)
					: is_guessed_small(join->outerjoinpath) &&
						  join->innerjoinpath->total_cost > LOOK_UP_COST_MAX)
				return true;
			break;
		case T_HashPath:
		case T_MergePath: break;
		default: return false;
	}
	return gambles(join->outerjoinpath) || gambles(join->innerjoinpath);
}

void
bifang_join_undercut(RelOptInfo *join, const Path *theirs)
{
	BifangPipelinePath *p = join->fdw_private;
	const Cost cost = bifang_pipeline_cost(p);
	const Cost ceiling = theirs->total_cost * GAMBLE_DISCOUNT;

	if (cost <= theirs->total_cost * GAMBLE_FACTOR_MAX && gambles(theirs))
		p->ceiling = p->ceiling > 0 ? Min(p->ceiling, ceiling) : ceiling;
	if (p->ceiling > 0 && cost > p->ceiling)
		p->spared += cost - p->ceiling;
}
