/*
 * lake/maintain/commit_marker.c: see commit_marker.h.
 */
#include "lake/maintain/commit_marker.h"

#include <string.h>

#include "iceberg/table/private.h"
#include "io/publish.h"
#include "store/directory.h"
#include "lake/write/file_names.h"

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
bf_copy_marker_write(BfArena *a, BfStore *store, const char *table_dir, const char *metadata_path,
					 BfError *err)
{
	const char *path;

	BF_TRY_PTR(a, path,
			   bf_arena_printf(a, "%s/" BF_ICE_PRIVATE_DIR "/%s" BF_COPY_MARKER_SUFFIX, table_dir,
							   bf_path_name(metadata_path)),
			   err);
	return bf_publish_replace(a, store, path, "", 0, err);
}

BfStatus
bf_copy_markers_remove(BfArena *a, BfStore *store, const char *table_dir, BfError *err)
{
	BfListing *listing = NULL;
	BfNames names, paths = {0};
	const char *dir;

	BF_TRY_PTR(a, dir, bf_arena_printf(a, "%s/" BF_ICE_PRIVATE_DIR, table_dir), err);
	if (bf_is_uri(dir))
		BF_TRY(bf_listing_new(a, store, &listing, err));
	BF_TRY(bf_directory_names(a, listing, dir, false, &names, err));
	for (int32_t i = 0; i < names.n; i++)
		if (strstr(names.all[i], BF_COPY_MARKER_SUFFIX) != NULL)
			BF_TRY(bf_names_add(a, &paths, bf_arena_printf(a, "%s/%s", dir, names.all[i]), err));
	return paths.n > 0 ? bf_store_remove(a, store, paths.all, paths.n, err) : BF_OK;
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
