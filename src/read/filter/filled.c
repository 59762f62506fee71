/*
 * read/filter/filled.c: see filled.h.
 */
#include "read/filter/filled.h"

static BfStatus
note_values(const BfBatch *batch, int32_t column, bool by_entry, int64_t first, BfRows *out,
			BfError *err)
{
	BfValue value;

	for (int32_t row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		if (bf_vector_get(&batch->cols[column], row, &value))
			BF_TRY(bf_rows_add(out, (uint64_t) (by_entry ? batch->entry[row] : first + row), err));
	return BF_OK;
}

BfStatus
bf_rows_with_values(BfArena *a, BfReader *reader, int32_t n_columns, bool by_entry, BfRows **out,
					BfError *err)
{
	const BfBatch *batch;

	BF_NEW(a, *out, n_columns, err);
	for (int32_t i = 0; i < n_columns; i++)
		bf_rows_init(&(*out)[i], a);
	for (int64_t first = 0; reader != NULL; first += batch->n_rows)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			break;
		for (int32_t i = 0; i < n_columns; i++)
			BF_TRY(note_values(batch, i, by_entry, first, &(*out)[i], err));
	}
	return BF_OK;
}
