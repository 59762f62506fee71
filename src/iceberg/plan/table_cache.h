/*
 * iceberg/plan/table_cache.h: loaded tables, kept in a BfLru by their metadata file.
 *
 * An entry is one metadata file, known by its key (io/identity.h), with a location map. Metadata
 * files are written once, so an entry never grows stale. A new commit is another entry, which takes
 * the place of the older ones of its directory. The caller pins the entries that it uses.
 */
#ifndef BF_ICEBERG_PLAN_TABLE_CACHE_H
#define BF_ICEBERG_PLAN_TABLE_CACHE_H

#include "base/lru.h"
#include "iceberg/plan/cache.h"
#include "iceberg/table/table.h"

typedef struct BfIceCachedTable
{
	BfLruItem item;
	const BfIceTable *table; /* without a store, since each user brings one */
	const BfIcePlan *plan;	 /* NULL until it is asked for */
	const char *map;		 /* the location map; "" = none */
	BfPathInfo identity;
	size_t tree_text_bytes;
} BfIceCachedTable;

/* Finds or loads the table. With `may_be_lean`, it loses its JSON tree if the cache is large. */
extern BfStatus
bf_ice_cached_open(BfLru *cache, BfStore *store, const char *metadata_path, const char *map,
				   bool may_be_lean, BfIceCachedTable **out, BfError *err) BF_MUST_CHECK;
/* Returns NULL unless it is a local file that exists and is cached. */
extern BfIceCachedTable *
bf_ice_cached_find(BfLru *cache, const char *metadata_path, const char *map);
/* The entry without a map that a table was copied from, or NULL. */
extern BfIceCachedTable *bf_ice_cached_entry(const BfLru *cache, const BfIceTable *t);
/* Gives a pinned entry the plan of all current files. `t` is its table, with a store. */
extern BfStatus bf_ice_cached_plan(BfLru *cache, BfIceCachedTable *e, const BfIceTable *t,
								   BfIceCache *manifests, BfError *err) BF_MUST_CHECK;

#endif
