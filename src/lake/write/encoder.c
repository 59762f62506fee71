/*
 * lake/write/encoder.c: see encoder.h.
 */
#include "lake/write/encoder.h"

#include "engine/pipeline/work.h"
#include "vec/copy.h"

#define CHUNK_BYTES_MAX ((int64_t) 8 << 20)
#define CHUNK_ROWS_MAX ((int64_t) 16 * BF_BATCH_ROWS)
#define CHUNK_BATCHES_MAX 256
/* Row groups and files end between chunks, so a chunk is at most this fraction of a row group. */
#define CHUNKS_IN_GROUP 4
#define SHARED_ROWS_MIN (BF_BATCH_ROWS / 4)

typedef struct Chunk
{
	uint8_t *bytes;
	size_t used;
	int64_t rows;
	int32_t n;
	const BfBatch *batches[CHUNK_BATCHES_MAX];
} Chunk;

struct BfEncoder
{
	const BfHost *host;
	BfDataFiles *files; /* NULL: there is only one writer */
	BfParquetWriter *only;
	size_t chunk_bytes;
	int64_t chunk_rows;
	Chunk chunks[2];
	Chunk *filling;
	BfParquetWriter *busy; /* the writer that encodes the other chunk; NULL if that is empty */
	int32_t n_threads;	   /* beside the caller's */
	int32_t n_columns;
	BfThreadPool *pool;
};

static int64_t
smaller(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

BfStatus
bf_encoder_new(BfArena *a, BfDataFiles *files, const BfDataFilesWhat *what, int32_t n_threads,
			   BfEncoder **out, BfError *err)
{
	const int64_t least = smaller((int64_t) what->parquet->row_group_bytes, what->target_bytes);
	BfEncoder *e;

	BF_NEW(a, e, 1, err);
	BF_TRY(bf_thread_pool_new(a, &e->pool, err));
	e->host = bf_arena_host(a);
	e->files = files;
	e->chunk_bytes = (size_t) smaller(CHUNK_BYTES_MAX, least / CHUNKS_IN_GROUP);
	e->chunk_rows = smaller(CHUNK_ROWS_MAX, what->parquet->row_group_rows / CHUNKS_IN_GROUP);
	e->filling = e->chunks;
	e->n_threads = (int32_t) smaller(n_threads, BF_PARQUET_LANES_MAX - 1);
	e->n_columns = what->schema->n_fields;
	BF_NEW_RAW(a, e->chunks[0].bytes, e->chunk_bytes, err);
	BF_NEW_RAW(a, e->chunks[1].bytes, e->chunk_bytes, err);
	*out = e;
	return BF_OK;
}

BfStatus
bf_encoder_of_writer(BfArena *a, BfParquetWriter *w, const BfDataFilesWhat *what, int32_t n_threads,
					 BfEncoder **out, BfError *err)
{
	BF_TRY(bf_encoder_new(a, NULL, what, n_threads, out, err));
	(*out)->only = w;
	return BF_OK;
}

/* Each column is work for a thread, and so is each page of a wide one. */
static int32_t
threads_for(const BfEncoder *e, size_t bytes)
{
	return (int32_t) smaller(
		e->n_threads, e->n_columns + (int64_t) (bytes / bf_parquet_write_defaults.page_bytes));
}

static BfStatus
share(BfEncoder *e, const BfBatch *const *batches, int32_t n, BfError *err)
{
	e->busy = e->only;
	if (e->files != NULL)
		BF_TRY(bf_data_files_writer(e->files, &e->busy, err));
	return bf_parquet_writer_share(e->busy, batches, n, e->n_threads + 1, err);
}

static void
help(void *encoder, int32_t lane)
{
	const BfEncoder *e = encoder;

	while (bf_parquet_writer_help(e->busy, lane) && !e->host->cancelled(e->host))
		bf_work_nap(e->host);
}

static BfStatus
finish_chunk(BfEncoder *e, BfError *err)
{
	BfParquetWriter *w = e->busy;

	if (w == NULL)
		return BF_OK;
	help(e, 0);
	bf_work_wait(e->pool);
	e->busy = NULL;
	BF_TRY(bf_parquet_writer_gather(w, err));
	return e->files != NULL ? bf_data_files_written(e->files, err) : BF_OK;
}

static BfStatus
start_chunk(BfEncoder *e, BfError *err)
{
	Chunk *full = e->filling;

	BF_TRY(finish_chunk(e, err));
	if (full->n == 0)
		return BF_OK;
	BF_TRY(share(e, full->batches, full->n, err));
	/* A thread is not worth a few rows, as many small partitions have them. */
	if (full->n > 1)
		(void) bf_work_start(e->pool, threads_for(e, full->used), help, e);
	e->filling = full == e->chunks ? full + 1 : e->chunks;
	e->filling->used = 0;
	e->filling->rows = e->filling->n = 0;
	return BF_OK;
}

static bool
fits(const BfEncoder *e, size_t bytes, int32_t rows)
{
	const Chunk *c = e->filling;

	return bytes <= e->chunk_bytes - c->used && c->rows + rows <= e->chunk_rows &&
		   c->n < CHUNK_BATCHES_MAX;
}

/* The batch is the caller's, and an interrupt may free it. The host's helpers hold those back. */
static void
help_in_place(BfEncoder *e, size_t bytes)
{
	const BfHelpers *helpers = bf_host_helpers(e->host);
	const int32_t n =
		helpers != NULL ? (int32_t) smaller(threads_for(e, bytes), helpers->spare(INT32_MAX)) : 0;

	if (n > 0)
		helpers->run(e->host, n + 1, help, e);
}

/* Encodes a batch that is not copied, because it has nested columns or very wide rows. Only the
 * writer itself can end a row group within the batch, and few rows are not worth a thread. */
static BfStatus
encode_in_place(BfEncoder *e, const BfBatch *batch, BfError *err)
{
	const int32_t rows = bf_batch_n(batch);

	BF_TRY(finish_chunk(e, err));
	if (rows < SHARED_ROWS_MIN || rows > e->chunk_rows ||
		bf_parquet_batch_bytes(batch) > e->chunk_bytes)
		return e->files != NULL ? bf_data_files_write(e->files, batch, err)
								: bf_parquet_writer_write(e->only, batch, err);
	BF_TRY(share(e, &batch, 1, err));
	help_in_place(e, bf_parquet_batch_bytes(batch));
	return finish_chunk(e, err);
}

BfStatus
bf_encoder_put(BfEncoder *e, const BfBatch *batch, BfError *err)
{
	const size_t bytes = bf_batch_copy_bytes(batch);
	const int32_t rows = bf_batch_n(batch);
	Chunk *c;

	if (!fits(e, bytes, rows))
		BF_TRY(start_chunk(e, err));
	if (!fits(e, bytes, rows))
		return encode_in_place(e, batch, err);
	c = e->filling;
	c->batches[c->n++] = bf_batch_copy(batch, 0, c->bytes + c->used);
	c->used += bytes;
	c->rows += rows;
	return BF_OK;
}

BfStatus
bf_encoder_drain(BfEncoder *e, BfError *err)
{
	BF_TRY(start_chunk(e, err));
	return finish_chunk(e, err);
}

void
bf_encoder_stop(BfEncoder *e)
{
	bf_work_cancel(e->pool);
}
