/*
 * pg/ddl/utility/preloading.c: refuses DDL on lake tables if the library is not preloaded.
 *
 * The utility hook misses the statement that loads the library, and PostgreSQL would refuse that
 * statement with a message about foreign tables. So an event trigger makes the same check.
 */
#include "pg/ddl/utility/internal.h"

#include "catalog/namespace.h"
#include "commands/event_trigger.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/alter.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"

PG_FUNCTION_INFO_V1(bifang_on_typed_command);
PG_FUNCTION_INFO_V1(bifang_check_preloading);

static void
get_options(void *arg)
{
	BifangOptions *o = arg;

	bifang_options_get(o->relid, o);
}

/* A table whose options contradict each other passes, so that ALTER can mend them. */
static bool
is_lake_table(const RangeVar *name)
{
	BifangOptions o = {.relid = bifang_utility_table(name)};

	return OidIsValid(o.relid) && bifang_attempt(get_options, &o) == NULL &&
		   bifang_options_built_in(&o);
}

static bool
is_our_method(const char *method)
{
	return method != NULL && strcmp(method, "bifang") == 0;
}

/* PostgreSQL itself would copy no key, and say nothing. */
static bool
copies_lake_key(const CreateStmt *create)
{
	bifang_foreach (const TableLikeClause, like, create->tableElts)
		if (IsA(like, TableLikeClause) && (like->options & CREATE_TABLE_LIKE_INDEXES) != 0 &&
			is_lake_table(like->relation))
			return true;
	return false;
}

static bool
needs_preloading(const Node *stmt)
{
	const CommentStmt *comment = (const CommentStmt *) stmt;

	switch (nodeTag(stmt))
	{
		case T_CreateStmt:
			return is_our_method(((const CreateStmt *) stmt)->accessMethod) ||
				   copies_lake_key((const CreateStmt *) stmt);
		case T_CreateTableAsStmt:
			return is_our_method(((const CreateTableAsStmt *) stmt)->into->accessMethod);
		case T_AlterTableStmt: return is_lake_table(((const AlterTableStmt *) stmt)->relation);
		case T_IndexStmt: return is_lake_table(((const IndexStmt *) stmt)->relation);
		case T_CommentStmt:
			return comment->objtype == OBJECT_TABLE &&
				   is_lake_table(makeRangeVarFromNameList((List *) comment->object));
		default: return false;
	}
}

void
bifang_utility_check_preloading(const Node *stmt)
{
	if (!bifang_is_preloaded() && needs_preloading(stmt))
		bifang_require_preloading("lake tables");
}

Datum
bifang_check_preloading(PG_FUNCTION_ARGS)
{
	bifang_check_event(fcinfo, "bifang.check_preloading()");
	bifang_utility_check_preloading(((const EventTriggerData *) fcinfo->context)->parsetree);
	PG_RETURN_NULL();
}

/* A session's first statement has no hook without preloading, so this trigger translates a DROP. */
Datum
bifang_on_typed_command(PG_FUNCTION_ARGS)
{
	const EventTriggerData *data = (const EventTriggerData *) fcinfo->context;

	if (!bifang_utility_follow_typed(fcinfo) && !bifang_is_preloaded() &&
		IsA(data->parsetree, DropStmt) && strcmp(data->event, "ddl_command_start") == 0)
		bifang_utility_drop_within((DropStmt *) data->parsetree);
	PG_RETURN_NULL();
}
