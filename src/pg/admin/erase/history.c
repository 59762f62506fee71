/*
 * pg/admin/erase/history.c: leaves a lake table without any state that has its deleted rows.
 */
#include "pg/admin/erase/internal.h"

#include "access/xact.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "base/names.h"
#include "iceberg/commit/commit.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/spec/shared.h"
#include "options/combinations.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/tables/archive.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/consumer_holds.h"
#include "pg/maintain/jobs.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/maintain/publish.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/table/commit/commit.h"

#define FUNCTION "bifang.erase()"

/* ---- refusals ---- */

BIFANG_NORETURN static void
refuse(Oid relid, const char *detail, const char *hint)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("cannot erase rows of \"%s\"", get_rel_name(relid)),
					errdetail_internal("%s", detail), errhint("%s", hint)));
}

static void
check_refs(const BifangTable *t)
{
	const BfIceMetadata *m = t->ice->metadata;

	for (const BfIceRef *ref = m->refs.all; ref < m->refs.all + m->refs.n; ref++)
		if (strcmp(ref->name, BF_ICE_BRANCH_MAIN) != 0 &&
			strcmp(ref->name, BF_ICE_BRANCH_BIFANG) != 0 &&
			strcmp(ref->name, BF_ICE_THINNED_TAG) != 0)
			refuse(t->options.relid,
				   psprintf("The %s \"%s\" keeps an earlier state of the table.",
							ref->is_branch ? "branch" : "tag", bifang_shown(ref->name)),
				   "Remove it with the engine that has made it.");
}

static const BfIcePlan *
plan_of(const BifangTable *t)
{
	return bifang_lake_of(CurrentMemoryContext, t->ice, t->row.metadata_location)->plan;
}

/* Garbage removal never leaves the table's directory. */
static void
check_place(const BifangTable *t, const char *path)
{
	const BfLocation *l = &t->ice->location;

	if (!bf_path_is_below(l->found, path) && !bf_path_is_below(bf_location_root(l), path))
		refuse(t->options.relid,
			   psprintf("Its file \"%s\" lies outside its directory.", bifang_shown(path)),
			   "Call bifang.optimize() with rewrite => 'all', and delete such files yourself.");
}

static void
check_table(const BifangTable *t)
{
	const BfIceMetadata *m = t->ice->metadata;
	const BfIcePlan *plan;

	if (bf_ice_is_local_copy(m))
		refuse(t->options.relid, "Its outside catalog decides which snapshots and files stay.",
			   "Call bifang.flush(), and erase the rows with the engine that maintains the table.");
	bifang_erased_files_check(t);
	if (!bf_ice_property_bool(m, BF_ICE_GC_ENABLED, true))
		refuse(t->options.relid, "Its property \"" BF_ICE_GC_ENABLED "\" is false.",
			   "If no other table shares its files, remove the property.");
	if (!bf_table_is_maintained(t->options.lake_maintenance, m))
		refuse(t->options.relid, "Another engine is taken to maintain it.",
			   "Set option \"lake_maintenance\" to 'true' to maintain it from here.");
	check_refs(t);
	plan = plan_of(t);
	for (const BfIceDataFile *f = plan->files; f < plan->files + plan->n_files; f++)
		if (!f->logical)
			check_place(t, f->path);
}

/* A restore with --clean leaves such a table, and it has the same rows. */
static void
warn_of_namesakes(const BifangLakeTable *row)
{
	bifang_foreach (const BifangDropped, d, bifang_dropped_tables())
		if (strcmp(d->table.catalog, row->catalog) == 0 && strcmp(d->table.ns, row->ns) == 0 &&
			strcmp(d->table.name, row->name) == 0)
		{
			ereport(
				WARNING,
				(errmsg("a dropped table of the name %s.%s keeps its rows", row->ns, row->name),
				 errdetail("It is another table, and stays until bifang.garbage_grace has "
						   "passed."),
				 errhint("To erase rows there too, bring it back with bifang.undrop_table().")));
			return;
		}
}

void
bifang_erase_check(Oid relid)
{
	BifangTable t;

	bifang_table_check_owner(relid);
	LockRelationOid(relid, BIFANG_WORK_LOCK);
	bifang_commit_open(relid, &t);
	check_table(&t);
	warn_of_namesakes(&t.row);
}

void
bifang_erase_open(const BifangErasure *e, BifangTable *t)
{
	CommandCounterIncrement();
	LockRelationOid(e->relid, BIFANG_WORK_LOCK);
	bifang_table_check_owner(e->relid);
	bifang_commit_open(e->relid, t);
	if (e->table_id != 0 && t->row.id != e->table_id)
		refuse(e->relid, "Another lake table has taken its place during the erasure.",
			   "Call " FUNCTION " again.");
}

/* ---- steps ---- */

bool
bifang_erase_close_ledgers(BifangErasure *e)
{
	const char *relid = psprintf("%u", e->relid);
	BifangTable t;

	bifang_erase_open(e, &t);
	if (e->table_id == 0)
		e->last_ledger = bifang_catalog_last_ledger_id();
	e->table_id = t.row.id;
	(void) bifang_spi_internal("SELECT bifang.roll($1::oid, true)", 1, &relid);
	return true;
}

static const char *
write_without_removed(void *arg, BfArena *a, const BifangTable *t)
{
	BifangErasure *e = arg;

	e->clean_sequence = t->ice->metadata->last_sequence_number;
	e->obstacle = plan_of(t)->has_deletes ? "Its files still have deleted rows." : NULL;
	return BIFANG_RESULT(const char *, bf_ice_forget_removed, a, t->ice);
}

/* A file that a direct load has made reaches main with its deletes, and needs a second pass. */
bool
bifang_erase_rewrite(BifangErasure *e)
{
	const BifangOptimizeRequest request = {.rewrite = BF_REWRITE_SMALL, .flush = true};
	BifangOptimizeResult unused = {0};
	BifangTable t;

	bifang_optimize_table(e->relid, &request, &unused);
	(void) bifang_table_begin_work(e->relid, FUNCTION);
	bifang_erase_open(e, &t);
	check_table(&t);
	if (plan_of(&t)->has_deletes)
		bifang_optimize_table(e->relid, &request, &unused);
	(void) bifang_amend(e->relid, &(BifangAmendment){write_without_removed, NULL, e});
	CommandCounterIncrement();
	(void) bifang_consumers_advance(&t, 0);
	return e->obstacle == NULL;
}

bool
bifang_erase_pass_consumers(BifangErasure *e)
{
	BifangTable t;

	bifang_erase_open(e, &t);
	if (t.ice->metadata->last_sequence_number == e->clean_sequence)
		return true;
	bifang_foreach (const BifangConsumer, c, bifang_consumers_advance(&t, 0))
		if (bifang_consumer_position(c)->main_sequence <= e->clean_sequence)
		{
			e->obstacle = MemoryContextStrdup(e->cxt, c->name);
			return false;
		}
	return true;
}

/* Returns a sentence about something that may still have the rows, or NULL. */
static const char *
what_has_stayed(const BifangErasure *e, const BifangTable *t)
{
	const BfIceSnapshots *snapshots = &t->ice->metadata->snapshots;

	for (int32 i = 0; i < snapshots->n; i++)
		if (snapshots->all[i].sequence_number <= e->clean_sequence)
			return psprintf("Snapshot " INT64_FORMAT " does not expire.", snapshots->all[i].id);
	if (bifang_archive_from(e->table_id, 0, NULL) != NULL)
		return "Its archived snapshots do not expire.";
	bifang_foreach (const BifangLedger, l, bifang_catalog_ledgers(e->table_id, GetLatestSnapshot()))
		if (l->id <= e->last_ledger && !l->released)
			return psprintf("Ledger " INT64_FORMAT " is not released.", l->id);
	return NULL;
}

/* Summaries of other engines can have the values of partitions. */
static const char *
write_without_log(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_forget_metadata_files, a, t->ice);
}

bool
bifang_erase_expire(BifangErasure *e)
{
	const char *stayed;
	BifangTable t;

	(void) bifang_table_begin_work(e->relid, FUNCTION);
	bifang_erase_open(e, &t);
	check_refs(&t);
	bifang_expire_all(e->relid);
	bifang_erase_open(e, &t);
	stayed = what_has_stayed(e, &t);
	if (stayed != NULL)
	{
		e->obstacle = MemoryContextStrdup(e->cxt, stayed);
		return false;
	}
	bifang_publish_forget(&t);
	(void) bifang_amend(e->relid, &(BifangAmendment){write_without_log, NULL, NULL});
	bifang_erase_open(e, &t);
	e->files = bifang_erased_files_find(e->cxt, &t);
	return true;
}
