/*
 * catalogs/local/served.c: see served.h.
 */
#include "catalogs/local/served.h"

/* With $2 as '', every name is within. */
#define WITHIN(column) "($2 = '' OR " column " = $2 OR starts_with(" column ", $2 || '.'))"

const char bf_served_sql_tables[] =
	"SELECT table_namespace, table_name, creator FROM bifang.iceberg_tables WHERE catalog_name "
	"= $1 AND coalesce(iceberg_type, 'TABLE') = 'TABLE' AND " WITHIN("table_namespace");

const char bf_served_sql_namespaces[] =
	"SELECT table_namespace FROM bifang.iceberg_tables WHERE catalog_name = $1 AND " WITHIN(
		"table_namespace") " UNION SELECT namespace FROM "
						   "bifang.iceberg_namespace_properties WHERE catalog_name = $1 "
						   "AND " WITHIN("namespace");

const char bf_served_sql_members[] =
	"SELECT 1 FROM bifang.iceberg_tables WHERE catalog_name = $1 AND " WITHIN(
		"table_namespace") " UNION ALL SELECT 1 FROM bifang.iceberg_namespace_properties WHERE "
						   "catalog_name = $1 AND "
						   "starts_with(namespace, $2 || '.') LIMIT 1";

#define PROPERTIES "bifang.iceberg_namespace_properties"
#define OF_NAMESPACE " WHERE catalog_name = $1 AND namespace = $2"

const char bf_served_sql_keep_namespace[] =
	"INSERT INTO " PROPERTIES " VALUES ($1, $2, '" BF_SERVED_EXISTS_KEY
	"', 'true') ON CONFLICT DO NOTHING";

const char bf_served_sql_set_property[] =
	"INSERT INTO " PROPERTIES " VALUES ($1, $2, $3, $4) ON CONFLICT "
	"(catalog_name, namespace, property_key) DO UPDATE SET "
	"property_value = $4";

const char bf_served_sql_properties[] =
	"SELECT property_key, property_value FROM " PROPERTIES OF_NAMESPACE
	" AND property_key <> '" BF_SERVED_EXISTS_KEY "' AND property_value IS NOT NULL ORDER BY 1";

const char bf_served_sql_drop_property[] =
	"DELETE FROM " PROPERTIES OF_NAMESPACE " AND property_key = $3";

const char bf_served_sql_drop_namespace[] = "DELETE FROM " PROPERTIES OF_NAMESPACE;

const char bf_served_sql_uuid[] =
	"SELECT 1 FROM bifang.iceberg_tables WHERE table_uuid = $1 UNION ALL "
	"SELECT 1 FROM bifang.dropped_table WHERE table_uuid = $1 UNION ALL "
	"SELECT 1 FROM bifang.ledger WHERE table_uuid = $1 LIMIT 1";

const char bf_served_sql_move_pointer[] =
	"UPDATE bifang.iceberg_tables SET previous_metadata_location = "
	"metadata_location, metadata_location = $2 WHERE table_id = $1::bigint";
