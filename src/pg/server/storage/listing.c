/*
 * pg/server/storage/listing.c: see listing.h.
 */
#include "pg/server/storage/listing.h"

#include "base/map.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* What is known of one URI. A key can be an object and a prefix at once; then it is a directory. */
typedef struct Place
{
	const char *path;
	BfPathInfo info;
	const char *version; /* NULL = none */
	bool listed;		 /* `first` leads to all of its children */
	bool linked;		 /* into its parent's children */
	struct Place *first;
	struct Place *next;
} Place;

struct BifangListing
{
	BfStore *store;
	MemoryContext cxt;
	BfArena *arena; /* NULL until a store is asked */
	BfMap places;	/* URI -> Place * */
};

/* One call of bf_store_list. */
typedef struct Reading
{
	BifangListing *listing;
	const char *dir;
	bool deep;
} Reading;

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

/* ---- places ---- */

static Place *
place_of(int64_t number)
{
	Place *p;

	memcpy(&p, &number, sizeof(Place *));
	return p;
}

static Place *
find_place(const BifangListing *l, const char *path, size_t n)
{
	const int64_t *found = l == NULL || l->arena == NULL
							   ? NULL
							   : bf_map_find(&l->places, path, n, bf_map_hash(&l->places, path, n));

	return found != NULL ? place_of(*found) : NULL;
}

static BfStatus
add_place(BifangListing *l, const char *path, size_t n, Place **out, BfError *err)
{
	int64_t number = 0;
	int64_t *ignored;
	char *copy;

	*out = find_place(l, path, n);
	if (*out != NULL)
		return BF_OK;
	BF_NEW(l->arena, *out, 1, err);
	BF_TRY_PTR(l->arena, copy, bf_arena_strndup(l->arena, path, n), err);
	(*out)->path = copy;
	memcpy(&number, out, sizeof(Place *));
	return bf_map_put_borrowed(&l->places, copy, n, bf_map_hash(&l->places, copy, n), number,
							   &ignored, err);
}

static BfStatus
set_info(BifangListing *l, Place *p, const BfStoreInfo *info, BfError *err)
{
	if (p->info.kind == BF_PATH_DIR)
		return BF_OK;
	p->info = info->file;
	if (info->version[0] != '\0')
		BF_TRY_PTR(l->arena, p->version, bf_arena_strdup(l->arena, info->version), err);
	return BF_OK;
}

/* Adds the entry and the directories on the way to it. */
static BfStatus
add_entry(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	const Reading *r = arg;
	BifangListing *l = r->listing;
	size_t n = strlen(r->dir);
	Place *parent = find_place(l, r->dir, n);
	const char *path;

	BF_TRY_PTR(l->arena, path, bf_arena_printf(l->arena, "%s/%s", r->dir, name), err);
	while (path[n] != '\0')
	{
		Place *p;

		n += strspn(path + n, "/");
		n += strcspn(path + n, "/");
		BF_TRY(add_place(l, path, n, &p, err));
		parent->info = (BfPathInfo){.kind = BF_PATH_DIR};
		if (!p->linked)
		{
			p->next = parent->first;
			parent->first = p;
		}
		p->linked = true;
		p->listed |= r->deep && path[n] != '\0';
		parent = p;
	}
	return set_info(l, parent, info, err);
}

/* Is it known that there is nothing of that name? */
static bool
is_absent(const BifangListing *l, const char *path)
{
	size_t n = strlen(path);
	const Place *p = find_place(l, path, n);

	if (p != NULL)
		return false;
	while (p == NULL && n > 0)
	{
		while (--n > 0 && path[n] != '/')
			;
		p = find_place(l, path, n);
		if (p != NULL && !p->listed)
			return false;
	}
	return p != NULL;
}

static BfStatus
begin_asking(BifangListing *l, const char *path, BfError *err)
{
	if (l == NULL)
	{
		bf_error(err, BF_ERR_UNSUPPORTED, "only local files can be used here");
		return bf_error_object(err, path);
	}
	if (l->arena != NULL)
		return BF_OK;
	l->arena = bifang_arena(l->cxt, "listing", BIFANG_ARENA_MAX_SCAN);
	bf_map_init(&l->places, l->arena, 0);
	return BF_OK;
}

/* An empty object may only mark the folder of the same name. */
static bool
may_be_directory(const Place *p)
{
	return p->info.kind != BF_PATH_FILE || p->info.size == 0;
}

/* *out = NULL: there is no such directory. */
static BfStatus
list_remote(BifangListing *l, const char *dir, bool deep, Place **out, BfError *err)
{
	Reading r = {l, dir, deep};
	BfArena *scratch;
	BfStatus status;

	*out = NULL;
	BF_TRY(begin_asking(l, dir, err));
	if (is_absent(l, dir))
		return BF_OK;
	BF_TRY(add_place(l, dir, strlen(dir), out, err));
	BF_NEVER(err, *out == NULL);
	if ((*out)->listed || !may_be_directory(*out))
		return BF_OK;
	scratch = bifang_arena(CurrentMemoryContext, "listed keys", BIFANG_ARENA_MAX_SCAN);
	status = bf_store_list(scratch, l->store, dir, deep, add_entry, &r, err);
	bifang_arena_free(scratch);
	(*out)->listed = status == BF_OK;
	return status;
}

/* ---- names ---- */

static BfStatus
add_name(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	List **names = arg;

	*names = lappend(*names, pstrdup(name));
	return BF_OK;
}

static int
compare_names(const ListCell *a, const ListCell *b)
{
	return strcmp(lfirst(a), lfirst(b));
}

BfStatus
bifang_listing_keys(BifangListing *l, const char *dir, bool deep, List **names, BfError *err)
{
	size_t n = strlen(dir);
	size_t end = n;
	Place *place;

	*names = NIL;
	while (dir[end - 1] == '/')
		end--;
	BF_TRY(list_remote(l, pnstrdup(dir, end), deep, &place, err));
	for (const Place *p = place != NULL ? place->first : NULL; p != NULL; p = p->next)
		if (strncmp(p->path, dir, n) == 0 && p->path[n] == '/')
			*names = lappend(*names, pstrdup(p->path + n + 1));
	list_sort(*names, compare_names);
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

static void
stat_object(BifangListing *l, Place *p, const char *path)
{
	const BfStoreInfo info = bifang_store_stat(l->store, path);
	BfError err = {0};

	BIFANG_CHECK(set_info(l, p, &info, &err), &err);
}

/* A name with an extension is likely to be an object, and one without a prefix. Whoever asks for a
 * prefix is about to read it, so it is listed in depth. */
static BfPathInfo
stat_remote(BifangListing *l, const char *path)
{
	const char *name = strrchr(path, '/') + 1;
	const bool is_bucket = name == strstr(path, "://") + 3;
	BfError err = {0};
	BfStatus status = BF_OK;
	Place *p;
	Place *listed;
	bool object_first;

	BIFANG_CHECK(begin_asking(l, path, &err), &err);
	if (is_absent(l, path))
		return (BfPathInfo){.kind = BF_PATH_MISSING};
	BIFANG_CHECK(add_place(l, path, strlen(path), &p, &err), &err);
	if (p->info.kind != BF_PATH_MISSING || p->listed)
		return p->info;
	object_first = strchr(name, '.') != NULL && !is_bucket;
	if (object_first)
		stat_object(l, p, path);
	if (may_be_directory(p))
		status = list_remote(l, path, true, &listed, &err);
	if (status != BF_OK && status != BF_ERR_UNSUPPORTED && status != BF_ERR_AUTH)
		bifang_report(&err);
	if (p->info.kind == BF_PATH_MISSING && !object_first && !is_bucket)
		stat_object(l, p, path);
	if (p->info.kind == BF_PATH_MISSING && status == BF_ERR_AUTH)
		bifang_report(&err);
	return p->info;
}

BfPathInfo
bifang_listing_stat(BifangListing *l, const char *path)
{
	return bf_is_uri(path) ? stat_remote(l, path) : bifang_store_stat(NULL, path).file;
}

BfFileRef
bifang_listing_file(const BifangListing *l, const char *path)
{
	const Place *p = find_place(l, path, strlen(path));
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
	const Place *p = find_place(l, path, strlen(path));
	BfPathInfo info;
	BfError ignored;

	if (bf_is_uri(path))
		return p != NULL && p->info.kind == BF_PATH_DIR;
	return bifang_host()->stat(bifang_host(), path, &info, &ignored) == BF_OK &&
		   info.kind == BF_PATH_DIR;
}
