/*
 * options/files.h: from what users write to the options of file readers and writers.
 */
#ifndef BF_OPTIONS_FILES_H
#define BF_OPTIONS_FILES_H

#include "codec/codec.h"
#include "read/flat/flat.h"
#include "options/options.h"
#include "options/refusal.h"

/* The codec of a Parquet file. */
extern BfStatus bf_options_codec(const char *name, BfCodec *out, BfRefusal *r) BF_MUST_CHECK;
/* For CSV and JSON files. The caller adds `json`, `null`, the code page and the directory of zones.
 */
extern BfStatus
bf_options_flat(const BfTableOptions *o, BfFlatOptions *out, BfRefusal *r) BF_MUST_CHECK;
/* Removes a name from a value of the option inferred_options. Returns whether it was there. */
extern bool bf_options_forget_inferred(char *inferred, const char *name);

#endif
