/*
 * pg/rest/sql_objects.c: see sql_objects.h.
 */
#include "pg/rest/sql_objects.h"

#include "access/relation.h"
#include "catalog/catalog.h"
#include "catalog/namespace.h"
#include "catalog/pg_namespace.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/fmgrprotos.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/key/key.h"
#include "pg/catalog/tables/subsets.h"
#include "pg/ddl/columns/follow.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/probe.h"
#include "pg/server/attempt.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

bool
bifang_rest_try(BifangRest *r, void (*work)(void *arg), void *arg)
{
	ErrorData *error = bifang_attempt(work, arg);

	if (error == NULL)
		return true;
	if (bifang_error_may_pass(error))
		ReThrowError(error);
	/* A refusal has set the answer. */
	r->status = 0;
	resetStringInfo(&r->answer);
	ereport(LOG, (errmsg("a request of the REST catalog skips a step in SQL: %s", error->message),
				  errhidestmt(true)));
	return false;
}

static void
run_statement(void *sql)
{
	(void) bifang_spi(sql);
}

/* Schemas -------------------------------------------------------------------------------------- */

/* Dots separate the levels of a namespace, and schemas have no levels. */
static bool
can_be_schema(const char *ns)
{
	return strlen(ns) < NAMEDATALEN && strpbrk(ns, ".\x1f") == NULL && !IsReservedName(ns) &&
		   strcmp(ns, "information_schema") != 0 && strcmp(ns, "bifang") != 0;
}

Oid
bifang_rest_schema_of(const char *ns)
{
	return can_be_schema(ns) ? get_namespace_oid(ns, true) : InvalidOid;
}

bool
bifang_rest_has_schema_privilege(const char *ns, const char *privileges)
{
	const Oid schema = bifang_rest_schema_of(ns);

	return OidIsValid(schema) &&
		   DatumGetBool(DirectFunctionCall2(has_schema_privilege_id, ObjectIdGetDatum(schema),
											CStringGetTextDatum(privileges)));
}

bool
bifang_rest_may_create_in(const char *ns)
{
	return bifang_rest_has_schema_privilege(ns, "CREATE");
}

bool
bifang_rest_owns_schema(const char *ns)
{
	const Oid schema = bifang_rest_schema_of(ns);

	return OidIsValid(schema) &&
		   has_privs_of_role(GetUserId(), GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner,
														  ObjectIdGetDatum(schema)));
}

void
bifang_rest_create_schema(BifangRest *r, const char *ns)
{
	if (can_be_schema(ns) && !OidIsValid(bifang_rest_schema_of(ns)))
		(void) bifang_rest_try(r, run_statement,
							   psprintf("CREATE SCHEMA %s", quote_identifier(ns)));
}

/* An engine that drops a namespace may create it again, and its tables then need the schema. */
bool
bifang_rest_drop_schema(BifangRest *r, const char *ns)
{
	return OidIsValid(bifang_rest_schema_of(ns)) &&
		   DatumGetBool(DirectFunctionCall2(has_database_privilege_id,
											ObjectIdGetDatum(MyDatabaseId),
											CStringGetTextDatum("CREATE"))) &&
		   bifang_rest_try(r, run_statement, psprintf("DROP SCHEMA %s", quote_identifier(ns)));
}

/* Tables --------------------------------------------------------------------------------------- */

typedef struct Import
{
	BifangOptions options;
	Oid owner; /* of the lake table */
} Import;

/* IMPORT knows how to declare the columns, the key and the comments. */
static void
import_table(void *arg)
{
	const Import *import = arg;
	const BifangOptions *o = &import->options;
	Oid relid;

	(void) bifang_spi(
		psprintf("IMPORT FOREIGN SCHEMA %1$s LIMIT TO (%2$s) FROM SERVER %3$s INTO %1$s",
				 quote_identifier(o->ns), quote_identifier(o->table),
				 quote_identifier(GetForeignServer(o->serverid)->servername)));
	relid = bifang_relation_named((BifangName){o->ns, o->table});
	if (!OidIsValid(relid) || bifang_table_option(relid, "table") == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
				 errmsg("lake table %s.%s cannot be imported", o->ns, o->table),
				 errhint("Declare a foreign table with the columns that PostgreSQL can read.")));
	if (import->owner != GetUserId())
		(void) bifang_spi(psprintf("ALTER FOREIGN TABLE %s OWNER TO %s",
								   bifang_qualified_name(relid),
								   quote_identifier(GetUserNameFromId(import->owner, false))));
	bifang_set_table_option(relid, "managed", "true");
	bifang_set_table_option(relid, "automatic", "true");
}

/* In another server's catalog, only that server's owner may have managed tables. */
Oid
bifang_rest_create_relation(BifangRest *r, const BifangLakeTable *row)
{
	const BifangName name = {row->ns, row->name};
	Import import = {bifang_rest_options(r, name), bifang_lake_owner(row)};

	if (!bifang_rest_may_create_in(name.ns) || strlen(name.name) >= NAMEDATALEN ||
		(r->catalog.standing == BIFANG_CATALOG_SHARED && !r->owns_catalog) ||
		OidIsValid(bifang_relation_named(name)) || OidIsValid(bifang_lake_writer(row)) ||
		!bifang_rest_try(r, import_table, &import))
		return InvalidOid;
	return bifang_relation_named(name);
}

typedef struct Renaming
{
	Oid relid;
	BifangName to;
} Renaming;

static void
rename_relation(void *arg)
{
	const Renaming *renaming = arg;

	bifang_rename_relation(renaming->relid, renaming->to);
}

bool
bifang_rest_rename_relation(BifangRest *r, Oid relid, BifangName to)
{
	return bifang_relation_named(to) == relid ||
		   (bifang_rest_may_create_in(to.ns) &&
			bifang_rest_try(r, rename_relation, &(Renaming){relid, to}));
}

bool
bifang_rest_shows_less(Oid relid, const BfIceTable *t)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	return (!o.time_travel && bifang_table_option(relid, "time_travel") != NULL) ||
		   (!o.automatic && (t == NULL || bifang_hidden_column(relid, t->schema) != NULL ||
							 bifang_subset_is_recorded(relid)));
}

static bool
has_checks(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	const int n = rel->rd_rel->relchecks;

	relation_close(rel, NoLock);
	return n > list_length(bifang_key_names(relid));
}

void
bifang_rest_drop_relation(BifangRest *r, Oid relid, const BfIceTable *t)
{
	if (bifang_dependents_of(relid) == NULL && !has_checks(relid) &&
		(t == NULL || !bifang_rest_shows_less(relid, t)))
		(void) bifang_rest_try(r, run_statement,
							   psprintf("DROP TABLE %s", bifang_qualified_name(relid)));
}

/* Keys ----------------------------------------------------------------------------------------- */

typedef struct NewKey
{
	Oid relid;
	const BfSchema *schema;
	const char *columns;
	BifangLakeTable row;
} NewKey;

static void
enforce_key(void *arg)
{
	const NewKey *key = arg;

	bifang_primary_key_enforce(key->relid, &key->row, key->schema, key->columns);
}

void
bifang_rest_keep_key(BifangRest *r, Oid relid, const BfSchema *schema, const char *columns)
{
	NewKey key = {relid, schema, columns};
	BifangOptions o;
	ErrorData *error =
		bifang_find_bound(relid, &o, &key.row) ? bifang_attempt(enforce_key, &key) : NULL;

	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	if (error != NULL)
		bifang_rest_refuse(
			r, BF_SERVE_BAD_REQUEST,
			"The new table cannot have the primary key (%s) of table %s: %s. Keep the "
			"key's columns, or drop the table's option primary_key first.",
			columns, bifang_qualified_name(relid), error->message);
}

void
bifang_rest_take_key(BifangRest *r, Oid relid, const BfSchema *schema, const char *columns)
{
	NewKey key = {relid, schema, columns};
	BifangOptions o;

	if (bifang_find_bound(relid, &o, &key.row) &&
		(columns == NULL || !bifang_rest_try(r, enforce_key, &key)) && o.primary_key != NULL)
		bifang_set_table_option(relid, "primary_key", NULL);
}

static void
check_unique(BifangRest *r, Oid relid)
{
	const char *doubled;
	BifangTable t;
	BifangKey key;

	CommandCounterIncrement();
	bifang_open_newest(relid, &t);
	doubled = bifang_key_find(t.row.id, SnapshotSelf, &key)
				  ? bifang_primary_key_find_duplicate(&t, &key.is)
				  : NULL;
	if (doubled != NULL)
		bifang_rest_refuse(
			r, BF_SERVE_BAD_REQUEST,
			"The identifier fields cannot be the primary key of table %s.%s: key %s.", t.row.ns,
			t.row.name, doubled);
}

/* A key that ALTER TABLE has declared is not the engine's, and stays. */
void
bifang_rest_follow_identifier(BifangRest *r, Oid relid, const BfIceMetadata *before,
							  const BfIceMetadata *after)
{
	const BfIceIdentifier old = bf_ice_identifier(before), now = bf_ice_identifier(after);
	const BfSchema *schema = bf_ice_current_schema(after);
	BifangLakeTable row;
	BifangOptions o;

	if (bf_ice_identifier_equal(&old, &now) || !bifang_is_automatic(relid) ||
		!bifang_owns_relation(relid, GetUserId()) || bifang_key_names(relid) != NIL ||
		!bifang_find_bound(relid, &o, &row))
		return;
	LockRelationOid(relid, ShareRowExclusiveLock);
	(void) bifang_lock_table(row.id, BIFANG_TABLE_DROP);
	bifang_key_forget(row.id);
	bifang_rest_take_key(r, relid, schema, bifang_key_text(&now, schema));
	check_unique(r, relid);
}
