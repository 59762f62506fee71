/*
 * vec/fill.c: see fill.h.
 */
#include "vec/fill.h"

BfStatus
bf_fill_reserve(BfArena *a, BfVector *v, int32_t n, BfError *err)
{
	BfVector larger;
	size_t old = (size_t) v->capacity;

	if (n <= v->capacity)
		return BF_OK;
	BF_ASSERT(v->form == BF_VEC_FLAT);
	for (int32_t i = 0; v->type.kind == BF_KIND_STRUCT && i < v->n_children; i++)
		BF_TRY(bf_fill_reserve(a, &v->children[i], n, err));
	larger = *v;
	BF_TRY(bf_vector_reserve(a, &larger, n, err));
	memcpy(larger.own_validity, v->own_validity, (old + 63) / 64 * sizeof *v->own_validity);
	if (v->own_data != NULL)
		memcpy(larger.own_data, v->own_data, old * bf_storage_size(v->storage));
	if (v->own_offsets != NULL)
		memcpy(larger.own_offsets, v->own_offsets, (old + 1) * sizeof *v->own_offsets);
	*v = larger;
	return BF_OK;
}

void
bf_fill_begin(BfVector *v, int32_t row, bool valid)
{
	BF_ASSERT(row >= 0 && row < v->capacity && v->validity == v->own_validity);
	bf_validity_set(v->validity, row, valid);
	if (v->offsets != NULL)
		v->offsets[row + 1] = v->offsets[row];
	else if (v->storage == BF_STORE_VIEW)
		v->data.view[row] = (BfView){NULL, 0};
	else
		for (int32_t i = 0; !valid && i < v->n_children; i++)
			bf_fill_begin(&v->children[i], row, false);
}

BfStatus
bf_fill_items(BfArena *a, BfVector *v, int32_t row, int64_t n, int32_t *first, BfError *err)
{
	BF_ASSERT(n >= 0 && v->offsets != NULL && v->offsets[row] <= v->offsets[row + 1]);
	*first = v->offsets[row + 1];
	if (n > BF_FILL_ITEMS_MAX - *first)
		BF_FAIL(err, BF_ERR_LIMIT, "more than %d items in the lists of some rows",
				BF_FILL_ITEMS_MAX);
	for (int32_t i = 0; i < v->n_children; i++)
		BF_TRY(bf_fill_reserve(a, &v->children[i], *first + (int32_t) n, err));
	v->offsets[row + 1] += (int32_t) n;
	return BF_OK;
}

void
bf_fill_end(BfVector *v, int32_t n)
{
	BF_ASSERT(n >= 0 && n <= v->capacity);
	v->n = n;
	for (int32_t i = 0; i < v->n_children; i++)
		bf_fill_end(&v->children[i], v->offsets != NULL ? v->offsets[n] : n);
}

BfStatus
bf_fill_batch_new(BfArena *a, const BfField *fields, int32_t n, int32_t room, BfBatch **out,
				  BfError *err)
{
	BfBatch *b;

	BF_TRY(bf_batch_new(a, NULL, 0, &b, err));
	BF_NEW(a, b->cols, n, err);
	b->n_cols = n;
	for (int32_t i = 0; i < n; i++)
		BF_TRY(bf_vector_init_field(a, &b->cols[i], &fields[i],
									fields[i].n_children > 0 ? BF_BATCH_ROWS : room, err));
	*out = b;
	return BF_OK;
}
