/*
 * read/format/hive.h: key=value directories as columns (Hive partitioning).
 *
 *     /data/sales/year=2024/city=New%20York/part-0.parquet
 *
 * Keys and values are percent-encoded, and the value __HIVE_DEFAULT_PARTITION__ is NULL. A value is
 * read by the input function of the column's declared type. The word null, in any letter case, is
 * text to most writers but NULL to DuckDB before 1.5, so for a text column the file decides.
 *
 * A file can have a column with the name of a key. The directory takes precedence if it lies below
 * a location that is a directory, as in Spark and DuckDB. For other locations the file's column
 * takes precedence. The option hive_partitioning replaces this rule.
 */
#ifndef BF_READ_FORMAT_HIVE_H
#define BF_READ_FORMAT_HIVE_H

#include "vec/batch.h"

typedef struct BfHiveLayout
{
	bool is_off;	  /* directory names are not read as partition keys */
	bool always_wins; /* every key takes precedence over a column of the file */
	size_t base;	  /* length of the path prefix that the table's location names */
	bool is_directory;
} BfHiveLayout;

typedef struct BfHiveKey
{
	const char *directory; /* the path component as it is written */
	const char *name;
	BfView value;	  /* the decoded, NUL-terminated value; ptr is NULL for SQL NULL */
	bool may_be_null; /* the value is the word null */
	bool below;		  /* the directory lies below those that the location names */
	bool wins;		  /* the key takes precedence over a column of the file */
} BfHiveKey;

/* The Hive partition keys in the path of a file, outermost first. */
typedef struct BfHiveKeys
{
	BfHiveKey *all;
	int32_t n;
} BfHiveKeys;

/* Is this the name of a key=value directory? */
extern bool bf_hive_is_key(const char *name);
extern BfStatus bf_hive_keys(BfArena *a, const BfHiveLayout *layout, const char *path,
							 BfHiveKeys *out, BfError *err) BF_MUST_CHECK;
/* Returns the innermost key of that name, ignoring case if none matches exactly; NULL if there is
 * none. */
extern const BfHiveKey *bf_hive_find(BfHiveKeys keys, const char *name);
/*
 * True if the key's value is NULL, empty or the word null, which some writers use for NULL. In a
 * text column, the last two are ordinary values.
 */
extern bool bf_hive_spells_null(const BfHiveKey *key);
/* Widens `kind`, which starts as BF_KIND_NULL, to a type that also holds the key's value. */
extern BfKind bf_hive_infer(BfKind kind, const BfHiveKey *key);

#endif
