/*
 * pg/dml/change/internal.h: what the files of this folder share.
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

/* batch_order.c */
typedef struct BifangRowOrder
{
	/* Columns of the input; the other members are zeroed at first. */
	AttrNumber ctid;
	AttrNumber table; /* invalid if the statement has one table */
	BfScatter scatter;
	Tuplesortstate *sorted; /* the node ends it; NULL: rows come as the input gives them */
	TupleTableSlot *slot;
} BifangRowOrder;

/* The next row, or NULL at the end. */
extern TupleTableSlot *bifang_row_order_next(BifangRowOrder *o, PlanState *input);
/* Is called for each row of a lake table. */
extern void bifang_row_order_watch(BifangRowOrder *o, TupleTableSlot *row);

/* rewrite_conflicts.c */
typedef struct BifangClaimant
{
	int64 table_id;
	int64 seen;			/* the result of bifang_change_seen */
	int64 statement_id; /* 0: the statement only locks rows */
	Snapshot snap;
	bool is_upsert; /* the statement has met other upserts at the key already */
	bool shares;	/* its locks are those of FOR SHARE */
} BifangClaimant;

/* Finds the digests of the rows that others have deleted since the snapshot, or hold locks on, in
 * another state of the table. */
extern void bifang_rewrite_conflicts_find(BfArena *a, const BifangClaimant *c, BfMap *out);
/* Raises if one of the statement's rows is among them. */
extern void bifang_rewrite_conflicts_check(const BfMap *rivals, const BfDigestRecord *own);

/* snapshot.c: adds our tables whose rows the plan node updates or deletes. It may be NULL. */
extern List *
bifang_add_changed_tables(List *relids, const PlannedStmt *statement, const Plan *plan);

/* whole_files.c */

/* Deletes the files that the statement covers. Does nothing for another kind of plan. */
extern void
bifang_delete_whole_files(ModifyTableState *node, ResultRelInfo *rri, BifangRowDeleter *deleter);

#endif
