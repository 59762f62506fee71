/*
 * pg/dml/change/concurrent_move.h: a job that moves rows into new files while UPDATE and DELETE
 * run. It gives way to them by canceling itself.
 */
#ifndef BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H
#define BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H

#include "postgres.h"

#include "storage/lock.h"

#include "lake/policy/task.h"
#include "pg/dml/change/moves.h"
#include "pg/server/error.h"

/*
 * Begins a job that moves the table's rows, in the current transaction. *setback is the back-off
 * state of the table's last job. It is updated for the next one, and must outlive an error.
 *
 * If `setback` is NULL, a user's session runs the job. It waits for running statements until
 * lock_timeout, and raises 55P03 where a worker would cancel itself.
 */
extern void bifang_concurrent_move_begin(int64 table_id, BfJobSetback *setback);
/*
 * Runs `work` as such a job of a user's session, and finishes it. The transaction is READ COMMITTED
 * and commits right afterwards. `queue_ms_max`, unless 0, limits how long writers queue behind it.
 */
extern void
bifang_concurrent_move_run(int64 table_id, int queue_ms_max, void (*work)(void *arg), void *arg);
/* True if this backend is running a job that moves the table's rows. */
extern bool bifang_concurrent_move_is_on(int64 table_id);
/*
 * Waits for the lock BIFANG_TABLE_MAINTAIN. Cancels the job if another session wants to alter or
 * drop the table, or if the wait takes too long.
 */
extern void bifang_concurrent_move_lock_table(Oid relid);
/*
 * Gives the job a record of moved rows, which the job then owns. If rows move twice, the calls come
 * in that order.
 */
extern void bifang_concurrent_move_add(BifangMoves *moves);
/*
 * Finishes the job by copying concurrent changes to the rows' new positions. Nothing may wait for a
 * store afterwards.
 */
extern void bifang_concurrent_move_finish(void);
/*
 * Ends the job after an error. Returns true if the job has only yielded to another session, which
 * is no failure.
 */
extern bool bifang_concurrent_move_abort(void);

/*
 * Cancels the flush or compaction with an error, in favour of concurrent writers, so that it is
 * tried again later.
 */
extern BIFANG_NORETURN void bifang_give_way(void);
/* Cancels the job if the statement that made the previous job yield is still running. */
extern void bifang_give_way_if_blocked(void);
/*
 * Makes the job cancel itself as soon as another session waits for that lock. NULL ends the watch.
 */
extern void bifang_give_way_to_waiters(const LOCKTAG *lock);

#endif
