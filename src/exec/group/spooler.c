/*
 * exec/group/spooler.c: see spooler.h.
 */
#include "exec/group/spooler.h"

BfStatus
bf_spoolers_add_new(BfSpoolers *all, BfProgram *program, BfSpooler **out, BfError *err)
{
	const BfSpooling *how = all->how;
	BfSpooler *s;
	BfArena *a;

	BF_TRY(bf_arena_child(all->arena, "spooler", SIZE_MAX, &a, err));
	BF_NEW(a, s, 1, err);
	s->how = how;
	s->program = program;
	s->arena = a;
	BF_NEW(a, s->lanes, how->shape.n_lanes, err);
	*out = s;
	BF_TRY(bf_parts_new(a, &how->shape, &s->parts, err));
	return bf_buffer_append(all->list, &s, sizeof(BfSpooler *), err);
}

BfStatus
bf_spooler_add(BfSpooler *s, const BfLane *const *keys, const uint64_t *rows, int32_t n,
			   BfError *err)
{
	const BfSpooling *how = s->how;
	uint64_t kept[BF_VALIDITY_WORDS];

	memcpy(kept, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	if (how->shape.n_parts > 1 || how->filter.words != NULL)
		bf_hash_rows(keys, how->n_keys, BF_HASH_SEED, kept, n, s->hashes);
	bf_hash_filter_narrow(&how->filter, s->hashes, kept, n);
	for (const BfLane *l = s->lanes; l < s->lanes + how->shape.n_lanes; l++)
		if (l->kind == BF_LANE_BYTES)
			BF_EACH_ROW(kept, n,
						s->text_bytes +=
						bf_valid(l->valid, (int32_t) i) ? bf_lane_view(l, i).len : 0);
	return bf_parts_write_hashed(s->parts, s->lanes, s->hashes, kept, n, err);
}

static BfStatus
add_best(BfSpooler *s, const BfLane *const *keys, const BfLane *order, const uint64_t *rows,
		 int32_t n, BfError *err)
{
	uint64_t best[BF_VALIDITY_WORDS];

	if (s->top.heap == NULL)
	{
		s->top = s->how->top;
		BF_NEW_RAW(s->arena, s->top.heap, s->top.limit, err);
	}
	memcpy(best, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	bf_top_narrow(&s->top, order, n, best);
	return bf_spooler_add(s, keys, best, n, err);
}

BfStatus
bf_spooler_visit(void *spooler, const uint64_t *rows, int32_t n, bool trial, BfError *err)
{
	BfSpooler *s = spooler;
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	const BfLane *order = NULL;

	if (s->how->top.limit > 0)
		BF_TRY(bf_program_compute(s->program, s->how->top_key, rows, &order, err));
	for (int32_t k = 0; k < s->how->n_keys; k++)
		BF_TRY(bf_program_compute(s->program, s->how->keys[k], rows, &keys[k], err));
	for (int32_t i = 0; i < s->how->shape.n_lanes; i++)
	{
		const BfLane *l = bf_lane_zeros();

		if (s->how->values[i] != BF_EXPR_NONE)
			BF_TRY(bf_program_compute(s->program, s->how->values[i], rows, &l, err));
		s->lanes[i] = *l;
	}
	if (trial)
		return BF_OK;
	return order != NULL ? add_best(s, keys, order, rows, n, err)
						 : bf_spooler_add(s, keys, rows, n, err);
}
