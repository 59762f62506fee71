/*
 * pg/entry/module.c: what happens when the server loads the library.
 */
#include "postgres.h"

#include "fmgr.h"

#include "pg/dml/hooks.h"
#include "pg/entry/internal.h"
#include "pg/outside/outside.h"
#include "pg/query/hooks.h"
#include "pg/scan/read/kind.h"
#include "pg/server/embedded.h"
#include "pg/server/host.h"
#include "pg/server/jansson.h"
#include "pg/server/preload.h"
#include "pg/server/settings.h"
#include "pg/server/threads.h"
#include "pg/table/write/modify.h"
#include "pg/worker/worker.h"

PG_MODULE_MAGIC;

extern PGDLLEXPORT void _PG_init(void);

void
_PG_init(void)
{
	bifang_jansson_check();
	bifang_preload_init();
	bifang_host_init();
	bifang_embedded_init();
	bifang_settings_define();
	bifang_kinds_init();
	bifang_write_init();
	bifang_statistics_init();
	bifang_not_null_init();

	bifang_sorted_init();
	bifang_threads_init();
	bifang_overlay_init();
	bifang_outside_init();
	bifang_worker_init();
	bifang_install_hooks();
	bifang_install_transaction_callbacks();
}
