/*
 * lake/write/encoder.h: batches become Parquet files while the caller makes the next ones.
 *
 * Batches are copied into a chunk. Threads encode the columns of a full chunk, while the caller
 * fills a second one; then it helps them to finish. Only the caller's thread writes to files and
 * stores. Row groups and files end between chunks, so the files do not depend on the number of
 * threads.
 */
#ifndef BF_LAKE_WRITE_ENCODER_H
#define BF_LAKE_WRITE_ENCODER_H

#include "parquet/write/data_files.h"

typedef struct BfEncoder BfEncoder;

/* Creates a parallel Parquet encoder. `files` was made from `what`, and gets its rows only from the
 * encoder. It uses up to `n_threads` beside the caller's. */
extern BfStatus bf_encoder_new(BfArena *a, BfDataFiles *files, const BfDataFilesWhat *what,
							   int32_t n_threads, BfEncoder **out, BfError *err) BF_MUST_CHECK;
/* The same for a single file, whose writer has the schema and the options of `what`. */
extern BfStatus
bf_encoder_of_writer(BfArena *a, BfParquetWriter *w, const BfDataFilesWhat *what, int32_t n_threads,
					 BfEncoder **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_encoder_put(BfEncoder *e, const BfBatch *batch, BfError *err) BF_MUST_CHECK;
/* Writes all buffered rows to the files. No thread runs afterwards. */
extern BfStatus bf_encoder_drain(BfEncoder *e, BfError *err) BF_MUST_CHECK;
/* Cancels the threads, and waits for them. Must be called before the arena is freed, unless the
 * encoder was drained. */
extern void bf_encoder_stop(BfEncoder *e);

#endif
