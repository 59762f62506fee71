/*
 * pg/server/preload.h: lake tables need the library in shared_preload_libraries.
 *
 * A library that a session loads on demand has missed the hooks of the statement that loaded it,
 * and has no background worker and no shared memory.
 */
#ifndef BIFANG_PG_SERVER_PRELOAD_H
#define BIFANG_PG_SERVER_PRELOAD_H

#include "postgres.h"

/* Notes whether the server is preloading the library. Called once, by _PG_init(). */
extern void bifang_preload_init(void);
extern bool bifang_is_preloaded(void);
/*
 * Raises 55000 unless the library is preloaded. `feature` completes "cannot use ...". pg_upgrade
 * and the scripts of an extension pass, because they load the library before they need it.
 */
extern void bifang_require_preloading(const char *feature);

#endif
