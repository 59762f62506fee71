/*
 * engine/join/range.c: searches the table of a range join; see range_internal.h.
 */
#include "engine/join/range_internal.h"

#include "base/minmax.h"

/* A filter knows the gaps that take at least this part of its range. */
#define GAPS_MAX 256

/* The table ----------------------------------------------------------------------------------- */

/* True if the row has NULL, and that is no unknown value. */
static inline bool
lacks_value(const BfJoinTable *t, BfJoinOperand x, uint32_t row)
{
	const BfColumn *list = t->columns->list;

	return !bf_column_valid(&list[x.lane], row) && x.unknown != BF_JOIN_EVERY_NULL &&
		   (x.unknown == BF_JOIN_NO_LANE || !bf_column_valid(&list[x.unknown], row));
}

static void
drop_nulls(const BfJoinTable *t, BfJoinOperand x, uint32_t *heads)
{
	for (uint32_t row = 1; x.lane != BF_JOIN_NO_LANE && row < t->columns->n; row++)
		if (lacks_value(t, x, row))
			heads[row] = 0;
}

void
bfi_range_drop_nulls(const BfJoinTable *t, uint32_t *heads)
{
	drop_nulls(t, t->how->range->upper.build, heads);
	drop_nulls(t, t->how->range->lower.build, heads);
}

BfStatus
bfi_range_index(BfJoinTable *t, BfError *err)
{
	const BfJoinBound *upper = &t->how->range->upper;
	const BfJoinBound *lower = &t->how->range->lower;

	if (bfi_range_has(upper))
		BF_TRY(bfi_ranks_new(t, upper->build.lane, upper->collation, false, &t->starts, err));
	if (!bfi_range_has(lower))
		return BF_OK;
	BF_TRY(bfi_ranks_new(t, lower->build.lane, lower->collation, true, &t->ranks, err));
	return bfi_ranks_index(t->ranks, t, err);
}

/* Searching ----------------------------------------------------------------------------------- */

/* Returns the bits of the rows whose value is unknown. */
static uint64_t
unknown_rows(const BfChunk *c, BfJoinOperand x, int32_t w)
{
	return x.unknown == BF_JOIN_NO_LANE
			   ? 0
			   : c->rows[w] & ~bf_lane_valid(&c->lanes[x.lane], w) &
					 (x.unknown == BF_JOIN_EVERY_NULL ? UINT64_MAX
													  : bf_lane_valid(&c->lanes[x.unknown], w));
}

/* Clears the rows whose value is NULL. The extremes of 64 bits stand for several numerics, so they
 * admit each other even if the bound is strict. */
static BfStatus
set_limits(const BfJoinRanks *r, const BfJoinBound *bound, const BfChunk *c, uint64_t *rows,
		   int64_t *limits, BfError *err)
{
	const BfLane *lane = &c->lanes[bound->probe.lane];
	uint64_t known[BF_VALIDITY_WORDS];
	uint64_t unknown[BF_VALIDITY_WORDS];

	for (int32_t w = 0; w < bf_lane_words(c->n); w++)
	{
		known[w] = rows[w] & bf_lane_valid(lane, w);
		unknown[w] = rows[w] & unknown_rows(c, bound->probe, w);
		rows[w] = known[w] | unknown[w];
	}
	BF_TRY(bfi_ranks_limits(r, lane, known, c->n, limits, err));
	if (bound->strict)
		BF_EACH_ROW(known, c->n, limits[i] -= limits[i] != INT64_MIN && limits[i] != INT64_MAX);
	BF_EACH_ROW(unknown, c->n, limits[i] = INT64_MAX);
	return BF_OK;
}

/* Returns the first position whose rank is above the limit, among ascending ranks. The steps
 * double, because it is mostly near. */
static inline uint32_t
end_of_admitted(const int64_t *ranks, BfJoinSpan span, int64_t limit)
{
	uint32_t step = 1;

	for (; step <= span.end - span.first && ranks[span.first + step - 1] <= limit; step *= 2)
		span.first += step;
	for (step /= 2; step > 0; step /= 2)
		span.first +=
			step <= span.end - span.first && ranks[span.first + step - 1] <= limit ? step : 0;
	return span.first;
}

BfStatus
bfi_range_find(const BfJoinTable *t, const BfChunk *chunk, uint64_t *rows, BfJoinSpan *spans,
			   int64_t *limits, BfError *err)
{
	const BfJoinRange *range = t->how->range;
	int64_t upper_limits[BF_BATCH_ROWS];

	if (t->starts != NULL)
		BF_TRY(set_limits(t->starts, &range->upper, chunk, rows, upper_limits, err));
	if (t->ranks != NULL)
	{
		BF_TRY(set_limits(t->ranks, &range->lower, chunk, rows, limits, err));
		BF_EACH_ROW(rows, chunk->n,
					spans[i].first = bfi_ranks_first(t->ranks, spans[i], limits[i]));
	}
	BF_EACH_ROW(rows, chunk->n, {
		if (t->starts != NULL)
			spans[i].end = end_of_admitted(t->starts->levels[0], spans[i], upper_limits[i]);
		rows[i / 64] ^= (uint64_t) (spans[i].first == spans[i].end) << i % 64;
	});
	return BF_OK;
}

/* Sets the least and the greatest limit of the chunk's rows. */
static BfStatus
bound_limits(const BfJoinRanks *r, const BfJoinBound *bound, const BfChunk *c, int64_t *least,
			 int64_t *greatest, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];
	int64_t limits[BF_BATCH_ROWS];

	memcpy(rows, c->rows, sizeof rows);
	BF_TRY(set_limits(r, bound, c, rows, limits, err));
	*least = INT64_MAX;
	*greatest = INT64_MIN;
	BF_EACH_ROW(rows, c->n, {
		*least = BF_MIN(*least, limits[i]);
		*greatest = BF_MAX(*greatest, limits[i]);
	});
	return BF_OK;
}

BfStatus
bfi_range_place(const BfJoinTable *t, const BfChunk *chunk, BfiRangePlace *out, BfError *err)
{
	int64_t least;
	int64_t greatest;

	*out = (BfiRangePlace){};
	if (t->starts != NULL)
	{
		BF_TRY(bound_limits(t->starts, &t->how->range->upper, chunk, &least, &greatest, err));
		out->ends_before = greatest < t->starts->greatest;
	}
	if (t->ranks != NULL)
	{
		BF_TRY(bound_limits(t->ranks, &t->how->range->lower, chunk, &least, &greatest, err));
		out->has_beyond = least < t->ranks->least;
	}
	return BF_OK;
}

/* Runtime filters ----------------------------------------------------------------------------- */

/* A scan that has a filter drops its NULLs. */
static bool
can_filter(const BfJoinBound *bound, BfShape shape)
{
	return bfi_range_has(bound) && shape.kinds[bound->build.lane] == BF_LANE_INT &&
		   bound->probe.unknown == BF_JOIN_NO_LANE;
}

static bool
shares_filter(const BfiRangeFilters *f, const BfJoinRange *range)
{
	return f->upper.maker != NULL && bfi_range_has(&range->lower) &&
		   range->upper.probe.lane == range->lower.probe.lane &&
		   range->lower.probe.unknown == BF_JOIN_NO_LANE;
}

void
bfi_range_filters_init(BfiRangeFilters *f, const BfJoinRange *range, BfShape shape,
					   const BfOperator *maker)
{
	*f = (BfiRangeFilters){.upper = {.low = INT64_MAX, .high = INT64_MAX},
						   .lower = {.low = INT64_MIN, .high = INT64_MIN}};
	if (can_filter(&range->upper, shape))
		f->upper.maker = maker;
	if (can_filter(&range->lower, shape) && shares_filter(f, range))
		f->upper.high = INT64_MIN;
	else if (can_filter(&range->lower, shape))
		f->lower.maker = maker;
}

/* Lowers *extreme to the least value of the chunk, or with all bits in `flip` raises it to the
 * greatest. */
static void
widen(_Atomic int64_t *extreme, const BfChunk *c, BfJoinOperand x, int64_t flip)
{
	const BfLane *lane = &c->lanes[x.lane];
	uint64_t known[BF_VALIDITY_WORDS];
	int64_t least = INT64_MAX;

	for (int32_t w = 0; w < bf_lane_words(c->n); w++)
	{
		known[w] = c->rows[w] & bf_lane_valid(lane, w);
		least = unknown_rows(c, x, w) != 0 ? INT64_MIN : least;
	}
	BF_EACH_ROW(known, c->n, least = BF_MIN(least, flip ^ lane->data.ints[i]));
	for (int64_t seen = *extreme; least < (flip ^ seen);)
		if (atomic_compare_exchange_weak(extreme, &seen, flip ^ least))
			return;
}

void
bfi_range_filters_widen(BfiRangeFilters *f, const BfJoinRange *range, const BfChunk *c)
{
	if (f->upper.maker != NULL)
		widen(&f->upper.low, c, range->upper.build, 0);
	if (f->lower.maker != NULL || shares_filter(f, range))
		widen(f->lower.maker != NULL ? &f->lower.high : &f->upper.high, c, range->lower.build, -1);
}

static int64_t
value_of(const BfJoinTable *t, BfJoinOperand x, uint32_t row, int64_t if_unknown)
{
	const BfColumn *c = &t->columns->list[x.lane];

	return bf_column_valid(c, row) ? bf_column_words(c)[row] : if_unknown;
}

/* The range is cut into cells. Each has the first start and the last end of the intervals that
 * start in it, so a gap of a cell's width lies between two cells. */
BfStatus
bfi_range_filters_add_gaps(BfArena *a, BfiRangeFilters *f, const BfJoinTable *t, BfError *err)
{
	const BfJoinRange *range = t->how->range;
	const int64_t low = f->upper.low;
	const int64_t high = f->upper.high;
	int64_t reach = low;
	int64_t starts[GAPS_MAX];
	int64_t ends[GAPS_MAX];
	BfFilterGap *gaps;
	uint64_t width;

	if (!shares_filter(f, range) || low >= high)
		return BF_OK;
	width = ((uint64_t) high - (uint64_t) low) / GAPS_MAX + 1;
	for (int i = 0; i < GAPS_MAX; i++)
	{
		starts[i] = INT64_MAX;
		ends[i] = INT64_MIN;
	}
	for (uint32_t row = 1; row < t->columns->n; row++)
	{
		const int64_t start = value_of(t, range->upper.build, row, INT64_MIN);
		const int64_t end = value_of(t, range->lower.build, row, INT64_MAX);
		const uint64_t cell = ((uint64_t) start - (uint64_t) low) / width;

		if (start > end || lacks_value(t, range->upper.build, row) ||
			lacks_value(t, range->lower.build, row))
			continue;
		starts[cell] = BF_MIN(starts[cell], start);
		ends[cell] = BF_MAX(ends[cell], end);
	}
	BF_NEW_RAW(a, gaps, GAPS_MAX, err);
	f->upper.gaps = gaps;
	for (int i = 0; i < GAPS_MAX; i++)
	{
		if (starts[i] <= ends[i] && starts[i] > reach &&
			(uint64_t) starts[i] - (uint64_t) reach > width)
			gaps[f->upper.n_gaps++] = (BfFilterGap){reach, starts[i]};
		reach = BF_MAX(reach, ends[i]);
	}
	return BF_OK;
}
