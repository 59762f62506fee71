/*
 * pg/maintain/gc/remove_path.h: the removal of one path that was found to be garbage.
 *
 * What a row of any table names stays, by whatever path it is reached, and so does what lies in
 * directories that are not marked as this database's own (pg/table/owner/owner.h).
 */
#ifndef BIFANG_PG_MAINTAIN_GC_REMOVE_PATH_H
#define BIFANG_PG_MAINTAIN_GC_REMOVE_PATH_H

#include "postgres.h"

#include "pg/maintain/gc/run.h"
#include "store/store.h"

/* Removes the path. Returns true if nothing of ours is there any more. Raises a store's errors. */
extern bool
bifang_remove_garbage_path(BifangGarbageRun *run, BfStore *store, const BifangGarbage *g);
/* Tells why a path stays. */
extern void bifang_notice_path_stays(const char *path, const char *fmt, ...) BF_PRINTF(2, 3);

#endif
