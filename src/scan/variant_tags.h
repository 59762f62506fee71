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
	/* A file's number and a window's number -> for each row 1 + the first column with a tagged
	 * value, or 0, as int16_t; NULL if no row has one. Before the window is read, -1 - the rows
	 * that were read alone. */
	BfMap windows;
} BfVariantTags;

/* Borrows `fields`, which are the fields of the schema to look at. */
extern BfStatus bf_variant_tags_init(BfVariantTags *t, BfArena *a, const BfSchema *schema,
									 const int32_t *fields, int32_t n, BfError *err) BF_MUST_CHECK;
/* *field is the first of them that has such a value in the row, or -1. `number` stands for the
 * file. */
extern BfStatus
bf_variant_tags_find(BfVariantTags *t, const BfIceTable *table, const BfIceDataFile *f,
					 int32_t number, int64_t row, int32_t *field, BfError *err) BF_MUST_CHECK;

#endif
