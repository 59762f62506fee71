/*
 * pg/server/cache_memory.h: the memory of a session's caches.
 *
 * The core's memory otherwise comes from the system (host_memory.c), where no view shows it. Each
 * kind of cache has a memory context instead, which is a row of pg_backend_memory_contexts.
 */
#ifndef BIFANG_PG_SERVER_CACHE_MEMORY_H
#define BIFANG_PG_SERVER_CACHE_MEMORY_H

#include "postgres.h"

#include "base/arena.h"

typedef enum BifangCacheKind
{
	BIFANG_CACHE_METADATA,
	BIFANG_CACHE_MANIFESTS,
	BIFANG_CACHE_FOOTERS,
	BIFANG_CACHE_DELETES,
	BIFANG_CACHE_OTHER,
	BIFANG_CACHE_KINDS
} BifangCacheKind;

/* Returns a host like bifang_host(), which allocates in the memory context of that kind. */
extern const BfHost *bifang_cache_host(BifangCacheKind kind);
/* Returns an arena of that host, which ends with `cxt`. */
extern BfArena *bifang_cache_arena(BifangCacheKind kind, MemoryContext cxt, const char *name);

#endif
