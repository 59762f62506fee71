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
#include "lib/stringinfo.h"
#include "utils/snapmgr.h"

#include "iceberg/table/history.h"
#include "pg/catalog/changes/changes.h"
#include "pg/server/lists.h"

uint64 bifang_outside_withdrawals = 0;

bool
bifang_outside_has_lost(const BifangLakeTable *row, BfArena *a, const BfIceTable *t, int32 n_max)
{
	BfIceLocalCopy local;
	BfError err = {0};
	bool lost;

	if (!bifang_intents_exist(row->id))
		return false;
	BIFANG_CHECK(bf_ice_local_open(a, t, &local, &err), &err);
	BIFANG_CHECK(bf_ice_local_has_lost(a, &local, n_max, &lost, &err), &err);
	return lost;
}

static bool
is_withdrawn(const BfIceMerge *how, int64 snapshot_id)
{
	for (int32 i = 0; i < how->n_withdrawn; i++)
		if (how->withdrawn[i]->id == snapshot_id)
			return true;
	return false;
}

static void
name_in_view(const BfIceMerge *how, int64 seen, BfIceLocalCopy *view)
{
	StringInfoData text;
	BfError err = {0};

	initStringInfo(&text);
	appendStringInfo(&text, INT64_FORMAT, seen);
	for (int32 i = 0; i < how->n_withdrawn; i++)
		if (bf_ice_changes(how->withdrawn[i]) > 0)
			appendStringInfo(&text, "," INT64_FORMAT, how->withdrawn[i]->id);
	BIFANG_CHECK(bf_ice_local_annotate(view, BIFANG_WITHDRAWN, text.data, &err), &err);
}

void
bifang_outside_withdraw(const BifangLakeTable *row, BfIceLocalCopy *local, const BfIceMerge *how,
						int64 seen)
{
	List *changes = NIL;
	Snapshot snap;

	if (how->mode == BF_ICE_MERGE_READ)
	{
		name_in_view(how, seen, local);
		return;
	}
	Assert(bifang_table_is_locked(row->id, BIFANG_TABLE_MAINTAIN));
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_foreach (BifangChange, c, bifang_changes_published(row->id, 1, snap))
		if (is_withdrawn(how, c->snapshot_id))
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
