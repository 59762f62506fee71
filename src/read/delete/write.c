/*
 * read/delete/write.c: see write.h.
 */
#include "read/delete/write.h"

#include "codec/codec.h"
#include "read/delete/internal.h"
#include "parquet/write/data_files.h"
#include "io/publish.h"

#define PUFFIN_MAGIC "PFA1"
#define PUFFIN_BYTES_MAX ((size_t) 1 << 30)

/* ---- positions ---- */

typedef struct Positions
{
	const char *path;
	BfView data_file;
	BfDataFiles *files;
	BfBatch *batch;
} Positions;

static BfStatus
only_name(void *arg, const char **path, BfError *err)
{
	Positions *p = arg;

	BF_NEVER(err, p->path == NULL);
	*path = p->path;
	p->path = NULL;
	return BF_OK;
}

static BfStatus
write_batch(Positions *p, BfError *err)
{
	BF_ASSERT(p->batch->n_rows > 0);
	p->batch->cols[0].n = p->batch->cols[1].n = p->batch->n_rows;
	BF_TRY(bf_data_files_write(p->files, p->batch, err));
	p->batch->n_rows = 0;
	return BF_OK;
}

static BfStatus
add_position(void *arg, uint64_t row, BfError *err)
{
	Positions *p = arg;

	BF_ASSERT(row <= INT64_MAX);
	if (p->batch->n_rows == BF_BATCH_ROWS)
		BF_TRY(write_batch(p, err));
	p->batch->cols[0].data.view[p->batch->n_rows] = p->data_file;
	p->batch->cols[1].data.i64[p->batch->n_rows++] = (int64_t) row;
	return BF_OK;
}

BfStatus
bf_delete_write_positions(BfArena *a, BfStore *store, const char *path, const char *data_file,
						  const BfRows *rows, BfDeleteWritten *out, BfError *err)
{
	BfField fields[] = {
		{.id = BF_DELETE_PATH_ID, .name = "file_path", .type = BF_TYPE(STRING), .required = true},
		{.id = BF_DELETE_POS_ID, .name = "pos", .type = BF_TYPE(INT64), .required = true}};
	BfSchema schema = {.n_fields = 2, .fields = fields};
	Positions p = {.path = path,
				   .data_file = {(const uint8_t *) data_file, (uint32_t) strlen(data_file)}};
	BfParquetWriteOptions parquet = bf_parquet_write_defaults;
	BfDataFilesWhat what = {.schema = &schema,
							.parquet = &parquet,
							.target_bytes = INT64_MAX / 2,
							.store = store,
							.name = only_name,
							.arg = &p};
	const BfDataFile *file;
	int32_t n;

	BF_NEVER(err, rows->n == 0);
	/* Engines read deletes with other code than data, which often knows less. */
	parquet.basic_encodings = true;
	BF_TRY(bf_batch_new(a, fields, schema.n_fields, &p.batch, err));
	BF_TRY(bf_data_files_new(a, &what, &p.files, err));
	BF_TRY(bf_rows_visit(rows, add_position, &p, err));
	BF_TRY(write_batch(&p, err));
	BF_TRY(bf_data_files_end(p.files, err));
	file = bf_data_files_all(p.files, &n);
	BF_ASSERT(n == 1 && (uint64_t) file->is.rows == bf_rows_cardinality(rows));
	*out = (BfDeleteWritten){.rows = file->is.rows, .bytes = file->is.bytes};
	return BF_OK;
}

/* ---- vectors ---- */

static BfStatus
put_vector(BfBuffer *b, const BfRows *rows, BfError *err)
{
	uint8_t head[8] = {0};
	size_t start = b->len + 4; /* of what length and checksum are about */

	BF_ASSERT(b->len == BF_DELETE_VECTOR_OFFSET);
	bf_store32le(head + 4, BFI_VECTOR_MAGIC);
	BF_TRY(bf_buffer_append(b, head, sizeof head, err));
	BF_TRY(bf_rows_write(rows, b, err));
	bf_store32be(b->data + start - 4, (uint32_t) (b->len - start));
	return bf_buffer_u32be(b, bf_crc32(b->data + start, b->len - start), err);
}

static BfStatus
put_footer(BfBuffer *b, const char *data_file, const BfDeleteWritten *is, BfError *err)
{
	uint8_t end[8] = {0};
	size_t start = b->len + 4;

	BF_TRY(bf_buffer_printf(
		b, err,
		PUFFIN_MAGIC "{\"blobs\":[{\"type\":\"deletion-vector-v1\",\"fields\":[],"
					 "\"snapshot-id\":-1,\"sequence-number\":-1,\"offset\":%d,\"length\":%lld,"
					 "\"properties\":{\"cardinality\":\"%lld\",\"referenced-data-file\":\"",
		BF_DELETE_VECTOR_OFFSET, (long long) is->vector_length, (long long) is->rows));
	for (const uint8_t *c = (const uint8_t *) data_file; *c != 0; c++)
		BF_TRY(*c < ' ' || *c == '"' || *c == '\\' ? bf_buffer_printf(b, err, "\\u%04x", *c)
												   : bf_buffer_u8(b, *c, err));
	BF_TRY(bf_buffer_printf(b, err, "\"}}]}"));
	bf_store32le(end, (uint32_t) (b->len - start));
	BF_TRY(bf_buffer_append(b, end, sizeof end, err));
	return bf_buffer_append(b, PUFFIN_MAGIC, 4, err);
}

BfStatus
bf_delete_write_vector(BfArena *a, BfStore *store, const char *path, const char *data_file,
					   const BfRows *rows, BfDeleteWritten *out, BfError *err)
{
	BfBuffer *b;

	BF_NEVER(err, rows->n == 0);
	BF_TRY(bf_buffer_new(a, PUFFIN_BYTES_MAX, &b, err));
	BF_TRY(bf_buffer_append(b, PUFFIN_MAGIC, 4, err));
	BF_TRY(put_vector(b, rows, err));
	out->rows = (int64_t) bf_rows_cardinality(rows);
	out->vector_length = (int64_t) b->len - BF_DELETE_VECTOR_OFFSET;
	BF_TRY(put_footer(b, data_file, out, err));
	out->bytes = (int64_t) b->len;
	return bf_publish_bytes(a, store, path, b->data, b->len, err);
}
