/*
 * pg/dml/keys/build.h: brings the index of a primary key up to date with the table's rows.
 */
#ifndef BIFANG_PG_DML_KEYS_BUILD_H
#define BIFANG_PG_DML_KEYS_BUILD_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/scan/source/key_index.h"

/* The index of the table's newest state, after indexing whatever it lacks. The caller keeps rows
 * from moving, and unregisters the result's snapshot. Raises if the table has lost a column of the
 * key. */
extern BifangKeyIndex *bifang_keys_complete(const BifangOptions *o, const BifangKey *key);
/* For optimize: indexes new files and merges runs. If rows have `moved`, it removes their entries.
 * Does nothing if the table has no key, or if another transaction is building its index. */
extern void bifang_keys_maintain(const BifangOptions *o, int64 table_id, bool moved);
/* For a compaction, before it locks the table: indexes files that this transaction will add. */
extern void bifang_keys_index_new(const BifangOptions *o, int64 table_id, const BfIceTable *t,
								  BfIceDataFile *files, int32 n);
/* For erasing rows: the same, but it waits for that transaction, and leaves no key of a row that
 * has moved from the log or whose file is gone. */
extern void bifang_keys_purge(const BifangOptions *o, int64 table_id);

#endif
