/*
 * pg/entry/module.c: what happens when the server loads the library.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/dml/apply/overlay.h"
#include "pg/dml/change/batch_plan.h"
#include "pg/dml/change/snapshot.h"
#include "pg/ddl/events.h"
#include "pg/dml/keys/unique.h"
#include "pg/maintain/lag.h"
#include "pg/dml/load/load.h"
#include "pg/outside/outside.h"
#include "pg/admin/recovery/dumps.h"
#include "pg/scan/read/kind.h"
#include "pg/query/executor/sorted.h"
#include "pg/query/planner/statistics.h"
#include "pg/server/activity.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"
#include "pg/server/jansson.h"
#include "pg/server/settings.h"
#include "pg/server/shared.h"
#include "pg/ingest/mirror/run.h"
#include "pg/server/threads.h"
#include "pg/query/subquery/subquery.h"
#include "pg/ddl/utility/utility.h"
#include "pg/worker/worker.h"
#include "pg/table/write/xact.h"
#include "pg/query/vector/executor/rewrite.h"
#include "pg/query/vector/planner/planner.h"

PG_MODULE_MAGIC;

extern PGDLLEXPORT void _PG_init(void);

void
_PG_init(void)
{
	bifang_jansson_check();
	bifang_host_init();
	bifang_settings_define();
	bifang_shared_init();
	bifang_changed_init();
	bifang_activity_init();
	/* Callbacks of transactions run last to first, and what a kind sends cannot be taken back. */
	bifang_kinds_init();
	bifang_write_init();
	bifang_keys_init();
	bifang_loads_init();
	bifang_statistics_init();

	bifang_snapshot_hooks_init();
	bifang_batch_plan_init();
	bifang_sorted_init();
	bifang_threads_init();
	bifang_vector_planner_init();
	bifang_rewrite_init();
	bifang_subqueries_init();
	bifang_overlay_init();
	bifang_events_init();
	bifang_mirrors_init();
	bifang_utility_init();
	bifang_dumps_init();
	bifang_lag_init();
	bifang_outside_init();
	bifang_delivery_init();
	bifang_worker_init();
}
