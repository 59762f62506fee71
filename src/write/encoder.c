/*
 * write/encoder.c: see encoder.h.
 */
#include "write/encoder.h"

#include "engine/pipeline/work.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/threads.h"
#include "vec/copy.h"

#define CHUNK_BYTES_MAX ((size_t) 8 << 20)
#define CHUNK_ROWS_MAX (16 * BF_BATCH_ROWS)
#define CHUNK_BATCHES_MAX 256
/* Row groups and files end between chunks, so a chunk is at most such a part of one. */
#define CHUNKS_IN_GROUP 4

typedef struct Chunk
{
	uint8 *bytes;
	size_t used;
	int64 rows;
	int32 n;
	const BfBatch *batches[CHUNK_BATCHES_MAX];
} Chunk;

struct BifangEncoder
{
	BfDataFiles *files;
	size_t chunk_bytes;
	int64 chunk_rows;
	Chunk chunks[2];
	Chunk *filling;
	BfParquetWriter *busy; /* that has the other chunk; NULL: that is empty */
	int n_wanted;
	BfThreadPool *pool;
};

BifangEncoder *
bifang_encoder_new(const BfDataFilesWhat *what)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "load", BIFANG_ARENA_MAX_SCAN);
	BifangEncoder *e = palloc0(sizeof *e);
	size_t least = Min(what->parquet->row_group_bytes, (size_t) what->target_bytes);
	BfError err = {0};

	BIFANG_CHECK(bf_data_files_new(a, what, &e->files, &err), &err);
	BIFANG_CHECK(bf_thread_pool_new(a, &e->pool, &err), &err);
	e->chunk_bytes = Min(CHUNK_BYTES_MAX, least / CHUNKS_IN_GROUP);
	e->chunk_rows = Min(CHUNK_ROWS_MAX, what->parquet->row_group_rows / CHUNKS_IN_GROUP);
	e->filling = e->chunks;
	e->n_wanted = Min(bifang_threads_for(PG_INT32_MAX) - 1, BF_PARQUET_LANES_MAX - 1);
	e->n_wanted = Max(Min(e->n_wanted, what->schema->n_fields), 0);
	for (int i = 0; i < (int) lengthof(e->chunks); i++)
		e->chunks[i].bytes = (uint8 *) TYPEALIGN(16, palloc(e->chunk_bytes + 16));
	return e;
}

static void
help(void *writer, int32 lane)
{
	bf_parquet_writer_help(writer, lane);
}

static void
finish_chunk(BifangEncoder *e)
{
	BfParquetWriter *w = e->busy;
	BfError err = {0};

	if (w == NULL)
		return;
	bf_parquet_writer_help(w, 0);
	bf_work_wait(e->pool);
	e->busy = NULL;
	BIFANG_CHECK(bf_parquet_writer_gather(w, &err), &err);
	BIFANG_CHECK(bf_data_files_written(e->files, &err), &err);
}

static void
start_chunk(BifangEncoder *e)
{
	Chunk *full = e->filling;
	BfError err = {0};

	finish_chunk(e);
	if (full->n == 0)
		return;
	BIFANG_CHECK(bf_data_files_writer(e->files, &e->busy, &err), &err);
	BIFANG_CHECK(bf_parquet_writer_share(e->busy, full->batches, full->n, e->n_wanted + 1, &err),
				 &err);
	/* A thread is not worth a few rows, as many small partitions have them. */
	if (full->n > 1)
		(void) bf_work_start(e->pool, e->n_wanted, help, e->busy);
	e->filling = full == e->chunks ? full + 1 : e->chunks;
	e->filling->used = 0;
	e->filling->rows = e->filling->n = 0;
}

static bool
fits(const BifangEncoder *e, size_t bytes, int32 rows)
{
	const Chunk *c = e->filling;

	return bytes <= e->chunk_bytes - c->used && c->rows + rows <= e->chunk_rows &&
		   c->n < CHUNK_BATCHES_MAX;
}

/* Nested columns and very wide rows are not copied, and are encoded by the backend. */
void
bifang_encoder_put(BifangEncoder *e, const BfBatch *batch)
{
	const size_t bytes = bf_batch_copy_bytes(batch);
	const int32 rows = bf_batch_n(batch);
	BfError err = {0};
	Chunk *c;

	if (!fits(e, bytes, rows))
		start_chunk(e);
	if (!fits(e, bytes, rows))
	{
		finish_chunk(e);
		BIFANG_CHECK(bf_data_files_write(e->files, batch, &err), &err);
		return;
	}
	c = e->filling;
	c->batches[c->n++] = bf_batch_copy(batch, 0, c->bytes + c->used);
	c->used += bytes;
	c->rows += rows;
}

void
bifang_encoder_end_file(BifangEncoder *e)
{
	BfError err = {0};

	start_chunk(e);
	finish_chunk(e);
	BIFANG_CHECK(bf_data_files_end(e->files, &err), &err);
}

const BfDataFile *
bifang_encoder_files(const BifangEncoder *e, int32 *n)
{
	return bf_data_files_all(e->files, n);
}

void
bifang_encoder_stop(BifangEncoder *e)
{
	bf_work_cancel(e->pool);
}
