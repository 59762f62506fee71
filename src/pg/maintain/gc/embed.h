/*
 * pg/maintain/gc/embed.h: moves a table whose only copy is in the data directory into the embedded
 * warehouse (pg/server/embedded.h).
 *
 * Releases up to 0.6 left such tables, and their dumps and directories still bring them. The files
 * keep their names in a new directory, so the table is one that was moved
 * (iceberg/spec/location.h), with its whole history. The old directory becomes garbage if it is
 * this database's own. Copies of the database can read it until bifang.garbage_grace has passed.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_EMBED_H
#define BIFANG_PG_MAINTAIN_GC_EMBED_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

/* Returns true if the table has moved, and then updates the row. A table stays while a direct load
 * runs, and without `waits` also while it is being maintained. */
extern bool bifang_table_embed(BifangLakeTable *row, bool waits);
/* The same for all tables of the database. */
extern void bifang_tables_embed(bool waits);

#endif
