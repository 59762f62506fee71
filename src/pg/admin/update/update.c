/*
 * pg/admin/update/update.c: the SQL functions that update scripts call.
 *
 * They are thin: pg/admin/update/update_guard.c decides whether an update is safe, and the other
 * headers mend what earlier releases stored. Released scripts never change, so these functions keep
 * their names.
 */
#include "postgres.h"

#include "catalog/pg_foreign_data_wrapper.h"
#include "fmgr.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/snapmgr.h"

#include "base/version.h"
#include "pg/admin/update/dumpers.h"
#include "pg/admin/update/internal.h"
#include "pg/admin/update/old_ownership.h"
#include "pg/admin/update/old_rows.h"
#include "pg/admin/update/old_tables.h"
#include "pg/catalog/work/work.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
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
	bifang_old_rows_link(BIFANG_OLD_ROWS_UPDATE);
	(void) bifang_old_markers_replace();
	bifang_old_tables_keep_rules(BIFANG_RELEASE_0_1);
	PG_RETURN_VOID();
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

/* Jobs may have failed between the restart and the update, for want of the new objects. */
static void
end_pauses(void)
{
	bifang_foreach (const BifangWork, work, bifang_catalog_work(GetActiveSnapshot()))
		if (work->failures > 0)
			bifang_catalog_forget_run(work);
	bifang_changed_note(BIFANG_CHANGED_LIST);
}

static bool
is_before_0_4(Oid relid)
{
	const BifangSpiRows restored =
		bifang_spi_internal("SELECT FROM bifang.restored_table WHERE foreign_table = $1::oid AND "
							"release BETWEEN 1 AND 3",
							1, (const char *[]){psprintf("%u", relid)});

	return restored.n > 0 || bifang_release_of_table(relid) <= BIFANG_RELEASE_0_3;
}

Datum
bifang_end_update(PG_FUNCTION_ARGS)
{
	if (bf_release_of_version(text_to_cstring(PG_GETARG_TEXT_PP(0))) == BIFANG_RELEASE_0_4)
	{
		bifang_old_tables_keep_0_2();
		bifang_old_tables_keep_rules(BIFANG_RELEASE_0_3);
	}
	if (bf_release_of_version(text_to_cstring(PG_GETARG_TEXT_PP(0))) == BIFANG_RELEASE_0_5)
		bifang_mirrors_update(is_before_0_4);
	if (bf_release_of_version(text_to_cstring(PG_GETARG_TEXT_PP(0))) == BIFANG_RELEASE_0_6)
	{
		bifang_old_tables_keep_rules(BIFANG_RELEASE_0_4);
		/* A standby inherits only a lease that it knows, and the worker would begin it seconds
		 * later. */
		if (bifang_maintenance_runs())
			(void) bifang_leases_begin_missing();
	}
	bifang_dumpers_extend(true);
	end_pauses();
	/* This resets the cached plans of all sessions, which lack the new version's functions. */
	CacheInvalidateCatalog(ForeignDataWrapperRelationId);
	PG_RETURN_VOID();
}
