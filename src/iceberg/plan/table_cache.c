/*
 * iceberg/plan/table_cache.c: see table_cache.h.
 */
#include "iceberg/plan/table_cache.h"

#include "iceberg/spec/internal.h"
#include "iceberg/spec/metadata_lean.h"
#include "iceberg/spec/shared.h"
#include "io/identity.h"
#include "store/uri.h"

/* Beyond so much, further tables are kept lean. */
#define WHOLE_BYTES_MAX ((size_t) 8 * 1024 * 1024)
/* What the JSON tree takes, which no arena counts, in terms of the file's size. */
#define TREE_FACTOR 8
/* A table that has changed keeps the text of its history too, if its file is no larger. */
#define TEXT_BYTES_MAX ((int64_t) 2 * 1024 * 1024)
#define ENTRY_BYTES_MAX ((size_t) 1 << 30)

static BfIceCachedTable *
entry_of(BfLruItem *item)
{
	return (BfIceCachedTable *) item;
}

static bool
is_in_same_directory(const char *path, const char *other)
{
	const char *slash = strrchr(path, '/');
	const size_t n = slash == NULL ? 0 : (size_t) (slash - path) + 1;

	return strncmp(other, path, n) == 0 && strchr(other + n, '/') == NULL;
}

/* Older metadata of the same directory: its table has moved on. */
static void
drop_older(BfLru *cache, const BfLruItem *newest)
{
	BfLruItem *older;

	BF_ASSERT(newest->kept);
	for (BfLruItem *item = cache->newest; item != NULL; item = older)
	{
		older = item->older;
		if (item != newest && item->holds == 0 && is_in_same_directory(newest->path, item->path))
			bf_lru_evict(cache, item);
	}
}

/* The version of the table that was used last; NULL = none is kept. */
static const BfIceMetadata *
earlier_version(const BfLru *cache, const char *path)
{
	for (BfLruItem *item = cache->newest; item != NULL; item = item->older)
		if (is_in_same_directory(path, item->path))
			return entry_of(item)->table->metadata;
	return NULL;
}

static BfIceCachedTable *
find(BfLru *cache, const char *path, const char *map, const BfPathInfo *identity)
{
	BfLruItem *next;

	for (BfLruItem *item = bf_lru_find(cache, path, NULL); item != NULL; item = next)
	{
		next = bf_lru_find(cache, path, item);
		if (strcmp(entry_of(item)->map, map) != 0)
			continue;
		if (bf_same_file(&entry_of(item)->identity, identity))
		{
			bf_lru_touch(cache, item);
			return entry_of(item);
		}
		if (item->holds == 0) /* replaced by another file of that name */
			bf_lru_evict(cache, item);
	}
	return NULL;
}

static BfStatus
fill(BfIceCachedTable *e, BfFileRef file, const char *map, const BfIceMetadata *earlier,
	 bool wants_lean, BfError *err)
{
	BfArena *a = e->item.arena;
	BfLocationMap *pairs = NULL;
	BfIceTable *table;

	BF_TRY_PTR(a, e->map, bf_arena_strdup(a, map), err);
	if (map[0] != '\0')
		BF_TRY(bf_location_map_parse(a, e->map, &pairs, err));
	BF_TRY(bf_ice_load_mapped(a, file, pairs, earlier, NULL, &table, err));
	table->location.store = NULL; /* each user of the entry brings a store */
	e->table = table;
	e->tree_text_bytes = (size_t) table->metadata_bytes;
	/* A commit, and the comparison of a local copy with its catalog, need the tree. */
	if (wants_lean && !bf_ice_is_local_copy(table->metadata))
		BF_TRY(bf_ice_metadata_make_lean(a, table->metadata, &e->tree_text_bytes, err));
	else if (earlier != NULL && table->metadata_bytes <= TEXT_BYTES_MAX)
		BF_TRY(bfi_history_keep_text(a, table->metadata, earlier, err));
	return BF_OK;
}

static BfStatus
load(BfLru *cache, BfFileRef file, const char *map, const BfFileKey *key, bool may_be_lean,
	 BfIceCachedTable **out, BfError *err)
{
	BfLruItem *item;
	BfStatus status;

	BF_TRY(
		bf_lru_item_new(cache, "lake table", key->name, sizeof **out, ENTRY_BYTES_MAX, &item, err));
	entry_of(item)->identity = key->info;
	status = fill(entry_of(item), file, map, earlier_version(cache, key->name),
				  may_be_lean && cache->bytes > WHOLE_BYTES_MAX, err);
	if (status != BF_OK)
	{
		bf_lru_item_drop(item);
		return status;
	}
	*out = entry_of(item);
	bf_lru_insert(cache, item);
	bf_lru_grow(cache, item, (*out)->tree_text_bytes * TREE_FACTOR);
	drop_older(cache, item);
	return BF_OK;
}

static BfStatus
open_file(BfLru *cache, BfFileRef file, const char *map, bool may_be_lean, BfIceCachedTable **out,
		  BfError *err)
{
	BfFileKey key;

	BF_TRY(bf_file_key(cache->host, file, &key, err));
	if (key.info.kind != BF_PATH_FILE && !bf_is_uri(file.uri))
	{
		(void) bf_error(err, BF_ERR_NOTFOUND, "the table's metadata file is missing");
		return bf_error_object(err, file.uri);
	}
	*out = key.info.kind == BF_PATH_FILE ? find(cache, key.name, map, &key.info) : NULL;
	return *out != NULL ? BF_OK : load(cache, file, map, &key, may_be_lean, out, err);
}

BfStatus
bf_ice_cached_open(BfLru *cache, BfStore *store, const char *metadata_path, const char *map,
				   bool may_be_lean, BfIceCachedTable **out, BfError *err)
{
	BfFileRef file = bf_file_ref(store, metadata_path);
	BfStatus status;
	BfArena *a;

	if (!bf_is_uri(metadata_path))
		return open_file(cache, file, map, may_be_lean, out, err);
	a = bf_arena_new(cache->host, "metadata file", ENTRY_BYTES_MAX);
	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = bf_ice_metadata_file(a, store, metadata_path, &file, err);
	if (status == BF_OK)
		status = open_file(cache, file, map, may_be_lean, out, err);
	bf_arena_free(a);
	return status;
}

BfIceCachedTable *
bf_ice_cached_find(BfLru *cache, const char *metadata_path, const char *map)
{
	BfError ignored = {0};
	BfFileKey key;

	if (bf_is_uri(metadata_path) ||
		bf_file_key(cache->host, bf_file_ref(NULL, metadata_path), &key, &ignored) != BF_OK ||
		key.info.kind != BF_PATH_FILE)
		return NULL;
	return find(cache, key.name, map, &key.info);
}

/* The statement has just opened it, so it is among the first. */
BfIceCachedTable *
bf_ice_cached_entry(const BfLru *cache, const BfIceTable *t)
{
	for (BfLruItem *item = cache->newest; item != NULL; item = item->older)
		if (entry_of(item)->table->metadata == t->metadata && entry_of(item)->map[0] == '\0')
			return entry_of(item);
	return NULL;
}

BfStatus
bf_ice_cached_plan(BfLru *cache, BfIceCachedTable *e, const BfIceTable *t, BfIceCache *manifests,
				   BfError *err)
{
	const BfIceAt now = {.kind = BF_ICE_AT_CURRENT};
	const BfArenaMark mark = bf_arena_mark(e->item.arena);
	const size_t before = bf_arena_bytes(e->item.arena);
	BfIceScan scan = {.cache = manifests, .coverage = true};
	BfIcePlan *plan;
	BfStatus status;

	BF_ASSERT(e->item.holds > 0 && e->plan == NULL);
	BF_TRY(bf_ice_at_resolve(t, &now, &scan.point, err));
	status = bf_ice_plan_scan(e->item.arena, t, &scan, &plan, err);
	if (status != BF_OK)
	{
		bf_arena_rewind(e->item.arena, mark);
		return status;
	}
	e->plan = plan;
	bf_lru_grow(cache, &e->item, bf_arena_bytes(e->item.arena) - before);
	bf_lru_trim(cache);
	return BF_OK;
}
