/*
 * parquet/variant_text.c: see variant_text.h. The check of documents is in write/variant_parse.c.
 */
#include "parquet/variant_text.h"

BfStatus
bf_variant_keep_types(BfArena *a, BfField **fields, int32_t n, BfError *err)
{
	BfField *copy;

	if (!bf_fields_have_variant(*fields, n))
		return BF_OK;
	BF_TRY_PTR(a, copy, bf_arena_memdup(a, *fields, (size_t) n * sizeof *copy), err);
	for (BfField *f = copy; f < copy + n; f++)
	{
		f->keeps_types = f->type.kind == BF_KIND_VARIANT;
		BF_TRY(bf_variant_keep_types(a, &f->children, f->n_children, err));
	}
	*fields = copy;
	return BF_OK;
}

bool
bf_variant_has_tags(const BfField *field, const BfVector *v, int32_t row)
{
	int32_t first = v->form == BF_VEC_CONST ? 0 : row;
	int32_t end = first + 1;
	BfValue value;

	if (!bf_fields_have_variant(field, 1) || !bf_vector_get(v, row, &value))
		return false;
	if (field->type.kind == BF_KIND_VARIANT)
		return memchr(value.v.view.ptr, BF_VARIANT_TAG, value.v.view.len) != NULL;
	if (field->type.kind != BF_KIND_STRUCT)
		bf_vector_items(v, row, &first, &end);
	for (int32_t i = first; i < end; i++)
		for (int32_t c = 0; c < v->n_children; c++)
			if (bf_variant_has_tags(&field->children[c], &v->children[c], i))
				return true;
	return false;
}
