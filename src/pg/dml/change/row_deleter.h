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
	BifangChange like; /* template for new changes; has table_id and snapshot_id */
	CommandId cid;
	MemoryContext cxt; /* the statement's memory context */
	BifangRowDigester *digester;

	BifangDeleted *deleted; /* access to bifang.deleted; NULL before bifang_deleter_open */
	BifangRowLocks *locks;
	HTAB *of_sources;
	int64 n_written;
	int64 last_ledger; /* the last ledger of the log that got a new row version; 0: none */
	List *written;	   /* BifangChange * of new rows, not in the catalog yet */
} BifangRowDeleter;

/*
 * True if the row can be locked as `wanted` asks, or for an exclusive lock, be deleted. The caller
 * holds the row's latch. On false, *taker is the transaction that has deleted the row since `seen`,
 * or is running and holds a lock.
 */
extern bool bifang_row_is_free(const BifangRowDeleter *t, const BifangRowLock *wanted,
							   Snapshot seen, BifangTaker *taker);
/*
 * True if the row was deleted by this transaction's statement with command id `cid`. Raises if one
 * of its functions or triggers has.
 */
extern bool bifang_taker_is_statement(const BifangTaker *taker, CommandId cid, CmdType operation);
/* Finds the ledger and entry of the new row version that a committed UPDATE has written. */
extern void bifang_taker_successor(const BifangTaker *taker, BifangSuccessors *known,
								   int64 *ledger_id, int64 *entry);

/*
 * Opens the catalog tables of deleted and locked rows. Must be called before the first row is
 * deleted. Later calls do nothing.
 */
extern void bifang_deleter_open(BifangRowDeleter *t);
/*
 * Deletes a row. `ordinal` is the number of its new version, or -1. Returns false, and sets *taker,
 * if the row is already deleted or another transaction has locked it (bifang_row_is_free).
 */
extern bool bifang_deleter_try(BifangRowDeleter *t, BifangSource source, int64 row, int64 ordinal,
							   Snapshot seen, BifangTaker *taker);
/*
 * Locks the row. Returns false, and sets *taker, if the row is already deleted or another
 * transaction holds a conflicting lock. That needs only the members `deleted`, `locks` and
 * `digester`.
 */
extern bool bifang_deleter_lock(BifangRowDeleter *t, const BifangRowLock *wanted, Snapshot seen,
								BifangTaker *taker);

/* Value for `ordinal` of bifang_deleter_try_all: each row carries its own ordinal. */
#define BIFANG_AS_LISTED (-2)
/*
 * Values for a row's ordinal under BIFANG_AS_LISTED that leave the row undeleted. ONLY_LOCK locks
 * it, ONLY_LOOK checks it but ignores locks, and ONLY_TEST finds out whether it could be locked.
 */
#define BIFANG_ONLY_LOCK (-3)
#define BIFANG_ONLY_LOOK (-4)
#define BIFANG_ONLY_TEST (-5)

typedef BfRowToDelete BifangRowToDelete;

/*
 * Deletes the rows before the first that another transaction has deleted or locked, and returns
 * their number. Rows that this transaction has deleted already are left alone. Successors are
 * numbered from `ordinal` on, unless that is -1. Leaves garbage in the current context.
 */
extern int bifang_deleter_try_all(BifangRowDeleter *t, BifangRowToDelete *rows, int n,
								  int64 ordinal, Snapshot seen);
/*
 * Deletes a whole file. Returns false if a transaction has deleted or locked a row of it since
 * `seen`. `is_read`: the statement's scan is going to return its rows all the same.
 */
extern bool bifang_deleter_try_file(BifangRowDeleter *t, BifangSource file, int64 record_count,
									bool is_read, Snapshot seen);
/*
 * Notes where the statement's next n new rows were written, as BifangChanger.written reports it.
 * `replaces` says which of them replace an old row; NULL: all do. Nothing is stored yet, because a
 * catalog row would be lost with a subtransaction that is not the statement's.
 */
extern void bifang_deleter_note(BifangRowDeleter *t, int64 ledger_id, int64 first,
								const int32 *order, int32 n, const bool *replaces);
/*
 * Stores the noted positions of the statement's new row versions in the catalog. Call it in the
 * statement's own subtransaction.
 */
extern void bifang_deleter_record(BifangRowDeleter *t);
extern void bifang_deleter_end(BifangRowDeleter *t);

#endif
