/*
 * pg/admin/inspect/size.c: the size of a lake table by tier.
 *
 * The numbers are those of the work list of a scan without conditions, as EXPLAIN shows them. They
 * count each row in the one tier that it is read from, before deletes are applied. Files that only
 * older snapshots or the garbage queue refer to are not included.
 */
#include "pg/catalog/show.h"

#include "access/xlog.h"
#include "catalog/pg_class.h"
#include "foreign/foreign.h"
#include "iceberg/table/private.h"
#include "lake/inspect/contents.h"
#include "pg/admin/inspect/internal.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/work/queue.h"
#include "pg/catalog/store/access.h"
#include "pg/maintain/gc/places.h"
#include "pg/scan/read/worklist.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/stashes.h"
#include "lake/write/file_names.h"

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

	bifang_foreach (const BifangOptions, table, bifang_show_lake_tables(sizes->relid))
	{
		MemoryContext cxt =
			AllocSetContextCreate(CurrentMemoryContext, "bifang size", ALLOCSET_DEFAULT_SIZES);
		BifangWorklist *w = bifang_worklist_open(cxt, table, GetActiveSnapshot());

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

	bifang_inspect(sizes.relid, measure, &sizes);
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

/* ---- what the table keeps besides its rows ---- */

static int64
history_bytes(const BifangLakeTable *row)
{
	return bf_inspect_history_bytes(
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location)
			->metadata);
}

static int64
offloaded_bytes(const BifangLakeTable *row)
{
	int64 bytes = 0;

	bifang_foreach (const BifangLedger, l, bifang_catalog_ledgers(row->id, GetActiveSnapshot()))
		if (l->state == BIFANG_LEDGER_OFFLOADED)
			bytes += bf_ledger_bytes_of(l, l->end_entry);
	return bytes;
}

static int64
garbage_bytes(const BifangLakeTable *row)
{
	return bifang_garbage_bytes(row->id, GetActiveSnapshot());
}

/* The private directory also has the data files of direct loads. */
static int64
bytes_in(BifangListing *listing, const char *dir)
{
	int64 bytes = 0;

	bifang_foreach (const char, name, bifang_names_in(listing, dir))
	{
		const BfPathInfo info = bifang_listing_stat(listing, psprintf("%s/%s", dir, name));

		CHECK_FOR_INTERRUPTS();
		if (info.kind == BF_PATH_FILE && !bf_is_data_file(name))
			bytes += info.size;
	}
	return bytes;
}

static int64
list_metadata(const BifangLakeTable *row, BfStore *store)
{
	const BfIceTable *t = bifang_lake_table(CurrentMemoryContext, store, row->metadata_location);
	BifangListing *listing = bifang_listing(store);

	return bytes_in(listing, bifang_parent_of(row->metadata_location)) +
		   bytes_in(listing, psprintf("%s/" BF_ICE_PRIVATE_DIR, t->location.found));
}

/* A store is listed again after a commit or a removal of garbage, whichever session asks. */
static int64
metadata_bytes(const BifangLakeTable *row)
{
	BfStore *store = bifang_store_of_row(row);
	BfStash *stash = store != NULL && bf_is_uri(row->metadata_location)
						 ? bifang_stash(BIFANG_STASH_AGGREGATES)
						 : NULL;
	BfStashKey key = {0};
	const char *name;
	int64 bytes;

	if (stash == NULL)
		return list_metadata(row, store);
	name = psprintf("metadata %s %s", store->config.principal, row->metadata_location);
	key.of = (BfView){(const uint8 *) name, strlen(name)};
	key.part[0] = bifang_changed_count(MyDatabaseId, BIFANG_CHANGED_GARBAGE(row->id));
	/* A standby does not learn of the primary's removals. */
	key.part[1] = RecoveryInProgress() ? GetCurrentTimestamp() / USECS_PER_HOUR : 0;
	if (bf_stash_get(stash, &key, 0, &bytes, sizeof bytes) == sizeof bytes)
		return bytes;
	bytes = list_metadata(row, store);
	bf_stash_put(stash, &key, &(BfView){(const uint8 *) &bytes, sizeof bytes}, 1);
	return bytes;
}

static const struct
{
	const char *name;
	int64 (*bytes)(const BifangLakeTable *row);
} kept[] = {{"history", history_bytes},
			{"offloaded", offloaded_bytes},
			{"garbage", garbage_bytes},
			{"metadata", metadata_bytes}};

/* ---- the view bifang.tables ---- */

typedef struct Part
{
	Oid relid;
	const char *name;
	int64 bytes; /* -1: not known */
} Part;

static void
measure_kept(Part *p, int64 (*bytes)(const BifangLakeTable *row))
{
	const BifangOptions *o = linitial(bifang_show_lake_tables(p->relid));
	BifangLakeTable row;

	if (o->relid == p->relid && o->ns != NULL && o->table != NULL && !o->remote_catalog &&
		bifang_catalog_lookup(o, GetActiveSnapshot(), &row))
		p->bytes = bytes(&row);
}

static void
measure_part(void *arg)
{
	Part *p = arg;
	Sizes sizes = {.relid = p->relid};

	for (int i = 0; i < (int) lengthof(kept); i++)
		if (strcmp(kept[i].name, p->name) == 0)
			measure_kept(p, kept[i].bytes);
	for (int tier = 0; tier < BF_SCAN_LAKE_TIERS; tier++)
		if (strcmp(bf_scan_lake_tiers[tier].name, p->name) == 0)
		{
			measure(&sizes);
			p->bytes = sizes.bytes[tier];
		}
}

static void
inspect_part(void *arg)
{
	bifang_inspect(((const Part *) arg)->relid, measure_part, arg);
}

/* The view must also list tables that cannot be read. */
Datum
bifang_tier_bytes(PG_FUNCTION_ARGS)
{
	Part p = {PG_GETARG_OID(0), text_to_cstring(PG_GETARG_TEXT_PP(1)), -1};
	const Oid serverid = get_rel_relkind(p.relid) == RELKIND_FOREIGN_TABLE
							 ? GetForeignTable(p.relid)->serverid
							 : InvalidOid;

	if (bifang_attempt_with_short_timeout(serverid, inspect_part, &p) != NULL || p.bytes < 0)
		PG_RETURN_NULL();
	PG_RETURN_INT64(p.bytes);
}
