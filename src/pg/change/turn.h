/*
 * pg/change/turn.h: those who change rows and those who move them take turns.
 */
#ifndef BIFANG_PG_CHANGE_TURN_H
#define BIFANG_PG_CHANGE_TURN_H

#include "postgres.h"

#include "pg/write/table.h"

struct EState;

/* Waits until nobody moves rows of the table, and keeps it so. If they are not where the snapshot
 * shows them any more, one of a statement that has read nothing yet becomes one of now; for that of
 * a transaction, or one that may have been read under, it is 40001. */
extern void bifang_turn_to_change(const BifangTable *t, const struct EState *estate);
/* A lane (catalog/changes.h) for the rest of the transaction. */
extern int64 bifang_turn_lane(int64 table_id);
/* Waits until nobody changes rows of the table, and keeps it so. The caller has
 * BIFANG_TABLE_MAINTAIN, and may be without it meanwhile. False: its transaction had that before,
 * so that waiting could be a deadlock. */
extern bool bifang_turn_to_move(int64 table_id);

#endif
