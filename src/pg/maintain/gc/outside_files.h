/*
 * pg/maintain/gc/outside_files.h: files in the location of a table that an outside catalog has.
 *
 * That directory has no ownership marker, and a catalog may give it to another table after a
 * rename. So it is never searched for orphans. A file there is queued when we expire the last
 * snapshot that names it, and is removed only if the catalog's state does not name it either when
 * the file is due for removal.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_OUTSIDE_FILES_H
#define BIFANG_PG_MAINTAIN_GC_OUTSIDE_FILES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"

/*
 * Queues for removal the files of the snapshots that the local copy has in `before` but not in
 * `after`.
 */
extern void
bifang_outside_files_queue(int64 table_id, const BfIceTable *before, const BfIceTable *after);
/* True if the path is in the table's location in the outside catalog, which other engines share. */
extern bool bifang_is_outside_file(const BfIceTable *t, const char *path);
/*
 * Removes from *paths (char *) the files that the table still needs. False: that cannot be known
 * now, because something is undelivered or the catalog does not answer.
 */
extern bool bifang_outside_files_keep_unreferenced(BifangGarbageRun *run,
												   const BifangLakeTable *row, List **paths);

#endif
