/*
 * mirror/shape.h: the structure of a mirror's source table, and whether changes can lead from
 * one structure to another.
 *
 * Logical decoding reports rows but no DDL. So a mirror stores the shape that its rows have, and
 * compares it with the source's catalog. All OIDs are the source's. Those of built-in types are the
 * same on every server. No function here allocates.
 */
#ifndef BF_MIRROR_SHAPE_H
#define BF_MIRROR_SHAPE_H

#include "mirror/pgoutput.h"

/* Attribute numbers or OIDs. */
typedef struct BfSourceIds
{
	int32_t n;
	uint32_t *all;
} BfSourceIds;

extern bool bf_source_ids_have(BfSourceIds ids, uint32_t id);

typedef struct BfSourceTexts
{
	int32_t n;
	const char **all;
} BfSourceTexts;

extern bool bf_source_texts_have(BfSourceTexts texts, const char *text);

/* A type that is not built in. Texts that it lacks are empty. */
typedef struct BfSourceType
{
	const char *name; /* no two enums of a schema's tables have the same */
	const char *extension;
	bool is_enum;
	BfSourceTexts labels;  /* in their order */
	BfSourceTexts changed; /* those that a later transaction than its maker has added or renamed */
} BfSourceType;

/* Texts that it lacks are empty. */
typedef struct BfSourceCollation
{
	const char *name; /* empty: it is the default of its database */
	bool is_builtin;
	char provider; /* as in pg_collation; 0: there is no collation */
	const char *locale;
	const char *ctype;
	const char *rules;
	bool is_deterministic;
} BfSourceCollation;

/* The value of a column in the rows that are older than the column. */
typedef struct BfSourceDefault
{
	bool exists;		 /* in some leaf */
	char *text;			 /* NULL: the leaves have different values, or it was not sent */
	BfSourceIds lacking; /* the leaves that have none */
} BfSourceDefault;

typedef struct BfSourceColumn
{
	int16_t attnum;
	const char *name;
	uint32_t typid;
	int32_t typmod;
	uint32_t collation;
	uint32_t base; /* the type without domains; for an array, that of its elements */
	int32_t base_typmod;
	int32_t n_dims; /* 0: it is no array */
	/* What the text of its values depends on: "<OID>:<xmin>:<label>" for each label of an enum, and
	 * the members of each composite type. */
	BfSourceTexts type_parts;
	/* The same for the labels in the mirror's rows, which can be newer; empty: they are those. */
	BfSourceTexts row_parts;
	BfSourceType own_type; /* of `base` */
	BfSourceCollation collated;
	BfSourceDefault initial;
	int16_t target; /* its attribute number in the mirror; 0: the column is not mirrored */
} BfSourceColumn;

/* A partition's place in its parent. */
typedef struct BfSourceBound
{
	/* The parent's partition key. It has "" for an expression, and for a column whose equal values
	 * can differ, by its collation, its operator class or its members. */
	BfSourceTexts key;
	const char *values; /* FOR VALUES ..., or DEFAULT */
} BfSourceBound;

/* A table that stores rows of the source: the source itself, or a partition. */
typedef struct BfSourceLeaf
{
	uint32_t relid;
	const char *schema;
	const char *name;		 /* qualified and quoted */
	uint32_t filenode;		 /* TRUNCATE and every rewrite change it */
	uint32_t toast_filenode; /* 0: it has no TOAST table */
	const char *attached;	 /* each ATTACH on its path changes this text */
	const char *published;	 /* each entry into the publication changes it; NULL: it is in none */
	char identity;			 /* relreplident */
	BfSourceIds logged;	 /* with via_root, the source's attribute numbers of its identity's index */
	BfSourceIds order;	 /* the source's attribute numbers, in the leaf's order */
	BfSourceIds attnums; /* the leaf's own numbers, in the order of the source's columns */
	int32_t n_bounds;
	BfSourceBound *bounds; /* from the top down */
} BfSourceLeaf;

/* An index that keeps columns unique at all times. */
typedef struct BfSourceUnique
{
	uint32_t id; /* REINDEX keeps it, if the index has a constraint */
	BfSourceIds attnums;
	bool is_primary;
	bool is_identity;
	bool has_no_nulls;
} BfSourceUnique;

typedef struct BfSourceShape
{
	/* The host's form of the shape. NULL: release 0.3 stored it, with only columns and file nodes.
	 */
	void *json;
	uint32_t relid;
	uint32_t cluster; /* made of the source's system identifier; 0: it is not known */
	const char *schema;
	const char *name;
	int32_t natts;		 /* with dropped columns */
	bool via_root;		 /* changes of partitions come as changes of the source */
	bool hides_truncate; /* no message tells of the TRUNCATE of a leaf */
	bool has_heirs;		 /* other tables inherit from it, and are no partitions */
	const char *problem; /* why it cannot be mirrored; NULL: it can */
	BfSourceIds attnums; /* of its columns */
	int32_t n_columns;
	BfSourceColumn *columns;
	int32_t n_leaves;
	BfSourceLeaf *leaves;
	BfSourceIds branches; /* its other partitions: those that are partitioned, or being detached */
	int32_t n_uniques;
	BfSourceUnique *uniques;
} BfSourceShape;

/* Sets the leaf's `order`. A leaf that numbers its columns as the source does comes without
 * `attnums`, and gets the shape's. `room` is for as many numbers as the leaf comes with. */
extern void bf_shape_order_leaf(const BfSourceShape *shape, BfSourceLeaf *leaf, uint32_t *room);

/* ---- one shape ---- */

/* These return NULL if the shape has no such part. */
extern BfSourceColumn *bf_shape_column(const BfSourceShape *shape, int32_t attnum);
extern BfSourceColumn *bf_shape_column_named(const BfSourceShape *shape, const char *name);
extern const BfSourceLeaf *bf_shape_leaf(const BfSourceShape *shape, uint32_t relid);
/* The column that fills this column of the mirror, or NULL. `shape` may be NULL. */
extern const BfSourceColumn *bf_shape_source_of(const BfSourceShape *shape, int32_t target);

/* The attribute numbers of the columns that identify a row in the WAL. There may be none. */
extern BfSourceIds bf_shape_key(const BfSourceShape *shape);
/* Does an index keep these columns unique? */
extern bool bf_shape_is_unique(const BfSourceShape *shape, BfSourceIds attnums);
/* A change that is published via the root names the root's identity, but has the columns of its
 * leaf's. Does every leaf's identity have these columns? No columns stand for the whole row. */
extern bool bf_shape_leaves_log(const BfSourceShape *shape, BfSourceIds attnums);
/* Returns a leaf whose UPDATE and DELETE would lack one of these columns, or NULL. */
extern const BfSourceLeaf *bf_shape_leaf_without(const BfSourceShape *shape, BfSourceIds attnums);
/* Could an UPDATE or DELETE fail to say which row it has changed? */
extern bool bf_shape_lacks_identity(const BfSourceShape *shape);
extern bool bf_shape_is_partitioned_by(const BfSourceShape *shape, const BfSourceColumn *c);
/* Do the two leaves have the same bounds on their first `levels` levels? */
extern bool bf_leaves_share_bounds(const BfSourceLeaf *a, const BfSourceLeaf *b, int32_t levels);
/* Is a function true for the transaction that has last changed a label, or for a composite type? */
extern bool bf_shape_has_part_of(const BfSourceShape *shape, bool (*is_xid)(uint32_t xid),
								 bool (*is_composite)(uint32_t typid));

/* ---- two shapes of one table ---- */

/* Can the changes in the WAL take rows of the shape `old` to those of `now`? The rows of the leaves
 * `pending` are not copied yet. */
extern bool
bf_shape_follows(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds pending);
/* Sets, for each column of a change that was made between such shapes, its position in `now`, or
 * -1. Returns false if the positions are not certain. */
extern bool bf_shape_place(const BfSourceShape *old, const BfSourceShape *now,
						   const BfPgLayout *layout, int32_t *positions);
/* The value that all rows of `old` have in a column that was added with a default. NULL: it is not
 * known. */
extern const char *bf_shape_initial_value(const BfSourceShape *old, const BfSourceColumn *c);
/* Has one and the same index kept these columns unique in both shapes? */
extern bool
bf_shape_stayed_unique(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds attnums);
/* The label in one of a column's type_parts; NULL: that is no enum's. */
extern const char *bf_part_label(const char *part);
/* The transaction that has last changed that label. */
extern uint32_t bf_part_xmin(const char *part);
/* Has a column a label or a member that it lacks in `old`? That may be NULL. */
extern bool bf_shape_has_new_parts(const BfSourceShape *old, const BfSourceShape *now);
/* May a column's values have had other texts than they have now? That is so if a label or a member
 * of its type has changed, and if the column is new to a type that has some. `old` may be NULL. */
extern bool bf_shape_has_new_texts(const BfSourceShape *old, const BfSourceShape *now);
/* May another table have got the OID of the older shape's, as a restore into a new cluster can do?
 * Release 0.4 stored no cluster, so there a lost slot is enough. `old` may be NULL. */
extern bool
bf_shape_oid_is_reused(const BfSourceShape *old, const BfSourceShape *now, bool lost_slot);
/* Is a leaf of an older shape gone? After a restore the leaves have other OIDs, so `by_bounds` also
 * accepts a leaf with the same bounds, and trusts an OID only together with the name. */
extern bool
bf_shape_has_dropped(const BfSourceShape *now, const BfSourceLeaf *leaf, bool by_bounds);
/* If nothing has changed since release 0.3 stored `old`, gives `now` its targets and returns true.
 */
extern bool bf_shape_take_targets(const BfSourceShape *old, BfSourceShape *now);
/* Was this the base type of the source's domain, while the source has another base type, modifier
 * or collation now? For an array, `typid` is the type of its elements. `old` may be NULL. */
extern bool
bf_column_leaves_base(const BfSourceColumn *old, const BfSourceColumn *now, uint32_t typid,
					  int32_t typmod, bool is_array, bool leaves_collation);
/* Would a column of the same type with this modifier have fewer digits? */
extern bool bf_column_may_round(const BfSourceColumn *c, bool is_numeric, int32_t typmod);

#endif
