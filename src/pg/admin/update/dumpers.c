/*
 * pg/admin/update/dumpers.c: a role that could run pg_dump in one release can in the next.
 *
 * pg_dump fails unless its role may read every table and sequence that the extension has dumped.
 */
#include "pg/admin/update/dumpers.h"

#include "access/xact.h"
#include "commands/extension.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"

#include "pg/admin/update/internal.h"
#include "pg/server/spi.h"

enum
{
	DUMPED_OID = 1,
	DUMPED_NAME,
	DUMPED_XMIN /* of its membership in the extension */
};

#define DUMPED_MAX 8

/* The tables and sequences that each release began to dump. All others came with 0.6. */
static const char *const dumped_since[BIFANG_RELEASE_CURRENT + 1][DUMPED_MAX] = {
	[BIFANG_RELEASE_0_1] = {"iceberg_tables", "iceberg_namespace_properties", "ledger", "append",
							"job", "ledger_id_seq", "job_id_seq"},
	[BIFANG_RELEASE_0_2] = {"iceberg_tables_table_id_seq", "catalog", "catalog_share", "tail",
							"tail_keys", "change", "change_id_seq", "deleted"},
	[BIFANG_RELEASE_0_3] = {"bad_record", "mirror", "primary_key", "table_alias", "dropped_table",
							"catalog_intent", "catalog_intent_id_seq"},
	[BIFANG_RELEASE_0_4] = {"release", "row_mark", "schema_mirror", "schema_mirror_table"},
	[BIFANG_RELEASE_0_5] = {"last_file"},
	[BIFANG_RELEASE_0_7] = {"stored_file"}};

int
bifang_release_of_dumped(const char *name)
{
	for (int r = BIFANG_RELEASE_0_1; r < (int) lengthof(dumped_since); r++)
		for (int i = 0; i < DUMPED_MAX && dumped_since[r][i] != NULL; i++)
			if (strcmp(dumped_since[r][i], name) == 0)
				return r;
	return BIFANG_RELEASE_0_6;
}

/* The dumped tables and sequences that a role may not read. */
typedef struct Unreadable
{
	StringInfoData names;
	int first_release; /* the oldest release that added one of them */
	int last_readable; /* the newest release whose tables the role can read */
	bool all_new;	   /* the running update has created them all */
} Unreadable;

static Unreadable
unreadable_for(Oid role, const BifangSpiRows *dumped, bool updating)
{
	Unreadable lack = {.first_release = BIFANG_RELEASE_CURRENT, .all_new = updating};

	initStringInfo(&lack.names);
	for (uint64 i = 0; i < dumped->n; i++)
	{
		const char *name = bifang_spi_text(dumped, i, DUMPED_NAME);
		const int release = bifang_release_of_dumped(name);

		if (pg_class_aclcheck(DatumGetUInt32(bifang_spi_value(dumped, i, DUMPED_OID)), role,
							  ACL_SELECT) == ACLCHECK_OK)
		{
			lack.last_readable = Max(lack.last_readable, release);
			continue;
		}
		appendStringInfo(&lack.names, "%s%s", lack.names.len > 0 ? ", " : "",
						 quote_qualified_identifier("bifang", name));
		lack.first_release = Min(lack.first_release, release);
		lack.all_new &= TransactionIdIsCurrentTransactionId(
			DatumGetUInt32(bifang_spi_value(dumped, i, DUMPED_XMIN)));
	}
	return lack;
}

/* What an extension's script grants counts as the extension's own, and pg_dump would leave it out.
 */
static void
grant_as_user(const char *statement)
{
	const bool in_script = creating_extension;

	creating_extension = false;
	PG_TRY();
	{
		(void) bifang_spi_internal(statement, 0, NULL);
	}
	PG_FINALLY();
	{
		creating_extension = in_script;
	}
	PG_END_TRY();
}

static void
extend(Oid role, const BifangSpiRows *dumped, bool updating)
{
	const Unreadable lack = unreadable_for(role, dumped, updating);
	const char *name;
	const char *grant;

	if (lack.names.len == 0 || lack.first_release == BIFANG_RELEASE_0_1)
		return;
	name = role == ACL_ID_PUBLIC ? "PUBLIC" : quote_identifier(GetUserNameFromId(role, false));
	grant = psprintf("GRANT SELECT ON %s TO %s", lack.names.data, name);
	if (lack.all_new || lack.last_readable < lack.first_release)
	{
		grant_as_user(grant);
		if (updating)
			ereport(INFO, (errmsg("role %s may read the new tables that pg_dump needs", name),
						   errdetail("They are %s.", lack.names.data)));
	}
	else if (updating)
		ereport(WARNING,
				(errmsg("role %s cannot dump the tables of extension \"bifang_fdw\"", name),
				 errhint("If it makes backups, run %s.", grant)));
}

#define DUMPED                                                                     \
	"pg_class c JOIN pg_extension e ON c.oid = ANY (e.extconfig) AND e.extname = " \
	"'bifang_fdw'"

/* All roles, first those with grants of their own on dumped tables. */
static const char dumpers_sql[] =
	"SELECT r.oid FROM pg_roles r ORDER BY r.oid NOT IN (SELECT a.grantee FROM " DUMPED
	", aclexplode(c.relacl) a), r.oid";

/* The dumped tables and sequences: oid, name, and the xmin of their membership in the extension. */
static const char dumped_sql[] =
	"SELECT c.oid, c.relname, (SELECT d.xmin FROM pg_depend d WHERE d.classid = c.tableoid "
	"  AND d.objid = c.oid AND d.deptype = 'e') FROM " DUMPED " ORDER BY c.relname";

/* Roles with grants of their own come first, so that their members inherit the new ones. */
void
bifang_dumpers_extend(bool updating)
{
	const BifangSpiRows dumped = bifang_spi_internal(dumped_sql, 0, NULL);
	const BifangSpiRows roles = bifang_spi_internal(dumpers_sql, 0, NULL);

	extend(ACL_ID_PUBLIC, &dumped, updating);
	for (uint64 i = 0; i < roles.n; i++)
	{
		CHECK_FOR_INTERRUPTS();
		extend(DatumGetUInt32(bifang_spi_value(&roles, i, 1)), &dumped, updating);
	}
}
