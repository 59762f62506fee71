/*
 * pg/catalog/key/declared.h: rows of bifang.primary_key, which say whose keys are enforced.
 *
 * A lake table has a primary key here if it has such a row. Identifier fields alone do not give it
 * one: another engine can change them at any time, but a row changes only under the table's
 * exclusive lock, so every writer that adds rows knows the key.
 */
#ifndef BIFANG_PG_CATALOG_KEY_DECLARED_H
#define BIFANG_PG_CATALOG_KEY_DECLARED_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/catalog/key/key.h"

/* False: the table has none. A caller that has locked the table may pass SnapshotSelf. */
extern bool bifang_key_find(int64 table_id, Snapshot snap, BifangKey *out);
/* For a caller that has locked the table. The field may be NULL. */
extern bool bifang_key_has_field(int64 table_id, const BfField *field);

/* Both need the table's exclusive lock, and remove the index of an earlier key. */
extern void bifang_key_declare(int64 table_id, const BfIceIdentifier *is);
extern void bifang_key_forget(int64 table_id);

#endif
