/*
 * pg/catalog/rows/release.h: the releases, and the rule that a library refuses a newer extension.
 */
#ifndef BIFANG_PG_CATALOG_ROWS_RELEASE_H
#define BIFANG_PG_CATALOG_ROWS_RELEASE_H

#include "postgres.h"

#define BIFANG_VERSION "0.7"

/* A version of the extension, as 100 * major + minor. */
typedef enum BifangRelease
{
	BIFANG_RELEASE_UNKNOWN,
	BIFANG_RELEASE_0_1,
	BIFANG_RELEASE_0_2,
	BIFANG_RELEASE_0_3,
	BIFANG_RELEASE_0_4,
	BIFANG_RELEASE_0_5,
	BIFANG_RELEASE_0_6,
	BIFANG_RELEASE_0_7,
	BIFANG_RELEASE_CURRENT = BIFANG_RELEASE_0_7
} BifangRelease;

/* Has ALTER EXTENSION UPDATE brought the database to that release? Until then an older library may
 * still open its tables. */
extern bool bifang_release_is_reached(BifangRelease release);
/* Raises an error if the database's extension is newer than this library, which might take a new
 * stored form for an old one. The answer is kept until a relation changes. */
extern void bifang_release_check(void);

#endif
