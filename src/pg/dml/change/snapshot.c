/*
 * pg/dml/change/snapshot.c: the snapshot of an UPDATE or DELETE that has waited for optimize.
 *
 * A statement that waits for VACUUM FULL of a heap takes its snapshot afterwards, because the
 * server locks relations first. The server does not know the lock against optimize, and calls a
 * wrapper only when the snapshot is in use. So that lock is taken in ExecutorStart_hook, before
 * anything has been read. If rows have moved, a READ COMMITTED statement gets a new snapshot, for
 * all its tables and for the functions that it calls. No existing snapshot is modified.
 *
 * Two cases raise 40001 instead. A transaction with one snapshot cannot get another. And a rule may
 * turn one statement into several queries that must share a snapshot: an earlier one may have read
 * under it already, and the server offers no way to run that query again.
 *
 * The executor expects the query's snapshot to be the active one. The caller's entry on that stack
 * is not ours to replace, so a renewed query has its own pushed around each call of the executor.
 */
#include "pg/dml/hooks.h"

#include "access/relation.h"
#include "access/xact.h"
#include "lib/ilist.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/batch.h"
#include "pg/dml/change/internal.h"
#include "pg/dml/change/lock.h"
#include "pg/dml/change/turn.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* A query that runs under another snapshot than its caller's. It lives in the executor's memory. */
typedef struct Renewed
{
	dlist_node node;
	MemoryContextCallback forget;
	const QueryDesc *query;
} Renewed;

static dlist_head renewed = DLIST_STATIC_INIT(renewed);

/* ---- the tables whose rows a statement changes or locks ---- */

static List *
add_if_ours(List *relids, const PlannedStmt *statement, int rti)
{
	const RangeTblEntry *rte = rt_fetch(rti, statement->rtable);

	return rte->relkind == RELKIND_FOREIGN_TABLE && bifang_table_is_ours(rte->relid)
			   ? lappend_oid(relids, rte->relid)
			   : relids;
}

List *
bifang_add_changed_tables(List *relids, const PlannedStmt *statement, const Plan *plan)
{
	const ModifyTable *modify = (const ModifyTable *) plan;

	if (plan == NULL || !IsA(plan, ModifyTable) || modify->operation == CMD_INSERT)
		return relids;
	bifang_foreach_int (index, modify->resultRelations)
		relids = add_if_ours(relids, statement, index);
	return relids;
}

/* Data-modifying WITH queries are among the subplans. */
static List *
targets_of(const PlannedStmt *statement)
{
	List *relids = bifang_add_changed_tables(NIL, statement, statement->planTree);

	bifang_foreach (Plan, subplan, statement->subplans)
		relids = bifang_add_changed_tables(relids, statement, subplan);
	bifang_foreach_node (PlanRowMark, mark, statement->rowMarks)
		if (RowMarkRequiresRowShareLock(mark->markType))
			relids = add_if_ours(relids, statement, (int) mark->rti);
	return relids;
}

static bool
has_rules_for_changes(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	bool found = false;

	for (int i = 0; rel->rd_rules != NULL && i < rel->rd_rules->numLocks; i++)
		found |= rel->rd_rules->rules[i]->event != CMD_SELECT;
	relation_close(rel, AccessShareLock);
	return found;
}

static bool
may_come_from_rule(const PlannedStmt *statement)
{
	bifang_foreach (const RangeTblEntry, rte, statement->rtable)
		if (OidIsValid(rte->relid) && has_rules_for_changes(rte->relid))
			return true;
	return false;
}

/* Locks the lake tables against moves, fills in their ids and returns their number. *usable is set
 * if no row has moved. */
static int
take_turns(const List *relids, Snapshot snap, int64 *table_ids, bool *usable)
{
	int n = 0;

	*usable = true;
	bifang_foreach_oid (relid, relids)
	{
		BifangOptions o;
		BifangLakeTable row;

		bifang_options_get(relid, &o);
		if (!bifang_options_show_present(&o))
			continue;
		bifang_table_lock(&o, BIFANG_TABLE_WRITE, &row);
		*usable &= bifang_turn_to_change(&o, row.id, snap);
		table_ids[n++] = row.id;
	}
	return n;
}

/* ---- renewed queries ---- */

static void
forget(void *arg)
{
	dlist_delete(&((Renewed *) arg)->node);
}

static void
remember(const QueryDesc *query)
{
	Renewed *r = MemoryContextAlloc(query->estate->es_query_cxt, sizeof *r);

	*r = (Renewed){.forget = {.func = forget, .arg = r}, .query = query};
	dlist_push_head(&renewed, &r->node);
	MemoryContextRegisterResetCallback(query->estate->es_query_cxt, &r->forget);
}

/* Pushes a renewed query's snapshot, and returns whether the caller has to pop it. An abort pops it
 * too. */
static bool
push_if_renewed(const QueryDesc *query)
{
	dlist_iter it;

	dlist_foreach(it, &renewed)
	{
		if (dlist_container(Renewed, node, it.cur)->query != query)
			continue;
		PushActiveSnapshot(query->snapshot);
		return true;
	}
	return false;
}

/* ---- hooks ---- */

static void
start_renewed(QueryDesc *query, int eflags, ExecutorStart_hook_type next)
{
	Snapshot old = query->snapshot;

	if (IsolationUsesXactSnapshot() || may_come_from_rule(query->plannedstmt))
		bifang_rows_refuse();
	query->snapshot = RegisterSnapshot(GetTransactionSnapshot());
	UnregisterSnapshot(old);
	PushActiveSnapshot(query->snapshot);
	next(query, eflags);
	PopActiveSnapshot();
	remember(query);
}

void
bifang_change_start_executor(QueryDesc *query, int eflags, ExecutorStart_hook_type next)
{
	bool changes =
		(bifang_plan_writes(query->plannedstmt) || query->plannedstmt->rowMarks != NIL) &&
		!XactReadOnly && (eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0;
	List *relids = changes ? targets_of(query->plannedstmt) : NIL;
	int64 *table_ids;
	bool usable;
	int n;

	if (relids == NIL)
	{
		next(query, eflags);
		return;
	}
	table_ids = palloc((Size) list_length(relids) * sizeof *table_ids);
	n = take_turns(relids, query->snapshot, table_ids, &usable);
	if (usable)
		next(query, eflags);
	else
		start_renewed(query, eflags, next);
	/* The executor's nodes hold the turns from here on. */
	while (n > 0)
		bifang_turn_end_statement(table_ids[--n]);
	pfree(table_ids);
	list_free(relids);
}

/* Has a run for `count` rows returned the query's last row? WITH may go on in ExecutorFinish, and a
 * cursor may scroll back. */
static bool
is_exhausted(const QueryDesc *query, ScanDirection direction, uint64 count)
{
	return query->operation == CMD_SELECT && !query->plannedstmt->hasModifyingCTE &&
		   (query->estate->es_top_eflags & (EXEC_FLAG_REWIND | EXEC_FLAG_BACKWARD)) == 0 &&
		   ScanDirectionIsForward(direction) && (count == 0 || query->estate->es_processed < count);
}

void
bifang_change_run_executor(QueryDesc *query, BIFANG_RUN_PARAMETERS, ExecutorRun_hook_type next)
{
	bool pushed = push_if_renewed(query);

	/* With a limit from SPI, the executor changes only the rows that it returns. */
	if (count > 0 && query->plannedstmt->hasReturning && IsA(query->planstate, ModifyTableState))
		(void) bifang_batch_hand_over((ModifyTableState *) query->planstate, NULL);
	next(query, BIFANG_RUN_ARGUMENTS);
	if (pushed)
		PopActiveSnapshot();
	if (query->plannedstmt->rowMarks != NIL && is_exhausted(query, direction, count))
		bifang_lock_after_last_row(query->estate);
}

void
bifang_change_finish_executor(QueryDesc *query, ExecutorFinish_hook_type next)
{
	bool pushed = push_if_renewed(query);

	next(query);
	if (pushed)
		PopActiveSnapshot();
}
