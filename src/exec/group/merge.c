/*
 * exec/group/merge.c: see merge.h.
 */
#include "exec/group/merge.h"

#include "exec/group/percentile.h"

/* Beyond this, a few huge keys fill the memory, and dividing them does not help. */
#define DEPTH_MAX 8
#define SUBPARTS 16

typedef struct Worker
{
	struct Run *run;
	BfStatesSink *sink;
	BfArena *arena;
	BfArena *scratch;
	BfPartsReader *reader;
	BfCollector *levels[DEPTH_MAX]; /* NULL until needed */
	BfStatus status;
	BfError err;
} Worker;

typedef struct Run
{
	const BfMerge *merge;
	Worker *workers;
	atomic_int next_part;
	atomic_bool failed;
} Run;

BfStatus
bf_merge_table(BfAggregate *table, BfStatesSink *sink, BfError *err)
{
	for (uint32_t first = 0;; first += BF_BATCH_ROWS)
	{
		BfStates s;

		BF_TRY(bf_aggregate_states(table, first, &s, err));
		if (s.n > 0)
			BF_TRY(sink->take(sink, &s, err));
		if (s.n < BF_BATCH_ROWS)
			return BF_OK;
	}
}

static BfStatus
make_level(Worker *w, int depth, BfError *err)
{
	BfCollecting how = *w->run->merge->how;

	how.what.bytes_max /= (size_t) w->run->merge->n_sinks;
	how.what.of_partition = true;
	how.shape.n_parts = SUBPARTS;
	how.shape.seed += ((uint64_t) depth + 1) * UINT64_C(0xd6e8feb86659fd93);
	if (depth == DEPTH_MAX - 1)
		how.what.bytes_max = SIZE_MAX / 2;
	return bf_collector_new(w->arena, &how, &w->levels[depth], err);
}

/* `counting`: the rows go into the table whatever the collector would do, until it overflows. */
static BfStatus
collect(Worker *w, BfCollector *c, bool counting, BfError *err)
{
	BfStates s = {.n_keys = c->how.what.n_keys};

	bf_parts_rewind(w->reader);
	while (!w->run->failed && !(counting && bf_collector_overflows(c)))
	{
		BF_TRY(bf_parts_read(w->reader, &s.lanes, &s.n, err));
		if (s.n == 0)
			return BF_OK;
		bf_bits_first(s.rows, s.n, BF_VALIDITY_WORDS);
		BF_TRY(counting ? bf_aggregate_add_states(c->table, &s, err)
						: bf_collector_add(c, &s, err));
	}
	return BF_OK;
}

static BfStatus
collect_percentiles(Worker *w, BfCollector *c, BfError *err)
{
	BF_TRY(collect(w, c, true, err));
	if (!bf_collector_overflows(c) && !w->run->failed)
		return bf_percentiles_select(w->scratch, &c->how.what, c->table, w->reader, err);
	bf_aggregate_clear(c->table);
	return collect(w, c, false, err);
}

static BfStatus
merge_part(Worker *w, int depth, BfParts *const *inputs, int32_t n_inputs, int32_t part,
		   BfError *err)
{
	BfCollector *c;

	if (w->levels[depth] == NULL)
		BF_TRY(make_level(w, depth, err));
	c = w->levels[depth];
	bf_parts_seek(w->reader, inputs, n_inputs, part);
	BF_TRY(c->how.keeps_rows ? collect_percentiles(w, c, err) : collect(w, c, false, err));
	if (c->parts == NULL)
		BF_TRY(bf_merge_table(c->table, w->sink, err));
	else
	{
		BF_TRY(bf_collector_flush(c, err));
		for (int32_t i = 0; i < SUBPARTS; i++)
			BF_TRY(merge_part(w, depth + 1, &c->parts, 1, i, err));
		bf_aggregate_clear(w->levels[depth + 1]->table);
	}
	bf_collector_reset(c);
	return BF_OK;
}

static void
work(void *arg, int thread)
{
	Run *run = arg;
	const BfMerge *m = run->merge;
	Worker *w = &run->workers[thread];

	w->status = bf_parts_reader_new(w->arena, &m->how->shape, &w->reader, &w->err);
	while (w->status == BF_OK && !run->failed)
	{
		const int part = run->next_part++;

		if (part >= m->how->shape.n_parts)
			return;
		w->status = merge_part(w, 0, m->inputs, m->n_inputs, part, &w->err);
	}
	run->failed = true;
}

static BfStatus
run_workers(BfArena *a, const BfMerge *merge, BfError *err)
{
	Run run = {.merge = merge};

	BF_NEW(a, run.workers, merge->n_sinks, err);
	for (int32_t i = 0; i < merge->n_sinks; i++)
	{
		run.workers[i].run = &run;
		run.workers[i].sink = merge->sinks[i];
		BF_TRY(bf_arena_child(a, "merge", SIZE_MAX, &run.workers[i].arena, err));
		BF_TRY(bf_arena_child(a, "percentiles", SIZE_MAX, &run.workers[i].scratch, err));
	}
	if (merge->n_sinks > 1)
		bf_arena_host(a)->threads->run(merge->n_sinks, work, &run);
	else
		work(&run, 0);
	for (const Worker *w = run.workers; w < run.workers + merge->n_sinks; w++)
		if (w->status != BF_OK)
		{
			*err = w->err;
			return w->status;
		}
	return BF_OK;
}

BfStatus
bf_merge_run(BfArena *a, const BfMerge *merge, BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);
	const BfStatus status = run_workers(a, merge, err);

	bf_arena_rewind(a, mark);
	return status;
}
