/*
 * pg/maintain/amend.c: see amend.h.
 */
#include "pg/maintain/amend.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/partitions.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/write/witness.h"

#define TRIES 10

/* False: the pointer moved meanwhile. *changed: the table is another one. */
static bool
change_once(Oid relid, const BifangAmendment *what, bool *changed)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BfArena *arena = bifang_arena(CurrentMemoryContext, "amendment", BIFANG_ARENA_MAX_METADATA);
	const char *metadata_path;
	BfIceTable *after;
	BifangTable t;
	BfError err = {0};

	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	Assert(bifang_table_is_locked(t.row.id, BIFANG_TABLE_MAINTAIN));
	UnregisterSnapshot(snap);
	metadata_path = what->write(what->arg, arena, &t);
	*changed = metadata_path != NULL;
	if (!*changed)
		return true;
	bifang_remove_on_abort(metadata_path, 0);
	/* Some properties say how a table is read: one that nobody could read, or change again, is not
	 * made. */
	BIFANG_CHECK(bf_ice_load(arena, metadata_path, NULL, &after, &err), &err);
	BIFANG_CHECK(bf_ice_can_commit(after, &err), &err);
	t.row.uuid = t.uuid;
	if (!bifang_move_pointer(&t.row, metadata_path))
		return false;
	t.ice = after;
	if (what->done != NULL)
		what->done(what->arg, &t);
	CommandCounterIncrement();
	return true;
}

bool
bifang_amend(Oid relid, const BifangAmendment *what)
{
	for (int attempt = 0; attempt < TRIES; attempt++)
	{
		MemoryContext cxt =
			AllocSetContextCreate(CurrentMemoryContext, "bifang amendment", ALLOCSET_DEFAULT_SIZES);
		MemoryContext caller = MemoryContextSwitchTo(cxt);
		bool changed;
		bool done = change_once(relid, what, &changed);

		MemoryContextSwitchTo(caller);
		MemoryContextDelete(cxt);
		if (done)
			return changed;
		CHECK_FOR_INTERRUPTS();
	}
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("another engine changed the table in each of %d tries", TRIES)));
}

void
bifang_amend_all(Oid relid, const char *function, const BifangAmendment *what)
{
	List *tables = bifang_tables_of(relid);
	ListCell *lc;

	foreach (lc, tables)
	{
		int64 table_id = bifang_table_begin_work(lfirst_oid(lc), function);

		if (!bifang_amend(lfirst_oid(lc), what))
			bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
	}
}
