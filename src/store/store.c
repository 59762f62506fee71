/*
 * store/store.c: finds the driver of a name, and does what is the same for all drivers.
 */
#include "store/store.h"

#include "base/map.h"
#include "store/internal.h"
#include "store/local/local.h"

/* Between two looks at the cancel flag. */
#define WRITE_PIECE_BYTES ((size_t) 16 * 1024 * 1024)
#define COPY_BUFFER_BYTES ((size_t) 1024 * 1024)
#define RANGES_AT_ONCE 64
#define SLASHES_MAX 1024 /* in a row; no store has longer keys */

struct BfStoreFile
{
	const BfStoreDriver *driver;
	void *file; /* the driver's; NULL = closed */
	BfFileRef ref;
	BfUri uri;
	int64_t size;
};

struct BfStoreWriter
{
	BfArena *arena; /* borrowed */
	const BfStoreDriver *driver;
	void *writer; /* the driver's; NULL = finished or aborted */
	BfUri uri;
	uint8_t *copy_buffer; /* NULL until it is needed */
	BfStore *store;
	BfBuffer *whole; /* its bytes, while the file is small enough for the outbox; else NULL */
};

/* ---- names ---- */

/* Servers and proxies resolve such components, so that a key could leave an allowed prefix. */
static bool
has_dot_component(const char *key)
{
	for (const char *p = key; *p != '\0'; p += *p == '/')
	{
		size_t n = strcspn(p, "/");

		if (n > 0 && n <= 2 && strspn(p, ".") == n)
			return true;
		p += n;
	}
	return false;
}

/* Does the URI lie at or below the n bytes of `prefix`? Only whole components match. */
static bool
lies_below(const BfStoreScheme *schemes, const BfStoreScheme *scheme, const BfUri *uri,
		   const char *prefix, size_t n)
{
	const char *rest = uri->text + strlen(uri->scheme);
	size_t scheme_bytes = strcspn(prefix, ":,");
	const BfStoreScheme *other = bf_store_scheme(schemes, prefix, scheme_bytes);

	while (n > 0 && (prefix[n - 1] == '/' || prefix[n - 1] == ' '))
		n--;
	if (other == NULL || n <= scheme_bytes || strcmp(other->canonical, scheme->canonical) != 0)
		return false;
	n -= scheme_bytes;
	return strncmp(rest, prefix + scheme_bytes, n) == 0 && (rest[n] == '/' || rest[n] == '\0');
}

static bool
is_allowed(const BfStore *store, const BfStoreScheme *scheme, const BfUri *uri)
{
	const char *p = store->config.settings.allowed_locations;

	if (p == NULL)
		return true;
	for (p += strspn(p, ", "); *p != '\0'; p += strspn(p, ", "))
	{
		size_t n = strcspn(p, ",");

		if (lies_below(store->host->schemes, scheme, uri, p, n))
			return true;
		p += n;
	}
	return false;
}

static BfStatus
driver_of(const BfStore *store, const BfUri *uri, const BfStoreDriver **out, BfError *err)
{
	const BfStoreScheme *scheme;

	*out = &bf_store_local;
	if (uri->scheme[0] == '\0')
		return BF_OK;
	if (store == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "only local files can be used here");
	scheme = bf_store_scheme(store->host->schemes, uri->scheme, strlen(uri->scheme));
	if (scheme == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "URI scheme \"%.32s\" is not supported", uri->scheme);
	if (has_dot_component(uri->key))
		BF_FAIL(err, BF_ERR_VALUE, "a URI cannot have the components \".\" and \"..\"");
	if (!is_allowed(store, scheme, uri))
	{
		(void) bf_error(err, BF_ERR_AUTH,
						"the location is not among the server's allowed_locations");
		err->hint = "Add its prefix to that option. It has to cover the locations of all tables "
					"outside of the server's warehouse.";
		return BF_ERR_AUTH;
	}
	*out = scheme->driver;
	return BF_OK;
}

/* Copies the name into the arena, takes it apart and finds its driver. */
static BfStatus
resolve(BfArena *a, const BfStore *store, const char *name, BfUri *uri,
		const BfStoreDriver **driver, BfError *err)
{
	const char *copy;

	*driver = &bf_store_local;
	BF_TRY_PTR(a, copy, bf_arena_strdup(a, name), err);
	if (bf_uri_parse(a, copy, uri, err) != BF_OK || driver_of(store, uri, driver, err) != BF_OK)
		return bf_error_object(err, name);
	uri->protocol = (*driver)->protocol;
	return BF_OK;
}

BfStatus
bf_store_check(BfArena *a, const BfStore *store, const char *uri, BfError *err)
{
	const BfStoreDriver *driver;
	BfUri parsed;

	return resolve(a, store, uri, &parsed, &driver, err);
}

bool
bf_store_lists_location(BfArena *a, const BfStore *store, const char *uri)
{
	BfError ignored;

	return store != NULL && store->config.settings.allowed_locations != NULL && bf_is_uri(uri) &&
		   bf_store_check(a, store, uri, &ignored) == BF_OK;
}

BfStatus
bf_store_vends_location(const BfStore *store, const char *uri, bool *vended, BfError *err)
{
	*vended = false;
	if (store == NULL || store->config.vendor.covers == NULL || !bf_is_uri(uri) ||
		has_dot_component(uri))
		return BF_OK;
	return store->config.vendor.covers(store->config.vendor.arg, uri, vended, err);
}

static BfStatus
read_only(const BfUri *uri, BfError *err)
{
	bf_error(err, BF_ERR_UNSUPPORTED, "%s:// locations can only be read", uri->scheme);
	return bf_error_object(err, uri->text);
}

/* ---- reading ---- */

void
bf_store_close(BfStoreFile *f)
{
	if (f->file != NULL)
		f->driver->close(f->file);
	f->file = NULL;
}

static void
close_hook(void *arg)
{
	bf_store_close(arg);
}

BfStatus
bf_store_open(BfArena *a, BfFileRef ref, BfStoreFile **out, BfError *err)
{
	BfStoreFile *f;
	void *file;

	BF_NEW(a, f, 1, err);
	BF_TRY(resolve(a, ref.store, ref.uri, &f->uri, &f->driver, err));
	f->ref = ref;
	f->ref.uri = f->uri.text;
	if (ref.version != NULL)
		BF_TRY_PTR(a, f->ref.version, bf_arena_strdup(a, ref.version), err);
	BF_TRY(bfi_outbox_open_file(a, &f->ref, &file, &f->size, err));
	if (file != NULL)
		f->driver = &bfi_outbox_driver;
	else if (f->driver->open(a, &f->uri, &f->ref, &file, &f->size, err) != BF_OK)
		return bf_error_object(err, ref.uri);
	f->file = file;
	/* After the driver's own hooks, so that it runs before them. */
	if (!bf_arena_on_cleanup(a, close_hook, f))
	{
		bf_store_close(f);
		return bf_arena_fail(a, 0, err);
	}
	*out = f;
	return BF_OK;
}

int64_t
bf_store_size(const BfStoreFile *f)
{
	return f->size;
}

BfStatus
bf_store_refresh_size(BfStoreFile *f, BfError *err)
{
	BF_NEVER(err, f->file == NULL);
	if (f->driver->size != NULL && f->driver->size(f->file, &f->size, err) != BF_OK)
		return bf_error_object(err, f->uri.text);
	return BF_OK;
}

bool
bf_store_prefetch(BfStoreFile *f, const BfStoreRange *ranges, int32_t n)
{
	BfStoreRange clipped[RANGES_AT_ONCE];
	int32_t used = 0;

	if (f->file == NULL || f->driver->prefetch == NULL ||
		f->ref.store->host->prefetch_bytes_max == 0)
		return false;
	for (int32_t i = 0; i < n; i++)
	{
		BfStoreRange r = ranges[i];

		if (r.pos >= 0 && r.pos < f->size && r.len > 0)
			clipped[used++] =
				(BfStoreRange){r.pos, r.len < f->size - r.pos ? r.len : f->size - r.pos};
		if (used == RANGES_AT_ONCE || (used > 0 && i == n - 1))
		{
			f->driver->prefetch(f->file, clipped, used);
			used = 0;
		}
	}
	return true;
}

void
bf_store_prefetch_end(BfArena *a, BfFileRef ref, int64_t bytes)
{
	BfStoreRange end = {ref.size > bytes ? ref.size - bytes : 0, bytes};
	BfStoreFile *file;
	BfError ignored;

	if (bf_is_uri(ref.uri) && ref.size > 0 && bf_store_open(a, ref, &file, &ignored) == BF_OK)
		(void) bf_store_prefetch(file, &end, 1);
}

BfStatus
bf_store_read(BfStoreFile *f, int64_t pos, void *buf, size_t len, BfError *err)
{
	BF_NEVER(err, f->file == NULL || pos < 0 || pos > f->size || len > (uint64_t) (f->size - pos));
	if (len > 0 && f->driver->read(f->file, pos, buf, len, err) != BF_OK)
		return bf_error_object(err, f->uri.text);
	return BF_OK;
}

/* ---- writing ---- */

static void
discard(BfStoreWriter *w, bool may_wait)
{
	if (w->writer != NULL)
		w->driver->abort(w->writer, may_wait);
	w->writer = NULL;
}

static void
discard_hook(void *arg)
{
	discard(arg, false);
}

static BfStatus
write_failed(BfStoreWriter *w, BfError *err)
{
	discard(w, err->code != BF_ERR_CANCEL);
	return bf_error_object(err, w->uri.text);
}

static BfStatus
create(BfArena *a, BfStore *store, const char *uri, BfStoreCreate how, BfStoreWriter **out,
	   BfError *err)
{
	BfStoreWriter *w;
	void *writer;

	BF_NEW(a, w, 1, err);
	w->arena = a;
	w->store = store;
	BF_TRY(resolve(a, store, uri, &w->uri, &w->driver, err));
	if (w->driver->create == NULL)
		return read_only(&w->uri, err);
	if (w->driver->create(a, store, &w->uri, how, &writer, err) != BF_OK)
		return bf_error_object(err, uri);
	w->writer = writer;
	if (!bf_arena_on_cleanup(a, discard_hook, w))
	{
		discard(w, false);
		return bf_arena_fail(a, 0, err);
	}
	*out = w;
	return BF_OK;
}

BfStatus
bf_store_create(BfArena *a, BfStore *store, const char *uri, BfStoreCreate how, BfStoreWriter **out,
				BfError *err)
{
	if (how != BF_STORE_UNIQUE)
	{
		BF_TRY(bf_outbox_wait(bf_outbox_of(store), err));
		return create(a, store, uri, how, out, err);
	}
	BF_TRY(create(a, store, uri, BF_STORE_IF_ABSENT, out, err));
	if (bf_outbox_of(store) == NULL || (*out)->driver->send == NULL)
		return BF_OK;
	return bf_buffer_new(a, BF_OUTBOX_FILE_BYTES_MAX, &(*out)->whole, err);
}

/* The file does without the outbox after all. */
static BfStatus
write_whole(BfStoreWriter *w, BfError *err)
{
	BfBuffer *whole = w->whole;
	BfStatus status = w->driver->write(w->writer, whole->data, whole->len, err);

	w->whole = NULL;
	bf_buffer_free(whole);
	return status;
}

static BfStatus
append(BfStoreWriter *w, const void *bytes, size_t n, BfError *err)
{
	if (w->whole != NULL && n <= BF_OUTBOX_FILE_BYTES_MAX - w->whole->len)
		return bf_buffer_append(w->whole, bytes, n, err);
	if (w->whole != NULL)
		BF_TRY(write_whole(w, err));
	return w->driver->write(w->writer, bytes, n, err);
}

BfStatus
bf_store_write(BfStoreWriter *w, const void *bytes, size_t n, BfError *err)
{
	BF_NEVER(err, w->writer == NULL);
	for (size_t done = 0; done < n; done += WRITE_PIECE_BYTES)
	{
		size_t piece = n - done < WRITE_PIECE_BYTES ? n - done : WRITE_PIECE_BYTES;

		if (bf_check_cancel(bf_arena_host(w->arena), err) != BF_OK ||
			append(w, (const uint8_t *) bytes + done, piece, err) != BF_OK)
			return write_failed(w, err);
	}
	return BF_OK;
}

static BfStatus
copy_piece(BfStoreWriter *w, int from_file, int64_t pos, size_t n, BfError *err)
{
	const BfHost *host = bf_arena_host(w->arena);

	BF_TRY(bf_check_cancel(host, err));
	if (w->driver->copy != NULL)
		return w->driver->copy(w->writer, from_file, pos, (int64_t) n, err);
	if (w->copy_buffer == NULL)
		BF_NEW_RAW(w->arena, w->copy_buffer, COPY_BUFFER_BYTES, err);
	BF_TRY(host->read_at(host, from_file, pos, w->copy_buffer, n, err));
	return append(w, w->copy_buffer, n, err);
}

BfStatus
bf_store_copy(BfStoreWriter *w, int from_file, int64_t pos, int64_t len, BfError *err)
{
	int64_t step = (int64_t) (w->driver->copy != NULL ? WRITE_PIECE_BYTES : COPY_BUFFER_BYTES);

	BF_NEVER(err, w->writer == NULL || pos < 0 || len < 0);
	for (int64_t done = 0; done < len; done += step)
		if (copy_piece(w, from_file, pos + done, (size_t) (len - done < step ? len - done : step),
					   err) != BF_OK)
			return write_failed(w, err);
	return BF_OK;
}

BfStatus
bf_store_finish(BfStoreWriter *w, BfError *err)
{
	BF_NEVER(err, w->writer == NULL);
	if (w->whole != NULL && bf_outbox_of(w->store) != NULL)
	{
		discard(w, false);
		return bfi_outbox_send(w->store, w->uri.text,
							   (BfView){w->whole->data, (uint32_t) w->whole->len}, err);
	}
	if ((w->whole != NULL && write_whole(w, err) != BF_OK) ||
		w->driver->finish(w->writer, err) != BF_OK)
		return write_failed(w, err);
	w->writer = NULL;
	return BF_OK;
}

static BfStatus
send_whole(BfArena *a, BfStore *store, const char *uri, BfView bytes, BfStoreWriter **running,
		   BfError *err)
{
	BfStoreWriter *w;

	*running = NULL;
	BF_TRY(create(a, store, uri, BF_STORE_IF_ABSENT, &w, err));
	if (w->driver->send == NULL || bytes.len > BF_OUTBOX_FILE_BYTES_MAX)
	{
		BF_TRY(bf_store_write(w, bytes.ptr, bytes.len, err));
		return bf_store_finish(w, err);
	}
	if (w->driver->send(w->writer, bytes, err) != BF_OK)
		return write_failed(w, err);
	*running = w;
	return BF_OK;
}

static BfStatus
step_upload(BfStoreWriter *w, bool *done, BfError *err)
{
	BF_NEVER(err, w->writer == NULL);
	if (w->driver->step(w->writer, done, err) != BF_OK)
		return write_failed(w, err);
	if (*done)
		w->writer = NULL;
	return BF_OK;
}

BfStatus
bf_outbox_open(BfArena *a, BfStoreHost *host, bool holds, BfOutbox **out, BfError *err)
{
	return bfi_outbox_open(a, host, (BfiUploader){send_whole, step_upload}, holds, out, err);
}

/* ---- names in the store ---- */

/* Lets bf_same_file tell the versions of an object apart. */
static void
hash_version(BfStoreInfo *info)
{
	if (info->version[0] != '\0')
		info->file.inode = bf_hash(0, info->version, strlen(info->version));
}

bool
bf_store_ignores_condition(BfArena *a, BfStore *store, const char *uri)
{
	const BfStoreDriver *driver;
	BfUri parsed;
	BfError ignored = {0};

	return resolve(a, store, uri, &parsed, &driver, &ignored) == BF_OK &&
		   driver->ignores_condition != NULL && driver->ignores_condition(a, store, &parsed);
}

BfStatus
bf_store_stat(BfArena *a, BfStore *store, const char *uri, BfStoreInfo *info, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(a);
	const BfStoreDriver *driver;
	BfUri parsed;
	BfStatus status = resolve(a, store, uri, &parsed, &driver, err);

	memset(info, 0, sizeof *info);
	if (status == BF_OK)
		status = bf_outbox_wait(bf_outbox_of(store), err);
	if (status == BF_OK && driver->stat(a, store, &parsed, info, err) != BF_OK)
		status = bf_error_object(err, uri);
	hash_version(info);
	bf_arena_rewind(a, mark);
	return status;
}

typedef struct Listing
{
	BfArena *arena;
	BfStoreEntry each;
	void *arg;
	const char *slashes; /* that were added to the prefix */
	bool has_more;		 /* some keys go on with another slash */
} Listing;

static BfStatus
list_entry(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	Listing *l = arg;
	BfStoreInfo hashed = *info;

	l->has_more |= strcmp(name, "/") == 0;
	/* Such a key exists, but no URI names it. */
	if (name[strspn(name, "/")] == '\0' || has_dot_component(name))
		return BF_OK;
	if (l->slashes[0] != '\0')
		BF_TRY_PTR(l->arena, name, bf_arena_printf(l->arena, "%s%s", l->slashes, name), err);
	hash_version(&hashed);
	return l->each(l->arg, name, &hashed, err);
}

/* An empty component is no level, so dir//x belongs to the listing of dir. */
static BfStatus
list_level(Listing *l, BfStore *store, const BfStoreDriver *driver, BfUri uri, bool recursive,
		   BfError *err)
{
	for (int i = 0; i < SLASHES_MAX; i++)
	{
		l->has_more = false;
		BF_TRY(driver->list(l->arena, store, &uri, recursive, list_entry, l, err));
		if (!l->has_more || uri.key[0] == '\0')
			return BF_OK;
		BF_TRY_PTR(l->arena, uri.key, bf_arena_printf(l->arena, "%s/", uri.key), err);
		BF_TRY_PTR(l->arena, l->slashes, bf_arena_printf(l->arena, "%s/", l->slashes), err);
	}
	BF_FAIL(err, BF_ERR_LIMIT, "the store lists a key with more than %d slashes in a row",
			SLASHES_MAX);
}

BfStatus
bf_store_list(BfArena *a, BfStore *store, const char *prefix, bool recursive, BfStoreEntry each,
			  void *arg, BfError *err)
{
	Listing listing = {.arena = a, .each = each, .arg = arg, .slashes = ""};
	const BfStoreDriver *driver;
	size_t n = strlen(prefix);
	const char *trimmed;
	BfUri uri;

	while (n > 1 && prefix[n - 1] == '/')
		n--;
	BF_TRY_PTR(a, trimmed, bf_arena_strndup(a, prefix, n), err);
	BF_TRY(bf_outbox_wait(bf_outbox_of(store), err));
	BF_TRY(resolve(a, store, trimmed, &uri, &driver, err));
	if (driver->list == NULL)
		bf_error(err, BF_ERR_UNSUPPORTED, "%s:// locations cannot be listed", uri.scheme);
	else if (list_level(&listing, store, driver, uri, recursive, err) == BF_OK)
		return BF_OK;
	return bf_error_object(err, prefix);
}

static BfStatus
remove_all(BfArena *a, BfStore *store, const char *const *names, int32_t n, BfError *err)
{
	const BfStoreDriver **drivers;
	BfUri *uris;

	BF_NEW(a, uris, n, err);
	BF_NEW(a, drivers, n, err);
	for (int32_t i = 0; i < n; i++)
	{
		BF_TRY(resolve(a, store, names[i], &uris[i], &drivers[i], err));
		BF_TRY(bf_outbox_wait(bf_outbox_of(store), err));
		bfi_outbox_forget(store, names[i]);
	}
	for (int32_t first = 0, end; first < n; first = end)
	{
		for (end = first + 1; end < n && strcmp(uris[end].scheme, uris[first].scheme) == 0 &&
							  strcmp(uris[end].authority, uris[first].authority) == 0;)
			end++;
		if (drivers[first]->remove == NULL)
			return read_only(&uris[first], err);
		if (drivers[first]->remove(a, store, uris + first, end - first, err) != BF_OK)
			return bf_error_object(err, names[first]);
	}
	return BF_OK;
}

BfStatus
bf_store_remove(BfArena *a, BfStore *store, const char *const *uris, int32_t n, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(a);
	BfStatus status = remove_all(a, store, uris, n, err);

	bf_arena_rewind(a, mark);
	return status;
}

uint64_t
bf_store_uri_hash(const char *uri, bool is_second)
{
	size_t n = strcspn(uri, ":");
	const BfStoreScheme *scheme = bf_store_scheme(bf_store_schemes, uri, n);
	uint64_t seed = scheme != NULL ? bf_hash(0, scheme->canonical, strlen(scheme->canonical))
								   : bf_hash(0, uri, n);

	return bf_hash(is_second ? ~seed : seed, uri + n, strlen(uri + n));
}
