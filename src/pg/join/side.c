/*
 * pg/join/side.c: writes one side of a join to partitions, on threads, and reads it again; see
 * internal.h.
 */
#include "pg/join/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/scan/executor/node.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/spool.h"

#define FEW_PARTS 64

typedef struct Run
{
	BifangSide *side;
	BifangPipeline *pipeline;
	int32 n_joins;
} Run;

BifangSide *
bifang_side_new(MemoryContext parent, BfProgram *program, const BfLaneKind *kinds, int32 n_lanes,
				int32 n_parts)
{
	MemoryContext cxt = AllocSetContextCreate(parent, "bifang join side", ALLOCSET_SMALL_SIZES);
	BifangSide *s = MemoryContextAllocZero(cxt, sizeof *s);
	const Size bytes = sizeof *kinds * (Size) n_lanes;
	BfError err = {0};

	s->cxt = cxt;
	s->how.shape =
		(BfPartsShape){bifang_spool_new(cxt), memcpy(MemoryContextAlloc(cxt, bytes), kinds, bytes),
					   n_lanes, .n_parts = n_parts};
	/* The join's table needs memory beside it. */
	s->how.shape.spool->bytes_max /= 2;
	s->arena = bifang_arena(cxt, "join side", BIFANG_ARENA_MAX_SCAN);
	s->spoolers = (BfSpoolers){s->arena, &s->how};
	BIFANG_CHECK(bf_buffer_new(s->arena, SIZE_MAX, &s->spoolers.list, &err), &err);
	BIFANG_CHECK(bf_spoolers_add_new(&s->spoolers, program, &s->own, &err), &err);
	return s;
}

int32
bifang_side_parts(uint32 passes)
{
	return passes > FEW_PARTS / 2 ? BF_PARTS_MAX : FEW_PARTS;
}

/* Writing ------------------------------------------------------------------------------------- */

BfTaker *
bifang_side_taker(BifangSide *s, const BifangPipeline *p, int32 n_joins)
{
	MemoryContext old = MemoryContextSwitchTo(s->cxt);
	const BfPartialInput in = {p->compiler->program,
							   bifang_lanes_rules(p->lanes),
							   list_length(p->compiler->inputs),
							   p->condition,
							   p->joins,
							   n_joins};
	BfPartial *partial;
	BfError err = {0};

	BIFANG_CHECK(bf_partial_spooling(bifang_arena(s->cxt, "join side", BIFANG_ARENA_MAX_SCAN), &in,
									 &s->spoolers, &partial, &err),
				 &err);
	s->partials = lappend(s->partials, partial);
	MemoryContextSwitchTo(old);
	return &partial->taker;
}

static BfTaker *
new_partial(void *arg, int n)
{
	const Run *run = arg;

	return bifang_side_taker(run->side, run->pipeline, run->n_joins);
}

static bool
add_batch(BifangSide *s, BifangPipeline *p, int32 n_joins)
{
	BfFeed *f = p->lanes != NULL ? bifang_lanes_load(p->lanes) : NULL;
	BfStatus status;
	BfError err;

	if (f == NULL)
		return false;
	bf_error_clear(&err);
	status = bf_program_narrow(f->program, p->condition, f->rows, &err);
	if (status == BF_OK)
		status = bf_probe_first(p->probe, n_joins, f->rows, f->n, bf_spooler_visit, s->own, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	bifang_node_count(p->child, bf_batch_n(p->scan->open.batch), bf_validity_count(f->rows, f->n));
	p->scan->count.aggregated.on_vectors += bf_batch_n(p->scan->open.batch);
	return true;
}

static void
end_partials(const BifangSide *s, BifangPipeline *p, int first)
{
	ListCell *lc;

	for_each_from(lc, s->partials, first)
	{
		const BfPartial *partial = lfirst(lc);
		BfError err = {0};

		BIFANG_CHECK(bf_parts_flush(partial->spooler->parts, &err), &err);
		bifang_node_count(p->child, partial->rows_taken, partial->rows_passed);
		p->scan->count.aggregated.on_vectors += partial->rows_taken;
		p->scan->count.aggregated.on_threads += partial->rows_taken;
	}
}

bool
bifang_side_scan(BifangSide *s, BifangPipeline *p, int32 n_joins, BifangJoinedRow take, void *arg)
{
	const BifangScanUse before = p->scan->use;
	const int n_partials = list_length(s->partials);
	Run run = {s, p, n_joins};
	bool whole = true;

	p->scan->use.new_taker = bifang_pipeline_allows_threads(p) ? new_partial : NULL;
	p->scan->use.arg = &run;
	p->scan->use.extent = BIFANG_EXTENT_DENSE;
	p->scan->use.first_batch_alone = p->compiler->calls != NIL;
	while (whole && bifang_node_take_batch(p->child))
	{
		const bool done = add_batch(s, p, n_joins);

		whole = done || take != NULL;
		while (!done && whole && bifang_scan_next_slice(p->scan))
			while (p->scan->slice.row < p->scan->slice.n)
				bifang_pipeline_join_row(p, take, arg);
		bifang_spool_tend(s->how.shape.spool, 1);
	}
	bifang_scan_stop(p->scan);
	p->scan->use = before;
	end_partials(s, p, n_partials);
	return whole;
}

void
bifang_side_close(BifangSide *s)
{
	BfError err = {0};

	s->n_parts = (int32) (s->spoolers.list->len / sizeof(BfSpooler *));
	s->parts = MemoryContextAlloc(s->cxt, sizeof(BfParts *) * (Size) s->n_parts);
	for (int32 i = 0; i < s->n_parts; i++)
	{
		const BfSpooler *spooler = ((BfSpooler **) (void *) s->spoolers.list->data)[i];

		BIFANG_CHECK(bf_parts_flush(spooler->parts, &err), &err);
		bifang_spool_tend(s->how.shape.spool, 1);
		s->parts[i] = spooler->parts;
		s->rows += bf_parts_rows(spooler->parts);
		s->text_bytes += spooler->text_bytes;
	}
	BIFANG_CHECK(bf_range_new(s->arena, &s->how.shape, s->parts, s->n_parts, &s->reader, &err),
				 &err);
}

/* Reading ------------------------------------------------------------------------------------- */

void
bifang_side_seek(BifangSide *s, uint32 pass, uint32 passes)
{
	const uint64 n = (uint64) s->how.shape.n_parts;

	bf_range_seek(s->reader, (int32) (pass * n / passes),
				  (int32) (((pass + 1) * n + passes - 1) / passes));
}

int32
bifang_side_read(BifangSide *s, const BfLane **lanes)
{
	BfError err;
	int32 n;

	bf_error_clear(&err);
	BIFANG_CHECK(bf_range_read(s->reader, lanes, &n, &err), &err);
	return n;
}

void
bifang_side_free(BifangSide **s)
{
	if (*s == NULL)
		return;
	bifang_spool_reset((*s)->how.shape.spool);
	MemoryContextDelete((*s)->cxt);
	*s = NULL;
}
