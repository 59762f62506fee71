/*
 * pg/maintain/gc/unnamed.c: files of a table that none of its snapshots needs.
 *
 *   data/, _bifang/       lake/maintain/data_files.h. With the property gc.enabled = false, by
 * which a table says that it shares its files, they stay metadata/, _bifang/
 * lake/maintain/commit_files.h _offload/, offload/   of ledgers that were released
 */
#include "pg/maintain/gc/internal.h"

#include "miscadmin.h"

#include "iceberg/commit/relocate.h"
#include "lake/maintain/data_files.h"
#include "pg/maintain/gc/places.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"

static bool
is_no_link(const char *dir)
{
	return bifang_is_reached_directly(bifang_parent_of(dir), dir);
}

List *
bifang_former_directories(const BfIceTable *t)
{
	const char *copies = psprintf("%s/" BF_COPIES_DIR, t->location.found);
	List *dirs = NIL;

	if (t->location.original != NULL || bf_ice_property(t->metadata, BF_ICE_RELOCATED) == NULL)
		return NIL;
	bifang_foreach (const char, name, bifang_names_in(bifang_listing(t->location.store), copies))
	{
		char *dir = psprintf("%s/%s", copies, name);

		if (bifang_is_reached_directly(t->location.found, dir) &&
			bifang_owner_of(t->location.store, dir, t->metadata->uuid) == BIFANG_OWNER_OURS)
			dirs = lappend(dirs, dir);
	}
	return dirs;
}

BifangFileSearch
bifang_file_search(BifangGarbageRun *run, const BifangLakeTable *row, const BfIceTable *t)
{
	BifangFileSearch files = {
		{.arena = bifang_arena(CurrentMemoryContext, "file search", BIFANG_ARENA_MAX_SCAN),
		 .t = t,
		 .metadata_path = row->metadata_location,
		 .has_origin = bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY) != NULL,
		 .seed = (uint64) MyStartTimestamp,
		 .grace_us = (int64) bifang_garbage_grace_s * USECS_PER_SEC},
		.run = run,
		.row = row,
		.is_ours = bifang_table_may_remove(t, row->metadata_location),
		.complete = true};
	List *dirs = files.is_ours ? list_make1(bifang_table_offload_dir(t)) : NIL;
	const List *former = files.is_ours ? bifang_former_directories(t) : NIL;

	files.core.former_dirs = bifang_names_of_list(former);
	bifang_foreach (const char, dir, former)
		dirs = lappend(dirs, psprintf("%s/" BF_OFFLOAD_DIR, dir));
	BIFANG_CALL(bf_search_begin, &files.core);
	if (files.is_ours && !bf_is_uri(t->location.found)) /* release 0.1 had no stores */
		dirs = lappend(dirs, psprintf("%s/" BF_OLD_OFFLOAD_DIR, t->location.found));
	bifang_foreach (char, dir, dirs)
		if (is_no_link(dir))
			files.offload_dirs = lappend(files.offload_dirs, dir);
	return files;
}

/* Reports the failures that a step of the search has passed over, and raises the step's own. */
static void
check(BifangFileSearch *files, BfStatus status, const BfError *err)
{
	for (const BfSearchFailure *f = files->core.failures; f != NULL; f = f->next)
	{
		bifang_garbage_failed(files->run, f->is_of_directory ? WARNING : DEBUG1, &f->err);
		files->complete = false;
	}
	files->core.failures = NULL;
	BIFANG_CHECK(status, err);
}

List *
bifang_names_to_sweep(BifangFileSearch *files, const char *dir)
{
	BfError err = {0};
	BfNames names;

	check(files, bf_search_names(&files->core, dir, &names, &err), &err);
	return bifang_list_of_names(names);
}

static BfNames
commit_files(BifangFileSearch *files)
{
	const BfIceTable *t = files->core.t;
	const char *dir = bifang_parent_of(files->row->metadata_location);
	const char *private_dir = psprintf("%s/" BF_ICE_PRIVATE_DIR, t->location.found);
	BfNames paths = {0};
	BfError err = {0};

	if (bf_ice_is_local_copy(t->metadata) || !is_no_link(private_dir))
		private_dir = NULL;
	if (files->is_ours && is_no_link(dir))
		check(files, bf_search_commit_files(&files->core, dir, private_dir, &paths, &err), &err);
	return paths;
}

/* No manifest names the files of a direct load yet. If a load file cannot be read, all stay. */
static void
leave_what_is_loaded(BifangFileSearch *files, BfNames *paths)
{
	BfError err = {0};
	List *loaded;

	if (bifang_loaded_paths(files->row->id, files->core.t, files->kept_loads, &loaded, &err) ==
		BF_OK)
	{
		check(files,
			  bf_search_exclude_needed(&files->core, bifang_names_of_list(loaded), paths, &err),
			  &err);
		return;
	}
	check(files, bf_search_failed(&files->core, false, &err), &err);
	paths->n = 0;
}

static List *
data_files(BifangFileSearch *files, BfNames of_commits)
{
	List *result = NIL;
	BfError err = {0};
	BfNames paths;

	check(files, bf_search_data_files(&files->core, of_commits, &paths, &err), &err);
	if (paths.n > 0)
		leave_what_is_loaded(files, &paths);
	for (int32 i = 0; i < paths.n; i++)
		if (bifang_is_reached_directly(files->core.t->location.found, paths.all[i]))
			result = lappend(result, pstrdup(paths.all[i]));
	return result;
}

static List *
offload_files(BifangFileSearch *files, const char *dir)
{
	int64 released = bf_ice_released(files->core.t->metadata);
	List *result = NIL;

	bifang_foreach (const char, name, released > 0 ? bifang_names_to_sweep(files, dir) : NIL)
	{
		int64 id = bf_ledger_of_name(name, ".bfo");

		if (id >= 0 && id < released)
			result = lappend(result, psprintf("%s/%s", dir, name));
	}
	return result;
}

/* Manifests last: should we not get that far, they still tell of their files. */
List *
bifang_unnamed_files(BifangFileSearch *files)
{
	const BfNames of_commits = commit_files(files);
	List *result = NIL;

	bifang_foreach (const char, dir, files->offload_dirs)
		result = list_concat(result, offload_files(files, dir));
	if (files->is_ours && bf_ice_property_bool(files->core.t->metadata, "gc.enabled", true))
		result = list_concat(result, data_files(files, of_commits));
	return list_concat(result, bifang_list_of_names(of_commits));
}
