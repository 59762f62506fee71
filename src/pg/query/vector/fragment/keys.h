/*
 * pg/query/vector/fragment/keys.h: fields as the keys of groups and orders.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_FRAGMENT_KEYS_H
#define BIFANG_PG_QUERY_VECTOR_FRAGMENT_KEYS_H

#include "engine/sort/order.h"
#include "pg/query/vector/fragment/fragment.h"

/* Maximum number of vectors that one grouping or sort key needs. */
#define BIFANG_KEY_LANES_MAX 2

typedef struct BifangRowKey
{
	Expr *expr;
	Oid op; /* equality or ordering operator; InvalidOid: the type's own equality */
	Oid collation;
	bool nulls_first;
	Expr *origin; /* the expression that computes the column `expr` in a node below; may be NULL */
} BifangRowKey;

extern BifangRowKey *bifang_row_key_new(Expr *e, Oid op, Oid collation, bool nulls_first);
/* Returns the expressions of a list of keys. */
extern List *bifang_row_key_exprs(const List *keys);

/* True if comparing vectors gives the same result as the key's equality, or ordering, operator. */
extern bool bifang_row_key_equates(const BifangRowKey *key);
extern bool bifang_row_key_orders(const BifangRowKey *key);
/*
 * True if the key orders by a jsonb member, with the type's own operator. Such a key can only be
 * the last key of an order in which no two rows tie, because a sort would tell 1 from 1.0.
 */
extern bool bifang_row_key_orders_groups(const BifangRowKey *key);
extern bool bifang_row_key_descends(const BifangRowKey *key);

/*
 * Appends to an IntList the vectors whose bits are equal for equal values of the field. It may add
 * a vector to the fragment.
 */
extern List *bifang_equality_lanes(BifangFragment *f, const Expr *var, List *lanes);
/*
 * Appends a BfSortKey * for each vector that orders the field. It may add a vector to the fragment.
 */
extern List *
bifang_order_lanes(BifangFragment *f, const Expr *var, const BifangRowKey *key, List *order);
/* True if the field's one vector has the key's order, as numbers or by memcmp. */
extern bool bifang_orders_by_bits(const BifangField *field, const BifangRowKey *key);
extern BfOrder bifang_order_of(const List *order);

/*
 * Returns the comparator for a field of byte strings, or NULL if memcmp gives their order. See
 * collation.c.
 */
extern const BfCollation *bifang_collation_of(const BifangField *field, Oid collation);

#endif
