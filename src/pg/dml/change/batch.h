/*
 * pg/dml/change/batch.h: a large DELETE or UPDATE takes its rows in batches, as bitmaps.
 *
 * To take a row is to record its deletion, which locks it. A row must be taken before RETURNING or
 * a trigger reports it. So a node below ModifyTable reads the plan ahead, and the rows are taken
 * before the executor gets them:
 *
 *   plan --rows--> buffer --one by one--> ModifyTable --> change.c
 *                    '--> row_deleter.h, all that come before the first row that somebody else has
 *
 * That row and the next few go the ordinary way, which waits and follows newer versions. Rows are
 * therefore locked in the order in which they come (batch_order.c). A batch is as long as the run
 * of rows without a conflict before it, so small statements have none. A row that a join finds
 * again is dropped here.
 *
 * The executor fires BEFORE row triggers ahead of the wrapper. So a table with such a trigger has
 * no batches, but always has the node, which drops the rows that the statement has changed already.
 */
#ifndef BIFANG_PG_DML_CHANGE_BATCH_H
#define BIFANG_PG_DML_CHANGE_BATCH_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/extensible.h"

#include "pg/dml/change/row_deleter.h"

typedef struct BifangBatch BifangBatch;

/*
 * Methods of the plan node that batches rows. Its custom_private is one int, which is false if the
 * input must not be read ahead.
 */
extern const CustomScanMethods bifang_batch_methods;

/*
 * Enables deleting in batches for one of the statement's target tables. `n_added` counts the new
 * rows of an UPDATE, and is NULL for a DELETE. Returns NULL where there are no batches. The result
 * lives in the executor's memory.
 */
extern BifangBatch *bifang_batch_begin(ModifyTableState *node, Oid relid, BifangRowDeleter *deleter,
									   const int64 *n_added);
/*
 * Makes the batch node skip the rows that the statement has already changed. For a table with
 * BEFORE row triggers.
 */
extern void bifang_batch_drop_changed(ModifyTableState *node, Oid relid, BifangRowDeleter *deleter);
/*
 * A callback that reads the input ahead in place of the batch node, and decides which rows the
 * executor gets.
 */
typedef struct BifangRowSource
{
	TupleTableSlot *(*next)(struct BifangRowSource *source, PlanState *input);
} BifangRowSource;

/*
 * Lets `source` read the statement's input instead of the batch node; NULL disables reading ahead.
 * Returns false if the statement has no batch node that may read ahead.
 */
extern bool bifang_batch_hand_over(ModifyTableState *node, BifangRowSource *source);
/* True if a batch has already deleted the row that the executor received last. */
extern bool bifang_batch_has_taken(const BifangBatch *b);

#endif
