/*
 * pg/catalog/cache.h: Iceberg metadata and file lists, kept by this backend between queries.
 *
 * The entries are those of iceberg/plan/table_cache.h. They take at most
 * bifang.metadata_cache, least recently used ones go first; one that a query uses is pinned until
 * the query's memory context goes. Manifests have a cache of their own.
 */
#ifndef BIFANG_PG_CATALOG_CACHE_H
#define BIFANG_PG_CATALOG_CACHE_H

#include "postgres.h"

#include "read/readers/footer_cache.h"
#include "read/readers/ledger_schema.h"
#include "iceberg/plan/cache.h"
#include "iceberg/table/table.h"

/* With all files that the current snapshots name, and what they cover. */
typedef struct BifangLake
{
	const BfIceTable *table;
	const BfIcePlan *plan;
} BifangLake;

/* Pinned while `cxt` lives. The table borrows the store. Raises on any failure. */
extern const BifangLake *
bifang_lake_open(MemoryContext cxt, BfStore *store, const char *metadata_path);
/* The same for a table that came from this cache, without another look at its metadata file. */
extern const BifangLake *
bifang_lake_of(MemoryContext cxt, const BfIceTable *t, const char *metadata_path);
/* The table alone, without reading its manifests; pinned likewise. */
extern const BfIceTable *
bifang_lake_table(MemoryContext cxt, BfStore *store, const char *metadata_path);
/* The same with the option location_map; NULL = none. */
extern const BfIceTable *bifang_lake_table_mapped(MemoryContext cxt, BfStore *store,
												  const char *metadata_path, const char *map);
/* The same if it is a local file that exists and is cached, and else NULL. */
extern const BfIceTable *bifang_lake_table_cached(MemoryContext cxt, BfStore *store,
												  const char *metadata_path, const char *map);
/* Manifests that this backend has decoded; NULL when it must not keep any. */
extern BfIceCache *bifang_manifest_cache(void);
/* Parsed schemas of ledgers; NULL when no metadata may be kept. */
extern BfLedgerSchemas *bifang_ledger_schemas(void);
/* Footers of Parquet files; NULL when none may be kept. */
extern BfFooterCache *bifang_footer_cache(void);

#endif
