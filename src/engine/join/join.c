/*
 * engine/join/join.c: the operator; see join.h.
 *
 * It passes on the tasks of its probe side. When those have ended it may have tasks of its own: the
 * partitions, or ranges of the table's rows.
 */
#include "engine/join/join.h"

#include "engine/join/internal.h"
#include "engine/operator/pause.h"
#include "engine/pipeline/engine.h"

#define TASK_ROWS 65536

typedef enum Phase
{
	PHASE_PROBE,
	PHASE_PROBED, /* its last tasks may still run */
	PHASE_OWN,
	PHASE_DONE
} Phase;

typedef struct Join
{
	BfOperator op;
	BfJoining how;
	BfiJoinBuild *build;
	const BfJoining *ways[2]; /* as it is given, and reversed */
	BfOperator *pause;		  /* of the given build side; NULL: the join is never reversed */
	/* The members of one run. */
	Phase phase;
	BfiJoinSide side; /* the probe side's partitions */
	int64_t next;	  /* partition, or row of the table */
} Join;

typedef struct State
{
	BfState state;
	BfiProber *prober;
	BfParts *parts; /* NULL until needed, as is the next */
	BfiPartJoiner *joiner;
} State;

/* Reversing ----------------------------------------------------------------------------------- */

static bool
is_reversible(const BfJoining *how)
{
	return how->build_rows_max > 0 && how->pairs && how->probe_rows == BF_JOIN_NONE &&
		   how->build_rows == BF_JOIN_NONE && (how->n_keys > 0 || how->range != NULL) &&
		   how->top == NULL && !how->never_spills;
}

static BfStatus
reverse_lanes(BfArena *a, const BfJoinLane **lanes, int32_t n, BfError *err)
{
	BfJoinLane *reversed;

	BF_NEW(a, reversed, n, err);
	for (int32_t i = 0; i < n; i++)
		reversed[i] = (BfJoinLane){!(*lanes)[i].of_build, (*lanes)[i].lane};
	*lanes = reversed;
	return BF_OK;
}

static BfJoinBound
reversed_bound(BfJoinBound b)
{
	return bfi_range_has(&b) ? (BfJoinBound){b.probe, b.build, b.strict, b.collation} : b;
}

static BfStatus
reverse_range(BfArena *a, const BfJoinRange **range, BfError *err)
{
	BfJoinRange *reversed;

	BF_NEW(a, reversed, 1, err);
	*reversed = (BfJoinRange){reversed_bound((*range)->lower), reversed_bound((*range)->upper)};
	*range = reversed;
	return BF_OK;
}

static BfStatus
new_reversed(BfArena *a, const BfJoining *how, const BfJoining **out, BfError *err)
{
	BfJoining *r;

	BF_TRY_PTR(a, r, bf_arena_memdup(a, how, sizeof *how), err);
	r->probe_keys = how->build_keys;
	r->build_keys = how->probe_keys;
	r->build_rows_expected = how->build_rows_max;
	r->build_rows_max = 0;
	*out = r;
	if (r->range != NULL)
		BF_TRY(reverse_range(a, &r->range, err));
	BF_TRY(reverse_lanes(a, &r->tested, r->n_tested, err));
	return reverse_lanes(a, &r->outputs, r->n_outputs, err);
}

static void
exchange_sides(Join *j)
{
	BfOperator *sink = &j->build->op;
	BfOperator *probe = sink->inputs[0];

	sink->inputs[0] = j->op.inputs[0];
	sink->inputs[0]->parent = sink;
	sink->shape = sink->inputs[0]->shape;
	j->op.inputs[0] = probe;
	probe->parent = &j->op;
	j->build->how = j->ways[probe == j->pause];
	j->how = *j->build->how;
}

/* The paused side outlasts the sink's first run. No table is kept from now on. */
static BfStatus
reverse(Join *j, BfError *err)
{
	j->build->op.keeps = false;
	bf_operator_stop(&j->build->op);
	exchange_sides(j);
	j->op.count.reversals++;
	BF_TRY(bf_pause_resume(j->pause, err));
	return bf_operator_start(&j->build->op, err);
}

/* Runs ---------------------------------------------------------------------------------------- */

/* After a failure, the build side may still be paused. */
static void
stop(BfOperator *op)
{
	Join *j = (Join *) op;

	if (j->pause == NULL)
		return;
	j->pause->keeps = false;
	if (op->inputs[0] == j->pause)
		exchange_sides(j);
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	Join *j = (Join *) op;
	const BfiJoinBuild *b = j->build;

	if (b->op.arena != NULL && !b->spilled)
		bf_join_table_reset_matches(b->table);
	BF_TRY(bf_operator_start(&j->build->op, err));
	if (b->gave_up)
		BF_TRY(reverse(j, err));
	j->side = (BfiJoinSide){.shape = b->side.shape};
	j->side.shape.kinds = op->inputs[0]->shape.kinds;
	j->side.shape.n_lanes = op->inputs[0]->shape.n_lanes;
	j->next = !b->spilled;
	j->phase = !b->spilled && b->table->columns->n == 1 && !bfi_join_keeps_unmatched(&j->how)
				   ? PHASE_DONE
				   : PHASE_PROBE;
	if (j->phase == PHASE_DONE)
		return BF_OK;
	for (int32_t k = 0; k < b->n_filters; k++)
		if (b->filters[k].maker != NULL)
			bf_operator_push_filter(op->inputs[0], j->how.probe_keys[k], &b->filters[k]);
	if (b->extremes.upper.maker != NULL)
		bf_operator_push_filter(op->inputs[0], j->how.range->upper.probe.lane, &b->extremes.upper);
	if (b->extremes.lower.maker != NULL)
		bf_operator_push_filter(op->inputs[0], j->how.range->lower.probe.lane, &b->extremes.lower);
	return bf_operator_start(op->inputs[0], err);
}

/* Tasks --------------------------------------------------------------------------------------- */

static BfStatus
end_probing(Join *j, BfError *err)
{
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
	{
		const State *s = (const State *) j->op.states[slot];

		if (s == NULL || s->parts == NULL)
			continue;
		BF_TRY(bf_parts_flush(s->parts, err));
		j->side.list[j->side.n++] = s->parts;
	}
	bf_operator_stop(j->op.inputs[0]);
	j->phase = PHASE_OWN;
	return BF_OK;
}

static void
cut_own_task(Join *j, BfTask *task)
{
	const BfiJoinBuild *b = j->build;
	const int64_t end = b->spilled ? b->side.shape.n_parts : (int64_t) b->table->columns->n;

	if (j->next >= end)
		j->phase = PHASE_DONE;
	else if (b->spilled)
	{
		*task = (BfTask){&j->op,
						 .owner_only = j->how.range != NULL && bfi_range_needs_owner(j->how.range),
						 .number = j->next++};
		task->rows = bf_parts_size(j->side.list, j->side.n, (int32_t) task->number).rows +
					 bf_parts_size(b->side.list, b->side.n, (int32_t) task->number).rows;
	}
	else
	{
		*task = (BfTask){&j->op, .position = j->next};
		j->next = task->number = end - j->next < TASK_ROWS ? end : j->next + TASK_ROWS;
		task->rows = task->number - task->position;
	}
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Join *j = (Join *) op;
	const bool has_own = j->build->spilled || j->how.build_rows != BF_JOIN_NONE;

	if (j->phase == PHASE_PROBE)
	{
		demand.whole |= j->build->spilled || (!j->how.pairs && has_own);
		BF_TRY(bf_operator_next_task(op->inputs[0], demand, task, err));
		if (task->source != NULL || task->later)
			return BF_OK;
		j->phase = has_own ? PHASE_PROBED : PHASE_DONE;
	}
	task->later = j->phase == PHASE_PROBED && !demand.idle;
	if (j->phase == PHASE_PROBED && demand.idle)
		BF_TRY(end_probing(j, err));
	if (j->phase == PHASE_OWN)
		cut_own_task(j, task);
	return BF_OK;
}

/* Chunks -------------------------------------------------------------------------------------- */

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	return bfi_prober_new(state->arena, op, ((Join *) op)->build, &((State *) state)->prober, err);
}

static BfStatus
write_parts(Join *j, State *s, const BfChunk *chunk, BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64_t rows[BF_VALIDITY_WORDS];
	int64_t hashes[BF_BATCH_ROWS];

	if (s->parts == NULL)
		BF_TRY(bf_parts_new(s->state.arena, &j->side.shape, &s->parts, err));
	(void) bf_join_keys(chunk, j->how.probe_keys, j->how.n_keys, keys, rows);
	bf_hash_rows(keys, j->how.n_keys, BF_HASH_SEED, chunk->rows, chunk->n, hashes);
	if (bfi_join_keeps_unmatched(&j->how))
		memcpy(rows, chunk->rows, sizeof rows);
	else
		bf_hash_filter_narrow(&j->build->hashes, hashes, rows, chunk->n);
	j->op.count.partitioned_rows += bf_validity_count(rows, chunk->n);
	return bf_parts_write_hashed(s->parts, chunk->lanes, hashes, rows, chunk->n, err);
}

static BfStatus
next_of_partition(Join *j, State *s, BfTask *task, const BfChunk **out, BfError *err)
{
	if (s->joiner == NULL)
		BF_TRY(bfi_part_joiner_new(s->state.arena, j->build, &j->side, s->prober, &s->joiner, err));
	if (task->position++ == 0)
		bfi_part_joiner_begin(s->joiner, (int32_t) task->number);
	return bfi_part_joiner_next(s->joiner, out, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	Join *j = (Join *) op;
	State *s = (State *) state;
	const BfChunk *chunk;

	if (task->source == op)
		return j->build->spilled ? next_of_partition(j, s, task, out, err)
								 : bfi_prober_build_rows(s->prober, j->build->table,
														 &task->position, task->number, out, err);
	BF_TRY(bfi_prober_next(s->prober, out, err));
	if (*out != NULL)
		return BF_OK;
	BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, &chunk, err));
	if (chunk == NULL)
		return BF_OK;
	if (chunk->n_selected > 0 && j->build->spilled)
		BF_TRY(write_parts(j, s, chunk, err));
	else if (chunk->n_selected > 0)
	{
		BF_TRY(bfi_prober_begin(s->prober, j->build->table, chunk, (BfiJoinPass){NULL, true}, err));
		BF_TRY(bfi_prober_next(s->prober, out, err));
	}
	*out = *out != NULL ? *out : &bf_empty_chunk;
	return BF_OK;
}

/* A row that fails the filter would only make pairs that fail it. If it is dropped, a row of the
 * other side may come out with NULLs instead. Such a row fails too, so the filter stays here then.
 */
static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	const BfJoining *how = &((Join *) op)->how;
	const BfJoinLane from = how->outputs[lane];
	const int32_t *keys[2] = {how->probe_keys, how->build_keys};
	const BfJoinRows own = from.of_build ? how->build_rows : how->probe_rows;
	const BfJoinRows other = from.of_build ? how->probe_rows : how->build_rows;

	/* In a top join, a later row of the build side would take the place of a dropped one. */
	if (how->top != NULL && from.of_build)
		return false;
	if (from.lane == BF_JOIN_MARK || (filter->narrows && (other != BF_JOIN_NONE || from.of_build)))
		return false;
	bf_operator_push_filter(op->inputs[from.of_build], from.lane, filter);
	/* A row of the other side whose equal key fails can only match rows that are dropped. */
	for (int32_t k = 0; !filter->narrows && own != BF_JOIN_MARKED && k < how->n_keys; k++)
		if (keys[from.of_build][k] == from.lane)
			bf_operator_push_filter(op->inputs[!from.of_build], keys[!from.of_build][k], filter);
	return filter->narrows || (own != BF_JOIN_UNMATCHED && other != BF_JOIN_UNMATCHED);
}

BfStatus
bf_join_new(BfOperator *probe, BfOperator *build, const BfJoining *how, BfOperator **out,
			BfError *err)
{
	static const BfMethods methods = {
		sizeof(State), start, next_task, begin, next, .stop = stop, .push_filter = push_filter};
	BfJoining *own;
	BfiJoinBuild *b;
	BfLaneKind *kinds;
	Join *j;

	BF_TRY_PTR(probe->engine->arena, own, bf_arena_memdup(probe->engine->arena, how, sizeof *how),
			   err);
	own->build_rows_max = is_reversible(how) ? how->build_rows_max : 0;
	if (is_reversible(how))
		BF_TRY(bf_pause_new(build, &build, err));
	BF_TRY(bfi_join_build_new(build, own, &b, err));
	BF_TRY(bf_operator_new(probe->engine, &methods, sizeof *j, (BfOperator *[]){probe, &b->op}, 2,
						   &j, err));
	BF_TRY(bf_operator_shape(&j->op, how->n_outputs, &kinds, err));
	for (int32_t i = 0; i < how->n_outputs; i++)
		kinds[i] = how->outputs[i].lane == BF_JOIN_MARK
					   ? BF_LANE_INT
					   : j->op.inputs[how->outputs[i].of_build]->shape.kinds[how->outputs[i].lane];
	j->how = *how;
	j->build = b;
	j->ways[0] = own;
	j->pause = is_reversible(how) ? build : NULL;
	*out = &j->op;
	return j->pause != NULL ? new_reversed(probe->engine->arena, how, &j->ways[1], err) : BF_OK;
}
