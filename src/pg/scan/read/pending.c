/*
 * pg/scan/read/pending.c: a session's cache of the pending changes of tables; see taken.h.
 *
 * Reading all pending changes for each scan would make n single-row updates cost n * n. So a
 * session caches them for a few tables, and a scan reads only what has been added since.
 *
 * In a lane, changes become visible in the order of their ids (catalog/changes/changes.h). So what
 * was cached is a part of what a snapshot shows if the snapshot shows the last cached change of
 * each lane, and the table's pointer is the same: publishing a change moves the pointer. Otherwise
 * all is read anew, as after a rollback or for an older snapshot.
 *
 * Nothing is cached for a scan that cannot see all changes of its own transaction, since those of
 * nested statements are not in that order, nor under SERIALIZABLE, where reading the changes is
 * what detects conflicts.
 *
 * An entry only grows, and each scan notes how many of its changes it may see. So a cursor goes on
 * with its part while later statements add more.
 */
#include "pg/scan/read/taken.h"

#include "access/parallel.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "base/sort.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/server/cache.h"
#include "pg/server/cache_memory.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

#define TABLES_MAX 8
#define FIRST_IDS 4

/* The changes of one file or ledger. */
struct BifangCachedSource
{
	BifangSource source;
	const BifangChange *truncated; /* the latest TRUNCATE; NULL = none */
	int64 *ids;					   /* of the changes that take rows one by one */
	int64 n_ids;
	int64 n_ids_max;
	BfRows rows; /* of the first n_read of them; after an error also some of the first n_begun */
	int64 n_read;
	int64 n_begun;
};

/* The pending changes of one table, in a memory context of their own. */
typedef struct Table
{
	int64 id;
	const char *metadata_path;
	BfArena *arena;
	List *lane_ends; /* BifangChange *: the last of each lane, pending or not */
	List *sources;	 /* BifangCachedSource *, in the order of bifang_touched */
	int64 n_changes;
	int64 awaited; /* as bifang_changes_pending_awaited tells it */
	bool whole;	   /* false while it is extended, and after an error in that */
} Table;

/* The value is NULL for a table whose changes were forgotten. */
static BifangCache tables = {0, TABLES_MAX};

/* ---- tables ---- */

/* Returns NULL if no changes of the table are cached. */
static BifangCacheEntry *
entry_of(int64 table_id)
{
	char key[MAXINT8LEN + 1];
	BifangCacheEntry *entry;

	pg_lltoa(table_id, key);
	entry = bifang_cache_find(&tables, key);
	return entry != NULL && entry->value != NULL ? entry : NULL;
}

static BifangCacheEntry *
replace(int64 table_id, Table *t)
{
	return bifang_cache_put(&tables, psprintf(INT64_FORMAT, table_id), bifang_cache_version(0), t,
							t != NULL ? GetMemoryChunkContext(t) : NULL);
}

static Table *
new_table(int64 table_id, const char *metadata_path)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang pending changes", ALLOCSET_SMALL_SIZES);
	Table *t = MemoryContextAlloc(cxt, sizeof *t);

	*t = (Table){.id = table_id,
				 .metadata_path = MemoryContextStrdup(cxt, metadata_path),
				 .arena = bifang_cache_arena(BIFANG_CACHE_DELETES, cxt, "deleted rows")};
	return t;
}

/* The id of the lane's last cached change; 0: it has none. */
static int64
lane_end(const Table *t, int64 lane)
{
	bifang_foreach (const BifangChange, c, t->lane_ends)
		if (c->lane == lane)
			return c->id;
	return 0;
}

/* Does the snapshot show all that is cached? An extension that was created anew repeats the ids. */
static bool
is_shown(const Table *t, const char *metadata_path, Snapshot snap)
{
	if (!t->whole || strcmp(t->metadata_path, metadata_path) != 0)
		return false;
	bifang_foreach (const BifangChange, end, t->lane_ends)
	{
		List *found = bifang_changes_of_lane(t->id, end->lane, end->id - 1, end->id, snap);
		const BifangChange *now = found == NIL ? NULL : linitial(found);

		if (now == NULL || now->made_at != end->made_at ||
			now->sequence_number != end->sequence_number)
			return false;
	}
	return true;
}

/* ---- adding changes; the table's memory context is current ---- */

static BifangCachedSource *
source_at(const Table *t, int i)
{
	return list_nth(t->sources, i);
}

static BifangCachedSource *
cached_source(Table *t, BifangSource source)
{
	BifangCachedSource *s;
	int at;

	BF_SEARCH(int, at, list_length(t->sources), i,
			  bf_row_source_compare(source_at(t, i)->source, source) < 0);
	if (at < list_length(t->sources) &&
		bf_row_source_compare(source_at(t, at)->source, source) == 0)
		return source_at(t, at);
	s = palloc(sizeof *s);
	*s = (BifangCachedSource){
		.source = {source.key, source.file == NULL ? NULL : pstrdup(source.file)},
		.ids = palloc(FIRST_IDS * sizeof *s->ids),
		.n_ids_max = FIRST_IDS};
	bf_rows_init(&s->rows, t->arena);
	t->sources = list_insert_nth(t->sources, at, s);
	return s;
}

static BifangChange *
copy_change(const BifangChange *c, BifangSource source)
{
	BifangChange *copy = bifang_copy_bytes(c, sizeof *copy);

	copy->source = source;
	copy->origin = NULL;
	return copy;
}

static void
add_change(Table *t, const BifangChange *c)
{
	BifangCachedSource *s;

	t->n_changes++;
	if (c->kind == BIFANG_CHANGE_AFTER || bf_change_is_superseded(c))
		return;
	s = cached_source(t, c->source);
	if (c->kind == BIFANG_CHANGE_TRUNCATE)
	{
		if (s->truncated == NULL || s->truncated->id < c->id)
			s->truncated = copy_change(c, s->source);
		return;
	}
	if (s->n_ids == s->n_ids_max)
	{
		s->ids = repalloc_huge(s->ids, 2 * (Size) s->n_ids_max * sizeof *s->ids);
		s->n_ids_max *= 2;
	}
	s->ids[s->n_ids++] = c->id;
}

static void
extend(Table *t, const List *changes, const List *lane_ends)
{
	MemoryContext old = MemoryContextSwitchTo(GetMemoryChunkContext(t));

	t->whole = false;
	bifang_foreach (const BifangChange, c, changes)
	{
		CHECK_FOR_INTERRUPTS();
		if (c->sequence_number == 0)
			add_change(t, c);
	}
	list_free_deep(t->lane_ends);
	t->lane_ends = NIL;
	bifang_foreach (const BifangChange, end, lane_ends)
		t->lane_ends = lappend(t->lane_ends, copy_change(end, (BifangSource){0}));
	t->whole = true;
	MemoryContextSwitchTo(old);
}

/* ---- for scans ---- */

/* False: one of the new changes may have copies, which are in no lane that is read here. */
static bool
catch_up(Table *t, Snapshot snap)
{
	List *lane_ends = bifang_changes_last(t->id, snap);
	List *changes = NIL;

	bifang_foreach (const BifangChange, end, lane_ends)
	{
		int64 known = lane_end(t, end->lane);

		if (known < end->id)
			changes = list_concat(changes,
								  bifang_changes_of_lane(t->id, end->lane, known, end->id, snap));
	}
	bifang_foreach (const BifangChange, c, changes)
		if (c->id <= t->awaited)
			return false;
	extend(t, changes, lane_ends);
	return true;
}

/* NULL: no change is pending. */
static BifangCacheEntry *
table_under(int64 table_id, const char *metadata_path, Snapshot snap)
{
	BifangCacheEntry *entry = entry_of(table_id);
	List *changes;
	int64 awaited;
	Table *t;

	if (entry != NULL && is_shown(entry->value, metadata_path, snap) &&
		catch_up(entry->value, snap))
		return entry;
	if (entry != NULL)
		(void) replace(table_id, NULL);
	changes = bifang_changes_pending_awaited(table_id, snap, &awaited);
	if (changes == NIL)
		return NULL;
	t = new_table(table_id, metadata_path);
	t->awaited = awaited;
	extend(t, changes, bifang_changes_last(table_id, snap));
	list_free_deep(changes);
	return replace(table_id, t);
}

static void
add_rows(const BifangTouched *of, Snapshot snap, BfRows *out)
{
	BifangCachedSource *s = of->cached;

	/* A later scan has read rows that this one must not lose, or has begun to. */
	if (s->n_begun > of->n_cached)
	{
		bifang_deleted_rows_of_ids(s->ids, of->n_cached, snap, out);
		return;
	}
	s->n_begun = of->n_cached;
	if (s->n_read < of->n_cached)
		bifang_deleted_rows_of_ids(s->ids + s->n_read, of->n_cached - s->n_read, snap, &s->rows);
	s->n_read = of->n_cached;
	BIFANG_CALL(bf_rows_add_all, out, &s->rows);
}

List *
bifang_pending_touched(int64 table_id, const char *metadata_path, Snapshot snap, int64 *n_changes)
{
	BifangCacheEntry *entry;
	List *touched = NIL;
	Table *t;

	if (!bifang_change_cache || IsolationIsSerializable() || IsParallelWorker() ||
		!bifang_changes_sees_own(snap))
	{
		List *changes = bifang_changes_pending(table_id, snap, true);

		*n_changes = list_length(changes);
		return bifang_touched(changes);
	}
	entry = table_under(table_id, metadata_path, snap);
	t = entry != NULL ? entry->value : NULL;
	*n_changes = t == NULL ? 0 : t->n_changes;
	if (t == NULL)
		return NIL;
	bifang_cache_pin(CurrentMemoryContext, tables.lru, &entry->item);
	bifang_foreach (BifangCachedSource, s, t->sources)
	{
		BifangTouched *of =
			BIFANG_NEW(BifangTouched, .source = s->source, .truncated = s->truncated, .cached = s,
					   .n_cached = s->n_ids, .add_cached_rows = add_rows);

		touched = lappend(touched, of);
	}
	return touched;
}

void
bifang_pending_grows(const BifangChange *c)
{
	const BifangCacheEntry *entry = entry_of(c->table_id);

	if (entry != NULL && c->id <= lane_end(entry->value, c->lane))
		(void) replace(c->table_id, NULL);
}
