/*
 * engine/sort/sort.c: see sort.h.
 */
#include "engine/sort/sort.h"

#include "engine/pipeline/driver.h"
#include "engine/sort/sorter.h"

typedef struct Sort
{
	BfOperator op;
	BfSorting how;
	bool stable;
	BfRowRange *range;
	/* The members of one run. */
	BfRuntimeFilter filter; /* without a maker: it is not used */
	BfSorter *all;			/* NULL: there is no row, or its task has been given */
} Sort;

typedef struct State
{
	BfState state;
	BfSorter *sorter; /* NULL until a chunk has come */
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
start(BfOperator *op, BfError *err)
{
	Sort *sort = (Sort *) op;

	sort->all = NULL;
	BF_TRY(read_limit(sort, err));
	BF_TRY(bf_operator_start(op->inputs[0], err));
	sort->how.bytes_max = sort->stable ? bf_spool_working_bytes(op->engine->spool)
									   : bf_engine_worker_bytes(op->engine);
	BF_TRY(bf_drain(op->inputs[0], sort->stable, consume, op, err));
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
	{
		const State *s = (const State *) op->states[slot];

		if (s != NULL && sort->all != NULL)
			BF_TRY(bf_sorter_absorb(sort->all, s->sorter, err));
		else if (s != NULL)
			sort->all = s->sorter;
	}
	return BF_OK;
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Sort *sort = (Sort *) op;

	(void) demand;
	(void) err;
	if (sort->all != NULL)
		*task = (BfTask){op, .owner_only = bf_order_needs_owner(sort->how.order),
						 .rows = bf_sorter_rows(sort->all), .data = sort->all};
	sort->all = NULL;
	return BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	(void) op;
	(void) state;
	return bf_sorter_next(task->data, out, err);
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
