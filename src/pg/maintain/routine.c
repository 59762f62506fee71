/*
 * pg/maintain/routine.c: see routine.h.
 */
#include "pg/maintain/routine.h"

#include "access/xact.h"

#include "iceberg/commit/choices.h"
#include "iceberg/commit/commit_thin.h"
#include "pg/commit/commit.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/storage/storage.h"
#include "pg/write/table.h"
#include "pg/write/witness.h"

BifangRoutine
bifang_routine_begin(Oid relid)
{
	BifangTable t;

	bifang_commit_open(relid, &t);
	return (BifangRoutine){.relid = relid,
						   .age_s = t.options.thin_age > 0 ? t.options.thin_age
														   : bifang_worker_thin_age_s,
						   .heads_sequence = bf_ice_heads_sequence(t.ice->metadata)};
}

/* The job has moved the pointer, so this transaction holds its row. */
static void
move_pointer(BifangTable *t, const char *path)
{
	if (!bifang_move_pointer(&t->row, path))
		elog(ERROR, "lake table %s.%s changed during a job", t->row.ns, t->row.name);
	t->row.metadata_location = path;
	CommandCounterIncrement();
}

void
bifang_routine_end(const BifangRoutine *routine)
{

	const BfIceRoutine job = {.heads_sequence = routine->heads_sequence,
							  .seen_path = bifang_pointer_first_left(),
							  .age_ms = routine->age_s * 1000};
	BfArena *arena;
	BfIceThinning thinned;
	BifangTable t;
	BfError err = {0};

	if (routine->age_s < 0 || job.seen_path == NULL)
		return;
	bifang_commit_open(routine->relid, &t);
	if (bf_ice_is_mirror(t.ice->metadata) ||
		!bf_ice_property_bool(t.ice->metadata, BF_ICE_GC_ENABLED, true))
		return;
	arena = bifang_arena(CurrentMemoryContext, "thinning", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CHECK(bf_ice_thin(arena, t.ice, &job, &thinned, &err), &err);
	if (thinned.metadata_path == NULL)
		return;
	bifang_remove_on_abort(thinned.metadata_path, 0);
	/* By way of the file that others have seen, which the row then names as the previous one. */
	if (thinned.n_unseen > 0)
		move_pointer(&t, job.seen_path);
	move_pointer(&t, thinned.metadata_path);
	for (int32 i = 0; i < thinned.n_unseen; i++)
		bifang_store_remove(t.ice->location.store,
							list_make1(unconstify(char *, thinned.unseen_paths[i])));
}
