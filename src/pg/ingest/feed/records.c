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
#include "pg/dml/apply/key_changes.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/lag.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

/* How long half of a key change waits for the other, by its record's timestamp. */
#define HALF_WAIT_MS 30000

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

static void
keep_record(void *run, int32 partition, const BfBadRecord *record)
{
	BifangFeedRun *r = run;

	bifang_bad_record_insert(r->a->table_id, r->a->feed->topic, partition, record);
	r->tally.n_bad++;
}

/* A statement can read the topic more than once. */
void
bifang_feed_keep_bad_record(void *run, int32 partition, const BfBadRecord *record)
{
	BifangFeedRun *r = run;

	if ((r->is_rereading != NULL && *r->is_rereading) || record->entry <= r->last_bad[partition])
		return;
	r->last_bad[partition] = record->entry;
	keep_record(r, partition, record);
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

/* Leaves the halves of key changes whose other half may still come to a later ingest. */
static void
await_other_halves(BifangFeedRun *r, const List *halves)
{
	const int64 now_ms = bifang_host()->now_us(bifang_host()) / 1000;

	bifang_foreach (const BifangLoneHalf, half, r->is_split ? NIL : halves)
	{
		int64_t *end = &r->intake->ends[half->partition];

		if (r->is_partial)
			ask_for_all(r);
		if (half->offset < r->intake->starts[half->partition] ||
			half->timestamp_ms < now_ms - HALF_WAIT_MS ||
			half->timestamp_ms > now_ms + HALF_WAIT_MS)
			continue;
		*end = Min(*end, half->offset);
		r->is_cut = true;
	}
	if (r->is_cut)
		elog(ERROR, "cannot ingest half of a change of topic \"%s\"", r->a->feed->topic);
}

/* Other partitions may have more rows of that snapshot. */
static bool
ends_snapshot(const BifangFeedRun *r, const BfIngestSnapshot *now)
{
	const BfIngestSnapshot *before = &r->tally.past.snapshot;

	return r->a->feed->snapshots != BF_SNAPSHOTS_MERGE && !bf_ingest_snapshot_is_open(now) &&
		   (bf_ingest_snapshot_is_open(before) || now->row_ns != before->row_ns ||
			now->end_ns != before->end_ns);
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
					  .past = r->tally.past,
					  .is_new = r->is_new && !r->is_split,
					  .was_caught_up = !r->state.is_behind,
					  .keep_bad = keep_record,
					  .arg = r};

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
	await_other_halves(r, e.lone_halves);
	if (r->is_partial && (e.snapshot_doubt != NULL || e.column_doubt != NULL))
		ask_for_all(r);
	if (r->is_partial && r->intake->n > 1 &&
		(e.has_guessed || ends_snapshot(r, &e.past.snapshot) ||
		 (bifang_key_attnums(rel) != NIL && bifang_events_rest_has_moved_key(&e))))
		ask_for_all(r);
	bifang_events_refuse(e.snapshot_doubt);
	/* A part may end before the event that tells. The notes keep the doubt for the next reader. */
	bifang_events_refuse(r->is_split ? NULL : e.column_doubt);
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
delete_expired(const BifangFeedRun *r, const char *expired, bool as_retention)
{
	const char *from =
		psprintf("FROM ONLY %s WHERE %s", bifang_qualified_name(r->a->relid), expired);

	if (r->tally.past.expiry_rule == 0 || bifang_spi(psprintf("SELECT %s LIMIT 1", from)).n == 0)
		return;
	bifang_change_expect_retention(as_retention ? r->a->relid : InvalidOid);
	PG_TRY();
	{
		(void) bifang_spi(psprintf("DELETE %s", from));
	}
	PG_FINALLY();
	{
		bifang_change_expect_retention(InvalidOid);
	}
	PG_END_TRY();
}

/* Only the statement knows the rows that it makes of the records, so the expired ones are deleted
 * afterwards. A consumer then sees no change. Those of other writers, which a consumer may have
 * counted, are deleted first, and in the retention's name. */
static void
run_statement(BifangFeedRun *r, const char *expired)
{
	int64 rows;

	delete_expired(r, expired, true);
	rows = bifang_feed_run_statement(r->statement);
	count_rows(r, rows);
	if (rows > 0)
		delete_expired(r, expired, false);
}

static void
write_records(void *run)
{
	BifangFeedRun *r = run;
	Relation rel = relation_open(r->a->relid, RowExclusiveLock);
	const char *expired = bifang_expiry_condition(r->a->relid, &r->tally.past);

	for (int32 p = 0; p < r->intake->n; p++)
		r->last_bad[p] = -1;
	r->is_rereading = NULL;
	r->is_cut = false;
	if (r->statement != NULL)
		run_statement(r, expired);
	else if (bifang_feed_has_changes(r->a->feed, rel))
		write_changes(r, rel);
	else
		count_rows(r, bifang_insert_rows_of(rel, r->a->feed->relid, expired));
	relation_close(rel, NoLock);
}

static bool
is_fault_of_record(const ErrorData *error)
{
	const int category = ERRCODE_TO_CATEGORY(error->sqlerrcode);

	return category == ERRCODE_DATA_EXCEPTION || category == ERRCODE_CARDINALITY_VIOLATION ||
		   category == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION || category == ERRCODE_PLPGSQL_ERROR;
}

/* A statement may fail on two records that it takes one by one, such as those of one key. Only a
 * write in parts finds the change that lacks a value. */
static bool
is_worth_splitting(const BifangFeedRun *r, const ErrorData *error)
{
	if (!is_fault_of_record(error))
		return false;
	return r->is_split || r->statement != NULL || (r->a->by != BIFANG_BY_SESSION && !r->is_joint) ||
		   (error->sqlerrcode == BIFANG_ERRCODE_LACKS_VALUE &&
			r->a->feed->bad_records != BF_BAD_ERROR);
}

/* The memory of a failed write has clients of the brokers, so it goes at once. */
ErrorData *
bifang_feed_try_write(BifangFeedRun *r)
{
	MemoryContext caller = CurrentMemoryContext;
	const BifangScratch scratch = bifang_scratch_begin("bifang write of records");
	const BifangFeedTally before = r->tally;
	ErrorData *error = bifang_attempt(write_records, r);
	const bool has_failed = error != NULL && !r->needs_all && !r->is_cut;
	ErrorData *kept = NULL;

	if (has_failed && !is_worth_splitting(r, error))
		ReThrowError(error);
	MemoryContextSwitchTo(caller);
	if (error != NULL)
		r->tally = before;
	else
		r->tally.past = bifang_feed_past_copy(&r->tally.past);
	if (has_failed)
		kept = BIFANG_NEW(ErrorData, .sqlerrcode = error->sqlerrcode,
						  .message = pstrdup(error->message),
						  .hint = error->hint != NULL ? pstrdup(error->hint) : NULL);
	bifang_scratch_end(scratch);
	return kept;
}
