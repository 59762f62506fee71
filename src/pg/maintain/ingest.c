/*
 * pg/maintain/ingest.c: bifang.ingest(): records of the table's feeds (catalog/feeds.h) become its
 * rows.
 *
 * Of each feed, under the lock that commits take and with one snapshot: the offsets are fixed,
 * their records are copied, and the mark moves behind them. The lake's snapshots thus never name a
 * record that retention or compaction could take from them.
 *
 * The records were rows of the table before, so no trigger fires. Constraints are the owner's code:
 * all is done as he would.
 */
#include "pg/maintain/ingest.h"

#include "access/relation.h"
#include "access/xact.h"
#include "executor/executor.h"
#include "fmgr.h"
#include "storage/lmgr.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/feeds.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lake.h"
#include "pg/scan/read/kind.h"
#include "pg/server/error.h"
#include "pg/server/pins.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"
#include "pg/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_ingest);

#define OFFSETS_AT_ONCE 10000000

typedef struct Ingest
{
	Oid relid;
	int64 at_most;
	bool accept_loss;
	const BifangOptions *feed;
	const char *mark_before; /* NULL: none */
	const char *mark_after;
	BifangJob job;
} Ingest;

/* Takes the rows of a query into a lake table. */
typedef struct Copier
{
	DestReceiver receiver;
	EState *estate;
	ResultRelInfo *to;
	TupleTableSlot *row;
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
	return psprintf("SELECT %s FROM ONLY %s", columns.data,
					quote_qualified_identifier(get_namespace_name(get_rel_namespace(feed)),
											   get_rel_name(feed)));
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
	(void) bifangExecForeignInsert(c->estate, c->to, ExecStoreVirtualTuple(c->row), NULL);
	bifang_progress_add(1, 0);
	return true;
}

/* Under the active snapshot itself, which has the pins: SPI would make a copy. Returns the rows. */
static int64
copy_records(Oid relid, Oid feed)
{
	Relation rel = relation_open(relid, RowExclusiveLock);
	const char *sql = select_statement(rel, feed);
	List *queries = pg_analyze_and_rewrite_fixedparams(linitial_node(RawStmt, pg_parse_query(sql)),
													   sql, NULL, 0, NULL);
	Copier c = {*None_Receiver, CreateExecutorState(), makeNode(ResultRelInfo)};
	QueryDesc *query =
		CreateQueryDesc(pg_plan_query(linitial(queries), sql, 0, NULL), sql, GetActiveSnapshot(),
						InvalidSnapshot, &c.receiver, NULL, NULL, 0);
	int64 rows;

	c.receiver.receiveSlot = copy_row;
	c.row = MakeSingleTupleTableSlot(CreateTupleDescCopy(RelationGetDescr(rel)), &TTSOpsVirtual);
	ExecutorStart(query, 0);
	InitResultRelInfo(c.to, rel, 0, NULL, 0);
	c.to->ri_FdwState = bifang_modify_begin(c.estate, rel, NULL);
	bifang_executor_run(query);
	rows = (int64) query->estate->es_processed;
	bifangEndForeignInsert(c.estate, c.to);
	ExecutorFinish(query);
	ExecutorEnd(query);
	FreeQueryDesc(query);
	FreeExecutorState(c.estate);
	relation_close(rel, NoLock);
	CommandCounterIncrement();
	return rows;
}

static bool
same_text(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static const char *
write_mark(void *arg, BfArena *a, const BifangTable *t)
{
	const Ingest *in = arg;
	const char *key = bifang_feed_property(in->feed);
	const char *path;
	BfError err = {0};

	if (!same_text(bf_ice_property(t->ice->metadata, key), in->mark_before))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("topic \"%s\" was ingested concurrently by another session",
							   in->feed->topic)));
	BIFANG_CHECK(bf_ice_set_property(a, t->ice, key, in->mark_after, &path, &err), &err);
	return path;
}

static void
note_job(void *arg, const BifangTable *t)
{
	BifangJob job = ((Ingest *) arg)->job;

	bifang_table_set_job(t, &job);
	bifang_catalog_insert_job(&job);
}

static int64
ingest_feed(Ingest *in)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang ingest", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangFeedMark mark;
	int64 offsets;

	in->job = (BifangJob){.kind = "ingest", .started_at = GetCurrentTimestamp(), .snapshot_id = -1};
	PushActiveSnapshot(snap);
	Assert(GetActiveSnapshot() == snap);
	bifang_pins_begin(snap, cxt);
	if (!bifang_feed_mark(in->feed, snap, &mark))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot ingest while a time travel or change feed setting is active"),
				 errhint("RESET bifang.as_of_snapshot, bifang.as_of_timestamp, bifang.ref and "
						 "bifang.changes_since.")));
	in->mark_before = bifang_feed_mark_text(&mark);
	offsets =
		bifang_kind_of(in->feed)->feed_take(in->feed, snap, in->at_most, in->accept_loss, &mark);
	in->mark_after = bifang_feed_mark_text(&mark);
	bifang_progress_phase(BIFANG_PHASE_TOPICS);
	bifang_progress_total(offsets, 0);
	in->job.rows = copy_records(in->relid, in->feed->relid);
	PopActiveSnapshot();
	(void) bifang_amend(in->relid, &(BifangAmendment){write_mark, note_job, in});
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
	UnregisterSnapshot(snap);
	return in->job.rows;
}

int64
bifang_ingest_table(Oid relid, int64 at_most, bool accept_loss)
{
	Ingest in = {.relid = relid, .at_most = at_most, .accept_loss = accept_loss};
	int64 rows = 0;
	BifangIdentitySwitch caller;
	List *feeds;
	ListCell *lc;

	if (in.at_most <= 0)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("at_most must be positive")));
	/* Such a transaction would go on with one end of the topic and see the mark of another. */
	if (IsolationUsesXactSnapshot())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("bifang.ingest() runs in READ COMMITTED only")));
	bifang_table_check_owner(in.relid);
	/* In the order of those who alter a feed, and ingest then. */
	LockRelationOid(in.relid, RowExclusiveLock);
	feeds = bifang_feeds_of(in.relid, true);
	(void) bifang_table_begin_work(in.relid, "bifang.ingest()");
	if (feeds == NIL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("no topic feeds \"%s\"", get_rel_name(in.relid)),
						errhint("Make a table of format kafka that INHERITS from it, with options "
								"topic and feeds_parent.")));
	bifang_progress_begin(BIFANG_COMMAND_INGEST, in.relid);
	caller = bifang_become_owner(in.relid);
	/* With the owner's user mappings. */
	foreach (lc, bifang_feeds_of(in.relid, true))
	{
		in.feed = lfirst(lc);
		rows += ingest_feed(&in);
	}
	bifang_become_again(caller);
	bifang_progress_end();
	return rows;
}

Datum
bifang_ingest(PG_FUNCTION_ARGS)
{
	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	PG_RETURN_INT64(bifang_ingest_table(PG_GETARG_OID(0),
										PG_ARGISNULL(1) ? OFFSETS_AT_ONCE : PG_GETARG_INT64(1),
										!PG_ARGISNULL(2) && PG_GETARG_BOOL(2)));
}
