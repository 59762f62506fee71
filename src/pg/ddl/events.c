/*
 * pg/ddl/events.c: see events.h.
 *
 * Event triggers learn neither the old name of a renamed table nor the options of a dropped one,
 * and a command reaches tables that its text does not name. The object access hook sees each table
 * while the system catalogs still show it as it was. So the work is divided:
 *
 *   ddl_command_start   loads the library and switches the hook on for the transaction
 *   object access hook  follows a DROP at once, and notes the names of tables that are altered
 *   ddl_command_end     follows the tables whose names have changed, and validates constraints
 */
#include "pg/ddl/events.h"

#include "catalog/dependency.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_namespace.h"
#include "commands/event_trigger.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/subsets.h"
#include "pg/catalog/work/feed_statements.h"
#include "pg/ddl/columns/constraints.h"
#include "pg/ddl/columns/retention.h"
#include "pg/ddl/columns/subcommands.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/drop.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/ddl/tables/feed_checks.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/overrule.h"
#include "pg/ddl/tables/rename.h"
#include "pg/ddl/tables/restore.h"
#include "pg/ddl/tables/restore_begin.h"
#include "pg/ddl/tables/writers.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

PG_FUNCTION_INFO_V1(bifang_on_create_foreign_table);
PG_FUNCTION_INFO_V1(bifang_on_table_command);

typedef struct Altered
{
	Oid relid;
	BifangName old;
} Altered;

/* In the transaction's memory. */
static struct
{
	bool watching;
	bool is_drop_table; /* the command is DROP TABLE */
	List *altered;		/* Altered * */
	MemoryContextCallback at_end;
} transaction;

static void
note_name(Oid relid)
{
	MemoryContext old;

	if (!bifang_table_is_ours(relid))
		return;
	bifang_writers_note(relid);
	bifang_foreach (Altered, altered, transaction.altered)
		if (altered->relid == relid)
			return;
	old = MemoryContextSwitchTo(TopTransactionContext);
	transaction.altered =
		lappend(transaction.altered, BIFANG_NEW(Altered, relid, bifang_name_of_relation(relid)));
	MemoryContextSwitchTo(old);
}

static void
note_names_in_schema(Oid schema)
{
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
		if (get_rel_namespace(relid) == schema)
			note_name(relid);
}

bool
bifang_ddl_has_begun(void)
{
	return transaction.at_end.func != NULL;
}

/* No dependency ties a feed's statement to the table that it fills. */
static void
warn_of_lost_feeds(Oid relid)
{
	bifang_foreach (const BifangFeedStatement, s, bifang_feed_statements_into(relid))
		ereport(
			WARNING,
			(errmsg("the feed of \"%s\" is dropped with table \"%s\"", get_rel_name(s->topic),
					get_rel_name(relid)),
			 errdetail("Its statement was: %s", s->sql),
			 errhint(
				 "If the table comes back without its feed, call bifang.create_feed() again.")));
}

void
bifang_ddl_follow_object(ObjectAccessType access, Oid class, Oid object, int column, void *arg)
{
	if (!transaction.watching || column != 0)
		return;
	if (access == OAT_POST_ALTER && class == RelationRelationId)
		note_name(object);
	else if (access == OAT_POST_ALTER && class == ForeignTableRelationId)
		bifang_writers_note(object);
	else if (access == OAT_POST_ALTER && class == NamespaceRelationId)
		note_names_in_schema(object);
	else if (access == OAT_DROP && class == RelationRelationId &&
			 (((ObjectAccessDrop *) arg)->dropflags & PERFORM_DELETION_INTERNAL) == 0 &&
			 bifang_table_is_ours(object))
	{
		bifang_follow_drop(object, transaction.is_drop_table);
		(void) bifang_restoring_end(object);
		bifang_subset_forget(object);
		warn_of_lost_feeds(object);
		(void) bifang_feed_statements_forget(object);
	}
}

static void
forget(void *arg)
{
	memset(&transaction, 0, sizeof transaction);
	bifang_writers_forget();
}

/* DROP EXTENSION leaves all lake tables in their directories, managed ones too. */
static void
begin_command(Node *command)
{
	AlterTableStmt *alter = (AlterTableStmt *) command;

	if (transaction.at_end.func == NULL)
	{
		transaction.at_end.func = forget;
		MemoryContextRegisterResetCallback(TopTransactionContext, &transaction.at_end);
	}
	transaction.watching = !bifang_drops_extension(command);
	transaction.is_drop_table =
		IsA(command, DropStmt) && ((const DropStmt *) command)->removeType == OBJECT_TABLE;
	bifang_foreach (AlterTableCmd, cmd, IsA(command, AlterTableStmt) ? alter->cmds : NIL)
		if ((cmd->subtype == AT_GenericOptions || cmd->subtype == AT_AlterColumnGenericOptions) &&
			bifang_table_is_ours(RangeVarGetRelid(alter->relation, NoLock, true)))
		{
			bifang_overrule_inferred(RangeVarGetRelid(alter->relation, NoLock, false), alter);
			break;
		}
	bifang_key_drop_by_name(command);
}

/* False: a dump has created the table. Its columns still lack their options, so it cannot be read.
 */
static bool
check_new_table(const RangeVar *name)
{
	const Oid relid = RangeVarGetRelid(name, NoLock, true);

	if (!OidIsValid(relid) || !bifang_table_is_ours(relid))
		return true;
	if (bifang_restore_creates(relid))
		return false;
	bifang_records_check_columns(relid);
	return true;
}

/* With --disable-triggers, no trigger tells that a dump's catalog arrives. */
static bool
disables_guard(const Node *command)
{
	const AlterTableStmt *alter = (const AlterTableStmt *) command;

	return IsA(command, AlterTableStmt) && list_length(alter->cmds) == 1 &&
		   linitial_node(AlterTableCmd, alter->cmds)->subtype == AT_DisableTrigAll &&
		   RangeVarGetRelid(alter->relation, NoLock, true) == bifang_rows_find("iceberg_tables");
}

/* A table that a failed command noted has its old name again. */
static void
end_command(const Node *command)
{
	List *altered = transaction.altered;

	transaction.altered = NIL;
	bifang_writers_follow();
	bifang_foreach (const Altered, a, altered)
		if (bifang_table_is_ours(a->relid))
			bifang_follow_rename(a->relid, a->old);
	if (IsA(command, CreateForeignTableStmt) &&
		!check_new_table(((const CreateStmt *) command)->relation))
		return;
	if (disables_guard(command))
		bifang_restore_expect_catalog();
	bifang_retention_follow(command);
	bifang_indexes_follow(command);
	bifang_overrule_follow(command);
	bifang_check_subcommands(command);
	bifang_validate_constraints(command);
	bifang_feed_checks_follow(command);
}

Datum
bifang_on_table_command(PG_FUNCTION_ARGS)
{
	const EventTriggerData *trigger = (const EventTriggerData *) fcinfo->context;

	bifang_check_event(fcinfo, "bifang.on_table_command()");
	if (IsBinaryUpgrade)
		PG_RETURN_NULL();
	if (strcmp(trigger->event, "ddl_command_start") == 0)
		begin_command(trigger->parsetree);
	else if (IsA(trigger->parsetree, CommentStmt))
		bifang_comment_note((const CommentStmt *) trigger->parsetree);
	else if (IsA(trigger->parsetree, CreateTrigStmt))
		bifang_feed_checks_follow(trigger->parsetree);
	else
		end_command(trigger->parsetree);
	PG_RETURN_NULL();
}

Datum
bifang_on_create_foreign_table(PG_FUNCTION_ARGS)
{
	bifang_check_event(fcinfo, "bifang.on_create_foreign_table()");
	bifang_foreach_oid (relid,
						IsBinaryUpgrade ? NIL : bifang_tables_of_event(CMDTAG_CREATE_FOREIGN_TABLE))
	{
		if (bifang_dumped_create(relid))
			continue;
		bifang_bind_new(relid);
		if (bifang_restore_creates(relid))
			bifang_dumped_pause_feed(relid);
	}
	PG_RETURN_NULL();
}
