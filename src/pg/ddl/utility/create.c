/*
 * pg/ddl/utility/create.c: CREATE TABLE ... USING bifang, and keys in CREATE FOREIGN TABLE.
 */
#include "pg/ddl/utility/internal.h"

#include "access/htup_details.h"
#include "access/reloptions.h"
#include "access/tableam.h"
#include "catalog/namespace.h"
#include "catalog/pg_foreign_server.h"
#include "commands/defrem.h"
#include "commands/extension.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/server/cache.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "utils/acl.h"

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
	List *names = NIL;

	bifang_foreach (FormData_pg_foreign_server, server,
					bifang_system_rows(ForeignServerRelationId, InvalidOid, 0, InvalidOid))
		if (bifang_may_use_server(server->oid, GetUserId()) && takes_tables(server->oid))
			names = lappend(names, makeString(NameStr(server->srvname)));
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

/* ---- storage parameters ---- */

/* Is it the name of a heap table's storage parameter, in any version of PostgreSQL? */
static bool
is_storage_parameter(const char *name)
{
	static const char *const prefixes[] = {"autovacuum_", "vacuum_", "log_auto"};
	static const char *const names[] = {"fillfactor", "oids", "parallel_workers",
										"toast_tuple_target", "user_catalog_table"};

	for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
		if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

List *
bifang_utility_lake_options(const List *options, bool is_reset)
{
	static const char *const spaces[] = HEAP_RELOPT_NAMESPACES;
	List *of_heap = NIL;
	List *names = NIL;

	bifang_foreach_node (DefElem, option, options)
		if (option->defnamespace != NULL || is_storage_parameter(option->defname))
		{
			of_heap = lappend(of_heap, option);
			names =
				bifang_has_text(names, option->defname) ? names : lappend(names, option->defname);
		}
	if (of_heap == NIL)
		return list_copy(options);
	(void) heap_reloptions(
		RELKIND_RELATION,
		transformRelOptions((Datum) 0, of_heap, NULL, (void *) spaces, true, is_reset), true);
	if (!is_reset)
		ereport(NOTICE, (errmsg("storage parameters of the heap are ignored: %s",
								bifang_quoted_names(names)),
						 errdetail("A lake table has no pages, and its own worker maintains it.")));
	return list_difference_ptr(options, of_heap);
}

/* ---- the statements ---- */

/* What is left to do when the table exists. */
typedef struct Creation
{
	RangeVar *name; /* with its schema */
	BifangLikeExtras liked;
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
	bifang_foreach (Node, comment, c->liked.comments)
		bifang_utility_pass_part(u, comment);
	if (c->liked.comments != NIL)
		bifang_comments_publish(relid);
	if (c->liked.sort_order != NULL)
		(void) bifang_capture_execute(
			psprintf("SELECT bifang.set_sort_order('%u'::pg_catalog.regclass, %s)", relid,
					 quote_literal_cstr(c->liked.sort_order)));
	if (c->fill != NULL)
		c->fill(u, stmt, &relid);
}

static void
create_foreign(const BifangUtility *u, CreateForeignTableStmt *stmt, Creation c)
{
	BifangDdlSteps how = {.arg = &c};

	c.required = bifang_utility_declare_key(stmt);
	if (c.liked.comments != NIL || c.liked.sort_order != NULL || c.required != NIL ||
		c.fill != NULL)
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
	bifang_utility_pass_with_steps(u, stmt, how);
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
		(void) bifang_utility_complete_like(&create->base);
	else
		c.liked = bifang_utility_expand_like(create);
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
	bifang_foreach_node (DefElem, option,
						 bifang_utility_lake_options(list_delete_ptr(stmt->options, server), false))
		create->options =
			lappend(create->options,
					bifang_option_change(option->defname,
										 option->arg != NULL ? defGetString(option) : "true"));
	if (bifang_option_in(create->options, "managed") == NULL)
		create->options = lappend(create->options, bifang_option_change("managed", "true"));
	create->base = *stmt;
	create->base.type = T_CreateForeignTableStmt;
	create->base.options = NIL;
	create->base.accessMethod = NULL;
	c.liked = bifang_utility_expand_like(create);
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

static void
create_dumped(const BifangUtility *u, CreateStmt *create)
{
	bifang_dumped_expect(bifang_dumped_take(create));
	PG_TRY();
	{
		bifang_utility_create_lake(u, create, NULL);
	}
	PG_FINALLY();
	{
		bifang_dumped_expect(NULL);
	}
	PG_END_TRY();
}

bool
bifang_utility_create(const BifangUtility *u, Node *stmt)
{
	CreateStmt *create = (CreateStmt *) stmt;
	const char *given;

	if (create->partspec != NULL)
	{
		const bool wants_lake =
			create->accessMethod != NULL && strcmp(create->accessMethod, METHOD) == 0;

		if (!bifang_utility_complete_like(create) && !wants_lake)
			return false;
		bifang_utility_pass_hinted(
			u, create,
			(BifangHint){ERRCODE_FEATURE_NOT_SUPPORTED,
						 !wants_lake
							 ? NULL
							 : "Write USING " METHOD
							   " for each partition. For one table with Iceberg's partitions, "
							   "write WITH (partition_by = 'day(column)')."});
		return true;
	}
	if (bifang_dump_defines_table(create))
	{
		create_dumped(u, create);
		return true;
	}
	if (create->accessMethod == NULL)
		create->accessMethod = method_of_parent(create);
	given = create->accessMethod;
	if (bifang_utility_wants_lake(&create->accessMethod, create->relation, true))
		bifang_utility_create_lake(u, create, NULL);
	else if (bifang_utility_complete_like(create) || create->accessMethod != given)
		bifang_utility_pass(u, create);
	else
		return false;
	return true;
}
