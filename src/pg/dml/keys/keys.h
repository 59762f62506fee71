/*
 * pg/dml/keys/keys.h: the primary key of a lake table, for DDL, maintenance and checks.
 */
#ifndef BIFANG_PG_DML_KEYS_KEYS_H
#define BIFANG_PG_DML_KEYS_KEYS_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pg_list.h"

#include "pg/catalog/key/key.h"
#include "pg/scan/source/key_index.h"
#include "pg/table/table.h"
#include "pg/table/write/modify.h"

/* ---- the columns of a foreign table that hold the key (columns.c) ---- */

/* Returns the attribute numbers of the key's columns, in key order; NIL if the table has no key. */
extern List *bifang_key_attnums(Relation rel);
/* Finds the key of a table that the caller has locked, for t's schema. False: it has none. */
extern bool bifang_keys_of_table(const BifangTable *t, BifangKey *out);
/* Finds and resolves the key that the option primary_key names. False: the table lacks it. */
extern bool bifang_keys_of_option(const BifangTable *t, BifangKey *out);
/* Declares that key, if the lake table has none here yet. That waits for the table's writers. */
extern void bifang_keys_adopt(const BifangTable *t);
/* Returns the column that is bound to the field. Raises if there is none. */
extern AttrNumber bifang_keys_need_column(Relation rel, const BfField *field);
/* Can a column of this type be in a key only with the option lake_type 'literal'? The collation may
 * be InvalidOid. */
extern bool bifang_key_needs_literal(Oid typid, int32 typmod, Oid collation);
/*
 * Raises unless two values of the column are equal exactly if their stored forms are, or the column
 * has the option lake_type 'literal'.
 */
extern void bifang_keys_check_column(Relation rel, AttrNumber attnum, const BfField *field);

/* ---- keeping the key's index up to date (build.c) ---- */

/*
 * Indexes all rows that the key index lacks, and returns the index of the table's newest state. The
 * caller keeps rows from moving, and unregisters the result's snapshot. Raises if the table has
 * lost a column of the key.
 */
extern BifangKeyIndex *bifang_keys_complete(const BifangOptions *o, const BifangKey *key);
/*
 * Adds new files to the key index and merges its sorted runs, for optimize. If rows have `moved`
 * from the log, it removes their entries. Does nothing if the table has no key, or another
 * transaction is building its index.
 */
extern void bifang_keys_maintain(const BifangOptions *o, int64 table_id, bool moved);
/*
 * Removes the keys of erased rows from the index. It works like bifang_keys_maintain, but waits for
 * a transaction that is building the index, and leaves no key of a row that has moved from the log
 * or whose file is gone.
 */
extern void bifang_keys_purge(const BifangOptions *o, int64 table_id);
/* Indexes files that this transaction will add. A compaction calls it before it locks the table. */
extern void bifang_keys_index_new(const BifangOptions *o, int64 table_id, const BfIceTable *t,
								  BfIceDataFile *files, int32 n);

/* ---- comparing the index with the rows (verify.c) ---- */

/*
 * Returns the data files for which the key index does not have exactly their keys, as indexes into
 * the plan.
 */
extern List *bifang_keys_wrong_files(const BifangKeyIndex *x);
/* Returns the number of rows of the log that cannot be found by their keys. */
extern int64 bifang_keys_missing_entries(BifangKeyIndex *x);

/*
 * Makes the key of an outside catalog's table unique again, after deletes were discarded. The table
 * is locked for maintenance. Of each key that has a row in the log or in an undelivered file, only
 * the newest such row stays. Returns the number of deleted rows. See duplicates.c.
 */
extern int64 bifang_keys_delete_duplicates(const BifangOptions *o, int64 table_id);
/*
 * The same after a repair has taken back the commit with the sequence number `undone`. It deletes
 * the rows from before that commit whose keys were written again since.
 */
extern int64 bifang_keys_delete_superseded(const BifangOptions *o, int64 table_id, int64 undone);

/* Deletes the row that has the slot's key. False: there is none. See unique.c. */
extern bool bifang_keys_delete(BifangKeyGuard *guard, TupleTableSlot *slot);

#endif
