/*
 * iceberg/commit/change_list.h: collects the changes for bf_ice_change_columns(), and plans them
 * for a table that is given new columns as a whole.
 */
#ifndef BF_ICEBERG_COMMIT_CHANGE_LIST_H
#define BF_ICEBERG_COMMIT_CHANGE_LIST_H

#include "iceberg/commit/commit.h"
#include "iceberg/spec/identifier.h"

/* The caller provides the room. */
typedef struct BfIceChangeList
{
	BfIceColumnChange *all;
	int32_t n;
	int32_t n_max;
} BfIceChangeList;

/* Returns the new change, whose field the caller fills in. */
extern BfIceColumnChange *
bf_ice_changes_add(BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id);
/* The first change of that kind for the field, or NULL. */
extern const BfIceColumnChange *
bf_ice_changes_find(const BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id);

/* Does the field leave its name to another one? */
extern bool bf_ice_changes_free_name(const BfIceChangeList *list, int32_t id);

/* How a field takes a new type. */
typedef struct BfIceRetyping
{
	BfType from; /* of the values, or of the elements of lists on both sides */
	BfType to;
	bool is_nested; /* those values have fields of their own, which is_same does not compare */
	bool is_exact;	/* it is the field that a new column of that type would get */
	bool is_same;	/* the field takes the new type as it is */
	bool is_wider;	/* it takes it after a promotion */
} BfIceRetyping;

extern BfIceRetyping bf_ice_retyping(const BfField *from, const BfField *to);
/* Writes metadata in which the fields are required. */
extern BfStatus
bf_ice_require_fields(BfArena *a, const BfIceTable *t, const int32_t *ids, int32_t n,
					  const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Do the fields have the same type at every depth, and their structs the same names of members? */
extern bool bf_ice_same_type(const BfField *a, const BfField *b);

typedef struct BfIceNewColumn
{
	int32_t field_id; /* that the column has had; 0: it is new */
	const BfField *wanted;
	bool is_renamed;
	bool is_retyped;
	const BfIceColumnChange *add; /* the result: the change that gives it a new field, or NULL */
} BfIceNewColumn;

typedef struct BfIceRedefinition
{
	BfIceNewColumn *columns; /* other fields stay, unless a column needs their name */
	int32_t n_columns;
	const int32_t *dropped; /* field ids */
	int32_t n_dropped;
	/* No file has a row. Only then is a field replaced whose type Iceberg cannot change, and the
	 * fields of `old_key` become optional. */
	bool is_empty;
	BfIceIdentifier old_key;
} BfIceRedefinition;

/* The room that the list needs. */
extern int32_t bf_ice_redefinition_changes_max(const BfIceRedefinition *r);
/* Replaces the list's changes. Returns NULL, or a column whose type cannot change under its rows.
 */
extern const BfIceNewColumn *
bf_ice_plan_redefinition(const BfSchema *schema, const BfIceRedefinition *r, BfIceChangeList *list);

/* A part of the table's layout that could not move to a column's new field. */
typedef struct BfIceLeftOut
{
	const char *layout; /* "partitioning", "sort order" or "key column" */
	const char *column;
	const char *transform; /* NULL for the key column */
	bool is_dropped;	   /* otherwise the column's new type does not suit */
	struct BfIceLeftOut *next;
} BfIceLeftOut;

typedef struct BfIceLayoutMove
{
	bool (*can_be_key)(BfType type); /* for the property BF_ICE_KEY_FIELD_ID */
	BfIceLeftOut *left_out;			 /* the result, in the arena */
} BfIceLayoutMove;

/* Like bf_ice_change_columns, for a planned list, but the layout refuses no change.
 *
 * The default spec, the sort order and the key column move from a dropped field to the one that is
 * added in front of it. A dropped field that a spec of some snapshot needs is retired
 * (iceberg/table/columns.h), and a retired field that none needs is dropped. A partition field
 * whose name a column takes is renamed, except in a local copy, since no catalog lets a spec
 * change. */
extern BfStatus bf_ice_redefine_columns(BfArena *a, const BfIceTable *t,
										const BfIceChangeList *list, BfIceLayoutMove *move,
										const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Can metadata hold the field's initial default? It has no form for NaN, for example. */
extern bool bf_ice_holds_default(BfArena *a, const BfField *f);

#endif
