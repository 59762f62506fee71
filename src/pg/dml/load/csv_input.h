/*
 * pg/dml/load/csv_input.h: the input of a COPY FROM in CSV, as blocks that threads have parsed.
 *
 *   first record --> block, block, ... --> the rest as bytes, from the first record not taken
 *
 * The backend reads a round of blocks. Threads parse it while the backend uses the round before.
 */
#ifndef BIFANG_PG_DML_LOAD_CSV_INPUT_H
#define BIFANG_PG_DML_LOAD_CSV_INPUT_H

#include "postgres.h"

#include "read/flat/copy_block.h"

typedef struct BifangCsvInput BifangCsvInput;

/*
 * Reads a file, or the client's messages if that is NULL. The message that ends a client's data
 * stays unread. The threads end with the current memory context.
 */
extern BifangCsvInput *bifang_csv_input_new(FILE *file);
/*
 * Completes the format, which is borrowed, and returns a copy of the first record with its line
 * end. That is empty if the input is too short for blocks, or cannot have any for another reason.
 */
extern BfView bifang_csv_input_first(BifangCsvInput *in, BfCopyFormat *format);
/* Leaves the first record out of the blocks, and of the bytes behind them. */
extern void bifang_csv_input_skip(BifangCsvInput *in, uint32 first_bytes);
/* Returns the next block, which has rows and lasts until the next call. NULL: none are left. */
extern BfCopyBlock *bifang_csv_input_block(BifangCsvInput *in);
/* Is nothing left after the blocks? */
extern bool bifang_csv_input_has_ended(const BifangCsvInput *in);
/* Reads what follows the last block, or all input if none was asked for. Returns 0 at the end. */
extern int bifang_csv_input_bytes(BifangCsvInput *in, void *to, int bytes_max);
/* Returns the number of bytes that the file or the client has given. */
extern int64 bifang_csv_input_position(const BifangCsvInput *in);
/* Drops the data that the client has yet to send. */
extern void bifang_csv_input_end(BifangCsvInput *in);

#endif
