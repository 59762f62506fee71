/*
 * scan/ledger_entries.c: see ledger_entries.h.
 */
#include "scan/ledger_entries.h"

#include "read/delete/load.h"
#include "read/delete/write.h"
#include "iceberg/table/private.h"

#define ENTRIES_PER_POLL 1024

BfStatus
bf_entries_left(BfArena *a, int64_t end, const BfRangeSet *lost, const BfRangeSet *covered,
				BfRangeSet *out, BfError *err)
{
	*out = (BfRangeSet){end > 0, NULL};
	BF_NEW(a, out->ranges, 1, err);
	out->ranges[0] = (BfRange){0, end - 1};
	BF_TRY(bf_rangeset_subtract(a, out, lost, out, err));
	return covered != NULL ? bf_rangeset_subtract(a, out, covered, out, err) : BF_OK;
}

BfStatus
bf_entries_except(const BfRangeSet *ranges, const BfRows *except, BfRows *out, BfError *err)
{
	int64_t n_done = 0;

	for (int32_t i = 0; i < ranges->n; i++)
		for (int64_t entry = ranges->ranges[i].first; entry <= ranges->ranges[i].last; entry++)
		{
			if (n_done++ % ENTRIES_PER_POLL == 0)
				BF_TRY(bf_check_cancel(bf_arena_host(out->arena), err));
			if (!bf_rows_has(except, (uint64_t) entry))
				BF_TRY(bf_rows_add(out, (uint64_t) entry, err));
		}
	return BF_OK;
}

BfStatus
bf_ledger_vector_read(BfArena *a, const BfIceTable *t, const BfIceLedgerVector *v, BfRows *out,
					  BfError *err)
{
	BfDeleteSource source = {.kind = BF_DELETE_VECTOR,
							 .store = t->location.store,
							 .offset = BF_DELETE_VECTOR_OFFSET,
							 .length = v->length,
							 .record_count = v->rows};
	BfError former = {0};
	BfStatus status;

	BF_TRY(bf_ice_ledger_vector_path(a, t, v->number, &source.path, err));
	status = bf_delete_read_vector(a, &source, out, err);
	if (status == BF_ERR_NOTFOUND)
	{
		BF_TRY(bf_ice_private_former_path(a, t, source.path, &source.path, err));
		status = bf_delete_read_vector(a, &source, out, &former);
		if (status != BF_ERR_NOTFOUND)
			*err = former;
	}
	if (status == BF_ERR_NOTFOUND)
		err->hint = "If another engine has removed the file, call bifang.repair() for the table.";
	return status;
}

BfStatus
bf_ledger_vector_is_lost(BfArena *a, const BfIceTable *t, int64_t ledger_id, bool *out,
						 BfError *err)
{
	const BfIceLedgerVector *vector;
	BfIceLedgerDeletes all;
	BfStatus status;
	BfRows rows;

	BF_TRY(bf_ice_ledger_deletes(a, t->metadata, NULL, &all, err));
	vector = bf_ice_ledger_vector(&all, ledger_id);
	status = vector == NULL ? BF_OK : bf_ledger_vector_read(a, t, vector, &rows, err);
	*out = status == BF_ERR_NOTFOUND || status == BF_ERR_CORRUPT;
	if (!*out)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

static BfStatus
stop_in_ranges(void *ranges, uint64_t entry, BfError *err)
{
	return bf_rangeset_contains(ranges, (int64_t) entry)
			   ? bf_error(err, BF_ERR_CONFLICT, "an entry lies in the ranges")
			   : BF_OK;
}

BfStatus
bf_entries_overlap(const BfRangeSet *ranges, const BfRows *entries, bool *out, BfError *err)
{
	BfRangeSet set = *ranges;
	const BfStatus status = bf_rows_visit(entries, stop_in_ranges, &set, err);

	*out = status == BF_ERR_CONFLICT;
	if (!*out)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bf_deleted_rows_begin(BfArena *a, BfView told, int32_t n_changes, const BfChangeRow *truncated,
					  BfRows **out, BfError *err)
{
	BfCursor c = bf_cursor(told.ptr, told.len, 0);

	BF_NEW(a, *out, 1, err);
	if (told.ptr != NULL)
	{
		BF_DATA(err, n_changes == 1, -1, "deleted rows of a file are told twice");
		return bf_rows_read(*out, a, &c, 64, err);
	}
	bf_rows_init(*out, a);
	return truncated == NULL ? BF_OK
							 : bf_rows_add_range(*out, 0, (uint64_t) truncated->end_entry, err);
}
