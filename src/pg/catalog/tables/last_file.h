/*
 * pg/catalog/tables/last_file.h: rows of bifang.last_file: the metadata file with which a table
 * left the catalog. Its directory cannot tell, because commits that were rolled back leave files.
 *
 * `key` is the table's uuid, or its directory if neither its row nor a ledger had one.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_LAST_FILE_H
#define BIFANG_PG_CATALOG_TABLES_LAST_FILE_H

#include "postgres.h"

#include "nodes/pg_list.h"

/*
 * Returns the path of a dropped table's last metadata file, or NULL if none is recorded. Raises if
 * the transaction's snapshot is older than the drop.
 */
extern const char *bifang_last_file(const char *key);
/* Returns all these tables (BifangLakeTable *), with only their metadata file and uuid. */
extern List *bifang_last_files(void);
/* Records the last metadata file of a dropped table. A NULL `path` deletes the record. */
extern void bifang_last_file_set(const char *key, const char *path);

#endif
