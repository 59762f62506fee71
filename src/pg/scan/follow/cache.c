/*
 * pg/scan/follow/cache.c: a session remembers where the rows of pending changes are.
 *
 * The result depends on the table's state, and on the changes that were made under another state.
 * A change that saw this state takes only rows that no displaced row was paired with.
 */
#include "pg/scan/follow/internal.h"

#include "utils/memutils.h"

#include "base/map.h"
#include "pg/catalog/changes/changes.h"
#include "pg/server/cache.h"
#include "pg/server/cache_memory.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

#define TABLES_MAX 8

/* The last result for one table, in a memory context of its own. */
typedef struct Entry
{
	uint64 digest;
	BifangFollowed is;
} Entry;

static BifangCache tables = {0, TABLES_MAX};
/* Readers ask only whether a file is deleted whole, and not by which change. */
static const BifangChange whole_file = {.kind = BIFANG_CHANGE_TRUNCATE};

static BifangFollowed
copy_result(const BifangFollowed *from)
{
	BifangFollowed to = {.conflict = from->conflict != NULL ? pstrdup(from->conflict) : NULL};
	BfArena *a = bifang_cache_arena(BIFANG_CACHE_DELETES, CurrentMemoryContext, "followed rows");

	bifang_foreach (const BifangTouched, old, from->places)
	{
		BifangTouched *place = palloc(sizeof *place);
		BfRows *rows = palloc(sizeof *rows);

		bf_rows_init(rows, a);
		if (old->followed != NULL)
			BIFANG_CALL(bf_rows_add_all, rows, old->followed);
		*place =
			(BifangTouched){.source = {old->source.key,
									   old->source.file != NULL ? pstrdup(old->source.file) : NULL},
							.truncated = old->truncated != NULL ? &whole_file : NULL,
							.followed = rows};
		to.places = lappend(to.places, place);
	}
	return to;
}

static uint64
digest_of(const BifangFollowing *in, const List *candidates)
{
	const BfIceTable *t = in->lake->table;
	uint64 digest = bf_hash(in->relid, t->metadata_path, strlen(t->metadata_path));

	bifang_foreach (const BifangChange, c, candidates)
		digest = bf_change_digest(digest, c);
	bifang_foreach (const BifangChange, c, in->changes)
		if (c->snapshot_id != bifang_change_seen(t->metadata))
			digest = bf_change_digest(digest, c);
	return digest;
}

static void
store(const char *key, const Entry *like)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang followed rows");
	Entry *entry = BIFANG_NEW(Entry, like->digest, copy_result(&like->is));

	MemoryContextSwitchTo(scratch.caller);
	(void) bifang_cache_put(&tables, key, bifang_cache_version(0), entry, scratch.cxt);
}

/* Scans do not read these changes, so even the rows that are in their places count as found. */
static List *
add_withdrawn(List *places, const BifangFollowing *in, const List *withdrawn)
{
	const BfIcePlan *plan = in->lake->plan;
	const List *touched = bifang_touched(withdrawn);
	BfArena *a = bifang_arena(CurrentMemoryContext, "withdrawn deletes", BIFANG_ARENA_MAX_SCAN);
	List *more = NIL;

	for (const BfIceDataFile *f = plan->files; f < plan->files + plan->n_files; f++)
	{
		BifangTouched *of =
			bifang_touched_find(touched, bifang_source_of_file(in->lake->table, f->path));
		const BifangTouched *found = of != NULL ? bifang_touched_find(places, of->source) : NULL;
		BfRows *rows;

		if (of == NULL)
			continue;
		of->followed = found != NULL ? found->followed : NULL;
		rows = bifang_touched_rows(a, of, in->snap);
		*of = (BifangTouched){.source = of->source, .truncated = of->truncated, .followed = rows};
		more = lappend(more, of);
	}
	return bifang_touched_with(places, more);
}

static Entry
find(BifangFollowing *in, const BfIceTable *t)
{
	Entry now = {0};
	bool has_files = false;
	const List *withdrawn = bifang_changes_withdrawn(t->metadata, in->table_id, in->snap);
	List *candidates;
	const BifangCacheEntry *cached;
	const char *key;

	in->changes = list_concat(bifang_changes_pending(in->table_id, in->snap, false), withdrawn);
	bifang_foreach (const BifangChange, c, in->changes)
		has_files |= c->source.file != NULL;
	if (!has_files)
		return now;
	in->lake = bifang_lake_of(CurrentMemoryContext, t, t->metadata_path);
	candidates = bifang_follow_candidates(in);
	if (candidates == NIL && withdrawn == NIL)
		return now;
	now.digest = digest_of(in, candidates);
	key = psprintf(INT64_FORMAT, in->table_id);
	cached = bifang_change_cache ? bifang_cache_find(&tables, key) : NULL;
	if (cached != NULL && ((const Entry *) cached->value)->digest == now.digest)
		return *(const Entry *) cached->value;
	now.is = bifang_follow(in);
	if (withdrawn != NIL)
		now.is.places = add_withdrawn(now.is.places, in, withdrawn);
	if (bifang_change_cache)
		store(key, &now);
	return now;
}

BifangFollowed
bifang_follow_pending(const BfIceTable *t, Oid relid, int64 table_id, Snapshot snap)
{
	BifangFollowing in = {.relid = relid, .table_id = table_id, .snap = snap, .seen = -1};
	BifangFollowed result = {0};
	MemoryContext cxt, caller;
	Entry found;

	if (!bf_ice_is_local_copy(t->metadata))
		return result;
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang following", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(cxt);
	found = find(&in, t);
	MemoryContextSwitchTo(caller);
	if (found.is.places != NIL || found.is.conflict != NULL)
		result = copy_result(&found.is);
	MemoryContextDelete(cxt);
	return result;
}
