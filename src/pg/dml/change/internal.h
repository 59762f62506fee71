/*
 * pg/dml/change/internal.h: declarations shared by the files that implement UPDATE and DELETE.
 */
#ifndef BIFANG_PG_DML_CHANGE_INTERNAL_H
#define BIFANG_PG_DML_CHANGE_INTERNAL_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "utils/snapshot.h"
#include "utils/tuplesort.h"

#include "base/map.h"
#include "read/delete/scatter.h"
#include "read/row_digest/record.h"
#include "pg/dml/change/row_deleter.h"

/*
 * Sorts the input of a large UPDATE or DELETE by row position, once it proves scattered. See
 * batch_order.c.
 */
typedef struct BifangRowOrder
{
	/* The input's ctid column. The caller sets this and `table`, and zeroes the other members. */
	AttrNumber ctid;
	AttrNumber table; /* the input's tableoid column; invalid if the statement has one table */
	BfScatter scatter;
	/*
	 * Sort of the remaining input, which the plan node ends; NULL: rows come as the input gives
	 * them.
	 */
	Tuplesortstate *sorted;
	TupleTableSlot *slot;
} BifangRowOrder;

/* Returns the next input row, from the sort if one was begun, or NULL at the end. */
extern TupleTableSlot *bifang_row_order_next(BifangRowOrder *o, PlanState *input);
/* Records a row's position, to detect scattered input. Called for each row of a lake table. */
extern void bifang_row_order_watch(BifangRowOrder *o, TupleTableSlot *row);

/*
 * A statement that changes or locks rows, as the conflict check needs it. See rewrite_conflicts.c.
 */
typedef struct BifangClaimant
{
	int64 table_id;
	/* The outside catalog's sequence number that the statement saw (bifang_change_seen). */
	int64 seen;
	int64 statement_id; /* id of the statement's changes; 0: the statement only locks rows */
	Snapshot snap;
	/* The statement is an upsert, which the key index has already checked against other upserts. */
	bool is_upsert;
	bool shares; /* the statement takes FOR SHARE locks */
} BifangClaimant;

/*
 * Finds the digests of the rows that other transactions have deleted since the snapshot, or hold
 * locks on, in another state of the table.
 */
extern void bifang_rewrite_conflicts_find(BfArena *a, const BifangClaimant *c, BfMap *out);
/*
 * Raises a serialization failure if one of the statement's rows is in `rivals`, the digests of the
 * rows that other transactions have deleted or locked.
 */
extern void bifang_rewrite_conflicts_check(const BfMap *rivals, const BfDigestRecord *own);

/*
 * Adds our tables whose rows the plan node updates or deletes. `plan` may be NULL. See snapshot.c.
 */
extern List *
bifang_add_changed_tables(List *relids, const PlannedStmt *statement, const Plan *plan);

/*
 * Lets a DELETE drop whole data files whose rows all match its conditions. Does nothing if the plan
 * is not a suitable scan, if the DELETE is a top-level one with RETURNING, or if
 * bifang.enable_file_deletes is off. See whole_files.c.
 */
extern void
bifang_delete_whole_files(ModifyTableState *node, ResultRelInfo *rri, BifangRowDeleter *deleter);

#endif
