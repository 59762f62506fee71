/*
 * pg/ddl/columns/feed_columns.c: see feed_columns.h.
 */
#include "pg/ddl/columns/feed_columns.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "parser/parse_coerce.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"

#include "read/value/source_columns.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/feeds.h"
#include "pg/convert/clock.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/defaults.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"

#define TIME_DIGITS 13

static int64
now_ms(void)
{
	return bifang_host()->now_us(bifang_host()) / 1000;
}

static bool
is_time(const char *item)
{
	return strlen(item) == TIME_DIGITS && strspn(item, "0123456789") == TIME_DIGITS;
}

static char *
list_with(const char *item, const char *others)
{
	return psprintf("%s%s%s", is_time(item) ? item : quote_identifier(item),
					others != NULL ? ", " : "", others != NULL ? others : "");
}

static void
set_former_names(Oid feed, AttrNumber attnum, const char *old, const char *names)
{
	if (old != NULL)
		bifang_add_column_option(feed, attnum, "former_names", NULL);
	CommandCounterIncrement();
	bifang_add_column_option(feed, attnum, "former_names", names);
	CommandCounterIncrement();
}

/* Returns the list with the time behind that name, or behind each if it is NULL, unless the name
 * has one. */
static char *
list_with_time(const char *list, const char *name, int64 time_ms)
{
	const List *items = bifang_spelled_names(list);
	char *rest = NULL;

	for (int i = list_length(items) - 1; i >= 0; i--)
	{
		const char *item = list_nth(items, i);

		if ((name != NULL ? strcmp(item, name) == 0 : !is_time(item)) &&
			(rest == NULL || !is_time(list_nth(items, i + 1))))
			rest = list_with(psprintf(INT64_FORMAT, time_ms), rest);
		rest = list_with(item, rest);
	}
	return rest;
}

/* Returns false if the feed has no change events, or its table no lake table yet. */
static bool
lock_state(const BifangOptions *feed, BifangFeedState *state)
{
	BifangOptions table;
	BifangLakeTable row;

	bifang_options_get(bifang_feed_target_oid(feed), &table);
	if (feed->envelope == BF_ENVELOPE_NONE || !bifang_options_own(&table) ||
		!bifang_catalog_lookup(&table, SnapshotSelf, &row))
		return false;
	(void) bifang_lock_feeds(row.id, true);
	*state = bifang_feed_state(row.id, feed->topic, NULL);
	return true;
}

/* The next ingest checks the new names even if no record waits. */
static void
ask_for_ingest(const BifangOptions *feed)
{
	BifangFeedState state;

	if (!lock_state(feed, &state) || state.offsets == NULL || state.is_behind)
		return;
	state.is_behind = true;
	bifang_feed_state_store(&state);
	CommandCounterIncrement();
}

/* In later records, the name is that of this column, and no longer that of another. */
static void
take_name(Oid feed, AttrNumber taker, const char *name)
{
	Relation rel = relation_open(feed, NoLock);
	const int n = RelationGetNumberOfAttributes(rel);

	for (AttrNumber attnum = 1; attnum <= n; attnum++)
	{
		BifangColumnOptions o;

		if (attnum == taker || TupleDescAttr(RelationGetDescr(rel), attnum - 1)->attisdropped)
			continue;
		bifang_column_options_get(feed, attnum, &o);
		if (o.former_names != NULL)
			set_former_names(feed, attnum, o.former_names,
							 list_with_time(o.former_names, name, now_ms()));
	}
	relation_close(rel, NoLock);
}

static void
rename_in_feed(const BifangOptions *feed, AttrNumber attnum, const char *column)
{
	Relation rel = relation_open(feed->relid, NoLock);
	const bool reads_member =
		bifang_values_reads_member(feed, TupleDescAttr(RelationGetDescr(rel), attnum - 1));
	BifangColumnOptions o;

	relation_close(rel, NoLock);
	bifang_column_options_get(feed->relid, attnum, &o);
	if (o.column_name != NULL || o.member != NULL || o.key_member != NULL || o.meta != BF_FACT_NONE)
		return;
	if (reads_member)
		set_former_names(feed->relid, attnum, o.former_names, list_with(column, o.former_names));
	else
		bifang_add_column_option(feed->relid, attnum, "column_name", column);
	CommandCounterIncrement();
}

static void
rename_in_mark(const BifangOptions *feed, const char *column, const char *new_name,
			   int64 dropped_ms)
{
	const uint32 id = bf_source_column_id(bifang_to_utf8(column), 0);
	const uint32 new_id = bf_source_column_id(bifang_to_utf8(new_name), dropped_ms);
	BifangFeedState state;
	BifangFeedMark mark;

	if (!lock_state(feed, &state))
		return;
	mark = bifang_feed_mark_parse(state.offsets, feed->topic);
	if (mark.past.n_columns == 0)
		return;
	for (BfWatchedColumn *c = mark.past.columns; c < mark.past.columns + mark.past.n_columns; c++)
		c->id = c->id == id ? new_id : c->id == new_id ? id : c->id;
	state.offsets = bifang_feed_mark_text(&mark);
	bifang_feed_state_store(&state);
	CommandCounterIncrement();
}

/* In later events, the names are those of new columns. */
static void
list_as_dropped(Oid feed, const char *column, int64 dropped_ms)
{
	const char *others = bifang_table_option(feed, "dropped_columns");
	const AttrNumber attnum = get_attnum(feed, column);
	BifangColumnOptions o = {0};
	const char *names;

	if (attnum > 0)
		bifang_column_options_get(feed, attnum, &o);
	names = list_with_time(list_with(column, o.former_names), NULL, dropped_ms);
	bifang_set_table_option(feed, "dropped_columns",
							others != NULL ? psprintf("%s; %s", names, others) : names);
}

/* A member that the feed leaves out is a column of the source too, which is dropped by now. */
static void
take_ignored_name(const BifangOptions *feed, const char *name)
{
	if (feed->envelope == BF_ENVELOPE_NONE || feed->ignored_members == NULL)
		return;
	bifang_foreach (const char, ignored, bifang_spelled_names(feed->ignored_members))
		if (strcmp(ignored, name) == 0)
			list_as_dropped(feed->relid, name, now_ms());
	CommandCounterIncrement();
}

void
bifang_feed_columns_rename(Oid relid, const char *column)
{
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
		if (get_attnum(feed->relid, column) > 0)
			rename_in_feed(feed, get_attnum(feed->relid, column), column);
}

void
bifang_feed_columns_take_name(Oid relid, const char *column, const char *new_name)
{
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
	{
		take_name(feed->relid, get_attnum(feed->relid, column), new_name);
		take_ignored_name(feed, new_name);
		rename_in_mark(feed, column, new_name, 0);
		ask_for_ingest(feed);
	}
}

/* A cast may depend on settings, as that of a date to a timestamptz does. */
static Node *
without_casts(Node *expr)
{
	const FuncExpr *call;

	expr = strip_implicit_coercions(expr);
	call = IsA(expr, FuncExpr) ? (FuncExpr *) expr : NULL;
	return call != NULL && call->funcformat == COERCE_EXPLICIT_CAST
			   ? without_casts(linitial(call->args))
			   : expr;
}

static void
check_type(const BifangOptions *feed, AttrNumber attnum)
{
	Relation rel = relation_open(feed->relid, NoLock);
	Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	BfField field = {0};

	if (bifang_values_reads_member(feed, att) &&
		bifang_type_try_member(att->atttypid, att->atttypmod, att->attndims, &field) != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("feed \"%s\" cannot read a column of type %s",
							   RelationGetRelationName(rel), format_type_be(att->atttypid)),
						errhint("Declare the column as numeric, text or jsonb.")));
	relation_close(rel, NoLock);
}

static void
follow_new_column(const AlterTableStmt *command, Relation table, AttrNumber attnum,
				  const List *feeds)
{
	const Oid relid = RelationGetRelid(table);
	const char *column = get_attname(relid, attnum, false);
	Node *expr = build_column_default(table, attnum);
	const bool is_member = expr == NULL || bifang_default_as_member(expr) != NULL;
	const char *value =
		is_member || IsA(without_casts(expr), Const)
			? bifang_default_as_member((Node *) bifang_added_value(command, relid, attnum))
			: NULL;

	if (value == NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot add column \"%s\" with a computed default to \"%s\"", column,
							   RelationGetRelationName(table)),
						errdetail("A topic feeds the table, and its records would lack the value."),
						errhint("Give the column a constant default, such as the value that the "
								"source's rows got.")));
	bifang_foreach (const BifangOptions, feed, feeds)
	{
		const AttrNumber in_feed = get_attnum(feed->relid, column);
		BifangColumnOptions o;

		check_type(feed, in_feed);
		bifang_column_options_get(feed->relid, in_feed, &o);
		if ((feed->envelope != BF_ENVELOPE_NONE || !is_member) && o.if_absent == NULL)
			bifang_add_column_option(feed->relid, in_feed, "if_absent", value);
		CommandCounterIncrement();
		take_name(feed->relid, in_feed, column);
		ask_for_ingest(feed);
	}
}

/* Many change events do not tell whether their time has a zone, so they are read as in UTC. */
static void
check_zones(const BifangOptions *feed, const char *column, Oid from, Oid to)
{
	if ((from == TIMESTAMPTZOID || to == TIMESTAMPTZOID || to == TIMETZOID) &&
		!(bifang_zone_is_utc(session_timezone) && bifang_zone_is_utc(bifang_options_zone(feed))))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot convert column \"%s\" to type %s outside UTC", column,
						format_type_be(to)),
				 errdetail("Change events feed the table, and their times would be converted "
						   "differently from the stored ones."),
				 errhint("Set the session's TimeZone and option \"time_zone\" of \"%s\" to 'UTC', "
						 "run the command again, and take another snapshot of the source.",
						 get_rel_name(feed->relid))));
}

/* Does the cast give another value than an event's text does? It cuts the blanks of a char(n) and
 * the digits of a float, prints a time in another style, and keeps the zone that an event has lost.
 */
static bool
cast_differs_from_event(Oid from, Oid to)
{
	if (TypeCategory(to) == TYPCATEGORY_STRING)
		return from != TEXTOID && from != VARCHAROID && from != INT2OID && from != INT4OID &&
			   from != INT8OID && from != NUMERICOID && from != UUIDOID && from != BOOLOID &&
			   !type_is_enum(from);
	return from == TIMETZOID || (to == NUMERICOID && (from == FLOAT4OID || from == FLOAT8OID));
}

void
bifang_feed_columns_check_cast(Oid relid, const char *column, Oid from, Oid to)
{
	bifang_foreach (const BifangOptions, feed, from != to ? bifang_feeds_of(relid, true) : NIL)
	{
		if (feed->envelope == BF_ENVELOPE_NONE)
			continue;
		if (cast_differs_from_event(from, to))
			ereport(
				ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot convert column \"%s\" from type %s to type %s", column,
						format_type_be(from), format_type_be(to)),
				 errdetail("Change events feed the table, and the older ones would get other "
						   "values than the stored rows."),
				 errhint("Drop the feed \"%s\", change the type, create the feed again, and take "
						 "another snapshot of the source.",
						 get_rel_name(feed->relid))));
		check_zones(feed, column, from, to);
	}
}

void
bifang_feed_columns_drop(Oid relid, const char *column)
{
	const int64 dropped_ms = now_ms();

	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
		if (feed->envelope != BF_ENVELOPE_NONE)
		{
			list_as_dropped(feed->relid, column, dropped_ms);
			rename_in_mark(feed, column, column, dropped_ms);
		}
	CommandCounterIncrement();
}

void
bifang_feed_columns_follow(const AlterTableStmt *command, Oid relid, int n_before)
{
	const List *feeds = bifang_feeds_of(relid, true);
	Relation table;

	if (feeds == NIL)
		return;
	table = relation_open(relid, NoLock);
	if (RelationGetNumberOfAttributes(table) > n_before)
		(void) bifang_feed_parent(linitial(feeds));
	for (int i = n_before; i < RelationGetNumberOfAttributes(table); i++)
		if (!TupleDescAttr(RelationGetDescr(table), i)->attisdropped)
			follow_new_column(command, table, (AttrNumber) (i + 1), feeds);
	relation_close(table, NoLock);
}
