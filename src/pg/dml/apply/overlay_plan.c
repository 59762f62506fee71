/*
 * pg/dml/apply/overlay_plan.c: the two sides of an overlay in a plan; see overlay.h.
 *
 * The lake table's side is an ordinary scan. It takes the rows that the changes replace for deleted
 * ones, so it keeps its vectors, threads and caches.
 */
#include "pg/dml/apply/overlay.h"

#include "access/table.h"
#include "executor/executor.h"
#include "nodes/extensible.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/restrictinfo.h"

#include "pg/dml/apply/events.h"
#include "pg/dml/change/lock.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/hooks.h"
#include "pg/query/fdw.h"
#include "pg/scan/read/kind.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/version.h"

/* The cost of fetching and decoding a record, in calls of an operator. */
#define RECORD_OPERATORS 100

/* ---- the lake table's side ---- */

static void
hide_replaced(void *arg, BifangWorklist *w)
{
	ForeignScanState *node = arg;
	EState *estate = node->ss.ps.state;
	const BifangOverlay *o = bifang_overlay_of(node->ss.ss_currentRelation, estate->es_snapshot,
											   bifang_scan_user(node), estate->es_query_cxt);
	const List *rows;
	const bool is_partial = bifang_delta_find_replaced(o->delta, &rows);

	w->kind->files->hide(w, rows, !is_partial);
}

void
bifang_overlay_begin_scan(ForeignScanState *node)
{
	BifangScan *scan = bifang_node_overlaid_scan(node);

	if (scan == NULL)
		return;
	bifang_scan_use(scan)->hides = hide_replaced;
	bifang_scan_use(scan)->hides_arg = node;
}

/* Is the table read with its children? */
static bool
is_read_with_feeds(const PlannerInfo *root, const RelOptInfo *rel)
{
	const AppendRelInfo *member =
		root->append_rel_array != NULL ? root->append_rel_array[rel->relid] : NULL;

	return member != NULL && root->simple_rte_array[member->parent_relid]->rtekind == RTE_RELATION;
}

static bool
is_overlaid(const PlannerInfo *root, const RelOptInfo *rel, Oid relid)
{
	List *feeds = is_read_with_feeds(root, rel) ? bifang_feeds_of(relid, true) : NIL;
	bool has_changes = false;
	Relation table;

	if (feeds == NIL)
		return false;
	table = table_open(relid, NoLock);
	bifang_foreach (const BifangOptions, feed, feeds)
		has_changes |= bifang_feed_has_changes(feed, table);
	table_close(table, NoLock);
	return has_changes;
}

/* ---- a feed's side: executor ---- */

enum
{
	PRIVATE_TABLE,
	PRIVATE_USER
};

typedef struct FeedScan
{
	CustomScanState node;
	Relation table;
	const BifangOverlay *overlay; /* NULL until the first row is asked for */
	int32 origin;
	Bitmapset *wanted; /* columns of the delta */
	BifangDeltaEntry *cursor;
} FeedScan;

static Oid
private_oid(const FeedScan *s, int which)
{
	return list_nth_oid(linitial(((CustomScan *) s->node.ss.ps.plan)->custom_private), which);
}

static void
begin_feed_scan(CustomScanState *node, EState *estate, int eflags)
{
	FeedScan *s = (FeedScan *) node;

	s->table = table_open(private_oid(s, PRIVATE_TABLE), AccessShareLock);
	bifang_pins_begin(estate->es_snapshot, estate->es_query_cxt);
	if ((eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0)
		bifang_lock_refuse(&node->ss);
}

static void
find_overlay(FeedScan *s)
{
	EState *estate = s->node.ss.ps.state;
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);
	const AttrNumber *attnums;

	s->overlay = bifang_overlay_of(s->table, estate->es_snapshot, private_oid(s, PRIVATE_USER),
								   estate->es_query_cxt);
	s->origin = -1;
	bifang_foreach (const BifangOptions, feed, s->overlay->feeds)
		if (feed->relid == RelationGetRelid(s->node.ss.ss_currentRelation))
			s->origin = foreach_current_index(feed);
	if (s->origin < 0)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("the primary key of \"%s\" was dropped concurrently",
							   RelationGetRelationName(s->table))));
	attnums = list_nth(s->overlay->attnums, s->origin);
	bifang_foreach_int (column,
						(List *) lsecond(((CustomScan *) s->node.ss.ps.plan)->custom_private))
		s->wanted = bms_add_member(s->wanted, attnums[column]);
	MemoryContextSwitchTo(old);
}

/* The delta's row can be replaced by another scan of the same query, so it is copied. */
static TupleTableSlot *
next_row(ScanState *node)
{
	FeedScan *s = (FeedScan *) node;
	TupleTableSlot *slot = ExecClearTuple(node->ss_ScanTupleSlot);
	const AttrNumber *attnums;
	const TupleTableSlot *row;

	if (s->overlay == NULL)
		find_overlay(s);
	row = bifang_delta_next_row(s->overlay->delta, s->origin, s->wanted, &s->cursor);
	if (row == NULL)
		return slot;
	attnums = list_nth(s->overlay->attnums, s->origin);
	for (int i = 0; i < slot->tts_tupleDescriptor->natts; i++)
	{
		AttrNumber from = attnums[i + 1];

		slot->tts_isnull[i] = !bms_is_member(from, s->wanted) || row->tts_isnull[from - 1];
		slot->tts_values[i] = slot->tts_isnull[i] ? (Datum) 0 : row->tts_values[from - 1];
	}
	ExecMaterializeSlot(ExecStoreVirtualTuple(slot));
	slot->tts_tableOid = RelationGetRelid(node->ss_currentRelation);
	return slot;
}

static bool
recheck_row(ScanState *node, TupleTableSlot *slot)
{
	return true;
}

static TupleTableSlot *
exec_feed_scan(CustomScanState *node)
{
	return ExecScan(&node->ss, next_row, recheck_row);
}

static void
end_feed_scan(CustomScanState *node)
{
	table_close(((FeedScan *) node)->table, NoLock);
}

static void
rescan_feed(CustomScanState *node)
{
	((FeedScan *) node)->cursor = NULL;
	ExecScanReScan(&node->ss);
}

static const CustomExecMethods exec_methods = {.CustomName = BIFANG_CHANGES_SCAN,
											   .BeginCustomScan = begin_feed_scan,
											   .ExecCustomScan = exec_feed_scan,
											   .EndCustomScan = end_feed_scan,
											   .ReScanCustomScan = rescan_feed};

static Node *
create_state(CustomScan *plan)
{
	FeedScan *s = (FeedScan *) newNode(sizeof *s, T_CustomScanState);

	s->node.methods = &exec_methods;
	return (Node *) s;
}

static const CustomScanMethods scan_methods = {BIFANG_CHANGES_SCAN, create_state};

/* ---- a feed's side: planner ---- */

static Plan *
plan_feed_scan(PlannerInfo *root, RelOptInfo *rel, CustomPath *path, List *tlist, List *clauses,
			   List *children)
{
	CustomScan *plan = makeNode(CustomScan);

	plan->scan.scanrelid = rel->relid;
	plan->scan.plan.targetlist = tlist;
	plan->scan.plan.qual = extract_actual_clauses(clauses, false);
	plan->methods = &scan_methods;
	plan->custom_private =
		list_make2(path->custom_private,
				   bifang_attrs_of((Node *) list_make2(rel->reltarget->exprs, plan->scan.plan.qual),
								   rel, planner_rt_fetch(rel->relid, root)->relid));
	return &plan->scan.plan;
}

static const CustomPathMethods path_methods = {.CustomName = BIFANG_CHANGES_SCAN,
											   .PlanCustomPath = plan_feed_scan};

static void
add_feed_path(PlannerInfo *root, RelOptInfo *rel, Oid relid)
{
	CustomPath *path = makeNode(CustomPath);
	BifangOptions feed;

	bifang_options_get(relid, &feed);
	path->path.pathtype = T_CustomScan;
	path->path.parent = rel;
	path->path.pathtarget = rel->reltarget;
	path->path.param_info = get_baserel_parampathinfo(root, rel, rel->lateral_relids);
	path->path.rows = rel->rows;
	path->path.total_cost = rel->tuples * (RECORD_OPERATORS * cpu_operator_cost + cpu_tuple_cost +
										   rel->baserestrictcost.per_tuple);
	path->methods = &path_methods;
	path->custom_private =
		list_make2_oid(bifang_feed_parent(&feed)->relid, bifang_rel_user(root, rel));
	add_path(rel, &path->path);
}

/* The relation's callbacks are its own copy. Without GetForeignPlan, no vectorized operator takes
 * it for one of our scans. */
static void
replace_paths_if_changes(PlannerInfo *root, RelOptInfo *rel, Oid relid)
{
	BifangOptions feed;
	Relation table;

	bifang_options_get(relid, &feed);
	table = table_open(bifang_feed_parent(&feed)->relid, NoLock);
	/* The plan depends on whether the table has a key. */
	root->glob->relationOids = lappend_oid(root->glob->relationOids, RelationGetRelid(table));
	if (bifang_feed_has_changes(&feed, table))
	{
		rel->fdwroutine->GetForeignPaths = add_feed_path;
		rel->fdwroutine->GetForeignPlan = NULL;
		rel->consider_parallel = false;
	}
	table_close(table, NoLock);
}

void
bifang_overlay_rel_size(PlannerInfo *root, RelOptInfo *rel, Oid relid)
{
	bifang_change_share_whole_row(root);
	bifangGetForeignRelSize(root, rel, relid);
	if (is_overlaid(root, rel, relid))
		bifang_plan_overlay(rel);
	if (bifang_is_feed(relid))
		replace_paths_if_changes(root, rel, relid);
}

void
bifang_overlay_init(void)
{
	RegisterCustomScanMethods(&scan_methods);
}
