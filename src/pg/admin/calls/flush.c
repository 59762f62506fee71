/*
 * pg/admin/calls/flush.c: bifang.flush() makes all rows and deletes of a table visible to other
 * engines.
 *
 * It is ingest, commit and optimize in one transaction, whatever bifang.job_size_max says.
 */
#include "pg/admin/calls/flush.h"

#include "fmgr.h"
#include "utils/snapmgr.h"

#include "pg/catalog/feeds.h"
#include "pg/ingest/job/ingest.h"
#include "pg/maintain/lake.h"
#include "pg/outside/attach.h"

PG_FUNCTION_INFO_V1(bifang_flush);

/* Earlier commits that an outside catalog lacks are delivered with this transaction. */
static void
deliver_earlier(Oid relid)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (bifang_options_outside(&o) && bifang_catalog_lookup(&o, snap, &row) &&
		bifang_intents_exist(row.id))
		(void) bifang_outside_intend(&o, &row, BIFANG_INTENT_COMMIT, (BifangName){0});
	UnregisterSnapshot(snap);
}

void
bifang_flush_table(Oid relid, BifangOptimizeResult *sum)
{
	const BifangOptimizeRequest request = {.rewrite = BF_REWRITE_NONE, .flush = true};

	bifang_table_check_owner(relid);
	if (bifang_feeds_of(relid, true) != NIL || bifang_is_mirror(relid))
		(void) bifang_ingest_table(relid, PG_INT64_MAX, false);
	bifang_optimize_table(relid, &request, sum);
	deliver_earlier(relid);
}

Datum
bifang_flush(PG_FUNCTION_ARGS)
{
	List *tables = bifang_tables_of(PG_GETARG_OID(0));
	BifangOptimizeResult result = {0};
	Datum values[4];
	bool nulls[4] = {false};
	ListCell *lc;

	foreach (lc, tables)
		bifang_flush_table(lfirst_oid(lc), &result);
	values[0] = Int64GetDatum(result.snapshot_id);
	nulls[0] = result.tables != 1;
	values[1] = Int32GetDatum(result.files);
	values[2] = Int64GetDatum(result.rows);
	values[3] = Int64GetDatum(result.bytes);
	return bifang_lake_row(fcinfo, values, nulls);
}
