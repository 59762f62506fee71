/*
 * engine/group/percentile.c: see percentile.h.
 *
 * Values become unsigned ranks, in the order of the fold. The arithmetic of positions and of the
 * interpolation is the server's, step by step.
 */
#include "engine/group/percentile.h"

#include <math.h>

#include "engine/compute/float_sum.h"

#define BUCKETS_MIN 4
#define BUCKETS_MAX 4096
/* Among so many ranks, a sample first narrows the search. */
#define SAMPLED_RANKS_MIN 2048
/* So many percentiles share their passes over the rows, if there are at most so many groups. */
#define AIMS_MAX 8
#define SHARING_GROUPS_MAX 256
#define SIGN (UINT64_C(1) << 63)

/* The search for one percentile in one group. */
typedef struct Target
{
	uint64_t low; /* the candidates' ranks lie between */
	uint64_t high;
	int64_t n;		/* candidates */
	int64_t wanted; /* among them, from 0 */
	double between; /* how far the result lies towards the next value */
	uint64_t above; /* the least rank beyond `high` */
	size_t filled;	/* where the next candidate goes */
	int shift;		/* of a rank's distance from `low`, to its bucket */
} Target;

typedef enum Pass
{
	PASS_BOUNDS,
	PASS_HISTOGRAM,
	PASS_COLLECT
} Pass;

typedef struct Search
{
	const BfHost *host;
	const BfFold *folds;
	const BfFold *fold;		/* the first of the aims; the others have its source and direction */
	int32_t aims[AIMS_MAX]; /* numbers of folds */
	uint32_t n_aims;
	int32_t n_keys;
	bool floats; /* the values are */
	bool float_result;
	BfAggregate *table;
	BfPartsReader *reader;
	Target *targets; /* by group, and then by aim */
	size_t n_targets;
	uint32_t n_groups;
	uint64_t *words; /* buckets by target, or candidates */
	size_t n_buckets;
	bool has_all; /* the candidates are all values, and serve other fractions too */
} Search;

/* Ranks --------------------------------------------------------------------------------------- */

static inline uint64_t
rank_of(const Search *s, const BfLane *l, int64_t row)
{
	uint64_t bits;

	memcpy(&bits, l->data.ints + row, sizeof bits);
	if (s->floats && isnan(l->data.floats[row]))
		bits = ~SIGN;
	bits = s->floats && (bits & SIGN) != 0 ? ~bits : bits ^ SIGN;
	return (s->fold->flags & BF_FOLD_DESCENDING) != 0 ? ~bits : bits;
}

static BfCell
value_of(const Search *s, uint64_t rank)
{
	rank = (s->fold->flags & BF_FOLD_DESCENDING) != 0 ? ~rank : rank;
	if (s->float_result && !s->floats)
		return (BfCell){.v.f = (double) (int64_t) (rank ^ SIGN)};
	return (BfCell){.v.i = (int64_t) (s->floats && (rank & SIGN) == 0 ? ~rank : rank ^ SIGN)};
}

/* Moves the k-th least of n ranks to its place, with no greater one before it and no lesser one
 * behind it. Pivots come from a generator, so that no order of the rows is slow. */
static BfStatus
select_kth(const Search *s, uint64_t *x, size_t n, size_t k, BfError *err)
{
	uint64_t state = n;

	while (n > 1)
	{
		uint64_t pivot;
		size_t less = 0;
		size_t end;

		state = state * UINT64_C(6364136223846793005) + 1;
		pivot = x[(size_t) ((bf_u128) state * n >> 64)];
		for (size_t i = 0; i < n; i++)
		{
			const uint64_t rank = x[i];

			x[i] = x[less];
			x[less] = rank;
			less += rank < pivot;
		}
		if (n > BF_BATCH_ROWS)
			BF_TRY(bf_check_cancel(s->host, err));
		end = less;
		for (size_t i = less; k >= less && i < n; i++)
		{
			const uint64_t rank = x[i];

			x[i] = x[end];
			x[end] = rank;
			end += rank == pivot;
		}
		if (k >= less && k < end)
			break;
		n = k < less ? less : n - end;
		x += k < less ? 0 : end;
		k -= k < less ? 0 : end;
	}
	return BF_OK;
}

static size_t
cube_root(size_t n)
{
	size_t root = 1;

	while ((root + 1) * (root + 1) * (root + 1) <= n)
		root++;
	return root;
}

/* Moves to the front a few ranks that have the k-th least and the one after it, and makes *n and *k
 * refer to those. Two ranks of a sample bound them, as in the method of Floyd and Rivest. If that
 * misses, *n and *k stay. */
static BfStatus
gather_near(const Search *s, uint64_t *x, size_t *n, size_t *k, BfError *err)
{
	const size_t root = cube_root(*n);
	const size_t n_sampled = root * root;
	const size_t at = (size_t) ((double) *k / (double) *n * (double) n_sampled);
	uint64_t low = 0;
	uint64_t high = UINT64_MAX;
	size_t less = 0;
	size_t near = 0;

	for (size_t i = 0; i < n_sampled; i++)
	{
		const uint64_t rank = x[i * (*n / n_sampled)];

		x[i * (*n / n_sampled)] = x[i];
		x[i] = rank;
	}
	if (at >= 2 * root)
	{
		BF_TRY(select_kth(s, x, n_sampled, at - 2 * root, err));
		low = x[at - 2 * root];
	}
	if (at + 2 * root < n_sampled)
	{
		BF_TRY(select_kth(s, x, n_sampled, at + 2 * root, err));
		high = x[at + 2 * root];
	}
	for (size_t i = 0; i < *n; i++)
	{
		const uint64_t rank = x[i];

		less += rank < low;
		if (rank - low > high - low)
			continue;
		x[i] = x[near];
		x[near++] = rank;
	}
	if (less <= *k && (*k + 1 < less + near || less + near == *n))
	{
		*n = near;
		*k -= less;
	}
	return BF_OK;
}

/* Passes -------------------------------------------------------------------------------------- */

static inline void
see_rank(const Search *s, Pass pass, size_t target, uint64_t rank)
{
	Target *t = &s->targets[target];

	if (pass == PASS_BOUNDS)
	{
		t->low = rank < t->low ? rank : t->low;
		t->high = rank > t->high ? rank : t->high;
	}
	else if (rank - t->low > t->high - t->low)
	{
		const uint64_t beyond = rank | -(uint64_t) (rank < t->low);

		t->above = beyond < t->above && pass == PASS_COLLECT ? beyond : t->above;
	}
	else if (pass == PASS_HISTOGRAM)
		s->words[target * s->n_buckets + ((rank - t->low) >> t->shift)]++;
	else if (t->low < t->high)
		s->words[t->filled++] = rank;
}

/* The bounds of a group are found for its first aim alone. */
static void
see_batch(Search s, Pass pass, const uint32_t *ids, const BfLane *l, const BfStates *batch)
{
	const size_t n_aims = s.n_aims;
	uint64_t ranks[BF_BATCH_ROWS] = {0};

	BF_EACH_ROW(batch->rows, batch->n, ranks[i] = rank_of(&s, l, i));
	if (pass == PASS_BOUNDS)
		BF_EACH_ROW(batch->rows, batch->n, see_rank(&s, PASS_BOUNDS, ids[i] * n_aims, ranks[i]));
	for (size_t aim = 0; pass != PASS_BOUNDS && aim < n_aims; aim++)
		BF_EACH_ROW(batch->rows, batch->n, see_rank(&s, pass, ids[i] * n_aims + aim, ranks[i]));
}

/* The search is a copy, which no store can change. */
static void
collect_all(Search s, const uint32_t *ids, const BfLane *l, const BfStates *batch)
{
	const BfFold fold = *s.fold;
	const BfLane lane = *l;

	s.fold = &fold;
	BF_EACH_ROW(batch->rows, batch->n, s.words[s.targets[ids[i]].filled++] = rank_of(&s, &lane, i));
}

static BfStatus
run_pass(const Search *s, Pass pass, BfError *err)
{
	BfStates batch = {.n_keys = s->n_keys};

	bf_parts_rewind(s->reader);
	for (;;)
	{
		const uint32_t *ids;
		const BfLane *l;

		BF_TRY(bf_parts_read(s->reader, &batch.lanes, &batch.n, err));
		if (batch.n == 0)
			return BF_OK;
		l = bf_states_part(&batch, s->fold->source, BF_STATE_RESULT);
		bf_bits_first(batch.rows, batch.n, BF_VALIDITY_WORDS);
		for (int32_t w = 0; w < bf_lane_words(batch.n); w++)
			batch.rows[w] &= bf_lane_valid(l, w);
		BF_TRY(bf_aggregate_find(s->table, &batch, &ids, err));
		if (s->has_all)
			collect_all(*s, ids, l, &batch);
		else
			see_batch(*s, pass, ids, l, &batch);
	}
}

/* Assigns their places to the candidates that must be kept, and returns their number. */
static size_t
place_candidates(const Search *s)
{
	size_t n = 0;

	for (Target *t = s->targets; t < s->targets + s->n_targets; t++)
	{
		t->filled = n;
		n += t->low < t->high ? (size_t) t->n : 0;
	}
	return n;
}

static void
enter_bucket(Target *t, const uint64_t *counts)
{
	const uint64_t last = (UINT64_C(1) << t->shift) - 1;

	for (; (uint64_t) t->wanted >= *counts; counts++)
	{
		t->wanted -= (int64_t) *counts;
		t->low += last + 1;
	}
	t->n = (int64_t) *counts;
	t->high = t->high - t->low < last ? t->high : t->low + last;
}

static BfStatus
narrow(BfArena *a, Search *s, size_t words_max, BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);
	Target *const end = s->targets + s->n_targets;

	for (s->n_buckets = BUCKETS_MAX;
		 s->n_buckets > BUCKETS_MIN && s->n_buckets * s->n_targets > words_max;)
		s->n_buckets /= 2;
	BF_NEW_RAW(a, s->words, s->n_buckets * s->n_targets, err);
	for (Target *t = s->targets; t < end; t++)
		t->low = ~(t->high = 0);
	BF_TRY(run_pass(s, PASS_BOUNDS, err));
	for (size_t i = 0; i < s->n_targets; i++)
	{
		s->targets[i].low = s->targets[i - i % s->n_aims].low;
		s->targets[i].high = s->targets[i - i % s->n_aims].high;
	}
	while (place_candidates(s) > words_max)
	{
		memset(s->words, 0, s->n_buckets * s->n_targets * sizeof *s->words);
		for (Target *t = s->targets; t < end; t++)
			for (t->shift = 0; (t->high - t->low) >> t->shift >= s->n_buckets;)
				t->shift++;
		BF_TRY(run_pass(s, PASS_HISTOGRAM, err));
		for (Target *t = s->targets; t < end; t++)
			if (t->n > 0)
				enter_bucket(t, s->words + (size_t) (t - s->targets) * s->n_buckets);
	}
	bf_arena_rewind(a, mark);
	return BF_OK;
}

/* Results ------------------------------------------------------------------------------------- */

static Target
first_target(const BfFold *fold, int64_t n)
{
	Target t = {.high = UINT64_MAX, .n = n, .above = UINT64_MAX};

	if (n > 0 && (fold->flags & BF_FOLD_CONTINUOUS) != 0)
	{
		t.wanted = (int64_t) floor(fold->fraction * (double) (n - 1));
		if (t.wanted != (int64_t) ceil(fold->fraction * (double) (n - 1)))
			t.between = bf_float_multiply_add(fold->fraction, (double) (n - 1), -(double) t.wanted);
	}
	else if (n > 0 && fold->fraction > 0)
		t.wanted = (int64_t) ceil(fold->fraction * (double) n) - 1;
	return t;
}

static BfStatus
find_targets(BfArena *a, Search *s, BfError *err)
{
	BfStates groups;

	s->n_targets = (size_t) s->n_groups * s->n_aims;
	BF_NEW_RAW(a, s->targets, s->n_targets, err);
	for (uint32_t first = 0; first < s->n_groups; first += BF_BATCH_ROWS)
	{
		BfFolded unused;

		BF_TRY(bf_aggregate_states(s->table, first, &groups, err));
		for (int32_t i = 0; i < groups.n; i++)
			for (uint32_t aim = 0; aim < s->n_aims; aim++)
				s->targets[(first + (uint32_t) i) * s->n_aims + aim] = first_target(
					&s->folds[s->aims[aim]], bf_states_result(&groups, i, s->aims[aim], &unused));
	}
	return BF_OK;
}

static BfStatus
finish_target(const Search *s, size_t target, BfError *err)
{
	const Target *t = &s->targets[target];
	uint64_t found = t->low;
	uint64_t next = t->wanted + 1 < t->n ? t->high : t->above;
	BfCell result;

	if (t->low < t->high)
	{
		uint64_t *x = s->words + (t->filled - (size_t) t->n);
		size_t n = (size_t) t->n;
		size_t k = (size_t) t->wanted;

		if (n >= SAMPLED_RANKS_MIN)
			BF_TRY(gather_near(s, x, &n, &k, err));
		BF_TRY(select_kth(s, x, n, k, err));
		found = x[k];
		for (size_t i = k + 1; t->between > 0 && i < n; i++)
			next = x[i] < next ? x[i] : next;
	}
	result = value_of(s, found);
	if (t->between > 0)
		result.v.f =
			bf_float_multiply_add(t->between, value_of(s, next).v.f - result.v.f, result.v.f);
	bf_aggregate_set_result(s->table, (uint32_t) (target / s->n_aims), s->aims[target % s->n_aims],
							result.v.i);
	return BF_OK;
}

static bool
have_same_ranks(const BfFold *a, const BfFold *b)
{
	return a->source == b->source && ((a->flags ^ b->flags) & BF_FOLD_DESCENDING) == 0;
}

/* Takes the like percentiles that follow the first. */
static void
add_aims(Search *s, int32_t n_folds)
{
	for (int32_t i = s->aims[0] + 1; i < n_folds && s->n_aims < AIMS_MAX; i++)
	{
		if (s->folds[i].kind != BF_FOLD_PERCENTILE || s->folds[i].flags != s->fold->flags ||
			!have_same_ranks(&s->folds[i], s->fold))
			return;
		s->aims[s->n_aims++] = i;
	}
}

static BfStatus
find_candidates(BfArena *a, Search *s, const BfAggregation *what, BfError *err)
{
	const size_t words_max = what->bytes_max / sizeof(uint64_t) + BF_BATCH_ROWS;

	BF_TRY(find_targets(a, s, err));
	s->has_all = place_candidates(s) <= words_max;
	if (!s->has_all && s->n_groups <= SHARING_GROUPS_MAX)
	{
		add_aims(s, what->n_folds);
		BF_TRY(find_targets(a, s, err));
	}
	if (!s->has_all)
		BF_TRY(narrow(a, s, words_max, err));
	BF_NEW_RAW(a, s->words, place_candidates(s), err);
	return run_pass(s, PASS_COLLECT, err);
}

static void
aim_again(const Search *s)
{
	for (Target *t = s->targets; t < s->targets + s->n_targets; t++)
	{
		const size_t filled = t->filled;

		*t = first_target(s->fold, t->n);
		t->filled = filled;
	}
}

static bool
has_floats(const BfAggregation *what, int32_t fold)
{
	return bf_aggregation_kind(what, bf_states_lanes(what->n_keys, fold)) == BF_LANE_FLOAT;
}

BfStatus
bf_percentiles_select(BfArena *a, const BfAggregation *what, BfAggregate *table,
					  BfPartsReader *reader, BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);
	Search s = {.host = bf_arena_host(a),
				.folds = what->folds,
				.n_keys = what->n_keys,
				.table = table,
				.reader = reader,
				.n_groups = bf_aggregate_groups(table)};

	for (int32_t i = 0; i < what->n_folds && s.n_groups > 0; i++)
	{
		const BfFold *fold = &what->folds[i];
		const bool again = s.has_all && have_same_ranks(fold, s.fold);

		if (fold->kind != BF_FOLD_PERCENTILE)
			continue;
		s.fold = fold;
		s.aims[0] = i;
		s.n_aims = 1;
		s.floats = has_floats(what, fold->source);
		s.float_result = has_floats(what, i);
		if (again)
			aim_again(&s);
		else
		{
			bf_arena_rewind(a, mark);
			BF_TRY(find_candidates(a, &s, what, err));
		}
		for (size_t target = 0; target < s.n_targets; target++)
			if (s.targets[target].n > 0)
				BF_TRY(finish_target(&s, target, err));
		i = s.aims[s.n_aims - 1];
	}
	bf_arena_rewind(a, mark);
	return BF_OK;
}
