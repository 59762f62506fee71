/*
 * pg/ddl/tables/indexes.h: the option "indexes", which stores the definitions from CREATE INDEX.
 *
 *   indexes 'by_user (user_id), by_place (country, city), by_expression ()'
 *
 * The columns have the foreign table's names, and get Bloom filters in the lake table's new files.
 * The option follows renamed columns, and an index goes with any of its columns.
 */
#ifndef BIFANG_PG_DDL_TABLES_INDEXES_H
#define BIFANG_PG_DDL_TABLES_INDEXES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "vec/type.h"

typedef struct BifangIndex
{
	char *name;
	List *columns; /* the names of the indexed columns (char *) */
} BifangIndex;

/* Returns the index with this name in the list, or NULL. */
extern BifangIndex *bifang_index_in(const List *indexes, const char *name);
extern List *bifang_indexes_of(Oid relid);
/* Formats a list of BifangIndex as the value of the option "indexes"; NULL for an empty list. */
extern char *bifang_indexes_text(const List *indexes);
/* Stores the list in the option "indexes", and updates the lake table's Bloom filter settings. */
extern void bifang_indexes_set(Oid relid, const List *indexes);
/*
 * Returns the OIDs of the schema's foreign tables that have an index or a key of this name. Only
 * SET SCHEMA and a restore can lead to more than one.
 */
extern List *bifang_index_tables(Oid schema, const char *name);
/*
 * Chooses an unused name for an index, as PostgreSQL would. `others` are indexes that are not
 * stored yet, and the names in `freed` (char *) are about to be dropped.
 */
extern char *bifang_index_name(Oid schema, const char *table, const List *columns,
							   const char *label, const List *others, const List *freed);

/*
 * Returns the schema position of an indexed column's field, or -1 if it can have no Bloom filter.
 */
extern int32 bifang_index_field(const BfSchema *schema, Oid relid, const char *column);
/* Configures the lake table's Bloom filters from the option "indexes" of its foreign tables. */
extern void bifang_indexes_apply(Oid relid);
/* Brings the option "indexes" and the Bloom filters up to date at the end of a DDL command. */
extern void bifang_indexes_follow(const Node *command);

#endif
