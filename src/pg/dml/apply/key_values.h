/*
 * pg/dml/apply/key_values.h: the values of a lake table's primary key: hashing, comparing and
 * look-up.
 */
#ifndef BIFANG_PG_DML_APPLY_KEY_VALUES_H
#define BIFANG_PG_DML_APPLY_KEY_VALUES_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "utils/rel.h"
#include "utils/snapshot.h"
#include "utils/typcache.h"

/*
 * The columns of a table's primary key. A key's values are an array of `n` Datums, none of which is
 * NULL.
 */
typedef struct BifangKeyColumns
{
	Relation rel; /* the table; borrowed */
	int n;		  /* number of key columns; 0: the table has no key */
	AttrNumber *attnums;
	TypeCacheEntry **types; /* base type of each key column */
	/*
	 * For each column, the settings that its text needs (convert/literal.h); 0: it is compared by
	 * value.
	 */
	int *needs;
	FmgrInfo *outputs;
	/* Holds the columns' texts; emptied after each use; NULL: no column is compared by its text. */
	MemoryContext texts;
	bool wants_places; /* a look-up gives each row its ctid (scan/read/ctid.h) */
} BifangKeyColumns;

extern BifangKeyColumns bifang_row_key_columns(Relation rel);
/*
 * Fills `key` with values borrowed from a row that begins with the table's columns. Raises if a key
 * value is NULL.
 */
extern void bifang_row_key_of(const BifangKeyColumns *k, TupleTableSlot *row, Datum *key);
/* Makes a virtual slot a row with that key, whose other columns are NULL. */
extern void bifang_row_key_load(const BifangKeyColumns *k, const Datum *key, TupleTableSlot *row);
extern Datum *bifang_row_key_copy(const BifangKeyColumns *k, const Datum *key);
extern uint32 bifang_row_key_hash(const BifangKeyColumns *k, const Datum *key);
extern bool bifang_row_key_equal(const BifangKeyColumns *k, const Datum *a, const Datum *b);
/* Returns the key as text such as (a, b)=(1, x), palloc'd. */
extern char *bifang_row_key_describe(const BifangKeyColumns *k, const Datum *key);

/* Returns the text of a row's key; NULL if the table has no key, or the row lacks a part of it. */
extern char *bifang_row_key_text(const BifangKeyColumns *k, TupleTableSlot *row);

/*
 * Callback for each row that a look-up by primary keys finds. `row` has the key and the wanted
 * columns, until the function returns. False ends the scan.
 */
typedef bool (*BifangFoundFn)(void *arg, const Datum *key, const TupleTableSlot *row);

/* Looks for the rows with these keys (Datum *), and reads their columns `attnums`.
 * It may pass on rows with other keys too. */
extern void
bifang_row_keys_fetch(const BifangKeyColumns *k, Snapshot snap, Oid userid, const List *keys,
					  const Bitmapset *attnums, BifangFoundFn found, void *arg);

#endif
