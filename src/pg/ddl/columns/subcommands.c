/*
 * pg/ddl/columns/subcommands.c: which subcommands of ALTER TABLE may reach a lake table.
 *
 * PostgreSQL assumes that a foreign table has no rows to rewrite or to validate, so a subcommand
 * that nobody has looked at could leave wrong rows in silence. It is refused, also through a
 * parent.
 */
#include "pg/ddl/columns/subcommands.h"

#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "nodes/parsenodes.h"

#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* Has it no effect on rows, or one that evolve.c and constraints.c follow? These are the
 * subcommands that the parser makes. Those that ALTER TABLE makes of them are not in the text. */
static bool
is_known(AlterTableType subtype)
{
	switch (subtype)
	{
		/* Columns and constraints. */
		case AT_AddColumn:
		case AT_DropColumn:
		case AT_AlterColumnType:
		case AT_ColumnDefault:
		case AT_SetNotNull:
		case AT_DropNotNull:
		case AT_DropExpression:
		case AT_AddIdentity:
		case AT_SetIdentity:
		case AT_DropIdentity:
		case AT_AddConstraint:
		case AT_AlterConstraint:
		case AT_ValidateConstraint:
		case AT_DropConstraint:
		/* Parents. */
		case AT_AddInherit:
		case AT_DropInherit:
		case AT_AttachPartition:
		case AT_DetachPartition:
		case AT_DetachPartitionFinalize:
		case AT_AddOf:
		case AT_DropOf:
		/* Options, statistics and the storage of heaps. */
		case AT_GenericOptions:
		case AT_AlterColumnGenericOptions:
		case AT_SetOptions:
		case AT_ResetOptions:
		case AT_SetRelOptions:
		case AT_ResetRelOptions:
		case AT_SetStatistics:
		case AT_SetStorage:
		case AT_SetCompression:
		case AT_SetAccessMethod:
		case AT_SetTableSpace:
		case AT_SetLogged:
		case AT_SetUnLogged:
		case AT_ClusterOn:
		case AT_DropCluster:
		case AT_DropOids:
		case AT_ReplicaIdentity:
		/* Rights, triggers and rules. */
		case AT_ChangeOwner:
		case AT_EnableRowSecurity:
		case AT_DisableRowSecurity:
		case AT_ForceRowSecurity:
		case AT_NoForceRowSecurity:
		case AT_EnableTrig:
		case AT_EnableAlwaysTrig:
		case AT_EnableReplicaTrig:
		case AT_DisableTrig:
		case AT_EnableTrigAll:
		case AT_DisableTrigAll:
		case AT_EnableTrigUser:
		case AT_DisableTrigUser:
		case AT_EnableRule:
		case AT_EnableAlwaysRule:
		case AT_EnableReplicaRule:
		case AT_DisableRule: return true;
		default: return bifang_sets_expression(subtype);
	}
}

List *
bifang_lake_family(Oid parent)
{
	List *tables = NIL;

	bifang_foreach_oid (
		member, OidIsValid(parent) ? find_all_inheritors(parent, AccessShareLock, NULL) : NIL)
		if (bifang_shows_lake_rows(member))
			tables = lappend_oid(tables, member);
	return tables;
}

static void
refuse(Oid relid)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("this form of ALTER TABLE is not supported on foreign table \"%s\"",
						   bifang_name_of_relation(relid).name),
					errdetail("The extension does not know its effect on a lake table's rows."),
					errhint("With bifang.create_on_ddl off, it changes only the foreign table.")));
}

void
bifang_check_subcommands(const Node *command)
{
	const AlterTableStmt *stmt = (const AlterTableStmt *) command;

	if (!IsA(command, AlterTableStmt) || !bifang_create_on_ddl)
		return;
	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
	{
		Oid relid;

		if (is_known(cmd->subtype))
			continue;
		relid = RangeVarGetRelid(stmt->relation, NoLock, true);
		bifang_foreach_oid (member, bifang_lake_family(relid))
			if (stmt->relation->inh || member == relid)
				refuse(member);
	}
}
