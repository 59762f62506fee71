/*
 * pg/admin/update/update.c: the SQL functions that update scripts call.
 *
 * The library cannot read the catalog of an old extension, so the earlier scripts only note what
 * they meet, and the last one migrates it. Released scripts never change, so these functions keep
 * their names.
 */
#include "postgres.h"

#include "catalog/pg_foreign_data_wrapper.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/snapmgr.h"

#include "base/version.h"
#include "iceberg/commit/commit.h"
#include "iceberg/table/other_commits.h"
#include "pg/admin/update/dumpers.h"
#include "pg/admin/update/internal.h"
#include "pg/admin/update/old_options.h"
#include "pg/admin/update/old_ownership.h"
#include "pg/admin/update/old_rows.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/creators.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/catalog/work/work.h"
#include "pg/ddl/tables/fixed_time.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/writers.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/gc/embed.h"
#include "pg/maintain/publish.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/lease.h"

PG_FUNCTION_INFO_V1(bifang_check_update);
PG_FUNCTION_INFO_V1(bifang_mend_update);
PG_FUNCTION_INFO_V1(bifang_begin_update);
PG_FUNCTION_INFO_V1(bifang_end_update);

/* The update to 0.3 ---------------------------------------------------------------------------- */

Datum
bifang_check_update(PG_FUNCTION_ARGS)
{
	bifang_update_check(false);
	PG_RETURN_VOID();
}

Datum
bifang_mend_update(PG_FUNCTION_ARGS)
{
	bifang_old_options_mark("0.2");
	PG_RETURN_VOID();
}

/* The migrations ------------------------------------------------------------------------------- */

static const char *
write_second_version(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_set_property, a, t->ice, "format-version", "2");
}

/* Release 0.2 took deletes for a table of format version 1, and raised the version at its flush. */
static void
allow_pending_deletes(void *arg)
{
	const Oid relid = *(const Oid *) arg;
	BifangLakeTable row;
	BifangOptions o;
	BifangTable t;

	if (!bifang_find_bound(relid, &o, &row) || !bifang_table_is_managed(&o) ||
		!bifang_publish_is_due(row.id))
		return;
	bifang_table_open(relid, GetActiveSnapshot(), CurrentMemoryContext, &t);
	if (t.ice->metadata->format_version != 1)
		return;
	bifang_amend_all(relid, "ALTER EXTENSION", &(BifangAmendment){.write = write_second_version});
	ereport(WARNING, (errmsg("foreign table %s now has Iceberg format version 2",
							 bifang_qualified_name(relid)),
					  errdetail("Its pending deletes need that version.")));
}

/* Earlier releases accepted the rows of other engines, whichever constraint they violated. */
static void
suspect_engines(void *arg)
{
	const Oid relid = *(const Oid *) arg;
	BfIceOtherCommits others;
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_find_bound(relid, &o, &row) || !bifang_table_is_managed(&o))
		return;
	others = bf_ice_others_since(
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(&row), row.metadata_location)
			->metadata,
		0);
	if (others.appends || others.deletes || bifang_options_outside(&o))
		bifang_suspect_store(row.id, 0);
}

/* Jobs may have failed between the restart and the update, for want of the new objects. */
static void
end_pauses(void)
{
	bifang_foreach (const BifangWork, work, bifang_catalog_work(GetActiveSnapshot()))
		if (work->failures > 0)
			bifang_catalog_forget_run(work);
	bifang_changed_note(BIFANG_CHANGED_LIST);
}

/* Each step changes nothing in a database that does not need it. */
static void
migrate(void)
{
	const List *of_0_2;

	bifang_old_rows_link(BIFANG_OLD_ROWS_UPDATE);
	of_0_2 = bifang_old_options_convert();
	bifang_writers_record_all(false);
	/* A table that cannot be read says so at its next flush. */
	bifang_foreach_oid (relid, of_0_2)
		(void) bifang_attempt(allow_pending_deletes, &relid);
	bifang_foreach_oid (serverid, bifang_servers())
		bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
			(void) bifang_attempt(suspect_engines, &relid);
	bifang_creators_pin();
	(void) bifang_old_markers_replace();
	bifang_tables_embed(true);
	/* A standby inherits only a lease that it knows, and the worker would begin it later. */
	if (bifang_maintenance_runs())
		(void) bifang_leases_begin_missing();
	bifang_mirrors_migrate();
	bifang_fix_stored_times();
	bifang_partitions_record_all();
	bifang_dumpers_extend(true);
	end_pauses();
}

/* Later updates, which pass the version that they lead to -------------------------------------- */

Datum
bifang_begin_update(PG_FUNCTION_ARGS)
{
	if (bf_release_of_version(text_to_cstring(PG_GETARG_TEXT_PP(0))) > BIFANG_RELEASE_CURRENT)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("cannot update extension \"bifang_fdw\" in a session that has the "
							   "old library"),
						errhint("Restart the server, and update again.")));
	bifang_update_check(false);
	PG_RETURN_VOID();
}

Datum
bifang_end_update(PG_FUNCTION_ARGS)
{
	const int release = bf_release_of_version(text_to_cstring(PG_GETARG_TEXT_PP(0)));

	if (release == BIFANG_RELEASE_0_5)
		bifang_old_options_mark("0.4");
	if (release == BIFANG_RELEASE_CURRENT)
		migrate();
	/* This resets the cached plans of all sessions, which lack the new version's functions. */
	CacheInvalidateCatalog(ForeignDataWrapperRelationId);
	PG_RETURN_VOID();
}
