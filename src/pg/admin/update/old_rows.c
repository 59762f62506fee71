/*
 * pg/admin/update/old_rows.c: catalog rows that version 0.1 wrote.
 *
 * Version 0.1 knew a table by its uuid; later ones know it by table_id. Ledgers and jobs lack that
 * number in three cases:
 *
 *   table_id 0      a dump of 0.1 is being restored
 *   table_id NULL   a transaction of 0.1 was open while release 0.2 updated the catalog
 *   of no table     the table was dropped, or its metadata could not be read during that update
 *
 * Callers are superusers.
 */
#include "pg/admin/update/old_rows.h"

#include "miscadmin.h"

#include "iceberg/table/table.h"
#include "pg/admin/update/internal.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/host.h"
#include "pg/server/spi.h"

/* What a table's metadata says. */
typedef struct Identity
{
	const char *uuid; /* NULL: the metadata cannot be read */
	int64 first_ledger;
} Identity;

static Identity
read_identity(const char *location)
{
	const char *path = location == NULL ? NULL : bifang_catalog_find_path(location);
	BfArena *arena =
		bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	Identity identity = {NULL, 0};
	BfIceTable *t;
	BfError err = {0};

	if (path != NULL && bf_ice_load(arena, NULL, path, NULL, &t, &err) == BF_OK)
		identity = (Identity){pstrdup(t->metadata->uuid), bf_ice_first_ledger(t->metadata)};
	else if (err.code == BF_ERR_CANCEL)
		bifang_report(&err);
	bifang_arena_free(arena);
	return identity;
}

static void
tell_unreadable(BifangOldRows when, const char *table, const char *location)
{
	if (when == BIFANG_OLD_ROWS_UPDATE)
		bifang_update_refuse_unreadable(location);
	ereport(WARNING,
			(errmsg("could not read file \"%s\"", location),
			 errdetail("Lake table %s gets the rows of the log that were written under its name.",
					   table),
			 errhint("Make the warehouse reachable and run bifang.check().")));
}

#define SAME_NAME(row) \
	"(" row ".table_namespace = t.table_namespace AND " row ".table_name = t.table_name)"

#define UNNUMBERED "(coalesce(l.table_id + 0, 0) = 0)"

/* A ledger `l` without a table. The planner would drop a plain IS NULL of a NOT NULL column. */
#define STRAY                                                                                     \
	"(coalesce(l.catalog_name || '', '') = '' AND NOT EXISTS (SELECT FROM bifang.iceberg_tables " \
	"o WHERE o.table_id = l.table_id))"

/* Is `l` a stray ledger of table `t`, whose uuid is $2? A ledger that has the number of a dropped
 * table goes only to a table of its uuid and its name: whoever can write metadata can put any uuid
 * into it. */
#define BELONGS "(" STRAY " AND l.table_uuid = $2 AND (" UNNUMBERED " OR " SAME_NAME("l") "))"

/* Gives new numbers to the stray ledgers below $3 of the table $1, whose uuid is $2. */
static const char renumber_sql[] =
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

/* While the ledger was stray, the table may have recorded all ledgers up to a later one as Parquet.
 * No snapshot names the stray one, or that could not have happened; so it can get a new number. */
static void
renumber_covered(const char *table_id, const Identity *identity)
{
	(void) bifang_spi_internal(
		renumber_sql, 3,
		(const char *[]){table_id, identity->uuid, psprintf(INT64_FORMAT, identity->first_ledger)});
}

/* Gives the table $1, whose uuid is $2, its stray ledgers. */
static const char link_ledgers_sql[] =
	"UPDATE bifang.ledger l SET table_id = t.table_id, catalog_name = t.catalog_name "
	"FROM bifang.iceberg_tables t "
	"WHERE t.table_id = $1::bigint AND " BELONGS;

/* Stores the uuid $2 for the table $1 if stray ledgers have it, and no other table does. */
static const char set_uuid_sql[] =
	"UPDATE bifang.iceberg_tables t SET table_uuid = $2 "
	"WHERE table_id = $1::bigint AND table_uuid IS NULL"
	"  AND NOT EXISTS (SELECT FROM bifang.iceberg_tables o WHERE o.table_uuid = $2)"
	"  AND EXISTS (SELECT FROM bifang.ledger l WHERE " BELONGS ")";

static void
link_table(const char *table_id, const Identity *identity)
{
	const char *const arguments[] = {table_id, identity->uuid};

	(void) bifang_spi_internal(set_uuid_sql, 2, arguments);
	if (bifang_spi_internal(
			"SELECT FROM bifang.iceberg_tables WHERE table_id = $1::bigint AND table_uuid = $2", 2,
			arguments)
			.n == 0)
		return;
	renumber_covered(table_id, identity);
	(void) bifang_spi_internal(link_ledgers_sql, 2, arguments);
}

#define NAMED_LIKE_TABLE SAME_NAME("named")

/* The tables that may have stray ledgers: id, metadata, name, and the uuid of ledgers of that name.
 */
static const char tables_sql[] =
	"SELECT t.table_id, t.metadata_location, format('%s.%s', t.table_namespace, t.table_name), "
	"named.table_uuid FROM bifang.iceberg_tables t LEFT JOIN ("
	"  SELECT DISTINCT ON (1, 2) table_namespace, table_name, table_uuid FROM bifang.ledger l"
	"  WHERE " STRAY " ORDER BY 1, 2, ledger_id DESC) named ON " NAMED_LIKE_TABLE
	"WHERE t.table_uuid IS NULL AND (named.table_uuid IS NOT NULL"
	"    OR EXISTS (SELECT FROM bifang.ledger l WHERE " UNNUMBERED "))"
	"  OR t.table_uuid IN (SELECT table_uuid FROM bifang.ledger l WHERE " STRAY ") "
	"ORDER BY named.table_uuid IS NULL, t.table_id";

/* Tables with the name of a stray ledger come first. */
static void
link_tables(BifangOldRows when)
{
	const BifangSpiRows tables = bifang_spi_internal(tables_sql, 0, NULL);

	for (uint64 i = 0; i < tables.n; i++)
	{
		Identity identity = read_identity(bifang_spi_text(&tables, i, 2));

		CHECK_FOR_INTERRUPTS();
		if (identity.uuid == NULL && bifang_spi_text(&tables, i, 4) != NULL)
		{
			tell_unreadable(when, bifang_spi_text(&tables, i, 3), bifang_spi_text(&tables, i, 2));
			identity.uuid = bifang_spi_text(&tables, i, 4);
		}
		if (identity.uuid != NULL)
			link_table(bifang_spi_text(&tables, i, 1), &identity);
	}
}

/* The names of tables whose ledgers have no number. */
static const char lost_tables_sql[] =
	"SELECT DISTINCT format('%s.%s', table_namespace, table_name) "
	"FROM bifang.ledger l WHERE " UNNUMBERED;

/* Release 0.2 lost the catalog's row of a table that such a transaction had created. */
static void
tell_of_lost_tables(void)
{
	const BifangSpiRows lost = bifang_spi_internal(lost_tables_sql, 0, NULL);

	for (uint64 i = 0; i < lost.n; i++)
		ereport(WARNING, (errmsg("the log has rows of lake table %s, which is not in the catalog",
								 bifang_spi_text(&lost, i, 1)),
						  errhint("bifang.register_table() with the table's directory brings it "
								  "back with its rows.")));
}

/* Gives the remaining ledgers of each uuid a new table id. */
static const char number_the_rest_sql[] =
	"WITH dropped AS MATERIALIZED ("
	"  SELECT table_uuid, nextval('bifang.iceberg_tables_table_id_seq') AS table_id FROM ("
	"    SELECT DISTINCT table_uuid FROM bifang.ledger l WHERE " UNNUMBERED ") uuids)"
	"UPDATE bifang.ledger l SET table_id = d.table_id, catalog_name = '' FROM dropped "
	"d "
	"WHERE " UNNUMBERED " AND d.table_uuid = l.table_uuid";

static void
number_the_rest(void)
{
	(void) bifang_spi_internal(number_the_rest_sql, 0, NULL);
}

/* Gives jobs their tables. */
static const char link_jobs_sql[] =
	"UPDATE bifang.job j SET table_id = t.table_id, catalog_name = t.catalog_name "
	"FROM bifang.iceberg_tables t WHERE j.table_id = 0 AND j.table_uuid = t.table_uuid";

static void
link_jobs(void)
{
	(void) bifang_spi_internal(
		"UPDATE bifang.job SET table_id = 0, catalog_name = '' WHERE table_id + 0 IS NULL", 0,
		NULL);
	(void) bifang_spi_internal(link_jobs_sql, 0, NULL);
}

void
bifang_old_rows_link(BifangOldRows when)
{
	link_tables(when);
	if (when == BIFANG_OLD_ROWS_UPDATE)
		tell_of_lost_tables();
	number_the_rest();
	link_jobs();
}

/* Makes a server the owner of each catalog. */
static const char give_owners_sql[] =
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

void
bifang_old_rows_give_owners(void)
{
	(void) bifang_spi_internal(give_owners_sql, 0, NULL);
}
