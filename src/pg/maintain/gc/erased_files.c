/*
 * pg/maintain/gc/erased_files.c: see erased_files.h.
 */
#include "pg/maintain/gc/erased_files.h"

#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit_thin.h"
#include "lake/maintain/times.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/position.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/work/window.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/internal.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/owner.h"

/* The time that another engine gets between writing a manifest and committing it. */
#define ENGINE_COMMIT_US (15 * USECS_PER_SEC)
/* A store's clock may be ahead of ours. */
#define ANY_AGE (PG_INT64_MIN / 2)

typedef struct Removal
{
	BifangGarbageRun run;
	const BifangTable *table;
} Removal;

bool
bifang_horizon_has_reached(FullTransactionId xid)
{
	return FullTransactionIdFollowsOrEquals(bifang_garbage_run().horizon, xid);
}

void
bifang_erased_files_check(const BifangTable *t)
{
	if (!bifang_table_may_remove(t->ice, t->row.metadata_location))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot erase rows of \"%s\"", get_rel_name(t->options.relid)),
				 errdetail("This server may not delete files in \"%s\".",
						   bifang_shown(t->ice->location.found)),
				 errhint("The owner of that directory has to erase them. The view bifang.leases "
						 "shows whether this server owns its warehouses.")));
}

BIFANG_NORETURN static void
refuse_path(const Removal *r, const char *path)
{
	ereport(ERROR, (errcode(ERRCODE_IO_ERROR),
					errmsg("could not erase the files of \"%s\" in \"%s\"",
						   get_rel_name(r->table->options.relid), bifang_shown(path)),
					r->run.failure != NULL ? errdetail_internal("%s", r->run.failure->message) : 0,
					errhint("Remove the cause, and call bifang.erase() again.")));
}

static List *
unnamed_files(Removal *r, BifangFileSearch *files)
{
	List *paths;

	*files = bifang_file_search(&r->run, &r->table->row, r->table->ice);
	files->core.grace_us = ANY_AGE;
	files->core.has_origin = true;
	paths = bifang_unnamed_files(files);
	bifang_erased_files_check(r->table);
	if (!files->complete || !files->is_ours)
		refuse_path(r, r->table->ice->location.found);
	return paths;
}

/* ---- finding ---- */

static int
compare_paths(const void *a, const void *b)
{
	return strcmp(*(char *const *) a, *(char *const *) b);
}

/* Another engine holds no lock here, and writes its manifests shortly before it commits. */
static TimestampTz
doubt_of(BifangFileSearch *files, const char *path)
{
	const char *name = bf_path_name(path);
	TimestampTz written_at;

	if (!bf_is_manifest(path) || name[0] == BF_ICE_PRIVATE_PREFIX[0] ||
		bf_ice_lists_own_files(name))
		return DT_NOBEGIN;
	written_at =
		BIFANG_RESULT(BfPathInfo, bf_search_stat, &files->core, path).mtime_us - BF_SERVER_EPOCH_US;
	return Min(written_at, GetCurrentTimestamp()) + ENGINE_COMMIT_US;
}

BifangErasedFiles
bifang_erased_files_find(MemoryContext cxt, const BifangTable *t)
{
	Removal r = {bifang_garbage_run(), t};
	BifangFileSearch files;
	const List *paths = unnamed_files(&r, &files);
	BifangErasedFiles found = {.in_doubt_until = DT_NOBEGIN};
	MemoryContext caller;

	found.paths = MemoryContextAllocHuge(cxt, sizeof(char *) * (Size) list_length(paths));
	bifang_foreach (const char, path, paths)
	{
		const TimestampTz until = doubt_of(&files, path);

		CHECK_FOR_INTERRUPTS();
		found.paths[found.n++] = MemoryContextStrdup(cxt, path);
		found.in_doubt_until = Max(found.in_doubt_until, until);
	}
	qsort(found.paths, (Size) found.n, sizeof(char *), compare_paths);
	caller = MemoryContextSwitchTo(cxt);
	found.writers = bifang_table_file_writers(t->row.id);
	MemoryContextSwitchTo(caller);
	return found;
}

bool
bifang_erased_files_in_doubt(const BifangErasedFiles *found, int64 table_id)
{
	const BifangWriters running = bifang_table_file_writers(table_id);

	for (int i = 0; i < found->writers.n; i++)
		for (int k = 0; k < running.n; k++)
			if (found->writers.ids[i] == running.ids[k])
				return true;
	return GetCurrentTimestamp() < found->in_doubt_until;
}

/* ---- removing ---- */

static bool
was_found(const void *arg, const char *path)
{
	const BifangErasedFiles *found = arg;

	return bsearch(&path, found->paths, (Size) found->n, sizeof(char *), compare_paths) != NULL;
}

static void
remove_path(void *arg, const BifangGarbage *g)
{
	Removal *r = arg;
	BfStore *store = !bf_is_uri(g->path) ? NULL
					 : g->is_dir		 ? bifang_store_of_place(g->path)
										 : r->table->ice->location.store;

	CHECK_FOR_INTERRUPTS();
	if (!bifang_remove_garbage_path(&r->run, store, g))
		refuse_path(r, g->path);
}

/* Objects are removed together, which takes few requests. */
static const char *
remove_files(Removal *r, const BifangErasedFiles *found, const List *unnamed)
{
	const char *last = NULL;
	List *objects = NIL;

	bifang_progress_phase(BIFANG_PHASE_REMOVE);
	bifang_progress_total(found->n, 0);
	bifang_foreach (char, path, unnamed)
	{
		if (!was_found(found, path))
			continue;
		last = path;
		if (bf_is_uri(path))
			objects = lappend(objects, path);
		else
			remove_path(r, &(BifangGarbage){.path = path});
		bifang_progress_add(1, 0);
	}
	bifang_store_remove(r->table->ice->location.store, objects);
	bifang_foreach (const BifangGarbage, g,
					bifang_catalog_some_garbage(r->table->row.id, was_found, found))
		(void) bifang_catalog_delete_garbage(g);
	return last;
}

/* A table that has moved to another warehouse has a new uuid. */
static bool
is_of_table(const BifangTable *t, const char *dir)
{
	BfStore *store = bf_is_uri(dir) ? bifang_store_of_place(dir) : NULL;
	const char *former = bf_ice_property(t->ice->metadata, BIFANG_FORMER_UUIDS_PROPERTY);
	BifangMark mark;

	CHECK_FOR_INTERRUPTS();
	if ((bf_is_uri(dir) && store == NULL) ||
		bifang_mark_read(store, bf_is_table_part(dir) ? bifang_parent_of(dir) : dir, &mark) !=
			BIFANG_MARK_READ)
		return false;
	if (strcmp(mark.uuid, t->uuid) == 0 ||
		(former != NULL && mark.uuid[0] != '\0' && strstr(former, mark.uuid) != NULL))
		return true;
	if (strcmp(mark.ns, t->row.ns) == 0 && strcmp(mark.name, t->row.name) == 0 &&
		strcmp(bf_path_name(dir), "data") == 0)
		ereport(WARNING,
				(errmsg("files of another table of the name %s.%s stay until bifang.garbage_grace "
						"has passed",
						t->row.ns, t->row.name),
				 errdetail("They are this table's former files if release 0.6 has moved it.")));
	return false;
}

/* A marker goes with the last part of its directory, so all are read first. */
static void
remove_directories(Removal *r)
{
	List *queued = NIL;

	bifang_foreach (BifangGarbage, g, bifang_catalog_garbage(0))
		if (g->is_dir && bifang_garbage_is_invisible(&r->run, g) && is_of_table(r->table, g->path))
			queued = lappend(queued, g);
	bifang_foreach (const BifangGarbage, g, queued)
	{
		remove_path(r, g);
		(void) bifang_catalog_delete_garbage(g);
	}
	bifang_foreach (const char, dir, bifang_live_directories(bifang_catalog_all_ledgers(NULL)))
		bifang_orphan_ledgers(dir, r->table->uuid, remove_path, r);
}

const char *
bifang_erased_files_remove(const BifangErasedFiles *found, const BifangTable *t)
{
	Removal r = {bifang_garbage_run(), t};
	BifangFileSearch files;
	const List *unnamed = unnamed_files(&r, &files);

	bifang_recovery_window_advance(GetCurrentTimestamp());
	bifang_position_make_durable();
	remove_directories(&r);
	return remove_files(&r, found, unnamed);
}
