/*
 * pg/ddl/columns/feed_columns.c: see feed_columns.h.
 */
#include "pg/ddl/columns/feed_columns.h"

#include "access/relation.h"
#include "access/xact.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/catalog/feeds.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/defaults.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

static char *
list_with(const char *name, const char *others)
{
	return psprintf("%s%s%s", quote_identifier(name), others != NULL ? ", " : "",
					others != NULL ? others : "");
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
	if (o.former_names != NULL)
		bifang_add_column_option(feed->relid, attnum, "former_names", NULL);
	CommandCounterIncrement();
	bifang_add_column_option(feed->relid, attnum, reads_member ? "former_names" : "column_name",
							 reads_member ? list_with(column, o.former_names) : column);
	CommandCounterIncrement();
}

void
bifang_feed_columns_rename(Oid relid, const char *column)
{
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
		if (get_attnum(feed->relid, column) > 0)
			rename_in_feed(feed, get_attnum(feed->relid, column), column);
}

static void
follow_new_column(const AlterTableStmt *command, Relation table, AttrNumber attnum,
				  const List *feeds)
{
	const Oid relid = RelationGetRelid(table);
	const char *column = get_attname(relid, attnum, false);
	Node *expr = build_column_default(table, attnum);
	const char *value =
		expr == NULL || bifang_default_as_member(expr) != NULL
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

		bifang_column_options_get(feed->relid, in_feed, &o);
		if (feed->envelope != BF_ENVELOPE_NONE && o.if_absent == NULL)
			bifang_add_column_option(feed->relid, in_feed, "if_absent", value);
		CommandCounterIncrement();
	}
}

/* In later events, the name is that of a new column. */
static void
ignore_member(Oid feed, const char *name)
{
	const char *others = bifang_table_option(feed, "ignored_members");
	const int64 now_ms = bifang_host()->now_us(bifang_host()) / 1000;

	bifang_set_table_option(
		feed, "ignored_members",
		list_with(name, psprintf(INT64_FORMAT "%s%s", now_ms, others != NULL ? ", " : "",
								 others != NULL ? others : "")));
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
	bifang_foreach (const AlterTableCmd, cmd, command->cmds)
		bifang_foreach (const BifangOptions, feed, cmd->subtype == AT_DropColumn ? feeds : NIL)
			if (feed->envelope != BF_ENVELOPE_NONE)
				ignore_member(feed->relid, cmd->name);
}
