/*
 * write/encoder.h: batches become Parquet files while the backend makes the next ones.
 *
 * Batches are copied into a chunk. Threads encode the columns of a full chunk, while the backend
 * fills a second one; then it helps them to finish. Only the backend writes to files and stores.
 */
#ifndef BF_WRITE_ENCODER_H
#define BF_WRITE_ENCODER_H

#include "postgres.h"

#include "exec/write/data_files.h"

typedef struct BifangEncoder BifangEncoder;

/* In the current context. What `what` points to is borrowed. */
extern BifangEncoder *bifang_encoder_new(const BfDataFilesWhat *what);
extern void bifang_encoder_put(BifangEncoder *e, const BfBatch *batch);
/* The next row begins another file. */
extern void bifang_encoder_end_file(BifangEncoder *e);
/* Those that are complete. */
extern const BfDataFile *bifang_encoder_files(const BifangEncoder *e, int32 *n);
/* Joins its threads. Must be called before its context goes. Raises nothing. */
extern void bifang_encoder_stop(BifangEncoder *e);

#endif
