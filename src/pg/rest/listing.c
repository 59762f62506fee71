/*
 * pg/rest/listing.c: see internal.h. This file also has the operations that list, and their pages.
 */
#include "pg/rest/internal.h"

#include "miscadmin.h"

#include "iceberg/serve/pages.h"
#include "pg/rest/sql_objects.h"
#include "pg/rest/view_names.h"
#include "pg/server/lists.h"
#include "pg/server/storage/listing.h"

#define PAGE_SIZE_DEFAULT 1000

/* With $2 as '', every name is within. */
#define WITHIN(column) "($2 = '' OR " column " = $2 OR starts_with(" column ", $2 || '.'))"

/* The tables of the catalog $1 from the namespace $2 downward, which may be '': namespace, name,
 * creator and id. */
static const char tables_sql[] =
	"SELECT table_namespace, table_name, creator, table_id FROM bifang.iceberg_tables WHERE "
	"catalog_name "
	"= $1 AND coalesce(iceberg_type, 'TABLE') = 'TABLE' AND " WITHIN("table_namespace");

List *
bifang_rest_visible_tables(const BifangRest *r, const char *ns)
{
	const BifangSpiRows rows =
		bifang_rest_sql(tables_sql, r->catalog.name, ns != NULL ? ns : "", NULL);
	List *tables = NIL;

	for (uint64 i = 0; i < rows.n; i++)
	{
		BifangLakeTable *row = palloc(sizeof *row);

		CHECK_FOR_INTERRUPTS();
		*row = (BifangLakeTable){.catalog = r->catalog.name,
								 .ns = bifang_spi_text(&rows, i, 1),
								 .name = bifang_spi_text(&rows, i, 2),
								 .creator = bifang_spi_text(&rows, i, 3),
								 .id = DatumGetInt64(bifang_spi_value(&rows, i, 4))};
		if (bifang_rest_is_visible(r, row))
			tables = lappend(tables, row);
	}
	return tables;
}

/* The namespaces of the catalog $1 from $2 downward that have tables or properties. */
static const char namespaces_sql[] =
	"SELECT table_namespace FROM bifang.iceberg_tables WHERE catalog_name = $1 AND " WITHIN(
		"table_namespace") " UNION SELECT namespace FROM "
						   "bifang.iceberg_namespace_properties WHERE catalog_name = $1 "
						   "AND " WITHIN("namespace");

/* The schemas that the role may use: all if $1 is '', or else the one of that name. */
static const char schemas_sql[] =
	"SELECT nspname FROM pg_namespace WHERE $1 IN ('', nspname::text) AND "
	"has_schema_privilege(oid, 'USAGE, CREATE')";

static List *
visible_schemas(const char *ns)
{
	const BifangSpiRows rows = bifang_spi_internal(schemas_sql, 1, &ns);
	List *names = NIL;

	for (uint64 i = 0; i < rows.n; i++)
		if (OidIsValid(bifang_rest_schema_of(bifang_spi_text(&rows, i, 1))))
			names = lappend(names, bifang_spi_text(&rows, i, 1));
	return names;
}

/* The names of the visible namespaces from `ns` downward, with repetitions. A namespace that exists
 * only as the parent of another is not among them. */
static List *
visible_namespaces(const BifangRest *r, const char *ns)
{
	List *names = NIL;
	BifangSpiRows rows;

	bifang_foreach (BifangEngineView, view, bifang_rest_visible_views(r, ns))
		names = lappend(names, unconstify(char *, view->ns));
	if (!r->has_usage)
	{
		bifang_foreach (BifangLakeTable, table, bifang_rest_visible_tables(r, ns))
			names = lappend(names, unconstify(char *, table->ns));
		return names;
	}
	rows = bifang_rest_sql(namespaces_sql, r->catalog.name, ns != NULL ? ns : "", NULL);
	for (uint64 i = 0; i < rows.n; i++)
		names = lappend(names, bifang_spi_text(&rows, i, 1));
	return list_concat(names, visible_schemas(ns != NULL ? ns : ""));
}

bool
bifang_rest_sees_namespace(const BifangRest *r, const char *ns)
{
	return visible_namespaces(r, ns) != NIL;
}

void
bifang_rest_require_namespace(BifangRest *r, const char *ns)
{
	if (!bifang_rest_sees_namespace(r, ns))
		bifang_rest_refuse(r, BF_SERVE_NO_NAMESPACE, "Namespace does not exist: %s", ns);
}

/* Has rows if the namespace $2 has tables or other namespaces. */
static const char members_sql[] =
	"SELECT 1 FROM bifang.iceberg_tables WHERE catalog_name = $1 AND " WITHIN(
		"table_namespace") " UNION ALL SELECT 1 FROM bifang.iceberg_namespace_properties WHERE "
						   "catalog_name = $1 AND "
						   "starts_with(namespace, $2 || '.') LIMIT 1";

bool
bifang_rest_has_members(const BifangRest *r, const char *ns)
{
	return bifang_rest_sql(members_sql, r->catalog.name, ns, NULL).n > 0 ||
		   bifang_rest_has_views(r, ns);
}

/* Pages ---------------------------------------------------------------------------------------- */

/* Returns the requested page of the names. *next gets the token of the following one, or NULL. */
static List *
page_of(BifangRest *r, const List *names, const char **next)
{
	const json_t *size = json_object_get(r->parameters, "pageSize");
	BfNames page = bifang_names_of_list(names);
	BfError err = {0};

	bifang_rest_check(
		r,
		bf_ice_serve_page(r->arena, &page, bf_ice_json_text(r->parameters, "pageToken"),
						  size != NULL ? json_integer_value(size) : PAGE_SIZE_DEFAULT, next, &err),
		&err);
	return bifang_list_of_names(page);
}

static void
end_page(BifangRest *r, const char *next)
{
	if (next != NULL)
		appendStringInfo(&r->answer, "],\"next-page-token\":\"%s\"}", next);
	else
		appendStringInfoString(&r->answer, "],\"next-page-token\":null}");
}

/* Operations ----------------------------------------------------------------------------------- */

void
bifang_rest_list_namespaces(BifangRest *r)
{
	const json_t *levels = json_object_get(r->parameters, "parent");
	const char *parent = json_array_size(levels) > 0 ? bifang_rest_namespace(r, levels) : NULL;
	const size_t skipped = parent != NULL ? strlen(parent) + 1 : 0;
	List *children = NIL;
	const char *next;

	if (parent != NULL)
		bifang_rest_require_namespace(r, parent);
	bifang_foreach (const char, name, visible_namespaces(r, parent))
		if (strlen(name) >= skipped)
			children = lappend(children, pnstrdup(name, skipped + strcspn(name + skipped, ".")));
	appendStringInfoString(&r->answer, "{\"namespaces\":[");
	bifang_foreach (const char, child, page_of(r, children, &next))
	{
		appendStringInfoString(&r->answer, foreach_current_index(child) > 0 ? "," : "");
		bifang_rest_put_namespace(r, child);
	}
	end_page(r, next);
}

void
bifang_rest_list_tables(BifangRest *r)
{
	const char *ns = bifang_rest_path_namespace(r);
	List *names = NIL;

	bifang_foreach (BifangLakeTable, table, bifang_rest_visible_tables(r, ns))
		if (strcmp(table->ns, ns) == 0)
			names = lappend(names, unconstify(char *, table->name));
	bifang_rest_put_identifiers(r, ns, names);
}

void
bifang_rest_put_identifiers(BifangRest *r, const char *ns, const List *names)
{
	const char *next;

	if (names == NIL)
		bifang_rest_require_namespace(r, ns);
	appendStringInfoString(&r->answer, "{\"identifiers\":[");
	bifang_foreach (const char, name, page_of(r, names, &next))
	{
		appendStringInfo(&r->answer,
						 "%s{\"namespace\":", foreach_current_index(name) > 0 ? "," : "");
		bifang_rest_put_namespace(r, ns);
		appendStringInfoString(&r->answer, ",\"name\":");
		bifang_rest_put_text(r, name);
		appendStringInfoChar(&r->answer, '}');
	}
	end_page(r, next);
}
