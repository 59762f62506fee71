/*
 * store/test/test.c: see test.h. The local driver holds the bytes.
 */
#include "store/test/test.h"

#include <stdio.h>

#include "store/local/local.h"

#define KEY_BYTES_MAX 256
#define STALL_STEP_MS 20

typedef struct Object
{
	BfArena *arena;
	BfStore *store;
	const BfFileRef *ref; /* NULL while it is written */
	BfUri uri;
	BfUri local;
	void *handle; /* the local driver's file or writer; NULL = not open */
	bool lost;	  /* the answer to the current request */
} Object;

/* ---- faults ---- */

static bool
take_number(const char **text, const char *name, int64_t *out)
{
	size_t n = strlen(name);
	size_t digits;

	if (strncmp(*text, name, n) != 0)
		return false;
	digits = bf_ascii_number(*text + n, strlen(*text + n), INT32_MAX, out);
	*text += digits > 0 ? n + digits : 0;
	return digits > 0 && *out >= 0;
}

bool
bf_store_test_faults(const char *text, BfStoreFaults *out)
{
	*out = (BfStoreFaults){0};
	for (const char *p = text != NULL ? text : ""; *p != '\0'; p += *p == ',')
	{
		if (strncmp(p, "down", 4) == 0)
		{
			out->down = true;
			p += 4;
		}
		else if (!take_number(&p, "latency=", &out->latency_ms) &&
				 !take_number(&p, "fail=", &out->fail) && !take_number(&p, "lose=", &out->lose) &&
				 !take_number(&p, "stall=", &out->stall))
			return false;
		if (*p != ',' && *p != '\0')
			return false;
	}
	return true;
}

static BfStatus
check_key(const Object *o, BfError *err)
{
	const BfHost *host = bf_arena_host(o->arena);
	const char *given = o->store->config.credentials.s3_access_key_id;
	char key[KEY_BYTES_MAX] = "";
	const char *path;
	BfPathInfo info;
	BfStatus status;
	int file;

	BF_TRY_PTR(o->arena, path,
			   bf_arena_printf(o->arena, "%s/%s.key", o->store->host->test_dir, o->uri.authority),
			   err);
	BF_TRY(host->stat(host, path, &info, err));
	if (info.kind != BF_PATH_FILE || info.size >= KEY_BYTES_MAX)
		return BF_OK;
	BF_TRY(host->open(host, path, BF_OPEN_READ, &file, err));
	status = host->read_at(host, file, 0, key, (size_t) info.size, err);
	host->close(host, file);
	BF_TRY(status);
	if (given == NULL || strcmp(given, key) != 0)
		BF_FAIL(err, BF_ERR_AUTH, "the store refuses the credentials");
	return BF_OK;
}

static BfStatus
wait_for(const Object *o, int64_t ms, bool for_ever, BfError *err)
{
	const BfStoreHost *host = o->store->host;
	BfStatus status;

	do
	{
		if (ms > 0 || for_ever)
			host->net->pause(for_ever ? STALL_STEP_MS : (int32_t) ms);
		status = bf_check_cancel(bf_arena_host(o->arena), err);
	} while (for_ever && status == BF_OK);
	return status;
}

static BfStatus
begin_request(Object *o, BfError *err)
{
	BfStoreHost *host = o->store->host;
	int64_t number = atomic_fetch_add(&host->test_requests, 1) + 1;
	BfStoreFaults faults;

	BF_NEVER(err, !bf_store_test_faults(host->test_faults, &faults));
	atomic_fetch_add(&o->store->counters.requests, 1);
	atomic_fetch_add(&o->store->counters.waits, 1);
	BF_TRY(wait_for(o, faults.latency_ms, number == faults.stall, err));
	if (faults.down || number == faults.fail)
		return bf_net_unreachable(err, "the test store cannot be reached");
	o->lost = number == faults.lose;
	return check_key(o, err);
}

/* The local path is no business of the caller's. */
static BfStatus
end_request(const Object *o, BfStatus status, BfError *err)
{
	if (o->lost && status != BF_ERR_CANCEL)
		return bf_net_unreachable(err, "the answer of the test store was lost");
	if (status != BF_OK)
		err->object[0] = '\0';
	return status;
}

static BfStatus
new_object(BfArena *a, BfStore *store, const BfUri *uri, Object **out, BfError *err)
{
	const char *dir = store->host->test_dir;
	const char *path;

	if (dir == NULL || dir[0] != '/' || uri->authority[0] == '.')
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "there is no test store");
	BF_NEW(a, *out, 1, err);
	**out = (Object){.arena = a, .store = store, .uri = *uri};
	BF_TRY_PTR(a, path,
			   bf_arena_printf(a, "%s/%s%s%s", dir, uri->authority, uri->key[0] != '\0' ? "/" : "",
							   uri->key),
			   err);
	return bf_uri_parse(a, path, &(*out)->local, err);
}

/* ---- names ---- */

static void
set_version(BfStoreInfo *info)
{
	snprintf(info->version, sizeof info->version, "\"%llx-%llx\"",
			 (unsigned long long) info->file.inode, (unsigned long long) info->file.ctime_us);
	info->file.inode = 0;
	info->file.ctime_us = 0;
}

static BfStatus
look_at(const Object *o, BfStoreInfo *info, BfError *err)
{
	BF_TRY(bf_store_local.stat(o->arena, NULL, &o->local, info, err));
	if (info->file.kind == BF_PATH_FILE)
		set_version(info);
	else
		*info = (BfStoreInfo){.file.kind = BF_PATH_MISSING};
	return BF_OK;
}

static BfStatus
test_stat(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	Object *o;

	BF_TRY(new_object(a, store, uri, &o, err));
	BF_TRY(begin_request(o, err));
	return end_request(o, look_at(o, info, err), err);
}

typedef struct Listed
{
	const char *name;
	BfStoreInfo info;
	struct Listed *next;
} Listed;

typedef struct Listing
{
	BfArena *arena;
	bool recursive;
	Listed *last; /* names are given in reverse */
} Listing;

static BfStatus
collect(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	Listing *l = arg;
	size_t n = l->recursive ? strlen(name) : strcspn(name, "/");
	const char *temporary = strstr(name, ".tmp.");
	Listed *item;

	/* An upload that is not finished; callers' own names of that form end in zeros. */
	if (temporary != NULL && strcmp(temporary, ".tmp.0000000000000000") != 0)
		return BF_OK;
	if (l->last != NULL && strncmp(l->last->name, name, n) == 0 && l->last->name[n] == '\0')
		return BF_OK;
	BF_NEW(l->arena, item, 1, err);
	BF_TRY_PTR(l->arena, item->name, bf_arena_strndup(l->arena, name, n), err);
	item->info = *info;
	set_version(&item->info);
	if (name[n] != '\0')
		item->info = (BfStoreInfo){.file.kind = BF_PATH_DIR};
	item->next = l->last;
	l->last = item;
	return BF_OK;
}

static BfStatus
test_list(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
		  void *arg, BfError *err)
{
	Listing l = {a, recursive, NULL};
	Object *o;

	BF_TRY(new_object(a, store, uri, &o, err));
	BF_TRY(begin_request(o, err));
	BF_TRY(end_request(o, bf_store_local.list(a, NULL, &o->local, true, collect, &l, err), err));
	for (const Listed *item = l.last; item != NULL; item = item->next)
		BF_TRY(each(arg, item->name, &item->info, err));
	return BF_OK;
}

static BfStatus
test_remove(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	Object *first, *o;

	BF_TRY(new_object(a, store, &uris[0], &first, err));
	BF_TRY(begin_request(first, err));
	for (int32_t i = 0; i < n; i++)
	{
		BF_TRY(new_object(a, store, &uris[i], &o, err));
		BF_TRY(bf_store_local.remove(a, NULL, &o->local, 1, err));
	}
	return end_request(first, BF_OK, err);
}

/* ---- reading ---- */

/* One request, which opens the object anew. */
static BfStatus
get(Object o, int64_t pos, void *buf, size_t len, int64_t *size, BfError *err)
{
	BfStoreInfo info;
	BfStatus status;

	BF_TRY(begin_request(&o, err));
	BF_TRY(look_at(&o, &info, err));
	if (info.file.kind != BF_PATH_FILE)
		BF_FAIL(err, BF_ERR_NOTFOUND, "the object does not exist");
	if (o.ref->version != NULL && strcmp(o.ref->version, info.version) != 0)
		BF_FAIL(err, BF_ERR_CONFLICT, "the object was replaced while it was read");
	status = bf_store_local.open(o.arena, &o.local, o.ref, &o.handle, size, err);
	if (status != BF_OK)
		return end_request(&o, status, err);
	if (len > 0)
		status = bf_store_local.read(o.handle, pos, buf, len, err);
	bf_store_local.close(o.handle);
	atomic_fetch_add(&o.store->counters.bytes_fetched, (int64_t) len);
	return end_request(&o, status, err);
}

static void
test_close(void *file)
{
	(void) file;
}

static BfStatus
test_open(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
		  BfError *err)
{
	Object *o;

	BF_TRY(new_object(a, ref->store, uri, &o, err));
	o->ref = ref;
	*file = o;
	*size = ref->size;
	return ref->size != BF_STORE_SIZE_UNKNOWN ? BF_OK : get(*o, 0, NULL, 0, size, err);
}

/* Nothing is fetched ahead, but readers behave as if it were. */
static void
test_prefetch(void *file, const BfStoreRange *ranges, int32_t n)
{
	(void) file;
	(void) ranges;
	(void) n;
}

static BfStatus
test_read(void *file, int64_t pos, void *buf, size_t len, BfError *err)
{
	const Object *o = file;
	BfArenaMark mark = bf_arena_mark(o->arena);
	int64_t size;
	BfStatus status = get(*o, pos, buf, len, &size, err);

	bf_arena_rewind(o->arena, mark);
	return status;
}

/* ---- writing ---- */

static BfStatus
test_create(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how, void **writer,
			BfError *err)
{
	Object *o;

	BF_TRY(new_object(a, store, uri, &o, err));
	*writer = o;
	return bf_store_local.create(a, NULL, &o->local, how, &o->handle, err);
}

static BfStatus
test_write(void *writer, const void *bytes, size_t n, BfError *err)
{
	const Object *o = writer;

	atomic_fetch_add(&o->store->counters.bytes_sent, (int64_t) n);
	return bf_store_local.write(o->handle, bytes, n, err);
}

static BfStatus
test_finish(void *writer, BfError *err)
{
	Object *o = writer;

	BF_TRY(begin_request(o, err));
	return end_request(o, bf_store_local.finish(o->handle, err), err);
}

static void
test_abort(void *writer, bool may_wait)
{
	bf_store_local.abort(((const Object *) writer)->handle, may_wait);
}

const BfStoreDriver bf_store_test = {
	.open = test_open,
	.prefetch = test_prefetch,
	.read = test_read,
	.close = test_close,
	.create = test_create,
	.write = test_write,
	.finish = test_finish,
	.abort = test_abort,
	.stat = test_stat,
	.list = test_list,
	.remove = test_remove,
	.requests_max = 1,
};
