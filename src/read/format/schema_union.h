/*
 * read/format/schema_union.h: the columns of a set of plain files.
 *
 * Every file is read, because later files often have more columns. A column has the widest of its
 * types. If the types have nothing in common, that is text.
 */
#ifndef BF_READ_FORMAT_SCHEMA_UNION_H
#define BF_READ_FORMAT_SCHEMA_UNION_H

#include "read/format/file_set.h"

typedef struct BfSchemaUnion BfSchemaUnion;

/* Can a column whose type is `as` read values of type `from`? */
typedef bool (*BfTypeReads)(BfType from, BfType as);

/* Records which files have a column, and why it was inferred as text. */
typedef struct BfColumnPresence
{
	int32_t n_files;	   /* number of files with the column, in their data or their path */
	int32_t first_without; /* the first file that lacks the column; -1: none does */
	BfFlatObstacles obstacles;
	uint32_t readings;		/* BfFlatReading bits of the column's values */
	int32_t first_obstacle; /* the file with the value that obstacles.first quotes */
} BfColumnPresence;

typedef struct BfUnionResult
{
	BfSchema schema;				  /* the files' columns, and then their Hive partition keys */
	const BfColumnPresence *presence; /* for each field, which files have it */
	int32_t n_file_columns;
	int32_t n_files; /* number of files that have columns */
	bool is_uneven;	 /* a file lacks one of the columns, and that matters in its format */
} BfUnionResult;

/* Starts an empty union of the schemas of the set's files. The set is borrowed. Only the options of
 * set->declared are used. */
extern BfStatus bf_schema_union_new(BfArena *a, const BfFileSet *set, BfTypeReads reads,
									BfSchemaUnion **out, BfError *err) BF_MUST_CHECK;
/* Adds the set's next file, and returns that file's own schema in `scratch`. */
extern BfStatus bf_schema_union_add(BfSchemaUnion *u, BfArena *scratch, BfFileSchema *own,
									BfError *err) BF_MUST_CHECK;
/*
 * Returns the combined schema. Fails with BF_ERR_VALUE if the format needs common columns and a
 * file shares none, unless the options let files lack columns.
 */
extern BfStatus
bf_schema_union_finish(BfSchemaUnion *u, BfUnionResult *out, BfError *err) BF_MUST_CHECK;

#endif
