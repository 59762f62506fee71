/*
 * exec/compute/aggregate.c: see aggregate.h.
 *
 * Rows are counted once per group. A fold counts only those that it leaves out, so that it pays
 * nothing where there is no NULL and no condition.
 */
#include "exec/compute/aggregate.h"

#include <math.h>

#include "exec/compute/internal.h"
#include "kernels/kernels.h"

/* Of smaller floats not even the squares of 2^63 add up to infinity; of singles, the values. */
#define DOUBLE_TERM_MAX 1e100
#define SINGLE_TERM_MAX 1e19
/* So few groups take no more than the buffers of a batch do, whatever the limit says. */
#define BYTES_MIN ((size_t) 512 << 10)
#define GROUPS_MAX ((uint32_t) 1 << 30)
#define SHORTCUT_BYTES_MAX ((size_t) 16 << 20)

typedef struct Fold
{
	BfFoldKind kind;
	BfBuffer *results;				  /* BfFolded by group; empty for COUNT */
	BfBuffer *missed;				  /* int64_t by group, as far as any was */
	const BfLane *values;			  /* of the batch; NULL: none */
	uint64_t rows[BF_VALIDITY_WORDS]; /* that it takes of the batch */
} Fold;

struct BfAggregate
{
	BfAggregation what;
	BfArena *arena;	  /* owned by the maker's; of groups and buffers */
	BfGroups *groups; /* NULL: no row has come */
	BfBuffer *counts; /* int64_t by group */
	Fold *folds;
	uint32_t ids[BF_BATCH_ROWS]; /* the groups of the batch's rows */
};

#define COUNTS(buffer) ((int64_t *) (void *) (buffer)->data)
#define RESULTS(fold) ((BfFolded *) (void *) (fold)->results->data)

BfStatus
bf_aggregate_new(BfArena *a, const BfAggregation *what, BfAggregate **out, BfError *err)
{
	BfAggregate *g;

	BF_ASSERT(what->n_keys <= BF_GROUPS_KEYS_MAX);
	BF_NEW(a, g, 1, err);
	g->what = *what;
	g->what.bytes_max = what->bytes_max < BYTES_MIN ? BYTES_MIN : what->bytes_max;
	BF_NEW(a, g->folds, what->n_folds, err);
	BF_TRY(bf_arena_child(a, "groups", SIZE_MAX, &g->arena, err));
	bf_arena_dense(g->arena);
	*out = g;
	return BF_OK;
}

static BfStatus
begin(BfAggregate *g, BfError *err)
{
	size_t shortcut = g->what.bytes_max / 4;

	BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->counts, err));
	for (int32_t i = 0; i < g->what.n_folds; i++)
	{
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].results, err));
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &g->folds[i].missed, err));
	}
	return bf_groups_new(g->arena, g->what.n_keys,
						 shortcut < SHORTCUT_BYTES_MAX ? shortcut : SHORTCUT_BYTES_MAX, &g->groups,
						 err);
}

/* All that can end in BF_ERR_VALUE. */
static BfStatus
compute_fold(BfProgram *p, const BfFold *what, Fold *f, const uint64_t *rows, int32_t n,
			 BfError *err)
{
	double most = what->kind == BF_FOLD_SUM ? DOUBLE_TERM_MAX : SINGLE_TERM_MAX;
	bool too_large = false;
	const double *x;

	f->kind = what->kind;
	memcpy(f->rows, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	BF_TRY(bf_program_narrow(p, what->condition, f->rows, err));
	if (what->value == BF_EXPR_NONE)
		return BF_OK;
	BF_TRY(bf_program_compute(p, what->value, f->rows, &f->values, err));
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		f->rows[w] &= bf_lane_valid(f->values, w);
	if (f->values->kind != BF_LANE_FLOAT ||
		(f->kind != BF_FOLD_SUM && f->kind != BF_FOLD_SUM_SINGLE))
		return BF_OK;
	x = f->values->data.floats;
	BF_EACH_ROW(f->rows, n, too_large |= fabs(x[i]) > most && !isinf(x[i]));
	if (too_large)
		BF_FAIL(err, BF_ERR_VALUE, "a sum could be out of range");
	return BF_OK;
}

/* ---- folding ---- */

static BfStatus
count_rows(BfAggregate *g, BfBuffer *to, const uint64_t *rows, int32_t n, BfError *err)
{
	int64_t *counts;

	BF_TRY(bfi_compute_grow(to, bf_aggregate_groups(g) * sizeof *counts, err));
	counts = COUNTS(to);
	if (g->what.n_keys == 0)
		counts[0] += bf_validity_count(rows, n);
	else
		BF_EACH_ROW(rows, n, counts[g->ids[i]]++);
	return BF_OK;
}

/* What the first value folds into as itself. */
static BfFolded
neutral(const Fold *f)
{
	if (f->values->kind == BF_LANE_FLOAT)
		return (BfFolded){.f = f->kind == BF_FOLD_MIN	? NAN
							   : f->kind == BF_FOLD_MAX ? -INFINITY
														: -0.0};
	switch (f->kind)
	{
		case BF_FOLD_MIN: return (BfFolded){.i = INT64_MAX};
		case BF_FOLD_MAX: return (BfFolded){.i = INT64_MIN};
		case BF_FOLD_BIT_AND: return (BfFolded){.i = -1};
		default: return (BfFolded){.sum = 0};
	}
}

/* `step` folds x[i] into *r. */
#define FOLD(step)                      \
	BF_EACH_ROW(f->rows, n, {           \
		BfFolded *r = &results[ids[i]]; \
                                        \
		step;                           \
	})

static void
fold_ints(const Fold *f, const uint32_t *ids, int32_t n)
{
	const int64_t *x = f->values->data.ints;
	BfFolded *results = RESULTS(f);

	BF_ASSERT(f->values->kind == BF_LANE_INT && f->kind != BF_FOLD_SUM_SINGLE);
	switch (f->kind)
	{
		case BF_FOLD_SUM: FOLD(r->sum += x[i]); break;
		case BF_FOLD_MIN: FOLD(if (x[i] < r->i) r->i = x[i]); break;
		case BF_FOLD_MAX: FOLD(if (x[i] > r->i) r->i = x[i]); break;
		case BF_FOLD_BIT_AND: FOLD(r->i &= x[i]); break;
		case BF_FOLD_BIT_OR: FOLD(r->i |= x[i]); break;
		default: FOLD(r->i ^= x[i]); break;
	}
}

static void
fold_floats(const Fold *f, const uint32_t *ids, int32_t n)
{
	const double *x = f->values->data.floats;
	BfFolded *results = RESULTS(f);

	BF_ASSERT(f->kind <= BF_FOLD_MAX);
	switch (f->kind)
	{
		case BF_FOLD_SUM: FOLD(r->f += x[i]); break;
		case BF_FOLD_SUM_SINGLE: FOLD(r->f = (float) (r->f + x[i])); break;
		case BF_FOLD_MIN: FOLD(if (x[i] <= r->f || isnan(r->f)) r->f = x[i]); break;
		default: FOLD(if (x[i] >= r->f || isnan(x[i])) r->f = x[i]); break;
	}
}

/* Every integer of the batch into one group. false: no kernel does it. */
static bool
fold_by_kernel(const Fold *f, int32_t n)
{
	const BfLane *l = f->values;
	BfFolded *r = RESULTS(f);
	int64_t low;
	int64_t high;

	if (f->kind == BF_FOLD_SUM && l->low > INT64_MIN / BF_BATCH_ROWS &&
		l->high < INT64_MAX / BF_BATCH_ROWS)
	{
		r->sum += bf_kernels()->sum(l->data.ints, n);
		return true;
	}
	if (f->kind != BF_FOLD_MIN && f->kind != BF_FOLD_MAX)
		return false;
	bf_kernels()->bounds(l->data.ints, n, &low, &high);
	r->i = f->kind == BF_FOLD_MIN ? (low < r->i ? low : r->i) : (high > r->i ? high : r->i);
	return true;
}

static BfStatus
fold(BfAggregate *g, Fold *f, const uint64_t *rows, int32_t n, BfError *err)
{
	uint64_t missed[BF_VALIDITY_WORDS];
	size_t known = f->results->len / sizeof(BfFolded);

	if (memcmp(rows, f->rows, (size_t) bf_lane_words(n) * sizeof *rows) != 0)
	{
		for (int32_t w = 0; w < bf_lane_words(n); w++)
			missed[w] = rows[w] & ~f->rows[w];
		BF_TRY(count_rows(g, f->missed, missed, n, err));
	}
	if (f->kind == BF_FOLD_COUNT)
		return BF_OK;
	BF_TRY(bfi_compute_grow(f->results, bf_aggregate_groups(g) * sizeof(BfFolded), err));
	for (; known < bf_aggregate_groups(g); known++)
		RESULTS(f)[known] = neutral(f);
	if (f->values->kind == BF_LANE_FLOAT)
		fold_floats(f, g->ids, n);
	else if (g->what.n_keys > 0 || bf_validity_count(f->rows, n) < n || !fold_by_kernel(f, n))
		fold_ints(f, g->ids, n);
	return BF_OK;
}

BfStatus
bf_aggregate_add(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err)
{
	const BfAggregation *what = &g->what;
	const BfLane *keys[BF_GROUPS_KEYS_MAX];

	if (bf_bits_next(rows, n, 0) < 0)
		return BF_OK;
	for (int32_t k = 0; k < what->n_keys; k++)
		BF_TRY(bf_program_compute(what->program, what->keys[k], rows, &keys[k], err));
	for (int32_t i = 0; i < what->n_folds; i++)
		BF_TRY(compute_fold(what->program, &what->folds[i], &g->folds[i], rows, n, err));
	if (g->groups == NULL)
		BF_TRY(begin(g, err));
	if (what->n_keys > 0)
		BF_TRY(bf_groups_find(g->groups, keys, rows, n, g->ids, err));
	if (what->n_folds > 0)
		BF_TRY(count_rows(g, g->counts, rows, n, err));
	for (int32_t i = 0; i < what->n_folds; i++)
		BF_TRY(fold(g, &g->folds[i], rows, n, err));
	return BF_OK;
}

/* ---- results ---- */

bool
bf_aggregate_full(const BfAggregate *g)
{
	size_t bytes = bf_arena_bytes(g->arena);

	if (g->groups == NULL || g->what.n_keys == 0)
		return false;
	bytes += bf_groups_bytes(g->groups) + g->counts->len;
	for (int32_t i = 0; i < g->what.n_folds; i++)
		bytes += g->folds[i].results->len + g->folds[i].missed->len;
	return bytes >= g->what.bytes_max || bf_aggregate_groups(g) >= GROUPS_MAX;
}

void
bf_aggregate_clear(BfAggregate *g)
{
	bf_arena_reset(g->arena);
	g->groups = NULL;
}

uint32_t
bf_aggregate_groups(const BfAggregate *g)
{
	return g->groups == NULL ? 0 : g->what.n_keys == 0 ? 1 : bf_groups_count(g->groups);
}

BfCell
bf_aggregate_key(const BfAggregate *g, uint32_t group, int32_t key)
{
	BF_ASSERT(group < bf_aggregate_groups(g));
	return bf_groups_key(g->groups, group, key);
}

int64_t
bf_aggregate_result(const BfAggregate *g, uint32_t group, int32_t fold, BfFolded *out)
{
	const Fold *f = &g->folds[fold];
	int64_t missed = group < f->missed->len / sizeof missed ? COUNTS(f->missed)[group] : 0;

	BF_ASSERT(group < bf_aggregate_groups(g) && fold < g->what.n_folds);
	BF_ASSERT(missed <= COUNTS(g->counts)[group]);
	if (f->kind != BF_FOLD_COUNT)
		*out = RESULTS(f)[group];
	return COUNTS(g->counts)[group] - missed;
}
