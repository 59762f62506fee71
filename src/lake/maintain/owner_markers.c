/*
 * lake/maintain/owner_markers.c: see owner_markers.h.
 */
#include "lake/maintain/owner_markers.h"

#include <stdio.h>

#include "lake/write/file_names.h"

typedef struct BfKnownMarker
{
	struct BfKnownMarker *next;
	const BfStore *store;
	const char *dir;
	const char *text;
} Known;

static void
forget(void *known)
{
	*(BfMarkerCache *) known = (BfMarkerCache){.arena = NULL};
}

BfStatus
bf_marker_cache_begin(BfMarkerCache *known, BfArena *a, BfError *err)
{
	BF_ASSERT(known->arena == NULL);
	if (!bf_arena_on_cleanup(a, forget, known))
		return bf_arena_fail(a, 0, err);
	known->arena = a;
	return BF_OK;
}

static BfStatus
remember(BfMarkerCache *known, const BfStore *store, const char *dir, BfView bytes, BfError *err)
{
	BfArena *a = known->arena;
	Known *k;

	BF_NEW(a, k, 1, err);
	*k = (Known){.next = known->first, .store = store};
	BF_TRY_PTR(a, k->dir, bf_arena_strdup(a, dir), err);
	BF_TRY_PTR(a, k->text, bf_arena_strndup(a, (const char *) bytes.ptr, bytes.len), err);
	known->first = k;
	return BF_OK;
}

/* It may be renamed between the first two tries. */
BfStatus
bf_owner_marker_fetch(BfMarkerCache *known, BfArena *a, BfStore *store, const char *dir,
					  BfView *bytes, BfError *err)
{
	static const char *const names[] = {BF_OWNER_FILE, BF_OLD_OWNER_FILE, BF_OWNER_FILE};
	const size_t n = bf_is_uri(dir) ? 1 : sizeof names / sizeof *names;
	BfStatus status = BF_ERR_NOTFOUND;

	for (const Known *k = known->first; k != NULL; k = k->next)
		if (k->store == store && strcmp(k->dir, dir) == 0)
		{
			*bytes = (BfView){(const uint8_t *) k->text, (uint32_t) strlen(k->text)};
			return BF_OK;
		}
	for (size_t i = 0; status == BF_ERR_NOTFOUND && i < n; i++)
	{
		const char *path;

		bf_error_clear(err);
		BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/%s", dir, names[i]), err);
		status = bf_source_read_file(a, bf_file_ref(store, path), BF_OWNER_MARKER_BYTES_MAX, NULL,
									 bytes, err);
	}
	if (status == BF_OK && bytes->len > 0 && known->arena != NULL && bf_is_uri(dir))
		return remember(known, store, dir, *bytes, err);
	return status;
}

bool
bf_marker_stamp(const BfHost *host, const char *dir, BfMarkerStamp *out)
{
	BfError err = {0};

	return !bf_is_uri(dir) &&
		   snprintf(out->path, sizeof out->path, "%s/" BF_OWNER_FILE, dir) <
			   (int) sizeof out->path &&
		   host->stat(host, out->path, &out->file, &err) == BF_OK && out->file.kind == BF_PATH_FILE;
}

bool
bf_marker_stamp_equal(const BfMarkerStamp *a, const BfMarkerStamp *b)
{
	return strcmp(a->path, b->path) == 0 && bf_same_file(&a->file, &b->file);
}
