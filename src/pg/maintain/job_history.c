/*
 * pg/maintain/job_history.c: keeps the history that flushes and the worker's jobs make small.
 *
 * Two calls bracket a job. The job's snapshots are marked, older marked ones are thinned
 * (iceberg/commit/commit_thin.h), and of the job's metadata files only one remains.
 */
#include "pg/maintain/job_history.h"

#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "lib/stringinfo.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/table/checkpoints.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/work/jobs.h"
#include "pg/catalog/point.h"
#include "pg/table/commit/commit.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/witness.h"
#include "pg/table/unpublished.h"

/* The default of bifang.worker_thin_age. No count of snapshots shortens any other age. */
#define DEFAULT_THIN_AGE_MS (3600 * 1000)

static bool
has_short_history(const BifangTable *t)
{
	BifangThinAge age;

	if (!bf_ice_has_short_history(t->ice->metadata))
		return false;
	age = bifang_thin_age(&t->options);
	return !age.is_option && age.seconds >= 0;
}

/* The changes of a mirror's source, and of a feed, which is a child, are older than their rows. */
static BfIceChanged
find_changed(const BifangTable *t)
{
	const bool has_source = bifang_is_mirror(t->options.relid) || has_subclass(t->options.relid);
	TimestampTz first, last;
	bool knows_first;

	if (bf_ice_is_local_copy(t->ice->metadata))
		return (BfIceChanged){0};
	knows_first = bifang_unpublished_times(&t->row, &first, &last);
	return (BfIceChanged){knows_first ? first / 1000 + BIFANG_UNIX_MSECS : 0,
						  has_source ? 0 : last / 1000 + BIFANG_UNIX_MSECS};
}

static BifangJobHistory
begin(const BifangTable *t, bool is_asked)
{
	bifang_pointer_forget_moves();
	return (BifangJobHistory){.relid = t->options.relid,
							  .is_asked = is_asked,
							  .changed = find_changed(t),
							  .uploads =
								  bifang_uploads_begin(!bf_ice_is_local_copy(t->ice->metadata))};
}

BifangJobHistory
bifang_job_history_begin(Oid relid)
{
	BifangTable t;

	bifang_commit_open(relid, &t);
	return begin(&t, false);
}

BifangJobHistory
bifang_job_history_begin_for_load(Oid relid)
{
	BifangJobHistory history = bifang_job_history_begin(relid);

	history.is_for_load = true;
	return history;
}

/* The job itself refuses a table that cannot be changed. */
BifangJobHistory
bifang_job_history_begin_asked(Oid relid)
{
	BifangTable t;

	bifang_options_get(relid, &t.options);
	if (!bifang_options_show_present(&t.options) || bifang_options_outside(&t.options))
		return (BifangJobHistory){InvalidOid};
	bifang_commit_open(relid, &t);
	return has_short_history(&t) ? begin(&t, true) : (BifangJobHistory){InvalidOid};
}

/* The snapshots of one lake table that foreign tables select by their options. */
typedef struct Fixed
{
	const BifangTable *table;
	Oid relid;			   /* the foreign table at hand */
	StringInfoData points; /* BfIceAt */
} Fixed;

static bool
is_fixed(Oid relid)
{
	bifang_foreach_node (DefElem, option, GetForeignTable(relid)->options)
		if (strcmp(option->defname, "as_of_snapshot") == 0 ||
			strcmp(option->defname, "as_of_timestamp") == 0)
			return true;
	return false;
}

/* A table that is found by its location, or through another catalog, may be this one too. To ask
 * would take requests, and to keep a snapshot in vain costs little. */
static void
note_fixed(void *arg)
{
	Fixed *f = arg;
	BifangOptions o;
	BifangLakeTable row;
	BfIceAt at;

	if (!bifang_table_is_ours(f->relid))
		return;
	bifang_options_get(f->relid, &o);
	if (bifang_options_own(&o) &&
		(!bifang_catalog_lookup(&o, GetActiveSnapshot(), &row) || row.id != f->table->row.id))
		return;
	at = bifang_point_wanted(&o);
	appendBinaryStringInfo(&f->points, (const char *) &at, sizeof at);
}

/* A foreign table whose options cannot be read is read by nobody, and keeps nothing. */
static void
find_fixed(const BifangTable *t, BfIceRoutine *job)
{
	Fixed f = {.table = t};

	initStringInfo(&f.points);
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		f.relid = relid;
		if (SearchSysCacheExists1(FOREIGNTABLEREL, ObjectIdGetDatum(f.relid)) && is_fixed(f.relid))
			(void) bifang_attempt(note_fixed, &f);
	}
	job->fixed = (const BfIceAt *) f.points.data;
	job->n_fixed = f.points.len / (int) sizeof *job->fixed;
}

/* The job has moved the pointer, so this transaction holds its row. */
static void
move_pointer(BifangTable *t, const char *path)
{
	if (!bifang_move_pointer(&t->row, path))
		elog(ERROR, "lake table %s.%s changed during a job", t->row.ns, t->row.name);
	t->row.metadata_location = path;
	CommandCounterIncrement();
}

/* A session's cache may keep the table without its JSON tree. */
static void
load_whole(BfArena *arena, BifangTable *t)
{
	BfIceTable *whole;

	if (!t->ice->metadata->lean)
		return;
	whole = BIFANG_RESULT(BfIceTable *, bf_ice_load, arena, t->ice->location.store,
						  t->row.metadata_location, NULL);
	whole->hold = t->ice->hold;
	t->ice = whole;
}

static void
advance_to(BfArena *arena, BifangTable *t, const char *path)
{
	bifang_remove_on_abort(path, 0);
	move_pointer(t, path);
	bifang_commit_open(t->options.relid, t);
	load_whole(arena, t);
}

static void
add_barrier(BfArena *arena, BifangTable *t, const BfIceRoutine *job)
{
	const char *path = BIFANG_RESULT(const char *, bf_ice_add_barrier, arena, t->ice, job);

	if (path == NULL)
		return;
	advance_to(arena, t, path);
	for (int32 n = bf_ice_checkpoints(t->ice->metadata).n; n > 0; n--)
		advance_to(arena, t, BIFANG_RESULT(const char *, bf_ice_repeat_checkpoint, arena, t->ice));
}

/* A table with a maximum age of snapshots expires them at each commit, and so its archived ones. */
static void
archive(const BifangTable *t, const BfIceThinning *thinned)
{
	BfIceExpiry rule;

	if (bf_ice_expiry(t->ice->metadata, &rule))
		(void) bifang_archive_expire(t->row.id, t->ice->metadata, rule.max_snapshot_age_ms);
	bifang_archive_trim(t->row.id, t->ice->metadata);
	for (int32 i = 0; i < thinned->n_archived; i++)
		bifang_archive_insert(t->row.id, &thinned->archived[i]);
}

static void
thin(const BifangJobHistory *routine)
{
	BfIceRoutine job = {.seen_path = bifang_pointer_first_left(),
						.changed = routine->changed,
						.is_asked = routine->is_asked,
						.is_for_load = routine->is_for_load};
	BfArena *arena;
	BfIceThinning thinned;
	BifangTable t;

	if (job.seen_path == NULL)
		return;
	bifang_commit_open(routine->relid, &t);
	if (bf_ice_is_local_copy(t.ice->metadata))
		return;
	job.age_ms = bf_ice_property_bool(t.ice->metadata, BF_ICE_GC_ENABLED, true)
					 ? bifang_thin_age(&t.options).seconds * 1000
					 : -1;
	/* The mark of a flush for a load also holds compaction back. */
	if (job.age_ms < 0 && !job.is_for_load)
		return;
	job.is_short = has_short_history(&t) && job.age_ms == DEFAULT_THIN_AGE_MS;
	job.sweeps_metadata = bf_ice_property(t.ice->metadata, BIFANG_ORIGIN_PROPERTY) != NULL;
	job.heads_sequence = bf_ice_heads_sequence(
		bifang_lake_table(CurrentMemoryContext, t.ice->location.store, job.seen_path)->metadata);
	arena = bifang_arena(CurrentMemoryContext, "thinning", BIFANG_ARENA_MAX_METADATA);
	load_whole(arena, &t);
	if (job.age_ms >= 0)
	{
		add_barrier(arena, &t, &job);
		find_fixed(&t, &job);
	}
	BIFANG_CALL(bf_ice_thin, arena, t.ice, &job, &thinned);
	if (thinned.metadata_path == NULL)
		return;
	bifang_remove_on_abort(thinned.metadata_path, 0);
	archive(&t, &thinned);
	/* The pointer passes through the file that others have seen, so that the row names it as the
	 * previous one. */
	if (thinned.follows_seen)
		move_pointer(&t, job.seen_path);
	move_pointer(&t, thinned.metadata_path);
	for (int32 i = 0; i < thinned.n_unseen; i++)
		bifang_store_remove(t.ice->location.store,
							list_make1(unconstify(char *, thinned.unseen_paths[i])));
}

/* Loading the new metadata now needs no parsing, and spares the next reader in this process that
 * work. */
void
bifang_job_history_end(const BifangJobHistory *routine)
{
	BifangScratch scratch;

	if (!OidIsValid(routine->relid))
		return;
	scratch = bifang_scratch_begin("bifang history");
	thin(routine);
	bifang_uploads_wait(routine->uploads);
	if (routine->uploads != NULL && bifang_pointer_first_left() != NULL)
		bifang_catalog_prolong_job();
	bifang_uploads_end(routine->uploads);
	bifang_scratch_end(scratch);
}
