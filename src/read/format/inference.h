/*
 * read/format/inference.h: infers a new table's columns and options from its plain files, with
 * notices for the user.
 *
 * Columns come from all files (schema_union.h). The layout of CSV files becomes options of the
 * table, as far as the files agree on it. BfFlatUsual says what those options do later.
 */
#ifndef BF_READ_FORMAT_INFERENCE_H
#define BF_READ_FORMAT_INFERENCE_H

#include "read/format/schema_union.h"
#include "read/format/text/layout_choice.h"

/* The inferred columns, options and messages of a new table. All texts are UTF-8, except for bytes
 * quoted from files. */
typedef struct BfInference
{
	BfSchema schema; /* the files' columns, and then their Hive partition keys */
	bool is_uneven;	 /* some file lacks a column; see BfUnionResult */
	BfChosenOptions options;
	BfSpellings spellings; /* of the first fields of `schema`, or of the declared columns */
	BfNotices notices;
} BfInference;

/* Infers a new table's columns and options from its files. If set->declared has columns, only some
 * files are read, and the schema stays empty. `table` is a name for messages. */
extern BfStatus bf_infer(BfArena *a, BfFileSet *set, BfTypeReads reads, const char *table,
						 BfInference *out, BfError *err) BF_MUST_CHECK;

#endif
