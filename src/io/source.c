/*
 * Byte sources: a file with a window over it for small reads, or bytes in memory. Large reads go
 * past the window into the caller's buffer.
 */
#include "io/source.h"

#include <stdio.h>

/* What one small read brings in, and from which length on a read goes past the window. */
#define WINDOW_BYTES ((size_t) 256 * 1024)
#define DIRECT_BYTES ((size_t) 8 * 1024)
/* The first step of reading ahead behind a look: a marker and the next header fit into it. */
#define AHEAD_BYTES_MIN ((size_t) 128)
/* Small reads stop filling whole windows when so many have given so small a part of their bytes. */
#define WINDOWS_IN_VAIN 4
#define USED_PART_MIN 8
/* Between two looks at the cancel flag. */
#define PIECE_BYTES ((size_t) 4 * 1024 * 1024)

struct BfSource
{
	const BfHost *host;		/* borrowed */
	const char *name;		/* lives in the arena */
	BfIoCounters *counters; /* borrowed: the caller's, or own_counters */
	BfIoCounters own_counters;
	const uint8_t *memory; /* borrowed; NULL = a file */
	BfStoreFile *file;	   /* NULL = closed or memory */
	bool remote;
	bool sparse;
	bool announced; /* remote, and nothing is read ahead */
	int64_t size;
	uint8_t *window; /* owned; from the host, since it may grow */
	size_t window_cap;
	size_t window_len;
	int64_t window_pos;
	size_t window_used; /* bytes that were looked at in it, some of them twice */
	size_t ahead;		/* of the window, read without being asked for */
	uint64_t fetched;	/* into all windows so far */
	uint64_t used;		/* of that */
};

void
bf_source_close(BfSource *s)
{
	if (s->file != NULL)
		bf_store_close(s->file);
	s->file = NULL;
	if (s->window != NULL)
		s->host->mem_free(s->host, s->window, s->window_cap);
	s->window = NULL;
	s->window_cap = s->window_len = 0;
}

static void
close_hook(void *arg)
{
	bf_source_close(arg);
}

static BfStatus
new_source(BfArena *a, const char *name, BfIoCounters *counters, BfSource **out, BfError *err)
{
	BfSource *s;

	BF_NEW(a, s, 1, err);
	s->host = bf_arena_host(a);
	s->counters = counters != NULL ? counters : &s->own_counters;
	BF_TRY_PTR(a, s->name, bf_arena_strdup(a, name), err);
	if (!bf_arena_on_cleanup(a, close_hook, s))
		return bf_arena_fail(a, 0, err);
	*out = s;
	return BF_OK;
}

BfStatus
bf_source_open_file(BfArena *a, BfFileRef file, BfIoCounters *counters, BfSource **out,
					BfError *err)
{
	BfSource *s;

	BF_TRY(new_source(a, file.uri, counters, &s, err));
	BF_TRY(bf_store_open(a, file, &s->file, err));
	s->counters->files_opened++;
	s->size = bf_store_size(s->file);
	s->remote = bf_is_uri(file.uri);
	*out = s;
	return BF_OK;
}

BfStatus
bf_source_open(BfArena *a, const char *path, BfIoCounters *counters, BfSource **out, BfError *err)
{
	return bf_source_open_file(a, bf_file_ref(NULL, path), counters, out, err);
}

BfStatus
bf_source_memory(BfArena *a, const void *bytes, size_t n, const char *name, BfSource **out,
				 BfError *err)
{
	static const uint8_t nothing[1];
	BfSource *s;

	BF_ASSERT(bytes != NULL || n == 0);
	BF_TRY(new_source(a, name, NULL, &s, err));
	s->memory = bytes != NULL ? bytes : nothing;
	s->size = (int64_t) n;
	*out = s;
	return BF_OK;
}

const char *
bf_source_name(const BfSource *s)
{
	return s->name;
}

bool
bf_source_is_remote(const BfSource *s)
{
	return s->remote;
}

bool
bf_source_prefetches(const BfSource *s)
{
	return s->announced;
}

void
bf_source_set_sparse(BfSource *s)
{
	s->sparse = true;
}

void
bf_source_announce(BfSource *s, const BfStoreRange *ranges, int32_t n)
{
	if (s->remote && s->file != NULL)
		s->announced |= bf_store_prefetch(s->file, ranges, n);
}

int64_t
bf_source_size(const BfSource *s)
{
	return s->size;
}

BfStatus
bf_source_refresh_size(BfSource *s, BfError *err)
{
	if (s->memory != NULL)
		return BF_OK;
	BF_NEVER(err, s->file == NULL);
	BF_TRY(bf_store_refresh_size(s->file, err));
	s->size = bf_store_size(s->file);
	s->window_len = 0;
	return BF_OK;
}

/* Is [pos, pos + len) inside the file? Positions come from files, so any number may arrive. */
static BfStatus
check_range(const BfSource *s, int64_t pos, size_t len, BfError *err)
{
	if (BF_UNLIKELY(pos < 0 || pos > s->size || len > (uint64_t) (s->size - pos)))
	{
		bf_error_at(err, BF_ERR_CORRUPT, s->size,
					"the file ends here, but %zu bytes at position %lld are needed", len,
					(long long) pos);
		return bf_error_object(err, s->name);
	}
	return BF_OK;
}

/* A local file is read in pieces, so that a cancel request is seen soon. */
static BfStatus
read_host(BfSource *s, int64_t pos, uint8_t *buf, size_t len, BfError *err)
{
	BF_NEVER(err, s->file == NULL);
	while (len > 0)
	{
		size_t n = len < PIECE_BYTES || s->remote ? len : PIECE_BYTES;

		BF_TRY(bf_check_cancel(s->host, err));
		BF_TRY(bf_store_read(s->file, pos, buf, n, err));
		s->counters->reads++;
		s->counters->bytes_read += (int64_t) n;
		pos += (int64_t) n;
		buf += n;
		len -= n;
	}
	return BF_OK;
}

static BfStatus
grow_window(BfSource *s, size_t len, BfError *err)
{
	size_t cap = len > WINDOW_BYTES ? len : WINDOW_BYTES;
	uint8_t *window;

	if (s->window_cap >= cap)
		return BF_OK;
	window = s->host->mem_alloc(s->host, cap);
	if (window == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory for a read window of %zu bytes", cap);
	if (s->window != NULL)
		s->host->mem_free(s->host, s->window, s->window_cap);
	s->window = window;
	s->window_cap = cap;
	s->window_len = 0;
	return BF_OK;
}

/* Bytes from `start` on become the window, which has the room. */
static BfStatus
read_window(BfSource *s, int64_t start, size_t n, BfError *err)
{
	BF_ASSERT(n <= s->window_cap);
	s->window_len = 0;
	BF_TRY(read_host(s, start, s->window, n, err));
	s->window_pos = start;
	s->window_len = n;
	s->window_used = 0;
	s->fetched += n;
	return BF_OK;
}

/* The same, of which only [pos, pos + len) was asked for: the file may have become shorter, for a
 * live ledger's writer cuts what was never acknowledged. */
static BfStatus
read_ahead(BfSource *s, int64_t start, size_t n, int64_t pos, size_t len, BfError *err)
{
	BfStatus status = read_window(s, start, n, err);

	if (status == BF_ERR_CORRUPT && n > len)
		status = read_window(s, pos, len, err);
	BF_ASSERT(status != BF_OK || (pos >= s->window_pos && len <= s->window_len));
	return status;
}

/* Brings the range into the window. Formats keep their directory at the end of the file and are
 * read from there backwards, so a first look near the end fetches the last window whole. */
static BfStatus
fill_window(BfSource *s, int64_t pos, size_t len, BfError *err)
{
	bool sequential =
		s->window_len > 0 && pos >= s->window_pos && pos <= s->window_pos + (int64_t) s->window_len;
	int64_t start = pos;
	size_t n;

	BF_ASSERT(pos >= 0 && pos <= s->size && (int64_t) len <= s->size - pos);
	BF_TRY(grow_window(s, len, err));
	if (!sequential && s->size - pos < (int64_t) WINDOW_BYTES)
		start = s->size > (int64_t) WINDOW_BYTES ? s->size - (int64_t) WINDOW_BYTES : 0;
	if (start > pos || pos + (int64_t) len - start > (int64_t) s->window_cap)
		start = pos;
	n = s->size - start < (int64_t) s->window_cap ? (size_t) (s->size - start) : s->window_cap;
	/* A window that grew for one large range doesn't make all later reads large. */
	if (n > WINDOW_BYTES && (size_t) (pos - start) + len <= WINDOW_BYTES)
		n = WINDOW_BYTES;
	return read_ahead(s, start, n, pos, len, err);
}

static bool
in_window(const BfSource *s, int64_t pos, size_t len)
{
	return pos >= s->window_pos && (uint64_t) (pos - s->window_pos) <= s->window_len &&
		   len <= s->window_len - (size_t) (pos - s->window_pos);
}

/* As little as can be; but what is looked at closely and in order is soon read in large pieces all
 * the same. */
static BfStatus
fill_sparsely(BfSource *s, int64_t pos, size_t len, BfError *err)
{
	bool follows =
		s->window_len > 0 && pos >= s->window_pos && pos <= s->window_pos + (int64_t) s->window_len;
	size_t n = len;

	BF_ASSERT(pos >= 0 && pos <= s->size && (int64_t) len <= s->size - pos);
	if (follows && s->window_used >= s->window_len / 2)
		s->ahead = s->ahead == 0 ? AHEAD_BYTES_MIN : 2 * s->ahead;
	else
		s->ahead = 0;
	if (s->ahead > WINDOW_BYTES)
		s->ahead = WINDOW_BYTES;
	n += s->ahead;
	if (n > (uint64_t) (s->size - pos))
		n = (size_t) (s->size - pos);
	BF_TRY(grow_window(s, n, err));
	return read_ahead(s, pos, n, pos, len, err);
}

/* A request costs more than a window's bytes, unless the range is on its way already. */
static BfStatus
fill_remote(BfSource *s, int64_t pos, size_t len, BfError *err)
{
	if (!s->announced)
		return fill_window(s, pos, len, err);
	BF_TRY(grow_window(s, len, err));
	return read_window(s, pos, len, err);
}

typedef BfStatus (*Fill)(BfSource *s, int64_t pos, size_t len, BfError *err);

static BfStatus
look_at(BfSource *s, int64_t pos, size_t len, Fill fill, const uint8_t **p, BfError *err)
{
	BF_TRY(check_range(s, pos, len, err));
	if (s->memory != NULL)
	{
		*p = s->memory + pos;
		return BF_OK;
	}
	if (len == 0)
	{
		*p = (const uint8_t *) "";
		return BF_OK;
	}
	if (!in_window(s, pos, len))
		BF_TRY((s->remote ? fill_remote : fill)(s, pos, len, err));
	BF_ASSERT(in_window(s, pos, len) && s->window_len <= s->window_cap);
	*p = s->window + (pos - s->window_pos);
	s->window_used += len;
	s->used += len;
	return BF_OK;
}

BfStatus
bf_source_confirm_size(BfSource *s, BfStoreRange first, BfError *err)
{
	int64_t size = s->size;
	const uint8_t *p;
	BfError why;

	bf_source_announce(s, &first, 1);
	if (!s->remote || first.pos < 0 || first.pos >= size || first.len <= 0)
		return BF_OK;
	if (look_at(s, first.pos, 1, fill_window, &p, &why) == BF_OK)
		return BF_OK;
	if (why.code == BF_ERR_CORRUPT)
		BF_TRY(bf_source_refresh_size(s, err));
	if (s->size != size)
		return BF_OK;
	*err = why;
	return bf_failed_(why.code);
}

BfStatus
bf_source_window(BfSource *s, int64_t pos, size_t len, const uint8_t **p, BfError *err)
{
	return look_at(s, pos, len, fill_window, p, err);
}

BfStatus
bf_source_peek(BfSource *s, int64_t pos, size_t len, const uint8_t **p, BfError *err)
{
	return look_at(s, pos, len, fill_sparsely, p, err);
}

static bool
windows_pay(const BfSource *s)
{
	return s->fetched < WINDOWS_IN_VAIN * WINDOW_BYTES + USED_PART_MIN * s->used;
}

BfStatus
bf_source_read(BfSource *s, int64_t pos, void *buf, size_t len, BfError *err)
{
	const uint8_t *p;

	BF_TRY(check_range(s, pos, len, err));
	if (s->memory == NULL && len >= DIRECT_BYTES && !in_window(s, pos, len))
		return read_host(s, pos, buf, len, err);
	BF_TRY(
		look_at(s, pos, len, windows_pay(s) && !s->sparse ? fill_window : fill_sparsely, &p, err));
	if (len > 0)
		memcpy(buf, p, len);
	return BF_OK;
}

BfStatus
bf_source_read_file(BfArena *a, BfFileRef file, size_t bytes_max, BfIoCounters *counters,
					BfView *out, BfError *err)
{
	BfSource *s;
	uint8_t *bytes;
	BfStatus status;

	BF_TRY(bf_source_open_file(a, file, counters, &s, err));
	if ((uint64_t) s->size <= bytes_max)
		BF_TRY(bf_source_confirm_size(s, (BfStoreRange){0, s->size}, err));
	if ((uint64_t) s->size > bytes_max || s->size > UINT32_MAX)
	{
		bf_error(err, BF_ERR_LIMIT, "the file has %lld bytes, more than the limit of %zu",
				 (long long) s->size, bytes_max);
		bf_source_close(s);
		return bf_error_object(err, file.uri);
	}
	bytes = bf_arena_alloc(a, (size_t) s->size);
	status = bytes != NULL ? read_host(s, 0, bytes, (size_t) s->size, err)
						   : bf_arena_fail(a, (size_t) s->size, err);
	bf_source_close(s);
	BF_TRY(status);
	*out = (BfView){bytes, (uint32_t) s->size};
	return BF_OK;
}

BfStatus
bf_source_read_all(BfArena *a, const char *path, size_t bytes_max, BfIoCounters *counters,
				   BfView *out, BfError *err)
{
	return bf_source_read_file(a, bf_file_ref(NULL, path), bytes_max, counters, out, err);
}
