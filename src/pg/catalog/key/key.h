/*
 * pg/catalog/key/key.h: the columns of a primary key, and their values as the index stores them.
 */
#ifndef BIFANG_PG_CATALOG_KEY_KEY_H
#define BIFANG_PG_CATALOG_KEY_KEY_H

#include "postgres.h"

#include "utils/rel.h"
#include "utils/snapshot.h"

#include "read/key_index/key.h"
#include "iceberg/spec/identifier.h"
#include "pg/server/error.h"

typedef struct BifangKey
{
	int64 table_id;
	BfIceIdentifier is;
	/* The remaining members are set by bifang_key_resolve(). */
	int32 fields[BF_ICE_IDENTIFIER_MAX]; /* positions of the key's fields in the schema */
	int64_t format; /* identifies the key's encoding; index rows of another format do not match */
} BifangKey;

/*
 * Finds the key's fields. Returns false if one is missing, or has a type that a primary key does
 * not allow.
 */
extern bool bifang_key_resolve(BifangKey *key, const BfSchema *schema);

/* Raises the error for a lake table that has lost a column of its primary key. */
extern void bifang_key_refuse_lost(const char *ns, const char *table) BIFANG_NORETURN;
/* Returns the foreign table's column that is bound to the field, or InvalidAttrNumber. */
extern AttrNumber bifang_key_column(Relation rel, const BfField *field);
/* Returns the fields' names as an SQL list, such as a, "B"; NULL if they cannot be a key. */
extern char *bifang_key_text(const BfIceIdentifier *is, const BfSchema *schema);

/* Encodes a key from one value for each column. Returns false if one of them is NULL. */
extern bool bifang_key_encode(const BifangKey *key, const BfValue *values, BfPkKey *out);
/* Encodes the key of one row, from a vector for each key column. False if a value is NULL. */
extern bool bifang_key_of_row(const BifangKey *key, const BfVector *cols, int32 row, BfPkKey *out);

/* ---- the declared key ---- */

/* Rows of bifang.primary_key, which say whose keys are enforced.
 *
 * A lake table has a primary key here if it has such a row. Identifier fields alone do not give it
 * one: another engine can change them at any time, but a row changes only under the table's
 * exclusive lock, so every writer that adds rows knows the key. */

/*
 * Reads the table's primary key, and returns false if it has none. A caller that has locked the
 * table may pass SnapshotSelf.
 */
extern bool bifang_key_find(int64 table_id, Snapshot snap, BifangKey *out);
/* Is the field, which may be NULL, part of the key? The caller has locked the table. */
extern bool bifang_key_has_field(int64 table_id, const BfField *field);

/*
 * These store and delete a table's primary key. Both need the table's exclusive lock, and remove
 * the index of an earlier key.
 */
extern void bifang_key_declare(int64 table_id, const BfIceIdentifier *is);
extern void bifang_key_forget(int64 table_id);

#endif
