/*
 * pg/maintain/gc/outside_files.h: files in the location of a table that an outside catalog has.
 *
 * That directory has no ownership marker, and a catalog may give it to another table after a
 * rename. So it is never searched for orphans. A file there is queued when we expire the last
 * snapshot that names it, and is removed only if the catalog's state does not name it either when
 * its time has come.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_OUTSIDE_FILES_H
#define BIFANG_PG_MAINTAIN_GC_OUTSIDE_FILES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"

/* Queues the files that the local copy has lost between two states. */
extern void
bifang_outside_files_queue(int64 table_id, const BfIceTable *before, const BfIceTable *after);
/* Is the path in the local copy's shared directory? */
extern bool bifang_is_outside_file(const BfIceTable *t, const char *path);
/* Takes out of *paths (char *) those that the table needs. False: that cannot be known now, because
 * something is undelivered or the catalog does not answer. */
extern bool bifang_outside_files_keep_unreferenced(BifangGarbageRun *run,
												   const BifangLakeTable *row, List **paths);

#endif
