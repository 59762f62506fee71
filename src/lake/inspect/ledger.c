/*
 * lake/inspect/ledger.c: see ledger.h.
 */
#include "lake/inspect/ledger.h"

#include "log/kafka/segment.h"
#include "log/ledger/live.h"

typedef struct Walk
{
	BfArena *arena;
	BfLiveWalk *live; /* NULL: the ledger is offloaded */
	BfOffloadWalk *offloaded;
	int64_t next;			/* the entry that must come next */
	int64_t files_position; /* where the last batch of the live files ends */
	const char *problem;
} Walk;

static BfStatus
open_walk(Walk *w, const BfStoredLedger *l, const BfRangeSet *entries, BfError *err)
{
	BfOffloadFile *file;

	w->next = entries->ranges[0].first;
	if (l->place == BF_LEDGER_LIVE)
		return bf_live_walk_new(w->arena, l->file.uri, l->tail, entries, NULL, &w->live, err);
	BF_TRY(bf_offload_open(w->arena, l->file, NULL, &file, err));
	return bf_offload_walk_new(w->arena, file, entries, &w->offloaded, err);
}

/* Stops at the end, or at a batch that does not have the next entries. */
static BfStatus
walk_batches(Walk *w, BfError *err)
{
	const uint8_t *batch;
	const char *path;
	BfBatchHeader h;
	int64_t position;

	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(w->arena), err));
		if (w->live != NULL)
			BF_TRY(bf_live_walk_next(w->live, &h, &batch, &position, &path, err));
		else
			BF_TRY(bf_offload_walk_next(w->offloaded, &h, &batch, &position, &path, err));
		if (batch == NULL)
			return BF_OK;
		if (h.base_offset != w->next || h.last_offset < h.base_offset ||
			h.n_records != h.last_offset - h.base_offset + 1)
			break;
		w->next = h.last_offset + 1;
		if (w->live != NULL && !bf_live_walk_in_tail(w->live))
			w->files_position = position + h.total_bytes;
	}
	BF_TRY_PTR(
		w->arena, w->problem,
		bf_arena_printf(
			w->arena, "batch of entries %lld to %lld with %d records where entry %lld was expected",
			(long long) h.base_offset, (long long) h.last_offset, h.n_records, (long long) w->next),
		err);
	return BF_OK;
}

static BfStatus
check_range(Walk *w, const BfStoredLedger *l, BfRange *range, BfError *err)
{
	const BfRangeSet entries = {1, range};
	BfArena *a = w->arena;

	BF_TRY(open_walk(w, l, &entries, err));
	BF_TRY(walk_batches(w, err));
	if (w->problem != NULL)
		return BF_OK;
	if (w->live != NULL && range->first < l->files_entry && w->next >= l->files_entry &&
		w->files_position != l->end_position)
		BF_TRY_PTR(a, w->problem,
				   bf_arena_printf(a, "ends at byte %lld where %lld was acknowledged",
								   (long long) w->files_position, (long long) l->end_position),
				   err);
	else if (w->next <= range->last)
		BF_TRY_PTR(a, w->problem,
				   bf_arena_printf(a, "ends at entry %lld, acknowledged were %lld",
								   (long long) w->next, (long long) range->last + 1),
				   err);
	return BF_OK;
}

BfStatus
bf_inspect_batches(BfArena *a, const BfStoredLedger *l, const BfRangeSet *entries,
				   const char **problem, BfError *err)
{
	Walk w = {.arena = a};
	BfStatus status = BF_OK;
	BfSchema *schema;

	for (int32_t i = 0; i < entries->n && status == BF_OK && w.problem == NULL; i++)
		status = check_range(&w, l, &entries->ranges[i], err);
	if (status == BF_OK && w.problem == NULL && entries->n > 0)
		status = bf_exec_ledger_schema(a, l->place, l->file, l->tail, &schema, err);
	*problem = w.problem;
	if (status == BF_OK || status == BF_ERR_CANCEL || status == BF_ERR_NOMEM ||
		status == BF_ERR_HOST)
		return status;
	BF_TRY_PTR(a, *problem, bf_arena_printf(a, "\"%s\": %s", err->object, err->text), err);
	return BF_OK;
}

BfStatus
bf_inspect_tail(BfArena *a, const BfStoredLedger *l, int64_t entry, int64_t *intact_end,
				BfError *err)
{
	BfRange range = {entry, l->end_entry - 1};
	const BfRangeSet rest = {1, &range};
	BfLiveWalk *walk;

	*intact_end = entry;
	BF_TRY(bf_live_walk_new(a, l->file.uri, l->tail, &rest, NULL, &walk, err));
	for (;;)
	{
		BfBatchHeader h;
		const uint8_t *batch;
		const char *path;
		int64_t position;

		BF_TRY(bf_live_walk_next(walk, &h, &batch, &position, &path, err));
		if (batch == NULL)
			return BF_OK;
		*intact_end = h.last_offset + 1;
	}
}

BfStatus
bf_inspect_end(BfArena *a, const char *dir, BfLedgerEnd *end, BfError *err)
{
	BfLogDir *d;
	BfLogWalk *walk;
	BfRange last;
	const BfRangeSet set = {1, &last};
	const uint8_t *batch;
	BfBatchHeader h;
	const char *path, *suffix;
	int64_t start, position;

	*end = (BfLedgerEnd){0, 0, 0};
	BF_TRY(bf_log_dir_open(a, dir, NULL, &d, err));
	BF_TRY(bf_log_dir_bounds(d, &start, &end->entry, err));
	if (end->entry == 0)
		return BF_OK;
	last = (BfRange){end->entry - 1, end->entry - 1};
	BF_TRY(bf_log_walk_new(a, d, &set, true, &walk, err));
	BF_TRY(bf_log_walk_next(walk, &h, &batch, &position, &path, err));
	BF_ASSERT(batch != NULL && h.last_offset + 1 == end->entry);
	if (!bf_segment_name(strrchr(path, '/') + 1, &end->segment, &suffix))
		BF_FAIL(err, BF_ERR_CORRUPT, "\"%.200s\" is not the name of a segment", path);
	end->position = position + h.total_bytes;
	return BF_OK;
}

BfStatus
bf_inspect_schema(BfArena *a, const BfStoredLedger *l, BfGoneList *gone, BfError *err)
{
	BfSchema *schema;
	const BfStatus status = bf_exec_ledger_schema(a, l->place, l->file, l->tail, &schema, err);

	if (status != BF_ERR_CORRUPT && status != BF_ERR_NOTFOUND && status != BF_ERR_UNSUPPORTED)
		return status;
	BF_NEW(a, gone->items, 1, err);
	gone->items->entries = (BfRange){0, l->end_entry - 1};
	BF_TRY_PTR(a, gone->items->why, bf_arena_printf(a, "\"%s\": %s", err->object, err->text), err);
	gone->n = 1;
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bf_inspect_new_losses(BfArena *a, BfRange gone, const BfRangeSet *in_parquet, BfRangeSet *known,
					  BfRangeSet *out, BfError *err)
{
	BF_ASSERT(gone.first >= 0 && gone.first <= gone.last);
	BF_TRY(bf_rangeset_subtract(a, &(BfRangeSet){1, &gone}, in_parquet, out, err));
	BF_TRY(bf_rangeset_subtract(a, out, known, out, err));
	return bf_rangeset_union(a, known, out, known, err);
}

BfStoredLedger
bf_stored_ledger(BfStore *store, const BfLedgerRow *l, const BfLogTail *tail)
{
	return (BfStoredLedger){
		bf_ledger_place(l), bf_ledger_file_uncached(store, l), tail, l->files_entry, l->end_entry,
		l->end_position};
}

bool
bf_inspect_is_older(BfArena *a, BfStore *store, const char *path, int64_t age_us)
{
	const BfHost *host = bf_arena_host(a);
	BfStoreInfo info;
	BfError err = {0};

	return bf_store_stat(a, store, path, &info, &err) == BF_OK &&
		   info.file.kind != BF_PATH_MISSING && host->now_us(host) - info.file.mtime_us >= age_us;
}

BfStatus
bf_inspect_count_until(BfReader *reader, int64_t until_ms, int64_t *n, BfError *err)
{
	const BfBatch *batch;

	do
	{
		BF_TRY(reader->next(reader, &batch, err));
		for (int32_t i = 0; batch != NULL && i < batch->n_rows; i++)
			*n += bf_valid(batch->selected, i) && batch->timestamp[i] <= until_ms;
	} while (batch != NULL && batch->timestamp[batch->n_rows - 1] <= until_ms);
	return BF_OK;
}
