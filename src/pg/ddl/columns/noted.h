/*
 * pg/ddl/columns/noted.h: records the columns of foreign tables at the start of a DDL command, so
 * that evolve.c can find the changes.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_NOTED_H
#define BIFANG_PG_DDL_COLUMNS_NOTED_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "options/words.h"
#include "pg/table/table.h"

/* A column of a foreign table. A dropped column and a metadata column have no name. */
typedef struct BifangNotedColumn
{
	const char *name;	  /* the column's name in the lake table, in UTF-8 */
	bool named;			  /* the name comes from the option column_name */
	int32 field_id;		  /* the option field_id; 0 if it is not set */
	BfLakeType lake_type; /* the option lake_type */
	Oid typid;
	int32 typmod;
	int n_dims;
	Oid collation;
	bool not_null;
	const Node *default_expr; /* the DEFAULT expression, or NULL */
} BifangNotedColumn;

typedef struct BifangNotedColumns
{
	Oid relid;
	int n;
	BifangNotedColumn *all;
	/* the table rewrite in progress, if the command converts values */
	struct BifangRewrite *rewrite;
} BifangNotedColumns;

static inline bool
bifang_noted_is_literal(const BifangNotedColumn *c)
{
	return c->lake_type == BF_LAKE_TYPE_LITERAL;
}

extern bool bifang_noted_same_type(const BifangNotedColumn *a, const BifangNotedColumn *b);
/* Returns the lake table's field for the column, or NULL if it has none. */
extern const BfField *bifang_noted_field(const BifangTable *t, const BifangNotedColumn *c);

/* True if the relation is a foreign table whose column changes are applied to a lake table. */
extern bool bifang_columns_reach_lake(Oid relid);
extern BifangNotedColumns *bifang_columns_now(Oid relid);
/*
 * Locks the tables whose columns a starting command may change, and records their columns. Returns
 * a list of BifangNotedColumns.
 */
extern List *bifang_columns_note(const Node *command);
/*
 * Returns the tables' columns (BifangNotedColumns) as they were at the start of this command, and
 * forgets them. Returns NIL if bifang_columns_note() recorded none.
 */
extern List *bifang_columns_before(const Node *command);

#endif
