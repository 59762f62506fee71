/*
 * pg/dml/keys/rights.h: who may replace rows by their key, and who is told a key that exists.
 */
#ifndef BIFANG_PG_DML_KEYS_RIGHTS_H
#define BIFANG_PG_DML_KEYS_RIGHTS_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "pg/catalog/key/key.h"
#include "pg/server/error.h"
#include "pg/table/binding.h"

/* An INSERT that replaces rows needs the UPDATE privilege on the table that it names. It is refused
 * under row-level security, because no policy is applied to the old row. */
extern void bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri);
/* How many of its first check options may see the old row? The owner of their view, and of each
 * view inside that, must be allowed to read the table. */
extern int bifang_keys_options_of_readers(EState *estate, ResultRelInfo *rri);
/* Raises if the old row fails one of those. */
extern void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old, int n_options);

/* Raises 23505. As for a heap, it shows the values only to a user who may read their columns. */
extern void
bifang_keys_refuse_duplicate(ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
							 const TupleTableSlot *slot) BIFANG_NORETURN;
extern void bifang_keys_refuse_null(ResultRelInfo *rri, AttrNumber attnum) BIFANG_NORETURN;

#endif
