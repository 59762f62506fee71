/*
 * pg/facade/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_FACADE_INTERNAL_H
#define BIFANG_PG_FACADE_INTERNAL_H

#include "postgres.h"

#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/primnodes.h"
#include "utils/rel.h"

/* Marks the planner's call of bifang.is_sampled(). The parser gives it to no extension's function.
 */
#define BIFANG_SAMPLE_FORMAT COERCE_SQL_SYNTAX

/*
 * Finds a function of the extension for use in a plan, which then depends on the role. Returns
 * InvalidOid if the database lacks the function, or if the current role may not call it.
 */
extern Oid bifang_facade_function(const char *name);
/* Returns the argument by which a replacement knows the function that it stands for. */
static inline Const *
bifang_function_constant(Oid function)
{
	return makeConst(REGPROCEDUREOID, -1, InvalidOid, sizeof(Oid), ObjectIdGetDatum(function),
					 false, true);
}
/* Each pair tests for a kind of function, and replaces a call of it where it can (calls.h). */
extern bool bifang_is_size_function(Oid function);
extern void bifang_replace_size_call(FuncExpr *call);
extern bool bifang_is_setval(Oid function);
extern void bifang_replace_setval(FuncExpr *call);
/* Returns the size of one of our tables. It needs no privilege, and a damaged table is no error. */
extern int64 bifang_facade_bytes(Relation table);

#endif
