/*
 * pg/scan/source/files/hive.h: key=value directories as columns (Hive partitioning).
 *
 *     /data/sales/year=2024/city=New%20York/part-0.parquet
 *
 * Keys and values are percent-encoded, and the value __HIVE_DEFAULT_PARTITION__ is NULL. A value is
 * read by the input function of the column's declared type. The word null, in any letter case, is
 * text to Spark and PyArrow but NULL to DuckDB, so for a text column the file decides.
 *
 * A file can have a column with the name of a key. The directory takes precedence if it lies below
 * a location that is a directory, as in Spark and DuckDB. For other locations the file's column
 * takes precedence. The option hive_partitioning replaces this rule.
 */
#ifndef BIFANG_PG_SCAN_FILES_HIVE_H
#define BIFANG_PG_SCAN_FILES_HIVE_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "vec/batch.h"

typedef struct BifangHiveLayout
{
	BifangHiveMode mode;
	size_t base; /* the length of the directories that the location itself names */
	bool is_directory;
} BifangHiveLayout;

typedef struct BifangHiveKey
{
	const char *directory; /* the path component as it is written */
	const char *name;
	BfView value;	  /* decoded and terminated; ptr NULL = the value is NULL */
	bool may_be_null; /* the value is the word null */
	bool below;		  /* the directory lies below the layout's base */
	bool wins;		  /* it takes precedence over a column of the file */
} BifangHiveKey;

/* `path` is one of the files or directories that the location names. */
extern BifangHiveLayout bifang_hive_layout(const BifangOptions *o, const char *path);
/* Is this the name of a key=value directory? */
extern bool bifang_hive_is_key(const char *name);
/* The keys in the path of a file, outermost first; palloc'd. */
extern List *bifang_hive_keys(const BifangHiveLayout *layout, const char *path);
/* The innermost key of that name, ignoring case if none matches exactly; NULL if there is none. */
extern const BifangHiveKey *bifang_hive_find(List *keys, const char *name);

/* The lake type in which a key is delivered to a column of the declared type. */
extern BfType bifang_hive_type(Oid typid, int32 typmod);
/* Returns false if the key's value is not valid input for the type. */
extern bool
bifang_hive_value(BfArena *a, const BifangHiveKey *key, Oid typid, int32 typmod, BfValue *out);
/* Widens `kind`, which starts as BF_KIND_NULL, to a type that also holds the key's value. */
extern BfKind bifang_hive_infer(BfKind kind, const BifangHiveKey *key);

#endif
