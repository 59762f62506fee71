/*
 * What bounds of row groups are good for beside pruning: the order in which the groups are read,
 * a first bound for the best rows, and two rows that stand for a whole group (filter.h).
 */
#include "read/readers/parquet_internal.h"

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

/* An exact bound of a row group is the value of a row, so n of them that are as good as some value
 * rule out all that is worse. */
static void
bound_by_groups(const BfiRankedGroup *order, int32_t n_groups, int32_t n, BfRowBound *b)
{
	BfError ignored;

	BF_ASSERT(n > 0);
	bf_error_clear(&ignored);
	for (const BfiRankedGroup *g = order; g < order + n_groups; g++)
		if (g->stats->exact && g->stats->null_count != g->stats->row_count && --n == 0)
		{
			BfRowBound nth = *b;

			nth.values.kind = b->descending ? BF_PRED_GE : BF_PRED_LE;
			if (bf_value_promote(b->descending ? &g->stats->max : &g->stats->min, b->value.type,
								 &nth.value, &ignored) == BF_OK)
				bf_row_bound_follow(b, &nth);
			return;
		}
}

BfStatus
bfi_parquet_order(BfArena *a, BfiParquetReader *r, const BfRowFilter *filter, BfError *err)
{
	int32_t field = r->pred.ranked = filter->bound->values.field;
	int32_t first = r->rg_next;
	int32_t n = r->rg_end - first;
	const BfiResolved *in;
	BfColumnStats *stats;

	BF_ASSERT(field >= 0 && field < r->pred.n_fields && r->pred.inputs[field] >= 0);
	in = &r->inputs[r->pred.inputs[field]].is;
	r->rg_next += filter->share;
	r->rg_step = filter->shares > 0 ? filter->shares : 1;
	if (in->mapping == NULL || n < 2)
		return BF_OK;
	BF_NEW_RAW(a, r->order, first + n, err);
	BF_NEW_RAW(a, stats, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		(void) bf_parquet_row_group_stats(r->file, first + i, in->column, &stats[i]);
		r->order[first + i] = (BfiRankedGroup){first + i, filter->bound->descending, &stats[i]};
	}
	bf_sort(r->order + first, (size_t) n, sizeof *r->order, compare_groups);
	if (filter->n_best > 0 && filter->deletes == NULL)
		bound_by_groups(r->order + first, n, filter->n_best, filter->bound);
	return BF_OK;
}

/* false: the footer does not vouch for them. *nulls: beside those two rows; -1 = unknown. */
static bool
extremes_of(const BfiParquetReader *r, const BfiInput *in, BfVector *out, int64_t *nulls)
{
	size_t size = bf_storage_size(out->storage);
	BfColumnStats s;
	BfError ignored;

	BF_ASSERT(size <= sizeof s.min.v && out->storage != BF_STORE_VIEW);
	if (in->is.mapping == NULL)
	{
		*out = in->is.constant;
		out->n = 2;
		*nulls = bf_vector_get(out, 0, &s.min) ? 0 : r->extremes->n_unseen;
		return true;
	}
	if (!bf_parquet_row_group_stats(r->file, r->group.number, in->is.column, &s) || !s.exact ||
		s.null_count == s.row_count)
		return false;
	*nulls = s.null_count;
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
bfi_parquet_extremes_new(BfArena *a, BfiParquetReader *r, bool null_counts, BfError *err)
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
	if (null_counts)
		BF_NEW(a, r->unseen_nulls, b->n_cols, err);
	b->unseen_nulls = r->unseen_nulls;
	r->extremes = b;
	return BF_OK;
}

bool
bfi_parquet_extremes(BfiParquetReader *r)
{
	BfBatch *b = r->extremes;

	b->n_unseen = bf_parquet_row_group_rows(r->file, r->group.number) - b->n_rows;
	for (int32_t i = 0; i < b->n_cols; i++)
	{
		int64_t nulls;

		if (!extremes_of(r, &r->inputs[i], &b->cols[i], &nulls))
			return false;
		if (r->unseen_nulls == NULL)
			continue;
		if (nulls < 0 || nulls > b->n_unseen)
			return false;
		r->unseen_nulls[i] = nulls;
	}
	return b->n_unseen >= 0;
}
