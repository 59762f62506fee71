/*
 * pg/catalog/changes/row_locks.h: rows of bifang.row_lock, one for each row that FOR UPDATE or FOR
 * SHARE has locked.
 *
 * A lock names a row's position, as bifang.deleted does, and counts while its holder runs. The
 * holder is a subtransaction, so a rollback to a savepoint frees the row, and a prepared
 * transaction keeps it. It deletes the tuple at once: others still find it until the transaction
 * ends, and nobody has to clean up. Only a worker's copies for moved rows outlive their holders,
 * until its next job.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_ROW_LOCKS_H
#define BIFANG_PG_CATALOG_CHANGES_ROW_LOCKS_H

#include "postgres.h"

#include "access/transam.h"
#include "nodes/pg_list.h"

typedef struct BifangRowLock
{
	int64 table_id;
	int64 source; /* the row's ledger or data file, as BifangSource.key */
	int64 row;
	FullTransactionId holder;
	bool exclusive;
} BifangRowLock;

/* A handle of bifang.row_lock and its index, open for one statement. */
typedef struct BifangRowLocks BifangRowLocks;

extern BifangRowLocks *bifang_row_locks_open(void);
extern void bifang_row_locks_close(BifangRowLocks *l);
/* Returns another running transaction whose lock excludes the wanted one, or an invalid id. The
 * caller has latched the row (table/ledger/locks.h) until it has locked or deleted it. */
extern TransactionId bifang_row_locks_blocker(BifangRowLocks *l, const BifangRowLock *wanted);
/* Returns the locks (BifangRowLock *) of other running transactions on rows `low` to `high`. */
extern List *
bifang_row_locks_of_others(BifangRowLocks *l, int64 table_id, int64 source, int64 low, int64 high);
/* Locks the row for the current subtransaction. wanted->holder is ignored. */
extern void bifang_row_locks_take(BifangRowLocks *l, const BifangRowLock *wanted);

/*
 * Returns all locks in force, as BifangRowLock *, for a job that moves rows while no statement runs
 * on the table. Locks that were copied to moved rows are deleted if their holders have ended.
 */
extern List *bifang_row_locks_held(BifangRowLocks *l, int64 table_id);
extern void bifang_row_locks_copy(BifangRowLocks *l, const BifangRowLock *at_new_place);
extern void bifang_row_locks_drop(int64 table_id);

#endif
