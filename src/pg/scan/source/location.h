/*
 * pg/scan/source/location.h: which local files a location names.
 */
#ifndef BIFANG_PG_SCAN_LOCATION_H
#define BIFANG_PG_SCAN_LOCATION_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "iceberg/table/table.h"

/* Paths that a location names: itself, what matches a glob, or, with `suffix`, the files of a
 * directory whose names end so; sorted bytewise. Palloc'd strings. Raises when there is none; that
 * a directory below a glob can't be read is said at `elevel`. */
extern List *bifang_expand_location(const char *location, const char *suffix, int elevel);
/* The same once per snapshot (server/pins.h); `what` tells it from other expansions. */
extern List *
bifang_pinned_location(const char *location, const char *suffix, const char *what, Snapshot snap);

/* Locations of Parquet files, in which hidden names are skipped (walk.h). Lists are sorted. */

/* The entries of a directory, the matches of a glob, or the file itself. Raises if there is none.
 */
extern List *bifang_location_entries(const char *location, int elevel);
/* The files among those entries and below them, of any content. Raises if there is none. */
extern List *bifang_expand_tree(const char *location, int elevel);
extern List *bifang_pinned_tree(const char *location, Snapshot snap);
/* A file counts if the location names it, if its extension says so, or if its content does. */
extern bool bifang_counts_as_parquet(const char *location, const char *path);
/* Warns of the skipped files, if there are any; raises if the location has nothing else. */
extern void bifang_report_not_parquet(const char *location, List *skipped, bool nothing_else);
/* The paths that count as Parquet files, with a warning about the others. */
extern List *bifang_parquet_files_among(const char *location, List *paths);
/* The same, but raises if there is none. */
extern List *bifang_require_parquet_files(const char *location, List *paths);

/* Raises when nobody can say. */
extern BfPathKind bifang_path_kind(const char *path);
/* What follows the last slash. */
extern const char *bifang_base_name(const char *path);
/* Raises unless the foreign table's owner may read the data file and its deletes. */
extern void bifang_check_inside(Oid relid, const BfIceTable *t, const BfIceDataFile *f);

#endif
