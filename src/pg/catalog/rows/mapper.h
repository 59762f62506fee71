/*
 * pg/catalog/rows/mapper.h: maps the rows of the extension's tables to C structs and back.
 *
 * A file describes its table once, with a member of a struct for each column. It then looks rows up
 * by the leading columns of an index, and gets structs:
 *
 *   #define AT(member) BIFANG_MEMBER(BifangWork, member)
 *   static const Size columns[] = {AT(table_id), AT(kind), ...};
 *   static const BifangFields fields =
 *       BIFANG_FIELDS("work", BifangWork, BIFANG_NO_MEMBER, columns);
 *
 *   bifang_fields_find(&fields, &(BifangLookup){"work_pkey", {BIFANG_IS(id)}, snap}, &work);
 *
 * The column's type decides the member's: a C string for text, the OID of a schema for name, a List
 * for arrays of text, oid and integer, and a Datum for other types of variable length. Zero stands
 * for NULL in those, and in timestamps.
 */
#ifndef BIFANG_PG_CATALOG_ROWS_MAPPER_H
#define BIFANG_PG_CATALOG_ROWS_MAPPER_H

#include "postgres.h"

#include "catalog/pg_type_d.h"
#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "base/bytes.h"
#include "pg/catalog/rows/rows.h"

/* ---- descriptions ---- */

/* Packs a struct member's offset and size. An assertion compares the size with the column's. */
#define BIFANG_MEMBER(type, member) (offsetof(type, member) | sizeof(((type *) 0)->member) << 16)

/* Conversions between a column and its member. Add one to BIFANG_MEMBER() with |. */
#define BIFANG_AS_PATH (1 << 24)  /* a path in UTF-8, stored as rows.h describes */
#define BIFANG_AS_TEXT (2 << 24)  /* a bytea column as a C string */
#define BIFANG_AS_VIEW (3 << 24)  /* a bytea column from a BfView; written, but not read */
#define BIFANG_AS_DATUM (4 << 24) /* an array column as a Datum, not as a List */
/* a bool that says the column is not NULL; always written as NULL */
#define BIFANG_AS_PRESENCE (5 << 24)
#define BIFANG_NULL_IF_ZERO (6 << 24) /* a number that is written as NULL unless positive */
#define BIFANG_NULL_IF_NEGATIVE (7 << 24)
/* Placeholders for a column without a member. It is written as NULL, or as the current time. */
#define BIFANG_NO_MEMBER (8 << 24)
#define BIFANG_NOW (9 << 24)

/*
 * The mapping between a catalog table's columns and a struct's members. A cursor that only reads
 * single values and deletes needs only `table`.
 */
typedef struct BifangFields
{
	const char *table;
	Size size; /* size of the struct */
	Size row;  /* offset of the member that gets the row's TID, or BIFANG_NO_MEMBER */
	int n;
	const Size *offsets; /* a BIFANG_MEMBER() for each column */
	int n_new;			 /* how many of the last columns the extension's previous version lacks */
} BifangFields;

/* Initializes a BifangFields for a table with the listed columns. */
#define BIFANG_FIELDS(table, type, row, columns)             \
	{                                                        \
		table, sizeof(type), row, lengthof(columns), columns \
	}

/* ---- look-ups ---- */

/* A condition on one column of an index. */
typedef struct BifangKeyMatch
{
	Oid type; /* the type of the compared value; InvalidOid ends the list of conditions */
	int64 low;
	int64 high;
	const char *text;
} BifangKeyMatch;

/* clang-format off */
#define BIFANG_IS(number) {INT8OID, number, number}
#define BIFANG_BETWEEN(low, high) {INT8ARRAYOID, low, high}
#define BIFANG_IS_CHAR(c) {CHAROID, c}
#define BIFANG_IS_OID(oid) {OIDOID, oid}
#define BIFANG_IS_TEXT(string) {TEXTOID, .text = (string)}
/* clang-format on */

/* The snapshot that a look-up takes for itself, once it has locked the table. */
typedef enum BifangSees
{
	BIFANG_SEES_LATEST,
	BIFANG_SEES_WORK,		/* the latest in READ COMMITTED, else the transaction's snapshot */
	BIFANG_SEES_CATALOG,	/* the catalog snapshot, from GetCatalogSnapshot() */
	BIFANG_SEES_UNCOMMITTED /* a dirty snapshot, which sees uncommitted rows too */
} BifangSees;

typedef struct BifangLookup
{
	const char *index;	   /* name of the index to scan; NULL: all rows, in no order */
	BifangKeyMatch key[3]; /* conditions on the index's leading columns */
	Snapshot snap;		   /* the snapshot to read with; NULL: `sees` chooses one */
	BifangSees sees;
	/* table lock to keep until the transaction ends; NoLock: AccessShareLock while reading */
	LOCKMODE lock;
	bool backward;
} BifangLookup;

/*
 * Reads the first matching row into *out, which may be NULL. Returns false, and leaves *out alone,
 * if there is none.
 */
extern bool bifang_fields_find(const BifangFields *f, const BifangLookup *lookup, void *out);
/* Returns all matching rows, as a list of palloc'd structs. */
extern List *bifang_fields_list(const BifangFields *f, const BifangLookup *lookup);
/*
 * Returns the latest rows that have `oid` in `column`, or all rows for InvalidAttrNumber, as
 * palloc'd structs. Returns NIL in a database without the extension. *is_own, unless NULL,
 * tells whether this transaction wrote the last row. If `f` maps no columns, the list has NULL for
 * each row.
 */
extern List *bifang_fields_read(const BifangFields *f, const char *index, AttrNumber column,
								Oid oid, bool *is_own);

/* An iterator over the rows of a look-up. It must not be copied. */
typedef struct BifangCursor
{
	const BifangFields *fields;
	Relation rel;
	BifangRows rows;
	HeapTuple tuple; /* the current row; NULL after the last */
	Snapshot snap;
	SnapshotData dirty;
	bool owns_snap;
	bool keeps_lock;
	bool backward;
} BifangCursor;

extern void bifang_cursor_open(BifangCursor *c, const BifangFields *f, const BifangLookup *lookup);
/* Steps to the next row, and reads it unless `out` is NULL. Returns false at the end. */
extern bool bifang_cursor_next(BifangCursor *c, void *out);
/* Returns the current row as a palloc'd struct. */
extern void *bifang_cursor_row(const BifangCursor *c);
/* Returns one column of the current row, or 0 for NULL. Columns count from 1. */
extern Datum bifang_cursor_value(const BifangCursor *c, AttrNumber column);
/* Did this transaction write the current row? */
extern bool bifang_cursor_is_own(const BifangCursor *c);
/* Replaces some columns of the current row. The arguments after `object` are the addresses of their
 * members, and then NULL. With only the NULL, it replaces all columns. */
extern void
bifang_cursor_update(const BifangCursor *c, const void *object, ...) __attribute__((sentinel));
extern void bifang_cursor_delete(const BifangCursor *c);
extern void bifang_cursor_close(BifangCursor *c);

/* ---- writing ---- */

/* Inserts a struct as a row that commands after `cid` see, and returns its TID. */
extern ItemPointerData
bifang_fields_insert_at(const BifangFields *f, const void *object, CommandId cid);
extern void bifang_fields_insert(const BifangFields *f, const void *object);
/* Deletes all rows of a look-up, whose `lock` is ignored, and returns their number. */
extern int64 bifang_fields_delete_all(const BifangFields *f, const BifangLookup *lookup);
/* Locks and deletes the row of a struct that was read. Returns false if another transaction has
 * changed the row, or, without `wait`, has locked it. */
extern bool bifang_fields_take(const BifangFields *f, const void *object, bool wait);

/* Converts an array of text, oid or int4 to a List, without its nulls. A text becomes a String. */
extern List *bifang_array_list(Datum array, Oid element);

/* The functions below increment the command counter, so the next look-up sees their effect. */

/*
 * Updates the struct's row, or inserts one if it has no TID. The struct's TID is stale afterwards.
 */
extern void bifang_fields_write(const BifangFields *f, const void *object);
/* Updates or inserts the struct's row, with a schema's future name in the first column. */
extern void bifang_fields_write_in(const BifangFields *f, const void *object, const char *schema);
extern void bifang_fields_delete(const BifangFields *f, const void *object);

#endif
