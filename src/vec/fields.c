/*
 * vec/fields.c: see fields.h.
 */
#include "vec/fields.h"

#include <string.h>

#include "vec/batch.h"

bool
bf_field_same_shape(const BfField *a, const BfField *b)
{
	if (!bf_type_equal(a->type, b->type) || a->n_children != b->n_children)
		return false;
	for (int32_t i = 0; i < a->n_children; i++)
		if (!bf_field_same_shape(&a->children[i], &b->children[i]) ||
			(a->type.kind == BF_KIND_STRUCT &&
			 strcmp(a->children[i].name, b->children[i].name) != 0))
			return false;
	return true;
}

bool
bf_fields_have_kind(const BfField *fields, int32_t n, BfKind kind)
{
	for (int32_t i = 0; i < n; i++)
		if (fields[i].type.kind == kind ||
			bf_fields_have_kind(fields[i].children, fields[i].n_children, kind))
			return true;
	return false;
}

bool
bf_field_may_be_ragged(const BfField *f)
{
	for (int32_t i = 0; i < f->n_children; i++)
		if ((f->type.kind == BF_KIND_LIST && f->children[i].type.kind == BF_KIND_LIST) ||
			bf_field_may_be_ragged(&f->children[i]))
			return true;
	return false;
}

static bool
is_integer(BfKind k)
{
	return k == BF_KIND_INT32 || k == BF_KIND_INT64;
}

bool
bf_type_may_be_written(BfType from, BfType to)
{
	return (is_integer(from.kind) && is_integer(to.kind)) || bf_type_promotable(from, to);
}
