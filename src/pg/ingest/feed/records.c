/*
 * pg/ingest/feed/records.c: writes the records of an intake into the table.
 *
 * A feed with a statement runs it. For one that inherits, the records become rows by an INSERT ...
 * SELECT, or changes if the table has a key (dml/apply/events.h).
 */
#include "pg/ingest/feed/internal.h"

#include "access/relation.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/work/bad_records.h"
#include "pg/dml/apply/events.h"
#include "pg/dml/apply/insert.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/lag.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

bool
bifang_fed_table_has_key(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	const bool found = bifang_key_attnums(rel) != NIL;

	relation_close(rel, NoLock);
	return found;
}

bool
bifang_feed_only_appends(const BifangOptions *feed, Oid relid)
{
	return feed->feeds_parent && feed->envelope == BF_ENVELOPE_NONE &&
		   !bifang_fed_table_has_key(relid);
}

/* A statement can read the topic more than once. */
void
bifang_feed_keep_bad_record(void *run, int32 partition, const BfBadRecord *record)
{
	BifangFeedRun *r = run;

	if ((r->is_rereading != NULL && *r->is_rereading) || record->entry <= r->last_bad[partition])
		return;
	r->last_bad[partition] = record->entry;
	bifang_bad_record_insert(r->a->table_id, r->a->feed->topic, partition, record);
	r->tally.n_bad++;
}

/* ---- changes ---- */

/* Ends the write's subtransaction. */
static void
ask_for_all(BifangFeedRun *r)
{
	r->needs_all = true;
	elog(ERROR, "cannot ingest a part of topic \"%s\"", r->a->feed->topic);
}

/* A record that is left may delete the row. */
static void
lack_row(void *arg, int32 origin, const char *key)
{
	BifangFeedRun *r = arg;

	if (r->is_partial && bifang_events_need_rows(r->a->feed))
		ask_for_all(r);
	bifang_events_lack_row(r->a->feed, key);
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

static BifangEvents
apply_changes(BifangFeedRun *r, Relation rel, Snapshot snap)
{
	const BifangOptions *feed = r->a->feed;
	BifangEvents e = {.feed = feed,
					  .table = rel,
					  .snap = snap,
					  .desc = RelationGetDescr(rel),
					  .attnums = stored_columns(rel, feed->relid),
					  .past = r->tally.past};

	if (pg_class_aclcheck(feed->relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_TABLE, get_rel_name(feed->relid));
	e.delta = bifang_delta_new(&(BifangDeltaSpec){.table = rel,
												  .rules = &bifang_user_writes,
												  .desc = e.desc,
												  .userid = GetUserId(),
												  .inserts_by_statement = true,
												  .row_is_missing = lack_row,
												  .arg = r});
	r->is_rereading = &e.rereading;
	bifang_events_read(&e);
	if (r->is_partial && r->intake->n > 1 && bifang_key_attnums(rel) != NIL &&
		bifang_events_rest_has_moved_key(&e))
		ask_for_all(r);
	r->is_rereading = NULL;
	bifang_delta_write(e.delta);
	return e;
}

static void
write_changes(BifangFeedRun *r, Relation rel)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangEvents e;

	PushActiveSnapshot(snap);
	bifang_pins_begin(snap, CurrentMemoryContext);
	e = apply_changes(r, rel, snap);
	PopActiveSnapshot();
	r->tally.rows += e.n_changes;
	r->tally.n_rows += e.n_rows;
	r->tally.past = e.past;
	UnregisterSnapshot(snap);
}

/* ---- a write ---- */

static void
count_rows(BifangFeedRun *r, int64 n)
{
	r->tally.rows += n;
	r->tally.n_rows += n;
}

static void
write_records(void *run)
{
	BifangFeedRun *r = run;
	Relation rel = relation_open(r->a->relid, RowExclusiveLock);

	for (int32 p = 0; p < r->intake->n; p++)
		r->last_bad[p] = -1;
	r->is_rereading = NULL;
	if (r->statement != NULL)
		count_rows(r, bifang_feed_run_statement(r->statement));
	else if (bifang_feed_has_changes(r->a->feed, rel))
		write_changes(r, rel);
	else
		count_rows(r, bifang_insert_rows_of(rel, r->a->feed->relid));
	relation_close(rel, NoLock);
}

static bool
is_fault_of_record(const ErrorData *error)
{
	const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);

	return category == ERRCODE_DATA_EXCEPTION || category == ERRCODE_CARDINALITY_VIOLATION ||
		   category == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION || category == ERRCODE_PLPGSQL_ERROR;
}

/* The memory of a failed write has clients of the brokers, so it goes at once. */
ErrorData *
bifang_feed_try_write(BifangFeedRun *r, bool splits)
{
	MemoryContext caller = CurrentMemoryContext;
	const BifangScratch scratch = bifang_scratch_begin("bifang write of records");
	const BifangFeedTally before = r->tally;
	ErrorData *error = bifang_attempt(write_records, r);
	ErrorData *kept = NULL;

	if (error != NULL && !r->needs_all && !(splits && is_fault_of_record(error)))
		ReThrowError(error);
	MemoryContextSwitchTo(caller);
	if (error != NULL)
		r->tally = before;
	else
		r->tally.past = bifang_feed_past_copy(&r->tally.past);
	if (error != NULL && !r->needs_all)
		kept = BIFANG_NEW(ErrorData, .sqlerrcode = error->sqlerrcode,
						  .message = pstrdup(error->message),
						  .hint = error->hint != NULL ? pstrdup(error->hint) : NULL);
	bifang_scratch_end(scratch);
	return kept;
}
