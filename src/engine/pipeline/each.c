/*
 * engine/pipeline/each.c: see each.h. The loop is a source with one task for each round, and
 * without rows.
 */
#include "engine/pipeline/each.h"

#include "engine/pipeline/driver.h"

typedef struct Loop
{
	BfOperator op;
	BfEachFn fn;
	void *arg;
	int32_t n;
	int32_t n_begun;
	int64_t rows;
} Loop;

static BfStatus
next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err)
{
	Loop *l = (Loop *) op;

	(void) demand;
	(void) err;
	if (l->n_begun < l->n)
		*task = (BfTask){op, .rows = l->rows / l->n + 1, .number = l->n_begun++};
	return BF_OK;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	const Loop *l = (const Loop *) op;

	(void) state;
	*out = NULL;
	return l->fn(l->arg, (int32_t) task->number, err);
}

static BfStatus
refuse_rows(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err)
{
	(void) sink;
	(void) slot;
	BF_NEVER(err, chunk != NULL);
	return BF_OK;
}

BfStatus
bf_engine_each(BfEngine *e, int32_t n, int64_t rows, BfEachFn fn, void *arg, BfError *err)
{
	static const BfMethods methods = {.next_task = next_task, .next = next};
	Loop l = {.op = {.methods = &methods, .engine = e}, .fn = fn, .arg = arg, .n = n, .rows = rows};
	BfStatus status;

	if (n <= 1)
		return n == 1 ? fn(arg, 0, err) : BF_OK;
	status = bf_drain(&l.op, false, refuse_rows, NULL, err);
	bf_operator_stop(&l.op);
	return status;
}
