/*
 * pg/outside/view.c: what a query reads of a table in an outside catalog.
 *
 * The query has the local copy under its snapshot, and then asks the catalog. If that has the local
 * copy's base or an older state, the local copy is read. Otherwise the two are merged into a
 * temporary metadata file, since a query may run on a standby or in a read-only transaction, and
 * parallel workers need a file.
 *
 * A backend remembers the last answer for each table and role. It is used again by the same
 * snapshot, by the execution of the statement that was planned with it, and within
 * catalog_staleness. It is never merged with another state of the local copy, whose base may be
 * newer than the answer.
 */
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/catalog_reads.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/server/cache.h"
#include "pg/table/commit/catalogs.h"
#include "pg/outside/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "storage/ipc.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
#include "utils/relcache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "io/publish.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/scan/follow/follow.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"

/* A function that runs for longer than this asks again for its next statement. */
#define STATEMENT_MS 2000
#define ANSWERS_MAX 200
/* After a change of options or credentials, the catalog has to be asked again. */
#define WATCHED (BIFANG_WATCH_SERVERS | BIFANG_WATCH_MAPPINGS)

/* A catalog's last answer for one table and role, in a memory context of its own. */
typedef struct Answer
{
	int64 table_id;
	Oid serverid;
	Oid userid;
	char *local_path;
	char *version; /* NULL = the catalog does not have the table yet */
	char *etag;
	char *view_path;	 /* NULL = the local copy itself */
	bool is_provisional; /* the view is made again, even if the catalog has no news */
	TimestampTz asked_at;
	TimestampTz statement;	/* when the statement that asked began */
	uint64 options_version; /* of WATCHED, when the answer came */
	bool is_unconfirmed; /* the catalog has not shown the table, as before its creation arrives */
} Answer;

/* In TopMemoryContext. */
static List *answers = NIL;	  /* oldest first */
static List *old_views = NIL; /* directories that go when the transaction ends */
static char *views_dir = NULL;

/* ---- files ---- */

static void
remove_views(int code, Datum arg)
{
	PathNameDeleteTemporaryDir(views_dir);
}

/* The server removes what has such a name when it starts, and leaves it out of backups. */
static char *
new_view_dir(void)
{
	static int64 n_views = 0;

	if (views_dir == NULL)
	{
		views_dir = MemoryContextStrdup(
			TopMemoryContext, psprintf("%s/base/pgsql_tmp/pgsql_tmp%d." INT64_FORMAT ".bifang",
									   DataDir, MyProcPid, (int64) MyStartTimestamp));
		before_shmem_exit(remove_views, 0);
	}
	return psprintf("%s/" INT64_FORMAT, views_dir, ++n_views);
}

static void
retire_view(const char *dir)
{
	MemoryContext old = MemoryContextSwitchTo(TopMemoryContext);

	old_views = lappend(old_views, pstrdup(dir));
	MemoryContextSwitchTo(old);
}

void
bifang_outside_remove_old_views(void)
{
	while (old_views != NIL)
	{
		char *dir = llast(old_views);

		old_views = list_delete_last(old_views);
		PathNameDeleteTemporaryDir(dir);
		pfree(dir);
	}
}

/* ---- answers ---- */

static void
forget(Answer *answer)
{
	answers = list_delete_ptr(answers, answer);
	if (answer->view_path != NULL)
	{
		get_parent_directory(answer->view_path);
		retire_view(answer->view_path);
	}
	MemoryContextDelete(GetMemoryChunkContext(answer));
}

static char *
copy_or_null(const char *text)
{
	return text != NULL ? pstrdup(text) : NULL;
}

static Answer *
remember(const Answer *like)
{
	MemoryContext cxt =
		AllocSetContextCreate(TopMemoryContext, "bifang catalog answer", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	Answer *answer = bifang_copy_bytes(like, sizeof *answer);

	answer->local_path = pstrdup(like->local_path);
	answer->version = copy_or_null(like->version);
	answer->etag = copy_or_null(like->etag);
	answer->view_path = copy_or_null(like->view_path);
	MemoryContextSwitchTo(TopMemoryContext);
	answers = lappend(answers, answer);
	MemoryContextSwitchTo(old);
	if (list_length(answers) > ANSWERS_MAX)
		forget(linitial(answers));
	return answer;
}

/* The last answer, if it can be used with this state of the local copy. */
static Answer *
last_answer(const BifangOptions *o, const BifangLakeTable *row, const char *base_version)
{
	bifang_foreach (Answer, answer, answers)
	{
		Answer like = *answer;

		if (answer->table_id != row->id || answer->serverid != o->serverid ||
			answer->userid != o->userid)
			continue;
		if (strcmp(answer->local_path, row->metadata_location) == 0)
			return answer;
		like.local_path = unconstify(char *, row->metadata_location);
		like.view_path = NULL;
		like.version = copy_or_null(answer->version);
		like.etag = copy_or_null(answer->etag);
		forget(answer);
		return like.version != NULL && base_version != NULL &&
					   strcmp(like.version, base_version) == 0
				   ? remember(&like)
				   : NULL;
	}
	return NULL;
}

/* A change of rows that another engine has changed meanwhile would be a conflict. */
static bool
is_being_written(Oid relid)
{
	Relation rel = OidIsValid(relid) ? RelationIdGetRelation(relid) : NULL;
	bool locked = rel != NULL && CheckRelationLockedByMe(rel, RowExclusiveLock, true);

	if (rel != NULL)
		RelationClose(rel);
	return locked;
}

static bool
is_fresh(const Answer *answer, const BifangOptions *o)
{
	int64 age_ms = (GetCurrentTimestamp() - answer->asked_at) / 1000;

	return answer->options_version == bifang_cache_version(WATCHED) && age_ms >= 0 &&
		   ((age_ms < (int64) o->catalog_staleness * 1000 && !is_being_written(o->relid)) ||
			(answer->statement == GetCurrentStatementStartTimestamp() && age_ms < STATEMENT_MS));
}

/* ---- asking ---- */

/* A parallel operation may take no new snapshot. */
bool
bifang_outside_is_newest(const BifangOptions *o, const BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(IsInParallelMode() ? SnapshotSelf : GetLatestSnapshot());
	BifangLakeTable now;
	bool found = bifang_catalog_find_table(row->catalog, o, snap, &now);

	UnregisterSnapshot(snap);
	return found && strcmp(now.metadata_location, row->metadata_location) == 0;
}

/* Writes the merged metadata. Returns NULL if the local copy is to be read as it is.
 * *is_provisional: it lacks commits that it will have if this server gets the lease. */
static char *
write_view(const BifangSearch *s, BfArena *a, const BfIceTable *t, bool *is_provisional)
{
	char *dir = new_view_dir();
	char *path = psprintf("%s/view.metadata.json", dir);
	BfIceMerge how = {.mode = BF_ICE_MERGE_READ, .manifest_dir = dir};
	BfIceLocalCopy local;
	const char *text;

	retire_view(dir);
	local = bifang_outside_merged(s->row, a, t, &s->loaded.outside, &how);
	*is_provisional = how.later_id != 0;
	/* Only the owner goes on from here. A copy of the database stays at the state that it knows. */
	if (how.later_id != 0 && !RecoveryInProgress() &&
		bifang_outside_is_newest(s->options, s->row) && !bifang_table_is_copied_outside(t))
	{
		how = (BfIceMerge){.mode = BF_ICE_MERGE_READ, .manifest_dir = dir, .takes_back = true};
		local = bifang_outside_merged(s->row, a, t, &s->loaded.outside, &how);
		*is_provisional = false;
	}
	if (how.unchanged)
		return NULL;
	BIFANG_CALL(bf_ice_local_view, a, &local, &text);
	BIFANG_CALL(bf_publish_bytes, a, NULL, path, text, strlen(text));
	pfree(llast(old_views));
	old_views = list_delete_last(old_views);
	return path;
}

/* A table that this database has renamed or dropped since the snapshot is not found either. */
static Answer *
ask(const BifangOptions *o, const BifangLakeTable *row, const BfIceTable *t, Answer *last)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "catalog answer", BIFANG_ARENA_MAX_METADATA);
	BifangSearch s = bifang_search_for(o, row, t->metadata);
	/* The removal of orphan files goes by age, so the oldest undelivered snapshot tells. */
	const bool has_lost = bifang_outside_has_lost(row, a, t, 1);
	const char *base_version = has_lost ? NULL : s.loaded.known;
	Answer now = {row->id,
				  o->serverid,
				  o->userid,
				  unconstify(char *, row->metadata_location),
				  .asked_at = GetCurrentTimestamp(),
				  .statement = GetCurrentStatementStartTimestamp()};
	Answer *kept;

	if (has_lost)
		s.loaded.known = NULL;
	else if (last != NULL && last->version != NULL && !last->is_provisional)
		s.loaded = (BifangLoaded){.known = last->version, .etag = last->etag};
	if (bifang_search(&s, a))
	{
		now.version = unconstify(char *, s.loaded.outside.version);
		now.etag = unconstify(char *, s.loaded.etag);
	}
	else if (s.uuid != NULL && bifang_outside_is_newest(o, row))
		bifang_search_refuse(&s);
	else
		now.is_unconfirmed = true;
	if (s.loaded.outside.metadata != NULL &&
		(base_version == NULL || now.version == NULL || strcmp(now.version, base_version) != 0))
		now.view_path = write_view(&s, a, t, &now.is_provisional);
	else if (now.version != NULL && s.loaded.outside.metadata == NULL && last != NULL &&
			 !last->is_provisional)
	{
		now.view_path = last->view_path;
		last->view_path = NULL;
	}
	now.options_version = bifang_cache_version(WATCHED);
	kept = remember(&now);
	if (last != NULL && list_member_ptr(answers, last))
		forget(last);
	bifang_arena_free(a);
	return kept;
}

/* Is the answer older than what a statement with a pending change has seen? */
static bool
is_behind(const Answer *answer, const BfIceTable *t, int64 seen)
{
	if (seen <= bf_ice_local_sequence(t->metadata))
		return false;
	return answer->view_path == NULL ||
		   seen > bf_ice_local_sequence(
					  bifang_lake_table(CurrentMemoryContext, t->location.store, answer->view_path)
						  ->metadata);
}

static const char *
find_view(const BifangOptions *o, const BifangLakeTable *row, const BfIceTable *t, int64 seen,
		  Snapshot snap)
{
	char *key = psprintf("local copy %u %u %s", o->serverid, o->userid, row->metadata_location);
	Answer *answer;
	const char *path;
	Size n;

	path = bifang_pin_get(snap, key, &n);
	if (path != NULL)
		return pnstrdup(path, n);
	answer = last_answer(o, row, bf_ice_property(t->metadata, BF_ICE_LOCAL_VERSION));
	if (answer == NULL || !is_fresh(answer, o) || is_behind(answer, t, seen))
		answer = ask(o, row, t, answer);
	for (int n_waits = 0; is_behind(answer, t, seen) && bifang_outside_wait(o, &n_waits);)
		answer = ask(o, row, t, answer);
	/* Without the catalog's word for the user's mapping, the local copy is its owner's alone. */
	if (answer->is_unconfirmed && OidIsValid(o->relid))
		bifang_check_lake_owner(row, bifang_relation_owner(o->relid));
	path = pstrdup(answer->view_path != NULL ? answer->view_path : row->metadata_location);
	bifang_pin_put(snap, key, path, strlen(path));
	return path;
}

const char *
bifang_outside_view(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap, bool newest)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of(o), row->metadata_location);
	const List *changes = bifang_changes_pending(row->id, snap, false);
	const char *path, *conflict;

	bifang_catalog_check_kind(o, row, t->metadata);
	path = find_view(o, row, t, bifang_outside_newest_seen(changes), snap);
	if (!newest)
		return path;
	t = bifang_lake_table(CurrentMemoryContext, t->location.store, path);
	if (changes == NIL && !bifang_has_withdrawn(t->metadata))
		return path;
	bifang_outside_check_log(row, t->location.store, path, changes, snap);
	conflict = bifang_follow_pending(t, o->relid, row->id, snap).conflict;
	if (conflict != NULL)
		bifang_outside_conflict(row, conflict);
	return path;
}

void
bifang_outside_init(void)
{
	static const BifangCatalogReads catalogs[] = {
		[BF_CATALOG_LOCAL] = {0},
		[BF_CATALOG_REST] = {bifang_outside_view, bifang_rest_store},
		[BF_CATALOG_HIVE] = {bifang_outside_view},
		[BF_CATALOG_SQL] = {bifang_outside_view}};

	bifang_catalog_reads_set(catalogs);
}
