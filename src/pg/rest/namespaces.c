/*
 * pg/rest/namespaces.c: namespaces and their properties, as rows of
 * bifang.iceberg_namespace_properties.
 *
 * A schema is a namespace too, also without such rows.
 * As in Iceberg's SQL catalog, the property "exists" keeps a namespace that has nothing else.
 *
 * A namespace belongs to the owner of its schema. One that was created without a schema belongs to
 * its creator. Only that role and the server's owner change or drop it.
 */
#include "pg/rest/internal.h"

#include "catalog/namespace.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/json.h"

#include "pg/catalog/tables/creators.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/rest/sql_objects.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

#define KEY_CHARACTERS_MAX 255
#define VALUE_CHARACTERS_MAX 1000

void
bifang_rest_enter_namespace(BifangRest *r, const char *ns)
{
	if (strlen(ns) >= NAMEDATALEN || !OidIsValid(get_namespace_oid(ns, true)))
		bifang_rest_require_namespace(r, ns);
}

#define PROPERTIES "bifang.iceberg_namespace_properties"

/* The property that keeps a namespace that has nothing else. */
#define EXISTS_KEY "exists"
/* Engines neither see nor set the properties with this prefix. */
#define OWN_PREFIX "bifang."

/* Gives the namespace $2 of the catalog $1 the property EXISTS_KEY. */
static const char keep_namespace_sql[] =
	"INSERT INTO " PROPERTIES " VALUES ($1, $2, '" EXISTS_KEY "', 'true') ON CONFLICT DO NOTHING";

bool
bifang_rest_keep_namespace(const BifangRest *r, const char *ns)
{
	return bifang_rest_sql(keep_namespace_sql, bifang_catalog_claim(&r->server), ns, NULL)
			   .processed > 0;
}

static void
put_keys(BifangRest *r, const char *member, List *keys)
{
	appendStringInfo(&r->answer, "%c\"%s\":[", r->answer.len == 0 ? '{' : ',', member);
	bifang_foreach (const char, key, keys)
	{
		appendStringInfoString(&r->answer, foreach_current_index(key) > 0 ? "," : "");
		bifang_rest_put_text(r, key);
	}
	appendStringInfoChar(&r->answer, ']');
}

static char *
checked_key(BifangRest *r, const char *utf8)
{
	char *key = utf8 != NULL ? bifang_from_utf8(utf8) : NULL;

	if (key == NULL || pg_mbstrlen(key) > KEY_CHARACTERS_MAX || strcmp(key, EXISTS_KEY) == 0)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The key of a namespace's property must be a string of at most %d "
						   "characters, and not \"" EXISTS_KEY "\"",
						   KEY_CHARACTERS_MAX);
	if (strncmp(key, OWN_PREFIX, strlen(OWN_PREFIX)) == 0)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "Only PostgreSQL may set the property %s", key);
	return key;
}

/* Sets the property $3 to $4. */
static const char set_property_sql[] =
	"INSERT INTO " PROPERTIES " VALUES ($1, $2, $3, $4) ON CONFLICT "
	"(catalog_name, namespace, property_key) DO UPDATE SET "
	"property_value = $4";

/* Stores the properties in that member of the body, and returns their keys. */
static List *
set_properties(BifangRest *r, const char *ns, const char *member)
{
	json_t *properties = json_object_get(r->body, member);
	List *keys = NIL;

	if (properties != NULL && !json_is_null(properties) && !json_is_object(properties))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "\"%s\" must be an object", member);
	for (void *at = json_object_iter(properties); at != NULL;
		 at = json_object_iter_next(properties, at))
	{
		const char *value = bifang_rest_text(r, properties, json_object_iter_key(at));

		keys = lappend(keys, checked_key(r, json_object_iter_key(at)));
		if (pg_mbstrlen(value) > VALUE_CHARACTERS_MAX)
			bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
							   "The value of property %s has more than %d characters",
							   (char *) llast(keys), VALUE_CHARACTERS_MAX);
		(void) bifang_rest_sql(set_property_sql, r->catalog.name, ns, llast(keys), value, NULL);
	}
	return keys;
}

#define OF_NAMESPACE " WHERE catalog_name = $1 AND namespace = $2"

static const char creator_sql[] = "SELECT property_value FROM " PROPERTIES OF_NAMESPACE
								  " AND property_key = '" BIFANG_NAMESPACE_CREATOR "'";

static bool
owns_namespace(const BifangRest *r, const char *ns)
{
	const BifangSpiRows creator = bifang_rest_sql(creator_sql, r->catalog.name, ns, NULL);

	return r->owns_catalog || (creator.n > 0 ? bifang_is_creator(bifang_spi_text(&creator, 0, 1))
											 : bifang_rest_owns_schema(ns));
}

static void
require_owner(BifangRest *r, const char *ns, const char *action)
{
	if (!owns_namespace(r, ns))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Role %s may not %s namespace %s. It must own the schema or the server, "
						   "or be the creator of a namespace without a schema.",
						   GetUserNameFromId(GetUserId(), false), action, ns);
}

/* A name is open to all, as a schema's is. The properties are for those who work there. */
static bool
may_read_properties(const BifangRest *r, const char *ns)
{
	if (owns_namespace(r, ns) || bifang_rest_has_schema_privilege(ns, "USAGE, CREATE"))
		return true;
	bifang_foreach (const BifangLakeTable, table, bifang_rest_visible_tables(r, ns))
		if (strcmp(table->ns, ns) == 0 && bifang_rest_is_granted(r, table))
			return true;
	return false;
}

/* The properties that engines see: key and value. */
static const char properties_sql[] =
	"SELECT property_key, property_value FROM " PROPERTIES OF_NAMESPACE
	" AND property_key <> '" EXISTS_KEY "' AND NOT starts_with(property_key, '" OWN_PREFIX
	"') AND property_value IS NOT NULL ORDER BY 1";

/* Trino creates no table in a namespace that has no location. */
static void
put_namespace(BifangRest *r, const char *ns)
{
	BifangSpiRows rows = bifang_rest_sql(properties_sql, r->catalog.name, ns, NULL);
	bool needs_location = r->has_usage;

	if (rows.n > 0 && !may_read_properties(r, ns))
		rows.n = 0;
	appendStringInfoString(&r->answer, "{\"namespace\":");
	bifang_rest_put_namespace(r, ns);
	appendStringInfoString(&r->answer, ",\"properties\":{");
	for (uint64 i = 0; i < rows.n; i++)
	{
		needs_location &= strcmp(bifang_spi_text(&rows, i, 1), "location") != 0;
		appendStringInfoString(&r->answer, i > 0 ? "," : "");
		bifang_rest_put_text(r, bifang_spi_text(&rows, i, 1));
		appendStringInfoChar(&r->answer, ':');
		bifang_rest_put_text(r, bifang_spi_text(&rows, i, 2));
	}
	if (needs_location)
	{
		appendStringInfo(&r->answer, "%s\"location\":", rows.n > 0 ? "," : "");
		escape_json(&r->answer, bifang_rest_location(bifang_namespace_directory(&r->server, ns)));
	}
	appendStringInfoString(&r->answer, "}}");
}

/* Has rows if the namespace is stored. */
static const char stored_sql[] = "SELECT 1 FROM " PROPERTIES OF_NAMESPACE;

/* Returns false for a namespace that is only a schema. */
static bool
is_in_catalog(const BifangRest *r, const char *ns)
{
	return bifang_rest_has_members(r, ns) ||
		   bifang_rest_sql(stored_sql, r->catalog.name, ns, NULL).n > 0;
}

void
bifang_rest_create_namespace(BifangRest *r)
{
	const char *ns = bifang_rest_namespace(r, json_object_get(r->body, "namespace"));

	bifang_rest_require_usage(r, "create a namespace");
	if (strstr(psprintf(".%s.", ns), "..") != NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "A level of a namespace cannot be empty");
	/* A script may create the schema in SQL, and then the namespace through an engine. */
	if (is_in_catalog(r, ns) ||
		(OidIsValid(bifang_rest_schema_of(ns)) && !bifang_rest_may_create_in(ns) &&
		 !owns_namespace(r, ns)) ||
		!bifang_rest_keep_namespace(r, ns))
		bifang_rest_refuse(r, BF_SERVE_EXISTS, "Namespace already exists: %s", ns);
	bifang_rest_create_schema(r, ns);
	if (!OidIsValid(bifang_rest_schema_of(ns)))
		(void) bifang_rest_sql(set_property_sql, r->catalog.name, ns, BIFANG_NAMESPACE_CREATOR,
							   bifang_creator_text(GetUserId()), NULL);
	if (owns_namespace(r, ns))
		(void) set_properties(r, ns, "properties");
	put_namespace(r, ns);
}

void
bifang_rest_namespace_exists(BifangRest *r)
{
	bifang_rest_require_namespace(r, bifang_rest_path_namespace(r));
}

void
bifang_rest_load_namespace(BifangRest *r)
{
	bifang_rest_namespace_exists(r);
	put_namespace(r, bifang_rest_path_namespace(r));
}

/* Removes all properties. */
static const char drop_namespace_sql[] = "DELETE FROM " PROPERTIES OF_NAMESPACE;

void
bifang_rest_drop_namespace(BifangRest *r)
{
	const char *ns = bifang_rest_path_namespace(r);

	bifang_rest_require_usage(r, "drop a namespace");
	bifang_rest_require_namespace(r, ns);
	/* A role that could create the namespace of a schema may undo that. */
	if (!bifang_rest_may_create_in(ns) ||
		bifang_rest_sql(properties_sql, r->catalog.name, ns, NULL).n > 0 ||
		bifang_rest_sql(creator_sql, r->catalog.name, ns, NULL).n > 0)
		require_owner(r, ns, "drop");
	if (bifang_rest_has_members(r, ns))
		bifang_rest_refuse(r, BF_SERVE_NOT_EMPTY, "Namespace %s is not empty", ns);
	if (!bifang_rest_drop_schema(r, ns) && !is_in_catalog(r, ns))
		bifang_rest_refuse(r, BF_SERVE_NOT_EMPTY,
						   "Namespace %s is a schema that is not empty, or that the role cannot "
						   "drop and create",
						   ns);
	(void) bifang_rest_sql(drop_namespace_sql, r->catalog.name, ns, NULL);
}

/* Removes the property $3. */
static const char drop_property_sql[] =
	"DELETE FROM " PROPERTIES OF_NAMESPACE " AND property_key = $3";

void
bifang_rest_update_properties(BifangRest *r)
{
	const char *ns = bifang_rest_path_namespace(r);
	const json_t *removals = json_object_get(r->body, "removals");
	List *removed = NIL, *missing = NIL;

	bifang_rest_require_usage(r, "change a namespace");
	bifang_rest_require_namespace(r, ns);
	require_owner(r, ns, "change");
	if (removals != NULL && !json_is_null(removals) && !json_is_array(removals))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "\"removals\" must be an array");
	(void) bifang_rest_keep_namespace(r, ns);
	for (size_t i = 0; i < json_array_size(removals); i++)
	{
		const char *utf8 = json_string_value(json_array_get(removals, i));
		char *key = checked_key(r, utf8);

		if (json_object_get(json_object_get(r->body, "updates"), utf8) != NULL)
			bifang_rest_refuse(r, BF_SERVE_UNPROCESSABLE, "Property %s is both removed and updated",
							   key);
		if (bifang_rest_sql(drop_property_sql, r->catalog.name, ns, key, NULL).processed > 0)
			removed = lappend(removed, key);
		else
			missing = lappend(missing, key);
	}
	put_keys(r, "updated", set_properties(r, ns, "updates"));
	put_keys(r, "removed", removed);
	put_keys(r, "missing", missing);
	appendStringInfoChar(&r->answer, '}');
}
