/*
 * pg/outside/deliver.c: committed intents reach their catalog.
 *
 * Delivery stores nothing before a request, and can be repeated from any point: a commit is looked
 * for in the catalog's state (iceberg/outside/outside.h), and a rename or drop is done when the old
 * name does not lead to our table any more. So it does not matter whether its own transaction
 * commits.
 */
#include "iceberg/spec/identifier.h"
#include "pg/outside/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/dml/change/row_digests.h"
#include "pg/table/commit/commit.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* How often a request is sent whose outcome stays unknown while the table does not change. */
#define SENDS_MAX 3

/* ---- commits ---- */

/* The delivery of one request. */
typedef struct Step
{
	BifangTable t;
	BfArena *arena;
	BfIceLocalCopy local;
	const char *version; /* of the local copy's base; NULL = the catalog has not created it */
	bool merged;		 /* the local copy in memory is newer than the stored one */
	BfCatalogName name;	 /* ns NULL: the table has to be looked for */
	const char *request;
	const char *taken; /* the request of the step before */
	BfIceOutside result;
	BfCatalogAnswer failure; /* of the last attempt; without a reason if there was none */
	int n_unknown;
	bool late;		   /* the last load was older than the base */
	bool one_snapshot; /* the catalog may have refused a request for having two */
} Step;

BIFANG_NORETURN static void
refuse_answer(const BifangLakeTable *row, const char *what, BfCatalogAnswer answer)
{
	if (answer.outcome == BF_CATALOG_UNKNOWN)
		ereport(ERROR, (errcode(ERRCODE_TRANSACTION_RESOLUTION_UNKNOWN),
						errmsg("the catalog has not confirmed the %s of lake table %s.%s: %s", what,
							   row->ns, row->name, bifang_shown(answer.reason))));
	ereport(ERROR, (errcode(ERRCODE_FDW_ERROR),
					errmsg(BIFANG_REFUSAL " the %s of lake table %s.%s: %s", what, row->ns,
						   row->name, bifang_shown(answer.reason)),
					answer.hint != NULL ? errhint("%s", answer.hint) : 0));
}

/* Requests are made from the base, so a late answer costs nothing unless one of them fails. */
static void
merge(Step *s, const BfIceOutside *outside)
{
	BfIceMerge how = {.mode = BF_ICE_MERGE_SYNC, .is_result = outside == &s->result};

	bifang_outside_merge(&s->t.row, s->arena, &s->local, outside, &how);
	s->late = how.unchanged;
	if (s->late)
		return;
	s->one_snapshot = false;
	s->version = outside->version;
	s->merged = true;
	s->failure.reason = NULL;
}

/* Loads the table. Returns false if the catalog does not have it yet. */
static bool
load(Step *s)
{
	BifangSearch search = bifang_search_for(&s->t.options, &s->t.row, s->local.table.metadata);
	bool is_lost, found;

	BIFANG_CALL(bf_ice_local_has_lost_files, s->arena, &s->local, PG_INT32_MAX, &is_lost);
	if (is_lost)
		search.loaded.known = NULL;
	found = bifang_search(&search, s->arena);
	if (found && search.loaded.outside.metadata != NULL &&
		bf_ice_last_abandoned(&s->local, search.loaded.outside.metadata) != 0)
	{
		bifang_outside_remove_abandoned(&s->t, false);
		search.loaded = (BifangLoaded){0};
		found = bifang_search(&search, s->arena);
	}
	s->name = search.name;
	s->late = false;
	/* A table that does not exist yet is created under its newest name. */
	if (!found && search.uuid == NULL)
	{
		s->name = bifang_outside_name(s->t.row.ns, s->t.row.name);
		search.taken = bifang_outside_find(&s->t.options, s->arena, &search.loaded.outside);
	}
	if (!found && (search.uuid != NULL || search.taken))
		bifang_search_refuse(&search);
	if (found && search.loaded.outside.metadata != NULL)
		merge(s, &search.loaded.outside);
	return found;
}

static bool
is_refused(const Step *s)
{
	return s->failure.reason != NULL && s->failure.outcome == BF_CATALOG_CONFLICT;
}

/* A failure after which the table stays unchanged was no conflict, whatever its status said. */
static void
look_at_catalog(Step *s)
{
	bool found = load(s);
	int n_waits = 0;

	if (is_refused(s) && !s->one_snapshot && bf_ice_identifier(s->local.table.metadata).n > 0)
	{
		s->one_snapshot = true;
		return;
	}
	while (is_refused(s) && bifang_outside_wait(&s->t.options, &n_waits))
		found = load(s);
	if (is_refused(s) && s->late)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("the catalog has gone back to an older state of lake table %s.%s", s->t.row.ns,
					s->t.row.name),
			 errdetail("It refuses the commit: %s", bifang_shown(s->failure.reason)),
			 errhint(
				 "A replica that lags catches up by itself. If the catalog was restored "
				 "from a backup, accept that with bifang.sync(table, discard => 'conflicts').")));
	if (is_refused(s) && !found && s->failure.hint == NULL)
		s->failure.hint = "If the catalog wants another location, set the foreign table's option "
						  "\"table_location\". bifang.rename_table() gives the table another name, "
						  "and bifang.drop_table() gives it up.";
	if (is_refused(s) || (s->failure.reason != NULL && s->n_unknown >= SENDS_MAX))
		refuse_answer(&s->t.row, found ? "commit" : "creation", s->failure);
}

static void
prepare_step(void *arg, BifangUpdate *update)
{
	Step *s = arg;

	if (s->name.ns == NULL)
		look_at_catalog(s);
	s->request = NULL;
	s->local.one_snapshot = s->one_snapshot;
	if (s->version != NULL)
		BIFANG_CALL(bf_ice_local_request, s->arena, &s->local, &s->request);
	if (s->version != NULL && s->request == NULL)
		return;
	if (s->taken != NULL && strcmp(s->taken, s->request != NULL ? s->request : "") == 0)
		refuse_answer(&s->t.row, "commit",
					  (BfCatalogAnswer){.outcome = BF_CATALOG_CONFLICT,
										.reason = "it has taken the request without applying it"});
	*update = (BifangUpdate){.catalog = bifang_catalog_kind(&s->t.options),
							 .options = &s->t.options,
							 .name = s->name,
							 .local = &s->local,
							 .request = s->request,
							 .result = &s->result};
}

static void
step_failed(void *arg, BfCatalogAnswer answer)
{
	Step *s = arg;

	s->failure = answer;
	s->n_unknown += answer.outcome == BF_CATALOG_UNKNOWN;
	s->name.ns = NULL;
}

static void
step_done(void *arg, const BifangUpdate *update)
{
	Step *s = arg;

	if (s->result.metadata != NULL)
		merge(s, &s->result);
	else
		s->name.ns = NULL;
}

/* Returns false if nothing is left to deliver. *name and *taken go from one step to the next. */
static bool
take_step(const BifangOptions *o, BfCatalogName *name, const char **taken)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang delivery");
	Step s = {.t.options = *o,
			  .arena = bifang_arena(scratch.cxt, "delivery", BIFANG_ARENA_MAX_METADATA),
			  .name = *name,
			  .taken = *taken};
	bool sent;

	bifang_table_open_locked(&s.t, BIFANG_TABLE_MAINTAIN, scratch.cxt);
	bifang_table_claim(s.t.ice, &s.t.row);
	BIFANG_CALL(bf_ice_local_open, s.arena, s.t.ice, &s.local);
	s.version = bf_ice_property(s.t.ice->metadata, BF_ICE_LOCAL_VERSION);
	sent = bifang_commit_run(&(BifangCommitter){.prepare = prepare_step,
												.done = step_done,
												.failed = step_failed,
												.arg = &s,
												.purpose = " to deliver a commit",
												.keeps_memory = true});
	if (s.merged)
		bifang_outside_store(&s.t, s.arena, &s.local);
	MemoryContextSwitchTo(scratch.caller);
	*taken = pstrdup(s.request != NULL ? s.request : "");
	*name = s.name.ns != NULL ? (BfCatalogName){pstrdup(s.name.ns), pstrdup(s.name.table)}
							  : (BfCatalogName){0};
	bifang_scratch_end(scratch);
	return sent;
}

static void
complete_marks(void *arg)
{
	const BifangLakeTable *row = arg;

	bifang_complete_row_digests(
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location),
		row->id);
}

/* The commits of a table that was dropped since are void. */
static void
deliver_commits(BifangOptions *o, const BifangIntent *intent)
{
	BifangLakeTable row;
	BfCatalogName name = {0};
	const char *taken = NULL;

	if (!bifang_catalog_table_by_id(intent->table.id, NULL, &row))
		return;
	o->ns = row.ns;
	o->table = row.name;
	(void) bifang_attempt(complete_marks, &row);
	while (take_step(o, &name, &taken))
		CHECK_FOR_INTERRUPTS();
}

/* ---- renames and drops ---- */

/* Waits until the table has left its old name, or the next CREATE of that name could bind to it. */
static void
await_leaving(void *arg)
{
	const BifangSearch *s = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "delivery", BIFANG_ARENA_MAX_METADATA);
	BifangLoaded loaded = {0};
	int n_waits = 0;

	while (bifang_catalog_kind(s->options)->load(s->options, a, s->name, &loaded) &&
		   bf_ice_outside_is_same_table(&loaded.outside, s->row->uuid, s->uuid) &&
		   bifang_outside_wait(s->options, &n_waits))
		loaded = (BifangLoaded){0};
}

static const char *const ways_on[] = {
	[BIFANG_INTENT_RENAME] = "Give the table its old name again.",
	[BIFANG_INTENT_DROP] = "If the catalog drops tables only together with their files, call "
						   "bifang.drop_table() with purge => true.",
	[BIFANG_INTENT_PURGE] = "If the catalog does not delete files, call bifang.drop_table() again "
							"without purge."};

static void
deliver_name(const BifangOptions *o, const BifangIntent *intent)
{
	const BifangCatalogKind *catalog = bifang_catalog_kind(o);
	BfArena *a = bifang_arena(CurrentMemoryContext, "delivery", BIFANG_ARENA_MAX_METADATA);
	bool renames = intent->kind == BIFANG_INTENT_RENAME;
	BfCatalogName to =
		renames ? bifang_outside_name(intent->to.ns, intent->to.name) : (BfCatalogName){0};
	BfCatalogAnswer answer = {.outcome = BF_CATALOG_UNKNOWN};

	for (int n_sent = 0;; n_sent++)
	{
		BifangSearch s = {.options = o,
						  .row = &intent->table,
						  .uuid = intent->outside_uuid,
						  .expects_none = n_sent > 0};

		if (!bifang_search(&s, a) || (renames && bf_catalog_same_name(s.name, to)))
			return;
		answer.hint = ways_on[intent->kind];
		if (answer.outcome == BF_CATALOG_CONFLICT || n_sent == SENDS_MAX)
			refuse_answer(&intent->table, renames ? "rename" : "drop", answer);
		answer = renames ? catalog->rename(o, a, s.name, to)
						 : catalog->drop(o, a, s.name, intent->kind == BIFANG_INTENT_PURGE);
		if (answer.outcome != BF_CATALOG_COMMITTED)
			continue;
		/* A catalog may answer 403 for a table that it does not have. */
		if (catalog->may_lag)
			(void) bifang_attempt(await_leaving, &s);
		return;
	}
}

/* ---- intents ---- */

/* The local copy has all commits, a rename replaces the earlier ones, and a drop everything. */
static bool
settles(const BifangIntent *done, const BifangIntent *other)
{
	if (done->kind == BIFANG_INTENT_COMMIT)
		return other->kind == BIFANG_INTENT_COMMIT;
	return done->kind != BIFANG_INTENT_RENAME ||
		   (other->kind == BIFANG_INTENT_RENAME && other->id <= done->id);
}

void
bifang_outside_deliver(const BifangIntent *intent)
{
	List *intents;
	bool pending = false;
	BifangOptions o;

	Assert(bifang_intents_made() == NIL);
	bifang_catalog_check_adopted();
	(void) bifang_lock_table(intent->table.id, BIFANG_TABLE_MAINTAIN);
	intents = bifang_intents(intent->table.id);
	bifang_foreach (const BifangIntent, other, intents)
		pending |= other->id == intent->id;
	if (!pending)
		return;
	o = bifang_outside_options(&intent->table);
	if (SearchSysCacheExists1(AUTHOID, ObjectIdGetDatum(intent->role)))
		o.userid = intent->role;
	bifang_options_check_write(&o);
	if (intent->kind == BIFANG_INTENT_COMMIT)
		deliver_commits(&o, intent);
	else
		deliver_name(&o, intent);
	bifang_foreach (const BifangIntent, other, intents)
		if (settles(intent, other))
			bifang_intent_delete(other);
}
