/*
 * pg/admin/update/start_worker.c: the symbol that bifang.start_worker() of older extensions names.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/server/preload.h"

PG_FUNCTION_INFO_V1(bifang_start_worker);

/* NULL says that a launcher runs already. */
Datum
bifang_start_worker(PG_FUNCTION_ARGS)
{
	bifang_require_preloading("the background worker");
	PG_RETURN_NULL();
}
