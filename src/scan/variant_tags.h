/*
 * scan/variant_tags.h: finds the rows whose variants have a value of a type that JSON lacks.
 *
 * The variants of a file are read again with their types, a window of rows at a time. The first
 * rows that the statement finds in a window are read alone. After them the whole window is read
 * once, in whatever order the statement finds the others.
 */
#ifndef BF_SCAN_VARIANT_TAGS_H
#define BF_SCAN_VARIANT_TAGS_H

#include "base/map.h"
#include "read/reader.h"
#include "iceberg/table/table.h"

typedef struct BfVariantTags
{
	BfArena *arena;
	BfSchema schema;
	BfProjection columns;
	/*
	 * Cached results, by file number and window number. A value points to an int16_t for each row:
	 * 1 + the first column with a non-JSON type, or 0. It is NULL if no row has such a type. Until
	 * the window is read, the value is -1 minus the number of rows that were read alone.
	 */
	BfMap windows;
} BfVariantTags;

/*
 * Initializes a search for variant values of types that JSON lacks. Borrows `fields`, which are the
 * fields of the schema to look at.
 */
extern BfStatus bf_variant_tags_init(BfVariantTags *t, BfArena *a, const BfSchema *schema,
									 const int32_t *fields, int32_t n, BfError *err) BF_MUST_CHECK;
/*
 * Sets *field to the first searched field in which the row has a value of a type that JSON lacks,
 * or to -1. `number` identifies the file in the cache.
 */
extern BfStatus
bf_variant_tags_find(BfVariantTags *t, const BfIceTable *table, const BfIceDataFile *f,
					 int32_t number, int64_t row, int32_t *field, BfError *err) BF_MUST_CHECK;

#endif
