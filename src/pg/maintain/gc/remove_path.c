/*
 * pg/maintain/gc/remove_path.c: the removal of one path that was found to be garbage.
 *
 * What a row of any table names stays, by whatever path it is reached, and so does what lies in
 * directories that are not marked as this database's own (pg/table/owner/owner.h).
 */
#include "pg/maintain/gc/internal.h"

#include "lake/maintain/directories.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/table/owner/owner.h"

void
bifang_notice_path_stays(const char *path, const char *fmt, ...)
{
	char why[200];
	va_list args;

	va_start(args, fmt);
	vsnprintf(why, sizeof why, fmt, args);
	va_end(args);
	ereport(NOTICE, (errmsg("\"%s\" is not removed", bifang_shown(path)), errdetail("%s", why)));
}

/* Does the directory's ownership marker say that it is ours? In the data directory, one without a
 * marker is ours too. */
static bool
is_our_directory(BfStore *store, const char *dir)
{
	BifangOwner owner = bifang_owner_of(store, dir, NULL);

	return owner == BIFANG_OWNER_OURS ||
		   (owner == BIFANG_OWNER_NONE && bifang_in_data_directory(dir));
}

/* Removes an object, or a subdirectory of a table in a store. Raises the store's errors. */
static bool
remove_remote(BfStore *store, const BifangGarbage *g, HTAB *named)
{
	const char *dir = bifang_parent_of(g->path);
	BifangRemoved removed = {0};
	BifangFileId id;

	(void) bifang_file_id(g->is_dir ? dir : g->path, &id);
	if (bifang_is_named(named, id))
	{
		bifang_notice_path_stays(g->path,
								 "The catalog still references it or its table or ledger.");
		return false;
	}
	if (!g->is_dir)
		bifang_store_remove(store, list_make1(g->path));
	else if (is_our_directory(store, dir))
		bifang_remove_table_part(store, g->path, named, &removed);
	else if (bifang_names_in(bifang_listing(store), g->path) != NIL)
	{
		bifang_notice_path_stays(g->path, "It is not marked as a directory of this database.");
		return false;
	}
	if (removed.kept > 0)
		bifang_notice_path_stays(removed.first,
								 INT64_FORMAT " such entries are none that this database makes.",
								 removed.kept);
	return true;
}

/* Removes a table's local directory that has only its marker. The last directory of a copy takes
 * its parent along, which would otherwise keep the table's own. */
static void
remove_if_empty(const char *dir)
{
	bf_directory_remove_with_marker(bifang_host(), dir);
	if (bf_location_original_length(dir) > 0)
		bf_directory_remove_parents(bifang_host(), pstrdup(dir), 1);
}

static bool
remove_path(BifangGarbageRun *run, const BifangGarbage *g)
{
	HTAB *named = bifang_garbage_referenced(run);
	bool part = g->is_dir && bf_is_table_part(g->path);
	char *parent = bifang_parent_of(g->path);
	const char *marked = part ? parent : g->path;
	BifangRemoveKind kind = !g->is_dir ? BIFANG_REMOVE_FILE
							: part	   ? BIFANG_REMOVE_TABLE
									   : BIFANG_REMOVE_LEDGER;
	BifangRemoved removed;
	BifangFileId id;
	BfError err = {0};

	Assert(g->path[0] == '/');
	if (!bifang_file_id(g->path, &id))
	{
		if (errno != ENOENT && errno != ENOTDIR)
		{
			(void) bf_error_errno(&err, errno, g->path, "stat");
			bifang_garbage_failed(run, WARNING, &err);
			return false;
		}
		if (part)
			remove_if_empty(parent);
		return true;
	}
	if (bifang_is_named(named, id) ||
		(part && bifang_file_id(parent, &id) && bifang_is_named(named, id)))
	{
		bifang_notice_path_stays(g->path,
								 "The catalog still references it or its table or ledger.");
		return false;
	}
	if (g->is_dir && !is_our_directory(NULL, marked))
	{
		bifang_notice_path_stays(g->path, "It is not marked as a directory of this database.");
		return false;
	}
	if (bifang_remove(g->path, kind, bifang_is_named, named, &removed, &err) != BF_OK)
	{
		bifang_garbage_failed(run, WARNING, &err);
		return false;
	}
	if (removed.kept > 0)
		bifang_notice_path_stays(removed.first,
								 INT64_FORMAT " such entries are none that this database makes.",
								 removed.kept);
	else if (part)
		remove_if_empty(parent);
	return true;
}

bool
bifang_remove_garbage_path(BifangGarbageRun *run, BfStore *store, const BifangGarbage *g)
{
	return bf_is_uri(g->path) ? remove_remote(store, g, bifang_garbage_referenced(run))
							  : remove_path(run, g);
}
