/*
 * pg/dml/apply/overlay.c: the delta of a query; see overlay.h.
 */
#include "pg/dml/apply/overlay.h"

#include "access/table.h"
#include "lib/ilist.h"
#include "miscadmin.h"

#include "pg/dml/apply/events.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

typedef struct Known
{
	BifangOverlay overlay;
	Oid relid;
	Snapshot snap;
	Oid userid;
	MemoryContext cxt;
	dlist_node node;
	MemoryContextCallback forget;
} Known;

static dlist_head known = DLIST_STATIC_INIT(known);

static void
forget(void *arg)
{
	dlist_delete(&((Known *) arg)->node);
}

static void
lack_row(void *arg, int32 origin, const char *key)
{
	bifang_events_lack_row(list_nth(((const BifangOverlay *) arg)->feeds, origin), key);
}

/* Columns that only a feed has follow those of the table. */
static TupleDesc
widen(TupleDesc desc, Relation feed, AttrNumber *attnums)
{
	int n_feed = RelationGetNumberOfAttributes(feed);
	int n = desc->natts;
	TupleDesc wider;

	for (int i = 0; i < n_feed; i++)
		if (attnums[i + 1] == 0 && !TupleDescAttr(RelationGetDescr(feed), i)->attisdropped)
			attnums[i + 1] = (AttrNumber) ++n;
	wider = CreateTemplateTupleDesc(n);
	for (int i = 1; i <= desc->natts; i++)
		TupleDescCopyEntry(wider, (AttrNumber) i, desc, (AttrNumber) i);
	for (int i = 1; i <= n_feed; i++)
		if (attnums[i] > desc->natts)
			TupleDescCopyEntry(wider, attnums[i], RelationGetDescr(feed), (AttrNumber) i);
	bifang_finish_descriptor(wider);
	return wider;
}

/* Returns the descriptor of the delta's rows. */
static TupleDesc
choose_feeds(BifangOverlay *o, Relation table, Oid userid)
{
	TupleDesc desc = RelationGetDescr(table);

	bifang_foreach (BifangOptions, feed, bifang_feeds_of(RelationGetRelid(table), true))
	{
		Relation rel;

		if (!bifang_feed_has_changes(feed, table))
			continue;
		feed->userid = userid;
		rel = table_open(feed->relid, NoLock);
		o->feeds = lappend(o->feeds, feed);
		o->attnums = lappend(o->attnums, bifang_events_columns(rel, table));
		desc = widen(desc, rel, llast(o->attnums));
		table_close(rel, NoLock);
	}
	return desc;
}

static void
read_feeds(BifangOverlay *o, Relation table, Snapshot snap, Oid userid)
{
	TupleDesc desc = choose_feeds(o, table, userid);

	o->delta = bifang_delta_new(&(BifangDeltaSpec){.table = table,
												   .desc = desc,
												   .snap = snap,
												   .userid = userid,
												   .row_is_missing = lack_row,
												   .arg = o});
	for (int i = 0; i < list_length(o->feeds); i++)
	{
		BifangEvents e = {list_nth(o->feeds, i),  table, snap, o->delta, desc, i,
						  list_nth(o->attnums, i)};
		BifangFeedMark mark;

		e.is_new = bifang_feed_mark(e.feed, snap, &mark) && mark.n == 0;
		e.past = mark.past;
		e.was_caught_up = mark.all;
		bifang_events_read(&e);
		bifang_events_refuse(e.snapshot_doubt);
		bifang_events_refuse(e.column_doubt);
		bifang_feed_check_snapshot(e.feed, &e.past);
	}
}

const BifangOverlay *
bifang_overlay_of(Relation table, Snapshot snap, Oid userid, MemoryContext cxt)
{
	MemoryContext old;
	dlist_iter it;
	Known *k;

	userid = OidIsValid(userid) ? userid : GetUserId();
	dlist_foreach(it, &known)
	{
		k = dlist_container(Known, node, it.cur);
		if (k->relid == RelationGetRelid(table) && k->snap == snap && k->userid == userid &&
			k->cxt == cxt)
			return &k->overlay;
	}
	old = MemoryContextSwitchTo(cxt);
	k = palloc(sizeof *k);
	*k = (Known){.relid = RelationGetRelid(table),
				 .snap = snap,
				 .userid = userid,
				 .cxt = cxt,
				 .forget = {.func = forget, .arg = k}};
	read_feeds(&k->overlay, table, snap, userid);
	dlist_push_head(&known, &k->node);
	MemoryContextRegisterResetCallback(cxt, &k->forget);
	MemoryContextSwitchTo(old);
	return &k->overlay;
}
