/*
 * exec/group/prune.c: see prune.h.
 */
#include "exec/group/prune.h"

#include "exec/compute/top.h"

/* Two words for each sort key, the first for NULL. Less is better. */
typedef struct Rank
{
	int64_t words[2 * BF_PRUNE_KEYS_MAX];
} Rank;

struct BfPruner
{
	BfPruning what;
	BfProgram *program;
	BfResults *results;
	Rank *best; /* a heap, the worst first */
	int32_t n_best;
};

BfStatus
bf_pruner_new(BfArena *a, const BfPruning *what, BfPruner **out, BfError *err)
{
	BfPruner *p;

	BF_NEW(a, p, 1, err);
	p->what = *what;
	BF_TRY(bf_program_copy(a, what->program, &p->program, err));
	BF_TRY(bf_results_new(a, what->inputs, what->n_inputs, &p->results, err));
	BF_NEW_RAW(a, p->best, what->limit, err);
	*out = p;
	return BF_OK;
}

static inline void
rank_key(const BfSortKey *key, const BfLane *l, int64_t row, int64_t *words)
{
	const bool valid = bf_valid(l->valid, (int32_t) row);
	const int64_t value = !valid					 ? 0
						  : l->kind == BF_LANE_INT	 ? l->data.ints[row]
						  : l->kind == BF_LANE_BYTES ? bf_top_bytes_rank(bf_lane_view(l, row))
													 : bf_float_rank(l->data.floats[row]);

	words[0] = valid == key->nulls_first;
	words[1] = key->descending ? ~value : value;
}

static inline int
compare(const int64_t *a, const int64_t *b, int32_t n_keys)
{
	for (int32_t i = 0; i < 2 * n_keys; i++)
		if (a[i] != b[i])
			return a[i] < b[i] ? -1 : 1;
	return 0;
}

static bool
is_worse(const BfPruner *p, const Rank *a, const Rank *b)
{
	return compare(a->words, b->words, p->what.n_keys) > 0;
}

static void
insert(BfPruner *p, const Rank *rank)
{
	int32_t at = p->n_best++;

	for (; at > 0 && is_worse(p, rank, &p->best[(at - 1) / 2]); at = (at - 1) / 2)
		p->best[at] = p->best[(at - 1) / 2];
	p->best[at] = *rank;
}

static void
replace_worst(BfPruner *p, const Rank *rank)
{
	int32_t at = 0;

	for (int32_t child = 1; child < p->n_best; at = child, child = 2 * at + 1)
	{
		child += child + 1 < p->n_best && is_worse(p, &p->best[child + 1], &p->best[child]);
		if (!is_worse(p, &p->best[child], rank))
			break;
		p->best[at] = p->best[child];
	}
	p->best[at] = *rank;
}

/* Returns a negative number if the row is better than the worst of the best, and 0 for a tie. */
static inline int
against_worst(const BfPruner *p, const BfLane *const *keys, int64_t row)
{
	int order = p->n_best < p->what.limit ? -1 : 0;

	for (int32_t k = 0; order == 0 && k < p->what.n_keys; k++)
	{
		const int64_t *worst = p->best->words + 2 * k;
		int64_t words[2];

		rank_key(&p->what.keys[k], keys[k], row, words);
		order = compare(words, worst, 1);
		if (order > 0 && words[0] == worst[0] &&
			(uint64_t) words[1] - (uint64_t) worst[1] <= (uint64_t) p->what.keys[k].slack)
			order = 0;
	}
	return order;
}

static inline bool
offer(BfPruner *p, const BfLane *const *keys, int64_t row)
{
	const int order = against_worst(p, keys, row);
	Rank rank = {{0}};

	if (order >= 0)
		return order == 0 && !p->what.any_ties;
	for (int32_t k = 0; k < p->what.n_keys; k++)
		rank_key(&p->what.keys[k], keys[k], row, rank.words + 2 * k);
	(p->n_best < p->what.limit ? insert : replace_worst)(p, &rank);
	return true;
}

BfStatus
bf_pruner_narrow(BfPruner *p, BfStates *s, BfError *err)
{
	const BfLane *keys[BF_PRUNE_KEYS_MAX];
	const BfLane *inputs = bf_results_load(p->results, s);
	uint64_t passed[BF_VALIDITY_WORDS];
	BfStatus status;

	if (inputs == NULL)
		return BF_OK;
	memcpy(passed, s->rows, sizeof passed);
	bf_program_begin(p->program, inputs, s->n);
	status = bf_program_narrow(p->program, p->what.condition, passed, err);
	for (int32_t k = 0; status == BF_OK && k < p->what.n_keys; k++)
		status = bf_program_compute(p->program, p->what.keys[k].expr, passed, &keys[k], err);
	if (status == BF_ERR_VALUE)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	BF_TRY(status);
	memcpy(s->rows, passed, sizeof passed);
	if (p->what.limit > 0)
		BF_EACH_ROW(passed, s->n, s->rows[i / 64] ^= (uint64_t) !offer(p, keys, i) << i % 64);
	return BF_OK;
}
