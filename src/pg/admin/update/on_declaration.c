/*
 * pg/admin/update/on_declaration.c: the function of two event triggers that the extension of
 * release 0.6 has until its update.
 */
#include "postgres.h"

#include "fmgr.h"

PG_FUNCTION_INFO_V1(bifang_on_declaration);

Datum
bifang_on_declaration(PG_FUNCTION_ARGS)
{
	PG_RETURN_NULL();
}
