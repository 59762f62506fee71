/*
 * vec/fields.h: tests on the type of a field, including its nested fields.
 */
#ifndef BF_VEC_FIELDS_H
#define BF_VEC_FIELDS_H

#include "vec/type.h"

/* True if the fields have the same types at every depth, and the same names of struct members. */
extern bool bf_field_same_shape(const BfField *a, const BfField *b);
/* True if a value of type `from` can be stored as `to`. An integer may still be out of range. */
extern bool bf_type_may_be_written(BfType from, BfType to);
/* True if any of the n fields, or any field nested in them, has this kind. */
extern bool bf_fields_have_kind(const BfField *fields, int32_t n, BfKind kind);
/* True if the field has a list of lists at any depth. The server's arrays must be rectangular. */
extern bool bf_field_may_be_ragged(const BfField *f);

#endif
