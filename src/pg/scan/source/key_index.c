/*
 * pg/scan/source/key_index.c: see key_index.h.
 */
#include "pg/scan/source/key_index.h"

#include "storage/procarray.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "read/key_index/group.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/scan/follow/follow.h"
#include "pg/server/cache.h"
#include "pg/server/cache_memory.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/shared.h"

#define TABLES_MAX 8

/* With a memory context of its own. */
typedef struct BifangKeyCache
{
	BifangKeyCover cover;
	int64 format;
	int64 generation;
	const char *metadata_path;
	BfArena *arena;
	BfIceLedgerDeletes vectors;
	BfMap deleted;	 /* a source's key -> BfRows * */
	BfMap unindexed; /* has the keys of those files as sources */
} Cache;

static BifangCache caches = {0, TABLES_MAX};

/* ---- what the index covers ---- */

static const BfIceDataFile *
file_at(const BifangKeyIndex *x, int32 i)
{
	return &x->lake->plan->files[i];
}

BifangSource
bifang_key_index_source(const BifangKeyIndex *x, int32 i)
{
	return bifang_source_of_file(x->lake->table, file_at(x, i)->path);
}

/* Takes the run's files out of `open`, which maps the key of a source to its index in the plan. */
static void
match_run(const BifangKeyIndex *x, const BifangKeyRun *run, BfMap *open, BifangIndexedRun *out)
{
	Size n = (Size) run->n_files;

	*out = (BifangIndexedRun){.run = *run, .in_plan = palloc(n * sizeof *out->in_plan)};
	out->run.files = memcpy(palloc(n * sizeof *run->files), run->files, n * sizeof *run->files);
	out->run.fences = memcpy(palloc((Size) run->n_fences * sizeof *run->fences), run->fences,
							 (Size) run->n_fences * sizeof *run->fences);
	out->in_log = bifang_run_is_of_load(run) && run->format == x->key.format &&
				  bf_rangeset_count(bf_coverage_of(&x->lake->plan->covered_parquet,
												   run->files[0])) < run->n_items;
	for (int32 i = 0; i < run->n_files; i++)
	{
		int64_t *at = run->format == x->key.format ? bf_map_find_number(open, run->files[i]) : NULL;

		out->in_plan[i] = at != NULL ? (int32) *at : -1;
		if (out->in_plan[i] < 0)
			continue;
		out->n_live_files++;
		out->n_live_rows +=
			bf_ice_rows(file_at(x, (int32) *at)->record_count, file_at(x, (int32) *at)->file_size);
		*at = -1;
	}
}

/* TRUNCATE removes all runs, and its files stay in the plan until it is published. A DELETE
 * changes no run, so its rollback would not renew the cache. */
static void
list_unindexed(const BifangKeyIndex *x, const BfMap *open, Cache *c)
{
	BifangKeyCover *cover = &c->cover;
	List *touched = NIL;
	bool asked = false;
	int64_t *ignored;

	cover->unindexed = MemoryContextAllocHuge(
		GetMemoryChunkContext(c), sizeof *cover->unindexed * (Size) x->lake->plan->n_files);
	for (int32 i = 0; i < x->lake->plan->n_files; i++)
	{
		const BifangTouched *changed;

		if (file_at(x, i)->logical ||
			*bf_map_find_number(open, bifang_key_index_source(x, i).key) < 0)
			continue;
		if (!asked)
			touched = bifang_touched(bifang_changes_pending(x->key.table_id, x->snap, false));
		asked = true;
		changed = bifang_touched_find(touched, bifang_key_index_source(x, i));
		if (changed != NULL && changed->truncated != NULL &&
			!bf_change_drops_file(changed->truncated))
			continue;
		cover->unindexed[cover->n_unindexed++] = i;
		BIFANG_CALL(bf_map_put_number, &c->unindexed, bifang_key_index_source(x, i).key, i,
					&ignored);
		cover->unindexed_rows += bf_ice_rows(file_at(x, i)->record_count, file_at(x, i)->file_size);
	}
}

static void
find_cover(const BifangKeyIndex *x, const BifangKeyState *state, Cache *c)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang key cover");
	BfArena *a = bifang_arena(scratch.cxt, "files", BIFANG_ARENA_MAX_METADATA);
	List *runs = bifang_key_runs(x->key.table_id, x->snap, true);
	BfMap open;
	int64_t *at;

	bf_map_init(&open, a, 0);
	for (int32 i = 0; i < x->lake->plan->n_files; i++)
		if (!file_at(x, i)->logical)
			BIFANG_CALL(bf_map_put_number, &open, bifang_key_index_source(x, i).key, i, &at);
	/* After another engine has set main back, rows are in the log again without entries. */
	if (state->moved != NULL && state->format == x->key.format)
		BIFANG_CALL(bf_coverage_has_all, a, &x->lake->plan->covered_parquet, state->moved,
					&c->cover.has_log);
	MemoryContextSwitchTo(GetMemoryChunkContext(c));
	c->cover.runs = palloc(sizeof *c->cover.runs * (Size) list_length(runs));
	bifang_foreach (BifangKeyRun, run, runs)
		match_run(x, run, &open, &c->cover.runs[c->cover.n_runs++]);
	MemoryContextSwitchTo(scratch.cxt);
	list_unindexed(x, &open, c);
	bifang_scratch_end(scratch);
}

/* ---- the session's cache ---- */

/* A key without a stored state is never current, because nothing would show a TRUNCATE. */
static bool
is_current(const Cache *c, const BifangKeyIndex *x, const BifangKeyState *state)
{
	List *runs;

	if (c->format != x->key.format || state->moved == NULL || c->generation != state->generation ||
		strcmp(c->metadata_path, x->lake->table->metadata_path) != 0)
		return false;
	runs = bifang_key_runs(x->key.table_id, x->snap, false);
	for (int i = 0; i < Min(list_length(runs), c->cover.n_runs); i++)
		if (((const BifangKeyRun *) list_nth(runs, i))->id != c->cover.runs[i].run.id)
			return false;
	return list_length(runs) == c->cover.n_runs;
}

static Cache *
new_cache(const BifangKeyIndex *x, const BifangKeyState *state)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang key index", ALLOCSET_SMALL_SIZES);
	Cache *c = MemoryContextAlloc(cxt, sizeof *c);

	*c = (Cache){.format = x->key.format,
				 .generation = state->generation,
				 .metadata_path = MemoryContextStrdup(cxt, x->lake->table->metadata_path),
				 .arena = bifang_cache_arena(BIFANG_CACHE_DELETES, cxt, "deleted rows")};
	bf_map_init(&c->deleted, c->arena, 0);
	bf_map_init(&c->unindexed, c->arena, 0);
	BIFANG_CALL(bf_ice_ledger_deletes, c->arena, x->lake->table->metadata, NULL, &c->vectors);
	find_cover(x, state, c);
	return c;
}

BifangKeyIndex *
bifang_key_index(const BifangKey *key, Oid relid, const BifangLake *lake, Snapshot snap)
{
	BifangKeyIndex *x = palloc(sizeof *x);
	const char *name = psprintf(INT64_FORMAT, key->table_id);
	BifangCacheEntry *entry = bifang_cache_find(&caches, name);
	BifangKeyState state;

	*x = (BifangKeyIndex){.key = *key, .relid = relid, .lake = lake, .snap = snap};
	(void) bifang_key_state_find(key->table_id, snap, &state);
	if (entry == NULL || !is_current(entry->value, x, &state))
	{
		Cache *fresh = new_cache(x, &state);

		entry = bifang_cache_put(&caches, name, bifang_cache_version(0), fresh,
								 GetMemoryChunkContext(fresh));
	}
	bifang_cache_pin(CurrentMemoryContext, caches.lru, &entry->item);
	x->cache = entry->value;
	x->cover = &x->cache->cover;
	x->followed = bifang_follow_pending(lake->table, relid, key->table_id, snap).places;
	return x;
}

bool
bifang_key_index_covers(const BifangKeyIndex *x, const BfIceDataFile *f)
{
	return bf_map_find_number(&x->cache->unindexed,
							  bifang_source_of_file(x->lake->table, f->path).key) == NULL;
}

/* ---- published deletes ---- */

static bool
is_deleted_in_lake(const BifangKeyIndex *x, const BifangKeyPlace *p)
{
	Cache *c = x->cache;
	const BfIceLedgerVector *vector =
		p->file < 0 ? bf_ice_ledger_vector(&c->vectors, p->source.key) : NULL;
	int64_t *known;

	if (p->file < 0 ? vector == NULL : bf_ice_n_deletes(file_at(x, p->file)) == 0)
		return false;
	known = bf_map_find_number(&c->deleted, p->source.key);
	if (known == NULL)
	{
		BfRows *rows = MemoryContextAlloc(GetMemoryChunkContext(c), sizeof *rows);

		bf_rows_init(rows, c->arena);
		if (vector != NULL)
			BIFANG_CALL(bf_ledger_vector_read, c->arena, x->lake->table, vector, rows);
		else
		{
			bifang_check_file_access(x->relid, x->lake->table, file_at(x, p->file));
			bifang_file_deleted_rows(x->lake->table, file_at(x, p->file), rows);
		}
		BIFANG_CALL(bf_map_put_number, &c->deleted, p->source.key, (intptr_t) rows, &known);
	}
	return bf_rows_has((const BfRows *) (intptr_t) *known, (uint64) p->row);
}

/* ---- searching ---- */

void
bifang_key_index_begin(BifangKeyIndex *x, bool writes)
{
	x->writes = writes;
	x->loads_seen = -1;
	x->entries = bifang_key_entries_open(x->key.table_id, writes);
	x->blocks = bifang_key_blocks_open();
	x->deleted = bifang_deleted_open_to_read();
}

void
bifang_key_index_end(BifangKeyIndex *x)
{
	bifang_deleted_close(x->deleted);
	bifang_indexed_close(x->blocks);
	bifang_key_entries_close(x->entries);
	x->entries = NULL;
}

bool
bifang_key_index_has_lost(const BifangKeyIndex *x, const BifangKeyPlace *p)
{
	const BfCoverage *moved = &x->lake->plan->covered_parquet;
	const BifangTouched *followed = bifang_touched_find(x->followed, p->source);

	return (p->file < 0 && bf_rangeset_contains(bf_coverage_of(moved, p->source.key), p->row)) ||
		   is_deleted_in_lake(x, p) ||
		   (followed != NULL &&
			(followed->truncated != NULL || bf_rows_has(followed->followed, (uint64) p->row)));
}

static BifangRowFate
fate_of(const BifangKeyIndex *x, BifangKeyPlace *p)
{
	if (p->source.key == BIFANG_KEY_UNPLACED || TransactionIdIsValid(p->running))
		return BIFANG_ROW_THERE;
	if (bifang_key_index_has_lost(x, p))
		return BIFANG_ROW_GONE;
	return bifang_deleted_fate(x->deleted, x->key.table_id, p->source.key, p->row, x->snap,
							   x->writes ? &p->running : NULL);
}

bool
bifang_key_index_has_entry(const BifangKeyIndex *x, int64 ledger_id, int64 entry)
{
	return fate_of(x, &(BifangKeyPlace){.source.key = ledger_id, .row = entry, .file = -1}) ==
		   BIFANG_ROW_THERE;
}

static List *
add_place(const BifangKeyIndex *x, List *places, BifangKeyPlace p)
{
	p.fate = fate_of(x, &p);
	return lappend(places, bifang_copy_bytes(&p, sizeof p));
}

static List *
add_of_run(const BifangKeyIndex *x, List *places, const BifangIndexedRun *run, const BfPkKey *key)
{
	BifangRunReader r;
	int order = -1;

	bifang_run_begin(&r, &x->blocks, &run->run, key, x->snap);
	while (order <= 0 && bifang_run_next(&r))
	{
		int32 file = run->in_plan[r.block.item.file];

		order = bf_pk_compare(&r.block.item.key, key);
		if (order == 0 && file >= 0)
			places = add_place(x, places,
							   (BifangKeyPlace){.source = bifang_key_index_source(x, file),
												.row = r.block.item.row,
												.file = file});
	}
	bifang_run_end(&r);
	return places;
}

/* ---- loads ---- */

void
bifang_key_index_notify_load(void)
{
	pg_atomic_uint32 *loads = bifang_shared(BIFANG_SHARED_LOADS);

	if (loads != NULL)
		pg_atomic_fetch_add_u32(loads, 1);
}

static bool
has_run(const BifangKeyIndex *x, int64 id)
{
	for (int32 i = 0; i < x->cover->n_runs; i++)
		if (x->cover->runs[i].run.id == id)
			return true;
	return false;
}

/* The counter spares a writer from looking for each of its keys. */
const List *
bifang_key_index_late_runs(BifangKeyIndex *x)
{
	pg_atomic_uint32 *loads = bifang_shared(BIFANG_SHARED_LOADS);
	int64 count = loads != NULL ? (int64) pg_atomic_read_u32(loads) : -1;
	MemoryContext caller;
	SnapshotData dirty;
	bool any = false;

	if (count >= 0 && count == x->loads_seen)
		return x->late_runs;
	x->loads_seen = count;
	x->late_runs = NIL;
	InitDirtySnapshot(dirty);
	bifang_foreach (const BifangKeyRun, run, bifang_key_runs(x->key.table_id, &dirty, false))
		any |= !has_run(x, run->id);
	if (!any)
		return NIL;
	caller = MemoryContextSwitchTo(count >= 0 ? GetMemoryChunkContext(x) : CurrentMemoryContext);
	bifang_foreach (BifangKeyRun, run, bifang_key_runs(x->key.table_id, &dirty, true))
		if (bifang_run_is_of_load(run) && !has_run(x, run->id))
			x->late_runs = lappend(x->late_runs, run);
	MemoryContextSwitchTo(caller);
	return x->late_runs;
}

/* Has bifang.repair() given the entry up? */
static bool
is_lost(int64 ledger_id, int64 entry)
{
	const BifangLedger *l = bifang_catalog_ledger_at_rest(ledger_id);
	BfRangeSet lost;

	if (l == NULL || l->lost == NULL)
		return false;
	lost = bifang_ledger_lost(bifang_arena(CurrentMemoryContext, "lost", BIFANG_ARENA_MAX_METADATA),
							  l);
	return bf_rangeset_contains(&lost, entry);
}

/* All items of a load with one key name the same row. */
static List *
add_of_load(const BifangKeyIndex *x, List *places, const BifangKeyRun *run, Snapshot snap,
			const BfPkKey *key)
{
	BifangKeyPlace p = {.source.key = run->files[0], .row = -1, .file = -1};
	BifangRunReader r;

	/* Before the search: blocks that it finds afterwards are committed. */
	if (TransactionIdIsValid(run->running) && TransactionIdIsInProgress(run->running))
		p.running = run->running;
	bifang_run_begin(&r, &x->blocks, run, key, snap);
	if (bifang_run_next(&r) && bf_pk_compare(&r.block.item.key, key) == 0)
		p.row = r.block.item.row;
	bifang_run_end(&r);
	return p.row < 0 || (x->writes && is_lost(p.source.key, p.row)) ? places
																	: add_place(x, places, p);
}

static List *
add_of_loads(BifangKeyIndex *x, List *places, const BfPkKey *key)
{
	SnapshotData dirty;

	for (const BifangIndexedRun *r = x->cover->runs; r < x->cover->runs + x->cover->n_runs; r++)
		if (r->in_log && r->run.files[0] != x->own_load)
			places = add_of_load(x, places, &r->run, x->snap, key);
	if (!x->writes)
		return places;
	(void) bifang_key_index_late_runs(x);
	InitDirtySnapshot(dirty);
	bifang_foreach (BifangKeyRun, run, x->late_runs)
		places = add_of_load(x, places, run, &dirty, key);
	return places;
}

List *
bifang_key_index_find(BifangKeyIndex *x, const BfPkKey *key)
{
	List *places = NIL;

	bifang_foreach (BifangKeyEntry, e,
					bifang_key_entries_find(x->entries, key, x->writes ? NULL : x->snap, NULL))
		/* A shared entry outlives the loss of some of its rows. */
		if (!x->writes || ItemPointerIsValid(&e->tid) || !is_lost(e->ledger_id, e->entry))
			places = add_place(x, places,
							   (BifangKeyPlace){.source.key = e->ledger_id,
												.row = e->entry,
												.file = -1,
												.entry = e,
												.running = e->running});
	for (int32 i = 0; i < x->cover->n_runs; i++)
		if (x->cover->runs[i].n_live_files > 0)
			places = add_of_run(x, places, &x->cover->runs[i], key);
	return add_of_loads(x, places, key);
}

/* ---- a group of keys ---- */

static uint64
keys_of_run(BifangKeyIndex *x, const BifangKeyRun *run, const BfPkKey *key, Snapshot snap)
{
	const BfPkKey end = bf_pk_group_end(key);
	BifangRunReader r;
	uint64 found = 0;
	bool more;

	bifang_run_begin(&r, &x->blocks, run, key, snap);
	while ((more = bifang_run_next(&r)) && bf_pk_compare(&r.block.item.key, &end) <= 0)
		if (bf_pk_share_group(&r.block.item.key, key))
			found |= bf_pk_group_bit(&r.block.item.key);
	bifang_run_end(&r);
	/* A fence has stopped the reader within the group. */
	return !more && r.end != NULL ? PG_UINT64_MAX : found;
}

uint64
bifang_key_index_unused(BifangKeyIndex *x, const BfPkKey *key)
{
	uint64 used = (bf_pk_group_bit(key) - 1) | bifang_key_entries_of_group(x->entries, key);
	SnapshotData dirty;

	Assert(x->writes);
	for (const BifangIndexedRun *r = x->cover->runs; r < x->cover->runs + x->cover->n_runs; r++)
		if (r->n_live_files > 0 || r->in_log)
			used |= keys_of_run(x, &r->run, key, x->snap);
	InitDirtySnapshot(dirty);
	bifang_foreach (const BifangKeyRun, run, bifang_key_index_late_runs(x))
		used |= keys_of_run(x, run, key, &dirty);
	return ~used;
}
