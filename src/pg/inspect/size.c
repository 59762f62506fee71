/*
 * pg/inspect/size.c: the size of a lake table by tier.
 *
 * The numbers are those of the work list of a scan without conditions, as EXPLAIN shows them. They
 * count each row in the one tier that it is read from, before deletes are applied. Files that only
 * older snapshots or the garbage queue refer to are not included.
 */
#include "pg/catalog/show.h"

#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/scan/read/worklist.h"
#include "pg/server/attempt.h"

PG_FUNCTION_INFO_V1(bifang_table_size);
PG_FUNCTION_INFO_V1(bifang_tier_bytes);

typedef struct Sizes
{
	Oid relid;
	int64 files[BF_SCAN_LAKE_TIERS];
	int64 rows[BF_SCAN_LAKE_TIERS];
	int64 bytes[BF_SCAN_LAKE_TIERS];
} Sizes;

static void
measure(void *arg)
{
	Sizes *sizes = arg;
	ListCell *lc;

	foreach (lc, bifang_show_lake_tables(sizes->relid))
	{
		MemoryContext cxt =
			AllocSetContextCreate(CurrentMemoryContext, "bifang size", ALLOCSET_DEFAULT_SIZES);
		BifangWorklist *w = bifang_worklist_open(cxt, lfirst(lc), GetActiveSnapshot());

		CHECK_FOR_INTERRUPTS();
		bifang_worklist_plan(w, NULL, BF_PRUNE_ALL, BF_SCAN_ESTIMATE);
		for (int tier = 0; tier < BF_SCAN_LAKE_TIERS; tier++)
		{
			sizes->files[tier] += w->list.totals.n_of_tier[tier];
			sizes->rows[tier] += w->list.totals.rows_of_tier[tier];
			sizes->bytes[tier] += w->list.totals.bytes_of_tier[tier];
		}
		MemoryContextDelete(cxt);
	}
}

Datum
bifang_table_size(PG_FUNCTION_ARGS)
{
	Sizes sizes = {.relid = PG_GETARG_OID(0)};
	BifangShow r;

	measure(&sizes);
	r = bifang_show_begin(fcinfo);
	for (int tier = 0; tier < BF_SCAN_LAKE_TIERS; tier++)
	{
		bifang_show_text(&r, bf_scan_lake_tiers[tier].name);
		bifang_show_count(&r, sizes.files[tier]);
		bifang_show_count(&r, sizes.rows[tier]);
		bifang_show_count(&r, sizes.bytes[tier]);
		bifang_show_end_row(&r);
	}
	return (Datum) 0;
}

/* For the view bifang.tables, which must also list tables that cannot be read. */
Datum
bifang_tier_bytes(PG_FUNCTION_ARGS)
{
	const char *name = text_to_cstring(PG_GETARG_TEXT_PP(1));
	Sizes sizes = {.relid = PG_GETARG_OID(0)};

	for (int tier = 0; tier < BF_SCAN_LAKE_TIERS; tier++)
		if (strcmp(bf_scan_lake_tiers[tier].name, name) == 0 &&
			bifang_attempt(measure, &sizes) == NULL)
			PG_RETURN_INT64(sizes.bytes[tier]);
	PG_RETURN_NULL();
}
