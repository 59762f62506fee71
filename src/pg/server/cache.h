/*
 * pg/server/cache.h: values that a backend caches between statements, until a system catalog
 * changes.
 *
 * The server reports changes of its catalogs, and this file counts them. A version is the sum of
 * the counters of some catalogs. Read it before reading the catalogs: a change may be reported in
 * the middle of that, and then makes the result stale at once.
 *
 * A single value needs only a version. BifangCache holds several, by key, and drops the least
 * recently used one. Stale entries are dropped by the next look-up, never by the server's report.
 */
#ifndef BIFANG_PG_SERVER_CACHE_H
#define BIFANG_PG_SERVER_CACHE_H

#include "postgres.h"

#include "access/skey.h"
#include "base/lru.h"
#include "nodes/pg_list.h"

typedef enum BifangWatched
{
	BIFANG_WATCH_SERVERS = 1 << 0,
	BIFANG_WATCH_MAPPINGS = 1 << 1,
	BIFANG_WATCH_FOREIGN_TABLES = 1 << 2,
	BIFANG_WATCH_ROLES = 1 << 3,
	BIFANG_WATCH_COLUMNS = 1 << 4,
	BIFANG_WATCH_TYPES = 1 << 5,
	BIFANG_WATCH_RELATIONS = 1 << 6,
	BIFANG_WATCH_SCHEMAS = 1 << 7
} BifangWatched;

/*
 * Returns a number that grows when one of the watched catalogs changes. It is 0 only if `watched`
 * is 0.
 */
extern uint64 bifang_cache_version(int watched);

/*
 * A backend's LRU cache of values by key. Declare it static, and initialize `watched`
 * (BifangWatched bits) and `entries_max`. If it watches no catalog, the caller must validate each
 * value itself.
 */
typedef struct BifangCache
{
	int watched;
	int entries_max;
	BfLru *lru;
} BifangCache;

typedef struct BifangCacheEntry
{
	BfLruItem item;
	uint64 version;
	void *value;
} BifangCacheEntry;

/*
 * Returns the key's entry, or NULL if the entry is missing or stale. An entry that is not pinned is
 * valid until the next call for its cache.
 */
extern BifangCacheEntry *bifang_cache_find(BifangCache *cache, const char *key);
/* Adds or replaces the key's entry. The cache takes over `owned`, the memory context of the value,
 * unless that is NULL. */
extern BifangCacheEntry *bifang_cache_put(BifangCache *cache, const char *key, uint64 version,
										  void *value, MemoryContext owned);
/* Keeps an item of any BfLru until `cxt` is reset, even if it is evicted before. */
extern void bifang_cache_pin(MemoryContext cxt, BfLru *lru, BfLruItem *item);

/*
 * Reads a system catalog directly, bypassing the syscache. Returns a copy of each row's value in a
 * column of variable length, or NULL for a NULL. Without a column, it copies the fixed parts
 * (Form_pg_...).
 */
extern List *
bifang_system_scan(Oid catalog, Oid index, int n_keys, ScanKey keys, AttrNumber column);
/*
 * Returns the fixed parts (Form_pg_...) of the system catalog's rows that have `oid` in `column`,
 * or of all rows if `column` is invalid.
 */
extern List *bifang_system_rows(Oid catalog, Oid index, AttrNumber column, Oid oid);
/*
 * Returns the Form_pg_depend of each object that depends on this object or on one of its columns.
 */
extern List *bifang_system_dependents(Oid catalog, Oid oid);

/* A fact about an object, which is forgotten when the next statement begins. */
typedef struct BifangNote
{
	const char *what; /* name of the fact; a string literal */
	Oid object;
	int64 number;
} BifangNote;

extern void bifang_statement_note(BifangNote note);
extern bool bifang_statement_has_note(BifangNote note);

#endif
