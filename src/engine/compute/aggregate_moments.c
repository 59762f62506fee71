/*
 * engine/compute/aggregate_moments.c: the accumulators of variances, and of sums of numerics; see
 * aggregate.h.
 */
#include "engine/compute/aggregate_internal.h"
#include "engine/compute/float_sum.h"
#include "engine/compute/numeric_held.h"

#define PAIRED_FOLDS 3

/* Spreads ------------------------------------------------------------------------------------- */

static inline BfVarianceState
spread_of_group(const BfiFold *f, uint32_t group, double n)
{
	return (BfVarianceState){n, BFI_RESULTS(f)[group].f,
							 ((const double *) (void *) f->extras->data)[group]};
}

static inline void
store_spread(const BfiFold *f, uint32_t group, BfVarianceState s)
{
	BFI_RESULTS(f)[group].f = s.sum;
	((double *) (void *) f->extras->data)[group] = s.deviations;
}

static inline BfVarianceState
spread_of_row(const BfAggregate *g, const BfiFold *f, const BfStates *states, int64_t row)
{
	BfFolded r;
	int64_t n;

	if (states == NULL)
		return (BfVarianceState){1, f->values->data.floats[row], 0};
	n = bf_states_result(states, (int32_t) row, (int32_t) (f - g->folds), &r);
	return (BfVarianceState){(double) n, r.f, r.deviations};
}

static inline bool
add_pair(const BfAggregate *g, const BfiFold *f, const BfStates *states, int64_t row, double before)
{
	const uint32_t group = g->ids[row];
	BfVarianceState own[PAIRED_FOLDS];
	BfVarianceState more[PAIRED_FOLDS];
	double gaps[2];
	double scale;
	bool fits = true;

	for (int k = 0; k < PAIRED_FOLDS; k++)
	{
		own[k] = spread_of_group(f + k, group, before);
		more[k] = spread_of_row(g, f + k, states, row);
	}
	gaps[0] = bf_variance_mean_gap(own[0], more[0]);
	gaps[1] = bf_variance_mean_gap(own[1], more[1]);
	scale = 1.0 / ((before + more->n) * before * more->n);
	for (int k = 0; k < 2; k++)
		fits &= bf_variance_add(&own[k], more[k], gaps[k] * gaps[k] * scale);
	own[2].deviations = before > 0
							? own[2].deviations + (more[2].deviations + gaps[0] * gaps[1] * scale)
							: more[2].deviations;
	if (isnan(own[0].deviations) || isnan(own[1].deviations))
		own[2].deviations = NAN;
	for (int k = 0; k < PAIRED_FOLDS; k++)
		store_spread(f + k, group, own[k]);
	return fits;
}

/* The sums and deviations of three paired accumulators, and the values of a batch. */
typedef struct Pairs
{
	const double *values[2];
	BfiWord *sums[2];
	double *deviations[PAIRED_FOLDS];
} Pairs;

static Pairs
pairs_of(const BfiFold *f)
{
	Pairs p = {{f[0].values->data.floats, f[1].values->data.floats},
			   .sums = {BFI_RESULTS(f), BFI_RESULTS(f + 1)}};

	for (int k = 0; k < PAIRED_FOLDS; k++)
		p.deviations[k] = (double *) (void *) f[k].extras->data;
	return p;
}

/* The steps of add_pair for one row. Returns false, and changes nothing, if the group is empty or a
 * result is not finite. */
static inline bool
add_finite_pair(const Pairs *p, uint32_t group, int32_t row, double before)
{
	const double n = before + 1;
	const double scale = 1.0 / (n * before);
	const double sum_x = p->sums[0][group].f + p->values[0][row];
	const double sum_y = p->sums[1][group].f + p->values[1][row];
	const double gap_x = bf_float_multiply_add(p->values[0][row], n, -sum_x);
	const double gap_y = bf_float_multiply_add(p->values[1][row], n, -sum_y);
	const double of_x = bf_float_multiply_add(gap_x * gap_x, scale, p->deviations[0][group]);
	const double of_y = bf_float_multiply_add(gap_y * gap_y, scale, p->deviations[1][group]);

	if (!isfinite(of_x + of_y))
		return false;
	p->sums[0][group].f = sum_x;
	p->sums[1][group].f = sum_y;
	p->deviations[0][group] = of_x;
	p->deviations[1][group] = of_y;
	p->deviations[2][group] = bf_float_multiply_add(gap_x * gap_y, scale, p->deviations[2][group]);
	return true;
}

static bool
add_paired_rows(const BfAggregate *g, const BfiFold *f, int32_t n)
{
	const int64_t *counts = BFI_COUNTS(g->counts);
	int64_t *missed = BFI_COUNTS(f->missed);
	const Pairs pairs = pairs_of(f);
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_bits_list(f->rows, n, list);
	bool fits = true;

	for (int32_t i = 0; i < n_listed; i++)
	{
		const uint32_t group = g->ids[list[i]];
		const double before = (double) (counts[group] - missed[group]--);

		if (BF_UNLIKELY(!add_finite_pair(&pairs, group, list[i], before)))
			fits &= add_pair(g, f, NULL, list[i], before);
	}
	for (int32_t i = 0; i < n_listed; i++)
		missed[g->ids[list[i]]]++;
	return fits;
}

static inline bool
add_single(const BfiFold *f, uint32_t group, double before, BfVarianceState more)
{
	BfVarianceState own = spread_of_group(f, group, before);
	const bool fits = bf_variance_merge(&own, more);

	store_spread(f, group, own);
	return fits;
}

/* The step of add_single for one row. The result is not finite if the group was empty. */
static inline BfVarianceState
with_value(BfVarianceState s, double x)
{
	const double gap = bf_float_multiply_add(x, s.n + 1, -(s.sum + x));

	return (BfVarianceState){s.n + 1, s.sum + x, s.deviations + gap * gap / ((s.n + 1) * s.n)};
}

/* The only group stays in registers. Returns false, and changes nothing, unless all is finite. */
static bool
add_to_only_group(const BfAggregate *g, const BfiFold *f, int32_t n)
{
	const double *x = f->values->data.floats;
	BfVarianceState s =
		spread_of_group(f, 0, (double) (*BFI_COUNTS(g->counts) - *BFI_COUNTS(f->missed)));

	BF_EACH_ROW(f->rows, n, s = with_value(s, x[i]));
	if (!isfinite(s.sum + s.deviations))
		return false;
	store_spread(f, 0, s);
	return true;
}

static bool
add_single_rows(const BfAggregate *g, const BfiFold *f, int32_t n)
{
	const int64_t *counts = BFI_COUNTS(g->counts);
	int64_t *missed = BFI_COUNTS(f->missed);
	BfiWord *sums = BFI_RESULTS(f);
	double *deviations = (double *) (void *) f->extras->data;
	const double *x = f->values->data.floats;
	const uint32_t *ids = g->ids;
	uint16_t list[BF_BATCH_ROWS];
	int32_t n_listed;
	bool fits = true;

	if (g->what.n_keys == 0 && add_to_only_group(g, f, n))
		return true;
	n_listed = bf_bits_list(f->rows, n, list);
	for (int32_t i = 0; i < n_listed; i++)
	{
		const uint32_t group = ids[list[i]];
		const double before = (double) (counts[group] - missed[group]--);
		const BfVarianceState s =
			with_value((BfVarianceState){before, sums[group].f, deviations[group]}, x[list[i]]);

		if (BF_UNLIKELY(!isfinite(s.sum + s.deviations)))
		{
			fits &= add_single(f, group, before, (BfVarianceState){1, x[list[i]], 0});
			continue;
		}
		sums[group].f = s.sum;
		deviations[group] = s.deviations;
	}
	for (int32_t i = 0; i < n_listed; i++)
		missed[ids[list[i]]]++;
	return fits;
}

/* A group has `counts - missed` values. `counts` lacks this batch, so each value lowers `missed`,
 * which is restored at the end. The first of three paired accumulators does the work of all. */
BfStatus
bfi_aggregate_fold_spread(BfAggregate *g, BfiFold *f, const BfStates *states, int32_t n,
						  BfError *err)
{
	const int64_t *counts = BFI_COUNTS(g->counts);
	int64_t taken[BF_BATCH_ROWS];
	int64_t *missed;
	bool fits = true;

	if ((g->what.folds[f - g->folds].flags & BF_FOLD_FOLLOWS) != 0)
		return BF_OK;
	BF_TRY(bf_buffer_grow(f->missed, g->counts->len, err));
	if (states == NULL)
		return (f->kind == BF_FOLD_PAIRED ? add_paired_rows : add_single_rows)(g, f, n)
				   ? BF_OK
				   : bf_float_overflow(err);
	missed = BFI_COUNTS(f->missed);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t left = f->rows[w]; left != 0; left &= left - 1)
		{
			const int32_t i = w * 64 + __builtin_ctzll(left);
			const uint32_t group = g->ids[i];
			const double before = (double) (counts[group] - missed[group]);
			const BfVarianceState more = spread_of_row(g, f, states, i);

			if (more.n > 0)
				fits &= f->kind == BF_FOLD_PAIRED ? add_pair(g, f, states, i, before)
												  : add_single(f, group, before, more);
			missed[group] -= taken[i] = (int64_t) more.n;
		}
	BF_EACH_ROW(f->rows, n, missed[g->ids[i]] += taken[i]);
	return fits ? BF_OK : bf_float_overflow(err);
}

/* Numerics ------------------------------------------------------------------------------------ */

static BfStatus
compare_numerics(const BfCollation *c, BfView a, BfView b, int *order, BfError *err)
{
	(void) c;
	(void) err;
	*order = bf_numeric_compare(a, b);
	return BF_OK;
}

const BfCollation bf_numeric_order = {compare_numerics, false, NULL};

static BfStatus
grow_sums(const BfAggregate *g, const BfiFold *f, BfNumericSum **out, BfError *err)
{
	BF_TRY(bf_buffer_grow(f->results, g->counts->len / sizeof(int64_t) * sizeof **out, err));
	*out = (BfNumericSum *) (void *) f->results->data;
	return BF_OK;
}

static inline bool
add_short(BfNumericSum *sum, const BfLane *x, int32_t row)
{
	const BfiHeld held = bfi_held_at(x, row);
	BfiSmall term;

	if (held.scale != 0)
		return bfi_numeric_sum_add_short(sum, bfi_held_decimal(held));
	return bfi_small_decode(bf_lane_view(x, row), &term) &&
		   bfi_numeric_sum_add_short(sum, (BfDecimal){term.value, term.scale});
}

/* The groups get room for their sums only when a value comes. */
BfStatus
bfi_aggregate_fold_numerics(BfAggregate *g, BfiFold *f, int32_t n, BfError *err)
{
	const BfLane x = *f->values;
	BfNumericSum *sums;

	if (bf_lane_is_absent(&x))
		return BF_OK;
	BF_TRY(grow_sums(g, f, &sums, err));
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t left = f->rows[w] & bf_lane_valid(&x, w); left != 0; left &= left - 1)
		{
			const int32_t i = w * 64 + __builtin_ctzll(left);
			BfNumericSum *sum = &sums[g->ids[i]];

			if (BF_UNLIKELY(!add_short(sum, &x, i)))
				BF_TRY(bf_numeric_sum_add(g->texts, sum, bf_lane_view(&x, i), err));
		}
	return BF_OK;
}

BfStatus
bfi_aggregate_numerics(BfAggregate *g, BfiFold *f, uint32_t first, int32_t n, BfLane *out,
					   BfError *err)
{
	BfNumericSum *sums;
	BfView *views;
	uint8_t *room;

	*out = bf_lane_nulls(BF_LANE_BYTES);
	if (f->results->len == 0)
		return BF_OK;
	BF_TRY(grow_sums(g, f, &sums, err));
	if (f->shown == NULL)
		BF_TRY(bf_arena_child(g->home, "sums", SIZE_MAX, &f->shown, err));
	bf_arena_reset(f->shown);
	BF_NEW(f->shown, views, n, err);
	BF_NEW_RAW(f->shown, room, n * BF_NUMERIC_BYTES, err);
	for (int32_t i = 0; i < n; i++, room += BF_NUMERIC_BYTES)
	{
		const BfNumericSum *sum = &sums[first + (uint32_t) i];

		bf_validity_set(f->rows, i, sum->any);
		if (sum->any)
			BF_TRY(bf_numeric_sum_result(f->shown, sum, room, &views[i], err));
	}
	if (bf_bits_next(f->rows, n, 0) >= 0)
		*out = (BfLane){BF_LANE_BYTES, f->rows, .data.views = views};
	return BF_OK;
}
