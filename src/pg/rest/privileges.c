/*
 * pg/rest/privileges.c: what a role may do to a lake table through the REST catalog.
 *
 * The protocol names lake tables, and SQL grants privileges on foreign tables. A role gets the
 * highest right that one of these gives it:
 *
 *   READ    SELECT on a foreign table that shows all of the lake table and its history; or USAGE
 *           on the server while only an automatic table is bound
 *   WRITE   moreover INSERT, UPDATE and DELETE, because a snapshot can do any of them
 *   ALTER   ownership of a foreign table; or USAGE on the server while no foreign table is bound,
 *           since the role could create the first one.
 *   DROP    ownership of a managed foreign table, or of the catalog's server; or USAGE on the
 *           server, for a table that the role has created through this catalog
 */
#include "pg/rest/internal.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/store/access.h"
#include "pg/ddl/columns/follow.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define WRITING (ACL_INSERT | ACL_UPDATE | ACL_DELETE)

/* Foreign tables ------------------------------------------------------------------------------- */

/* Those of every server that shares the catalog. */
static List *
bound_tables(const BifangRest *r, const BifangLakeTable *row)
{
	List *relids = NIL;

	bifang_foreach_oid (serverid, r->servers)
		relids = list_concat(relids, bifang_tables_bound_to(row, serverid));
	return relids;
}

/* Returns false for a table that shows an earlier state, changes, or another table. */
static bool
current_options(Oid relid, BifangOptions *o)
{
	const ForeignTable *table = GetForeignTable(relid);

	bifang_server_options_get(table->serverid, o);
	bifang_option_take(table->options, BF_ON_TABLE, o);
	return bifang_table_is_managed(o);
}

static bool
may_select(Oid relid)
{
	return DatumGetBool(DirectFunctionCall2(has_schema_privilege_id,
											ObjectIdGetDatum(get_rel_namespace(relid)),
											CStringGetTextDatum("USAGE"))) &&
		   (pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK ||
			pg_attribute_aclcheck_all(relid, GetUserId(), ACL_SELECT, ACLMASK_ALL) == ACLCHECK_OK);
}

/* Why the foreign table shows less than the files do, or NULL. An owner, and a role with USAGE on
 * the server, could lift both restrictions in SQL. */
static const char *
restriction(const BifangRest *r, Oid relid, const BifangOptions *o, const BfIceTable *ice)
{
	const char *column;

	if (r->has_usage || ice == NULL)
		return NULL;
	if (!o->time_travel)
		return psprintf("Foreign table %s has time_travel off, and the files show deleted rows.",
						get_rel_name(relid));
	column = bifang_hidden_column(relid, ice->schema);
	return column == NULL ? NULL
						  : psprintf("Foreign table %s does not show all of column %s. Its owner "
									 "can change that with ALTER FOREIGN TABLE.",
									 get_rel_name(relid), bifang_shown(column));
}

/* Rights --------------------------------------------------------------------------------------- */

static bool
is_creator(const BifangLakeTable *row)
{
	const Oid creator = row->creator != NULL ? get_role_oid(row->creator, true) : InvalidOid;

	return OidIsValid(creator) && has_privs_of_role(GetUserId(), creator);
}

/* *why gets the restriction of a foreign table that the role may read. Without `ice`, no
 * restriction counts. */
static BifangRestRight
right_by_table(const BifangRest *r, Oid relid, const BfIceTable *ice, const char **why)
{
	const char *restricted;
	BifangOptions o;

	if (!current_options(relid, &o) || !may_select(relid))
		return BIFANG_REST_NONE;
	if (bifang_owns_relation(relid, GetUserId()))
		return bifang_owns_lake_table(relid) ? BIFANG_REST_DROP : BIFANG_REST_ALTER;
	restricted = restriction(r, relid, &o, ice);
	if (restricted != NULL)
	{
		*why = restricted;
		return BIFANG_REST_NONE;
	}
	return !o.read_only && pg_class_aclmask(relid, GetUserId(), WRITING, ACLMASK_ALL) == WRITING
			   ? BIFANG_REST_WRITE
			   : BIFANG_REST_READ;
}

static BifangRestRight
right_of(const BifangRest *r, const BifangLakeTable *row, const BfIceTable *ice, const char **why)
{
	BifangRestRight best = BIFANG_REST_NONE;
	List *relids;

	if (r->owns_catalog || (r->has_usage && is_creator(row)))
		return BIFANG_REST_DROP;
	relids = bound_tables(r, row);
	if (relids == NIL && r->has_usage)
		return BIFANG_REST_ALTER;
	if (r->has_usage && list_length(relids) == 1 && bifang_is_automatic(linitial_oid(relids)))
		best = BIFANG_REST_READ;
	bifang_foreach_oid (relid, relids)
	{
		const BifangRestRight right = right_by_table(r, relid, ice, why);

		best = Max(best, right);
	}
	return best;
}

bool
bifang_rest_is_visible(const BifangRest *r, const BifangLakeTable *row)
{
	const char *why;

	return right_of(r, row, NULL, &why) != BIFANG_REST_NONE;
}

static const char *const needs[] = {
	[BIFANG_REST_READ] = "It needs SELECT on the foreign table, and USAGE on its schema.",
	[BIFANG_REST_WRITE] =
		"It needs INSERT, UPDATE and DELETE on a foreign table that is not read_only.",
	[BIFANG_REST_ALTER] = "It must own the foreign table.",
	[BIFANG_REST_DROP] = "It must own the server or the managed foreign table, or be the creator."};

static void
forbid(BifangRest *r, const BifangLakeTable *row, const char *action, const char *why)
{
	bifang_rest_refuse(r, BF_SERVE_FORBIDDEN, "Role %s may not %s table %s.%s. %s",
					   GetUserNameFromId(GetUserId(), false), action, row->ns, row->name, why);
}

void
bifang_rest_require(BifangRest *r, const BifangRestTable *t, BifangRestRight right,
					const char *action)
{
	if (t->right < right)
		forbid(r, &t->table.row, action, needs[right]);
}

void
bifang_rest_require_usage(BifangRest *r, const char *action)
{
	if (!r->has_usage)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Role %s may not %s. It needs USAGE on foreign server %s.",
						   GetUserNameFromId(GetUserId(), false), action,
						   GetForeignServer(r->server.serverid)->servername);
}

/* Opening -------------------------------------------------------------------------------------- */

bool
bifang_rest_find(const BifangRest *r, BifangName name, BifangLakeTable *row)
{
	const BifangOptions o = bifang_rest_options(r, name);

	return bifang_lookup_now(&o, row);
}

BifangRestTable *
bifang_rest_open_row(BifangRest *r, BifangName name)
{
	BifangRestTable *t = palloc0(sizeof *t);
	bool is_writable = false;
	const char *why;

	t->table.options = bifang_rest_options(r, name);
	if (!bifang_lookup_now(&t->table.options, &t->table.row))
		bifang_rest_refuse(r, BF_SERVE_NO_TABLE, "Table does not exist: %s.%s", name.ns, name.name);
	t->right = right_of(r, &t->table.row, NULL, &why);
	bifang_rest_require(r, t, BIFANG_REST_READ, "read");
	bifang_foreach_oid (relid, bound_tables(r, &t->table.row))
	{
		BifangOptions o;

		if (!current_options(relid, &o))
			continue;
		/* Nobody has chosen to let an automatic table write. */
		is_writable |= !o.read_only && !o.automatic;
		t->is_read_only = (t->is_read_only || o.read_only) && !is_writable;
		t->foreign_tables = lappend_oid(t->foreign_tables, relid);
	}
	return t;
}

BifangRestTable *
bifang_rest_open(BifangRest *r, BifangName name)
{
	BifangRestTable *t = bifang_rest_open_row(r, name);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const char *why = needs[BIFANG_REST_READ];

	bifang_options_check_read(&t->table.options);
	bifang_table_open_named(&t->table, snap);
	UnregisterSnapshot(snap);
	t->right = right_of(r, &t->table.row, t->table.ice, &why);
	if (t->right == BIFANG_REST_NONE)
		forbid(r, &t->table.row, "read", why);
	return t;
}
