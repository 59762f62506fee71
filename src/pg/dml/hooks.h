/*
 * pg/dml/hooks.h: the planner, executor and transaction hooks of statements that write. Only
 * pg/entry calls these.
 */
#ifndef BIFANG_PG_DML_HOOKS_H
#define BIFANG_PG_DML_HOOKS_H

#include "postgres.h"

#include "executor/executor.h"
#include "nodes/pathnodes.h"

#include "pg/server/version.h"

/*
 * Registers the custom scan that returns a topic's changes that are not ingested yet. Called once,
 * when the library is loaded.
 */
extern void bifang_overlay_init(void);
/* The wrapper's GetForeignRelSize. For a table that a topic feeds with changes, it plans the
 * overlay of the changes that are not ingested yet. */
extern void bifang_overlay_rel_size(PlannerInfo *root, RelOptInfo *rel, Oid relid);
/* Makes a scan of such a table leave out the rows that those changes replace. */
extern void bifang_overlay_begin_scan(ForeignScanState *node);

/*
 * True if the statement needs a batch node (change/batch.h): it has a large UPDATE or DELETE that
 * can work in batches, or one with BEFORE row triggers.
 */
extern bool bifang_batch_needs_nodes(const PlannedStmt *stmt);
/* Returns a copy of the plan with batch nodes added, in the current memory context. */
extern PlannedStmt *bifang_batch_add_nodes(const PlannedStmt *stmt);

/* Locks the tables that the statement changes against compaction, renews its snapshot if rows have
 * moved, and calls `next`. */
extern void
bifang_change_start_executor(QueryDesc *query, int eflags, ExecutorStart_hook_type next);
/*
 * The ExecutorRun and ExecutorFinish hooks. They call `next` under the statement's snapshot, which
 * bifang_change_start_executor may have renewed.
 */
extern void
bifang_change_run_executor(QueryDesc *query, BIFANG_RUN_PARAMETERS, ExecutorRun_hook_type next);
extern void bifang_change_finish_executor(QueryDesc *query, ExecutorFinish_hook_type next);

/* Frees the direct loads that the transaction has left open. */
extern void bifang_loads_free(void);
/* Passes the direct loads of an ending subtransaction to its parent, or frees them if it aborts. */
extern void bifang_loads_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);

#endif
