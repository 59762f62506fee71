/*
 * pg/convert/in.h: Datums into the vectors of a batch.
 *
 * Nothing is clamped or rounded: a value that the lake's type cannot hold exactly is an error that
 * names the column (infinite dates, NaN in a decimal, more digits than the scale, 24:00:00; arrays
 * of other dimensions than the lists have, or that do not begin at 1).
 */
#ifndef BIFANG_PG_CONVERT_IN_H
#define BIFANG_PG_CONVERT_IN_H

#include "postgres.h"

#include "access/tupdesc.h"
#include "fmgr.h"
#include "utils/array.h"

#include "vec/batch.h"

typedef struct BifangColumnIn BifangColumnIn;
typedef void (*BifangStore)(const BifangColumnIn *c, BfVector *v, int32 row, Datum d,
							BfArena *bytes);

struct BifangColumnIn
{
	AttrNumber attnum;	  /* of the foreign table or composite type; 0 = it has no such column */
	const BfField *field; /* of the lake table; borrowed */
	const char *name;	  /* for messages: the foreign table's name of it, else the lake's */
	BifangStore store;
	FmgrInfo io; /* output of types that are stored as their text; input of parts of JSON */
	Oid typid;	 /* whose output that is */
	int needs;	 /* of a literal type, as in literal.h; else 0 */

	/* Nested fields. */
	BifangColumnIn *parts; /* one for each child */
	bool partial;		   /* the declared type lacks a member, or nanoseconds */
	int n_dims;			   /* arrays */
	ArrayMetaState *element;
	TupleDesc desc; /* composite types, with room for one value's attributes */
	Datum *values;
	bool *nulls;
};

/* Chooses the conversion; raises when there is none. `is_literal` is the option lake_type. */
extern void
bifang_in_prepare(BifangColumnIn *c, const BfField *field, Form_pg_attribute att, bool is_literal);

/* A BifangStore for a field with a write_default; the Datum is not looked at. */
extern void
bifang_in_store_default(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, BfArena *bytes);
extern void bifang_in_store_nested(const BifangColumnIn *c, BfVector *v, int32 row, Datum d,
								   bool is_null, BfArena *bytes);

/* Row `row` of the vector, the next one, becomes the value. `bytes` holds what views point to and
 * nested vectors, and is emptied before row 0 only; allocations that detoasting makes are left in
 * the current context. */
static inline void
bifang_in_store(const BifangColumnIn *c, BfVector *v, int32 row, Datum d, bool is_null,
				BfArena *bytes)
{
	if (v->storage == BF_STORE_NESTED)
	{
		bifang_in_store_nested(c, v, row, d, is_null, bytes);
		return;
	}
	bf_validity_set(v->validity, row, !is_null);
	if (!is_null)
		c->store(c, v, row, d, bytes);
	else if (v->storage == BF_STORE_VIEW)
		v->data.view[row] = (BfView){NULL, 0};
}

/* Can a variant hold the jsonb value? */
extern bool bifang_variant_can_hold(Datum jsonb);

/* The unscaled value of a numeric at `scale`. False: it is not exact there, not finite, or needs
 * more than `precision` (at most 38) digits; *why says which. */
extern bool
bifang_numeric_unscaled(Datum numeric, int precision, int scale, bf_i128 *out, const char **why);

#endif
