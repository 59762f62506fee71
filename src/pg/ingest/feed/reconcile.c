/*
 * pg/ingest/feed/reconcile.c: compares a fed table with its topics, by offsets and counts.
 *
 * Each partition must continue from its offset, and two counts must agree:
 *
 *   - Between the offsets of the last comparison and those of now, the topic must have no more rows
 *     than were stored or found bad. Retention and compaction can leave it fewer. Only a feed whose
 *     records are all appended can be counted again.
 *   - The table must have the rows that it had at the first comparison, and those that ingests have
 *     added since. Each feed's state has its share. Retention can leave it fewer.
 *
 * A difference is an alert. Nothing is mended, because the table's rows may be meant as they are.
 */
#include "pg/ingest/feed/internal.h"

#include "storage/lmgr.h"
#include "utils/timestamp.h"

#include "base/same_text.h"
#include "lake/policy/policy.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/table/table.h"

typedef struct Count
{
	char *query;
	int64 rows;
} Count;

static void
run_count(void *arg)
{
	Count *count = arg;
	const BifangSpiRows found = bifang_spi(count->query);

	count->rows = DatumGetInt64(bifang_spi_value(&found, 0, 1));
}

/* The rows of half a snapshot count too. */
static int64
count_rows(Oid relid, const char *left_out)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang count");
	Count count = {psprintf("SELECT pg_catalog.count(*) FROM ONLY %s WHERE (%s) IS NOT TRUE",
							bifang_qualified_name(relid), left_out)};

	bifang_with_unchecked_rows(run_count, &count);
	bifang_scratch_end(scratch);
	return count.rows;
}

int64
bifang_fed_table_rows(Oid relid)
{
	const BifangIdentitySwitch before = bifang_become_owner(relid);
	const int64 rows = count_rows(relid, "false");

	bifang_become_again(before);
	return rows;
}

/* ---- the topic ---- */

static int64
count_topic(const BifangOptions *feed, Oid relid, const BifangFeedState *s)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang recount");
	const BifangFeedMark from = bifang_feed_mark_parse(s->verified_offsets, s->topic);
	const BifangFeedMark to = bifang_feed_mark_parse(s->offsets, s->topic);
	BifangIntake *in = bifang_kind_of(feed)->feed->take(feed, &(BifangFeedMark){0},
														&(BifangTaking){.at_most = PG_INT64_MAX});
	int64 rows;

	for (int32 p = 0; p < in->n; p++)
	{
		in->ends[p] = Max(Min(in->ends[p], p < to.n ? to.offsets[p] : 0), in->starts[p]);
		in->starts[p] = Min(Max(in->starts[p], p < from.n ? from.offsets[p] : 0), in->ends[p]);
	}
	rows = count_rows(feed->relid, bifang_expiry_condition(relid, &to.past));
	bifang_scratch_end(scratch);
	return rows;
}

/* Returns what differs, or NULL. */
static const char *
compare_topic(const BifangOptions *feed, Oid relid, const BifangFeedState *s)
{
	const BifangFeedMark mark = bifang_feed_mark_parse(s->offsets, s->topic);
	const char *loss = bifang_kind_of(feed)->feed->lag(feed, &mark).loss;
	const int64 stored = s->rows - s->verified_rows;
	int64 found;

	if (loss != NULL || !bifang_feed_only_appends(feed, relid) || s->verified_offsets == NULL ||
		strcmp(s->verified_offsets, s->offsets) == 0)
		return loss;
	found = count_topic(feed, relid, s);
	return found <= stored ? NULL
						   : psprintf("topic \"%s\" has " INT64_FORMAT
									  " rows at offsets from which " INT64_FORMAT " were stored",
									  s->topic, found, stored);
}

/* This can take long, so ingests go on meanwhile. Returns the states as they were compared. */
static List *
compare_topics(Oid relid, int64 table_id, bool *only_appends)
{
	List *compared = NIL;

	bifang_foreach (BifangOptions, feed, bifang_all_feeds_of(relid, true))
	{
		const BifangFeedState s = bifang_feed_state(table_id, feed->topic, NULL);

		*only_appends &= bifang_feed_only_appends(feed, relid);
		if (s.offsets == NULL || feed->feed_paused)
			continue;
		feed->userid = bifang_feed_role(feed, relid);
		compared = lappend(compared, bifang_copy_bytes(&s, sizeof s));
		((BifangFeedState *) llast(compared))->difference = compare_topic(feed, relid, &s);
	}
	return compared;
}

/* A seek or an acknowledgement in the meantime has made the result void. */
static void
take_result(BifangFeedState *s, const List *compared)
{
	s->difference = NULL;
	bifang_foreach (const BifangFeedState, then, compared)
	{
		if (strcmp(then->topic, s->topic) != 0 || s->verified_offsets == NULL ||
			!bf_same_text(then->verified_offsets, s->verified_offsets))
			continue;
		s->difference = then->difference;
		if (s->difference != NULL)
			return;
		s->verified_offsets = then->offsets;
		s->verified_rows += then->rows - then->verified_rows;
	}
	if (s->verified_offsets != NULL)
		return;
	s->verified_offsets = s->offsets;
	s->verified_rows = s->rows;
}

/* ---- the table ---- */

/* Before the first comparison, the shares say only how many rows the table must have at least. */
static void
compare_table(const BifangOptions *table, const List *states, bool only_appends)
{
	BifangFeedState *first = linitial(states);
	const int64 found = count_rows(table->relid, "false");
	int64 expected = 0;
	bool is_exact = true;

	bifang_foreach (const BifangFeedState, s, states)
	{
		expected += s->rows;
		is_exact &= s->verified_at != 0;
	}
	if (found < expected ? table->retention == NULL && (is_exact || only_appends)
						 : found > expected && is_exact)
		first->difference = psprintf("the table has " INT64_FORMAT " rows, but its feeds account "
									 "for " INT64_FORMAT,
									 found, expected);
	else
	{
		first->rows += found - expected;
		first->verified_rows += found - expected;
	}
}

/* ---- the job ---- */

int64
bifang_feeds_check_due(const BifangOptions *table, int64 table_id)
{
	int64 due = BF_TIME_NEVER;

	bifang_foreach (const BifangFeedState, s,
					table->verify_interval > 0 ? bifang_feed_states(table_id, NULL) : NIL)
		due = Min(due, s->verified_at + table->verify_interval * USECS_PER_SEC);
	return due;
}

static void
check_table(void *arg)
{
	const Oid relid = ((const BifangAdvance *) arg)->relid;
	const int64 table_id = ((const BifangAdvance *) arg)->table_id;
	const BifangIdentitySwitch before = bifang_become_owner(relid);
	const List *compared, *states;
	bool only_appends = true;
	BifangOptions table;

	bifang_options_get(relid, &table);
	compared = compare_topics(relid, table_id, &only_appends);
	(void) bifang_lock_feeds(table_id, true);
	states = bifang_feed_states(table_id, NULL);
	bifang_foreach (BifangFeedState, s, states)
		take_result(s, compared);
	if (states != NIL)
		compare_table(&table, states, only_appends);
	bifang_foreach (BifangFeedState, s, states)
	{
		s->verified_at = GetCurrentTimestamp();
		bifang_feed_state_store(s);
	}
	bifang_become_again(before);
}

/* An outage of the brokers is the ingest's to report. Here it would count against the lake. */
bool
bifang_feeds_check_job(Oid relid, int64 table_id)
{
	ErrorData *error;

	if (!ConditionalLockRelationOid(relid, BIFANG_WORK_LOCK) || !bifang_table_is_ours(relid))
		return false;
	error = bifang_attempt(check_table, &(BifangAdvance){relid, table_id});
	if (error != NULL && ERRCODE_TO_CATEGORY(error->sqlerrcode) != ERRCODE_CONNECTION_EXCEPTION)
		ReThrowError(error);
	return error == NULL;
}

int
bifang_feeds_acknowledge(int64 table_id)
{
	int n = 0;

	bifang_foreach (BifangFeedState, s, bifang_feed_states(table_id, NULL))
	{
		n += s->difference != NULL;
		s->rows = s->verified_rows = s->verified_at = 0;
		s->verified_offsets = s->difference = NULL;
		bifang_feed_state_store(s);
	}
	return n;
}

int
bifang_feeds_accept_marks(int64 table_id)
{
	int n = 0;

	bifang_foreach (BifangFeedState, s, bifang_feed_states(table_id, NULL))
	{
		BifangFeedMark mark = bifang_feed_mark_parse(s->offsets, s->topic);
		BfIngestSnapshot *snapshot = &mark.past.snapshot;

		if (bf_ingest_snapshot_is_open(snapshot))
			snapshot->accepted_ns = snapshot->first_ns;
		else if (!mark.past.is_outdated && mark.past.n_skipped < BIFANG_SKIPPED_ALERT)
			continue;
		mark.past.is_outdated = false;
		mark.past.n_skipped = 0;
		s->offsets = bifang_feed_mark_text(&mark);
		bifang_feed_state_store(s);
		n++;
	}
	return n;
}
