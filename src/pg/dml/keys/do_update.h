/*
 * pg/dml/keys/do_update.h: what ON CONFLICT DO UPDATE makes of an old row and a proposed one.
 *
 * The executor sets up the clause's expressions and statement triggers for a foreign table too, but
 * hands each proposed row to the wrapper, and takes what comes back for inserted. So the steps of
 * an UPDATE are made here: WHERE, policies, SET, row triggers and constraints.
 */
#ifndef BIFANG_PG_DML_KEYS_DO_UPDATE_H
#define BIFANG_PG_DML_KEYS_DO_UPDATE_H

#include "postgres.h"

#include "pg/table/write/modify.h"

typedef struct BifangDoUpdate
{
	ModifyTableState *node;
	ResultRelInfo *rri;
	/* The old row must be locked before the clause runs, which may keep it or have effects. */
	bool locks_first;
	bool has_insert_triggers;
	TupleTableSlot *returned; /* NULL: RETURNING needs no xmax */
} BifangDoUpdate;

/* The result lives in the executor's memory. */
extern BifangDoUpdate *bifang_do_update_new(ModifyTableState *node, ResultRelInfo *rri);

/* The slot that the caller fills with the old row. */
static inline TupleTableSlot *
bifang_do_update_old(const BifangDoUpdate *d)
{
	return d->rri->ri_onConflict->oc_Existing;
}

/* Returns the new version, or NULL if the old row stays. */
extern TupleTableSlot *bifang_do_update_apply(BifangDoUpdate *d, TupleTableSlot *proposed);
/* The row is the statement's next one. Returns it as the executor is to get it. */
extern TupleTableSlot *
bifang_do_update_done(BifangDoUpdate *d, TupleTableSlot *row, bool is_updated);

#endif
