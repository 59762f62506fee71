/*
 * pg/ddl/tables/dumped_readers.c: see dumped_readers.h.
 */
#include "pg/ddl/tables/dumped_readers.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/consumers.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/work/feed_states.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/renew.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define ID_DIGITS 15 /* hexadecimal ones, so that the hash is positive */

static List *loaded; /* OIDs, in the transaction's memory */

int64
bifang_dumped_id(Oid relid)
{
	const BifangName name = bifang_name_of_relation(relid);
	const char *both = bifang_to_utf8(psprintf("%s\n%s", name.ns, name.name));
	char *digits = TextDatumGetCString(DirectFunctionCall1(md5_text, CStringGetTextDatum(both)));

	digits[ID_DIGITS] = '\0';
	return -1 - (int64) strtoll(digits, NULL, 16);
}

void
bifang_dumped_readers_end(void)
{
	loaded = NIL;
}

void
bifang_dumped_readers_note(Oid relid)
{
	const MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);

	loaded = list_append_unique_oid(loaded, relid);
	MemoryContextSwitchTo(caller);
}

static bool
find_written(Oid relid, BifangOptions *o, BifangLakeTable *row)
{
	return bifang_table_is_ours(relid) && bifang_binding_options(relid, o) &&
		   bifang_options_built_in(o) && bifang_find_named(o, row) && bifang_is_writer(relid, row);
}

/* ---- positions ---- */

/* A job that has locked the table is about to load it, and comes here afterwards. */
static void
place_consumers(Oid relid)
{
	const char *complete = NULL;
	BifangLakeTable row;
	BifangOptions o;
	BifangPoint point;

	if (!find_written(relid, &o, &row))
		return;
	bifang_foreach (BifangConsumer, c, bifang_consumers(row.id, NULL))
	{
		if (!bifang_consumer_is_dumped(c) || !ConditionalLockRelationOid(relid, AccessShareLock))
			continue;
		if (complete == NULL)
			complete = psprintf(
				BIFANG_DUMPED_POSITION "%s",
				bifang_first_text(relid, psprintf("SELECT pg_catalog.count(*) FROM ONLY %s",
												  bifang_qualified_name(relid))));
		if (strcmp(c->position, complete) != 0 || !bifang_consumer_take(c))
			continue;
		bifang_options_get(relid, &o);
		PushActiveSnapshot(GetLatestSnapshot());
		bifang_point_open(CurrentMemoryContext, bifang_options_at_present(&o), GetActiveSnapshot(),
						  &point);
		c->position = bifang_consumer_end(&o, &point, GetActiveSnapshot());
		PopActiveSnapshot();
		c->advanced_at = GetCurrentTimestamp();
		bifang_consumer_store(c);
	}
}

/* ---- ids ---- */

/* A consumer that exists gets the dump's rows as changes. Offsets are replaced, like a sequence. */
static void
link_table(Oid relid)
{
	const int64 dumped = bifang_dumped_id(relid);
	const List *consumers = bifang_consumers(dumped, NULL);
	const List *states = bifang_feed_states(dumped, NULL);
	BifangLakeTable row;
	BifangOptions o;

	if ((consumers == NIL && states == NIL) || !find_written(relid, &o, &row))
		return;
	bifang_foreach (BifangConsumer, c, consumers)
		if (bifang_consumer_find(row.id, c->name, NULL) == NULL)
		{
			c->table_id = row.id;
			bifang_consumer_store(c);
		}
	bifang_foreach (BifangFeedState, s, states)
	{
		s->table_id = row.id;
		s->row = bifang_feed_state(row.id, s->topic, NULL).row;
		bifang_feed_state_store(s);
	}
	bifang_foreach (const BifangOptions, feed, states != NIL ? bifang_feeds_of(relid, false) : NIL)
		if (!feed->feed_paused)
			bifang_renew_pause_feed(feed->relid, row.id);
	place_consumers(relid);
}

/* What is left belongs to tables that the restore has left out. */
static void
link_all(const char *table, const char *index)
{
	const BifangFields fields = {table};
	const BifangLookup dumped = {index, {BIFANG_BETWEEN(PG_INT64_MIN, -1)}};

	if (!list_member_oid(loaded, bifang_rows_find(table)) ||
		!bifang_fields_find(&fields, &dumped, NULL))
		return;
	bifang_restoring_lock();
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		CHECK_FOR_INTERRUPTS();
		link_table(relid);
	}
	(void) bifang_fields_delete_all(&fields, &dumped);
	CommandCounterIncrement();
}

/* ---- mirrors ---- */

/* A mirror without a slot is copied again, and the dump's rows would come on top. The worker leaves
 * it alone for as long as the session that has loaded it lasts (pg/catalog/restoring.h). */
static void
hold_mirrors(void)
{
	if (!list_member_oid(loaded, bifang_rows_find("mirror")))
		return;
	bifang_restoring_lock();
	bifang_foreach (BifangRestoring, r, bifang_restoring_all())
		if (r->state == BIFANG_RESTORING_DEFINED && r->loader == 0 &&
			bifang_is_single_mirror(r->relid))
		{
			r->loader = bifang_restoring_begin_data();
			bifang_restoring_write(r);
		}
}

/* Of the jobs that load a table's rows and its consumers, the lock lets the later see both. */
void
bifang_dumped_readers_before_commit(void)
{
	if (loaded == NIL || !OidIsValid(bifang_rows_find("consumer")))
		return;
	CommandCounterIncrement();
	PushActiveSnapshot(GetTransactionSnapshot());
	hold_mirrors();
	link_all("consumer", "consumer_pkey");
	link_all("feed_state", "feed_state_pkey");
	bifang_foreach_oid (relid, loaded)
	{
		if (bifang_dumped_awaits_rows(relid))
			bifang_restoring_lock();
		place_consumers(relid);
	}
	PopActiveSnapshot();
}
