/*
 * engine/operator/rows.c: see rows.h.
 */
#include "engine/operator/rows.h"

#include "engine/compute/columns.h"
#include "engine/pipeline/engine.h"

#define TEXT_BYTES_MAX ((size_t) 1 << 20)
/* If not all rows may be wanted, the first chunk has one, and each further one so many times more.
 */
#define GROWTH 2

typedef struct Rows
{
	BfOperator op;
	BfRowSupply *supply;
	bool has_given_task;
} Rows;

struct BfRowBuffer
{
	BfState state;
	BfShape shape;
	BfArena *texts;
	BfFetcher out;
	int32_t n;
	int32_t n_max;
};

bool
bf_row_buffer_is_full(const BfRowBuffer *b)
{
	return b->n == b->n_max || (b->n % 16 == 0 && bf_arena_used(b->texts) > TEXT_BYTES_MAX);
}

BfStatus
bf_row_buffer_add(BfRowBuffer *b, const BfCell *cells, BfError *err)
{
	for (int32_t i = 0; i < b->shape.n_lanes; i++)
	{
		BfCell cell = cells[i];

		if (b->shape.kinds[i] == BF_LANE_BYTES && !cell.is_null)
			BF_TRY_PTR(b->texts, cell.v.view.ptr,
					   bf_arena_memdup(b->texts, cell.v.view.ptr, cell.v.view.len), err);
		bf_lane_put(&b->out.rooms[i], b->shape.kinds[i], b->n, cell);
	}
	b->n++;
	return BF_OK;
}

static BfStatus
start(BfOperator *op, BfError *err)
{
	(void) err;
	((Rows *) op)->has_given_task = false;
	return BF_OK;
}

/* The task's number is the size of its next chunk, and 0 at its end. */
static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	(void) err;
	if (!((Rows *) op)->has_given_task)
		*task = (BfTask){op, .owner_only = true, .number = demand.whole ? BF_BATCH_ROWS : 1};
	((Rows *) op)->has_given_task = true;
	return BF_OK;
}

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	BfRowBuffer *b = (BfRowBuffer *) state;

	b->shape = op->shape;
	BF_TRY(bf_fetcher_init(state->arena, op->shape.n_lanes, &b->out, err));
	for (int32_t i = 0; i < op->shape.n_lanes; i++)
		BF_TRY(bf_lane_room(state->arena, op->shape.kinds[i], &b->out.rooms[i], err));
	return bf_arena_child(state->arena, "texts of rows", SIZE_MAX, &b->texts, err);
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	BfRowSupply *supply = ((Rows *) op)->supply;
	BfRowBuffer *b = (BfRowBuffer *) state;
	bool ended = task->number == 0;

	bf_arena_reset(b->texts);
	b->n = 0;
	b->n_max = (int32_t) task->number;
	if (!ended)
		BF_TRY(supply->fill(supply, b, &ended, err));
	task->number = ended ? 0 : b->n_max < BF_BATCH_ROWS ? b->n_max * GROWTH : BF_BATCH_ROWS;
	if (b->n == 0)
		return BF_OK;
	for (int32_t i = 0; i < op->shape.n_lanes; i++)
		b->out.lanes[i] = bf_bits_next(b->out.rooms[i].valid, b->n, 0) < 0
							  ? bf_lane_nulls(op->shape.kinds[i])
							  : bf_lane_close(&b->out.rooms[i], op->shape.kinds[i], b->n);
	bf_chunk_set(&b->out.chunk, b->out.lanes, b->n);
	*out = &b->out.chunk;
	return BF_OK;
}

BfStatus
bf_rows_new(BfEngine *e, BfShape shape, BfRowSupply *supply, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(BfRowBuffer), start, next_task, begin, .next = next};
	Rows *r;

	BF_TRY(bf_operator_new(e, &methods, sizeof *r, NULL, 0, &r, err));
	r->op.shape = shape;
	r->supply = supply;
	*out = &r->op;
	return BF_OK;
}
