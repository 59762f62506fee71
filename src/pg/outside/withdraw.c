/*
 * pg/outside/withdraw.c: undelivered snapshots whose files another engine has removed.
 *
 * A merge leaves such a snapshot out, with all later ones (iceberg/outside/lost.c). Main then
 * covers less of the log, so their rows are live again. Here the changes that those snapshots had
 * published become pending again, and the next flush writes both anew.
 *
 * Files that lack the encryption which a new table's catalog asks for take the same way.
 */
#include "pg/outside/internal.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "pg/catalog/changes/changes.h"
#include "pg/server/lists.h"

uint64 bifang_outside_withdrawals = 0;

bool
bifang_outside_has_lost(const BifangLakeTable *row, BfArena *a, const BfIceTable *t, int32 n_max)
{
	BfIceLocalCopy local;

	if (!bifang_intents_exist(row->id))
		return false;
	BIFANG_CALL(bf_ice_local_open, a, t, &local);
	return BIFANG_RESULT(bool, bf_ice_local_has_lost_files, a, &local, n_max);
}

void
bifang_outside_withdraw(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
						const BfIceMerge *how, int64 seen)
{
	List *changes = NIL;
	Snapshot snap;

	if (how->mode == BF_ICE_MERGE_READ)
	{
		BIFANG_CALL(bf_ice_local_name_withdrawn, a, local, how, BIFANG_WITHDRAWN, seen);
		return;
	}
	Assert(bifang_table_is_locked(row->id, BIFANG_TABLE_MAINTAIN));
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_foreach (BifangChange, c, bifang_changes_published(row->id, 1, snap))
		if (bf_ice_is_withdrawn(how, c->snapshot_id))
			changes = lappend(changes, c);
	bifang_changes_publish(changes, 0, seen, snap);
	UnregisterSnapshot(snap);
	CommandCounterIncrement();
	bifang_outside_withdrawals++;
	ereport(WARNING,
			(errmsg_plural("%d undelivered snapshot of lake table %s.%s is withdrawn",
						   "%d undelivered snapshots of lake table %s.%s are withdrawn",
						   (unsigned long) how->n_withdrawn, how->n_withdrawn, row->ns, row->name),
			 errdetail("Another engine has removed files or definitions that snapshot " INT64_FORMAT
					   " needs, or the snapshot's files lack the encryption of a new table. No row "
					   "is lost, and the next flush writes the changes again.",
					   how->withdrawn[0]->id)));
}
