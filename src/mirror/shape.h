/*
 * mirror/shape.h: the shape of a mirror's source table: its columns, partitions and unique indexes.
 * Comparing two shapes tells whether decoded changes can be applied or a new copy is needed.
 *
 * Logical decoding reports rows but no DDL. So a mirror stores the shape that its rows have, and
 * compares it with the source's catalog. All OIDs are the source's. Those of built-in types are the
 * same on every server. No function here allocates.
 */
#ifndef BF_MIRROR_SHAPE_H
#define BF_MIRROR_SHAPE_H

#include "mirror/pgoutput.h"

/* A list of attribute numbers or OIDs of the source. */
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

/* A source's type that is not built in. Strings that do not apply are empty, not NULL. */
typedef struct BfSourceType
{
	const char *name; /* the type's name, made unique among the enums that a schema's tables use */
	const char *extension;
	bool is_enum;
	BfSourceTexts labels;  /* the enum's labels, in sort order */
	BfSourceTexts changed; /* labels added or renamed after the transaction that created the enum */
} BfSourceType;

/* The definition of a source's collation. Strings that do not apply are empty, not NULL. */
typedef struct BfSourceCollation
{
	const char *name; /* the collation's name; empty for the database's default */
	bool is_builtin;
	char provider; /* pg_collation.collprovider; 0: there is no collation */
	const char *locale;
	const char *ctype;
	const char *rules;
	bool is_deterministic;
} BfSourceCollation;

/* The value of a column in the rows that are older than the column (attmissingval). */
typedef struct BfSourceDefault
{
	bool exists; /* at least one leaf table has such a value */
	char *text;	 /* the value as text; NULL if the leaves disagree, or the source did not send it */
	BfSourceIds lacking; /* OIDs of the leaf tables without such a value */
} BfSourceDefault;

typedef struct BfSourceColumn
{
	int16_t attnum;
	const char *name;
	uint32_t typid;
	int32_t typmod;
	uint32_t collation;
	uint32_t base; /* OID of the base type below any domains; for an array, of its elements */
	int32_t base_typmod;
	int32_t n_dims; /* number of array dimensions; 0: not an array */
	/*
	 * The catalog state that determines the text form of the column's values:
	 * "<OID>:<xmin>:<label>" for each label of an enum, and the members of each composite type.
	 */
	BfSourceTexts type_parts;
	/*
	 * The enum labels that the mirror's rows use, in the form of type_parts. They can be newer than
	 * type_parts; empty if they are the same.
	 */
	BfSourceTexts row_parts;
	BfSourceType own_type; /* describes the type `base`, if that is not built in */
	BfSourceCollation collated;
	BfSourceDefault initial;
	int16_t target; /* attribute number in the mirror; 0: the column is not mirrored */
} BfSourceColumn;

/* A partition's bound within its parent table. */
typedef struct BfSourceBound
{
	/*
	 * Column names of the parent's partition key. A name is "" for an expression, and for a column
	 * whose equal values can differ because of its collation, operator class or members.
	 */
	BfSourceTexts key;
	const char *values; /* the bound as SQL: FOR VALUES ..., or DEFAULT */
} BfSourceBound;

/* A table that stores rows of the source: the source itself, or a partition. */
typedef struct BfSourceLeaf
{
	uint32_t relid;
	const char *schema;
	const char *name;		 /* the table's name, qualified and quoted */
	uint32_t filenode;		 /* relfilenode, which TRUNCATE and every rewrite change */
	uint32_t toast_filenode; /* relfilenode of the TOAST table; 0: there is none */
	const char *attached;	 /* a token that changes when the leaf or an ancestor is attached */
	/* a token that changes whenever the leaf is added to the publication; NULL: not published */
	const char *published;
	char identity; /* the replica identity, as in pg_class.relreplident */
	/* columns of the leaf's replica identity index, by the root's numbers; only with via_root */
	BfSourceIds logged;
	BfSourceIds order;	 /* the root's attribute numbers, in the leaf's column order */
	BfSourceIds attnums; /* the leaf's attribute numbers, in the root's column order */
	int32_t n_bounds;
	BfSourceBound *bounds; /* the bound on each partitioning level, from the root down */
} BfSourceLeaf;

/* A unique index that is valid, not deferrable, not partial and without expressions. */
typedef struct BfSourceUnique
{
	uint32_t id; /* OID of the index's constraint, which survives REINDEX, or else of the index */
	BfSourceIds attnums;
	bool is_primary;
	bool is_identity;
	bool has_no_nulls;
} BfSourceUnique;

/* The structure of a source table: its columns, partitions and unique indexes. */
typedef struct BfSourceShape
{
	/*
	 * This table definition as the server's jsonb. NULL if release 0.3 stored it, with only columns
	 * and file nodes.
	 */
	void *json;
	uint32_t relid;
	uint32_t cluster; /* a number derived from the source's system identifier; 0: unknown */
	/* a hash of the names that its columns of types such as regclass can show; 0: it has none */
	uint32_t names;
	const char *schema;
	const char *name;
	int32_t natts;		 /* number of attributes, including dropped columns */
	bool via_root;		 /* partitions' changes arrive as the root's (publish_via_partition_root) */
	bool hides_truncate; /* the replication stream does not report the TRUNCATE of a leaf */
	bool has_heirs;		 /* the table has inheritance children that are not partitions */
	const char *problem; /* why the table cannot be mirrored; NULL if it can */
	BfSourceIds attnums; /* the attribute numbers of `columns` */
	int32_t n_columns;
	BfSourceColumn *columns;
	int32_t n_leaves;
	BfSourceLeaf *leaves;
	/* OIDs of partitions that are themselves partitioned, or being detached */
	BfSourceIds branches;
	int32_t n_uniques;
	BfSourceUnique *uniques;
} BfSourceShape;

/*
 * Computes a partition's column order, leaf->order, from leaf->attnums. A leaf that numbers its
 * columns as the root does comes without `attnums`, and gets the shape's. `room` must have space
 * for leaf->attnums.n numbers.
 */
extern void bf_shape_order_leaf(const BfSourceShape *shape, BfSourceLeaf *leaf, uint32_t *room);

/* ---- inspecting one shape ---- */

/* These look up a column or a leaf table, and return NULL if the shape lacks it. */
extern BfSourceColumn *bf_shape_column(const BfSourceShape *shape, int32_t attnum);
extern BfSourceColumn *bf_shape_column_named(const BfSourceShape *shape, const char *name);
extern const BfSourceLeaf *bf_shape_leaf(const BfSourceShape *shape, uint32_t relid);
/* Returns the source column of the mirror's attribute `target`, or NULL. `shape` may be NULL. */
extern const BfSourceColumn *bf_shape_source_of(const BfSourceShape *shape, int32_t target);

/* Returns the attribute numbers of the key that identifies a row in the WAL; empty if none. */
extern BfSourceIds bf_shape_key(const BfSourceShape *shape);
/* Does an index keep these columns unique? */
extern bool bf_shape_is_unique(const BfSourceShape *shape, BfSourceIds attnums);
/*
 * True unless a leaf has a replica identity index that lacks one of these columns; an empty list
 * means the whole row. This matters because a change that is published via the root names the
 * root's identity, but carries the columns of its leaf's.
 */
extern bool bf_shape_leaves_log(const BfSourceShape *shape, BfSourceIds attnums);
/* Returns a leaf whose decoded UPDATE and DELETE would lack one of these columns, or NULL. */
extern const BfSourceLeaf *bf_shape_leaf_without(const BfSourceShape *shape, BfSourceIds attnums);
/* True if a decoded UPDATE or DELETE might not identify its row, for lack of a replica identity. */
extern bool bf_shape_lacks_identity(const BfSourceShape *shape);
extern bool bf_shape_is_partitioned_by(const BfSourceShape *shape, const BfSourceColumn *c);
/* Do the two leaves have the same bounds on their first `levels` levels? */
extern bool bf_leaves_share_bounds(const BfSourceLeaf *a, const BfSourceLeaf *b, int32_t levels);
/*
 * True if a callback accepts an enum label or a composite type that the table's columns use.
 * `is_xid` gets the transaction that last changed each enum label, and `is_composite` gets the OID
 * of each composite type.
 */
extern bool bf_shape_has_part_of(const BfSourceShape *shape, bool (*is_xid)(uint32_t xid),
								 bool (*is_composite)(uint32_t typid));

/* ---- comparing two shapes of one table ---- */

/*
 * True if a mirror can get from the source's definition `old` to `now` by applying decoded changes,
 * without a new copy. `pending` lists the leaves that are not copied yet, which may have changed in
 * any way.
 */
extern bool
bf_shape_follows(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds pending);
/*
 * Maps each column of `layout` to its index in `now`, or to -1 if it was dropped. The layout is of
 * a change that was made between the table definitions `old` and `now`. Returns false if the
 * mapping is not certain.
 */
extern bool bf_shape_map_columns(const BfSourceShape *old, const BfSourceShape *now,
								 const BfPgLayout *layout, int32_t *positions);
/* Returns the default that all rows of `old` have in the added column `c`, or NULL if unknown. */
extern const char *bf_shape_initial_value(const BfSourceShape *old, const BfSourceColumn *c);
/* Has one and the same index kept these columns unique in both versions of the table? */
extern bool
bf_shape_stayed_unique(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds attnums);
/* Returns the enum label in an element of type_parts, or NULL if it describes a composite type. */
extern const char *bf_part_label(const char *part);
/* Returns the transaction that last changed the enum label in an element of type_parts. */
extern uint32_t bf_part_xmin(const char *part);
/* True if a column's type has an enum label or a member that it lacks in `old` (may be NULL). */
extern bool bf_shape_has_new_parts(const BfSourceShape *old, const BfSourceShape *now);
/*
 * True if the text form of some column's values may have changed since `old`, which may be NULL.
 * That happens if an enum label or a composite member has changed, or if the column has newly got a
 * type with labels or members.
 */
extern bool bf_shape_has_new_texts(const BfSourceShape *old, const BfSourceShape *now);
/*
 * True if `now` may be a different table with the same OID as `old`, as after a restore into a new
 * cluster. Release 0.4 stored no cluster, so there a lost slot is enough. `old` may be NULL.
 */
extern bool
bf_shape_oid_is_reused(const BfSourceShape *old, const BfSourceShape *now, bool lost_slot);
/*
 * True if a leaf partition of an older table definition is missing from `now`. After a restore the
 * leaves have other OIDs, so `by_bounds` also accepts a leaf with the same bounds, and trusts an
 * OID only together with the name.
 */
extern bool
bf_shape_has_dropped(const BfSourceShape *now, const BfSourceLeaf *leaf, bool by_bounds);
/*
 * Copies the column mapping (`target`) from a table definition that release 0.3 stored to `now`.
 * Returns false if the table has changed since then.
 */
extern bool bf_shape_take_targets(const BfSourceShape *old, BfSourceShape *now);
/*
 * True if a mirror's column has the former base type of the source's domain, and the source has
 * since changed its base type, modifier or collation. `typid`, `typmod` and `is_array` describe the
 * mirror's column; for an array, `typid` is the element type. `old` may be NULL.
 */
extern bool
bf_column_leaves_base(const BfSourceColumn *old, const BfSourceColumn *now, uint32_t typid,
					  int32_t typmod, bool is_array, bool leaves_collation);
/* True if storing the column's values with the type modifier `typmod` could lose digits. */
extern bool bf_column_may_round(const BfSourceColumn *c, bool is_numeric, int32_t typmod);

#endif
