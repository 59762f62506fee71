/*
 * pg/catalog/cache.c: Iceberg metadata kept between queries; see cache.h.
 */
#include "pg/catalog/cache.h"

#include "postmaster/bgworker.h"
#include "utils/memutils.h"

#include "base/lru.h"
#include "iceberg/spec/metadata_lean.h"
#include "iceberg/spec/shared.h"
#include "io/identity.h"
#include "pg/server/cache.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

/* A statement opens its table several times, whatever the setting says. */
#define TABLES_KB_MIN (16 * 1024)
/* Beyond so much, further tables are kept lean. */
#define WHOLE_BYTES_MAX ((size_t) 8 * 1024 * 1024)
/* A maintenance worker comes back to little of what it has read, and has several colleagues. */
#define WORKER_SHARES 4
/* What the JSON tree takes, which no arena counts, in terms of the file's size. */
#define TREE_FACTOR 8
#define SCHEMA_BYTES_MAX ((size_t) 16 * 1024 * 1024)

typedef struct Entry
{
	BfLruItem item;
	BifangLake lake;
	const char *map; /* location map; "" = none */
	BfPathInfo identity;
	size_t tree_text_bytes;
} Entry;

static bool
is_maintenance_worker(void)
{
	return MyBgworkerEntry != NULL && strcmp(MyBgworkerEntry->bgw_library_name, "bifang_fdw") == 0;
}

static size_t
bytes_allowed(int setting_kb)
{
	return (size_t) setting_kb * 1024 / (is_maintenance_worker() ? WORKER_SHARES : 1);
}

static BfLru *
lakes(void)
{
	static BfLru lru;

	if (lru.host == NULL)
		bf_lru_init(&lru, bifang_host(), 0, NULL);
	lru.bytes_max = bytes_allowed(Max(bifang_metadata_cache_kb, TABLES_KB_MIN));
	return &lru;
}

static Entry *
entry_of(BfLruItem *item)
{
	return (Entry *) item;
}

/* Older metadata of the same directory: its table has moved on. */
static void
drop_older(const BfLruItem *newest)
{
	const char *slash = strrchr(newest->path, '/');
	size_t n = slash == NULL ? 0 : (size_t) (slash - newest->path) + 1;
	BfLruItem *older;

	Assert(newest->kept);
	for (BfLruItem *item = lakes()->newest; item != NULL; item = older)
	{
		older = item->older;
		if (item != newest && item->holds == 0 && strncmp(item->path, newest->path, n) == 0 &&
			strchr(item->path + n, '/') == NULL)
			bf_lru_evict(lakes(), item);
	}
}

static Entry *
find(const char *path, const char *map, const BfPathInfo *identity)
{
	BfLruItem *next;

	for (BfLruItem *item = bf_lru_find(lakes(), path, NULL); item != NULL; item = next)
	{
		next = bf_lru_find(lakes(), path, item);
		if (strcmp(entry_of(item)->map, map) != 0)
			continue;
		if (bf_same_file(&entry_of(item)->identity, identity))
		{
			bf_lru_touch(lakes(), item);
			return entry_of(item);
		}
		if (item->holds == 0) /* replaced by another file of that name */
			bf_lru_evict(lakes(), item);
	}
	return NULL;
}

/* A commit, and the comparison of a local copy with its catalog, need the tree. */
static bool
is_to_be_lean(const BfIceTable *t)
{
	return lakes()->bytes > WHOLE_BYTES_MAX && !is_maintenance_worker() &&
		   !bf_ice_is_local_copy(t->metadata);
}

static BfStatus
fill(Entry *e, BfFileRef file, const char *map, BfError *err)
{
	BfArena *a = e->item.arena;
	BfLocationMap *pairs = NULL;
	BfIceTable *table;

	BF_TRY_PTR(a, e->map, bf_arena_strdup(a, map), err);
	if (map[0] != '\0')
		BF_TRY(bf_location_map_parse(a, e->map, &pairs, err));
	BF_TRY(bf_ice_load_mapped(a, file, pairs, NULL, &table, err));
	table->location.store = NULL; /* each user of the entry brings a store */
	e->lake.table = table;
	e->tree_text_bytes = (size_t) table->metadata_bytes;
	if (is_to_be_lean(table))
		BF_TRY(bf_ice_metadata_make_lean(a, table->metadata, &e->tree_text_bytes, err));
	return BF_OK;
}

static Entry *
load(BfFileRef file, const char *map, const BfFileKey *key)
{
	BfLruItem *item;
	BfStatus status;
	BfError err;

	bf_error_clear(&err);
	BIFANG_CHECK(bf_lru_item_new(lakes(), "lake table", key->name, sizeof(Entry),
								 BIFANG_ARENA_MAX_METADATA, &item, &err),
				 &err);
	entry_of(item)->identity = key->info;
	status = fill(entry_of(item), file, map, &err);
	if (status != BF_OK)
	{
		bf_lru_item_drop(item);
		bifang_report(&err);
	}
	bf_lru_insert(lakes(), item);
	bf_lru_grow(lakes(), item, entry_of(item)->tree_text_bytes * TREE_FACTOR);
	drop_older(item);
	return entry_of(item);
}

static Entry *
open_entry(MemoryContext cxt, BfStore *store, const char *metadata_path, const char *map)
{
	BfArena *a = bf_is_uri(metadata_path)
					 ? bifang_arena(cxt, "metadata file", BIFANG_ARENA_MAX_METADATA)
					 : NULL;
	BfFileRef file = bf_file_ref(store, metadata_path);
	BfFileKey key;
	BfError err;
	Entry *e = NULL;

	bf_error_clear(&err);
	if (a != NULL)
		BIFANG_CHECK(bf_ice_metadata_file(a, store, metadata_path, &file, &err), &err);
	BIFANG_CHECK(bf_file_key(bifang_host(), file, &key, &err), &err);
	if (key.info.kind == BF_PATH_FILE)
		e = find(key.name, map, &key.info);
	else if (a == NULL)
	{
		(void) bf_error(&err, BF_ERR_NOTFOUND, "the table's metadata file is missing");
		(void) bf_error_object(&err, metadata_path);
		bifang_report(&err);
	}
	if (e == NULL)
		e = load(file, map, &key);
	if (a != NULL)
		bifang_arena_free(a);
	Assert(e->lake.table != NULL && e->item.kept);
	bifang_cache_pin(cxt, lakes(), &e->item);
	return e;
}

static const BfIceTable *
table_with_store(MemoryContext cxt, const Entry *e, BfStore *store)
{
	BfIceTable *t = MemoryContextAlloc(cxt, sizeof *t);

	*t = *e->lake.table;
	t->location.store = store;
	return t;
}

const BfIceTable *
bifang_lake_table(MemoryContext cxt, BfStore *store, const char *metadata_path)
{
	return bifang_lake_table_mapped(cxt, store, metadata_path, NULL);
}

const BfIceTable *
bifang_lake_table_mapped(MemoryContext cxt, BfStore *store, const char *metadata_path,
						 const char *map)
{
	return table_with_store(cxt, open_entry(cxt, store, metadata_path, map == NULL ? "" : map),
							store);
}

const BfIceTable *
bifang_lake_table_cached(MemoryContext cxt, BfStore *store, const char *metadata_path,
						 const char *map)
{
	BfFileKey key;
	BfError ignored = {0};
	Entry *e;

	if (bf_is_uri(metadata_path) ||
		bf_file_key(bifang_host(), bf_file_ref(store, metadata_path), &key, &ignored) != BF_OK ||
		key.info.kind != BF_PATH_FILE)
		return NULL;
	e = find(key.name, map == NULL ? "" : map, &key.info);
	if (e == NULL)
		return NULL;
	bifang_cache_pin(cxt, lakes(), &e->item);
	return table_with_store(cxt, e, store);
}

BfLedgerSchemas *
bifang_ledger_schemas(void)
{
	static BfLedgerSchemas known;

	if (known.lru.host == NULL)
		bf_ledger_schemas_init(&known, bifang_host(), SCHEMA_BYTES_MAX);
	return bifang_metadata_cache_kb > 0 ? &known : NULL;
}

BfIceCache *
bifang_manifest_cache(void)
{
	static BfIceCache *cache = NULL;
	static int cache_kb = 0;
	BfError err;

	if (cache != NULL && cache_kb != bifang_metadata_cache_kb)
	{
		bf_ice_cache_free(cache);
		cache = NULL;
	}
	if (cache == NULL && bifang_metadata_cache_kb > 0)
	{
		bf_error_clear(&err);
		BIFANG_CHECK(
			bf_ice_cache_new(bifang_host(), bytes_allowed(bifang_metadata_cache_kb), &cache, &err),
			&err);
		cache_kb = bifang_metadata_cache_kb;
	}
	return cache;
}

/* NULL: none is wanted. It is never freed: scans that are open may still leave their pages. */
static BfPageCache *
page_cache(void)
{
	static BfPageCache *cache = NULL;
	static int cache_kb = 0;
	BfError err;

	if (cache == NULL && bifang_page_cache_kb > 0)
	{
		bf_error_clear(&err);
		BIFANG_CHECK(bf_page_cache_new(bifang_host(), 0, &cache, &err), &err);
	}
	if (cache != NULL && cache_kb != bifang_page_cache_kb)
		bf_page_cache_limit(cache, bytes_allowed(bifang_page_cache_kb));
	cache_kb = bifang_page_cache_kb;
	return bifang_page_cache_kb > 0 ? cache : NULL;
}

BfFooterCache *
bifang_footer_cache(void)
{
	static BfFooterCache *cache = NULL;
	static int cache_kb = 0;
	BfPageCache *pages = page_cache();
	BfError err;

	if (cache != NULL && cache_kb != bifang_footer_cache_kb)
	{
		bf_footer_cache_free(cache);
		cache = NULL;
	}
	if (cache == NULL && bifang_footer_cache_kb > 0)
	{
		bf_error_clear(&err);
		BIFANG_CHECK(
			bf_footer_cache_new(bifang_host(), bytes_allowed(bifang_footer_cache_kb), &cache, &err),
			&err);
		cache_kb = bifang_footer_cache_kb;
	}
	if (cache != NULL)
		bf_footer_cache_keep_pages(cache, pages);
	return cache;
}

static BfStatus
plan_all(Entry *e, const BfIceTable *t, BfIcePlan **plan, BfError *err)
{
	const BfIceAt now = {.kind = BF_ICE_AT_CURRENT};
	BfIceScan scan = {.cache = bifang_manifest_cache(), .coverage = true};

	BF_TRY(bf_ice_at_resolve(t, &now, &scan.point, err));
	return bf_ice_plan_scan(e->item.arena, t, &scan, plan, err);
}

static const BifangLake *
lake_with_plan(MemoryContext cxt, Entry *e, BfStore *store)
{
	BifangLake *lake = MemoryContextAlloc(cxt, sizeof *lake);

	Assert(e->item.holds > 0);
	lake->table = table_with_store(cxt, e, store);
	if (e->lake.plan == NULL)
	{
		BfArenaMark mark = bf_arena_mark(e->item.arena);
		size_t before = bf_arena_bytes(e->item.arena);
		BfIcePlan *plan;
		BfError err;
		BfStatus status;

		bf_error_clear(&err);
		status = plan_all(e, lake->table, &plan, &err);
		if (status != BF_OK)
		{
			bf_arena_rewind(e->item.arena, mark);
			bifang_report(&err);
		}
		e->lake.plan = plan;
		bf_lru_grow(lakes(), &e->item, bf_arena_bytes(e->item.arena) - before);
		bf_lru_trim(lakes());
	}
	lake->plan = e->lake.plan;
	return lake;
}

const BifangLake *
bifang_lake_open(MemoryContext cxt, BfStore *store, const char *metadata_path)
{
	return lake_with_plan(cxt, open_entry(cxt, store, metadata_path, ""), store);
}

const BifangLake *
bifang_lake_of(MemoryContext cxt, const BfIceTable *t, const char *metadata_path)
{
	/* The statement has just opened it, so it is among the first. */
	for (BfLruItem *item = lakes()->newest; item != NULL; item = item->older)
		if (entry_of(item)->lake.table->metadata == t->metadata && entry_of(item)->map[0] == '\0')
		{
			bifang_cache_pin(cxt, lakes(), item);
			return lake_with_plan(cxt, entry_of(item), t->location.store);
		}
	return bifang_lake_open(cxt, t->location.store, metadata_path);
}
