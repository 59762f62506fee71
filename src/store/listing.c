/*
 * store/listing.c: see listing.h.
 */
#include "store/listing.h"

#include "base/map.h"

/* Of what one request allocates. */
#define SCRATCH_BYTES_MAX ((size_t) 2 << 30)

struct BfListing
{
	BfStore *store;
	BfArena *arena;
	BfMap places; /* URI -> BfListed * */
};

/* One call of bf_store_list. */
typedef struct Reading
{
	BfListing *listing;
	const char *dir;
	bool deep;
} Reading;

BfStatus
bf_listing_new(BfArena *a, BfStore *store, BfListing **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->store = store;
	(*out)->arena = a;
	bf_map_init(&(*out)->places, a, 0);
	return BF_OK;
}

static BfListed *
place_of(int64_t number)
{
	BfListed *p;

	memcpy(&p, &number, sizeof(BfListed *));
	return p;
}

static BfListed *
find_place(const BfListing *l, const char *path, size_t n)
{
	const int64_t *found =
		l == NULL ? NULL : bf_map_find(&l->places, path, n, bf_map_hash(&l->places, path, n));

	return found != NULL ? place_of(*found) : NULL;
}

static BfStatus
add_place(BfListing *l, const char *path, size_t n, BfListed **out, BfError *err)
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
	memcpy(&number, out, sizeof(BfListed *));
	return bf_map_put_borrowed(&l->places, copy, n, bf_map_hash(&l->places, copy, n), number,
							   &ignored, err);
}

static BfStatus
set_info(BfListing *l, BfListed *p, const BfStoreInfo *info, BfError *err)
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
	BfListing *l = r->listing;
	size_t n = strlen(r->dir);
	BfListed *parent = find_place(l, r->dir, n);
	const char *path;

	BF_TRY_PTR(l->arena, path, bf_arena_printf(l->arena, "%s/%s", r->dir, name), err);
	while (path[n] != '\0')
	{
		BfListed *p;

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
is_absent(const BfListing *l, const char *path)
{
	size_t n = strlen(path);
	const BfListed *p = find_place(l, path, n);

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

/* An empty object may only mark the folder of the same name. */
static bool
may_be_directory(const BfListed *p)
{
	return p->info.kind != BF_PATH_FILE || p->info.size == 0;
}

static BfStatus
new_scratch(const BfListing *l, BfArena **out, BfError *err)
{
	*out = bf_arena_new(bf_arena_host(l->arena), "listed keys", SCRATCH_BYTES_MAX);
	return *out != NULL ? BF_OK : bf_error(err, BF_ERR_NOMEM, "out of memory");
}

BfStatus
bf_listing_read(BfListing *l, const char *dir, bool deep, const BfListed **out, BfError *err)
{
	Reading r = {l, dir, deep};
	BfArena *scratch;
	BfStatus status;
	BfListed *p;

	*out = NULL;
	if (is_absent(l, dir))
		return BF_OK;
	BF_TRY(add_place(l, dir, strlen(dir), &p, err));
	*out = p;
	if (p->listed || !may_be_directory(p))
		return BF_OK;
	BF_TRY(new_scratch(l, &scratch, err));
	status = bf_store_list(scratch, l->store, dir, deep, add_entry, &r, err);
	bf_arena_free(scratch);
	p->listed = status == BF_OK;
	return status;
}

static BfStatus
stat_object(BfListing *l, BfListed *p, BfError *err)
{
	BfStoreInfo info = {0};
	BfArena *scratch;
	BfStatus status;

	BF_TRY(new_scratch(l, &scratch, err));
	status = bf_store_stat(scratch, l->store, p->path, &info, err);
	bf_arena_free(scratch);
	return status == BF_OK ? set_info(l, p, &info, err) : status;
}

/* A name with an extension is likely to be an object, and one without a prefix. Whoever asks for a
 * prefix is about to read it, so it is listed in depth. A role that may not list can still read
 * objects. */
static BfStatus
ask_store(BfListing *l, BfListed *p, BfError *err)
{
	const char *name = strrchr(p->path, '/') + 1;
	const bool is_bucket = name == strstr(p->path, "://") + 3;
	const bool object_first = strchr(name, '.') != NULL && !is_bucket;
	BfError of_list = {0};
	BfStatus status = BF_OK;
	const BfListed *listed;
	bool is_tolerated;

	if (object_first)
		BF_TRY(stat_object(l, p, err));
	if (may_be_directory(p))
		status = bf_listing_read(l, p->path, true, &listed, &of_list);
	is_tolerated = status == BF_OK || status == BF_ERR_UNSUPPORTED || status == BF_ERR_AUTH;
	if (is_tolerated && p->info.kind == BF_PATH_MISSING && !object_first && !is_bucket)
		BF_TRY(stat_object(l, p, err));
	if (is_tolerated && (p->info.kind != BF_PATH_MISSING || status != BF_ERR_AUTH))
		return BF_OK;
	*err = of_list;
	return status;
}

BfStatus
bf_listing_stat(BfListing *l, const char *path, BfPathInfo *out, BfError *err)
{
	BfListed *p;

	*out = (BfPathInfo){.kind = BF_PATH_MISSING};
	if (is_absent(l, path))
		return BF_OK;
	BF_TRY(add_place(l, path, strlen(path), &p, err));
	if (p->info.kind == BF_PATH_MISSING && !p->listed)
		BF_TRY(ask_store(l, p, err));
	*out = p->info;
	return BF_OK;
}

BfStatus
bf_listing_add(BfListing *l, const char *dir, const char *name, BfPathInfo info, BfError *err)
{
	BfListed *parent;

	BF_TRY(add_place(l, dir, strlen(dir), &parent, err));
	return add_entry(&(Reading){l, dir, false}, name, &(BfStoreInfo){.file = info}, err);
}

const BfListed *
bf_listing_find(const BfListing *l, const char *path)
{
	return find_place(l, path, strlen(path));
}
