/*
 * pg/scan/follow/follow.c: the catalog's side of lake/moved_rows/follow.h.
 *
 * Each callback of the core is a function that may raise, inside a guard.
 */
#include "pg/scan/follow/internal.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "lake/moved_rows/follow.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/scan/follow/row_digests.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/stashes.h"
#include "utils/memutils.h"

typedef struct Supply
{
	const BifangFollowing *in;
	BfFollowInput core;
	BfArena *arena;
	List *touched; /* of the changes */
	List *spared;  /* likewise */
	BifangTaken *taken;
	BifangDeleted *deleted;
} Supply;

/* ---- callbacks ---- */

static int64_t
file_key(const BfIceTable *t, const char *path)
{
	return bifang_source_of_file(t, path).key;
}

static BifangSource
source_of(const Supply *s, const BfIceDataFile *file, int64 ledger_id)
{
	return file != NULL ? bifang_source_of_file(s->core.table, file->path)
						: (BifangSource){ledger_id, NULL};
}

static BfStatus
check_file(void *arg, const BfIceDataFile *file, BfError *err)
{
	const Supply *s = arg;

	if (!OidIsValid(s->in->relid))
		return BF_OK;
	return BIFANG_GUARD(bifang_check_file_access(s->in->relid, s->core.table, file), err);
}

static BfStatus
new_scheme(void *arg, BfDigestScheme *out, BfError *err)
{
	const Supply *s = arg;

	return BIFANG_GUARD(
		*out = bifang_digest_scheme(s->in->table_id, s->core.table->schema, s->in->snap), err);
}

static BfStatus
stored_digests(void *arg, BfArena *a, const BfFollowChange *c, BfDigestRecord *out, bool *found,
			   BfError *err)
{
	return BIFANG_GUARD(*found = bifang_row_digests_find(a, c->id, ((Supply *) arg)->in->snap, out),
						err);
}

static BfStatus
visit_rows(void *arg, const BfFollowChange *c, BfFollowRowVisit visit, void *visit_arg,
		   BfError *err)
{
	const Supply *s = arg;

	return BIFANG_GUARD(bifang_deleted_visit(s->deleted, c->id, s->in->snap, visit, visit_arg),
						err);
}

static BfStatus
single_rows(void *arg, const BfFollowChange *c, BfRows *out, BfError *err)
{
	const Supply *s = arg;
	const BifangTouched *of =
		bifang_touched_find(s->touched, ((const BifangChange *) c->own)->source);

	return BIFANG_GUARD(bifang_deleted_rows(of->changes, 0, s->in->snap, out), err);
}

/* Returns whether a change takes the whole file. */
static bool
find_taken(const Supply *s, const BfIceDataFile *file, BifangSource source, BfRows *taken,
		   BfRows *spared)
{
	const BifangTouched *touched = bifang_touched_find(s->touched, source);
	const BifangTouched *of_spared = bifang_touched_find(s->spared, source);
	const BfDeletes *deletes;
	SnapshotData dirty;

	InitDirtySnapshot(dirty);
	if (of_spared != NULL)
		bifang_deleted_rows(of_spared->changes, 0, &dirty, spared);
	if (file != NULL && touched != NULL && touched->truncated != NULL)
		return true;
	deletes = file != NULL ? bifang_taken_of_file(s->taken, s->arena, file, NULL)
						   : bifang_taken_of_ledger(s->taken, source.key);
	if (deletes != NULL)
		BIFANG_CALL(bf_deletes_rows, deletes, taken);
	return false;
}

static BfStatus
taken_rows(void *arg, const BfIceDataFile *file, int64_t ledger_id, BfRows *taken, bool *is_whole,
		   BfRows *spared, BfError *err)
{
	return BIFANG_GUARD(
		*is_whole = find_taken(arg, file, source_of(arg, file, ledger_id), taken, spared), err);
}

static BfReader *
open_ledger(const Supply *s, BfArena *a, int64 ledger_id, const BfRangeSet *wanted,
			const BfProjection *columns)
{
	const BifangLedger *l = bifang_catalog_ledger(ledger_id, s->in->snap);
	BfRangeSet *entries = palloc(sizeof *entries);
	BfReader *reader = NULL;
	BfRangeSet lost;

	if (l == NULL || l->state == BIFANG_LEDGER_TRIMMED || !OidIsValid(s->in->relid))
		return NULL;
	lost = bifang_ledger_lost(a, l);
	BIFANG_CALL(bf_rangeset_subtract, a, wanted, &lost, entries);
	if (entries->n > 0)
		BIFANG_CALL(bifang_ledger_rows, a, s->in->relid, s->core.table, l, s->in->snap, entries,
					columns, &reader);
	return reader;
}

static BfStatus
ledger_rows(void *arg, BfArena *a, int64_t ledger_id, const BfRangeSet *entries,
			const BfProjection *columns, BfReader **out, BfError *err)
{
	return BIFANG_GUARD(*out = open_ledger(arg, a, ledger_id, entries, columns), err);
}

static const BfFollowCallbacks callbacks = {file_key,	check_file,	 new_scheme, stored_digests,
											visit_rows, single_rows, taken_rows, ledger_rows};

/* ---- the input ---- */

/* Returns NULL if no change may have displaced rows. */
static BfFollow *
begin(Supply *s)
{
	const BifangFollowing *in = s->in;
	BfFollowChange *changes =
		palloc_extended(sizeof *changes * (Size) list_length(in->changes), MCXT_ALLOC_HUGE);
	BfFollow *f = NULL;
	int32 n = 0;

	bifang_foreach (const BifangChange, c, in->changes)
		if (c->source.file != NULL && !bf_change_is_superseded(c))
			changes[n++] = bf_follow_change_of(c, in->seen);
	if (n == 0)
		return NULL;
	s->core = (BfFollowInput){in->lake->table,
							  in->lake->plan,
							  changes,
							  n,
							  bifang_manifest_cache(),
							  bifang_stash(BIFANG_STASH_PREDICATES),
							  &callbacks,
							  s};
	s->arena = bifang_arena(CurrentMemoryContext, "following", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_follow_new, s->arena, &s->core, &f);
	return f;
}

List *
bifang_follow_candidates(const BifangFollowing *in)
{
	Supply s = {in};
	List *changes = NIL;

	(void) begin(&s);
	for (int32 i = 0; i < s.core.n_changes; i++)
		if (s.core.changes[i].may_be_displaced)
			changes = lappend(changes, unconstify(void *, s.core.changes[i].own));
	bifang_arena_free(s.arena);
	return changes;
}

/* ---- the result ---- */

/* Returns the reason, and stores it. A state that is older than the change says nothing about it.
 */
static const char *
report_conflict(const BfIceTable *t, const BfFollowConflict *c)
{
	const BfIceMetadata *m = t->metadata;
	const BfIceSnapshot *head = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const char *operation = c->culprit != NULL ? c->culprit->operation : NULL;
	const char *reason = BIFANG_TEXT(bf_follow_reason, m, c,
									 operation != NULL ? bifang_shown(operation) : "unknown");

	if (bf_ice_is_local_copy(m) && bf_ice_local_sequence(m) > c->seen && head != NULL &&
		!c->was_set_back)
		bifang_store_row_conflict(t, c->change->own,
								  c->culprit != NULL
									  ? c->culprit->sequence_number
									  : Min(head->sequence_number, bf_ice_local_sequence(m)),
								  reason);
	return reason;
}

static BifangFollowed
result_of(const Supply *s, const BfFollowResult *r)
{
	const BfFollowChange *changes = s->core.changes;
	BifangDisplaced **by_change =
		palloc_extended(sizeof *by_change * (Size) s->core.n_changes, MCXT_ALLOC_HUGE);
	BifangFoundRow *found = palloc_extended(sizeof *found * (Size) r->n_rows, MCXT_ALLOC_HUGE);
	BifangFollowed out = {0};

	for (int32 i = 0; i < s->core.n_changes; i++)
		if (changes[i].record != NULL)
		{
			by_change[i] = palloc(sizeof(BifangDisplaced));
			*by_change[i] =
				(BifangDisplaced){changes[i].own, changes[i].has_lost_file, *changes[i].record};
			out.displaced = lappend(out.displaced, by_change[i]);
		}
	for (int64 i = 0; i < r->n_rows; i++)
	{
		const BfFollowRow *row = &r->rows[i];
		BifangDisplaced *d = by_change[row->change - changes];

		CHECK_FOR_INTERRUPTS();
		found[i] = (BifangFoundRow){source_of(s, row->file, row->key), row->file, row->ordinal,
									row->digest};
		d->found = lappend(d->found, &found[i]);
	}
	for (const BfFollowPlace *p = r->places; p != NULL; p = p->next)
	{
		BifangDisplaced *d = p->whole != NULL ? by_change[p->whole - changes] : NULL;
		BifangTouched *place = BIFANG_NEW(BifangTouched, .source = source_of(s, p->file, p->key),
										  .truncated = d != NULL ? d->change : NULL,
										  .followed = d != NULL ? NULL : &p->rows);

		out.places = lappend(out.places, place);
		if (d != NULL)
			d->whole = lappend(d->whole, unconstify(BfIceDataFile *, p->file));
	}
	out.places = bifang_touched_with(NIL, out.places);
	return out;
}

BifangFollowed
bifang_follow(const BifangFollowing *in)
{
	Supply s = {in};
	BfFollow *f = begin(&s);
	BifangFollowed out = {0};
	BfFollowResult result;

	if (f == NULL)
	{
		bifang_arena_free(s.arena);
		return out;
	}
	s.touched = bifang_touched(in->changes);
	s.spared = bifang_touched(in->spared);
	s.taken = bifang_taken_new(CurrentMemoryContext, s.core.table, NULL, s.touched, in->snap);
	s.deleted = bifang_deleted_open_to_read();
	BIFANG_CALL(bf_follow_run, f, &result);
	bifang_deleted_close(s.deleted);
	out = result_of(&s, &result);
	if (out.displaced != NIL && bf_ice_is_local_copy(s.core.table->metadata))
		out.conflict = bifang_stored_conflict_of(s.core.table, in->changes);
	if (out.conflict == NULL && result.conflict.change != NULL)
		out.conflict = report_conflict(s.core.table, &result.conflict);
	return out;
}
