/*
 * pg/ingest/job/ingest.c: bifang.ingest(): the table's feeds get the records of their topics
 * (feed/feed.h), or a mirror the changes of its source (mirror/run.h).
 */
#include "pg/ingest/job/ingest.h"

#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "tcop/utility.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/feed/feed.h"
#include "pg/ingest/feed/impatience.h"
#include "pg/ingest/mirror/run.h"
#include "pg/ingest/mirrors.h"
#include "pg/ingest/warnings.h"
#include "pg/maintain/lake.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"

PG_FUNCTION_INFO_V1(bifang_ingest);
PG_FUNCTION_INFO_V1(bifang_acknowledge);

#define OFFSETS_AT_ONCE 10000000

typedef struct Ingest
{
	Oid relid;
	int64 table_id;
	int64 at_most;
	bool accept_loss;
	bool is_for_flush;	  /* it needs only the records that queries show */
	const List *left_out; /* the OIDs of feeds */
	BifangIngestJob *job; /* NULL: it is not the worker's job */
} Ingest;

/* A query lays a later feed over an earlier one, so that one must not leave records behind. */
static int64
ingest_feed(const Ingest *in, const BifangOptions *feed, bool is_last)
{
	const TimestampTz began = GetCurrentTimestamp();
	const bool takes_all = !is_last && bifang_fed_table_has_key(in->relid);
	BifangAdvance a = {in->relid,
					   in->table_id,
					   feed,
					   in->job != NULL ? BIFANG_BY_JOB : BIFANG_BY_SESSION,
					   {.at_most = takes_all ? PG_INT64_MAX : in->at_most,
						.accept_loss = in->accept_loss,
						.thorough = true,
						.retries = true}};

	bifang_feed_advance(&a);
	if (a.has_moved || in->job == NULL)
		bifang_feed_log_job(in->relid, "ingest", began, a.rows);
	if (a.stop != NULL && in->job != NULL)
		in->job->failure = a.stop;
	return a.rows;
}

/* A run that finds nothing is no job. */
static int64
ingest_source(const Ingest *in)
{
	const TimestampTz began = GetCurrentTimestamp();
	const int64 rows = bifang_ingest_any_mirror(in->relid, in->at_most, in->job != NULL);

	if (rows > 0)
		bifang_feed_log_job(in->relid, "ingest", began, rows);
	return rows;
}

static List *
feeds_of(const Ingest *in)
{
	return in->is_for_flush ? bifang_feeds_of(in->relid, true)
							: bifang_all_feeds_of(in->relid, true);
}

static int64
ingest_all(void *arg)
{
	const Ingest *in = arg;
	int64 rows = bifang_is_mirror(in->relid) ? ingest_source(in) : 0;
	const List *feeds = feeds_of(in);

	bifang_foreach (const BifangOptions, feed, feeds)
	{
		if (list_member_oid(in->left_out, feed->relid))
			continue;
		if (!feed->feed_paused)
			rows += ingest_feed(in, feed, feed == llast(feeds));
		else
			ereport(MyBackendType == B_BG_WORKER ? DEBUG1 : NOTICE,
					(errmsg("\"%s\" is paused", get_rel_name(feed->relid)),
					 errhint("Drop its option \"feed_paused\" to ingest its topic.")));
	}
	return rows;
}

static int64
ingest_table(Ingest in)
{
	int64 rows;
	BifangIdentitySwitch caller;
	List *feeds;

	if (in.at_most <= 0)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("at_most must be positive")));
	bifang_ingest_check_isolation("bifang.ingest()");
	bifang_table_check_owner(in.relid);
	if (MyBackendType == B_BG_WORKER && bifang_awaits_rows_of_dump(in.relid))
		return 0;
	/* The mirrors of a schema are locked after their set. */
	if (OidIsValid(bifang_schema_of_mirror(in.relid)))
	{
		PreventCommandIfReadOnly("bifang.ingest()");
		return bifang_ingest_any_mirror(in.relid, in.at_most, false);
	}
	/* In the order of those who alter a feed, and ingest then. */
	LockRelationOid(in.relid, RowExclusiveLock);
	feeds = feeds_of(&in);
	in.table_id = feeds != NIL ? bifang_table_begin_commit(in.relid, "bifang.ingest()")
							   : bifang_table_begin_writes(in.relid, "bifang.ingest()");
	if (in.table_id == 0)
		return 0;
	if (feeds == NIL && !bifang_is_mirror(in.relid))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("no topic feeds \"%s\"", get_rel_name(in.relid)),
						errhint("Make a table of format kafka that INHERITS from it, with options "
								"topic and feeds_parent, or call bifang.create_feed().")));
	if (feeds != NIL)
		(void) bifang_lock_feeds(in.table_id, true);
	bifang_progress_begin(BIFANG_COMMAND_INGEST, in.relid);
	caller = bifang_become_owner(in.relid);
	rows = bifang_keep_warnings(in.table_id, ingest_all, &in);
	bifang_become_again(caller);
	bifang_progress_end();
	return rows;
}

void
bifang_ingest_without(Oid relid, const List *left_out)
{
	if (!list_member_oid(left_out, relid))
		(void) ingest_table((Ingest){
			.relid = relid, .at_most = PG_INT64_MAX, .is_for_flush = true, .left_out = left_out});
}

typedef struct Call
{
	Ingest ingest;
	int64 rows;
} Call;

static void
ingest_called(void *arg)
{
	Call *c = arg;

	c->rows = ingest_table(c->ingest);
}

/* In a worker, a lock that is in use is no failure, so the next attempt has the usual pause. */
Datum
bifang_ingest(PG_FUNCTION_ARGS)
{
	Call c = {{.relid = PG_GETARG_OID(0),
			   .at_most = PG_ARGISNULL(1) ? OFFSETS_AT_ONCE : PG_GETARG_INT64(1),
			   .accept_loss = !PG_ARGISNULL(2) && PG_GETARG_BOOL(2),
			   .job = (BifangIngestJob *) fcinfo->context}};

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	if (MyBackendType != B_BG_WORKER)
		ingest_called(&c);
	else if (!bifang_ingest_or_give_way(ingest_called, &c))
		ereport(LOG,
				(errmsg("ingest of table \"%s\" gave way to another transaction and is tried again",
						get_rel_name(c.ingest.relid))));
	PG_RETURN_INT64(c.rows);
}

Datum
bifang_acknowledge(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);
	int64 table_id;
	int n;

	if (bifang_is_mirror(relid))
		PG_RETURN_INT32(bifang_mirror_acknowledge(relid));
	table_id = bifang_table_begin_writes(relid, "bifang.acknowledge()");
	if (bifang_feed_states(table_id, NULL) == NIL && bifang_all_feeds_of(relid, true) == NIL)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is neither a mirror nor a fed table", get_rel_name(relid))));
	(void) bifang_lock_feeds(table_id, true);
	n = bifang_feeds_acknowledge(table_id);
	CommandCounterIncrement();
	PG_RETURN_INT32(n + bifang_feeds_accept_marks(table_id));
}
