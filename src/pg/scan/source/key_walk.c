/*
 * pg/scan/source/key_walk.c: finds the rows of many keys, which come in ascending order; see
 * key_index.h.
 *
 * The walk remembers the next key of each run and of the entries, and looks at them again only when
 * the wanted key has reached that one. So its cost follows the smaller of the two sets of keys. The
 * deleted rows of a file or ledger are read once.
 */
#include "pg/scan/source/key_index.h"

#include "access/xact.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/scan/read/taken.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* Looking for the next entry costs several searches, so it waits for this many missing keys. */
#define MISSES_MIN 4

typedef struct Cursor
{
	const BifangKeyRun *run;
	const int32 *in_plan;  /* as in BifangIndexedRun; NULL: it is the run of a load */
	BifangSource *sources; /* by the run's file; a key of 0 is not known yet */
	BifangRunReader reader;
	bool has_ended;
} Cursor;

/* The rows that a file or ledger has lost beside those that the lake says. */
typedef struct Gone
{
	const BfRows *taken; /* NULL: none */
	int64 end;			 /* all rows before this one */
	BfRangeSet lost;
} Gone;

struct BifangKeyWalk
{
	BifangKeyIndex *index;
	bool is_late;
	SnapshotData dirty;
	Snapshot snap; /* the index's, or the dirty one */
	Cursor *cursors;
	int n_cursors;
	BfPkKey next_entry; /* no entry has a key between the last wanted one and this */
	bool has_entries;
	int64 n_misses; /* of the last keys, which had no entry */
	List *touched;
	BfArena *arena;
	BfMap gone; /* a source's key -> Gone * */
	MemoryContext key_cxt;
};

static void
add_cursor(BifangKeyWalk *w, const BifangKeyRun *run, const int32 *in_plan)
{
	if (in_plan != NULL || run->files[0] != w->index->own_load)
		w->cursors[w->n_cursors++] =
			(Cursor){run, in_plan, palloc0(sizeof(BifangSource) * (Size) run->n_files)};
}

/* The session's cache spares each upsert from reading the deletes of all those before it. Under
 * SERIALIZABLE it would count as a read of the whole table. */
static List *
pending_changes(const BifangKeyIndex *x)
{
	return IsolationIsSerializable()
			   ? bifang_touched(bifang_changes_pending(x->key.table_id, x->snap, false))
			   : bifang_pending_touched(x->key.table_id, x->lake->table->metadata_path, x->snap,
										&(int64){0});
}

BifangKeyWalk *
bifang_key_walk_begin(BifangKeyIndex *x, bool is_late)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang key walk");
	const List *late_runs = is_late ? bifang_key_index_late_runs(x) : NIL;
	BifangKeyWalk *w = palloc(sizeof *w);

	*w = (BifangKeyWalk){x, is_late, .snap = is_late ? &w->dirty : x->snap};
	InitDirtySnapshot(w->dirty);
	w->cursors = palloc(sizeof *w->cursors * (Size) (x->cover->n_runs + list_length(late_runs)));
	for (int i = 0; i < list_length(late_runs); i++)
		add_cursor(w, list_nth(late_runs, i), NULL);
	for (const BifangIndexedRun *r = x->cover->runs; r < x->cover->runs + x->cover->n_runs; r++)
		if (!is_late && (r->in_log || (r->n_live_files > 0 && !x->only_log)))
			add_cursor(w, &r->run, r->in_log ? NULL : r->in_plan);
	w->has_entries =
		bifang_key_entries_next(x->entries, &w->next_entry, w->snap, is_late ? x->snap : NULL);
	if (!is_late)
		w->touched = pending_changes(x);
	w->arena = bifang_arena(scratch.cxt, "deleted rows", BIFANG_ARENA_MAX_METADATA);
	bf_map_init(&w->gone, w->arena, 0);
	w->key_cxt = AllocSetContextCreate(scratch.cxt, "bifang key", ALLOCSET_DEFAULT_SIZES);
	MemoryContextSwitchTo(scratch.caller);
	return w;
}

void
bifang_key_walk_end(BifangKeyWalk *w)
{
	for (Cursor *c = w->cursors; c < w->cursors + w->n_cursors; c++)
		if (c->reader.rel != NULL)
			bifang_run_end(&c->reader);
	MemoryContextDelete(GetMemoryChunkContext(w));
}

bool
bifang_key_walk_has_more(const BifangKeyWalk *w)
{
	for (const Cursor *c = w->cursors; c < w->cursors + w->n_cursors; c++)
		if (!c->has_ended)
			return true;
	return w->has_entries;
}

/* ---- rows that are gone ---- */

static const Gone *
gone_of(BifangKeyWalk *w, BifangSource source)
{
	int64_t *known = bf_map_find_number(&w->gone, source.key);
	const BifangTouched *t;
	const BifangLedger *ledger;
	Gone *g;

	if (known != NULL)
		return (const Gone *) (intptr_t) *known;
	t = bifang_touched_find(w->touched, source);
	ledger = source.key > 0 ? bifang_catalog_ledger_at_rest(source.key) : NULL;
	g = palloc0(sizeof *g);
	if (t != NULL && t->truncated != NULL)
		g->end = source.file != NULL ? PG_INT64_MAX : t->truncated->end_entry;
	if (t != NULL && g->end < PG_INT64_MAX)
		g->taken = bifang_touched_rows(w->arena, t, w->snap);
	if (ledger != NULL && ledger->lost != NULL)
		g->lost = bifang_ledger_lost(w->arena, ledger);
	BIFANG_CALL(bf_map_put_number, &w->gone, source.key, (intptr_t) g, &known);
	return g;
}

bool
bifang_key_walk_is_gone(BifangKeyWalk *w, const BifangKeyPlace *p)
{
	const Gone *g = gone_of(w, p->source);

	return p->row < g->end || (g->taken != NULL && bf_rows_has(g->taken, (uint64) p->row)) ||
		   bf_rangeset_contains(&g->lost, p->row) || bifang_key_index_has_lost(w->index, p);
}

/* ---- one key ---- */

static List *
add_place(BifangKeyWalk *w, List *places, BifangKeyPlace p)
{
	MemoryContext caller;

	bifang_foreach (const BifangKeyPlace, place, places)
		if (place->source.key == p.source.key && place->row == p.row)
			return places;
	if (!w->is_late && p.source.key != BIFANG_KEY_UNPLACED && bifang_key_walk_is_gone(w, &p))
		return places;
	caller = MemoryContextSwitchTo(w->key_cxt);
	places = lappend(places, bifang_copy_bytes(&p, sizeof p));
	MemoryContextSwitchTo(caller);
	return places;
}

static List *
add_of_entries(BifangKeyWalk *w, const BfPkKey *key)
{
	const BifangKeyIndex *x = w->index;
	Snapshot except = w->is_late ? x->snap : NULL;
	MemoryContext caller = MemoryContextSwitchTo(w->key_cxt);
	List *entries = bifang_key_entries_find(x->entries, key, w->is_late ? NULL : x->snap, except);
	List *places = NIL;

	MemoryContextSwitchTo(caller);
	w->n_misses = entries == NIL ? w->n_misses + 1 : 0;
	if (w->n_misses >= MISSES_MIN)
	{
		w->next_entry = *key;
		w->has_entries = bifang_key_entries_next(x->entries, &w->next_entry, w->snap, except);
	}
	bifang_foreach (BifangKeyEntry, e, entries)
		places = add_place(
			w, places, (BifangKeyPlace){{e->ledger_id}, e->entry, -1, e, .running = e->running});
	return places;
}

static List *
add_of_run(BifangKeyWalk *w, List *places, Cursor *c, const BfPkKey *key)
{
	const BfPkItem *item = &c->reader.block.item;

	c->has_ended = !bifang_run_seek(&c->reader, &w->index->blocks, c->run, key, w->snap);
	for (; !c->has_ended && bf_pk_compare(&item->key, key) == 0;
		 c->has_ended = !bifang_run_next(&c->reader))
	{
		const int32 file = c->in_plan != NULL ? c->in_plan[item->file] : -1;
		BifangSource *source = &c->sources[item->file];

		if (c->in_plan != NULL && file < 0)
			continue;
		if (source->key == 0)
			*source = file < 0 ? (BifangSource){c->run->files[0]}
							   : bifang_key_index_source(w->index, file);
		places = add_place(w, places,
						   (BifangKeyPlace){*source, item->row, file, .running = c->run->running});
	}
	return places;
}

List *
bifang_key_walk_find(BifangKeyWalk *w, const BfPkKey *key)
{
	MemoryContext caller = MemoryContextSwitchTo(GetMemoryChunkContext(w));
	List *places = NIL;

	MemoryContextReset(w->key_cxt);
	if (w->has_entries && bf_pk_compare(&w->next_entry, key) <= 0)
		places = add_of_entries(w, key);
	for (Cursor *c = w->cursors; c < w->cursors + w->n_cursors; c++)
		if (!c->has_ended)
			places = add_of_run(w, places, c, key);
	MemoryContextSwitchTo(caller);
	return places;
}
