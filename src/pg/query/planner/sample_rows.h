/*
 * pg/query/planner/sample_rows.h: the rows of ANALYZE's sample, which are as small as a heap's.
 *
 * A heap keeps a row within about 2 kB: it compresses the largest values, and then replaces them by
 * pointers into its TOAST table. A sampled row gets the same treatment, so it takes as little
 * memory, and gives the same statistics. A value that leaves its row becomes one of these:
 *
 *   a stand-in   A TOAST pointer with the value's size, and nothing behind it. It is for values
 * that ANALYZE only counts as too wide. An attempt to read it is an error. a reference  A pointer
 * from which the server reads the value back, out of a temporary file. It is for all others: narrow
 * values of a wide row, columns of extended statistics, and types with an analysis of their own.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_SAMPLE_ROWS_H
#define BIFANG_PG_QUERY_PLANNER_SAMPLE_ROWS_H

#include "postgres.h"

#include "access/htup.h"
#include "utils/relcache.h"

typedef struct BifangSampleRows BifangSampleRows;

/* It lasts as long as the current memory context, as do its rows and its file. */
extern BifangSampleRows *bifang_sample_rows_new(Relation relation);
/* Overwrites `values`. */
extern HeapTuple bifang_sample_row_form(BifangSampleRows *s, Datum *values, bool *isnull);
extern void bifang_sample_row_free(BifangSampleRows *s, HeapTuple row);

#endif
