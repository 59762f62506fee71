/*
 * lake/maintain/file_search.c: see file_search.h.
 */
#include "lake/maintain/file_search.h"

#include <errno.h>

#include "base/minmax.h"

#define LISTING_BYTES_MAX ((size_t) 2 << 30)

BfStatus
bf_search_begin(BfFileSearch *s, BfError *err)
{
	BfArena *a;

	s->young_since_us = INT64_MAX;
	s->failures = NULL;
	BF_TRY(bf_arena_child(s->arena, "listing", LISTING_BYTES_MAX, &a, err));
	return bf_listing_new(a, s->t->location.store, &s->listing, err);
}

BfStatus
bf_search_failed(BfFileSearch *s, bool is_of_directory, BfError *err)
{
	BfSearchFailure **end = &s->failures;
	BfSearchFailure *failure;

	if (err->code == BF_ERR_CANCEL || err->code == BF_ERR_NOMEM ||
		(err->code == BF_ERR_IO && err->sys_errno == ENOTCONN))
		return bf_failed_(err->code);
	BF_NEW(s->arena, failure, 1, err);
	*failure = (BfSearchFailure){*err, is_of_directory, NULL};
	while (*end != NULL)
		end = &(*end)->next;
	*end = failure;
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bf_search_names(BfFileSearch *s, const char *dir, BfNames *out, BfError *err)
{
	if (bf_slice_names(s->arena, s->slice, s->listing, dir, out, err) == BF_OK)
		return BF_OK;
	out->n = 0;
	return bf_search_failed(s, true, err);
}

BfStatus
bf_search_stat(BfFileSearch *s, const char *path, BfPathInfo *out, BfError *err)
{
	const BfStatus status = bf_directory_stat(bf_arena_host(s->arena), s->listing, path, out, err);

	if (status == BF_OK || bf_is_uri(path))
		return status;
	bf_error_clear(err);
	*out = (BfPathInfo){.kind = BF_PATH_MISSING};
	return BF_OK;
}

BfStatus
bf_search_is_past_grace(BfFileSearch *s, const char *path, bool *out, BfError *err)
{
	const BfHost *host = bf_arena_host(s->arena);
	BfPathInfo info;

	BF_TRY(bf_search_stat(s, path, &info, err));
	*out = info.kind == BF_PATH_FILE && host->now_us(host) - info.mtime_us >= s->grace_us;
	if (info.kind == BF_PATH_FILE && !*out)
		s->young_since_us = BF_MIN(s->young_since_us, info.mtime_us);
	return BF_OK;
}
