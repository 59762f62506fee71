/*
 * pg/ingest/job/ingest.c: bifang.ingest(): records of the table's feeds (catalog/feeds.h) become
 * its rows, or change them (apply/events.h). A mirror gets the changes of its source
 * (mirror/run.h). bifang.seek_feed() moves a feed's mark without them.
 *
 * Of each feed, under the lock that commits take and with one snapshot: the offsets are fixed,
 * their records are copied, and the mark moves behind them. The lake's snapshots thus never name a
 * record that retention or compaction could take from them.
 *
 * An ingest never changes what a query returns. So a table with a key takes all records instead of
 * `at_most` where those that are left would not mean the same afterwards.
 *
 * The records were rows of the table before, so no trigger fires. Constraints are the owner's code:
 * all is done as he would.
 */
#include "pg/ingest/job/ingest.h"

#include "access/relation.h"
#include "access/xact.h"
#include "executor/executor.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/proc.h"
#include "tcop/tcopprot.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "base/same_text.h"
#include "iceberg/commit/commit.h"
#include "pg/catalog/restoring.h"
#include "pg/dml/apply/events.h"
#include "pg/dml/keys/keys.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/catalog/work/bad_records.h"
#include "pg/catalog/feeds.h"
#include "pg/ingest/mirror/run.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/lake.h"
#include "pg/ingest/warnings.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/once.h"
#include "pg/server/pins.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_ingest);
PG_FUNCTION_INFO_V1(bifang_seek_feed);
PG_FUNCTION_INFO_V1(bifang_forget_bad_records);

#define OFFSETS_AT_ONCE 10000000
/* Long enough for a server's short locks, and for short queries of a mirror that must be altered.
 */
#define WORKER_QUEUE_MS 100

typedef struct Ingest
{
	Oid relid;
	int64 table_id;
	int64 at_most;
	bool accept_loss;
	const List *left_out; /* the OIDs of feeds */
	const BifangOptions *feed;
	BifangFeedMark mark;
	bool needs_all;			 /* the records that were taken cannot be applied without the others */
	const char *mark_before; /* NULL: none */
	const char *mark_after;
	int64 n_bad;
	BifangEvents events;
	BifangJob job;
} Ingest;

/* Takes the rows of a query into a lake table. */
typedef struct Copier
{
	DestReceiver receiver;
	EState *estate;
	ResultRelInfo *to;
	TupleTableSlot *row;
	bool *has_value; /* by column: it was not NULL in some row */
} Copier;

/* Has the feed's values where the table has its own columns. */
static char *
select_statement(Relation rel, Oid feed)
{
	StringInfoData columns;

	initStringInfo(&columns);
	for (int i = 0; i < RelationGetDescr(rel)->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BifangColumnOptions options = {0};

		if (!att->attisdropped)
			bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		appendStringInfo(&columns, "%s%s", i > 0 ? ", " : "",
						 att->attisdropped || options.meta != BF_FACT_NONE
							 ? "NULL"
							 : quote_identifier(NameStr(att->attname)));
	}
	return psprintf("SELECT %s FROM ONLY %s", columns.data, bifang_qualified_name(feed));
}

static bool
copy_row(TupleTableSlot *from, DestReceiver *self)
{
	Copier *c = (Copier *) self;
	int n = c->row->tts_tupleDescriptor->natts;

	Assert(n == from->tts_tupleDescriptor->natts);
	slot_getallattrs(from);
	ResetPerTupleExprContext(c->estate);
	ExecClearTuple(c->row);
	memcpy(c->row->tts_values, from->tts_values, (Size) n * sizeof(Datum));
	memcpy(c->row->tts_isnull, from->tts_isnull, (Size) n * sizeof(bool));
	for (int i = 0; i < n; i++)
		c->has_value[i] |= !from->tts_isnull[i];
	(void) bifang_modify_insert(c->estate, c->to, ExecStoreVirtualTuple(c->row));
	bifang_progress_add(1, 0);
	return true;
}

/* A background worker would say it at each run, so it says it once. */
static bool
is_news(Form_pg_attribute att)
{
	return MyBackendType != B_BG_WORKER || bifang_once_for_column(att->attrelid, att->attnum);
}

static void
warn_of_empty_columns(Relation table, const BifangOptions *feed, const bool *has_value, int64 rows)
{
	Relation rel = relation_open(feed->relid, NoLock);

	for (int i = 0; i < RelationGetNumberOfAttributes(table); i++)
	{
		Form_pg_attribute own = TupleDescAttr(RelationGetDescr(table), i);
		BifangColumnOptions options;
		Form_pg_attribute att;

		if (own->attisdropped || has_value[i])
			continue;
		bifang_column_options_get(own->attrelid, own->attnum, &options);
		att = TupleDescAttr(RelationGetDescr(rel),
							get_attnum(feed->relid, NameStr(own->attname)) - 1);
		if (options.meta == BF_FACT_NONE && bifang_values_reads_member(feed, att) && is_news(att))
			ereport(
				WARNING,
				(errmsg("column \"%s\" is NULL in every record that was ingested from topic \"%s\"",
						NameStr(att->attname), feed->topic),
				 errdetail_plural("%lld row was ingested.", "%lld rows were ingested.",
								  (unsigned long) rows, (long long) rows),
				 errhint("If the member has another name, set the column option \"member\" in "
						 "\"%s\". bifang.seek_feed() lets the records be ingested again.",
						 RelationGetRelationName(rel))));
	}
	relation_close(rel, NoLock);
}

static void
keep_bad_record(void *arg, int32 partition, const BfBadRecord *record)
{
	Ingest *in = arg;

	if (in->events.rereading || !bifang_bad_records_are_kept())
		return;
	bifang_bad_record_insert(in->table_id, in->feed->topic, partition, record);
	in->n_bad++;
}

/* Under the active snapshot itself, which has the pins: SPI would make a copy. Returns the rows. */
static int64
copy_records(Relation rel, const BifangOptions *feed)
{
	const char *sql = select_statement(rel, feed->relid);
	List *queries = pg_analyze_and_rewrite_fixedparams(linitial_node(RawStmt, pg_parse_query(sql)),
													   sql, NULL, 0, NULL);
	Copier c = {*None_Receiver, CreateExecutorState(), makeNode(ResultRelInfo)};
	QueryDesc *query =
		CreateQueryDesc(bifang_plan_query(linitial(queries), sql, 0, NULL), sql,
						GetActiveSnapshot(), InvalidSnapshot, &c.receiver, NULL, NULL, 0);
	int64 rows;

	c.receiver.receiveSlot = copy_row;
	c.row = MakeSingleTupleTableSlot(CreateTupleDescCopy(RelationGetDescr(rel)), &TTSOpsVirtual);
	c.has_value = palloc0((Size) RelationGetNumberOfAttributes(rel) * sizeof *c.has_value);
	ExecutorStart(query, 0);
	InitResultRelInfo(c.to, rel, 0, NULL, 0);
	c.to->ri_FdwState = bifang_modify_begin(c.estate, rel, &bifang_user_writes, NULL);
	bifang_executor_run(query);
	rows = (int64) query->estate->es_processed;
	bifang_modify_end(c.to->ri_FdwState);
	ExecutorFinish(query);
	ExecutorEnd(query);
	FreeQueryDesc(query);
	FreeExecutorState(c.estate);
	if (rows > 0)
		warn_of_empty_columns(rel, feed, c.has_value, rows);
	CommandCounterIncrement();
	return rows;
}

static bool
has_key(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	bool found = bifang_key_attnums(rel) != NIL;

	relation_close(rel, NoLock);
	return found;
}

/* Ends the subtransaction of take_records. */
static void
ask_for_all(Ingest *in)
{
	in->needs_all = true;
	elog(ERROR, "cannot ingest a part of topic \"%s\"", in->feed->topic);
}

/* A record that is left may delete the row. */
static void
lack_row(void *arg, int32 origin, const char *key)
{
	Ingest *in = arg;

	if (!in->mark.all && bifang_events_need_rows(in->feed))
		ask_for_all(in);
	bifang_events_lack_row(in->feed, key);
}

/* Metadata columns are not stored. */
static const AttrNumber *
stored_columns(Relation rel, Oid feed_relid)
{
	Relation feed = relation_open(feed_relid, NoLock);
	AttrNumber *attnums = bifang_events_columns(feed, rel);

	for (int i = 1; i <= RelationGetNumberOfAttributes(feed); i++)
	{
		BifangColumnOptions options = {0};

		if (attnums[i] != 0)
			bifang_column_options_get(RelationGetRelid(rel), attnums[i], &options);
		if (options.meta != BF_FACT_NONE)
			attnums[i] = 0;
	}
	relation_close(feed, NoLock);
	return attnums;
}

/* Returns the number of changes. */
static int64
apply_records(Ingest *in, Relation rel)
{
	TupleDesc desc = RelationGetDescr(rel);
	BifangEvents *e = &in->events;

	if (pg_class_aclcheck(in->feed->relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_TABLE, get_rel_name(in->feed->relid));
	*e = (BifangEvents){.feed = in->feed,
						.table = rel,
						.snap = GetActiveSnapshot(),
						.desc = desc,
						.attnums = stored_columns(rel, in->feed->relid),
						.past = in->mark.past,
						.has_value = palloc0((Size) desc->natts * sizeof *e->has_value)};
	e->delta = bifang_delta_new(&(BifangDeltaSpec){.table = rel,
												   .rules = &bifang_user_writes,
												   .desc = desc,
												   .userid = GetUserId(),
												   .row_is_missing = lack_row,
												   .arg = in});
	bifang_events_read(e);
	if (!in->mark.all && in->mark.n > 1 && has_key(in->relid) &&
		bifang_events_rest_has_moved_key(e))
		ask_for_all(in);
	bifang_delta_write(e->delta);
	if (e->n_rows > 0)
		warn_of_empty_columns(rel, in->feed, e->has_value, e->n_rows);
	in->mark.past = e->past;
	return e->n_changes;
}

static void
write_records(void *arg)
{
	Ingest *in = arg;
	Relation rel = relation_open(in->relid, RowExclusiveLock);

	in->job.rows = bifang_feed_has_changes(in->feed, rel) ? apply_records(in, rel)
														  : copy_records(rel, in->feed);
	relation_close(rel, NoLock);
}

/* Writes nothing if it sets in->needs_all. */
static void
take_records(Ingest *in)
{
	ErrorData *error = NULL;

	in->needs_all = false;
	if (in->mark.all || !has_key(in->relid))
		write_records(in);
	else
		error = bifang_attempt(write_records, in);
	if (error != NULL && !in->needs_all)
		ReThrowError(error);
}

static const char *
write_mark(void *arg, BfArena *a, const BifangTable *t)
{
	const Ingest *in = arg;
	const char *key = bifang_feed_property(in->feed);
	const char *path;

	if (!bf_same_text(bf_ice_property(t->ice->metadata, key), in->mark_before))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("topic \"%s\" was ingested concurrently by another session",
							   in->feed->topic)));
	BIFANG_CALL(bf_ice_set_property, a, t->ice, key, in->mark_after, &path);
	return path;
}

static void
note_job(void *arg, const BifangTable *t)
{
	BifangJob job = ((Ingest *) arg)->job;

	bifang_table_log_job(t, &job);
}

static BifangFeedMark
current_mark(const BifangOptions *feed, Snapshot snap)
{
	BifangFeedMark mark;

	if (!bifang_feed_mark(feed, snap, &mark))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot ingest while a time travel or change feed setting is active"),
				 errhint("RESET bifang.as_of_snapshot, bifang.as_of_timestamp, bifang.ref and "
						 "bifang.changes_since.")));
	return mark;
}

static void
move_mark(Ingest *in, const int64 *schema_ids)
{
	in->mark.past.has_schema_ids = schema_ids[0] >= 0 || schema_ids[1] >= 0;
	memcpy(in->mark.past.schema_ids, schema_ids, sizeof in->mark.past.schema_ids);
	in->mark_after = bifang_feed_mark_text(&in->mark);
	if (in->n_bad > 0)
		ereport(
			WARNING,
			(errmsg_plural("topic \"%s\" had %lld bad record", "topic \"%s\" had %lld bad records",
						   (unsigned long) in->n_bad, in->feed->topic, (long long) in->n_bad),
			 errhint("The view bifang.bad_records has their bytes and the reasons.")));
	(void) bifang_amend(in->relid, &(BifangAmendment){write_mark, note_job, in});
}

static void
try_to_ingest(Ingest *in, int64 at_most)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang ingest");
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	int64 *schema_ids = palloc(sizeof in->mark.past.schema_ids);
	int64 offsets;

	in->job = (BifangJob){.kind = "ingest", .started_at = GetCurrentTimestamp(), .snapshot_id = -1};
	PushActiveSnapshot(snap);
	Assert(GetActiveSnapshot() == snap);
	bifang_pins_begin(snap, scratch.cxt);
	in->mark = current_mark(in->feed, snap);
	in->mark_before = bifang_feed_mark_text(&in->mark);
	for (int i = 0; i < (int) lengthof(in->mark.past.schema_ids); i++)
		schema_ids[i] = in->mark.past.has_schema_ids ? in->mark.past.schema_ids[i] : -1;
	offsets =
		bifang_kind_of(in->feed)->feed->take(in->feed, snap, at_most, in->accept_loss, &in->mark);
	bifang_progress_phase(BIFANG_PHASE_TOPICS);
	bifang_progress_total(offsets, 0);
	in->n_bad = 0;
	bifang_records_watch(scratch.cxt, (BifangRecordsWatcher){in->feed->relid, snap, keep_bad_record,
															 in, schema_ids});
	take_records(in);
	PopActiveSnapshot();
	if (!in->needs_all)
		move_mark(in, schema_ids);
	bifang_scratch_end(scratch);
	UnregisterSnapshot(snap);
}

/* A query lays a later feed over an earlier one, so that one must not leave records behind. */
static int64
ingest_feed(Ingest *in, bool is_last)
{
	try_to_ingest(in, is_last || !has_key(in->relid) ? in->at_most : PG_INT64_MAX);
	if (in->needs_all)
		try_to_ingest(in, PG_INT64_MAX);
	return in->job.rows;
}

/* A run that finds nothing is no job. */
static int64
ingest_source(Ingest *in)
{
	BifangTable t;

	in->job = (BifangJob){.kind = "ingest", .started_at = GetCurrentTimestamp(), .snapshot_id = -1};
	in->job.rows = bifang_ingest_any_mirror(in->relid, in->at_most);
	if (in->job.rows > 0)
	{
		Snapshot snap = RegisterSnapshot(GetLatestSnapshot());

		bifang_table_open(in->relid, snap, CurrentMemoryContext, &t);
		UnregisterSnapshot(snap);
		note_job(in, &t);
	}
	return in->job.rows;
}

/* As the owner, so the feeds have the owner's user mappings. */
static int64
ingest_all(void *arg)
{
	Ingest *in = arg;
	int64 rows = bifang_is_mirror(in->relid) ? ingest_source(in) : 0;
	List *feeds = bifang_feeds_of(in->relid, true);
	ListCell *lc;

	foreach (lc, feeds)
	{
		in->feed = lfirst(lc);
		if (list_member_oid(in->left_out, in->feed->relid))
			continue;
		if (!in->feed->feed_paused)
			rows += ingest_feed(in, lnext(feeds, lc) == NULL);
		else
			ereport(MyBackendType == B_BG_WORKER ? DEBUG1 : NOTICE,
					(errmsg("\"%s\" is paused", get_rel_name(in->feed->relid)),
					 errhint("Drop its option \"feed_paused\" to ingest its topic.")));
	}
	return rows;
}

static bool
awaits_rows_of_dump(Oid relid)
{
	const BifangRestoring *r = bifang_restoring_find(relid);

	return r != NULL && r->loader != 0;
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
	if (MyBackendType == B_BG_WORKER && awaits_rows_of_dump(in.relid))
		return 0;
	/* The mirrors of a schema are locked after their set. */
	if (OidIsValid(bifang_schema_of_mirror(in.relid)))
	{
		PreventCommandIfReadOnly("bifang.ingest()");
		return bifang_ingest_any_mirror(in.relid, in.at_most);
	}
	/* In the order of those who alter a feed, and ingest then. */
	LockRelationOid(in.relid, RowExclusiveLock);
	feeds = bifang_feeds_of(in.relid, true);
	in.table_id = feeds != NIL ? bifang_table_begin_commit(in.relid, "bifang.ingest()")
							   : bifang_table_begin_writes(in.relid, "bifang.ingest()");
	if (in.table_id == 0)
		return 0;
	if (feeds == NIL && !bifang_is_mirror(in.relid))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("no topic feeds \"%s\"", get_rel_name(in.relid)),
						errhint("Make a table of format kafka that INHERITS from it, with options "
								"topic and feeds_parent.")));
	bifang_progress_begin(BIFANG_COMMAND_INGEST, in.relid);
	caller = bifang_become_owner(in.relid);
	rows = bifang_keep_warnings(in.table_id, ingest_all, &in);
	bifang_become_again(caller);
	bifang_progress_end();
	return rows;
}

int64
bifang_ingest_table(Oid relid, int64 at_most, bool accept_loss)
{
	return ingest_table((Ingest){.relid = relid, .at_most = at_most, .accept_loss = accept_loss});
}

void
bifang_ingest_without(Oid relid, const List *left_out)
{
	if (!list_member_oid(left_out, relid))
		(void) ingest_table(
			(Ingest){.relid = relid, .at_most = PG_INT64_MAX, .left_out = left_out});
}

typedef struct Call
{
	Oid relid;
	int64 at_most;
	bool accept_loss;
	int64 rows;
} Call;

/* If its wait closes a cycle, it finds that at once. If the application's wait does, it has left
 * the queue before the application looks for a deadlock. */
static void
ingest_impatiently(void *arg)
{
	Call *c = arg;
	int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout",
					   psprintf("%d", Max(Min(WORKER_QUEUE_MS, DeadlockTimeout / 2), 1)));
	bifang_capture_set("deadlock_timeout", "1");
	c->rows = bifang_ingest_table(c->relid, c->at_most, c->accept_loss);
	AtEOXact_GUC(true, level);
}

/* A lock that is in use is no failure, so the next attempt comes after the usual pause. */
static int64
ingest_or_give_way(Call *c)
{
	ErrorData *error = bifang_attempt(ingest_impatiently, c);

	if (error == NULL)
		return c->rows;
	if (error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE &&
		error->sqlerrcode != ERRCODE_T_R_DEADLOCK_DETECTED)
		ReThrowError(error);
	ereport(LOG,
			(errmsg("ingest of table \"%s\" gave way to another transaction and is tried again",
					get_rel_name(c->relid))));
	return 0;
}

Datum
bifang_ingest(PG_FUNCTION_ARGS)
{
	Call c = {PG_GETARG_OID(0), PG_ARGISNULL(1) ? OFFSETS_AT_ONCE : PG_GETARG_INT64(1),
			  !PG_ARGISNULL(2) && PG_GETARG_BOOL(2)};

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	PG_RETURN_INT64(MyBackendType == B_BG_WORKER
						? ingest_or_give_way(&c)
						: bifang_ingest_table(c.relid, c.at_most, c.accept_loss));
}

static BifangFeedSeek
seek_of(FunctionCallInfo fcinfo)
{
	BifangFeedSeek to = {.partition = PG_ARGISNULL(3) ? -1 : PG_GETARG_INT32(3),
						 .offset = PG_ARGISNULL(1) ? -1 : PG_GETARG_INT64(1)};
	TimestampTz at = PG_ARGISNULL(2) ? 0 : PG_GETARG_TIMESTAMPTZ(2);

	if (PG_ARGISNULL(1) == PG_ARGISNULL(2))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("exactly one of \"offset\" and \"at\" must be given")));
	if ((!PG_ARGISNULL(1) && to.offset < 0) || (!PG_ARGISNULL(3) && to.partition < 0))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("offset and partition must not be negative")));
	to.time_ms =
		TIMESTAMP_IS_NOEND(at) ? PG_INT64_MAX : at / 1000 + (at % 1000 > 0) + BIFANG_UNIX_MSECS;
	return to;
}

/* Where the records come again, they tell of their keys again. */
static void
keep_trust(const BifangFeedMark *from, BifangFeedMark *to)
{
	for (int32 p = 0; p < Min(from->past.n_trust, Min(from->n, to->n)); p++)
		if (to->offsets[p] >= from->offsets[p])
			*bifang_feed_trust(&to->past, p) = from->past.trust[p];
}

/* The bad records among those that come again are noted again. */
static void
follow_rewind(const Ingest *in, const BifangFeedMark *from, const BifangFeedMark *to)
{
	int64 again = 0;

	for (int32 p = 0; p < Min(from->n, to->n); p++)
		if (to->offsets[p] < from->offsets[p])
		{
			again += Min(from->offsets[p] - to->offsets[p], PG_INT64_MAX - again);
			(void) bifang_bad_records_delete(
				&(BifangBadRecords){in->table_id, in->feed->topic, p, to->offsets[p], DT_NOEND});
		}
	if (again > 0)
		ereport(
			NOTICE,
			(errmsg("%lld offsets of topic \"%s\" are read again", (long long) again,
					in->feed->topic),
			 has_key(in->relid)
				 ? 0
				 : errhint(
					   "If they were ingested before, delete their rows from ONLY \"%s\", or the "
					   "table has them twice.",
					   get_rel_name(in->relid))));
}

static BifangOptions *
feed_argument(Oid relid)
{
	BifangOptions *feed = palloc0(sizeof *feed);

	if (bifang_table_is_ours(relid))
		bifang_options_get(relid, feed);
	if (!feed->feeds_parent || !feed->format->cluster)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("\"%s\" is not a topic that feeds a lake table", get_rel_name(relid)),
				 errhint("Name the foreign table that has option \"feeds_parent\".")));
	return feed;
}

Datum
bifang_seek_feed(PG_FUNCTION_ARGS)
{
	Ingest in = {.job = {.kind = "seek", .started_at = GetCurrentTimestamp(), .snapshot_id = -1}};
	BifangFeedSeek to = seek_of(fcinfo);
	BifangIdentitySwitch caller;
	BifangFeedMark before, mark;
	Snapshot snap;

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	bifang_ingest_check_isolation("bifang.seek_feed()");
	bifang_table_check_owner(PG_GETARG_OID(0));
	in.relid = bifang_feed_parent(feed_argument(PG_GETARG_OID(0)))->relid;
	bifang_table_check_owner(in.relid);
	LockRelationOid(in.relid, RowExclusiveLock);
	LockRelationOid(PG_GETARG_OID(0), AccessShareLock);
	in.table_id = bifang_table_begin_work(in.relid, "bifang.seek_feed()");
	caller = bifang_become_owner(in.relid);
	in.feed = feed_argument(PG_GETARG_OID(0));
	snap = RegisterSnapshot(GetLatestSnapshot());
	mark = before = current_mark(in.feed, snap);
	UnregisterSnapshot(snap);
	bifang_kind_of(in.feed)->feed->seek(in.feed, &to, &mark);
	keep_trust(&before, &mark);
	in.mark_before = bifang_feed_mark_text(&before);
	in.mark_after = bifang_feed_mark_text(&mark);
	(void) bifang_amend(in.relid, &(BifangAmendment){write_mark, note_job, &in});
	follow_rewind(&in, &before, &mark);
	bifang_become_again(caller);
	PG_RETURN_VOID();
}

Datum
bifang_forget_bad_records(PG_FUNCTION_ARGS)
{
	Oid relid = PG_GETARG_OID(0);
	BifangBadRecords which = {.before = PG_GETARG_TIMESTAMPTZ(1)};

	bifang_table_check_owner(relid);
	which.table_id = bifang_table_begin_work(relid, "bifang.forget_bad_records()");
	PG_RETURN_INT64(bifang_bad_records_delete(&which));
}
