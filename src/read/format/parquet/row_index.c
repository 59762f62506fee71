/*
 * read/format/parquet/row_index.c: see row_index.h.
 *
 * The file lacks the column, so its reader gives NULL, which is replaced here.
 */
#include "read/format/parquet/row_index.h"

#include "read/readers/parquet_reader.h"

typedef struct Reader
{
	BfReader base; /* first: what the caller has */
	BfReader *below;
	const BfProjection *projection; /* borrowed */
	BfRowFilter filter;
	BfBatch batch;
	BfVector *cols;
	BfVector index;
} Reader;

static BfMeaning
meaning_of(const BfProjection *p, int32_t column)
{
	return p->schema->fields[p->fields[column]].meaning;
}

bool
bf_row_index_is_read(const BfProjection *projection)
{
	for (int32_t i = 0; i < projection->n_fields; i++)
		if (meaning_of(projection, i).kind == BF_MEANS_ROW_INDEX)
			return true;
	return false;
}

static BfStatus
reader_next(BfReader *base, const BfBatch **out, BfError *err)
{
	Reader *r = (Reader *) (void *) base;

	BF_TRY(r->below->next(r->below, out, err));
	if (*out == NULL)
		return BF_OK;
	r->batch = **out;
	BF_NEVER(err, r->batch.first_row < 0 || r->batch.n_rows > BF_BATCH_ROWS);
	r->index.n = r->batch.n_rows;
	for (int32_t i = 0; i < r->batch.n_cols; i++)
	{
		const BfMeaning m = meaning_of(r->projection, i);

		r->cols[i] = m.kind == BF_MEANS_ROW_INDEX ? r->index : r->batch.cols[i];
		for (int32_t row = 0; m.kind == BF_MEANS_ROW_INDEX && row < r->batch.n_rows; row++)
			r->index.data.i64[row] =
				(int64_t) (m.start + (bf_i128) (r->batch.first_row + row) * m.step);
	}
	r->batch.cols = r->cols;
	*out = &r->batch;
	return BF_OK;
}

static const char *
reader_name(const BfReader *base)
{
	const BfReader *below = ((const Reader *) (const void *) base)->below;

	return below->name(below);
}

BfStatus
bf_row_index_reader(BfArena *a, BfParquetFile *file, const BfFileRead *read, BfReader **out,
					BfError *err)
{
	Reader *r;

	BF_NEW(a, r, 1, err);
	*r = (Reader){.base = {reader_next, reader_name},
				  .projection = read->projection,
				  .index = {.type = BF_TYPE(INT64),
							.storage = BF_STORE_I64,
							.form = BF_VEC_FLAT,
							.capacity = BF_BATCH_ROWS}};
	if (read->filter != NULL)
		r->filter = *read->filter;
	r->filter.extremes = false;
	BF_NEW(a, r->cols, read->projection->n_fields, err);
	BF_NEW(a, r->index.data.i64, BF_BATCH_ROWS, err);
	*out = &r->base;
	return bf_exec_parquet_reader_filtered(a, file, read->projection, read->constants,
										   read->first_group, read->end_group, &r->filter,
										   read->counters, &r->below, err);
}
