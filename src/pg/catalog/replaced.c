/*
 * pg/catalog/replaced.c: see replaced.h.
 */
#include "pg/catalog/replaced.h"

#include "common/pg_prng.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"

#define FAR_ID 1000000000

static const BifangFields fields = {"replaced_id"};

/* Each table comes after the one that yields the numbers by which its rows are found. */
static const struct
{
	const char *table;
	const char *by;
	const char *yields;
} parts[] = {{"ledger", "table_id", "ledger_id"},
			 {"change", "table_id", "change_id"},
			 {"append", "ledger_id"},
			 {"tail", "ledger_id"},
			 {"tail_keys", "ledger_id"},
			 {"row_mark", "change_id"},
			 {"deleted", "table_id"},
			 {"primary_key", "table_id"},
			 {"table_alias", "table_id"},
			 {"bad_record", "table_id"},
			 {"job", "table_id"},
			 {"catalog_intent", "table_id"},
			 {"archived_snapshot", "table_id"},
			 {"created_table", "table_id"},
			 {"suspect_commit", "table_id"}};

/* These rows pass to the new table. A feed's offsets fit the dump's rows, and a consumer gets the
 * alert lost. */
static const char *const inherited[] = {"feed_state", "consumer"};

/* The rows of a dump can be loaded by their table's owner, who has no rights to the catalog.
 * Returns whether the statement gave a row. */
static bool
run(const char *sql)
{
	const BifangIdentitySwitch before = bifang_become_owner(bifang_rows_relid("replaced_id"));
	const bool has_row = bifang_spi_internal(sql, 0, NULL).n > 0;

	bifang_become_again(before);
	return has_row;
}

static bool
has_any(void)
{
	return bifang_fields_find(&fields, &(BifangLookup){0}, NULL);
}

void
bifang_replaced_reset(void)
{
	if (has_any())
		run("DELETE FROM bifang.replaced_id");
}

void
bifang_replaced_add(int64 table_id, int64 successor)
{
	run(psprintf("INSERT INTO bifang.replaced_id VALUES ('table_id', " INT64_FORMAT
				 ", " INT64_FORMAT ") ON CONFLICT DO NOTHING",
				 table_id, successor));
}

/* A key that arrives after its table's rows comes too late for the new lake table. */
static void
warn_of_lost_keys(void)
{
	if (run("SELECT 1 FROM bifang.primary_key JOIN bifang.replaced_id ON kind = 'table_id' "
			"AND id = table_id EXCEPT ALL SELECT 1 FROM bifang.primary_key WHERE table_id "
			"IN (SELECT table_id FROM bifang.restoring_table)"))
		ereport(WARNING, (errmsg("a primary key of the dump is not restored"),
						  errdetail("Its foreign table lacks the option \"primary_key\"."),
						  errhint("Declare the key again with bifang.set_primary_key().")));
}

void
bifang_replaced_sweep(void)
{
	if (!has_any())
		return;
	warn_of_lost_keys();
	run("DELETE FROM bifang.feed_state n USING bifang.replaced_id r, bifang.feed_state o WHERE "
		"n.table_id = r.successor AND o.table_id = r.id AND o.topic = n.topic");
	for (size_t i = 0; i < lengthof(inherited); i++)
		run(psprintf("UPDATE bifang.%s SET table_id = successor FROM bifang.replaced_id "
					 "WHERE kind = 'table_id' AND id = table_id",
					 inherited[i]));
	for (size_t i = 0; i < lengthof(parts); i++)
	{
		const char *sql = psprintf("DELETE FROM bifang.%s WHERE %s IN (SELECT id FROM "
								   "bifang.replaced_id WHERE kind = '%s')",
								   parts[i].table, parts[i].by, parts[i].by);

		if (parts[i].yields != NULL)
			sql = psprintf("WITH gone AS (%s RETURNING %s) INSERT INTO bifang.replaced_id SELECT "
						   "'%s', * FROM gone ON CONFLICT DO NOTHING",
						   sql, parts[i].yields, parts[i].yields);
		run(sql);
	}
}

/* The dump's numbers are not known yet. The start is random, because the dumped database may itself
 * have been restored in this way. */
void
bifang_replaced_avoid_ids(void)
{
	static const char *const sequences[] = {"iceberg_tables_table_id_seq", "ledger_id_seq",
											"catalog_intent_id_seq"};
	const int start = FAR_ID + (int) pg_prng_uint64_range(&pg_global_prng_state, 0, FAR_ID);

	for (size_t i = 0; i < lengthof(sequences); i++)
		run(psprintf("SELECT setval('bifang.%s', %d, false) FROM bifang.%s WHERE last_value < %d",
					 sequences[i], start, sequences[i], FAR_ID));
}
