/*
 * pg/admin/update/gone.c: the C functions that released update scripts declare, and that a later
 * script drops. CREATE FUNCTION fails unless the library has their symbols.
 */
#include "postgres.h"

#include "fmgr.h"

#define GONE(name)                                                                    \
	PG_FUNCTION_INFO_V1(name);                                                        \
	Datum name(PG_FUNCTION_ARGS)                                                      \
	{                                                                                 \
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FUNCTION),                          \
						errmsg("this function is no part of the extension any more"), \
						errhint("Run ALTER EXTENSION bifang_fdw UPDATE.")));          \
	}

GONE(bifang_is_current)
GONE(bifang_upgrade_mirror_schema)
