/*
 * catalogs/local/releases.c: see releases.h.
 */
#include "catalogs/local/releases.h"

#include <string.h>

#include "base/ascii.h"

#define DUMPED_MAX 8

/* The current release has no list: whatever else is dumped came with it. */
static const struct
{
	const char *first_table;
	const char *dumped[DUMPED_MAX];
} releases[BF_RELEASE_LAST + 1] = {
	[1] = {"iceberg_tables",
		   {"iceberg_tables", "iceberg_namespace_properties", "ledger", "append", "job",
			"ledger_id_seq", "job_id_seq"}},
	[2] = {"identity",
		   {"iceberg_tables_table_id_seq", "catalog", "catalog_share", "tail", "tail_keys",
			"change", "change_id_seq", "deleted"}},
	[3] = {"table_alias",
		   {"bad_record", "mirror", "primary_key", "table_alias", "dropped_table", "catalog_intent",
			"catalog_intent_id_seq"}},
	[4] = {"release", {"release", "row_mark", "schema_mirror", "schema_mirror_table"}},
	[5] = {"last_file", {"last_file"}},
	[6] = {NULL, {NULL}}};

const char *
bf_release_first_table(int release)
{
	return releases[release].first_table;
}

int
bf_release_of_dumped(const char *name)
{
	for (int r = 1; r < BF_RELEASE_LAST; r++)
		for (int i = 0; i < DUMPED_MAX && releases[r].dumped[i] != NULL; i++)
			if (strcmp(releases[r].dumped[i], name) == 0)
				return r;
	return BF_RELEASE_LAST;
}

const char bf_release_add_option[] =
	"UPDATE pg_foreign_table SET ftoptions = ftoptions || ($2 || '=' || $3) "
	"WHERE ftrelid = $1::oid AND $2 NOT IN "
	"(SELECT option_name FROM pg_options_to_table(ftoptions))";

const char bf_release_drop_option[] = "UPDATE pg_foreign_table SET ftoptions = "
									  "nullif(array_remove(ftoptions, $2 || '=' || $3), '{}') "
									  "WHERE ftrelid = $1::oid";

#define DUMPED                                                                     \
	"pg_class c JOIN pg_extension e ON c.oid = ANY (e.extconfig) AND e.extname = " \
	"'bifang_fdw'"

const char bf_release_dumped[] =
	"SELECT c.oid, c.relname, (SELECT d.xmin FROM pg_depend d WHERE d.classid = c.tableoid "
	"  AND d.objid = c.oid AND d.deptype = 'e') FROM " DUMPED " ORDER BY c.relname";

const char bf_release_dumpers[] =
	"SELECT r.oid FROM pg_roles r ORDER BY r.oid NOT IN (SELECT a.grantee FROM " DUMPED
	", aclexplode(c.relacl) a), r.oid";

const char bf_release_assume[] =
	"UPDATE bifang.restored_table r SET release = $1::integer "
	"FROM bifang.restored_table old "
	"WHERE old.foreign_table = r.foreign_table AND r.release < $1::integer "
	"  AND (r.release, $1::integer) <> (1, 2) "
	"RETURNING r.foreign_table, old.release";

const char bf_release_table_xmins[] =
	"SELECT f.xmin, d.xmin FROM pg_foreign_table f JOIN pg_depend d ON d.objid = f.ftrelid "
	"  AND d.classid = 'pg_class'::regclass AND d.refclassid = 'pg_foreign_server'::regclass "
	"WHERE f.ftrelid = $1::oid";

const char bf_release_nameless_tables[] =
	"SELECT t.table_id, t.catalog_name, t.table_namespace, t.table_name, a.xmin "
	"FROM bifang.table_alias a JOIN bifang.iceberg_tables t USING (table_id) "
	"WHERE a.name IS NULL ORDER BY 1";

int
bf_release_of_version(const char *version)
{
	int64_t major = 0;
	int64_t minor = 0;
	const char *end = version + bf_ascii_number(version, strlen(version), 99, &major);

	if (*end != '.')
		return 0;
	(void) bf_ascii_number(end + 1, strlen(end + 1), 99, &minor);
	return major >= 0 && minor >= 0 ? (int) (100 * major + minor) : 0;
}
