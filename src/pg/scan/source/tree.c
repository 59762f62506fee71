/*
 * pg/scan/source/tree.c: see tree.h.
 */
#include "pg/scan/source/tree.h"

#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* In a store, only what has been listed counts. */
static bool
exists(void *listing, const char *path)
{
	return bifang_listing_knows_directory(listing, path) ||
		   (bf_is_uri(path) && bifang_listing_file(listing, path).size >= 0);
}

/* A role need not be allowed to list a directory above its location. */
static List *
names_above(BifangListing *listing, const char *dir)
{
	BfError err = {0};
	List *names;

	if (bifang_listing_read(listing, dir, false, &names, &err) == BF_OK)
		return names;
	if (bf_is_uri(dir) && err.code != BF_ERR_AUTH)
		bifang_report(&err);
	return NIL;
}

/* Returns the directory above the name in which `at` stands, or NULL for a root or a pattern. */
static char *
directory_before(const char *location, const char *at)
{
	char *dir;

	while (at != NULL && at > location && *at != '/')
		at--;
	dir = at != NULL ? pnstrdup(location, at - location) : NULL;
	if (dir == NULL || strpbrk(dir, "*?[") != NULL)
		return NULL;
	return strchr(bf_is_uri(dir) ? strstr(dir, "://") + strlen("://") : dir, '/') != NULL ? dir
																						  : NULL;
}

/* A location such as t/y=1 or t/data lies below the directory that has a table's markers. Lists
 * that directory in a store, and returns the paths with the metadata of an Iceberg table there. */
static List *
with_markers_above(BifangListing *listing, const char *location, List *paths)
{
	const char *slashed = psprintf("%s/", location);
	const char *above_keys = directory_before(slashed, strchr(slashed, '='));

	if (above_keys != NULL && bf_is_uri(location))
		(void) names_above(listing, above_keys);
	if (list_length(paths) == 1 && strcmp(linitial(paths), location) == 0)
		return paths;
	for (const char *at = slashed; (at = strstr(at, "/data/")) != NULL; at++)
	{
		const char *table = directory_before(slashed, at);

		bifang_foreach (const char, name,
						table != NULL ? names_above(listing, psprintf("%s/metadata", table)) : NIL)
			if (bf_is_metadata_name(name))
				return lcons(psprintf("%s/metadata/%s", table, name), list_copy(paths));
	}
	return paths;
}

static void
report_table(const BifangOptions *o, const BfTableMarkers *table, int elevel)
{
	ereport(
		elevel,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("cannot read %s table \"%s\" as plain %s files", table->format,
				bifang_shown(table->dir), o->format->file_format->name),
		 table->log != NULL
			 ? errdetail("It has \"%s\", so only some of its files count. The others hold "
						 "deleted, outdated or repeated rows.",
						 table->log)
			 : 0,
		 errhint("%sWith option \"raw_files\", a foreign table reads all of its data files anyway.",
				 table->log == NULL ? "Use format 'iceberg'. " : "")));
}

bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel)
{
	const BfMarkerProbe probe = {exists, bifang_link_target, listing};
	BfTableMarkers found;
	BfArena *a;

	if (o->raw_files)
		return true;
	paths = with_markers_above(listing, o->location, paths);
	a = bifang_arena(CurrentMemoryContext, "table markers", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_find_table_markers, a, &probe, bifang_names_of_list(paths), &found);
	if (found.format != NULL)
		report_table(o, &found, elevel);
	bifang_arena_free(a);
	return found.format == NULL;
}

List *
bifang_files_of(BifangListing *listing, const BifangOptions *o)
{
	const BfFileFormat *type = o->format->file_format;
	List *paths = bifang_expand_tree(listing, type, o->location, ERROR);

	(void) bifang_files_check_plain(listing, o, paths, ERROR);
	return paths;
}
