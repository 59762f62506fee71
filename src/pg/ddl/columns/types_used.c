/*
 * pg/ddl/columns/types_used.c: see types_used.h.
 */
#include "pg/ddl/columns/types_used.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/parse_type.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

static bool
changes_members(const AlterTableStmt *stmt)
{
	ListCell *lc;

	foreach (lc, stmt->cmds)
	{
		AlterTableType kind = lfirst_node(AlterTableCmd, lc)->subtype;

		if (kind == AT_AddColumn || kind == AT_DropColumn || kind == AT_AlterColumnType)
			return true;
	}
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

/* A relation that counts and has the type in a column, at any depth; InvalidOid: none. */
static Oid
find_user(Relation depend, Oid typid, bool (*counts)(Oid relid))
{
	ScanKeyData keys[2];
	SysScanDesc scan;
	HeapTuple tuple;
	Oid found = InvalidOid;

	check_stack_depth();
	ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(TypeRelationId));
	ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(typid));
	scan = systable_beginscan(depend, DependReferenceIndexId, true, NULL, 2, keys);
	while (!OidIsValid(found) && (tuple = systable_getnext(scan)) != NULL)
	{
		Form_pg_depend d = (Form_pg_depend) GETSTRUCT(tuple);

		if (d->classid == TypeRelationId)
			found = find_user(depend, d->objid, counts);
		else if (d->classid == RelationRelationId && d->objsubid > 0)
			found =
				counts(d->objid) ? d->objid : find_user(depend, get_rel_type_id(d->objid), counts);
	}
	systable_endscan(scan);
	return found;
}

void
bifang_check_types_used(const Node *command, bool (*counts)(Oid relid))
{
	Oid typid = changed_type(command);
	Relation depend;
	Oid user;

	if (!OidIsValid(typid))
		return;
	depend = table_open(DependRelationId, AccessShareLock);
	user = find_user(depend, typid, counts);
	table_close(depend, AccessShareLock);
	if (OidIsValid(user))
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot alter type %s because foreign table \"%s\" stores it in a lake table",
					format_type_be(typid), get_rel_name(user)),
			 errhint("Add a column of a new type. To follow what another engine did to the lake "
					 "table, set bifang.create_on_ddl to off.")));
}
