/*
 * pg/ddl/utility/create.c: CREATE TABLE ... USING bifang, and PRIMARY KEY in CREATE FOREIGN TABLE.
 */
#include "pg/ddl/utility/internal.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_foreign_server.h"
#include "commands/defrem.h"
#include "commands/extension.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

#define METHOD "bifang"

/* ---- the server ---- */

static bool
is_ours(const ForeignServer *server)
{
	return server != NULL && server->fdwid == get_foreign_data_wrapper_oid("bifang_fdw", true);
}

static bool
takes_tables(Oid server)
{
	BifangOptions o;

	if (!is_ours(GetForeignServer(server)))
		return false;
	bifang_server_options_get(server, &o);
	return o.format->lake && !o.remote_catalog;
}

/* String: those that the user may use. */
static List *
lake_servers(void)
{
	Relation rel = table_open(ForeignServerRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(rel, InvalidOid, false, NULL, 0, NULL);
	List *names = NIL;
	HeapTuple tuple;

	while ((tuple = systable_getnext(scan)) != NULL)
	{
		const FormData_pg_foreign_server *server = (Form_pg_foreign_server) GETSTRUCT(tuple);

		if (bifang_may_use_server(server->oid, GetUserId()) && takes_tables(server->oid))
			names = lappend(names, makeString(pstrdup(NameStr(server->srvname))));
	}
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
	return names;
}

static char *
choose_server(DefElem *option)
{
	char *name = option != NULL ? defGetString(option) : bifang_default_server;
	const List *names = name[0] == '\0' ? lake_servers() : list_make1(makeString(name));

	if (names == NIL)
		ereport(
			ERROR,
			(errcode(ERRCODE_UNDEFINED_OBJECT),
			 errmsg("there is no server for lake tables that you may use"),
			 errhint(
				 "Run CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw, or get USAGE on one.")));
	if (list_length(names) > 1)
		ereport(ERROR, (errcode(ERRCODE_AMBIGUOUS_PARAMETER),
						errmsg("there are several servers for lake tables"),
						errdetail("They are %s.", bifang_utility_names(names)),
						errhint("Set bifang.default_server, or write WITH (server = 'name').")));
	name = strVal(linitial(names));
	if (!takes_tables(get_foreign_server_oid(name, false)))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("server \"%s\" cannot have new lake tables", name),
						errhint("Name a server of bifang_fdw with the format 'iceberg'.")));
	return pstrdup(name);
}

/* ---- constraints ---- */

static void
refuse_key(void)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("the primary key of a lake table can only be a list of columns"),
					errhint("Leave out DEFERRABLE, USING INDEX and WITHOUT OVERLAPS.")));
}

List *
bifang_utility_key_of(const Constraint *c)
{
	if (c->deferrable || c->indexname != NULL || bifang_key_has_period(c))
		refuse_key();
	return c->keys;
}

/* In a column's definition, each of these is an element of its own behind its constraint. */
static bool
is_timing(const Constraint *c)
{
	return c->contype >= CONSTR_ATTR_DEFERRABLE && c->contype <= CONSTR_ATTR_IMMEDIATE;
}

/* Takes the primary key out of a list of constraints. `column` is NULL for those of the table. */
static List *
take_key(List *elements, const ColumnDef *column, CreateForeignTableStmt *stmt, List **key)
{
	bool follows_key = false;
	ListCell *lc;

	foreach (lc, elements)
	{
		const Constraint *c = lfirst(lc);

		if (IsA(c, ColumnDef))
			((ColumnDef *) lfirst(lc))->constraints =
				take_key(((ColumnDef *) lfirst(lc))->constraints, lfirst(lc), stmt, key);
		if (follows_key && IsA(c, Constraint) && is_timing(c))
		{
			if (c->contype == CONSTR_ATTR_DEFERRABLE || c->contype == CONSTR_ATTR_DEFERRED)
				refuse_key();
			elements = foreach_delete_current(elements, lc);
			continue;
		}
		follows_key = IsA(c, Constraint) && c->contype == CONSTR_PRIMARY;
		if (!follows_key)
			continue;
		if (*key != NIL || bifang_option_in(stmt->options, "primary_key") != NULL)
			ereport(ERROR, (errcode(ERRCODE_INVALID_TABLE_DEFINITION),
							errmsg("multiple primary keys for table \"%s\" are not allowed",
								   stmt->base.relation->relname)));
		*key = column != NULL ? list_make1(makeString(column->colname)) : bifang_utility_key_of(c);
		if (c->conname != NULL)
			stmt->options =
				lappend(stmt->options,
						makeDefElem("primary_key_name", (Node *) makeString(c->conname), -1));
		elements = foreach_delete_current(elements, lc);
	}
	return elements;
}

/* Returns the key's columns that the table inherits, and so cannot declare NOT NULL. */
static List *
declare_key(CreateForeignTableStmt *stmt)
{
	List *key = NIL;

	stmt->base.tableElts = take_key(stmt->base.tableElts, NULL, stmt, &key);
	if (key == NIL)
		return NIL;
	stmt->options =
		lappend(stmt->options,
				makeDefElem("primary_key", (Node *) makeString(bifang_utility_names(key)), -1));
	bifang_foreach (ColumnDef, column, stmt->base.tableElts)
	{
		if (IsA(column, ColumnDef) && list_member(key, makeString(column->colname)))
		{
			Constraint *not_null = makeNode(Constraint);

			not_null->contype = CONSTR_NOTNULL;
			not_null->location = -1;
			bifang_constraint_enforce(not_null);
			column->constraints = lappend(column->constraints, not_null);
			key = list_delete(key, makeString(column->colname));
		}
	}
	return stmt->base.inhRelations != NIL ? key : NIL;
}

BifangHint
bifang_utility_constraints_hint(const List *elements)
{
	BifangHint hint = {ERRCODE_FEATURE_NOT_SUPPORTED, NULL};

	bifang_foreach (const Constraint, c, elements)
	{
		if (hint.text != NULL || !(IsA(c, ColumnDef) || IsA(c, Constraint)))
			continue;
		if (IsA(c, ColumnDef))
			hint = bifang_utility_constraints_hint(((const ColumnDef *) c)->constraints);
		else if (c->contype == CONSTR_PRIMARY)
			hint.text =
				"Add the column first, and then write ALTER TABLE ... ADD PRIMARY KEY (...).";
		else if (c->contype == CONSTR_UNIQUE || c->contype == CONSTR_EXCLUSION ||
				 c->contype == CONSTR_FOREIGN)
			hint.text = "A lake table can have NOT NULL, CHECK and one PRIMARY KEY. Leave other "
						"constraints out.";
	}
	return hint;
}

/* ---- the statements ---- */

/* What is left to do when the table exists. */
typedef struct Creation
{
	RangeVar *name; /* with its schema */
	List *comments;
	List *required;
	BifangStep fill;
} Creation;

static void
finish_table(const BifangUtility *u, Node *stmt, void *arg)
{
	const Creation *c = arg;
	AlterTableStmt *alter = makeNode(AlterTableStmt);
	Oid relid = RangeVarGetRelid(c->name, NoLock, false);

	alter->relation = c->name;
	alter->objtype = OBJECT_FOREIGN_TABLE;
	alter->cmds = bifang_utility_require(c->required);
	if (alter->cmds != NIL)
		bifang_utility_pass_part(u, alter);
	bifang_foreach (Node, comment, c->comments)
		bifang_utility_pass_part(u, comment);
	if (c->fill != NULL)
		c->fill(u, stmt, &relid);
}

static void
create_foreign(const BifangUtility *u, CreateForeignTableStmt *stmt, Creation c)
{
	BifangTyped how = {.arg = &c};

	c.required = declare_key(stmt);
	if (c.comments != NIL || c.required != NIL || c.fill != NULL)
	{
		const Oid schema = RangeVarGetCreationNamespace(stmt->base.relation);

		c.name = makeRangeVar(get_namespace_name(schema), stmt->base.relation->relname, -1);
		how.finish = OidIsValid(get_relname_relid(c.name->relname, schema)) ? NULL : finish_table;
	}
	how.hint = bifang_utility_constraints_hint(stmt->base.tableElts);
	if (how.hint.text == NULL && stmt->base.partbound != NULL)
		how.hint =
			(BifangHint){ERRCODE_WRONG_OBJECT_TYPE,
						 "A table with lake partitions can have no unique index or foreign key. "
						 "Give each partition a PRIMARY KEY instead."};
	bifang_utility_pass_typed(u, stmt, how);
}

bool
bifang_utility_create_foreign(const BifangUtility *u, Node *stmt)
{
	CreateForeignTableStmt *create = (CreateForeignTableStmt *) stmt;
	Creation c = {0};

	if (u->context == PROCESS_UTILITY_SUBCOMMAND ||
		!is_ours(GetForeignServerByName(create->servername, true)))
		return false;
	if (BIFANG_FOREIGN_TABLES_HAVE_LIKE)
		bifang_utility_warn_of_like(&create->base);
	else
		c.comments = bifang_utility_expand_like(create);
	create_foreign(u, create, c);
	return true;
}

/* The search path can make a table temporary, too. */
static bool
is_temporary(const RangeVar *name)
{
	return name->relpersistence != RELPERSISTENCE_PERMANENT ||
		   isAnyTempNamespace(RangeVarGetCreationNamespace(name));
}

void
bifang_utility_create_lake(const BifangUtility *u, CreateStmt *stmt, BifangStep fill)
{
	CreateForeignTableStmt *create = makeNode(CreateForeignTableStmt);
	DefElem *server = bifang_option_in(stmt->options, "server");
	Creation c = {.fill = fill};

	if (is_temporary(stmt->relation) || stmt->tablespacename != NULL || stmt->ofTypename != NULL ||
		stmt->oncommit != ONCOMMIT_NOOP)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("a lake table cannot be temporary, unlogged, typed or in a tablespace"),
				 errhint("Leave that out, or write USING heap.")));
	if (bifang_option_in(stmt->options, "location") != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
						errmsg("option \"location\" does not apply to a new lake table"),
						errhint("New tables go into the server's \"warehouse\". To read existing "
								"files, write CREATE FOREIGN TABLE.")));
	bifang_foreach_node (DefElem, option, list_delete_ptr(stmt->options, server))
		create->options = lappend(
			create->options,
			makeDefElem(option->defname,
						(Node *) makeString(option->arg != NULL ? defGetString(option) : "true"),
						-1));
	if (bifang_option_in(create->options, "managed") == NULL)
		create->options =
			lappend(create->options, makeDefElem("managed", (Node *) makeString("true"), -1));
	create->base = *stmt;
	create->base.type = T_CreateForeignTableStmt;
	create->base.options = NIL;
	create->base.accessMethod = NULL;
	c.comments = bifang_utility_expand_like(create);
	create->servername = choose_server(server);
	create_foreign(u, create, c);
}

bool
bifang_utility_wants_lake(char **method, const RangeVar *name, bool is_table)
{
	if (*method != NULL && strcmp(*method, "iceberg") == 0 &&
		!OidIsValid(get_am_oid(*method, true)))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("access method \"%s\" does not exist", *method),
						errhint("For an Iceberg table, write USING " METHOD ".")));
	if (*method == NULL && strcmp(default_table_access_method, METHOD) == 0)
		*method = is_table && !is_temporary(name) && !creating_extension
					  ? METHOD
					  : DEFAULT_TABLE_ACCESS_METHOD;
	return is_table && *method != NULL && strcmp(*method, METHOD) == 0;
}

/* From PostgreSQL 17 on, a partitioned table can have one for its partitions. */
static char *
method_of_parent(const CreateStmt *stmt)
{
	const Oid parent = stmt->partbound != NULL
						   ? RangeVarGetRelid(linitial(stmt->inhRelations), NoLock, true)
						   : InvalidOid;
	HeapTuple tuple = SearchSysCacheCopy1(RELOID, ObjectIdGetDatum(parent));

	return tuple != NULL ? get_am_name(((Form_pg_class) GETSTRUCT(tuple))->relam) : NULL;
}

bool
bifang_utility_create(const BifangUtility *u, Node *stmt)
{
	CreateStmt *create = (CreateStmt *) stmt;
	const char *given;

	if (create->partspec != NULL)
	{
		(void) bifang_utility_like_lake(create);
		if (create->accessMethod == NULL || strcmp(create->accessMethod, METHOD) != 0)
			return false;
		bifang_utility_pass_hinted(
			u, create,
			(BifangHint){ERRCODE_FEATURE_NOT_SUPPORTED,
						 "Write USING " METHOD
						 " for each partition. For one table with Iceberg's partitions, "
						 "write WITH (partition_by = 'day(column)')."});
		return true;
	}
	if (create->accessMethod == NULL)
		create->accessMethod = method_of_parent(create);
	given = create->accessMethod;
	if (bifang_utility_wants_lake(&create->accessMethod, create->relation, true))
		bifang_utility_create_lake(u, create, NULL);
	else if (bifang_utility_like_lake(create) || create->accessMethod != given)
		bifang_utility_pass(u, create);
	else
		return false;
	return true;
}
