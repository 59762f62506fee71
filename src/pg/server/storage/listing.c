/*
 * pg/server/storage/listing.c: see listing.h.
 */
#include "pg/server/storage/listing.h"

#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "store/listing.h"

struct BifangListing
{
	BfStore *store;
	MemoryContext cxt;
	BfListing *remote; /* NULL until a store is asked */
};

BifangListing *
bifang_listing(BfStore *store)
{
	BifangListing *l = palloc0(sizeof *l);

	l->store = store;
	l->cxt = CurrentMemoryContext;
	return l;
}

BfStore *
bifang_listing_store(const BifangListing *l)
{
	return l != NULL ? l->store : NULL;
}

static BfStatus
begin_asking(BifangListing *l, const char *path, BfError *err)
{
	if (l == NULL)
	{
		bf_error(err, BF_ERR_UNSUPPORTED, "only local files can be used here");
		return bf_error_object(err, path);
	}
	if (l->remote != NULL)
		return BF_OK;
	return bf_listing_new(bifang_arena(l->cxt, "listing", BIFANG_ARENA_MAX_SCAN), l->store,
						  &l->remote, err);
}

/* ---- names ---- */

static BfStatus
add_name(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	List **names = arg;

	*names = lappend(*names, pstrdup(name));
	return BF_OK;
}

BfStatus
bifang_listing_keys(BifangListing *l, const char *dir, bool deep, List **names, BfError *err)
{
	size_t n = strlen(dir);
	size_t end = n;
	const BfListed *place;

	*names = NIL;
	while (dir[end - 1] == '/')
		end--;
	BF_TRY(begin_asking(l, pnstrdup(dir, end), err));
	BF_TRY(bf_listing_read(l->remote, pnstrdup(dir, end), deep, &place, err));
	for (const BfListed *p = place != NULL ? place->first : NULL; p != NULL; p = p->next)
		if (strncmp(p->path, dir, n) == 0 && p->path[n] == '/')
			*names = lappend(*names, pstrdup(p->path + n + 1));
	list_sort(*names, bifang_compare_texts);
	return BF_OK;
}

BfStatus
bifang_listing_read(BifangListing *l, const char *dir, bool deep, List **names, BfError *err)
{
	const BfHost *host = bifang_host();
	BfPathInfo info;
	ListCell *lc;

	*names = NIL;
	if (!bf_is_uri(dir))
	{
		BF_TRY(host->stat(host, dir, &info, err));
		return info.kind == BF_PATH_DIR ? host->list(host, dir, add_name, names, err) : BF_OK;
	}
	BF_TRY(bifang_listing_keys(l, dir, deep, names, err));
	foreach (lc, *names)
		if (((const char *) lfirst(lc))[0] == '/')
			*names = foreach_delete_current(*names, lc);
	return BF_OK;
}

List *
bifang_names_in(BifangListing *l, const char *dir)
{
	BfError err = {0};
	List *names;

	BIFANG_CHECK(bifang_listing_read(l, dir, false, &names, &err), &err);
	return names;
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
	BfError err = {0};
	BfPathInfo info;

	if (!bf_is_uri(path))
		return bifang_store_stat(NULL, path).file;
	BIFANG_CHECK(begin_asking(l, path, &err), &err);
	BIFANG_CHECK(bf_listing_stat(l->remote, path, &info, &err), &err);
	return info;
}

BfFileRef
bifang_listing_file(const BifangListing *l, const char *path)
{
	const BfListed *p = bf_listing_find(l != NULL ? l->remote : NULL, path);
	BfFileRef file = bf_file_ref(bifang_listing_store(l), path);

	if (p != NULL && p->info.kind == BF_PATH_FILE)
	{
		file.size = p->info.size;
		file.version = p->version;
	}
	return file;
}

bool
bifang_listing_knows_directory(const BifangListing *l, const char *path)
{
	const BfListed *p = bf_listing_find(l != NULL ? l->remote : NULL, path);
	BfPathInfo info;
	BfError ignored;

	if (bf_is_uri(path))
		return p != NULL && p->info.kind == BF_PATH_DIR;
	return bifang_host()->stat(bifang_host(), path, &info, &ignored) == BF_OK &&
		   info.kind == BF_PATH_DIR;
}
