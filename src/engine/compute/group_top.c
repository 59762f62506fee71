/*
 * engine/compute/group_top.c: see group_top.h.
 *
 * Each group has a heap of N ranks, which is full from the start, of the worst rank there is.
 */
#include "engine/compute/group_top.h"

#define BYTES_MIN ((size_t) 1 << 20)
/* A table pays if it drops one of so many rows. If not, this many times its rows bypass the next.
 */
#define ROWS_PER_DROP_MAX 8
#define BYPASS_FACTOR 16
#define GROUPS_MAX ((uint32_t) 1 << 30)

struct BfGroupTopFilter
{
	BfTop order;
	int32_t n_keys;
	size_t bytes_max;
	BfArena *arena;	  /* owned by the maker's; of the next two */
	BfGroups *groups; /* NULL: no row has come */
	BfBuffer *heaps;
	int64_t n_seen; /* rows, since the groups were forgotten */
	int64_t n_dropped;
	int64_t rows_to_pass;
	uint32_t ids[BF_BATCH_ROWS];
	int64_t ranks[BF_BATCH_ROWS];
};

BfStatus
bf_group_top_new(BfArena *a, const BfTop *order, int32_t n_keys, size_t bytes_max,
				 BfGroupTopFilter **out, BfError *err)
{
	BfGroupTopFilter *f;

	BF_NEW(a, f, 1, err);
	f->order = *order;
	f->order.n = order->limit;
	f->n_keys = n_keys;
	f->bytes_max = bytes_max < BYTES_MIN ? BYTES_MIN : bytes_max;
	*out = f;
	return bf_arena_child(a, "first rows", SIZE_MAX, &f->arena, err);
}

void
bf_group_top_reset(BfGroupTopFilter *f)
{
	bf_arena_rewind(f->arena, (BfArenaMark){0});
	f->groups = NULL;
	f->n_seen = f->n_dropped = 0;
}

static bool
is_full(const BfGroupTopFilter *f)
{
	return f->groups != NULL &&
		   (bf_arena_bytes(f->arena) + bf_groups_bytes(f->groups) + f->heaps->len > f->bytes_max ||
			bf_groups_count(f->groups) > GROUPS_MAX);
}

static BfStatus
find_heaps(BfGroupTopFilter *f, const BfLane *const *keys, const uint64_t *rows, int32_t n,
		   BfError *err)
{
	size_t words;

	if (f->groups == NULL)
	{
		BF_TRY(bf_buffer_new(f->arena, SIZE_MAX, &f->heaps, err));
		BF_TRY(bf_groups_new(f->arena, f->n_keys, BYTES_MIN, &f->groups, err));
	}
	BF_TRY(bf_groups_find(f->groups, keys, rows, n, f->ids, err));
	words = (size_t) bf_groups_count(f->groups) * (size_t) f->order.limit;
	BF_TRY(bf_buffer_reserve(f->heaps, words * sizeof(int64_t) - f->heaps->len, err));
	for (size_t i = f->heaps->len / sizeof(int64_t); i < words; i++)
		((int64_t *) (void *) f->heaps->data)[i] = INT64_MAX;
	f->heaps->len = words * sizeof(int64_t);
	return BF_OK;
}

BfStatus
bf_group_top_narrow(BfGroupTopFilter *f, const BfLane *const *group_keys, const BfLane *key,
					int32_t n, uint64_t *rows, BfError *err)
{
	const size_t limit = (size_t) f->order.limit;
	uint64_t seen[BF_VALIDITY_WORDS];
	const int32_t n_rows = bf_validity_count(rows, n);
	int64_t *heaps;

	if (is_full(f))
	{
		f->rows_to_pass =
			f->n_dropped * ROWS_PER_DROP_MAX < f->n_seen ? f->n_seen * BYPASS_FACTOR : 0;
		bf_group_top_reset(f);
	}
	f->rows_to_pass -= n_rows;
	if (n_rows == 0 || f->rows_to_pass > 0)
		return BF_OK;
	BF_TRY(find_heaps(f, group_keys, rows, n, err));
	heaps = (int64_t *) (void *) f->heaps->data;
	memcpy(seen, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	bf_top_ranks(&f->order, key, n, f->ranks);
	BF_EACH_ROW(seen, n, {
		f->order.heap = heaps + f->ids[i] * limit;
		if (f->ranks[i] < *f->order.heap)
			bf_top_replace_worst(&f->order, f->ranks[i]);
	});
	BF_EACH_ROW(seen, n,
				rows[i / 64] ^= (uint64_t) (f->ranks[i] > heaps[f->ids[i] * limit]) << i % 64);
	f->n_seen += n_rows;
	f->n_dropped += n_rows - bf_validity_count(rows, n);
	return BF_OK;
}
