/*
 * pg/change/yield.h: a background worker's optimize, which holds up an UPDATE or DELETE for less
 * than a second.
 *
 * Getting the turn. The worker queues briefly for the transactions that change rows. If one stays
 * open, the worker excludes running statements alone, and leaves the files and ledgers that have
 * pending changes where they are. So one long transaction does not keep other rows out of Parquet.
 *
 * Keeping it. A statement that has to wait says so in a shared counter. A timer of the worker looks
 * at that counter, and cancels the job before the statement has waited for a second.
 *
 * Long jobs. A job that was cancelled can run `optimistic`: it writes its files without the turn,
 * takes the turn only to commit, and gives way if one of its inputs was changed meanwhile.
 *
 * Primary keys. Steady upserts change every ledger and file, so a job that gives way would never
 * end. Such a table's flush keeps the turn once it has it, and so does a job that has given way too
 * often.
 */
#ifndef BIFANG_PG_CHANGE_YIELD_H
#define BIFANG_PG_CHANGE_YIELD_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/server/error.h"

/* For a statement that is about to wait for whoever moves the table's rows. */
extern void bifang_yield_ask(int64 table_id);

/* Begins such a job in the current transaction. False: statements are in the way, try later. */
extern bool bifang_yield_begin(int64 table_id, bool optimistic);
/* After that, for a job that has given way several times. */
extern void bifang_yield_starved(void);
/* Before COMMIT, and after an error. Does nothing where no job has begun. */
extern void bifang_yield_end(void);
/* Was the error of the last job only that it gave way? */
extern bool bifang_yield_gave_way(void);

/* The rest is for optimize. */

extern bool bifang_yield_is_on(int64 table_id);
/* For a table with a primary key: if `needed`, or if the job is starved, takes the turn and stops
 * giving way to statements. Does nothing outside of such a job. */
extern void bifang_yield_insist(int64 table_id, bool needed);
/* The files and ledgers that must stay in place: BifangTouched * (pg/scan/read/taken.h), also of
 * transactions that are still open. NIL outside of such a job. */
extern List *bifang_yield_pinned(int64 table_id);
/* Before the pointer moves: takes the turn if the job does not have it yet. */
extern void bifang_yield_before_commit(int64 table_id);
/* Ends the job with an error that the worker does not count as a failure. */
extern void bifang_yield_give_way(void) BIFANG_NORETURN;

#endif
