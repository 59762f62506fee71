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
	const BfHost *host; /* must last as long as the process */
	uint32_t server;
	uint32_t role;
	uint64_t version; /* of servers and logins, before this one was read */
} BfRegistryUser;

/* `who` is borrowed. */
extern BfRegistryCache bf_registry_cache(BfRegistryUser *who);

#endif
