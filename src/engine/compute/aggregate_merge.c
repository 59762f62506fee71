/*
 * engine/compute/aggregate_merge.c: groups leave an aggregate as states, and enter another; see
 * aggregate.h.
 */
#include "engine/compute/aggregate_internal.h"

#include "kernels/kernels.h"

static BfLane *
parts_of(const BfAggregate *g, const BfiFold *f)
{
	return g->lanes + bf_states_lanes(g->what.n_keys, (int32_t) (f - g->folds));
}

/* States of rows ------------------------------------------------------------------------------ */

static BfStatus
fold_of_rows(BfAggregate *g, BfiFold *f, const uint64_t *rows, int32_t n, BfError *err)
{
	BfLane *parts = parts_of(g, f);
	const bool all = memcmp(rows, f->rows, (size_t) bf_lane_words(n) * sizeof *rows) == 0;

	parts[BF_STATE_RESULT] = parts[BF_STATE_EXTRA] = parts[BF_STATE_MISSED] = *bf_lane_zeros();
	if (f->kind == BF_FOLD_PERCENTILE)
		parts[BF_STATE_RESULT].kind = f->floats ? BF_LANE_FLOAT : BF_LANE_INT;
	else if (f->kind != BF_FOLD_COUNT)
	{
		parts[BF_STATE_RESULT] = *f->values;
		if (!bfi_fold_keeps_nulls(f))
			parts[BF_STATE_RESULT].valid = all ? NULL : f->rows;
	}
	if (all)
		return BF_OK;
	if (f->missed_rows == NULL)
		BF_NEW_RAW(g->home, f->missed_rows, BF_BATCH_ROWS, err);
	for (int32_t i = 0; i < n; i++)
		f->missed_rows[i] = !bf_valid(f->rows, i);
	parts[BF_STATE_MISSED] = (BfLane){BF_LANE_INT, .data.ints = f->missed_rows, .high = 1};
	return BF_OK;
}

BfStatus
bf_aggregate_row_states(BfAggregate *g, const uint64_t *rows, int32_t n, BfStates *out,
						BfError *err)
{
	const BfLane *keys[BF_GROUPS_KEYS_MAX];

	BF_TRY(bfi_aggregate_compute(g, rows, n, keys, err));
	for (int32_t k = 0; k < g->what.n_keys; k++)
		g->lanes[k] = *keys[k];
	g->lanes[g->what.n_keys] = g->what.n_folds == 0 ? *bf_lane_zeros() : *bf_lane_ones();
	for (BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
		BF_TRY(fold_of_rows(g, f, rows, n, err));
	*out = (BfStates){.n_keys = g->what.n_keys, .n = n, .lanes = g->lanes};
	memcpy(out->rows, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	return BF_OK;
}

/* States of groups ---------------------------------------------------------------------------- */

static BfLane
lane_of_words(const BfBuffer *b, BfLaneKind kind, uint32_t first, int32_t n)
{
	BfLane l = {.kind = kind};

	if (b->len == 0)
		return *bf_lane_zeros();
	l.data.ints = BFI_COUNTS(b) + first;
	if (kind == BF_LANE_INT)
		bf_kernels()->bounds(l.data.ints, n, &l.low, &l.high);
	return l;
}

BfStatus
bf_aggregate_states(BfAggregate *g, uint32_t first, BfStates *out, BfError *err)
{
	uint32_t left;

	if (g->groups != NULL)
		BF_TRY(bf_groups_settle(g->groups, err));
	BF_ASSERT(first <= bf_aggregate_groups(g));
	left = bf_aggregate_groups(g) - first;
	*out = (BfStates){.n_keys = g->what.n_keys, .lanes = g->lanes};
	out->n = (int32_t) (left < BF_BATCH_ROWS ? left : BF_BATCH_ROWS);
	if (out->n == 0)
		return BF_OK;
	bf_bits_first(out->rows, out->n, BF_VALIDITY_WORDS);
	for (int32_t k = 0; k < g->what.n_keys; k++)
	{
		if (g->rooms[k].data == NULL)
			BF_TRY(bf_lane_room(g->home, bf_aggregation_kind(&g->what, k), &g->rooms[k], err));
		g->lanes[k] = bf_groups_lane(g->groups, k, first, out->n, &g->rooms[k]);
	}
	g->lanes[g->what.n_keys] = lane_of_words(g->counts, BF_LANE_INT, first, out->n);
	for (BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
	{
		BfLane *parts = parts_of(g, f);

		if (bfi_fold_keeps_nulls(f))
		{
			if (f->kind == BF_FOLD_PICK)
				parts[BF_STATE_RESULT] = bfi_aggregate_picked(f, first, out->n);
			else
				BF_TRY(bfi_aggregate_numerics(g, f, first, out->n, &parts[BF_STATE_RESULT], err));
			parts[BF_STATE_EXTRA] = parts[BF_STATE_MISSED] = *bf_lane_zeros();
			continue;
		}
		BF_TRY(bf_buffer_grow(f->missed, f->missed->len > 0 ? g->counts->len : 0, err));
		parts[BF_STATE_RESULT] =
			lane_of_words(f->results, f->floats ? BF_LANE_FLOAT : BF_LANE_INT, first, out->n);
		parts[BF_STATE_EXTRA] = lane_of_words(f->extras, BF_LANE_INT, first, out->n);
		parts[BF_STATE_MISSED] = lane_of_words(f->missed, BF_LANE_INT, first, out->n);
	}
	return bf_check_cancel(bf_arena_host(g->arena), err);
}

/* Merging ------------------------------------------------------------------------------------- */

static BfStatus
add_lane(BfAggregate *g, BfBuffer *to, const BfLane *from, const BfStates *s, BfError *err)
{
	const int64_t *x = from->data.ints;
	const uint32_t *ids = g->ids;
	int64_t *sums;

	if (from->low == 0 && from->high == 0)
		return BF_OK;
	BF_TRY(bf_buffer_grow(to, g->counts->len, err));
	sums = BFI_COUNTS(to);
	BF_EACH_ROW(s->rows, s->n, sums[ids[i]] += x[i]);
	return BF_OK;
}

static BfStatus
merge_fold(BfAggregate *g, int32_t fold, const BfStates *s, BfError *err)
{
	BfiFold *f = &g->folds[fold];

	f->values = bf_states_part(s, fold, BF_STATE_RESULT);
	for (int32_t w = 0; w < bf_lane_words(s->n); w++)
		f->rows[w] = s->rows[w] & bf_lane_valid(f->values, w);
	if (bfi_fold_spreads(f))
		BF_TRY(bfi_aggregate_fold_spread(g, f, s, s->n, err));
	else if (f->kind == BF_FOLD_NUMERIC)
		BF_TRY(bfi_aggregate_fold_numerics(g, f, s->n, err));
	else if (f->kind != BF_FOLD_COUNT && f->kind != BF_FOLD_VALUES &&
			 f->kind != BF_FOLD_PERCENTILE && f->kind != BF_FOLD_PICK)
	{
		BF_TRY(bfi_aggregate_fold(f, g->ids, s->n, err));
		BF_TRY(add_lane(g, f->extras, bf_states_part(s, fold, BF_STATE_EXTRA), s, err));
	}
	return add_lane(g, f->missed, bf_states_part(s, fold, BF_STATE_MISSED), s, err);
}

void
bf_aggregate_set_result(BfAggregate *g, uint32_t group, int32_t fold, int64_t bits)
{
	BFI_RESULTS(&g->folds[fold])[group].i = bits;
}

BfStatus
bf_aggregate_find(BfAggregate *g, const BfStates *s, const uint32_t **ids, BfError *err)
{
	const BfLane *keys[BF_GROUPS_KEYS_MAX];

	BF_ASSERT(s->n_keys == g->what.n_keys && s->n > 0);
	for (int32_t k = 0; k < s->n_keys; k++)
		keys[k] = &s->lanes[k];
	*ids = g->ids;
	return bfi_aggregate_find_groups(g, keys, s->rows, s->n, err);
}

BfStatus
bf_aggregate_add_states(BfAggregate *g, const BfStates *s, BfError *err)
{
	const uint32_t *ids;

	BF_TRY(bf_aggregate_find(g, s, &ids, err));
	for (int32_t i = 0; i < g->what.n_folds; i++)
		BF_TRY(merge_fold(g, i, s, err));
	BF_TRY(bfi_aggregate_pick(g, s->rows, s->n, err));
	return add_lane(g, g->counts, &s->lanes[s->n_keys], s, err);
}

BfStatus
bf_aggregate_merge(BfAggregate *g, BfAggregate *from, BfError *err)
{
	BfStates s;

	if (from->groups == NULL)
		return BF_OK;
	if (g->what.n_keys > 0 && g->groups == NULL)
		BF_TRY(bfi_aggregate_begin(g, err));
	BF_TRY(bf_groups_take_unsettled(g->groups, from->groups, g->ids, err));
	for (uint32_t first = 0;; first += (uint32_t) s.n)
	{
		BF_TRY(bf_aggregate_states(from, first, &s, err));
		if (s.n == 0)
			break;
		BF_TRY(bf_aggregate_add_states(g, &s, err));
	}
	bf_aggregate_clear(from);
	return BF_OK;
}
