/*
 * pg/server/changed.h: how the scheduler of maintenance learns that a table has changed.
 *
 * Each table has a counter in shared memory, which it may share with other tables. A transaction
 * that has written raises the counters of the tables that it has noted, once its changes are
 * visible. A prepared transaction raises them when it is prepared, and keeps the tables' locks.
 *
 * The scheduler reads the counters after each nap. A second counter adds up the bytes that all
 * writers append to the table. Each sixteenth of the size of a flush raises an alarm and wakes the
 * scheduler, which alone knows how much the table had before (lake/policy/roster.h).
 */
#ifndef BIFANG_PG_SERVER_CHANGED_H
#define BIFANG_PG_SERVER_CHANGED_H

#include "postgres.h"

/*
 * Pseudo table id whose counter tracks the list of tables: which tables the database has, their
 * options, and their undelivered changes for an outside catalog.
 */
#define BIFANG_CHANGED_LIST 0
/* Pseudo table id whose counter tracks the database's leases. */
#define BIFANG_CHANGED_LEASES (-1)
/* Pseudo table id whose counter grows whenever a worker finds that the database has leases. */
#define BIFANG_CHANGED_HAS_LEASES (-2)
/* Pseudo table id whose counter grows when garbage of a table was removed from a store. */
#define BIFANG_CHANGED_GARBAGE(table_id) (-2 - (table_id))

/*
 * Records whether the transaction has written anything. Call it before a commit, after all writes.
 */
extern void bifang_changed_before_commit(void);
/*
 * At a transaction's end, increments the change counters of the noted tables. Does so only with
 * `kept`, which means that the transaction was committed or prepared, and only if it has written.
 */
extern void bifang_changed_end(bool kept);
/* Notes that the current transaction may change the table. */
extern void bifang_changed_note(int64 table_id);
/* Increments the table's change counter at once, without waiting for a commit. */
extern void bifang_changed_notify(int64 table_id);
/* Returns the table's change counter. Without shared memory, each call returns another number. */
extern uint32 bifang_changed_count(Oid database, int64 table_id);

/*
 * Counts the bytes that a transaction has appended to the table's log. Call it once the transaction
 * is committed or prepared. It raises no error.
 */
extern void bifang_changed_add_bytes(int64 table_id, int64 bytes);
/* Returns the sum of those bytes, which wraps around. */
extern uint32 bifang_changed_bytes(Oid database, int64 table_id);
/* Returns how often appended bytes have woken the scheduler. */
extern uint32 bifang_changed_alarms(void);

/* Records the scheduler's process id, or 0 when it exits. */
extern void bifang_changed_set_scheduler(int pid);
extern void bifang_changed_wake_scheduler(void);

#endif
