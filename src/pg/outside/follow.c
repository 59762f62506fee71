/*
 * pg/outside/follow.c: the commits of other engines come into the local copy.
 *
 * This changes nothing outside, so it belongs to the caller's transaction like any other commit.
 * Maintenance follows before it reads main, which leaves little to rebase at delivery.
 */
#include "pg/outside/internal.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/displaced_rows.h"
#include "pg/dml/change/row_digests.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"

#define PUBLISH_TRIES 20

/* The table whose pending changes this transaction publishes whatever has become of their files. */
static struct
{
	int64 table_id;
	TimestampTz statement;
} accepted;

static void
open_local_copy(const BifangOptions *o, BifangTable *t)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());

	t->options = *o;
	if (OidIsValid(o->relid))
		t->options.userid = bifang_relation_owner(o->relid);
	bifang_table_open_named(t, snap);
	UnregisterSnapshot(snap);
}

static bool
is_late(const BifangTable *t, BfArena *a, const BfIceOutside *outside)
{
	BfIceLocalCopy local;

	BIFANG_CALL(bf_ice_local_open, a, t->ice, &local);
	return bf_ice_outside_is_stale(outside, &local.base);
}

/* Returns false if the catalog has the local copy's base or an older state, or lacks the table.
 * With `in_any_case`, a state that stays older counts as news. */
static bool
has_news(const BifangTable *t, BfArena *a, bool in_any_case, BfIceOutside *out)
{
	for (int n_waits = 0;;)
	{
		BifangSearch s = bifang_search_for(&t->options, &t->row, t->ice->metadata);

		if (in_any_case || bifang_outside_has_lost(&t->row, a, t->ice, PG_INT32_MAX))
			s.loaded.known = NULL;
		if (!bifang_search(&s, a) && s.uuid != NULL)
			bifang_search_refuse(&s);
		*out = s.loaded.outside;
		if (out->metadata == NULL || !is_late(t, a, out))
			return out->metadata != NULL;
		if (!in_any_case || !bifang_outside_wait(&t->options, &n_waits))
			return in_any_case;
	}
}

static void
take_back(void *table)
{
	bifang_outside_remove_abandoned(table, false);
}

/* After a wait for the lock, the catalog is asked again, since the local copy's base may be newer.
 */
static bool
follow(const BifangOptions *o, BfIceMerge *how)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "local copy", BIFANG_ARENA_MAX_METADATA);
	BfIceOutside outside;
	BfIceLocalCopy local;
	const char *seen;
	BifangTable t;

	open_local_copy(o, &t);
	if (!has_news(&t, a, how->mode == BF_ICE_MERGE_FORCE, &outside))
		return false;
	seen = t.row.metadata_location;
	bifang_catalog_check_adopted();
	bifang_options_check_write(o);
	/* A caller that finds nothing else to do gives its own lock back. */
	bifang_table_open_locked(&t, BIFANG_TABLE_MAINTAIN, CurrentMemoryContext);
	if (strcmp(seen, t.row.metadata_location) != 0 &&
		!has_news(&t, a, how->mode == BF_ICE_MERGE_FORCE, &outside))
		return false;
	bifang_table_claim(t.ice, &t.row);
	BIFANG_CALL(bf_ice_local_open, a, t.ice, &local);
	if (bf_ice_last_abandoned(&local, outside.metadata) != 0)
	{
		/* What cannot be taken back is accepted by force. */
		if (how->mode == BF_ICE_MERGE_FORCE)
			(void) bifang_attempt(take_back, &t);
		else
			take_back(&t);
		if (!has_news(&t, a, true, &outside))
			return false;
	}
	bifang_outside_merge(&t.row, a, &local, &outside, how);
	bifang_outside_store(&t, a, &local);
	return true;
}

static bool
follow_in_own_memory(const BifangOptions *o, BfIceMerge *how)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang follow");
	bool changed = follow(o, how);

	bifang_scratch_end(scratch);
	return changed;
}

bool
bifang_outside_follow(const BifangOptions *o)
{
	return bifang_options_outside(o) &&
		   follow_in_own_memory(o, &(BfIceMerge){.mode = BF_ICE_MERGE_SYNC});
}

void
bifang_outside_follow_table(Oid relid)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	(void) bifang_outside_follow(&o);
}

static void
follow_options(void *arg)
{
	(void) bifang_outside_follow(arg);
}

void
bifang_outside_try_to_follow(Oid relid)
{
	const ErrorData *error;
	BifangOptions o;

	bifang_options_get(relid, &o);
	error = bifang_options_outside(&o) ? bifang_attempt(follow_options, &o) : NULL;
	if (error != NULL)
		ereport(LOG, (errmsg("lake table %s.%s does not follow its catalog: %s", o.ns, o.table,
							 error->message)));
}

void
bifang_outside_discard_later(const BifangOptions *o)
{
	BifangTable t;

	open_local_copy(o, &t);
	bifang_catalog_check_adopted();
	bifang_options_check_write(o);
	bifang_table_open_locked(&t, BIFANG_TABLE_MAINTAIN, CurrentMemoryContext);
	bifang_outside_remove_abandoned(&t, true);
}

int32
bifang_outside_force_merge(const BifangOptions *o, BifangDiscard discard)
{
	BfIceMerge how = {.mode = BF_ICE_MERGE_FORCE, .discard = discard == BIFANG_DISCARD_ALL};
	BifangTable t;

	Assert(discard != BIFANG_DISCARD_NOTHING);
	(void) follow_in_own_memory(o, &how);
	open_local_copy(o, &t);
	accepted.table_id = t.row.id;
	accepted.statement = GetCurrentStatementStartTimestamp();
	return how.n_given_up;
}

/* Returns false if the changes have got copies, which the snapshot does not show. */
static bool
are_in_place(const BifangTable *t, const List *changes, Snapshot snap, bool is_forced)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang following");
	BifangFollowing in = {NULL, t->options.relid, t->row.id, changes, snap, -1};
	bool stored = false;

	if (!is_forced)
		bifang_outside_check_log(&t->row, t->ice->location.store, t->row.metadata_location, changes,
								 snap);
	if (bifang_outside_newest_seen(changes) >= 0)
	{
		BifangFollowed followed;
		SnapshotData dirty;

		InitDirtySnapshot(dirty);
		in.spared = bifang_changes_pending(t->row.id, &dirty, false);
		in.lake = bifang_lake_of(scratch.cxt, t->ice, t->row.metadata_location);
		followed = bifang_follow(&in);
		if (followed.conflict != NULL && !is_forced)
			bifang_outside_conflict(&t->row, followed.conflict);
		stored = bifang_store_displaced_rows(in.lake, &followed);
	}
	bifang_scratch_end(scratch);
	return !stored;
}

/* A statement may have seen a commit of another engine that the local copy has not. Changes of
 * ledgers alone need no catalog. */
Snapshot
bifang_outside_snapshot_to_publish(Oid relid)
{
	bool has_followed = false;
	BifangOptions o;
	int n_waits = 0;

	bifang_options_get(relid, &o);
	for (int i = 0; i < PUBLISH_TRIES; i++)
	{
		Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
		BifangTable t = {.options = o};
		bool is_forced, is_behind;
		List *changes;
		int64 seen;

		if (!bifang_options_outside(&o))
			return snap;
		bifang_table_open_named(&t, snap);
		changes = bifang_changes_pending(t.row.id, snap, false);
		seen = bifang_outside_newest_seen(changes);
		is_forced = accepted.table_id == t.row.id &&
					accepted.statement == GetCurrentStatementStartTimestamp();
		is_behind = seen > bf_ice_local_sequence(t.ice->metadata);
		if (is_forced || seen < 0 || (has_followed && !is_behind))
		{
			if (seen >= 0)
				bifang_complete_row_digests(t.ice, t.row.id);
			if (are_in_place(&t, changes, snap, is_forced))
			{
				accepted.table_id = is_forced ? 0 : accepted.table_id;
				return snap;
			}
			UnregisterSnapshot(snap);
			continue;
		}
		UnregisterSnapshot(snap);
		has_followed = true;
		if (!bifang_outside_follow(&o) && is_behind)
			(void) bifang_outside_wait(&o, &n_waits);
	}
	bifang_rows_refuse();
}
