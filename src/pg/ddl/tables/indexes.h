/*
 * pg/ddl/tables/indexes.h: the option "indexes", which has what CREATE INDEX has declared.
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
	List *columns; /* char * */
} BifangIndex;

/* NULL: the list has none of that name. */
extern BifangIndex *bifang_index_in(const List *indexes, const char *name);
extern List *bifang_indexes_of(Oid relid);
/* As the option has them; NULL for none. */
extern char *bifang_indexes_text(const List *indexes);
/* Changes the option and the lake table. */
extern void bifang_indexes_set(Oid relid, const List *indexes);
/* The oids of the schema's foreign tables that have an index or a key of that name. Only SET SCHEMA
 * and a restore can make them two. */
extern List *bifang_index_tables(Oid schema, const char *name);
/* The name that PostgreSQL would choose. `others` are indexes that are not stored yet, and the
 * names in `freed` (char *) are about to be dropped. */
extern char *bifang_index_name(Oid schema, const char *table, const List *columns,
							   const char *label, const List *others, const List *freed);

/* The place in the schema of the field that an index of the column gives a filter, or -1. */
extern int32 bifang_index_field(const BfSchema *schema, Oid relid, const char *column);
/* Gives the lake table the filters that the option asks for. */
extern void bifang_indexes_apply(Oid relid);
/* When a command ends. */
extern void bifang_indexes_follow(const Node *command);

#endif
