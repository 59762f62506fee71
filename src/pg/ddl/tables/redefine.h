/*
 * pg/ddl/tables/redefine.h: makes a lake table's schema match a foreign table that was altered with
 * bifang.create_on_ddl off.
 *
 * Unlike ALTER it reads no row, never binds a new column to an old field, and replaces a field
 * whose type Iceberg cannot change. It is for a caller that knows the rows to fit, or writes them
 * again. The partitioning, the sort order and the key column move to the new field, or lose the
 * column with a warning. Another foreign table of the lake table then needs
 * bifang_layout_renew_options (layout.h).
 */
#ifndef BIFANG_PG_DDL_TABLES_REDEFINE_H
#define BIFANG_PG_DDL_TABLES_REDEFINE_H

#include "postgres.h"

#include "access/attnum.h"
#include "nodes/pg_list.h"

typedef struct BifangColumnType
{
	Oid typid;
	int32 typmod;
	int n_dims;
	Oid collation;	 /* the column's collation; InvalidOid: the type's default */
	bool is_literal; /* the column has the option lake_type 'literal' */
} BifangColumnType;

typedef struct BifangRedefined
{
	AttrNumber attnum;
	int32 field_id; /* the Iceberg field, or 0 for a new column; updated by bifang_redefine() */
	bool is_renamed;
	bool is_retyped;
	/*
	 * The text of a new column's value in existing rows, or NULL. It becomes NULL if the field
	 * takes it as its initial default; otherwise the caller must write it.
	 */
	const char *initial;
} BifangRedefined;

typedef struct BifangRedefinition
{
	Oid relid;
	List *columns;	 /* the columns to redefine (BifangRedefined *); others stay */
	List *dropped;	 /* ids of the Iceberg fields to drop */
	bool is_empty;	 /* all rows are deleted, which allows replacing fields and setting the key */
	const char *key; /* the new value of the option primary_key; NULL: no key */
	bool keeps_key;	 /* the primary key has none of these columns, and stays as it is */
} BifangRedefinition;

extern void bifang_redefine(const BifangRedefinition *r);
/* Updates a foreign table's key, layout and index options after its lake table was redefined. */
extern void bifang_redefine_options(Oid relid, const char *key);
/* True if a column can change between these types without rewriting the stored rows. */
extern bool bifang_type_keeps_rows(BifangColumnType from, BifangColumnType to, bool is_key);
/* Returns the id of the column's Iceberg field, or 0 if the lake table has none. */
extern int32 bifang_field_of_column(Oid relid, AttrNumber attnum);
extern void bifang_bind_field(Oid relid, AttrNumber attnum, int32 field_id);
/* Records the column's SQL type in the lake table; see convert/declared.h. */
extern void bifang_record_declared_type(Oid relid, AttrNumber attnum);

#endif
