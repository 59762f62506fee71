/*
 * pg/scan/source/file_type.h: which files of a location are Parquet, CSV or JSON.
 */
#ifndef BIFANG_PG_SCAN_FILE_TYPE_H
#define BIFANG_PG_SCAN_FILE_TYPE_H

#include "postgres.h"

#include "pg/catalog/option/formats.h"
#include "store/store.h"

typedef struct BifangFileType
{
	const char *name;		   /* for people */
	const char *extensions[6]; /* the usual one first; NULL ends them */
	bool is_text;			   /* it has no magic, and may be compressed as a whole */
} BifangFileType;

extern const BifangFileType bifang_parquet_files;

/* Parquet for every format that has no text files. */
extern const BifangFileType *bifang_file_type(const BifangFormat *format);
/* The length of a name without the extension of a compression. */
extern size_t bifang_uncompressed_length(const char *name);
/* The length of a name without one of the type's extensions, and that of a compression. */
extern size_t bifang_stem_length(const BifangFileType *type, const char *name);
/* A file counts if the location names it, or if its extension says so. Other Parquet files count by
 * their content. Other text files count if they have no extension, or the location's own. A README
 * or LICENSE counts only if the location names it. */
extern bool bifang_file_counts(const BifangFileType *type, const char *location, BfFileRef file);

#endif
