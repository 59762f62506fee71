/*
 * pg/scan/source/path.h: how a format reads the files of a path that no foreign table describes.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_PATH_H
#define BIFANG_PG_SCAN_SOURCE_PATH_H

#include "pg/scan/read/scan.h"

typedef struct BifangPath BifangPath;

typedef struct BifangPathCalls
{
	/* Checks the user's role, and sets *paths to the files. Their columns are found by name. */
	BifangPath *(*list)(const char *path, TupleDesc columns, List **paths);
	int64 (*count_rows)(BifangPath *p, BfArena *a, const char *path);
	/* Returns a reader of a whole file, and sets *fields to what the file has for each column. */
	BfReader *(*read)(BifangPath *p, BfArena *a, const char *path, const BfField **fields);
} BifangPathCalls;

#endif
