/*
 * pg/scan/source/location.h: which files a location names.
 *
 * The listing remembers what a store has answered. It may be NULL for sources that are always
 * local.
 */
#ifndef BIFANG_PG_SCAN_LOCATION_H
#define BIFANG_PG_SCAN_LOCATION_H

#include "postgres.h"

#include "read/format/file_set.h"
#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "pg/server/storage/listing.h"

/* Paths that a location names: itself, what matches a glob, or, with `suffix`, the files of a
 * directory whose names end so; sorted bytewise. Palloc'd strings. Raises when there is none; that
 * a directory below a glob can't be read is said at `elevel`. */
extern List *bifang_expand_location(BifangListing *listing, const char *location,
									const char *suffix, int elevel);
/* The same once per snapshot (server/pins.h); `what` tells it from other expansions. */
extern List *bifang_pinned_location(BifangListing *listing, const char *location,
									const char *suffix, const char *what, Snapshot snap);

/* Locations of plain files, in which hidden names are skipped (walk.h). Lists are sorted. */

/* The entries of a directory, the matches of a glob, or the file itself. Raises if there is none.
 */
extern List *bifang_location_entries(BifangListing *listing, const BfFileFormat *type,
									 const char *location, int elevel);
/* The files among those entries and below them, of any content. Raises if there is none. */
extern List *bifang_expand_tree(BifangListing *listing, const BfFileFormat *type,
								const char *location, int elevel);
/* The files that were pinned for the location under the snapshot, as BfFileRef *; NIL if none were.
 * Those of a store come with the size and version that they had. */
extern List *
bifang_pinned_files(BfStore *store, const char *location, const char *what, Snapshot snap);
/* Pins the paths, and returns them as that function does. */
extern List *bifang_pin_files(BifangListing *listing, const char *location, const char *what,
							  Snapshot snap, List *paths);
/* As bf_file_belongs_to_set. Reports at `elevel` a file that does not count, but may have rows. */
extern bool
bifang_file_counts(const BfFileFormat *type, const char *location, BfFileRef file, int elevel);
extern void bifang_report_no_files(const BfFileFormat *type, const char *location);
/* The paths that count as files of the type. */
extern List *bifang_files_among(BifangListing *listing, const BfFileFormat *type,
								const char *location, List *paths, int elevel);
/* The same, but raises if there is none, or if another file may have rows. */
extern List *bifang_require_files(BifangListing *listing, const BfFileFormat *type,
								  const char *location, List *paths);

/* Raises when nobody can say. */
extern BfPathKind bifang_path_kind(BifangListing *listing, const char *path);
/* A local file's size without holes, since brokers make files at their full size. -1: it is gone.
 */
extern int64_t bifang_written_bytes(const char *path);

#endif
