/*
 * engine/sort/sort.c: see sort.h.
 */
#include "engine/sort/sort.h"

#include "base/minmax.h"
#include "engine/pipeline/driver.h"
#include "engine/pipeline/each.h"
#include "engine/sort/ranges.h"
#include "engine/sort/sorter.h"

/* A range reads the blocks at its edges in vain, so it has at least so many for each run. */
#define RANGE_BLOCKS_PER_RUN 2
/* A range has about this part of the rows from which threads pay. */
#define RANGE_PART 4

typedef struct Sort
{
	BfOperator op;
	BfSorting how;
	bool stable;
	BfRowRange *range;
	/* The members of one run. */
	BfRuntimeFilter filter; /* without a maker: it is not used */
	BfSorter *sorters[BF_SLOTS_MAX];
	int32_t n_sorters;
	int64_t n_rows;
	BfMerging *runs;	 /* by sorter; NULL if the first sorter has all rows */
	BfMerging all;		 /* the runs of all sorters */
	BfRunRanges *ranges; /* NULL if the rows are one task */
	int64_t next_head;
} Sort;

typedef struct State
{
	BfState state;
	BfSorter *sorter; /* NULL until a chunk has come */
	BfArena *of_merge;
	BfMerge *merge;
} State;

/* A worker with a worse bound may overwrite a better one, which only lets more rows pass. */
static void
narrow_filter(Sort *s, const BfSorter *sorter)
{
	const BfSortKey *key = s->how.order.keys;
	int64_t worst;

	if (s->filter.maker == NULL || !bf_sorter_bound(sorter, &worst))
		return;
	if (key->descending && worst > s->filter.low)
		s->filter.low = worst;
	if (!key->descending && worst < s->filter.high)
		s->filter.high = worst;
	s->filter.nulls_pass = key->nulls_first;
}

static BfStatus
consume(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err)
{
	State *s;

	BF_TRY(bf_operator_state(op, slot, &s, err));
	if (s->sorter == NULL)
		BF_TRY(bf_sorter_new(s->state.arena, &((Sort *) op)->how, &s->sorter, err));
	BF_TRY(bf_sorter_add(s->sorter, chunk, err));
	narrow_filter((Sort *) op, s->sorter);
	return BF_OK;
}

static BfStatus
read_limit(Sort *s, BfError *err)
{
	const BfSortKey *key = s->how.order.keys;
	int64_t offset = 0;

	s->how.limit = INT64_MAX;
	s->filter.maker = NULL;
	if (s->range != NULL)
		BF_TRY(s->range->read(s->range, &offset, &s->how.limit, err));
	if (__builtin_add_overflow(s->how.limit, offset, &s->how.limit) || s->how.limit == 0)
		s->how.limit = INT64_MAX;
	if (s->how.limit == INT64_MAX || s->how.shape.kinds[key->lane] != BF_LANE_INT)
		return BF_OK;
	s->filter = (BfRuntimeFilter){&s->op, INT64_MIN,	   INT64_MAX,
								  true,	  .narrows = true, .descending = key->descending};
	bf_operator_push_filter(s->op.inputs[0], key->lane, &s->filter);
	return BF_OK;
}

static BfStatus
make_runs(void *arg, int32_t number, BfError *err)
{
	const Sort *s = arg;

	return bf_sorter_make_runs(s->sorters[number], s->n_sorters, &s->runs[number], err);
}

static BfStatus
divide_runs(Sort *s, BfError *err)
{
	BfArena *a = s->op.arena;
	bool have_heads = true;
	int32_t n = 0;
	BfRun *list;

	BF_NEW(a, s->runs, s->n_sorters, err);
	BF_TRY(bf_engine_each(s->op.engine, s->n_sorters, s->n_rows, make_runs, s, err));
	for (int32_t i = 0; i < s->n_sorters; i++)
		n += s->runs[i].n_runs;
	BF_NEW(a, list, n, err);
	s->all = s->runs[0];
	s->all.runs = list;
	s->all.n_runs = n;
	for (const BfMerging *own = s->runs; own < s->runs + s->n_sorters; own++)
		for (int32_t i = 0; i < own->n_runs; i++)
		{
			have_heads &= own->runs[i].heads != NULL;
			*list++ = own->runs[i];
		}
	return have_heads ? bf_run_ranges_new(a, &s->all, &s->ranges, err) : BF_OK;
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	Sort *sort = (Sort *) op;

	sort->n_sorters = 0;
	sort->n_rows = sort->next_head = 0;
	sort->runs = NULL;
	sort->ranges = NULL;
	BF_TRY(read_limit(sort, err));
	BF_TRY(bf_operator_start(op->inputs[0], err));
	sort->how.bytes_max = bf_engine_worker_bytes(op->engine);
	sort->how.keeps_heads = op->engine->n_workers > 1 && !bf_order_needs_owner(sort->how.order);
	BF_TRY(bf_drain(op->inputs[0], sort->stable, consume, op, err));
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
		if (op->states[slot] != NULL)
		{
			sort->sorters[sort->n_sorters] = ((State *) op->states[slot])->sorter;
			sort->n_rows += bf_sorter_rows(sort->sorters[sort->n_sorters++]);
		}
	/* A single sorter has nothing to merge with, and its runs might not fit the memory. */
	if (sort->how.keeps_heads && sort->n_sorters > 1 &&
		sort->n_rows > op->engine->thread_rows_min / RANGE_PART)
		return divide_runs(sort, err);
	for (int32_t i = 1; i < sort->n_sorters; i++)
		BF_TRY(bf_sorter_absorb(sort->sorters[0], sort->sorters[i], err));
	return BF_OK;
}

/* A task merges from the head at its `position` to that at its `number`. A reader that takes tasks
 * in any order gets only one, so that the rows stay sorted. */
static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Sort *sort = (Sort *) op;
	const int64_t end =
		sort->ranges != NULL ? bf_run_ranges_length(sort->ranges) : sort->n_rows > 0;
	int64_t n = end - sort->next_head;

	(void) err;
	if (end == 0 || n == 0)
		return BF_OK;
	if (sort->ranges != NULL && demand.ordered)
	{
		const int64_t wanted = op->engine->thread_rows_min / RANGE_PART / (sort->n_rows / end);

		n = BF_MIN(n, BF_MAX(wanted, (int64_t) sort->all.n_runs * RANGE_BLOCKS_PER_RUN));
	}
	*task = (BfTask){op, .owner_only = bf_order_needs_owner(sort->how.order),
					 .rows = n * (sort->n_rows / end), .position = sort->next_head,
					 .number = sort->next_head + n};
	sort->next_head += n;
	return BF_OK;
}

static BfStatus
begin_merge(const Sort *sort, State *s, const BfTask *task, BfError *err)
{
	if (s->of_merge == NULL)
		BF_TRY(bf_arena_child(s->state.arena, "merge", SIZE_MAX, &s->of_merge, err));
	bf_arena_reset(s->of_merge);
	if (sort->ranges == NULL)
		return bf_merge_new(s->of_merge, &sort->all, &s->merge, err);
	return bf_run_ranges_merge(s->of_merge, sort->ranges, task->position, task->number, &s->merge,
							   err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Sort *sort = (const Sort *) op;
	State *s = (State *) state;

	if (sort->runs == NULL)
		return bf_sorter_next(sort->sorters[0], out, err);
	if (task->data == NULL)
		BF_TRY(begin_merge(sort, s, task, err));
	task->data = s->merge;
	return bf_merge_next(s->merge, out, err);
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	if (((Sort *) op)->range != NULL || filter->narrows)
		return false;
	bf_operator_push_filter(op->inputs[0], lane, filter);
	return true;
}

BfStatus
bf_sort_new(BfOperator *input, BfOrder order, int32_t n_kept, bool stable, BfRowRange *range,
			BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), start, next_task, .next = next,
									  .push_filter = push_filter};
	Sort *s;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *s, &input, 1, &s, err));
	s->how = (BfSorting){order, input->shape, input->engine->spool,
						 .spilled = &s->op.count.spilled_bytes};
	s->op.shape.n_lanes = n_kept;
	s->stable = stable;
	s->how.with_ties = range != NULL && range->with_ties;
	s->range = order.n_keys > 0 ? range : NULL;
	*out = &s->op;
	return BF_OK;
}
