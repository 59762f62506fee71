/*
 * pg/table/ledger/locks.h: locks of lake tables and of ledgers, visible in pg_locks as advisory
 * locks with objsubid 0xBF01 (ledger), 0xBF02 (table), 0xBF03 (uuid), 0xBF04 (background workers);
 * a smallint there: -16639 and so on.
 *
 * A table is locked as an ordinary one would be, to the end of the transaction:
 *
 *   BIFANG_TABLE_WRITE     by writers, all at the same time
 *   BIFANG_TABLE_MAINTAIN  by commit, roll and offload: one at a time, beside writers
 *   BIFANG_TABLE_DROP      by who drops it: alone
 *
 * A ledger is locked by its writer to the end of the transaction. Whoever else changes its row
 * locks it until that is done: from then on the row itself shows that a transaction is at it
 * (bifang_catalog_ledger_versions), so that work on a thousand ledgers does not hold as many locks.
 *
 * Order: the foreign table, the lake table for writing, its ledgers, the lake table for the rest.
 * A writer does not wait for a ledger but takes another one. Who waits for writers (roll) has
 * nothing but reservations of ledgers meanwhile, which keep new writers from them and nobody else
 * from anything. Under MAINTAIN or DROP nobody waits for a writer's ledger.
 */
#ifndef BIFANG_PG_TABLE_LEDGER_LOCKS_H
#define BIFANG_PG_TABLE_LEDGER_LOCKS_H

#include "postgres.h"

/* What commit, roll and offload have of the foreign table: neither writers nor triggers that are
 * made are in their way, but who alters or drops it is, and who waits for that. */
#define BIFANG_WORK_LOCK RowShareLock

typedef enum BifangTableLock
{
	BIFANG_TABLE_WRITE,
	BIFANG_TABLE_MAINTAIN,
	BIFANG_TABLE_DROP
} BifangTableLock;

/* Waits. False: the transaction had it already. */
extern bool bifang_lock_table(int64 table_id, BifangTableLock mode);
/* Does not wait; false: somebody has it. */
extern bool bifang_try_lock_table(int64 table_id, BifangTableLock mode);
/* When nothing was changed under it. */
extern void bifang_unlock_table(int64 table_id, BifangTableLock mode);

/* Does another session wait for BIFANG_TABLE_MAINTAIN, which this one holds? */
extern bool bifang_table_has_waiters(int64 table_id);

/* Who writes files of the table without BIFANG_TABLE_MAINTAIN takes this first, and keeps it to the
 * end of the transaction (0xBF16). It excludes nobody. Garbage removal takes no unreferenced file
 * for garbage while somebody has it. */
extern void bifang_lock_staging(int64 table_id);

/* Transactions, as numbers that name them until they end. */
typedef struct BifangWriters
{
	int n;
	int64 *ids;
	bool has_unknown; /* one was prepared before a restart, and had another number then */
} BifangWriters;
/* Those that may have written files which the table does not reference yet: they stage, or maintain
 * it in another session. Takes no lock; palloc'd. */
extern BifangWriters bifang_table_file_writers(int64 table_id);

/* Is another transaction, prepared or not, writing, changing or maintaining the table? */
extern bool bifang_table_is_in_use(int64 table_id);

/* Does somebody wait to alter or drop the foreign table or the lake table? Then no work is done on
 * it before. */
extern bool bifang_table_is_wanted_alone(Oid relid, int64 table_id);

/* Rows are deleted by their places, so nobody may move them meanwhile (objsubid 0xBF10). Any number
 * of transactions do the one, or the other, each to its end. Before BIFANG_TABLE_MAINTAIN.
 *
 * The second pair (0xBF13) lets a worker proceed beside open transactions: an UPDATE or DELETE
 * holds STATEMENT while it runs, and the holder of MOVE_UNCHANGED lets their pending changes follow
 * the rows that it moves. */
typedef enum BifangRowsLock
{
	BIFANG_ROWS_CHANGE,
	BIFANG_ROWS_MOVE,
	BIFANG_ROWS_STATEMENT,
	BIFANG_ROWS_MOVE_UNCHANGED
} BifangRowsLock;
extern bool bifang_lock_rows(int64 table_id, BifangRowsLock mode, bool wait);
extern void bifang_unlock_rows(int64 table_id, BifangRowsLock mode);
/* The other transactions whose locks conflict with the mode, as numbers above 0; palloc'd. */
extern uint64 *bifang_rows_holders(int64 table_id, BifangRowsLock mode, int *n);
/* Waits until those transactions have ended. It does not queue for the lock, so it holds up no
 * other. */
extern void bifang_outlast_rows_holders(int64 table_id, BifangRowsLock mode);
/* A lane of changes (0xBF11; catalog/changes/changes.h). False: somebody else has it. */
extern bool bifang_claim_lane(int64 table_id, int64 lane);
extern void bifang_release_lane(int64 table_id, int64 lane);
/* From seeing that a row is free until it is taken (0xBF12). */
extern void bifang_latch_row(int64 table_id, int64 source, int64 row);
extern void bifang_unlatch_row(int64 table_id, int64 source, int64 row);
/* The same for a batch of rows or a file (0xBF20). */
extern void bifang_latch_all_rows(int64 table_id);
extern void bifang_unlatch_all_rows(int64 table_id);
/* From searching a primary key until its entry is made (0xBF14). `group` is the hash of its group.
 */
extern void bifang_latch_key(int64 table_id, uint32 group, uint32 hash);
extern void bifang_unlatch_key(int64 table_id, uint32 group, uint32 hash);
/* The same for all keys of a group, and of some other groups (0xBF21). */
extern bool bifang_latch_key_group(int64 table_id, uint32 group, bool wait);
extern void bifang_unlatch_key_group(int64 table_id, uint32 group);
/* Waits until the searches that are under way have made their entries. */
extern void bifang_await_key_latches(int64 table_id);
/* While a large upsert claims its keys, so that two of them do not both give way (0xBF22). */
extern void bifang_latch_key_set(int64 table_id, bool take);
/* For a transaction that builds the index of a primary key, or merges its runs (0xBF15). */
extern bool bifang_lock_key_index(int64 table_id, bool wait);
extern void bifang_unlock_key_index(int64 table_id);

/* For the transaction that moves the offsets of the table's feeds (0xBF17). After
 * BIFANG_TABLE_MAINTAIN. */
extern bool bifang_lock_feeds(int64 table_id, bool wait);
/* The process that follows the feeds of a foreign server holds this for its life (0xBF18). */
extern bool bifang_claim_feed_follower(Oid serverid);
extern bool bifang_has_feed_follower(Oid serverid);

/* Against two that register one table at once. */
extern void bifang_lock_uuid(const char *uuid);

/* From reading the marks of left-over tables until they name their heir, in all databases (0xBF05).
 */
extern void bifang_recovery_begin(void);
extern void bifang_recovery_end(void);

/* Around taking a number for a ledger and making its row (objsubid 0xBF08). After a moment at which
 * nobody is in between, all numbers that were given before have their rows, or never will. */
extern void bifang_numbering_begin(int64 table_id);
extern void bifang_numbering_end(int64 table_id);
extern bool bifang_numbering_is_idle(int64 table_id);

/* To write it: false when somebody has it, or keeps new writers away. */
extern bool bifang_claim_ledger(int64 ledger_id);
/* To change its row or to look at its files. */
extern bool bifang_lock_ledger(int64 ledger_id, bool wait);
extern void bifang_unlock_ledger(int64 ledger_id);
/* It gets no new writer (0xBF06). */
extern void bifang_reserve_ledger(int64 ledger_id);
extern void bifang_release_ledger(int64 ledger_id);

/* The launcher holds this lock while it can run jobs. False: somebody else has it. */
extern bool bifang_claim_worker(void);
extern void bifang_release_worker(void);
/* Does a launcher run the jobs of this database? */
extern bool bifang_maintenance_runs(void);

/* Does this backend hold it? */
extern bool bifang_ledger_is_locked(int64 ledger_id);
extern bool bifang_table_is_locked(int64 table_id, BifangTableLock mode);
extern bool bifang_rows_are_locked(int64 table_id, BifangRowsLock mode);

#endif
