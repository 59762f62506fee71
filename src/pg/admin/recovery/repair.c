/*
 * pg/admin/recovery/repair.c: bifang.repair(): a way on when bytes of a ledger are gone.
 *
 *   ledger damaged --repair--> closed (or offloaded, as it was), the entries that are gone told and
 *                              written down in its row
 *
 * A ledger that lacks acknowledged entries is an error for whoever reads them, never a shorter
 * result, until somebody who may decide that says: these are gone. From then on scans, commits,
 * check() and offload() leave them out, everything else of the ledger is read as before, and nobody
 * appends to it any more. Entries keep their numbers, so that what the lake names stays right. What
 * Parquet has is not gone, whatever became of the ledger's bytes. No file is changed: what bytes
 * there are can still be looked at.
 *
 * Ledgers are looked at without their locks first, since writers and readers go on meanwhile; one
 * that is damaged is looked at again under its lock.
 */
#include "postgres.h"

#include "access/xact.h"
#include "fmgr.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/tuplestore.h"

#include "lake/inspect/ledger.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/key/entries.h"
#include "pg/catalog/log/tail.h"
#include "pg/ddl/tables/names.h"
#include "pg/maintain/lake.h"
#include "pg/admin/recovery/lost_files.h"
#include "pg/admin/recovery/private_files.h"
#include "pg/ingest/mirrors.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/listing.h"
#include "lake/write/file_names.h"

PG_FUNCTION_INFO_V1(bifang_repair);

typedef struct Repair
{
	ReturnSetInfo *rsinfo;
	BfArena *arena; /* of one ledger */
	BifangTable t;
	const BfIcePlan *plan;
	BifangJob job;
} Repair;

/* Looking ------------------------------------------------------------------------------------- */

/* Of a range in bifang.tail what is behind a damaged place is gone. */
static void
find_gone_in_tail(Repair *r, const BifangLedger *l, Snapshot snap, BfGoneList *gone)
{
	const BfStoredLedger stored = bf_stored_ledger(NULL, l, bifang_ledger_tail(l, snap));
	int64 entry = l->files_entry;
	StringInfoData all;

	initStringInfo(&all);
	if (gone->n > 0)
		appendBinaryStringInfo(&all, (const char *) gone->items, gone->n * (int) sizeof(BfGone));
	while (entry < l->end_entry)
	{
		BfGone one;
		int64 good;
		BfError err = {0};
		BfStatus status = bf_inspect_tail(r->arena, &stored, entry, &good, &err);

		if (status == BF_OK)
			break;
		if (status != BF_ERR_CORRUPT)
			bifang_report(&err);
		entry = bifang_catalog_next_tail_range(l->id, good, snap);
		if (entry < 0)
			entry = l->end_entry;
		Assert(entry > good);
		one = (BfGone){{good, entry - 1}, psprintf("\"%s\": %s", err.object, err.text)};
		appendBinaryStringInfo(&all, (const char *) &one, sizeof one);
	}
	*gone = (BfGoneList){all.len / (int) sizeof(BfGone), (BfGone *) all.data};
}

static void
find_gone(Repair *r, const BifangLedger *l, Snapshot snap, BfGoneList *gone)
{
	BfStoredLedger stored;

	if (bf_ledger_is_load(l))
	{
		BfRangeSet left = {1, &(BfRange){0, l->end_entry - 1}};

		BIFANG_CALL(bf_rangeset_subtract, r->arena, &left,
					bf_coverage_of(&r->plan->covered_parquet, l->id), &left);
		bifang_load_gone(r->arena, r->t.options.relid, r->t.ice, l, &left, gone);
		return;
	}
	stored = bf_stored_ledger(r->t.ice->location.store, l, bifang_ledger_tail(l, snap));
	BIFANG_CALL(bf_inspect_schema, r->arena, &stored, gone);
	if (gone->n > 0)
		return;
	if (l->state == BIFANG_LEDGER_OFFLOADED)
		BIFANG_CALL(bf_offload_gone, r->arena, stored.file, l->end_entry, gone);
	else
	{
		if (l->files_entry > 0)
		{
			int32 n;
			BfLedgerEnd *ends = bifang_catalog_appends(l->id, snap, &n);

			Assert(n > 0 && ends[n - 1].entry == l->files_entry);
			BIFANG_CALL(bf_log_gone, r->arena, l->live_dir, ends, n, gone);
		}
		if (l->files_entry < l->end_entry)
			find_gone_in_tail(r, l, snap, gone);
	}
}

/* Deciding ------------------------------------------------------------------------------------ */

static void
put_row(Repair *r, int64 ledger_id, BfRange range, const char *why)
{
	Datum values[4] = {Int64GetDatum(ledger_id), Int64GetDatum(range.first),
					   Int64GetDatum(range.last), CStringGetTextDatum(bifang_shown(why))};
	bool nulls[4] = {false};

	Assert(r->rsinfo->setDesc->natts == (int) lengthof(values));
	Assert(range.first >= 0 && range.first <= range.last);
	tuplestore_putvalues(r->rsinfo->setResult, r->rsinfo->setDesc, values, nulls);
	r->job.rows += range.last - range.first + 1;
}

/* True: something is gone that was not known to be. With `tell` that is told and written down. */
static bool
look_at(Repair *r, const BifangLedger *l, Snapshot snap, bool tell)
{
	const BfRangeSet *in_parquet = bf_coverage_of(&r->plan->covered_parquet, l->id);
	BfRangeSet all = bifang_ledger_lost(r->arena, l);
	bool any = false;
	BfGoneList gone = {0};
	BifangKey key;

	Assert(!tell || bifang_ledger_is_locked(l->id));
	find_gone(r, l, snap, &gone);
	for (int32_t i = 0; i < gone.n; i++)
	{
		BfRangeSet fresh;

		Assert(gone.items[i].entries.last < l->end_entry);
		BIFANG_CALL(bf_inspect_new_losses, r->arena, gone.items[i].entries, in_parquet, &all,
					&fresh);
		any |= fresh.n > 0;
		for (int32_t k = 0; tell && k < fresh.n; k++)
			put_row(r, l->id, fresh.ranges[k], gone.items[i].why);
	}
	if (!any || !tell)
		return any;
	bifang_catalog_set_lost(l, BIFANG_TEXT(bf_rangeset_format, &all));
	if (bifang_key_find(l->table_id, SnapshotSelf, &key))
		bifang_key_entries_prune(
			l->table_id, &(BfCoverage){1, &(struct BfCoverageItem){l->id, all}}, SnapshotSelf);
	r->job.files++;
	return true;
}

/* Nobody waits for a writer who may be waiting for this table (pg/table/ledger/locks.h). */
static void
repair_locked(Repair *r, int64 ledger_id)
{
	Snapshot snap;
	BifangLedger *l;

	if (!bifang_lock_ledger(ledger_id, false))
	{
		ereport(WARNING,
				(errmsg("ledger " INT64_FORMAT " is damaged and is being written", ledger_id),
				 errhint("Repair it when that transaction has ended.")));
		return;
	}
	snap = RegisterSnapshot(GetLatestSnapshot());
	l = bifang_catalog_ledger(ledger_id, snap);
	if (l != NULL && l->end_entry > 0 && l->state != BIFANG_LEDGER_TRIMMED)
		(void) look_at(r, l, snap, true);
	UnregisterSnapshot(snap);
	bifang_unlock_ledger(ledger_id);
}

static void
repair_ledger(Repair *r, const BifangLedger *seen)
{
	const BifangScratch scratch = bifang_scratch_begin("repair");
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());

	r->arena = bifang_arena(scratch.cxt, "repair", BIFANG_ARENA_MAX_SCAN);
	if (look_at(r, seen, snap, false))
	{
		/* Rows of this very transaction are not what was acknowledged to anybody yet. */
		if (bifang_writer_retire(seen->id))
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("ledger " INT64_FORMAT " has rows of this transaction", seen->id)));
		repair_locked(r, seen->id);
	}
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
}

/* A damaged file of the embedded warehouse is only a copy, and none of its rows must be given up.
 */
static void
discard_cached_files(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	bifang_table_check_owner(relid);
	if (bifang_find_bound(relid, &o, &row))
		bifang_embedded_discard(bifang_table_directory(row.metadata_location));
}

Datum
bifang_repair(PG_FUNCTION_ARGS)
{
	Oid relid = PG_GETARG_OID(0);
	Repair r = {.job = {.kind = "repair", .started_at = GetCurrentTimestamp(), .snapshot_id = -1}};
	Snapshot snap;
	List *ledgers;
	BifangLostFiles lost;

	InitMaterializedSRF(fcinfo, 0);
	r.rsinfo = (ReturnSetInfo *) fcinfo->resultinfo;
	discard_cached_files(relid);
	(void) bifang_table_begin_work(relid, "bifang.repair()");
	bifang_repair_private_files(relid);
	lost = bifang_repair_lost_files(relid);
	bifang_foreach (const char, why, lost.sentences)
		tuplestore_putvalues(r.rsinfo->setResult, r.rsinfo->setDesc,
							 (Datum[]){0, 0, 0, CStringGetTextDatum(why)},
							 (bool[]){true, true, true, false});
	snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(relid, snap, CurrentMemoryContext, &r.t);
	r.plan =
		bifang_lake_open(CurrentMemoryContext, r.t.ice->location.store, r.t.row.metadata_location)
			->plan;
	ledgers = bifang_catalog_ledgers(r.t.row.id, snap);
	UnregisterSnapshot(snap);
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		CHECK_FOR_INTERRUPTS();
		if (l->end_entry > 0 && l->state != BIFANG_LEDGER_TRIMMED)
			repair_ledger(&r, l);
	}
	if (r.job.files > 0)
	{
		bifang_table_log_job(&r.t, &r.job);
		CommandCounterIncrement();
	}
	bifang_repair_key(&r.t, &lost);
	if (tuplestore_tuple_count(r.rsinfo->setResult) > 0)
		(void) bifang_mirror_outdate(relid);
	return (Datum) 0;
}
