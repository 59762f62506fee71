/*
 * engine/compute/aggregate_pick.c: folds that keep the first row of each group in an order; see
 * aggregate.h.
 *
 * A batch first finds each group's best row, its leader, and then stores only the leaders. A text
 * stays in its room while it fits there, so a group takes memory for about its longest text.
 */
#include "engine/compute/aggregate_internal.h"

#include "engine/compute/numeric_small.h"

/* What the extras of a pick say of a group. A text's room has so many bytes more than HAS_VALUE. */
#define HAS_ONLY_THIS (-1) /* until the batch's leaders are stored */
#define HAS_NOTHING 0
#define HAS_NULL 1
#define HAS_VALUE 2

/* Pairs of a group and a dictionary's entry that are remembered as compared. */
#define SEEN_BITS 14
#define RANKS_KEPT 256

static inline BfView *
texts_of(const BfiFold *f)
{
	return (BfView *) (void *) f->results->data;
}

/* Where a value stands: in a row of the batch, or else in a group. */
typedef struct Place
{
	int32_t row; /* -1: none */
	uint32_t group;
} Place;

static inline bool
is_null(const BfiFold *f, Place p)
{
	return p.row >= 0 ? !bf_valid(f->values->valid, p.row)
					  : BFI_COUNTS(f->extras)[p.group] < HAS_VALUE;
}

static inline int64_t
rank_at(const BfiFold *f, Place p)
{
	if (f->floats)
		return bf_float_rank(p.row >= 0 ? f->values->data.floats[p.row]
										: BFI_RESULTS(f)[p.group].f);
	return p.row >= 0 ? f->values->data.ints[p.row] : BFI_RESULTS(f)[p.group].i;
}

static inline BfView
text_at(const BfiFold *f, Place p)
{
	return p.row >= 0 ? bf_lane_view(f->values, p.row) : texts_of(f)[p.group];
}

/* Sets *order, which is 0, below 0 if the value at `a` comes before that at `b`, and above 0 if it
 * comes behind. */
static inline BfStatus
compare(const BfFold *how, const BfiFold *f, Place a, Place b, int *order, BfError *err)
{
	if ((how->flags & BF_FOLD_CARRIED) != 0)
		return BF_OK;
	if (is_null(f, a) || is_null(f, b))
	{
		*order =
			(is_null(f, a) - is_null(f, b)) * ((how->flags & BF_FOLD_NULLS_FIRST) != 0 ? -1 : 1);
		return BF_OK;
	}
	if ((how->flags & BF_FOLD_ANY) != 0 ||
		(f->texts && how->collation != NULL && bf_view_equal(text_at(f, a), text_at(f, b))))
		*order = 0;
	else if (!f->texts)
		*order = (rank_at(f, a) > rank_at(f, b)) - (rank_at(f, a) < rank_at(f, b));
	else if (how->collation == NULL)
		*order = bf_view_compare(text_at(f, a), text_at(f, b));
	else
		BF_TRY(how->collation->compare(how->collation, text_at(f, a), text_at(f, b), order, err));
	if ((how->flags & BF_FOLD_DESCENDING) != 0)
		*order = (*order < 0) - (*order > 0);
	return BF_OK;
}

/* Leaders ------------------------------------------------------------------------------------- */

/* Clears the rows whose text has already been compared in their group. */
static BfStatus
skip_seen(BfAggregate *g, BfiFold *f, uint64_t *rows, int32_t n, BfError *err)
{
	const BfLane *l = f->values;
	uint64_t valid[BF_VALIDITY_WORDS];
	uint64_t *seen;

	if (f->seen_epoch != l->epoch)
		f->seen->len = 0;
	f->seen_epoch = l->epoch;
	BF_TRY(bf_buffer_grow(f->seen, sizeof *seen << SEEN_BITS, err));
	seen = (uint64_t *) (void *) f->seen->data;
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		valid[w] = rows[w] & bf_lane_valid(l, w);
	BF_EACH_ROW(valid, n, {
		const uint64_t pair = ((uint64_t) g->ids[i] + 1) << 32 | l->codes[i];
		uint64_t *slot = &seen[bfi_compute_mix(0, pair) >> (64 - SEEN_BITS)];

		rows[i / 64] ^= (uint64_t) (*slot == pair) << i % 64;
		*slot = pair;
	});
	return BF_OK;
}

/* Most rows lose by their first value alone. Afterwards a group has the best such value, which only
 * its rows with that value can equal, and a group that has got a better one has nothing else. */
static void
skip_worse(const BfAggregate *g, const BfiFold *f, uint64_t *rows, int32_t n)
{
	const int64_t flip = (g->what.folds[f - g->folds].flags & BF_FOLD_DESCENDING) != 0 ? -1 : 0;
	const int64_t *x = f->values->data.ints;
	const uint32_t *ids = g->ids;
	int64_t *has = BFI_COUNTS(f->extras);
	BfiWord *best = BFI_RESULTS(f);

	BF_EACH_ROW(rows, n, {
		const uint32_t group = ids[i];

		if (has[group] == HAS_NOTHING ||
			(has[group] != HAS_NULL && (x[i] ^ flip) < (best[group].i ^ flip)))
		{
			best[group].i = x[i];
			has[group] = HAS_ONLY_THIS;
		}
	});
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t stay = 0;

		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int32_t i = w * 64 + __builtin_ctzll(left);

			stay |=
				left & -left & -(uint64_t) ((best[ids[i]].i == x[i]) | (has[ids[i]] == HAS_NULL));
		}
		rows[w] = stay;
	}
}

/* Most numerics lose to the value of their group by their first digits. */
static void
skip_worse_numerics(const BfAggregate *g, const BfiFold *f, uint64_t *rows, int32_t n)
{
	const int64_t flip = (g->what.folds[f - g->folds].flags & BF_FOLD_DESCENDING) != 0 ? -1 : 0;
	const int64_t *has = BFI_COUNTS(f->extras);
	const BfView *best = texts_of(f);
	const BfLane x = *f->values;
	int64_t ranks[RANKS_KEPT];
	uint32_t ranked[RANKS_KEPT]; /* the group whose rank stands in a place */

	memset(ranked, 0xff, sizeof ranked);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t worse = 0;

		for (uint64_t left = rows[w] & bf_lane_valid(&x, w); left != 0; left &= left - 1)
		{
			const int32_t i = w * 64 + __builtin_ctzll(left);
			const uint32_t group = g->ids[i];
			const uint32_t at = group % RANKS_KEPT;

			if (ranked[at] != group)
				ranks[at] =
					has[group] >= HAS_VALUE ? bfi_numeric_rank(best[group]) ^ flip : INT64_MAX;
			ranked[at] = group;
			worse |= left & -left &
					 -(uint64_t) ((bfi_numeric_rank(bf_lane_view(&x, i)) ^ flip) > ranks[at]);
		}
		rows[w] &= ~worse;
	}
}

/* `leaders` has, by group, its leader's row + 1. `led` gets the groups that have one. */
static BfStatus
find_leaders(BfAggregate *g, const BfiFold *head, const BfiFold *end, const uint64_t *rows,
			 int32_t n, uint16_t *leaders, uint32_t *led, int32_t *n_led, BfError *err)
{
	const BfFold *const how = g->what.folds + (head - g->folds);
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_bits_list(rows, n, list);

	for (int32_t at = 0; at < n_listed; at++)
	{
		const uint32_t group = g->ids[list[at]];
		const Place best = {leaders[group] - 1, group};
		int order = best.row < 0 && BFI_COUNTS(head->extras)[group] <= HAS_NOTHING ? -1 : 0;

		for (const BfiFold *f = head; order == 0 && f < end; f++)
			BF_TRY(compare(how + (f - head), f, (Place){list[at], group}, best, &order, err));
		if (order > 0 || (order == 0 && (how->flags & BF_FOLD_LAST) == 0))
			continue;
		led[*n_led] = group;
		*n_led += best.row < 0;
		leaders[group] = (uint16_t) (list[at] + 1);
	}
	return BF_OK;
}

/* Storing ------------------------------------------------------------------------------------- */

static BfStatus
store_text(BfArena *a, const BfiFold *f, uint32_t group, int32_t row, BfError *err)
{
	const bool valid = bf_valid(f->values->valid, row);
	int64_t *has = &BFI_COUNTS(f->extras)[group];
	BfView *kept = &texts_of(f)[group];
	const BfView text = valid ? bf_lane_view(f->values, row) : (BfView){NULL, 0};
	uint8_t *room;

	if (!valid)
	{
		*has = HAS_NULL;
		kept->len = 0;
		return BF_OK;
	}
	if (*has - HAS_VALUE < text.len)
	{
		*has = HAS_VALUE + (int64_t) text.len + (kept->ptr == NULL ? 0 : text.len / 2);
		BF_NEW_RAW(a, room, *has - HAS_VALUE, err);
		kept->ptr = room;
	}
	memcpy(&room, &kept->ptr, sizeof room);
	if (text.len > 0)
		memcpy(room, text.ptr, text.len);
	kept->len = text.len;
	return BF_OK;
}

static BfStatus
store_leaders(BfAggregate *g, const BfiFold *f, const uint16_t *leaders, const uint32_t *led,
			  int32_t n_led, BfError *err)
{
	for (int32_t i = 0; i < n_led; i++)
	{
		const int32_t row = leaders[led[i]] - 1;

		if (f->texts)
		{
			BF_TRY(store_text(g->texts, f, led[i], row, err));
			continue;
		}
		memcpy(BFI_RESULTS(f) + led[i], f->values->data.ints + row, sizeof(BfiWord));
		BFI_COUNTS(f->extras)[led[i]] = HAS_NULL + bf_valid(f->values->valid, row);
	}
	return BF_OK;
}

static BfStatus
pick(BfAggregate *g, BfiFold *head, const BfiFold *end, const uint64_t *rows, int32_t n,
	 BfError *err)
{
	uint16_t *leaders = (uint16_t *) (void *) g->leaders->data;
	uint64_t open[BF_VALIDITY_WORDS];
	uint32_t led[BF_BATCH_ROWS] = {0};
	int32_t n_led = 0;
	const int flags = g->what.folds[head - g->folds].flags;

	/* A group that has picked nothing is NULL too. */
	if (end == head + 1 && bf_lane_is_absent(head->values) && (flags & BF_FOLD_NULLS_FIRST) == 0)
		return BF_OK;
	memcpy(open, rows, (size_t) bf_lane_words(n) * sizeof *rows);
	for (int32_t w = 0; (flags & BF_FOLD_STRICT) != 0 && w < bf_lane_words(n); w++)
		open[w] &= bf_lane_valid(head->values, w);
	if (end == head + 1 && head->values->codes != NULL &&
		g->what.folds[head - g->folds].collation != NULL && (flags & BF_FOLD_LAST) == 0)
		BF_TRY(skip_seen(g, head, open, n, err));
	if (head->values->kind == BF_LANE_INT && (flags & BF_FOLD_ANY) == 0 &&
		(head->values->valid == NULL || (flags & BF_FOLD_STRICT) != 0))
		skip_worse(g, head, open, n);
	if (g->what.folds[head - g->folds].collation == &bf_numeric_order &&
		(flags & (BF_FOLD_ANY | BF_FOLD_CARRIED)) == 0)
		skip_worse_numerics(g, head, open, n);
	BF_TRY(find_leaders(g, head, end, open, n, leaders, led, &n_led, err));
	for (const BfiFold *f = head; f < end; f++)
		BF_TRY(store_leaders(g, f, leaders, led, n_led, err));
	for (int32_t i = 0; i < n_led; i++)
		leaders[led[i]] = 0;
	return BF_OK;
}

BfStatus
bfi_aggregate_pick(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err)
{
	for (int32_t head = 0, end; head < g->what.n_folds; head = end)
	{
		end = head + 1;
		if (g->folds[head].kind != BF_FOLD_PICK)
			continue;
		while (end < g->what.n_folds && (g->what.folds[end].flags & BF_FOLD_FOLLOWS) != 0)
			end++;
		BF_TRY(
			bf_buffer_grow(g->leaders, g->counts->len / sizeof(int64_t) * sizeof(uint16_t), err));
		BF_TRY(pick(g, g->folds + head, g->folds + end, rows, n, err));
	}
	return BF_OK;
}

BfLane
bfi_aggregate_picked(BfiFold *f, uint32_t first, int32_t n)
{
	const int64_t *has = BFI_COUNTS(f->extras) + first;
	BfLaneRoom room = {.data = f->texts ? (void *) (texts_of(f) + first) : BFI_RESULTS(f) + first};
	BfLane l;

	for (int32_t i = 0; i < n; i++)
		room.valid[i / 64] |= (uint64_t) (has[i] >= HAS_VALUE) << i % 64;
	l = bf_lane_close(&room, f->texts ? BF_LANE_BYTES : f->floats ? BF_LANE_FLOAT : BF_LANE_INT, n);
	if (bf_bits_next(room.valid, n, 0) < 0)
		return bf_lane_nulls(l.kind);
	memcpy(f->rows, room.valid, sizeof f->rows);
	l.valid = l.valid == NULL ? NULL : f->rows;
	return l;
}
