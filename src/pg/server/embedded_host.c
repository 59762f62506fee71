/*
 * pg/server/embedded_host.c: the host's callbacks that keep the embedded warehouse's directory and
 * its rows in step; see embedded.h. Each passes the call on to the host's own.
 */
#include "pg/server/embedded_internal.h"

#include "pg/server/host_internal.h"

static BfStatus
open_file(const BfHost *h, const char *path, BfOpenMode mode, int *file, BfError *err)
{
	const BfStatus status = bifang_host_open(h, path, mode, file, err);

	if (status != BF_ERR_NOTFOUND || mode != BF_OPEN_READ || !bifang_is_embedded(path))
		return status;
	bf_error_clear(err);
	BF_TRY(bifang_embedded_fill(path, BIFANG_MISS_PATH, err));
	return bifang_host_open(h, path, mode, file, err);
}

static BfStatus
stat_path(const BfHost *h, const char *path, BfPathInfo *info, BfError *err)
{
	BF_TRY(bifang_host_stat(h, path, info, err));
	if (info->kind != BF_PATH_MISSING || !bifang_is_embedded(path))
		return BF_OK;
	BF_TRY(bifang_embedded_fill(path, BIFANG_MISS_PATH, err));
	return bifang_host_stat(h, path, info, err);
}

static BfStatus
list_directory(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err)
{
	BF_TRY(bifang_embedded_fill(dir, BIFANG_MISS_ENTRIES, err));
	return bifang_host_list(h, dir, each, arg, err);
}

static BfStatus
rename_file(const BfHost *h, const char *from, const char *to, BfError *err)
{
	BF_TRY(bifang_host_rename(h, from, to, err));
	return bifang_embedded_note_written(to, err);
}

/* A file that only the rows have takes the name too. */
static BfStatus
rename_to_new(const BfHost *h, const char *from, const char *to, BfError *err)
{
	BF_TRY(bifang_embedded_fill(to, BIFANG_MISS_PATH, err));
	BF_TRY(bifang_host_rename_new(h, from, to, err));
	return bifang_embedded_note_written(to, err);
}

static BfStatus
unlink_file(const BfHost *h, const char *path, BfError *err)
{
	BF_TRY(bifang_host_unlink(h, path, err));
	return bifang_embedded_note_removed(path, err);
}

static bool
is_cancelled(const BfHost *h)
{
	bifang_embedded_serve_threads();
	return bifang_host_cancelled(h);
}

void
bifang_embedded_init(void)
{
	BfHost *host = bifang_host_to_extend();

	host->open = open_file;
	host->stat = stat_path;
	host->list = list_directory;
	host->rename = rename_file;
	host->rename_new = rename_to_new;
	host->unlink = unlink_file;
	host->cancelled = is_cancelled;
	bifang_embedded_discard_stale();
}
