/*
 * pg/query/vector/fragment/keys.h: fields as the keys of groups and orders.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_FRAGMENT_KEYS_H
#define BIFANG_PG_QUERY_VECTOR_FRAGMENT_KEYS_H

#include "engine/sort/order.h"
#include "pg/query/vector/fragment/fragment.h"

/* A key takes at most so many lanes. */
#define BIFANG_KEY_LANES_MAX 2

typedef struct BifangRowKey
{
	Expr *expr;
	Oid op; /* its equality, or its order; InvalidOid: the type's own equality */
	Oid collation;
	bool nulls_first;
	Expr *origin; /* that computes the column `expr` in a node below; may be NULL */
} BifangRowKey;

extern BifangRowKey *bifang_row_key_new(Expr *e, Oid op, Oid collation, bool nulls_first);
/* The expressions of a list of keys. */
extern List *bifang_row_key_exprs(const List *keys);

/* Can a comparison of lanes tell what the key's operator does? */
extern bool bifang_row_key_equates(const BifangRowKey *key);
extern bool bifang_row_key_orders(const BifangRowKey *key);
/* Can it be the last key of an order in which no two rows tie? That holds for a jsonb too, although
 * a sort would tell 1 from 1.0. */
extern bool bifang_row_key_orders_groups(const BifangRowKey *key);
extern bool bifang_row_key_descends(const BifangRowKey *key);

/* Appends lanes to an IntList that have equal bits for equal values of a field. It may add a lane
 * to the fragment. */
extern List *bifang_equality_lanes(BifangFragment *f, const Expr *var, List *lanes);
/* Appends a BfSortKey * for each lane that orders the field. It may add a lane to the fragment. */
extern List *
bifang_order_lanes(BifangFragment *f, const Expr *var, const BifangRowKey *key, List *order);
extern BfOrder bifang_order_of(const List *order);

/* collation.c: the order of a field's BYTES. NULL: that of memcmp. */
extern const BfCollation *bifang_collation_of(const BifangField *field, Oid collation);

#endif
