/*
 * vec/fields.h: questions about a field together with all fields in it.
 */
#ifndef BF_VEC_FIELDS_H
#define BF_VEC_FIELDS_H

#include "vec/type.h"

/* Have two fields the same types at every depth, and their structs the same names of members? */
extern bool bf_field_same_shape(const BfField *a, const BfField *b);
/* Can a value of one type be stored as the other? An integer may still be too large for it. */
extern bool bf_type_may_be_written(BfType from, BfType to);
/* Is one of the n fields, or a field in one of them, of that kind? */
extern bool bf_fields_have_kind(const BfField *fields, int32_t n, BfKind kind);
/* Has the field a list of lists at any depth? The server's arrays must be rectangular. */
extern bool bf_field_may_be_ragged(const BfField *f);

#endif
