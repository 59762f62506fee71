/*
 * pg/admin/calls/flush.c: bifang.flush() makes all rows and deletes of a table visible to other
 * engines.
 *
 * It is ingest, commit and optimize in one transaction, whatever bifang.job_size_max says.
 *
 * The flush for a load or for VACUUM is a worker's job that a session runs. It moves rows beside
 * UPDATE and DELETE (dml/change/moves.h). The snapshots of a load's flush are thinned.
 */
#include "pg/admin/calls/flush.h"

#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/feeds.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/dml/change/turn.h"
#include "pg/ingest/job/ingest.h"
#include "pg/maintain/job_history.h"
#include "pg/maintain/lake.h"
#include "pg/outside/attach.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"
#include "pg/table/unpublished.h"

PG_FUNCTION_INFO_V1(bifang_flush);

/* Earlier commits that an outside catalog lacks are delivered with this transaction. */
static void
deliver_earlier(Oid relid)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (bifang_options_outside(&o) && bifang_catalog_lookup(&o, snap, &row) &&
		bifang_intents_exist(row.id))
		(void) bifang_outside_queue_intent(&o, &row, BIFANG_INTENT_COMMIT, (BifangName){0});
	UnregisterSnapshot(snap);
}

/* A mirror's ingest may change other tables too, so it comes before the table's history begins. */
static BifangJobHistory
ingest_and_begin(Oid relid, const List *left_out, BifangJobHistory (*begin)(Oid relid))
{
	BifangJobHistory history;
	bool is_mirror;

	bifang_table_check_owner(relid);
	is_mirror = bifang_is_mirror(relid);
	if (is_mirror)
		bifang_ingest_without(relid, left_out);
	history = begin(relid);
	if (!is_mirror && bifang_feeds_of(relid, true) != NIL)
		bifang_ingest_without(relid, left_out);
	return history;
}

static void
publish(Oid relid, const BifangJobHistory *history, BifangOptimizeResult *sum)
{
	const BifangOptimizeRequest request = {.rewrite = BF_REWRITE_NONE, .flush = true};

	bifang_optimize_table(relid, &request, sum);
	bifang_job_history_end(history);
}

static void
flush_table(Oid relid, void *sum)
{
	const BifangJobHistory history = ingest_and_begin(relid, NIL, bifang_job_history_begin_asked);

	publish(relid, &history, sum);
	deliver_earlier(relid);
}

/* Locks the table for maintenance, and returns its id. Returns 0 if main has all that `began`
 * shows, or gets it from the lock's holder. */
static int64
lock_if_unpublished(Oid relid, Snapshot began)
{
	bool lacks = bifang_main_lacks(relid, began);
	BifangLakeTable row;
	BifangOptions o;

	if (lacks)
	{
		LockRelationOid(relid, BIFANG_WORK_LOCK);
		bifang_options_get(relid, &o);
		bifang_table_lock(&o, BIFANG_TABLE_MAINTAIN, &row);
		lacks = bifang_main_lacks(relid, began);
	}
	return lacks ? row.id : 0;
}

/* A job passes over a damaged ledger with a warning, which no engine would see. */
static void
check_published(Oid relid, Snapshot began)
{
	if (bifang_main_lacks(relid, began))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("the flush of \"%s\" has left out committed rows or deletes",
							   get_rel_name(relid)),
						errhint("bifang.check() of the table shows the reason.")));
}

typedef struct Publishing
{
	Oid relid;
	const BifangJobHistory *history;
	Snapshot began; /* main must get all that it shows; NULL: that is not checked */
} Publishing;

static void
publish_beside_writers(void *arg)
{
	const Publishing *p = arg;

	publish(p->relid, p->history, &(BifangOptimizeResult){0});
	if (p->began != NULL)
		check_published(p->relid, p->began);
}

void
bifang_flush_for_vacuum(Oid relid)
{
	const BifangJobHistory history = ingest_and_begin(relid, NIL, bifang_job_history_begin_asked);

	bifang_concurrent_move_run(bifang_table_begin_writes(relid, "VACUUM"), bifang_turn_brief_ms(),
							   publish_beside_writers, &(Publishing){relid, &history, NULL});
	deliver_earlier(relid);
}

void
bifang_flush_for_load(Oid relid, const List *left_out)
{
	const BifangJobHistory history =
		ingest_and_begin(relid, left_out, bifang_job_history_begin_for_load);
	Snapshot began = RegisterSnapshot(GetLatestSnapshot());
	const int64 table_id = lock_if_unpublished(relid, began);

	if (table_id != 0)
		bifang_concurrent_move_run(table_id, 0, publish_beside_writers,
								   &(Publishing){relid, &history, began});
	else
		bifang_job_history_end(&history);
	UnregisterSnapshot(began);
}

Datum
bifang_flush(PG_FUNCTION_ARGS)
{
	BifangOptimizeResult result = {0};

	bifang_maintain_tables_of(PG_GETARG_OID(0), flush_table, &result, sizeof result);
	return bifang_optimize_row(fcinfo, &result);
}
