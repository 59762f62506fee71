/*
 * pg/dml/keys/duplicates.h: makes a primary key unique again after deletes were given up.
 */
#ifndef BIFANG_PG_DML_KEYS_DUPLICATES_H
#define BIFANG_PG_DML_KEYS_DUPLICATES_H

#include "postgres.h"

#include "pg/table/table.h"

/* For a table of an outside catalog, which is locked for maintenance. Of each key that has a row in
 * the log or in an undelivered file, the newest such row stays, and all its other rows are deleted.
 * Returns their number, which is 0 for a table without a key. */
extern int64 bifang_keys_delete_duplicates(const BifangOptions *o, int64 table_id);

#endif
