/*
 * store/directory.c: see directory.h.
 */
#include "store/directory.h"

#include <string.h>

static BfStatus
require_listing(const BfListing *l, const char *path, BfError *err)
{
	if (l != NULL)
		return BF_OK;
	(void) bf_error(err, BF_ERR_UNSUPPORTED, "only local files can be used here");
	return bf_error_object(err, path);
}

BfStatus
bf_directory_keys(BfArena *a, BfListing *l, const char *dir, bool deep, BfNames *out, BfError *err)
{
	const size_t n = strlen(dir);
	size_t end = n;
	const BfListed *place;
	const char *bare;

	*out = (BfNames){0};
	while (dir[end - 1] == '/')
		end--;
	BF_TRY_PTR(a, bare, bf_arena_strndup(a, dir, end), err);
	BF_TRY(require_listing(l, bare, err));
	BF_TRY(bf_listing_read(l, bare, deep, &place, err));
	for (const BfListed *p = place != NULL ? place->first : NULL; p != NULL; p = p->next)
		if (bf_path_is_below(dir, p->path))
			BF_TRY(bf_names_add(a, out, p->path + n + 1, err));
	bf_names_sort(out);
	return BF_OK;
}

typedef struct Reading
{
	BfArena *arena;
	BfNames *names;
} Reading;

static BfStatus
add_name(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	const Reading *r = arg;

	(void) kind;
	return bf_names_add(r->arena, r->names, bf_arena_strdup(r->arena, name), err);
}

BfStatus
bf_directory_names(BfArena *a, BfListing *l, const char *dir, bool deep, BfNames *out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfPathInfo info;
	int32_t n = 0;

	*out = (BfNames){0};
	if (!bf_is_uri(dir))
	{
		BF_TRY(host->stat(host, dir, &info, err));
		return info.kind == BF_PATH_DIR ? host->list(host, dir, add_name, &(Reading){a, out}, err)
										: BF_OK;
	}
	BF_TRY(bf_directory_keys(a, l, dir, deep, out, err));
	for (int32_t i = 0; i < out->n; i++)
		if (out->all[i][0] != '/')
			out->all[n++] = out->all[i];
	out->n = n;
	return BF_OK;
}

BfStatus
bf_directory_stat(const BfHost *h, BfListing *l, const char *path, BfPathInfo *out, BfError *err)
{
	if (!bf_is_uri(path))
		return h->stat(h, path, out, err);
	BF_TRY(require_listing(l, path, err));
	return bf_listing_stat(l, path, out, err);
}

BfFileRef
bf_directory_file(const BfListing *l, BfStore *store, const char *path)
{
	const BfListed *p = bf_listing_find(l, path);
	BfFileRef file = bf_file_ref(store, path);

	if (p != NULL && p->info.kind == BF_PATH_FILE)
	{
		file.size = p->info.size;
		file.version = p->version;
	}
	return file;
}

bool
bf_directory_is_known(const BfHost *h, const BfListing *l, const char *path)
{
	const BfListed *p = bf_listing_find(l, path);
	BfPathInfo info;
	BfError ignored;

	if (bf_is_uri(path))
		return p != NULL && p->info.kind == BF_PATH_DIR;
	return h->stat(h, path, &info, &ignored) == BF_OK && info.kind == BF_PATH_DIR;
}
