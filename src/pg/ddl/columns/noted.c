/*
 * pg/ddl/columns/noted.c: see noted.h.
 */
#include "pg/ddl/columns/noted.h"

#include "access/relation.h"
#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "commands/tablecmds.h"
#include "rewrite/rewriteHandler.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"

#include "pg/ddl/columns/feed_columns.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/restore.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* The columns that tables had before a command that is still running. */
typedef struct Before
{
	const Node *command;
	List *tables; /* BifangNotedColumns * */
	struct Before *outer;
} Before;

static MemoryContext before_cxt; /* of the transaction; NULL = nothing runs */
static Before *running;

static void
forget_all(void *arg)
{
	before_cxt = NULL;
	running = NULL;
}

static MemoryContext
transaction_context(void)
{
	static MemoryContextCallback callback;

	if (before_cxt == NULL)
	{
		before_cxt =
			AllocSetContextCreate(TopTransactionContext, "bifang columns", ALLOCSET_SMALL_SIZES);
		callback = (MemoryContextCallback){.func = forget_all};
		MemoryContextRegisterResetCallback(before_cxt, &callback);
	}
	return before_cxt;
}

bool
bifang_noted_same_type(const BifangNotedColumn *a, const BifangNotedColumn *b)
{
	return a->typid == b->typid && a->typmod == b->typmod &&
		   bifang_noted_is_literal(a) == bifang_noted_is_literal(b);
}

const BfField *
bifang_noted_field(const BifangTable *t, const BifangNotedColumn *c)
{
	const BfSchema *schema = t->ice->schema;
	int32_t at = c->field_id > 0 ? bf_schema_find_id(schema, c->field_id)
								 : bf_schema_find_name(schema, c->name);

	return at < 0 ? NULL : &schema->fields[at];
}

BifangNotedColumns *
bifang_columns_now(Oid relid)
{
	Relation rel = relation_open(relid, NoLock);
	TupleDesc desc = RelationGetDescr(rel);
	BifangNotedColumns *c = palloc0(sizeof *c);

	Assert(rel->rd_rel->relkind == RELKIND_FOREIGN_TABLE);
	c->relid = relid;
	c->n = desc->natts;
	c->all = palloc0(sizeof *c->all * (Size) Max(c->n, 1));
	for (int i = 0; i < c->n; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		BifangNotedColumn *column = &c->all[i];
		BifangColumnOptions options = {0};

		if (att->attisdropped)
			continue;
		bifang_column_options_get(relid, att->attnum, &options);
		if (options.meta != BF_FACT_NONE)
			continue;
		column->name = pstrdup(bifang_to_utf8(bifang_column_name(&options, NameStr(att->attname))));
		column->named = options.column_name != NULL;
		column->field_id = options.field_id;
		column->lake_type = options.lake_type;
		column->typid = att->atttypid;
		column->typmod = att->atttypmod;
		column->n_dims = att->attndims;
		column->collation = att->attcollation;
		column->not_null = bifang_has_no_nulls(rel, att->attnum);
		if (att->atthasdef)
			column->default_expr = build_column_default(rel, att->attnum);
	}
	relation_close(rel, NoLock);
	return c;
}

bool
bifang_columns_reach_lake(Oid relid)
{
	BifangOptions o;

	if (get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE || !bifang_table_is_ours(relid))
		return false;
	bifang_options_get(relid, &o);
	return bifang_table_is_managed(&o) && o.ns != NULL && o.table != NULL;
}

static bool
changes_columns(const AlterTableStmt *stmt)
{
	bifang_foreach_node (AlterTableCmd, cmd, stmt->cmds)
		switch (cmd->subtype)
		{
			case AT_AddColumn:
			case AT_DropColumn:
			case AT_AlterColumnType:
			case AT_ColumnDefault:
			case AT_SetNotNull:
			case AT_DropNotNull:
			case AT_AddConstraint: /* NOT NULL may be one */
			case AT_DropConstraint:
			case AT_ValidateConstraint:
			case AT_AlterConstraint: return true;
			case AT_AlterColumnGenericOptions:
				if (bifang_option_in((List *) cmd->def, "lake_type") != NULL)
					return true;
				break;
			default:
				if (bifang_sets_expression(cmd->subtype))
					return true;
		}
	return false;
}

/* The relation whose columns the command changes and the lock that it takes; NULL: it is another
 * command. */
static const RangeVar *
changed_relation(const Node *command, LOCKMODE *lock)
{
	*lock = AccessExclusiveLock;
	if (IsA(command, RenameStmt) && ((const RenameStmt *) command)->renameType == OBJECT_COLUMN)
		return ((const RenameStmt *) command)->relation;
	if (!IsA(command, AlterTableStmt) || !changes_columns((const AlterTableStmt *) command))
		return NULL;
	*lock = AlterTableGetLockLevel(((const AlterTableStmt *) command)->cmds);
	return ((const AlterTableStmt *) command)->relation;
}

/* DROP IF EXISTS may name a column that the table does not have. */
static void
tell_feeds(Oid relid, const Node *command)
{
	if (IsA(command, RenameStmt))
	{
		const RenameStmt *stmt = (const RenameStmt *) command;

		bifang_feed_columns_rename(relid, stmt->subname);
		bifang_feed_columns_take_name(relid, stmt->subname, stmt->newname);
		return;
	}
	bifang_foreach (const AlterTableCmd, cmd, ((const AlterTableStmt *) command)->cmds)
		if (cmd->subtype == AT_DropColumn && get_attnum(relid, cmd->name) > 0)
			bifang_feed_columns_drop(relid, cmd->name);
}

/* Ordinary tables that nothing inherits from are not even locked. */
List *
bifang_columns_note(const Node *command)
{
	LOCKMODE lock;
	const RangeVar *relation = changed_relation(command, &lock);
	Oid relid = relation == NULL ? InvalidOid : RangeVarGetRelid(relation, NoLock, true);
	MemoryContext old;
	List *relids;
	Before *b;

	/* A command that failed may have had the same memory by chance. */
	(void) bifang_columns_before(command);
	if (!OidIsValid(relid) ||
		(get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE && !has_subclass(relid)))
		return NIL;
	relid = RangeVarGetRelidExtended(relation, lock, RVR_MISSING_OK, RangeVarCallbackOwnsRelation,
									 NULL);
	if (!OidIsValid(relid))
		return NIL;
	relids = relation->inh ? find_all_inheritors(relid, lock, NULL) : list_make1_oid(relid);
	bifang_foreach_oid (member, relids)
		tell_feeds(member, command);
	old = MemoryContextSwitchTo(transaction_context());
	b = palloc0(sizeof *b);
	b->command = command;
	b->outer = running;
	bifang_foreach_oid (member, relids)
		if (bifang_columns_reach_lake(member) && !bifang_restore_defines(member))
			b->tables = lappend(b->tables, bifang_columns_now(member));
	MemoryContextSwitchTo(old);
	Assert(running == b->outer);
	if (b->tables != NIL)
		running = b;
	return b->tables;
}

List *
bifang_columns_before(const Node *command)
{
	Before **at = &running;
	Before *b;

	while (*at != NULL && (*at)->command != command)
		at = &(*at)->outer;
	b = *at;
	if (b == NULL)
		return NIL;
	*at = b->outer;
	return b->tables;
}
