/*
 * pg/dml/apply/events.c: see events.h.
 */
#include "pg/dml/apply/events.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "read/value/event_pass.h"
#include "pg/dml/keys/keys.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/log_tables.h"

/* One pass over the feed's records. */
typedef struct Pass
{
	BifangEvents *e;
	BifangScan *scan;
	TupleTableSlot *row;
	bool met_truncate; /* a truncate in a topic with several partitions needs another pass */
	TupleTableSlot *old_key;
	BfEventPass seen;
} Pass;

/* The change that the scan has just read. */
typedef struct Change
{
	BfEvent event;
	int32 partition;
	const char *lacking;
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
	return feed->bad_records == BF_BAD_ERROR && feed->bad_members != BF_BAD_MEMBER_NULL;
}

/* The key is shown only to a role that may read the feed itself. */
void
bifang_events_lack_row(const BifangOptions *feed, const char *key)
{
	bool stops = bifang_events_need_rows(feed);

	ereport(
		stops ? ERROR : WARNING,
		(errcode(ERRCODE_DATA_EXCEPTION),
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
	const char *bytes =
		VARDATA_ANY(DatumGetPointer(columns[n - 1].values[bifang_scan_slice(s)->row]));
	Change c = {.partition = bifang_scan_unit(s)->source->partition,
				.lacking = bytes + sizeof c.event};

	memcpy(&c.event, bytes, sizeof c.event);
	return c;
}

/* Returns the columns for which the record has a placeholder. */
static Bitmapset *
load_row(const Pass *p, const char *lacking)
{
	const int32 row = bifang_scan_slice(p->scan)->row;
	int32 n;
	const BifangColumn *columns = bifang_scan_columns(p->scan, &n);
	Bitmapset *unchanged = NULL;

	ExecStoreAllNullTuple(p->row);
	for (const BifangColumn *c = columns; c < columns + n - 1; c++)
	{
		AttrNumber attnum = p->e->attnums[c->attnum];
		bool lacks = c->kind == BIFANG_FROM_FIELD && lacking[c->number] != 0;

		p->row->tts_values[attnum - 1] = c->values[row];
		p->row->tts_isnull[attnum - 1] = c->isnull[row];
		if (lacks && attnum <= RelationGetNumberOfAttributes(p->e->table))
			unchanged = bms_add_member(unchanged, attnum);
	}
	return unchanged;
}

/* ---- tombstones ---- */

static void
warn_of_tombstones(const BifangEvents *e)
{
	ereport(
		WARNING,
		(errmsg("tombstones of topic \"%s\" were ignored, because the keys of its records are "
				"not the primary key of \"%s\"",
				e->feed->topic, RelationGetRelationName(e->table)),
		 errdetail("The rows that they were meant to delete are still there."),
		 errhint("Set option \"key\" to the format of the keys, or give the table a primary key "
				 "whose columns read the record's key.")));
}

/* ---- changes ---- */

static void
take_truncate(Pass *p, int32 partition, const BfEvent *change)
{
	bifang_delta_truncate(p->e->delta);
	if (bifang_scan_worklist(p->scan)->pins->n_sources == 1)
		return;
	p->e->past.truncate = (BifangFeedTruncate){true, partition, change->order};
	p->seen.truncate_offset = change->entry;
	p->met_truncate = true;
}

static void
apply_change(Pass *p, const Change *c)
{
	BifangDeltaSource source = {p->e->origin, c->partition, c->event.order.timestamp_ms};
	Bitmapset *unchanged = load_row(p, c->lacking);
	bool has_old_key = bf_event_follows_old_key(&p->seen, c->partition, &c->event);

	p->e->n_rows += c->event.kind == BF_EVENT_ROW;
	if (c->event.kind == BF_EVENT_OLD_KEY)
		ExecCopySlot(p->old_key, p->row);
	else if (c->event.kind == BF_EVENT_ROW)
		bifang_delta_put(p->e->delta, source, p->row, unchanged, has_old_key ? p->old_key : NULL);
	else
		bifang_delta_delete(p->e->delta, source, p->row);
	bms_free(unchanged);
}

/* The first pass has found the last truncate, so the second one takes no other. */
static bool
take_change(Pass *p)
{
	Change c = current_change(p->scan);
	BfEventKind kind = c.event.kind;
	BfEventTrust *trust = bifang_feed_trust(&p->e->past, c.partition);
	bool counts = !bf_event_ignores_tombstone(&p->seen, trust, c.partition, &c.event) &&
				  kind != BF_EVENT_NONE;

	p->e->n_changes += !p->e->rereading && counts && kind != BF_EVENT_OLD_KEY;
	counts =
		counts && !bf_event_is_truncated(&p->seen, &p->e->past.truncate, c.partition, &c.event);
	if (counts && kind == BF_EVENT_TRUNCATE && !p->e->rereading)
		take_truncate(p, c.partition, &c.event);
	else if (counts && bf_event_has_key(kind) && !p->met_truncate)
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

static void
read_pass(Pass *p)
{
	BifangEvents *e = p->e;
	BifangScan *scan = p->scan = open_scan(e, e->feed);
	BifangWorklist *w = bifang_scan_worklist(scan);

	if (e->rereading)
		w->kind->feed->reach_back(
			w, bifang_scan_options(scan),
			Max(e->past.truncate.order.timestamp_ms - BF_EVENT_DISORDER_MS, 0));
	(void) visit_changes(p, take_change);
	bifang_scan_stop(scan);
	if (!e->rereading)
		w->at_end(w);
	bifang_scan_free(scan);
}

static TupleTableSlot *
new_slot(const BifangEvents *e)
{
	return MakeSingleTupleTableSlot(CreateTupleDescCopy(e->desc), &TTSOpsVirtual);
}

void
bifang_events_read(BifangEvents *e)
{
	Pass p = {.e = e,
			  .row = new_slot(e),
			  .old_key = new_slot(e),
			  .seen = {.truncate_offset = -1, .last_partition = -1}};
	BifangFeedPast marked = e->past;

	e->past = bifang_feed_past_copy(&marked);
	read_pass(&p);
	if (p.met_truncate)
	{
		p.met_truncate = false;
		marked.truncate = e->past.truncate;
		e->past = bifang_feed_past_copy(&marked);
		e->rereading = true;
		read_pass(&p);
		e->rereading = false;
	}
	if (p.seen.n_ignored > 0)
		warn_of_tombstones(e);
}

static bool
has_moved_key(Pass *p)
{
	Change c = current_change(p->scan);

	if (!bf_event_has_key(c.event.kind))
		return false;
	bms_free(load_row(p, c.lacking));
	return bifang_delta_has_elsewhere(p->e->delta, c.partition, p->row);
}

/* A bad record among the remaining ones is left to the ingest that takes it. */
bool
bifang_events_rest_has_moved_key(BifangEvents *e)
{
	BifangOptions lenient = *e->feed;
	BifangEvents rest = *e;
	Pass p = {.e = &rest, .row = new_slot(e)};
	BifangWorklist *w;
	bool found;

	lenient.bad_records = BF_BAD_SKIP;
	e->rereading = true;
	p.scan = open_scan(e, &lenient);
	w = bifang_scan_worklist(p.scan);
	w->kind->feed->read_rest(w, bifang_scan_options(p.scan));
	found = visit_changes(&p, has_moved_key);
	bifang_scan_stop(p.scan);
	bifang_scan_free(p.scan);
	e->rereading = false;
	return found;
}
