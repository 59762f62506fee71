/*
 * pg/ddl/columns/retention.c: DDL keeps the options retention and retention_column usable.
 */
#include "pg/ddl/columns/retention.h"

#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "utils/lsyscache.h"

#include "lake/policy/retention.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/jobs.h"
#include "pg/maintain/lake.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"

/* Unlike bifang_options_get, it does not fail on a table whose other options are wrong. */
static const char *
option_of(Oid relid, const char *name)
{
	return bifang_table_is_ours(relid) ? bifang_table_option(relid, name) : NULL;
}

static List *
family_of(const RangeVar *name)
{
	const Oid relid = RangeVarGetRelid(name, NoLock, true);

	return OidIsValid(relid) ? find_all_inheritors(relid, NoLock, NULL) : NIL;
}

static void
follow_rename(const RenameStmt *stmt)
{
	bifang_foreach_oid (relid, family_of(stmt->relation))
	{
		const char *column = option_of(relid, "retention_column");

		if (column != NULL && strcmp(column, stmt->subname) == 0)
			bifang_set_table_option(relid, "retention_column", stmt->newname);
	}
}

/* Only a new value is asked. A stored one keeps its meaning. */
static void
check_new_age(const char *age)
{
	if (bf_retention_age_is_ambiguous(age))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("ambiguous value for option \"retention\": \"%s\"", age),
						errdetail("An interval reads \"m\" as minutes, and a number without a unit "
								  "as seconds."),
						errhint("Write out each unit, as in '6 months' or '6 minutes'.")));
}

static void
check_table(Oid relid, bool is_new)
{
	BifangOptions o;

	if (option_of(relid, "retention") == NULL)
		return;
	bifang_options_get(relid, &o);
	(void) bifang_retention_column(&o);
	if (!is_new)
		return;
	check_new_age(o.retention);
	bifang_table_check_managed(&o, "set a retention on");
	if (!o.worker)
		ereport(WARNING, (errmsg("old rows of \"%s\" stay while option \"worker\" is off",
								 get_rel_name(relid)),
						  errhint("Drop that option of the table or its server.")));
}

static void
check_alteration(const AlterTableStmt *stmt)
{
	bool changes_columns = false;
	bool changes_options = false;
	bool is_new = false;

	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
	{
		changes_columns |= cmd->subtype == AT_DropColumn || cmd->subtype == AT_AlterColumnType;
		changes_options |= cmd->subtype == AT_GenericOptions;
		is_new |= cmd->subtype == AT_GenericOptions &&
				  bifang_option_given((List *) cmd->def, "retention") != NULL;
	}
	if (changes_options)
		check_table(RangeVarGetRelid(stmt->relation, NoLock, true), is_new);
	bifang_foreach_oid (relid, changes_columns ? family_of(stmt->relation) : NIL)
		check_table(relid, false);
}

void
bifang_retention_follow(const Node *command)
{
	if (IsA(command, RenameStmt) && ((const RenameStmt *) command)->renameType == OBJECT_COLUMN)
		follow_rename((const RenameStmt *) command);
	else if (IsA(command, AlterTableStmt))
		check_alteration((const AlterTableStmt *) command);
	else if (IsA(command, CreateForeignTableStmt))
		check_table(RangeVarGetRelid(((const CreateStmt *) command)->relation, NoLock, true), true);
}
