/*
 * exec/group/range.c: see range.h.
 */
#include "exec/group/range.h"

#define ALL_TAKEN (-1)

struct BfRangeReader
{
	BfArena *arena; /* borrowed */
	const BfPartsShape *shape;
	BfParts *const *writers;
	int32_t n_writers;
	int64_t *taken; /* batches by item */
	int32_t next;	/* item */
	int32_t end;
	BfPartsReader *reader;
	bool in_item; /* the reader is at the one before `next` */
};

typedef struct Worker
{
	BfStatus status;
	BfError err;
} Worker;

typedef struct Run
{
	BfRangeReader *range;
	BfPartial *const *partials;
	int32_t n_joined;
	Worker *workers;
	atomic_int next;
	atomic_bool failed;
} Run;

BfStatus
bf_range_new(BfArena *a, const BfPartsShape *shape, BfParts *const *writers, int32_t n_writers,
			 BfRangeReader **out, BfError *err)
{
	BfRangeReader *r;

	BF_NEW(a, r, 1, err);
	*r = (BfRangeReader){.arena = a, .shape = shape, .writers = writers, .n_writers = n_writers};
	BF_NEW(a, r->taken, shape->n_parts * n_writers, err);
	*out = r;
	return bf_parts_reader_new(a, shape, &r->reader, err);
}

void
bf_range_seek(BfRangeReader *r, int32_t first_part, int32_t end_part)
{
	r->next = first_part * r->n_writers;
	r->end = end_part * r->n_writers;
	r->in_item = false;
	memset(r->taken + r->next, 0, (size_t) (r->end - r->next) * sizeof *r->taken);
}

/* To the item's first batch that has not been taken. */
static BfStatus
enter(const BfRangeReader *r, int32_t item, BfPartsReader *reader, BfError *err)
{
	bf_parts_seek(reader, r->writers + item % r->n_writers, r->taken[item] != ALL_TAKEN,
				  item / r->n_writers);
	for (int64_t i = 0; i < r->taken[item]; i++)
		BF_TRY(bf_parts_read(reader, &(const BfLane *){NULL}, &(int32_t){0}, err));
	return BF_OK;
}

BfStatus
bf_range_read(BfRangeReader *r, const BfLane **lanes, int32_t *n, BfError *err)
{
	for (*n = 0;; r->in_item = true)
	{
		if (r->in_item)
			BF_TRY(bf_parts_read(r->reader, lanes, n, err));
		if (*n > 0 || r->next == r->end)
			return BF_OK;
		BF_TRY(enter(r, r->next++, r->reader, err));
	}
}

/* Threads ------------------------------------------------------------------------------------- */

static BfStatus
take_item(const Run *run, BfPartial *p, int32_t item, BfError *err)
{
	BfRangeReader *r = run->range;

	if (p->reader == NULL)
		BF_TRY(bf_parts_reader_new(p->arena, r->shape, &p->reader, err));
	BF_TRY(enter(r, item, p->reader, err));
	for (; !run->failed; r->taken[item]++)
	{
		const BfLane *lanes;
		int32_t n;

		BF_TRY(bf_parts_read(p->reader, &lanes, &n, err));
		if (n == 0)
		{
			r->taken[item] = ALL_TAKEN;
			break;
		}
		bf_probe_skip(p->probe, run->n_joined, lanes + p->feed->n_inputs);
		BF_TRY(bf_partial_take_lanes(p, lanes, n, err));
	}
	return BF_OK;
}

static void
work(void *arg, int thread)
{
	Run *run = arg;
	Worker *w = &run->workers[thread];

	for (int item = run->next++; item < run->range->end && !run->failed; item = run->next++)
	{
		bf_error_clear(&w->err);
		w->status = take_item(run, run->partials[thread], item, &w->err);
		w->status = w->status == BF_ERR_VALUE ? BF_OK : w->status;
		if (w->status != BF_OK)
			run->failed = true;
	}
}

BfStatus
bf_range_share(BfRangeReader *r, BfPartial *const *partials, int32_t n, int32_t n_joined,
			   BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(r->arena);
	Run run = {.range = r, .partials = partials, .n_joined = n_joined, .next = r->next};
	BfStatus status = BF_OK;

	if (r->next == r->end)
		return BF_OK;
	BF_NEW(r->arena, run.workers, n, err);
	bf_arena_host(r->arena)->threads->run(n, work, &run);
	for (const Worker *w = run.workers; status == BF_OK && w < run.workers + n; w++)
		if (w->status != BF_OK)
		{
			*err = w->err;
			status = w->status;
		}
	bf_arena_rewind(r->arena, mark);
	return status;
}
