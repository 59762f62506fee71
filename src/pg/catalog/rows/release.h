/*
 * pg/catalog/rows/release.h: the versions of the extension that this library serves.
 *
 * It serves its own version, and the one before for a rolling upgrade. No writer asks which of
 * the two a database has, so whatever is stored before ALTER EXTENSION UPDATE is the same as after
 * it.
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

/* True if the database has the extension, in a version that this library serves. */
extern bool bifang_release_is_served(void);
/* True if that is the library's own version. */
extern bool bifang_release_is_current(void);
/*
 * Raises an error if the database's extension has a version that this library does not serve. The
 * update's own scripts pass.
 */
extern void bifang_release_check(void);

#endif
