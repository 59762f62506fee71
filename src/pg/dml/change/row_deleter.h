/*
 * pg/dml/change/row_deleter.h: the rows that one statement deletes or replaces, as changes in the
 * catalog.
 *
 * DELETE and UPDATE take the rows that their scan finds, and an upsert those that the index of the
 * primary key finds. A statement numbers its new rows from 0. A row that is replaced notes the
 * number of its successor, so that a concurrent UPDATE can follow it.
 */
#ifndef BIFANG_PG_DML_CHANGE_ROW_DELETER_H
#define BIFANG_PG_DML_CHANGE_ROW_DELETER_H

#include "postgres.h"

#include "utils/hsearch.h"

#include "pg/catalog/changes/changes.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/changes/row_locks.h"
#include "pg/dml/change/row_digests.h"

typedef struct BifangRowDeleter
{
	/* The statement sets the members up to `digester`, and zeroes the others. */
	BifangChange like; /* table_id and snapshot_id */
	CommandId cid;
	MemoryContext cxt; /* the statement's */
	BifangRowDigester *digester;

	BifangDeleted *deleted; /* NULL before bifang_deleter_open */
	BifangRowLocks *locks;
	HTAB *of_sources;
	int64 n_written;
	int64 last_ledger; /* the last ledger of the log that got a successor; 0: none */
	List *written;	   /* BifangChange * of new rows, not in the catalog yet */
} BifangRowDeleter;

/* May the latched row be locked so, or for an exclusive lock, be deleted? If not, *taker has
 * deleted it since `seen`, or is running and holds a lock. */
extern bool bifang_row_is_free(const BifangRowDeleter *t, const BifangRowLock *wanted,
							   Snapshot seen, BifangTaker *taker);
/* Has the statement with that id taken the row? Raises if one of its functions or triggers has. */
extern bool bifang_taker_is_statement(const BifangTaker *taker, CommandId cid, CmdType operation);
/* The place of the row that a committed UPDATE has made. */
extern void bifang_taker_successor(const BifangTaker *taker, BifangSuccessors *known,
								   int64 *ledger_id, int64 *entry);

/* Must be called before the first row is deleted. Later calls do nothing. */
extern void bifang_deleter_open(BifangRowDeleter *t);
/* Deletes a row. `ordinal` is the number of its successor, or -1. Returns false where
 * bifang_row_is_free does. */
extern bool bifang_deleter_try(BifangRowDeleter *t, BifangSource source, int64 row, int64 ordinal,
							   Snapshot seen, BifangTaker *taker);
/* Locks the row if it is free. That needs only the members `deleted`, `locks` and `digester`. */
extern bool bifang_deleter_lock(BifangRowDeleter *t, const BifangRowLock *wanted, Snapshot seen,
								BifangTaker *taker);

/* In place of a batch's first ordinal: each row has its own. */
#define BIFANG_AS_LISTED (-2)
/* In place of such a row's ordinal: the row stays. The first locks it, the second ignores locks,
 * and the third only finds out whether the row could be locked. */
#define BIFANG_ONLY_LOCK (-3)
#define BIFANG_ONLY_LOOK (-4)
#define BIFANG_ONLY_TEST (-5)

typedef BfRowToDelete BifangRowToDelete;

/* Deletes the rows before the first one that another transaction has, and returns their number.
 * Rows that this transaction has deleted already are left alone. Successors are numbered from
 * `ordinal` on, unless that is -1. Leaves garbage in the current context. */
extern int bifang_deleter_try_all(BifangRowDeleter *t, BifangRowToDelete *rows, int n,
								  int64 ordinal, Snapshot seen);
/* Deletes a whole file. Returns false if somebody has deleted or locked a row of it since `seen`.
 * `is_read`: the statement's scan is going to return its rows all the same. */
extern bool bifang_deleter_try_file(BifangRowDeleter *t, BifangSource file, int64 record_count,
									bool is_read, Snapshot seen);
/* Notes where the statement's next n new rows were written, as BifangChanger.written reports it.
 * `replaces` says which of them are successors; NULL: all are. Nothing is stored yet, because a
 * catalog row would be lost with a subtransaction that is not the statement's. */
extern void bifang_deleter_note(BifangRowDeleter *t, int64 ledger_id, int64 first,
								const int32 *order, int32 n, const bool *replaces);
/* Stores the noted places, in the statement's own subtransaction. */
extern void bifang_deleter_record(BifangRowDeleter *t);
extern void bifang_deleter_end(BifangRowDeleter *t);

#endif
