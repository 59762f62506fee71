/*
 * pg/admin/calls/mirror_schema.c: bifang.mirror_schema(), which defines the mirrors and starts
 * their worker.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/ingest/mirrors.h"
#include "pg/maintain/lag.h"
#include "pg/worker/worker.h"

PG_FUNCTION_INFO_V1(bifang_mirror_schema);

Datum
bifang_mirror_schema(PG_FUNCTION_ARGS)
{
	const Oid schema = bifang_mirror_define_schema(fcinfo);

	if (bifang_maintenance_runs())
		bifang_start_follower(schema);
	else
		ereport(NOTICE, (errmsg("no background worker runs in this database"),
						 errdetail("The mirrors change only by bifang.ingest_schema()."),
						 errhint("Set bifang.worker to on, and check that max_worker_processes "
								 "has a free slot.")));
	PG_RETURN_VOID();
}
