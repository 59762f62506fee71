/*
 * pg/ddl/columns/file_readers.h: when SELECT on a foreign table opens its lake table's files.
 *
 * Engines and remote servers read the files, which have all columns and the deleted rows. So the
 * privilege counts for them only if the foreign table hides none of that on purpose.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_FILE_READERS_H
#define BIFANG_PG_DDL_COLUMNS_FILE_READERS_H

#include "postgres.h"

#include "pg/table/table.h"

/* True if the current user has SELECT on the whole foreign table, and USAGE on its schema. */
extern bool bifang_may_select(Oid relid);
/* Returns a sentence on what the files show and the foreign table hides, or NULL. */
extern const char *
bifang_files_show_more(const BifangOptions *o, bool is_writer, const BfIceTable *ice);

#endif
