/*
 * pg/admin/erase/records.c: the values of a lake table that PostgreSQL's tables have, apart from
 * its log and its keys.
 */
#include "pg/admin/erase/internal.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/heap.h"
#include "catalog/pg_statistic.h"
#include "catalog/pg_statistic_ext_data.h"
#include "commands/defrem.h"
#include "commands/vacuum.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "iceberg/spec/identifier.h"
#include "pg/catalog/tables/bound.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"
#include "pg/server/version.h"

/* Nothing tells which row a record or a message is about, so all of the table's go. */
static const char *const statements[] = {
	"DELETE FROM bifang.bad_record WHERE table_id = $1::int8",
	"DELETE FROM bifang.warning WHERE table_id = $1::int8",
	"UPDATE bifang.job SET error = '(erased)' WHERE table_id = $1::int8 AND error <> '(erased)'",
	"UPDATE bifang.work SET error = '(erased)' WHERE table_id = $1::int8 AND error <> '(erased)'"};

/* Runs SQL on the catalogs, which the caller may have no right to. */
static BifangSpiRows
run_as_superuser(const char *sql, const char *arg)
{
	const BifangIdentitySwitch caller = bifang_become_role(BIFANG_SUPERUSER);
	const BifangSpiRows rows = bifang_spi_internal(sql, arg != NULL, &arg);

	bifang_become_again(caller);
	return rows;
}

static List *
oids_of(BifangSpiRows rows)
{
	List *oids = NIL;

	for (uint64 i = 0; i < rows.n; i++)
		oids = lappend_oid(oids, DatumGetObjectId(bifang_spi_value(&rows, i, 1)));
	return oids;
}

/* A parent's statistics are a sample of its children. */
static List *
with_ancestors(Oid relid)
{
	return oids_of(run_as_superuser(
		"WITH RECURSIVE up (r) AS (SELECT $1::oid UNION "
		"SELECT inhparent FROM pg_inherits JOIN up ON inhrelid = r) SELECT r FROM up",
		psprintf("%u", relid)));
}

bool
bifang_erase_records(BifangErasure *e)
{
	List *readers = NIL;
	MemoryContext caller;
	BifangTable t;

	bifang_erase_open(e, &t);
	for (size_t i = 0; i < lengthof(statements); i++)
		(void) run_as_superuser(statements[i], psprintf(INT64_FORMAT, e->table_id));
	e->has_keys |= bf_ice_has_had_identifier(t.ice->metadata);
	bifang_foreach_oid (relid, lappend_oid(bifang_tables_naming(&t.row), e->relid))
		readers = list_concat(readers, with_ancestors(relid));
	caller = MemoryContextSwitchTo(e->cxt);
	e->readers = list_concat_unique_oid(e->readers, readers);
	MemoryContextSwitchTo(caller);
	return true;
}

/* ANALYZE itself samples as the relation's owner. */
static void
analyze(void *relid)
{
	VacuumParams params = {.options = VACOPT_ANALYZE, .BIFANG_ANALYZE_LOG_DURATION = -1};
	const BifangIdentitySwitch caller = bifang_become_owner(*(Oid *) relid);

	analyze_rel(*(Oid *) relid, NULL, &params, NIL, true, NULL);
	bifang_become_again(caller);
}

/* ANALYZE alone would leave the statistics of a table without rows, and of a column whose target is
 * 0. The lock waits for an ANALYZE that is running. */
void
bifang_erase_statistics(Oid relid)
{
	Relation rel = try_table_open(relid, ShareUpdateExclusiveLock);
	const ErrorData *error = NULL;
	bool was_analyzed;

	if (rel == NULL)
		return;
	was_analyzed = run_as_superuser("SELECT FROM pg_statistic WHERE starelid = $1::oid LIMIT 1",
									psprintf("%u", relid))
					   .n > 0;
	RemoveStatistics(relid, 0);
	bifang_foreach_oid (extended, RelationGetStatExtList(rel))
	{
		RemoveStatisticsDataById(extended, false);
		RemoveStatisticsDataById(extended, true);
	}
	table_close(rel, NoLock);
	CommandCounterIncrement();
	if (was_analyzed)
		error = bifang_attempt(analyze, &relid);
	if (error != NULL)
		ereport(WARNING,
				(errcode(error->sqlerrcode), errmsg("\"%s\" is left without statistics: %s",
													get_rel_name(relid), error->message)));
}

/* All tables of the extension, so that no new one can be forgotten. */
List *
bifang_erase_heaps(void)
{
	List *ours = oids_of(run_as_superuser(
		"SELECT c.oid FROM pg_class c "
		"JOIN pg_depend d ON d.classid = c.tableoid AND d.objid = c.oid AND d.deptype = 'e' "
		"JOIN pg_extension e ON e.oid = d.refobjid AND e.extname = 'bifang_fdw' "
		"WHERE c.relkind = 'r' ORDER BY 1",
		NULL));

	return list_concat(ours, list_make2_oid(StatisticRelationId, StatisticExtDataRelationId));
}
