/*
 * pg/maintain/gc/sweep.c: see sweep.h.
 */
#include "pg/maintain/gc/sweep.h"

#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/work/queue.h"
#include "pg/catalog/tables/walls.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/internal.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/server/settings.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "pg/table/owner/witness.h"

/* A table with so many commits is searched in slices. */
#define INVENTORY_COMMITS 10000
#define INVENTORY_BYTES_MAX ((size_t) 16 << 30)

typedef struct Sweep
{
	BifangGarbageRun *run;
	BifangSweepKind kind;
	BifangLakeTable row;
	BfSweepRecord record;
	bool searches;
	bool complete;
} Sweep;

static BfSweepRule
rule_now(void)
{
	return (BfSweepRule){bifang_worker_garbage_interval_s, bifang_garbage_grace_s,
						 GetCurrentTimestamp()};
}

TimestampTz
bifang_sweep_due(const BifangLakeTable *row)
{
	BfSweepRecord last;
	BfSweepRule rule;
	TimestampTz due;

	if (!bifang_sweep_record_find(row->id, &last))
		return GetCurrentTimestamp();
	rule = rule_now();
	due = bf_sweep_due(&rule, &last, row->metadata_location);
	return due == 0 ? GetCurrentTimestamp() : due;
}

void
bifang_update_marked_name(const BifangLakeTable *row, const BfIceTable *t)
{
	const BifangMark ours = bifang_mark_ours(t->metadata->uuid, row->ns, row->name);
	BifangMark m;

	if (bifang_table_may_remove(t, row->metadata_location) &&
		bifang_mark_read(t->location.store, t->location.found, &m) == BIFANG_MARK_READ &&
		!bifang_mark_has_left(&m) && m.name[0] != '\0' &&
		(strcmp(m.ns, ours.ns) != 0 || strcmp(m.name, ours.name) != 0))
		bifang_mark_write(t->location.store, t->location.found, &ours);
}

/* Searches one slice, by the table's pointer of now. Reads the metadata past the cache, which a
 * table that nobody uses should not fill. */
static bool
search_slice(Sweep *s, BfStore *store, BfSlice slice)
{
	BfArena *arena =
		bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	BifangFileQueue waiting = {0};
	BifangFileSearch files;
	BifangLakeTable row;
	BfIceTable *t;
	BfError err = {0};

	if (s->kind != BIFANG_SWEEP_ORPHANS)
		waiting = bifang_file_queue_of(s->row.id, slice);
	if (!bifang_catalog_table_now(s->row.id, &row))
		return true;
	if (bf_ice_load(arena, store, row.metadata_location, NULL, &t, &err) != BF_OK)
	{
		bifang_garbage_failed(s->run, DEBUG1, &err);
		return false;
	}
	files = bifang_file_search(s->run, &row, t);
	files.core.slice = slice;
	bifang_remove_orphan_offloads(&files);
	if (s->kind != BIFANG_SWEEP_ORPHANS)
	{
		const TimestampTz since = bifang_file_queue_advance(&waiting, &files);

		s->record.waiting_since = Min(s->record.waiting_since, since);
	}
	if (slice.number == bf_inventory_slices(slice.inventory) - 1)
	{
		bifang_update_marked_name(&row, t);
		bifang_witness_catch_up(store, &row);
	}
	return files.complete;
}

static bool
search(Sweep *s, BfStore *store)
{
	const char *pointer = s->row.metadata_location;
	BfInventory *inventory = NULL;
	bool complete = true;
	BfError err = {0};

	if (s->kind != BIFANG_SWEEP_ORPHANS && bf_metadata_version(pointer) >= INVENTORY_COMMITS &&
		bf_inventory_new(bifang_arena(CurrentMemoryContext, "inventory", INVENTORY_BYTES_MAX),
						 store, bifang_table_directory(pointer), bf_commit_file_stands_alone,
						 &inventory, &err) != BF_OK)
	{
		bifang_garbage_failed(s->run, WARNING, &err);
		return false;
	}
	s->record.waiting_since = DT_NOEND;
	for (int32 i = 0; i < bf_inventory_slices(inventory); i++)
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang slice");

		complete &= search_slice(s, store, (BfSlice){inventory, i});
		bifang_scratch_end(scratch);
	}
	s->record.searched_metadata = pointer;
	s->record.searched_at = GetCurrentTimestamp();
	return complete;
}

static void
sweep_row(void *arg)
{
	Sweep *s = arg;
	BfStore *store = bifang_store_of_row(&s->row);

	if (!s->searches)
		bifang_witness_catch_up(store, &s->row);
	s->complete = !s->searches || search(s, store);
	if (!s->complete || s->kind != BIFANG_SWEEP_DUE)
		return;
	s->record.table_id = s->row.id;
	s->record.swept_metadata = s->row.metadata_location;
	s->record.swept_at = GetCurrentTimestamp();
	bifang_sweep_record_set(&s->record);
}

static bool
is_search_due(const Sweep *s)
{
	const BfSweepRule rule = rule_now();

	return bf_sweep_search_due(&rule, &s->record, s->row.metadata_location) <= rule.now;
}

static bool
sweep_table(Sweep *s, int64 table_id)
{
	if (!bifang_catalog_table_now(table_id, &s->row))
		return true;
	s->searches = s->kind != BIFANG_SWEEP_DUE || !bifang_sweep_record_find(table_id, &s->record) ||
				  is_search_due(s);
	if (!bf_is_uri(s->row.metadata_location))
		sweep_row(s);
	else if (!bifang_garbage_try_in_store(
				 s->run, bifang_catalog_server(s->row.catalog),
				 bifang_parent_of(bifang_parent_of(s->row.metadata_location)), sweep_row, s))
		return false;
	return s->complete;
}

/* There may be very many tables, so a sweep keeps no memory. */
bool
bifang_sweep(BifangGarbageRun *run, int64 table_id, BifangSweepKind kind)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang swept table");
	Sweep s = {.run = run, .kind = kind};
	bool complete = sweep_table(&s, table_id);

	bifang_scratch_end(scratch);
	return complete;
}

const ErrorData *
bifang_sweep_job(Oid relid, int64 table_id)
{
	BifangGarbageRun run = bifang_garbage_run();
	BfSweepRecord last;

	bifang_catalog_check_adopted();
	bifang_progress_begin(BIFANG_COMMAND_SWEEP, relid);
	bifang_progress_phase(BIFANG_PHASE_LEFTOVERS);
	if (!bifang_sweep_record_find(table_id, &last))
		run.strays = bifang_stray_files();
	(void) bifang_sweep(&run, table_id, BIFANG_SWEEP_DUE);
	bifang_progress_end();
	return run.failure;
}
