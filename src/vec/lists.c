/*
 * vec/lists.c: see lists.h.
 */
#include "vec/lists.h"

const BfField *
bf_field_innermost(const BfField *f, int32_t *levels)
{
	*levels = 0;
	while (f->type.kind == BF_KIND_LIST && f->n_children == 1)
	{
		f = &f->children[0];
		(*levels)++;
	}
	return f;
}

const BfVector *
bf_vector_innermost(const BfVector *v, int32_t levels, int32_t *first, int32_t *end)
{
	for (int32_t level = 0; level < levels; level++)
	{
		int32_t from = *first;
		int32_t to = *end;
		int32_t dummy;

		if (v->n_children == 0) /* lists that are all NULL */
		{
			*first = *end = 0;
			return v;
		}
		if (from < to)
		{
			bf_vector_items(v, from, first, &dummy);
			bf_vector_items(v, to - 1, &dummy, end);
		}
		v = &v->children[0];
	}
	return v;
}

static bool
measure(const BfVector *v, int32_t row, int32_t levels, int32_t *lengths)
{
	int32_t first;
	int32_t end;

	bf_vector_items(v, row, &first, &end);
	if (*lengths >= 0 && *lengths != end - first)
		return false;
	*lengths = end - first;
	for (int32_t i = first; levels > 1 && i < end; i++)
		if (!bf_valid(v->children[0].validity, v->children[0].form == BF_VEC_CONST ? 0 : i) ||
			!measure(&v->children[0], i, levels - 1, lengths + 1))
			return false;
	return true;
}

bool
bf_vector_dimensions(const BfVector *v, int32_t row, int32_t levels, int32_t *lengths)
{
	BF_ASSERT(levels > 0);
	for (int32_t i = 0; i < levels; i++)
		lengths[i] = -1;
	return measure(v, row, levels, lengths);
}
