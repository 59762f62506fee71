/*
 * pg/ddl/tables/automatic.c: see automatic.h.
 */
#include "pg/ddl/tables/automatic.h"

#include "access/xact.h"
#include "catalog/dependency.h"
#include "catalog/namespace.h"
#include "catalog/pg_class.h"
#include "foreign/foreign.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/catalog/tables/subsets.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/grants.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/writers.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

bool
bifang_is_automatic(Oid relid)
{
	BifangOptions o = {0};

	if (OidIsValid(relid) && bifang_table_is_ours(relid))
		bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
	return o.automatic && o.managed;
}

Oid
bifang_relation_named(BifangName name)
{
	if (strlen(name.ns) >= NAMEDATALEN || strlen(name.name) >= NAMEDATALEN)
		return InvalidOid;
	return get_relname_relid(name.name, get_namespace_oid(name.ns, true));
}

/* Returns the first value of a query about the table with the OID $1, or NULL. */
static const char *
ask_about(Oid relid, const char *sql)
{
	const char *oid = psprintf("%u", relid);
	const BifangSpiRows rows = bifang_spi_internal(sql, 1, &oid);

	return rows.n > 0 ? bifang_spi_text(&rows, 0, 1) : NULL;
}

/* Dependents ----------------------------------------------------------------------------------- */

/* A table's own constraints and triggers depend on it too, but not only in the normal way. */
static const char dependents_sql[] =
	"SELECT array_agg(objid) FROM (SELECT objid FROM pg_depend, pg_class c WHERE c.oid = $1::oid "
	"AND (refclassid, refobjid) IN (('pg_class'::regclass, c.oid), ('pg_type'::regclass, "
	"c.reltype)) GROUP BY classid, objid HAVING every(deptype = 'n') "
	"UNION SELECT inhparent FROM pg_inherits WHERE inhrelid = $1::oid) d";

const char *
bifang_dependents_of(Oid relid)
{
	return ask_about(relid, dependents_sql);
}

static const char declarations_sql[] = "SELECT coalesce(string_agg(d, ' ' ORDER BY d), '') FROM ("
									   "SELECT option_name || '=' || option_value FROM "
									   "pg_foreign_table, pg_options_to_table(ftoptions) "
									   "WHERE ftrelid = $1::oid AND option_name <> ALL "
									   "('{namespace,table,managed,automatic}') UNION ALL "
									   "SELECT objid::text FROM pg_depend WHERE (refclassid, "
									   "refobjid) = ('pg_class'::regclass, $1::oid) "
									   "AND deptype = 'a') declared (d)";

const char *
bifang_declarations_of(Oid relid)
{
	return psprintf("%s %s", ask_about(relid, declarations_sql), bifang_grants_of(relid));
}

/* Has rows if the table has anything that IMPORT FOREIGN SCHEMA would not declare again. */
static const char additions_sql[] =
	"SELECT 1 FROM pg_class WHERE oid = $1::oid AND (relhastriggers OR relchecks > 0) UNION ALL "
	"SELECT 1 FROM pg_attribute WHERE attrelid = $1::oid AND (attacl IS NOT NULL OR atthasdef) "
	"UNION ALL "
	"SELECT 1 FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = $1::oid AND "
	"option_name <> ALL ('{namespace,table,managed,automatic,primary_key}')";

bool
bifang_automatic_is_unused(Oid relid)
{
	if (!bifang_is_automatic(relid))
		return false;
	LockRelationOid(relid, AccessExclusiveLock);
	return bifang_is_automatic(relid) && bifang_dependents_of(relid) == NULL &&
		   ask_about(relid, additions_sql) == NULL;
}

void
bifang_automatic_discard(Oid relid)
{
	bifang_subset_forget(relid);
	bifang_writers_release(relid, false);
	performDeletion(&(ObjectAddress){RelationRelationId, relid, 0}, DROP_RESTRICT,
					PERFORM_DELETION_INTERNAL);
	CommandCounterIncrement();
}

/* Renaming ------------------------------------------------------------------------------------- */

static void
alter_name(Oid relid, const char *action, const char *from, const char *to)
{
	if (strlen(to) >= NAMEDATALEN)
		ereport(ERROR, (errcode(ERRCODE_NAME_TOO_LONG), errmsg("name \"%s\" is too long", to),
						errhint("Choose a name of at most %d bytes.", NAMEDATALEN - 1)));
	if (strcmp(from, to) != 0)
		(void) bifang_spi(psprintf("ALTER TABLE %s %s %s", bifang_qualified_name(relid), action,
								   quote_identifier(to)));
}

/* The table is not managed meanwhile, or the lake table would follow each of the two statements. */
void
bifang_rename_relation(Oid relid, BifangName to)
{
	const BifangName from = bifang_name_of_relation(relid);
	const char *managed = bifang_table_option(relid, "managed");

	bifang_set_table_option(relid, "managed", NULL);
	if (OidIsValid(bifang_relation_named((BifangName){to.ns, from.name})))
		alter_name(relid, "RENAME TO", from.name, to.name);
	alter_name(relid, "SET SCHEMA", from.ns, to.ns);
	alter_name(relid, "RENAME TO", get_rel_name(relid), to.name);
	bifang_set_table_option(relid, "managed", managed);
}
