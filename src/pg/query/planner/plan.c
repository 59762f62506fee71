/*
 * pg/query/planner/plan.c: planning of scans.
 *
 * Rows and bytes come from the worklist: exact for lake tables (manifests and ledger ends), for
 * plain files what this backend has read in their footers before, else what ANALYZE said of as many
 * bytes, else a guess from the size. Files that predicates leave out are left out here too, as far
 * as values are known. No data file is opened, but for the footers of a few plain files.
 *
 * Predicates are evaluated by the executor, all of them. Those that pushdown.h understands are
 * handed to the scan as well. What they save is guessed in cost.h.
 */
#include "pg/query/planner/plan.h"

#include "access/table.h"
#include "access/xact.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/paths.h"
#include "optimizer/planmain.h"
#include "optimizer/restrictinfo.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "pg/catalog/key/key.h"
#include "pg/catalog/option/options.h"
#include "pg/expr/nodes.h"
#include "pg/expr/push/pushdown.h"
#include "pg/query/fdw.h"
#include "pg/query/hooks.h"
#include "pg/query/planner/barriers.h"
#include "pg/query/planner/cost.h"
#include "pg/query/planner/ctid_use.h"
#include "pg/query/planner/members.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/scan.h"
#include "pg/query/planner/statistics.h"
#include "pg/query/planner/top.h"
#include "pg/query/planner/written_order.h"
#include "pg/scan/read/worklist.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/settings.h"
#include "pg/server/threads.h"
#include "pg/server/version.h"
#include "scan/cost.h"

/* Files are compressed: what a heap would have. */
#define PARALLEL_BYTES_FACTOR 3
/* What a search for the best rows is taken to read of files: a row group, and a part of the rest.
 */
#define TOP_FIRST_ROWS 100000.0
#define TOP_PART 0.1
/* Threads are counted on where logs have no more than this part of the rows that files have. */
#define THREADS_LOG_PART 0.1
/* The rows that threads search for are no more than their queues hold. */
#define SPARSE_ROWS_MAX 10000
#define PATTERN_PART_MIN 0.05
/* A generic plan serves a table this small, and equalities that leave so few rows. An empty table,
 * which counts as one row, is about to grow. */
#define SMALL_ROWS_MAX 1000
#define LOOK_UP_ROWS_MAX 100

typedef struct RelInfo
{
	BifangOptions options;
	BifangScanSize size;
	double part;  /* of the table's rows that are in what planning leaves */
	int64 pieces; /* that processes could share */
	List *pushed; /* RestrictInfo * of baserestrictinfo that the scan can use */
	List *above;  /* clauses that the scan can use, and that are tested above a view's barrier */
	bool is_overlaid;
} RelInfo;

static bool
is_pushed(RelOptInfo *rel, RestrictInfo *rinfo)
{
	const RelInfo *info = rel->fdw_private;

	return bifang_may_prune_early(rel, rinfo) &&
		   bifang_push_clause(rel, rinfo, bifang_kind_of(&info->options)->searches_lists);
}

/* A table that the planner has excluded has no RelInfo. */
static void
add_clause_above(RelOptInfo *rel, Expr *clause)
{
	RelInfo *info = bifang_plan_is_ours(rel) ? rel->fdw_private : NULL;

	if (info != NULL && bifang_push_clause(rel, &(RestrictInfo){.clause = clause}, false))
		info->above = list_append_unique(info->above, clause);
}

void
bifang_prune_behind_barrier(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte)
{
	if (rte->rtekind == RTE_SUBQUERY && rte->security_barrier)
		bifang_visit_barrier_clauses(root, rel, add_clause_above);
}

/* ---- size ---- */

/* Rows of the whole table: t->rows, and those that planning has left out. */
static double
table_rows(const BifangWorklist *w)
{
	return w->kind->table_rows != NULL ? w->kind->table_rows(w) : bf_scan_source_rows(w->pins);
}

/* Clauses with the values that are known now, others as they are. */
static List *
known_clauses(PlannerInfo *root, List *rinfos)
{
	List *clauses = NIL;

	bifang_foreach_node (RestrictInfo, rinfo, rinfos)
		clauses = lappend(clauses, estimate_expression_value(root, (Node *) rinfo->clause));
	return clauses;
}

/* Those that the query has anything to do with. */
static List *
needed_attrs(RelOptInfo *rel, Oid relid)
{
	List *clauses = extract_actual_clauses(rel->baserestrictinfo, false);

	return bifang_attrs_of((Node *) list_make2(rel->reltarget->exprs, clauses), rel, relid);
}

/* Inside a function the active snapshot is the calling statement's. It may be older than the
 * table's columns, and than the one that the plan will run with. */
static Snapshot
planning_snapshot(const BifangOptions *o)
{
	return bifang_options_own(o) && !IsInParallelMode() ? bifang_work_snapshot()
														: GetActiveSnapshot();
}

/* NIL: the foreign table lacks a column of the key, or no condition on it can use the index. */
static List *
primary_attrs(Relation relation, const BifangWorklist *w)
{
	List *attrs = NIL;

	for (int32 i = 0; i < w->primary->is.n; i++)
		attrs = lappend_int(attrs,
							bifang_key_column(relation, &w->schema->fields[w->primary->fields[i]]));
	bifang_foreach_int (attnum, attrs)
		if (attnum == InvalidAttrNumber ||
			bifang_column_is_literal(RelationGetRelid(relation), (AttrNumber) attnum))
			return NIL;
	return attrs;
}

static void
plan_size(PlannerInfo *root, RelOptInfo *rel, RelInfo *info, Oid relid)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang planning", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	List *clauses = known_clauses(root, info->pushed);
	Relation relation = table_open(relid, NoLock);
	BifangPushdown *push = NULL;
	BifangScan *scan;
	const BifangWorklist *w;
	const BfScanTotals *t;
	List *attrs;
	double total;

	if (clauses != NIL)
		push = bifang_pushdown_new(clauses, rel->relid, NULL);
	scan = bifang_scan_new(cxt, relation, bifang_attrs_of((Node *) clauses, rel, relid), push,
						   &info->options);
	bifang_scan_set_purpose(scan, BIFANG_SCAN_ESTIMATE);
	PushActiveSnapshot(planning_snapshot(&info->options));
	w = bifang_scan_work(scan, GetActiveSnapshot());
	t = &w->list.totals;
	info->pieces = bf_scan_list_pieces(&w->list);
	total = table_rows(w);
	info->part = total > 0 ? Min((double) t->rows / total, 1.0) : 1.0;
	Assert(info->part >= 0 && info->part <= 1);
	bifang_scan_size(&w->list, relid, total * info->part, &info->size);
	info->size.key_id = (bifang_prune_flags() & BF_PRUNE_KEY) != 0 ? w->key_id : 0;
	rel->tuples = total;
	rel->pages = (BlockNumber) Min((double) t->bytes / Max(info->part, 1e-6) / BLCKSZ + 1,
								   (double) MaxBlockNumber);
	attrs = needed_attrs(rel, relid);
	bifang_statistics_renew(relation, w, attrs, total);
	/* The server has asked for widths before it asked for the size. */
	bifang_foreach_int (attnum, attrs)
		rel->attr_widths[attnum - rel->min_attr] = 0;
	MemoryContextSwitchTo(old);
	bifang_scan_widths(RelationGetDescr(relation), &info->size);
	if (w->unindexed_rows >= 0)
	{
		info->size.primary = primary_attrs(relation, w);
		info->size.unindexed = Min((double) w->unindexed_rows / Max(total, 1), 1);
	}
	table_close(relation, NoLock);
	MemoryContextDelete(cxt);
	PopActiveSnapshot();
}

/* A primary key has one row. */
static double
at_most_keys(RelOptInfo *rel, const BifangScanAsk *ask)
{
	double keys = bifang_scan_keys(rel, ask);

	return keys > 0 ? Min(ask->rows, keys) : ask->rows;
}

/* Without a sample, the server takes each letter of a pattern to leave a fifth of the rows. Joins
 * then expect a single row and become nested loops. */
static void
doubt_patterns(PlannerInfo *root, const RelOptInfo *rel)
{
	bifang_foreach (RestrictInfo, r, rel->baserestrictinfo)
	{
		const Oid estimator =
			IsA(r->clause, OpExpr) ? get_oprrest(((OpExpr *) r->clause)->opno) : InvalidOid;

		if (estimator == F_LIKESEL || estimator == F_ICLIKESEL)
			r->norm_selec = Max(clause_selectivity(root, (Node *) r->clause, 0, JOIN_INNER, NULL),
								PATTERN_PART_MIN);
	}
}

void
bifangGetForeignRelSize(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid)
{
	const bool analyzed = rel->tuples >= 0;
	RelInfo *info = palloc0(sizeof *info);

	bifang_options_get(foreigntableid, &info->options);
	if (OidIsValid(bifang_rel_user(root, rel)))
		info->options.userid = bifang_rel_user(root, rel);
	rel->fdw_private = info;
	bifang_foreach (RestrictInfo, rinfo, rel->baserestrictinfo)
	{
		bifang_compare_names_as_texts(rinfo);
		if (is_pushed(rel, rinfo))
			info->pushed = lappend(info->pushed, rinfo);
	}
	plan_size(root, rel, info, foreigntableid);
	if (!analyzed && bms_membership(root->all_baserels) == BMS_MULTIPLE)
		doubt_patterns(root, rel);
	set_baserel_size_estimates(root, rel);
	rel->rows = clamp_row_est(Min(rel->rows, rel->tuples * info->part));
	rel->rows = at_most_keys(rel, &(BifangScanAsk){.relid = foreigntableid,
												   .size = &info->size,
												   .pushed = info->pushed,
												   .rows = rel->rows});
}

void
bifang_plan_overlay(RelOptInfo *rel)
{
	((RelInfo *) rel->fdw_private)->is_overlaid = true;
	rel->consider_parallel = false;
}

/* ---- paths ---- */

/* A scan with the table's own conditions. */
static BifangScanAsk
plain_ask(PlannerInfo *root, RelOptInfo *rel)
{
	RelInfo *info = rel->fdw_private;

	return (BifangScanAsk){.kind = bifang_kind_of(&info->options),
						   .relid = planner_rt_fetch(rel->relid, root)->relid,
						   .size = &info->size,
						   .pushed = info->pushed,
						   .quals = rel->baserestrictinfo,
						   .outer = rel->lateral_relids,
						   .rows = rel->rows};
}

static Path *
scan_path(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask, int workers)
{
	double processes = bf_scan_processes(workers, parallel_leader_participation);
	const BifangOptions *o = &((RelInfo *) rel->fdw_private)->options;
	Cost startup;
	Cost run;
	Path *path;

	Assert(processes >= 1);
	bifang_scan_cost(root, rel, ask, &startup, &run);
	path = (Path *) bifang_scan_path(root, rel, ask->rows / processes, startup,
									 startup + run / processes, NIL, ask->outer, NIL);
	path->parallel_aware = workers > 0;
	path->parallel_workers = workers;
	/* Processes that each do the whole scan see the same only where their snapshot decides all of
	 * it: what is outside of this database could have changed in between. */
	if (workers == 0 && (!bifang_options_own(o) || bifang_options_outside(o)))
		path->parallel_safe = false;
	return path;
}

/* Join clauses that the scan can use, their own and those that equivalence classes imply. */
typedef struct EcArgs
{
	AttrNumber attno;
} EcArgs;

static bool
ec_member_matches(PlannerInfo *root, RelOptInfo *rel, EquivalenceClass *ec, EquivalenceMember *em,
				  void *arg)
{
	Var *var = (Var *) em->em_expr;

	(void) root;
	(void) ec;
	return IsA(em->em_expr, Var) && var->varno == (int) rel->relid &&
		   var->varattno == ((EcArgs *) arg)->attno;
}

static List *
join_clauses(PlannerInfo *root, RelOptInfo *rel)
{
	List *result = NIL;

	bifang_foreach (RestrictInfo, rinfo, rel->joininfo)
		if (join_clause_is_movable_to(rinfo, rel) && is_pushed(rel, rinfo))
			result = lappend(result, rinfo);
	if (!rel->has_eclass_joins)
		return result;
	for (AttrNumber att = 1; att <= rel->max_attr; att++)
	{
		EcArgs args = {att};

		bifang_foreach (RestrictInfo, rinfo,
						generate_implied_equalities_for_column(root, rel, ec_member_matches, &args,
															   rel->lateral_referencers))
			if (join_clause_is_movable_to(rinfo, rel) && is_pushed(rel, rinfo))
				result = lappend(result, rinfo);
	}
	return result;
}

static void
add_param_paths(PlannerInfo *root, RelOptInfo *rel)
{
	List *seen = NIL;

	bifang_foreach (RestrictInfo, join, join_clauses(root, rel))
	{
		Relids outer = bms_union(join->clause_relids, rel->lateral_relids);
		ParamPathInfo *param;
		BifangScanAsk ask = plain_ask(root, rel);

		outer = bms_del_member(outer, (int) rel->relid);
		if (bms_is_empty(outer))
			continue;
		param = get_baserel_parampathinfo(root, rel, outer);
		if (list_member_ptr(seen, param))
			continue;
		seen = lappend(seen, param);
		ask.outer = outer;
		ask.rows = param->ppi_rows;
		ask.quals = list_concat_copy(param->ppi_clauses, ask.quals);
		ask.pushed = list_copy(ask.pushed);
		bifang_foreach (RestrictInfo, other, param->ppi_clauses)
			if (is_pushed(rel, other))
				ask.pushed = lappend(ask.pushed, other);
		ask.rows = param->ppi_rows = at_most_keys(rel, &ask);
		add_path(rel, scan_path(root, rel, &ask, 0));
	}
}

static int
workers_for(RelOptInfo *rel)
{
	RelInfo *info = rel->fdw_private;
	double pages =
		(info->size.files.bytes + info->size.logs.bytes) * PARALLEL_BYTES_FACTOR / BLCKSZ;
	int workers = compute_parallel_worker(rel, pages, -1, max_parallel_workers_per_gather);

	return Max(Min(workers, (int) Min(info->pieces, 1000) - 1), 0);
}

/* The best few rows, in order. With such a path the planner takes min() and max() as it would from
 * an index. That reads little also where bounds of row groups are not exact. */
static void
add_top_path(PlannerInfo *root, RelOptInfo *rel)
{
	RelInfo *info = rel->fdw_private;
	List *top = bifang_top_plan(root, rel);
	BifangScanAsk ask = plain_ask(root, rel);
	BifangScanSize size = info->size;
	double part = TOP_PART + TOP_FIRST_ROWS / Max(size.files.rows, 1);

	if (top == NIL || intVal(list_nth(top, BIFANG_TOP_TIES)) || part > 0.5 ||
		rel->reloptkind != RELOPT_BASEREL || root->query_pathkeys == NIL ||
		list_length(ask.pushed) < list_length(ask.quals))
		return;
	size.files.rows *= part;
	size.files.bytes *= part;
	ask.size = &size;
	ask.batches = true;
	ask.rows = Min(ask.rows, root->limit_tuples);
	add_path(rel, (Path *) create_sort_path(root, rel, scan_path(root, rel, &ask, 0),
											root->query_pathkeys, -1));
}

static int
threads_for(const RelOptInfo *rel)
{
	const RelInfo *info = rel->fdw_private;

	/* Processes can share any log; threads neither a tail nor one partition of a topic. */
	return info->size.logs.rows > info->size.files.rows * THREADS_LOG_PART
			   ? 0
			   : bifang_threads_for(info->size.files.rows);
}

static bool
threads_search(const PlannerInfo *root, const RelOptInfo *rel)
{
	const RelInfo *info = rel->fdw_private;

	return info->pushed != NIL && list_length(info->pushed) == list_length(rel->baserestrictinfo) &&
		   rel->rows <= Min(SPARSE_ROWS_MAX, rel->tuples / 1000) && root->tuple_fraction == 0 &&
		   root->query_level == 1 && rel->reloptkind == RELOPT_BASEREL &&
		   bms_membership(root->all_baserels) == BMS_SINGLETON && threads_for(rel) > 0;
}

void
bifangGetForeignPaths(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid)
{
	BifangScanAsk ask = plain_ask(root, rel);
	int workers = rel->consider_parallel && rel->lateral_relids == NULL ? workers_for(rel) : 0;

	add_path(rel, scan_path(root, rel, &ask, 0));
	add_param_paths(root, rel);
	add_top_path(root, rel);
	/* Threads start much sooner than processes. */
	if (workers > 0 && !threads_search(root, rel) && bifang_scan_keys(rel, &ask) == 0)
		add_partial_path(rel, scan_path(root, rel, &ask, workers));
}

bool
bifang_plan_is_ours(const RelOptInfo *rel)
{
	return rel->rtekind == RTE_RELATION && rel->fdwroutine != NULL &&
		   rel->fdwroutine->GetForeignPlan == bifangGetForeignPlan;
}

bool
bifang_plan_has_threads(const RelOptInfo *rel)
{
	return bifang_reads_on_threads(bifang_kind_of(&((const RelInfo *) rel->fdw_private)->options));
}

Path *
bifang_plan_scan(PlannerInfo *root, RelOptInfo *rel)
{
	const BifangScanAsk ask = plain_ask(root, rel);

	Assert(bifang_plan_is_ours(rel) && ask.outer == NULL);
	return scan_path(root, rel, &ask, 0);
}

/* ---- plan ---- */

/* Only the estimate of an equality with a column holds for any value. A correlated subquery may run
 * for any number of rows. */
static bool
looks_up(PlannerInfo *root, RelOptInfo *rel, const List *clauses)
{
	BifangScanAsk ask = plain_ask(root, rel);

	ask.pushed = NIL;
	bifang_foreach_node (RestrictInfo, r, clauses)
	{
		const OpExpr *op = (const OpExpr *) r->clause;

		if (IsA(op, OpExpr) && get_oprrest(op->opno) == F_EQSEL &&
			!bifang_has_parameter((Node *) op, PARAM_EXEC) &&
			(IsA(bifang_strip_relabel(linitial(op->args)), Var) ||
			 IsA(bifang_strip_relabel(llast(op->args)), Var)) &&
			is_pushed(rel, r))
			ask.pushed = lappend(ask.pushed, r);
	}
	ask.rows =
		rel->tuples * clauselist_selectivity(root, ask.pushed, (int) rel->relid, JOIN_INNER, NULL);
	return (rel->tuples > 1 && rel->tuples <= SMALL_ROWS_MAX) ||
		   (ask.pushed != NIL && at_most_keys(rel, &ask) <= LOOK_UP_ROWS_MAX);
}

static const PlannerInfo *
outermost(const PlannerInfo *root)
{
	return root->parent_root == NULL ? root : outermost(root->parent_root);
}

ForeignScan *
bifangGetForeignPlan(PlannerInfo *root, RelOptInfo *rel, Oid foreigntableid, ForeignPath *best_path,
					 List *tlist, List *scan_clauses, Plan *outer_plan)
{
	List *clauses = extract_actual_clauses(scan_clauses, false);
	BifangScanAsk ask = plain_ask(root, rel);
	int pruned = (int) (1000 * (1 - bifang_scan_part_read(root, rel, &ask)));
	List *pushed = NIL;
	List *private;
	List *attrs;

	bifang_check_ctid_use(root, rel, &((RelInfo *) rel->fdw_private)->options, clauses);
	bifang_foreach_node (RestrictInfo, rinfo, scan_clauses)
		if (is_pushed(rel, rinfo) ||
			(list_member_ptr(rel->baserestrictinfo, rinfo) && bifang_may_prune_early(rel, rinfo) &&
			 bifang_push_member_clause(rel, rinfo)))
			pushed = lappend(pushed, copyObject(rinfo->clause));
	pushed = list_concat(pushed, copyObjectImpl(((RelInfo *) rel->fdw_private)->above));
	/* What the relation's parents want, and what its own clauses test. */
	attrs =
		bifang_attrs_of((Node *) list_make2(rel->reltarget->exprs, clauses), rel, foreigntableid);
	private =
		list_concat(list_make5(attrs, bifang_top_plan(root, rel), NIL,
							   bifang_members_plan(root, rel, attrs, clauses), makeInteger(pruned)),
					list_make4(makeBoolean(threads_search(root, rel)),
							   makeBoolean(bifang_has_written_order(outermost(root), NULL)),
							   makeBoolean(looks_up(root, rel, scan_clauses)),
							   makeBoolean(((RelInfo *) rel->fdw_private)->is_overlaid)));
	return make_foreignscan(tlist, clauses, rel->relid, pushed,
							list_concat(private, list_make2(NIL, NIL)), NIL, NIL, outer_plan);
}
