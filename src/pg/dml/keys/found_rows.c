/*
 * pg/dml/keys/found_rows.c: who has added the row that a writer finds under its key, and whether
 * the writer may act on that row.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/point.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/row_digests.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"

typedef BifangGuard Guard;

/* COPY has no snapshot in its state. */
Snapshot
bifang_guard_snapshot(const Guard *u)
{
	return u->estate->es_snapshot != NULL ? u->estate->es_snapshot : GetActiveSnapshot();
}

static bool
snapshot_shows_file(Guard *u, int32 file)
{
	const BifangLake *now = u->index->lake;

	if (u->shown == NULL)
	{
		const char *path = bifang_metadata_path(&u->to->table.options, bifang_guard_snapshot(u));

		u->shown = bifang_lake_open(u->deleter.cxt, now->table->location.store, path)->plan;
		u->is_shown = MemoryContextAllocZero(u->deleter.cxt, (Size) now->plan->n_files);
	}
	for (int32 i = 0; u->shown != now->plan && !u->is_shown[file] && i < u->shown->n_files; i++)
		u->is_shown[file] = strcmp(u->shown->files[i].path, now->plan->files[file].path) == 0;
	return u->shown == now->plan || u->is_shown[file];
}

/* Does the snapshot show the row from before this statement? Its entry cannot tell, because an
 * index that is built anew gives old rows entries of the command that builds it. */
static bool
was_there_before(const Guard *u, const BifangKeyPlace *p, Snapshot snap)
{
	const int64 key[] = {p->source.key, snap == u->index->snap};
	BfMap *ends = &u->index->ends;
	int64_t *end;

	BIFANG_CALL(bf_map_put, ends, key, sizeof key, bf_map_hash(ends, key, sizeof key), -1, &end);
	if (*end < 0)
	{
		const BifangLedger *l;

		PushCopiedSnapshot(snap);
		GetActiveSnapshot()->curcid = u->deleter.cid;
		l = bifang_catalog_ledger(p->source.key, GetActiveSnapshot());
		PopActiveSnapshot();
		*end = l != NULL ? l->end_entry : 0;
	}
	return p->row < *end;
}

/* A loaded row has no entry, but its transaction holds the lock of its ledger. */
static bool
is_of_statement(const Guard *u, const BifangKeyPlace *p)
{
	const bool may_be_own =
		p->entry != NULL ? p->entry->cmin != InvalidCommandId && p->entry->cmin >= u->deleter.cid
						 : p->file < 0 && bifang_ledger_is_locked(p->source.key);

	return may_be_own && !was_there_before(u, p, u->index->snap);
}

bool
bifang_guard_has_added(const Guard *u, const BifangKeyPlace *p)
{
	bifang_foreach (const int64, load, u->own_loads)
		if (*load == p->source.key)
			return true;
	return p->entry != NULL && is_of_statement(u, p) &&
		   (p->entry->is_remembered ||
			(p->entry->cmin == u->deleter.cid && bifang_modify_writes_alone(u->modify, true)));
}

bool
bifang_guard_may_be_late(const Guard *u, const BifangKeyPlace *p)
{
	if (p->entry == NULL)
		return p->file < 0 && u->index->late_runs != NIL;
	return p->entry->cmin == InvalidCommandId && XidInMVCCSnapshot(p->entry->xmin, u->index->snap);
}

/* A row of this transaction that no snapshot shows belongs to the statement around this one. */
static bool
snapshot_lacks_entry(const Guard *u, const BifangKeyPlace *p)
{
	return !was_there_before(u, p, bifang_guard_snapshot(u)) &&
		   (p->entry->cmin == InvalidCommandId || was_there_before(u, p, u->index->snap));
}

void
bifang_guard_refuse_repeat(void)
{
	ereport(ERROR,
			(errcode(ERRCODE_CARDINALITY_VIOLATION),
			 errmsg("ON CONFLICT DO UPDATE command cannot affect row a second time"),
			 errhint("Propose each key once, for example with DISTINCT ON. To let a key's last "
					 "row win, use a plain INSERT and the option on_conflict 'update'.")));
}

/* A transaction with one snapshot must not act on a row that it cannot see. */
void
bifang_guard_check_found(Guard *u, const List *rows)
{
	if (u->is_do_update && rows != NIL && is_of_statement(u, linitial(rows)))
		bifang_guard_refuse_repeat();
	bifang_foreach (const BifangKeyPlace, p, IsolationUsesXactSnapshot() ? rows : NIL)
	{
		if (is_of_statement(u, p))
			continue;
		if (p->entry != NULL ? snapshot_lacks_entry(u, p)
			: p->file < 0
				? bifang_catalog_ledger(p->source.key, bifang_guard_snapshot(u)) == NULL &&
					  !bifang_ledger_is_locked(p->source.key)
				: !snapshot_shows_file(u, p->file))
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("could not serialize access due to concurrent update")));
	}
}

void
bifang_guard_check_taken(Guard *u, const BifangKeyPlace *p, bool is_replaced)
{
	const BifangLake *lake = u->index->lake;

	if (is_replaced && u->unbound != NULL && !bifang_guard_has_added(u, p))
		bifang_unbound_check(u->unbound, p);
	if (p->file < 0)
		return;
	BIFANG_CALL(bf_ice_can_delete, lake->table->metadata, &lake->plan->files[p->file]);
	bifang_kept_values_check(u->kept, p->source, p->row);
}

/* A row that somebody has updated before another engine rewrote its file seems to be there twice,
 * until a later snapshot shows that update. */
void
bifang_guard_refuse_duplicate(const Guard *u, const TupleTableSlot *slot)
{
	if (ExecGetUpdatedCols(u->rri, u->estate) != NULL &&
		bifang_digester_has_concurrent_changes(u->deleter.digester, u->key.table_id,
											   bifang_guard_snapshot(u)))
		bifang_rows_refuse();
	bifang_keys_refuse_duplicate(u->rri, u->to, &u->key, slot);
}
