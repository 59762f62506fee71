/*
 * pg/dml/change/statements.h: DELETE, UPDATE, TRUNCATE and row locks as the executor calls them;
 * see README.md here.
 */
#ifndef BIFANG_PG_DML_CHANGE_STATEMENTS_H
#define BIFANG_PG_DML_CHANGE_STATEMENTS_H

#include "postgres.h"

#include "pg/table/write/modify.h"

extern void bifangAddForeignUpdateTargets(PlannerInfo *root, Index rtindex,
										  RangeTblEntry *target_rte, Relation target_relation);
/* If one foreign table of a DELETE has a whole row, the executor demands it of each. This asks it
 * of those that the planner knows and has not sized yet. */
extern void bifang_change_share_whole_row(PlannerInfo *root);
/* batch_plan.c: the plan's private list for a table of an UPDATE, a DELETE or an upsert. */
extern List *bifang_batch_plan(PlannerInfo *root, Oid relid);
/* `planned` is that list. The statement ends, and is explained, as an INSERT (write/modify.h). */
extern void bifang_change_begin(ModifyTableState *mtstate, ResultRelInfo *rri,
								const BifangWriteRules *rules, const List *planned);
/* Marks the changes of the table's next statement as its retention's. InvalidOid takes that back.
 */
extern void bifang_change_expect_retention(Oid relid);
/* Raises if the statement updates a metadata column. */
extern void bifang_change_check_targets(ResultRelInfo *rri, EState *estate);
/* Raises if the statement reads an earlier state of the table. */
extern void bifang_change_check_present(ResultRelInfo *rri, const BifangTable *t);
/* Computes the stored generated columns of a new row. */
extern void
bifang_change_generate(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot, CmdType operation);
/* Raises if the new version of a row breaks a policy or a constraint. */
extern void bifang_change_check_version(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot);
extern TupleTableSlot *bifang_change_update(EState *estate, ResultRelInfo *rri,
											TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern TupleTableSlot *bifangExecForeignDelete(EState *estate, ResultRelInfo *rri,
											   TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern void bifang_truncate(List *rels, const BifangWriteRules *rules);

/* lock.c: SELECT ... FOR UPDATE, FOR SHARE and their relatives. */
extern RowMarkType bifangGetForeignRowMarkType(RangeTblEntry *rte, LockClauseStrength strength);
/* Is called for every scan that runs. Returns whether its rows get locked, and warns if they should
 * be but cannot. */
extern bool bifang_lock_begin(ForeignScanState *node);
extern void bifang_lock_end(ForeignScanState *node);
extern void bifangRefetchForeignRow(EState *estate, ExecRowMark *mark, Datum ctid,
									TupleTableSlot *slot, bool *updated);
extern bool bifangRecheckForeignScan(ForeignScanState *node, TupleTableSlot *slot);

#endif
