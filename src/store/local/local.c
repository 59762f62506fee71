/*
 * store/local/local.c: see local.h.
 */
#include "store/local/local.h"

#define SHORT_NAME_BYTES 32
/* Directories can be linked in a circle. */
#define DEPTH_MAX 64

typedef struct File
{
	const BfHost *host; /* borrowed */
	int handle;
} File;

typedef struct Writer
{
	const BfHost *host; /* borrowed */
	const char *path;
	const char *temporary;
	const char *dir;
	int handle;	 /* -1 = closed */
	bool exists; /* the temporary file has to be removed */
	bool replaces;
	int64_t position;
} Writer;

/* ---- reading ---- */

static BfStatus
local_size(void *file, int64_t *size, BfError *err)
{
	const File *f = file;

	return f->host->file_size(f->host, f->handle, size, err);
}

static void
local_close(void *file)
{
	const File *f = file;

	f->host->close(f->host, f->handle);
}

/* The size is the file's own, whatever the caller expects: asking for it costs nothing here. */
static BfStatus
local_open(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
		   BfError *err)
{
	File *f;

	(void) ref;
	BF_NEW(a, f, 1, err);
	f->host = bf_arena_host(a);
	BF_TRY(f->host->open(f->host, uri->key, BF_OPEN_READ, &f->handle, err));
	if (local_size(f, size, err) != BF_OK)
	{
		local_close(f);
		return err->code;
	}
	*file = f;
	return BF_OK;
}

static BfStatus
local_read(void *file, int64_t pos, void *buf, size_t len, BfError *err)
{
	const File *f = file;

	return f->host->read_at(f->host, f->handle, pos, buf, len, err);
}

/* ---- writing ---- */

static BfStatus
local_create(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how, void **writer,
			 BfError *err)
{
	const char *path = uri->key;
	const char *slash = strrchr(path, '/');
	uint8_t r[8];
	Writer *w;

	(void) store;
	BF_NEVER(err, path[0] != '/' || slash[1] == '\0');
	BF_NEW(a, w, 1, err);
	w->host = bf_arena_host(a);
	w->path = path;
	w->replaces = how == BF_STORE_REPLACE;
	BF_TRY(w->host->random(w->host, r, sizeof r, err));
	BF_TRY_PTR(a, w->dir, bf_arena_strndup(a, path, slash == path ? 1 : (size_t) (slash - path)),
			   err);
	BF_TRY_PTR(a, w->temporary,
			   bf_arena_printf(a, "%.*s/%s%s.tmp.%016llx", (int) (slash - path), path,
							   strlen(slash + 1) > SHORT_NAME_BYTES ? BF_PUBLISH_HIDDEN : "",
							   slash + 1, (unsigned long long) bf_load64le(r)),
			   err);
	BF_TRY(w->host->mkdirs(w->host, w->dir, err));
	if (w->host->open(w->host, w->temporary, BF_OPEN_CREATE_NEW, &w->handle, err) != BF_OK)
		return bf_error_object(err, w->temporary);
	w->exists = true;
	*writer = w;
	return BF_OK;
}

static BfStatus
local_write(void *writer, const void *bytes, size_t n, BfError *err)
{
	Writer *w = writer;

	if (w->host->write_at(w->host, w->handle, w->position, bytes, n, err) != BF_OK)
		return bf_error_object(err, w->temporary);
	w->position += (int64_t) n;
	return BF_OK;
}

static BfStatus
local_copy(void *writer, int from_file, int64_t pos, int64_t len, BfError *err)
{
	Writer *w = writer;

	if (w->host->copy_range(w->host, from_file, pos, w->handle, w->position, len, err) != BF_OK)
		return bf_error_object(err, w->temporary);
	w->position += len;
	return BF_OK;
}

static void
close_writer(Writer *w)
{
	if (w->handle >= 0)
		w->host->close(w->host, w->handle);
	w->handle = -1;
}

static BfStatus
local_finish(void *writer, BfError *err)
{
	Writer *w = writer;
	BfError ignored;

	if (w->host->sync(w->host, w->handle, err) != BF_OK)
		return bf_error_object(err, w->temporary);
	close_writer(w);
	BF_TRY(
		(w->replaces ? w->host->rename : w->host->rename_new)(w->host, w->temporary, w->path, err));
	w->exists = false;
	if (w->host->sync_dir(w->host, w->dir, err) == BF_OK)
		return BF_OK;
	/* The name may or may not survive a crash, and the caller is told "failed": take it back, so
	 * that a second try doesn't meet its own file. */
	if (!w->replaces)
		(void) w->host->unlink(w->host, w->path, &ignored);
	return err->code;
}

/* Nothing can be done about a failing unlink: the file is one that nobody names. */
static void
local_abort(void *writer, bool may_wait)
{
	Writer *w = writer;
	BfError ignored;

	(void) may_wait;
	close_writer(w);
	if (w->exists)
		(void) w->host->unlink(w->host, w->temporary, &ignored);
}

/* ---- names ---- */

static BfStatus
local_stat(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	const BfHost *host = bf_arena_host(a);

	(void) store;
	return host->stat(host, uri->key, &info->file, err);
}

typedef struct Listing
{
	BfArena *arena;
	const char *dir;
	size_t root_bytes; /* of a path, before the name that the caller gets */
	int depth;
	bool recursive;
	BfStoreEntry each;
	void *arg;
} Listing;

static BfStatus
list_entry(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	const Listing *l = arg;
	const BfHost *host = bf_arena_host(l->arena);
	BfStoreInfo info = {.file.kind = kind};
	Listing below = *l;

	BF_TRY(bf_check_cancel(host, err));
	BF_TRY_PTR(l->arena, below.dir, bf_arena_printf(l->arena, "%s/%s", l->dir, name), err);
	if (kind == BF_PATH_DIR && l->recursive)
	{
		if (++below.depth > DEPTH_MAX)
			BF_FAIL(err, BF_ERR_LIMIT, "directories are nested more than %d deep", DEPTH_MAX);
		return host->list(host, below.dir, list_entry, &below, err);
	}
	if (kind == BF_PATH_FILE)
		BF_TRY(host->stat(host, below.dir, &info.file, err));
	if (info.file.kind == BF_PATH_MISSING)
		return BF_OK;
	return l->each(l->arg, below.dir + l->root_bytes, &info, err);
}

static BfStatus
local_list(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
		   void *arg, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	Listing l = {a, uri->key, strlen(uri->key) + 1, 0, recursive, each, arg};
	BfPathInfo root;

	(void) store;
	BF_TRY(host->stat(host, uri->key, &root, err));
	return root.kind == BF_PATH_DIR ? host->list(host, uri->key, list_entry, &l, err) : BF_OK;
}

static BfStatus
local_remove(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	const BfHost *host = bf_arena_host(a);

	(void) store;
	for (int32_t i = 0; i < n; i++)
		BF_TRY(host->unlink(host, uris[i].key, err));
	return BF_OK;
}

const BfStoreDriver bf_store_local = {
	.open = local_open,
	.read = local_read,
	.size = local_size,
	.close = local_close,
	.create = local_create,
	.write = local_write,
	.copy = local_copy,
	.finish = local_finish,
	.abort = local_abort,
	.stat = local_stat,
	.list = local_list,
	.remove = local_remove,
	.requests_max = 1,
};
