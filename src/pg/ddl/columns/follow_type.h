/*
 * pg/ddl/columns/follow_type.h: the PostgreSQL type of a column whose field an engine has changed.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_FOLLOW_TYPE_H
#define BIFANG_PG_DDL_COLUMNS_FOLLOW_TYPE_H

#include "postgres.h"

#include "catalog/pg_attribute.h"

#include "vec/type.h"

/* Compares the types of two fields, and the ids and names of their members at any depth. */
extern bool bifang_fields_have_same_type(const BfField *a, const BfField *b);
/* Returns the type that IMPORT declares for a field, as SQL. Raises if there is none. */
extern char *bifang_imported_type(const BfField *field);
/* False if the column has a composite type that leaves out members of the field's structs. */
extern bool bifang_shows_all_members(const BfField *field, Form_pg_attribute att);
/*
 * Alters the column's type, or the attributes of its composite type, so that it holds the values of
 * `field`. `old` is the field before the change, or NULL if the column is bound anew.
 */
extern void bifang_follow_type(Form_pg_attribute att, const BfField *old, const BfField *field,
							   bool adds_members);

#endif
