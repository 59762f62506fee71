/*
 * catalogs/rest/table_cache.h: a session's cache of per-table state: the vended credentials, the
 * token for commits, and the stores.
 *
 * Unlike the session itself, the cache is not thread-safe.
 */
#ifndef BF_CATALOGS_REST_TABLE_CACHE_H
#define BF_CATALOGS_REST_TABLE_CACHE_H

#include "catalogs/rest/vendor.h"
#include "iceberg/outside/outside.h"
#include "store/store.h"

/* A session's cache of per-table credentials and stores. Initialize `tables` to NULL. Entries live
 * as long as the arena, since their stores stay in use. */
typedef struct BfRestTableCache
{
	BfArena *arena; /* holds the entries; must not be the session's arena */
	BfRest *rest;
	struct BfRestCachedTable *tables;
} BfRestTableCache;

/* Describes a store that uses the credentials which the catalog vends for one table. */
typedef struct BfRestStoreSpec
{
	BfCatalogName name;
	/* The user's own settings and credentials; borrowed, and must outlive the cache. */
	const BfStore *own;
	/* Directories of the extension's own files; the first must not be NULL. */
	const char *own_dirs[BF_REST_OWN_DIRS];
	bool keeps_own_keys;
} BfRestStoreSpec;

extern BfStatus bf_rest_cache_vendor(BfRestTableCache *k, BfCatalogName name, BfRestVendor **out,
									 BfError *err) BF_MUST_CHECK;
/* Returns the cached store with the same `name`, `own` and own_dirs[0] as the spec, or NULL. */
extern BfStore *bf_rest_cache_find_store(const BfRestTableCache *k, const BfRestStoreSpec *spec);
extern BfStatus
bf_rest_cache_add_store(BfRestTableCache *k, const BfRestStoreSpec *spec, const char *principal,
						BfStore **out, BfError *err) BF_MUST_CHECK;

/* Caches the credentials and token of a loadTable response, and returns the table's state in *out.
 * The metadata is omitted if its version equals `known`, which may be NULL. */
extern BfStatus
bf_rest_cache_record_load(BfRestTableCache *k, BfArena *a, BfCatalogName name, const BfRestTable *t,
						  const char *known, BfIceOutside *out, BfError *err) BF_MUST_CHECK;
/*
 * These functions create a table and cache its token, or commit to a table with its cached token.
 * *result gets the table's new state if the response has it.
 */
extern BfStatus bf_rest_cache_create_table(BfRestTableCache *k, BfArena *a, BfCatalogName name,
										   const char *request, BfCatalogAnswer *answer,
										   BfIceOutside *result, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_rest_cache_commit_table(BfRestTableCache *k, BfArena *a, BfCatalogName name,
										   const char *request, BfCatalogAnswer *answer,
										   BfIceOutside *result, BfError *err) BF_MUST_CHECK;

#endif
