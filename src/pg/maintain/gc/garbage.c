/*
 * pg/maintain/gc/garbage.c: bifang.remove_garbage(): queued directories, and a sweep of each table.
 *
 * A queued path was named by rows until transaction `xid` changed them. Once xid is older than what
 * any snapshot of the database may still need (running transactions, prepared ones, physical
 * slots and standbys that report), nobody can be shown the path any more. The files go once
 * bifang.garbage_grace has passed too. The queue row is deleted in the same transaction; should
 * that roll back, the next run finds nothing to remove and deletes the row again.
 */
#include "pg/maintain/gc/gc.h"

#include "access/xact.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/timestamp.h"

#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/maintain/gc/embed.h"
#include "pg/maintain/gc/internal.h"
#include "pg/catalog/tables/archive.h"
#include "pg/catalog/tables/walls.h"
#include "pg/maintain/gc/places.h"
#include "pg/maintain/gc/sweep.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/progress.h"
#include "pg/server/settings.h"
#include "pg/server/storage/cache_file.h"
#include "pg/server/storage/page_file.h"
#include "pg/table/table.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/witness.h"

/* The worker's transaction stays short. The other tables follow in its next runs. */
#define JOB_TABLES_MAX 100

PG_FUNCTION_INFO_V1(bifang_remove_garbage);

/* Paths of no table --------------------------------------------------------------------------- */

typedef struct Queued
{
	BifangGarbageRun *run;
	const BifangGarbage *garbage;
	bool done;
} Queued;

static void
do_queued(void *arg)
{
	Queued *q = arg;
	BfStore *store = bifang_store_of_place(q->garbage->path);

	if (store == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT),
				 errmsg("no server has this location as its warehouse or offload_location")));
	if (bifang_witness_is_queued(q->garbage))
		bifang_witness_write_queued(store, q->garbage);
	q->done = bifang_witness_is_queued(q->garbage) ||
			  bifang_remove_garbage_path(q->run, store, q->garbage);
}

static bool
remove_queued_path(BifangGarbageRun *run, const BifangGarbage *g)
{
	Queued q = {run, g, false};

	if (!bf_is_uri(g->path))
		return bifang_remove_garbage_path(run, NULL, g);
	return bifang_garbage_try_in_store(run, bifang_server_of_place(g->path), g->path, do_queued,
									   &q) &&
		   q.done;
}

/* Does the path lie in a copy's own directory? That must go before the table's directory can. */
static bool
is_of_copy(const BifangGarbage *g)
{
	return bf_location_original_length(bifang_parent_of(g->path)) > 0;
}

/* Markers are written first, or one would come back into an empty directory. Nothing is ours to
 * mark outside a server's warehouse. What can't be removed stays in the queue. */
static void
remove_queued(BifangGarbageRun *run)
{
	List *markers = NIL;
	List *dirs = NIL;

	bifang_foreach (BifangGarbage, g, bifang_catalog_garbage(0))
	{
		if (!bifang_garbage_is_invisible(run, g))
			continue;
		if (bifang_witness_is_queued(g))
			markers = lappend(markers, g);
		else if (g->is_dir && bifang_garbage_has_waited(g))
			dirs = is_of_copy(g) ? lcons(g, dirs) : lappend(dirs, g);
	}
	bifang_foreach (const BifangGarbage, g, bifang_garbage_take(markers))
	{
		if (bifang_store_of_place(g->path) == NULL || remove_queued_path(run, g))
			(void) bifang_catalog_delete_garbage(g);
	}
	bifang_progress_phase(BIFANG_PHASE_REMOVE);
	bifang_progress_total(list_length(dirs), 0);
	bifang_foreach (const BifangGarbage, g, bifang_garbage_take(dirs))
	{
		CHECK_FOR_INTERRUPTS();
		if (remove_queued_path(run, g))
			run->removed += bifang_catalog_delete_garbage(g);
		bifang_progress_add(1, 0);
	}
}

/* Tables -------------------------------------------------------------------------------------- */

static bool
collect_table(void *arg, const BifangLakeTable *row)
{
	List **tables = arg;
	BifangLakeTable *copy = palloc(sizeof *copy);

	*copy = *row;
	*tables = lappend(*tables, copy);
	return true;
}

static List *
all_tables(void)
{
	List *tables = NIL;

	bifang_catalog_visit_tables(collect_table, &tables);
	return tables;
}

/* False: one of them could not be read. */
static bool
sweep_tables(BifangGarbageRun *run, const List *tables, BifangSweepKind kind)
{
	bool complete = true;
	int swept = 0;

	bifang_progress_phase(BIFANG_PHASE_TABLES);
	bifang_progress_total(list_length(tables), 0);
	bifang_foreach (const BifangLakeTable, row, tables)
	{
		CHECK_FOR_INTERRUPTS();
		if (kind == BIFANG_SWEEP_DUE && swept == JOB_TABLES_MAX)
			return false;
		if (bifang_sweep(run, row->id, kind))
			swept++;
		else
			complete = false;
		bifang_progress_add(1, 0);
	}
	return complete;
}

typedef struct Served
{
	const BifangLakeTable *row;
	bool is_served;
} Served;

static void
find_served(void *arg)
{
	Served *s = arg;

	bifang_foreach_oid (relid,
						bifang_tables_bound_to(s->row, bifang_catalog_server(s->row->catalog)))
	{
		BifangOptions o;

		bifang_options_get(relid, &o);
		s->is_served |= o.worker && bifang_table_is_managed(&o);
	}
}

/* Those that are due, and have no foreign table through which the worker would sweep them. Returns
 * whether every table has been searched at some time. */
static bool
sweep_unserved(BifangGarbageRun *run)
{
	List *due = NIL;
	bool all_searched = true;

	bifang_foreach (BifangLakeTable, row, all_tables())
	{
		Served s = {.row = row};
		BfSweepRecord last;

		CHECK_FOR_INTERRUPTS();
		if (bifang_sweep_due(s.row) > GetCurrentTimestamp())
			continue;
		all_searched &= bifang_sweep_record_find(s.row->id, &last);
		(void) bifang_attempt(find_served, &s);
		if (!s.is_served)
			due = lappend(due, row);
	}
	(void) sweep_tables(run, due, BIFANG_SWEEP_DUE);
	return all_searched;
}

/* After all tables were searched: their table is gone. */
static void
forget_strays(const BifangGarbageRun *run)
{
	bifang_foreach (const BifangGarbage, g, run->strays)
	{
		CHECK_FOR_INTERRUPTS();
		if (g->table_id == 0)
			(void) bifang_catalog_delete_garbage(g);
	}
}

void
bifang_remove_orphans(void)
{
	BifangGarbageRun run = bifang_garbage_run();

	bifang_remove_orphan_ledgers(&run);
	(void) sweep_tables(&run, all_tables(), BIFANG_SWEEP_ORPHANS);
}

Datum
bifang_remove_garbage(PG_FUNCTION_ARGS)
{
	BifangGarbageJob *job = (BifangGarbageJob *) fcinfo->context;
	BifangGarbageRun run;

	bifang_require_preloading("lake tables");
	PreventCommandIfReadOnly("bifang.remove_garbage()");
	bifang_catalog_check_adopted();
	/* A run would forget the garbage that this server is about to inherit. */
	if (job != NULL && bifang_lease_has_state(NULL, BF_LEASE_WAITING))
		PG_RETURN_INT32(0);
	bifang_progress_begin(BIFANG_COMMAND_GARBAGE, InvalidOid);
	bifang_catalog_refresh_names();
	run = bifang_garbage_run();
	bifang_purge_dropped_tables(&run);
	remove_queued(&run);
	bifang_progress_phase(BIFANG_PHASE_LEFTOVERS);
	bifang_remove_orphan_ledgers(&run);
	run.strays = bifang_stray_files();
	if (job != NULL ? sweep_unserved(&run) : sweep_tables(&run, all_tables(), BIFANG_SWEEP_ALL))
		forget_strays(&run);
	CommandCounterIncrement();
	bifang_catalog_forget_garbage();
	bifang_archive_forget_tables();
	bifang_sweep_records_forget();
	bifang_catalog_forget_jobs();
	bifang_tables_embed(false);
	/* Whoever waits for no reader may be erasing rows. No cache can tell which file had them. */
	if (run.removed_objects && bifang_garbage_grace_s == 0 && MyBackendType != B_BG_WORKER)
		bifang_cache_file_empty(bifang_cache_file(bifang_store_cache_directory), WARNING);
	if (run.removed > 0 && bifang_garbage_grace_s == 0 && MyBackendType != B_BG_WORKER &&
		bifang_page_file_forget())
		(void) bifang_page_file_discard();
	if (job != NULL)
		job->failure = run.failure;
	CommandCounterIncrement();
	bifang_progress_end();
	PG_RETURN_INT32((int32) run.removed);
}
