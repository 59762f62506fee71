/*
 * pg/rest/privileges.c: what a role may do to a lake table through the REST catalog.
 *
 * The protocol names lake tables, and SQL grants privileges on foreign tables. A role gets the
 * highest right that one of these gives it:
 *
 *   READ    SELECT on a foreign table that shows all of the lake table and its history
 *   WRITE   moreover INSERT, UPDATE and DELETE on its writer, because a snapshot can do any of them
 *   ALTER   ownership of the lake table (pg/catalog/tables/ownership.h), and USAGE on its writer's
 *           schema, or without a writer on the server
 *   DROP    the same for a managed table or one that an engine has created; or ownership of the
 *           catalog's server
 *
 * USAGE on the server opens no table. Nor do privileges on columns, because the files keep a column
 * after it is dropped.
 */
#include "pg/rest/internal.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/bound.h"
#include "pg/ddl/columns/file_readers.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

#define WRITING (ACL_INSERT | ACL_UPDATE | ACL_DELETE)

/* Foreign tables ------------------------------------------------------------------------------- */

/* Returns false for a table that shows an earlier state or changes, or whose server is shut out of
 * the catalog. */
static bool
present_options(const BifangRest *r, Oid relid, BifangOptions *o)
{
	return bifang_binding_options(relid, o) && bifang_options_show_present(o) &&
		   list_member_oid(r->servers, o->serverid);
}

/* Rights --------------------------------------------------------------------------------------- */

/* *why gets the restriction of a foreign table that the role may read. Without `ice`, no
 * restriction counts. */
static BifangRestRight
right_by_grants(const BifangOptions *o, bool is_writer, const BfIceTable *ice, const char **why)
{
	const char *restricted;

	if (!bifang_may_select(o->relid))
		return BIFANG_REST_NONE;
	restricted = ice != NULL ? bifang_files_show_more(o, is_writer, ice) : NULL;
	if (restricted != NULL)
	{
		*why = restricted;
		return BIFANG_REST_NONE;
	}
	return is_writer && !o->read_only &&
				   pg_class_aclmask(o->relid, GetUserId(), WRITING, ACLMASK_ALL) == WRITING
			   ? BIFANG_REST_WRITE
			   : BIFANG_REST_READ;
}

static BifangRestRight
right_of(const BifangRest *r, const BifangLakeTable *row, const BfIceTable *ice, const char **why)
{
	BifangRestRight best = BIFANG_REST_NONE;
	Oid writer;

	if (r->owns_catalog)
		return BIFANG_REST_DROP;
	writer = bifang_lake_writer(row);
	if (bifang_lake_is_owned_by(row, GetUserId()) &&
		(OidIsValid(writer) ? bifang_may_select(writer) : r->has_usage))
		return row->creator != NULL || OidIsValid(bifang_managing_table(row)) ? BIFANG_REST_DROP
																			  : BIFANG_REST_ALTER;
	bifang_foreach_oid (relid, bifang_bound_tables(row))
	{
		BifangOptions o;
		const BifangRestRight right = present_options(r, relid, &o)
										  ? right_by_grants(&o, relid == writer, ice, why)
										  : BIFANG_REST_NONE;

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

bool
bifang_rest_is_granted(const BifangRest *r, const BifangLakeTable *row)
{
	return !bifang_lake_is_owned_by(row, GetUserId()) && bifang_rest_is_visible(r, row);
}

static const char *const needs[] = {
	[BIFANG_REST_READ] = "It needs SELECT on the foreign table, and USAGE on its schema.",
	[BIFANG_REST_WRITE] = "It needs INSERT, UPDATE and DELETE on the foreign table that writes it.",
	[BIFANG_REST_ALTER] = "It must own the foreign table.",
	[BIFANG_REST_DROP] = "It must own the server or the managed foreign table."};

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
	const char *why;

	t->table.options = bifang_rest_options(r, name);
	if (!bifang_lookup_now(&t->table.options, &t->table.row))
		bifang_rest_refuse(r, BF_SERVE_NO_TABLE, "Table does not exist: %s.%s", name.ns, name.name);
	t->right = right_of(r, &t->table.row, NULL, &why);
	bifang_rest_require(r, t, BIFANG_REST_READ, "read");
	t->writer = bifang_lake_writer(&t->table.row);
	bifang_foreach_oid (relid, bifang_bound_tables(&t->table.row))
	{
		BifangOptions o;

		if (!present_options(r, relid, &o))
			continue;
		t->is_read_only |= relid == t->writer && o.read_only;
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
