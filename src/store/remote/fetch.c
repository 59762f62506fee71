/*
 * store/remote/fetch.c: see fetch.h.
 */
#include "store/remote/fetch.h"

#include <errno.h>
#include <stdio.h>

#include "base/map.h"
#include "store/remote/internal.h"

/* Files of unknown size are mostly metadata, which is read whole. */
#define FIRST_BYTES (INT64_C(2) << 20)
#define SMALL_FILE_BYTES (INT64_C(128) << 10)
#define AHEAD_TIMES 4
#define AHEAD_BYTES_MAX (INT64_C(256) << 20)

typedef struct File
{
	BfArena *arena; /* borrowed */
	BfiObject *object;
	BfView first;
	int64_t run_end;   /* where the last read ended */
	int64_t run_start; /* of the first read before it that nobody had announced; -1 = none */
} File;

/* A file whose manifest gives a wrong size is cached under that size too. Another manifest with
 * another size may mean other content under the same name. */
static BfCached
by_wrong_size(BfCached cached, int64_t size)
{
	for (int i = 0; i < 2; i++)
		cached.key[i] = bf_hash(cached.key[i], &size, sizeof size);
	return cached;
}

static BfStatus
find_size(BfArena *a, BfiObject *o, File *f, BfError *err)
{
	BfObjectPart part = {0};
	BfRemote *r;

	if (o->to.protocol->stat != NULL)
		BF_TRY(o->to.protocol->stat(a, o->to, &part.info, err));
	else if (o->to.uri->key[0] != '\0')
		BF_TRY(bf_object_first(a, o->to, FIRST_BYTES, &r, &part, err));
	if (part.info.file.kind != BF_PATH_FILE)
		return bf_error_errno(err, ENOENT, o->to.uri->text, "open file");
	if (!o->immutable && o->version[0] != '\0' && strcmp(o->version, part.info.version) != 0)
		BF_FAIL(err, BF_ERR_CONFLICT, "the file was replaced while it was read");
	memcpy(o->version, part.info.version, sizeof o->version);
	o->size = o->cached.size = part.info.file.size;
	f->first = part.bytes;
	bf_cache_put(&o->cached, 0, f->first);
	return BF_OK;
}

BfStatus
bf_fetch_open(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
			  BfError *err)
{
	const BfTarget to = bf_target_of(ref->store, uri);
	BfiObject like = {.to = to, .size = ref->size, .immutable = ref->immutable};
	BfCached sized;
	File *f;

	BF_NEW(a, f, 1, err);
	f->arena = a;
	f->run_start = -1;
	if (ref->version != NULL)
		(void) snprintf(like.version, sizeof like.version, "%s", ref->version);
	BF_TRY(bf_cache_of(a, ref, &like.cached, err));
	sized =
		like.size == BF_STORE_SIZE_UNKNOWN ? like.cached : by_wrong_size(like.cached, like.size);
	sized.size = bf_cache_size(&sized);
	if (sized.size != BF_STORE_SIZE_UNKNOWN)
	{
		like.cached = sized;
		like.size = sized.size;
	}
	if (like.size == BF_STORE_SIZE_UNKNOWN)
		BF_TRY(find_size(a, &like, f, err));
	like.cached.size = like.size;
	BF_TRY(bfi_fetch_attach(&like, &f->object, err));
	*file = f;
	*size = like.size;
	return BF_OK;
}

BfStatus
bf_fetch_size(void *file, int64_t *size, BfError *err)
{
	File *f = file;
	BfiObject *old = f->object;
	BfiObject like = {
		.to = old->to, .immutable = true, .cached = by_wrong_size(old->cached, old->size)};

	if (old->immutable && atomic_load(&old->wrong_size))
	{
		BF_TRY(find_size(f->arena, &like, f, err));
		BF_TRY(bfi_fetch_attach(&like, &f->object, err));
		bfi_fetch_detach(old);
	}
	*size = f->object->size;
	return BF_OK;
}

void
bf_fetch_close(void *file)
{
	bfi_fetch_detach(((File *) file)->object);
}

static void
announce(const File *f, BfStoreRange range)
{
	int64_t end = range.pos + range.len;

	if (f->object->size <= SMALL_FILE_BYTES)
	{
		range.pos = 0;
		end = f->object->size;
	}
	range.pos = range.pos > f->first.len ? range.pos : f->first.len;
	end = end < f->object->size ? end : f->object->size;
	if (end > range.pos)
		bfi_fetch_enqueue(f->object, (BfStoreRange){range.pos, end - range.pos});
}

void
bf_fetch_prefetch(void *file, const BfStoreRange *ranges, int32_t n)
{
	const File *f = file;

	for (int32_t i = 0; i < n; i++)
		announce(f, ranges[i]);
	bfi_fetch_advance(f->object->fetcher);
}

/* For a pinned chunk, or else for a job of the caller's own. */
static BfStatus
await(BfiObject *o, const BfiFetchedRange *chunk, BfiRangeRequest *job, BfError *err)
{
	BfStore *store = o->to.store;
	BfStatus status = BF_OK;
	bool waits = false;

	while (status == BF_OK && (chunk == NULL || !bfi_fetch_is_ready(chunk)))
	{
		uint64_t seen = bf_http_transfers_ended();

		if (job != NULL && bfi_job_step(job, o, true))
			break;
		bfi_fetch_advance(o->fetcher);
		if (chunk != NULL && bfi_fetch_is_ready(chunk))
			break;
		if (!waits)
			bf_remote_waiting(store, true);
		waits = true;
		status = bf_http_wait(store->host->net, seen, err);
	}
	if (waits)
		bf_remote_waiting(store, false);
	return status;
}

static BfStatus
copy_out(const BfiRangeRequest *job, int64_t pos, uint8_t *buf, size_t len, BfError *err)
{
	if (job == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	if (job->error.code != BF_OK)
	{
		*err = job->error;
		return err->code;
	}
	memcpy(buf, job->bytes.ptr + (pos - job->range.pos), len);
	return BF_OK;
}

static BfStatus
read_chunk(BfiFetchedRange *c, int64_t pos, uint8_t *buf, size_t len, BfError *err)
{
	BfStatus status = await(c->object, c, NULL, err);

	if (status == BF_OK)
		status = copy_out(c->job, pos, buf, len, err);
	bfi_fetch_unpin(c, status == BF_OK ? len : 0, status != BF_OK);
	return status;
}

static BfStatus
read_directly(BfiObject *o, int64_t pos, uint8_t *buf, size_t len, BfError *err)
{
	BfiRangeRequest *job = bfi_job_new(o, (BfStoreRange){pos, (int64_t) len});
	BfStatus status = job == NULL ? BF_OK : await(o, NULL, job, err);

	if (status == BF_OK)
		status = copy_out(job, pos, buf, len, err);
	if (status == BF_OK)
		bf_cache_put(&o->cached, pos, (BfView){buf, (uint32_t) len});
	if (job != NULL)
		bf_arena_free(job->arena);
	return status;
}

/* A read that no chunk covers announces itself if it is long, or continues the one before. */
static void
announce_ahead(File *f, int64_t pos, size_t len)
{
	int64_t ahead = f->run_start < 0 ? 0 : (pos - f->run_start) * AHEAD_TIMES;

	ahead = ahead < AHEAD_BYTES_MAX ? ahead : AHEAD_BYTES_MAX;
	if (f->run_start < 0)
		f->run_start = pos;
	if (ahead > 0 || (int64_t) len > bfi_fetch_chunk_bytes(f->object) ||
		f->object->size <= SMALL_FILE_BYTES)
		announce(f, (BfStoreRange){pos, (int64_t) len > ahead ? (int64_t) len : ahead});
}

/* Reads from one place, and sets *len to the bytes that it had. */
static BfStatus
read_some(File *f, int64_t pos, uint8_t *buf, size_t *len, BfError *err)
{
	BfiObject *o = f->object;
	BfStoreCounters *counters = &o->to.store->counters;
	size_t asked = *len;
	size_t cached;
	BfiFetchedRange *c;

	if (pos < f->first.len)
	{
		*len = asked < f->first.len - (size_t) pos ? asked : f->first.len - (size_t) pos;
		memcpy(buf, f->first.ptr + pos, *len);
		return BF_OK;
	}
	c = bfi_fetch_pin(o, pos, len, true);
	if (c != NULL)
		return read_chunk(c, pos, buf, *len, err);
	cached = bf_cache_read(&o->cached, pos, buf, *len);
	if (cached > 0)
	{
		*len = cached;
		atomic_fetch_add(&counters->cache_hits, 1);
		atomic_fetch_add(&counters->cache_bytes, (int64_t) cached);
		return BF_OK;
	}
	if (!bfi_fetch_has_chunk_at(o, pos))
		announce_ahead(f, pos, asked);
	c = bfi_fetch_pin(o, pos, len, false);
	if (c != NULL)
		return read_chunk(c, pos, buf, *len, err);
	*len = (int64_t) *len < bfi_fetch_chunk_bytes(o) ? *len : (size_t) bfi_fetch_chunk_bytes(o);
	return read_directly(o, pos, buf, *len, err);
}

BfStatus
bf_fetch_read(void *file, int64_t pos, void *buf, size_t len, BfError *err)
{
	File *f = file;

	if (pos != f->run_end)
		f->run_start = -1;
	f->run_end = pos + (int64_t) len;
	for (size_t done = 0, n; done < len; done += n)
	{
		n = len - done;
		BF_TRY(read_some(f, pos + (int64_t) done, (uint8_t *) buf + done, &n, err));
	}
	bfi_fetch_advance(f->object->fetcher);
	return BF_OK;
}
