/*
 * pg/ddl/tables/feed_checks.c: see feed_checks.h.
 *
 * A query computes such a feed's rows from the records alone, so nothing that an INSERT would add
 * can count. An ALTER only warns, because it may be a step towards a feed that works.
 */
#include "pg/ddl/tables/feed_checks.h"

#include "access/table.h"
#include "catalog/namespace.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/catalog/feeds.h"
#include "pg/scan/read/kind.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"

#define BROKER_WAIT_S 3
#define STATEMENT_HINT "A feed that bifang.create_feed() makes runs an INSERT, for which it counts."

static void
warn_of_default(Relation table, Form_pg_attribute att)
{
	if (!att->attisdropped && att->attgenerated == '\0' &&
		(att->atthasdef || att->attidentity != '\0'))
		ereport(
			WARNING,
			(errmsg("the default of column \"%s\" does not apply to the records that feed \"%s\"",
					NameStr(att->attname), RelationGetRelationName(table)),
			 errdetail("A record that lacks the member has NULL there."), errhint(STATEMENT_HINT)));
}

static void
check_declarations(void *feed)
{
	const BifangOptions *parent = bifang_feed_parent(feed);
	Relation table = table_open(parent->relid, NoLock);
	const TriggerDesc *t = table->trigdesc;

	bifang_feeds_check_topic(feed, parent->relid);
	for (int i = 0; i < RelationGetNumberOfAttributes(table); i++)
		warn_of_default(table, TupleDescAttr(RelationGetDescr(table), i));
	if (t != NULL && (t->trig_insert_before_row || t->trig_insert_after_row ||
					  t->trig_insert_before_statement || t->trig_insert_after_statement))
		ereport(WARNING, (errmsg("the triggers of \"%s\" do not fire for its feed's records",
								 RelationGetRelationName(table)),
						  errhint(STATEMENT_HINT)));
	if (parent->on_conflict == BF_CONFLICT_IGNORE)
		ereport(WARNING,
				(errmsg("option \"on_conflict\" of \"%s\" does not apply to its feed's records",
						RelationGetRelationName(table)),
				 errdetail("A record replaces the row with its key."), errhint(STATEMENT_HINT)));
	table_close(table, NoLock);
}

static void
find_topic(void *arg)
{
	BifangOptions feed = *(const BifangOptions *) arg;

	feed.broker_timeout = Min(feed.broker_timeout, BROKER_WAIT_S);
	(void) bifang_kind_of(&feed)->feed->partitions(&feed);
}

static void
warn_if_failing(void (*check)(void *feed), BifangOptions *feed)
{
	const ErrorData *error = bifang_attempt(check, feed);

	if (error != NULL)
		ereport(WARNING, (errcode(error->sqlerrcode),
						  errmsg("feed \"%s\" cannot be read: %s", get_rel_name(feed->relid),
								 error->message),
						  errdetail("Until that changes, queries of its table need ONLY.")));
}

static void
check_feed(Oid relid, bool is_new)
{
	BifangOptions feed;

	if (!bifang_is_feed(relid))
		return;
	bifang_options_get(relid, &feed);
	if (is_new)
		check_declarations(&feed);
	else
		warn_if_failing(check_declarations, &feed);
	warn_if_failing(find_topic, &feed);
}

static bool
makes_feed(const AlterTableCmd *cmd)
{
	bifang_foreach_node (DefElem, option,
						 cmd->subtype == AT_GenericOptions ? (List *) cmd->def : NIL)
		if (strcmp(option->defname, "feeds_parent") == 0 || strcmp(option->defname, "topic") == 0)
			return true;
	return cmd->subtype == AT_AddInherit;
}

static void
check_new_default(Oid relid, const char *column)
{
	const AttrNumber attnum = get_attnum(relid, column);
	Relation table;

	if (attnum <= 0 || bifang_feeds_of(relid, true) == NIL)
		return;
	table = table_open(relid, NoLock);
	warn_of_default(table, TupleDescAttr(RelationGetDescr(table), attnum - 1));
	table_close(table, NoLock);
}

void
bifang_feed_checks_follow(const Node *command)
{
	const AlterTableStmt *alter = IsA(command, AlterTableStmt) ? (AlterTableStmt *) command : NULL;
	const Oid altered =
		alter != NULL ? RangeVarGetRelid(alter->relation, NoLock, true) : InvalidOid;

	if (bifang_dump_form() != BIFANG_DUMP_NONE)
		return;
	if (IsA(command, CreateForeignTableStmt))
		check_feed(RangeVarGetRelid(((const CreateStmt *) command)->relation, NoLock, true), true);
	bifang_foreach_node (AlterTableCmd, cmd, bifang_table_is_ours(altered) ? alter->cmds : NIL)
		if (makes_feed(cmd))
			check_feed(altered, false);
		else if (cmd->subtype == AT_ColumnDefault)
			check_new_default(altered, cmd->name);
}
