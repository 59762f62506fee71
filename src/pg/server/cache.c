/*
 * pg/server/cache.c: see cache.h.
 */
#include "pg/server/cache.h"

#include "port/pg_bitutils.h"
#include "utils/inval.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_depend.h"
#include "pg/server/cache_memory.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "utils/fmgroids.h"

/* In the order of the bits of BifangWatched. */
static const int syscaches[] = {FOREIGNSERVEROID, USERMAPPINGOID, FOREIGNTABLEREL, AUTHOID,
								ATTNUM,			  TYPEOID,		  RELOID,		   NAMESPACEOID};
/* 0 until the catalog is first watched. */
static uint64 n_changes[lengthof(syscaches)];

static void
count_change(Datum bit, int cache, uint32 hash)
{
	n_changes[DatumGetInt32(bit)]++;
}

uint64
bifang_cache_version(int watched)
{
	uint64 version = 0;

	Assert(watched >= 0 && watched < 1 << lengthof(syscaches));
	for (; watched != 0; watched &= watched - 1)
	{
		const int bit = pg_rightmost_one_pos32(watched);

		if (n_changes[bit] == 0)
		{
			CacheRegisterSyscacheCallback(syscaches[bit], count_change, Int32GetDatum(bit));
			n_changes[bit] = 1;
		}
		version += n_changes[bit];
	}
	return version;
}

BifangCacheEntry *
bifang_cache_find(BifangCache *cache, const char *key)
{
	BfLruItem *item = cache->lru != NULL ? bf_lru_find(cache->lru, key, NULL) : NULL;

	if (item == NULL)
		return NULL;
	if (((BifangCacheEntry *) item)->version != bifang_cache_version(cache->watched))
	{
		bf_lru_evict(cache->lru, item);
		return NULL;
	}
	bf_lru_touch(cache->lru, item);
	return (BifangCacheEntry *) item;
}

static void
delete_context(void *cxt)
{
	MemoryContextDelete(cxt);
}

BifangCacheEntry *
bifang_cache_put(BifangCache *cache, const char *key, uint64 version, void *value,
				 MemoryContext owned)
{
	BifangCacheEntry *entry = bifang_cache_find(cache, key);
	BfLruItem *item;

	if (cache->lru == NULL)
	{
		cache->lru = MemoryContextAlloc(TopMemoryContext, sizeof *cache->lru);
		bf_lru_init(cache->lru, bifang_cache_host(BIFANG_CACHE_OTHER), SIZE_MAX, NULL);
	}
	if (entry != NULL || cache->lru->n >= cache->entries_max)
		bf_lru_evict(cache->lru, entry != NULL ? &entry->item : cache->lru->oldest);
	BIFANG_CALL(bf_lru_item_new, cache->lru, "cache entry", key, sizeof *entry,
				BIFANG_ARENA_MAX_METADATA, &item);
	if (owned != NULL && !bf_arena_on_cleanup(item->arena, delete_context, owned))
	{
		bf_lru_item_drop(item);
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	}
	if (owned != NULL)
		MemoryContextSetParent(owned, TopMemoryContext);
	entry = (BifangCacheEntry *) item;
	entry->version = version;
	entry->value = value;
	bf_lru_insert(cache->lru, item);
	return entry;
}

typedef struct Pin
{
	MemoryContextCallback callback;
	BfLru *lru;
	BfLruItem *item;
} Pin;

static void
unpin(void *arg)
{
	const Pin *pin = arg;

	bf_lru_unpin(pin->item);
	bf_lru_trim(pin->lru);
}

void
bifang_cache_pin(MemoryContext cxt, BfLru *lru, BfLruItem *item)
{
	Pin *pin = MemoryContextAlloc(cxt, sizeof *pin);

	*pin = (Pin){{unpin, pin}, lru, item};
	MemoryContextRegisterResetCallback(cxt, &pin->callback);
	bf_lru_pin(item);
}

static void *
copy_value(HeapTuple tuple, TupleDesc desc, AttrNumber column)
{
	bool is_null;
	const Datum value = heap_getattr(tuple, column, desc, &is_null);

	return is_null ? NULL : PG_DETOAST_DATUM_COPY(value);
}

List *
bifang_system_scan(Oid catalog, Oid index, int n_keys, ScanKey keys, AttrNumber column)
{
	Relation rel = table_open(catalog, AccessShareLock);
	SysScanDesc scan = systable_beginscan(rel, index, OidIsValid(index), NULL, n_keys, keys);
	List *rows = NIL;

	for (HeapTuple tuple; (tuple = systable_getnext(scan)) != NULL;)
		rows = lappend(rows, column != InvalidAttrNumber
								 ? copy_value(tuple, RelationGetDescr(rel), column)
								 : GETSTRUCT(heap_copytuple(tuple)));
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
	return rows;
}

List *
bifang_system_rows(Oid catalog, Oid index, AttrNumber column, Oid oid)
{
	ScanKeyData key;

	ScanKeyInit(&key, column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(oid));
	return bifang_system_scan(catalog, index, column != InvalidAttrNumber, &key, InvalidAttrNumber);
}

List *
bifang_system_dependents(Oid catalog, Oid oid)
{
	ScanKeyData keys[2];

	ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(catalog));
	ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(oid));
	return bifang_system_scan(DependRelationId, DependReferenceIndexId, lengthof(keys), keys,
							  InvalidAttrNumber);
}

static TimestampTz noted_statement;
static List *notes; /* of BifangNote, in TopMemoryContext */

bool
bifang_statement_has_note(BifangNote note)
{
	if (noted_statement != GetCurrentStatementStartTimestamp())
	{
		list_free_deep(notes);
		notes = NIL;
		noted_statement = GetCurrentStatementStartTimestamp();
	}
	bifang_foreach (const BifangNote, n, notes)
		if (n->object == note.object && n->number == note.number && strcmp(n->what, note.what) == 0)
			return true;
	return false;
}

void
bifang_statement_note(BifangNote note)
{
	MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);

	if (!bifang_statement_has_note(note))
		notes = lappend(notes, bifang_copy_bytes(&note, sizeof note));
	MemoryContextSwitchTo(caller);
}
