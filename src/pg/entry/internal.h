/*
 * pg/entry/internal.h: private declarations of the hooks and callbacks that PostgreSQL calls.
 */
#ifndef BIFANG_PG_ENTRY_INTERNAL_H
#define BIFANG_PG_ENTRY_INTERNAL_H

#include "postgres.h"

#include "pg/server/version.h"

/* The hooks and transaction callbacks. Each is installed once, at load. */

/* Installs the planner, executor, utility and other hooks. See hooks.c. */
extern void bifang_install_hooks(void);
/* Registers the callbacks for the ends of transactions. See xact.c. */
extern void bifang_install_transaction_callbacks(void);

/* The wrapper's callbacks for statements that write. See insert.c. */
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
/* Ends a write that bifangBeginForeignModify() or bifangBeginForeignInsert() has begun. */
extern void bifangEndForeignModify(EState *estate, ResultRelInfo *rri);
extern void bifangExecForeignTruncate(List *rels, DropBehavior behavior, bool restart_seqs);
extern void bifangExplainForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri,
									   List *fdw_private, int subplan_index, ExplainState *es);

#endif
