/*
 * pg/dml/change/moves.h: a background worker moves rows into new files while UPDATE and DELETE go
 * on.
 *
 * The worker writes the state of one snapshot, and notes where each row came from. Before it
 * commits, every pending change of a moved row gets a copy that names the row's new place
 * (catalog/changes/changes.h). That includes the changes and row locks of open transactions, so the
 * worker never has to wait for one.
 */
#ifndef BIFANG_PG_DML_CHANGE_MOVES_H
#define BIFANG_PG_DML_CHANGE_MOVES_H

#include "postgres.h"

#include "storage/lock.h"

#include "read/filter/rows.h"
#include "pg/catalog/changes/changes.h"
#include "pg/server/error.h"
#include "lake/policy/task.h"
#include "lake/write/input_rows.h"

/* ---- moves.c: where the rows of a job have gone ---- */

typedef struct BifangMoves BifangMoves;

/* The result lives until bifang_moves_free or the transaction's abort. `seen` is the result of
 * bifang_change_seen for the state that is written. */
extern BifangMoves *bifang_moves_new(int64 table_id, int64 seen, int n_inputs);
extern void bifang_moves_free(BifangMoves *m);
extern void bifang_moves_set_input(BifangMoves *m, int input, BifangSource source);

/* Notes the origin of the next row that is written. */
extern void bifang_moves_add_row(BifangMoves *m, BfInputRow from);
/* Assigns the next `rows` noted rows to a new file. */
extern void bifang_moves_add_file(BifangMoves *m, BifangSource file, int64 rows);
/* Forgets the noted rows that are assigned to no file. */
extern void bifang_moves_take_back(BifangMoves *m);

/* Names the written rows of each input whose deletes have been published since. A DELETE of their
 * whole file does not delete them again. */
extern void bifang_moves_set_gone(BifangMoves *m, const BfRows *by_input);
/* Adds the new positions of some rows of each input to a set for each new file. Rows that were not
 * written are left out. */
extern void bifang_moves_trace(const BifangMoves *m, const BfRows *by_input, BfRows *by_file);

/* Copies the changes that have no copy yet: those of committed transactions, or with `running` all,
 * while no statement may change the table. Returns false if the new files cannot be used: a change
 * has deleted a row of a rewritten file that is in no new one, or large inputs were deleted whole.
 */
extern bool bifang_moves_follow(BifangMoves *m, bool running);

/* ---- concurrent_move.c: the worker's job ---- */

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

/* ---- turn.c: optimize by hand excludes UPDATE and DELETE instead ---- */

/* Waits until nobody changes rows of the table, and keeps it so. The caller has
 * BIFANG_TABLE_MAINTAIN, and may be without it meanwhile. False: its transaction had that before,
 * so that waiting could be a deadlock. */
extern bool bifang_turn_to_move(int64 table_id);
/* Ends that turn early. */
extern void bifang_turn_moved_nothing(int64 table_id);
/* Is one of the changes (BifangChange *) that of a TRUNCATE statement? */
extern bool bifang_has_truncate(const List *changes);

#endif
