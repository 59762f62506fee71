/*
 * pg/catalog/rows/mapper.h: rows of the mirrors' tables as structs, by a list of their members.
 */
#ifndef BIFANG_PG_CATALOG_ROWS_MAPPER_H
#define BIFANG_PG_CATALOG_ROWS_MAPPER_H

#include "postgres.h"

#include "access/attnum.h"
#include "nodes/pg_list.h"
#include "storage/itemptr.h"

/* The column's type follows from the table. It decides the member's: a C string for text, the OID
 * of a schema for name, a List for arrays of text, oid and integer, a Datum for other types of
 * variable length. Zero stands for NULL in those, and in timestamps. A table of an earlier release
 * may lack the last columns. */
typedef struct BifangFields
{
	const char *table;
	Size size; /* of the struct */
	Size row;  /* offset of its ItemPointerData */
	int n;
	const Size *offsets; /* by column */
} BifangFields;

/* The rows as they are now, palloc'd: all, or those that have the OID in that column. NIL if the
 * extension's version has no such table. *is_own, unless NULL: this transaction wrote the last. */
extern List *bifang_fields_read(const BifangFields *f, const char *index, AttrNumber column,
								Oid oid, bool *is_own);
/* Inserts or updates. Afterwards the struct's row is not known any more. */
extern void bifang_fields_write(const BifangFields *f, const void *object);
/* The same, with the name that the schema in the first column is about to get. */
extern void bifang_fields_write_in(const BifangFields *f, const void *object, const char *schema);
extern void bifang_fields_delete(const BifangFields *f, const void *object);

#endif
