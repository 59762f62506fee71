/*
 * read/format/parquet/meanings.h: the types that Parquet lacks, and that writers name in the
 * footer.
 *
 *   key            names
 *   ARROW:schema   durations with their unit, pandas' periods, Polars' integers of 128 bits
 *   pandas         an evenly spaced index with a name, whose values are not stored
 *
 * An entry that is malformed, or that does not describe the file's columns, is ignored: programs
 * copy these entries into files with other columns and rows.
 *
 * https://github.com/apache/arrow/blob/main/format/Schema.fbs
 * https://pandas.pydata.org/docs/development/developer.html
 */
#ifndef BF_READ_FORMAT_PARQUET_MEANINGS_H
#define BF_READ_FORMAT_PARQUET_MEANINGS_H

#include "parquet/parquet.h"

/* These entries of a footer. One that is absent is empty. */
typedef struct BfFooterNotes
{
	BfView arrow; /* no longer in base64 */
	BfView pandas;
	int64_t n_rows; /* of the file */
} BfFooterNotes;

/* Gives the schema new fields, which have their meanings and end with the index. */
extern BfStatus bf_footer_notes_apply(BfArena *a, const BfFooterNotes *notes, BfSchema *schema,
									  BfError *err) BF_MUST_CHECK;
/* Returns the file's columns with their meanings, and then its index. */
extern BfStatus bf_parquet_describe(BfArena *a, const BfParquetFile *file, const BfSchema **out,
									BfError *err) BF_MUST_CHECK;

#endif
