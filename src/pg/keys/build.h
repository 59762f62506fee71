/*
 * pg/keys/build.h: brings the index of a primary key up to date with the table's rows.
 */
#ifndef BIFANG_PG_KEYS_BUILD_H
#define BIFANG_PG_KEYS_BUILD_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/scan/source/key_index.h"

/* The index of the table's newest state, as far as it goes. The caller has locked the table, and
 * unregisters the result's snapshot. Raises if the key does not fit the table's columns. */
extern BifangKeyIndex *bifang_keys_open(const BifangOptions *o, const BifangKey *key);
/* The same, after indexing whatever it lacks. No row may move meanwhile. */
extern BifangKeyIndex *bifang_keys_complete(const BifangOptions *o, const BifangKey *key);
/* After rows have moved: indexes the new files, removes the entries of their rows, and merges runs.
 * Does nothing if the table has no key, or if another transaction is building its index. */
extern void bifang_keys_maintain(const BifangOptions *o, int64 table_id);

#endif
