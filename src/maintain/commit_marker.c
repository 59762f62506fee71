/*
 * maintain/commit_marker.c: see commit_marker.h.
 */
#include "maintain/commit_marker.h"

#include <string.h>

#define MARKER_BYTES_MAX 1024

BfStatus
bf_commit_marker_read(BfArena *a, BfStore *store, const char *path, const char **text, BfError *err)
{
	BfView bytes;
	const BfStatus status =
		bf_source_read_file(a, bf_file_ref(store, path), MARKER_BYTES_MAX, NULL, &bytes, err);

	if (status == BF_ERR_CANCEL || (status == BF_ERR_IO && bf_is_uri(path)))
		return status;
	bf_error_clear(err);
	*text = status == BF_ERR_NOTFOUND ? NULL : "";
	if (status == BF_OK && bytes.len > 0)
		BF_TRY_PTR(a, *text, bf_arena_strndup(a, (const char *) bytes.ptr, bytes.len), err);
	return BF_OK;
}

BfStatus
bf_marker_replace(const BfHost *h, const BfMarkerFile *f, const char *text, BfError *err)
{
	BfPathInfo dir;
	BfStatus status;
	int file;

	BF_ASSERT(f->dir[0] == '/');
	BF_TRY(h->unlink(h, f->next, err));
	BF_TRY(h->stat(h, f->dir, &dir, err));
	if (dir.kind == BF_PATH_MISSING)
		BF_TRY(h->mkdirs(h, f->dir, err));
	BF_TRY(h->open(h, f->next, BF_OPEN_CREATE_NEW, &file, err));
	status = h->write_at(h, file, 0, text, strlen(text), err);
	if (status == BF_OK)
		status = h->sync(h, file, err);
	h->close(h, file);
	BF_TRY(status);
	BF_TRY(h->rename(h, f->next, f->path, err));
	return h->sync_dir(h, f->dir, err);
}

BfStatus
bf_marker_remove(const BfHost *h, const BfMarkerFile *f, BfError *err)
{
	BF_TRY(h->unlink(h, f->path, err));
	return h->sync_dir(h, f->dir, err);
}
