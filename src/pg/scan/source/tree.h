/*
 * pg/scan/source/tree.h: which of a location's files may be read as plain files.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_TREE_H
#define BIFANG_PG_SCAN_SOURCE_TREE_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/server/storage/listing.h"

/* The sorted files of the location, of any content. Raises if there is none, or if they are not
 * plain. */
extern List *bifang_files_of(BifangListing *listing, const BifangOptions *o);
/* Reports at `elevel` and returns false if one of the sorted files belongs to a Delta Lake, Hudi or
 * Iceberg table or to a Spark stream, unless the option raw_files is set. */
extern bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel);

#endif
