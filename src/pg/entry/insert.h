/*
 * pg/entry/insert.h: the wrapper's callbacks for statements that write.
 */
#ifndef BIFANG_PG_ENTRY_INSERT_H
#define BIFANG_PG_ENTRY_INSERT_H

#include "postgres.h"

#include "foreign/fdwapi.h"

#include "pg/server/version.h"

extern int bifangIsForeignRelUpdatable(Relation rel);
extern List *bifangPlanForeignModify(PlannerInfo *root, ModifyTable *plan, Index result_relation,
									 int subplan_index);
extern void bifangBeginForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri,
									 List *fdw_private, int subplan_index, int eflags);
extern void bifangBeginForeignInsert(ModifyTableState *mtstate, ResultRelInfo *rri);
extern TupleTableSlot *bifangExecForeignInsert(EState *estate, ResultRelInfo *rri,
											   TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern TupleTableSlot *bifangExecForeignUpdate(EState *estate, ResultRelInfo *rri,
											   TupleTableSlot *slot, TupleTableSlot *plan_slot);
/* Also ends what bifangBeginForeignInsert has begun. */
extern void bifangEndForeignModify(EState *estate, ResultRelInfo *rri);
extern void bifangExecForeignTruncate(List *rels, DropBehavior behavior, bool restart_seqs);
extern void bifangExplainForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri,
									   List *fdw_private, int subplan_index, ExplainState *es);

#endif
