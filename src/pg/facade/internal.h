/*
 * pg/facade/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_FACADE_INTERNAL_H
#define BIFANG_PG_FACADE_INTERNAL_H

#include "postgres.h"

/*
 * Finds a function of the extension for use in a plan, which then depends on the role. Returns
 * InvalidOid if the database lacks the function, or if the current role may not call it.
 */
extern Oid bifang_facade_function(const char *name);

#endif
