/*
 * lake/moved_rows/collect.c: the arrays and places that the steps of a search fill; see internal.h.
 */
#include "lake/moved_rows/internal.h"

#include <string.h>

BfStatus
bfi_follow_grow(BfArena *a, void *array, size_t size, int64_t n, int64_t more, int64_t *n_max,
				BfError *err)
{
	void *old, *grown;

	if (n + more <= *n_max)
		return BF_OK;
	*n_max = 2 * (n + more);
	BF_TRY_PTR(a, grown, bf_arena_alloc_array(a, (size_t) *n_max, size), err);
	memcpy(&old, array, sizeof old);
	if (n > 0)
		memcpy(grown, old, (size_t) n * size);
	memcpy(array, &grown, sizeof grown);
	return BF_OK;
}

BfStatus
bfi_follow_place(BfFollow *f, const BfIceDataFile *file, int64_t key, BfFollowPlace **out,
				 BfError *err)
{
	int64_t *unused;

	*out = bfi_follow_find(&f->places, key);
	if (*out != NULL)
		return BF_OK;
	BF_NEW(f->arena, *out, 1, err);
	**out = (BfFollowPlace){.file = file, .key = key};
	bf_rows_init(&(*out)->rows, f->arena);
	*f->places_end = *out;
	f->places_end = &(*out)->next;
	return bf_map_put_number(&f->places, key, (intptr_t) *out, &unused, err);
}
