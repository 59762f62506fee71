/*
 * pg/ddl/columns/types_used.c: see types_used.h.
 */
#include "pg/ddl/columns/types_used.h"

#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_class.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/parse_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/catalog/feeds.h"
#include "pg/server/cache.h"
#include "pg/server/lists.h"

static bool
changes_members(const AlterTableStmt *stmt)
{
	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
		if (cmd->subtype == AT_AddColumn || cmd->subtype == AT_DropColumn ||
			cmd->subtype == AT_AlterColumnType)
			return true;
	return false;
}

static Oid
changed_type(const Node *command)
{
	const RenameStmt *rename = (const RenameStmt *) command;
	const AlterEnumStmt *labels = (const AlterEnumStmt *) command;
	const AlterTableStmt *alter = (const AlterTableStmt *) command;

	if (IsA(command, AlterEnumStmt) && labels->oldVal != NULL)
		return LookupTypeNameOid(NULL, makeTypeNameFromNameList(labels->typeName), true);
	if (IsA(command, RenameStmt) &&
		(rename->renameType == OBJECT_COLUMN || rename->renameType == OBJECT_ATTRIBUTE))
		return get_rel_type_id(RangeVarGetRelid(rename->relation, NoLock, true));
	if (IsA(command, AlterTableStmt) && changes_members(alter))
		return get_rel_type_id(RangeVarGetRelid(alter->relation, NoLock, true));
	return InvalidOid;
}

List *
bifang_columns_of_type(Oid typid, bool (*counts)(Oid relid))
{
	List *found = NIL;

	check_stack_depth();
	bifang_foreach (const FormData_pg_depend, d, bifang_system_dependents(TypeRelationId, typid))
	{
		const ObjectAddress column = {d->classid, d->objid, d->objsubid};

		if (d->classid == TypeRelationId)
			found = list_concat(found, bifang_columns_of_type(d->objid, counts));
		else if (d->classid != RelationRelationId || d->objsubid == 0)
			continue;
		else if (counts(d->objid))
			found = lappend(found, memcpy(palloc(sizeof column), &column, sizeof column));
		else
			found = list_concat(found, bifang_columns_of_type(get_rel_type_id(d->objid), counts));
	}
	return found;
}

void
bifang_check_types_used(const Node *command, bool (*counts)(Oid relid))
{
	const Oid typid = changed_type(command);
	Oid user = InvalidOid;

	/* An earlier trigger has given the rows of single mirrors the new name of a label. */
	bifang_foreach (const ObjectAddress, column,
					OidIsValid(typid) ? bifang_columns_of_type(typid, counts) : NIL)
		if (!OidIsValid(user) &&
			!(IsA(command, AlterEnumStmt) && bifang_is_single_mirror(column->objectId)))
			user = column->objectId;
	if (OidIsValid(user))
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot alter type %s because foreign table \"%s\" stores it in a lake table",
					format_type_be(typid), get_rel_name(user)),
			 errhint("Add a column of a new type. To follow what another engine did to the lake "
					 "table, set bifang.create_on_ddl to off.")));
}
