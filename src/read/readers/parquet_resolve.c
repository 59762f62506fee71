/*
 * Which column of the file, or which constant, each column that is asked for is.
 */
#include "read/readers/parquet_internal.h"

static const BfMemberColumn *
member_of(const void *arg, int32_t field)
{
	const BfiParquetPred *pred = &((const BfiParquetReader *) arg)->pred;
	const int32_t i = field - pred->first_member;

	return i >= 0 && i < pred->n_members ? &pred->members[i] : NULL;
}

static BfStatus
resolve_input(BfArena *a, BfiParquetReader *r, int32_t field, const BfConstants *constants,
			  BfiInput *in, BfError *err)
{
	const BfField *fields = bf_filter_projection(r->filter)->schema->fields;
	const BfiColumns columns = bfi_parquet_columns(r->file);
	const BfField *want;

	in->scan_column = -1;
	in->member = member_of(r, field);
	want = &fields[in->member != NULL ? in->member->field : field];
	if (bfi_resolve(a, &columns, want, constants, &in->is, err) != BF_OK)
		return bf_error_object(err, r->name);
	if (in->member != NULL)
		in->is = (BfiResolved){.want = &fields[field], .column = in->is.column};
	return BF_OK;
}

/* Columns of the predicate that nobody reads, for what the file says of them. */
static BfStatus
add_unread(BfArena *a, BfiParquetReader *r, const BfProjection *p, const int32_t *pred_fields,
		   int32_t n_pred, const BfConstants *constants, BfError *err)
{
	for (int32_t k = 0; k < n_pred; k++)
	{
		int32_t i = 0;

		BF_ASSERT(pred_fields[k] >= 0 && pred_fields[k] < p->schema->n_fields);
		while (i < r->n_columns && p->fields[i] != pred_fields[k])
			i++;
		if (i == r->n_columns)
		{
			i = r->n_inputs++;
			BF_TRY(resolve_input(a, r, pred_fields[k], constants, &r->inputs[i], err));
		}
		r->pred.inputs[pred_fields[k]] = i;
	}
	return BF_OK;
}

/* Are columns found by their place in the file? */
static bool
is_by_position(const BfiParquetReader *r)
{
	const BfiColumns columns = bfi_parquet_columns(r->file);

	for (int32_t i = 0; i < r->n_inputs; i++)
		if (bfi_unknown_by_id(&columns, r->inputs[i].is.want))
			return true;
	return false;
}

static BfStatus
add_inputs(BfArena *a, BfiParquetReader *r, const BfConstants *constants, BfError *err)
{
	const BfProjection *p = bf_filter_projection(r->filter);
	int32_t *pred_fields = NULL;
	int32_t n_pred = 0;

	if (r->pred.tree != NULL)
		BF_TRY(bf_pred_fields(r->pred.tree, a, &pred_fields, &n_pred, err));
	BF_NEW(a, r->inputs, p->n_fields + n_pred, err);
	BF_NEW(a, r->pred.inputs, p->schema->n_fields, err);
	r->pred.n_fields = p->schema->n_fields;
	for (int32_t i = 0; i < p->schema->n_fields; i++)
		r->pred.inputs[i] = -1;
	for (int32_t i = 0; i < p->n_fields; i++)
		BF_TRY(resolve_input(a, r, p->fields[i], constants, &r->inputs[i], err));
	r->n_columns = r->n_inputs = p->n_fields;
	BF_TRY(add_unread(a, r, p, pred_fields, n_pred, constants, err));
	r->counters->files_by_position += is_by_position(r);
	return BF_OK;
}

/* The scan's columns, early ones first. */
static BfStatus
make_scan(BfArena *a, BfiParquetReader *r, BfError *err)
{
	const BfMapping **mappings;
	bool use_index = (r->pred.prune & BF_PRUNE_PAGE) != 0;
	int32_t *columns;
	int32_t n = 0;
	int32_t n_early = 0;

	BF_NEW(a, columns, r->n_columns, err);
	BF_NEW(a, mappings, r->n_columns, err);
	for (int pass = 0; pass < 2; pass++)
		for (int32_t i = 0; i < r->n_columns; i++)
		{
			BfiInput *in = &r->inputs[i];
			bool early = bf_filter_decides(r->filter, i);

			if (in->is.mapping == NULL || early != (pass == 0))
				continue;
			BF_ASSERT(pass == 1 || n_early == n);
			in->scan_column = n;
			columns[n] = in->is.column;
			mappings[n++] = in->is.mapping;
			n_early += early;
		}
	BF_ASSERT(n_early <= n && n <= r->n_columns);
	if (!bf_filter_any(r->filter))
		n_early = n;
	BF_TRY(
		bf_parquet_scan_new_mapped(a, r->file, columns, mappings, n, r->counters, &r->scan, err));
	if (n_early < n || use_index)
		bf_parquet_scan_set_early(r->scan, n_early, use_index);
	if (r->pred.only != NULL)
		bf_parquet_scan_set_sparse(r->scan);
	return BF_OK;
}

static int32_t
column_of(const void *arg, int32_t field)
{
	const BfiParquetReader *r = arg;

	BF_ASSERT(r->pred.inputs[field] >= 0);
	return r->inputs[r->pred.inputs[field]].is.column;
}

BfStatus
bfi_parquet_resolve(BfArena *a, BfiParquetReader *r, const BfConstants *constants, BfError *err)
{
	const BfMissesFile file = {bf_parquet_identity(r->file), bf_parquet_verifies_checksums(r->file),
							   column_of, r, member_of};

	BF_TRY(add_inputs(a, r, constants, err));
	BF_TRY(bf_filter_misses(a, r->filter, &file, &r->misses, err));
	BF_NEW(a, r->batch.cols, r->n_columns, err);
	BF_ASSERT(r->n_outputs <= r->n_columns && r->n_columns <= r->n_inputs);
	r->batch.n_cols = r->n_outputs;
	BF_TRY(bfi_parquet_members_new(a, r, err));
	return make_scan(a, r, err);
}
