/*
 * pg/dml/change/concurrent_move.h: the job that moves rows beside UPDATE and DELETE, and how it
 * gives way.
 */
#ifndef BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H
#define BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H

#include "postgres.h"

#include "storage/lock.h"

#include "lake/policy/task.h"
#include "pg/dml/change/moves.h"
#include "pg/server/error.h"

/* Begins a job in the current transaction. *setback is that of the table's last job. It is updated
 * for the next one, and must outlive an error.
 *
 * With NULL a session runs the job. It waits for running statements until lock_timeout, and raises
 * 55P03 where a worker gives way. */
extern void bifang_concurrent_move_begin(int64 table_id, BfJobSetback *setback);
/* Is a job running on that table in this backend? */
extern bool bifang_concurrent_move_is_on(int64 table_id);
/* Waits for BIFANG_TABLE_MAINTAIN, and gives way to whoever wants to alter or drop the table. */
extern void bifang_concurrent_move_lock_table(Oid relid);
/* Hands the notes over to the job. If rows move twice, the calls come in that order. */
extern void bifang_concurrent_move_add(BifangMoves *moves);
/* The job's last step, which lets the changes follow. Nothing may wait for a store afterwards. */
extern void bifang_concurrent_move_finish(void);
/* Ends the job after an error. Returns true if the job has only given way, which is no failure. */
extern bool bifang_concurrent_move_abort(void);

/* Ends the job with an error, so that it is tried again later. */
extern BIFANG_NORETURN void bifang_give_way(void);
/* Gives way if the statement to which the last job gave way is still running. */
extern void bifang_give_way_if_blocked(void);
/* Makes the job give way as soon as another session waits for that lock. NULL ends the watch. */
extern void bifang_give_way_to_waiters(const LOCKTAG *lock);

#endif
