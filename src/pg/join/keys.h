/*
 * pg/join/keys.h: which equalities are keys of a vector join, and the cells of their values.
 *
 * Most keys are equal exactly when their cells are. A numeric has the scale of the probe side's
 * key, and a value that does not fit 64 bits at that scale has its hash as its cell. For all other
 * types the server computes a hash. In those two cases the join tests the equality again for each
 * match.
 */
#ifndef BIFANG_PG_JOIN_KEYS_H
#define BIFANG_PG_JOIN_KEYS_H

#include "postgres.h"

#include "nodes/nodeFuncs.h"

#include "pg/compute/form.h"

typedef struct BifangJoinKey
{
	Expr *outer;
	Expr *inner;
	bool rechecks;	 /* equal cells do not imply equal values */
	bool needs_rows; /* vectors cannot compute the inner side's cells */
	bool calls;		 /* the server, once for each distinct value */
} BifangJoinKey;

/* Of an equality that can be hashed. Returns false if it is no key. */
extern bool bifang_join_key(const OpExpr *equality, bool outer_is_left, BifangJoinKey *out);
/* The cell borrows from the Datum, or from the current context. */
extern BfCell bifang_key_cell(const BifangForm *form, NullableDatum d);

static inline BifangForm
bifang_form_of(const Node *e)
{
	return bifang_form(exprType(e), exprTypmod(e));
}

#endif
