/*
 * pg/ddl/columns/follow.h: a foreign table follows an engine's change of its lake table's columns.
 *
 * This is the reverse of evolve.c. The two schemas are compared by field id, and each difference
 * becomes an ALTER TABLE that the current role runs, so PostgreSQL applies its own rules for views,
 * partitions and event triggers. A table that the role may not alter stays as it is. A refused
 * step fails a commit only if the table would be unreadable without it, as after a drop.
 *
 * A table's grants would cover a new column. So only a table that has shown every column gets it,
 * and only if the current role or the owner of the lake table's main foreign table owns that table.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_FOLLOW_H
#define BIFANG_PG_DDL_COLUMNS_FOLLOW_H

#include "postgres.h"

#include "iceberg/spec/metadata.h"

/* Takes the foreign table's lock for bifang_follow_columns(). It precedes the lake table's locks.
 */
extern void bifang_follow_lock(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after);
/* True if the change makes columns of the foreign table required, and they have no NULL. */
extern bool
bifang_follow_can_require(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after);
/*
 * Alters the columns and comments of a foreign table whose lake table has become `after`. It
 * commits nothing to the lake. With `before` NULL the lake table is a new one, and columns match by
 * name.
 */
extern void
bifang_follow_columns(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after);
/* The same for the comments alone, of a new lake table that has the same columns. */
extern void bifang_follow_new_comments(Oid relid, const BfIceMetadata *successor);

/* Returns the name of a column that the foreign table does not show in full, or NULL. It takes no
 * lock, so that a load waits for no DDL. */
extern const char *bifang_hidden_column(Oid relid, const BfSchema *schema);
/* Records that the foreign table hides a column of this schema, if it does. It then gets no new
 * columns, also after the hidden column or the whole lake table is dropped. */
extern void bifang_follow_keep_subset(Oid relid, const BfSchema *schema);

#endif
