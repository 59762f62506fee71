/*
 * pg/admin/inspect/check_server_catalog.c: the steps of bifang.check_server() in a catalog; see
 * check_server.c.
 *
 * Nothing is created. Writing is tried with a change that matches no table, and removing with the
 * name of a table that does not exist.
 */
#include "pg/admin/inspect/internal.h"

#include "catalogs/rest/access_check.h"
#include "options/advice.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/remote/remote.h"
#include "pg/catalog/tables/walls.h"
#include "pg/table/commit/catalogs.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define NAMESPACES_MAX 10
#define TABLES_MAX BF_SQL_CATALOG_SAMPLE_MAX
#define WITHOUT_TABLE "tried with a table that does not exist"

/* Texts are UTF-8. */
typedef struct Probe
{
	BifangServerCheck *check;
	const BifangOptions *o;
	const BifangCatalogKind *kind;
	BfArena *arena;
	List *namespaces;	 /* const char * */
	List *tables;		 /* BfCatalogName * */
	const char *skipped; /* a step sets one of these two, or neither */
	const char *remark;
} Probe;

/* What is tried in one kind of catalog. */
typedef struct Procedure
{
	void (*steps[BF_ACCESS_STEPS])(Probe *p); /* NULL = there is no such step */
} Procedure;

/* ---- steps of all outside catalogs ---- */

static void
add_namespace(Probe *p, const char *ns)
{
	if (!bifang_has_text(p->namespaces, ns) && list_length(p->namespaces) < NAMESPACES_MAX)
		p->namespaces = lappend(p->namespaces, pstrdup(ns));
}

static void
add_table(Probe *p, const char *ns, const char *table)
{
	BfCatalogName name = {pstrdup(ns), pstrdup(table)};

	if (list_length(p->tables) < TABLES_MAX && bifang_from_utf8(ns) != NULL &&
		bifang_from_utf8(table) != NULL)
		p->tables = lappend(p->tables, bifang_copy_bytes(&name, sizeof name));
}

/* The tables that the server uses already matter most, and need no right to list. */
static void
add_bound_tables(Probe *p)
{
	bifang_foreach_oid (relid, bifang_foreign_tables(p->o->serverid))
	{
		BifangOptions o;

		if (list_length(p->tables) == TABLES_MAX)
			break;
		bifang_options_get(relid, &o);
		if (!o.format->lake || o.location != NULL || o.ns == NULL || o.table == NULL)
			continue;
		add_namespace(p, bifang_to_utf8(o.ns));
		add_table(p, bifang_to_utf8(o.ns), bifang_to_utf8(o.table));
	}
}

static void
list_tables(Probe *p)
{
	bifang_foreach (const char, ns, p->namespaces)
	{
		BfCatalogNames names;

		if (!p->kind->names(p->o, p->arena, ns, &names) || names.n == 0)
			continue;
		for (int32 i = 0; i < names.n && i < TABLES_MAX; i++)
			add_table(p, ns, names.all[i]);
		return;
	}
}

static void
load_table(Probe *p)
{
	BifangServerCheck *t = p->check;

	bifang_foreach (const BfCatalogName, name, p->tables)
	{
		BifangLoaded loaded = {.known = NULL};

		if (!p->kind->load(p->o, p->arena, *name, &loaded))
			continue;
		t->table.ns = name->ns;
		t->table.name = name->table;
		t->table.location = pstrdup(loaded.outside.metadata->location);
		if (loaded.outside.location[0] != '\0')
			t->table.file = pstrdup(loaded.outside.location);
		p->remark =
			psprintf("table %s.%s", bifang_from_utf8(name->ns), bifang_from_utf8(name->table));
		return;
	}
	p->skipped = "no table was found, so no table's files are tried either";
}

static BfCatalogName
missing_table(const Probe *p)
{
	const char *ns = p->namespaces != NIL ? linitial(p->namespaces) : "default";
	uint64 random;

	if (!pg_strong_random(&random, sizeof random))
		elog(ERROR, "could not generate a random name");
	return (BfCatalogName){p->check->table.ns != NULL ? p->check->table.ns : ns,
						   psprintf("bifang_check_%016llx", (unsigned long long) random)};
}

/* ---- steps of each kind ---- */

static void
enter(Probe *p)
{
	bifang_options_check_read(p->o);
	if (!p->o->remote_catalog)
		(void) bifang_catalog_enter(p->o);
}

static void
local_write(Probe *p)
{
	bifang_catalog_check_adopted();
}

static void
rest_login(Probe *p)
{
	enter(p);
	add_bound_tables(p);
	BIFANG_CALL(bf_rest_try_login, bifang_rest_session(p->o), p->arena);
	if (p->check->read_only == NULL && !bifang_catalog_supports(p->o, BF_CATALOG_COMMIT, true))
		p->check->read_only = "the catalog is read-only";
}

static void
rest_list(Probe *p)
{
	BfCatalogNames names;

	BIFANG_CALL(bf_rest_namespaces, bifang_rest_session(p->o), p->arena, &names);
	for (int32 i = 0; i < names.n; i++)
		add_namespace(p, names.all[i]);
	list_tables(p);
}

static void
rest_write(Probe *p)
{
	const BfCatalogName name = {p->check->table.ns, p->check->table.name};

	if (name.table == NULL)
		p->skipped = "no table could be read";
	else
		BIFANG_CALL(bf_rest_try_commit, bifang_rest_session(p->o), p->arena, name);
}

static void
rest_remove(Probe *p)
{
	BIFANG_CALL(bf_rest_try_drop, bifang_rest_session(p->o), p->arena, missing_table(p));
	p->remark = WITHOUT_TABLE;
}

/* A metastore has no login, so any answer will do. */
static void
hive_login(Probe *p)
{
	BfCatalogNames ignored;

	enter(p);
	add_bound_tables(p);
	add_namespace(p, "default");
	(void) p->kind->names(p->o, p->arena, missing_table(p).table, &ignored);
}

static void
hive_change(Probe *p)
{
	p->skipped = "a Hive Metastore checks this right only when a table changes";
}

static BifangRemote *
ask_database(const Probe *p, const char *sql, const char *arg)
{
	BifangRemoteParams params;

	bifang_remote_params(p->o, &params);
	return bifang_remote_ask(&params, sql, arg != NULL ? 1 : 0, &arg);
}

static void
database_login(Probe *p)
{
	enter(p);
	add_bound_tables(p);
	(void) ask_database(p, "SELECT 1", NULL);
}

static void
database_list(Probe *p)
{
	BifangRemoteParams params;
	const BifangRemote *r;

	if (p->o->remote != NULL)
	{
		(void) ask_database(
			p, "SELECT FROM bifang.serve_tables($1::pg_catalog.name, 'public') LIMIT 1",
			p->o->remote);
		return;
	}
	bifang_remote_params(p->o, &params);
	r = ask_database(p, bifang_remote_statement(p->o, &params, BF_SQL_SAMPLE), p->o->catalog_name);
	if (bifang_remote_rows(r, 2) == 0)
		p->remark = "no table has the name in option \"catalog_name\" as its catalog";
	for (int i = 0; i < bifang_remote_rows(r, 2); i++)
		if (bifang_remote_value(r, i, 0) != NULL && bifang_remote_value(r, i, 1) != NULL)
			add_table(p, bifang_to_utf8(bifang_remote_value(r, i, 0)),
					  bifang_to_utf8(bifang_remote_value(r, i, 1)));
}

static void
sql_write(Probe *p)
{
	(void) p->kind->rename(p->o, p->arena, missing_table(p), missing_table(p));
	p->remark = WITHOUT_TABLE;
}

static void
sql_remove(Probe *p)
{
	(void) p->kind->drop(p->o, p->arena, missing_table(p), false);
	p->remark = WITHOUT_TABLE;
}

/* ---- plans ---- */

static const Procedure of_local = {{[BF_ACCESS_LOGIN] = enter, [BF_ACCESS_WRITE] = local_write}};
static const Procedure of_rest = {{rest_login, rest_list, load_table, rest_write, rest_remove}};
static const Procedure of_hive = {{hive_login, list_tables, load_table, hive_change, hive_change}};
static const Procedure of_sql = {
	{database_login, database_list, load_table, sql_write, sql_remove}};
static const Procedure of_remote = {{database_login, database_list}};

static const Procedure *
plan_of(const BifangOptions *o)
{
	static const Procedure *const plans[] = {[BF_CATALOG_LOCAL] = &of_local,
											 [BF_CATALOG_REST] = &of_rest,
											 [BF_CATALOG_HIVE] = &of_hive,
											 [BF_CATALOG_SQL] = &of_sql};

	return o->remote_catalog ? &of_remote : plans[o->catalog];
}

/* ---- running a plan ---- */

typedef struct Step
{
	Probe *probe;
	void (*run)(Probe *p);
} Step;

static void
run_step(void *arg)
{
	const Step *s = arg;

	s->run(s->probe);
}

/* False: it has failed. */
static bool
try_step(Probe *p, const Procedure *plan, BfAccessStep step)
{
	const ErrorData *error = NULL;

	p->remark = NULL;
	p->skipped = step >= BF_ACCESS_WRITE ? p->check->read_only : NULL;
	if (p->skipped == NULL)
		error = bifang_attempt(run_step, &(Step){p, plan->steps[step]});
	if (error != NULL)
		bifang_step_failed(p->check, step, error,
						   bf_catalog_advice(&p->o->values, p->o->remote_catalog,
											 error->sqlerrcode == ERRCODE_INSUFFICIENT_PRIVILEGE
												 ? step
												 : BF_ACCESS_LOGIN));
	else if (p->skipped != NULL)
		bifang_step_skipped(p->check, step, p->skipped);
	else
		bifang_step_passed(p->check, step, p->remark);
	return error == NULL;
}

void
bifang_check_server_catalog(BifangServerCheck *t)
{
	const BifangOptions *o = &t->options;
	const Procedure *plan = plan_of(o);
	Probe p = {.check = t, .o = o, .kind = bifang_catalog_kind(o)};
	bool logged_in;

	if (plan == &of_local && !o->format->lake)
		return;
	t->part = "catalog";
	t->target = o->catalog_uri != NULL	  ? o->catalog_uri
				: o->catalog_host != NULL ? o->catalog_host
										  : o->catalog_name;
	p.arena = bifang_arena(CurrentMemoryContext, "catalog check", BIFANG_ARENA_MAX_METADATA);
	logged_in = try_step(&p, plan, BF_ACCESS_LOGIN);
	for (BfAccessStep step = BF_ACCESS_LIST; step < BF_ACCESS_STEPS; step++)
		if (plan->steps[step] != NULL && logged_in)
			(void) try_step(&p, plan, step);
		else if (plan->steps[step] != NULL)
			bifang_step_skipped(t, step, "the login has failed");
	bifang_arena_free(p.arena);
}
