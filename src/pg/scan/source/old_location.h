/*
 * pg/scan/source/old_location.h: translates a location of release 0.2, for updates and restores.
 *
 * That release read only a directory's own files with the format's extension, and took ** for *.
 * Its wildcards also matched names that begin with an underscore, and it read the files of Delta
 * Lake, Hudi and Iceberg tables. No location can say these two.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_OLD_LOCATION_H
#define BIFANG_PG_SCAN_SOURCE_OLD_LOCATION_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/* Returns the location, in UTF-8, that comes nearest to what o->location meant in release 0.2. */
extern const char *bifang_old_location(const BifangOptions *o);
/*
 * True if `location` names the files that o->location named in release 0.2. Raises if a query could
 * not read one of the two.
 */
extern bool bifang_old_location_equals(const BifangOptions *o, const char *location);

#endif
