/*
 * pg/dml/change/turn.h: those who change rows and those who move them take turns.
 */
#ifndef BIFANG_PG_DML_CHANGE_TURN_H
#define BIFANG_PG_DML_CHANGE_TURN_H

#include "postgres.h"

#include "pg/table/table.h"

/* Waits until nobody moves rows of the table, and keeps it so until bifang_turn_end_statement.
 * False: the rows are not where the snapshot shows them any more (snapshot.c). */
extern bool bifang_turn_to_change(const BifangOptions *o, int64 table_id, Snapshot snap);
/* Holds the turn once more, for the executor's node. Where the statement has not got its turn yet,
 * takes it, and raises 40001 if the rows have moved. */
extern void bifang_turn_begin_statement(const BifangOptions *o, int64 table_id, Snapshot snap);
/* Once for each call of the two above. Until the transaction ends, only a worker moves the
 * changed or locked rows (moves.h). */
extern void bifang_turn_end_statement(int64 table_id);
/* The turn of a statement that looks at the newest state, whatever its snapshot shows. Unless it
 * has `changed` rows, the turn ends with the statement. */
extern void bifang_turn_to_look(const BifangOptions *o, int64 table_id);
extern void bifang_turn_end_look(int64 table_id, bool changed);
/* A lane (catalog/changes/changes.h) for the rest of the transaction. */
extern int64 bifang_turn_lane(int64 table_id);

/* ---- optimize by hand excludes UPDATE and DELETE ---- */

/* The longest time for which a session's maintenance lets writers queue behind its own wait. */
extern int bifang_turn_brief_ms(void);
/* Takes BIFANG_ROWS_MOVE. Other writers go on while it waits for a long or idle transaction. */
extern void bifang_turn_exclude_writers(int64 table_id);
/* Waits until nobody changes rows of the table, and keeps it so. The caller has
 * BIFANG_TABLE_MAINTAIN, and may be without it meanwhile. False: its transaction had that before,
 * so that waiting could be a deadlock. */
extern bool bifang_turn_to_move(int64 table_id);
/* Ends that turn early. */
extern void bifang_turn_moved_nothing(int64 table_id);
/* Is one of the changes (BifangChange *) that of a TRUNCATE statement? */
extern bool bifang_has_truncate(const List *changes);

#endif
