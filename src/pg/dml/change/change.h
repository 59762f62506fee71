/*
 * pg/dml/change/change.h: DELETE, UPDATE and TRUNCATE as the executor calls them; see README.md
 * here.
 */
#ifndef BIFANG_PG_DML_CHANGE_CHANGE_H
#define BIFANG_PG_DML_CHANGE_CHANGE_H

#include "postgres.h"

#include "foreign/fdwapi.h"

#include "pg/table/write/modify.h"

extern void bifangAddForeignUpdateTargets(PlannerInfo *root, Index rtindex,
										  RangeTblEntry *target_rte, Relation target_relation);
/* `planned` is from batch_plan.h. It ends, and is explained, as an INSERT (write/modify.h). */
extern void bifang_change_begin(ModifyTableState *mtstate, ResultRelInfo *rri,
								const BifangWriteRules *rules, const List *planned);
extern TupleTableSlot *bifang_change_update(EState *estate, ResultRelInfo *rri,
											TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern TupleTableSlot *bifangExecForeignDelete(EState *estate, ResultRelInfo *rri,
											   TupleTableSlot *slot, TupleTableSlot *plan_slot);
extern void bifang_truncate(List *rels, const BifangWriteRules *rules);

#endif
