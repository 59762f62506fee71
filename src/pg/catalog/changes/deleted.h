/*
 * pg/catalog/changes/deleted.h: rows of bifang.deleted: which rows a change (changes.h) took.
 *
 * It is to a row of the lake what xmax is to one of a heap: its lock while the transaction runs,
 * its end for whoever sees that committed, and nothing after a rollback. A record takes
 *
 *   row_number >= 0   that row
 *   -1                the whole data file
 *   -2 - n            the rows that its bitmap has of the n-th stretch of BF_DELETE_RANGE_ROWS
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_DELETED_H
#define BIFANG_PG_CATALOG_CHANGES_DELETED_H

#include "postgres.h"

#include "read/delete/delete_bitmap.h"
#include "read/filter/rows.h"
#include "pg/catalog/changes/changes.h"

typedef void (*BifangDeletedVisit)(void *arg, int64 row, int64 ordinal);

/* The table and its indexes, open for one statement. */
typedef struct BifangDeleted BifangDeleted;

/* Who has taken a row. */
typedef struct BifangTaker
{
	TransactionId running; /* another transaction that has not ended; else invalid */
	bool own;			   /* this transaction ... */
	CommandId cid;		   /* ... in that command */
	BifangChange change;   /* table, lane and id alone */
	int64 ordinal;		   /* -1 = nothing took its place */
} BifangTaker;

typedef enum BifangRowFate
{
	BIFANG_ROW_THERE,
	BIFANG_ROW_GONE,
	BIFANG_ROW_OWN /* gone, and this transaction has taken it */
} BifangRowFate;

extern BifangDeleted *bifang_deleted_open(void);
extern BifangDeleted *bifang_deleted_open_to_read(void);
extern void bifang_deleted_close(BifangDeleted *d);
/* Has anybody taken a row that `seen` shows? What the snapshot knows to have taken it does not
 * count: another engine has rolled that back. Nobody else may take it between this call and the
 * next. */
extern bool bifang_deleted_find(BifangDeleted *d, int64 table_id, int64 source, int64 row,
								Snapshot seen, BifangTaker *out);
/* The same for rows `low` to `high` of one stretch. A row may be told of more than once. */
typedef void (*BifangDeletedFound)(void *arg, int64 row, const BifangTaker *taker);
extern void bifang_deleted_find_all(BifangDeleted *d, int64 table_id, int64 source, int64 low,
									int64 high, Snapshot seen, BifangDeletedFound found, void *arg);
/* The same for any row of a source. */
extern bool bifang_deleted_find_any(BifangDeleted *d, int64 table_id, int64 source, Snapshot seen);
/* Of a row that the lake has under the snapshot: does a change that is pending there take it? With
 * `running`, so does any later one, and *running may become a transaction to wait for. */
extern BifangRowFate bifang_deleted_fate(BifangDeleted *d, int64 table_id, int64 source, int64 row,
										 Snapshot snap, TransactionId *running);
/* The rows ascend. */
extern void bifang_deleted_insert(BifangDeleted *d, const BifangChange *c,
								  const BfRowAndSuccessor *rows, int n, CommandId cid);
extern void bifang_deleted_insert_file(BifangDeleted *d, const BifangChange *c, CommandId cid);

/* Here and below, a change that takes a whole file has no rows. */
extern void bifang_deleted_visit(BifangDeleted *d, int64 change_id, Snapshot snap,
								 BifangDeletedVisit visit, void *arg);
/* Adds the rows that changes of that kind have taken; of kind 0: that any has taken. */
extern void bifang_deleted_rows(const List *changes, char kind, Snapshot snap, BfRows *out);
/* The same of changes by their ids. */
extern void bifang_deleted_rows_of_ids(const int64 *ids, int64 n, Snapshot snap, BfRows *out);
/* How many those are, counted up to `most`. */
extern int64 bifang_deleted_count(const List *changes, int64 most, Snapshot snap);

/* Changes go, with their rows: those published before that sequence number, once every snapshot
 * knows that; all. */
extern void bifang_deleted_forget(int64 table_id, int64 before);
extern void bifang_deleted_drop(int64 table_id);
/* The same for the copies of changes that were rolled back. */
extern void bifang_deleted_forget_void(int64 table_id);

#endif
