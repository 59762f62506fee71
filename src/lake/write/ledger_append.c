/*
 * lake/write/ledger_append.c: see ledger_append.h.
 */
#include "lake/write/ledger_append.h"

#include "avro/rowcodec.h"
#include "read/readers/ledger_schema.h"
#include "io/publish.h"

/* The name of the record in a ledger's Avro schema. */
#define RECORD_NAME "row"
/* Encoded rows are handed to the log in pieces of about this size. */
#define APPEND_BYTES ((size_t) 16 << 20)
/* Fewer are hardly worth a compressor's start. */
#define COMPRESSED_BYTES_MIN ((size_t) 256)
/* A transaction waits for it, and the rows are on their way to Parquet. */
#define LEVEL 1

BfStatus
bf_exec_ledger_schema_text(BfArena *a, const BfSchema *schema, const char **json, BfError *err)
{
	return bf_avro_schema_text(a, schema, RECORD_NAME, json, err);
}

BfStatus
bf_exec_ledger_create(BfArena *a, const char *dir, const BfSchema *schema, BfError *err)
{
	const char *json;
	const char *path;

	BF_TRY(bf_exec_ledger_schema_text(a, schema, &json, err));
	BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/%s", dir, BF_LEDGER_SCHEMA_FILE), err);
	return bf_publish_bytes(a, NULL, path, json, strlen(json), err);
}

BfStatus
bf_exec_ledger_encode(BfArena *a, const BfSchema *schema, const BfBatch *batch, const int32_t *rows,
					  int32_t n_rows, BfEncodedRows *out, BfError *err)
{
	BF_ASSERT(n_rows >= 0 && n_rows <= batch->n_rows);
	*out = (BfEncodedRows){.n = n_rows, .codec = BF_CODEC_ZSTD};
	BF_NEW_RAW(a, out->values, n_rows, err);
	BF_TRY(bf_avro_encode_rows(a, schema, batch, rows, n_rows, out->values, err));
	for (int32_t i = 0; i < n_rows; i++)
		out->bytes += out->values[i].len;
	BF_ASSERT(out->bytes <= BF_AVRO_ENCODED_BYTES_MAX);
	return BF_OK;
}

BfStatus
bf_exec_ledger_append(BfLedgerWriter *w, const BfEncodedRows *rows, int64_t timestamp_ms,
					  BfError *err)
{
	int32_t first = 0;
	size_t bytes = 0;

	bf_ledger_writer_set_codec(w, rows->codec, LEVEL);
	for (int32_t i = 0; i < rows->n; i++)
	{
		bytes += rows->values[i].len;
		if (i + 1 < rows->n && bytes + rows->values[i + 1].len <= APPEND_BYTES)
			continue;
		BF_TRY(bf_ledger_append(w, rows->values + first, i + 1 - first, timestamp_ms, err));
		first = i + 1;
		bytes = 0;
	}
	BF_ASSERT(first == rows->n);
	return BF_OK;
}

/* ---- batches for somebody else ---- */

BfStatus
bf_exec_batch_maker_new(BfArena *a, BfBatchMaker *out, BfError *err)
{
	BF_TRY(bf_codec_context_new(a, &out->codec, err));
	return bf_buffer_new(a, BF_BATCH_BUILD_BYTES_MAX, &out->packed, err);
}

BfStatus
bf_exec_batch_make(BfBatchMaker *m, const BfEncodedRows *rows, int64_t first, int64_t timestamp_ms,
				   BfBuffer *out, BfError *err)
{
	BF_ASSERT(rows->n > 0);
	return bf_batch_build(m->codec,
						  rows->bytes < COMPRESSED_BYTES_MIN ? BF_CODEC_NONE : rows->codec, LEVEL,
						  first, rows->values, rows->n, timestamp_ms, m->packed, out, err);
}
