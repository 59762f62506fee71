/*
 * pg/ddl/tables/feed_checks.c: see feed_checks.h.
 *
 * A query computes such a feed's rows from the records alone, so triggers and on_conflict cannot
 * count. An ingest checks them again, for the tables of restores and of earlier releases.
 */
#include "pg/ddl/tables/feed_checks.h"

#include "catalog/namespace.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"

#include "pg/catalog/feeds.h"
#include "pg/ddl/options/table_options.h"
#include "pg/scan/read/kind.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"

#define BROKER_WAIT_S 3

static void
check_declarations(void *feed)
{
	bifang_feeds_check_topic(feed, bifang_feed_parent(feed)->relid);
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
check_rules(Oid relid)
{
	if (!bifang_table_is_ours(relid))
		return;
	LockRelationOid(relid, AccessShareLock);
	if (bifang_feeds_of(relid, true) != NIL)
		bifang_feeds_check_rules(relid);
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
	check_rules(bifang_feed_target_oid(&feed));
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

static bool
adds_rule(const AlterTableCmd *cmd)
{
	return cmd->subtype == AT_EnableTrig || cmd->subtype == AT_EnableAlwaysTrig ||
		   cmd->subtype == AT_EnableReplicaTrig || cmd->subtype == AT_EnableTrigAll ||
		   cmd->subtype == AT_EnableTrigUser ||
		   (cmd->subtype == AT_GenericOptions &&
			bifang_option_given((List *) cmd->def, "on_conflict") != NULL);
}

void
bifang_feed_checks_follow(const Node *command)
{
	const AlterTableStmt *alter = IsA(command, AlterTableStmt) ? (AlterTableStmt *) command : NULL;
	const Oid altered =
		alter != NULL ? RangeVarGetRelid(alter->relation, NoLock, true) : InvalidOid;

	if (bifang_dump_form() != BIFANG_DUMP_NONE)
		return;
	if (IsA(command, CreateTrigStmt))
		check_rules(RangeVarGetRelid(((const CreateTrigStmt *) command)->relation, NoLock, true));
	if (IsA(command, CreateForeignTableStmt))
		check_feed(RangeVarGetRelid(((const CreateStmt *) command)->relation, NoLock, true), true);
	bifang_foreach_node (AlterTableCmd, cmd, bifang_table_is_ours(altered) ? alter->cmds : NIL)
		if (makes_feed(cmd))
			check_feed(altered, false);
		else if (adds_rule(cmd))
			check_rules(altered);
}
