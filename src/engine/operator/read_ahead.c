/*
 * engine/operator/read_ahead.c: see read_ahead.h.
 */
#include "engine/operator/read_ahead.h"

#include "vec/copy.h"

struct BfReadAhead
{
	BfOperator op;
	BfSplitSupply *supply;
	BfStream *stream;
};

/* A chunk of one row and no lanes that carries a batch. In a queue, the batch's copy follows it. */
typedef struct Parcel
{
	_Alignas(16) BfChunk chunk; /* first: it stands for the whole */
	BfScanSplit *split;
	const BfBatch *batch;
} Parcel;

typedef struct State
{
	BfState state;
	Parcel parcel;
} State;

static const Parcel *
parcel_of(const BfChunk *chunk)
{
	return (const Parcel *) (const void *) chunk;
}

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	BfSplitSupply *supply = ((BfReadAhead *) op)->supply;

	(void) demand;
	BF_TRY(supply->open(supply, task, err));
	task->source = task->data != NULL ? op : NULL;
	return BF_OK;
}

/* The task's position counts its parcels. */
static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	Parcel *p = &((State *) (void *) state)->parcel;
	const bool is_first = task->position++ == 0;

	(void) op;
	p->chunk.n = p->chunk.n_selected = 1;
	p->chunk.rows[0] = 1;
	p->split = task->data;
	p->batch = NULL;
	if (!is_first)
		BF_TRY(p->split->reader->next(p->split->reader, &p->batch, err));
	*out = is_first || p->batch != NULL ? &p->chunk : NULL;
	return BF_OK;
}

static void
end_task(BfOperator *op, BfTask *task)
{
	BfSplitSupply *supply = ((BfReadAhead *) op)->supply;

	supply->close(supply, task->data);
}

static size_t
copy_bytes(const BfChunk *chunk)
{
	const BfBatch *batch = parcel_of(chunk)->batch;
	const size_t bytes = batch == NULL ? 0 : bf_batch_copy_bytes(batch);

	return bytes == SIZE_MAX ? bytes : sizeof(Parcel) + bytes;
}

/* The epochs of copied dictionaries count down, so they never meet a reader's, which count up. */
static const BfChunk *
copy(const BfChunk *chunk, const BfTask *task, void *to)
{
	Parcel *p = to;

	*p = *parcel_of(chunk);
	if (p->batch != NULL)
		p->batch = bf_batch_copy(p->batch, UINT64_MAX - (uint64_t) task->position, p + 1);
	return &p->chunk;
}

BfStatus
bf_read_ahead_new(BfArena *a, BfSplitSupply *supply, int32_t n_threads, BfStreamLimits limits,
				  BfReadAhead **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State),		.next_task = next_task,	  .next = next,
									  .end_task = end_task, .copy_bytes = copy_bytes, .copy = copy};
	BfReadAhead *r;
	BfEngine *e;

	BF_TRY(bf_engine_new(a, NULL, &e, err));
	e->n_workers = 1 + n_threads;
	BF_TRY(bf_operator_new(e, &methods, sizeof *r, NULL, 0, &r, err));
	r->supply = supply;
	BF_TRY(bf_stream_open_delegating(&r->op, limits, &r->stream, err));
	*out = r;
	return BF_OK;
}

BfStatus
bf_read_ahead_next(BfReadAhead *r, BfScanSplit **split, const BfBatch **batch, BfError *err)
{
	const BfChunk *chunk;

	BF_TRY(bf_stream_next(r->stream, &chunk, err));
	*split = chunk == NULL ? NULL : parcel_of(chunk)->split;
	*batch = chunk == NULL ? NULL : parcel_of(chunk)->batch;
	return BF_OK;
}

void
bf_read_ahead_halt(BfReadAhead *r)
{
	bf_engine_halt(r->op.engine);
}

int64_t
bf_read_ahead_end(BfReadAhead *r)
{
	const int64_t n_threads = bf_engine_threads(r->op.engine);

	bf_read_ahead_halt(r);
	bf_stream_close(&r->stream);
	return n_threads;
}
