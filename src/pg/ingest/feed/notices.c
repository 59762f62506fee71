/*
 * pg/ingest/feed/notices.c: the warnings of an ingest about its records.
 *
 * A follower's ingests are small, so one of them says little about a column. The feed's state
 * remembers the columns that have ever had a value, and the members that were reported.
 */
#include "pg/ingest/feed/internal.h"

#include "access/relation.h"
#include "utils/lsyscache.h"

#include "pg/catalog/work/warnings.h"
#include "pg/server/once.h"

#define NAMED_MAX 10

static char *
empty_column_text(const BifangOptions *feed, const char *column)
{
	return psprintf("column \"%s\" is NULL in every record that was ingested from topic \"%s\"",
					column, feed->topic);
}

/* The background would say it at each run, so it says it once. */
static void
check_column(BifangFeedRun *r, Form_pg_attribute att)
{
	const BifangOptions *feed = r->a->feed;
	String *name = makeString(pstrdup(NameStr(att->attname)));

	if (list_member(r->state.filled, name))
		return;
	if (bms_is_member(att->attnum, r->watcher->filled))
	{
		r->state.filled = lappend(r->state.filled, name);
		bifang_warning_withdraw(r->a->table_id, empty_column_text(feed, strVal(name)));
	}
	else if (r->a->by == BIFANG_BY_SESSION || bifang_once_for_column(feed->relid, att->attnum))
		ereport(WARNING,
				(errmsg_internal("%s", empty_column_text(feed, strVal(name))),
				 errdetail_plural("%lld row was ingested.", "%lld rows were ingested.",
								  (unsigned long) r->tally.n_rows, (long long) r->tally.n_rows),
				 errhint("If the member has another name, set the column option \"member\" in "
						 "\"%s\". bifang.seek_feed() lets the records be ingested again.",
						 get_rel_name(feed->relid))));
}

static void
check_columns(BifangFeedRun *r)
{
	Relation rel = relation_open(r->a->feed->relid, NoLock);

	for (int a = bms_next_member(r->watcher->decoded, -1); a >= 0;
		 a = bms_next_member(r->watcher->decoded, a))
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), a - 1);

		if (bifang_values_reads_member(r->a->feed, att))
			check_column(r, att);
	}
	relation_close(rel, NoLock);
}

static void
report_new_members(BifangFeedRun *r)
{
	const List *new = list_difference(r->watcher->unread, r->state.unread);
	StringInfoData names;

	if (new == NIL || list_length(r->state.unread) >= BIFANG_UNREAD_MAX)
		return;
	r->state.unread = list_concat(r->state.unread, new);
	initStringInfo(&names);
	for (int i = 0; i < Min(list_length(new), NAMED_MAX); i++)
		appendStringInfo(&names, "%s\"%s\"", i > 0 ? ", " : "", strVal(list_nth(new, i)));
	if (list_length(new) > NAMED_MAX)
		appendStringInfo(&names, " and %d more", list_length(new) - NAMED_MAX);
	ereport(WARNING,
			(errmsg_plural("records of topic \"%s\" have a member that no column reads: %s",
						   "records of topic \"%s\" have members that no column reads: %s",
						   (unsigned long) list_length(new), r->a->feed->topic, names.data),
			 errhint("Add a column to keep its values, or list it in option \"ignored_members\". "
					 "bifang.seek_feed() lets the records be ingested again.")));
}

void
bifang_feed_tell(BifangFeedRun *r)
{
	const int64 n_bad = r->tally.n_bad;

	if (r->tally.n_rows > 0)
		check_columns(r);
	if (r->tally.rows > 0)
		report_new_members(r);
	if (n_bad > 0)
		ereport(WARNING, (errmsg_plural("topic \"%s\" had %lld bad record",
										"topic \"%s\" had %lld bad records", (unsigned long) n_bad,
										r->a->feed->topic, (long long) n_bad),
						  errhint("The view bifang.bad_records has their bytes and the reasons.")));
}
