/*
 * pg/scan/source/schema_cache.h: the answers of schema registries that a session keeps.
 *
 * An answer is served only to the role and foreign server that fetched it. All are forgotten when
 * any server or user mapping changes, and after five minutes, so a revoked login takes effect.
 */
#ifndef BIFANG_PG_SCAN_SCHEMA_CACHE_H
#define BIFANG_PG_SCAN_SCHEMA_CACHE_H

#include "postgres.h"

#include "exec/value/registry.h"

/* For one scan, in the current context. Call it before the user mapping is read. */
extern BfRegistryCache bifang_schema_cache(Oid serverid, Oid userid);

#endif
