/*
 * pg/catalog/cache.c: Iceberg metadata kept between queries; see cache.h.
 */
#include "pg/catalog/cache.h"

#include "access/xact.h"
#include "postmaster/bgworker.h"

#include "base/lru.h"
#include "iceberg/plan/cache.h"
#include "iceberg/plan/table_cache.h"
#include "pg/server/cache.h"
#include "pg/server/cache_memory.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "read/readers/footer_cache.h"

/* A statement opens its table several times, whatever the setting says. */
#define TABLES_KB_MIN (16 * 1024)
/* A maintenance worker comes back to little of what it has read, and has several colleagues. */
#define WORKER_SHARES 4
#define UNUSED_US USECS_PER_HOUR
#define SCHEMA_BYTES_MAX ((size_t) 16 * 1024 * 1024)

/* The process's caches, each with the size that it was made for. With 0 there is no cache. */
typedef struct ScanCaches
{
	BfIceCache *manifests;
	size_t manifest_bytes;
	BfFooterCache *footers;
	size_t footer_bytes;
} ScanCaches;

static ScanCaches caches;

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

/* No new version tells of a table that was dropped. It goes with all else that is no longer used.
 */
static void
forget_unused(BfLru *tables)
{
	static TimestampTz period_began;
	const TimestampTz now = GetCurrentStatementStartTimestamp();

	if (now - period_began < UNUSED_US)
		return;
	period_began = now;
	bf_lru_end_period(tables);
	if (caches.manifests != NULL)
		bf_ice_cache_end_period(caches.manifests);
	if (caches.footers != NULL)
		bf_footer_cache_end_period(caches.footers);
}

static BfLru *
lakes(void)
{
	static BfLru lru;

	if (lru.host == NULL)
		bf_lru_init(&lru, bifang_cache_host(BIFANG_CACHE_METADATA), 0, NULL);
	lru.bytes_max = bytes_allowed(Max(bifang_metadata_cache_kb, TABLES_KB_MIN));
	forget_unused(&lru);
	return &lru;
}

static BfIceCachedTable *
open_entry(MemoryContext cxt, BfStore *store, const char *metadata_path, const char *map)
{
	BfIceCachedTable *e;

	BIFANG_CALL(bf_ice_cached_open, lakes(), store, metadata_path, map, !is_maintenance_worker(),
				&e);
	Assert(e->table != NULL && e->item.kept);
	bifang_cache_pin(cxt, lakes(), &e->item);
	return e;
}

static const BfIceTable *
table_with_store(MemoryContext cxt, const BfIceCachedTable *e, BfStore *store)
{
	BfIceTable *t = MemoryContextAlloc(cxt, sizeof *t);

	*t = *e->table;
	t->location.store = store;
	t->hold = BF_ICE_HOLD_ALL; /* until the table's consumers are known (pg/table/table.c) */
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
	BfIceCachedTable *e = bf_ice_cached_find(lakes(), metadata_path, map == NULL ? "" : map);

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
		bf_ledger_schemas_init(&known, bifang_cache_host(BIFANG_CACHE_OTHER), SCHEMA_BYTES_MAX);
	return bifang_metadata_cache_kb > 0 ? &known : NULL;
}

static void
forget_file(void *arg, const BfStore *store, const char *path)
{
	const ScanCaches *c = arg;

	if (c->footers != NULL)
		bf_footer_cache_forget(c->footers, store, path);
}

/* Sets c->manifests. A cache of another size is made anew. */
static BfStatus
size_manifest_cache(ScanCaches *c, const BfHost *h, size_t bytes, BfError *err)
{
	if (c->manifests != NULL && c->manifest_bytes != bytes)
	{
		bf_ice_cache_free(c->manifests);
		c->manifests = NULL;
	}
	if (c->manifests == NULL && bytes > 0)
		BF_TRY(bf_ice_cache_new(h, bytes, &c->manifests, err));
	if (c->manifests != NULL)
		bf_ice_cache_watch(c->manifests, forget_file, c);
	c->manifest_bytes = bytes;
	return BF_OK;
}

BfIceCache *
bifang_manifest_cache(void)
{
	BIFANG_CALL(size_manifest_cache, &caches, bifang_cache_host(BIFANG_CACHE_MANIFESTS),
				bytes_allowed(bifang_metadata_cache_kb));
	return caches.manifests;
}

static BfStatus
size_footer_cache(ScanCaches *c, const BfHost *h, size_t bytes, BfError *err)
{
	if (c->footers != NULL && c->footer_bytes != bytes)
	{
		bf_footer_cache_free(c->footers);
		c->footers = NULL;
	}
	if (c->footers == NULL && bytes > 0)
		BF_TRY(bf_footer_cache_new(h, bytes, &c->footers, err));
	c->footer_bytes = bytes;
	return BF_OK;
}

BfFooterCache *
bifang_footer_cache(void)
{
	BIFANG_CALL(size_footer_cache, &caches, bifang_cache_host(BIFANG_CACHE_FOOTERS),
				bytes_allowed(bifang_footer_cache_kb));
	return caches.footers;
}

static const BifangLake *
lake_with_plan(MemoryContext cxt, BfIceCachedTable *e, BfStore *store)
{
	BifangLake *lake = MemoryContextAlloc(cxt, sizeof *lake);

	lake->table = table_with_store(cxt, e, store);
	if (e->plan == NULL)
		BIFANG_CALL(bf_ice_cached_plan, lakes(), e, lake->table, bifang_manifest_cache());
	lake->plan = e->plan;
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
	BfIceCachedTable *e = bf_ice_cached_entry(lakes(), t);

	if (e == NULL)
		return bifang_lake_open(cxt, t->location.store, metadata_path);
	bifang_cache_pin(cxt, lakes(), &e->item);
	return lake_with_plan(cxt, e, t->location.store);
}
