/*
 * iceberg/commit/change_list.h: collects the changes for bf_ice_change_columns(), and plans them
 * for a table that is given new columns as a whole.
 */
#ifndef BF_ICEBERG_COMMIT_CHANGE_LIST_H
#define BF_ICEBERG_COMMIT_CHANGE_LIST_H

#include "iceberg/commit/commit.h"
#include "iceberg/spec/identifier.h"

/* A list of column changes. The caller allocates the array `all`, with n_max elements. */
typedef struct BfIceChangeList
{
	BfIceColumnChange *all;
	int32_t n;
	int32_t n_max;
} BfIceChangeList;

/* Appends a change for the field `id`, and returns it. The caller fills in its `field`. */
extern BfIceColumnChange *
bf_ice_changes_add(BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id);
/* Returns the first change of this kind for the field `id`, or NULL. */
extern const BfIceColumnChange *
bf_ice_changes_find(const BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id);

/* True if the list drops or renames the field, so that another field can take its name. */
extern bool bf_ice_changes_free_name(const BfIceChangeList *list, int32_t id);

/* The comparison of a field's current type with a new type. */
typedef struct BfIceRetyping
{
	BfType from; /* the current type; the element type if both sides are lists */
	BfType to;
	bool is_nested; /* true if `from` has nested fields, which is_same does not compare */
	bool is_exact;	/* true if the types are equal at every depth */
	bool is_same;	/* true if `from` equals `to`, so the field needs no change */
	bool is_wider;	/* true if Iceberg can promote `from` to `to` */
} BfIceRetyping;

extern BfIceRetyping bf_ice_retyping(const BfField *from, const BfField *to);
/* Writes a new metadata file in which the fields with these ids are required (NOT NULL). */
extern BfStatus
bf_ice_require_fields(BfArena *a, const BfIceTable *t, const int32_t *ids, int32_t n,
					  const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* True if the fields have the same types at every depth, and the same names of struct members. */
extern bool bf_ice_same_type(const BfField *a, const BfField *b);

typedef struct BfIceNewColumn
{
	int32_t field_id; /* the column's current field id; 0 for a new column */
	const BfField *wanted;
	bool is_renamed;
	bool is_retyped;
	/* Output: the change that gives the column a new field, or NULL. */
	const BfIceColumnChange *add;
} BfIceNewColumn;

typedef struct BfIceRedefinition
{
	/* The wanted columns; other fields stay, unless a column needs their name. */
	BfIceNewColumn *columns;
	int32_t n_columns;
	const int32_t *dropped; /* ids of the fields to drop */
	int32_t n_dropped;
	/*
	 * True if the table's files have no rows. Only then is a field replaced whose type Iceberg
	 * cannot change, and the fields of `old_key` become optional.
	 */
	bool is_empty;
	BfIceIdentifier old_key;
} BfIceRedefinition;

/* Returns the most changes that bf_ice_plan_redefinition can put into its list. */
extern int32_t bf_ice_redefinition_changes_max(const BfIceRedefinition *r);
/*
 * Fills the list with the changes that turn `schema` into the wanted columns. Returns NULL on
 * success, or a column whose type cannot change because the table has rows.
 */
extern const BfIceNewColumn *
bf_ice_plan_redefinition(const BfSchema *schema, const BfIceRedefinition *r, BfIceChangeList *list);

/*
 * A partition field, sort field or key column that was removed because its column was dropped or
 * replaced.
 */
typedef struct BfIceLeftOut
{
	const char *layout; /* the removed part: "partitioning", "sort order" or "key column" */
	const char *column;
	const char *transform; /* the partition or sort transform; NULL for the key column */
	bool is_dropped;	   /* true if the column was dropped; false if its new type is unsuitable */
	struct BfIceLeftOut *next;
} BfIceLeftOut;

typedef struct BfIceLayoutMove
{
	/* Tests if a type suits the key column (BF_ICE_KEY_FIELD_ID). */
	bool (*can_be_key)(BfType type);
	BfIceLeftOut *left_out; /* output: the parts of the layout that were removed; in the arena */
} BfIceLayoutMove;

/*
 * Commits the changes from bf_ice_plan_redefinition. Unlike bf_ice_change_columns, it adapts the
 * table's layout instead of refusing a change that affects the layout.
 *
 * The default spec, the sort order and the key column move from a dropped field to the one that is
 * added in front of it. A dropped field that a spec of some snapshot needs is retired, that is kept
 * but unused (iceberg/table/columns.h), and a retired field that none needs is dropped. A partition
 * field whose name a column takes is renamed, except in a local copy, since no catalog lets a spec
 * change.
 */
extern BfStatus bf_ice_redefine_columns(BfArena *a, const BfIceTable *t,
										const BfIceChangeList *list, BfIceLayoutMove *move,
										const char **metadata_path, BfError *err) BF_MUST_CHECK;

/*
 * True if table metadata can represent the field's initial default. NaN has no form, for example.
 */
extern bool bf_ice_holds_default(BfArena *a, const BfField *f);

#endif
