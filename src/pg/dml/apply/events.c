/*
 * pg/dml/apply/events.c: see events.h.
 */
#include "pg/dml/apply/events.h"

#include "access/table.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/date.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "read/value/event_pass.h"
#include "pg/dml/apply/event_columns.h"
#include "pg/dml/apply/key_changes.h"
#include "pg/dml/keys/keys.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/host.h"

/* One pass over the feed's records. */
typedef struct Pass
{
	BifangEvents *e;
	BifangScan *scan;
	TupleTableSlot *row;
	bool met_truncate; /* a truncate in a topic with several partitions needs another pass */
	TupleTableSlot *old_key;
	BfEventPass seen;
	BfSnapshotPass snapshots;
	BifangEventColumns columns;
	bool has_key;	   /* the table has */
	bool is_only_feed; /* the table is known to have no other */
	BifangExpiry expiry;
	bool reaches_back;			   /* it reads from the time of that truncate */
	bool collects;				   /* it only serves `key_changes` */
	BifangKeyChanges *key_changes; /* NULL: no half of one was read */
} Pass;

/* The change that the scan has just read. */
typedef struct Change
{
	BfEvent event;
	int32 partition;
	const uint8 *states; /* BfEventMember */
	BfView key;			 /* of a record without a row */
} Change;

bool
bifang_feed_has_changes(const BifangOptions *feed, Relation table)
{
	return feed->envelope != BF_ENVELOPE_NONE || bifang_key_attnums(table) != NIL;
}

AttrNumber *
bifang_events_columns(Relation feed, Relation table)
{
	AttrNumber *attnums =
		palloc0((Size) (RelationGetNumberOfAttributes(feed) + 1) * sizeof *attnums);

	for (int i = 0; i < RelationGetNumberOfAttributes(feed); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(feed), i);

		if (!att->attisdropped)
			attnums[att->attnum] = get_attnum(RelationGetRelid(table), NameStr(att->attname));
	}
	return attnums;
}

bool
bifang_events_need_rows(const BifangOptions *feed)
{
	return feed->bad_members != BF_BAD_MEMBER_NULL;
}

/* The key is shown only to a role that may read the feed itself. */
void
bifang_events_lack_row(const BifangOptions *feed, const char *key)
{
	bool stops = bifang_events_need_rows(feed);

	ereport(
		stops ? ERROR : WARNING,
		(errcode(BIFANG_ERRCODE_LACKS_VALUE),
		 errmsg("a change event of topic \"%s\" lacks a large value, and the table has no row to "
				"take it from",
				feed->topic),
		 pg_class_aclcheck(feed->relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK
			 ? errdetail("The key is %s.", key)
			 : 0,
		 stops ? errhint("Set option \"bad_members\" of \"%s\" to 'null' to store NULL instead. "
						 "With REPLICA IDENTITY FULL, the source sends all values.",
						 get_rel_name(feed->relid))
			   : errhint("The column is NULL. With REPLICA IDENTITY FULL, the source sends all "
						 "values.")));
}

/* ---- the scan ---- */

/* Deletes have NULLs that a domain may forbid, so the scan leaves the domains of rows to the
 * decoder's checks. */
static BifangScan *
open_scan(const BifangEvents *e, const BifangOptions *feed)
{
	Relation rel = table_open(e->feed->relid, NoLock);
	const List *table_key = bifang_key_attnums(e->table);
	List *attrs = NIL;
	List *key = NIL;
	BifangScan *scan;

	for (int attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
	{
		if (e->attnums[attnum] != 0)
			attrs = lappend_int(attrs, attnum);
		if (list_member_int(table_key, e->attnums[attnum]))
			key = lappend_int(key, attnum);
	}
	scan = bifang_scan_new(CurrentMemoryContext, rel, attrs, NULL, feed);
	table_close(rel, NoLock);
	bifang_scan_want_base_types(scan);
	(void) bifang_scan_pin(scan, e->snap);
	bifang_records_as_changes(scan, key);
	return scan;
}

static Change
current_change(BifangScan *s)
{
	int32 n;
	const BifangColumn *columns = bifang_scan_columns(s, &n);
	const Pointer value = DatumGetPointer(columns[n - 1].values[bifang_scan_slice(s)->row]);
	const char *bytes = VARDATA_ANY(value);
	Change c = {.partition = bifang_scan_unit(s)->source->partition,
				.states = (const uint8 *) bytes + sizeof c.event};

	memcpy(&c.event, bytes, sizeof c.event);
	c.key = (BfView){(const uint8 *) bytes + VARSIZE_ANY_EXHDR(value) - c.event.key_bytes,
					 c.event.key_bytes};
	return c;
}

/* Returns the columns for which the record has a placeholder. */
static Bitmapset *
load_row(const Pass *p, const uint8 *states)
{
	const int32 row = bifang_scan_slice(p->scan)->row;
	int32 n;
	const BifangColumn *columns = bifang_scan_columns(p->scan, &n);
	Bitmapset *unchanged = NULL;

	ExecStoreAllNullTuple(p->row);
	for (const BifangColumn *c = columns; c < columns + n - 1; c++)
	{
		AttrNumber attnum = p->e->attnums[c->attnum];
		bool lacks = c->kind == BIFANG_FROM_FIELD && (states[c->number] & BF_MEMBER_UNCHANGED) != 0;

		p->row->tts_values[attnum - 1] = c->values[row];
		p->row->tts_isnull[attnum - 1] = c->isnull[row];
		if (lacks && attnum <= RelationGetNumberOfAttributes(p->e->table))
			unchanged = bms_add_member(unchanged, attnum);
	}
	return unchanged;
}

static bool
has_one_partition(const Pass *p)
{
	return bifang_scan_worklist(p->scan)->pins->n_sources == 1;
}

/* ---- doubts ---- */

static void
refuse_tombstone(const BifangEvents *e, const Change *c)
{
	static const char reason[] = "the key of the tombstone may not be the primary key";

	if (e->feed->bad_records == BF_BAD_ERROR)
		ereport(
			ERROR,
			(errcode(ERRCODE_DATA_EXCEPTION),
			 errmsg("\"%s-%d\": bad record at offset " INT64_FORMAT ": %s", e->feed->topic,
					c->partition, (int64) c->event.entry, reason),
			 errdetail("It cannot be read, or the keys of earlier records were not those of "
					   "their rows."),
			 errhint("Set option \"key\" to the format of the keys, or give the table a primary "
					 "key whose columns read the record's key. Option \"bad_records\" can skip "
					 "the record.")));
	if (e->keep_bad != NULL)
		e->keep_bad(e->arg, c->partition,
					&(BfBadRecord){c->event.entry, c->key, .reason = reason, .skipped = true});
}

static void
refuse_snapshot(const BifangEvents *e, const Change *c)
{
	ereport(ERROR,
			(errcode(ERRCODE_DATA_EXCEPTION),
			 errmsg("\"%s-%d\": another snapshot of the source begins at offset " INT64_FORMAT,
					e->feed->topic, c->partition, (int64) c->event.entry),
			 errdetail("The topic may lack the deletes that came before it."),
			 errhint("Set option \"snapshots\" of \"%s\" to 'replace' if a snapshot has all rows "
					 "of the table, or else to 'merge'.",
					 get_rel_name(e->feed->relid))));
}

static bool
has_other_feeds(const BifangEvents *e)
{
	return list_length(bifang_all_feeds_of(RelationGetRelid(e->table), true)) > 1;
}

/* No seek finds the exact place of a truncate in the other partitions. */
static const char *
way_past(const Pass *p, const BfEvent *at)
{
	if (at->kind != BF_EVENT_TRUNCATE)
		return psprintf(" Or set option \"snapshots\" of \"%s\" to 'merge'.",
						get_rel_name(p->e->feed->relid));
	if (!has_one_partition(p))
		return "";
	return psprintf(" Or call bifang.seek_feed() with offset " INT64_FORMAT ", and delete this "
					"source's rows from ONLY \"%s\", both in one transaction.",
					(int64) at->entry + 1, RelationGetRelationName(p->e->table));
}

/* Raises unless the event may empty the table. */
static void
check_only_feed(Pass *p, int32 partition, const BfEvent *at)
{
	p->is_only_feed = p->is_only_feed || !has_other_feeds(p->e);
	if (!p->is_only_feed)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("\"%s-%d\": the event at offset " INT64_FORMAT
						" would delete the rows of other feeds",
						p->e->feed->topic, partition, (int64) at->entry),
				 errdetail("\"%s\" has several feeds, and does not know which rows are this one's.",
						   RelationGetRelationName(p->e->table)),
				 errhint("Give the topic a lake table of its own.%s", way_past(p, at))));
}

static ErrorData *
first_row_error(const BifangEvents *e)
{
	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_T_R_SERIALIZATION_FAILURE,
		.message = psprintf("a snapshot in topic \"%s\" has no first row", e->feed->topic),
		.detail = pstrdup("Among several partitions, only that row's mark tells which rows the "
						  "snapshot replaces."),
		.hint = psprintf("Try again later. If the connector marks no first row, call "
						 "bifang.seek_feed() with the time at which the snapshot began, and delete "
						 "all rows from ONLY \"%s\", both in one transaction.",
						 RelationGetRelationName(e->table)));
}

static ErrorData *
beginning_error(const BifangEvents *e)
{
	return BIFANG_NEW(
		ErrorData, .sqlerrcode = ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
		.message = psprintf("topic \"%s\" no longer has its first change events", e->feed->topic),
		.detail = psprintf("\"%s\" would get only some rows of the source.",
						   RelationGetRelationName(e->table)),
		.hint = pstrdup(
			has_other_feeds(e)
				? "Take a new snapshot of the source, or load its rows. Then set snapshots 'merge'."
				: "Take a new snapshot of the source, with snapshots 'replace', or load the "
				  "table's rows. If the remaining events are enough, set snapshots 'merge'."));
}

void
bifang_events_refuse(const ErrorData *doubt)
{
	if (doubt != NULL)
		ereport(ERROR, (errcode(doubt->sqlerrcode), errmsg_internal("%s", doubt->message),
						errdetail_internal("%s", doubt->detail), errhint("%s", doubt->hint)));
}

/* ---- changes ---- */

static void
take_truncate(Pass *p, int32 partition, const BfEvent *at, BfEventOrder order, int64 last_offset)
{
	check_only_feed(p, partition, at);
	bifang_event_columns_truncate(&p->columns, partition, at);
	if (p->collects)
		bifang_key_changes_discard(p->key_changes);
	else
		bifang_delta_truncate(p->e->delta);
	if (has_one_partition(p))
		return;
	p->e->past.truncate = (BifangFeedTruncate){true, partition, order};
	p->seen.truncate_offset = last_offset;
	p->met_truncate = true;
}

/* A transaction that was open during a snapshot has changes before the snapshot's LSN. */
static void
begin_snapshot(Pass *p, int32 partition, const BfEvent *first)
{
	take_truncate(p, partition, first,
				  (BfEventOrder){first->order.timestamp_ms, -1, first->order.event_ns},
				  first->entry - 1);
}

/* Has the table rows that were loaded, or came from an earlier topic? Those of its other feeds have
 * other sources. */
static bool
has_own_rows(const Pass *p)
{
	return !has_other_feeds(p->e) && bifang_event_columns_has_rows(&p->columns);
}

static bool
follows_stored_rows(const Pass *p, const Change *c)
{
	return c->event.entry == 0 && bifang_event_columns_are_new(&p->columns, c->states) &&
		   has_own_rows(p);
}

static void
take_snapshot(Pass *p, const Change *c, bool is_new)
{
	if (p->e->feed->snapshots == BF_SNAPSHOTS_ERROR && (is_new || follows_stored_rows(p, c)))
		refuse_snapshot(p->e, c);
	if (p->e->feed->snapshots == BF_SNAPSHOTS_REPLACE)
		check_only_feed(p, c->partition, &c->event);
	if (p->e->feed->snapshots != BF_SNAPSHOTS_REPLACE ||
		!(c->event.snapshot == BF_SNAPSHOT_FIRST || (is_new && has_one_partition(p))))
		return;
	begin_snapshot(p, c->partition, &c->event);
	/* Some connectors mark only a snapshot's last row. */
	if (c->event.snapshot == BF_SNAPSHOT_MIDDLE && p->snapshots.now.end_ns > 0)
		p->snapshots.now.first_ns = p->snapshots.now.row_ns;
}

/* Among several partitions, only the whole pass shows that a snapshot's last row is its first. */
static void
end_snapshots(Pass *p)
{
	const BfSnapshotPass *s = &p->snapshots;

	p->e->past.snapshot = s->now;
	if (p->e->feed->snapshots != BF_SNAPSHOTS_REPLACE || has_one_partition(p))
		return;
	if (bf_snapshot_lacks_first_row(s))
		p->e->snapshot_doubt = first_row_error(p->e);
	if (bf_snapshot_has_one_row(s) &&
		!bf_event_is_truncated(&p->seen, &p->e->past.truncate, s->end_partition, &s->end))
		begin_snapshot(p, s->end_partition, &s->end);
}

/* Kafka has removed the start of a new feed's topic, and no snapshot makes up for it. */
static bool
lacks_beginning(const Pass *p)
{
	const BfScanPins *pins = bifang_scan_worklist(p->scan)->pins;
	const BifangEvents *e = p->e;
	bool is_cut = false;

	for (int32 i = 0; i < pins->n_sources; i++)
		is_cut |= pins->sources[i].offset_start > 0;
	return e->is_new && is_cut && e->feed->envelope != BF_ENVELOPE_NONE &&
		   e->feed->snapshots != BF_SNAPSHOTS_MERGE && e->past.snapshot.first_ns == 0 &&
		   p->columns.emptied.next_offset == 0 && !has_own_rows(p);
}

/* A first row that its last row has overtaken moves the snapshot's truncate back. A snapshot's row
 * of the same millisecond as the first one follows it, whichever the brokers got first. */
static bool
is_truncated(const Pass *p, const Change *c)
{
	const BifangFeedPast *past = &p->e->past;

	if (c->event.snapshot == BF_SNAPSHOT_FIRST && !p->e->rereading && bf_snapshot_had_one_row(past))
		return false;
	if (c->event.snapshot != BF_SNAPSHOT_NONE && c->partition != past->truncate.partition &&
		c->event.order.event_ns == past->snapshot.first_ns &&
		past->truncate.order.event_ns == past->snapshot.first_ns)
		return false;
	return bf_event_is_truncated(&p->seen, &past->truncate, c->partition, &c->event);
}

static bool
is_expired(const Pass *p, const Bitmapset *unchanged)
{
	const BifangExpiry *x = &p->expiry;

	if (x->attnum == 0 || p->row->tts_isnull[x->attnum - 1] || bms_is_member(x->attnum, unchanged))
		return false;
	return x->type == DATEOID
			   ? DatumGetDateADT(p->row->tts_values[x->attnum - 1]) < DatumGetDateADT(x->before)
			   : DatumGetTimestamp(p->row->tts_values[x->attnum - 1]) <
					 DatumGetTimestamp(x->before);
}

/* The old key of a second half has a delete of its own. */
static void
put_change(Pass *p, const BifangEventRow *c)
{
	const BifangDeltaSource source = {p->e->origin, c->partition, c->event.order.timestamp_ms,
									  c->event.order.event_ns};
	TupleTableSlot *old_key = c->event.half == BF_EVENT_WHOLE ? c->old_key : NULL;

	if (c->event.kind == BF_EVENT_ROW)
		bifang_delta_put(p->e->delta, source, c->row, c->unchanged, old_key);
	else if (p->has_key)
		bifang_delta_delete(p->e->delta, source, c->row);
	if (c->event.kind != BF_EVENT_ROW && old_key != NULL)
		bifang_delta_delete(p->e->delta, source, old_key);
}

static void
apply_change(Pass *p, const Change *read)
{
	BifangEventRow c = {read->event, read->partition, p->row, NULL, load_row(p, read->states)};

	if (c.event.kind == BF_EVENT_OLD_KEY)
	{
		ExecCopySlot(p->old_key, p->row);
		return;
	}
	if (bf_event_follows_old_key(&p->seen, c.partition, &c.event))
	{
		c.old_key = p->old_key;
		c.event.half = p->seen.last.half;
	}
	if (c.event.half != BF_EVENT_WHOLE && p->key_changes == NULL)
		p->key_changes = bifang_key_changes_new(p->e->table, p->e->desc);
	if (c.event.half != BF_EVENT_WHOLE && !p->collects)
		bifang_key_changes_note(p->key_changes, &c);
	if (c.event.kind == BF_EVENT_ROW && is_expired(p, c.unchanged))
	{
		c.event.kind = BF_EVENT_DELETE;
		c.old_key = c.event.half == BF_EVENT_WHOLE ? c.old_key : NULL;
		c.event.half = BF_EVENT_WHOLE;
	}
	p->e->n_rows += c.event.kind == BF_EVENT_ROW && !p->collects;
	if (p->collects)
		bifang_key_changes_collect(p->key_changes, &c);
	else
		put_change(p, &c);
	bms_free(c.unchanged);
}

/* A pass that reaches back has the last truncate already, and takes no other. */
static bool
take_change(Pass *p)
{
	BifangEvents *e = p->e;
	const Change c = current_change(p->scan);
	const BfEventKind kind = c.event.kind;
	const BfEventVerdict verdict =
		bf_event_judge(bifang_feed_trust(&e->past, c.partition), e->feed->envelope, &c.event);
	bool counts = verdict == BF_VERDICT_APPLY || verdict == BF_VERDICT_NEW_SNAPSHOT;
	bool has_restarted = false;
	const bool is_late = bf_snapshot_has_ended(&p->snapshots.now, &c.event);

	if (verdict == BF_VERDICT_BAD_TOMBSTONE && !e->rereading)
		refuse_tombstone(e, &c);
	e->n_changes += !e->rereading && counts && kind != BF_EVENT_OLD_KEY;
	if (counts && e->feed->envelope != BF_ENVELOPE_NONE)
		has_restarted =
			bf_snapshot_note(&p->snapshots, c.partition, has_one_partition(p), &c.event);
	counts = counts && !is_truncated(p, &c);
	if (counts && kind == BF_EVENT_TRUNCATE && !p->reaches_back)
		take_truncate(p, c.partition, &c.event, c.event.order, c.event.entry);
	if (counts && c.event.snapshot != BF_SNAPSHOT_NONE && (!is_late || has_restarted) &&
		!p->reaches_back)
		take_snapshot(p, &c, has_restarted || verdict == BF_VERDICT_NEW_SNAPSHOT);
	if (!e->rereading)
		bifang_event_columns_note(&p->columns, c.partition, &c.event, c.states);
	if (!e->rereading && counts)
		bifang_event_columns_note_order(&p->columns, c.partition, &c.event, c.states);
	if (counts && bf_event_has_key(kind) && !p->met_truncate)
		apply_change(p, &c);
	p->seen.last_partition = c.partition;
	p->seen.last = c.event;
	return false;
}

/* Ends as soon as `visit` returns true, and tells whether it has. A fill's memory, apart from the
 * scan's own, is needed only for its slice. */
static bool
visit_changes(Pass *p, bool (*visit)(Pass *p))
{
	BifangSlice *slice = bifang_scan_slice(p->scan);
	MemoryContext scratch = AllocSetContextCreate(bifang_scan_context(p->scan), "bifang events",
												  ALLOCSET_DEFAULT_SIZES);

	for (;;)
	{
		MemoryContext caller = MemoryContextSwitchTo(scratch);
		const bool found = bifang_scan_fill(p->scan, p->e->snap);

		MemoryContextSwitchTo(caller);
		if (!found)
			return false;
		for (; slice->row < slice->n; slice->row++)
			if (visit(p))
				return true;
		MemoryContextReset(scratch);
	}
}

static BifangScan *
open_watched_scan(Pass *p, const BifangOptions *feed)
{
	p->scan = open_scan(p->e, feed);
	bifang_event_columns_watch(&p->columns, p->scan);
	return p->scan;
}

static bool
learn_from_change(Pass *p)
{
	const Change c = current_change(p->scan);

	bifang_event_columns_note(&p->columns, c.partition, &c.event, c.states);
	return false;
}

/* Replaces the pass's scan with one that knows what its records tell of the source's columns. A
 * round that has found one stage of a column can let the next round find another. */
static void
learn_columns(Pass *p)
{
	const int32 rounds_max = p->columns.watch.names.n + 2;
	bool goes_on = true;

	p->e->rereading = true;
	for (int32 round = 0; goes_on && round < rounds_max; round++)
	{
		bifang_records_spec(p->scan)->only_surveys = true;
		(void) visit_changes(p, learn_from_change);
		bifang_scan_stop(p->scan);
		bifang_event_columns_keep(&p->columns);
		goes_on = p->columns.watch.has_learned;
		bifang_scan_free(p->scan);
		(void) open_watched_scan(p, p->e->feed);
	}
	p->e->rereading = false;
}

static BifangScan *
begin_pass(Pass *p)
{
	(void) open_watched_scan(p, p->e->feed);
	if (p->e->rereading)
		return p->scan;
	bifang_event_columns_begin(&p->columns);
	if (bf_column_watch_may_learn(&p->columns.watch, p->e->was_caught_up))
		learn_columns(p);
	return p->scan;
}

static void
read_pass(Pass *p)
{
	BifangEvents *e = p->e;
	BifangScan *scan = begin_pass(p);
	BifangWorklist *w = bifang_scan_worklist(scan);

	if (p->reaches_back)
	{
		w->kind->feed->reach_back(
			w, bifang_scan_options(scan),
			Max(e->past.truncate.order.timestamp_ms - BF_EVENT_DISORDER_MS, 0));
		bifang_records_spec(scan)->truncate = e->past.truncate.order;
		bifang_records_spec(scan)->reaches_back = true;
	}
	(void) visit_changes(p, take_change);
	bifang_scan_stop(scan);
	if (!e->rereading)
	{
		end_snapshots(p);
		if (lacks_beginning(p))
			e->snapshot_doubt = beginning_error(e);
		e->column_doubt = bifang_event_columns_end(&p->columns);
		if (e->column_doubt != NULL && has_other_feeds(e))
			e->column_doubt->hint =
				psprintf("%s For 'replace', first give the topic a lake table of its own.",
						 e->column_doubt->hint);
		e->has_guessed = p->columns.has_guessed;
		w->at_end(w);
	}
	bifang_scan_free(scan);
}

static TupleTableSlot *
new_slot(const BifangEvents *e)
{
	return MakeSingleTupleTableSlot(CreateTupleDescCopy(e->desc), &TTSOpsVirtual);
}

static BifangEventColumns
columns_of(BifangEvents *e)
{
	return (BifangEventColumns){e->feed, e->table, e->snap, e->attnums, &e->past};
}

/* `marked` is the state before the records. */
static void
read_again(Pass *p, const BifangFeedPast *marked)
{
	const BifangFeedPast first_pass = p->e->past;

	p->e->past = bifang_feed_past_copy(marked);
	p->e->past.truncate = first_pass.truncate;
	p->e->past.snapshot = first_pass.snapshot;
	p->e->past.n_columns = first_pass.n_columns;
	p->e->past.columns = first_pass.columns;
	p->snapshots = (BfSnapshotPass){marked->snapshot, marked->snapshot};
	p->e->rereading = true;
	read_pass(p);
	p->e->rereading = false;
}

void
bifang_events_read(BifangEvents *e)
{
	Pass p = {.e = e,
			  .row = new_slot(e),
			  .old_key = new_slot(e),
			  .seen = {.truncate_offset = -1, .last_partition = -1},
			  .snapshots = {e->past.snapshot, e->past.snapshot},
			  .columns = columns_of(e),
			  .has_key = bifang_key_attnums(e->table) != NIL,
			  .expiry = bifang_feed_expiry(RelationGetRelid(e->table), &e->past)};
	const BifangFeedPast marked = e->past;

	e->past = bifang_feed_past_copy(&marked);
	read_pass(&p);
	if (p.met_truncate)
	{
		p.met_truncate = false;
		p.reaches_back = true;
		p.key_changes = NULL;
		read_again(&p, &marked);
	}
	if (p.key_changes == NULL)
		return;
	e->lone_halves = bifang_key_changes_lone_halves(p.key_changes);
	if (!bifang_key_changes_lack_values(p.key_changes))
		return;
	p.collects = true;
	read_again(&p, &marked);
	bifang_key_changes_replay(p.key_changes, e->delta, e->origin);
}

static bool
has_moved_key(Pass *p)
{
	Change c = current_change(p->scan);

	if (!bf_event_has_key(c.event.kind))
		return false;
	bms_free(load_row(p, c.states));
	return bifang_delta_has_elsewhere(p->e->delta, c.partition, p->row);
}

/* A bad record among the remaining ones is left to the ingest that takes it. */
bool
bifang_events_rest_has_moved_key(BifangEvents *e)
{
	BifangOptions lenient = *e->feed;
	BifangEvents rest = *e;
	Pass p = {.e = &rest, .row = new_slot(e), .columns = columns_of(&rest)};
	BifangWorklist *w;
	bool found;

	lenient.bad_records = BF_BAD_SKIP;
	e->rereading = true;
	w = bifang_scan_worklist(open_watched_scan(&p, &lenient));
	w->kind->feed->read_rest(w, bifang_scan_options(p.scan));
	found = visit_changes(&p, has_moved_key);
	bifang_scan_stop(p.scan);
	bifang_scan_free(p.scan);
	e->rereading = false;
	return found;
}
