/*
 * pg/dml/writes.h: the steps that keys and direct loads add to an INSERT.
 */
#ifndef BIFANG_PG_DML_WRITES_H
#define BIFANG_PG_DML_WRITES_H

#include "postgres.h"

#include "pg/table/write/modify.h"

/* ---- this folder's parts of BifangWriteRules ---- */

/* keys/unique.c */
extern BifangKeyGuard *
bifang_keys_new_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use);
/* load/load.c */
extern BifangLoad *bifang_load_new(const BifangLoadSpec *spec);

/* ---- keys/upsert_load.c ---- */

/* For an INSERT with a plan whose guard skips or replaces rows. `planned` is the result of
 * bifang_batch_plan, or NIL. */
extern void
bifang_keys_begin_upsert(BifangKeyGuard *guard, ModifyTableState *node, const List *planned);

/* ---- load/chunks.c ---- */

/* After a row of a large INSERT: takes as many of the next rows as it can from the engine. */
extern void bifang_pull_chunks(ModifyTableState *node, ResultRelInfo *rri);

#endif
