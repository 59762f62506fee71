/*
 * read/format/text/text.h: CSV and JSON files.
 *
 * Such files have no types of their own, so the reader makes vectors of the types that the table
 * declares (BfFileSet.declared).
 */
#ifndef BF_READ_FORMAT_TEXT_TEXT_H
#define BF_READ_FORMAT_TEXT_TEXT_H

#include "read/format/format.h"

extern const BfFileFormat bf_format_csv;
extern const BfFileFormat bf_format_json;

/* With the option bad_records, a column of text with this name says why a record is bad. */
#define BF_TEXT_REASON_COLUMN "value_error"

/*
 * Infers the layout of one file of the set, given the declared columns. `n_earlier` files were
 * examined before.
 */
extern BfStatus bf_text_survey(BfArena *a, BfFileSet *set, int32_t file, int32_t n_earlier,
							   BfFileSchema *out, BfError *err) BF_MUST_CHECK;
/* Returns a sentence that says which options would read the column as numbers or dates; NULL if out
 * of memory. */
extern const char *bf_text_advice(BfArena *a, const BfFlatObstacles *o);

#endif
