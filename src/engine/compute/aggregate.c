/*
 * engine/compute/aggregate.c: see aggregate.h.
 *
 * Rows are counted once per group. A fold counts only those that it leaves out, so that it pays
 * nothing where there is no NULL and no condition.
 *
 * Neighbouring rows often belong to one group, and then each addition waits for the one before it.
 * So sums over the same rows share a loop, and wait together. A sum has 64 bits; how often it has
 * wrapped around is counted apart.
 */
#include "engine/compute/aggregate.h"

#include <math.h>

#include "engine/compute/aggregate_internal.h"
#include "kernels/kernels.h"
#include "engine/compute/float_sum.h"

/* So few groups take no more than the buffers of a batch do, whatever the limit says. */
#define BYTES_MIN ((size_t) 512 << 10)
#define GROUPS_MAX ((uint32_t) 1 << 30)
#define SHORTCUT_BYTES_MAX ((size_t) 16 << 20)
#define PARTITION_SHORTCUT_BYTES_MAX ((size_t) 128 << 10)

#define SUMS_AT_ONCE 5
#define FEW_GROUPS 64
#define COUNT_BITS 13
#define SMALL_TERM_MAX (INT64_MAX >> 2 * COUNT_BITS)

_Static_assert(BF_BATCH_ROWS < 1 << COUNT_BITS, "the rows of a batch can be counted");

BfLaneKind
bf_aggregation_kind(const BfAggregation *what, int32_t lane)
{
	const int32_t behind = lane - what->n_keys - 1;
	const BfFold *fold = behind < 0 ? NULL : &what->folds[behind / BF_STATE_PARTS];

	if (lane < what->n_keys)
		return bf_program_expr(what->program, what->keys[lane])->kind;
	if (fold == NULL || behind % BF_STATE_PARTS != BF_STATE_RESULT || fold->kind == BF_FOLD_COUNT ||
		fold->value == BF_EXPR_NONE)
		return BF_LANE_INT;
	return bf_program_expr(what->program, fold->value)->kind;
}

BfStatus
bf_aggregate_new(BfArena *a, const BfAggregation *what, BfAggregate **out, BfError *err)
{
	BfAggregate *g;

	BF_ASSERT(what->n_keys <= BF_GROUPS_KEYS_MAX);
	BF_NEW(a, g, 1, err);
	g->what = *what;
	g->what.bytes_max = what->bytes_max < BYTES_MIN ? BYTES_MIN : what->bytes_max;
	g->home = a;
	BF_NEW(a, g->folds, what->n_folds, err);
	BF_NEW(a, g->rooms, what->n_keys, err);
	BF_NEW(a, g->lanes, bf_states_lanes(what->n_keys, what->n_folds), err);
	for (int32_t i = 0; i < what->n_folds; i++)
	{
		const BfLaneKind kind = bf_aggregation_kind(what, bf_states_lanes(what->n_keys, i));

		g->folds[i].kind = what->folds[i].kind;
		g->folds[i].floats = kind == BF_LANE_FLOAT;
		g->folds[i].texts = kind == BF_LANE_BYTES;
	}
	BF_TRY(bf_arena_child(a, "groups", SIZE_MAX, &g->arena, err));
	bf_arena_dense(g->arena);
	*out = g;
	return BF_OK;
}

BfStatus
bfi_aggregate_begin(BfAggregate *g, BfError *err)
{
	size_t shortcut = g->what.of_partition ? PARTITION_SHORTCUT_BYTES_MAX : g->what.bytes_max / 4;

	BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->counts, err));
	BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->leaders, err));
	BF_TRY(bf_arena_child(g->arena, "picked texts", SIZE_MAX, &g->texts, err));
	bf_arena_dense(g->texts);
	for (int32_t i = 0; i < g->what.n_folds; i++)
	{
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].results, err));
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].extras, err));
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].missed, err));
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].seen, err));
	}
	return bf_groups_new(g->arena, g->what.n_keys,
						 shortcut < SHORTCUT_BYTES_MAX ? shortcut : SHORTCUT_BYTES_MAX, &g->groups,
						 err);
}

static BfStatus
compute_fold(BfProgram *p, const BfFold *what, BfiFold *f, const uint64_t *rows, int32_t n,
			 BfError *err)
{
	memcpy(f->rows, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	BF_TRY(bf_program_narrow(p, what->condition, f->rows, err));
	if (what->value == BF_EXPR_NONE)
		return BF_OK;
	BF_TRY(bf_program_compute(p, what->value, f->rows, &f->values, err));
	for (int32_t w = 0; !bfi_fold_keeps_nulls(f) && w < bf_lane_words(n); w++)
		f->rows[w] &= bf_lane_valid(f->values, w);
	return BF_OK;
}

/* ---- groups ---- */

static bool
sums_ints(const BfiFold *f)
{
	return f->kind == BF_FOLD_SUM && !f->floats;
}

/* What the first value folds into as itself. */
static BfiWord
neutral(const BfiFold *f)
{
	if (f->floats && f->kind <= BF_FOLD_MAX)
		return (BfiWord){.f = f->kind == BF_FOLD_MIN   ? NAN
							  : f->kind == BF_FOLD_MAX ? -INFINITY
													   : -0.0};
	switch (f->kind)
	{
		case BF_FOLD_MIN: return (BfiWord){INT64_MAX};
		case BF_FOLD_MAX: return (BfiWord){INT64_MIN};
		case BF_FOLD_BIT_AND: return (BfiWord){-1};
		default: return (BfiWord){0};
	}
}

/* Gives the groups from `known` on their first state. */
static BfStatus
begin_groups(BfAggregate *g, uint32_t known, BfError *err)
{
	const size_t now = bf_aggregate_groups(g);

	for (BfiFold *f = g->folds; now > known && f < g->folds + g->what.n_folds; f++)
	{
		const bool has_extras = sums_ints(f) || bfi_fold_spreads(f) || f->kind == BF_FOLD_PICK;
		const BfiWord first = neutral(f);

		BF_TRY(bf_buffer_grow(g->counts, now * sizeof(int64_t), err));
		if (f->kind == BF_FOLD_COUNT || f->kind == BF_FOLD_NUMERIC)
			continue;
		BF_TRY(
			bf_buffer_grow(f->results, now * (f->texts ? sizeof(BfView) : sizeof(BfiWord)), err));
		BF_TRY(bf_buffer_grow(f->extras, has_extras ? now * sizeof(int64_t) : 0, err));
		for (size_t group = known; first.i != 0 && group < now; group++)
			BFI_RESULTS(f)[group] = first;
	}
	return BF_OK;
}

/* Into g->ids. */
BfStatus
bfi_aggregate_find_groups(BfAggregate *g, const BfLane *const *keys, const uint64_t *rows,
						  int32_t n, BfError *err)
{
	const uint32_t known = bf_aggregate_groups(g);
	const bool in_order = g->what.n_folds > 0;

	if (g->groups == NULL)
		BF_TRY(bfi_aggregate_begin(g, err));
	if (g->what.n_keys > 0)
		BF_TRY((in_order ? bf_groups_find : bf_groups_add)(g->groups, keys, rows, n, g->ids, err));
	return begin_groups(g, known, err);
}

/* ---- folding ---- */

static inline void
add_to_sum(const BfiFold *f, BfiWord *sums, uint32_t group, int64_t x)
{
	int64_t sum;

	if (BF_UNLIKELY(__builtin_add_overflow(sums[group].i, x, &sum)))
		BFI_COUNTS(f->extras)[group] += sum < 0 ? 1 : -1;
	sums[group].i = sum;
}

/* `step` folds x[i] into *r. */
#define FOLD(step)                     \
	BF_EACH_ROW(f->rows, n, {          \
		BfiWord *r = &results[ids[i]]; \
                                       \
		step;                          \
	})

static void
fold_ints(const BfiFold *f, const uint32_t *ids, int32_t n)
{
	const int64_t *x = f->values->data.ints;
	BfiWord *results = BFI_RESULTS(f);

	BF_ASSERT(!f->floats && f->kind != BF_FOLD_SUM_SINGLE);
	switch (f->kind)
	{
		case BF_FOLD_SUM: BF_EACH_ROW(f->rows, n, add_to_sum(f, results, ids[i], x[i])); break;
		case BF_FOLD_MIN: FOLD(if (x[i] < r->i) r->i = x[i]); break;
		case BF_FOLD_MAX: FOLD(if (x[i] > r->i) r->i = x[i]); break;
		case BF_FOLD_BIT_AND: FOLD(r->i &= x[i]); break;
		case BF_FOLD_BIT_OR: FOLD(r->i |= x[i]); break;
		default: FOLD(r->i ^= x[i]); break;
	}
}

static BfStatus
fold_floats(const BfiFold *f, const uint32_t *ids, int32_t n, BfError *err)
{
	const double *x = f->values->data.floats;
	BfiWord *results = BFI_RESULTS(f);
	bool fits = true;

	BF_ASSERT(f->kind <= BF_FOLD_MAX);
	switch (f->kind)
	{
		case BF_FOLD_SUM: FOLD(fits &= bf_float_sum_add(&r->f, x[i], false)); break;
		case BF_FOLD_SUM_SINGLE: FOLD(fits &= bf_float_sum_add(&r->f, x[i], true)); break;
		case BF_FOLD_MIN: FOLD(if (x[i] <= r->f || isnan(r->f)) r->f = x[i]); break;
		default: FOLD(if (x[i] >= r->f || isnan(x[i])) r->f = x[i]); break;
	}
	return fits ? BF_OK : bf_float_overflow(err);
}

BfStatus
bfi_aggregate_fold(const BfiFold *f, const uint32_t *ids, int32_t n, BfError *err)
{
	if (f->floats)
		return fold_floats(f, ids, n, err);
	fold_ints(f, ids, n);
	return BF_OK;
}

/* A sum of floats into the only group. Returns false, and changes nothing, unless it is finite. */
static bool
sum_in_register(const BfiFold *f, int32_t n)
{
	const double *x = f->values->data.floats;
	double sum = BFI_RESULTS(f)->f;

	BF_EACH_ROW(f->rows, n, sum += x[i]);
	if (isfinite(sum))
		BFI_RESULTS(f)->f = sum;
	return isfinite(sum);
}

/* Where most rows count, the others are taken from the sum of all. */
static bf_i128
sum_of_rows(const BfLane *l, const uint64_t *rows, int32_t n)
{
	uint64_t others[BF_VALIDITY_WORDS];
	bf_i128 sum = 0;

	if (bf_validity_count(rows, n) <= n / 2)
	{
		BF_EACH_ROW(rows, n, sum += l->data.ints[i]);
		return sum;
	}
	if (l->low > INT64_MIN / BF_BATCH_ROWS && l->high < INT64_MAX / BF_BATCH_ROWS)
		sum = bf_kernels()->sum(l->data.ints, n);
	else
		sum = bf_kernels()->sum_exact(l->data.ints, n);
	bf_bits_first(others, n, BF_VALIDITY_WORDS);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		others[w] &= ~rows[w];
	BF_EACH_ROW(others, n, sum -= l->data.ints[i]);
	return sum;
}

/* Takes the least or greatest value of all rows. False: it is better than the result so far, but no
 * row that counts has it. */
static bool
take_extreme(const BfiFold *f, int32_t n)
{
	const int64_t *x = f->values->data.ints;
	BfiWord *r = BFI_RESULTS(f);
	uint64_t having[BF_VALIDITY_WORDS];
	uint64_t any = 0;
	int64_t low, high, extreme;

	bf_kernels()->bounds(x, n, &low, &high);
	extreme = f->kind == BF_FOLD_MIN ? low : high;
	if (f->kind == BF_FOLD_MIN ? extreme >= r->i : extreme <= r->i)
		return true;
	bf_kernels()->between64(x, n, extreme, extreme, having);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		any |= having[w] & f->rows[w];
	r->i = any != 0 ? extreme : r->i;
	return any != 0;
}

/* Values into the only group, without going through memory. false: it can't be done so. */
static bool
fold_in_registers(const BfiFold *f, int32_t n)
{
	BfiWord *r = BFI_RESULTS(f);
	bf_i128 sum;

	if (f->floats)
		return f->kind == BF_FOLD_SUM && sum_in_register(f, n);
	if (f->kind != BF_FOLD_SUM)
		return (f->kind == BF_FOLD_MIN || f->kind == BF_FOLD_MAX) && take_extreme(f, n);
	sum = r->i + sum_of_rows(f->values, f->rows, n);
	r->i = (int64_t) sum;
	BFI_COUNTS(f->extras)[0] += (int64_t) ((sum - r->i) >> 64);
	return true;
}

/* Can neither the sums of a batch overflow, nor the first with a count in its low bits? */
static bool
are_small(BfiFold *const *folds, int n_sums)
{
	for (int k = 0; k < n_sums; k++)
	{
		int64_t most = k == 0 ? SMALL_TERM_MAX : SMALL_TERM_MAX << COUNT_BITS;

		if (folds[k]->values->low < -most || folds[k]->values->high > most)
			return false;
	}
	return n_sums > 0;
}

/* Few groups and small values: the batch is summed up apart, with one addition for each sum and
 * none for the count. Even and odd rows have places of their own and don't wait for each other.
 * Rows that don't count go to a group behind the last. */
static inline __attribute__((always_inline)) void
add_to_few(uint32_t *ids, const uint64_t *rows, int32_t n, uint32_t n_groups, int64_t *counts,
		   BfiFold *const *folds, const int n_sums)
{
	int64_t sums[SUMS_AT_ONCE][2][FEW_GROUPS + 1];
	const int64_t *x[SUMS_AT_ONCE];
	int64_t i;

	BF_ASSERT(n_sums > 0);
#pragma GCC unroll 8
	for (int k = 0; k < n_sums; k++)
		x[k] = folds[k]->values->data.ints;
	memset(sums, 0, (size_t) n_sums * sizeof *sums);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t out = ~rows[w]; out != 0; out &= out - 1)
			ids[w * 64 + __builtin_ctzll(out)] = FEW_GROUPS;

#define ADD(row, side)                                                                      \
	_Pragma("GCC unroll 8") for (size_t k = 0, group = ids[row]; k != (size_t) n_sums; k++) \
		sums[k][side][group] += k == 0 ? x[k][row] * (1 << COUNT_BITS) + 1 : x[k][row]

	for (i = 0; i + 1 < n; i += 2)
	{
		ADD(i, 0);
		ADD(i + 1, 1);
	}
	if (i < n)
		ADD(i, 0);
	for (int k = 0; k < n_sums; k++)
		for (uint32_t group = 0; group < n_groups; group++)
		{
			int64_t sum = sums[k][0][group] + sums[k][1][group];

			counts[group] += k == 0 ? sum & ((1 << COUNT_BITS) - 1) : 0;
			add_to_sum(folds[k], BFI_RESULTS(folds[k]), group, k == 0 ? sum >> COUNT_BITS : sum);
		}
}

/* One copy for each number of sums. */
static inline __attribute__((always_inline)) void
count_and_add(BfAggregate *g, const uint64_t *rows, int32_t n, int64_t *counts,
			  BfiFold *const *folds, const int n_sums)
{
	const int64_t *x[SUMS_AT_ONCE];
	BfiWord *sums[SUMS_AT_ONCE];
	const uint32_t *ids = g->ids;

	if (are_small(folds, n_sums) && bf_aggregate_groups(g) <= FEW_GROUPS &&
		bf_validity_count(rows, n) > n / 2 + FEW_GROUPS)
	{
		add_to_few(g->ids, rows, n, bf_aggregate_groups(g), counts, folds, n_sums);
		return;
	}
#pragma GCC unroll 8
	for (int k = 0; k < n_sums; k++)
	{
		x[k] = folds[k]->values->data.ints;
		sums[k] = BFI_RESULTS(folds[k]);
	}
	BF_EACH_ROW(rows, n, {
		uint32_t group = ids[i];

		counts[group]++;
		_Pragma("GCC unroll 8") for (int k = 0; k < n_sums; k++)
			add_to_sum(folds[k], sums[k], group, x[k][i]);
	});
}

static void
count_rows(BfAggregate *g, const uint64_t *rows, int32_t n, int64_t *counts, BfiFold *const *sums,
		   int n_sums)
{
	BF_ASSERT(n_sums <= (g->what.n_keys == 0 ? 0 : SUMS_AT_ONCE));
	switch (g->what.n_keys == 0 ? -1 : n_sums)
	{
		case -1: counts[0] += bf_validity_count(rows, n); break;
		case 0: count_and_add(g, rows, n, counts, sums, 0); break;
		case 1: count_and_add(g, rows, n, counts, sums, 1); break;
		case 2: count_and_add(g, rows, n, counts, sums, 2); break;
		case 3: count_and_add(g, rows, n, counts, sums, 3); break;
		case 4: count_and_add(g, rows, n, counts, sums, 4); break;
		default: count_and_add(g, rows, n, counts, sums, SUMS_AT_ONCE); break;
	}
}

static BfStatus
fold_all(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err)
{
	bool grouped = g->what.n_keys > 0;
	BfiFold *sums[SUMS_AT_ONCE];
	int n_sums = 0;

	for (BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
	{
		bool all = memcmp(rows, f->rows, (size_t) bf_lane_words(n) * sizeof *rows) == 0;
		uint64_t missed[BF_VALIDITY_WORDS];

		if (bfi_fold_spreads(f))
			BF_TRY(bfi_aggregate_fold_spread(g, f, NULL, n, err));
		else if (f->kind == BF_FOLD_NUMERIC)
			BF_TRY(bfi_aggregate_fold_numerics(g, f, n, err));
		if (!all)
		{
			for (int32_t w = 0; w < bf_lane_words(n); w++)
				missed[w] = rows[w] & ~f->rows[w];
			BF_TRY(bf_buffer_grow(f->missed, g->counts->len, err));
			count_rows(g, missed, n, BFI_COUNTS(f->missed), NULL, 0);
		}
		if (bfi_fold_spreads(f) || bfi_fold_keeps_nulls(f))
			continue;
		if (!f->floats && grouped && all && sums_ints(f) && n_sums < SUMS_AT_ONCE)
			sums[n_sums++] = f;
		else if (f->kind != BF_FOLD_COUNT && (grouped || !fold_in_registers(f, n)))
			BF_TRY(bfi_aggregate_fold(f, g->ids, n, err));
	}
	BF_TRY(bfi_aggregate_pick(g, rows, n, err));
	if (g->what.n_folds > 0)
		count_rows(g, rows, n, BFI_COUNTS(g->counts), sums, n_sums);
	return BF_OK;
}

BfStatus
bfi_aggregate_compute(BfAggregate *g, const uint64_t *rows, int32_t n, const BfLane **keys,
					  BfError *err)
{
	const BfAggregation *what = &g->what;

	for (int32_t k = 0; k < what->n_keys; k++)
		BF_TRY(bf_program_compute(what->program, what->keys[k], rows, &keys[k], err));
	for (int32_t i = 0; i < what->n_folds; i++)
		if (what->folds[i].kind == BF_FOLD_PERCENTILE)
			memcpy(g->folds[i].rows, g->folds[what->folds[i].source].rows, sizeof g->folds->rows);
		else
			BF_TRY(compute_fold(what->program, &what->folds[i], &g->folds[i], rows, n, err));
	return BF_OK;
}

BfStatus
bf_aggregate_add(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err)
{
	const BfLane *keys[BF_GROUPS_KEYS_MAX];

	if (bf_bits_next(rows, n, 0) < 0)
		return BF_OK;
	BF_TRY(bfi_aggregate_compute(g, rows, n, keys, err));

	BF_TRY(bfi_aggregate_find_groups(g, keys, rows, n, err));
	return fold_all(g, rows, n, err);
}

BfStatus
bf_aggregate_add_runs(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err)
{
	const BfLane *keys[BF_GROUPS_KEYS_MAX];

	BF_ASSERT(g->what.n_keys > 0);
	BF_TRY(bfi_aggregate_compute(g, rows, n, keys, err));
	if (g->groups == NULL)
		BF_TRY(bfi_aggregate_begin(g, err));
	BF_TRY(bf_groups_of_runs(g->groups, keys, rows, n, g->what.n_folds > 0 ? g->ids : NULL, err));
	if (bf_aggregate_groups(g) == 0)
		return BF_OK;
	BF_TRY(begin_groups(g, 0, err));
	return fold_all(g, rows, n, err);
}

BfStatus
bf_aggregate_count_more(BfAggregate *g, int64_t rows, const int64_t *values, BfError *err)
{
	BF_ASSERT(g->what.n_keys == 0 && g->what.n_folds > 0 && rows >= 0);
	BF_TRY(bfi_aggregate_find_groups(g, NULL, NULL, 0, err));
	if (rows > INT64_MAX / 2 - BFI_COUNTS(g->counts)[0])
		BF_FAIL(err, BF_ERR_LIMIT, "there are more rows than can be counted");
	BFI_COUNTS(g->counts)[0] += rows;
	for (int32_t i = 0; i < g->what.n_folds; i++)
		if (g->what.folds[i].value != BF_EXPR_NONE)
		{
			BF_ASSERT(values[i] >= 0 && values[i] <= rows);
			BF_TRY(bf_buffer_grow(g->folds[i].missed, sizeof rows, err));
			BFI_COUNTS(g->folds[i].missed)[0] += rows - values[i];
		}
	return BF_OK;
}

/* ---- results ---- */

static size_t
bytes_of(const BfAggregate *g)
{
	size_t bytes = bf_arena_bytes(g->arena) + bf_groups_bytes(g->groups) + g->counts->len;

	bytes += bf_arena_used(g->texts) + g->leaders->len;
	for (int32_t i = 0; i < g->what.n_folds; i++)
		bytes += g->folds[i].results->len + g->folds[i].extras->len + g->folds[i].missed->len;
	return bytes;
}

bool
bf_aggregate_full(const BfAggregate *g)
{
	return g->groups != NULL && g->what.n_keys > 0 &&
		   (bytes_of(g) >= g->what.bytes_max || bf_aggregate_groups(g) >= GROUPS_MAX);
}

size_t
bf_aggregate_hashed_bytes(const BfAggregate *g)
{
	return g->groups != NULL && bf_groups_hashes(g->groups) ? bytes_of(g) : 0;
}

int32_t
bf_aggregate_repeats(const BfAggregate *g)
{
	return g->groups == NULL ? 0 : bf_groups_repeats(g->groups);
}

void
bf_aggregate_empty(BfAggregate *g)
{
	if (g->what.n_keys == 0)
		bf_aggregate_clear(g);
	if (g->groups == NULL)
		return;
	bf_groups_empty(g->groups);
	bf_arena_reset(g->texts);
	g->counts->len = 0;
	for (BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
		f->results->len = f->extras->len = f->missed->len = f->seen->len = 0;
}

void
bf_aggregate_clear(BfAggregate *g)
{
	bf_arena_rewind(g->arena, (BfArenaMark){0});
	g->groups = NULL;
}

uint32_t
bf_aggregate_groups(const BfAggregate *g)
{
	return g->groups == NULL ? 0 : g->what.n_keys == 0 ? 1 : bf_groups_count(g->groups);
}
