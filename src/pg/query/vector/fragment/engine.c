/*
 * pg/query/vector/fragment/engine.c: the core's engine of one execution of a statement.
 *
 * Threads go on while the backend is elsewhere, and an error there deletes memory contexts in no
 * order that one could rely on. So all that threads use is in a context outside of the query's. It
 * goes after the threads have been joined, when the query's context goes.
 */
#include "pg/query/vector/fragment/engine.h"

#include "executor/instrument.h"
#include "utils/memutils.h"

#include "engine/pipeline/driver.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/spool.h"
#include "pg/server/threads.h"

/* BifangEngine *, in TopMemoryContext. */
static List *engines;

static void
free_engine(void *arg)
{
	BifangEngine *e = arg;

	engines = list_delete_ptr(engines, e);
	e->scans.failed = true;
	if (e->core != NULL)
	{
		bf_engine_halt(e->core);
		bifang_arena_free(e->core->arena);
	}
	MemoryContextDelete(e->cxt);
}

static BfStatus
tend(BfEngine *core, BfError *err)
{
	return bifang_spool_report_size(core->spool, err);
}

static BifangEngine *
new_engine(EState *estate)
{
	MemoryContext cxt =
		AllocSetContextCreate(estate->es_query_cxt, "bifang vectors", ALLOCSET_DEFAULT_SIZES);
	BifangEngine *e = MemoryContextAllocZero(cxt, sizeof *e);
	const int n_workers = bifang_workers_max();
	MemoryContext old;

	*e = (BifangEngine){.estate = estate, .cxt = cxt, .callback = {free_engine, e}};
	MemoryContextSetParent(cxt, TopMemoryContext);
	MemoryContextRegisterResetCallback(estate->es_query_cxt, &e->callback);
	old = MemoryContextSwitchTo(TopMemoryContext);
	engines = lcons(e, engines);
	MemoryContextSwitchTo(old);
	BIFANG_CALL(bf_engine_new, bifang_arena(cxt, "operators", SIZE_MAX),
				bifang_spool_new(cxt, n_workers), &e->core);
	e->core->n_workers = n_workers;
	e->core->thread_rows_min = bifang_thread_rows_min;
	e->core->timed = (estate->es_instrument & INSTRUMENT_TIMER) != 0;
	e->core->uses_filters = bifang_join_filters;
	e->core->tend = tend;
	return e;
}

BifangEngine *
bifang_engine_of(EState *estate)
{
	bifang_foreach (BifangEngine, known, engines)
		if (known->estate == estate)
			return known;
	return new_engine(estate);
}

void
bifang_engine_allow_node(BifangEngine *e)
{
	e->core->spool->bytes_max += e->core->spool->node_bytes;
}

BifangBuilt *
bifang_engine_built(const BifangEngine *e, const PlanState *node)
{
	for (int i = list_length(e->built) - 1; i >= 0; i--)
		if (((BifangBuilt *) list_nth(e->built, i))->node == node)
			return list_nth(e->built, i);
	return NULL;
}

static void
stop_for_good(BfOperator *op)
{
	op->keeps = false;
	bf_operator_stop(op);
}

void
bifang_engine_stop(BifangEngine *e)
{
	if (bf_engine_is_halted(e->core))
		return;
	bf_engine_halt(e->core);
	bifang_foreach (BfStream *, stream, e->streams)
		bf_stream_close(stream);
	bifang_foreach (BifangBuilt, built, e->built)
		if (built->kept != NULL)
			stop_for_good(built->kept);
	bifang_spool_end(e->core->spool);
}
