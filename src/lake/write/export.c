/*
 * lake/write/export.c: see export.h.
 */
#include "lake/write/export.h"

#define BATCH_BYTES_MAX ((size_t) 1 << 20) /* of strings */

BfStatus
bf_export_open(BfArena *a, BfExport *e, BfStore *store, const char *path, BfStoreCreate how,
			   BfError *err)
{
	BF_TRY(bf_batch_new(a, e->schema.fields, e->schema.n_fields, &e->batch, err));
	BF_TRY(bf_publish_open(a, store, path, how, &e->file, err));
	return bf_parquet_writer_new(a, bf_output_publish(e->file), &e->schema, &e->options, &e->writer,
								 err);
}

static BfStatus
write_batch(BfExport *e, BfError *err)
{
	bf_batch_complete(e->batch);
	if (e->batch->n_rows > 0)
		BF_TRY(bf_parquet_writer_write(e->writer, e->batch, err));
	e->batch->n_rows = 0;
	bf_arena_reset(e->bytes);
	return BF_OK;
}

BfStatus
bf_export_end_row(BfExport *e, BfError *err)
{
	if (++e->batch->n_rows == BF_BATCH_ROWS || bf_arena_used(e->bytes) >= BATCH_BYTES_MAX)
		return write_batch(e, err);
	return BF_OK;
}

BfStatus
bf_export_close(BfExport *e, int64_t *rows, BfError *err)
{
	BfParquetWritten written;

	BF_TRY(write_batch(e, err));
	BF_TRY(bf_parquet_writer_close(e->writer, &written, err));
	*rows = written.rows;
	return bf_publish_finish(e->file, err);
}
