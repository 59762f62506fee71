/*
 * pg/dml/change/batch_plan.h: decides which statements may delete rows in batches, ahead of the
 * executor, and adds their plan node (batch.h).
 *
 * The node is put in when the statement starts. While it is planned, a partitioned table's row
 * identity has no form yet that a custom node could pass on. A statement whose writing parts are
 * interleaved gets no batches unless they cannot notice each other.
 */
#ifndef BIFANG_PG_DML_CHANGE_BATCH_PLAN_H
#define BIFANG_PG_DML_CHANGE_BATCH_PLAN_H

#include "postgres.h"

#include "nodes/pathnodes.h"
#include "utils/reltrigger.h"

/*
 * True if the plan's private list allows deleting rows ahead of the executor. False if the
 * statement calls a function that could notice that, or if the list is another wrapper's.
 */
extern bool bifang_batch_is_planned(const List *planned);
/*
 * True if writing a row runs a function, in a constraint, a generated column or a trigger, that
 * could notice rows being deleted ahead of the executor. With `with_triggers`, every trigger counts
 * that is not an AFTER trigger. A trigger's WHEN always counts, because even that of an AFTER
 * trigger runs between two rows.
 */
extern bool bifang_table_notices(Oid relid, CmdType operation, bool with_triggers);
/*
 * True if the UPDATE or DELETE fires a BEFORE row trigger, or with `also_after` any row trigger.
 * `t` may be NULL.
 */
extern bool bifang_has_row_triggers(const TriggerDesc *t, CmdType operation, bool also_after);

#endif
