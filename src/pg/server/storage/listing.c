/*
 * pg/server/storage/listing.c: see listing.h.
 */
#include "pg/server/storage/listing.h"

#include "pg/server/error.h"
#include "pg/server/host.h"

struct BifangListing
{
	BfStore *store;
	MemoryContext cxt;
	BfListing *remote; /* NULL until a store is asked */
};

BifangListing *
bifang_listing(BfStore *store)
{
	return BIFANG_NEW(BifangListing, .store = store, .cxt = CurrentMemoryContext);
}

BfStore *
bifang_listing_store(const BifangListing *l)
{
	return l != NULL ? l->store : NULL;
}

/* The listing that a path needs; NULL for a local one. */
static BfListing *
remote_for(BifangListing *l, const char *path)
{
	if (l == NULL || !bf_is_uri(path))
		return NULL;
	if (l->remote == NULL)
		BIFANG_CALL(bf_listing_new, bifang_arena(l->cxt, "listing", BIFANG_ARENA_MAX_SCAN),
					l->store, &l->remote);
	return l->remote;
}

/* ---- names ---- */

BfNames
bifang_names_of_list(const List *list)
{
	const int n = list_length(list);
	const BfNames names = {palloc((Size) n * sizeof *names.all), n, n};

	for (int i = 0; i < n; i++)
		names.all[i] = list_nth(list, i);
	return names;
}

List *
bifang_list_of_names(BfNames names)
{
	List *list = NIL;

	for (int32 i = 0; i < names.n; i++)
		list = lappend(list, pstrdup(names.all[i]));
	return list;
}

static BfStatus
read_by(typeof(bf_directory_names) *read, BifangListing *l, const char *dir, bool deep, List **out,
		BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "names", BIFANG_ARENA_MAX_SCAN);
	BfNames names;
	const BfStatus status = read(a, remote_for(l, dir), dir, deep, &names, err);

	*out = bifang_list_of_names(names);
	bifang_arena_free(a);
	return status;
}

BfStatus
bifang_listing_keys(BifangListing *l, const char *dir, bool deep, List **names, BfError *err)
{
	return read_by(bf_directory_keys, l, dir, deep, names, err);
}

BfStatus
bifang_listing_read(BifangListing *l, const char *dir, bool deep, List **names, BfError *err)
{
	return read_by(bf_directory_names, l, dir, deep, names, err);
}

List *
bifang_names_in(BifangListing *l, const char *dir)
{
	return BIFANG_RESULT(List *, bifang_listing_read, l, dir, false);
}

List *
bifang_names_if_readable(BifangListing *l, const char *dir)
{
	BfError err = {0};
	List *names;
	BfStatus status = bifang_listing_read(l, dir, false, &names, &err);

	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM)
		bifang_report(&err);
	if (status == BF_OK)
		return names;
	bifang_warn(WARNING, &err);
	return NIL;
}

/* ---- single names ---- */

BfPathInfo
bifang_listing_stat(BifangListing *l, const char *path)
{
	if (!bf_is_uri(path))
		return bifang_store_stat(NULL, path).file;
	return BIFANG_RESULT(BfPathInfo, bf_directory_stat, bifang_host(), remote_for(l, path), path);
}

BfFileRef
bifang_listing_file(const BifangListing *l, const char *path)
{
	return bf_directory_file(l != NULL ? l->remote : NULL, bifang_listing_store(l), path);
}

bool
bifang_listing_knows_directory(const BifangListing *l, const char *path)
{
	return bf_directory_is_known(bifang_host(), l != NULL ? l->remote : NULL, path);
}

char *
bifang_table_directory(const char *metadata_path)
{
	return pnstrdup(metadata_path, bf_path_length_above(metadata_path, 2));
}
