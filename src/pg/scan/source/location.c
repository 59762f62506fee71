/*
 * pg/scan/source/location.c: which files a location names; see location.h.
 */
#include "pg/scan/source/location.h"

#include <sys/stat.h>

#include "common/string.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"

#include "io/identity.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"

static List *
files_ending_in(BifangListing *listing, const char *dir, const char *suffix)
{
	List *paths = NIL;

	bifang_foreach (const char, name, bifang_names_in(listing, dir))
	{
		char *path = psprintf("%s/%s", dir, name);

		if (name[0] != '.' && name[0] != '_' && strlen(name) > strlen(suffix) &&
			pg_str_endswith(name, suffix) &&
			bifang_listing_stat(listing, path).kind == BF_PATH_FILE)
			paths = lappend(paths, path);
	}
	return paths;
}

/* A store is not asked whether a key has a star in it, which would cost every pattern two requests.
 */
BfPathKind
bifang_path_kind(BifangListing *listing, const char *path)
{
	if (bf_is_uri(path) && strchr(path, '*') != NULL &&
		bifang_listing_file(listing, path).size == BF_STORE_SIZE_UNKNOWN &&
		!bifang_listing_knows_directory(listing, path))
		return BF_PATH_MISSING;
	return bifang_listing_stat(listing, path).kind;
}

int64_t
bifang_written_bytes(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? Min(st.st_blocks * INT64CONST(512), st.st_size) : -1;
}

/* A name that exists as it stands is no pattern, whatever characters it has. */
List *
bifang_expand_location(BifangListing *listing, const char *location, const char *suffix, int elevel)
{
	BfPathKind kind = bifang_path_kind(listing, location);
	List *paths;

	if (kind == BF_PATH_DIR && suffix != NULL)
		paths = files_ending_in(listing, location, suffix);
	else if (kind != BF_PATH_MISSING)
		paths = list_make1(pstrdup(location));
	else
		paths = bifang_walk_pattern(listing, location, false, elevel);
	if (paths == NIL && kind == BF_PATH_DIR)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE), errmsg("directory \"%s\" has no *%s files",
																bifang_shown(location), suffix)));
	if (paths == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("no file matches location \"%s\"", bifang_shown(location))));
	return paths;
}

List *
bifang_location_entries(BifangListing *listing, const BfFileFormat *type, const char *location,
						int elevel)
{
	BfPathKind kind = bifang_path_kind(listing, location);
	List *paths = kind == BF_PATH_DIR		? bifang_walk_directory(listing, location, elevel)
				  : kind == BF_PATH_MISSING ? bifang_walk_pattern(listing, location, true, elevel)
											: list_make1(pstrdup(location));

	if (paths == NIL && kind == BF_PATH_DIR)
		bifang_report_no_files(type, location);
	if (paths == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("no file matches location \"%s\"", bifang_shown(location))));
	return paths;
}

List *
bifang_expand_tree(BifangListing *listing, const BfFileFormat *type, const char *location,
				   int elevel)
{
	List *paths = bifang_walk_trees(listing,
									bifang_path_kind(listing, location) == BF_PATH_DIR
										? list_make1(pstrdup(location))
										: bifang_location_entries(listing, type, location, elevel),
									elevel);

	if (paths == NIL)
		bifang_report_no_files(type, location);
	return paths;
}

void
bifang_report_no_files(const BfFileFormat *type, const char *location)
{
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
					errmsg("location \"%s\" has no %s files", bifang_shown(location), type->name)));
}

bool
bifang_file_counts(const BfFileFormat *type, const char *location, BfFileRef file, int elevel)
{
	CHECK_FOR_INTERRUPTS();
	if (BIFANG_RESULT(bool, bf_file_belongs_to_set, bifang_host(), type, location, file))
		return true;
	if (file.size < 0 && !bf_is_uri(file.uri))
		file.size = bifang_listing_stat(NULL, file.uri).size;
	if (!bf_file_has_no_rows(file))
		ereport(
			elevel,
			(errcode(ERRCODE_WRONG_OBJECT_TYPE),
			 errmsg("file \"%s\" is not a %s file", bifang_shown(file.uri), type->name),
			 errdetail("It is in location \"%s\", and may have rows.", bifang_shown(location)),
			 errhint(
				 "Move it away, begin its name with an underscore, or set option \"location\" to a "
				 "pattern that matches exactly the files to read.")));
	return false;
}

List *
bifang_files_among(BifangListing *listing, const BfFileFormat *type, const char *location,
				   List *paths, int elevel)
{
	List *files = NIL;

	bifang_foreach (char, path, paths)
		if (bifang_file_counts(type, location, bifang_listing_file(listing, path), elevel))
			files = lappend(files, path);
	return files;
}

List *
bifang_require_files(BifangListing *listing, const BfFileFormat *type, const char *location,
					 List *paths)
{
	List *files = bifang_files_among(listing, type, location, paths, ERROR);

	if (files == NIL)
		bifang_report_no_files(type, location);
	return files;
}

List *
bifang_files_of_format(const BifangFormat *format, BifangListing *listing, const char *location)
{
	const BfFileFormat *type = format->file_format;

	return bifang_require_files(listing, type, location,
								bifang_expand_tree(listing, type, location, ERROR));
}

/* ---- pins: of each file its path, size and version, as three texts ---- */

static char *
pin_key(const BfStore *store, const char *location, const char *what)
{
	BfFileKey key;

	return psprintf("%s %s", what, bf_file_key_name(store, location, &key));
}

List *
bifang_pinned_files(BfStore *store, const char *location, const char *what, Snapshot snap)
{
	List *files = NIL;
	Size n;
	const char *pin = bifang_pin_get(snap, pin_key(store, location, what), &n);

	for (const char *p = pin; pin != NULL && p < pin + n; p += strlen(p) + 1)
	{
		BfFileRef *file = palloc(sizeof *file);

		*file = bf_file_ref(store, pstrdup(p));
		p += strlen(p) + 1;
		file->size = strtoi64(p, NULL, 10);
		p += strlen(p) + 1;
		file->version = p[0] != '\0' ? pstrdup(p) : NULL;
		files = lappend(files, file);
	}
	return files;
}

List *
bifang_pin_files(BifangListing *listing, const char *location, const char *what, Snapshot snap,
				 List *paths)
{
	List *files = NIL;
	StringInfoData s;

	initStringInfo(&s);
	bifang_foreach (char, path, paths)
	{
		BfFileRef *file = palloc(sizeof *file);

		*file = bifang_listing_file(listing, path);
		appendStringInfo(&s, "%s%c" INT64_FORMAT "%c%s%c", file->uri, 0, (int64) file->size, 0,
						 file->version != NULL ? file->version : "", 0);
		files = lappend(files, file);
	}
	bifang_pin_put(snap, pin_key(bifang_listing_store(listing), location, what), s.data,
				   (Size) s.len);
	pfree(s.data);
	return files;
}

List *
bifang_pinned_location(BifangListing *listing, const char *location, const char *suffix,
					   const char *what, Snapshot snap)
{
	List *files = bifang_pinned_files(bifang_listing_store(listing), location, what, snap);
	List *paths = NIL;

	if (files == NIL)
		files = bifang_pin_files(listing, location, what, snap,
								 bifang_expand_location(listing, location, suffix, ERROR));
	bifang_foreach (BfFileRef, file, files)
		paths = lappend(paths, unconstify(char *, file->uri));
	return paths;
}
