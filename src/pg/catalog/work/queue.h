/*
 * pg/catalog/work/queue.h: rows of bifang.garbage: what is removed once nobody can see what named
 * it.
 */
#ifndef BIFANG_PG_CATALOG_WORK_QUEUE_H
#define BIFANG_PG_CATALOG_WORK_QUEUE_H

#include "postgres.h"

#include "access/transam.h"
#include "datatype/timestamp.h"
#include "nodes/pg_list.h"
#include "storage/itemptr.h"
#include "utils/snapshot.h"

#include "lake/maintain/sweep_time.h"

/* A path that nothing names, with all below it when it is a directory. */
typedef struct BifangGarbage
{
	char *path;
	bool is_dir;
	ItemPointerData row; /* of the queue */
	TimestampTz queued_at;
	const char *reason;
	FullTransactionId xid; /* that queued it */
	int64 table_id;		   /* whose sweep removes it; 0 = nobody's */
	int64 bytes;		   /* 0 = not known */
	int64 *writers;		   /* NULL: it is certain that no transaction is about to name it */
	int n_writers;
} BifangGarbage;

/* Queues a path for removal once the current transaction is older than every snapshot. */
extern void bifang_catalog_queue(const BifangGarbage *g);
/* The same for a path of no table. */
extern void bifang_catalog_insert_garbage(const char *path, bool is_dir, const char *reason);
/* The same for a path whose grace period began earlier. */
extern void bifang_catalog_insert_garbage_since(const char *path, bool is_dir, const char *reason,
												TimestampTz since);
/* The rows with that table_id, as they are now; BifangGarbage *, palloc'd. */
extern List *bifang_catalog_garbage(int64 table_id);
/* The same for the rows whose paths are wanted. The others take no memory. */
extern List *
bifang_catalog_some_garbage(int64 table_id, bool (*is_wanted)(const void *arg, const char *path),
							const void *arg);
/* False: another transaction is at the row, or has deleted it. The path may go once this lock is
 * durable, and with it what queued the path; then its row. */
extern bool bifang_catalog_lock_garbage(const BifangGarbage *g);
/* Leaves the row alone if it cannot be locked, and returns false then. */
extern bool bifang_catalog_delete_garbage(const BifangGarbage *g);
/* Gives the row the table_id that g has now, and g the new row. False as above. */
extern bool bifang_catalog_move_garbage(BifangGarbage *g);
/* Deletes the rows of tables that have left the catalog. */
extern void bifang_catalog_forget_garbage(void);
/* Among the rows with that table_id, by this or another name of the same file. */
extern bool bifang_catalog_is_queued(int64 table_id, const char *path);
/* The size of a table's queued files, as far as it is known. */
extern int64 bifang_garbage_bytes(int64 table_id, Snapshot snap);

/* ---- sweeps ---- */

/* Rows of bifang.sweep: the state in which the worker's garbage removal has left each table. */

/* As of now; palloc'd. False: the table was never swept. */
extern bool bifang_sweep_record_find(int64 table_id, BfSweepRecord *out);
extern void bifang_sweep_record_set(const BfSweepRecord *record);
/* Deletes the rows of tables that have left the catalog. */
extern void bifang_sweep_records_forget(void);

#endif
