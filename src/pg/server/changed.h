/*
 * pg/server/changed.h: how the scheduler of maintenance learns that a table has changed.
 *
 * Each table has a counter in shared memory, which it may share with other tables. A transaction
 * that has written raises the counters of the tables that it has noted, once its changes are
 * visible. A prepared transaction raises them when it is prepared, and keeps the tables' locks.
 */
#ifndef BIFANG_PG_SERVER_CHANGED_H
#define BIFANG_PG_SERVER_CHANGED_H

#include "postgres.h"

/* The counter for the list of tables: which ones the database has, their options, and what they
 * have to tell an outside catalog. */
#define BIFANG_CHANGED_LIST 0
/* The counter by which a database asks for a look at its leases. */
#define BIFANG_CHANGED_LEASES (-1)

/* Notes whether the transaction has written anything, so it follows all writes before a commit. */
extern void bifang_changed_before_commit(void);
/* Tells the scheduler of the noted tables if the transaction was committed or prepared. */
extern void bifang_changed_end(bool kept);
/* Notes that the current transaction may change the table. */
extern void bifang_changed_note(int64 table_id);
/* Raises the counter at once. */
extern void bifang_changed_tell(int64 table_id);
/* Returns the table's counter. Without shared memory, each call returns another number. */
extern uint32 bifang_changed_count(Oid database, int64 table_id);

#endif
