/*
 * pg/dml/change/rollback.c: another engine's moves of main against the changes that were made here.
 *
 * A rollback returns rows to the log, where they can be deleted. If main is then set forward again,
 * its Parquet files have those rows without their deletes. And a rollback past published deletes
 * brings old versions back, while the new ones stay in the log.
 */
#include "pg/dml/change/rollback.h"

#include "utils/snapmgr.h"

#include "pg/catalog/changes/changes.h"
#include "pg/catalog/key/key.h"
#include "pg/server/lists.h"

const char *
bifang_rollback_revives(int64 table_id, const BfIceSnapshot *returned)
{
	Snapshot snap;
	List *changes;

	if (returned == NULL)
		return NULL;
	snap = RegisterSnapshot(GetLatestSnapshot());
	changes = list_concat(bifang_changes_pending(table_id, snap, false),
						  bifang_changes_published(table_id, returned->sequence_number + 1, snap));
	UnregisterSnapshot(snap);
	bifang_foreach (const BifangChange, c, changes)
		if (c->source.file == NULL && c->kind != BIFANG_CHANGE_AFTER)
			return psprintf("main returns to snapshot " INT64_FORMAT
							", whose rows may have been deleted or updated here since",
							returned->id);
	return NULL;
}

/* Without a key, a DELETE may be undone. */
const char *
bifang_rollback_doubles(int64 table_id, const BfIceFork *fork, int64 head_id)
{
	Snapshot snap;
	BifangKey key;
	bool doubles;

	if (fork->publisher == NULL && !fork->incomplete)
		return NULL;
	snap = RegisterSnapshot(GetLatestSnapshot());
	doubles = bifang_key_find(table_id, snap, &key);
	bifang_foreach (const BifangChange, c,
					bifang_changes_published(table_id, fork->common_sequence + 1, snap))
		doubles |=
			c->kind == BIFANG_CHANGE_BEFORE && c->source.file != NULL && c->snapshot_id != head_id;
	UnregisterSnapshot(snap);
	return doubles ? psprintf("it sets main to snapshot " INT64_FORMAT
							  ", which lacks deletes of rows that may have newer versions",
							  head_id)
				   : NULL;
}
