/*
 * pg/dml/keys/unique.h: keeps the primary key unique while a statement adds rows.
 *
 * Before a row is added, its key is searched under a short lock of that key:
 *
 *   a running transaction inserts or deletes a row of it    wait for that one, search again
 *   no row has it                                           make its entry
 *   a row has it                                            raise 23505, or skip the new row, or
 *                                                           take the old one and make the entry
 *
 * DO UPDATE reads the old row first, and searches again if somebody has taken that row meanwhile.
 *
 * The search sees the table's newest state at every isolation level, as a unique B-tree does.
 */
#ifndef BIFANG_PG_DML_KEYS_UNIQUE_H
#define BIFANG_PG_DML_KEYS_UNIQUE_H

#include "postgres.h"

#include "pg/table/write/modify.h"

/* Deletes the row that has the slot's key. False: there is none. */
extern bool bifang_keys_delete(BifangKeyGuard *guard, TupleTableSlot *slot);

#endif
