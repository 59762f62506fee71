/*
 * pg/apply/events.c: see events.h.
 */
#include "pg/apply/events.h"

#include "access/table.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/keys/apply.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/records.h"
#include "pg/server/progress.h"

/* One pass over the feed's records. */
typedef struct Pass
{
	BifangEvents *e;
	BifangScan *scan;
	TupleTableSlot *row;
	int64 truncate_offset; /* in the partition of e->truncate; -1: it is before the mark */
	bool met_truncate;	   /* of several partitions, so another pass follows */
} Pass;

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

/* The key is shown only to a role that may read the feed itself. */
void
bifang_events_lack_row(const BifangOptions *feed, const char *key)
{
	bool stops = feed->bad_records == BF_BAD_ERROR && feed->bad_members != BF_BAD_MEMBER_NULL;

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

/* Deletes have NULLs that a domain may forbid. The decoder's judge checks the domains of rows. */
static BifangScan *
open_scan(const BifangEvents *e)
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
	scan = bifang_scan_new(CurrentMemoryContext, rel, attrs, NULL, e->feed);
	table_close(rel, NoLock);
	for (BifangColumn *c = scan->cols.list; c < scan->cols.list + scan->cols.n; c++)
		c->typid = getBaseTypeAndTypmod(c->typid, &c->typmod);
	(void) bifang_scan_pin(scan, e->snap);
	bifang_records_as_changes(scan, key);
	return scan;
}

/* Returns the columns for which the record has a placeholder. */
static Bitmapset *
load_row(const Pass *p, const char *lacking)
{
	const BifangScan *s = p->scan;
	Bitmapset *unchanged = NULL;

	ExecStoreAllNullTuple(p->row);
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n - 1; c++)
	{
		AttrNumber attnum = p->e->attnums[c->attnum];
		bool lacks = c->kind == BIFANG_FROM_FIELD && lacking[c->number] != 0;

		p->row->tts_values[attnum - 1] = c->values[s->slice.row];
		p->row->tts_isnull[attnum - 1] = c->isnull[s->slice.row];
		if (lacks && attnum <= RelationGetNumberOfAttributes(p->e->table))
			unchanged = bms_add_member(unchanged, attnum);
		if (p->e->has_value != NULL)
			p->e->has_value[attnum - 1] |= lacks || !c->isnull[s->slice.row];
	}
	return unchanged;
}

/* ---- changes ---- */

static bool
is_truncated(const Pass *p, int32 partition, const BfEvent *change)
{
	const BifangFeedTruncate *last = &p->e->truncate;

	if (!last->happened)
		return false;
	return partition == last->partition ? change->entry <= p->truncate_offset
										: bf_event_precedes(&change->order, &last->order);
}

static void
take_truncate(Pass *p, int32 partition, const BfEvent *change)
{
	bifang_delta_truncate(p->e->delta);
	if (p->scan->work->pins->n_sources == 1)
		return;
	p->e->truncate = (BifangFeedTruncate){true, partition, change->order};
	p->truncate_offset = change->entry;
	p->met_truncate = true;
}

/* The first pass has found the last truncate, so the second one takes no other. */
static void
take_change(Pass *p)
{
	const BifangScan *s = p->scan;
	const char *bytes =
		VARDATA_ANY(DatumGetPointer(s->cols.list[s->cols.n - 1].values[s->slice.row]));
	BifangDeltaSource source = {p->e->origin, s->open.unit->source->partition};
	Bitmapset *unchanged;
	BfEvent change;

	memcpy(&change, bytes, sizeof change);
	source.time = change.order.timestamp_ms;
	p->e->n_changes += !p->e->rereading && change.kind != BF_EVENT_NONE;
	if (change.kind == BF_EVENT_NONE || is_truncated(p, source.partition, &change))
		return;
	if (change.kind == BF_EVENT_TRUNCATE && !p->e->rereading)
		take_truncate(p, source.partition, &change);
	if (change.kind == BF_EVENT_TRUNCATE || p->met_truncate)
		return;
	unchanged = load_row(p, bytes + sizeof change);
	p->e->n_rows += change.kind == BF_EVENT_ROW;
	if (change.kind == BF_EVENT_ROW)
		bifang_delta_put(p->e->delta, source, p->row, unchanged, NULL);
	else
		bifang_delta_delete(p->e->delta, source, p->row);
	bms_free(unchanged);
}

/* What a fill allocates besides the scan's own memory is needed only for its slice. */
static bool
next_slice(const Pass *p, MemoryContext scratch)
{
	MemoryContext old = MemoryContextSwitchTo(scratch);
	bool found;

	MemoryContextReset(scratch);
	found = bifang_scan_fill(p->scan, p->e->snap);
	MemoryContextSwitchTo(old);
	return found;
}

static void
read_pass(Pass *p)
{
	BifangEvents *e = p->e;
	BifangScan *scan = p->scan = open_scan(e);
	MemoryContext scratch =
		AllocSetContextCreate(scan->cxt, "bifang events", ALLOCSET_DEFAULT_SIZES);

	if (e->rereading)
		scan->work->kind->feed->reach_back(
			scan->work, &scan->options,
			Max(e->truncate.order.timestamp_ms - BF_EVENT_DISORDER_MS, 0));
	while (next_slice(p, scratch))
	{
		for (; scan->slice.row < scan->slice.n; scan->slice.row++)
			take_change(p);
		if (e->has_value != NULL && !e->rereading)
			bifang_progress_add(scan->slice.n, 0);
	}
	bifang_scan_stop(scan);
	if (!e->rereading)
		scan->work->at_end(scan->work);
	MemoryContextDelete(scan->cxt);
}

void
bifang_events_read(BifangEvents *e)
{
	Pass p = {.e = e,
			  .row = MakeSingleTupleTableSlot(CreateTupleDescCopy(e->desc), &TTSOpsVirtual),
			  .truncate_offset = -1};

	read_pass(&p);
	if (!p.met_truncate)
		return;
	p.met_truncate = false;
	e->rereading = true;
	read_pass(&p);
	e->rereading = false;
}
