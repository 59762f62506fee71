/*
 * log/rocketmq/files.c: rows of files that are named by numbers, of which one is open at a time.
 */
#include "base/ascii.h"
#include "base/sort.h"
#include "log/rocketmq/internal.h"

#define FILES_BYTES_MAX ((size_t) 64 << 20)
/* So that no sum of a start and a size overflows. */
#define START_MAX (INT64_C(1) << 62)

typedef struct Listing
{
	BfArena *arena;
	const char *dir;
	size_t digits;
	int32_t envelope;
	BfBuffer *files;
} Listing;

BfStatus
bfi_rocket_do_without(BfStatus status, BfError *err)
{
	if (status == BF_OK || status == BF_ERR_NOMEM || status == BF_ERR_CANCEL ||
		status == BF_ERR_HOST)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

static BfStatus
add_file(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	Listing *l = arg;
	BfiRocketFile f = {.envelope = l->envelope};

	if (kind != BF_PATH_FILE || strlen(name) != l->digits ||
		bf_ascii_number(name, l->digits, START_MAX, &f.start) != l->digits || f.start < 0)
		return BF_OK;
	BF_TRY_PTR(l->arena, f.path, bf_arena_printf(l->arena, "%s/%s", l->dir, name), err);
	return bf_buffer_append(l->files, &f, sizeof f, err);
}

static int
by_start(const void *x, const void *y)
{
	const BfiRocketFile *f = x, *g = y;

	return f->start != g->start ? (f->start > g->start) - (f->start < g->start)
								: f->envelope - g->envelope;
}

BfStatus
bfi_rocket_list(BfArena *a, const char *dir, size_t digits, int32_t envelope, BfiRocketFiles *files,
				BfError *err)
{
	const BfHost *h = bf_arena_host(a);
	Listing l = {a, dir, digits, envelope, NULL};
	BfPathInfo info;

	BF_TRY(h->stat(h, dir, &info, err));
	if (info.kind != BF_PATH_DIR)
		return BF_OK;
	BF_TRY(bf_buffer_new(a, FILES_BYTES_MAX, &l.files, err));
	BF_TRY(bf_buffer_append(l.files, files->list, (size_t) files->n * sizeof *files->list, err));
	BF_TRY(h->list(h, dir, add_file, &l, err));
	files->list = (void *) l.files->data;
	files->n = (int32_t) (l.files->len / sizeof *files->list);
	bf_sort(files->list, (size_t) files->n, sizeof *files->list, by_start);
	return BF_OK;
}

const BfiRocketFile *
bfi_rocket_file_at(const BfiRocketFiles *files, int64_t position)
{
	int32_t behind;

	BF_SEARCH(int32_t, behind, files->n, i, files->list[i].start <= position);
	return behind > 0 ? &files->list[behind - 1] : NULL;
}

void
bfi_rocket_close(BfiRocketOpen *o)
{
	bf_arena_reset(o->arena);
	o->file = NULL;
	o->pages = (BfRange){0, -1};
}

BfStatus
bfi_rocket_use(BfRocketStore *s, BfiRocketOpen *o, const BfiRocketFile *f, BfError *err)
{
	BF_ASSERT(f != NULL && (o == &s->log || o == &s->index));
	if (o->file == f)
		return BF_OK;
	bfi_rocket_close(o);
	BF_TRY(bf_source_open(o->arena, f->path, &s->counters->io, &o->source, err));
	o->file = f;
	return BF_OK;
}

BfStatus
bfi_rocket_index_bytes(BfRocketStore *s, const BfiRocketFile *f, int64_t at, size_t n,
					   const uint8_t **out, BfError *err)
{
	BfiRocketOpen *o = &s->index;
	int64_t last = at + (int64_t) n - 1;

	BF_ASSERT(at >= 0 && n > 0);
	BF_TRY(bfi_rocket_use(s, o, f, err));
	BF_DATA(err, last < bf_source_size(o->source), at, "the index ends too early");
	if (at < o->pages.first || last > o->pages.last)
	{
		BfRange pages = {at - at % BF_INDEX_PAGE_BYTES, last | (BF_INDEX_PAGE_BYTES - 1)};

		s->counters->index.pages += (pages.last + 1 - pages.first) / BF_INDEX_PAGE_BYTES;
		if (pages.last >= bf_source_size(o->source))
			pages.last = bf_source_size(o->source) - 1;
		s->counters->index.bytes += pages.last + 1 - pages.first;
		BF_TRY(bf_source_peek(o->source, pages.first, (size_t) (pages.last + 1 - pages.first), out,
							  err));
		o->pages = pages;
	}
	return bf_source_peek(o->source, at, n, out, err);
}
