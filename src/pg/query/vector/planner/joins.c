/*
 * pg/query/vector/planner/joins.c: joins that survive a wrong estimate.
 *
 * Two conditions are enough for an estimate of one row. The planner then prefers a nested loop that
 * reads the whole other side for each row. So a join over our rows gets a hash join, and keeps only
 * those loops that look rows up and would still pay if far more rows came.
 */
#include "pg/query/vector/planner/internal.h"

#include <float.h>

#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/query/hooks.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/query/vector/node/node.h"
#include "pg/server/lists.h"

/* Where a look-up in our rows costs more, the runtime filter of a join on vectors does as well. */
#define LOOK_UP_COST_MAX 25.0
/* A loop must be the cheaper way even with so many times as many rows. */
#define ROWS_FACTOR 30.0
/* The cost of a pair that is tested, in units of cpu_operator_cost. */
#define PAIR_COST 0.25
/* The cost of finding the start of a range in a heap table's index. */
#define DESCENT_COST 0.5

/* A join with the side first that keeps its rows. */
typedef struct Sides
{
	RelOptInfo *outer;
	RelOptInfo *inner;
	JoinType type;
} Sides;

bool
bifang_plans_joins(const PlannerInfo *root)
{
	const Query *q = root->parse;

	if (q->commandType == CMD_UPDATE || q->commandType == CMD_DELETE)
		return enable_hashjoin && bifang_enable_batch_load && q->rowMarks == NIL &&
			   bifang_table_is_ours(rt_fetch(q->resultRelation, q->rtable)->relid);
	return enable_hashjoin && root->rowMarks == NIL && q->commandType != CMD_MERGE;
}

static bool
has_vectors(void)
{
	return bifang_vector_aggregates && bifang_vector_joins;
}

/* Returns false for a part of a semi join, which only a unique inner side allows. */
static bool
find_sides(RelOptInfo *outer, RelOptInfo *inner, const SpecialJoinInfo *info, Sides *out)
{
	*out = (Sides){outer, inner, info->jointype};
	if (info->jointype == JOIN_INNER || info->jointype == JOIN_FULL)
		return true;
	if (!bms_is_subset(info->min_righthand, inner->relids))
		*out = (Sides){inner, outer, info->jointype};
	return bms_is_subset(info->min_lefthand, out->outer->relids) &&
		   bms_is_subset(info->min_righthand, out->inner->relids);
}

static bool
is_between(RestrictInfo *r, const Sides *s)
{
	r->outer_is_left = r->can_join && bms_is_subset(r->left_relids, s->outer->relids) &&
					   bms_is_subset(r->right_relids, s->inner->relids);
	return r->outer_is_left || (r->can_join && bms_is_subset(r->left_relids, s->inner->relids) &&
								bms_is_subset(r->right_relids, s->outer->relids));
}

/* Sets *can_merge if an equality can be sorted but not hashed. */
static List *
hash_clauses(const RelOptInfo *join, const Sides *s, const List *restrictions, bool *can_merge)
{
	List *clauses = NIL;

	bifang_foreach (RestrictInfo, r, restrictions)
	{
		if ((IS_OUTER_JOIN(s->type) && RINFO_IS_PUSHED_DOWN(r, join->relids)) || !is_between(r, s))
			continue;
		if (OidIsValid(r->hashjoinoperator) &&
			(r->outer_is_left || OidIsValid(get_commutator(r->hashjoinoperator))))
			clauses = lappend(clauses, r);
		else
			*can_merge |= r->mergeopfamilies != NIL;
	}
	return clauses;
}

RestrictInfo *
bifang_true_hash_clause(Expr *equality)
{
	RestrictInfo *r = makeNode(RestrictInfo);

	r->clause = equality;
	r->hashjoinoperator = ((OpExpr *) r->clause)->opno;
	return r;
}

/* A hash join needs an equality, and this one holds for all pairs. */
static RestrictInfo *
always_true(void)
{
	return bifang_true_hash_clause(
		bifang_operation("=", bifang_number(INT8OID, 0), bifang_number(INT8OID, 0)));
}

/* Returns the position of the lesser operand of an inequality between relations; else -1. */
static int
lesser_of(const RestrictInfo *r)
{
	const Oid estimate = r->can_join ? get_oprrest(((const OpExpr *) r->clause)->opno) : InvalidOid;

	return estimate == F_SCALARLTSEL || estimate == F_SCALARLESEL	? 0
		   : estimate == F_SCALARGTSEL || estimate == F_SCALARGESEL ? 1
																	: -1;
}

static Relids
relids_of(const RestrictInfo *r, int operand)
{
	return operand == 0 ? r->left_relids : r->right_relids;
}

bool
bifang_make_range(const RestrictInfo *from, const RestrictInfo *to, Relids *points,
				  Relids *intervals)
{
	const int low = lesser_of(from);
	const int point = low < 0 ? -1 : lesser_of(to);

	if (point < 0 || !equal(list_nth(((const OpExpr *) from->clause)->args, !low),
							list_nth(((const OpExpr *) to->clause)->args, point)))
		return false;
	*points = relids_of(to, point);
	*intervals = relids_of(from, low);
	return bms_equal(*intervals, relids_of(to, !point));
}

static bool
looks_up_range(const Path *path)
{
	const Path *scan =
		IsA(path, BitmapHeapPath) ? ((const BitmapHeapPath *) path)->bitmapqual : path;
	const List *clauses = IsA(scan, IndexPath) ? ((const IndexPath *) scan)->indexclauses : NIL;
	Relids points;
	Relids intervals;

	bifang_foreach (const IndexClause, from, clauses)
		bifang_foreach (const IndexClause, to, clauses)
			if (bifang_make_range(from->rinfo, to->rinfo, &points, &intervals) &&
				bms_equal(points, path->parent->relids))
				return true;
	return false;
}

/* Without an equality, only vectors can do better than a loop. */
static bool
needs_loop(JoinType type, List *restrictions)
{
	return type == JOIN_FULL || !has_vectors() ||
		   bifang_may_fail_behind_match(type, extract_actual_clauses(restrictions, false));
}

static Path *
hash_path(RelOptInfo *join, const Sides *s, List *restrictions, List *clauses)
{
	HashPath *p = makeNode(HashPath);
	Path *path = &p->jpath.path;
	Path *outer = p->jpath.outerjoinpath = s->outer->cheapest_total_path;
	Path *inner = p->jpath.innerjoinpath = s->inner->cheapest_total_path;
	const double factor = has_vectors() ? 1 : 4;

	path->pathtype = T_HashJoin;
	path->parent = join;
	path->pathtarget = join->reltarget;
	path->parallel_safe = join->consider_parallel && outer->parallel_safe && inner->parallel_safe;
	path->rows = join->rows;
	bifang_inherit_disabled(path, outer, inner);
	path->startup_cost = outer->startup_cost + inner->total_cost +
						 (has_vectors() ? Min(inner->rows, outer->rows) : inner->rows) *
							 BF_BUILD_ROW_COST * factor * cpu_operator_cost;
	path->total_cost = path->startup_cost + outer->total_cost - outer->startup_cost +
					   ((outer->rows + inner->rows) * BF_PROBE_ROW_COST +
						(clauses == NIL ? outer->rows * inner->rows * PAIR_COST : 0)) *
						   factor * cpu_operator_cost;
	p->jpath.jointype = s->type;
	p->jpath.joinrestrictinfo = restrictions;
	p->path_hashclauses = clauses != NIL ? clauses : list_make1(always_true());
	p->num_batches = 1;
	p->inner_rows_total = inner->rows;
	return path;
}

static bool
wants_first_rows(const PlannerInfo *root)
{
	return root->tuple_fraction > 0 && !root->parse->hasAggs && root->parse->groupClause == NIL &&
		   root->parse->distinctClause == NIL && !root->parse->hasWindowFuncs;
}

static bool
is_safe_loop(PlannerInfo *root, const JoinPath *loop, Cost hashed)
{
	const Path *inner = IsA(loop->innerjoinpath, MemoizePath)
							? ((const MemoizePath *) loop->innerjoinpath)->subpath
							: loop->innerjoinpath;

	if (inner->param_info == NULL || (inner->total_cost > LOOK_UP_COST_MAX && has_vectors() &&
									  bifang_rel_reads_ours(root, inner->parent)))
		return false;
	return wants_first_rows(root) ||
		   loop->path.total_cost + ROWS_FACTOR * loop->outerjoinpath->rows * inner->total_cost <
			   hashed;
}

/* With vectors, a merge join is never the faster one. */
static List *
without_risks(PlannerInfo *root, List *paths, Cost hashed, bool keeps_merges)
{
	ListCell *lc;

	foreach (lc, paths)
	{
		const Path *p = lfirst(lc);

		if (p->param_info == NULL &&
			(IsA(p, NestPath) ? !is_safe_loop(root, (const JoinPath *) p, hashed)
							  : IsA(p, MergePath) && !keeps_merges))
			paths = foreach_delete_current(paths, lc);
	}
	return paths;
}

/* The loops have pushed the merge joins out of the list, so those are made again. */
static void
merge_instead(PlannerInfo *root, RelOptInfo *join, const Sides *given, JoinPathExtraData *extra)
{
	const int level = NewGUCNestLevel();
	uint64 *methods = bifang_join_methods(join);
	const uint64 allowed = *methods;

	join->pathlist = without_risks(root, join->pathlist, 0, true);
	join->partial_pathlist = without_risks(root, join->partial_pathlist, 0, true);
	(void) set_config_option("enable_nestloop", "off", PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE,
							 true, 0, false);
	*methods &= ~BIFANG_NESTED_LOOPS;
	add_paths_to_joinrel(root, join, given->outer, given->inner, given->type, extra->sjinfo,
						 extra->restrictlist);
	*methods = allowed;
	AtEOXact_GUC(true, level);
}

static bool
is_plain(const RelOptInfo *rel)
{
	return rel->lateral_relids == NULL && rel->cheapest_total_path->param_info == NULL;
}

static Path *
loop_path(PlannerInfo *root, RelOptInfo *join, const Sides *s, Path *inner,
		  JoinPathExtraData *extra)
{
	Path *outer = s->outer->cheapest_total_path;
	JoinCostWorkspace costs;

	bifang_initial_cost_nestloop(root, &costs, s->type, outer, inner, extra);
	return (Path *) create_nestloop_path(root, join, s->type, &costs, extra, outer, inner,
										 extra->restrictlist, NIL, NULL);
}

/* The planner expects a ninth of a heap table in each range. For wide ranges an index is only a few
 * times slower than vectors, but for a few narrow ones the table's scan is slower by any factor. */
static void
add_range_loop(PlannerInfo *root, RelOptInfo *join, const Sides *s, JoinPathExtraData *extra)
{
	const Cost descents = s->outer->rows * DESCENT_COST;

	if (!enable_nestloop || descents * ROWS_FACTOR >= s->inner->cheapest_total_path->total_cost ||
		(s->type != JOIN_INNER && s->type != JOIN_LEFT && s->type != JOIN_SEMI &&
		 s->type != JOIN_ANTI))
		return;
	bifang_foreach (Path, inner, s->inner->pathlist)
		if (bms_is_subset(PATH_REQ_OUTER(inner), s->outer->relids) && looks_up_range(inner))
		{
			Path *loop = loop_path(root, join, s, inner, extra);

			loop->total_cost = s->outer->cheapest_total_path->total_cost + descents;
			loop->startup_cost = Min(loop->startup_cost, loop->total_cost);
			add_path(join, loop);
		}
}

/* The loop of a top join (subquery/subquery.h) reads its inner side once. The Append, which the
 * finished plan lacks, keeps results out of the loop that would leave it to the executor. */
static void
add_top_join(PlannerInfo *root, RelOptInfo *join, const Sides *s, JoinPathExtraData *extra)
{
	const Query *top = s->inner->subroot != NULL ? s->inner->subroot->parse : NULL;
	Path *outer = s->outer->cheapest_total_path;
	Path *inner = s->inner->cheapest_total_path;
	Path *loop;

	if (top == NULL || !bifang_entry_has_candidates(linitial(top->rtable)) ||
		(s->type != JOIN_INNER && s->type != JOIN_LEFT && s->type != JOIN_ANTI) ||
		!is_plain(s->outer) || !bms_is_subset(PATH_REQ_OUTER(inner), s->outer->relids))
		return;
	join->pathlist = without_risks(root, join->pathlist, 0, true);
	loop = loop_path(root, join, s, inner, extra);
	loop->startup_cost = Max(outer->total_cost + inner->total_cost, BIFANG_VECTOR_COST_MIN);
	loop->total_cost = loop->startup_cost + loop->rows * BF_PROBE_ROW_COST * cpu_operator_cost;
	add_path(join, (Path *) bifang_append_path(root, join, list_make1(loop)));
}

void
bifang_add_join_paths(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner,
					  JoinType type, JoinPathExtraData *extra)
{
	bool can_merge = false;
	List *clauses;
	Path *hashed;
	Cost rival;
	Sides s;

	add_top_join(root, join, &(Sides){outer, inner, type}, extra);
	if (!bifang_plans_joins(root) || !IS_JOIN_REL(join) || !is_plain(outer) || !is_plain(inner) ||
		outer->cheapest_total_path->total_cost + inner->cheapest_total_path->total_cost <
			BIFANG_VECTOR_COST_MIN ||
		!find_sides(outer, inner, extra->sjinfo, &s) || !bifang_rel_reads_ours(root, join))
		return;
	clauses = hash_clauses(join, &s, extra->restrictlist, &can_merge);
	if (can_merge && enable_nestloop && enable_mergejoin)
		merge_instead(root, join, &(Sides){outer, inner, type}, extra);
	if (can_merge || (clauses == NIL && needs_loop(s.type, extra->restrictlist)))
		return;
	if (clauses == NIL)
		add_range_loop(root, join, &(Sides){outer, inner, type}, extra);
	hashed = hash_path(join, &s, extra->restrictlist, clauses);
	/* Without an equality it may test all pairs, which any look-up may beat. */
	rival = clauses != NIL ? hashed->total_cost : DBL_MAX;
	join->pathlist = without_risks(root, join->pathlist, rival, !has_vectors());
	join->partial_pathlist = without_risks(root, join->partial_pathlist, rival, true);
	add_path(join, hashed);
}
