/*
 * pg/query/executor/run.c: see run.h.
 */
#include "pg/query/executor/run.h"

#include "pg/server/lists.h"

static dlist_head runs = DLIST_STATIC_INIT(runs);

BifangWatchedRun *
bifang_run_if_watched(const EState *estate)
{
	dlist_iter it;

	dlist_foreach(it, &runs)
	{
		BifangWatchedRun *run = dlist_container(BifangWatchedRun, link, it.cur);

		if (run->estate == estate)
			return run;
	}
	return NULL;
}

static void
end_run(void *run)
{
	dlist_delete(&((BifangWatchedRun *) run)->link);
}

static BifangWatchedRun *
new_run(const EState *estate)
{
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);
	const PlannedStmt *stmt = estate->es_plannedstmt;
	BifangWatchedRun *run = palloc(sizeof *run);

	*run = (BifangWatchedRun){
		.estate = estate, .dependences = bifang_dependences_new(stmt), .at_end = {end_run, run}};
	bifang_foreach (const Plan, plan, lcons(stmt->planTree, list_copy(stmt->subplans)))
	{
		const BifangDependence d = bifang_plan_dependence(run->dependences, plan);

		run->sets_settings |= d.sets_settings || d.may_set_settings;
	}
	MemoryContextRegisterResetCallback(estate->es_query_cxt, &run->at_end);
	dlist_push_head(&runs, &run->link);
	MemoryContextSwitchTo(old);
	return run;
}

BifangWatchedRun *
bifang_run_of(const EState *estate)
{
	BifangWatchedRun *run = bifang_run_if_watched(estate);

	return run != NULL ? run : new_run(estate);
}

BifangWatchedRun *
bifang_run_begin_fetch(const EState *estate)
{
	BifangWatchedRun *run = bifang_run_if_watched(estate);

	if (run != NULL)
		run->fetches++;
	return run;
}
