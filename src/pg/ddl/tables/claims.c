/*
 * pg/ddl/tables/claims.c: see claims.h.
 */
#include "pg/ddl/tables/claims.h"

#include "catalog/namespace.h"
#include "catalog/pg_authid.h"
#include "catalog/pg_namespace.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/dropped.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

bool
bifang_would_write(Oid relid)
{
	BifangOptions o;

	return bifang_binding_options(relid, &o) && bifang_options_show_present(&o) &&
		   (o.managed || !o.read_only);
}

/* Has rows if an engine of the role $4 has taken the last lake table from the name $2.$3. */
static const char has_left_sql[] = "SELECT 1 FROM bifang.former_name WHERE catalog_name = $1 AND "
								   "namespace = $2 AND table_name = $3 AND role = $4::oid";

/* True if the last lake table of that name was the user's. Its second names have read the user's
 * rows before. */
static bool
has_left(const BifangLakeTable *row)
{
	const char *texts[] = {row->catalog, row->ns, row->name, psprintf("%u", GetUserId())};
	const BifangDropped *d = bifang_dropped_last(row->catalog, (BifangName){row->ns, row->name});
	BifangIdentitySwitch caller;
	bool found;

	if (d != NULL && bifang_lake_is_owned_by(&d->table, GetUserId()))
		return true;
	caller = bifang_become_owner(bifang_rows_relid("former_name"));
	found = bifang_spi_internal(has_left_sql, lengthof(texts), texts).n > 0;
	bifang_become_again(caller);
	return found;
}

/* Any role can put any name into a table's options. So a table outside the namespace's schema
 * counts only if it could read the user's lake table. */
static Oid
waiting_table(const BifangLakeTable *row, Oid schema)
{
	bifang_foreach_oid (relid, bifang_tables_naming(row))
		if (!bifang_owns_relation(relid, GetUserId()) &&
			(get_rel_namespace(relid) == schema ||
			 has_privs_of_role(bifang_relation_owner(relid), GetUserId())) &&
			(bifang_would_write(relid) || !has_left(row)))
			return relid;
	return InvalidOid;
}

static Oid
schema_of(const char *ns)
{
	return strlen(ns) < NAMEDATALEN ? get_namespace_oid(ns, true) : InvalidOid;
}

static Oid
owner_of_schema(Oid schema)
{
	return GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner, ObjectIdGetDatum(schema));
}

/* Tenants grant each other USAGE to share tables. In an administrator's schema, it lets an engine
 * create tables without foreign tables. */
static bool
may_name_in(Oid schema)
{
	const Oid owner = owner_of_schema(schema);
	const bool is_common = superuser_arg(owner) || has_privs_of_role(owner, ROLE_PG_DATABASE_OWNER);

	return DatumGetBool(
		DirectFunctionCall2(has_schema_privilege_id, ObjectIdGetDatum(schema),
							CStringGetTextDatum(is_common ? "USAGE, CREATE" : "CREATE")));
}

const char *
bifang_name_obstacle(const BifangOptions *o, BifangName name)
{
	const BifangCatalog c = bifang_catalog_of(o);
	const Oid serverid = OidIsValid(c.owner) ? c.owner : o->serverid;
	const Oid schema = schema_of(name.ns);
	Oid waiting;

	if (bifang_options_outside(o) ||
		(OidIsValid(schema) && has_privs_of_role(GetUserId(), owner_of_schema(schema))) ||
		has_privs_of_role(GetUserId(), GetForeignServer(serverid)->owner))
		return NULL;
	if (OidIsValid(schema) && !may_name_in(schema))
		return psprintf("It needs CREATE on schema %s.", name.ns);
	waiting = waiting_table(&(BifangLakeTable){.catalog = c.name, .ns = name.ns, .name = name.name},
							schema);
	return OidIsValid(waiting)
			   ? psprintf("It must own foreign table %s, which stands for that name.",
						  bifang_qualified_name(waiting))
			   : NULL;
}

void
bifang_check_name_claims(const BifangOptions *o, BifangName name)
{
	const char *obstacle = bifang_name_obstacle(o, name);

	if (obstacle != NULL)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("role \"%s\" may not name a lake table %s.%s",
							   GetUserNameFromId(GetUserId(), false), name.ns, name.name),
						errdetail("%s", obstacle), errhint("Choose another namespace or name.")));
}
