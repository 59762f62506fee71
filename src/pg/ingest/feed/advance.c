/*
 * pg/ingest/feed/advance.c: one ingest of a feed: takes records, writes them, and moves the mark.
 *
 * An ingest of a feed that inherits never changes what a query returns. So a table with a key takes
 * all records instead of `at_most` where those that are left would not mean the same afterwards.
 * For the same reason, none of its partitions goes on while another one has a bad record.
 */
#include "pg/ingest/feed/internal.h"

#include "utils/lsyscache.h"

#include "base/same_text.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/table/table.h"

/* A follower takes no more offsets, because its other feeds wait meanwhile. */
#define FOLLOWER_OFFSETS_MAX 250000

static BifangFeedMark
mark_to_continue(const BifangFeedRun *r)
{
	BifangFeedMark mark;

	if (r->statement != NULL && r->state.offsets == NULL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("feed \"%s\" has no offsets in topic \"%s\"",
							   get_rel_name(r->a->feed->relid), r->a->feed->topic),
						errdetail("Its topic or its lake table is another one than it was made "
								  "for, as after a restore of rows."),
						errhint("Set the offsets with bifang.seek_feed().")));
	mark = bifang_feed_current_mark(r->a->feed);
	bifang_feed_check_mark(r->a->feed, &mark);
	return mark;
}

static int64
offsets_of(const BifangIntake *in)
{
	int64 n = 0;

	for (int32 p = 0; p < in->n; p++)
		n += Min(in->ends[p] - in->starts[p], PG_INT64_MAX - n);
	return n;
}

/* ---- writing ---- */

static void
watch_records(BifangFeedRun *r, const BifangFeedPast *past)
{
	int64 *ids = palloc(sizeof past->schema_ids);

	for (int i = 0; i < (int) lengthof(past->schema_ids); i++)
		ids[i] = past->has_schema_ids ? past->schema_ids[i] : -1;
	r->watcher = bifang_records_watch(
		(BifangRecordsWatcher){r->a->feed->relid, bifang_feed_keep_bad_record, r, ids});
}

static bool
write_all(BifangFeedRun *r, int64_t *ends)
{
	const ErrorData *error = bifang_feed_try_write(r);
	const bool is_whole = !r->is_cut;

	while (r->is_cut && !r->needs_all)
		error = bifang_feed_try_write(r);
	memcpy(ends, r->intake->ends, (Size) r->intake->n * sizeof *ends);
	if (error == NULL)
		return is_whole;
	r->is_partial = false;
	r->is_split = true;
	return bifang_feed_write_in_parts(r, ends);
}

/* The share stays exact if each record adds a row, or if the table is counted around the write. */
static bool
write_counted(BifangFeedRun *r, int64_t *ends)
{
	const bool appends = r->statement == NULL && bifang_feed_only_appends(r->a->feed, r->a->relid);
	BifangOptions table;
	int64 before;
	bool is_done;

	bifang_options_get(r->a->relid, &table);
	if (!appends && table.verify_interval == 0)
		r->state.rows = r->state.verified_at = 0;
	before = !appends && r->state.verified_at != 0 ? bifang_fed_table_rows(r->a->relid) : -1;
	is_done = write_all(r, ends);
	if (r->needs_all)
		return false;
	r->state.verified_rows -= r->tally.n_bad;
	if (appends)
		r->state.rows += r->tally.rows;
	else if (before >= 0)
		r->state.rows += bifang_fed_table_rows(r->a->relid) - before;
	return is_done;
}

/* ---- the state ---- */

/* A partition that was held stays so until its next offset has passed. */
static void
keep_holds(BifangFeedRun *r, const BifangFeedMark *before, const BifangFeedMark *after)
{
	bifang_foreach_int (p, r->a->taking.held)
		if (p < Min(before->n, after->n) && after->offsets[p] == before->offsets[p])
			r->state.held = list_append_unique_int(r->state.held, p);
}

static bool
has_same_offsets(const BifangFeedMark *a, const BifangFeedMark *b)
{
	return a->n == b->n && memcmp(a->offsets, b->offsets, (Size) a->n * sizeof *a->offsets) == 0;
}

static void
store_state(BifangFeedRun *r, const BifangFeedState *stored, const BifangFeedMark *mark)
{
	BifangFeedState *s = &r->state;

	s->offsets = bifang_feed_mark_text(mark);
	s->is_behind = !mark->all || s->held != NIL;
	if (!bf_same_text(s->offsets, stored->offsets) || s->is_behind != stored->is_behind ||
		list_length(s->held) != list_length(stored->held))
		bifang_feed_state_store(s);
}

static void
hand_results(const BifangFeedRun *r, MemoryContext cxt)
{
	MemoryContext own = MemoryContextSwitchTo(cxt);
	BifangAdvance *a = r->a;

	a->rows = r->tally.rows;
	a->mark = bifang_feed_mark_parse(r->state.offsets, a->feed->topic);
	a->was_held = a->taking.held != NIL;
	if (a->stop != NULL)
		a->stop = BIFANG_NEW(ErrorData, .sqlerrcode = a->stop->sqlerrcode,
							 .message = pstrdup(a->stop->message));
	MemoryContextSwitchTo(own);
}

/* ---- an attempt ---- */

static void
take_and_write(BifangFeedRun *r, MemoryContext caller)
{
	BifangAdvance *a = r->a;
	const BifangFeedState stored = r->state = bifang_feed_state(a->table_id, a->feed->topic, NULL);
	BifangFeedMark mark = mark_to_continue(r);
	BifangFeedMark after;
	bool is_all;
	int64_t *ends;

	r->is_joint = r->statement == NULL && bifang_fed_table_has_key(a->relid);
	a->taking.held = a->by != BIFANG_BY_SESSION && !r->is_joint ? stored.held : NIL;
	r->intake = r->calls->take(a->feed, &mark, &a->taking);
	a->is_left = a->by == BIFANG_BY_FOLLOWER && r->intake->waiting > FOLLOWER_OFFSETS_MAX;
	if (a->is_left)
		return;
	is_all = offsets_of(r->intake) == r->intake->waiting;
	ends = bifang_copy_bytes(r->intake->ends, (Size) r->intake->n * sizeof *ends);
	r->is_partial = !is_all;
	r->is_new = mark.n == 0;
	r->tally = (BifangFeedTally){.past = mark.past};
	r->state.held = NIL;
	r->last_bad = palloc((Size) r->intake->n * sizeof *r->last_bad);
	watch_records(r, &mark.past);
	bifang_progress_phase(BIFANG_PHASE_TOPICS);
	bifang_progress_total(offsets_of(r->intake), 0);
	/* A new feed of change events, or one whose table was altered, can stop without a record.
	 */
	if (offsets_of(r->intake) > 0 || ((r->is_new || stored.is_behind) && r->statement == NULL &&
									  a->feed->envelope != BF_ENVELOPE_NONE))
		is_all &= write_counted(r, ends);
	if (r->needs_all)
		return;
	bifang_feed_tell(r);
	mark.past = r->tally.past;
	mark.past.n_skipped = r->tally.rows > 0 ? 0 : mark.past.n_skipped + r->tally.n_bad;
	mark.past.has_schema_ids = r->watcher->schema_ids[0] >= 0 || r->watcher->schema_ids[1] >= 0;
	memcpy(mark.past.schema_ids, r->watcher->schema_ids, sizeof mark.past.schema_ids);
	after = r->calls->mark_after(r->intake, &mark, ends);
	after.all = is_all;
	a->has_moved = !has_same_offsets(&mark, &after);
	keep_holds(r, &mark, &after);
	store_state(r, &stored, &after);
	hand_results(r, caller);
}

/* Returns false, and has written nothing, if the ingest must take all records. */
static bool
try_to_advance(BifangAdvance *a, const BifangFeedStatement *statement)
{
	MemoryContext caller = CurrentMemoryContext;
	const BifangScratch scratch = bifang_scratch_begin("bifang ingest");
	BifangFeedRun r = {a, bifang_kind_of(a->feed)->feed, statement};

	take_and_write(&r, caller);
	bifang_scratch_end(scratch);
	return !r.needs_all;
}

void
bifang_feed_advance(BifangAdvance *a)
{
	const BifangFeedStatement *statement =
		a->feed->feeds_parent ? NULL : bifang_feed_statement(a->feed->relid);
	const BifangIdentitySwitch before =
		statement != NULL ? bifang_feed_become_author(statement) : bifang_become_owner(a->relid);
	BifangOptions *feed = palloc(sizeof *feed);

	if (statement == NULL && !a->feed->feeds_parent)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("\"%s\" is no longer a feed", get_rel_name(a->feed->relid))));
	bifang_options_get(a->feed->relid, feed);
	a->feed = feed;
	bifang_feeds_check_topic(feed, a->relid);
	if (statement == NULL)
		bifang_feeds_check_rules(a->relid);
	while (!try_to_advance(a, statement))
		a->taking.at_most = PG_INT64_MAX;
	if (a->is_left)
		bifang_feed_leave_to_job(a->table_id, feed->topic);
	bifang_become_again(before);
}
