/*
 * pg/outside/republish.c: the deletes of an undelivered snapshot are written again for its new
 * parent.
 *
 * They come from the changes that the snapshot has published, whose rows are followed through what
 * other engines have done since the local copy's base.
 */
#include "pg/outside/internal.h"

#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/dml/files/delete_files.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/read/taken.h"
#include "pg/server/pins.h"

static void
publish_again(BifangTable t, BfIceRepublishing *r)
{
	const BifangLakeTable *row = &t.row;
	const BfIceScan scan = {.point = {.main = bf_ice_ref(r->table->metadata, BF_ICE_BRANCH_MAIN),
									  .schema = r->table->schema}};
	BifangLake lake = {r->table};
	BifangFollowing in = {&lake, InvalidOid, row->id, .seen = r->seen,
						  .snap = RegisterSnapshot(bifang_newest_snapshot())};
	BifangFollowed followed;
	SnapshotData dirty;
	BfIcePlan *plan;

	t.ice = r->table;
	in.changes =
		bifang_changes_of_snapshot(row->id, r->snapshot->id, r->snapshot->sequence_number, in.snap);
	if (in.changes == NIL)
		bifang_rows_refuse();
	InitDirtySnapshot(dirty);
	in.spared = list_concat(
		bifang_changes_pending(row->id, &dirty, false),
		bifang_changes_published(
			row->id, ((const BifangChange *) linitial(in.changes))->sequence_number + 1, in.snap));
	BIFANG_CALL(bf_ice_plan_scan, r->arena, r->table, &scan, &plan);
	lake.plan = plan;
	followed = bifang_follow(&in);
	r->conflict = followed.conflict;
	if (r->conflict == NULL || r->is_forced)
		bifang_delete_files_write(&(BifangDeleteFiles){r->arena, &t, r->dir, true}, plan,
								  bifang_touched_with(bifang_touched(in.changes), followed.places),
								  in.snap, &r->deleting);
	UnregisterSnapshot(in.snap);
}

BfStatus
bifang_outside_republish(void *table, BfIceRepublishing *r, BfError *err)
{
	return BIFANG_GUARD(publish_again(*(const BifangTable *) table, r), err);
}
