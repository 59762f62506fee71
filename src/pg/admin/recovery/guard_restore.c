/*
 * pg/admin/recovery/guard_restore.c: the trigger that keeps a dump's catalog out of one that is in
 * use.
 *
 * pg_restore --clean goes on when DROP EXTENSION fails, as it does for a foreign table that is
 * newer than the dump. Each catalog table without a duplicate key would then get its old rows back,
 * and deletes or drops that were settled long ago would count again. Our own writes fire no
 * trigger.
 */
#include "postgres.h"

#include "commands/trigger.h"
#include "fmgr.h"

#include "pg/catalog/identity.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/tables/restore.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/table/owner/owner.h"

PG_FUNCTION_INFO_V1(bifang_guard_restore);

#define REQUESTS_MAX 8

typedef struct Survey
{
	const BifangLakeTable *row;
	int n_requests;
	bool in_use;
} Survey;

/* The directories of a dump's tables are marked with the id of the catalog that was dumped. */
static void
read_marker(void *arg)
{
	Survey *s = arg;
	const char *dir = bifang_parent_of(bifang_parent_of(s->row->metadata_location));
	BifangMark m;

	s->in_use = bifang_mark_read(bifang_store_of_row(s->row), dir, &m) == BIFANG_MARK_READ &&
				strcmp(m.catalog_id, bifang_catalog_id()) == 0;
}

static bool
survey_table(void *arg, const BifangLakeTable *row)
{
	Survey *s = arg;

	s->row = row;
	if (!bf_is_uri(row->metadata_location) || s->n_requests++ < REQUESTS_MAX)
		(void) bifang_attempt(read_marker, s);
	s->in_use = s->in_use && !bifang_restoring_made(row->id);
	return !s->in_use;
}

Datum
bifang_guard_restore(PG_FUNCTION_ARGS)
{
	/* The catalog that this session has found to be new, by its table bifang.identity. */
	static Oid found_new = InvalidOid;
	Survey s = {0};
	Oid relid;

	if (!CALLED_AS_TRIGGER(fcinfo))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.guard_restore() must be called as trigger")));
	relid = RelationGetRelid(((const TriggerData *) fcinfo->context)->tg_relation);
	/* Their rows find their tables by name (pg/ddl/tables/dumped_readers.h). */
	if (!bifang_dump_loads(relid) || relid == bifang_rows_relid("consumer") ||
		relid == bifang_rows_relid("feed_state"))
		return PointerGetDatum(NULL);
	/* A job that makes lake tables locks these two in its turn, so waiting here would deadlock. */
	if (relid != bifang_rows_relid("catalog") && relid != bifang_rows_relid("catalog_share"))
		bifang_restoring_lock();
	if (relid == bifang_rows_relid("iceberg_tables"))
		bifang_restore_expect_catalog();
	if (found_new == bifang_rows_relid("identity"))
		return PointerGetDatum(NULL);
	bifang_catalog_visit_tables(survey_table, &s);
	if (s.in_use)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("cannot restore the catalog of a dump into a catalog that has lake tables"),
				 errdetail("The lake tables keep their present rows."),
				 errhint("Restore into an empty database. With --clean, first drop the foreign "
						 "tables and servers that the dump lacks. With --data-only, add "
						 "--exclude-schema=bifang.")));
	found_new = bifang_rows_relid("identity");
	return PointerGetDatum(NULL);
}
