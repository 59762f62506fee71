/*
 * engine/operator/unnest.c: see unnest.h.
 */
#include "engine/operator/unnest.h"

#include "base/owner.h"
#include "engine/compute/columns.h"
#include "engine/pipeline/engine.h"
#include "json/stored_order.h"
#include "json/walk.h"

typedef struct Unnest
{
	BfOperator op;
	BfUnnesting how;
	bool of_arrays;
} Unnest;

typedef struct State
{
	BfState state;
	const BfChunk *input; /* NULL: all of it has been given */
	int32_t row;
	BfArrayReader elements; /* of that row; of a count only `next` and `n` */
	BfJsonWalk walk;		/* of a JSON array, of which `elements` has only `next` */
	BfJsonKeys keys;		/* of a JSON object, of which `elements` has `next` and `n` */
	BfView value;			/* of that row */
	bool is_stuck;			/* the row has another JSON type */
	BfFetcher out;
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	State *s = (State *) state;

	BF_TRY(bf_json_keys_init(state->arena, &s->keys, err));
	BF_TRY(bf_fetcher_init(state->arena, op->shape.n_lanes, &s->out, err));
	for (int32_t i = ((Unnest *) op)->how.n_kept; i < op->shape.n_lanes; i++)
		BF_TRY(bf_lane_room(state->arena, op->shape.kinds[i], &s->out.rooms[i], err));
	return BF_OK;
}

/* Returns false if the chunk has no further row. */
static bool
enter_next_row(const Unnest *u, State *s)
{
	const BfLane *lane = &s->input->lanes[u->how.lane];

	if (++s->row == s->input->n || !bf_valid(s->input->rows, s->row))
		s->row = bf_bits_next(s->input->rows, s->input->n, s->row);
	s->elements = (BfArrayReader){0};
	if (s->row < 0 || !bf_valid(lane->valid, s->row))
		return s->row >= 0;
	if (u->of_arrays)
		s->elements = bf_array_read(&u->how.layout, bf_lane_view(lane, s->row));
	else
		s->elements.n = lane->data.ints[s->row];
	return true;
}

/* Lists the input's row for each row of the result, and returns their number. */
static int32_t
take_elements(const Unnest *u, State *s, uint16_t *list)
{
	BfLaneRoom *rooms = &s->out.rooms[u->how.n_kept];
	int64_t *numbers = rooms[0].data;
	int32_t n = 0;

	for (int32_t i = 0; i <= u->of_arrays; i++)
		memset(rooms[i].valid, 0xff, sizeof rooms[i].valid);
	while (n < BF_BATCH_ROWS)
	{
		const int64_t left = s->elements.n - s->elements.next;
		const int32_t taken = (int32_t) (left < 0					? 0
										 : left < BF_BATCH_ROWS - n ? left
																	: BF_BATCH_ROWS - n);

		if (left > 0)
		{
			for (int32_t i = 0; i < taken; i++)
			{
				numbers[n + i] = s->elements.next + 1 + i;
				list[n + i] = (uint16_t) s->row;
			}
			if (u->of_arrays)
				bf_array_take(&s->elements, taken, &rooms[1], n);
			else
				s->elements.next += taken;
			n += taken;
		}
		else if (!enter_next_row(u, s))
			break;
		else if (s->elements.n <= 0 && u->how.keeps_empty)
		{
			for (int32_t i = 0; i <= u->of_arrays; i++)
				bf_lane_put(&rooms[i], i == 0 ? BF_LANE_INT : u->how.layout.kind, n,
							(BfCell){.is_null = true});
			list[n++] = (uint16_t) s->row;
		}
	}
	return n;
}

/* Returns false if the chunk has no further row, or if that has another JSON type. */
static bool
enter_next_json(const Unnest *u, State *s)
{
	const BfLane *lane = &s->input->lanes[u->how.lane];

	s->row = bf_bits_next(s->input->rows, s->input->n, s->row + 1);
	s->elements.next = s->elements.n = 0;
	s->walk = (BfJsonWalk){NULL, NULL, false};
	if (s->row < 0 || !bf_valid(lane->valid, s->row))
		return s->row >= 0;
	s->value = bf_lane_view(lane, s->row);
	s->is_stuck = bf_json_kind(s->value) != (u->how.of_keys ? BF_JSON_OBJECT : BF_JSON_ARRAY);
	if (!s->is_stuck)
		s->walk = bf_json_walk(s->value);
	return !s->is_stuck;
}

static BfStatus
next_json_element(const Unnest *u, State *s, BfView *out, bool *found, BfError *err)
{
	if (!u->how.of_keys)
	{
		*found = s->walk.at != NULL && bf_json_next(&s->walk, NULL, out);
		return BF_OK;
	}
	if (s->walk.at != NULL)
		BF_TRY(bf_json_list_keys(&s->keys, s->value, &s->elements.n, err));
	s->walk.at = NULL;
	*found = s->elements.next < s->elements.n;
	if (*found)
		*out = bf_json_listed_key(&s->keys, s->elements.next);
	return BF_OK;
}

/* The same as take_elements, for JSON. Number 0 stands for the row of an empty array. */
static BfStatus
take_json_elements(const Unnest *u, State *s, uint16_t *list, int32_t *n_listed, BfError *err)
{
	BfLaneRoom *rooms = &s->out.rooms[u->how.n_kept];
	int64_t *numbers = rooms[0].data;
	BfView *elements = rooms[1].data;
	int32_t n = 0;

	memset(rooms[0].valid, 0xff, sizeof rooms[0].valid);
	for (bool is_new = false; n < BF_BATCH_ROWS;)
	{
		bool found;

		BF_TRY(next_json_element(u, s, &elements[n], &found, err));
		if (found || (is_new && u->how.keeps_empty))
		{
			numbers[n] = found ? ++s->elements.next : 0;
			if (!found)
			{
				elements[n] = (BfView){NULL, 0};
				bf_validity_set(rooms[0].valid, n, false);
			}
			list[n++] = (uint16_t) s->row;
			is_new = false;
		}
		else if (!(is_new = enter_next_json(u, s)))
			break;
	}
	memcpy(rooms[1].valid, rooms[0].valid, sizeof rooms[1].valid);
	*n_listed = n;
	return BF_OK;
}

typedef struct Refusal
{
	BfFunction *function;
	BfCell value;
} Refusal;

static BfStatus
refuse(void *refusal, BfError *err)
{
	Refusal *r = refusal;

	return r->function->call(r->function, &r->value, &(BfCell){0}, err);
}

/* A value of another JSON type fails after the rows before it. */
static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Unnest *u = (const Unnest *) op;
	State *s = (State *) state;
	uint16_t list[BF_BATCH_ROWS];
	int32_t n;

	if (s->is_stuck)
		return bf_owner_call(refuse, &(Refusal){u->how.refuse_json, {.v.view = s->value}}, err);
	if (s->input == NULL)
	{
		BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, out, err));
		if (*out == NULL || (*out)->n_selected == 0)
			return BF_OK;
		s->input = *out;
		s->row = -1;
	}
	if (u->how.refuse_json != NULL)
		BF_TRY(take_json_elements(u, s, list, &n, err));
	else
		n = take_elements(u, s, list);
	for (int32_t i = 0; n > 0 && i < op->shape.n_lanes; i++)
		if (i < u->how.n_kept)
			BF_TRY(bf_lane_gather(state->arena, &s->input->lanes[i], list, n, &s->out.rooms[i],
								  &s->out.lanes[i], err));
		else
			s->out.lanes[i] = bf_lane_close(&s->out.rooms[i], op->shape.kinds[i], n);
	s->input = s->row < 0 ? NULL : s->input;
	bf_chunk_set(&s->out.chunk, s->out.lanes, n);
	*out = &s->out.chunk;
	return BF_OK;
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	if (lane < ((Unnest *) op)->how.n_kept)
		bf_operator_push_filter(op->inputs[0], lane, filter);
	return lane < ((Unnest *) op)->how.n_kept;
}

BfStatus
bf_unnest_new(BfOperator *input, BfUnnesting how, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), .begin = begin, .next = next,
									  .push_filter = push_filter};
	BfLaneKind *kinds;
	Unnest *u;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *u, &input, 1, &u, err));
	u->how = how;
	u->of_arrays = input->shape.kinds[how.lane] == BF_LANE_BYTES;
	BF_TRY(bf_operator_shape(&u->op, how.n_kept + 1 + u->of_arrays, &kinds, err));
	for (int32_t i = 0; i < u->op.shape.n_lanes; i++)
		kinds[i] = i < how.n_kept	 ? input->shape.kinds[i]
				   : i == how.n_kept ? BF_LANE_INT
									 : how.layout.kind;
	*out = &u->op;
	return BF_OK;
}
