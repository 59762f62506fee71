/*
 * read/readers/lineage.h: the two columns of Iceberg's row lineage
 * (https://iceberg.apache.org/spec/#row-lineage).
 *
 * A file has them where its rows were in another one before. Where they are NULL a row inherits
 * them from its file's entry; who moves it has to write that out.
 */
#ifndef BF_READ_READERS_LINEAGE_H
#define BF_READ_READERS_LINEAGE_H

#include "read/reader.h"

#define BF_LINEAGE_FIELDS 2

/* The table's fields, then _row_id and _last_updated_sequence_number. */
extern BfStatus bf_lineage_schema(BfArena *a, const BfSchema *table, const BfSchema **out,
								  BfError *err) BF_MUST_CHECK;
/* Appends them to the schema and to the fields of a projection. */
extern BfStatus bf_lineage_projection(BfArena *a, BfProjection *p, BfError *err) BF_MUST_CHECK;
/* The rows of `below`, whose last two of n_cols columns are these, with what they inherit. */
extern BfStatus
bf_lineage_reader(BfArena *a, BfReader *below, int32_t n_cols, int64_t first_row_id,
				  int64_t sequence_number, BfReader **out, BfError *err) BF_MUST_CHECK;

#endif
