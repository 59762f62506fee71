/*
 * engine/join/top.c: puts the operators of a top join together; see top.h.
 */
#include "engine/join/top.h"

#include "engine/join/top_internal.h"
#include "engine/operator/materialize.h"
#include "engine/pipeline/engine.h"
#include "engine/sort/sort.h"

/* The probe side, with one more lane for the numbers of its rows if their order matters. If nothing
 * needs the rows stored, they pass as they come, and that lane is absent. */
typedef struct Probe
{
	BfOperator op; /* its inputs are a reader of the store, and the store */
	BfOperator *rows;
	BfOperator *from; /* in this run: `rows` or the reader */
	const BfJoining *how;
	const BfOperator *join;
} Probe;

typedef struct ProbeState
{
	BfState state;
	BfLane *lanes;
	BfChunk chunk;
} ProbeState;

/* The join's rows in the order of the probe side. */
typedef struct Result
{
	BfOperator op; /* its input is the sort of the join's rows by their numbers */
	BfOperator *from;
	const Probe *probe;
} Result;

/* Does the join, which has started, mix up rows whose order matters? */
static bool
needs_sort(const Probe *p)
{
	const BfJoinTop *top = p->how->top;

	return top->keeps_order &&
		   (((const BfiJoinBuild *) p->join->inputs[1])->spilled ||
			(top->count > 1 && p->how->pairs && p->how->probe_rows != BF_JOIN_NONE));
}

/* The probe side ------------------------------------------------------------------------------ */

static bool
is_stored(const Probe *p)
{
	return p->op.inputs[1]->arena != NULL;
}

static BfStatus
start_probe(BfOperator *op, BfError *err)
{
	Probe *p = (Probe *) op;

	p->from = is_stored(p) || needs_sort(p) ? op->inputs[0] : p->rows;
	return bf_operator_start(p->from, err);
}

static BfStatus
next_probe_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	return bf_operator_next_task(((Probe *) op)->from, demand, task, err);
}

static BfStatus
begin_probe(BfOperator *op, BfState *state, BfError *err)
{
	BF_NEW(state->arena, ((ProbeState *) state)->lanes, op->shape.n_lanes + 1, err);
	return BF_OK;
}

static BfStatus
next_probe(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Probe *p = (const Probe *) op;
	const int32_t n = p->rows->shape.n_lanes;
	ProbeState *s = (ProbeState *) state;

	BF_TRY(bf_operator_next(p->from, state->slot, task, out, err));
	if (p->from != p->rows || *out == NULL || (*out)->n_selected == 0)
		return BF_OK;
	for (int32_t i = 0; i < n; i++)
		s->lanes[i] = (*out)->lanes[i];
	s->lanes[n] = bf_lane_nulls(BF_LANE_INT);
	s->chunk = **out;
	s->chunk.lanes = s->lanes;
	*out = &s->chunk;
	return BF_OK;
}

static bool
push_probe_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	const Probe *p = (const Probe *) op;

	if (!is_stored(p))
		bf_operator_push_filter(p->rows, lane, filter);
	return !is_stored(p);
}

static BfStatus
probe_new(BfOperator *rows, const BfJoining *how, Probe **out, BfError *err)
{
	static const BfMethods methods = {sizeof(ProbeState), start_probe,
									  next_probe_task,	  begin_probe,
									  next_probe,		  .push_filter = push_probe_filter};
	const int32_t n = rows->shape.n_lanes;
	BfOperator *inputs[2];
	int32_t *lanes;

	BF_NEW(rows->engine->arena, lanes, n + 1, err);
	for (int32_t i = 0; i < n; i++)
		lanes[i] = i;
	lanes[n] = BF_MATERIALIZED_NUMBER;
	BF_TRY(bf_materialize_new(rows, how->top->keeps_order, &inputs[1], err));
	inputs[1]->keeps = false;
	BF_TRY(
		bf_materialized_reader_new(inputs[1], lanes, n + how->top->keeps_order, &inputs[0], err));
	BF_TRY(bf_operator_new(rows->engine, &methods, sizeof **out, inputs, 2, out, err));
	(*out)->rows = rows;
	(*out)->how = how;
	return BF_OK;
}

/* The result ---------------------------------------------------------------------------------- */

static BfOperator *
join_of(const BfOperator *result)
{
	return result->inputs[0]->inputs[0];
}

static BfStatus
start_result(BfOperator *op, BfError *err)
{
	Result *r = (Result *) op;

	BF_TRY(bf_operator_start(join_of(op), err));
	r->from = needs_sort(r->probe) ? op->inputs[0] : join_of(op);
	return bf_operator_start(r->from, err);
}

static BfStatus
next_result_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	return bf_operator_next_task(((Result *) op)->from, demand, task, err);
}

static BfStatus
next_result(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	return bf_operator_next(((Result *) op)->from, state->slot, task, out, err);
}

static bool
push_result_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	bf_operator_push_filter(join_of(op), lane, filter);
	return true;
}

/* The join's last lane has the numbers. The matches of one row come from one task, in their order.
 */
static BfStatus
result_new(BfOperator *join, const Probe *probe, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {0, start_result, next_result_task, .next = next_result,
									  .push_filter = push_result_filter};
	const int32_t n = join->shape.n_lanes - 1;
	BfSortKey *by_number;
	BfOperator *sort;
	Result *r;

	BF_NEW(join->engine->arena, by_number, 1, err);
	by_number->lane = n;
	BF_TRY(bf_sort_new(join, (BfOrder){1, by_number}, n, true, NULL, &sort, err));
	BF_TRY(bf_operator_new(join->engine, &methods, sizeof *r, &sort, 1, &r, err));
	r->probe = probe;
	*out = &r->op;
	return BF_OK;
}

/* The whole ----------------------------------------------------------------------------------- */

static BfStatus
add_reducer(const Probe *probe, BfOperator **build, BfError *err)
{
	const BfJoining *how = probe->how;
	BfOperator *reader;
	int32_t *lanes;

	BF_NEW(probe->op.engine->arena, lanes, how->n_keys + 1, err);
	for (int32_t k = 0; k < how->n_keys; k++)
		lanes[k] = how->probe_keys[k];
	lanes[how->n_keys] = how->top->bound;
	BF_TRY(bf_materialized_reader_new(probe->op.inputs[1], lanes,
									  how->n_keys + (how->top->bound != BF_JOIN_NO_LANE), &reader,
									  err));
	return bfi_top_reducer_new(reader, *build, how, build, err);
}

BfStatus
bf_top_join_new(BfOperator *probe, BfOperator *build, const BfJoining *how, BfOperator **out,
				BfError *err)
{
	BfArena *a = probe->engine->arena;
	BfJoinLane *outputs;
	BfJoining *own;
	Probe *p;

	BF_ASSERT(how->top->count > 0 && how->top->offset + how->top->count <= BF_JOIN_TOP_MAX);
	BF_ASSERT(how->build_rows == BF_JOIN_NONE && !how->keeps_table && how->range == NULL);
	BF_TRY_PTR(a, own, bf_arena_memdup(a, how, sizeof *how), err);
	BF_NEW(a, outputs, how->n_outputs + 1, err);
	for (int32_t i = 0; i < how->n_outputs; i++)
		outputs[i] = how->outputs[i];
	outputs[how->n_outputs] = (BfJoinLane){false, probe->shape.n_lanes};
	own->outputs = outputs;
	own->n_outputs += how->top->keeps_order;
	BF_TRY(probe_new(probe, own, &p, err));
	if (!how->top->build_is_small)
		BF_TRY(add_reducer(p, &build, err));
	BF_TRY(bf_join_new(&p->op, build, own, out, err));
	p->join = *out;
	return how->top->keeps_order ? result_new(*out, p, out, err) : BF_OK;
}
