/*
 * options/advice.c: see advice.h.
 */
#include "options/advice.h"

#include <string.h>

#define AWS_LOGIN                                                                               \
	"Check the options \"catalog_uri\", \"catalog_region\" and \"catalog_warehouse\", and the " \
	"user mapping's keys. "
#define DATABASE_LOGIN                                                                           \
	"Check the server's options \"catalog_host\", \"catalog_port\" and \"catalog_dbname\", and " \
	"the user mapping's \"user\" and \"password\"."

static const char *const of_rest[BF_ACCESS_STEPS] = {
	"Check the server's options \"catalog_uri\", \"catalog_warehouse\" and \"catalog_scope\", and "
	"the user mapping's catalog_ options.",
	"Grant the right to list namespaces and tables, such as NAMESPACE_LIST and TABLE_LIST in "
	"Polaris.",
	"Grant the right to read the table, such as TABLE_READ_DATA in Polaris.",
	"Grant the right to change the table, such as TABLE_WRITE_DATA in Polaris.",
	"Grant the right to drop tables, such as TABLE_DROP in Polaris."};

static const char *const of_glue[BF_ACCESS_STEPS] = {
	(AWS_LOGIN "Grant glue:GetCatalog."),
	"Grant glue:GetDatabase, glue:GetDatabases and glue:GetTables.",
	"Grant glue:GetTable, and lakeformation:GetDataAccess for a table under Lake Formation.",
	"Grant glue:UpdateTable.", "Grant glue:DeleteTable."};

static const char *const of_s3tables[BF_ACCESS_STEPS] = {
	(AWS_LOGIN "Grant s3tables:GetTableBucket."),
	"Grant s3tables:ListNamespaces and s3tables:ListTables.",
	"Grant s3tables:GetTableMetadataLocation and s3tables:GetTableData.",
	"Grant s3tables:UpdateTableMetadataLocation and s3tables:PutTableData.",
	"Grant s3tables:DeleteTable."};

static const char *const of_hive[BF_ACCESS_STEPS] = {
	"Check the server's option \"catalog_uri\".", "Let the role's name list the database's tables.",
	"Let the role's name read the table, and the user mapping read its metadata file."};

static const char *const of_sql[BF_ACCESS_STEPS] = {
	(DATABASE_LOGIN), "Grant SELECT on iceberg_tables.",
	"Let the user mapping read the table's metadata file.",
	"Grant INSERT and UPDATE on iceberg_tables.", "Grant DELETE on iceberg_tables."};

static const char *const of_remote[BF_ACCESS_STEPS] = {
	(DATABASE_LOGIN),
	"Grant SELECT on iceberg_tables, or USAGE on the server that option \"remote\" names."};

const char *
bf_catalog_advice(const BfTableOptions *o, bool is_remote, BfAccessStep step)
{
	if (is_remote)
		return of_remote[step];
	if (o->catalog == BF_CATALOG_REST && o->catalog_auth == BF_AUTH_SIGV4)
		return strcmp(o->catalog_signing_name, "s3tables") == 0 ? of_s3tables[step] : of_glue[step];
	if (o->catalog == BF_CATALOG_REST)
		return of_rest[step];
	if (o->catalog == BF_CATALOG_HIVE)
		return of_hive[step];
	return o->catalog == BF_CATALOG_SQL ? of_sql[step] : NULL;
}
