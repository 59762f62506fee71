/*
 * pg/scan/source/location.c: which local files a location names; see location.h.
 */
#include "pg/scan/source/location.h"

#include "catalog/pg_authid.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "utils/acl.h"

#include "base/ascii.h"
#include "pg/catalog/options.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

typedef struct DirFiles
{
	const char *dir;
	const char *suffix;
	List *paths;
} DirFiles;

static BfStatus
add_file(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	DirFiles *d = arg;
	size_t n = strlen(name);
	size_t k = strlen(d->suffix);

	(void) err;
	if (kind == BF_PATH_FILE && n > k && name[0] != '.' && name[0] != '_' &&
		strcmp(name + n - k, d->suffix) == 0)
		d->paths = lappend(d->paths, psprintf("%s/%s", d->dir, name));
	return BF_OK;
}

const char *
bifang_base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash == NULL ? path : slash + 1;
}

BfPathKind
bifang_path_kind(const char *path)
{
	BfPathInfo info;
	BfError err;

	bf_error_clear(&err);
	BIFANG_CHECK(bifang_host()->stat(bifang_host(), path, &info, &err), &err);
	return info.kind;
}

/* A name that exists as it stands is no pattern, whatever characters it has. */
List *
bifang_expand_location(const char *location, const char *suffix, int elevel)
{
	BfPathKind kind = bifang_path_kind(location);
	List *paths;

	if (kind == BF_PATH_DIR && suffix != NULL)
	{
		DirFiles d = {location, suffix, NIL};
		BfError err;

		bf_error_clear(&err);
		BIFANG_CHECK(bifang_host()->list(bifang_host(), location, add_file, &d, &err), &err);
		paths = d.paths;
	}
	else if (kind != BF_PATH_MISSING)
		paths = list_make1(pstrdup(location));
	else
		paths = bifang_walk_pattern(location, false, elevel);
	if (paths == NIL && kind == BF_PATH_DIR)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE), errmsg("directory \"%s\" has no *%s files",
																bifang_shown(location), suffix)));
	if (paths == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("no file matches location \"%s\"", bifang_shown(location))));
	return paths;
}

List *
bifang_location_entries(const char *location, int elevel)
{
	BfPathKind kind = bifang_path_kind(location);
	List *paths = kind == BF_PATH_DIR		? bifang_walk_directory(location, elevel)
				  : kind == BF_PATH_MISSING ? bifang_walk_pattern(location, true, elevel)
											: list_make1(pstrdup(location));

	if (paths == NIL && kind == BF_PATH_DIR)
		bifang_report_not_parquet(location, NIL, true);
	if (paths == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("no file matches location \"%s\"", bifang_shown(location))));
	return paths;
}

List *
bifang_expand_tree(const char *location, int elevel)
{
	List *paths = bifang_walk_trees(bifang_path_kind(location) == BF_PATH_DIR
										? list_make1(pstrdup(location))
										: bifang_location_entries(location, elevel),
									elevel);

	if (paths == NIL)
		bifang_report_not_parquet(location, NIL, true);
	return paths;
}

bool
bifang_counts_as_parquet(const char *location, const char *path)
{
	const char *extension = strrchr(path, '.');

	CHECK_FOR_INTERRUPTS();
	return strcmp(location, path) == 0 ||
		   (extension != NULL && bf_ascii_same(extension, ".parquet")) ||
		   bifang_has_parquet_magic(path, ERROR);
}

void
bifang_report_not_parquet(const char *location, List *skipped, bool nothing_else)
{
	int n = list_length(skipped);

	if (nothing_else)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("location \"%s\" has no Parquet files", bifang_shown(location)),
						n > 0 ? errdetail("File \"%s\" is not a Parquet file.",
										  bifang_shown(linitial(skipped)))
							  : 0));
	if (n > 0)
		ereport(WARNING,
				(errmsg_plural("skipped %d file that is not a Parquet file",
							   "skipped %d files that are not Parquet files", n, n),
				 errdetail("The first is \"%s\".", bifang_shown(linitial(skipped))),
				 errhint("A pattern that ends in \"**/*.parquet\" selects files by name.")));
}

List *
bifang_parquet_files_among(const char *location, List *paths)
{
	List *files = NIL;
	List *skipped = NIL;
	ListCell *lc;

	foreach (lc, paths)
		if (bifang_counts_as_parquet(location, lfirst(lc)))
			files = lappend(files, lfirst(lc));
		else
			skipped = lappend(skipped, lfirst(lc));
	bifang_report_not_parquet(location, skipped, false);
	return files;
}

List *
bifang_require_parquet_files(const char *location, List *paths)
{
	List *files = bifang_parquet_files_among(location, paths);

	bifang_report_not_parquet(location, NIL, files == NIL);
	return files;
}

/* Returns NIL if nothing is pinned under the key. */
static List *
pinned_paths(Snapshot snap, const char *key)
{
	List *paths = NIL;
	Size n;
	const char *pin = bifang_pin_get(snap, key, &n);

	for (const char *p = pin; pin != NULL && p < pin + n; p += strlen(p) + 1)
		paths = lappend(paths, pstrdup(p));
	return paths;
}

static List *
pin_paths(Snapshot snap, const char *key, List *paths)
{
	StringInfoData s;
	ListCell *lc;

	initStringInfo(&s);
	foreach (lc, paths)
		appendBinaryStringInfo(&s, lfirst(lc), (int) strlen(lfirst(lc)) + 1);
	bifang_pin_put(snap, key, s.data, (Size) s.len);
	pfree(s.data);
	return paths;
}

List *
bifang_pinned_location(const char *location, const char *suffix, const char *what, Snapshot snap)
{
	char *key = psprintf("%s %s", what, location);
	List *paths = pinned_paths(snap, key);

	return paths != NIL ? paths
						: pin_paths(snap, key, bifang_expand_location(location, suffix, ERROR));
}

List *
bifang_pinned_tree(const char *location, Snapshot snap)
{
	char *key = psprintf("tree %s", location);
	List *paths = pinned_paths(snap, key);

	return paths != NIL ? paths : pin_paths(snap, key, bifang_expand_tree(location, ERROR));
}

/* Metadata comes from outside and may name any file of the machine. Who may read them all can make
 * tables by location; of others only files of the table itself are opened. */
static void
check_inside(Oid relid, const BfLocation *location, const char *path)
{
	Oid owner;

	if (bf_location_inside(location, path))
		return;
	owner = bifang_relation_owner(relid);
	if (has_privs_of_role(owner, ROLE_PG_READ_SERVER_FILES))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("\"%s\" is outside of the table's directory \"%s\"", path, location->found),
			 errdetail("Role \"%s\" does not have the privileges of role \"%s\".",
					   GetUserNameFromId(owner, false),
					   GetUserNameFromId(ROLE_PG_READ_SERVER_FILES, false))));
}

void
bifang_check_inside(Oid relid, const BfIceTable *t, const BfIceDataFile *f)
{
	check_inside(relid, &t->location, f->path);
	for (int32 i = 0; i < bf_ice_n_deletes(f); i++)
		check_inside(relid, &t->location, bf_ice_delete(f, i)->path);
}
