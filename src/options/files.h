/*
 * options/files.h: converts SQL options to the settings of file readers and writers.
 */
#ifndef BF_OPTIONS_FILES_H
#define BF_OPTIONS_FILES_H

#include "codec/codec.h"
#include "read/flat/flat.h"
#include "options/formats.h"
#include "options/refusal.h"

/* Looks up a Parquet compression codec by name. */
extern BfStatus bf_options_codec(const char *name, BfCodec *out, BfRefusal *r) BF_MUST_CHECK;
/* Converts table options to the settings of the CSV and JSON readers. The caller adds `json`,
 * `null` and the time zone directory. */
extern BfStatus
bf_options_flat(const BfTableOptions *o, BfFlatOptions *out, BfRefusal *r) BF_MUST_CHECK;
/* Sets a column's members `given` and `usual` from its options. */
extern void bf_options_flat_column(const BfColumnOptions *o, BfFlatColumn *out);
/* These refuse what would have no effect on a table over plain files, although its format takes the
 * option. A table that has such an option from an earlier release can still be read. */
extern BfStatus bf_options_check_file_table(const BfTableOptions *o, BfRefusal *r) BF_MUST_CHECK;
extern BfStatus bf_options_check_file_column(const BfColumnOptions *o, const BfTableFormat *format,
											 BfRefusal *r) BF_MUST_CHECK;
/* Removes a name from a value of the option inferred_options. Returns whether it was there. */
extern bool bf_options_forget_inferred(char *inferred, const char *name);

#endif
