/*
 * pg/outside/abandoned.c: the catalog has snapshots whose commits a failover or restore has lost.
 *
 * A promoted standby takes them back by itself (iceberg/outside/take_back.c), since the cluster has
 * given up their transactions. After a restore the catalog may have the only copy of later rows,
 * and the user chooses with bifang.sync().
 *
 * The request does not belong to the caller's transaction, which may still roll back: it removes
 * only what no committed state of this database has.
 */
#include "pg/outside/internal.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/table/commit/commit.h"
#include "pg/table/owner/lease.h"

#define SENDS_MAX 5

typedef struct TakingBack
{
	const BifangTable *t;
	bool has_consent;
	BfIceLocalCopy local;
	BfIceOutside result;
	int n_sent;
	int n_waits;
} TakingBack;

/* A dump that is restored on a promoted standby has taken no lease from another server. */
static bool
has_failed_over(const BifangTable *t)
{
	return bifang_has_streamed(0) && bifang_lease_is_recent(t->ice->location.found);
}

static void
check_consent(const TakingBack *x, BfArena *a, const BfIceMetadata *outside)
{
	const BifangLakeTable *row = &x->t->row;

	if (x->has_consent || has_failed_over(x->t) ||
		BIFANG_RESULT(bool, bf_ice_abandoned_are_in_log, a, &x->local, outside,
					  bifang_outside_own_log(row->id)))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("lake table %s.%s conflicts with its catalog: snapshot " INT64_FORMAT
					" was committed by a copy of this database, or before it was restored",
					row->ns, row->name, (int64) bf_ice_last_abandoned(&x->local, outside)),
			 errdetail("The catalog has rows that this database lacks."),
			 errhint("Keep those rows with bifang.sync(table, discard => 'conflicts'), or take the "
					 "catalog back to this database's state with discard => 'later'.")));
}

/* To a former primary, its successor's snapshots look abandoned. So the lease is asked after the
 * load. */
static void
prepare(void *arg, BifangUpdate *update)
{
	TakingBack *x = arg;
	const BifangTable *t = x->t;
	BfArena *a =
		bifang_arena(CurrentMemoryContext, "abandoned snapshots", BIFANG_ARENA_MAX_METADATA);
	BifangSearch s = bifang_search_for(&t->options, &t->row, t->ice->metadata);
	BfIceMerge how = {.mode = BF_ICE_MERGE_READ, .takes_back = true};

	BIFANG_CALL(bf_ice_local_open, a, t->ice, &x->local);
	if (!bifang_search(&s, a) || s.loaded.outside.metadata == NULL ||
		bf_ice_outside_is_stale(&s.loaded.outside, &x->local.base) ||
		bf_ice_last_abandoned(&x->local, s.loaded.outside.metadata) == 0)
		return;
	(void) bifang_table_claim(t->ice, &t->row);
	if (!bifang_outside_is_newest(&t->options, &t->row))
		bifang_rows_refuse();
	check_consent(x, a, s.loaded.outside.metadata);
	bifang_outside_merge(&t->row, a, &x->local, &s.loaded.outside, &how);
	if (how.take_back != NULL)
		*update = (BifangUpdate){.catalog = bifang_catalog_kind(&t->options),
								 .options = &t->options,
								 .name = s.name,
								 .local = &x->local,
								 .request = how.take_back,
								 .result = &x->result};
}

static void
failed(void *arg, BfCatalogAnswer answer)
{
	TakingBack *x = arg;

	if (++x->n_sent == SENDS_MAX)
		bifang_outside_conflict(&x->t->row,
								psprintf("snapshots of lost commits could not be taken back: %s",
										 bifang_shown(answer.reason)));
	(void) bifang_outside_wait(&x->t->options, &x->n_waits);
}

static void
done(void *arg, const BifangUpdate *update)
{
	const TakingBack *x = arg;

	ereport(WARNING,
			(errmsg("lake table %s.%s is rolled back in its catalog", x->t->row.ns, x->t->row.name),
			 errdetail("The catalog had commits that this database lost in a failover or restore. "
					   "Snapshot " INT64_FORMAT " shows them until it expires.",
					   (int64) x->local.base.metadata->snapshots.current_id)));
}

void
bifang_outside_remove_abandoned(const BifangTable *t, bool has_consent)
{
	TakingBack x = {t, has_consent};

	Assert(bifang_table_is_locked(t->row.id, BIFANG_TABLE_MAINTAIN));
	(void) bifang_commit_run(
		&(BifangCommitter){.prepare = prepare, .done = done, .failed = failed, .arg = &x});
}
