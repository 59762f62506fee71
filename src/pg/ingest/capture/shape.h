/*
 * pg/ingest/capture/shape.h: the structure of a mirror's source table.
 *
 * Logical decoding reports rows but no DDL. So a mirror stores the shape that its rows have, and
 * compares it with the source's catalog (describe.h).
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SHAPE_H
#define BIFANG_PG_INGEST_CAPTURE_SHAPE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "nodes/value.h"
#include "utils/jsonb.h"

#include "pg/ingest/capture/message.h"

/* All OIDs are the source's. Those of built-in types are the same on every server. */
typedef struct BifangSourceColumn
{
	AttrNumber attnum;
	const char *name;
	Oid typid;
	int32 typmod;
	Oid collation;
	Oid base; /* without domains; of an array, that of its elements */
	int32 base_typmod;
	int n_dims;		   /* 0: it is no array */
	List *facts;	   /* String: the labels and members that its values are written with */
	bool has_default;  /* rows that are older than the column have a value */
	AttrNumber target; /* in the mirror; 0: the column is not mirrored */
} BifangSourceColumn;

/* A partition's place in its parent. */
typedef struct BifangBound
{
	/* String: the parent's partition key. It has "" for an expression, and for a column whose equal
	 * values can differ, by its collation, its operator class or its members. */
	List *key;
	const char *values; /* FOR VALUES ..., or DEFAULT */
} BifangBound;

/* A table that stores rows of the source: the source itself, or a partition. */
typedef struct BifangLeaf
{
	Oid relid;
	const char *name;	   /* qualified and quoted */
	Oid filenode;		   /* TRUNCATE and every rewrite change it */
	Oid toast_filenode;	   /* InvalidOid: it has no TOAST table */
	const char *attached;  /* each ATTACH on its path changes it */
	const char *published; /* likewise each entry into the publication; NULL: it is in none */
	char identity;		   /* relreplident */
	List *logged;  /* with via_root, the source's attribute numbers of its identity's index */
	List *order;   /* the source's attribute numbers, in the leaf's order */
	List *attnums; /* its own, in the order of the source's columns */
	List *bounds;  /* BifangBound *, from the top down */
} BifangLeaf;

/* An index that keeps columns unique at all times. */
typedef struct BifangUnique
{
	Oid id; /* REINDEX keeps it, if the index has a constraint */
	List *attnums;
	bool is_primary;
	bool is_identity;
	bool has_no_nulls;
} BifangUnique;

typedef struct BifangShape
{
	Jsonb *json; /* NULL: release 0.3 stored it, with only columns and file nodes */
	Oid relid;
	const char *schema;
	const char *name;
	int natts;			 /* with dropped columns */
	bool via_root;		 /* changes of partitions come as changes of the source */
	const char *problem; /* why it cannot be mirrored; NULL: it can */
	List *columns;		 /* BifangSourceColumn * */
	List *leaves;		 /* BifangLeaf * */
	List *uniques;		 /* BifangUnique * */
} BifangShape;

/* No column has a target yet. */
extern BifangShape *bifang_shape_parse(Jsonb *json);
/* A member of such an object; NULL if it is null. */
extern char *bifang_shape_member(Jsonb *json, const char *key);
extern bool bifang_json_equal(const Jsonb *a, const Jsonb *b);

/* NULL if the shape has none. */
extern BifangSourceColumn *bifang_shape_column(const BifangShape *shape, int attnum);
extern BifangSourceColumn *bifang_shape_column_named(const BifangShape *shape, const char *name);
extern const BifangLeaf *bifang_shape_leaf(const BifangShape *shape, Oid relid);
extern List *bifang_shape_leaf_oids(const BifangShape *shape);

/* The attribute numbers of the columns that identify a row in the WAL; NIL: there are none. */
extern List *bifang_shape_key(const BifangShape *shape);
/* A change that is published via the root names the root's identity, but has that of its leaf. Has
 * each leaf's these attribute numbers? NIL asks for the whole row. */
extern bool bifang_shape_leaves_log(const BifangShape *shape, const List *attnums);
/* The ids of the indexes that keep these attribute numbers unique. */
extern List *bifang_shape_uniques(const BifangShape *shape, const List *attnums);
/* Raises if the table cannot be mirrored. */
extern void bifang_shape_check(const BifangShape *shape);

/* Is the text a label of the column's enum, or an array of them? */
extern bool bifang_column_has_labels(const BifangSourceColumn *c, const char *text);

/* Can the changes in the WAL take rows of the shape `old` to those of `now`? Rows of the leaves
 * `pending` are not copied yet. */
extern bool
bifang_shape_follows(const BifangShape *old, const BifangShape *now, const List *pending);
/* For each column of a change that was made between such shapes, its position in `now`, or -1.
 * NULL: that is not certain. */
extern int *
bifang_shape_place(const BifangShape *old, const BifangShape *now, const BfPgLayout *layout);

#endif
