/*
 * pg/dml/change/concurrent_move.h: a background worker moves rows beside UPDATE and DELETE.
 *
 * The job does all its reading and writing without the turn (turn.h). Just before COMMIT it needs a
 * moment in which no statement changes the table, to let the latest changes follow their rows
 * (moves.h). Open transactions are not in its way, unless they have one snapshot for all
 * statements.
 *
 * Statements wait behind whoever queues for that moment. So the job first watches the running ones
 * end, which shows how long they take, and then queues for about that long. If one does not end,
 * the job gives way. It is not tried again before that statement has ended, and has twice the
 * patience then. So statements of any length delay a job, but never starve it.
 */
#ifndef BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H
#define BIFANG_PG_DML_CHANGE_CONCURRENT_MOVE_H

#include "postgres.h"

#include "storage/lock.h"

#include "pg/dml/change/moves.h"
#include "pg/server/error.h"

/* What a table's next job has to know of one that gave way. All zeros: none did. */
typedef struct BifangSetback
{
	uint64 statement;  /* as bifang_rows_holders tells it; 0 = no single one was in the way */
	int64 patience_ms; /* of the next job */
} BifangSetback;

/* The worker sets it before a job, and keeps what it finds there afterwards. */
extern BifangSetback bifang_concurrent_move_setback;

/* Begins such a job in the current transaction. */
extern void bifang_concurrent_move_begin(int64 table_id);
/* The job's last step: nothing may wait for a store afterwards. */
extern void bifang_concurrent_move_finish(void);
/* After an error. True: that only says that the job gave way, which is no failure. */
extern bool bifang_concurrent_move_abort(void);

/* The rest is for commit and optimize. */

extern bool bifang_concurrent_move_is_on(int64 table_id);
/* Gives way at once if the statement to which the last job gave way is still running. */
extern void bifang_give_way_if_blocked(void);
/* Ends the job, which is tried again later. */
extern BIFANG_NORETURN void bifang_give_way(void);
/* Waits for BIFANG_TABLE_MAINTAIN. Gives way to whoever wants to alter or drop the table. */
extern void bifang_concurrent_move_lock_table(Oid relid);
/* The job owns them from here on. Rows that moved twice are told in that order. */
extern void bifang_concurrent_move_add(BifangMoves *moves);

/* Makes the job give way as soon as another session waits for that lock; NULL ends this. */
extern void bifang_give_way_to_waiters(const LOCKTAG *lock);

#endif
