/*
 * pg/scan/source/walk.h: glob patterns and directory trees.
 *
 * A pattern is matched one path component at a time, as the shell does it. The component "**"
 * matches any number of directories, including none; at the end of a pattern it is the same as "*".
 * Symbolic links are followed, unless they lead to a directory that is already being walked.
 *
 * Wildcards never match a leading dot. With `hide`, wildcards and trees also skip the names that
 * Hadoop's tools treat as bookkeeping: those that begin with an underscore, except for key=value
 * directories whose key has no dot. They skip links to parent directories as well. A pattern finds
 * such a name by spelling out its first character.
 *
 * A store is walked through the listing (pg/server/storage/listing.h), which may be NULL for local
 * paths.
 *
 * All functions return palloc'd paths, sorted bytewise and without duplicates. A directory that
 * cannot be read is reported at `elevel`.
 */
#ifndef BIFANG_PG_SCAN_WALK_H
#define BIFANG_PG_SCAN_WALK_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "read/format/table_markers.h"
#include "pg/server/storage/listing.h"

/* Returns the files and directories that match an absolute pattern. */
extern List *
bifang_walk_pattern(BifangListing *listing, const char *pattern, bool hide, int elevel);
/* Returns the files and directories in a directory, without hidden ones. */
extern List *bifang_walk_directory(BifangListing *listing, const char *dir, int elevel);
/*
 * Returns the files among the paths, and all files that are not hidden below the directories among
 * them.
 */
extern List *bifang_walk_trees(BifangListing *listing, List *paths, int elevel);
/* Resolves a local symbolic link fully into `target`. Returns false if the path is no such link. */
extern bool bifang_link_target(const char *path, char target[BF_LINK_TARGET_BYTES]);

#endif
