/*
 * lake/write/export.h: rows as one Parquet file that belongs to no table.
 *
 * The caller stores each row's values at `batch->n_rows`, and then calls bf_export_end_row.
 */
#ifndef BF_LAKE_WRITE_EXPORT_H
#define BF_LAKE_WRITE_EXPORT_H

#include "io/publish.h"
#include "parquet/write/writer.h"

typedef struct BfExport
{
	/* Set by the caller. */
	BfSchema schema;
	BfParquetWriteOptions options;
	BfArena *bytes; /* borrowed: holds the batch's strings, and is emptied with the batch */
	/* Set by bf_export_open, in its arena. */
	BfBatch *batch;
	BfPublish *file;
	BfParquetWriter *writer;
} BfExport;

extern BfStatus bf_export_open(BfArena *a, BfExport *e, BfStore *store, const char *path,
							   BfStoreCreate how, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_export_end_row(BfExport *e, BfError *err) BF_MUST_CHECK;
/* Completes the file, and gives the number of its rows. */
extern BfStatus bf_export_close(BfExport *e, int64_t *rows, BfError *err) BF_MUST_CHECK;

#endif
