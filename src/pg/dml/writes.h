/*
 * pg/dml/writes.h: the steps that keys and direct loads add to an INSERT.
 */
#ifndef BIFANG_PG_DML_WRITES_H
#define BIFANG_PG_DML_WRITES_H

#include "postgres.h"

#include "pg/table/write/modify.h"

/* ---- this folder's parts of BifangWriteRules ---- */

/*
 * Creates the guard that enforces the primary key for a statement; NULL if the table has no key.
 * Raises if the statement needs a key to resolve conflicts by, and there is none. See
 * keys/unique.c.
 */
extern BifangKeyGuard *
bifang_keys_new_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use);
/* Begins a direct load, or returns NULL if none is possible (load/load.c). */
extern BifangLoad *bifang_load_new(const BifangLoadSpec *spec);

/*
 * Sets up DO UPDATE and bulk upserts for a planned INSERT whose key guard skips or replaces rows.
 * `planned` is the result of bifang_batch_plan, or NIL. See keys/upsert_load.c.
 */
extern void
bifang_keys_begin_upsert(BifangKeyGuard *guard, ModifyTableState *node, const List *planned);

/*
 * Writes as many of an INSERT's next rows as possible directly from the engine's chunks. Called
 * after a row of a large INSERT. See load/chunks.c.
 */
extern void bifang_pull_chunks(ModifyTableState *node, ResultRelInfo *rri);

#endif
