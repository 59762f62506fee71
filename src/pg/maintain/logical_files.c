/*
 * pg/maintain/logical_files.c: see logical_files.h.
 */
#include "pg/maintain/logical_files.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "iceberg/table/private.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/write/witness.h"

#define TRIES 10

/* False: the pointer moved meanwhile. */
static bool
set_once(Oid relid, bool private_branch)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BfArena *a = bifang_arena(CurrentMemoryContext, "branch", BIFANG_ARENA_MAX_METADATA);
	const char *path;
	BifangTable t;
	BfError err = {0};

	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	UnregisterSnapshot(snap);
	BIFANG_CHECK(bf_ice_set_private(a, t.ice, private_branch, &path, &err), &err);
	if (path == NULL)
		return true;
	/* A caller that finds nothing else to do gives its lock back; this one stays with the change.
	 */
	(void) bifang_lock_table(t.row.id, BIFANG_TABLE_MAINTAIN);
	bifang_remove_on_abort(path, 0);
	t.row.uuid = t.uuid;
	if (!bifang_move_pointer(&t.row, path))
		return false;
	CommandCounterIncrement();
	return true;
}

void
bifang_logical_files_set(Oid relid, bool private_branch)
{
	for (int attempt = 0; attempt < TRIES; attempt++)
		if (set_once(relid, private_branch))
			return;
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("another engine changed the table in each of %d tries", TRIES)));
}

void
bifang_logical_files_follow(const BifangTable *t)
{
	bool wanted = t->options.logical_files == BIFANG_LOGICAL_PRIVATE;

	if (t->options.logical_files != BIFANG_LOGICAL_AS_IS &&
		wanted != bf_ice_is_private(t->ice->metadata))
		bifang_logical_files_set(t->options.relid, wanted);
}
