/*
 * read/readers/lineage.c: see lineage.h.
 */
#include "read/readers/lineage.h"

static const BfField lineage_fields[BF_LINEAGE_FIELDS] = {
	{.id = 2147483540, .name = "_row_id", .type = {.kind = BF_KIND_INT64}},
	{.id = 2147483539, .name = "_last_updated_sequence_number", .type = {.kind = BF_KIND_INT64}}};

typedef struct Lineage
{
	BfReader reader;
	BfReader *below; /* borrowed */
	int64_t first_row_id;
	int64_t sequence_number;
	int32_t n_others; /* columns before the two */
	BfVector *cols;
	BfBatch batch;
} Lineage;

BfStatus
bf_lineage_schema(BfArena *a, const BfSchema *table, const BfSchema **out, BfError *err)
{
	BfSchema *schema;

	BF_NEW(a, schema, 1, err);
	schema->schema_id = table->schema_id;
	schema->n_fields = table->n_fields + BF_LINEAGE_FIELDS;
	BF_NEW_RAW(a, schema->fields, schema->n_fields, err);
	memcpy(schema->fields, table->fields, (size_t) table->n_fields * sizeof *table->fields);
	memcpy(schema->fields + table->n_fields, lineage_fields, sizeof lineage_fields);
	*out = schema;
	return BF_OK;
}

BfStatus
bf_lineage_projection(BfArena *a, BfProjection *p, BfError *err)
{
	int32_t *fields;

	BF_NEW_RAW(a, fields, p->n_fields + BF_LINEAGE_FIELDS, err);
	for (int32_t i = 0; i < p->n_fields + BF_LINEAGE_FIELDS; i++)
		fields[i] = i < p->n_fields ? p->fields[i] : p->schema->n_fields + (i - p->n_fields);
	p->fields = fields;
	p->n_fields += BF_LINEAGE_FIELDS;
	return bf_lineage_schema(a, p->schema, &p->schema, err);
}

static void
inherit(const BfBatch *b, int32_t column, int64_t first, int64_t step, BfVector *out)
{
	BfValue own;

	BF_ASSERT(b->cols[column].storage == BF_STORE_I64);
	out->n = b->n_rows;
	for (int32_t row = bf_batch_next(b, 0); row >= 0; row = bf_batch_next(b, row + 1))
		out->data.i64[row] =
			bf_vector_get(&b->cols[column], row, &own) ? own.v.i64 : first + step * row;
}

static BfStatus
lineage_next(BfReader *r, const BfBatch **out, BfError *err)
{
	Lineage *l = (Lineage *) r;
	int32_t n = l->n_others;
	const BfBatch *b;

	*out = NULL;
	BF_TRY(l->below->next(l->below, &b, err));
	if (b == NULL)
		return BF_OK;
	BF_ASSERT(b->n_cols == n + BF_LINEAGE_FIELDS && b->first_row >= 0);
	BF_DATA(err, l->first_row_id <= INT64_MAX - b->first_row - b->n_rows, -1,
			"ids of rows are beyond 2^63");
	memcpy(l->cols, b->cols, (size_t) n * sizeof *l->cols);
	inherit(b, n, l->first_row_id + b->first_row, 1, &l->cols[n]);
	inherit(b, n + 1, l->sequence_number, 0, &l->cols[n + 1]);
	l->batch = *b;
	l->batch.cols = l->cols;
	*out = &l->batch;
	return BF_OK;
}

static const char *
lineage_name(const BfReader *r)
{
	const BfReader *below = ((const Lineage *) r)->below;

	return below->name(below);
}

BfStatus
bf_lineage_reader(BfArena *a, BfReader *below, int32_t n_cols, int64_t first_row_id,
				  int64_t sequence_number, BfReader **out, BfError *err)
{
	Lineage *l;

	BF_ASSERT(n_cols >= BF_LINEAGE_FIELDS && first_row_id >= 0);
	BF_NEW(a, l, 1, err);
	*l = (Lineage){.reader = {.next = lineage_next, .name = lineage_name},
				   .below = below,
				   .first_row_id = first_row_id,
				   .sequence_number = sequence_number,
				   .n_others = n_cols - BF_LINEAGE_FIELDS};
	BF_NEW(a, l->cols, n_cols, err);
	for (int32_t i = l->n_others; i < n_cols; i++)
		BF_TRY(bf_vector_init(a, &l->cols[i], BF_TYPE(INT64), err));
	*out = &l->reader;
	return BF_OK;
}
