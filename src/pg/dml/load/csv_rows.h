/*
 * pg/dml/load/csv_rows.h: writes the rows of a COPY FROM in CSV, in the order of the input.
 */
#ifndef BIFANG_PG_DML_LOAD_CSV_ROWS_H
#define BIFANG_PG_DML_LOAD_CSV_ROWS_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "read/flat/copy_block.h"

typedef struct BifangCsvRows BifangCsvRows;

/* Inserts one row as COPY does. Returns false if its key exists and it is skipped. */
extern bool bifang_csv_insert(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot);

/*
 * Prepares the writing of blocks whose fields are the columns `attnums`, and sets the fields and
 * the time zone of the format. Returns NULL if each row needs the executor's checks.
 */
extern BifangCsvRows *
bifang_csv_rows_new(EState *estate, ResultRelInfo *rri, const List *attnums, BfCopyFormat *format);
/* Writes a block that follows so many lines, and returns the number of inserted rows. */
extern int32 bifang_csv_rows_write(BifangCsvRows *w, BfCopyBlock *block, int64 lines_before);

#endif
