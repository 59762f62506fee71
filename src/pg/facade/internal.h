/*
 * pg/facade/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_FACADE_INTERNAL_H
#define BIFANG_PG_FACADE_INTERNAL_H

#include "postgres.h"

#include "utils/rel.h"

/* Marks the planner's call of bifang.is_sampled(). The parser gives it to no extension's function.
 */
#define BIFANG_SAMPLE_FORMAT COERCE_SQL_SYNTAX

/*
 * Finds a function of the extension for use in a plan, which then depends on the role. Returns
 * InvalidOid if the database lacks the function, or if the current role may not call it.
 */
extern Oid bifang_facade_function(const char *name);
/* Returns the size of one of our tables. It needs no privilege, and a damaged table is no error. */
extern int64 bifang_facade_bytes(Relation table);

#endif
