/*
 * engine/group/collector.c: see collector.h.
 */
#include "engine/group/collector.h"

/* A smaller table is in the CPU's cache. One that heads for more than the second size is slower
 * than partitions. */
#define NEAR_BYTES ((size_t) 1 << 20)
#define NEAR_GROUPS 16384
#define FAR_BYTES ((size_t) 12 << 20)
/* A table pays with so many look-ups for each group. If it has fewer, this many rows for each
 * look-up bypass the next. */
#define LOOKUPS_PER_GROUP_MIN 3
#define BYPASS_FACTOR 64
/* If fewer groups fill a table, dividing them hardly helps. */
#define DIVIDED_GROUPS_MIN 16

BfStatus
bf_collector_new(BfArena *a, const BfCollecting *how, BfCollector **out, BfError *err)
{
	BfCollector *c;

	BF_NEW(a, c, 1, err);
	c->how = *how;
	c->rows_to_pass = how->keeps_rows ? INT64_MAX : 0;
	BF_TRY(bf_arena_child(a, "collector", SIZE_MAX, &c->arena, err));
	BF_TRY(bf_arena_child(a, "partitions", SIZE_MAX, &c->parts_arena, err));
	if (how->n_sets > 0)
		c->how.what.bytes_max /= (size_t) how->n_sets + (how->what.n_keys > 0 && !how->skips_rows);
	BF_NEW(a, c->sets, how->n_sets, err);
	for (int32_t i = 0; i < how->n_sets; i++)
	{
		BfCollecting set = how->sets[i];

		set.what.program = how->what.program;
		set.what.bytes_max = c->how.what.bytes_max;
		BF_TRY(bf_collector_new(a, &set, &c->sets[i], err));
	}
	*out = c;
	return bf_aggregate_new(c->arena, &c->how.what, &c->table, err);
}

static BfStatus
make_parts(BfCollector *c, BfError *err)
{
	return c->parts != NULL ? BF_OK : bf_parts_new(c->parts_arena, &c->how.shape, &c->parts, err);
}

static BfStatus
write_table(BfCollector *c, BfError *err)
{
	BfStates s;

	BF_TRY(make_parts(c, err));
	for (uint32_t first = 0;; first += (uint32_t) s.n)
	{
		BF_TRY(bf_aggregate_states(c->table, first, &s, err));
		if (s.n == 0)
			return BF_OK;
		BF_TRY(bf_parts_write(c->parts, s.lanes, s.rows, s.n, err));
	}
}

BfStatus
bf_collector_flush(BfCollector *c, BfError *err)
{
	BF_TRY(write_table(c, err));
	if (c->how.in_order)
		c->rows_to_pass = INT64_MAX;
	else if (c->n_lookups < (int64_t) bf_aggregate_groups(c->table) * LOOKUPS_PER_GROUP_MIN)
		c->rows_to_pass = c->n_lookups * BYPASS_FACTOR;
	c->n_lookups = c->search.n_ranked = 0;
	bf_aggregate_clear(c->table);
	/* Rows have narrower fields than groups, and the next table needs the buffers' memory. */
	return bf_parts_flush(c->parts, err);
}

/* The share of a batch's look-ups that found their group estimates the share of the groups that the
 * table has so far. */
static bool
will_outgrow_cache(const BfCollector *c, int64_t lookups, int64_t new_groups)
{
	const size_t bytes = bf_aggregate_hashed_bytes(c->table);

	return c->how.shape.spool != NULL && !c->how.what.of_partition && bytes > NEAR_BYTES &&
		   bf_aggregate_groups(c->table) > NEAR_GROUPS &&
		   new_groups * LOOKUPS_PER_GROUP_MIN > lookups &&
		   (double) bytes * (double) lookups > (double) FAR_BYTES * (double) (lookups - new_groups);
}

bool
bf_collector_overflows(const BfCollector *c)
{
	return c->how.shape.spool != NULL && bf_aggregate_groups(c->table) > DIVIDED_GROUPS_MIN &&
		   bf_aggregate_full(c->table);
}

/* Runs of equal keys are merged without a table too, unless rows must be added in order. */
static BfStatus
after_batch(BfCollector *c, int64_t rows, uint32_t groups_before, BfError *err)
{
	const int64_t new_groups = (int64_t) bf_aggregate_groups(c->table) - groups_before;
	const int64_t lookups = c->how.in_order ? rows : rows - bf_aggregate_repeats(c->table);

	c->n_lookups += lookups;
	if (c->how.cutoff != NULL)
		BF_TRY(bfi_cutoff_lower(c->how.cutoff, c->arena, &c->search, c->table, err));
	if (!bf_collector_overflows(c) && !will_outgrow_cache(c, lookups, new_groups))
		return BF_OK;
	return bf_collector_flush(c, err);
}

BfStatus
bf_collector_add(BfCollector *c, const BfStates *s, BfError *err)
{
	const uint32_t before = bf_aggregate_groups(c->table);
	const int32_t rows = bf_validity_count(s->rows, s->n);

	if (c->rows_to_pass > 0)
	{
		c->rows_to_pass -= rows;
		BF_TRY(make_parts(c, err));
		return bf_parts_write(c->parts, s->lanes, s->rows, s->n, err);
	}
	BF_TRY(bf_aggregate_add_states(c->table, s, err));
	return after_batch(c, rows, before, err);
}

static BfStatus
take_rows(BfCollector *c, const uint64_t *rows, int32_t n, BfError *err)
{
	const uint32_t before = bf_aggregate_groups(c->table);
	BfStates s;

	if (bf_bits_next(rows, n, 0) < 0)
		return BF_OK;
	if (c->rows_to_pass <= 0)
	{
		BF_TRY(bf_aggregate_add(c->table, rows, n, err));
		return after_batch(c, bf_validity_count(rows, n), before, err);
	}
	if (!c->how.in_order && !c->how.keeps_rows)
		BF_TRY(bf_aggregate_add_runs(c->table, rows, n, err));
	if (bf_aggregate_groups(c->table) > 0)
	{
		c->rows_to_pass -= bf_aggregate_groups(c->table);
		BF_TRY(write_table(c, err));
		bf_aggregate_empty(c->table);
		return BF_OK;
	}
	BF_TRY(bf_aggregate_row_states(c->table, rows, n, &s, err));
	return bf_collector_add(c, &s, err);
}

static BfStatus
take_values(BfCollector *set, const uint64_t *rows, int32_t n, BfError *err)
{
	const BfAggregation *what = &set->how.what;
	uint64_t wanted[BF_VALIDITY_WORDS];
	const BfLane *values;

	BF_TRY(bf_program_compute(what->program, what->keys[what->n_keys - 1], rows, &values, err));
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		wanted[w] = rows[w] & (set->how.skips_nulls ? bf_lane_valid(values, w) : UINT64_MAX);
	return take_rows(set, wanted, n, err);
}

BfStatus
bf_collector_take(BfCollector *c, const uint64_t *rows, int32_t n, BfError *err)
{
	if (!c->how.skips_rows)
		BF_TRY(take_rows(c, rows, n, err));
	for (int32_t i = 0; i < c->how.n_sets; i++)
		BF_TRY(take_values(c->sets[i], rows, n, err));
	return BF_OK;
}

BfStatus
bf_collector_merge(BfCollector *c, BfCollector *from, BfError *err)
{
	BF_ASSERT(from->parts == NULL);
	BF_TRY(bf_aggregate_merge(c->table, from->table, err));
	c->n_lookups += from->n_lookups;
	return bf_collector_overflows(c) ? bf_collector_flush(c, err) : BF_OK;
}

void
bf_collector_reset(BfCollector *c)
{
	bf_aggregate_empty(c->table);
	bf_arena_rewind(c->parts_arena, (BfArenaMark){0});
	c->parts = NULL;
	c->n_lookups = 0;
	c->rows_to_pass = c->how.keeps_rows ? INT64_MAX : 0;
}
