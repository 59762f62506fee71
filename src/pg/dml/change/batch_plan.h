/*
 * pg/dml/change/batch_plan.h: which statements may take their rows early, and their node (batch.h).
 *
 * The node is put in when the statement starts. While it is planned, a partitioned table's row
 * identity has no form yet that a custom node could pass on. A statement whose writing parts take
 * turns gets no batches unless they cannot notice each other.
 */
#ifndef BIFANG_PG_DML_CHANGE_BATCH_PLAN_H
#define BIFANG_PG_DML_CHANGE_BATCH_PLAN_H

#include "postgres.h"

#include "nodes/pathnodes.h"
#include "utils/reltrigger.h"

/* May the statement delete rows early? Not if it calls a function that could notice that, or if the
 * list is another wrapper's. */
extern bool bifang_batch_is_planned(const List *planned);
/* Does writing a row of the table run such a function, in a constraint or a trigger? A trigger's
 * WHEN always counts, because even that of an AFTER trigger runs between two rows. */
extern bool bifang_table_notices(Oid relid, CmdType operation, bool with_triggers);
/* Does the UPDATE or DELETE fire a BEFORE row trigger, or any row trigger? `t` may be NULL. */
extern bool bifang_has_row_triggers(const TriggerDesc *t, CmdType operation, bool also_after);

#endif
