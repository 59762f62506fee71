/*
 * read/readers/parquet_reader.c: see parquet_reader.h.
 *
 * Of a remote file, the row groups that statistics leave are announced a window ahead, with their
 * indexes. A look-up of single values announces only the indexes, and the pages once those have
 * been asked: that costs a round trip, and saves nearly all bytes.
 */
#include "base/minmax.h"
#include "read/readers/parquet_internal.h"

/* Page indexes of a row group's columns. */
#define RG_BYTES_MAX ((size_t) 256 << 20)
#define AHEAD_BYTES ((int64_t) 16 << 20)
/* Fewer bytes than this are not worth a round trip of their own. */
#define LOOKUP_BYTES_MIN ((int64_t) 512 << 10)

static BfStatus
fill_column(BfiParquetReader *r, int32_t i, const BfBatch *from, BfError *err)
{
	BfiInput *in = &r->inputs[i];
	const BfVector *v = in->scan_column >= 0 ? &from->cols[in->scan_column] : NULL;

	BF_ASSERT(v != NULL || in->is.mapping == NULL);
	BF_ASSERT(in->scan_column < from->n_cols);

	if (in->member != NULL || (in->documents != NULL && in->documents->by_members[BFI_LOOK_HERE]))
		return bfi_parquet_member_column(r, in, &r->batch.cols[i], err);
	if (bfi_resolved_vector(&in->is, v, from->n_rows, &r->batch.cols[i], err) != BF_OK)
		return bf_error_object(err, r->name);
	return BF_OK;
}

static BfStatus
fill_columns(BfiParquetReader *r, bool early, const BfBatch *from, BfError *err)
{
	for (int32_t i = 0; i < r->n_columns; i++)
		if (bf_filter_decides(r->filter, i) == early)
			BF_TRY(fill_column(r, i, from, err));
	return BF_OK;
}

/* ---- announcing ---- */

/* Adds the size of the indexes to *bytes. Returns whether the predicate looks up single values. */
static bool
announce_indexes(const BfiParquetReader *r, const BfPred *pred, int depth, int32_t rg,
				 int64_t *bytes)
{
	bool equals = pred->kind == BF_PRED_EQ || pred->kind == BF_PRED_IN;
	const BfiInput *in;
	int32_t n_lookups = 0;

	if (depth > BF_PRED_DEPTH_MAX || pred->kind <= BF_PRED_UNKNOWN)
		return false;
	if (pred->kind == BF_PRED_AND || pred->kind == BF_PRED_OR)
	{
		for (int32_t i = 0; i < pred->n_children; i++)
			n_lookups += announce_indexes(r, pred->children[i], depth + 1, rg, bytes);
		return n_lookups > 0 && (pred->kind == BF_PRED_AND || n_lookups == pred->n_children);
	}
	if (pred->field < 0 || pred->field >= r->pred.n_fields || r->pred.inputs[pred->field] < 0)
		return false;
	in = &r->inputs[r->pred.inputs[pred->field]];
	if (in->member != NULL && bfi_parquet_member_reader(in, BFI_LOOK_AHEAD) != NULL)
		return equals && bf_parquet_member_has_many_values(
							 bfi_parquet_member_reader(in, BFI_LOOK_AHEAD), in->part);
	if (in->is.mapping == NULL)
		return false;
	*bytes += bf_parquet_announce_indexes(r->file, rg, in->is.column,
										  (r->pred.prune & BF_PRUNE_PAGE) != 0,
										  equals && (r->pred.prune & BF_PRUNE_BLOOM) != 0);
	return equals && bf_parquet_has_many_values(r->file, rg, in->is.column);
}

static void
announce_group(BfiParquetReader *r, int32_t rg)
{
	int64_t chunks = bf_parquet_scan_bytes(r->scan, rg);
	int64_t bytes = bfi_parquet_members_announce(r, BFI_LOOK_AHEAD, true);
	bool lookup = r->pred.tree != NULL && announce_indexes(r, r->pred.tree, 0, rg, &bytes) &&
				  chunks >= LOOKUP_BYTES_MIN;

	if (r->ahead.skips)
		bf_parquet_scan_announce_offsets(r->scan, rg);
	if (!lookup)
	{
		bf_parquet_scan_announce(r->scan, rg);
		chunks += bfi_parquet_members_announce(r, BFI_LOOK_AHEAD, false);
	}
	r->ahead.whole[rg] = !lookup;
	r->ahead.sizes[rg] = bytes + (lookup ? 0 : chunks);
	r->ahead.bytes += r->ahead.sizes[rg];
}

/* Not where the footer may answer, or a bound that is yet to come decides what is read. */
static void
announce_ahead(BfiParquetReader *r)
{
	if (r->ahead.sizes == NULL || r->order != NULL || r->extremes != NULL || r->pred.only != NULL)
		return;
	for (;
		 r->ahead.next < r->rg_end && (r->ahead.bytes < AHEAD_BYTES || r->ahead.next <= r->rg_next);
		 r->ahead.next += r->rg_step)
		if (bfi_parquet_statistics_allow(r, r->ahead.next))
			announce_group(r, r->ahead.next);
}

/* Before the current row group is pruned. */
static void
pass_announced(BfiParquetReader *r)
{
	if (r->ahead.sizes == NULL)
		return;
	r->ahead.bytes -= r->ahead.sizes[r->group.number];
	r->ahead.sizes[r->group.number] = 0;
	announce_ahead(r);
}

/* What pruning has left of the current row group, unless all of it is on its way. */
static BfStatus
announce_current(BfiParquetReader *r, BfError *err)
{
	if (r->ahead.sizes == NULL || r->ahead.whole[r->group.number])
		return BF_OK;
	if (r->ahead.next <= r->group.number)
		(void) bfi_parquet_members_announce(r, BFI_LOOK_HERE, true);
	(void) bfi_parquet_members_announce(r, BFI_LOOK_HERE, false);
	if (!r->group.all_rows && (r->pred.prune & BF_PRUNE_PAGE) != 0)
		return bf_parquet_scan_announce_rows(r->scan, r->group.number, &r->group.rows, err);
	bf_parquet_scan_announce(r->scan, r->group.number);
	return BF_OK;
}

static BfStatus
begin_announcing(BfArena *a, BfiParquetReader *r, const BfRowFilter *filter, BfError *err)
{
	BF_NEW(a, r->ahead.sizes, bf_parquet_n_row_groups(r->file), err);
	BF_NEW(a, r->ahead.whole, bf_parquet_n_row_groups(r->file), err);
	r->ahead.skips = filter->pred != NULL || filter->deletes != NULL;
	announce_ahead(r);
	return BF_OK;
}

/* ---- reading ---- */

/* Gives the current row group those of r->pred.only that lie in it. */
static BfStatus
choose_rows(BfiParquetReader *r, bool *any, BfError *err)
{
	int64_t first = bf_parquet_row_group_first_row(r->file, r->group.number);
	int64_t end = first + bf_parquet_row_group_rows(r->file, r->group.number);
	int32_t from = bf_rangeset_seek(r->pred.only, first);
	int32_t n = 0;
	BfRange *ranges;

	while (first < end && from + n < r->pred.only->n && r->pred.only->ranges[from + n].first < end)
		n++;
	*any = n > 0;
	if (n == 0)
		return BF_OK;
	bf_arena_reset(r->group.arena);
	BF_NEW(r->group.arena, ranges, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		BfRange range = r->pred.only->ranges[from + i];

		ranges[i] = (BfRange){range.first > first ? range.first - first : 0,
							  (range.last < end ? range.last : end - 1) - first};
	}
	r->group.rows = (BfRangeSet){n, ranges};
	r->group.all_rows = false;
	if (r->ahead.sizes != NULL)
		bf_parquet_scan_announce_offsets(r->scan, r->group.number);
	return BF_OK;
}

/* Leaves the current row group only the rows of the reader's slice. */
static BfStatus
keep_slice(BfiParquetReader *r, bool *any, BfError *err)
{
	const int64_t n = bf_parquet_row_group_rows(r->file, r->group.number);
	BfRange own = {(int64_t) ((bf_i128) n * r->slice / r->slices),
				   (int64_t) ((bf_i128) n * (r->slice + 1) / r->slices) - 1};
	const BfRangeSet slice = {own.first <= own.last, &own};
	const BfRangeSet before = r->group.all_rows ? slice : r->group.rows;

	BF_TRY(bf_rangeset_intersect(r->group.arena, &before, &slice, &r->group.rows, err));
	r->group.all_rows = false;
	*any = r->group.rows.n > 0;
	return BF_OK;
}

/* Opens the next row group, unless it can't have a row that is wanted, or *out stands for it. */
static BfStatus
next_row_group(BfiParquetReader *r, const BfBatch **out, BfError *err)
{
	bool may = true;

	BF_ASSERT(!r->group.open && r->rg_next < r->rg_end);
	announce_ahead(r);
	r->group.number = r->order != NULL ? r->order[r->rg_next].number : r->rg_next;
	r->rg_next += r->rg_step;
	pass_announced(r);
	r->group.all_rows = true;
	r->group.range = 0;
	if (r->pred.only == NULL && bfi_parquet_columns_exclude(r, r->group.number))
	{
		r->counters->row_groups_by_statistics++;
		return BF_OK;
	}
	BF_TRY(bfi_parquet_members_seek(r, BFI_LOOK_HERE, r->group.number, err));
	if (r->pred.only != NULL)
		BF_TRY(choose_rows(r, &may, err));
	else if (r->pred.tree != NULL)
		BF_TRY(bfi_parquet_prune(r, &may, err));
	if (may && r->slices > 0)
		BF_TRY(keep_slice(r, &may, err));
	if (!may)
		return BF_OK;
	if (r->extremes != NULL && bfi_parquet_extremes(r))
	{
		BF_TRY(bf_parquet_check_rows(r->file, r->group.number, err));
		*out = r->extremes;
		r->counters->row_groups_by_footer++;
		return BF_OK;
	}
	BF_TRY(announce_current(r, err));
	BF_TRY(bf_parquet_scan_row_group(r->scan, r->group.number, err));
	if (r->pred.only == NULL && r->pred.tree != NULL && (r->pred.prune & BF_PRUNE_DICTIONARY) != 0)
		BF_TRY(bfi_parquet_prune_by_dictionary(r, &may, err));
	if (may)
		bfi_parquet_members_count(r);
	else
		r->counters->row_groups_read--;
	r->group.open = may;
	return BF_OK;
}

/* The reader of the first slice counts the row group, and what pruning has done to it. */
static BfStatus
next_row_group_uncounted(BfiParquetReader *r, const BfBatch **out, BfError *err)
{
	const BfParquetCounters before = *r->counters;
	const BfStatus status = next_row_group(r, out, err);

	*r->counters = before;
	return status;
}

static void
limit_batch(const BfiParquetReader *r)
{
	int32_t n = BF_BATCH_ROWS;

	for (const BfiDocuments *d = r->documents.all; d < r->documents.all + r->documents.n; d++)
		if (d->readers[BFI_LOOK_HERE] != NULL)
		{
			const int32_t room = bf_parquet_members_batch_limit(d->readers[BFI_LOOK_HERE]);

			n = BF_MIN(n, room);
		}
	bf_parquet_scan_set_rows_max(r->scan, n);
}

/* Early columns of the next rows of the row group that may match; *out = NULL: no more. */
static BfStatus
next_in_row_group(BfiParquetReader *r, const BfBatch **out, BfError *err)
{
	limit_batch(r);
	if (r->group.all_rows)
		return bf_parquet_scan_next_early(r->scan, INT64_MAX, out, err);
	for (*out = NULL; r->group.range < r->group.rows.n; r->group.range++)
	{
		const BfRange *range = &r->group.rows.ranges[r->group.range];

		BF_ASSERT(range->first <= range->last);
		BF_ASSERT(r->group.range == 0 || range[-1].last < range->first);
		if (!r->group.in_range)
			bf_parquet_scan_seek(r->scan, range->first);
		r->group.in_range = true;
		BF_TRY(bf_parquet_scan_next_early(r->scan, range->last + 1, out, err));
		if (*out != NULL)
			return BF_OK;
		r->group.in_range = false;
	}
	bf_parquet_scan_seek(r->scan, INT64_MAX);
	return BF_OK;
}

/* Early columns of the next batch; *out = NULL at the end of the last row group. */
static BfStatus
next_batch(BfiParquetReader *r, const BfBatch **out, BfError *err)
{
	*out = NULL;
	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(r->group.arena), err));
		if (r->group.open)
			BF_TRY(next_in_row_group(r, out, err));
		if (*out != NULL)
			return BF_OK;
		bf_misses_end(r->misses);
		r->group.open = r->group.in_range = false;
		if (r->rg_next >= r->rg_end)
			return BF_OK;
		BF_TRY(r->slice > 0 ? next_row_group_uncounted(r, out, err) : next_row_group(r, out, err));
	}
}

/* The columns that decide, and which rows count; *in = NULL at the end. */
static BfStatus
next_narrowed(BfiParquetReader *r, const BfBatch **in, int32_t *n, BfError *err)
{
	do
	{
		BF_TRY(next_batch(r, in, err));
		if (*in == NULL || *in == r->extremes)
			return BF_OK;
		BF_ASSERT((*in)->n_rows > 0 && (*in)->n_rows <= BF_BATCH_ROWS);
		r->batch.n_rows = *n = (*in)->n_rows;
		r->batch.first_row = (*in)->first_row;
		r->batch.selected = NULL;
		bfi_parquet_members_begin_batch(r);
		if (!bf_filter_any(r->filter))
			return BF_OK;
		BF_TRY(fill_columns(r, true, *in, err));
		if (bf_filter_narrow(r->filter, &r->batch, r->rows, n, err) != BF_OK)
			return bf_error_object(err, r->name);
	} while (*n == 0);
	return BF_OK;
}

/* Nested columns and documents decide the size of a batch, so they cannot wait. A remote file
 * announces its offset indexes only for a filter. */
static void
reader_defer(BfReader *base)
{
	BfiParquetReader *r = (BfiParquetReader *) base;

	r->defers = (r->pred.prune & BF_PRUNE_LATE) != 0 && r->documents.n == 0 &&
				(r->ahead.sizes == NULL || r->ahead.skips);
	for (const BfiInput *in = r->inputs; in < r->inputs + r->n_columns; in++)
		r->defers &= in->scan_column < 0 ||
					 bf_parquet_schema(r->file)->fields[in->is.column].n_children == 0;
	if (r->defers && !bf_filter_any(r->filter))
		bf_parquet_scan_set_early(r->scan, 0, (r->pred.prune & BF_PRUNE_PAGE) != 0);
}

static BfStatus
defer_columns(BfiParquetReader *r, BfError *err)
{
	for (int32_t i = 0; i < r->n_columns; i++)
	{
		BfiInput *in = &r->inputs[i];

		in->is_unread = in->scan_column >= 0 && !bf_filter_decides(r->filter, i);
		if (in->is_unread)
			r->batch.cols[i] = (BfVector){.storage = BF_STORE_NONE};
		else if (!bf_filter_decides(r->filter, i))
			BF_TRY(fill_column(r, i, r->scanned, err));
	}
	return BF_OK;
}

static BfStatus
reader_fetch(BfReader *base, int32_t column, const uint64_t *rows, BfError *err)
{
	BfiParquetReader *r = (BfiParquetReader *) base;
	BfiInput *in = &r->inputs[column];

	if (!in->is_unread || r->scanned == r->extremes)
		return BF_OK;
	in->is_unread = false;
	BF_TRY(bf_parquet_scan_column(r->scan, in->scan_column, rows, err));
	return fill_column(r, column, r->scanned, err);
}

static BfStatus
reader_next(BfReader *base, const BfBatch **out, BfError *err)
{
	BfiParquetReader *r = (BfiParquetReader *) base;
	const BfBatch *in;
	int32_t n = 0;

	*out = NULL;
	BF_TRY(next_narrowed(r, &in, &n, err));
	r->scanned = in;
	if (in == NULL || in == r->extremes)
	{
		*out = in;
		return BF_OK;
	}
	if (n < in->n_rows)
		r->batch.selected = r->rows;
	r->batch.n_selected = n;
	BF_ASSERT(n > 0 && n <= in->n_rows && r->batch.first_row >= 0);
	*out = &r->batch;
	if (r->defers)
		return defer_columns(r, err);
	BF_TRY(bf_parquet_scan_rest(r->scan, r->batch.selected, err));
	BF_TRY(fill_columns(r, false, in, err));
	return bfi_parquet_members_read(r, in, err);
}

static const char *
reader_name(const BfReader *base)
{
	return ((const BfiParquetReader *) base)->name;
}

void
bf_exec_parquet_reader_reset(BfReader *base, int32_t rg_first, int32_t rg_end)
{
	BfiParquetReader *r = (BfiParquetReader *) base;
	int32_t n = bf_parquet_n_row_groups(r->file);

	BF_ASSERT(rg_first >= 0 && r->order == NULL);
	r->rg_next = r->ahead.next = rg_first;
	for (int32_t i = 0; r->ahead.bytes > 0 && i < n; i++)
	{
		r->ahead.bytes -= r->ahead.sizes[i];
		r->ahead.sizes[i] = 0;
	}
	r->rg_step = 1;
	r->rg_end = rg_end < 0 || rg_end > n ? n : rg_end;
	BF_ASSERT(r->group.arena != NULL && r->filter != NULL);
	r->group.open = r->group.in_range = false;
}

BfStatus
bf_exec_parquet_reader_filtered(BfArena *a, BfParquetFile *file, const BfProjection *projection,
								const BfConstants *constants, int32_t rg_first, int32_t rg_end,
								const BfRowFilter *filter, BfParquetCounters *counters,
								BfReader **out, BfError *err)
{
	BfRowFilter joined = filter != NULL ? *filter : (BfRowFilter){0};
	BfProjection columns = *projection;
	BfiParquetReader *r;

	BF_NEW(a, r, 1, err);
	r->base = (BfReader){reader_next, reader_name, reader_defer, reader_fetch};
	r->file = file;
	r->name = bf_parquet_name(file);
	r->counters = counters != NULL ? counters : &r->no_counters;
	BF_TRY(bfi_parquet_add_member_pred(a, r, &columns, &joined, err));
	r->pred.tree = joined.pred;
	r->pred.prune = joined.prune;
	r->pred.only = joined.rows;
	r->slices = joined.slices;
	r->slice = joined.slice;
	BF_TRY(bf_filter_new(a, &columns, &joined, &r->filter, err));
	r->n_outputs = projection->n_fields;
	BF_TRY(bf_arena_child(a, "Parquet row group", RG_BYTES_MAX, &r->group.arena, err));
	BF_TRY(bfi_parquet_resolve(a, r, constants, err));
	BF_NEW(a, r->rows, BF_VALIDITY_WORDS, err);
	bf_exec_parquet_reader_reset(&r->base, rg_first, rg_end);
	if (filter != NULL && filter->bound != NULL)
		BF_TRY(bfi_parquet_order(a, r, filter, err));
	if (filter != NULL && filter->extremes && filter->deletes == NULL)
		BF_TRY(bfi_parquet_extremes_new(a, r, filter->null_counts, err));
	if (bf_parquet_is_remote(file))
		BF_TRY(begin_announcing(a, r, &joined, err));
	*out = &r->base;
	return BF_OK;
}

BfStatus
bf_exec_parquet_reader_over(BfArena *a, BfParquetFile *file, const BfProjection *projection,
							const BfConstants *constants, int32_t rg_first, int32_t rg_end,
							BfParquetCounters *counters, BfReader **out, BfError *err)
{
	return bf_exec_parquet_reader_filtered(a, file, projection, constants, rg_first, rg_end, NULL,
										   counters, out, err);
}

BfStatus
bf_exec_parquet_open(BfArena *a, BfFileRef ref, BfIoCounters *io, BfParquetFile **out, BfError *err)
{
	BfSource *source;

	BF_TRY(bf_source_open_file(a, ref, io, &source, err));
	return bf_parquet_open(a, source, NULL, out, err);
}

BfStatus
bf_exec_parquet_reader(BfArena *a, BfFileRef ref, const BfProjection *projection,
					   const BfConstants *constants, int32_t rg_first, int32_t rg_end,
					   BfIoCounters *io, BfParquetCounters *counters, BfReader **out, BfError *err)
{
	BfParquetFile *file;

	BF_TRY(bf_exec_parquet_open(a, ref, io, &file, err));
	return bf_exec_parquet_reader_over(a, file, projection, constants, rg_first, rg_end, counters,
									   out, err);
}

BfStatus
bf_exec_parquet_allows(BfArena *a, BfParquetFile *file, const BfProjection *projection,
					   const BfConstants *constants, const BfRowFilter *filter, bool *out,
					   BfError *err)
{
	BfReader *r;

	BF_TRY(bf_exec_parquet_reader_filtered(a, file, projection, constants, 0, 0, filter, NULL, &r,
										   err));
	for (int32_t i = 0; i < bf_parquet_n_row_groups(file); i++)
		out[i] = bfi_parquet_statistics_allow((BfiParquetReader *) r, i);
	return BF_OK;
}

BfStatus
bf_exec_parquet_announce(BfArena *a, BfParquetFile *file, const BfProjection *projection,
						 const BfConstants *constants, const BfRowFilter *of, int64_t *bytes,
						 BfError *err)
{
	const BfRowFilter filter = {.pred = of->pred,
								.prune = of->prune,
								.member_pred = of->member_pred,
								.member_columns = of->member_columns,
								.n_member_columns = of->n_member_columns};
	BfArena *scratch = bf_arena_new(bf_arena_host(a), "announcing reader", RG_BYTES_MAX);
	BfReader *reader;
	BfStatus status;

	if (scratch == NULL)
		return bf_arena_fail(a, 0, err);
	status = bf_exec_parquet_reader_filtered(scratch, file, projection, constants, 0, -1, &filter,
											 NULL, &reader, err);
	if (status == BF_OK)
		*bytes = ((const BfiParquetReader *) reader)->ahead.bytes;
	bf_arena_free(scratch);
	return status;
}
