/*
 * pg/query/vector/planner/keep_order.c: makes a query's joins and sorts keep the order of its
 * leading relation (leading.c).
 *
 * The joins are chosen without regard to that order. Afterwards, the leading relation's sort keys
 * are carried through the joins that could lose it, and a sort above them restores it:
 *
 *   Sort (id DESC)                 under a LIMIT, this finds only the first rows
 *     Hash Join
 *       Sort (id DESC)             the view's own, which no node needs any more
 *       Hash
 *
 * If the relation does not show its keys, its rows are numbered instead. The same keys break the
 * ties of the sort that groups, windows and DISTINCT ON need. So the plan states the order with the
 * server's own nodes, and neither spilling nor a node that is left to the executor can lose it.
 */
#include "pg/query/vector/planner/internal.h"

#include "miscadmin.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/planmain.h"
#include "optimizer/tlist.h"
#include "utils/fmgroids.h"
#include "utils/typcache.h"

#include "pg/query/hooks.h"
#include "pg/query/vector/node/node.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* Fewer rows are sorted in about a millisecond, even if only the first are wanted. */
#define STREAMED_ROWS_MIN 10000
/* The server's hash table needs so much for a row, beside its columns. */
#define HASHED_ROW_BYTES 64

typedef struct Order
{
	PlannerInfo *root;
	RelOptInfo *leader;
	List *columns; /* TargetEntry *: the keys, as expressions of the query; NIL if unknown */
	List *clauses; /* SortGroupClause *, which refer to `columns` */
} Order;

static Path *in_order(const Order *o, Path *path);

/* ---- the keys ---- */

static void
add_key(Order *o, Expr *key, SortGroupClause *clause)
{
	TargetEntry *column = makeTargetEntry(key, 1, NULL, false);

	column->ressortgroupref = clause->tleSortGroupRef;
	o->columns = lappend(o->columns, column);
	o->clauses = lappend(o->clauses, clause);
}

/* Windows and set-returning functions give tied rows an order too, which only numbers can keep. */
static Order
order_of(PlannerInfo *root, RelOptInfo *leader)
{
	const Query *q = leader->subroot != NULL ? leader->subroot->parse : NULL;
	Order o = {root, leader};

	if (q == NULL || q->hasWindowFuncs || q->hasTargetSRFs || q->limitCount != NULL)
		return o;
	bifang_foreach_node (SortGroupClause, clause, q->sortClause)
	{
		TargetEntry *target = get_sortgroupclause_tle(clause, q->targetList);

		if (target->resjunk)
			return (Order){root, leader};
		add_key(&o, (Expr *) makeVarFromTargetEntry((int) leader->relid, target), clause);
	}
	return o;
}

static void
add_key_columns(const Order *o, Path *path)
{
	const int width = path->pathtarget->width;

	path->pathtarget = copy_pathtarget(path->pathtarget);
	add_new_columns_to_pathtarget(path->pathtarget, get_tlist_exprs(o->columns, true));
	path->pathtarget->width = width + list_length(o->columns) * (int) sizeof(Datum);
}

/* Adds row_number() OVER () to the path's rows, and makes that the only key. */
static Path *
numbered(Order *o, Path *rows)
{
	const TypeCacheEntry *type = lookup_type_cache(INT8OID, TYPECACHE_LT_OPR | TYPECACHE_EQ_OPR);
	SortGroupClause *clause = makeNode(SortGroupClause);
	WindowAggPath *window = makeNode(WindowAggPath);
	WindowFunc *number = makeNode(WindowFunc);

	number->winfnoid = F_ROW_NUMBER;
	number->wintype = INT8OID;
	number->location = -1;
	/* The plan finds a column by its expression, so this must equal no other. */
	number->winref =
		(Index) (list_length(o->root->parse->windowClause) + bms_num_members(rows->parent->relids));
	*clause = (SortGroupClause){T_SortGroupClause, 1, type->eq_opr, type->lt_opr};
	o->columns = o->clauses = NIL;
	add_key(o, (Expr *) number, clause);

	window->path = *rows;
	window->path.type = T_WindowAggPath;
	window->path.pathtype = T_WindowAgg;
	window->path.total_cost += rows->rows * cpu_tuple_cost;
	window->subpath = rows;
	window->topwindow = true;
	window->winclause = makeNode(WindowClause);
	window->winclause->name = pstrdup("written_order");
	window->winclause->winref = number->winref;
	window->winclause->frameOptions = FRAMEOPTION_NONDEFAULT | FRAMEOPTION_ROWS |
									  FRAMEOPTION_START_UNBOUNDED_PRECEDING |
									  FRAMEOPTION_END_CURRENT_ROW;
	add_key_columns(o, &window->path);
	return &window->path;
}

/* ---- the way from the leading relation up through the joins ---- */

#define COPY_OF(type, path) ((type *) memcpy(palloc(sizeof(type)), path, sizeof(type)))

static bool
has_leader(const Order *o, const Path *path)
{
	return bms_is_member((int) o->leader->relid, path->parent->relids);
}

/* Replaces *path by a copy, because paths share their inputs. Returns where the copy has its input
 * with the leading relation, or NULL for the empty result and for another extension's join. */
static Path **
step_down(const Order *o, Path **path)
{
	JoinPath *join;

	switch (nodeTag(*path))
	{
		case T_NestPath: join = &COPY_OF(NestPath, *path)->jpath; break;
		case T_HashPath: join = &COPY_OF(HashPath, *path)->jpath; break;
		case T_MergePath:
			join = &COPY_OF(MergePath, *path)->jpath;
			/* A window cannot return to a mark. */
			((MergePath *) join)->materialize_inner |= has_leader(o, join->innerjoinpath);
			break;
		case T_MaterialPath:
			*path = &COPY_OF(MaterialPath, *path)->path;
			return &((MaterialPath *) *path)->subpath;
		case T_MemoizePath:
			*path = &COPY_OF(MemoizePath, *path)->path;
			return &((MemoizePath *) *path)->subpath;
		case T_AppendPath:
		{
			AppendPath *top_join = COPY_OF(AppendPath, *path);

			*path = &top_join->path;
			top_join->subpaths = list_copy(top_join->subpaths);
			return list_length(top_join->subpaths) == 1 ? (Path **) &linitial(top_join->subpaths)
														: NULL;
		}
		default: return NULL;
	}
	*path = &join->path;
	return has_leader(o, join->outerjoinpath) ? &join->outerjoinpath : &join->innerjoinpath;
}

static bool
is_loop_over_leader(const Order *o, const Path *path)
{
	return IsA(path, NestPath) && has_leader(o, ((const JoinPath *) path)->outerjoinpath);
}

/* Returns the path with the keys among its columns, or NULL. The rows that LATERAL gives for one
 * row have an order too, so they get numbers, unless a merge join above relies on their order. */
static Path *
with_keys(Order *o, Path *path, bool is_merged)
{
	Path **input;

	check_stack_depth();
	if (path->parent == o->leader && !IsA(path, MaterialPath))
	{
		if (o->columns == NIL || !IsA(path, SubqueryScanPath))
			return numbered(o, path);
		path = &COPY_OF(SubqueryScanPath, path)->path;
		add_key_columns(o, path);
		return path;
	}
	if (is_loop_over_leader(o, path) && !is_merged && path->param_info == NULL &&
		((const JoinPath *) path)->innerjoinpath->parent->lateral_relids != NULL)
		return numbered(o, in_order(o, path));
	input = step_down(o, &path);
	if (input != NULL)
		*input = with_keys(o, *input, is_merged || IsA(path, MergePath));
	if (input == NULL || *input == NULL)
		return NULL;
	add_key_columns(o, path);
	return path;
}

/* Sorts the path's rows by `first`, and then in the leading relation's order. */
static Path *
sorted(Order o, Path *path, const List *first)
{
	Path *rows = with_keys(&o, path, false);
	List *keys = list_concat_unique_ptr(
		list_copy(first), make_pathkeys_for_sortclauses(o.root, o.clauses, o.columns));

	if (rows == NULL || keys == NIL)
		return path;
	rows = (Path *) create_sort_path(o.root, path->parent, rows, keys, -1);
	return (Path *) create_projection_path(o.root, path->parent, rows, path->pathtarget);
}

/* Will a sort above the joins take the place of the leading relation's own? */
static bool
lifts_sort(const Order *o)
{
	return o->columns != NIL && bifang_rel_reads_ours(o->root, o->leader);
}

static bool
fits_in_memory(const Path *hashed, double rows)
{
	return rows * (hashed->pathtarget->width + HASHED_ROW_BYTES) <=
		   (double) get_hash_memory_limit();
}

/* On vectors, a left join keeps the order only if its keys alone pair a row with at most one. */
static bool
pairs_in_place(const Order *o, const HashPath *hash)
{
	const JoinPath *join = &hash->jpath;

	return list_difference_ptr(join->joinrestrictinfo, hash->path_hashclauses) == NIL &&
		   innerrel_is_unique(o->root, join->path.parent->relids,
							  join->outerjoinpath->parent->relids, join->innerjoinpath->parent,
							  JOIN_LEFT, join->joinrestrictinfo, false);
}

/* A query for the first rows of an index must not read all of them. A hash join that fits in
 * memory can keep their order. */
static bool
may_stream(const Order *o, const Path *path)
{
	const JoinPath *join = (const JoinPath *) path;
	const Path *inner;

	if (!IsA(path, HashPath) || !has_leader(o, join->outerjoinpath) || lifts_sort(o) ||
		o->root->tuple_fraction <= 0 || join->outerjoinpath->rows < STREAMED_ROWS_MIN)
		return false;
	inner = join->innerjoinpath;
	/* The executor's join would spill and lose the order, so no estimate of a filter counts. */
	if (join->jointype == JOIN_LEFT && !pairs_in_place(o, (const HashPath *) path))
		return inner->parent->rtekind == RTE_RELATION &&
			   fits_in_memory(inner, inner->parent->tuples);
	return fits_in_memory(inner, inner->rows) &&
		   (join->jointype == JOIN_INNER || join->jointype == JOIN_LEFT ||
			join->jointype == JOIN_SEMI || join->jointype == JOIN_ANTI);
}

static void
mark_as_ordered(const Order *o, HashPath *hash)
{
	JoinPath *join = &hash->jpath;

	hash->path_hashclauses = lappend(list_copy(hash->path_hashclauses),
									 bifang_true_hash_clause(bifang_ordered_join_marker()));
	if (join->jointype == JOIN_LEFT)
		join->inner_unique = pairs_in_place(o, hash);
}

/* Returns a path with the same rows, in the leading relation's order. */
static Path *
in_order(const Order *o, Path *path)
{
	Path **input;
	Path *before;

	check_stack_depth();
	if (path->parent == o->leader)
		return path;
	if (!is_loop_over_leader(o, path) && !IsA(path, AppendPath) && !may_stream(o, path))
		return sorted(*o, path, NIL);
	input = step_down(o, &path);
	if (input == NULL)
		return path;
	before = *input;
	*input = in_order(o, before);
	path->pathkeys = *input == before ? path->pathkeys : NIL;
	path->startup_cost += (*input)->startup_cost - before->startup_cost;
	path->total_cost += (*input)->total_cost - before->total_cost;
	if (IsA(path, HashPath))
		mark_as_ordered(o, (HashPath *) path);
	return path;
}

/* ---- the query's paths ---- */

/* Returns the order that the step after the joins needs, or NIL. */
static List *
next_order(PlannerInfo *root, RelOptInfo *rel)
{
	const Query *q = root->parse;
	List *keys = q->hasAggs			 ? root->group_pathkeys
				 : q->hasWindowFuncs ? root->window_pathkeys
									 : root->query_pathkeys;

	bifang_foreach (const PathKey, key, keys)
		if (!relation_can_be_sorted_early(root, rel, key->pk_eclass, false))
			return NIL;
	return q->groupingSets == NIL ? keys : NIL;
}

void
bifang_prepare_order(PlannerInfo *root)
{
	RelOptInfo *leader = bifang_leading_rel(root);

	if (leader == NULL)
		return;
	bifang_forbid_workers(leader);
	bifang_forbid_eager_aggregation(root);
}

void
bifang_keep_order(PlannerInfo *root, RelOptInfo *rel)
{
	RelOptInfo *leader = rel->rtekind != RTE_RELATION && !IS_DUMMY_REL(rel) &&
								 bms_is_subset(root->all_baserels, rel->relids)
							 ? bifang_leading_rel(root)
							 : NULL;
	List *paths = rel->pathlist;
	List *first;
	Order o;

	if (leader == NULL)
		return;
	o = order_of(root, leader);
	first = next_order(root, rel);
	/* A loop that starts early would wait for the sort of all rows. */
	if (rel != leader && lifts_sort(&o))
		paths = list_make1(rel->cheapest_total_path);
	rel->pathlist = rel->partial_pathlist = NIL;
	bifang_foreach (Path, path, paths)
	{
		Path *ordered = in_order(&o, path);

		add_path(rel, pathkeys_contained_in(first, ordered->pathkeys) ? ordered
																	  : sorted(o, path, first));
	}
	set_cheapest(rel);
}
