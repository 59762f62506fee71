/*
 * engine/group/cutoff.c: see cutoff.h.
 */
#include "engine/group/cutoff.h"

#include "engine/compute/hash.h"
#include "engine/compute/top.h"
#include "kernels/kernels.h"

/* So few groups cost no more than the test of their rows. */
#define RANKED_GROUPS_MIN 1024
/* The greatest limit that gets a cutoff. It bounds the heap, which no budget counts. */
#define LIMIT_MAX 32768
#define LOW_HALF INT64_C(0xffffffff)
/* Partitions are chosen by another hash, so that the remaining groups spread over them. */
#define RANK_SEED (BF_HASH_SEED * 3)

BfStatus
bfi_cutoff_start(BfiCutoff *c, const BfGroupLimit *limit, BfError *err)
{
	int64_t offset = 0;
	int64_t count = 0;

	if (limit->range != NULL)
		BF_TRY(limit->range->read(limit->range, &offset, &count, err));
	c->limit = limit;
	c->n_groups =
		count <= LIMIT_MAX && offset <= LIMIT_MAX - count ? (int32_t) (offset + count) : 0;
	c->rank = INT64_MAX;
	return BF_OK;
}

static void
keep_up_to(int64_t cutoff, const int64_t *ranks, int32_t n, uint64_t *rows)
{
	uint64_t inside[BF_VALIDITY_WORDS];

	bf_kernels()->between64(ranks, n, INT64_MIN, cutoff, inside);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		rows[w] &= inside[w];
}

/* The upper half of a rank is a hash of the numbers, so that most rows fail before their texts are
 * hashed for the lower half. */
static void
rank_by_hash(int64_t cutoff, const BfLane *keys, int32_t n_keys, int32_t n, uint64_t *rows,
			 int64_t *ranks)
{
	const BfLane *numbers[BF_GROUPS_KEYS_MAX] = {};
	const BfLane *texts[BF_GROUPS_KEYS_MAX] = {};
	int64_t of_texts[BF_BATCH_ROWS];
	int32_t n_numbers = 0;
	int32_t n_texts = 0;

	for (const BfLane *key = keys; key < keys + n_keys; key++)
		if (key->kind != BF_LANE_BYTES)
			numbers[n_numbers++] = key;
		else
			texts[n_texts++] = key;
	bf_hash_rows(numbers, n_numbers, RANK_SEED, rows, n, ranks);
	if (n_texts == 0)
		return;
	keep_up_to(cutoff | LOW_HALF, ranks, n, rows);
	bf_hash_rows(texts, n_texts, RANK_SEED, rows, n, of_texts);
	BF_EACH_ROW(rows, n, ranks[i] = (ranks[i] & ~LOW_HALF) | (of_texts[i] & LOW_HALF));
}

/* Sets the ranks of the rows that stay selected. */
static void
rank_rows(const BfiCutoff *c, const BfLane *keys, int32_t n_keys, int32_t n, uint64_t *rows,
		  int64_t *ranks)
{
	const BfTop order = {.descending = c->limit->descending, .nulls_first = c->limit->nulls_first};
	const int64_t cutoff = c->rank;

	if (c->limit->key >= 0)
		bf_top_ranks(&order, &keys[c->limit->key], n, ranks);
	else
		rank_by_hash(cutoff, keys, n_keys, n, rows, ranks);
	keep_up_to(cutoff, ranks, n, rows);
}

void
bfi_cutoff_narrow(const BfiCutoff *c, const BfLane *keys, int32_t n_keys, int32_t n, uint64_t *rows)
{
	int64_t ranks[BF_BATCH_ROWS];

	rank_rows(c, keys, n_keys, n, rows, ranks);
}

/* The heap starts full of the worst rank, which stays on top unless enough groups replace it. */
static BfStatus
rank_table(const BfiCutoff *c, BfAggregate *table, BfTop *best, BfError *err)
{
	int64_t ranks[BF_BATCH_ROWS];
	BfStates s;

	for (int32_t i = 0; i < best->n; i++)
		best->heap[i] = INT64_MAX;
	for (uint32_t first = 0;; first += (uint32_t) s.n)
	{
		BF_TRY(bf_aggregate_states(table, first, &s, err));
		if (s.n == 0)
			return BF_OK;
		rank_rows(c, s.lanes, s.n_keys, s.n, s.rows, ranks);
		BF_EACH_ROW(s.rows, s.n, if (ranks[i] < *best->heap) bf_top_replace_worst(best, ranks[i]));
	}
}

BfStatus
bfi_cutoff_lower(BfiCutoff *c, BfArena *a, BfiCutoffSearch *search, BfAggregate *table,
				 BfError *err)
{
	const uint32_t n = bf_aggregate_groups(table);
	BfTop best = {.limit = c->n_groups, .n = c->n_groups};

	if (c->n_groups == 0 || n < RANKED_GROUPS_MIN || n <= (uint32_t) c->n_groups ||
		n / 2 < search->n_ranked)
		return BF_OK;
	search->n_ranked = n;
	if (search->heap == NULL)
		BF_NEW_RAW(a, search->heap, c->n_groups, err);
	best.heap = search->heap;
	BF_TRY(rank_table(c, table, &best, err));
	for (int64_t rank = c->rank;
		 *best.heap < rank && !atomic_compare_exchange_weak(&c->rank, &rank, *best.heap);)
		continue;
	return BF_OK;
}
