/*
 * catalogs/local/old_rows.c: see old_rows.h.
 */
#include "catalogs/local/old_rows.h"

/* A ledger `l` without a table. The planner would drop a plain IS NULL of a NOT NULL column. */
#define STRAY                                                                                     \
	"(coalesce(l.catalog_name || '', '') = '' AND NOT EXISTS (SELECT FROM bifang.iceberg_tables " \
	"o WHERE o.table_id = l.table_id))"
#define UNNUMBERED "(coalesce(l.table_id + 0, 0) = 0)"
#define SAME_NAME(row) \
	"(" row ".table_namespace = t.table_namespace AND " row ".table_name = t.table_name)"
#define NAMED_LIKE_TABLE SAME_NAME("named")
/* Is `l` a stray ledger of table `t`, whose uuid is $2? A ledger that has the number of a dropped
 * table goes only to a table of its uuid and its name: whoever can write metadata can put any uuid
 * into it. */
#define BELONGS "(" STRAY " AND l.table_uuid = $2 AND (" UNNUMBERED " OR " SAME_NAME("l") "))"

const char bf_old_rows_renumber[] =
	"WITH renumbered AS MATERIALIZED ("
	"  SELECT ledger_id AS old, nextval('bifang.ledger_id_seq') AS new FROM ("
	"    SELECT ledger_id FROM bifang.ledger l, bifang.iceberg_tables t"
	"    WHERE t.table_id = $1::bigint AND " BELONGS " AND ledger_id < $3::bigint"
	"    ORDER BY 1) stray),"
	"ends AS (UPDATE bifang.append SET ledger_id = new FROM renumbered WHERE ledger_id = old)"
	"UPDATE bifang.ledger SET ledger_id = new, state = CASE state WHEN 'o' THEN 'c' ELSE state "
	"END,"
	"  closed_at = coalesce(closed_at, now()), table_id = coalesce(table_id + 0, 0), "
	"catalog_name = ''"
	"FROM renumbered WHERE ledger_id = old";

const char bf_old_rows_set_uuid[] =
	"UPDATE bifang.iceberg_tables t SET table_uuid = $2 "
	"WHERE table_id = $1::bigint AND table_uuid IS NULL"
	"  AND NOT EXISTS (SELECT FROM bifang.iceberg_tables o WHERE o.table_uuid = $2)"
	"  AND EXISTS (SELECT FROM bifang.ledger l WHERE " BELONGS ")";

const char bf_old_rows_link_ledgers[] =
	"UPDATE bifang.ledger l SET table_id = t.table_id, catalog_name = t.catalog_name "
	"FROM bifang.iceberg_tables t "
	"WHERE t.table_id = $1::bigint AND " BELONGS;

const char bf_old_rows_tables[] =
	"SELECT t.table_id, t.metadata_location, format('%s.%s', t.table_namespace, t.table_name), "
	"named.table_uuid FROM bifang.iceberg_tables t LEFT JOIN ("
	"  SELECT DISTINCT ON (1, 2) table_namespace, table_name, table_uuid FROM bifang.ledger l"
	"  WHERE " STRAY " ORDER BY 1, 2, ledger_id DESC) named ON " NAMED_LIKE_TABLE
	"WHERE t.table_uuid IS NULL AND (named.table_uuid IS NOT NULL"
	"    OR EXISTS (SELECT FROM bifang.ledger l WHERE " UNNUMBERED "))"
	"  OR t.table_uuid IN (SELECT table_uuid FROM bifang.ledger l WHERE " STRAY ") "
	"ORDER BY named.table_uuid IS NULL, t.table_id";

const char bf_old_rows_lost_tables[] =
	"SELECT DISTINCT format('%s.%s', table_namespace, table_name) "
	"FROM bifang.ledger l WHERE " UNNUMBERED;

const char bf_old_rows_number_the_rest[] =
	"WITH dropped AS MATERIALIZED ("
	"  SELECT table_uuid, nextval('bifang.iceberg_tables_table_id_seq') AS table_id FROM ("
	"    SELECT DISTINCT table_uuid FROM bifang.ledger l WHERE " UNNUMBERED ") uuids)"
	"UPDATE bifang.ledger l SET table_id = d.table_id, catalog_name = '' FROM dropped "
	"d "
	"WHERE " UNNUMBERED " AND d.table_uuid = l.table_uuid";

const char bf_old_rows_link_jobs[] =
	"UPDATE bifang.job j SET table_id = t.table_id, catalog_name = t.catalog_name "
	"FROM bifang.iceberg_tables t WHERE j.table_id = 0 AND j.table_uuid = t.table_uuid";

const char bf_old_rows_give_owners[] =
	"INSERT INTO bifang.catalog "
	"SELECT DISTINCT ON (name) name, s.oid, srvname, pg_get_userbyid(srvowner), "
	"  concat_ws('/', (SELECT system_identifier FROM pg_control_system()),"
	"    (SELECT oid FROM pg_database WHERE datname = current_database()), "
	"'bifang.catalog'::regclass::oid),"
	"  given IS NULL "
	"FROM pg_foreign_server s JOIN pg_foreign_data_wrapper w ON w.oid = s.srvfdw AND w.fdwname "
	"= 'bifang_fdw',"
	"  LATERAL (SELECT max(option_value) FILTER (WHERE option_name = 'catalog_name') AS given,"
	"    count(*) FILTER (WHERE option_name = 'catalog_host') AS hosts FROM "
	"pg_options_to_table(srvoptions)) o,"
	"  LATERAL (SELECT coalesce(given, srvname) AS name) n "
	"WHERE hosts = 0 AND name IN (SELECT catalog_name FROM bifang.iceberg_tables) "
	"ORDER BY name, given IS NULL DESC, s.oid ON CONFLICT DO NOTHING";
