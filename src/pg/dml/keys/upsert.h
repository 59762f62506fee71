/*
 * pg/dml/keys/upsert.h: upserts and deletes by primary key, for C code that applies a stream of
 * changes.
 */
#ifndef BIFANG_PG_DML_KEYS_UPSERT_H
#define BIFANG_PG_DML_KEYS_UPSERT_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pg_list.h"
#include "utils/rel.h"

#include "pg/table/write/modify.h"

typedef struct BifangUpserter BifangUpserter;

/* One statement on a lake table with a key, opened with RowExclusiveLock. It needs an active
 * snapshot, and begins and ends under the same resource owner. It checks constraints, but fires no
 * triggers and checks no privileges. With BIFANG_KEY_UNIQUE nothing is deleted, and the rows may
 * become a direct load. */
extern BifangUpserter *
bifang_upserter_begin(Relation rel, const BifangWriteRules *rules, BifangKeyUse use);
extern ResultRelInfo *bifang_upserter_target(const BifangUpserter *a);
/* Slots have the descriptor of the table. Calls take effect in their order. */
extern void bifang_upserter_upsert(BifangUpserter *a, TupleTableSlot *row);
/* Looks only at the key's columns. False: there was no such row. */
extern bool bifang_upserter_delete(BifangUpserter *a, TupleTableSlot *key);
/* Writes the rows out, and increments the command counter. */
extern void bifang_upserter_end(BifangUpserter *a);
/* Computes a row's generated columns and inserts it. The table need not have a key. */
extern void bifang_insert_unplanned(EState *estate, ResultRelInfo *rri, TupleTableSlot *row);

#endif
