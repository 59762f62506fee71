/*
 * pg/catalog/catalog.h: the extension's own tables, read and written without SPI; which lake table
 * is meant.
 *
 * Every read takes the snapshot that decides what is visible, so that pointer, ledgers and ends of
 * one statement belong together. Writes go through heap and index code directly: the caller's right
 * to do what it does was checked on the foreign table, nobody needs rights on the catalog tables.
 */
#ifndef BIFANG_PG_CATALOG_CATALOG_H
#define BIFANG_PG_CATALOG_CATALOG_H

#include "postgres.h"

#include "iceberg/spec/shared.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/work/jobs.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/work/queue.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/pins.h"

/* The table that namespace and table of the options name; false = the catalog has none (*out is
 * then filled but for metadata_location, which is NULL). Results are palloc'd. A catalog of another
 * database raises instead of false; one of this database that is another server's always. It is a
 * serialization failure if the snapshot shows an earlier foreign table's lake table of that name.
 * Raises 42501 if the options are those of a foreign table that may not read it (ownership.h).
 */
extern bool bifang_catalog_lookup(const BifangOptions *o, Snapshot snap, BifangLakeTable *out);
/* For a table that a snapshot does not show. Raises a serialization failure if it exists by now. */
extern void bifang_refuse_if_newer(const BifangOptions *o);

/* Raises if the table is a local copy and the server has no outside catalog, or the reverse. */
extern void bifang_catalog_check_kind(const BifangOptions *o, const BifangLakeTable *row,
									  const BfIceMetadata *m);

#endif
