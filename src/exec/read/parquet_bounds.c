/*
 * What bounds of row groups are good for beside pruning: the order in which the groups are read,
 * and two rows that stand for a whole one (filter.h).
 */
#include "exec/read/parquet_internal.h"

#include "base/sort.h"

static int
compare_groups(const void *x, const void *y)
{
	const BfiRankedGroup *a = x;
	const BfiRankedGroup *b = y;
	bool bounded = a->stats->has_min && a->stats->has_max;
	/* Those without bounds have to be read anyway, and may rule out others. */
	int order = bounded - (b->stats->has_min && b->stats->has_max);

	if (order == 0 && bounded)
		order = a->descending ? bf_value_compare(&b->stats->max, &a->stats->max)
							  : bf_value_compare(&a->stats->min, &b->stats->min);
	return order != 0 ? order : a->descending ? b->number - a->number : a->number - b->number;
}

BfStatus
bfi_parquet_order(BfArena *a, BfiParquetReader *r, const BfRowBound *bound, BfError *err)
{
	int32_t field = r->pred.ranked = bound->values.field;
	int32_t n = r->rg_end - r->rg_next;
	const BfiResolved *in;
	BfColumnStats *stats;

	BF_ASSERT(field >= 0 && field < r->pred.n_fields && r->pred.inputs[field] >= 0);
	in = &r->inputs[r->pred.inputs[field]].is;
	if (in->mapping == NULL || n < 2)
		return BF_OK;
	BF_NEW_RAW(a, r->order, r->rg_end, err);
	BF_NEW_RAW(a, stats, n, err);
	for (int32_t rg = r->rg_next; rg < r->rg_end; rg++, stats++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		(void) bf_parquet_row_group_stats(r->file, rg, in->column, stats);
		r->order[rg] = (BfiRankedGroup){rg, bound->descending, stats};
	}
	bf_sort(r->order + r->rg_next, (size_t) n, sizeof *r->order, compare_groups);
	return BF_OK;
}

/* false: the footer does not vouch for them. */
static bool
extremes_of(const BfiParquetReader *r, const BfiInput *in, BfVector *out)
{
	size_t size = bf_storage_size(out->storage);
	BfColumnStats s;
	BfError ignored;

	BF_ASSERT(size <= sizeof s.min.v && out->storage != BF_STORE_VIEW);
	if (in->is.mapping == NULL)
	{
		*out = in->is.constant;
		out->n = 2;
		return true;
	}
	if (!bf_parquet_row_group_stats(r->file, r->group.number, in->is.column, &s) || !s.exact ||
		s.null_count == s.row_count)
		return false;
	for (size_t row = 0; row < 2; row++)
	{
		BfValue value;

		if (bf_value_promote(row == 0 ? &s.min : &s.max, out->type, &value, &ignored) != BF_OK)
			return false;
		memcpy(out->data.u8 + row * size, &value.v, size);
	}
	return true;
}

BfStatus
bfi_parquet_extremes_new(BfArena *a, BfiParquetReader *r, BfError *err)
{
	BfBatch *b;

	BF_NEW(a, b, 1, err);
	*b = (BfBatch){.n_rows = 2, .n_cols = r->n_outputs, .first_row = -1};
	BF_NEW(a, b->cols, b->n_cols, err);
	for (int32_t i = 0; i < b->n_cols; i++)
	{
		BfType type = r->inputs[i].is.want->type;

		b->cols[i] = (BfVector){.type = type, .storage = bf_type_storage(type), .n = 2};
		BF_NEW(a, b->cols[i].data.i128, 2, err);
	}
	r->extremes = b;
	return BF_OK;
}

bool
bfi_parquet_extremes(BfiParquetReader *r)
{
	BfBatch *b = r->extremes;

	b->n_unseen = bf_parquet_row_group_rows(r->file, r->group.number) - b->n_rows;
	for (int32_t i = 0; i < b->n_cols; i++)
		if (!extremes_of(r, &r->inputs[i], &b->cols[i]))
			return false;
	return b->n_unseen >= 0;
}
