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

/* A key's values are an array of `n` Datums, none of which is NULL. */
typedef struct BifangKeyColumns
{
	Relation rel; /* borrowed */
	int n;		  /* 0: the table has no key */
	AttrNumber *attnums;
	TypeCacheEntry **types; /* base types */
	int *needs; /* as in convert/literal.h; 0: the column is compared by value, and not by its text
				 */
	FmgrInfo *outputs;
	MemoryContext texts; /* emptied after each use; NULL: no column is compared by its text */
} BifangKeyColumns;

extern BifangKeyColumns bifang_row_key_columns(Relation rel);
/* Borrows the values from a row that begins with the table's columns. Raises if one is NULL. */
extern void bifang_row_key_of(const BifangKeyColumns *k, TupleTableSlot *row, Datum *key);
extern Datum *bifang_row_key_copy(const BifangKeyColumns *k, const Datum *key);
extern uint32 bifang_row_key_hash(const BifangKeyColumns *k, const Datum *key);
extern bool bifang_row_key_equal(const BifangKeyColumns *k, const Datum *a, const Datum *b);
/* The key as text such as (a, b)=(1, x), palloc'd. */
extern char *bifang_row_key_describe(const BifangKeyColumns *k, const Datum *key);

/* The text of a row's key; NULL if the table has no key, or the row lacks a part of it. */
extern char *bifang_row_key_text(const BifangKeyColumns *k, TupleTableSlot *row);

/* `row` has the key and the wanted columns, until the function returns. False ends the scan. */
typedef bool (*BifangFoundFn)(void *arg, const Datum *key, const TupleTableSlot *row);

/* Looks for the rows with these keys (Datum *), and reads their columns `attnums`.
 * It may pass on rows with other keys too. */
extern void
bifang_row_keys_fetch(const BifangKeyColumns *k, Snapshot snap, Oid userid, const List *keys,
					  const Bitmapset *attnums, BifangFoundFn found, void *arg);

#endif
