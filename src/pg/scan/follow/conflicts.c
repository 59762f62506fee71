/*
 * pg/scan/follow/conflicts.c: which stored conflicts (lake/moved_rows/stored_conflict.h) still
 * hold.
 */
#include "pg/scan/follow/conflicts.h"

#include "access/xlog.h"

#include "lake/moved_rows/stored_conflict.h"
#include "pg/scan/follow/internal.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static BfArena *
new_arena(void)
{
	return bifang_arena(CurrentMemoryContext, "conflict", BIFANG_ARENA_MAX_METADATA);
}

void
bifang_store_row_conflict(const BfIceTable *t, const BifangChange *c, int64 sequence_number,
						  const char *why)
{
	const BfRowConflict conflict = {c->id, c->lane, sequence_number, why};

	if (!RecoveryInProgress())
		BIFANG_CALL(bf_conflict_store_rows, new_arena(), t, &conflict);
}

void
bifang_store_catalog_conflict(const BfIceTable *t, const char *why)
{
	if (!RecoveryInProgress())
		BIFANG_CALL(bf_conflict_store_catalog, new_arena(), t, why);
}

const char *
bifang_stored_conflict_of(const BfIceTable *t, const List *changes)
{
	const BfRowConflict stored = BIFANG_RESULT(BfRowConflict, bf_conflict_of_rows, new_arena(), t);

	bifang_foreach (const BifangChange, c, stored.why != NULL ? changes : NIL)
		if (c->id == stored.change_id)
			return stored.why;
	return NULL;
}

const char *
bifang_stored_conflict(const BfIceTable *t, int64 table_id, Snapshot snap)
{
	BfArena *a = new_arena();
	const BifangChange *c;
	BfRowConflict stored = BIFANG_RESULT(BfRowConflict, bf_conflict_of_rows, a, t);

	c = stored.why != NULL ? bifang_changes_up_to(table_id, stored.lane, stored.change_id, snap)
						   : NULL;
	if (c == NULL || c->id != stored.change_id || !bf_conflict_is_unsettled(t->metadata, c))
		BIFANG_CALL(bf_conflict_of_catalog, a, t, &stored.why);
	return stored.why;
}
