/*
 * pg/maintain/gc/store_objects.h: removing what we made from a store. Local files:
 * pg/server/remove.h.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_STORE_OBJECTS_H
#define BIFANG_PG_MAINTAIN_GC_STORE_OBJECTS_H

#include "postgres.h"

#include "utils/hsearch.h"

#include "pg/server/remove.h"
#include "pg/server/storage/storage.h"

/* Removes the objects below a part of a table's directory that have a name which we or other
 * Iceberg writers make, and that no row names. If only the ownership marker is left of the table
 * then, it goes too. The caller has checked the marker. Raises the store's errors. */
extern void
bifang_remove_table_part(BfStore *store, const char *part, HTAB *named, BifangRemoved *out);

#endif
