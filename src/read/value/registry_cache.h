/*
 * read/value/registry_cache.h: the answers of schema registries that a process keeps.
 *
 * An answer is served only to the identity that fetched it. All are forgotten after five minutes,
 * so a revoked login takes effect. Only one thread may use the cache.
 */
#ifndef BF_READ_VALUE_REGISTRY_CACHE_H
#define BF_READ_VALUE_REGISTRY_CACHE_H

#include "read/value/registry.h"

typedef struct BfRegistryUser
{
	const BfHost *host; /* provides memory and the clock; must last as long as the process */
	uint32_t server;
	uint32_t role;
	/* Version of the server and login definitions, taken before this login was read. */
	uint64_t version;
} BfRegistryUser;

/* Returns the callbacks through which this user accesses the process's cache. `who` is borrowed. */
extern BfRegistryCache bf_registry_cache(BfRegistryUser *who);

#endif
