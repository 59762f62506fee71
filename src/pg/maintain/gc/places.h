/*
 * pg/maintain/gc/places.h: directories that ledgers and lake tables are in, and names in them.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_PLACES_H
#define BIFANG_PG_MAINTAIN_GC_PLACES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "iceberg/table/private.h"
#include "pg/server/remove.h"
#include "pg/server/storage/listing.h"
#include "lake/maintain/directories.h"

/* The directories that ledgers of this database are in, or may be: the default one, those of
 * servers, and wherever `ledgers` are. */
extern List *bifang_live_directories(List *ledgers);
extern char *bifang_parent_of(const char *path);
/* Is the way from a table's directory down to `path` without a symbolic link? What lies behind one
 * may be another table's: nobody looks for left-overs there. */
extern bool bifang_is_reached_directly(const char *root, const char *path);

#endif
