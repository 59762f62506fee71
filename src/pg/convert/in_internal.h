/*
 * pg/convert/in_internal.h: what the files of the conversion of Datums share; see in.h.
 *
 *   in.c          values without parts
 *   in_parts.c    rows of the children of nested vectors
 *   in_json.c     JSON as lists, structs and maps
 *   in_nested.c   arrays as lists, composite values as structs; which of all these a column is
 */
#ifndef BIFANG_PG_CONVERT_IN_INTERNAL_H
#define BIFANG_PG_CONVERT_IN_INTERNAL_H

#include "postgres.h"

#include "pg/convert/in.h"
#include "vec/fill.h"

/* For c->field and c->name; raises when there is no conversion. */
extern void bifang_in_choose_leaf(BifangColumnIn *c, Oid typid, int32 typmod);
extern void bifang_in_choose_json(BifangColumnIn *c, Oid typid);
/* c->parts with their fields and names, and no conversions yet. */
extern void bifang_in_make_parts(BifangColumnIn *c);

/* Begins a row of a part; raises when it is NULL and required. */
extern void bifang_in_begin_part(const BifangColumnIn *c, BfVector *v, int32 row, bool is_null);
/* A member of which the value says nothing. */
extern void bifang_in_omit_part(const BifangColumnIn *c, BfVector *v, int32 row);
/* Returns the first of n new items of the row. */
extern int32
bifang_in_items(const BifangColumnIn *c, BfVector *v, int32 row, int32 n, BfArena *bytes);
/* Values of the base type are stored as their text; `is_literal`: under literal.h's settings. */
extern void bifang_in_choose_output(BifangColumnIn *c, Oid typid, bool is_literal);

#endif
