/*
 * pg/server/dump_script.c: see dump_script.h.
 */
#include "pg/server/dump_script.h"

#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/partition.h"
#include "parser/parsetree.h"
#include "tcop/pquery.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"

/* Has the session created or loaded a table since a script last began? */
static bool is_past_drops;

/* Every dump begins with these settings. --enable-row-security leaves row_security on. */
static bool
has_settings(void)
{
	return !check_function_bodies && (!row_security || client_min_messages == WARNING) &&
		   (namespace_search_path[0] == '\0' || strcmp(namespace_search_path, "\"\"") == 0);
}

/* The client's statement as it was typed, or NULL. The portal has it also if the statement itself
 * has loaded the library. */
static const PlannedStmt *
typed_statement(void)
{
	return has_settings() && ActivePortal != NULL ? PortalGetPrimaryStmt(ActivePortal) : NULL;
}

static BifangDumpForm
form_of_create(const CreateForeignTableStmt *create, const PlannedStmt *stmt)
{
	const char *text = ActivePortal->sourceText + Max(stmt->stmt_location, 0);
	int n_names = 0;
	bool has_layout;

	bifang_foreach (const DefElem, option, create->options)
		n_names +=
			strcmp(option->defname, "namespace") == 0 || strcmp(option->defname, "table") == 0;
	if (stmt->stmt_len > 0)
		text = pnstrdup(text, (Size) stmt->stmt_len);
	has_layout = strstr(text, "\nSERVER ") != NULL &&
				 (create->options == NIL || strstr(text, "\nOPTIONS (\n") != NULL ||
				  strstr(text, "\nOPTIONS (\r\n") != NULL);
	if (n_names == 2 && (has_layout || create->base.tableElts != NIL))
		return BIFANG_DUMP_CREATE_LAKE;
	return has_layout ? BIFANG_DUMP_CREATE_FILES : BIFANG_DUMP_OTHER;
}

static BifangDumpForm
form_of_alter(const AlterTableStmt *alter)
{
	const AlterTableCmd *cmd = list_length(alter->cmds) == 1 ? linitial(alter->cmds) : NULL;
	const bool has_only = !alter->relation->inh;

	if (cmd == NULL)
		return BIFANG_DUMP_NONE;
	switch (cmd->subtype)
	{
		case AT_AlterColumnGenericOptions:
			return linitial_node(DefElem, (List *) cmd->def)->defaction == DEFELEM_UNSPEC
					   ? BIFANG_DUMP_COLUMN
					   : BIFANG_DUMP_NONE;
		case AT_ColumnDefault:
			if (cmd->def == NULL)
				return is_past_drops ? BIFANG_DUMP_NONE : BIFANG_DUMP_DROP;
			return has_only ? BIFANG_DUMP_COLUMN : BIFANG_DUMP_NONE;
		case AT_SetNotNull: return has_only ? BIFANG_DUMP_OTHER : BIFANG_DUMP_NONE;
		case AT_AddConstraint:
			return has_only || ((const Constraint *) cmd->def)->contype != CONSTR_PRIMARY
					   ? BIFANG_DUMP_OTHER
					   : BIFANG_DUMP_NONE;
		case AT_DropConstraint: return is_past_drops ? BIFANG_DUMP_NONE : BIFANG_DUMP_OTHER;
		case AT_AddColumn:
		case AT_DropColumn:
		case AT_AlterColumnType:
		case AT_DropNotNull:
		case AT_GenericOptions:
		case AT_SetRelOptions:
		case AT_ResetRelOptions: return BIFANG_DUMP_NONE;
		default: return BIFANG_DUMP_OTHER;
	}
}

static bool
inserts_values(const PlannedStmt *stmt)
{
	const Plan *source = stmt->commandType == CMD_INSERT ? outerPlan(stmt->planTree) : NULL;

	return source != NULL && !stmt->hasReturning && stmt->subplans == NIL &&
		   (IsA(source, ValuesScan) || (IsA(source, Result) && outerPlan(source) == NULL));
}

bool
bifang_dump_defines_table(const CreateStmt *create)
{
	bifang_foreach (const DefElem, option, create->options)
		if (strcmp(option->defname, BIFANG_DUMPED_VERSION) == 0)
			return true;
	return false;
}

static BifangDumpForm
form_of_utility(const PlannedStmt *stmt)
{
	const Node *node = stmt->utilityStmt;
	const DropStmt *drop = (const DropStmt *) node;
	const CopyStmt *copy = (const CopyStmt *) node;

	switch (nodeTag(node))
	{
		case T_DropStmt:
			return !is_past_drops && list_length(drop->objects) == 1 &&
						   drop->behavior == DROP_RESTRICT
					   ? BIFANG_DUMP_DROP
					   : BIFANG_DUMP_NONE;
		case T_CreateForeignTableStmt:
			return form_of_create((const CreateForeignTableStmt *) node, stmt);
		case T_CreateStmt:
			return bifang_dump_defines_table((const CreateStmt *) node) ? BIFANG_DUMP_CREATE_TABLE
																		: BIFANG_DUMP_NONE;
		case T_AlterTableStmt: return form_of_alter((const AlterTableStmt *) node);
		case T_CopyStmt: /* The script in a tar archive names files. */
			return copy->is_from && copy->options == NIL ? BIFANG_DUMP_ROWS : BIFANG_DUMP_NONE;
		case T_CreateSchemaStmt:
			return ((const CreateSchemaStmt *) node)->schemaElts == NIL ? BIFANG_DUMP_OTHER
																		: BIFANG_DUMP_NONE;
		case T_CreateForeignServerStmt:
		case T_AlterOwnerStmt:
		case T_CommentStmt:
		case T_CreatePublicationStmt:
		case T_AlterPublicationStmt:
		case T_GrantStmt: return BIFANG_DUMP_OTHER;
		default: return BIFANG_DUMP_NONE;
	}
}

BifangDumpForm
bifang_dump_form(void)
{
	const PlannedStmt *stmt = typed_statement();

	if (stmt != NULL && stmt->utilityStmt != NULL)
		return form_of_utility(stmt);
	return stmt != NULL && inserts_values(stmt) ? BIFANG_DUMP_ROWS : BIFANG_DUMP_NONE;
}

Oid
bifang_dump_target(void)
{
	const PlannedStmt *stmt = typed_statement();

	if (stmt == NULL || bifang_dump_form() != BIFANG_DUMP_ROWS)
		return InvalidOid;
	return stmt->utilityStmt != NULL
			   ? RangeVarGetRelid(((const CopyStmt *) stmt->utilityStmt)->relation, NoLock, true)
			   : rt_fetch(bifang_plan_first_target(stmt), stmt->rtable)->relid;
}

bool
bifang_dump_loads(Oid relid)
{
	const Oid target = bifang_dump_target();

	if (!OidIsValid(target))
		return false;
	return target == relid || (get_rel_relispartition(relid) &&
							   list_member_oid(get_partition_ancestors(relid), target));
}

bool
bifang_dump_drops_foreign_table(void)
{
	return bifang_dump_form() == BIFANG_DUMP_DROP &&
		   ActivePortal->commandTag == CMDTAG_DROP_FOREIGN_TABLE;
}

bool
bifang_dump_truncates(void)
{
	const PlannedStmt *stmt = typed_statement();
	const TruncateStmt *truncate = stmt != NULL ? (const TruncateStmt *) stmt->utilityStmt : NULL;

	return truncate != NULL && IsA(truncate, TruncateStmt) && IsTransactionBlock() &&
		   list_length(truncate->relations) == 1 &&
		   !linitial_node(RangeVar, truncate->relations)->inh;
}

Oid
bifang_dump_sequence(const PlannedStmt *stmt)
{
	const Plan *plan = stmt->planTree;
	const FuncExpr *call;

	if (!has_settings() || !IsA(plan, Result) || list_length(plan->targetlist) != 1)
		return InvalidOid;
	call = (const FuncExpr *) linitial_node(TargetEntry, plan->targetlist)->expr;
	if (!IsA(call, FuncExpr) || call->funcid != F_SETVAL_REGCLASS_INT8_BOOL ||
		!IsA(linitial(call->args), Const))
		return InvalidOid;
	return DatumGetObjectId(linitial_node(Const, call->args)->constvalue);
}

void
bifang_dump_follow(const PlannedStmt *stmt)
{
	const Node *node = stmt->utilityStmt;
	const VariableSetStmt *set = (const VariableSetStmt *) node;

	if (node != NULL && IsA(node, VariableSetStmt) && set->name != NULL &&
		strcmp(set->name, "check_function_bodies") == 0)
		is_past_drops = false;
	else if (stmt == typed_statement())
		is_past_drops |= node == NULL ? stmt->commandType != CMD_SELECT
									  : IsA(node, CopyStmt) || IsA(node, CreateStmt) ||
											IsA(node, CreateForeignTableStmt);
}

bool
bifang_client_is(const char *program)
{
	return application_name != NULL && strcmp(application_name, program) == 0;
}

bool
bifang_is_dumping(void)
{
	return XactReadOnly && IsolationUsesXactSnapshot() && !synchronize_seqscans &&
		   namespace_search_path[0] == '\0';
}
