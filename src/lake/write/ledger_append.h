/*
 * lake/write/ledger_append.h: rows of a table into a ledger.
 */
#ifndef BF_LAKE_WRITE_LEDGER_APPEND_H
#define BF_LAKE_WRITE_LEDGER_APPEND_H

#include "log/ledger/writer.h"
#include "vec/batch.h"

/* What a ledger says of its rows: an Avro schema with field ids. */
extern BfStatus bf_exec_ledger_schema_text(BfArena *a, const BfSchema *schema, const char **json,
										   BfError *err) BF_MUST_CHECK;
/* Writes it to <dir>/schema.json for a new ledger, durable. */
extern BfStatus bf_exec_ledger_create(BfArena *a, const char *dir, const BfSchema *schema,
									  BfError *err) BF_MUST_CHECK;

/* Rows as a ledger has them. */
typedef struct BfEncodedRows
{
	int32_t n;
	BfView *values;
	size_t bytes;  /* of all values */
	BfCodec codec; /* of the batches that they become: zstd, unless the caller changes it */
} BfEncodedRows;

/* The chosen rows of the batch (all vectors of the schema, in its order), in `a`. rows = NULL: the
 * first n_rows. The caller groups rows by partition first. */
extern BfStatus
bf_exec_ledger_encode(BfArena *a, const BfSchema *schema, const BfBatch *batch, const int32_t *rows,
					  int32_t n_rows, BfEncodedRows *out, BfError *err) BF_MUST_CHECK;
/* Appends them as one Kafka batch, or several when they are longer than 16 MiB. */
extern BfStatus bf_exec_ledger_append(BfLedgerWriter *w, const BfEncodedRows *rows,
									  int64_t timestamp_ms, BfError *err) BF_MUST_CHECK;

/* Makes such batches for somebody who keeps them elsewhere. */
typedef struct BfBatchMaker
{
	BfCodecContext *codec;
	BfBuffer *packed;
} BfBatchMaker;

extern BfStatus bf_exec_batch_maker_new(BfArena *a, BfBatchMaker *out, BfError *err) BF_MUST_CHECK;
/* Appends a batch whose entries are numbered from `first`. What one could not hold is BF_ERR_LIMIT.
 */
extern BfStatus bf_exec_batch_make(BfBatchMaker *m, const BfEncodedRows *rows, int64_t first,
								   int64_t timestamp_ms, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
