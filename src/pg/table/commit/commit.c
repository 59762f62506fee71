/*
 * pg/table/commit/commit.c: see commit.h.
 */
#include "pg/table/commit/commit.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/server/files.h"

#define TRIES 10

void
bifang_commit_open(Oid relid, BifangTable *t)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());

	bifang_table_open(relid, snap, CurrentMemoryContext, t);
	UnregisterSnapshot(snap);
}

void
bifang_commit_propose(BifangUpdate *update, const BifangTable *t, const char *metadata_path)
{
	if (metadata_path == NULL)
		return;
	bifang_remove_on_abort(metadata_path, 0);
	*update = (BifangUpdate){.catalog = &bifang_local_catalog,
							 .options = &t->options,
							 .needs_delivery = bf_ice_is_local_copy(t->ice->metadata),
							 .store = t->ice->location.store,
							 .base = t->row,
							 .metadata_path = metadata_path};
	update->base.uuid = t->uuid;
}

/* *proposed: there was something to commit. */
static BfCatalogOutcome
attempt(const BifangCommitter *c, bool *proposed)
{
	BifangUpdate update = {0};
	BfCatalogAnswer answer;

	c->prepare(c->arg, &update);
	*proposed = update.catalog != NULL;
	if (!*proposed)
		return BF_CATALOG_COMMITTED;
	answer = update.catalog->commit(&update);
	if (answer.outcome == BF_CATALOG_COMMITTED && c->done != NULL)
		c->done(c->arg, &update);
	if (answer.outcome != BF_CATALOG_COMMITTED && c->failed != NULL)
		c->failed(c->arg, answer);
	CommandCounterIncrement();
	return answer.outcome;
}

bool
bifang_commit_run(const BifangCommitter *c)
{
	MemoryContext caller = CurrentMemoryContext;

	for (int i = 0; i < TRIES; i++)
	{
		MemoryContext cxt = AllocSetContextCreate(caller, "bifang commit", ALLOCSET_DEFAULT_SIZES);
		BfCatalogOutcome outcome;
		bool proposed;

		CHECK_FOR_INTERRUPTS();
		MemoryContextSwitchTo(c->keeps_memory ? caller : cxt);
		outcome = attempt(c, &proposed);
		MemoryContextSwitchTo(caller);
		MemoryContextDelete(cxt);
		if (outcome == BF_CATALOG_COMMITTED)
			return proposed;
	}
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("another engine changed the table in each of %d tries%s", TRIES,
						   c->purpose != NULL ? c->purpose : "")));
}
